"""The confirmation of a typing error: the year's outcomes must be those that it had when the error was stated."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Final, NamedTuple

from services.ballots.domain.event_context import EventContext, check_scoring_closed
from services.ballots.domain.nominations.eligibility_rules import is_eligible_by_facts
from services.ballots.domain.recheck.comparison import published_results, results_by_facts
from services.ballots.domain.taken_names import has_title_taken_a_name, has_unit_taken_a_name
from services.ballots.domain.topic import Topic
from thidua.contracts import Event, EventData, Role
from thidua.contracts import ballots as b
from thidua.contracts import classes as c
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, role_required, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.registry import Frame, Registry, members_since, regulation_in_force
from thidua.deciding.rule_versions import OWN_COUNT_RETYPED_SINCE, TAKEN_NAME_NO_TYPING_ERROR_SINCE
from thidua.deciding.steps import StepKey, Steps, removed_key, step_key, with_step
from thidua.deciding.typing_errors import STATEMENT_LASTS
from thidua.refusals.fact_steps import Phrase
lazy from services.ballots.domain.recheck.circumstances import ResultKey
lazy from services.ballots.domain.state import Cycle
lazy from thidua.contracts.base import Deadline

_DATED: Final = (
    u.ParticipationRegistered,
    u.ReportSubmittedV3,
    u.ReportWithdrawn,
    u.PeriodReportedV2,
    p.PledgeSigned,
    p.PledgeSent,
)
_KEPT: Final = (c.ClassesAdopted, c.UnitClassed, b.DossierReceived)
_DECISIONS: Final = ("tie-decided", "title-agreed", "ranking-approved")
"""The steps that must be neither taken nor repeated under a statement."""
_DEADLINES: Final = {
    "participation-registered": "registration",
    "pledge-signed": "pledge_sent",
    "pledge-sent": "pledge_sent",
    "cluster-report-submitted": "cluster_report",
    "dossier-submitted": "dossier",
    "yearly": "yearly_report",
    "half-year": "half_year_report",
}
"""The regulation's deadline for each type of step, or kind of report."""


class Statement(NamedTuple):
    """When a typing error was stated, and the cycle at that time."""

    rx: datetime
    then: Cycle


@dataclass(frozen=True)
class TypingErrors:
    """The unconfirmed ``statements`` by publisher, and the facts behind an outcome that no other topic keeps."""

    statements: Mapping[str, Statement] = field(default_factory=dict)
    steps: Steps = field(default_factory=dict)
    items: Mapping[StepKey, EventData] = field(default_factory=dict)
    is_ranking_outdated: bool = False
    count_signers: Mapping[str, str] = field(default_factory=dict)
    """Who first signed each ballot's count."""

    def statement_of(self, source: str, rx: datetime) -> Statement | None:
        """Return the statement under which *source* is correcting at *rx*, if any."""
        statement = self.statements.get(source)
        return statement if statement and rx <= statement.rx + STATEMENT_LASTS else None

    def is_own_count(self, event: Event, version: int) -> bool:
        """Return whether *event* corrects a count that its signer recorded, and may therefore retype."""
        return (
            version >= OWN_COUNT_RETYPED_SINCE
            and event.correction is not None
            and isinstance(event.data, b.VoteRecorded)
            and self.count_signers.get(event.data.ballot) == (event.signer or event.source)
        )


@dataclass(frozen=True, kw_only=True)
class State:
    typing_errors: TypingErrors = field(default_factory=TypingErrors, repr=False, compare=False)


def decide_typing_error_confirmed(data: b.TypingErrorConfirmed, context: EventContext) -> Judgement:
    event, cycle, registry = context.event, context.cycle, context.registry
    statement = cycle.typing_errors.statement_of(event.source, event.rx)
    if statement is None:
        return state_fault(Phrase.NO_TYPING_ERROR, u.TypingErrorStated.word())
    filers = (Role.AUTHORITY, Role.CHAIR, Role.DEPUTY)
    may_file = context.roles & {*filers} or event.unit in cycle.frame.recording.recorders
    if data.filed_originals_right and not may_file:
        return role_required(filers, context.roles)
    if refusal := check_scoring_closed(cycle):
        return refusal
    then, members = statement.then, members_since(registry, cycle.frame, date.min)
    rules_then = next((old for rx, old in registry.recent_rules if rx >= statement.rx), registry)
    if context.version >= TAKEN_NAME_NO_TYPING_ERROR_SINCE and (
        has_unit_taken_a_name(registry, cycle.frame, statement.rx)
        or has_title_taken_a_name(registry, cycle.frame, rules_then)
    ):
        return state_fault(Phrase.NAME_TAKEN, Phrase.ORDINARY_CORRECTION)
    marked = {
        key: then.rechecks.found.get(key, one) for key, one in published_results(then).items()
    }
    results = results_by_facts(context.view, event.subject, event.rx)
    verdicts = then.considered.determined.rows if then.considered.determined else ()
    is_same = (
        _standings(then) == _standings(cycle)
        and _decisions(then, marked) == _decisions(cycle, results)
        and _quorate(then, len(members)) == _quorate(cycle, len(members))
        and _punctual(then, rules_then) == _punctual(cycle, registry)
        and all(row.eligible == is_eligible_by_facts(context, row.unit) for row in verdicts)
    )
    return (
        Recorded() if is_same else state_fault(Phrase.OUTCOME_CHANGED, Phrase.ORDINARY_CORRECTION)
    )


def _standings(cycle: Cycle) -> object:
    """Return the classes and the ranking's version, which the units service keeps only for the same ranks and ties."""
    ranking, items = cycle.considered.ranking, cycle.typing_errors.items.values()
    totals = ranking.totals if ranking else {}
    reached = [
        {unit: bands.reached(total) for unit, total in totals.items()}
        for bands in items
        if isinstance(bands, c.ClassesAdopted)
    ]
    assigned = {one.unit: one for one in items if isinstance(one, c.UnitClassed)}
    is_outdated = cycle.typing_errors.is_ranking_outdated
    return cycle.considered.ranking_version, cycle.approved, is_outdated, reached, assigned


def _decisions(cycle: Cycle, results: Mapping[ResultKey, b.ResultRechecked]) -> object:
    """Return which votes were held and whom they chose, the order of the proposals, and the awards with their amounts."""
    return (
        {x: one.state for x, one in cycle.ballots.items()},
        {step.event for key, step in cycle.frame.recording.steps.items() if key[0] in _DECISIONS},
        {x: (one.cause, one.proposal and one.proposal.order) for x, one in results.items()},
        {award: cycle.rechecks.rewards[award] for award in cycle.decisions.awards},
        set(cycle.proposals),
        set(cycle.decisions.refused),
        set(cycle.decisions.state_titles),
        cycle.decisions.commendations,
    )


def _quorate(cycle: Cycle, members: int) -> set[str]:
    rulebook = cycle.frame.rulebook
    needed = rulebook.voting.quorum.needed(members) if rulebook else 0
    return {name for name, one in cycle.conferences.items() if len(one.attending) >= needed}


def _punctual(cycle: Cycle, registry: Registry) -> set[tuple[str, str | None]]:
    """Return the name and the unit of each step that can have a deadline and was taken in time."""
    kept, deadlines, punctual = cycle.typing_errors, _deadlines(cycle.frame, registry), set()
    received = (one for one in kept.items.values() if isinstance(one, b.DossierReceived))
    postmarks = {one.unit: one.postmark for one in received}
    for (word, fields), step in {**kept.steps, **cycle.frame.recording.steps}.items():
        item = dict(fields)
        name, day = item.get("period") or item.get("kind") or word, step.day
        if name not in deadlines or word == u.ReportWithdrawn.word():
            continue
        deadline = deadlines[name]
        if deadline and deadline.counts == "sent" and word == b.DossierSubmitted.word():
            day = postmarks.get(item["unit"]) or day
        if deadline is None or day <= deadline.last_day:
            punctual.add((name, item.get("unit")))
    return punctual


def _deadlines(frame: Frame, registry: Registry) -> dict[str, Deadline | None]:
    regulation = regulation_in_force(registry, frame)
    due = dict(regulation.deadlines) if regulation else {}
    organised = registry.organised(frame.cluster, frame.year)
    return {
        **{step: due.get(name) for step, name in _DEADLINES.items()},
        **{period.code: organised.due(period, frame.year) for period in organised.periods},
    }


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    kept, data = cycle.typing_errors, event.data
    match data:
        case u.TypingErrorStated():
            # Without the other statements, so that earlier states do not stay in memory.
            then = replace(cycle, typing_errors=replace(kept, statements={}))
            statement = Statement(event.rx, then)
            kept = replace(kept, statements={**kept.statements, event.source: statement})
        case b.TypingErrorConfirmed():
            kept = replace(kept, statements=omit(kept.statements, event.source))
        case b.VoteRecorded(ballot=ballot):
            kept = replace(kept, count_signers={ballot: event.source, **kept.count_signers})
        case u.RankingRechecked(units=units):
            kept = replace(kept, is_ranking_outdated=bool(units))
        case u.RankingConsolidatedV3():
            kept = replace(kept, is_ranking_outdated=False)
        case _ if isinstance(data, _KEPT):
            kept = replace(kept, items={**kept.items, step_key(data): data})
        case _:
            removed = removed_key(data)
            items = kept.items if removed is None else omit(kept.items, removed)
            kept = replace(kept, steps=with_step(kept.steps, event), items=items)
    return replace(cycle, typing_errors=kept)


TOPIC: Final[Topic[b.TypingErrorConfirmed]] = Topic[b.TypingErrorConfirmed](
    rules={b.TypingErrorConfirmed: decide_typing_error_confirmed},
    evolve=_evolve,
    follows=(
        *(u.TypingErrorStated, u.RankingRechecked, u.RankingConsolidatedV3),
        *(u.CycleEventWithdrawn, p.PledgeEventWithdrawn),
        b.VoteRecorded,
        *_DATED,
        *_KEPT,
    ),
)
