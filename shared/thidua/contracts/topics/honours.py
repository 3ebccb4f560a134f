"""
Events for an office's yearly titles for its own staff and divisions.

No event names a person. A decision has only counts and the Merkle root of the salted rows that it rests on,
which stay in the office's workbook.
"""

import json
from base64 import urlsafe_b64encode
from datetime import date
from fractions import Fraction
from hashlib import sha256
from math import ceil
from typing import Annotated, ClassVar, Final, Literal

from pydantic import Field, StringConstraints

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    Count,
    EventData,
    LegalBasis,
    Name,
    Points,
    RegistryEvent,
    Role,
    Value,
    Year,
)
from thidua.contracts.remedy import ANY_TIME, Bilingual, Remedy
from thidua.words.field_words import FieldWords

Appraisal = Literal["failed", "completed", "good", "excellent"]
"""The classes of the yearly appraisal, lowest first."""
Reach = Literal["office", "province", "nation"]
"""The levels at which an initiative is recognised, lowest first. A ministry counts as a province."""
Sanction = Literal["reprimand", "warning", "heavier"]
"""The severities of a disciplinary sanction, lightest first: *khiển trách*, *cảnh cáo*, and any heavier one."""
Recipient = Literal["individual", "division"]
Abbreviation = Annotated[str, StringConstraints(pattern=r"^[^\s;,()?]( ?[^\s;,()?]){0,19}$")]
"""The short name by which a workbook refers to a title, such as ``LĐTT``."""
Digest = Annotated[str, StringConstraints(pattern=r"^[A-Za-z0-9_-]{43}$")]
"""A SHA-256 hash in unpadded base64url."""
MAX_DECISIONS: Final = 99
"""The most decisions that an office can have in force for one year."""
_Percent = Annotated[int, Field(ge=0, le=100)]
_Small = Annotated[int, Field(ge=1, le=60)]
_OFFICE: Final = (Role.AUTHORITY, Role.OWNER)
_OFFICE_FIELD: Final = FieldWords("Cơ quan", "Office", known="unit")


def encode_digest(digest: bytes) -> str:
    """Return a hash as events and workbooks write it."""
    return urlsafe_b64encode(digest).decode().rstrip("=")


class Honour(Value):
    """
    A title or commendation for persons or divisions.

    Of the titles that a recipient gets in one year only the highest is paid, and commendations are paid in
    addition. The office only proposes one that is *upward*. *votes* is the percentage of the council's
    members that must agree, if the council votes. *repeats* says whether it can be earned again in any year,
    only with ``new-years`` and initiatives, or ``never``. *also* lists other spellings, separated by commas.
    """

    short: Abbreviation
    name_vi: Name
    also: Name | None = None
    recipient: Recipient
    kind: Literal["title", "commendation"]
    upward: bool = False
    multiple: Points | None = None
    votes: _Percent | None = None
    repeats: Literal["yearly", "new-years", "never"] = "yearly"
    certificate: bool = False
    basis: LegalBasis | None = None
    unverified: bool = False


class HonourCondition(Value):
    """
    One condition of a title. A title is earned by meeting all conditions of any one of its routes.

    ``class`` needs the appraisal *minimum*, and ``holds`` the title *held*, in each of the last *years*.
    ``initiative`` needs *number* initiatives of at least that *reach* within them. ``service`` needs *years*
    of service, or *women_years* of a woman. ``attested`` is a human judgement. With *members*, the condition
    tests a division's members: that percentage of them must meet it, or any one if it is 0.
    """

    short: Abbreviation
    route: _Small = 1
    kind: Literal["class", "holds", "initiative", "service", "undisciplined", "attested"]
    years: _Small = 1
    minimum: Appraisal | None = None
    held: Abbreviation | None = None
    number: _Small = 1
    reach: Reach = "office"
    women_years: _Small | None = None
    members: _Percent | None = None


class HonourConditionV2(HonourCondition):
    """A condition in which ``undisciplined`` counts only a *sanction* of that severity or above, or any if there is none."""

    sanction: Sanction | None = None


class HonourQuota(Value):
    """
    A limit on those who earn a title by *first_route* or a later route.

    The places are *percent* of those who are eligible for the title *base*, without those who qualify by an
    earlier route if *without_exempt* is set. Most votes win, and then women if *women_first* is set.
    """

    short: Abbreviation
    first_route: _Small = 1
    percent: _Percent
    base: Abbreviation
    without_exempt: bool = False
    rounding: Literal["down", "nearest", "up"] = "down"
    women_first: bool = False


class HonourRulesSet(RegistryEvent):
    """
    A year's titles for persons and divisions, with their conditions, quotas and rewards.

    *unit* is the office whose rules they are. An authority's own rules also apply to each of its units that
    has none. A title may depend only on titles that are listed before it. A later event replaces this one.
    """

    TYPE: ClassVar[str] = "thidua.units.honour-rules-set.v1"
    SINCE: ClassVar[int] = 4
    ROLES: ClassVar[tuple[Role, ...]] = _OFFICE
    unit: Code
    year: Year
    basis: LegalBasis
    titles: Annotated[tuple[Honour, ...], Field(min_length=1, max_length=20)]
    conditions: Annotated[tuple[HonourCondition, ...], Field(min_length=1, max_length=100)]
    quotas: Annotated[tuple[HonourQuota, ...], Field(max_length=20)] = ()
    reward_step: Annotated[int, Field(ge=1, le=1_000_000)] = 10_000

    @property
    def digest(self) -> str:
        """The hash by which a decision cites these rules: that of their compact, sorted JSON without default values."""
        fields = self.model_dump(mode="json", exclude_defaults=True, exclude={"year_kind"})
        text = json.dumps(fields, ensure_ascii=False, sort_keys=True, separators=(",", ":"))
        return encode_digest(sha256(text.encode()).digest())

    def reward(self, title: Honour, salary: int) -> int:
        """Return a title's reward in đồng: its multiple of the base salary, rounded up to the step."""
        return ceil(Fraction(title.multiple or 0) * salary / self.reward_step) * self.reward_step


class HonourRulesSetV2(HonourRulesSet):
    """
    A year's titles for persons and divisions, whose conditions may state the severity of a sanction.

    *unit* is the office whose rules they are. An authority's own rules also apply to each of its units that
    has none. A title may depend only on titles that are listed before it. A later event replaces this one.
    *year_kind* says how the office counts from this year on. A ``school`` year is numbered by its end, so 2026
    is 2025–2026. That changes no result, and is not part of the digest.
    """

    TYPE: ClassVar[str] = "thidua.units.honour-rules-set.v2"
    SINCE: ClassVar[int] = 6
    conditions: Annotated[tuple[HonourConditionV2, ...], Field(min_length=1, max_length=100)]
    year_kind: Literal["calendar", "school"] | None = None

    @classmethod
    def from_former(cls, data: EventData) -> EventData:
        """Convert earlier rules, including their conditions, to this version. Their digest stays the same."""
        return cls._with_newer(data, "conditions", HonourConditionV2)

    def to_former(self, kind: type[EventData]) -> EventData:
        """Convert these rules to the earlier version *kind*, in which every sanction counts."""
        return kind.model_validate_json(
            self.model_dump_json(
                include=set(kind.model_fields),
                exclude={"conditions": {"__all__": {"sanction"}}},
                exclude_unset=True,
            )
        )

    @classmethod
    def describe_type(cls) -> About:
        short = FieldWords("Danh hiệu (viết tắt)", "Title (abbreviation)")
        return About(
            name="quy định tiêu chuẩn khen thưởng cá nhân, tập thể",
            vi="{who} quy định danh hiệu năm {year} cho cá nhân, tập thể thuộc {unit}: {basis}",
            en="{who} set the titles of {year} for the staff and divisions of {unit}: {basis}",
            remedy=Remedy(
                key=("unit", "year"),
                correctable=True,
                withdrawn_by=_OFFICE,
                superseded_by=(cls,),
                until=ANY_TIME,
                effect=Bilingual(
                    "Quyết định đã ký vẫn theo quy định mà nó dẫn, cho đến khi được ký lại.",
                    "A signed decision keeps the rules that it cites until it is signed again.",
                ),
            ),
            labels={
                "unit": _OFFICE_FIELD,
                "year_kind": FieldWords("Xét theo", "Kind of year", codes="year kind"),
                "titles": FieldWords("Danh hiệu, hình thức khen thưởng", "Titles and commendations", "Ghi từ thấp đến cao. Đã so với văn bản thì bỏ dấu “Chưa đối chiếu văn bản”.", "List the lower ones first. Untick “Unverified” once you have checked a title."),
                "titles/short": FieldWords("Viết tắt", "Abbreviation"),
                "titles/also": FieldWords("Cách viết khác", "Other spellings"),
                "titles/recipient": FieldWords("Tặng cho", "For", codes="who"),
                "titles/kind": FieldWords("Loại", "Kind", codes="honour"),
                "titles/upward": FieldWords("Trình cấp trên", "Proposed to the superior"),
                "titles/multiple": FieldWords("Hệ số tiền thưởng", "Reward multiple"),
                "titles/votes": FieldWords("% phiếu Hội đồng", "% of the council"),
                "titles/repeats": FieldWords("Tặng lại", "Repeats", codes="honour"),
                "titles/certificate": FieldWords("In bằng, giấy", "Has a certificate"),
                "titles/unverified": FieldWords("Chưa đối chiếu văn bản", "Unverified"),
                "conditions": FieldWords(
                    "Tiêu chuẩn", "Conditions",
                    "Các dòng cùng danh hiệu, cùng số trường hợp phải đạt tất cả. Chỉ cần đạt một trường hợp.",
                    "All rows with the same title and route must be met. One route is enough.",
                ),
                "conditions/short": short,
                "conditions/route": FieldWords("Trường hợp số", "Route"),
                "conditions/kind": FieldWords("Xét về", "Test", codes="honour condition"),
                "conditions/years": FieldWords("Số năm", "Years"),
                "conditions/minimum": FieldWords("Xếp loại từ", "Minimum class", codes="staff appraisal"),
                "conditions/held": FieldWords("Danh hiệu phải có", "Title held"),
                "conditions/number": FieldWords("Số sáng kiến", "Initiatives"),
                "conditions/reach": FieldWords("Cấp sáng kiến", "Their level", codes="reach"),
                "conditions/women_years": FieldWords("Số năm công tác của nữ", "Years for women"),
                "conditions/members": FieldWords("% thành viên phải đạt (0: ít nhất một người)", "% of members (0: any one)"),
                "conditions/sanction": FieldWords("Tính kỷ luật từ mức (để trống: mọi mức)", "Lightest sanction that counts (empty: any)", codes="sanction"),
                "quotas": FieldWords("Chỉ tiêu", "Quotas"),
                "quotas/short": short,
                "quotas/first_route": FieldWords("Áp dụng từ trường hợp số", "From route"),
                "quotas/percent": FieldWords("Tỷ lệ %", "Percentage"),
                "quotas/base": FieldWords("Tính trên số đủ tiêu chuẩn", "Of those eligible for"),
                "quotas/without_exempt": FieldWords("Không tính người đạt theo các trường hợp trước", "Without those on earlier routes"),
                "quotas/rounding": FieldWords("Làm tròn", "Rounding", codes="honour"),
                "quotas/women_first": FieldWords("Bằng phiếu thì ưu tiên nữ", "Women first in a tie"),
            },
        )  # fmt: skip


class HonourCount(Value):
    """How many recipients got a title, and how many of them are paid for it."""

    name_vi: Name
    recipient: Recipient
    granted: Annotated[int, Field(ge=1, le=100_000)]
    paid: Count


class HonoursDecided(RegistryEvent):
    """
    An office's decision on a year's titles for its staff and divisions. It has one for each year.

    *unit* is the office or the authority, and *name_vi* its name in the decision. *rules* is the digest of
    the rules in force, *council_size* the number of the council's members and *salary* the base salary. *root* is
    the Merkle root of the rows that the decision rests on. The judge checks the arithmetic, not eligibility.
    """

    TYPE: ClassVar[str] = "thidua.units.honours-decided.v1"
    SINCE: ClassVar[int] = 4
    ROLES: ClassVar[tuple[Role, ...]] = _OFFICE
    unit: Code
    year: Year
    name_vi: Name
    decision: LegalBasis
    decided_on: date
    rules: Digest
    council_size: Count
    counts: Annotated[tuple[HonourCount, ...], Field(max_length=20)]
    salary: Annotated[int, Field(ge=1, le=10**9)]
    reward: Annotated[int, Field(ge=0, le=10**15)]
    root: Digest


class HonourPlaces(Value):
    """How many places in a title's quota the year's other decisions have taken."""

    short: Abbreviation
    places: Count


class HonoursDecidedV2(HonoursDecided):
    """
    One of an office's decisions on a year's titles for its staff and divisions.

    *part* numbers the further decisions of a year; the first has none. *left_out* lists the titles that this
    one does not decide. *others* has the roots of the year's other decisions in force, with which it was
    compared, and *taken* their places in the quotas. *deducted* is the share of the counted rewards that they
    already pay, which is not in *reward*. *last_serial* is the highest number of the year's certificates so far.
    """

    TYPE: ClassVar[str] = "thidua.units.honours-decided.v2"
    SINCE: ClassVar[int] = 5
    part: Annotated[int, Field(ge=2, le=MAX_DECISIONS)] | None = None
    left_out: Annotated[tuple[Abbreviation, ...], Field(max_length=20)] = ()
    others: Annotated[tuple[Digest, ...], Field(max_length=MAX_DECISIONS)] = ()
    taken: Annotated[tuple[HonourPlaces, ...], Field(max_length=20)] = ()
    deducted: Annotated[int, Field(ge=0, le=10**15)] = 0
    last_serial: Annotated[int, Field(ge=0, le=10**7)] = 0

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="quyết định khen thưởng cá nhân, tập thể",
            vi="{who} ghi quyết định {decision} của {name_vi} khen thưởng cá nhân, tập thể năm {year}, tiền thưởng {reward} đồng",
            en="{who} recorded decision {decision} of {name_vi} on the titles of {year} for staff and divisions, reward {reward} đồng",
            remedy=Remedy(
                key=("unit", "year", "part"),
                correctable=True,
                withdrawn_by=_OFFICE,
                until=ANY_TIME,
                effect=Bilingual(
                    "Số liệu thống kê đổi theo. Muốn đổi người được khen, hãy mở lại sổ Excel ở trang khen thưởng cá nhân.",
                    "The statistics follow. To change the recipients, open the workbook again on the page of staff titles.",
                ),
            ),
            labels={
                "unit": _OFFICE_FIELD,
                "name_vi": FieldWords("Cơ quan ra quyết định", "Deciding office"),
                "rules": FieldWords("Mã của quy định", "Digest of the rules"),
                "council_size": FieldWords("Số thành viên Hội đồng", "Members of the council"),
                "counts": FieldWords("Số lượng", "Counts"),
                "counts/name_vi": FieldWords("Danh hiệu, hình thức khen thưởng", "Title"),
                "counts/recipient": FieldWords("Tặng cho", "For", codes="who"),
                "counts/granted": FieldWords("Được tặng", "Granted"),
                "counts/paid": FieldWords("Được chi thưởng", "Paid"),
                "salary": FieldWords("Mức lương cơ sở", "Base salary"),
                "root": FieldWords("Mã của danh sách đã chốt", "Root of the frozen rows"),
                "part": FieldWords("Lần quyết định trong năm (lần đầu để trống)", "Running number in the year (none for the first)"),
                "left_out": FieldWords("Danh hiệu không xét lần này", "Titles that it does not decide"),
                "others": FieldWords("Mã danh sách của các quyết định khác", "Roots of the other decisions"),
                "taken": FieldWords("Chỉ tiêu đã dùng ở quyết định khác", "Places taken by the other decisions"),
                "taken/short": FieldWords("Danh hiệu (viết tắt)", "Title (abbreviation)"),
                "taken/places": FieldWords("Số suất", "Places"),
                "deducted": FieldWords("Trừ tiền đã chi theo quyết định khác", "Less what the other decisions pay"),
                "last_serial": FieldWords("Số sổ vàng lớn nhất đã cấp", "Highest certificate number"),
            },
        )  # fmt: skip
