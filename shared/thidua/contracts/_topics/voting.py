"""Events of a ballot, from its opening to its outcome."""

from __future__ import annotations

from typing import Annotated, ClassVar, Literal

from pydantic import Field

from thidua.contracts._topics.conference import Version
from thidua.contracts.base import (
    Code,
    Count,
    EventData,
    Moment,
    Name,
    OwnEvent,
    Reason,
    Role,
    Sha256,
    Share,
    Slug,
    Value,
    Year,
)

Mode = Literal["paper", "roll-call", "secret"]
Answer = Literal["yes", "no", "none"]
Marks = dict[Code, Answer]
"""A voter's answer per nominee; choosing at most k names means marking at most k of them ``yes``."""
CountNumber = Annotated[int, Field(ge=1, le=9)]


class BallotOpened(EventData):
    """
    A question is put to the vote, which freezes its voter roll, rules and nominees.

    *about* is a title's code, ``chair`` or ``deputy``; for an office, *for_year* is the year of office.
    Without *conference*, the ballot is a written one among all members (roll call only). *closes* is required
    for a roll call.
    """

    TYPE: ClassVar[str] = "thidua.ballots.ballot-opened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING, Role.CHAIR, Role.DEPUTY)
    ballot: Slug
    conference: Slug | None = None
    about: Slug
    mode: Mode
    nominees: Annotated[tuple[Code, ...], Field(min_length=1)]
    for_year: Year | None = None
    closes: Moment | None = None
    previous: Slug | None = None


class RollFrozen(OwnEvent):
    """The voter roll, quorum and number of places of a ballot, fixed when the ballot opens."""

    TYPE: ClassVar[str] = "thidua.ballots.roll-frozen.v1"
    ballot: Slug
    rulebook: Version
    roll: tuple[Code, ...]
    quorum: Count
    places: Count
    round: Annotated[int, Field(ge=1)]


class BallotExtended(EventData):
    """An open ballot's closing time is postponed; the rulebook limits the number of extensions."""

    TYPE: ClassVar[str] = "thidua.ballots.ballot-extended.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING, Role.CHAIR, Role.DEPUTY)
    ballot: Slug
    closes: Moment
    reason: Reason


class BallotVoided(EventData):
    """A ballot is voided, by the presiding unit with a reason or by the service if there is no quorum at closing."""

    TYPE: ClassVar[str] = "thidua.ballots.ballot-voided.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING, Role.CHAIR, Role.DEPUTY, Role.SERVICE)
    ballot: Slug
    reason: Reason


class VoteCast(EventData):
    """
    A member's vote in an open (roll-call) ballot.

    If the member votes more than once, the rulebook's ``repeat`` setting selects the vote that counts.
    """

    TYPE: ClassVar[str] = "thidua.ballots.vote-cast.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    ballot: Slug
    marks: Marks


class VoteCorrected(EventData):
    """A member replaces its own vote before closing and gives a reason; the replaced vote stays visible."""

    TYPE: ClassVar[str] = "thidua.ballots.vote-corrected.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    ballot: Slug
    marks: Marks
    reason: Reason


class HandsRecorded(EventData):
    """
    A show of hands (*biểu quyết giơ tay*) in a roll-call ballot at a conference, recorded by the secretary.

    It is allowed only for questions listed in the rulebook's ``by_hands``. *voters* lists the participants;
    *yes* and *no* list, for each nominee, those who voted for or against. Until the ballot closes, a member
    may override its recorded hand by casting its own vote, and a later record with a *reason* replaces this
    one.
    """

    TYPE: ClassVar[str] = "thidua.ballots.hands-recorded.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    ballot: Slug
    voters: Annotated[tuple[Code, ...], Field(min_length=1)]
    yes: dict[Code, tuple[Code, ...]] = {}
    no: dict[Code, tuple[Code, ...]] = {}
    reason: Reason | None = None

    def votes(self) -> dict[str, Marks]:
        """Return each voter's marks, omitting nominees for whom the voter raised no hand."""
        return {
            voter: {
                **{nominee: "yes" for nominee, hands in self.yes.items() if voter in hands},
                **{nominee: "no" for nominee, hands in self.no.items() if voter in hands},
            }
            for voter in self.voters
        }


class WrittenOpinionReceived(EventData):
    """
    An absent member's written opinion on a ballot; *document* is the hash of the scan.

    It counts if the rulebook allows written opinions and it arrives before the box is opened or the roll call
    closes. Later opinions are recorded but not counted.
    """

    TYPE: ClassVar[str] = "thidua.ballots.written-opinion-received.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING, Role.CHAIR, Role.DEPUTY, Role.MEMBER)
    ballot: Slug
    member: Code
    document: Sha256
    marks: Marks


class SlipsIssued(EventData):
    """The counting board issues paper ballots: the number prepared, the recipients, and the number unused and destroyed."""

    TYPE: ClassVar[str] = "thidua.ballots.slips-issued.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.BOARD,)
    ballot: Slug
    prepared: Count
    issued_to: tuple[Code, ...]
    unused: Count


class BoxSealed(EventData):
    """The counting board has shown the empty ballot box and sealed it."""

    TYPE: ClassVar[str] = "thidua.ballots.box-sealed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.BOARD,)
    ballot: Slug


class BoxOpened(EventData):
    """The counting board opens the ballot box, which ends voting; no count is accepted before this."""

    TYPE: ClassVar[str] = "thidua.ballots.box-opened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.BOARD,)
    ballot: Slug


class Answers(Value):
    """The numbers of yes, no and blank votes for one nominee."""

    yes: Count
    no: Count = 0
    none: Count = 0


InvalidReason = Literal[
    "not-issued", "too-many", "off-list", "marked", "unreadable", "blank", "unclear"
]


class CountRecorded(EventData):
    """
    One count of the paper ballots by members of the counting board.

    Two counts by different members are required, and a third if they differ. *replaces* is the number of the
    count that this one corrects. The figures (issued, returned, valid, invalid, marks) are checked against
    counting rules P1-P8.
    """

    TYPE: ClassVar[str] = "thidua.ballots.count-recorded.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.BOARD,)
    ballot: Slug
    count: CountNumber
    counters: Annotated[tuple[Slug, ...], Field(min_length=1)]
    issued: Count
    returned: Count
    valid: Count
    invalid: dict[InvalidReason, Count] = {}
    marks: dict[Code, Answers]
    replaces: CountNumber | None = None


class CountSigned(EventData):
    """A member of the counting board signs one count of the paper ballots; the field *count* is that count's number."""

    TYPE: ClassVar[str] = "thidua.ballots.count-signed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.BOARD,)
    ballot: Slug
    count: CountNumber
    member: Slug


class CountDisputed(EventData):
    """A member of the counting board refuses to sign a count and gives the reason."""

    TYPE: ClassVar[str] = "thidua.ballots.count-disputed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.BOARD,)
    ballot: Slug
    count: CountNumber
    member: Slug
    reason: Reason


class VoteRecorded(EventData):
    """
    The count of a vote that a conference has already taken, by show of hands or on paper.

    The service opens, closes and decides the ballot in one step, under the usual rules. The nominees are the
    keys of *marks*, and *issued* is the number of units that took part. A show of hands is allowed only for
    the questions in the rulebook's ``by_hands``. A paper ballot cites its signed counting record, by number
    and date (*record*), by the hash of its scan (*document*), or both.
    """

    TYPE: ClassVar[str] = "thidua.ballots.vote-recorded.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    ballot: Slug
    conference: Slug
    about: Slug
    method: Literal["hands", "paper"]
    for_year: Year | None = None
    previous: Slug | None = None
    issued: Count
    returned: Count
    valid: Count
    invalid: dict[InvalidReason, Count] = {}
    marks: Annotated[dict[Code, Answers], Field(min_length=1)]
    record: Name | None = None
    document: Sha256 | None = None


class BallotClosed(OwnEvent):
    """A ballot closes because its deadline passed, everyone voted or the count was signed; no later vote counts."""

    TYPE: ClassVar[str] = "thidua.ballots.ballot-closed.v1"
    ballot: Slug
    reason: Literal["deadline", "all-voted", "counted"]


class TallyPublished(OwnEvent):
    """The tally of a closed ballot; ``written`` opinions are included in ``returned`` and ``valid``."""

    TYPE: ClassVar[str] = "thidua.ballots.tally-published.v1"
    ballot: Slug
    mode: Mode
    issued: Count
    returned: Count
    valid: Count
    invalid: dict[InvalidReason, Count] = {}
    written: Count
    marks: dict[Code, Answers]


class RevoteOrdered(OwnEvent):
    """A ballot needs another round, with the nominees, the number of places and the reason."""

    TYPE: ClassVar[str] = "thidua.ballots.revote-ordered.v1"
    ballot: Slug
    among: Annotated[tuple[Code, ...], Field(min_length=1)]
    places: Count
    round: Annotated[int, Field(ge=2)]
    reason: Literal["tie", "too-few"]


class OutcomeDecided(OwnEvent):
    """
    The outcome of a ballot under the rules that were frozen when it opened.

    ``needed`` is the threshold, in votes out of ``base``. ``reached`` lists every nominee that met it.
    ``passed`` lists the winners, at most one per place, ordered by votes and then by ranking. ``next`` is
    ``done``, a further round, or ``empty`` if places stay unfilled.
    """

    TYPE: ClassVar[str] = "thidua.ballots.outcome-decided.v1"
    ballot: Slug
    about: Slug
    rulebook: Version
    round: Annotated[int, Field(ge=1)]
    members: Count
    participants: Count
    quorum: Count
    base_of: Literal["members", "present", "valid"]
    base: Count
    share: Share
    needed: Count
    places: Count
    votes: dict[Code, Count]
    reached: tuple[Code, ...]
    passed: tuple[Code, ...]
    tie_by: Literal["ranking"] | None = None
    next: Literal["done", "revote", "second-round", "empty"]


class TieLeftOpen(OwnEvent):
    """
    A ballot ends in a tie: more units have equal votes and equal rank than there are places to fill.

    None of the tied units has won yet. The field *left_to* is the rulebook's last tie-break rule, which
    decides the tie; without it the places stay empty.
    """

    TYPE: ClassVar[str] = "thidua.ballots.tie-left-open.v1"
    SINCE: ClassVar[int] = 2
    ballot: Slug
    among: Annotated[tuple[Code, ...], Field(min_length=2)]
    places: Annotated[int, Field(ge=1)]
    left_to: Literal["conference", "lots"] | None = None


class TieDecided(EventData):
    """
    The resolution of a tied ballot: the units that pass, in order, and the reason.

    *conference* is the conference that decided. If it is omitted, the chair and deputy decided, which is
    allowed only if neither is among the tied units and no lots are to be drawn.
    """

    TYPE: ClassVar[str] = "thidua.ballots.tie-decided.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING, Role.CHAIR, Role.DEPUTY)
    ballot: Slug
    conference: Slug | None = None
    chosen: Annotated[tuple[Code, ...], Field(min_length=1)]
    reason: Reason


class TitleAgreed(EventData):
    """
    The conference agrees by consent, without a ballot, to propose units for a title (*thống nhất đề nghị*).

    This is allowed only for titles in the cluster organisation's ``by_consent``. The proposals are recorded
    under the name *ballot*, which no actual ballot may have.
    """

    TYPE: ClassVar[str] = "thidua.ballots.title-agreed.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    ballot: Slug
    title: Slug
    units: Annotated[tuple[Code, ...], Field(min_length=1)]


class ProposalRecorded(OwnEvent):
    """
    The cluster proposes a unit for a title; it becomes an award only through the authority's decision.

    *order* is the proposal's position among those for the title; units with equal votes and rank share a
    position.
    """

    TYPE: ClassVar[str] = "thidua.ballots.proposal-recorded.v1"
    title: Slug
    unit: Code
    order: Annotated[int, Field(ge=1)]
    ballot: Slug
    votes: Count
    against_ranking: bool
