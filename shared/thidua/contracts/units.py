"""Events of the units service: the registry, a cycle's lifecycle and rules, reports, scores and the ranking."""

from __future__ import annotations

from datetime import date, datetime
from typing import Annotated, ClassVar, Literal, TypeVar, cast

from pydantic import Field, SerializeAsAny

from thidua.contracts.base import (
    Code,
    Commitment,
    Count,
    CriterionCode,
    CriterionLabel,
    CriterionNumber,
    CycleSubject,
    EventData,
    Evidence,
    EvidenceV2,
    EvidenceV3,
    Figure,
    Kid,
    LegalBasis,
    Moment,
    Name,
    OwnEvent,
    Points,
    Reason,
    Role,
    Scope,
    Sha256,
    Slug,
    Source,
    Text,
    Value,
    Year,
)
from thidua.contracts.classes import ClassesEvent
from thidua.contracts.organisation import Organisation
from thidua.contracts.recording import RecordingEvent
from thidua.contracts.rulebook import (
    Council,
    CriterionV2,
    CriterionV3,
    DeadlineName,
    Deadlines,
    Requirements,
    Rule,
    ScoringTable,
    ScoringTableV2,
    ScoringTableV3,
    TieRule,
    TieRuleV2,
    TieRuleV3,
    TieStepV2,
    Title,
    TitleV2,
    TitleV3,
    VotingRules,
    WorkingDays,
)
from thidua.contracts.scoring import ScoringEvent
from thidua.contracts.withdrawal import Withdrawal

Algorithm = Literal["ES256", "EdDSA", "RS256", "PS256"]
Spki = Annotated[str, Field(pattern=r"^[A-Za-z0-9_-]{40,1200}$")]
Proof = Annotated[str, Field(pattern=r"^[A-Za-z0-9_-]{60,1200}$")]
ErasureGround = Literal["request", "purpose-fulfilled", "retention-over", "decision", "agreement"]
"""The legal ground for an erasure: a request, purpose fulfilled, retention expired, an authority's decision, or agreement."""
KeyUse = Literal["sign", "prepare"]
"""A key's purpose: signing events, or preparing drafts for another key to sign."""
_TokenDigest = Annotated[str, Field(pattern=r"^[A-Za-z0-9_-]{43}$")]
SignatureState = Literal["trusted", "intact", "revoked", "partial", "changed", "unreadable"]
"""The verification result of a digital signature in a file; :class:`EvidenceStoredV2` explains each value."""
Salary = Annotated[int, Field(ge=1, le=10**10)]


class RegistryEvent(EventData):
    """Base class for registry events, whose subject is the authority's code."""

    SCOPE: ClassVar[Scope] = Scope.REGISTRY


class LogOpened(RegistryEvent):
    """
    The first entry of every log, with the log's identifier (origin), its format and its root key.

    A verifier obtains the root key from an independent source.
    """

    TYPE: ClassVar[str] = "thidua.units.log-opened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    origin: Annotated[str, Field(pattern=r"^[a-z0-9][a-z0-9./-]{2,120}$")]
    format: Literal[1]
    partition: Slug
    sandbox: bool
    root_kid: Kid
    root_alg: Algorithm
    root_spki: Spki


class LogRestored(RegistryEvent):
    """The first entry after a data loss: the position up to which the log was restored, and the reason."""

    TYPE: ClassVar[str] = "thidua.units.log-restored.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    position: Annotated[int, Field(ge=1)]
    reason: Reason


class JudgeActivated(RegistryEvent):
    """Activates a new version of a service's decision rules; earlier entries are still verified with their own version."""

    TYPE: ClassVar[str] = "thidua.units.judge-activated.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    service: Slug
    version: Annotated[int, Field(ge=1)]


class JudgeActivatedV2(JudgeActivated):
    """
    Activates a new version of a service's decision rules.

    If ``at_once`` is true, the version applies from the service's very next log entry. The first software
    release supported only version 1. After an activation without ``at_once``, it kept using that version
    until a later release took over the log.
    """

    TYPE: ClassVar[str] = "thidua.units.judge-activated.v2"
    at_once: bool = False


class ClockAdvanced(RegistryEvent):
    """Advances a sandbox log's clock, which triggers the events that are due by then."""

    TYPE: ClassVar[str] = "thidua.units.clock-advanced.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    to: datetime


class ClockCorrected(RegistryEvent):
    """
    The server's clock was far ahead and has been corrected; the event's ``time`` is the correct time.

    Arrival times can decrease only after this event, and only once per service: back to that time, but never
    before the last arrival that preceded the clock's jump. *reason* explains what happened.
    """

    TYPE: ClassVar[str] = "thidua.units.clock-corrected.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    reason: Reason


class AuthorityEstablished(RegistryEvent):
    """An authority that runs clusters, such as a ministry, is established; only the log's first authority adds others."""

    TYPE: ClassVar[str] = "thidua.units.authority-established.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    authority: Code
    name_vi: Name
    name_en: Name | None = None

    def touches(self, subject: str) -> tuple[str, ...]:
        """Return the new authority's registry, which must record the authority that established it."""
        return () if self.authority == subject else (self.authority,)


class CalendarPublished(RegistryEvent):
    """The public holidays of one year; every other day from Monday to Friday is a working day."""

    TYPE: ClassVar[str] = "thidua.units.calendar-published.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    year: Year
    holidays: tuple[date, ...]
    basis: LegalBasis | None = None


class CalendarPublishedV2(CalendarPublished):
    """
    The public holidays of one year, and the weekend days worked to make up for days off (*làm bù*).

    A bridge day between holidays is listed in ``holidays``. The Saturday or Sunday that makes up for it is
    listed in ``worked`` and may lie in an adjacent year.
    """

    TYPE: ClassVar[str] = "thidua.units.calendar-published.v2"
    SINCE: ClassVar[int] = 2
    worked: tuple[date, ...] = ()


class BaseSalarySet(RegistryEvent):
    """The statutory base salary (*lương cơ sở*) in đồng, valid from a given date."""

    TYPE: ClassVar[str] = "thidua.units.base-salary-set.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    amount: Salary
    valid_from: date
    basis: LegalBasis


class RegulationIssued(RegistryEvent):
    """
    The authority's rules for one year, issued in advance: deadlines, titles, processing time limits and the council.

    ``acting`` selects who acts as chair between election and recognition: the ``elected`` unit or the
    previous year's chair (``outgoing``). Rewards are rounded up to a multiple of ``reward_step``.
    ``suspended`` sets whether a unit under inspection is ``not-considered`` (NĐ 152/2025 Art 4) or
    ``considered`` for titles.
    """

    TYPE: ClassVar[str] = "thidua.units.regulation-issued.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    year: Year
    basis: LegalBasis
    deadlines: Deadlines
    titles: Annotated[tuple[Title, ...], Field(min_length=1)]
    working_days: WorkingDays
    council: Council
    acting: Literal["elected", "outgoing"]
    suspended: Literal["not-considered", "considered"]
    reward_step: Annotated[int, Field(ge=1, le=10**7)]


class RegulationIssuedV2(RegulationIssued):
    """The authority's rules for one year; each title may also state its kind and the authority that confers it."""

    TYPE: ClassVar[str] = "thidua.units.regulation-issued.v2"
    SINCE: ClassVar[int] = 2
    titles: Annotated[tuple[TitleV2, ...], Field(min_length=1)]

    @classmethod
    def from_former(cls, data: EventData) -> EventData:
        """Convert a version 1 regulation, including its titles, to this version."""
        return cls._with_newer(data, "titles", TitleV2)


class RegulationIssuedV3(RegulationIssuedV2):
    """
    The authority's rules for one year, for all its clusters or for a group of them.

    ``late`` selects whether a submission after its deadline is refused or recorded and marked as late. A
    regulation that lists ``clusters`` applies to them instead of the general one, and ``group`` is the name
    under which it is amended or withdrawn. Each title may state who can hold it and whether the council votes.
    """

    TYPE: ClassVar[str] = "thidua.units.regulation-issued.v3"
    SINCE: ClassVar[int] = 3
    titles: Annotated[tuple[TitleV3, ...], Field(min_length=1)]
    late: Literal["refuse", "record"] = "refuse"
    group: Slug | None = None
    clusters: tuple[Code, ...] = ()

    @classmethod
    def from_former(cls, data: EventData) -> EventData:
        """Convert an earlier regulation, including its titles, to this version."""
        return cls._with_newer(data, "titles", TitleV3)


class RequiredPaper(Value):
    """A document that dossiers must contain for *titles* (all titles if empty); dossiers refer to it by *kind*."""

    kind: Slug
    name_vi: Name
    titles: tuple[Slug, ...] = ()


class DossierRequirementsSet(RegistryEvent):
    """
    The documents that the authority requires in one year's dossiers; a later list replaces an earlier one.

    The law lists the documents for each title (Luật 06/2022/QH15 Điều 84); each authority specifies the forms
    and copies.
    """

    TYPE: ClassVar[str] = "thidua.units.dossier-requirements-set.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    year: Year
    basis: LegalBasis
    papers: Annotated[tuple[RequiredPaper, ...], Field(min_length=1)]


class UnitRegistered(RegistryEvent):
    """A unit (department) is added to the registry; its name may be reused later, but never its unit code."""

    TYPE: ClassVar[str] = "thidua.units.unit-registered.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    name_vi: Name
    short_vi: Name
    name_en: Name | None = None
    kind: Literal["culture-sports-tourism", "culture-sports", "tourism", "other"]
    province: Code
    valid_from: date
    basis: LegalBasis


class UnitRenamed(RegistryEvent):
    """A unit is renamed from a given date and keeps its identity."""

    TYPE: ClassVar[str] = "thidua.units.unit-renamed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    name_vi: Name
    short_vi: Name
    name_en: Name | None = None
    valid_from: date
    basis: LegalBasis


class UnitRegisteredV2(UnitRegistered):
    """A unit of any kind is added to the registry; *kind_vi* is the kind as free text, such as *Trường tiểu học*."""

    TYPE: ClassVar[str] = "thidua.units.unit-registered.v2"
    SINCE: ClassVar[int] = 2
    kind_vi: Name | None = None


class UnitRenamedV2(UnitRenamed):
    """A unit is renamed from a given date, and may change its kind; it keeps its identity."""

    TYPE: ClassVar[str] = "thidua.units.unit-renamed.v2"
    SINCE: ClassVar[int] = 2
    kind_vi: Name | None = None


class LetterheadSet(RegistryEvent):
    """
    The letterhead of a unit's documents (Nghị định 30/2020/NĐ-CP, Phụ lục I), set by the unit or the authority.

    *parent* is the unit's parent body, *place* the place of issue, and *symbol* the abbreviation used in
    document numbers (``SVHTTDL``). A later event replaces an earlier one.
    """

    TYPE: ClassVar[str] = "thidua.units.letterhead-set.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.OWNER)
    unit: Code
    parent: Name
    place: Name
    symbol: Name | None = None


class UnitMerged(RegistryEvent):
    """Units are merged into another, already registered unit; they and their memberships end on that date."""

    TYPE: ClassVar[str] = "thidua.units.unit-merged.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    units: Annotated[tuple[Code, ...], Field(min_length=1)]
    into: Code
    on: date
    basis: LegalBasis


class UnitSplit(RegistryEvent):
    """A unit is split into other, already registered units; it ends on that date unless the field *continues* is true."""

    TYPE: ClassVar[str] = "thidua.units.unit-split.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    into: Annotated[tuple[Code, ...], Field(min_length=1)]
    continues: bool
    on: date
    basis: LegalBasis


class UnitDissolved(RegistryEvent):
    """A unit is dissolved; the unit in the field *receiving*, if any, takes over its tasks and its history."""

    TYPE: ClassVar[str] = "thidua.units.unit-dissolved.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    receiving: Code | None = None
    on: date
    basis: LegalBasis


class KeyRegistered(RegistryEvent):
    """A public key of a unit, an authority or a service, with the new key's proof of possession."""

    TYPE: ClassVar[str] = "thidua.units.key-registered.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    kid: Kid
    owner: Source
    alg: Algorithm
    spki: Spki
    proof: Proof


class KeyRegisteredV2(KeyRegistered):
    """
    A public key of a unit, an authority or a service, with proof of possession; use one key per person or system.

    The authority can register a key for any owner, such as a unit's first key. An owner that has a key can
    register further keys, with ids that start with its code (``LCA/van-thu``), so that a lost key can be
    revoked with another. A ``prepare`` key uploads files and submits drafts; the only event that it can sign
    is its own rotation.
    """

    TYPE: ClassVar[str] = "thidua.units.key-registered.v2"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.OWNER)
    use: KeyUse = "sign"


class KeyHead(Value):
    """The sequence number and hash of the last event that a key has signed for one service."""

    service: Slug
    seq: Annotated[int, Field(ge=0)]
    hash: Annotated[str, Field(pattern=r"^[A-Za-z0-9_-]{43}$")]


class KeyRotated(RegistryEvent):
    """The owner replaces a key; the old key signs the event, and the new key provides the proof of possession."""

    TYPE: ClassVar[str] = "thidua.units.key-rotated.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.OWNER,)
    kid: Kid
    new_kid: Kid
    alg: Algorithm
    spki: Spki
    proof: Proof
    heads: tuple[KeyHead, ...] = ()


class KeyRevoked(RegistryEvent):
    """
    A signing key is revoked.

    The entries that it signed from the date *suspect_from* are flagged for review, but none is removed.
    """

    TYPE: ClassVar[str] = "thidua.units.key-revoked.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.OWNER)
    kid: Kid
    reason: Reason
    suspect_from: date | None = None
    heads: tuple[KeyHead, ...] = ()


class InvitationIssued(RegistryEvent):
    """
    An invitation to register one key for *owner*: the public half of a one-time key, with proof of possession.

    The private half travels in a link and can sign only ``invitation-accepted``. It expires *days* after this
    event arrives, or when the key that signed this event is revoked. *use* is the purpose of the key to be
    registered. The authority invites any of its units; an owner invites its own staff.
    """

    TYPE: ClassVar[str] = "thidua.units.invitation-issued.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.OWNER)
    kid: Kid
    owner: Source
    alg: Algorithm
    spki: Spki
    proof: Proof
    use: KeyUse = "sign"
    days: Annotated[int, Field(ge=1, le=7)] = 7


class InvitationAccepted(RegistryEvent):
    """
    The invitee's own key, with proof of possession; the one-time key *invitation* signs this event and is used up.

    An owner's first key takes effect at once. If the owner already has a key, *pending* must be true: the new
    key then takes effect only when the inviter has compared its check code and published ``key-registered``.
    """

    TYPE: ClassVar[str] = "thidua.units.invitation-accepted.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.OWNER,)
    invitation: Kid
    kid: Kid
    alg: Algorithm
    spki: Spki
    proof: Proof
    use: KeyUse = "sign"
    pending: bool = False


class InvitationRevoked(RegistryEvent):
    """An unused invitation is revoked, or the key that awaits confirmation under it is declined."""

    TYPE: ClassVar[str] = "thidua.units.invitation-revoked.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.OWNER)
    invitation: Kid


class ReadTokenIssued(RegistryEvent):
    """
    An auditor or a program may read a members-only installation, until the end of *valid_to* if that is given.

    *digest* is the base64url SHA-256 digest of a secret token, which is handed over outside the log. A read
    token can neither publish nor open evidence files. One with the purpose ``calendar`` reads only the units'
    calendars.
    """

    TYPE: ClassVar[str] = "thidua.units.read-token-issued.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    digest: _TokenDigest
    name: Name
    purpose: Literal["auditor", "program", "calendar"]
    valid_to: date | None = None


class ReadTokenRevoked(RegistryEvent):
    """A read token is revoked for good."""

    TYPE: ClassVar[str] = "thidua.units.read-token-revoked.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    digest: _TokenDigest


class DelegateAppointed(RegistryEvent):
    """A unit appoints its representative, identified by role and a hash commitment to the name."""

    TYPE: ClassVar[str] = "thidua.units.delegate-appointed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.OWNER,)
    unit: Code
    delegate: Slug
    role_vi: Name
    commitment: Commitment
    valid_from: date
    valid_to: date | None = None


class PersonalDataErased(RegistryEvent):
    """
    The personal data behind a hash commitment of *unit* is erased; the commitment stays but can no longer be opened.

    *cycle* is the cycle that contains the commitment, as for a member of a counting board; omit it for a
    delegate, who is stored in the registry. *ground* is the legal ground (Luật 91/2025/QH15 Điều 14). It is a
    fixed value because free text could name a person.
    """

    TYPE: ClassVar[str] = "thidua.units.personal-data-erased.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.OWNER)
    unit: Code
    commitment: Commitment
    cycle: CycleSubject | None = None
    ground: ErasureGround
    basis: LegalBasis


class TextWithheld(RegistryEvent):
    """
    The free text of the entry at *position* is no longer shown, exported, searched or delivered.

    It applies only to an entry under the same authority. Scores, votes, dates and the names of units
    and clusters stay visible, and the signed entry stays in the archive.
    """

    TYPE: ClassVar[str] = "thidua.units.text-withheld.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    position: Annotated[int, Field(ge=1, le=2**53)]
    reason: Reason


class FileTakenDown(RegistryEvent):
    """
    The evidence store deletes a file from all of this authority's cycles and does not accept it again.

    The store confirms each deletion with ``evidence-deleted``. Events that cite the file stay in force.
    """

    TYPE: ClassVar[str] = "thidua.units.file-taken-down.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    file: Sha256
    reason: Reason


class AccessGranted(RegistryEvent):
    """
    A unit's system may publish directly to Redis, on the unit's own stream ``in:<unit>``.

    The operator enables the access with ``thidua access grant``; the door (ingestion gateway) reads the
    stream from this entry on.
    """

    TYPE: ClassVar[str] = "thidua.units.access-granted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    basis: LegalBasis


class AccessRevoked(RegistryEvent):
    """A unit's direct Redis stream is no longer read; the unit can still publish through the door (ingestion gateway)."""

    TYPE: ClassVar[str] = "thidua.units.access-revoked.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    reason: Reason


class ClusterFormed(RegistryEvent):
    """An emulation cluster (*cụm thi đua*) is formed; it is identified by authority, code and year, not by its members."""

    TYPE: ClassVar[str] = "thidua.units.cluster-formed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    cluster: Code
    name_vi: Name
    name_en: Name | None = None
    valid_from: date
    basis: LegalBasis


class ClusterOrganised(RegistryEvent):
    """
    A cluster's organisational settings, valid from the cycle of *year* until they are set for a later year.

    A later event for the same year replaces this one.
    """

    TYPE: ClassVar[str] = "thidua.units.cluster-organised.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    cluster: Code
    year: Year
    basis: LegalBasis
    organisation: Organisation


class AwardImported(RegistryEvent):
    """
    An award that a unit received for a year that this log does not cover, entered from the authority's records.

    It is the authority's statement, is always shown as imported, and changes no ranking, quota or reward.
    *reference* distinguishes the awards of one unit and year. *authority_vi* is the body that conferred the
    award, and *basis* names the source of the list.
    """

    TYPE: ClassVar[str] = "thidua.units.award-imported.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    year: Year
    reference: Slug
    title_vi: Name
    decision: LegalBasis | None = None
    decided_on: date | None = None
    authority_vi: Name | None = None
    basis: LegalBasis


class UnitShared(RegistryEvent):
    """
    A unit, or its own authority, consents to the unit joining the clusters of a second *authority*.

    The subject is the unit's own authority, which alone keeps its keys, names and status. Withdrawing the
    consent ends the unit's memberships under the second authority on that day.
    """

    TYPE: ClassVar[str] = "thidua.units.unit-shared.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.OWNER)
    unit: Code
    authority: Code
    basis: LegalBasis


class DatedName(Value):
    """A unit's full, short and English names, valid from a given date."""

    name_vi: Name
    short_vi: Name
    name_en: Name | None = None
    valid_from: date


class UnitReferenced(RegistryEvent, OwnEvent):
    """
    A second authority's registry receives the current details of a unit of another *authority*.

    The service derives it from ``unit-shared``, and again whenever the unit's own authority changes the unit.
    *ended* is the first day on which the unit no longer exists. *names* holds the latest twelve names.
    """

    TYPE: ClassVar[str] = "thidua.units.unit-referenced.v1"
    SINCE: ClassVar[int] = 3
    unit: Code
    authority: Code
    kind: Slug
    province: Code
    valid_from: date
    names: Annotated[tuple[DatedName, ...], Field(min_length=1, max_length=12)]
    ended: date | None = None
    into: tuple[Code, ...] = ()
    predecessors: tuple[Code, ...] = ()


class UnitReferenceEnded(RegistryEvent, OwnEvent):
    """The consent for another authority's unit was withdrawn, so none of its memberships here lasts beyond *last_day*."""

    TYPE: ClassVar[str] = "thidua.units.unit-reference-ended.v1"
    SINCE: ClassVar[int] = 3
    unit: Code
    last_day: date


class MembershipStarted(RegistryEvent):
    """A unit becomes a member of a cluster from a given date."""

    TYPE: ClassVar[str] = "thidua.units.membership-started.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    cluster: Code
    unit: Code
    valid_from: date
    basis: LegalBasis


class MembershipEnded(RegistryEvent):
    """A unit leaves a cluster; *last_day* is its last day as a member."""

    TYPE: ClassVar[str] = "thidua.units.membership-ended.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    cluster: Code
    unit: Code
    last_day: date
    basis: LegalBasis


class RegistryEventWithdrawn(Withdrawal, RegistryEvent):
    """
    A registry event that should not have been published, such as a wrong membership, is withdrawn.

    *event* is the short name of its type, and *item* gives the fields that identify it. The original stays in
    the log.
    """

    TYPE: ClassVar[str] = "thidua.units.registry-event-withdrawn.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY, Role.OWNER)


class CycleOpened(EventData):
    """A cycle (one year of a cluster) is opened for events; this may happen in the previous year."""

    TYPE: ClassVar[str] = "thidua.units.cycle-opened.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    basis: LegalBasis | None = None


class CycleClosed(EventData):
    """A cycle (one year of a cluster) is closed; only corrections of awards and officers may follow."""

    TYPE: ClassVar[str] = "thidua.units.cycle-closed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    reason: Reason | None = None


class RulebookAdopted(EventData):
    """
    The cluster's rules and scoring table for the year, adopted by the members.

    A later version replaces an earlier one until a score sheet is submitted. A ballot that is already open
    keeps the version under which it was opened.
    """

    TYPE: ClassVar[str] = "thidua.units.rulebook-adopted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    version: Annotated[int, Field(ge=1)]
    adopted_on: date
    basis: LegalBasis
    scoring: ScoringTable
    ties: tuple[TieRule, ...]
    voting: VotingRules
    requirements: Requirements


class RulebookAdoptedV2(RulebookAdopted):
    """
    The cluster's rules and scoring table for the year; criterion codes may look like ``2.1a``.

    *by_hands* lists the questions on which a conference may vote by a show of hands.
    """

    TYPE: ClassVar[str] = "thidua.units.rulebook-adopted.v2"
    SINCE: ClassVar[int] = 2
    scoring: SerializeAsAny[ScoringTableV2]
    ties: tuple[SerializeAsAny[TieRuleV2], ...]
    by_hands: tuple[Slug, ...] = ()


class DeadlineExtended(EventData):
    """
    The authority extends one deadline of the regulation for this cycle only; *last_day* is still on time.

    A later extension replaces an earlier one. Naming the regulation's own last day cancels the extension.
    """

    TYPE: ClassVar[str] = "thidua.units.deadline-extended.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    deadline: DeadlineName
    last_day: date
    reason: Reason
    basis: LegalBasis | None = None


class RulebookAdoptedV3(RulebookAdoptedV2):
    """
    The cluster's rules and scoring table for the year, with the further options of a version 3 table.

    After the first score sheet, a later version must keep the scoring table; only a correction changes it.
    """

    TYPE: ClassVar[str] = "thidua.units.rulebook-adopted.v3"
    SINCE: ClassVar[int] = 3
    scoring: SerializeAsAny[ScoringTableV3]
    ties: tuple[SerializeAsAny[TieRuleV3], ...]

    @classmethod
    def from_former(cls, data: EventData) -> EventData:
        """Convert an earlier rulebook, including its scoring table, to this version."""
        scoring = _convert_scoring_table(dict(data)["scoring"], ScoringTableV3, CriterionV3)
        return super().from_former(data).model_copy(update={"scoring": scoring})

    def to_former(self, kind: type[EventData]) -> EventData:
        """Convert this rulebook, including its scoring table, to the earlier version *kind*."""
        values = {name: getattr(self, name) for name in kind.model_fields}
        scoring = _convert_scoring_table(self.scoring, ScoringTableV2, CriterionV2)
        ties = tuple(_convert_model_version(rule, TieRuleV2) for rule in self.ties)
        return kind.model_validate({**values, "scoring": scoring, "ties": ties})


_V = TypeVar("_V", bound=Value)


def _convert_model_version(value: Value, kind: type[_V]) -> _V:
    """Convert the model *value* to another version of its class, without validation; missing fields get their defaults."""
    shared = {
        name: getattr(value, name) for name in kind.model_fields if name in type(value).model_fields
    }
    return cast("_V", kind.model_construct(value.model_fields_set & shared.keys(), **shared))


def _convert_scoring_table(table: ScoringTable, kind: type[_V], line_kind: type[Value]) -> _V:
    criteria = tuple(_convert_model_version(criterion, line_kind) for criterion in table.criteria)
    return _convert_model_version(table, kind).model_copy(update={"criteria": criteria})


class ExceptionGranted(EventData):
    """The authority exempts one unit from one eligibility rule and gives the reason."""

    TYPE: ClassVar[str] = "thidua.units.exception-granted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    rule: Rule
    reason: Reason
    basis: LegalBasis | None = None


class UnitSuspended(EventData):
    """A unit is suspended, for example during an inspection: its consideration is deferred (*chưa xét*), not rejected."""

    TYPE: ClassVar[str] = "thidua.units.unit-suspended.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    reason: Reason
    basis: LegalBasis


class SuspensionLifted(EventData):
    """A unit's suspension is lifted, so it may be considered for titles again."""

    TYPE: ClassVar[str] = "thidua.units.suspension-lifted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    reason: Reason
    basis: LegalBasis


class Aim(Value):
    """
    An award title that a unit competes for.

    The field *who* is the intended recipient: the unit, one of its divisions or an individual.
    """

    title: Slug
    who: Literal["unit", "division", "individual"] = "unit"
    number: Annotated[int, Field(ge=1, le=10_000)] = 1


class ParticipationRegistered(EventData):
    """A unit registers for the year's emulation, which is a precondition for any title (TT 07/2019 Art 3(1)b)."""

    TYPE: ClassVar[str] = "thidua.units.participation-registered.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    aims: Annotated[tuple[Aim, ...], Field(min_length=1)]
    goals: tuple[Text, ...] = ()
    women_percent: Points | None = None


class ReportSubmitted(EventData):
    """A unit's half-year or yearly report; a later one of the same kind replaces it until scores are cross-checked."""

    TYPE: ClassVar[str] = "thidua.units.report-submitted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    kind: Literal["half-year", "yearly"]
    summary: Text | None = None
    figures: dict[Slug, Points] = {}
    evidence: tuple[Evidence, ...] = ()


class ReportSubmittedV2(ReportSubmitted):
    """A unit's half-year or yearly report; ``figures`` maps names to numbers of up to 15 digits."""

    TYPE: ClassVar[str] = "thidua.units.report-submitted.v2"
    SINCE: ClassVar[int] = 2
    figures: dict[Slug, Figure] = {}
    evidence: tuple[SerializeAsAny[EvidenceV2], ...] = ()


class ReportSubmittedV3(ReportSubmittedV2):
    """A unit's half-year or yearly report; an evidence file's criterion code may contain the Vietnamese letter *đ*."""

    TYPE: ClassVar[str] = "thidua.units.report-submitted.v3"
    SINCE: ClassVar[int] = 3
    evidence: tuple[SerializeAsAny[EvidenceV3], ...] = ()


class ReportWithdrawn(EventData):
    """A unit withdraws its latest report before the cross-check; the report that it replaced, if any, is current again."""

    TYPE: ClassVar[str] = "thidua.units.report-withdrawn.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    kind: Literal["half-year", "yearly"]
    reason: Reason


class PeriodReported(EventData):
    """A unit's report on a reporting period of its cluster, such as a quarter; a later report replaces it."""

    TYPE: ClassVar[str] = "thidua.units.period-reported.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    period: Slug
    summary: Text | None = None
    figures: dict[Slug, Figure] = {}
    evidence: tuple[EvidenceV2, ...] = ()


class PeriodReportedV2(PeriodReported):
    """A unit's report on a period such as a quarter; an evidence file's criterion code may contain the Vietnamese letter *đ*."""

    TYPE: ClassVar[str] = "thidua.units.period-reported.v2"
    SINCE: ClassVar[int] = 3
    evidence: tuple[SerializeAsAny[EvidenceV3], ...] = ()


class EvidenceStored(EventData):
    """
    The evidence store holds a file for *unit* (a member or the authority); a file counts as present only after this event.

    Only the store publishes it, with the key of the door (ingestion gateway), once the file is complete and
    has passed its checks. ``name`` gives only the file type; the original file name is kept outside the log,
    where it can be erased.
    """

    TYPE: ClassVar[str] = "thidua.units.evidence-stored.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.SERVICE,)
    unit: Code
    evidence: Evidence


class EvidenceStoredV2(EvidenceStored):
    """
    The evidence store holds a file for *unit*; *signatures* gives the status of each digital signature in the file.

    ``intact``: unchanged since signing. ``trusted``: intact, and the operator trusts the certificate's
    issuer. ``revoked``: intact, but one of the operator's revocation lists contains the certificate.
    ``partial``: content added later is not signed. ``changed``: modified since signing. ``unreadable``: the
    signature cannot be read. Signers' names stay in the file. If *signatures* is absent, the file was not
    checked.
    """

    TYPE: ClassVar[str] = "thidua.units.evidence-stored.v2"
    SINCE: ClassVar[int] = 2
    evidence: SerializeAsAny[EvidenceV2]
    signatures: tuple[SignatureState, ...] | None = None


class SignatureCheck(Value):
    """
    The three separate results of validating one digital signature in a file.

    *validity*: whether the signature matches the bytes that it covers. *trust*: whether the certificate leads
    to an issuer that the operator trusts. *changes*: what was added after signing: nothing, further
    signatures or seals, values in form fields, or other content; ``unchecked`` if that was not determined.
    """

    validity: Literal["valid", "invalid", "unsupported", "unreadable"]
    trust: Literal["trusted", "unverified", "revoked"] = "unverified"
    changes: Literal["none", "signatures", "form", "content", "unchecked"] = "unchecked"

    @property
    def state(self) -> SignatureState:
        """The results summarised as in ``evidence-stored``; unchecked additions count as ``partial``."""
        if self.validity != "valid":
            return "changed" if self.validity == "invalid" else "unreadable"
        if self.trust == "revoked":
            return "revoked"
        if self.changes in {"content", "unchecked"}:
            return "partial"
        return "trusted" if self.trust == "trusted" else "intact"

    @property
    def finding_codes(self) -> tuple[str, ...]:
        """The codes of the labels that describe the results to a reader."""
        if self.validity != "valid":
            return ("changed" if self.validity == "invalid" else self.validity,)
        trust = "intact" if self.trust == "unverified" else self.trust
        if self.changes == "none":
            return (trust,)
        return trust, "partial" if self.changes == "content" else f"later-{self.changes}"


class EvidenceChecked(EventData):
    """
    The evidence store has validated the digital signatures in a file that it holds for *unit*.

    The result replaces earlier ones, including the summary in ``evidence-stored``. It changes no decision, so
    it is also accepted in a closed year.
    """

    TYPE: ClassVar[str] = "thidua.units.evidence-checked.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.SERVICE,)
    unit: Code
    sha256: Sha256
    signatures: tuple[SignatureCheck, ...]


class EvidenceDeleted(EventData):
    """
    The evidence store no longer holds a file for *unit* in this cycle: the tombstone of ``evidence-stored``.

    The owner deleted the file before citing it, or the authority took it down. *uploaded* is the time of the
    deleted upload, which distinguishes it from a later upload of the same content.
    """

    TYPE: ClassVar[str] = "thidua.units.evidence-deleted.v1"
    SINCE: ClassVar[int] = 3
    ROLES: ClassVar[tuple[Role, ...]] = (Role.SERVICE,)
    unit: Code
    sha256: Sha256
    uploaded: Moment


class Mark(Value):
    """
    A unit's self-assessed score on one criterion.

    If the points depend on the range in which a measured value lies, the field *value* holds that value.
    """

    criterion: CriterionCode
    points: Points
    value: Points | None = None
    note: Text | None = None
    evidence: tuple[Sha256, ...] = ()


class ScoreSheetSubmitted(EventData):
    """A unit's self-score on every criterion of the table."""

    TYPE: ClassVar[str] = "thidua.units.score-sheet-submitted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    rulebook: Annotated[int, Field(ge=1)]
    marks: Annotated[tuple[Mark, ...], Field(min_length=1)]


class MarkV2(Mark):
    """A unit's self-assessed score on one criterion; the criterion code may look like ``2.1a``."""

    criterion: CriterionNumber


class ScoreSheetSubmittedV2(ScoreSheetSubmitted):
    """A unit's self-assessed score on every criterion; criterion codes may look like ``2.1a``."""

    TYPE: ClassVar[str] = "thidua.units.score-sheet-submitted.v2"
    SINCE: ClassVar[int] = 2
    marks: Annotated[tuple[SerializeAsAny[MarkV2], ...], Field(min_length=1)]


class MarkV3(MarkV2):
    """
    A unit's self-assessed score on one criterion.

    If the points are calculated from a measured value, by ranges or against a target, the field *value* holds
    that value.
    """

    criterion: CriterionLabel
    value: Figure | None = None


class ScoreSheetSubmittedV3(ScoreSheetSubmittedV2):
    """
    A unit's self-assessed score on every criterion that applies to it.

    Criterion codes may contain the Vietnamese letter *đ*.
    """

    TYPE: ClassVar[str] = "thidua.units.score-sheet-submitted.v3"
    SINCE: ClassVar[int] = 3
    marks: Annotated[tuple[SerializeAsAny[MarkV3], ...], Field(min_length=1)]


class Team(Value):
    """A cross-check team: its lead, its member units and the other units whose scores it verifies."""

    team: Slug
    lead: Code
    members: Annotated[tuple[Code, ...], Field(min_length=1)]
    checks: Annotated[tuple[Code, ...], Field(min_length=1)]


class CrossCheckPlanned(EventData):
    """The cross-check plan: which team verifies which units, where and when; no unit checks itself."""

    TYPE: ClassVar[str] = "thidua.units.cross-check-planned.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    teams: Annotated[tuple[Team, ...], Field(min_length=1)]
    starts: date
    ends: date
    place: Name | None = None


class Finding(Value):
    """Verified points on one criterion; a reason is required if they differ from the self-score."""

    criterion: CriterionCode
    points: Points
    value: Points | None = None
    reason: Reason | None = None


class CrossCheckRecorded(EventData):
    """
    A team's verified points for one unit, published by a member of that team.

    Criteria that are not listed keep the self-score.
    """

    TYPE: ClassVar[str] = "thidua.units.cross-check-recorded.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.TEAM,)
    unit: Code
    team: Slug
    findings: tuple[Finding, ...]


class FindingV2(Finding):
    """The points that a checking team verified for one criterion; the criterion code may look like ``2.1a``."""

    criterion: CriterionNumber


class CrossCheckRecordedV2(CrossCheckRecorded):
    """The points that a checking team verified for one unit; criterion codes may look like ``2.1a``."""

    TYPE: ClassVar[str] = "thidua.units.cross-check-recorded.v2"
    SINCE: ClassVar[int] = 2
    findings: tuple[SerializeAsAny[FindingV2], ...]


class FindingV3(FindingV2):
    """
    The points that a checking team verified for one criterion.

    The criterion code may contain the Vietnamese letter *đ*, and the measured *value* has up to 15 digits.
    """

    criterion: CriterionLabel
    value: Figure | None = None


class CrossCheckRecordedV3(CrossCheckRecordedV2):
    """The points that a checking team verified for one unit; criterion codes may contain the Vietnamese letter *đ*."""

    TYPE: ClassVar[str] = "thidua.units.cross-check-recorded.v3"
    SINCE: ClassVar[int] = 3
    findings: tuple[SerializeAsAny[FindingV3], ...]


class PointsAdjusted(EventData):
    """The cluster's secretariat gives a unit bonus or penalty points, with the reason."""

    TYPE: ClassVar[str] = "thidua.units.points-adjusted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    unit: Code
    adjustment: Slug
    kind: Literal["bonus", "minus"]
    points: Points
    reason: Reason
    evidence: tuple[Sha256, ...] = ()


class ScoreProtested(EventData):
    """A unit protests against its verified points on one criterion."""

    TYPE: ClassVar[str] = "thidua.units.score-protested.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER,)
    unit: Code
    protest: Slug
    criterion: CriterionCode
    claimed: Points
    reason: Reason


class ScoreProtestedV2(ScoreProtested):
    """A unit protests against its verified points on one criterion; the criterion code may look like ``2.1a``."""

    TYPE: ClassVar[str] = "thidua.units.score-protested.v2"
    SINCE: ClassVar[int] = 2
    criterion: CriterionNumber


class ScoreProtestedV3(ScoreProtestedV2):
    """A unit protests against its verified points on one criterion; *evidence* lists supporting files."""

    TYPE: ClassVar[str] = "thidua.units.score-protested.v3"
    SINCE: ClassVar[int] = 3
    criterion: CriterionLabel
    evidence: tuple[Sha256, ...] = ()


class ProtestResolved(EventData):
    """The decision on a protest; an upheld protest sets the criterion's *points*."""

    TYPE: ClassVar[str] = "thidua.units.protest-resolved.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    unit: Code
    protest: Slug
    outcome: Literal["upheld", "rejected"]
    points: Points | None = None
    reason: Reason


class ScoringClosed(EventData):
    """The cluster's secretariat closes scoring, and the service computes the ranking from the recorded scores."""

    TYPE: ClassVar[str] = "thidua.units.scoring-closed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    note: Text | None = None


class Standing(Value):
    """
    One unit's row in the ranking: total = base + bonus - minus.

    ``rank`` applies every tie-break rule, so units share a rank only if no rule separates them. ``tie`` names
    the rule that separated the unit from the previous one.
    """

    unit: Code
    self_score: Points
    base: Points
    bonus: Points
    minus: Points
    total: Points
    rank: Annotated[int, Field(ge=1)]
    groups: dict[CriterionCode, Points]
    tie: (
        Literal["base", "group", "minus", "women-share", "report-date", "conference", "equal"]
        | None
    ) = None


class RankingConsolidated(OwnEvent):
    """The ranking, computed by the units service; each score correction produces a new version."""

    TYPE: ClassVar[str] = "thidua.units.ranking-consolidated.v1"
    version: Annotated[int, Field(ge=1)]
    rulebook: Annotated[int, Field(ge=1)]
    rows: tuple[Standing, ...]
    left_out: tuple[Code, ...] = ()


class StandingV2(Standing):
    """One unit's row in the ranking; the criterion code of each group of criteria may look like ``2.1a``."""

    groups: dict[CriterionNumber, Points]
    tie: TieStepV2 | Literal["equal"] | None = None  # type: ignore[assignment]  # a later version knows more steps


class RankingConsolidatedV2(RankingConsolidated):
    """The ranking, computed by the units service; the criterion code of each group of criteria may look like ``2.1a``."""

    TYPE: ClassVar[str] = "thidua.units.ranking-consolidated.v2"
    SINCE: ClassVar[int] = 2
    rows: tuple[SerializeAsAny[StandingV2], ...]


class ScoreCorrected(EventData):
    """A unit's verified points on one criterion are corrected after the ranking, with a reason and a reference."""

    TYPE: ClassVar[str] = "thidua.units.score-corrected.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    unit: Code
    criterion: CriterionCode
    points: Points
    reason: Reason
    reference: LegalBasis


class ScoreCorrectedV2(ScoreCorrected):
    """A unit's verified points on one criterion are corrected after the ranking; the criterion code may look like ``2.1a``."""

    TYPE: ClassVar[str] = "thidua.units.score-corrected.v2"
    SINCE: ClassVar[int] = 2
    criterion: CriterionNumber


class ScoreCorrectedV3(ScoreCorrectedV2):
    """A unit's verified points on one criterion are corrected after the authority has reopened scoring."""

    TYPE: ClassVar[str] = "thidua.units.score-corrected.v3"
    SINCE: ClassVar[int] = 3
    criterion: CriterionLabel


class MidYearReviewHeld(EventData):
    """The half-year review conference was held."""

    TYPE: ClassVar[str] = "thidua.units.mid-year-review-held.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.CHAIR, Role.DEPUTY)
    held_on: date
    place: Name
    present: Annotated[tuple[Code, ...], Field(min_length=1)]
    reports: Count
    document: Sha256 | None = None


class PaperAttached(EventData):
    """
    A signed document (a scan or a signed PDF) is attached, by its hash, to the event from which it was generated.

    *event* is the hash of a registration, report, score sheet, cross-check or ranking. That event's publisher
    attaches the file; for a ranking, which the service computes, the chair or deputy does. A further file is
    added and does not replace the earlier one. Pledges, minutes and dossiers reference their documents in
    their own events.
    """

    TYPE: ClassVar[str] = "thidua.units.paper-attached.v1"
    SINCE: ClassVar[int] = 2
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER, Role.CHAIR, Role.DEPUTY)
    event: Annotated[str, Field(pattern=r"^[A-Za-z0-9_-]{43}$")]
    document: Sha256


class CycleEventWithdrawn(Withdrawal):
    """
    An event of the cycle that should not have been published is withdrawn, with the reason.

    The authority reopens scoring by withdrawing ``scoring-closed``, and the year by withdrawing
    ``cycle-closed``.
    """

    TYPE: ClassVar[str] = "thidua.units.cycle-event-withdrawn.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (
        Role.MEMBER,
        Role.TEAM,
        Role.CHAIR,
        Role.DEPUTY,
        Role.AUTHORITY,
    )


UnitsRegistryEvent = (
    LogOpened
    | LogRestored
    | JudgeActivatedV2
    | ClockAdvanced
    | ClockCorrected
    | AuthorityEstablished
    | CalendarPublishedV2
    | BaseSalarySet
    | RegulationIssuedV3
    | DossierRequirementsSet
    | UnitRegisteredV2
    | UnitRenamedV2
    | LetterheadSet
    | UnitMerged
    | UnitSplit
    | UnitDissolved
    | KeyRegisteredV2
    | KeyRotated
    | KeyRevoked
    | InvitationIssued
    | InvitationAccepted
    | InvitationRevoked
    | ReadTokenIssued
    | ReadTokenRevoked
    | DelegateAppointed
    | PersonalDataErased
    | TextWithheld
    | FileTakenDown
    | AccessGranted
    | AccessRevoked
    | ClusterFormed
    | ClusterOrganised
    | AwardImported
    | UnitShared
    | UnitReferenced
    | UnitReferenceEnded
    | MembershipStarted
    | MembershipEnded
    | RegistryEventWithdrawn
)
UnitsCycleEvent = (
    CycleOpened
    | CycleClosed
    | RulebookAdoptedV3
    | DeadlineExtended
    | ExceptionGranted
    | UnitSuspended
    | SuspensionLifted
    | ParticipationRegistered
    | ReportSubmittedV3
    | ReportWithdrawn
    | PeriodReportedV2
    | EvidenceStoredV2
    | EvidenceChecked
    | EvidenceDeleted
    | ScoreSheetSubmittedV3
    | CrossCheckPlanned
    | CrossCheckRecordedV3
    | PointsAdjusted
    | ScoreProtestedV3
    | ProtestResolved
    | ScoringClosed
    | RankingConsolidatedV2
    | ScoreCorrectedV3
    | MidYearReviewHeld
    | PaperAttached
    | ClassesEvent
    | ScoringEvent
    | RecordingEvent
    | CycleEventWithdrawn
)
UnitsEvent = UnitsRegistryEvent | UnitsCycleEvent
