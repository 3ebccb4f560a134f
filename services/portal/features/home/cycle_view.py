"""What a home screen shows of one cycle, for a member, a checker, the cluster's officers or the authority."""

from collections.abc import Container, Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property
from typing import Final, NamedTuple

from services.portal.core.desk.blocked_tasks import BlockedTask, blocked_tasks
from services.portal.core.desk.display_names import DisplayNames, task_title
from services.portal.core.desk.task_cells import find_cell, task_path
from services.portal.core.desk.task_seasons import early_conference_notice, first_day_of
from services.portal.core.desk.tasks import Task, sort_by_urgency
from services.portal.core.signing.batches import Batch, find_batches
from services.portal.features.dossiers.unit_files import UnitFiles, unit_files
from services.portal.features.home.idle_chores import chore_of, idle_chores
from services.portal.features.home.unit_standing import UnitStanding, read_standing
from services.portal.features.scoring.closing_preview import (
    ScoringClosurePreview,
    preview_scoring_closure,
)
from services.portal.features.scoring.protests import (
    ContestableScore,
    contestable_scores,
    protest_tasks,
)
from services.portal.features.year.step_tasks import (
    STEP_OF_EVENT,
    is_needless,
    task_for_step,
    with_due_steps_required,
)
from services.reporting.read_models.conference.conferences import Conference, list_conferences
from services.reporting.read_models.officers.leadership import acting_officers
from services.reporting.read_models.officers.seat_sentences import Vacancy, vacancies
from services.reporting.read_models.progress import (
    REMINDER_PERIOD,
    Board,
    BoardRow,
    Cell,
    PendingStep,
)
from services.reporting.read_models.recording.records import (
    find_recorders_for_unit,
    read_paper_records,
)
from services.reporting.read_models.reports.report_queries import list_reports
from services.reporting.read_models.rulebook.rules import is_registration_required
from services.reporting.read_models.scoring.ranking import Ranking, find_ranking
from services.reporting.read_models.scoring.score_queries import (
    list_cross_check_teams,
    list_open_protests,
)
from services.reporting.read_models.scoring.self_scores import SelfScore, read_self_scores
from services.reporting.read_models.seasons import Seasons, read_seasons
from services.reporting.read_models.stages import Stage, read_stages
from services.reporting.read_models.year.board import (
    preload_milestones,
    reached_milestones,
    read_progress_board,
)
from services.reporting.read_models.year.cycles import Cycle, find_cycle
from services.units import queries as units
from thidua.clock import local_day
from thidua.contracts import CONTRACTS
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.base import Role
from thidua.contracts.recording import RecordingEnded
from thidua.contracts.subject import parse_subject
from thidua.deciding.duties import YEARS, subjects_of
from thidua.deciding.officers import ActingOfficers
from thidua.deciding.registry import cycle_date_range
from thidua_server.rules.seats import Seat
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.read_models.authority_work import Chore

_OFFICER_EVENTS: Final = frozenset(
    contract.data.word()
    for contract in CONTRACTS.values()
    if contract.data.ROLES == (Role.CHAIR, Role.DEPUTY)
)
_TOPICS_OF_TAB: Final = {
    "/quy-che": ("rulebook", "officers", "registry"),
    "/giao-uoc": ("pledge", "movement", "inspections"),
    "/bao-cao": ("reports",),
    "/diem": ("scoring", "classes"),
    "/hoi-nghi": ("conference", "voting", "secret_ballots"),
    "/khen-thuong": ("awards", "commendations", "dossiers", "nominations"),
    "/van-ban": ("evidence",),
}
"""The topics of event types whose tasks are listed under each tab's name. Other topics go under Progress."""
_HALL_EVENTS: Final = (
    b.ConferenceOpened,
    b.AttendanceRecorded,
    b.ScoresAccepted,
    b.RankingApproved,
    b.NominationSubmitted,
    b.BallotOpened,
    b.TitleAgreed,
    b.TieDecided,
    b.MinutesIssued,
    b.ConferenceClosed,
)


class CrossCheckAssignment(NamedTuple):
    """A unit whose score the user's team must check, with the task for submitting the findings if that is possible now."""

    row: BoardRow
    task: Task | None
    starts: str


@dataclass(frozen=True)
class CycleView:
    """One cycle as the requesting unit or authority sees it. Each part is read when a template first uses it."""

    request: DeskRequest
    cycle: str

    @cached_property
    def cycle_row(self) -> Cycle:
        """The cycle's database row, or an empty row if the year is not opened and has no elected officers."""
        subject = parse_subject(self.cycle)
        blank = Cycle(
            self.cycle, subject.authority, subject.cluster, subject.year, None, None, None
        )
        return find_cycle(self.request.read, self.cycle) or blank

    @property
    def is_running(self) -> bool:
        """Whether the year is opened and not closed."""
        return bool(self.cycle_row.opened) and not self.cycle_row.closed

    @property
    def is_authority(self) -> bool:
        """Whether the user is the cycle's authority."""
        return self.request.source == f"/authorities/{self.cycle_row.authority}"

    @cached_property
    def progress_board(self) -> Board:
        """The table that shows which steps of the year each member has completed."""
        return read_progress_board(self.request.read, self.cycle, self.request.now)

    @cached_property
    def milestones(self) -> dict[str, str]:
        """The milestones that the cluster has reached."""
        return reached_milestones(self.request.read, self.cycle)

    @property
    def stages(self) -> list[Stage]:
        """The stages of the cluster's year, each with its status."""
        return read_stages(
            self.request.read, self.progress_board, closed=bool(self.cycle_row.closed)
        )

    @property
    def titles_need_registration(self) -> bool:
        """Whether only registered units are eligible for titles, as they are until a rulebook says otherwise."""
        return is_registration_required(self.request.read, self.cycle)

    @cached_property
    def needs_registration(self) -> bool:
        """Whether a member that does not register may lose its eligibility or its cross-check."""
        return units.needs_registration(self.request.ledger.units, self.cycle, self.request.now)

    @property
    def is_ranked(self) -> bool:
        """Whether scoring is closed."""
        return "ranking" in self.milestones and self.reopened_ranking is None

    @cached_property
    def own_progress_row(self) -> BoardRow | None:
        """The user's row in the table of the members' progress, or ``None`` if the user is not a member."""
        if self.is_authority:
            return None
        return next(
            (row for row in self.progress_board.rows if row.unit == self.request.code), None
        )

    @cached_property
    def officers(self) -> ActingOfficers:
        """The units that currently act as the cluster's chair and deputy."""
        return acting_officers(self.request.read, self.cycle)

    @cached_property
    def is_officer(self) -> bool:
        """Whether the user is an officer of the cluster in this year."""
        holders = {seat.holder for seat in self.seats}
        return not self.is_authority and (
            any(task.event_name in _OFFICER_EVENTS for task in self.tasks)
            or (not self.is_running and self.request.code in holders)
        )

    @property
    def is_only_acting(self) -> bool:
        """Whether the user acts in an office for which this year has not named it, as last year's chair does until the election."""
        code = self.request.code
        offices = {seat.office for seat in self.seats if seat.holder == code}
        return not offices or (self.officers.chair == code and "chair" not in offices)

    @cached_property
    def seats(self) -> list[Seat]:
        """The standing of the year's seats."""
        return self.request.ledger.seats(self.cycle, local_day(self.request.now))

    @property
    def vacancies(self) -> list[Vacancy]:
        return vacancies(self.request.read, self.cycle, self.seats)

    def appointment_path(self, seat: Seat) -> str | None:
        """Return where the user can appoint a unit to a seat, below its desk."""
        for task in self.tasks:
            data = task.offer.data
            if isinstance(data, b.OfficerCarriedOver) and data.office == seat.office:
                return task_path(self.request.ledger, task)
        return None

    @property
    def term_endings(self) -> list[Task]:
        """The authority's task that ends the term of each seat's holder, in the order of the seats."""
        return [
            task
            for seat in (self.seats if self.is_authority and self.is_running else ())
            for task in self.tasks
            if isinstance(data := task.offer.data, b.OfficerTermEnded)
            and (data.office, data.unit) == (seat.office, seat.holder)
        ]

    @property
    def former_officers_that_record(self) -> list[tuple[str, Task]]:
        """Each unit whose term was ended and that may still record for others, with the authority's task that ends this."""
        former = {
            term.unit for seat in self.seats for term in seat.terms if term.ended_as == "ended"
        }
        former -= {seat.holder for seat in self.seats}
        return [
            (task.offer.data.recorder, task)
            for task in (self.tasks if former and self.is_authority else ())
            if isinstance(task.offer.data, RecordingEnded) and task.offer.data.recorder in former
        ]

    @property
    def is_organiser(self) -> bool:
        """Whether the user follows the progress of all members."""
        return self.is_authority or self.is_officer or self.may_record_for_others

    @property
    def may_record_for_others(self) -> bool:
        """Whether the user may enter events on behalf of other units in this year, as the cluster's secretary does."""
        return bool(self.represented_units)

    @property
    def represented_units(self) -> tuple[str, ...]:
        """The units on whose behalf the user may enter events in this year."""
        return self.request.ledger.frame(self.cycle).recording.units_granted_to(self.request.code)

    @property
    def has_on_behalf_recorder(self) -> bool:
        """Whether someone else may enter events on the user's behalf in this year, or has already done so."""
        code, grants = (
            self.request.code,
            self.request.ledger.frame(self.cycle).recording.grants,
        )
        recorders = {recorder for recorder, unit in grants if unit == code}
        return bool(
            (recorders | find_recorders_for_unit(self.request.read, self.cycle, code)) - {code}
        )

    @cached_property
    def has_unconfirmed_paper_records(self) -> bool:
        """Whether the user has yet to confirm or dispute any of the events that others entered on its behalf this year."""
        code = self.request.code
        states = {
            record.state
            for record in read_paper_records(self.request.read, self.cycle).values()
            if record.unit == code != record.recorder
        }
        return states == {"recorded"}

    @cached_property
    def tasks(self) -> tuple[Task, ...]:
        """The user's tasks in this cycle, most urgent first."""
        available: Iterable[Task] = self.request.tasks(self.request.now, self.cycle)
        if self.own_progress_row is not None:
            available = with_due_steps_required(available, self.own_progress_row)
        now, idle = self.request.now, idle_chores(self.request)
        listed = []
        for task in available:
            if self._is_idle(task, idle):
                listed.append(
                    replace(task, offer=replace(task.offer, is_required=False), is_due=False)
                )
            else:
                is_near = task.until is not None and task.until - REMINDER_PERIOD <= now
                season = self._coming_season(task)
                listed.append(replace(task, is_due=task.is_due or is_near, season=season))
        return sort_by_urgency(self._with_dependants(task, listed) for task in listed)

    @cached_property
    def _seasons(self) -> Seasons:
        return read_seasons(self.request.read, self.cycle)

    def _coming_season(self, task: Task) -> date | None:
        first_day = first_day_of(task, self._seasons)
        if local_day(self.request.now) < first_day:
            return first_day
        return None

    def _with_dependants(self, task: Task, others: Sequence[Task]) -> Task:
        if not task.is_asked:
            return task
        blocks = [
            blocked.task
            for blocked in self.blocked_tasks
            if any(step.task.name == task.name for step in blocked.steps)
        ]
        if isinstance(task.offer.data, u.ParticipationRegistered) and self.needs_registration:
            # The sheet of an unregistered unit may be accepted, but earns no title.
            sheets = (one for one in others if isinstance(one.offer.data, u.ScoreSheetSubmittedV3))
            blocks += (sheet for sheet in sheets if sheet.is_asked)
        return replace(task, blocks=tuple(blocks))

    @cached_property
    def blocked_tasks(self) -> list[BlockedTask]:
        """The user's required tasks that wait for another step. The conference's screen leads through its own."""
        if not self.is_running:
            return []
        request = self.request
        idle = idle_chores(request)
        return [
            blocked
            for blocked in blocked_tasks(request.ledger, self.cycle, request.code, request.now)
            if _tab_of(blocked.task) != "/hoi-nghi" or find_cell(request.ledger, blocked.task.offer)
            if not self._coming_season(blocked.task)
            if not any(self._is_idle(step.task, idle) for step in blocked.steps)
        ]

    def _is_idle(self, task: Task, chores: Container[Chore | None]) -> bool:
        row = self.own_progress_row
        if row and is_needless(task, row):
            return True
        step = STEP_OF_EVENT.get(task.event_name)
        is_idle = step is not None and step in self.progress_board.idle
        return is_idle or chore_of(task) in chores

    @property
    def required_tasks(self) -> list[Task]:
        """The tasks that the user has to do now, other than those that the conference's screen leads through."""
        return [task for task in self.tasks if task.is_asked and not self._is_led_by_hall(task)]

    @property
    def hall_tasks(self) -> list[Task]:
        """The presiding unit's steps. Done one by one from the desk, they could close the conference before its elections."""
        return [task for task in self.tasks if task.is_asked and self._is_led_by_hall(task)]

    def _is_led_by_hall(self, task: Task) -> bool:
        data = task.offer.data
        is_outside = isinstance(data, b.BallotOpened | b.TieDecided) and data.conference is None
        return isinstance(data, _HALL_EVENTS) and self.is_in_conference and not is_outside

    @property
    def later_tasks(self) -> list[Task]:
        """The required tasks whose season has not come."""
        return [task for task in self.tasks if task.offer.is_required and task.season]

    @property
    def optional_tasks(self) -> list[Task]:
        """The actions that the user may take but need not. Protests against scores are left out; they are shown beside the points."""
        contested = {score.task.name for score in self.contestable_scores}
        contested |= {task.name for task in protest_tasks(self.tasks).adjustments.values()}
        shown = contested | {task.name for task in (*self.required_tasks, *self.later_tasks)}
        return [task for task in self.tasks if task.name not in shown]

    @property
    def optional_tasks_by_tab(self) -> dict[str, list[Task]]:
        """The optional actions by the suffix of their tab, in the order of the year."""
        grouped: dict[str, list[Task]] = {tab: [] for tab in (*_TOPICS_OF_TAB, "")}
        for task in self.optional_tasks:
            grouped[_tab_of(task)].append(task)
        return {tab: tasks for tab, tasks in grouped.items() if tasks}

    @property
    def task_batches(self) -> tuple[Batch, ...]:
        """The groups of required tasks that can be signed together."""
        return find_batches(self.required_tasks)

    def task_title(self, task: Task) -> str:
        """Return a task's title in the cluster's terminology."""
        return task_title(task, self.display_names)

    @cached_property
    def display_names(self) -> DisplayNames:
        """The display names of the cycle's criteria, titles and so on."""
        request = self.request
        formatter = request.formatter.for_cycle(self.cycle)
        names = DisplayNames(request.ledger, request.read, formatter, self.cycle, request.now)
        offered = (task.offer.data for task in self.tasks)
        names.load_events({data.event for data in offered if isinstance(data, u.PaperAttached)})
        return names

    def task_for_own_step(self, cell: Cell) -> Task | None:
        """Return the task with which the user completes a step of the year, such as its yearly report."""
        is_idle = cell.step in self.progress_board.idle
        return None if is_idle else task_for_step(self.tasks, self.request.code, cell)

    def correction_path(self, cell: Cell) -> str:
        """Return where the user corrects a step that it has done: in its cell, or else on the corrections page."""
        task = task_for_step(self.tasks, self.request.code, cell)
        if task and find_cell(self.request.ledger, task.offer):
            return task_path(self.request.ledger, task)
        return f"sua-sai?muc={cell.position}"

    @cached_property
    def due_steps(self) -> list[PendingStep]:
        """The steps of the year that are due or overdue; empty unless the year is open."""
        return [step for step in self.progress_board.next if step.due and self.is_running]

    def due_steps_for_unit(self, unit: str) -> list[PendingStep]:
        """Return the due steps that a unit should be reminded of; empty unless the year is open."""
        return self.progress_board.due_steps_of(unit) if self.is_running else []

    def days_overdue(self, until: str) -> int:
        """Return the number of days from the deadline *until* to today."""
        return (date.fromisoformat(self.progress_board.today) - date.fromisoformat(until)).days

    @cached_property
    def file_counts(self) -> dict[int, int]:
        """The number of files attached to each unit's current report, keyed by the report's log position."""
        rows = list_reports(self.request.read, self.cycle)
        return {row["position"]: len(row["evidence"] or ()) for row in rows}

    @cached_property
    def _self_scores(self) -> dict[str, SelfScore]:
        return read_self_scores(self.request.read, self.cycle)

    @cached_property
    def self_scores(self) -> dict[str, str]:
        """The total of each unit that has scored itself, with the bonus that it claims."""
        return {
            unit: str(own.total) for unit, own in self._self_scores.items() if own.total is not None
        }

    @cached_property
    def claimed_bonuses(self) -> dict[str, str]:
        """The bonus of each unit that claims one."""
        return {unit: str(own.bonus) for unit, own in self._self_scores.items() if own.bonus}

    @property
    def cross_check_teams(self) -> list[Row]:
        """The teams of units that check other units' scores."""
        return list_cross_check_teams(self.request.read, self.cycle)

    @cached_property
    def cross_check_assignments(self) -> list[CrossCheckAssignment]:
        """The units whose scores the user's team must check."""
        code = self.request.code
        own_teams = (team for team in self.cross_check_teams if code in team["members"])
        starts = {unit: team["starts"] for team in own_teams for unit in team["checks"]}
        return [
            CrossCheckAssignment(
                row, task_for_step(self.tasks, row.unit, row.cell("cross-check")), starts[row.unit]
            )
            for row in self.progress_board.rows
            if row.unit in starts
        ]

    @property
    def open_protests(self) -> list[Row]:
        """All units' protests against their scores that have not been answered yet."""
        return list_open_protests(self.request.read, self.cycle)

    @cached_property
    def contestable_scores(self) -> list[ContestableScore]:
        """The scores that the user's unit can still protest against."""
        return contestable_scores(self.request.read, self.request.code, self.tasks)

    @cached_property
    def standing(self) -> UnitStanding | None:
        """Where the user's unit stands in this year, once it has points or an award."""
        return None if self.is_authority else read_standing(self.request, self.cycle, self.tasks)

    @cached_property
    def outdated_ranking(self) -> Ranking | None:
        """The latest ranking if scoring was reopened after it, or if the facts now give another."""
        latest = find_ranking(self.request.read, self.cycle)
        return latest if latest and latest.outdated else None

    @property
    def reopened_ranking(self) -> Ranking | None:
        """The latest ranking if the authority has reopened scoring after it."""
        latest = self.outdated_ranking
        return latest if latest and latest.reopened else None

    @cached_property
    def closing_preview(self) -> ScoringClosurePreview | None:
        """The ranking that closing the scoring period now would give, or ``None`` if closing it is not the officers' next step."""
        is_scoring = "ranking" not in self.milestones or self.reopened_ranking is not None
        if not (self.is_officer and self.is_running and self.self_scores and is_scoring):
            return None
        request = self.request
        return preview_scoring_closure(request.ledger, request.source, self.cycle, request.now)

    @cached_property
    def is_in_conference(self) -> bool:
        """Whether a conference is under way in this year."""
        read = self.request.read
        return any(item.state != "closed" for item in list_conferences(read, self.cycle))

    @property
    def is_conference_in_season(self) -> bool:
        """Whether the time for the year's closing conference has come."""
        return early_conference_notice(self.request, self.request.ledger, self.cycle) is None

    @property
    def convened_conferences(self) -> list[Conference]:
        """The conferences that have not begun, or are adjourned."""
        return [
            one
            for one in list_conferences(self.request.read, self.cycle)
            if one.state in {"convened", "adjourned"}
        ]

    @property
    def unit_documents(self) -> UnitFiles | None:
        """The award application (dossier) and the signed documents of the user's unit."""
        return unit_files(self.request, self.cycle)


def _tab_of(task: Task) -> str:
    topic = type(task.offer.data).__module__.rpartition(".")[2]
    return next((tab for tab, topics in _TOPICS_OF_TAB.items() if topic in topics), "")


def registries_and_cycles_of_unit(request: DeskRequest) -> list[str]:
    """Return the registries and the cycles of all years that concern a unit."""
    fold = next(iter(request.ledger.folds.values()))
    return list(subjects_of(fold, request.source, date.min))


def current_cycle_views(request: DeskRequest) -> list[CycleView]:
    """
    Return the cycles for a unit's home screen: those in which it has tasks, or else its latest one.

    The current year comes first, then the other years that are still under way, the earliest first.
    """
    earliest = local_day(request.now).year - YEARS
    cycles = sorted(
        (name for name in registries_and_cycles_of_unit(request) if parse_subject(name).is_cycle),
        key=lambda name: parse_subject(name).year,
    )
    views = [CycleView(request, cycle) for cycle in cycles]
    recent = [view for view in views if parse_subject(view.cycle).year >= earliest]
    preload_milestones(request.read, [view.cycle for view in recent])
    active = [view for view in recent if request.tasks(request.now, view.cycle)]
    if not active:
        return [view for view in views if view.cycle_row.opened][-1:]
    today = local_day(request.now)

    def is_current(view: CycleView) -> bool:
        frame = request.ledger.frame(view.cycle)
        first, last = cycle_date_range(request.ledger.registry(frame.authority), frame)
        return first <= today <= last

    return sorted(active, key=lambda view: (not is_current(view), "notified" in view.milestones))


def earlier_standings(views: Sequence[CycleView]) -> list[UnitStanding]:
    """Return last year's standing for each year that has none yet, so that a new year does not hide a result."""
    shown = {view.cycle for view in views}
    standings = []
    for view in views:
        before = view.request.ledger.frame(view.cycle).before
        if view.standing is None and before not in shown:
            standings.append(read_standing(view.request, before, ()))
    return [standing for standing in standings if standing]
