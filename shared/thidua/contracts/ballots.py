"""Events of the ballots service: officers, conferences, ballots, dossiers and the authority's decisions."""

from __future__ import annotations

from datetime import date
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from thidua.contracts.base import (
    Code,
    Commitment,
    Count,
    EventData,
    LegalBasis,
    Moment,
    Name,
    OwnEvent,
    Reason,
    Role,
    Sha256,
    Share,
    Slug,
    Text,
    Value,
    Year,
    next_year,
)
from thidua.contracts.commendations import CommendationsEvent
from thidua.contracts.rulebook import Rule
from thidua.contracts.secret_ballots import SecretBallotsEvent
from thidua.contracts.withdrawal import Withdrawal

Office = Literal["chair", "deputy"]
Mode = Literal["paper", "roll-call", "secret"]
Answer = Literal["yes", "no", "none"]
Marks = dict[Code, Answer]
"""A voter's answer per nominee; choosing at most k names means marking at most k of them ``yes``."""
CountNumber = Annotated[int, Field(ge=1, le=9)]
Version = Annotated[int, Field(ge=1)]


class OfficerCarriedOver(EventData):
    """
    The authority names an officer for this year while the office is vacant.

    The unit was elected before the log began, or replaces an officer whose unit has merged or left.
    *elected_on* is the date of that election or decision.
    """

    TYPE: ClassVar[str] = "thidua.ballots.officer-carried-over.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    office: Office
    unit: Code
    elected_on: date
    basis: LegalBasis


class ConferenceConvened(EventData):
    """The chair convenes a conference, giving its time, place and agenda."""

    TYPE: ClassVar[str] = "thidua.ballots.conference-convened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    conference: Slug
    starts: Moment
    place: Name
    agenda: tuple[Text, ...] = ()


class ConferenceOpened(EventData):
    """A conference opens with the publishing unit presiding; a deputy must give the reason for the chair's absence."""

    TYPE: ClassVar[str] = "thidua.ballots.conference-opened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    conference: Slug
    chair_absent: Reason | None = None


class ConferenceAdjourned(EventData):
    """A conference is adjourned, for example for lack of a quorum; it may be opened again."""

    TYPE: ClassVar[str] = "thidua.ballots.conference-adjourned.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    reason: Reason
    resumes: Moment | None = None


class ConferenceTakenOver(EventData):
    """
    Another officer takes over presiding at a conference.

    A deputy must give the reason for the chair's absence (TT 07/2019 Art 6(2)); a returning chair needs no
    reason.
    """

    TYPE: ClassVar[str] = "thidua.ballots.conference-taken-over.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    conference: Slug
    chair_absent: Reason | None = None


class AttendanceRecorded(EventData):
    """A conference's attendance list (present, remote and absent units); a later list replaces an earlier one."""

    TYPE: ClassVar[str] = "thidua.ballots.attendance-recorded.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    present: tuple[Code, ...]
    remote: tuple[Code, ...] = ()
    absent: tuple[Code, ...] = ()


class BoardMember(Value):
    """
    A member of the board that counts paper ballots; *unit* publishes events on the member's behalf.

    The person is identified only by role and by a hash commitment to the name.
    """

    member: Slug
    unit: Code
    head: bool = False
    commitment: Commitment | None = None


class CountingBoardElected(EventData):
    """
    The conference elects the board that counts paper ballots.

    The board has an odd number of members and one head. No member may come from a unit that is running for
    office.
    """

    TYPE: ClassVar[str] = "thidua.ballots.counting-board-elected.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    members: Annotated[tuple[BoardMember, ...], Field(min_length=1)]


class ScoresAccepted(EventData):
    """The conference accepts a version of the ranking as the basis for its ballots."""

    TYPE: ClassVar[str] = "thidua.ballots.scores-accepted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    ranking: Version


class NominationSubmitted(EventData):
    """A member or the chair nominates a unit for a title, or for an office in the year *for_year*."""

    TYPE: ClassVar[str] = "thidua.ballots.nomination-submitted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER, Role.CHAIR, Role.DEPUTY, Role.PRESIDING)
    about: Slug
    nominee: Code
    for_year: Year | None = None
    reason: Reason | None = None


class Finding(Value):
    """The result of one eligibility rule for one unit: whether it passes, the supporting fact, and the source event's hash."""

    rule: Rule
    holds: bool
    fact: Name
    event: str | None = None


class Eligibility(Value):
    """A unit's eligibility for a title, with the result of every rule that was checked."""

    unit: Code
    title: Slug
    eligible: bool
    findings: tuple[Finding, ...]


class EligibilityDetermined(OwnEvent):
    """The eligibility of each unit for each title, derived from the ranking, registrations, pledge and suspensions."""

    TYPE: ClassVar[str] = "thidua.ballots.eligibility-determined.v1"
    version: Version
    ranking: Version
    rows: tuple[Eligibility, ...]


class EligibilityDeterminedV2(EligibilityDetermined):
    """
    The eligibility of each unit for one *title*; each title has its own event, all with the same *version*.

    Version 1 of this event type covered all titles at once. A higher *version* replaces all earlier results.
    """

    TYPE: ClassVar[str] = "thidua.ballots.eligibility-determined.v2"
    SINCE: ClassVar[int] = 2
    title: Slug | None = None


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


class Elected(OwnEvent):
    """Base class for the election of an officer for *for_year*; the event also changes that year's cycle."""

    unit: Code
    for_year: Year
    ballot: Slug
    votes: Count

    def touches(self, subject: str) -> tuple[str, ...]:
        """Return the cycle of the year of office if it differs from *subject*."""
        other = next_year(subject, self.for_year)
        return () if other == subject else (other,)


class ChairElected(Elected):
    """The conference elected the chair (*Cụm trưởng*) of a year; the authority has yet to recognise it."""

    TYPE: ClassVar[str] = "thidua.ballots.chair-elected.v1"


class DeputyElected(Elected):
    """The conference elected the deputy (*Cụm phó*) of a year; the authority has yet to recognise it."""

    TYPE: ClassVar[str] = "thidua.ballots.deputy-elected.v1"


class OfficerElectionAnnulled(OwnEvent):
    """
    An officer loses the office because the authority annulled the ballot or tie decision that elected it.

    The field *for_year* is the year of office.
    """

    TYPE: ClassVar[str] = "thidua.ballots.officer-election-annulled.v1"
    SINCE: ClassVar[int] = 3

    office: Office
    unit: Code
    for_year: Year
    ballot: Slug

    def touches(self, subject: str) -> tuple[str, ...]:
        """Return the cycle of the year of office if it differs from *subject*."""
        other = next_year(subject, self.for_year)
        return () if other == subject else (other,)


class RankingApproved(EventData):
    """A version of the ranking is approved; a corrected ranking must be approved again."""

    TYPE: ClassVar[str] = "thidua.ballots.ranking-approved.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING, Role.CHAIR, Role.DEPUTY)
    conference: Slug | None = None
    ranking: Version


class Divergence(Value):
    """
    An award proposal that departs from the ranking.

    The unit in the field *proposed* was preferred to the higher-ranked unit in the field *passed_over*.
    """

    title: Slug
    proposed: Code
    passed_over: Code


class MinutesIssued(EventData):
    """
    A conference's minutes are issued; they must list every proposal that departs from the ranking.

    *document* is the hash of the minutes.
    """

    TYPE: ClassVar[str] = "thidua.ballots.minutes-issued.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    document: Sha256
    divergences: tuple[Divergence, ...] = ()


class ProceedingsRecorded(EventData):
    """A conference's discussion and conclusions, as its minutes print them; a later event replaces an earlier one."""

    TYPE: ClassVar[str] = "thidua.ballots.proceedings-recorded.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug
    discussion: Text | None = None
    conclusions: Text | None = None


class ConferenceClosed(EventData):
    """A conference is closed; none of its ballots may still be open."""

    TYPE: ClassVar[str] = "thidua.ballots.conference-closed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.PRESIDING,)
    conference: Slug


class ClusterReportSubmitted(EventData):
    """The chair sends the cluster's report and approved ranking to the authority (TT 07/2019 Art 25(1))."""

    TYPE: ClassVar[str] = "thidua.ballots.cluster-report-submitted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    ranking: Version
    document: Sha256


class QuotaSet(EventData):
    """The authority sets the number of awards of a title that the cluster may receive this year."""

    TYPE: ClassVar[str] = "thidua.ballots.quota-set.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    title: Slug
    quota: Count
    basis: LegalBasis


class StateTitleProposed(EventData):
    """
    A unit's province proposes it for a national (State-level) title.

    The unit becomes ineligible for the titles that cannot be combined with that one.
    """

    TYPE: ClassVar[str] = "thidua.ballots.state-title-proposed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER, Role.CHAIR, Role.DEPUTY, Role.AUTHORITY)
    unit: Code
    title: Slug
    basis: LegalBasis


class Document(Value):
    """A document in a dossier, identified by kind, name and hash."""

    kind: Slug
    name: Name
    sha256: Sha256


class DossierSubmitted(EventData):
    """
    A unit sends its award dossier to the authority.

    The authority later confirms the day of sending with a ``dossier-received`` event.
    """

    TYPE: ClassVar[str] = "thidua.ballots.dossier-submitted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    titles: Annotated[tuple[Slug, ...], Field(min_length=1)]
    documents: Annotated[tuple[Document, ...], Field(min_length=1)]


class DossierReceived(EventData):
    """
    The authority confirms the dates on which a dossier was posted and received.

    The deadline's ``counts`` setting selects which of the two dates must be on time.
    """

    TYPE: ClassVar[str] = "thidua.ballots.dossier-received.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    postmark: date
    received_on: date


class DossierReturned(EventData):
    """The authority returns an incomplete dossier; the regulation sets the working days allowed for completing it."""

    TYPE: ClassVar[str] = "thidua.ballots.dossier-returned.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    missing: Annotated[tuple[Name, ...], Field(min_length=1)]
    reason: Reason


class DossierCompleted(EventData):
    """A unit submits the missing documents of its returned dossier."""

    TYPE: ClassVar[str] = "thidua.ballots.dossier-completed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    documents: Annotated[tuple[Document, ...], Field(min_length=1)]


class DossierAppraised(EventData):
    """The authority's department has appraised a dossier as qualified or not qualified."""

    TYPE: ClassVar[str] = "thidua.ballots.dossier-appraised.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    result: Literal["qualified", "not-qualified"]
    reason: Reason | None = None


class CouncilVoted(EventData):
    """The authority's council has voted on one title: the number present and the votes in favour of each unit."""

    TYPE: ClassVar[str] = "thidua.ballots.council-voted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    title: Slug
    held_on: date
    present: Count
    votes: dict[Code, Count]
    chair_agrees: tuple[Code, ...] = ()


class AwardDecided(EventData):
    """
    The authority confers a title, which may differ from the cluster's proposal.

    *reward*, in đồng, must equal multiple x base salary on *decided_on* x factor, rounded up to the
    regulation's reward step.
    """

    TYPE: ClassVar[str] = "thidua.ballots.award-decided.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    award: Slug
    decision: LegalBasis
    decided_on: date
    reward: Annotated[int, Field(ge=0)]


class AwardRefused(EventData):
    """The authority rejects the proposal of a unit for a title."""

    TYPE: ClassVar[str] = "thidua.ballots.award-refused.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    title: Slug
    reason: Reason


class AwardRevoked(EventData):
    """The authority revokes an award, and its reward must be repaid (NĐ 91/2017 Art 78)."""

    TYPE: ClassVar[str] = "thidua.ballots.award-revoked.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    award: Slug
    decision: LegalBasis
    decided_on: date
    reason: Reason


class AwardDowngraded(EventData):
    """The authority replaces an award with a lower one."""

    TYPE: ClassVar[str] = "thidua.ballots.award-downgraded.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    award: Slug
    to: Slug
    decision: LegalBasis
    decided_on: date
    reason: Reason
    reward: Annotated[int, Field(ge=0)]


class ResultNotified(EventData):
    """The authority has notified the listed units of its award decisions."""

    TYPE: ClassVar[str] = "thidua.ballots.result-notified.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    units: Annotated[tuple[Code, ...], Field(min_length=1)]
    notified_on: date


class OfficerRecognised(EventData):
    """The authority recognises the elected officer of this year (TT 07/2019 Art 6(2))."""

    TYPE: ClassVar[str] = "thidua.ballots.officer-recognised.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    office: Office
    unit: Code
    decision: LegalBasis
    decided_on: date


class RecognitionRefused(EventData):
    """The authority refuses to recognise the elected officer; the members hold a new election by written ballot."""

    TYPE: ClassVar[str] = "thidua.ballots.recognition-refused.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    office: Office
    unit: Code
    reason: Reason
    decided_on: date


class BallotEventWithdrawn(Withdrawal):
    """
    An event of the ballots service is withdrawn, because it should not have been published.

    Only the authority withdraws ``ballot-opened``, ``tie-decided`` or ``title-agreed``, which annuls the
    result together with its proposals or elected officers.
    """

    TYPE: ClassVar[str] = "thidua.ballots.ballot-event-withdrawn.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (
        Role.AUTHORITY,
        Role.CHAIR,
        Role.DEPUTY,
        Role.PRESIDING,
        Role.BOARD,
        Role.MEMBER,
    )


BallotsEvent = (
    OfficerCarriedOver
    | ConferenceConvened
    | ConferenceOpened
    | ConferenceAdjourned
    | ConferenceTakenOver
    | AttendanceRecorded
    | CountingBoardElected
    | ScoresAccepted
    | NominationSubmitted
    | EligibilityDeterminedV2
    | BallotOpened
    | RollFrozen
    | BallotExtended
    | BallotVoided
    | VoteCast
    | VoteCorrected
    | HandsRecorded
    | WrittenOpinionReceived
    | SlipsIssued
    | BoxSealed
    | BoxOpened
    | CountRecorded
    | CountSigned
    | CountDisputed
    | VoteRecorded
    | BallotClosed
    | TallyPublished
    | RevoteOrdered
    | OutcomeDecided
    | TieLeftOpen
    | TieDecided
    | TitleAgreed
    | ProposalRecorded
    | ChairElected
    | DeputyElected
    | OfficerElectionAnnulled
    | RankingApproved
    | MinutesIssued
    | ProceedingsRecorded
    | ConferenceClosed
    | ClusterReportSubmitted
    | QuotaSet
    | StateTitleProposed
    | DossierSubmitted
    | DossierReceived
    | DossierReturned
    | DossierCompleted
    | DossierAppraised
    | CouncilVoted
    | AwardDecided
    | AwardRefused
    | AwardRevoked
    | AwardDowngraded
    | ResultNotified
    | OfficerRecognised
    | RecognitionRefused
    | BallotEventWithdrawn
    | CommendationsEvent
    | SecretBallotsEvent
)
