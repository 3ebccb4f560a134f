"""The cells in which the authority corrects the name that a member has in a year."""

from typing import Any

from services.portal.core.workspace.editor import AUTHORITY, YearEditor
from services.portal.core.workspace.facts import Fact
from services.reporting.read_models.log.corrections import item_events, recorded_item_key
from thidua.contracts import units as u
from thidua.deciding.namesakes import distinct_name
from thidua.deciding.registry import Name, name_on


def name_labels(year: YearEditor) -> tuple[str, str]:
    return year.t("Tên đầy đủ", "Full name"), year.t("Tên ngắn", "Short name")


class NameCells:
    """A unit's full name, which the papers print, and its short name, which the screens show and which follows it."""

    def __init__(self, year: YearEditor, unit: str) -> None:
        names = year.registry.units[unit].names
        day = min(year.today, year.date_range[1])
        name = name_on(names, day)
        lock = year.lock_reason(AUTHORITY)
        if not lock and unit not in year.registry.directly_registered_units:
            lock = year.t(
                "Chỉ cơ quan đã đăng ký đơn vị này sửa được tên.",
                "Only the authority that registered this unit can correct its name.",
            )
        key = f"thanh-vien/{unit}/ten"
        shown = distinct_name(year.registry, unit, day).short_vi
        labels = [f"{shown}: {label}" for label in name_labels(year)]
        full = year.cell(key, "line", labels[0], name.name_vi, lock, is_required=True)
        suggested = _shortened_like(name, full.value) if full.is_changed else None
        short = year.cell(
            f"{key}-ngan",
            "line",
            labels[1],
            name.short_vi,
            lock,
            suggested=suggested,
            is_required=True,
        )
        self.cells = full, short
        self._kind = u.UnitRegisteredV2 if name is names[0] else u.UnitRenamedV2
        self._others: dict[str, Any] = {"unit": unit, "valid_from": name.valid_from}
        if full.is_changed or short.is_changed:
            self._others |= self._recorded_fields(year)

    def _recorded_fields(self, year: YearEditor) -> dict[str, Any]:
        """Return the fields of the event that gave the name. A correction repeats them, and the registry keeps only some."""
        item = recorded_item_key(self._kind.model_construct(**self._others))
        rows = year.request.read.rows(item_events, subject=year.frame.authority, item=item)
        event = year.live.recorded_event(rows[-1]["position"]) if rows else None
        return dict(event.data) if event else {}

    def fact(self) -> Fact:
        full, short = self.cells
        values = self._others | {"name_vi": full.value, "short_vi": short.value}
        return Fact(self.cells, self._kind, AUTHORITY, values)


def _shortened_like(former: Name, corrected: str) -> str:
    """Return the *corrected* name without the leading words that the *former* short name left out."""
    leading, found, _ = former.name_vi.partition(former.short_vi)
    return corrected.removeprefix(leading) if found else corrected
