"""A unit's way to an award, from its proposal through the dossier and the council to the decision."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Final, Literal

from thidua.deciding.rule_versions import WORKING_DAYS_NEED_CALENDAR_SINCE
from thidua_server.rules.awards import (
    CouncilVote,
    Rejection,
    council_allows,
    excluding_title,
    has_council_approved,
    is_answered,
    late_dossier_refusal,
    needs_council,
    recorded_rejection,
    suspension_bars_award,
    uses_quota,
)
from thidua_server.rules.working_days import add_working_days, unpublished_year
lazy from thidua.contracts.rulebook import Holder, TitleV3
lazy from thidua.contracts.units import RegulationIssuedV4

UnitTitle = tuple[str, str]
Outcome = Literal["decided", "refused", "revoked", "downgraded"]
State = Literal["proposed", "approved", "postponed", "rejected", "answered", Outcome]
Obstacle = Literal[
    "appraisal",
    "not-completed",
    "late-dossier",
    "council",
    "other-title",
    "regulation",
    "quota",
    "suspended",
]
StepName = Literal["submit", "receive", "complete", "appraise", "vote", "decide"]


@dataclass(frozen=True, slots=True)
class OwedStep:
    """
    The next step towards an award: who must take it, and its last day if it has one.

    ``calendar`` is a year whose holidays are not published yet. Until they are, the real last day may be later.
    """

    step: StepName
    by: Literal["unit", "authority"]
    until: date | None = None
    calendar: int | None = None

    def is_overdue(self, today: date) -> bool:
        """Return whether the last day has certainly passed."""
        return self.until is not None and self.calendar is None and today > self.until


@dataclass(frozen=True, slots=True)
class AwardProgress:
    """
    How far one unit is on its way to one title.

    A decision is awaited if ``state`` is ``proposed``, or ``approved`` by the council without the cluster's
    proposal of this title. It is ``postponed`` while the unit is suspended, ``rejected`` if another ``obstacle``
    bars it, and ``answered`` if the unit received another title instead. The remaining states are the
    authority's decisions. ``owed`` is the next step of an awaited award.
    """

    state: State
    obstacle: Obstacle | None = None
    owed: OwedStep | None = None

    @property
    def is_awaited(self) -> bool:
        """Whether the judge would accept the award, without a superior's file, once the pending steps are done."""
        return self.state in {"proposed", "approved"}

    @property
    def is_open(self) -> bool:
        """Whether the award is awaited now, or will be again after a suspension."""
        return self.is_awaited or self.state == "postponed"


@dataclass(frozen=True, slots=True)
class WorkingCalendar:
    """An authority's holidays and make-up working days, and the years for which it has published them."""

    holidays: frozenset[date] = frozenset()
    worked: frozenset[date] = frozenset()
    published: frozenset[int] = frozenset()

    def period(self, since: date, days: int) -> tuple[date, int | None]:
        """Return the last of some working *days*, and the year whose unpublished holidays may postpone it."""
        last = add_working_days(since, days, self.holidays, self.worked)
        return last, unpublished_year(since, last, self.published)


@dataclass(frozen=True, slots=True)
class DossierFacts:
    """The dates and the result of a submitted dossier. ``completed_on`` answers its latest return."""

    postmark: date | None = None
    received_on: date | None = None
    returned_on: date | None = None
    completed_on: date | None = None
    result: Literal["qualified", "not-qualified"] | None = None


@dataclass(frozen=True, slots=True)
class AwardFacts:
    """
    What a year's awards depend on.

    ``quotas`` are those that the authority set for this cluster, and ``commended`` has the title and the kind
    of recipient of each commendation in force. ``excepted`` are the units that may be awarded while suspended.
    """

    regulation: RegulationIssuedV4 | None
    version: int
    calendar: WorkingCalendar = field(default_factory=WorkingCalendar)
    proposals: Collection[UnitTitle] = ()
    outcomes: Mapping[UnitTitle, Outcome] = field(default_factory=dict)
    state_titles: Collection[UnitTitle] = ()
    dossiers: Mapping[str, DossierFacts] = field(default_factory=dict)
    votes: Mapping[UnitTitle, CouncilVote] = field(default_factory=dict)
    quotas: Mapping[str, int] = field(default_factory=dict)
    commended: Sequence[tuple[str, Holder]] = ()
    suspended: Collection[str] = ()
    excepted: Collection[str] = ()

    @property
    def titles(self) -> dict[str, TitleV3]:
        """The regulation's titles by code."""
        if self.regulation is None:
            return {}
        return {title.code: title for title in self.regulation.titles}

    def awards_of(self, unit: str) -> list[str]:
        """Return the titles that a unit was awarded and still has."""
        return [
            title
            for (holder, title), outcome in self.outcomes.items()
            if holder == unit and outcome == "decided"
        ]

    def rejection(self, unit: str, title: str) -> Rejection | None:
        """Return the step that rejected an award, even if the award was then recorded from a file."""
        dossier = self.dossiers.get(unit)
        appraisal = dossier.result if dossier else None
        return recorded_rejection(self.regulation, title, appraisal, self.votes.get((unit, title)))

    def places_left(self, code: str) -> int | None:
        """Return how many more awards the quota of a title allows, or ``None`` if it has no quota."""
        title = self.titles.get(code)
        quota = self.quotas.get(code, title.quota if title else None)
        if quota is None:
            return None
        awarded = sum(
            held == code and outcome == "decided" for (_, held), outcome in self.outcomes.items()
        )
        commended = sum(
            held == code and uses_quota(title, who, self.version) for held, who in self.commended
        )
        return max(0, quota - awarded - commended)


@dataclass(frozen=True, slots=True)
class YearProgress:
    """
    The state of each award of a year, and the step that each unit's dossier waits for.

    ``lapsed`` has the last day of each returned dossier that was not completed in time.
    """

    facts: AwardFacts
    awards: Mapping[UnitTitle, AwardProgress]
    dossiers: Mapping[str, OwedStep]
    lapsed: Mapping[str, date]

    def awaited_units(self, title: str) -> list[str]:
        """Return the units that await a decision on *title*."""
        return [
            unit for (unit, code), one in self.awards.items() if code == title and one.is_awaited
        ]

    def competing_title(self, unit: str, title: str) -> str | None:
        """Return another title that a unit awaits, and that it cannot receive together with *title*."""
        titles = self.facts.titles
        if title not in titles:
            return None
        others = (
            code
            for (holder, code), one in self.awards.items()
            if holder == unit and code != title and one.is_awaited
        )
        return excluding_title(titles, titles[title], others)


NO_AWARDS: Final = YearProgress(AwardFacts(regulation=None, version=1), {}, {}, {})
"""The progress of a year in which nothing was proposed."""


def award_progress(facts: AwardFacts, today: date) -> YearProgress:
    """Return the state of every award of a year that was proposed, approved by the council or decided."""
    lapsed = {}
    for unit, dossier in facts.dossiers.items():
        completion = _completion(facts, dossier)
        if completion and completion.until and completion.is_overdue(today):
            lapsed[unit] = completion.until
    dossiers = {}
    for unit in sorted({unit for unit, _ in facts.proposals}.union(facts.dossiers)):
        if step := _dossier_step(facts, unit, has_lapsed=unit in lapsed):
            dossiers[unit] = step
    awards = {}
    for unit, title in sorted({*facts.proposals, *facts.outcomes, *_approved_awards(facts)}):
        progress = _progress(facts, unit, title, has_lapsed=unit in lapsed)
        if progress.is_awaited:
            owed = dossiers.get(unit) or _step_after_appraisal(facts, unit, title)
            progress = replace(progress, owed=owed)
        awards[unit, title] = progress
    return YearProgress(facts, awards, dossiers, lapsed)


def _approved_awards(facts: AwardFacts) -> list[UnitTitle]:
    """Return what the council approved for proposed units. The judge asks for a proposal, but of any title."""
    if facts.regulation is None:
        return []
    proposed = {unit for unit, _ in facts.proposals}
    return [
        (unit, title)
        for (unit, title), vote in facts.votes.items()
        if unit in proposed and has_council_approved(vote, facts.regulation.council)
    ]


def _progress(facts: AwardFacts, unit: str, title: str, *, has_lapsed: bool) -> AwardProgress:
    if outcome := facts.outcomes.get((unit, title)):
        return AwardProgress(outcome)
    obstacle = _dossier_obstacle(facts, unit, has_lapsed=has_lapsed)
    obstacle = obstacle or _title_obstacle(facts, unit, title)
    if obstacle:
        held = facts.awards_of(unit)
        has_substitute = any((unit, other) not in facts.proposals for other in held)
        if has_substitute or is_answered(facts.titles, title, held):
            return AwardProgress("answered", obstacle)
        return AwardProgress("rejected", obstacle)
    if unit in facts.suspended and suspension_bars_award(
        facts.regulation, facts.version, has_exception=unit in facts.excepted
    ):
        return AwardProgress("postponed", "suspended")
    if (unit, title) in facts.proposals:
        return AwardProgress("proposed")
    return AwardProgress("approved")


def _dossier_obstacle(facts: AwardFacts, unit: str, *, has_lapsed: bool) -> Obstacle | None:
    dossier = facts.dossiers.get(unit)
    if dossier is None or dossier.result == "qualified":
        return None
    if dossier.result == "not-qualified":
        return "appraisal"
    if has_lapsed:
        return "not-completed"
    if late_dossier_refusal(facts.regulation, dossier.postmark, dossier.received_on):
        return "late-dossier"
    return None


def _title_obstacle(facts: AwardFacts, unit: str, code: str) -> Obstacle | None:
    if facts.regulation is None:
        return None
    vote = facts.votes.get((unit, code))
    if vote and not council_allows(facts.regulation, code, vote):
        return "council"
    title = facts.titles.get(code)
    if title is None or title.state_level or not title.may_be_held_by("unit"):
        return "regulation"
    requested = (other for holder, other in facts.state_titles if holder == unit)
    if excluding_title(facts.titles, title, (*facts.awards_of(unit), *requested)):
        return "other-title"
    if facts.places_left(code) == 0:
        return "quota"
    return None


def _dossier_step(facts: AwardFacts, unit: str, *, has_lapsed: bool) -> OwedStep | None:
    dossier = facts.dossiers.get(unit)
    if _is_decided(facts, unit) or (dossier and dossier.result):
        return None
    if dossier is None:
        deadline = facts.regulation.deadlines.dossier if facts.regulation else None
        return OwedStep("submit", "unit", deadline.last_day if deadline else None)
    if dossier.received_on is None:
        return OwedStep("receive", "authority")
    if has_lapsed:
        return OwedStep("appraise", "authority")
    if completion := _completion(facts, dossier):
        return completion
    if facts.regulation is None:
        return OwedStep("appraise", "authority")
    since = dossier.completed_on or dossier.received_on
    days = facts.regulation.working_days.appraise_within
    return OwedStep("appraise", "authority", *facts.calendar.period(since, days))


def _is_decided(facts: AwardFacts, unit: str) -> bool:
    """Return whether the authority has decided on all that was proposed for a unit, so that its dossier no longer matters."""
    if all(holder != unit for holder, _ in facts.outcomes):
        return False
    return all(
        (unit, title) in facts.outcomes or is_answered(facts.titles, title, facts.awards_of(unit))
        for holder, title in facts.proposals
        if holder == unit
    )


def _completion(facts: AwardFacts, dossier: DossierFacts) -> OwedStep | None:
    if dossier.returned_on is None or dossier.completed_on is not None:
        return None
    if facts.regulation is None:
        return OwedStep("complete", "unit")
    days = facts.regulation.working_days.complete_within
    until, calendar = facts.calendar.period(dossier.returned_on, days)
    if facts.version < WORKING_DAYS_NEED_CALENDAR_SINCE:
        calendar = None
    return OwedStep("complete", "unit", until, calendar)


def _step_after_appraisal(facts: AwardFacts, unit: str, title: str) -> OwedStep:
    vote = facts.votes.get((unit, title))
    if vote is None and needs_council(facts.regulation, title):
        return OwedStep("vote", "authority")
    if vote is None or facts.regulation is None:
        return OwedStep("decide", "authority")
    days = facts.regulation.working_days.decide_within
    return OwedStep("decide", "authority", *facts.calendar.period(vote.held_on, days))
