"""The cells of a year's performance classes (*xếp loại*)."""

from collections import Counter
from collections.abc import Iterator
from itertools import zip_longest
from typing import Final

from services.portal.core.workspace.cells import Cell, Heading, Row, Table, fields, is_row_filled
from services.portal.core.workspace.editor import ANSWER_LENGTH, AUTHORITY, OFFICER, YearEditor
from services.portal.core.workspace.facts import Fact
from services.portal.features.rulebook.spare_rows import spare_keys
from services.portal.papers.names import slug
from services.units import queries as units
from thidua.contracts.classes import ClassesAdopted, UnitClass
from thidua.deciding.rule_versions import CLASSES_REDATED_SINCE
lazy from services.portal.features.rulebook.basis import Basis

CLASSES: Final = "xep-loai"
"""A cell's key is this, the row, and ``ten`` for the name or ``tu`` for the least total."""
KEEPS_CLASSES_KEY: Final = "quy-che/xep-loai-nhu-nam-truoc"
_MAX_KEY_LENGTH: Final = 44


class ClassCells:
    """
    A row for each class, and rows for new ones.

    Those suggest last year's classes if its rulebook is kept. A year that got its rulebook without them, as from the
    rulebook's own form, has a box that brings them back.
    """

    def __init__(self, year: YearEditor, basis: Basis, *, keeps_last_year: bool) -> None:
        t, old = year.t, year.recorded.find(ClassesAdopted)
        self._earlier = _classes_to_offer(year) if old is None else None
        self._reuse = Cell()
        if self._earlier and basis.rulebook:
            label = t("Giữ các mức xếp loại của năm trước", "Keep last year's classes")
            self._reuse = year.cell(KEEPS_CLASSES_KEY, "yes", label, None, "")
        kept = self._earlier if keeps_last_year or self._reuse.value else None
        model = old.data if old else kept
        self._old, self._basis = old, basis
        self._decided_by = model.decided_by if model else "cluster"
        self._by = _adopting_role(self._decided_by)
        lock = year.lock_reason(self._by, old)
        self._title = t("Xếp loại", "Classes")
        self._labels = t("Tên loại", "Class"), t("Từ số điểm", "From a total of")
        self._rows: list[tuple[Cell, Cell]] = []

        def add_row(
            key: str, recorded: UnitClass | None = None, suggested: UnitClass | None = None
        ) -> None:
            label = f"{self._title} {len(self._rows) + 1}"
            name = year.cell(
                f"{key}/ten",
                "line",
                f"{label}: {self._labels[0]}",
                recorded and recorded.name_vi,
                lock,
                recorded_item=old,
                suggested=suggested and suggested.name_vi,
                needs_tick=False,
            )
            least = year.cell(
                f"{key}/tu",
                "number",
                f"{label}: {self._labels[1]}",
                recorded and recorded.least,
                lock,
                recorded_item=old,
                suggested=suggested.least if suggested and name.value else None,
                needs_tick=False,
            )
            self._rows.append((name, least))

        stems: Counter[str] = Counter()
        if old:
            for one in old.data.classes:
                # "A" and "A+" have the same slug.
                stem = slug(one.name_vi)[:_MAX_KEY_LENGTH]
                stems[stem] += 1
                add_row(f"{CLASSES}/{stem}-{stems[stem]}", one)
        suggestions = kept.classes if kept else ()
        for key, one in zip_longest(spare_keys(year, CLASSES, lock, len(suggestions)), suggestions):
            add_row(key, suggested=one)
        self._filled = [row for row in self._rows if is_row_filled(*row) and year.require(row[0])]
        self._document = basis.copy(year, CLASSES, self._title, lock, old)
        self._day = Cell()
        if old is None or year.judge_version >= CLASSES_REDATED_SINCE:
            label = f"{self._title}: {t('ngày thông qua', 'date of adoption')}"
            self._day = year.date_cell(f"{CLASSES}/ngay", label, self._by, old, basis.day)

    def facts(self) -> Iterator[Fact]:
        # An interrupted batch may have recorded a new row already.
        classes = dict.fromkeys((name.value, least.value) for name, least in self._filled)
        if not classes:
            return
        # Classes without points keep their places, and the others fall into order.
        ranked = iter(sorted((x for x in classes if x[1] is not None), key=lambda x: -x[1]))
        ordered = (one if one[1] is None else next(ranked) for one in classes)
        old, document = self._old, self._document.value
        values = {
            "basis": document,
            "decided_by": self._decided_by,
            "classes": [
                {"name_vi": name} | ({} if least is None else {"least": least})
                for name, least in ordered
            ],
        }
        is_source = old is None or old.event.document == old.data.basis
        yield Fact(
            [*(cell for row in self._rows for cell in row), self._reuse, self._document, self._day],
            ClassesAdopted,
            self._by,
            values,
            old,
            self._day.value,
            document if is_source and len(document or "") in ANSWER_LENGTH else None,
            required_cells=[] if document else [self._basis.document],
        )

    def tables(self, year: YearEditor) -> list[Table]:
        note = year.t(
            "Loại thấp nhất ghi từ 0 điểm. Loại không ghi điểm thì xếp bằng quyết định riêng. Xóa trống tên để bỏ một loại.",
            "The lowest class starts from 0. A class without points is given by a decision. Empty a name to remove its class.",
        )
        rows = [Row(f"{number}", cells) for number, cells in enumerate(self._rows, 1)]
        headings = [[*map(Heading, (year.t("TT", "No."), *self._labels))]]
        if not rows:
            return []
        if self._earlier is None:
            return [Table(self._title, rows, headings, note, download=CLASSES)]
        listed = "; ".join(_describe(year, one) for one in self._earlier.classes)
        last_year = f"{year.t('Năm trước', 'Last year')}: {listed}."
        if self._reuse.key:
            title = year.t("Xếp loại năm trước", "Last year's classes")
            return [
                fields(title, self._reuse, note=last_year),
                Table(self._title, rows, headings, note, download=CLASSES),
            ]
        kept = year.t(
            "Khi thông qua quy chế, các mức này được điền vào đây.",
            "Adopting the rules fills these in here.",
        )
        return [Table(self._title, rows, headings, f"{last_year} {kept} {note}", download=CLASSES)]


def _adopting_role(decided_by: str) -> str:
    return AUTHORITY if decided_by == "authority" else OFFICER


def _classes_to_offer(year: YearEditor) -> ClassesAdopted | None:
    """Return last year's classes, if the editor may adopt them."""
    earlier = units.adopted_classes(year.ledger.units, year.frame.before)
    if earlier is None or year.lock_reason(_adopting_role(earlier.decided_by), None):
        return None
    return earlier


def _describe(year: YearEditor, one: UnitClass) -> str:
    if one.least is None:
        return one.name_vi
    return f"{one.name_vi} {year.t('từ', 'from')} {year.formatter.points(str(one.least))}"
