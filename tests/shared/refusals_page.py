"""Every refusal on a page of each language, out of the catalogue; ``python -m tests.shared.refusals_page`` writes them down."""

from __future__ import annotations

import re
from pathlib import Path
from typing import TYPE_CHECKING, Final

from thidua.refusals.catalogue import CATALOGUE, Stage

if TYPE_CHECKING:
    from collections.abc import Iterator

DOCS: Final = Path(__file__).parents[2] / "docs"
ENGLISH: Final = {
    Stage.ANSWERED: "Rejected requests, which are not logged",
    Stage.FILE: "Errors with files and drafts",
    Stage.FORM: "Schema errors, logged as a hash without the event's values",
    Stage.RULE: "Rule violations, logged with the event and the reason",
}
VIETNAMESE: Final = {
    Stage.ANSWERED: "Trả lời ngay, không ghi vào sổ",
    Stage.FILE: "Về tệp và bản soạn",
    Stage.FORM: "Sai mẫu: sổ chỉ ghi mã băm, không ghi nội dung",
    Stage.RULE: "Trái quy tắc: sổ ghi cả sự kiện và lý do",
}


def refusals_pages() -> dict[Path, str]:
    """Both pages as they are kept."""
    return {
        DOCS / "refusals.md": "\n".join(_english()) + "\n",
        DOCS / "vi" / "ly-do-tu-choi.md": "\n".join(_vietnamese()) + "\n",
    }


def _english() -> Iterator[str]:
    yield from ("# Refusals", "")
    yield "This page lists every reason for refusing an event, a file or a draft. The codes never change. `GET /v1/refusals` returns them with their full messages."
    yield "“Retry” marks refusals after which the same request may succeed later. `make golden` generates this page. In Vietnamese: [Lý do từ chối](vi/ly-do-tu-choi.md)."
    for stage, title in ENGLISH.items():
        yield from ("", f"## {title}", "", "| Code | Status | Retry | Message | What to do |")
        yield "| --- | --- | --- | --- | --- |"
        for one in CATALOGUE.values():
            if one.stage is stage:
                again = "yes" if one.retryable else ""
                says, do = _open(one.title_en), _open(one.fix_en)
                yield f"| `{one.code}` | {one.status} | {again} | {says} | {do} |"


def _vietnamese() -> Iterator[str]:
    yield from ("# Lý do từ chối", "")
    yield "Mọi lý do khiến một sự kiện, tệp hoặc bản soạn không được nhận, và cách xử lý."
    for stage, title in VIETNAMESE.items():
        yield from ("", f"## {title}", "", "| mã | lý do | làm gì |", "| --- | --- | --- |")
        for one in CATALOGUE.values():
            if one.stage is stage:
                yield f"| `{one.code}` | {_open(one.title_vi)} | {_open(one.fix_vi)} |"


def _open(template: str) -> str:
    """The words with a gap where a fact would stand."""
    return re.sub(r"\{\w+\}", "…", template).replace("|", "\\|")


if __name__ == "__main__":
    for page, text in refusals_pages().items():
        page.write_text(text, encoding="utf-8")
