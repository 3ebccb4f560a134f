"""The closing of the year, which is the last thing that a draft plans."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.portal.core.workspace.cells import Table, fields
from services.portal.core.workspace.editor import AUTHORITY
from services.portal.core.workspace.tabs import Tab
from thidua.contracts import units as u

if TYPE_CHECKING:
    from services.portal.core.workspace.planner import Planner


def _build(year: Planner) -> list[Table]:
    """Close or reopen the year, and close it again if another change had to reopen it."""
    old = year.recorded.find(u.CycleClosed)
    if not year.frame.opened or not (old or year.is_authority):
        return []
    cell = year.act(
        "nam/ket-thuc", year.t("Năm thi đua đã kết thúc", "The year is closed"), AUTHORITY, old
    )
    if cell.value is None and cell.is_changed:
        year.reopen([cell], u.CycleClosed)
    elif cell.value and (cell.is_changed or u.CycleClosed in year.reopened):
        year.keep(cell, cell.value)
        if not cell.is_changed:
            year.warnings.append(
                year.t(
                    "Năm thi đua đã kết thúc: sổ sẽ mở lại để sửa rồi kết thúc lại.",
                    "The year is closed. It is reopened for this change and closed again.",
                )
            )
        year.publish([cell], old.data if old else u.CycleClosed(), AUTHORITY)
    return [fields(year.t("Kết thúc năm", "End of the year"), cell)]


TAB: Final = Tab("khen-thuong", _build)
