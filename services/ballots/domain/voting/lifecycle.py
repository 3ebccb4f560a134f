"""
The life of a ballot in any mode: opening, extension, voiding, expiry, outcome and annulment.

A tie decision and an agreement by consensus belong here because they lead to the same proposals and are
annulled in the same way.
"""

from datetime import datetime
from typing import Final, Literal, cast

from services.ballots.domain.awards.council import increment_title_revision
from services.ballots.domain.event_context import (
    EventContext,
    current_office_holders,
    dependent_event_refusal,
)
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.secret_ballots.drafting import check_publisher_presides
from services.ballots.domain.secret_ballots.secret_count import (
    close_secret_ballot,
    decryption_deadline,
    void_undecrypted_ballot,
    voided_election,
)
from services.ballots.domain.secret_ballots.secret_voting import open_election
from services.ballots.domain.topic import Topic
from services.ballots.domain.voting.attendance import held_closing_time
from services.ballots.domain.voting.ballot import (
    AwardConsensus,
    Ballot,
    Proposal,
    find_ballot_presided_by_publisher,
)
from services.ballots.domain.voting.consensus import decide_title_agreed
from services.ballots.domain.voting.opening import decide_opening
from services.ballots.domain.voting.opening_offers import chair_actions
from services.ballots.domain.voting.outcome import conclude_ballot, count_participants
from services.ballots.domain.voting.ties import decide_tie_decided
from thidua.clock import local_day
from thidua.contracts import Event, EventData
from thidua.contracts import ballots as b
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, View, state_fault
from thidua.deciding.frozen import replace
from thidua.deciding.registry import heirs
from thidua.deciding.rule_versions import (
    OTHER_UNITS_BALLOT_NOT_VOIDED_SINCE,
    QUORATE_BALLOT_NOT_VOIDED_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
from thidua_server.rules.topic import only_generated
lazy from services.ballots.domain.state import Cycle

Events = b.BallotOpened | b.BallotExtended | b.BallotVoided | b.TieDecided | b.TitleAgreed


def decide_ballot_opened(data: b.BallotOpened, context: EventContext) -> Judgement:
    cycle = context.cycle
    opened = decide_opening(data, context, cycle, context.office_holders(data))
    return open_election(data, opened, context, cycle) if data.mode == "secret" else opened


def decide_ballot_extended(data: b.BallotExtended, context: EventContext) -> Judgement:
    """
    Validate an extension of a ballot's closing time, up to the number of extensions that the rulebook allows.

    An extension is refused once the quorum has voted, so that nobody can wait for a favourable count.
    """
    ballot = find_ballot_presided_by_publisher(data.ballot, context, context.cycle)
    if isinstance(ballot, Refused):
        return ballot
    if ballot.mode == "paper" or ballot.closes is None:
        return Refused(Code.MODE_WRONG, {"mode": ballot.mode, "needed": Phrase.ROLL_CALL_SECRET})
    if ballot.extensions >= ballot.rules.extensions:
        return Refused(
            Code.ALREADY_DONE, {"what": Phrase.EXTENSIONS_OF(ballot.extensions, ballot.name)}
        )
    if count_participants(ballot) >= ballot.quorum:
        return state_fault(Phrase.QUORUM_REACHED, Phrase.QUORUM_NOT_REACHED)
    if data.closes <= ballot.closes:
        return _invalid_date_refusal("/data/closes", data.closes, f"> {ballot.closes.isoformat()}")
    return Recorded()


def decide_ballot_voided(data: b.BallotVoided, context: EventContext) -> Judgement:
    """
    Validate the presiding unit's voiding of an open ballot, or of a secret ballot that has no result yet.

    An officer must not be able to discard an unfavourable count. From version 2 of the decision rules, an
    officer therefore cannot void another officer's ballot once it has enough votes. From version 3, an
    officer cannot void its own ballot then either, unless the votes are secret.
    """
    cycle = context.cycle
    election = cycle.elections.get(data.ballot)
    if election is not None:
        if election.is_voided or election.result is not None:
            return Refused(
                Code.BALLOT_CLOSED, {"ballot": data.ballot, "closed": Phrase.VOID_COUNTED}
            )
        opened = cycle.ballots.get(data.ballot)
        return (
            check_publisher_presides(election.draft.conference, context, cycle)
            or (
                None if opened is None else _check_publisher_may_void_ballot(opened, context, cycle)
            )
            or Recorded()
        )
    ballot = find_ballot_presided_by_publisher(data.ballot, context, cycle)
    if isinstance(ballot, Refused):
        return ballot
    return _check_publisher_may_void_ballot(ballot, context, cycle) or Recorded()


def _check_publisher_may_void_ballot(
    ballot: Ballot, context: EventContext, cycle: Cycle
) -> Refused | None:
    """
    Refuse to void a ballot that already has enough votes to conclude.

    The officer who opened a secret ballot may still void it. Older versions of the decision rules allow more.
    """
    registry, day = context.registry, context.day
    votes_are_visible = (
        context.version >= QUORATE_BALLOT_NOT_VOIDED_SINCE and ballot.mode != "secret"
    )
    is_own = ballot.by == context.event.unit or ballot.by not in context.members
    if context.version < OTHER_UNITS_BALLOT_NOT_VOIDED_SINCE or (is_own and not votes_are_visible):
        return None
    if ballot.mode == "paper":
        board = cycle.conferences[ballot.conference or ""].board
        board_intact = all(member.unit in heirs(registry, member.unit, day) for member in board)
        too_late = board_intact and bool(ballot.counts or ballot.replaced)
    else:
        too_late = count_participants(ballot) >= ballot.quorum
    if too_late and context.version >= QUORATE_BALLOT_NOT_VOIDED_SINCE:
        return state_fault(
            Phrase.QUORUM_REACHED, Phrase.UNDONE_BY_THE_AUTHORITY(b.BallotOpened.word())
        )
    return state_fault(Phrase.QUORUM_REACHED, Phrase.QUORUM_NOT_REACHED) if too_late else None


def _invalid_date_refusal(path: str, given: datetime | None, expected: str) -> Refused:
    text = given.isoformat() if given is not None else ""
    return Refused(Code.DATE_INVALID, {"path": path, "given": text, "expected": expected})


def ballot_expiry_time(ballot: Ballot, cycle: Cycle, version: int) -> datetime | None:
    """Return the time at which *ballot* automatically closes or becomes void, or ``None`` if it has no such time."""
    if ballot.state == "open" and ballot.mode != "paper":
        return held_closing_time(ballot, cycle, version) or ballot.closes
    election = cycle.elections.get(ballot.name)
    return None if election is None else decryption_deadline(ballot, election)


def expire_ballot(
    ballot: Ballot, cycle: Cycle, view: View[Cycle], rx: datetime
) -> tuple[DerivedEvent, ...]:
    """Return the derived events that close or void *ballot* when its time runs out."""
    if ballot.mode != "secret":
        holders = current_office_holders(view, cycle.frame.subject, ballot, local_day(rx))
        is_held = held_closing_time(ballot, cycle, view.version) is not None
        reason: Literal["all-voted", "deadline"] = "all-voted" if is_held else "deadline"
        return conclude_ballot(ballot, cycle, holders, reason, version=view.version)
    election = cycle.elections[ballot.name]
    if ballot.state == "open":
        return close_secret_ballot(ballot, election, cycle, "deadline")
    return void_undecrypted_ballot(ballot, election, cycle)


def evolve(cycle: Cycle, event: Event) -> Cycle:  # noqa: C901, PLR0911 - a flat dispatch
    data = event.data
    match data:
        case b.BallotOpened():
            return _add_ballot(cycle, event, data)
        case b.RollFrozen(ballot=name, roll=roll, places=places):
            frozen = replace(cycle.ballots[name], roll=frozenset(roll), places=places)
            return cycle.with_ballot(frozen)
        case b.BallotExtended(ballot=name, closes=closes):
            # A correction replaces the latest extension instead of adding one.
            if event.correction is not None:
                cycle = undo(cycle, data) or cycle
            ballot = cycle.ballots[name]
            return cycle.with_ballot(
                replace(
                    ballot,
                    closes=closes,
                    closed_before=ballot.closes,
                    extensions=ballot.extensions + 1,
                )
            )
        case b.BallotVoided(ballot=name):
            if election := cycle.elections.get(name):
                cycle = cycle.with_election(voided_election(election, cycle, event.rx))
            if name not in cycle.ballots:
                return cycle
            return cycle.with_ballot(
                replace(cycle.ballots[name], state="voided", closed_at=event.rx)
            )
        case b.BallotClosed(ballot=name):
            return cycle.with_ballot(
                replace(cycle.ballots[name], state="closed", closed_at=event.rx)
            )
        case b.OutcomeDecided(ballot=name):
            return cycle.with_ballot(replace(cycle.ballots[name], outcome=data))
        case b.RevoteOrdered(ballot=name):
            return cycle.with_ballot(replace(cycle.ballots[name], ordered=data))
        case b.TieLeftOpen(ballot=name):
            return cycle.with_ballot(replace(cycle.ballots[name], tied=data))
        case b.TieDecided(ballot=name):
            return cycle.with_ballot(replace(cycle.ballots[name], settled=data))
        case b.TitleAgreed(ballot=ballot, conference=name, title=title):
            consent = AwardConsensus(name, title, cycle.considered.ranking_version)
            return replace(cycle, consents={**cycle.consents, ballot: consent})
        case b.ProposalRecorded(title=title, unit=unit, order=order, ballot=ballot):
            proposal = Proposal(title, unit, order, ballot)
            return replace(cycle, proposals=(*cycle.proposals, proposal))
        case _:
            return cycle


def _add_ballot(cycle: Cycle, event: Event, data: b.BallotOpened) -> Cycle:
    rulebook = cycle.frame.rulebook
    if rulebook is None:
        return cycle
    question = next(q for q in rulebook.voting.questions if q.about == data.about)
    previous = cycle.ballots.get(data.previous) if data.previous else None
    ordered = previous.ordered if previous is not None else None
    ballot = Ballot(
        name=data.ballot,
        opened_by=event.hash,
        conference=data.conference,
        about=data.about,
        mode=data.mode,
        nominees=data.nominees,
        for_year=data.for_year,
        closes=data.closes,
        previous=data.previous,
        rulebook=rulebook.version,
        question=question,
        rules=rulebook.voting,
        roll=frozenset(),
        places=0,
        round=ordered.round if ordered is not None else 1,
        tie=ordered is not None and ordered.reason == "tie",
        by=event.unit or "",
        ranking=cycle.considered.ranking_version,
        revision=cycle.decisions.revisions.get(data.about, 0),
    )
    return cycle.with_ballot(ballot)


def undo(cycle: Cycle, item: Events) -> Cycle | None:
    if isinstance(item, b.BallotOpened | b.TieDecided | b.TitleAgreed):
        return _annul_voting_result(cycle, item)
    ballot = cycle.ballots.get(item.ballot)
    if isinstance(item, b.BallotExtended) and ballot is not None and ballot.extensions:
        earlier = replace(ballot, closes=ballot.closed_before, extensions=ballot.extensions - 1)
        return cycle.with_ballot(earlier)
    return None


def _annul_voting_result(
    cycle: Cycle, item: b.BallotOpened | b.TieDecided | b.TitleAgreed
) -> Cycle | None:
    """
    Return the year's state with one voting result annulled and the award proposals that came from it removed.

    The result is that of a ballot, a tie decision or an agreement by consensus.
    """
    ballot, consent = cycle.ballots.get(item.ballot), cycle.consents.get(item.ballot)
    lapsed = [proposal for proposal in cycle.proposals if proposal.ballot == item.ballot]
    match item:
        case b.TitleAgreed() if consent is not None and not consent.annulled:
            about = consent.title
            consents = {**cycle.consents, item.ballot: replace(consent, annulled=True)}
            cycle = replace(cycle, consents=consents)
        case b.TieDecided() if ballot is not None and ballot.settled is not None:
            about = ballot.about
            lapsed = [proposal for proposal in lapsed if proposal.unit in ballot.settled.chosen]
            cycle = cycle.with_ballot(replace(ballot, settled=None))
        case b.BallotOpened() if ballot is not None and ballot.state != "voided":
            about = ballot.about
            cycle = cycle.with_ballot(
                replace(ballot, state="voided", outcome=None, ordered=None, tied=None, settled=None)
            )
        case _:
            return None
    return _remove_award_proposals(cycle, about, lapsed)


def _remove_award_proposals(cycle: Cycle, title: str, lapsed: list[Proposal]) -> Cycle:
    """
    Remove award proposals from the state, so that their units can be proposed again.

    The authority's rejections of those proposals are removed too.
    """
    lapsed = [proposal for proposal in lapsed if proposal.title == title]
    refused = cycle.decisions.refused - {(proposal.unit, title) for proposal in lapsed}
    return replace(
        cycle,
        proposals=tuple(proposal for proposal in cycle.proposals if proposal not in lapsed),
        decisions=increment_title_revision(replace(cycle.decisions, refused=refused), title),
    )


def check_withdrawable(item: Events, context: EventContext) -> Refused | None:
    if not isinstance(item, b.BallotOpened | b.TieDecided):
        return None
    ballots = context.cycle.ballots
    names, ballot = list(ballots), ballots[item.ballot]
    later = (ballots[name] for name in names[names.index(ballot.name) + 1 :])
    blocked = any(_is_follow_up_ballot(other, ballot) for other in later if other.state != "voided")
    return dependent_event_refusal(b.BallotOpened) if blocked else None


def _is_follow_up_ballot(later: Ballot, ballot: Ballot) -> bool:
    """Return whether *later* is a further round of *ballot* or a new election for the same office."""
    same_office = ballot.about in OFFICES and later.ballot_topic_key == ballot.ballot_topic_key
    return same_office or later.previous == ballot.name


def annulment_events(
    item: EventData, data: b.BallotEventWithdrawn, cycle: Cycle
) -> list[EventData]:
    """
    Return the events that the service generates when a ballot is annulled.

    A ballot in progress is voided, and any officers that it elected lose their office.
    """
    if not isinstance(item, b.BallotOpened | b.TieDecided):
        return []
    ballot = cycle.ballots[item.ballot]
    if ballot.outcome is None:
        return [b.BallotVoided(ballot=ballot.name, reason=data.reason)]
    if ballot.about not in OFFICES:
        return []
    elected = ballot.outcome.passed if isinstance(item, b.BallotOpened) else ()
    chosen = () if ballot.settled is None else ballot.settled.chosen
    return [
        b.OfficerElectionAnnulled(
            office=cast("b.Office", ballot.about),
            unit=unit,
            for_year=ballot.for_year or cycle.frame.year,
            ballot=ballot.name,
        )
        for unit in (*elected, *chosen)
    ]


TOPIC: Final[Topic[Events]] = Topic[Events](
    rules={
        b.BallotOpened: decide_ballot_opened,
        b.BallotExtended: decide_ballot_extended,
        b.BallotVoided: decide_ballot_voided,
        b.TieDecided: decide_tie_decided,
        b.TitleAgreed: decide_title_agreed,
        **only_generated(
            b.RollFrozen,
            b.BallotClosed,
            b.OutcomeDecided,
            b.RevoteOrdered,
            b.TieLeftOpen,
            b.ProposalRecorded,
        ),
    },
    evolve=evolve,
    undo=undo,
    check_withdrawable=check_withdrawable,
    chair_actions=chair_actions,
)
