"""
Rules for opening a ballot.

They check the voting mode, the round and the nominees, and they fix the list of voters and the quorum.
"""

from datetime import datetime

from services.ballots.domain.awards.council import quota_exceeded_refusal
from services.ballots.domain.conference.meeting import Conference, check_ranking_approved
from services.ballots.domain.event_context import (
    EventContext,
    OfficeHoldersAndSeats,
    check_candidate,
    check_recipient_kind,
    check_scoring_closed,
    find_title,
)
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.nominations.nominating import check_eligibility
from services.ballots.domain.voting.places import (
    check_nominee_not_already_voted_on,
    check_quota_not_exhausted,
    count_awards_proposed_or_reserved,
    next_round_nominees,
)
from thidua.contracts import Role
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts import units as u
from thidua.contracts.rulebook import Question, Title
from thidua.deciding import DerivedEvent, Judgement, Recorded, Refused, state_fault
from thidua.deciding.rule_versions import (
    CONSENT_NAME_RESERVED_SINCE,
    FREE_PLACES_VOTED_AGAIN_SINCE,
    NOMINEE_VOTED_ON_ONCE_SINCE,
    NOMINEES_DROP_OUT_OF_FURTHER_ROUND_SINCE,
    QUOTA_CHECKED_AT_OPENING_SINCE,
)
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.ballots.domain.state import Cycle


def decide_opening(
    data: b.BallotOpened,
    context: EventContext,
    cycle: Cycle,
    holders: OfficeHoldersAndSeats,
    *,
    is_counted: bool = False,
) -> Judgement:
    """
    Validate the opening of a ballot, and generate the event that fixes its voters, quorum and number of winners.

    The generated event is ``roll-frozen``. If the ballot elects an officer, *holders* says who
    holds that office now. If *is_counted* is true, the vote has already been held and counted, so it needs no
    closing time and no counting board.
    """
    if data.ballot in cycle.ballots or (
        context.version >= CONSENT_NAME_RESERVED_SINCE and data.ballot in cycle.consents
    ):
        return Refused(Code.ALREADY_DONE, {"what": Phrase.BALLOT_NAMED(data.ballot)})
    rulebook = cycle.frame.rulebook
    if rulebook is None:
        return state_fault(Phrase.NO_RULEBOOK, u.RulebookAdoptedV5.word())
    question = next((q for q in rulebook.voting.questions if q.about == data.about), None)
    if question is None:
        return Refused(Code.REFERENCE_UNKNOWN, {"what": Phrase.QUESTION, "given": data.about})
    conference = cycle.conferences.get(data.conference or "")
    refusal = (
        _check_mode_and_publisher(data, context, conference)
        or (None if is_counted else _check_votes_can_be_counted(data, context, conference))
        or _check_voting_round(data, context, cycle, holders)
        or _check_nominees(data, context, cycle, holders, conference)
        or _check_award_still_available(data, context, question)
    )
    if refusal is not None:
        return refusal
    roll = voter_roll(context, cycle)
    quorum = rulebook.voting.quorum.needed(len(roll))
    if conference is not None:
        present = len(conference.attending & roll)
        if present < quorum:
            return Refused(Code.NO_QUORUM, {"present": present, "needed": quorum})
    previous = cycle.ballots.get(data.previous or "")
    ordered = previous.ordered if previous is not None else None
    frozen = b.RollFrozen(
        ballot=data.ballot,
        rulebook=rulebook.version,
        roll=tuple(sorted(roll)),
        quorum=quorum,
        places=number_of_winners_allowed(data, context, cycle, question, holders),
        round=ordered.round if ordered is not None else 1,
    )
    return Recorded((DerivedEvent(frozen, context.frame.subject),))


def voter_roll(context: EventContext, cycle: Cycle) -> frozenset[str]:
    """Return the units that may vote today: all members, except suspended ones if the rulebook excludes them."""
    members = frozenset(context.members)
    rulebook = cycle.frame.rulebook
    if rulebook is None or rulebook.voting.suspended_vote:
        return members
    return members - cycle.considered.suspended.keys()


def _check_mode_and_publisher(
    data: b.BallotOpened, context: EventContext, conference: Conference | None
) -> Refused | None:
    """Check that the publisher may open the ballot and that its mode and conference are consistent."""
    if data.conference is None:
        if data.mode == "paper":
            return Refused(Code.MODE_WRONG, {"mode": Phrase.PAPER, "needed": Phrase.CONFERENCE})
        if not {Role.CHAIR, Role.DEPUTY} & context.roles:
            return Refused(
                Code.ROLE_REQUIRED,
                {"required": [Phrase.CHAIR, Phrase.DEPUTY], "held": sorted(context.roles)},
            )
    elif conference is None:
        return Refused(
            Code.REFERENCE_UNKNOWN, {"what": Phrase.CONFERENCE, "given": data.conference}
        )
    elif conference.state != "open":
        return state_fault(
            Phrase[f"CONFERENCE_{conference.state.upper()}"], b.ConferenceOpened.word()
        )
    elif context.event.unit != conference.presiding:
        return Refused(
            Code.ROLE_REQUIRED, {"required": [Phrase.PRESIDING], "held": sorted(context.roles)}
        )
    return None


def _check_votes_can_be_counted(
    data: b.BallotOpened, context: EventContext, conference: Conference | None
) -> Refused | None:
    """Check that a paper ballot has a counting board, that any other has a closing time, and that no nominee is repeated."""
    if data.mode == "paper" and conference is not None and not conference.board:
        return Refused(Code.BOARD_INVALID, {"fault": b.CountingBoardElected.word()})
    if data.mode != "paper" and (data.closes is None or data.closes <= context.event.rx):
        return _invalid_date_refusal(
            "/data/closes", data.closes, f"> {context.event.rx.isoformat()}"
        )
    if len(set(data.nominees)) != len(data.nominees):
        return Refused(Code.OVERLAP, {"what": Phrase.NOMINEES})
    return None


def _check_voting_round(
    data: b.BallotOpened, context: EventContext, cycle: Cycle, holders: OfficeHoldersAndSeats
) -> Refused | None:
    """
    Check that no other ballot on the question is in progress.

    A second or later round must also follow the ballot that ordered it.
    """
    question_key = (data.about, data.for_year if data.about in OFFICES else None)
    same_question = [
        ballot
        for ballot in cycle.ballots.values()
        if ballot.ballot_topic_key == question_key and ballot.state != "voided"
    ]
    followed = {ballot.previous for ballot in same_question}
    if any(ballot.is_in_progress for ballot in same_question):
        return state_fault(Phrase.BEING_VOTED_ON(data.about), b.BallotClosed.word())
    if data.previous is not None:
        previous = cycle.ballots.get(data.previous)
        if (
            previous is None
            or previous.ordered is None
            or previous.ballot_topic_key != question_key
        ):
            return Refused(
                Code.REFERENCE_UNKNOWN, {"what": Phrase.REVOTE_ORDERED, "given": data.previous}
            )
        if data.previous in followed:
            return Refused(Code.ALREADY_DONE, {"what": Phrase.ROUND(previous.ordered.round)})
        among = next_round_nominees(previous, context)
        if set(data.nominees) != set(among):
            given = ", ".join(sorted(data.nominees))
            return Refused(Code.NOT_A_NOMINEE, {"given": given, "expected": ", ".join(among)})
        return None
    if any(
        next_round_nominees(ballot, context) and ballot.name not in followed
        for ballot in same_question
    ):
        return state_fault(Phrase.FURTHER_ROUND_IS_ORDERED, Phrase.PREVIOUS_BALLOT)
    if data.about in OFFICES:
        return _check_office_vacant(data, context, holders)
    if context.version < FREE_PLACES_VOTED_AGAIN_SINCE and any(
        ballot.outcome is not None for ballot in same_question
    ):
        return Refused(Code.ALREADY_DONE, {"what": Phrase.BALLOT_ON(data.about)})
    return None


def _check_office_vacant(
    data: b.BallotOpened, context: EventContext, holders: OfficeHoldersAndSeats
) -> Refused | None:
    if data.for_year not in {context.frame.year, context.frame.year + 1}:
        return _invalid_year_refusal(
            data,
            Phrase.YEAR_AND_NEXT(context.frame.year, context.frame.year + 1),
        )
    holder = holders.blocking_holder()
    if holder is None:
        return None
    return Refused(
        Code.ALREADY_DONE, {"what": Phrase.OFFICE_OF_YEAR(data.about, data.for_year, holder)}
    )


def _check_nominees(
    data: b.BallotOpened,
    context: EventContext,
    cycle: Cycle,
    holders: OfficeHoldersAndSeats,
    conference: Conference | None,
) -> Refused | None:
    if refusal := check_nominees_are_members(data, context, cycle):
        return refusal
    if data.about in OFFICES:
        return _check_office_nominees(data, cycle, holders)
    title = find_title(context, data.about)
    if isinstance(title, Refused):
        return title
    if data.for_year not in {None, context.frame.year}:
        return _invalid_year_refusal(data, f"{context.frame.year}")
    if refusal := check_recipient_kind(title, "unit") or check_scoring_closed(cycle):
        return refusal
    if refusal := check_ranking_approved(cycle, conference, context.version):
        return refusal
    is_new_question = context.version >= NOMINEE_VOTED_ON_ONCE_SINCE and data.previous is None
    for nominee in data.nominees:
        refusal = (
            check_eligibility(nominee, data.about, context)
            or check_no_exclusive_title(nominee, title, context)
            or (
                check_nominee_not_already_voted_on(nominee, data.about, context)
                if is_new_question
                else None
            )
        )
        if refusal is not None:
            return refusal
    return None


def _check_award_still_available(
    data: b.BallotOpened, context: EventContext, question: Question
) -> Refused | None:
    """
    Refuse a ballot on a title if all the awards that the quota or the rulebook allows are already allocated.

    This applies from version 3 of the decision rules.
    """
    if context.version < QUOTA_CHECKED_AT_OPENING_SINCE or data.about in OFFICES:
        return None
    if refusal := check_quota_not_exhausted(data.about, 1, context, data.previous):
        return refusal
    taken = count_awards_proposed_or_reserved(data.about, context, data.previous)
    if question.places is None or taken < question.places:
        return None
    return quota_exceeded_refusal(data.about, question.places, taken + 1)


def check_nominees_are_members(
    data: b.BallotOpened | s.ElectionDrafted, context: EventContext, cycle: Cycle
) -> Refused | None:
    """
    Refuse a nominee that is not a member of the cluster.

    The check is skipped for a nominee that advanced from an earlier round of voting.
    """
    ordered = next_round_nominees(cycle.ballots.get(data.previous or ""), context)
    carried_over = (
        frozenset(ordered)
        if context.version >= NOMINEES_DROP_OUT_OF_FURTHER_ROUND_SINCE
        else frozenset()
    )
    refusals = (
        check_candidate(context, unit, data.about, data.for_year)
        for unit in data.nominees
        if unit not in carried_over
    )
    return next((refusal for refusal in refusals if refusal is not None), None)


def check_no_exclusive_title(nominee: str, title: Title, context: EventContext) -> Refused | None:
    """
    Refuse a nominee that is already a candidate for an award that cannot be combined with *title*.

    A unit is a candidate if it has been proposed for that award or is still competing for it.
    """
    for other in context.titles.values():
        exclusive = other.code in title.excludes or title.code in other.excludes
        if exclusive and nominee in context.units_competing_for_title(other.code):
            facts = {"unit": nominee, "title": title.code, "holds": other.code}
            return Refused(Code.EXCLUSIVE_TITLE, facts)
    return None


def _check_office_nominees(
    data: b.BallotOpened, cycle: Cycle, holders: OfficeHoldersAndSeats
) -> Refused | None:
    for nominee in data.nominees:
        if nominee in cycle.counting_board_units:
            return Refused(
                Code.BOARD_INVALID, {"fault": Phrase.NOMINEE_ON_THE_BOARD, "given": nominee}
            )
        if nominee in holders.barred:
            return Refused(Code.OVERLAP, {"what": Phrase.BOTH_OFFICES(nominee, data.for_year)})
        if nominee in holders.held:
            what = Phrase.OFFICE_OF_YEAR(data.about, data.for_year, nominee)
            return Refused(Code.ALREADY_DONE, {"what": what})
    return None


def number_of_winners_allowed(
    data: b.BallotOpened,
    context: EventContext,
    cycle: Cycle,
    question: Question,
    holders: OfficeHoldersAndSeats,
) -> int:
    """
    Return the number of winners that a ballot can have.

    A further round fills the places that the previous round left open. A first round uses the number set for
    the question, limited by the title's quota or the office's vacant seats. From version 3 of the decision
    rules, places that are already taken are deducted, and the quota in force applies even if it is higher
    than the regulation's.
    """
    previous = cycle.ballots.get(data.previous or "")
    ordered = previous.ordered if previous is not None else None
    if context.version >= FREE_PLACES_VOTED_AGAIN_SINCE and data.about not in OFFICES:
        quota, taken = (
            context.quota(data.about),
            count_awards_proposed_or_reserved(data.about, context, data.previous),
        )
        free = [len(data.nominees) if ordered is None else ordered.places]
        if quota is not None:
            free.append(quota - taken - context.count_commendations(data.about))
        if question.places is not None:
            free.append(question.places - taken)
        return max(0, min(free))
    if ordered is not None:
        return ordered.places
    if data.about in OFFICES:
        return max(1, min(question.places or 1, holders.vacant_seats))
    title = context.titles[data.about]
    limits = [
        len(data.nominees),
        question.places,
        title.quota,
        context.decisions.quotas.get(data.about),
    ]
    return min(limit for limit in limits if limit is not None)


def _invalid_year_refusal(data: b.BallotOpened, expected: str) -> Refused:
    given = "" if data.for_year is None else str(data.for_year)
    facts = {"path": "/data/for_year", "given": given, "expected": expected}
    return Refused(Code.DATE_INVALID, facts)


def _invalid_date_refusal(path: str, given: datetime | None, expected: str) -> Refused:
    text = given.isoformat() if given is not None else ""
    return Refused(Code.DATE_INVALID, {"path": path, "given": text, "expected": expected})
