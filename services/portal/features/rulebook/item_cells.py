"""The cells of a scoring table's bonus and minus items."""

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from itertools import count
from typing import Any, Final, NamedTuple

from services.portal.core.desk.task_cells import BONUS, MINUS
from services.portal.core.field_names import dumped_field
from services.portal.core.workspace.cells import Cell, Heading, Row, Table, is_row_filled
from services.portal.features.rulebook.spare_rows import spare_keys
from services.portal.papers.names import slug
from thidua.contracts.rulebook import AdjustmentItem, BonusItem, ScoringTableV5
lazy from services.portal.core.workspace.editor import YearEditor

ITEMS: Final = "muc-diem"
_MAX_CODE_LENGTH: Final = 36
_MAX_TIMES: Final = 100


class _Row(NamedTuple):
    name: Cell
    kind: Cell
    points: Cell
    maximum: Cell


class ItemCells:
    """A row for each item, and rows for new ones. Emptying a name removes its item."""

    def __init__(
        self, year: YearEditor, scoring: Mapping[str, Any], cell: Callable[..., Cell], lock: str
    ) -> None:
        t = year.t
        self._labels = (
            t("Nội dung", "Item"),
            t("Thưởng hay trừ", "Bonus or minus"),
            t("Điểm mỗi lần", "Points each time"),
            t("Tối đa", "At most"),
        )
        kinds = {"bonus": t("Thưởng", "Bonus"), "minus": t("Trừ", "Minus")}
        fixed = (
            BonusItem.model_validate(one, strict=False)
            for one in dumped_field(ScoringTableV5, scoring, "bonus_items", ())
        )
        listed = [
            *(dict(AdjustmentItem.from_fixed(one)) for one in fixed),
            *dumped_field(ScoringTableV5, scoring, "adjustment_items", ()),
        ]
        olds = {f"{ITEMS}/{one['code']}": one for one in listed}
        self._taken = {BONUS, MINUS, *(one["code"] for one in listed)}
        self._rows: list[_Row] = []
        self._items: list[AdjustmentItem] = []
        for key in (*olds, *spare_keys(year, ITEMS, lock)):
            old = partial(dumped_field, AdjustmentItem, olds.get(key, {}))
            title = old("name_vi") or t("Mục thưởng, trừ mới", "New bonus or minus item")
            name, kind, each, most = (f"{title}: {label}" for label in self._labels)
            row = _Row(
                cell(f"{key}/ten", "line", name, old("name_vi")),
                cell(f"{key}/loai", "choice", kind, old("kind"), options=kinds),
                cell(f"{key}/moi-lan", "number", each, old("points")),
                cell(f"{key}/toi-da", "number", most, old("maximum")),
            )
            self._rows.append(row)
            if is_row_filled(*row) and year.require(row.name, row.kind):
                self._add(year, row, old("code"))

    def _add(self, year: YearEditor, row: _Row, code: str | None) -> None:
        names = ("name_vi", "kind", "points", "maximum")
        values = {name: cell.value for name, cell in zip(names, row, strict=True)}
        if code is None:
            # An interrupted batch may have recorded the same row.
            if any(values.items() <= dict(item).items() for item in self._items):
                return
            stem = f"muc-{slug(row.name.value)[:_MAX_CODE_LENGTH]}".rstrip("-")
            codes = (f"{stem}-{number}" if number > 1 else stem for number in count(1))
            code = next(one for one in codes if one not in self._taken)
            self._taken.add(code)
        if item := year.validate(row, AdjustmentItem, values | {"code": code}):
            self._items.append(item)

    def values(self) -> dict[str, Any]:
        """Return the scoring table's fields that the rows change."""
        is_changed = any(cell.is_changed for row in self._rows for cell in row)
        return item_fields(self._items) if is_changed else {}

    def tables(self, year: YearEditor) -> list[Table]:
        t = year.t
        note = t(
            "Mỗi mục có một dòng riêng ở thẻ Điểm. Để trống “Điểm mỗi lần” nếu được chấm bất kỳ mức nào đến tối đa. Xóa trống nội dung để bỏ một mục.",
            "Each item has its own row on the Scores tab. Leave “Points each time” blank to allow any points up to the maximum. Empty a name to remove its item.",
        )
        rows = [Row(f"{number}", cells) for number, cells in enumerate(self._rows, 1)]
        headings = [[*map(Heading, (t("TT", "No."), *self._labels))]]
        title = t("Các mục điểm thưởng, điểm trừ", "Bonus and minus items")
        return [Table(title, rows, headings, note, download=ITEMS)] if rows else []


def item_fields(items: Sequence[AdjustmentItem]) -> dict[str, Any]:
    """Return the fields of a scoring table with *items*. If all are fixed bonuses, they take the form that an older log accepts too."""
    fixed = [
        BonusItem(code=one.code, name_vi=one.name_vi, points=one.points, times=int(times))
        for one in items
        if one.kind == "bonus" and one.points and one.maximum
        if (times := one.maximum / one.points) in range(1, _MAX_TIMES + 1)
    ]
    if len(fixed) == len(items):
        return {"bonus_items": tuple(fixed), "adjustment_items": ()}
    return {"bonus_items": (), "adjustment_items": tuple(items)}
