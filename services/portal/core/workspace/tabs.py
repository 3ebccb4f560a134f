"""What a topic gives to the workspace, and the steps that turn a draft into a plan and tables."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from services.portal.core.signing.findings import Finding
from services.portal.core.workspace.assumed_dates import require_late_dates
from services.portal.core.workspace.cells import Cell, Heading, Row, Table
from services.portal.core.workspace.date_order import check_dates
from services.portal.core.workspace.planner import Planner
from thidua.contracts import service_of
lazy from services.portal.core.workspace.editor import YearEditor
lazy from services.portal.core.workspace.facts import Fact, Fault
lazy from thidua.words.terms import Terms


class Link(NamedTuple):
    label: str
    url: str


Note = Table | Finding | Link
"""What the review shows besides the changes: an effect, a finding, or a page that it offers after signing."""


class Part(NamedTuple):
    """
    Facts that are planned together, and the tables that show their cells. *name* is unique within the tab.

    *facts* is a function of cells and plain values; the editor is unavailable while it runs. *tables*, *notes*
    and *pages* are the layout, which is called once everything is planned. A tab's tables appear by their
    parts' *order*. *pages* show the signer's own cells alone, by the name of the task; the first table's
    title is the page's. Such a task is done once all its cells in *done_by* have a value.
    """

    name: str = ""
    facts: Callable[[], Iterable[Fact | Fault]] = tuple
    tables: Callable[[], Iterable[Table]] = tuple
    notes: Callable[[], Iterable[Note]] = tuple
    order: int = 0
    pages: Mapping[str, Callable[[], list[Table]]] = frozendict()
    done_by: Mapping[str, Sequence[Cell]] = frozendict()
    terms: Terms | None = None
    """The cluster's terms for the later parts and the page. The read models know them only once they are signed."""


class Tab(NamedTuple):
    """
    The tables of one topic. *slug* ends the tab's address.

    *parts* declares the cells. Each part is planned before the next is declared, so that its cells can depend
    on the outcome. The facts of a part that the draft makes disappear stay as they are.
    """

    slug: str
    parts: Callable[[YearEditor], Iterable[Part]]


class PlannedYear(NamedTuple):
    """A year's cells with the draft applied, the plan that records the draft, and every tab's parts."""

    year: YearEditor
    planner: Planner
    parts: Sequence[tuple[str, Part]]

    def tables(self, slug: str) -> list[Table]:
        """Return the tables of a tab."""
        parts = sorted((part for tab, part in self.parts if tab == slug), key=lambda one: one.order)
        tables = [table for part in parts for table in part.tables()]
        return [*tables, *_values_set_apart(self.year, slug, tables)]

    def task_page(self, slug: str, name: str) -> list[Table]:
        """Return the tables of one of the signer's own tasks, or none if the tab has no such task."""
        pages = (part.pages for tab, part in self.parts if tab == slug)
        return [table for one in pages if name in one for table in one[name]()]

    def notes(self) -> list[Note]:
        return [*(note for _, part in self.parts for note in part.notes()), *self.planner.findings]


def plan_year(
    year: YearEditor, tabs: Sequence[Tab], shown: str | None = None, planner: Planner | None = None
) -> PlannedYear:
    """
    Plan the difference between the facts that *tabs* state for the recorded values and for the edited ones.

    To show the tab *shown* without a draft, nothing is planned, unless the year has yet to be set up from
    suggested values.
    """
    planner = planner or Planner(year)
    is_set_up = year.frame.opened and year.regulation is not None
    if shown is not None and not year.draft and (is_set_up or not year.is_authority):
        parts = [(shown, part) for tab in tabs if tab.slug == shown for part in _parts(year, tab)]
        year.is_declaring = False
        return PlannedYear(year, planner, parts)
    unedited = year.create_unedited()
    parts, first = [], len(planner.batch.events)
    for tab in tabs:
        services = {service_of(event.envelope["type"]) for event in planner.batch.events[first:]}
        year.is_affected = unedited.is_affected = bool(services - {"pledges"})
        recorded = {part.name: unedited.compute_facts(part.facts) for part in _parts(unedited, tab)}
        for part in _parts(year, tab):
            planner.plan(recorded.get(part.name, []), year.compute_facts(part.facts))
            parts.append((tab.slug, part))
    year.is_declaring = unedited.is_declaring = False
    planner.check_unplanned_edits()
    check_dates(year, planner.waiting_dates)
    require_late_dates(year, (cell for cell, _ in planner.assumptions))
    return PlannedYear(year, planner, parts)


def _parts(year: YearEditor, tab: Tab) -> Iterator[Part]:
    year.tab = tab.slug
    for part in tab.parts(year):
        if part.terms is not None:
            year.formatter.terms = part.terms
        yield part


def _values_set_apart(year: YearEditor, slug: str, tables: Sequence[Table]) -> Iterator[Table]:
    """Yield a table of the copies that differ from their source and that the tab shows nowhere else."""
    t, placed = year.t, {cell.key for table in tables for row in table.rows for cell in row.cells}
    rows = [
        Row(
            cell.label,
            [cell],
            hint=cell.source_label and f"{t('Để trống', 'If blank')}: {cell.source_label}",
        )
        for key, cell in year.cells.items()
        if cell.is_copy
        and (cell.is_set_apart or key in year.draft or year.error_of(cell))
        and not cell.lock_reason
        if year.tab_of[key] == slug and key not in placed
    ]
    if rows:
        headings = [[Heading(t("Nội dung", "Item")), Heading(t("Giá trị", "Value"))]]
        note = t(
            "Các giá trị này khác với ô mà chúng thường lấy theo, nên không tự sửa theo ô đó.",
            "These values differ from the cell that they usually follow, so they do not change with it.",
        )
        yield Table(t("Giá trị ghi riêng", "Values set apart"), rows, headings, note)
