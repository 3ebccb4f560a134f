"""Events that nominate units and state who is eligible."""

from typing import ClassVar

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    DerivedEventData,
    EventData,
    LegalBasis,
    Name,
    Reason,
    Role,
    Slug,
    Value,
    Year,
)
from thidua.contracts.remedy import OFFICERS, UNTIL_YEAR_CLOSED, Bilingual, Remedy
from thidua.contracts.rulebook import Rule
from thidua.contracts.topics.conference import Version


class NominationSubmitted(EventData):
    """A member or the chair nominates a unit for a title, or for an office in the year *for_year*."""

    TYPE: ClassVar[str] = "thidua.ballots.nomination-submitted.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.MEMBER, Role.CHAIR, Role.DEPUTY, Role.PRESIDING)
    about: Slug
    nominee: Code
    for_year: Year | None = None
    reason: Reason | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="giới thiệu",
            vi="{who} giới thiệu {nominee} cho “{about}”",
            en="{who} nominated {nominee} for “{about}”",
            remedy=Remedy(
                key=("about", "nominee", "for_year"),
                correctable=True,
                withdrawn_by=(Role.MEMBER, Role.PRESIDING, *OFFICERS),
                until=UNTIL_YEAR_CLOSED,
                effect=Bilingual(
                    "Danh sách của cuộc bỏ phiếu đã mở không thay đổi.",
                    "A ballot that is already opened keeps its nominees.",
                ),
            ),
        )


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


class EligibilityDetermined(DerivedEventData):
    """The eligibility of each unit for each title, derived from the ranking, registrations, pledge and suspensions."""

    TYPE: ClassVar[str] = "thidua.ballots.eligibility-determined.v1"
    version: Version
    ranking: Version
    rows: tuple[Eligibility, ...]

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="xác định điều kiện xét",
            vi="Điều kiện xét của các đơn vị được xác định, lần {version}",
            en="Eligibility was determined, version {version}",
        )


class EligibilityDeterminedV2(EligibilityDetermined):
    """
    The eligibility of each unit for one *title*; each title has its own event, all with the same *version*.

    Version 1 of this event type covered all titles at once. A higher *version* replaces all earlier results.
    """

    TYPE: ClassVar[str] = "thidua.ballots.eligibility-determined.v2"
    SINCE: ClassVar[int] = 2
    title: Slug | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="xác định điều kiện xét",
            vi="Điều kiện xét “{title}” của các đơn vị được xác định, lần {version}",
            en="Eligibility for “{title}” was determined, version {version}",
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="đề nghị danh hiệu cấp Nhà nước",
            vi="{unit} được đề nghị danh hiệu cấp Nhà nước “{title}”",
            en="{unit} was proposed for the State-level title “{title}”",
            remedy=Remedy(
                key=("unit", "title"),
                correctable=True,
                withdrawn_by=(Role.MEMBER, *OFFICERS),
                until=UNTIL_YEAR_CLOSED,
                effect=Bilingual(
                    "Rút lại thì đơn vị được xét các danh hiệu mà đề nghị này loại trừ.",
                    "After a withdrawal, the unit may receive the titles that this one excludes.",
                ),
            ),
        )
