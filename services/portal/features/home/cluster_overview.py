"""The authority's overview of one year: a row for each cluster, with its stage and the work that waits."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Final, Literal

from services.portal.core.desk.blocked_tasks import blocked_tasks
from services.portal.core.desk.task_cells import task_path
from services.portal.core.rendering.paging import ListPage, paginate
from services.portal.features.home.cycle_cache import CycleCache
from services.portal.features.home.idle_chores import idle_chores
from services.reporting.read_models.authority_work import count_pending_authority_tasks
from services.reporting.read_models.officers.leadership import acting_officers, preload_officers
from services.reporting.read_models.officers.seat_sentences import Vacancy, vacancies
from services.reporting.read_models.officers.seats import read_seats
from services.reporting.read_models.registry.cluster_order import sort_by_cluster
from services.reporting.read_models.registry.units import clusters
from services.reporting.read_models.stages import read_stages
from services.reporting.read_models.year.board import read_progress_boards
from services.reporting.read_models.year.cycles import Cycle, cycles
from thidua.clock import local_day
from thidua.contracts.base import next_year
from thidua.contracts.units import DeadlineExtended
from thidua.deciding.duties import YEARS
from thidua.deciding.registry import Frame, Registry, cycle_date_range, regulation_in_force
from thidua.words.years import SCHOOL
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.rendering.formatting import Formatter
lazy from services.reporting.read_models.progress import Board

StateFilter = Literal["", "can-xu-ly", "qua-han", "dang-thuc-hien", "chua-mo", "da-ket-thuc"]
_PAGE_SIZE: Final = 15
_REFUSED_IF_LATE: Final = frozenset({"registration", "pledge-sent", "cluster-report", "dossier"})
_OPENING_NOTICE: Final = timedelta(days=31)
"""Opening a cycle is the authority's task from this long before the cluster's year begins."""


@dataclass(frozen=True, slots=True)
class ClusterRow:
    """One cluster's row in an authority's yearly overview; ``work`` counts the authority's pending tasks by kind."""

    cycle: str
    name: str
    is_open: bool
    is_closed: bool
    work: Mapping[str, int]
    other_years: Mapping[int, bool]
    """The year before, and the year after once it can be prepared, with whether each is open."""
    is_new: bool
    """Whether the cluster's kind of year has yet to be chosen."""

    def year_name(self, formatter: Formatter, year: int) -> str:
        """Return what follows the word *năm* in a link to *year*. A new cluster's link leads to either kind."""
        if self.is_new:
            return f"{year} {formatter.t('hoặc năm học', 'or school year')} {SCHOOL.by_start.span(year)}"
        return formatter.year_kind(next_year(self.cycle, year)).name(
            year, english=formatter.english
        )


@dataclass(frozen=True, slots=True)
class ClusterProgress:
    """A cluster's overview row with its progress in the year; ``stage`` is ``None`` once all stages of the year are over."""

    row: ClusterRow
    board: Board
    stage: str | None
    extensions: Sequence[Task]
    """The extensions without which an overdue step is refused."""
    vacancies: Sequence[Vacancy]
    """The vacated seats that somebody has to fill."""

    @property
    def overdue_unit_count(self) -> int:
        """The number of units that have an overdue step."""
        return len({unit for step in self.board.next if step.overdue for unit in step.units})

    @property
    def is_overdue(self) -> bool:
        """Whether the year is open and a unit or the cluster's chair has an overdue step."""
        return self.row.is_open and _has_overdue_step(self.board)


@dataclass(frozen=True, slots=True)
class Overview:
    """
    One page of an authority's overview of its clusters in one year, after filtering.

    ``waiting_by_year`` gives the number of clusters that wait for the authority in each year that can be
    selected. ``work`` counts the authority's pending tasks in the selected year by kind, and ``dossiers``
    counts the unprocessed award applications of all years.
    """

    year: int
    clusters: int
    waiting_by_year: Mapping[int, int]
    work: Mapping[str, int]
    dossiers: int
    page: ListPage[ClusterProgress]


class OverviewCache:
    """The facts by which the overview sorts and filters all clusters."""

    def __init__(self) -> None:
        self._work: CycleCache[Counter[str] | None] = CycleCache()
        self._overdue: CycleCache[bool] = CycleCache()

    def pending_work(self, request: DeskRequest, known: Sequence[Cycle]) -> dict[str, Counter[str]]:
        """Count the authority's tasks by kind, for each recent cycle that has any."""
        first_year = local_day(request.now).year - YEARS
        recent = {cycle.cycle: cycle for cycle in known if cycle.year >= first_year}
        idle = idle_chores(request)

        today = local_day(request.now)

        def count(subjects: Sequence[str]) -> list[Counter[str] | None]:
            missing = [recent[subject] for subject in subjects]
            counted = count_pending_authority_tasks(request.read, missing, idle, today)
            return [counted.get(subject) for subject in subjects]

        work = self._work.get(
            request.read, list(recent), count, depends_on=(first_year, idle, today)
        )
        return {subject: counts for subject, counts in work.items() if counts}

    def overdue_rows(self, request: DeskRequest, rows: Sequence[ClusterRow]) -> list[ClusterRow]:
        """Return those overview rows whose cluster has a unit or chair with an overdue step."""

        def check(subjects: Sequence[str]) -> list[bool]:
            boards = read_progress_boards(request.read, subjects, request.now)
            return [_has_overdue_step(board) for board in boards]

        subjects = [row.cycle for row in rows]
        flags = self._overdue.get(request.read, subjects, check, depends_on=local_day(request.now))
        return [row for row in rows if flags[row.cycle]]


def _has_overdue_step(board: Board) -> bool:
    return any(step.overdue for step in board.next)


def cluster_overview(
    request: DeskRequest,
    year: int | None,
    state: StateFilter,
    page_number: int,
    cache: OverviewCache,
) -> Overview:
    """
    Return an authority's overview of its clusters in a year, by default the current one.

    Clusters that need the authority to act come first.
    """
    today, read = local_day(request.now), request.read
    known = [Cycle(*row) for row in read.values(cycles, *Cycle.__slots__, authority=request.code)]
    work = cache.pending_work(request, known)
    waiting = Counter(cycle.year for cycle in known if cycle.cycle in work)
    year = year or _default_year(request.ledger.registry(request.code), known, today)
    rows = _cluster_rows(request, year, known, work)
    waiting[year] = sum(bool(row.work) for row in rows)
    selected = [row for row in rows if _matches_state_filter(row, state)]
    if state == "qua-han":
        selected = cache.overdue_rows(request, selected)
    part = paginate(selected, page_number, _PAGE_SIZE)
    page = ListPage(_add_progress_to_rows(request, part.items), part.number, part.pages, part.total)
    years = sorted({year, today.year, *(cycle.year for cycle in known)}, reverse=True)
    total: Counter[str] = Counter()
    for row in rows:
        total.update(row.work)
        if not row.is_open:
            # Officers are recognised in an open year, so the page for all at once would lack these.
            total["recognise"] -= row.work.get("recognise", 0)
    by_year = {number: waiting[number] for number in years}
    dossiers = sum(counts["receive"] + counts["appraise"] for counts in work.values())
    return Overview(year, len(rows), by_year, total, dossiers, page)


def _default_year(registry: Registry, known: Sequence[Cycle], today: date) -> int:
    """Return the calendar year, or the year before while a cluster is still in it because its year begins in a later month."""
    closed = {cycle.cycle for cycle in known if cycle.closed}
    earlier = {
        next_year(cycle.cycle, today.year - 1)
        for cycle in known
        if cycle.opened and cycle.year < today.year
    }
    is_running = any(today <= cycle_date_range(registry, Frame(one))[1] for one in earlier - closed)
    return today.year - is_running


def _cluster_rows(
    request: DeskRequest, year: int, known: Sequence[Cycle], work: Mapping[str, Mapping[str, int]]
) -> list[ClusterRow]:
    registry, today = request.ledger.registry(request.code), local_day(request.now)
    of_year = {cycle.cluster: cycle for cycle in known if cycle.year == year}
    with_members = {membership.cluster for membership in registry.memberships}
    opened = {(cycle.cluster, cycle.year) for cycle in known if cycle.opened}
    begun = {cluster for cluster, _ in (*opened, *registry.organisations)}
    rows = []
    for cluster, name, formed in request.read.values(
        clusters, "cluster", "name_vi", "valid_from", authority=request.code
    ):
        cycle, subject = of_year.get(cluster), f"{request.code}/{cluster}/{year}"
        if cycle is None and int(formed[:4]) > max(year, today.year):
            continue
        is_closed = bool(cycle and cycle.closed)
        is_open = bool(cycle and cycle.opened) and not is_closed
        waiting = dict(work.get(subject, {}))
        if cluster not in with_members:
            waiting = {"members": 1}
        elif not is_open and not is_closed:
            begins, ends = cycle_date_range(registry, Frame(subject))
            if begins - _OPENING_NOTICE <= today <= ends:
                waiting["open"] = 1
        others = {}
        if cluster in with_members:
            for other in (year - 1, year + 1):
                is_opened = (cluster, other) in opened
                begins, _ = cycle_date_range(registry, Frame(next_year(subject, other)))
                is_due = other < year or (
                    (cluster, year) in opened and today >= begins - _OPENING_NOTICE
                )
                if is_opened or (is_due and other >= today.year - 1):
                    others[other] = is_opened
        rows.append(
            ClusterRow(subject, name, is_open, is_closed, waiting, others, cluster not in begun)
        )
    by_subject = {row.cycle: row for row in rows}
    listed = (by_subject[subject] for subject in sort_by_cluster(request.read, by_subject))
    return sorted(listed, key=lambda row: not row.work)


def _matches_state_filter(row: ClusterRow, state: StateFilter) -> bool:
    match state:
        case "can-xu-ly":
            return bool(row.work)
        case "qua-han" | "dang-thuc-hien":
            return row.is_open
        case "chua-mo":
            return not row.is_open and not row.is_closed
        case "da-ket-thuc":
            return row.is_closed
        case _:
            return True


def _add_progress_to_rows(
    request: DeskRequest, rows: Sequence[ClusterRow]
) -> list[ClusterProgress]:
    found = read_progress_boards(request.read, [row.cycle for row in rows], request.now)
    preload_officers(request.read, [row.cycle for row in rows])
    results = []
    for row, board in zip(rows, found, strict=True):
        stages = read_stages(request.read, board)
        current = next((stage.code for stage in stages if stage.state in {"now", "ahead"}), None)
        extensions = _awaited_extensions(request, board)
        vacant = _awaited_vacancies(request, row.cycle) if row.is_open else []
        results.append(ClusterProgress(row, board, current, extensions, vacant))
    return results


def _awaited_vacancies(request: DeskRequest, cycle: str) -> list[Vacancy]:
    seats = read_seats(request.read, cycle, local_day(request.now))
    return [one for one in vacancies(request.read, cycle, seats) if one.is_awaited]


def _awaited_extensions(request: DeskRequest, board: Board) -> list[Task]:
    ledger = request.ledger
    regulation = regulation_in_force(ledger.registry(request.code), ledger.frame(board.cycle))
    if regulation is None or regulation.late == "record":
        return []
    # One of a step's late units is enough, because a deadline is extended for all.
    offices: set[str | None] = set()
    for pending in board.next:
        if pending.overdue and pending.step in _REFUSED_IF_LATE:
            offices.update(pending.units[:1] or [acting_officers(request.read, board.cycle).chair])
    steps = (
        step
        for office in sorted(filter(None, offices))
        for blocked in blocked_tasks(ledger, board.cycle, office, request.now)
        for step in blocked.steps
        if isinstance(step.task.offer.data, DeadlineExtended)
    )
    return list({task_path(ledger, step.task): step.task for step in steps}.values())
