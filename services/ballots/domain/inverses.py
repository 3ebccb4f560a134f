"""
Functions that compute a cycle's state as if one recorded event had not happened.

A withdrawal produces this state, and a correction is validated against it.
"""

from __future__ import annotations

from services.ballots.domain.decision_inverses import undo_event_in_award_process
from services.ballots.domain.decisions import increment_title_revision
from services.ballots.domain.state import Ballot, Conference, Cycle, Proposal
from thidua.contracts import EventData
from thidua.contracts import ballots as b
from thidua.deciding.frozen import omit, replace


def cycle_without_event(cycle: Cycle, item: EventData) -> Cycle | None:
    """
    Return the state of *cycle* with the recorded event *item* undone, or ``None`` if no such event is in force.

    Only the fields that identify *item* are read. Officers are not handled here, because they belong to the
    state that all services share.
    """
    if isinstance(item, b.RankingApproved):
        return replace(cycle, approved=None) if cycle.approved == item.ranking else None
    if isinstance(item, b.BallotOpened | b.TieDecided | b.TitleAgreed):
        return _annul_voting_result(cycle, item)
    if conference := cycle.conferences.get(getattr(item, "conference", "")):
        return _undo_conference_event(cycle, conference, item)
    if ballot := cycle.ballots.get(getattr(item, "ballot", "")):
        earlier = _undo_ballot_event(ballot, item)
        return None if earlier is None else cycle.with_ballot(earlier)
    decisions = undo_event_in_award_process(cycle.decisions, item, cycle.frame.year)
    return None if decisions is None else replace(cycle, decisions=decisions)


def _undo_conference_event(cycle: Cycle, conference: Conference, item: EventData) -> Cycle | None:
    match item:
        case b.ConferenceConvened():
            return replace(cycle, conferences=omit(cycle.conferences, conference.name))
        case b.ConferenceOpened() if conference.state != "convened":
            earlier = Conference(conference.name, starts=conference.starts)
        case b.ConferenceAdjourned() if conference.state == "adjourned":
            earlier = replace(conference, state="open")
        case b.ConferenceClosed() if conference.state == "closed":
            earlier = replace(conference, state="open")
        case b.AttendanceRecorded() if conference.attending:
            earlier = replace(conference, attending=frozenset())
        case b.CountingBoardElected() if conference.board:
            earlier = replace(conference, board=())
        case b.ScoresAccepted(ranking=ranking) if conference.accepted == ranking:
            earlier = replace(conference, accepted=None)
        case b.MinutesIssued() if conference.minuted_at is not None:
            earlier = replace(conference, minuted_at=None)
        case _:
            return None
    return cycle.with_conference(earlier)


def _undo_ballot_event(ballot: Ballot, item: EventData) -> Ballot | None:
    match item:
        case b.BallotExtended() if ballot.extensions:
            return replace(ballot, closes=ballot.closed_before, extensions=ballot.extensions - 1)
        case b.WrittenOpinionReceived(member=member) if member in ballot.opinion_senders:
            senders = omit(ballot.opinion_senders, member)
            return replace(ballot, written=omit(ballot.written, member), opinion_senders=senders)
        case b.SlipsIssued() if ballot.issued is not None:
            return replace(ballot, issued=None)
        case b.BoxSealed() if ballot.box != "none":
            return replace(ballot, box="none")
        case b.BoxOpened() if ballot.box == "opened":
            return replace(ballot, box="sealed")
        case b.CountRecorded(count=number) if number in ballot.counts:
            counts = omit(ballot.counts, number)
            return replace(ballot, counts=counts, replaced=ballot.replaced | {number})
        case b.CountSigned(count=number, member=member) if (
            number in ballot.counts and member in ballot.signed.get(number, ())
        ):
            signed = {**ballot.signed, number: ballot.signed[number] - {member}}
            return replace(ballot, signed=signed)
        case b.CountDisputed(count=number, member=member) if (
            number in ballot.counts and (number, member) in ballot.disputed
        ):
            return replace(ballot, disputed=ballot.disputed - {(number, member)})
        case _:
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
