"""The closing of the year, which is the last thing that a draft plans."""

from collections.abc import Iterator
from typing import Final

from services.portal.core.signing.findings import Information
from services.portal.core.workspace.cells import fields
from services.portal.core.workspace.editor import AUTHORITY, YearEditor
from services.portal.core.workspace.facts import Fact
from services.portal.core.workspace.tabs import Part, Tab
from thidua.contracts import units as u


def _parts(year: YearEditor) -> Iterator[Part]:
    t, old = year.t, year.recorded.find(u.CycleClosed)
    if not year.frame.opened or not (old or year.is_authority):
        return
    label = t("Năm thi đua đã kết thúc", "The year is closed")
    cell = year.action_cell("nam/ket-thuc", label, AUTHORITY, old, checkbox_label=label)
    text = t(
        "Năm thi đua đã kết thúc: sổ sẽ mở lại để sửa rồi kết thúc lại.",
        "The year is closed. It is reopened for this change and closed again.",
    )
    notes = [Information(text)] if old and cell.value and not year.frame.closed else []
    yield Part(
        "end",
        lambda: [Fact([cell], u.CycleClosed, AUTHORITY, {}, old)] if cell.value else [],
        lambda: [fields(t("Kết thúc năm", "End of the year"), cell)],
        lambda: notes,
        order=1,
    )


TAB: Final = Tab("khen-thuong", _parts)
