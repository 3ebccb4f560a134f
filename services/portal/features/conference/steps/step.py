"""A step of the conference's screen, the request from which it is built, and the events that take it."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any, Final, NamedTuple

from markupsafe import Markup

from services.ballots import queries as ballots
from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.tasks import Task, available_tasks
from services.portal.core.forms.personal_data import find_personal_data_in_text
from services.portal.core.signing.batch_review import envelopes_for_browser
from services.portal.core.signing.review_checks import Rehearsed, review_findings
from services.portal.core.workspace.cells import NO_OPTIONS, Cell, Kind
from services.portal.core.workspace.editor import YearEditor
from services.portal.core.workspace.facts import Fact, Fault
from services.portal.core.workspace.planner import Planner
from services.portal.core.workspace.tabs import Link
from services.portal.features.conference.conference import (
    is_on_screen,
    item_key,
    members_without_keys,
)
from thidua.contracts.ballots import VoteCast, VoteCorrected
from thidua.contracts.base import next_year
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.desk.task_seasons import EarlyNotice
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.signing.findings import Question
lazy from services.portal.core.workspace.draft import Draft
lazy from services.reporting.read_models.scoring.ranking import Ranking
lazy from thidua.contracts import EventData
lazy from thidua.contracts.pledges import PledgeDraftedV3, Target
lazy from thidua.contracts.secret_ballots import ElectionDrafted

_SERVICES: Final = ("ballots", "pledges")
_MINUTES: Final = (2, 5, 10, 15, 30, 60)
STEP_FIELD: Final = "step"
_NOT_PERSONAL_FIELD: Final = "not-personal"


class HandRow(NamedTuple):
    """One unit's hands, by nominee. A blank row is not recorded, so that the unit can still vote."""

    unit: str
    cells: dict[str, Cell]
    abstains: Cell

    @property
    def marks(self) -> dict[str, str]:
        return {nominee: cell.text for nominee, cell in self.cells.items() if cell.value}


class Review(NamedTuple):
    """The outcome that a step would announce, and the figures that give it."""

    title: str
    outcome: list[str]
    figures: list[str]


@dataclass(frozen=True, kw_only=True)
class Step:
    """What the visitor does next. Its main button signs the ``facts`` or follows ``link``; without either, it only informs."""

    title: str
    notes: Sequence[str] = ()
    name: str = ""
    """Identifies the step and what it assumes, so that a form which the log has overtaken is not signed."""
    fields: Sequence[Cell] = ()
    units: Sequence[Cell] = ()
    """A cell for each unit, under the heading ``legend``."""
    legend: str = ""
    counts: Mapping[str, Sequence[Cell]] = field(default_factory=dict)
    """Each unit's row of a paper count, with a column for each of the ``answers``."""
    answers: Sequence[str] = ()
    decision: Cell | None = None
    """A choice whose options are sentences, which are all shown."""
    ranking: Ranking | None = None
    pledge: PledgeDraftedV3 | None = None
    targets: Sequence[Target] = ()
    hands: Mapping[str, Sequence[HandRow]] = field(default_factory=dict)
    """The rows of a show of hands under their headings, with a column for each of the ``nominees``."""
    nominees: Sequence[str] = ()
    button: str = ""
    facts: Sequence[Fact | Fault] = ()
    review: Callable[[], Review] | None = None
    """Builds, once the ``facts`` are planned, what the visitor has to confirm before they are signed."""
    questions: Sequence[Question] = ()
    """What the visitor has to confirm about the values that the step suggested."""
    early: EarlyNotice | None = None
    is_next_year: bool = False
    not_before: datetime | None = None
    link: Link | None = None
    other_links: Sequence[Link] = ()
    other_ways: Sequence[tuple[Link, str]] = ()
    """The other ways of voting, each with what it needs."""


class Screen:
    """
    One visitor's request for the screen. Its cells hold the *posted* values, or else the suggested ones.

    A screen that *is_projected* shows only what concerns the whole hall.
    """

    def __init__(
        self,
        request: DeskRequest,
        live: LiveLedger,
        cycle: str,
        posted: Draft | None = None,
        *,
        is_projected: bool = False,
        state: ballots.YearEndState | None = None,
    ) -> None:
        self.request = request
        self.is_projected = is_projected
        self.code = request.code
        self.year = YearEditor(request, live, cycle, posted or {})
        if posted is None:
            self.year.create_unedited()
        self.t = self.year.t
        self.authority = self.year.frame.authority
        self.next_year = request.ledger.frame(next_year(cycle, self.year.frame.year + 1))
        self.state = state or ballots.YearEndState(request.ledger.ballots, cycle, request.now)
        self.conference = self.state.meeting_or_next
        self.is_in_session = self.conference.state == "open"
        self.leader = self.conference.presiding
        """The presiding unit or, if its term was ended, the acting chair, which must take over."""
        if self.leader in self.state.former_officers:
            self.leader = self.state.chair
        self.presides = (
            self.is_in_session
            and self.conference.presiding == self.code == self.leader
            and not is_projected
        )
        self.keyless = members_without_keys(request.ledger, self.authority, self.state.members)
        self._tasks: dict[str, tuple[Task, ...]] = {}

    def key_of(self, vote: ballots.Ballot | ElectionDrafted) -> str:
        """Return the key of the agenda's item to which a ballot or a secret draft belongs."""
        return item_key(vote.about, vote.for_year, self.year.frame.year)

    def name(self, code: str) -> str:
        return self.year.formatter.name(code)

    def names(self, units: Iterable[str]) -> str:
        return ", ".join(map(self.name, self.year.formatter.sort_as_listed(units)))

    def cell(
        self,
        key: str,
        kind: Kind,
        label: str,
        suggested: object = None,
        options: Mapping[str, str] = NO_OPTIONS,
    ) -> Cell:
        return self.year.cell(key, kind, label, None, "", suggested=suggested, options=options)

    def time_limit(self, suggested: int) -> tuple[Cell, datetime]:
        """Return the choice of a ballot's length in minutes, and the closing time that it gives."""
        options = {str(number): f"{number} {self.t('phút', 'minutes')}" for number in _MINUTES}
        cell = self.cell(
            "minutes", "choice", self.t("Thời gian tối đa", "Time limit"), str(suggested), options
        )
        now = self.request.now.replace(microsecond=0)
        return cell, now + timedelta(minutes=int(cell.value or 0))

    def act(self, kind: type[EventData], /, *required: Cell, **values: object) -> Fact:
        """Return the visitor's own act, for which the *required* cells must be filled."""
        return Fact(required, kind, self.code, values, required_cells=required)

    def all_tasks(self, cycle: str = "") -> tuple[Task, ...]:
        """Return the visitor's tasks in the services that decide a conference's events."""
        cycle = cycle or self.year.cycle
        request = self.request
        if cycle not in self._tasks:
            self._tasks[cycle] = available_tasks(
                request.ledger,
                request.source,
                request.now,
                cycle,
                only=is_on_screen,
                services=_SERVICES,
            )
        return self._tasks[cycle]

    def tasks(self, kind: type[EventData], cycle: str = "", /, **values: object) -> list[Task]:
        """Return the visitor's tasks of a type whose events have these *values*."""
        return [
            task
            for task in self.all_tasks(cycle)
            if task.event_name == kind.word() and values.items() <= dict(task.offer.data).items()
        ]

    def voting_tasks(self, ballot: ballots.Ballot) -> list[Task]:
        """Return the task that casts or changes the visitor's vote. It is a correction only where the rules accept no other vote."""
        tasks = self.tasks(VoteCast, ballot=ballot.name)
        return tasks or self.tasks(VoteCorrected, ballot=ballot.name)

    def links(self, tasks: Iterable[Task], label: str = "") -> list[Link]:
        """Return the links to the tasks' forms."""
        return [
            Link(
                label or task_title(task, self.request.display_names(task)),
                self.year.desk_url(task.name),
            )
            for task in tasks
        ]


def plan_step(screen: Screen, step: Step | None) -> dict[str, Any]:
    """Return the posted step's ``events`` to sign and any ``review``, or an ``error`` and the ``field`` that it concerns."""
    year = screen.year
    shown = screen.cell(STEP_FIELD, "line", "")
    if step is None or not step.button or shown.value != step.name:
        message = screen.t(
            "Hội nghị vừa có thay đổi nên chưa ký gì. Hãy xem lại màn hình rồi bấm lại.",
            "The conference has moved on, so nothing was signed. Check the screen and press again.",
        )
        return {"error": message}
    if error := _first_error(year) or _ask_about_personal_data(screen, step):
        return error
    if step.is_next_year:
        year = YearEditor(screen.request, year.live, screen.next_year.subject, {})
        for cell in screen.year.cells.values():
            year.declare(cell)
    planner = Planner(year)
    if step.not_before and year.ledger.is_sandbox:
        # A sandbox's clock advances only with its events.
        planner.batch.at = max(planner.batch.at, step.not_before)
    for fact in step.facts:
        # A refusal concerns the whole step, and not the first of its cells.
        planner.plan([], [fact._replace(cells=[shown]) if isinstance(fact, Fact) else fact])
        if error := _first_error(year):
            return error
    events = envelopes_for_browser(planner.batch)
    rehearsed = Rehearsed(screen.request, year.live, year.ledger, planner.batch.accepted)
    findings = review_findings(rehearsed, step.questions)
    if findings.obstacles:
        return {"error": " ".join(_plain_text(one.text) for one in findings.obstacles)}
    if step.review is None and not findings.texts:
        return {"events": events}
    review = step.review() if step.review else Review(step.title, [], [])
    said = {
        "information": [_plain_text(one.text) for one in findings.information],
        "questions": [[_plain_text(one.text), one.answer] for one in findings.questions],
    }
    return {"events": events, "review": review._asdict() | said}


def _plain_text(text: str) -> str:
    return text.striptags() if isinstance(text, Markup) else text


def _first_error(year: YearEditor) -> dict[str, str] | None:
    for cell in year.cells.values():
        if error := year.error_of(cell):
            is_named = cell.label and cell.kind not in {"yes", "choice"}
            text = f"{cell.label}: {error.text}" if is_named else error.text
            return {"error": text, "field": cell.key}
    return None


def _ask_about_personal_data(screen: Screen, step: Step) -> dict[str, str] | None:
    texts = [cell.text for cell in step.fields if cell.kind in {"line", "text"}]
    found = ", ".join(match for text in texts for match in find_personal_data_in_text(text))
    if not found or _NOT_PERSONAL_FIELD in screen.year.draft:
        return None
    question = screen.t(
        "có phải dữ liệu của một người? Ký xong thì không xóa được, nên hãy thay bằng chức vụ.",
        "is this a person's data? Once signed it cannot be deleted, so write an office instead.",
    )
    return {"error": f"“{found}”: {question}", "field": _NOT_PERSONAL_FIELD}
