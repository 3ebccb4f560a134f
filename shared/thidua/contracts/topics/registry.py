"""Events that register authorities, units, clusters and memberships."""

from datetime import date
from typing import Annotated, ClassVar, Final, Literal

from pydantic import Field

from thidua.contracts.about import About
from thidua.contracts.base import (
    Code,
    Commitment,
    DerivedEventData,
    LegalBasis,
    Name,
    RegistryEvent,
    Role,
    Slug,
    Value,
    Year,
)
from thidua.contracts.organisation import Organisation
from thidua.contracts.remedy import (
    ANY_TIME,
    NO_EFFECT,
    Bilingual,
    Remedy,
    correctable_by_authority,
)
from thidua.words.field_words import KIND_NAME, FieldWords

_MEMBERS_KEPT: Final = Bilingual(
    "Bất cứ lúc nào. Nếu làm thay đổi thành viên của một bảng xếp hạng, bảng đó được đánh dấu cần xem lại.",
    "At any time. If it changes the members of a ranking, that ranking is marked as outdated.",
)
_UNITS_RESTORED: Final = Bilingual(
    "Đơn vị hoạt động và là thành viên theo nội dung mới. Cuộc bỏ phiếu có kết quả khác đi được đánh dấu cần xem lại.",
    "The units exist and are members as now stated. A vote that would have another result is marked as outdated.",
)
_LATEST_MEMBERSHIP: Final = Bilingual(
    "Áp dụng cho lần tham gia gần nhất của đơn vị trong cụm. Cuộc bỏ phiếu có kết quả khác đi được đánh dấu cần xem lại.",
    "It applies to the unit's latest membership of the cluster. A vote that would have another result is marked as outdated.",
)
_LATEST_OFFICE: Final = Bilingual(
    "Áp dụng cho cơ quan giữ sổ được ghi gần nhất.", "It applies to the office that was named last."
)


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ghi nhận cơ quan chủ trì",
            vi="{name_vi} được ghi nhận là cơ quan chủ trì cụm thi đua",
            en="{name_vi} was established as an authority that runs clusters",
            remedy=Remedy(key=("authority",), correctable=True, until=ANY_TIME, effect=NO_EFFECT),
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="đăng ký đơn vị",
            vi="{who} đăng ký đơn vị {name_vi} từ ngày {valid_from}",
            en="{who} registered the unit {name_vi} from {valid_from}",
            remedy=correctable_by_authority(
                "unit",
                until=Bilingual(
                    "Đính chính bất cứ lúc nào. Chỉ rút lại khi đơn vị không còn gắn với cụm, việc sáp nhập, khóa, người đại diện "
                    "hay quyền kết nối trực tiếp nào.",
                    "Correct it at any time. Withdraw it once no membership, merger, active key, delegate or Redis access refers to the unit.",
                ),
                effect=Bilingual(
                    "Các trang và văn bản dùng tên đã sửa. Mã của đơn vị đã rút lại được dùng lại.",
                    "Pages and documents use the corrected name. The code of a withdrawn unit can be registered again.",
                ),
            ),
            labels={
                "unit": FieldWords(
                    "Mã đơn vị",
                    "Code",
                    "Chữ in hoa và số, ngắn, ví dụ LCA. Không đổi được về sau.",
                    "Short, in capital letters and digits, such as LCA. It cannot be changed later.",
                ),
                "kind": FieldWords("Loại đơn vị", "Kind", codes="unit kind"),
                "kind_vi": KIND_NAME,
            },
        )


class UnitRenamedV2(UnitRenamed):
    """A unit is renamed from a given date, and may change its kind; it keeps its identity."""

    TYPE: ClassVar[str] = "thidua.units.unit-renamed.v2"
    SINCE: ClassVar[int] = 2
    kind_vi: Name | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="đổi tên đơn vị",
            vi="Đơn vị {unit} đổi tên thành {name_vi} từ ngày {valid_from}",
            en="The unit {unit} was renamed {name_vi} from {valid_from}",
            remedy=correctable_by_authority(
                "unit",
                "valid_from",
                until=ANY_TIME,
                effect=Bilingual(
                    "Các trang và văn bản dùng tên đã sửa, hoặc tên trước đó nếu rút lại.",
                    "Pages and documents use the corrected name, or the previous one after a withdrawal.",
                ),
            ),
            labels={"kind_vi": KIND_NAME},
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="tiêu đề văn bản",
            vi="{who} ghi tiêu đề văn bản của {unit}: {parent}, {place}",
            en="{who} set the letterhead of {unit}: {parent}, {place}",
            remedy=Remedy(
                key=("unit",),
                correctable=True,
                withdrawn_by=(Role.AUTHORITY, Role.OWNER),
                until=ANY_TIME,
                effect=NO_EFFECT,
            ),
            labels={
                "place": FieldWords(
                    "Nơi ban hành văn bản", "Place of issue", "Ví dụ Lào Cai.", "Such as Lào Cai."
                )
            },
        )


class RecordingOfficeNamed(RegistryEvent):
    """
    The office that keeps the records with the authority's key, and the letterhead of the documents that it prepares.

    The office is a label on that key and has no rights of its own. It is the unit *unit* or, if none is
    given, any unit that has its name. *parent* and *symbol* head a cluster's documents, and
    *authority_symbol* numbers the authority's (Nghị định 30/2020/NĐ-CP, Phụ lục I). A later event names the
    office for later records; the first one also covers the records before it.
    """

    TYPE: ClassVar[str] = "thidua.units.recording-office-named.v1"
    SINCE: ClassVar[int] = 4
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    name_vi: Name
    unit: Code | None = None
    parent: Name | None = None
    place: Name | None = None
    symbol: Name | None = None
    authority_symbol: Name | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ghi cơ quan giữ sổ",
            vi="{who} ghi cơ quan giữ sổ: {name_vi}",
            en="{who} named the office that keeps the records: {name_vi}",
            remedy=correctable_by_authority(until=ANY_TIME, effect=_LATEST_OFFICE),
            labels={
                "name_vi": FieldWords("Cơ quan giữ sổ", "Office that keeps the records"),
                "unit": FieldWords(
                    "Là đơn vị nào trong danh sách",
                    "Which unit it is",
                    "Chỉ cần chọn khi đơn vị đó mang tên khác.",
                    "Needed only if that unit has another name.",
                    known="unit",
                ),
                "parent": FieldWords(
                    "Cơ quan cấp trên ghi ở đầu văn bản",
                    "Parent body in the letterhead",
                    "Để trống thì ghi cơ quan chủ trì.",
                    "The default is the authority.",
                ),
                "place": FieldWords(
                    "Địa danh", "Place of issue", "Ví dụ Lào Cai.", "Such as Lào Cai."
                ),
                "symbol": FieldWords(
                    "Ký hiệu văn bản của cụm",
                    "Symbol of the cluster's documents",
                    "Ví dụ CTĐ, trong số 05/TTr-CTĐ.",
                    "Such as CTĐ, in the number 05/TTr-CTĐ.",
                ),
                "authority_symbol": FieldWords(
                    "Ký hiệu văn bản của cơ quan chủ trì",
                    "Symbol of the authority's documents",
                    "Để trống thì ghi UBND cho ủy ban nhân dân, tên viết tắt cho cơ quan khác.",
                    "The default is UBND for a people's committee, and otherwise the authority's code.",
                ),
            },
        )


class UnitMerged(RegistryEvent):
    """Units are merged into another, already registered unit; they and their memberships end on that date."""

    TYPE: ClassVar[str] = "thidua.units.unit-merged.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    units: Annotated[tuple[Code, ...], Field(min_length=1)]
    into: Code
    on: date
    basis: LegalBasis

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="sáp nhập đơn vị",
            vi="{units} sáp nhập vào {into} từ ngày {on}",
            en="{units} merged into {into} on {on}",
            remedy=correctable_by_authority(
                "into", "on", until=_MEMBERS_KEPT, effect=_UNITS_RESTORED
            ),
        )


class UnitSplit(RegistryEvent):
    """A unit is split into other, already registered units; it ends on that date unless the field *continues* is true."""

    TYPE: ClassVar[str] = "thidua.units.unit-split.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    into: Annotated[tuple[Code, ...], Field(min_length=1)]
    continues: bool
    on: date
    basis: LegalBasis

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="chia, tách đơn vị",
            vi="{unit} chia, tách thành {into} từ ngày {on}",
            en="{unit} was split into {into} on {on}",
            remedy=correctable_by_authority(
                "unit", "on", until=_MEMBERS_KEPT, effect=_UNITS_RESTORED
            ),
        )


class UnitDissolved(RegistryEvent):
    """A unit is dissolved; the unit in the field *receiving*, if any, takes over its tasks and its history."""

    TYPE: ClassVar[str] = "thidua.units.unit-dissolved.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    unit: Code
    receiving: Code | None = None
    on: date
    basis: LegalBasis

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="giải thể đơn vị",
            vi="{unit} giải thể từ ngày {on}",
            en="{unit} was dissolved on {on}",
            remedy=correctable_by_authority("unit", until=_MEMBERS_KEPT, effect=_UNITS_RESTORED),
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="cử người đại diện",
            vi="{unit} cử người đại diện: {role_vi}",
            en="{unit} appointed a delegate: {role_vi}",
            remedy=Remedy(
                key=("unit", "delegate"),
                correctable=True,
                withdrawn_by=(Role.AUTHORITY, Role.OWNER),
                until=ANY_TIME,
                effect=Bilingual(
                    "Không làm thay đổi kết quả nào. Họ tên đã ghi nhầm vẫn xóa được.",
                    "No result changes. The name entered by mistake can still be erased.",
                ),
            ),
            is_task=False,
        )


class ClusterFormed(RegistryEvent):
    """An emulation cluster (*cụm thi đua*) is formed; it is identified by authority, code and year, not by its members."""

    TYPE: ClassVar[str] = "thidua.units.cluster-formed.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    cluster: Code
    name_vi: Name
    name_en: Name | None = None
    valid_from: date
    basis: LegalBasis

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thành lập cụm",
            vi="{who} thành lập {name_vi}",
            en="{who} formed the cluster {name_vi}",
            remedy=correctable_by_authority(
                "cluster",
                until=Bilingual(
                    "Đính chính bất cứ lúc nào. Chỉ rút lại khi cụm không có thành viên, cách tổ chức, quy định riêng hay năm thi đua nào.",
                    "Correct it at any time. Withdraw it once the cluster has no membership, organisation, regulation or opened year.",
                ),
                effect=NO_EFFECT,
            ),
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="tổ chức của cụm",
            vi="{who} quy định cách tổ chức của {cluster} từ năm {year}: {basis}",
            en="{who} defined how {cluster} is organised from {year} on: {basis}",
            remedy=correctable_by_authority(
                "cluster",
                "year",
                until=_MEMBERS_KEPT,
                effect=Bilingual(
                    "Sự kiện gửi sau theo cách tổ chức mới, hoặc cách tổ chức của năm trước nếu rút lại.",
                    "Later events follow the corrected organisation, or that of the previous year after a withdrawal.",
                ),
            ),
            labels={
                "cluster": FieldWords("Mã cụm, khối", "Cluster"),
                "year": FieldWords("Từ năm", "From the year"),
            },
        )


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


YearNumbering = Literal["calendar", "school", "school-by-start"]


class AwardImportedV2(AwardImported):
    """
    An award that a unit received for a year that this log does not cover, entered from the authority's records.

    It is always shown as imported, and changes no ranking, quota or reward. *year_kind* says what a *year*
    such as 2024 means: that ``calendar`` year, the ``school`` year 2023–2024, or with ``school-by-start``
    2024–2025. Without it, a school's year is shown as assumed.
    """

    TYPE: ClassVar[str] = "thidua.units.award-imported.v2"
    SINCE: ClassVar[int] = 6
    year_kind: YearNumbering | None = None

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ghi khen thưởng của năm trước",
            vi="{who} nhập từ hồ sơ: {unit} được tặng “{title_vi}” năm {year}",
            en="{who} imported from its records: {unit} received “{title_vi}” for {year}",
            remedy=correctable_by_authority(
                "unit", "year", "reference", until=ANY_TIME, effect=NO_EFFECT
            ),
            labels={
                "reference": FieldWords("Ký hiệu", "Reference"),
                "title_vi": FieldWords("Danh hiệu, hình thức khen thưởng", "Award"),
                "authority_vi": FieldWords("Cấp khen thưởng", "Conferred by"),
                "year_kind": FieldWords(
                    "Số năm đã nhập là",
                    "The number of the year means",
                    "Không cần sửa ô này nếu đã chọn một năm học ở trên.",
                    "This is ignored if you chose a school year above.",
                    codes="year number",
                ),
            },
        )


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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="đồng ý tham gia cụm của cơ quan khác",
            vi="{who} đồng ý để {unit} tham gia cụm do {authority} chủ trì",
            en="{who} consented to {unit} joining the clusters of {authority}",
            remedy=Remedy(
                key=("unit", "authority"),
                withdrawn_by=(Role.AUTHORITY, Role.OWNER),
                until=ANY_TIME,
                effect=Bilingual(
                    "Đơn vị thôi là thành viên các cụm của cơ quan thứ hai sau ngày rút lại; kết quả các năm trước vẫn giữ nguyên.",
                    "The unit's memberships under the second authority end on that day; earlier years keep their results.",
                ),
            ),
            labels={
                "authority": FieldWords(
                    "Cơ quan chủ trì cụm, khối mà đơn vị tham gia",
                    "Authority whose clusters the unit may join",
                    "Cơ quan này không quản lý được khóa ký, tên hay việc sáp nhập của đơn vị.",
                    "It gains no control of the unit's keys, name or status.",
                    known="authority",
                )
            },
        )


class DatedName(Value):
    """A unit's full, short and English names, valid from a given date."""

    name_vi: Name
    short_vi: Name
    name_en: Name | None = None
    valid_from: date


class UnitReferenced(RegistryEvent, DerivedEventData):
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

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="ghi nhận đơn vị của cơ quan khác",
            vi="Ghi nhận thông tin của {unit}, đơn vị do {authority} quản lý",
            en="The details of {unit}, a unit of {authority}, were recorded",
        )


class UnitReferenceEnded(RegistryEvent, DerivedEventData):
    """The consent for another authority's unit was withdrawn, so none of its memberships here lasts beyond *last_day*."""

    TYPE: ClassVar[str] = "thidua.units.unit-reference-ended.v1"
    SINCE: ClassVar[int] = 3
    unit: Code
    last_day: date

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thôi tham gia cụm của cơ quan khác",
            vi="{unit} thôi tham gia các cụm của cơ quan này sau ngày {last_day}",
            en="{unit} leaves this authority's clusters after {last_day}",
        )


class MembershipStarted(RegistryEvent):
    """A unit becomes a member of a cluster from a given date."""

    TYPE: ClassVar[str] = "thidua.units.membership-started.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    cluster: Code
    unit: Code
    valid_from: date
    basis: LegalBasis

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="tham gia cụm",
            vi="{unit} là thành viên của {cluster} từ ngày {valid_from}",
            en="{unit} is a member of {cluster} from {valid_from}",
            remedy=correctable_by_authority(
                "cluster", "unit", until=_MEMBERS_KEPT, effect=_LATEST_MEMBERSHIP
            ),
            labels={
                "cluster": FieldWords("Cụm thi đua", "Cluster", known="cluster"),
                "valid_from": FieldWords(
                    "Áp dụng từ ngày",
                    "In force from",
                    "Ngày đơn vị tham gia theo quyết định, không phải ngày nhập. Đơn vị không phải nộp báo cáo đã hết hạn trước ngày này.",
                    "The day on which the unit joined, not the day of entry. It owes no report that was due earlier.",
                ),
            },
        )


class MembershipEnded(RegistryEvent):
    """A unit leaves a cluster; *last_day* is its last day as a member."""

    TYPE: ClassVar[str] = "thidua.units.membership-ended.v1"
    ROLES: ClassVar[tuple[Role, ...]] = (Role.AUTHORITY,)
    cluster: Code
    unit: Code
    last_day: date
    basis: LegalBasis

    @classmethod
    def describe_type(cls) -> About:
        return About(
            name="thôi tham gia cụm",
            vi="{unit} thôi là thành viên của {cluster} sau ngày {last_day}",
            en="{unit} ceased to be a member of {cluster} after {last_day}",
            remedy=correctable_by_authority(
                "cluster", "unit", until=_MEMBERS_KEPT, effect=_LATEST_MEMBERSHIP
            ),
            labels={"cluster": FieldWords("Cụm thi đua", "Cluster", known="cluster")},
        )
