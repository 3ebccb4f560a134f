"""Events about the units' reports."""

from __future__ import annotations

from typing import ClassVar, Literal

from pydantic import SerializeAsAny

from thidua.contracts.base import (
    Code,
    EventData,
    Evidence,
    EvidenceV2,
    EvidenceV3,
    Figure,
    Points,
    Reason,
    Role,
    Slug,
    Text,
)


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
