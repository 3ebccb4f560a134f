"""
The required tasks that cannot be done yet, and the steps that they wait for.

A judge offers such a task and then refuses it. The refusal says which step is missing, and the other offices'
offers say who can take that step, so this module repeats no rule.
"""

from collections.abc import Callable, Iterator
from datetime import datetime
from itertools import tee
from typing import Final, NamedTuple

from services.portal.core.desk.tasks import Task, publisher_source_uri, task_of_offer
from services.units import queries as units
from thidua.clock import local_day
from thidua.contracts import EventData, service_of
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import recording as r
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.base import Role
from thidua.contracts.declared import BY_WORD
from thidua.deciding import Refused
from thidua.deciding.offers import Offer, try_candidate
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.portal.core.ledger.ledger import Ledger

_STEPS_TO_RULEBOOK: Final = (u.RulebookAdoptedV5, u.RegulationIssuedV4, b.OfficerCarriedOver)
_STEPS_BY_PHRASE: Final[dict[str, tuple[type[EventData], ...]]] = {
    Phrase.RULEBOOK: _STEPS_TO_RULEBOOK,
    Phrase.RULEBOOK_IN_FORCE: _STEPS_TO_RULEBOOK,
    Phrase.ALL_PROTESTS_ANSWERED: (u.ProtestResolvedV2, r.DisputeAnswered),
    Phrase.CLAIM_ANSWERED_FIRST: (u.PointsAdjusted,),
    Phrase.BONUS_APPROVED_FIRST: (s.BonusApproved,),
    Phrase.DOSSIER_APPRAISED_QUALIFIED: (b.DossierCompleted, b.DossierAppraised, b.DossierSubmitted),
    b.RankingApproved.word(): (b.RankingApproved, b.ConferenceOpened, b.ConferenceConvened),
    p.PledgeConcluded.word(): (p.PledgeSigned,),
}  # fmt: skip
"""The steps that provide what a refusal asks for, where it does not name their type."""
_STEPS_TO_SCORES: Final = (
    u.CrossCheckRecordedV3,
    s.ScoresAgreed,
    u.ScoreSheetSubmittedV3,
    u.ParticipationRegistered,
    u.CrossCheckPlanned,
)
_DEADLINE_OF: Final[dict[type[EventData], str]] = {
    u.ParticipationRegistered: "registration",
    p.PledgeSent: "pledge_sent",
    b.ClusterReportSubmitted: "cluster_report",
    b.DossierSubmitted: "dossier",
    b.DossierReceived: "dossier",
}


class MissingStep(NamedTuple):
    """A task of *office* that another task waits for. *opens* is its first day, if that has not come."""

    office: str
    task: Task
    opens: str | None = None


class BlockedTask(NamedTuple):
    """A required task, and the steps that can be taken now so that it becomes possible."""

    task: Task
    steps: list[MissingStep]

    def steps_by_title(self, title: Callable[[Task], str]) -> dict[str, list[MissingStep]]:
        """Return the steps by their *title*, so that one line can name all the offices that owe the same step."""
        grouped: dict[str, list[MissingStep]] = {}
        for step in self.steps:
            grouped.setdefault(title(step.task), []).append(step)
        return grouped


class _Need(NamedTuple):
    """What a refusal asks for: the first of some *kinds* of event that is due, about a *unit* or a *deadline*."""

    kinds: tuple[type[EventData], ...]
    unit: str | None = None
    deadline: str | None = None

    def is_met_by(self, offer: Offer) -> bool:
        # An extension is the authority's choice, so no rule requires it.
        if isinstance(offer.data, u.DeadlineExtended):
            return offer.data.deadline == self.deadline
        unit = _unit_of(offer)
        return offer.is_required and (self.unit is None or unit in {None, self.unit})


def blocked_tasks(ledger: Ledger, cycle: str, office: str, at: datetime) -> list[BlockedTask]:
    """Return the required tasks of a unit or authority in a cycle that wait for another step."""
    return _Search(ledger, cycle, office, at).blocked_tasks()


def _unit_of(offer: Offer) -> str | None:
    return next((value for name, value in offer.data if name == "unit"), None)


def _needs(offer: Offer, refusal: Refused) -> list[_Need]:
    """Return what a refusal asks for; nothing if it says that the task is over or somebody else's."""
    facts = refusal.facts
    kind = type(offer.data)
    missing = facts.get("missing")
    if refusal.code == Code.NOT_REGISTERED:
        return [_Need((u.ParticipationRegistered,), str(facts["unit"]))]
    if refusal.code == Code.DEADLINE_PASSED and kind in _DEADLINE_OF:
        return [_Need((u.DeadlineExtended,), deadline=_DEADLINE_OF[kind])]
    if kind is u.ScoringClosed and isinstance(missing, list):
        return [_Need(_STEPS_TO_SCORES, str(unit)) for unit in missing]
    if refusal.code == Code.DECISION_UNFOUNDED and isinstance(missing, list):
        return [_need_named(str(missing[0]), offer)]
    if refusal.code in {Code.STATE_FORBIDS, Code.REFERENCE_UNKNOWN}:
        return [_need_named(str(facts.get("needed") or facts.get("what")), offer)]
    return []


def _need_named(phrase: str, offer: Offer) -> _Need:
    unit = _unit_of(offer)
    if unit and phrase == Phrase.SCORE_SHEET_OF(unit):
        return _Need((u.ScoreSheetSubmittedV3,), unit)
    if phrase in BY_WORD and phrase not in _STEPS_BY_PHRASE:
        return _Need((BY_WORD[phrase],), unit)
    return _Need(_STEPS_BY_PHRASE.get(phrase, ()), unit)


class _Search:
    """The search from one reader's refused tasks to the steps that somebody can take."""

    def __init__(self, ledger: Ledger, cycle: str, reader: str, at: datetime) -> None:
        self._ledger = ledger
        self._cycle = cycle
        self._reader = reader
        self._at = at
        self._candidates: dict[tuple[str, str, str], Iterator[Offer]] = {}
        self._steps: dict[_Need, list[MissingStep]] = {}

    def blocked_tasks(self) -> list[BlockedTask]:
        blocked: dict[str, BlockedTask] = {}
        possible = set()
        for service in self._ledger.folds:
            for offer in self._offers(self._reader, service, self._cycle):
                if not offer.is_required or not (tried := self._try(self._reader, offer)):
                    continue
                task, refusal = tried
                if refusal is None:
                    possible.add(task.name)
                elif steps := self._steps_before(offer, refusal):
                    blocked.setdefault(task.name, BlockedTask(task, steps))
        return [item for name, item in blocked.items() if name not in possible]

    def _steps_before(self, offer: Offer, refusal: Refused) -> list[MissingStep]:
        steps = (step for need in _needs(offer, refusal) for step in self._steps_for(need))
        return list({(step.office, step.task.name): step for step in steps}.values())

    def _steps_for(self, need: _Need) -> list[MissingStep]:
        if need not in self._steps:
            # Two refusals may name each other's step.
            self._steps[need] = []
            found = (list(self._steps_of_kind(need, kind)) for kind in need.kinds)
            self._steps[need] = next(filter(None, found), [])
        return self._steps[need]

    def _steps_of_kind(self, need: _Need, kind: type[EventData]) -> Iterator[MissingStep]:
        subject = self._cycle
        if issubclass(kind, u.RegistryEvent):
            subject = self._ledger.frame(self._cycle).authority
        for office in self._offices(kind, need.unit):
            for offer in self._offers(office, service_of(kind.TYPE) or "", subject):
                if offer.data.word() != kind.word() or not need.is_met_by(offer):
                    continue
                steps = self._steps_to(office, offer)
                yield from steps
                if steps and need.unit:
                    return

    def _steps_to(self, office: str, offer: Offer) -> list[MissingStep]:
        """Return the offered step itself, or else the steps that it waits for in turn."""
        tried = self._try(office, offer)
        if tried is None:
            return []
        task, refusal = tried
        if refusal is None:
            return [MissingStep(office, task)]
        if refusal.code == Code.TOO_EARLY and "opens" in refusal.facts:
            return [MissingStep(office, task, str(refusal.facts["opens"]))]
        return self._steps_before(offer, refusal)

    def _offices(self, kind: type[EventData], unit: str | None) -> list[str]:
        """Return the offices whose offers are worth building, starting with the reader. Their judge checks the role."""
        ledger = self._ledger
        frame = ledger.frame(self._cycle)
        day = local_day(self._at)
        offices: list[str | None] = [self._reader]
        if Role.MEMBER in kind.ROLES and unit:
            offices.append(unit)
        elif Role.MEMBER in kind.ROLES:
            offices.extend(ledger.members(self._cycle, day))
        if Role.TEAM in kind.ROLES and (plan := units.cross_check_plan(ledger.units, self._cycle)):
            teams = (team for team in plan.teams if unit in team.checks)
            offices.extend(code for team in teams for code in (team.lead, *team.members))
        if Role.CHAIR in kind.ROLES:
            offices.extend(ledger.officers(self._cycle, day).units)
        if Role.AUTHORITY in kind.ROLES:
            offices.append(frame.authority)
        return [office for office in dict.fromkeys(offices) if office]

    def _offers(self, office: str, service: str, subject: str) -> Iterator[Offer]:
        """Return an office's candidates, each of which is built at most once, and only when it is read."""
        key = (office, service, subject)
        if key not in self._candidates:
            fold = self._ledger.folds[service]
            offers = fold.judge.offers(fold.view(), subject, self._source(office), self._at)
            self._candidates[key] = iter(offers)
        returned, kept = tee(self._candidates[key])
        self._candidates[key] = kept
        return returned

    def _try(self, office: str, offer: Offer) -> tuple[Task, Refused | None] | None:
        """Return a candidate as a task with its refusal, if any, or ``None`` if nothing depends on it."""
        is_registration = isinstance(offer.data, u.ParticipationRegistered)
        if is_registration and not units.needs_registration(
            self._ledger.units, self._cycle, self._at
        ):
            return None
        fold = self._ledger.folds[service_of(offer.data.TYPE) or ""]
        source = self._source(office)
        tried = try_candidate(fold.judge, fold.view(), offer, source, self._at)
        if tried is None:
            return None
        judged, refusal = tried
        return task_of_offer(source, judged), refusal

    def _source(self, office: str) -> str:
        return publisher_source_uri(self._ledger, office) or ""
