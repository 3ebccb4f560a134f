"""Events that register authorities, units, clusters and memberships."""

from __future__ import annotations

from datetime import date
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from thidua.contracts.base import (
    Code,
    Commitment,
    LegalBasis,
    Name,
    OwnEvent,
    RegistryEvent,
    Role,
    Slug,
    Value,
    Year,
)
from thidua.contracts.organisation import Organisation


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
