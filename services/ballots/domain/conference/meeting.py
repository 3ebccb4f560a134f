"""Rules for a conference (*hội nghị*): convening, opening, attendance, the counting board and the minutes."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import date, datetime
from functools import wraps
from typing import Final, Literal, NamedTuple, Self

from services.ballots.domain.conference.standing import may_review_year, meetings_of_kind
from services.ballots.domain.event_context import (
    EventContext,
    check_membership,
    check_responsible_publisher,
    check_scoring_closed,
    dependent_event_refusal,
)
from services.ballots.domain.nominations.eligibility import OFFICES
from services.ballots.domain.topic import Topic
from thidua.contracts import Event, EventData, Role
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused, state_fault
from thidua.deciding.frozen import omit, replace
from thidua.deciding.offers import HASH, TEXT, Offer, free_name
from thidua.deciding.rule_versions import UNAPPROVED_RANKING_NAMED_SINCE
from thidua.refusals import Code
from thidua.refusals.fact_steps import Phrase
lazy from services.ballots.domain.state import Cycle

Events = (
    b.ConferenceConvened
    | b.ConferenceOpened
    | b.ConferenceAdjourned
    | b.ConferenceTakenOver
    | b.AttendanceRecorded
    | b.CountingBoardElected
    | b.ScoresAccepted
    | b.MinutesIssued
    | b.ProceedingsRecorded
    | b.ConferenceClosed
)


class Convening(NamedTuple):
    """What was known when a meeting was convened: the hashes of the officers' events, and whether there was a ranking."""

    day: date
    officer_events: frozenset[str]
    is_ranked: bool


@dataclass(frozen=True)
class Conference:
    """The state of a conference (*hội nghị*), including its presiding unit, attendees and counting board."""

    name: str
    state: Literal["convened", "open", "adjourned", "closed"] = "convened"
    presiding: str | None = None
    attending: frozenset[str] = frozenset()
    board: tuple[b.BoardMember, ...] = ()
    accepted: int | None = None
    minuted_at: datetime | None = None
    starts: datetime | None = None
    resumed: bool = False
    remote: frozenset[str] = frozenset()
    resumes: datetime | None = field(default=None, compare=False)
    convening: Convening | None = field(default=None, compare=False)

    @property
    def sitting_starts(self) -> datetime | None:
        """The time for which the meeting is called now. An adjournment need not name one."""
        return self.resumes if self.state == "adjourned" else self.starts


@dataclass(frozen=True, kw_only=True)
class State:
    """The conferences of a cycle, by name."""

    conferences: Mapping[str, Conference] = field(default_factory=dict)

    def with_conference(self, conference: Conference) -> Self:
        """Return this state with *conference* added or replaced."""
        return replace(self, conferences={**self.conferences, conference.name: conference})

    @property
    def counting_board_units(self) -> frozenset[str]:
        """The units that have a member on the ballot-counting board of a conference that is not yet closed."""
        return frozenset(
            member.unit
            for conference in self.conferences.values()
            if conference.state != "closed"
            for member in conference.board
        )


type _Rule[DataT] = Callable[[DataT, EventContext], Judgement]
type _ConferenceRule[DataT] = Callable[[DataT, EventContext, Conference], Judgement]


def _of_conference[DataT: Events](rule: _ConferenceRule[DataT]) -> _Rule[DataT]:
    """Give *rule* the conference that its event names, or refuse the event if there is none."""

    @wraps(rule)
    def decide(data: DataT, context: EventContext) -> Judgement:
        if conference := context.cycle.conferences.get(data.conference):
            return rule(data, context, conference)
        facts = {"what": Phrase.CONFERENCE, "given": data.conference}
        return Refused(Code.REFERENCE_UNKNOWN, facts)

    return decide


def _check_presiding(context: EventContext, conference: Conference) -> Refused | None:
    if context.event.unit == conference.presiding:
        return None
    facts = {"required": [Phrase.PRESIDING], "held": sorted(context.roles)}
    return Refused(Code.ROLE_REQUIRED, facts)


def _check_in_session(context: EventContext, conference: Conference) -> Refused | None:
    """Refuse an act that is not the presiding unit's, or a new one while the conference does not meet."""
    if refusal := _check_presiding(context, conference):
        return refusal
    if conference.state != "open" and context.event.correction is None:
        return _wrong_state_refusal(conference, "open")
    return None


def decide_conference_convened(data: b.ConferenceConvened, context: EventContext) -> Judgement:
    if data.conference in context.cycle.conferences:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.CONFERENCE_NAMED(data.conference)})
    return Recorded()


@_of_conference
def decide_conference_adjourned_or_closed(
    _data: b.ConferenceAdjourned | b.ConferenceClosed, context: EventContext, conference: Conference
) -> Judgement:
    refusal = _check_in_session(context, conference)
    return refusal or _check_no_running_ballot(context.cycle, conference) or Recorded()


@_of_conference
def decide_scores_accepted(
    data: b.ScoresAccepted, context: EventContext, conference: Conference
) -> Judgement:
    refusal = _check_in_session(context, conference)
    return refusal or check_current_ranking(data.ranking, context.cycle) or Recorded()


@_of_conference
def decide_proceedings_recorded(
    _data: b.ProceedingsRecorded, context: EventContext, conference: Conference
) -> Judgement:
    if refusal := _check_presiding(context, conference):
        return refusal
    has_met = conference.state in ("open", "closed")
    return Recorded() if has_met else _wrong_state_refusal(conference, "open")


def check_ranking_approved(
    cycle: Cycle, conference: Conference | None, version: int
) -> Refused | None:
    """Refuse a decision on a title until the *conference* has accepted the current ranking or, without one, it is approved."""
    ranking = cycle.considered.ranking
    accepted = conference.accepted if conference is not None else cycle.approved
    if ranking is not None and accepted == ranking.version:
        return None
    if version < UNAPPROVED_RANKING_NAMED_SINCE:
        facts = {"given": accepted or 0, "expected": ranking.version if ranking is not None else 0}
        return Refused(Code.RANKING_OUTDATED, facts)
    if ranking is None:
        return state_fault(Phrase.NO_RANKING_OF_THE_YEAR, u.ScoringClosed.word())
    step = b.RankingApproved if conference is None else b.ScoresAccepted
    return state_fault(Phrase.RANKING_VERSION_NOT_APPROVED(ranking.version), step.word())


def check_current_ranking(version: int, cycle: Cycle) -> Refused | None:
    """Refuse a ranking version that is not the current one, and any version while scoring is reopened."""
    if refusal := check_scoring_closed(cycle):
        return refusal
    ranking = cycle.considered.ranking
    current = ranking.version if ranking is not None else 0
    if version == current:
        return None
    return Refused(Code.RANKING_OUTDATED, {"given": version, "expected": current})


def find_proposals_that_skip_ranking_order(cycle: Cycle) -> frozenset[tuple[str, str, str]]:
    """
    Return the award proposals in which a unit was preferred to a better-ranked nominee.

    Each item is (title, proposed unit, better-ranked unit). Nominees in an unresolved tie are ignored.
    """
    ranking = cycle.considered.ranking
    ranks = ranking.ranks if ranking is not None else {}
    last = len(ranks) + 1
    nominees: dict[str, set[str]] = {}
    for ballot in cycle.ballots.values():
        if ballot.about not in OFFICES and ballot.outcome is not None:
            decided = set(ballot.nominees).difference(ballot.tied_nominees)
            nominees.setdefault(ballot.about, set()).update(decided)
    return frozenset(
        (proposal.title, proposal.unit, other)
        for proposal in cycle.proposals
        for other in nominees.get(proposal.title, ())
        if (other, proposal.title) not in cycle.proposed_unit_titles
        and ranks.get(other, last) < ranks.get(proposal.unit, last)
    )


@_of_conference
def decide_conference_opened(
    data: b.ConferenceOpened, context: EventContext, conference: Conference
) -> Judgement:
    """Validate the opening of a conference; a deputy must give the reason for the chair's absence."""
    if conference.state in ("open", "closed"):
        return _wrong_state_refusal(conference, Phrase.CONVENED)
    if Role.CHAIR not in context.roles and data.chair_absent is None:
        return Refused(Code.REASON_REQUIRED, {"path": "/data/chair_absent"})
    return Recorded()


@_of_conference
def decide_conference_taken_over(
    data: b.ConferenceTakenOver, context: EventContext, conference: Conference
) -> Judgement:
    """
    Validate a change of the presiding unit.

    The chair may take over at any time. A deputy must declare that the chair is absent.
    """
    if conference.state not in ("open", "closed"):
        return _wrong_state_refusal(conference, "open")
    if context.event.unit == conference.presiding:
        return Refused(Code.ALREADY_DONE, {"what": Phrase.PRESIDING_UNIT(conference.presiding)})
    if Role.CHAIR not in context.roles and data.chair_absent is None:
        return Refused(Code.REASON_REQUIRED, {"path": "/data/chair_absent"})
    return Recorded()


@_of_conference
def decide_attendance_recorded(
    data: b.AttendanceRecorded, context: EventContext, conference: Conference
) -> Judgement:
    """Check that every member, and no other unit, is listed exactly once as present, remote or absent."""
    if refusal := _check_in_session(context, conference):
        return refusal
    listed = (*data.present, *data.remote, *data.absent)
    if len(set(listed)) != len(listed):
        return Refused(Code.OVERLAP, {"what": Phrase.ATTENDANCE})
    members = context.members
    for unit in listed:
        if refusal := check_membership(context, unit):
            return refusal
    missing = sorted(set(members) - set(listed))
    if missing:
        return Refused(Code.SCHEMA_INVALID, {"path": "/data/absent", "expected": missing})
    return Recorded()


@_of_conference
def decide_counting_board_elected(
    data: b.CountingBoardElected, context: EventContext, conference: Conference
) -> Judgement:
    if refusal := _check_in_session(context, conference):
        return refusal
    cycle = context.cycle
    rulebook = cycle.frame.rulebook
    size = rulebook.voting.board_size if rulebook is not None else 3
    members = data.members
    if len(members) != size or not size % 2:
        return _invalid_counting_board_refusal(Phrase.ODD_NUMBER(size), str(len(members)))
    if sum(member.head for member in members) != 1:
        return _invalid_counting_board_refusal(
            Phrase.ONE_HEAD, str(sum(member.head for member in members))
        )
    if len({member.member for member in members}) != len(members):
        return Refused(Code.OVERLAP, {"what": Phrase.BOARD_MEMBERS})
    for member in members:
        if refusal := check_membership(context, member.unit):
            return refusal
        if any(
            about in OFFICES and nominee == member.unit
            for about, nominee, _ in context.decisions.nominations
        ):
            return _invalid_counting_board_refusal(Phrase.NO_NOMINEE_ON_THE_BOARD, member.unit)
    if any(
        ballot.conference == conference.name and ballot.is_in_progress
        for ballot in cycle.ballots.values()
    ):
        return state_fault(Phrase.BALLOT_OPEN, b.BallotClosed.word())
    return Recorded()


@_of_conference
def decide_minutes_issued(
    data: b.MinutesIssued, context: EventContext, conference: Conference
) -> Judgement:
    """
    Validate the minutes of a conference.

    The minutes must list exactly those award proposals in which a unit was preferred to a better-ranked one.
    """
    if refusal := _check_presiding(context, conference):
        return refusal
    cycle = context.cycle
    if conference.state not in ("open", "closed"):
        return _wrong_state_refusal(conference, "open")
    if refusal := _check_no_running_ballot(cycle, conference):
        return refusal
    stated = {(d.title, d.proposed, d.passed_over) for d in data.divergences}
    actual = find_proposals_that_skip_ranking_order(cycle)
    if stated == actual:
        return Recorded()
    missing = sorted(
        Phrase.PROPOSED_BELOW(title, unit, other) for title, unit, other in actual ^ stated
    )
    return Refused(Code.MINUTES_INCOMPLETE, {"missing": missing})


def _check_no_running_ballot(cycle: Cycle, conference: Conference) -> Refused | None:
    for ballot in cycle.ballots.values():
        if ballot.conference == conference.name and ballot.is_in_progress:
            return state_fault(Phrase.BALLOT_NAMED_OPEN(ballot.name), b.BallotClosed.word())
    return None


def _wrong_state_refusal(conference: Conference, needed: str) -> Refused:
    return state_fault(Phrase[f"CONFERENCE_{conference.state.upper()}"], needed)


def _invalid_counting_board_refusal(expected: str, given: str) -> Refused:
    return Refused(Code.BOARD_INVALID, {"fault": expected, "given": given})


def evolve(cycle: Cycle, event: Event) -> Cycle:
    match event.data:
        case b.ConferenceConvened(conference=name, starts=starts):
            convened = cycle.conferences.get(name) or _new_conference(name, cycle, event)
            return cycle.with_conference(replace(convened, starts=starts))
        case b.ConferenceOpened(conference=name) if event.correction is None:
            opened = replace(
                cycle.conferences[name],
                state="open",
                presiding=event.unit,
                attending=frozenset(),
                remote=frozenset(),
                resumed=cycle.conferences[name].state == "adjourned",
            )
            return cycle.with_conference(opened)
        case b.ConferenceAdjourned(conference=name, resumes=resumes):
            adjourned = replace(cycle.conferences[name], state="adjourned", resumes=resumes)
            return cycle.with_conference(adjourned)
        case b.ConferenceTakenOver(conference=name) | b.ConferenceOpened(conference=name):
            return cycle.with_conference(replace(cycle.conferences[name], presiding=event.unit))
        case b.AttendanceRecorded(conference=name, present=present, remote=remote):
            attending = frozenset((*present, *remote))
            return cycle.with_conference(
                replace(cycle.conferences[name], attending=attending, remote=frozenset(remote))
            )
        case b.CountingBoardElected(conference=name, members=members):
            return cycle.with_conference(replace(cycle.conferences[name], board=members))
        case b.ScoresAccepted(conference=name, ranking=ranking):
            return cycle.with_conference(replace(cycle.conferences[name], accepted=ranking))
        case b.MinutesIssued(conference=name):
            return cycle.with_conference(replace(cycle.conferences[name], minuted_at=event.rx))
        case b.ConferenceClosed(conference=name):
            return cycle.with_conference(replace(cycle.conferences[name], state="closed"))
        case _:
            return cycle


def _new_conference(name: str, cycle: Cycle, event: Event) -> Conference:
    frame = cycle.frame
    known = {step.by for _, step in frame.appointments} | {by for _, _, by in frame.undone}
    is_ranked = cycle.considered.ranking is not None
    return Conference(name, convening=Convening(event.day, frozenset(known), is_ranked))


def undo(cycle: Cycle, item: Events) -> Cycle | None:
    conference = cycle.conferences.get(item.conference)
    if conference is None:
        return None
    match item:
        case b.ConferenceConvened():
            return replace(cycle, conferences=omit(cycle.conferences, conference.name))
        case b.ConferenceOpened() if conference.state != "convened":
            earlier = Conference(
                conference.name, starts=conference.starts, convening=conference.convening
            )
        case b.ConferenceAdjourned() if conference.state == "adjourned":
            earlier = replace(conference, state="open")
        case b.ConferenceClosed() if conference.state == "closed":
            earlier = replace(conference, state="open")
        case b.AttendanceRecorded() if conference.attending:
            earlier = replace(conference, attending=frozenset(), remote=frozenset())
        case b.CountingBoardElected() if conference.board:
            earlier = replace(conference, board=())
        case b.ScoresAccepted(ranking=ranking) if conference.accepted == ranking:
            earlier = replace(conference, accepted=None)
        case b.MinutesIssued() if conference.minuted_at is not None:
            earlier = replace(conference, minuted_at=None)
        case _:
            return None
    return cycle.with_conference(earlier)


def check_change(item: Events, context: EventContext) -> Refused | None:
    presiding = context.cycle.conferences[item.conference].presiding
    if isinstance(item, b.ConferenceConvened) or Role.AUTHORITY in context.roles or not presiding:
        return None
    return check_responsible_publisher({presiding}, context)


def check_withdrawable(item: Events, context: EventContext) -> Refused | None:
    conference = context.cycle.conferences[item.conference]
    if isinstance(item, b.ConferenceOpened) and conference.resumed:
        return state_fault(Phrase.CONFERENCE_RESUMED, b.ConferenceAdjourned.word())
    blocking = _find_dependent_conference_event(item, conference, context.cycle)
    if blocking is s.ElectionDrafted:
        return state_fault(s.ElectionDrafted.word(), b.BallotVoided.word())
    return None if blocking is None else dependent_event_refusal(blocking)


def _find_dependent_conference_event(
    item: EventData, conference: Conference, cycle: Cycle
) -> type[EventData] | None:
    name = conference.name
    live = [ballot for ballot in cycle.ballots.values() if ballot.state != "voided"]
    ballots = [ballot for ballot in live if ballot.conference == name]
    consents = [
        consent
        for consent in cycle.consents.values()
        if consent.conference == name and not consent.annulled
    ]
    steps: dict[type[EventData], object] = {}
    match item:
        case b.ConferenceConvened():
            drafts = (election for election in cycle.elections.values() if not election.is_voided)
            steps[b.ConferenceOpened] = conference.state != "convened"
            steps[s.ElectionDrafted] = any(draft.draft.conference == name for draft in drafts)
        case b.ConferenceOpened():
            steps = {
                b.ConferenceClosed: conference.state == "closed",
                b.ConferenceAdjourned: conference.state == "adjourned",
                b.MinutesIssued: conference.minuted_at,
                b.RankingApproved: cycle.approved and cycle.approved_at == name,
                b.TieDecided: any(x.settled and x.settled.conference == name for x in live),
                b.TitleAgreed: consents,
                b.BallotOpened: ballots,
                b.CountingBoardElected: conference.board,
                b.ScoresAccepted: conference.accepted,
            }
        case b.CountingBoardElected():
            steps[b.BallotOpened] = any(ballot.mode == "paper" for ballot in ballots)
        case b.ScoresAccepted(ranking=ranking):
            steps[b.TitleAgreed] = any(consent.ranking == ranking for consent in consents)
            steps[b.BallotOpened] = any(
                ballot.about not in OFFICES and ballot.ranking == ranking for ballot in ballots
            )
        case _:
            pass
    return next((kind for kind, exists in steps.items() if exists), None)


def chair_actions(context: EventContext) -> Iterator[Offer]:
    """
    Yield the actions with which an officer runs a conference.

    Convening has the same deadline as the cluster's report, which it must precede.
    """
    cycle, subject, regulation = (
        context.cycle,
        context.frame.subject,
        context.regulation,
    )
    until = None if regulation is None else regulation.deadlines.cluster_report
    ranking = context.eligibility_facts.ranking
    convened = b.ConferenceConvened(
        conference=free_name("hoi-nghi", cycle.conferences), starts=context.event.rx, place=TEXT
    )
    is_under_way = any(one.state != "closed" for one in cycle.conferences.values())
    is_required = (
        ranking is not None and not is_under_way and not meetings_of_kind("year-end", context)
    )
    yield Offer(
        convened, subject, frozenset({"starts", "place", "agenda"}), until, is_required=is_required
    )
    for conference in cycle.conferences.values():
        yield from _available_open_or_take_over_actions(conference, context)
        if context.event.unit == conference.presiding:
            yield from _available_agenda_actions(conference, context)


def conference_presided_by_unit(context: EventContext) -> str | None:
    """Return the name of the open conference that the event's publisher presides over, or ``None``."""
    open_conferences = (
        conference
        for conference in context.cycle.conferences.values()
        if conference.state == "open"
    )
    return next(
        (
            conference.name
            for conference in open_conferences
            if conference.presiding == context.event.unit
        ),
        None,
    )


def _available_open_or_take_over_actions(
    conference: Conference, context: EventContext
) -> Iterator[Offer]:
    """Yield actions to open or take over a conference; a deputy must explain the chair's absence."""
    is_chair = context.event.unit == context.acting
    absent, input_fields = (None, ()) if is_chair else (TEXT, ("chair_absent",))
    name, subject = conference.name, context.frame.subject
    opened = b.ConferenceOpened(conference=name, chair_absent=absent)
    yield Offer(
        opened, subject, frozenset(input_fields), conference.sitting_starts, is_required=is_chair
    )
    takeover = b.ConferenceTakenOver(conference=name, chair_absent=absent)
    is_unfinished = conference.state == "open" or conference.minuted_at is None
    is_stalled = is_unfinished and conference.presiding in context.former_officers
    yield Offer(takeover, subject, frozenset(input_fields), is_required=is_chair and is_stalled)


def _available_agenda_actions(conference: Conference, context: EventContext) -> Iterator[Offer]:
    """Yield the presiding unit's actions during a conference, in agenda order."""
    name, subject, ranking = (
        conference.name,
        context.frame.subject,
        context.eligibility_facts.ranking,
    )
    members = context.members
    attending = b.AttendanceRecorded(conference=name, present=members)
    lists = frozenset({"present", "remote", "absent"})
    yield Offer(attending, subject, lists, is_required=not conference.attending)
    if ranking is not None and conference.accepted != ranking.version:
        accepted = b.ScoresAccepted(conference=name, ranking=ranking.version)
        yield Offer(accepted, subject, is_required=may_review_year(conference, context))
    yield from _available_counting_board_actions(conference, context, members)
    adjourned = b.ConferenceAdjourned(conference=name, reason=TEXT)
    yield Offer(adjourned, subject, frozenset({"reason", "resumes"}))


def _closing_actions(context: EventContext) -> Iterator[Offer]:
    """Yield actions to issue the minutes and close each conference over which the publisher presides."""
    cycle = context.cycle
    for conference in cycle.conferences.values():
        if context.event.unit == conference.presiding:
            yield from _available_minutes_and_closing_actions(
                conference, context.frame.subject, cycle
            )


def _available_minutes_and_closing_actions(
    conference: Conference, subject: str, cycle: Cycle
) -> Iterator[Offer]:
    name = conference.name
    ranking_divergences = tuple(
        b.Divergence(title=title, proposed=proposed, passed_over=passed_over)
        for title, proposed, passed_over in sorted(find_proposals_that_skip_ranking_order(cycle))
    )
    minuted = conference.minuted_at is not None
    decided = any(
        ballot.conference == name and ballot.outcome is not None
        for ballot in cycle.ballots.values()
    )
    minutes = b.MinutesIssued(conference=name, document=HASH, divergences=ranking_divergences)
    yield Offer(minutes, subject, frozenset({"document"}), is_required=decided and not minuted)
    # The minutes may be issued before or after the conference closes.
    yield Offer(b.ConferenceClosed(conference=name), subject, is_required=decided)


def _available_counting_board_actions(
    conference: Conference, context: EventContext, members: tuple[str, ...]
) -> Iterator[Offer]:
    """
    Yield the action that elects the board that counts paper ballots.

    The rulebook sets the board's size. The suggested members are the attending units that are not nominated
    for an office, with the presiding unit last.
    """
    size = 3 if context.frame.rulebook is None else context.frame.rulebook.voting.board_size
    office_nominees = {unit for about, unit, _ in context.decisions.nominations if about in OFFICES}
    attending = [unit for unit in members if unit in conference.attending] or members
    available = [unit for unit in attending if unit not in office_nominees]
    available.sort(key=lambda unit: unit == conference.presiding)
    if available:
        board = tuple(
            b.BoardMember(
                member=f"uy-vien-{place}", unit=available[place % len(available)], head=place == 0
            )
            for place in range(size)
        )
        elected = b.CountingBoardElected(conference=conference.name, members=board)
        yield Offer(elected, context.frame.subject, frozenset({"members"}))


TOPIC: Final[Topic[Events]] = Topic[Events](
    rules={
        b.ConferenceConvened: decide_conference_convened,
        b.ConferenceOpened: decide_conference_opened,
        b.ConferenceTakenOver: decide_conference_taken_over,
        b.ConferenceAdjourned: decide_conference_adjourned_or_closed,
        b.AttendanceRecorded: decide_attendance_recorded,
        b.CountingBoardElected: decide_counting_board_elected,
        b.ScoresAccepted: decide_scores_accepted,
        b.ProceedingsRecorded: decide_proceedings_recorded,
        b.MinutesIssued: decide_minutes_issued,
        b.ConferenceClosed: decide_conference_adjourned_or_closed,
    },
    evolve=evolve,
    undo=undo,
    check_change=check_change,
    check_withdrawable=check_withdrawable,
    chair_actions=chair_actions,
)
CLOSING: Final[Topic[Events]] = Topic[Events](rules={}, chair_actions=_closing_actions)
"""The actions that end a conference, which are listed after those of its ballots."""
