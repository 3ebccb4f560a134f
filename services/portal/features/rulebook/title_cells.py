"""The cells that name a regulation's titles and their issuers, and add or remove a title."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Any, Final

from services.portal.core.field_names import dumped_field
from services.portal.core.workspace.cells import Cell, Heading, Row, Table
from services.portal.core.workspace.editor import AUTHORITY, YearEditor
from services.portal.features.rulebook.spare_rows import spare_keys
from services.portal.papers.names import slug
from services.reporting.read_models.rulebook.issuers import find_issuer
from thidua.contracts import units as u
from thidua.contracts.rulebook import TitleV2
from thidua.deciding.same_name import is_same_name
from thidua_server.rules.body_names import SHORT_BLANK
from thidua_server.rules.issuers import THE_AUTHORITY

_MAX_CODE_LENGTH: Final = 44


def is_title_removed(year: YearEditor, code: str) -> bool:
    """Return whether the draft empties a title's name, for the parts that are planned before the regulation."""
    change = year.draft.get(f"danh-hieu/{code}/ten")
    return change is not None and not change.typed.strip()


class TitleCells:
    """A row for each title, and rows for new titles. Emptying a name removes its title."""

    def __init__(
        self, year: YearEditor, titles: Sequence[dict[str, Any]], cell: Callable[..., Cell]
    ) -> None:
        t, lock = year.t, year.lock_reason(AUTHORITY)
        self._labels = name_label, issuer_label = (
            t("Tên danh hiệu, hình thức", "Name"),
            t("Cấp quyết định tặng", "Conferred by"),
        )
        self._rows: list[Row] = []
        self.titles: list[dict[str, Any]] = []
        """The titles with the draft applied."""
        for number, title in enumerate(titles, 1):
            key, old = f"danh-hieu/{title['code']}", title["name_vi"]
            name = cell(f"{key}/ten", "line", f"{old}: {name_label}", old)
            # A suggested title that was removed has no issuer to suggest.
            body = (
                dumped_field(TitleV2, title, "authority_vi")
                if name.value or name.recorded_text
                else None
            )
            issuer = cell(f"{key}/cap", "line", f"{old}: {issuer_label}", body)
            if name.value:
                names = {} if name.value == old else {"name_vi": name.value, "name_en": name.value}
                self.titles.append(title | names | {"authority_vi": issuer.value})
                issuer = _with_issuer_hint(year, self.titles[-1], issuer)
            self._rows.append(Row(f"{number}", [name, issuer]))
        for spare in spare_keys(year, "danh-hieu", lock):
            # Stored drafts hold the first new row under a key without a number.
            key = spare.replace("+0", "+")
            label = t("Danh hiệu mới", "New title")
            name = year.cell(f"{key}/ten", "line", f"{label}: {name_label}", None, lock)
            issuer = year.cell(f"{key}/cap", "line", f"{label}: {issuer_label}", None, lock)
            if (name.value or issuer.value) and year.require(name, issuer):
                issuer = self._add(year, name, issuer)
            self._rows.append(Row(t("Thêm", "Add"), [name, issuer]))

    @property
    def cells(self) -> list[Cell]:
        return [cell for row in self._rows for cell in row.cells]

    def _add(self, year: YearEditor, name: Cell, issuer: Cell) -> Cell:
        """Add a new row's title, and return the cell of its issuer."""
        for title in self.titles:
            if is_same_name(title["name_vi"], name.value):
                # An interrupted batch may have recorded the same row.
                if title["authority_vi"] != issuer.value:
                    year.add_error(
                        [name], year.t("Đã có danh hiệu này.", "This title is already listed.")
                    )
                return issuer
        stem = slug(name.value)[:_MAX_CODE_LENGTH] or "danh-hieu"
        taken = {"chair", "deputy", *(title["code"] for title in self.titles)}
        codes = (f"{stem}-{n}" if n > 1 else stem for n in range(1, len(taken) + 2))
        # Proposals and awards refer to a title by its code, so one that is added again gets that back.
        former = (
            one.code
            for regulation in year.recorded.history(u.RegulationIssuedV4)
            if regulation.year == year.frame.year
            for one in regulation.titles
            if is_same_name(one.name_vi, name.value)
        )
        title = {
            "code": next(code for code in (*former, *codes) if code not in taken),
            "name_vi": name.value,
            "name_en": name.value,
            "kind": "commendation" if "khen" in name.value.casefold() else "title",
            "authority_vi": issuer.value,
        }
        self.titles.append(title)
        return _with_issuer_hint(year, title, issuer)

    def table(self, year: YearEditor) -> Table:
        t = year.t
        note = t(
            f"Ghi chức danh người ký (ví dụ: Chủ tịch Ủy ban nhân dân tỉnh …), “{THE_AUTHORITY}” hoặc “Cụm thi đua”. "
            "Quyết định, bằng khen và tờ trình lập theo ô này. Xóa trống tên để bỏ một danh hiệu.",
            f"Enter the signer's office in Vietnamese, “{THE_AUTHORITY}” for the authority or “Cụm thi đua” for the cluster. "
            "Decisions, certificates and submissions follow it. Empty a name to remove its title.",
        )
        return Table(
            t("Danh hiệu: tên và cấp quyết định", "Titles: names and issuers"),
            self._rows,
            [[Heading(t("TT", "No.")), *map(Heading, self._labels)]],
            note,
            download="cap-quyet-dinh",
        )


def _with_issuer_hint(year: YearEditor, title: dict[str, Any], cell: Cell) -> Cell:
    issuer = find_issuer(year.request.read, year.cycle, TitleV2.model_construct(**title))
    if issuer and SHORT_BLANK in issuer.body:
        cell = replace(
            cell, note=year.t("Chưa rõ: hãy ghi đầy đủ.", "Not known: enter it in full.")
        )
    elif issuer is None:
        cell = replace(cell, placeholder=THE_AUTHORITY)
    return year.declare(cell)
