"""Events that set the rules of a year: calendar, regulation, rulebook and deadlines."""

from datetime import date
from typing import Annotated, ClassVar, Literal, cast

from pydantic import Field, SerializeAsAny

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    DerivedEventData,
    EventData,
    LegalBasis,
    Name,
    Reason,
    RegistryEvent,
    Role,
    Slug,
    Value,
    Year,
)
from thidua.contracts.remedy import ANY_TIME, Bilingual, Remedy, correctable_by_authority
from thidua.contracts.rulebook import (
    Council,
    CriterionV2,
    CriterionV3,
    DeadlineName,
    Deadlines,
    Requirements,
    ScoringTable,
    ScoringTableV2,
    ScoringTableV3,
    ScoringTableV4,
    ScoringTableV5,
    TieRule,
    TieRuleV2,
    TieRuleV3,
    Title,
    TitleV2,
    TitleV3,
    VotingRules,
    WorkingDays,
)
from thidua.words.field_words import FieldWords

Salary = Annotated[int, Field(ge=1, le=10**10)]


class CalendarPublished(RegistryEvent):
    """The public holidays of one year; every other day from Monday to Friday is a working day."""

    TYPE: ClassVar[str] = "thidua.units.calendar-published.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    year: Year
    holidays: tuple[date, ...]
    basis: LegalBasis | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="công bố ngày nghỉ lễ",
            vi="{who} công bố ngày nghỉ lễ năm {year}",
            en="{who} published the public holidays of {year}",
        )


class CalendarPublishedV2(CalendarPublished):
    """
    The public holidays of one year, and the weekend days worked to make up for days off (*làm bù*).

    A bridge day between holidays is listed in ``holidays``. The Saturday or Sunday that makes up for it is
    listed in ``worked`` and may lie in an adjacent year.
    """

    TYPE: ClassVar[str] = "thidua.units.calendar-published.v2"
    SINCE: ClassVar[int] = 2
    worked: tuple[date, ...] = ()

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="công bố ngày nghỉ lễ",
            vi="{who} công bố ngày nghỉ lễ năm {year}, ngày làm bù: {worked}",
            en="{who} published the public holidays of {year}; weekend days worked instead: {worked}",
            remedy=correctable_by_authority(
                "year",
                until=ANY_TIME,
                effect=Bilingual(
                    "Thời hạn theo ngày làm việc được tính lại. Sự kiện đã được xét không thay đổi.",
                    "Limits in working days are computed again. Events already decided do not change.",
                ),
            ),
        )


class BaseSalarySet(RegistryEvent):
    """The statutory base salary (*lương cơ sở*) in đồng, valid from a given date."""

    TYPE: ClassVar[str] = "thidua.units.base-salary-set.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    amount: Salary
    valid_from: date
    basis: LegalBasis

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ghi nhận mức lương cơ sở",
            vi="{who} ghi nhận mức lương cơ sở {amount} đồng từ ngày {valid_from}",
            en="{who} set the base salary to {amount} đồng from {valid_from}",
            remedy=correctable_by_authority(
                "valid_from",
                until=ANY_TIME,
                effect=Bilingual(
                    "Tiền thưởng đã quyết định giữ nguyên cho đến khi chính quyết định đó được sửa.",
                    "A reward already decided keeps its amount until that decision is itself corrected.",
                ),
            ),
        )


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


class RegulationIssuedV4(RegulationIssuedV3):
    """
    The authority's rules for one year, including how its clusters may arrive at their scores.

    With ``agreed_scores``, a cluster may record the scores that it agreed on, without a cross-check plan or
    self-assessments. With ``outside_scorers``, units outside the cluster may score its members.
    """

    TYPE: ClassVar[str] = "thidua.units.regulation-issued.v4"
    SINCE: ClassVar[int] = 4
    agreed_scores: bool = False
    outside_scorers: bool = False

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ban hành quy định thi đua",
            vi="{who} ban hành quy định thi đua năm {year}: {basis}",
            en="{who} issued the emulation regulation of {year}: {basis}",
            remedy=correctable_by_authority(
                "year",
                "group",
                until=Bilingual(
                    "Muốn đổi danh hiệu, quy định về tạm dừng, hạn đăng ký hoặc hạn báo cáo của cụm đã xếp hạng thì phải mở lại "
                    "việc chấm điểm. Không rút được quy định duy nhất của cụm đã có đăng ký hoặc quy chế.",
                    "To change the titles, the rule on suspension, or the deadlines of registration and reports of a ranked "
                    "cluster, reopen its scoring. The only regulation of a cluster with registrations or a rulebook cannot be withdrawn.",
                ),
                effect=Bilingual(
                    "Sự kiện gửi sau được xét theo quy định mới. Khi rút quy định của nhóm, các cụm theo quy định chung.",
                    "Later events follow the new rules. If a group's regulation is withdrawn, its clusters follow the general one.",
                ),
            ),
            labels={
                "late": FieldWords("Khi nộp sau thời hạn", "Late submissions", codes="late"),
                "group": FieldWords(
                    "Mã nhóm cụm",
                    "Code of the group",
                    "Chỉ ghi khi quy định áp dụng riêng cho một số cụm. Tự đặt một tên ngắn, không dấu, cho nhóm cụm đó.",
                    "Only for a regulation that applies to some clusters. Choose a short name without accents for them.",
                ),
                "clusters": FieldWords(
                    "Chỉ áp dụng cho các cụm",
                    "Only for these clusters",
                    "Không chọn cụm nào: áp dụng chung.",
                    "With no cluster selected, this is the general regulation.",
                    known="cluster",
                ),
                "titles": FieldWords("Danh hiệu, hình thức khen thưởng", "Titles"),
                "agreed_scores": FieldWords(
                    "Cụm được ghi điểm đã thống nhất, không cần tự chấm và chấm chéo",
                    "A cluster may record its agreed scores without self-scores or a cross-check",
                ),
                "outside_scorers": FieldWords(
                    "Cơ quan, đơn vị ngoài cụm được chấm điểm",
                    "Units outside the cluster may score its members",
                ),
            },
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="quy định thành phần hồ sơ",
            vi="{who} quy định thành phần hồ sơ đề nghị khen thưởng năm {year}: {basis}",
            en="{who} set the required dossier documents for {year}: {basis}",
            remedy=correctable_by_authority(
                "year",
                until=ANY_TIME,
                effect=Bilingual(
                    "Hồ sơ được đối chiếu với danh mục mới.",
                    "Dossiers are compared with the new list.",
                ),
            ),
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="gia hạn",
            vi="{who} gia hạn “{deadline}” đến hết ngày {last_day}: {reason}",
            en="{who} extended the deadline “{deadline}” until {last_day}: {reason}",
            remedy=Remedy(
                key=("deadline",),
                superseded_by=(cls,),
                until=Bilingual(
                    "Đến khi kết thúc năm thi đua; riêng hạn báo cáo, đến khi kết thúc chấm điểm.",
                    "Until the year is closed; for the deadlines of reports, until scoring is closed.",
                ),
                effect=Bilingual(
                    "Lần gia hạn sau thay lần trước; ghi đúng ngày cuối của quy định là hủy gia hạn. Nội dung đã nhận vẫn được giữ.",
                    "The later extension applies, and the regulation's own last day cancels it. Recorded submissions stay recorded.",
                ),
            ),
            labels={
                "deadline": FieldWords("Thời hạn", "Deadline", codes="deadline"),
                "last_day": FieldWords("Gia hạn đến hết ngày", "New last day"),
            },
        )


class ExtensionCancelled(DerivedEventData):
    """The authority named the regulation's own last day, so the regulation's *deadline* applies again, wherever it moves."""

    TYPE: ClassVar[str] = "thidua.units.extension-cancelled.v1"
    SINCE: ClassVar[int] = 11
    deadline: DeadlineName

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="hủy gia hạn",
            vi="Hạn “{deadline}” trở lại theo quy định",
            en="The regulation's deadline “{deadline}” applies again",
            labels={"deadline": FieldWords("Thời hạn", "Deadline", codes="deadline")},
        )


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


class RulebookAdoptedV4(RulebookAdoptedV3):
    """
    The cluster's rules and scoring table for the year; the table may have capped headings and fixed bonus items.

    After the first scores, a later version must keep the scoring table; only a correction changes it.
    """

    TYPE: ClassVar[str] = "thidua.units.rulebook-adopted.v4"
    SINCE: ClassVar[int] = 4
    scoring: SerializeAsAny[ScoringTableV4]

    @classmethod
    def from_former(cls, data: EventData) -> EventData:
        """Convert an earlier rulebook, including its scoring table, to this version."""
        converted = super().from_former(data)
        scoring = _convert_model_version(dict(converted)["scoring"], ScoringTableV4)
        return converted.model_copy(update={"scoring": scoring})

    def to_former(self, kind: type[EventData]) -> EventData:
        """Convert this rulebook, including its scoring table, to the earlier version *kind*."""
        if kind is not RulebookAdoptedV3:
            return super().to_former(kind)
        scoring = _convert_model_version(self.scoring, ScoringTableV3)
        return _convert_model_version(self, kind).model_copy(update={"scoring": scoring})


class RulebookAdoptedV5(RulebookAdoptedV4):
    """
    The cluster's rules and scoring table for the year; the table may have bonus and minus items with a ceiling.

    After the first scores, a later version must keep the scoring table; only a correction changes it.
    """

    TYPE: ClassVar[str] = "thidua.units.rulebook-adopted.v5"
    SINCE: ClassVar[int] = 6
    scoring: SerializeAsAny[ScoringTableV5]

    @classmethod
    def from_former(cls, data: EventData) -> EventData:
        """Convert an earlier rulebook, including its scoring table, to this version."""
        scoring = _convert_scoring_table(dict(data)["scoring"], ScoringTableV5, CriterionV3)
        return super().from_former(data).model_copy(update={"scoring": scoring})

    def to_former(self, kind: type[EventData]) -> EventData:
        """Convert this rulebook, including its scoring table, to the earlier version *kind*."""
        if kind is not RulebookAdoptedV4:
            return super().to_former(kind)
        scoring = _convert_model_version(self.scoring, ScoringTableV4)
        return _convert_model_version(self, kind).model_copy(update={"scoring": scoring})

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="quy chế và bảng điểm",
            vi="{who} công bố quy chế và bảng điểm của cụm, phiên bản {version}",
            en="{who} published the cluster's rulebook and scoring table, version {version}",
            remedy=Remedy(
                key=("version",),
                correctable=True,
                superseded_by=(cls,),
                until=Bilingual(
                    "Đính chính bản đang áp dụng. Bảng điểm và cách phân định khi bằng điểm chỉ sửa được khi việc chấm điểm đang mở.",
                    "While the version is current. The scoring table and tie-breaks change only while scoring is open.",
                ),
                effect=Bilingual(
                    "Điểm không khớp với bảng điểm mới phải được đính chính trước khi chốt. Cuộc bỏ phiếu đã mở giữ quy định cũ.",
                    "Scores that do not fit the corrected table must be corrected before closing. Opened ballots keep their rules.",
                ),
            ),
            labels={
                "scoring/capped": FieldWords(
                    "Các mục có điểm tối đa thấp hơn tổng các dòng",
                    "Headings capped below the sum of their rows",
                    "Ghi mã của mục, ví dụ II. Điểm của mục không vượt quá điểm tối đa của mục.",
                    "Enter the heading's code, such as II. Its rows then count up to its maximum.",
                ),
                "scoring/bonus_items": FieldWords(
                    "Các nội dung có điểm thưởng cố định", "Fixed bonus items"
                ),
                "scoring/bonus_items/code": FieldWords("Mã", "Code", made="muc-thuong"),
                "scoring/bonus_items/name_vi": FieldWords("Nội dung", "Achievement"),
                "scoring/bonus_items/times": FieldWords("Số lần tối đa", "Counted at most (times)"),
                "scoring/adjustment_items": FieldWords(
                    "Các mục điểm thưởng, điểm trừ", "Bonus and minus items"
                ),
                "scoring/adjustment_items/code": FieldWords("Mã", "Code", made="muc-diem"),
                "scoring/adjustment_items/kind": FieldWords(
                    "Thưởng hay trừ", "Bonus or minus", codes="ground"
                ),
                "scoring/adjustment_items/name_vi": FieldWords("Nội dung", "Item"),
                "scoring/adjustment_items/points": FieldWords("Điểm mỗi lần", "Points each time"),
                "scoring/adjustment_items/maximum": FieldWords("Tối đa", "At most"),
            },
        )


def _convert_model_version[V: Value](value: Value, kind: type[V]) -> V:
    """Convert the model *value* to another version of its class, without validation; missing fields get their defaults."""
    shared = {
        name: getattr(value, name) for name in kind.model_fields if name in type(value).model_fields
    }
    return cast("V", kind.model_construct(value.model_fields_set & shared.keys(), **shared))


def _convert_scoring_table[V: Value](
    table: ScoringTable, kind: type[V], line_kind: type[Value]
) -> V:
    criteria = tuple(_convert_model_version(criterion, line_kind) for criterion in table.criteria)
    return _convert_model_version(table, kind).model_copy(update={"criteria": criteria})
