"""
The generator of the table of remedies in docs/corrections.md and docs/vi/sua-sai-sot.md.

Run it with ``python -m tests.shared.contracts.remedies_page``. The text above the table is written by hand.
"""

from __future__ import annotations

from pathlib import Path
from typing import TYPE_CHECKING, Final

from thidua.contracts.base import Role
from thidua.contracts.remedies import NoRemedy, ballots, cycles, pledges, registry
from thidua.contracts.remedies.remedy import Bilingual
from thidua.words.events import event_name

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from thidua.contracts import EventData
    from thidua.contracts.remedies import Remedy

_DOCS: Final = Path(__file__).parents[3] / "docs"
PAGES: Final = {"en": _DOCS / "corrections.md", "vi": _DOCS / "vi" / "sua-sai-sot.md"}
_MARKER: Final = "<!-- `make golden` generates the rest of this page. -->\n"

# fmt: off
_SECTIONS: Final = (
    (Bilingual("Đơn vị, cụm và quy định", "Registry and deadlines"), registry.REMEDIES),
    (Bilingual("Đăng ký, báo cáo và chấm điểm", "Registration, reports and scores"), cycles.REMEDIES),
    (Bilingual("Giao ước và phong trào", "Pledges and the movement"), pledges.REMEDIES),
    (Bilingual("Hội nghị, bỏ phiếu và khen thưởng", "Conferences, ballots and awards"), ballots.REMEDIES),
)
_HEADER: Final = Bilingual("| Nội dung | Ai sửa, sửa thế nào | Đến khi nào | Ảnh hưởng |", "| Event | Who and how | Until when | Effect |")
_CORRECT: Final = Bilingual("**Đính chính**", "**Correct**")
_WITHDRAW: Final = Bilingual("**Rút lại**", "**Withdraw**")
_SUPERSEDE: Final = Bilingual("**Thay thế** bằng", "**Supersede** with")
_NO_REMEDY: Final = Bilingual("Không sửa được.", "No remedy.")
_ROLES: Final = {
    Role.AUTHORITY: Bilingual("cơ quan chủ trì", "authority"),
    Role.CHAIR: Bilingual("Cụm trưởng", "chair"),
    Role.DEPUTY: Bilingual("Cụm phó", "deputy"),
    Role.MEMBER: Bilingual("đơn vị đã gửi", "the member itself"),
    Role.OWNER: Bilingual("chủ khóa", "key owner"),
    Role.PRESIDING: Bilingual("đơn vị chủ trì hội nghị", "presiding unit"),
    Role.BOARD: Bilingual("ban kiểm phiếu", "counting board"),
    Role.TEAM: Bilingual("tổ chấm điểm chéo", "cross-check team"),
}
# fmt: on


def remedies_page(language: str) -> str:
    """Return the page's Markdown text with an up-to-date table."""
    introduction, _ = PAGES[language].read_text(encoding="utf-8").split(_MARKER)
    return introduction + _MARKER + "\n".join(_lines(language)) + "\n"


def _lines(language: str) -> Iterator[str]:
    for title, remedies in _SECTIONS:
        yield from ("", f"### {getattr(title, language)}", "", getattr(_HEADER, language))
        yield "| --- | --- | --- | --- |"
        for kind, remedy in remedies.items():
            if isinstance(remedy, NoRemedy):
                how = f"{getattr(_NO_REMEDY, language)} {getattr(remedy.reason, language)}"
                yield f"| {_name(kind, language)} | {how} | | |"
                continue
            key = ", ".join(f"`{field}`" for field in remedy.key)
            name = _name(kind, language) + (f" ({key})" if key and language == "en" else "")
            how = " ".join(_ways(kind, remedy, language))
            yield f"| {name} | {how} | {getattr(remedy.until, language)} | {getattr(remedy.effect, language)} |"


def _ways(kind: type[EventData], remedy: Remedy, language: str) -> Iterator[str]:
    if remedy.correctable:
        yield f"{getattr(_CORRECT, language)}: {_roles(kind.ROLES, language)}."
    if remedy.withdrawn_by:
        yield f"{getattr(_WITHDRAW, language)}: {_roles(remedy.withdrawn_by, language)}."
    for later in remedy.superseded_by:
        name = _name(later, language) if language == "en" else f"“{_name(later, language)}”"
        yield f"{getattr(_SUPERSEDE, language)} {name}: {_roles(later.ROLES, language)}."


def _name(kind: type[EventData], language: str) -> str:
    return f"`{kind.word()}`" if language == "en" else event_name(kind.TYPE, language)


def _roles(roles: Iterable[Role], language: str) -> str:
    return ", ".join(getattr(_ROLES[role], language) for role in roles if role is not Role.SERVICE)


if __name__ == "__main__":
    for code, page in PAGES.items():
        page.write_text(remedies_page(code), encoding="utf-8")
