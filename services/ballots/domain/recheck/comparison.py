"""
The comparison of each published result with the one that the facts now give.

No rule has to know which events affect a result: whatever changes it is recorded as ``result-rechecked``.
"""

from collections.abc import Mapping
from datetime import datetime
from typing import Final

from services.ballots.domain.awards.conferring import check_prerequisites, check_reward_amount
from services.ballots.domain.event_context import EventContext, UnitTitle, build_event_context
from services.ballots.domain.nominations.eligibility_rules import is_eligible_by_facts
from services.ballots.domain.recheck import circumstances
from services.ballots.domain.recheck.circumstances import ResultKey
from services.ballots.domain.recheck.recount import Recount, recount_agreement, recount_vote
from services.ballots.domain.topic import Topic
from thidua.contracts import ballots as b
from thidua.deciding import DerivedEvent, View
from thidua.deciding.offers import NOTHING, hypothetical_event
from thidua_server.rules.topic import only_generated
lazy from services.ballots.domain.state import Cycle
lazy from thidua.contracts.topics.voting import RecheckCause


def due_rechecks(view: View[Cycle], subject: str, rx: datetime) -> tuple[DerivedEvent, ...]:
    """
    Return the events that mark a result as outdated or as current again, or that restate its figures.

    The service does not watch closed years. The units service records ``ranking-rechecked`` in one whose
    rules or members change, so a year that was closed under earlier rules is not compared until then.
    """
    cycle = view.cycle(subject)
    rechecks, frame = cycle.rechecks, cycle.frame
    if view.version < b.ResultRechecked.SINCE or not rechecks.occasions:
        return ()
    if frame.closed and (
        cycle.considered.ranking is None
        or _version_at(view, subject, rechecks.noticed_at or rx) < b.ResultRechecked.SINCE
    ):
        return ()
    # Cached, because this runs before every event.
    decided = [(one.outcome, one.settled) for one in cycle.ballots.values()]
    inputs = [view.registry(subject), view.version, frame.rulebooks, cycle.considered]
    inputs += [cycle.decisions, cycle.conferences, cycle.proposals, decided]
    if rechecks.verified_inputs == inputs:
        return ()
    now, published = results_by_facts(view, subject, rx), published_results(cycle)
    due = [one for key, one in now.items() if one != rechecks.found.get(key, published[key])]
    # A result that is out of force may be decided again, and must not start with its old mark.
    due += [_current(key) for key, one in rechecks.found.items() if one.cause and key not in now]
    if not due:
        rechecks.verified_inputs[:] = inputs
    return tuple(DerivedEvent(data, subject, rechecks.cause) for data in due)


def published_results(cycle: Cycle) -> dict[ResultKey, b.ResultRechecked]:
    """Return each result in force as it was published: unmarked, and with its original figures."""
    results: dict[ResultKey, b.ResultRechecked] = {}
    for name, ballot in cycle.ballots.items():
        occasion = cycle.rechecks.occasions[name]
        if ballot.outcome is not None and occasion.tally is not None:
            roll, issued = tuple(sorted(ballot.roll)), occasion.tally.issued
            figures = b.BallotFigures(roll=roll, issued=issued, outcome=ballot.outcome)
            results["ballot", name, None] = b.ResultRechecked(
                kind="ballot", name=name, figures=figures
            )
    for unit, title in ((one.unit, one.title) for one in cycle.proposals):
        results["proposal", title, unit] = b.ResultRechecked(
            kind="proposal", name=title, unit=unit, proposal=cycle.rechecks.proposals[unit, title]
        )
    for unit, title in cycle.decisions.awards:
        results["award", title, unit] = _current(("award", title, unit))
    return results


def results_by_facts(
    view: View[Cycle], subject: str, rx: datetime
) -> dict[ResultKey, b.ResultRechecked]:
    """
    Return each result in force as the present facts give it, under any judge version.

    A result that differs has a cause and keeps its published figures.
    """
    context = build_event_context(hypothetical_event("", subject, rx, NOTHING), view, rx)
    recounts, results = recount_all(context), published_results(context.cycle)
    lapsed = _proposals_without_basis(context, recounts)
    for key, published in results.items():
        kind, name, unit = key
        cause: RecheckCause | None
        figures: dict[str, object] = {}
        if unit is None:
            cause, figures = recounts[name].cause, {"figures": recounts[name].figures}
        elif kind == "proposal" and published.proposal is not None:
            cause, recount = lapsed.get((unit, name)), recounts[published.proposal.ballot]
            if recount.cause is None and unit in recount.proposals:
                figures = {"proposal": recount.proposals[unit]}
        else:
            cause = _why_award_differs((unit, name), context, lapsed)
        results[key] = published.model_copy(update=figures if cause is None else {"cause": cause})
    return results


def _current(key: ResultKey) -> b.ResultRechecked:
    return b.ResultRechecked.model_validate(dict(zip(("kind", "name", "unit"), key, strict=True)))


def recount_all(context: EventContext) -> dict[str, Recount]:
    cycle, recounts = context.cycle, dict[str, Recount]()
    for name, occasion in cycle.rechecks.occasions.items():
        opening = occasion.opening
        version = _version_at(context.view, cycle.frame.subject, occasion.rx)
        if isinstance(opening, b.TitleAgreed):
            recounts[name] = recount_agreement(opening, occasion, context, version)
        elif name in cycle.ballots:
            previous = recounts.get(opening.previous or "")
            recounts[name] = recount_vote(occasion, context, version, previous)
    return recounts


def _proposals_without_basis(
    context: EventContext, recounts: Mapping[str, Recount]
) -> dict[UnitTitle, RecheckCause]:
    """Return the proposals that the facts do not give. The authority's refusal or revocation settles one."""
    cycle, decisions = context.cycle, context.decisions
    lapsed: dict[UnitTitle, RecheckCause] = {}
    for proposal in cycle.proposals:
        pair, recount = (proposal.unit, proposal.title), recounts[proposal.ballot]
        ended = decisions.ended.get(pair)
        if pair in decisions.refused or (ended is not None and ended.replaced_by is None):
            continue
        if not is_eligible_by_facts(context, proposal.unit):
            lapsed[pair] = "eligibility"
        elif recount.cause is not None and proposal.unit not in recount.proposals:
            lapsed[pair] = recount.cause
    return lapsed


def _why_award_differs(
    award: UnitTitle, context: EventContext, lapsed: Mapping[UnitTitle, RecheckCause]
) -> RecheckCause | None:
    """Return why the facts give no such award, or another amount. The authority may confer a title other than the proposed one."""
    cycle, decisions, (unit, code) = context.cycle, context.decisions, award
    original, decided_on = decisions.original_award(award)
    own = [(one.unit, one.title) for one in cycle.proposals if one.unit == unit]
    behind = [pair for pair in own if pair in {award, original}] or own
    if behind and all(pair in lapsed for pair in behind):
        return lapsed[behind[0]]
    title, quota = context.titles.get(code), context.quota(code)
    from_file = original in decisions.from_file
    # An award without a proposal is marked because of the annulment.
    if title is None or (
        own and check_prerequisites(context, original, decided_on, from_file=from_file)
    ):
        return "rules"
    excused = sum(pair[1] == code and pair in decisions.awards for pair in lapsed)
    if quota is not None and context.count_awards(code) - excused > quota:
        return "quota"
    amount = cycle.rechecks.rewards[award]
    return (
        "reward" if check_reward_amount(context, title, decisions.awards[award], amount) else None
    )


def _version_at(view: View[Cycle], subject: str, rx: datetime) -> int:
    """Return the judge version under which an event that arrived at *rx* was decided."""
    registry = view.registry(subject)
    root = view.registry(registry.genesis) if registry.genesis else registry
    activated = [
        (at, version) for (name, version), at in root.activated.items() if name == "ballots"
    ]
    first = 1 if root.origin else view.version
    return max((one for one in activated if one[0] <= rx), default=(rx, first))[1]


TOPIC: Final[Topic[b.ResultRechecked]] = Topic[b.ResultRechecked](
    rules=only_generated(b.ResultRechecked),
    evolve=circumstances.evolve,
    follows=circumstances.FOLLOWED,
)
