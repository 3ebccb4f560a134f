"""Events about a cluster's chair and deputy."""

from datetime import date
from typing import ClassVar, Final, Literal

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    Count,
    DerivedEventData,
    EventData,
    EventHash,
    LegalBasis,
    Reason,
    Role,
    Slug,
    Year,
    next_year,
)
from thidua.contracts.remedy import AUTHORITY, Bilingual, Remedy
from thidua.words.field_words import FieldWords

Office = Literal["chair", "deputy"]
_UNTIL_REFILLED: Final = Bilingual(
    "Đính chính bất cứ lúc nào; rút lại khi chưa có đơn vị thay thế và đơn vị đó không giữ chức danh còn lại.",
    "Correct it at any time; withdraw it while the office has not been filled again and the unit does not hold the other office.",
)


class OfficerCarriedOver(EventData):
    """
    The authority names an officer for this year while the office is vacant.

    The unit was elected before the log began, or is appointed to a seat that its holder has vacated.
    *elected_on* is the date of that election or decision.
    """

    TYPE: ClassVar[str] = "thidua.ballots.officer-carried-over.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    office: Office
    unit: Code
    elected_on: date
    basis: LegalBasis

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ghi tên Cụm trưởng, Cụm phó",
            vi="{who} ghi tên {unit} là {office}, theo văn bản ngày {elected_on}",
            en="{who} entered {unit} as {office}, by a document of {elected_on}",
            remedy=Remedy(
                key=("office", "unit"),
                correctable=True,
                withdrawn_by=AUTHORITY,
                until=Bilingual(
                    "Đến khi năm thi đua kết thúc; chỉ rút lại được khi đơn vị chưa được cho thôi chức danh.",
                    "Until the year is closed; it cannot be withdrawn once the unit's term has been ended.",
                ),
                effect=Bilingual(
                    "Rút lại thì đơn vị thôi giữ chức danh, kể cả khi đã được công nhận; các việc đơn vị đã làm vẫn có giá trị.",
                    "After a withdrawal, the unit no longer holds the office, even if it was recognised; what it did meanwhile stays valid.",
                ),
            ),
        )


class Elected(DerivedEventData):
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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="bầu Cụm trưởng",
            vi="{unit} được bầu làm Cụm trưởng năm {for_year} ({votes} phiếu)",
            en="{unit} was elected chair for {for_year} ({votes} votes)",
        )


class DeputyElected(Elected):
    """The conference elected the deputy (*Cụm phó*) of a year; the authority has yet to recognise it."""

    TYPE: ClassVar[str] = "thidua.ballots.deputy-elected.v1"

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="bầu Cụm phó",
            vi="{unit} được bầu làm Cụm phó năm {for_year} ({votes} phiếu)",
            en="{unit} was elected deputy for {for_year} ({votes} votes)",
        )


class OfficerElectionAnnulled(DerivedEventData):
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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="hủy kết quả bầu Cụm trưởng, Cụm phó",
            vi="Kết quả bầu {unit} làm {office} năm {for_year} bị hủy",
            en="The election of {unit} as {office} for {for_year} was annulled",
        )


class OfficerElectionRedated(DerivedEventData):
    """
    An officer's election has another day, because the record of its conference or vote was corrected.

    The field *for_year* is the year of office, and *election* is the hash of the event that elected the unit.
    """

    TYPE: ClassVar[str] = "thidua.ballots.officer-election-redated.v1"
    SINCE: ClassVar[int] = 12

    office: Office
    unit: Code
    for_year: Year
    election: EventHash
    elected_on: date

    def touches(self, subject: str) -> tuple[str, ...]:
        """Return the cycle of the year of office if it differs from *subject*."""
        other = next_year(subject, self.for_year)
        return () if other == subject else (other,)

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="đính chính ngày bầu Cụm trưởng, Cụm phó",
            vi="Ngày bầu {unit} làm {office} năm {for_year} được đính chính thành {elected_on}",
            en="The election of {unit} as {office} for {for_year} is now dated {elected_on}",
        )


class OfficerRecognised(EventData):
    """The authority recognises the elected officer of this year (TT 07/2019 Art 6(2))."""

    TYPE: ClassVar[str] = "thidua.ballots.officer-recognised.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    office: Office
    unit: Code
    decision: LegalBasis
    decided_on: date

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="công nhận Cụm trưởng, Cụm phó",
            vi="{who} công nhận {unit} là {office} theo {decision}",
            en="{who} recognised {unit} as {office} by {decision}",
            remedy=Remedy(
                key=("office", "unit"),
                correctable=True,
                withdrawn_by=AUTHORITY,
                until=Bilingual(
                    "Đính chính bất cứ lúc nào; rút lại khi đơn vị chưa được cho thôi chức danh.",
                    "Correct it at any time; withdraw it unless the unit's term has been ended.",
                ),
                effect=Bilingual(
                    "Rút lại thì đơn vị lại chờ được công nhận.",
                    "After a withdrawal, the officer awaits recognition again.",
                ),
            ),
            answers=(ChairElected, DeputyElected),
            shared_fields=("unit",),
        )


class RecognitionRefused(EventData):
    """The authority refuses to recognise the elected officer; the members hold a new election by written ballot."""

    TYPE: ClassVar[str] = "thidua.ballots.recognition-refused.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    office: Office
    unit: Code
    reason: Reason
    decided_on: date

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="không công nhận Cụm trưởng, Cụm phó",
            vi="{who} không công nhận {unit} là {office}: {reason}",
            en="{who} refused to recognise {unit} as {office}: {reason}",
            remedy=Remedy(
                key=("office", "unit"),
                correctable=True,
                withdrawn_by=AUTHORITY,
                until=_UNTIL_REFILLED,
                effect=Bilingual(
                    "Rút lại thì đơn vị lại chờ được công nhận.",
                    "After a withdrawal, the officer awaits recognition again.",
                ),
            ),
            answers=(ChairElected, DeputyElected),
            shared_fields=("unit",),
        )


class OfficerTermEnded(EventData):
    """
    The authority ends the term of this year's chair or of a deputy, for example after a resignation.

    *ended_on* is the unit's first day out of office. It stays a member, and what it did in office stays valid.
    """

    TYPE: ClassVar[str] = "thidua.ballots.officer-term-ended.v1"
    SINCE: ClassVar[int] = 10
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    office: Office
    unit: Code
    ended_on: date
    decision: LegalBasis
    reason: Reason

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="cho thôi làm Cụm trưởng, Cụm phó",
            vi="{who} cho {unit} thôi làm {office} từ ngày {ended_on} theo {decision}: {reason}",
            en="{who} ended the term of {unit} as {office} from {ended_on} by {decision}: {reason}",
            remedy=Remedy(
                key=("office", "unit"),
                correctable=True,
                withdrawn_by=AUTHORITY,
                until=_UNTIL_REFILLED,
                effect=Bilingual(
                    "Rút lại thì đơn vị giữ lại chức danh; các việc đơn vị khác đã làm thay vẫn có giá trị.",
                    "After a withdrawal, the unit holds the office again; what another unit did in its place stays valid.",
                ),
            ),
            labels={"ended_on": FieldWords("Thôi từ ngày", "First day out of office")},
        )
