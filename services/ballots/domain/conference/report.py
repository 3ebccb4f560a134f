"""The approval of the ranking, and the cluster's report of it to the authority."""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from services.ballots.domain.conference.meeting import (
    check_current_ranking,
    conference_presided_by_unit,
)
from services.ballots.domain.conference.standing import meetings_of_kind
from services.ballots.domain.event_context import (
    EventContext,
    check_scoring_closed,
    dependent_event_refusal,
)
from services.ballots.domain.topic import Topic
from thidua.contracts import Event, Role
from thidua.contracts import ballots as b
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import replace
from thidua.deciding.offers import HASH, Offer
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.deadlines import missed_deadline_refusal
lazy from services.ballots.domain.state import Cycle

Events = b.RankingApproved | b.ClusterReportSubmitted


@dataclass(frozen=True, kw_only=True)
class State:
    """
    The ranking versions that the cluster has approved and reported.

    ``approved`` is the version of the ranking that was approved, and ``approved_at`` the conference that
    approved it. ``reported`` is the version in the latest cluster report.
    """

    approved: int | None = None
    approved_at: str | None = None
    reported: int | None = None


def decide_ranking_approved(data: b.RankingApproved, context: EventContext) -> Judgement:
    """
    Validate the approval of the current ranking.

    At a conference the presiding unit approves it; otherwise the chair or a deputy does.
    """
    cycle = context.cycle
    if data.conference is not None:
        conference = cycle.conferences.get(data.conference)
        if conference is None:
            return Refused(
                Code.REFERENCE_UNKNOWN, {"what": Phrase.CONFERENCE, "given": data.conference}
            )
        if context.event.unit != conference.presiding:
            return Refused(
                Code.ROLE_REQUIRED, {"required": [Phrase.PRESIDING], "held": sorted(context.roles)}
            )
    elif not {Role.CHAIR, Role.DEPUTY} & context.roles:
        return Refused(
            Code.ROLE_REQUIRED,
            {"required": [Phrase.CHAIR, Phrase.DEPUTY], "held": sorted(context.roles)},
        )
    if cycle.approved == data.ranking:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.RANKING_VERSION(data.ranking)})
    return check_current_ranking(data.ranking, cycle) or Recorded()


def decide_cluster_report_submitted(
    data: b.ClusterReportSubmitted, context: EventContext
) -> Judgement:
    """
    Validate the cluster's report, which must cite the current, approved ranking.

    Only the first report must meet the deadline. A report on a corrected ranking may replace it at any time.
    """
    if refusal := check_scoring_closed(context.cycle):
        return refusal
    current = context.eligibility_facts.ranking_version
    if current is None or context.cycle.approved is None:
        open_ranking = Phrase.RANKING_VERSION_NOT_APPROVED
        state = Phrase.RANKING_NOT_APPROVED if current is None else open_ranking(current)
        return state_fault(state, b.RankingApproved.word())
    if data.ranking != current:
        facts = {"given": data.ranking, "expected": current}
        return Refused(Code.RANKING_OUTDATED, facts)
    if context.cycle.approved != current:
        return state_fault(
            Phrase.RANKING_VERSION_APPROVED(context.cycle.approved),
            Phrase.RANKING_VERSION_APPROVED(current),
        )
    reported = context.cycle.reported
    if reported == data.ranking:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.CLUSTER_REPORT_OF_RANKING(current)})
    if reported is not None or context.event.correction is not None:
        return Recorded()
    return missed_deadline_refusal(context.regulation, "cluster_report", context.day) or Recorded()


def evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case b.RankingApproved(ranking=ranking, conference=approved_at):
            return replace(cycle, approved=ranking, approved_at=approved_at)
        case b.ClusterReportSubmitted(ranking=ranking):
            return replace(cycle, reported=ranking)
        case _:
            return cycle


def undo(cycle: Cycle, item: Events) -> Cycle | None:
    if isinstance(item, b.RankingApproved):
        return replace(cycle, approved=None) if cycle.approved == item.ranking else None
    return None if cycle.reported is None else replace(cycle, reported=None)


def check_withdrawable(item: Events, context: EventContext) -> Refused | None:
    if isinstance(item, b.RankingApproved) and context.cycle.reported == item.ranking:
        return dependent_event_refusal(b.ClusterReportSubmitted)
    return None


def chair_actions(context: EventContext) -> Iterator[Offer]:
    """Yield the actions that approve the ranking and submit the cluster's report, both due with the report."""
    subject, regulation = context.frame.subject, context.regulation
    until = None if regulation is None else regulation.deadlines.cluster_report
    ranking = context.eligibility_facts.ranking
    if ranking is None:
        return
    approved = b.RankingApproved(
        conference=conference_presided_by_unit(context), ranking=ranking.version
    )
    # The conference approves the ranking, so the task arises once it has met, and is then its presiding unit's.
    has_met = any(one.presiding for one in meetings_of_kind("year-end", context))
    is_due = has_met or context.cycle.approved is not None
    if context.is_meeting and approved.conference is None:
        is_due = False
    yield Offer(approved, subject, frozenset(), until, is_required=is_due)
    reported = b.ClusterReportSubmitted(ranking=ranking.version, document=HASH)
    # The report states the conference's proposals. A new ranking need not change what it states.
    is_required = context.cycle.reported is None and not context.is_meeting
    yield Offer(reported, subject, frozenset({"document"}), until, is_required=is_required)


TOPIC: Final[Topic[Events]] = Topic[Events](
    rules={
        b.RankingApproved: decide_ranking_approved,
        b.ClusterReportSubmitted: decide_cluster_report_submitted,
    },
    evolve=evolve,
    undo=undo,
    check_withdrawable=check_withdrawable,
    chair_actions=chair_actions,
)
