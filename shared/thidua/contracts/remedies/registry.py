"""The rules for correcting or withdrawing the events of an authority's registry, such as units and memberships."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from thidua.contracts import units as u
from thidua.contracts.base import Role
from thidua.contracts.remedies.remedy import Bilingual, NoRemedy, Remedy

if TYPE_CHECKING:
    from collections.abc import Mapping

    from thidua.contracts.base import EventData

_AUTHORITY: Final = (Role.AUTHORITY,)
_ANY_TIME: Final = Bilingual("Bất cứ lúc nào.", "At any time.")
_NO_EFFECT: Final = Bilingual("Không làm thay đổi kết quả nào.", "No result changes.")
_MEMBERS_KEPT: Final = Bilingual(
    "Bất cứ lúc nào. Nếu làm thay đổi thành viên của một bảng xếp hạng, cơ quan chủ trì phải mở lại việc chấm điểm trước.",
    "At any time. If it changes the members of a ranking, the authority must reopen scoring first.",
)
_UNITS_RESTORED: Final = Bilingual(
    "Đơn vị hoạt động và là thành viên theo nội dung mới. Danh sách bỏ phiếu đã chốt không thay đổi.",
    "The units exist and are members as now stated. The rolls of ballots already opened do not change.",
)
_LATEST_MEMBERSHIP: Final = Bilingual(
    "Áp dụng cho lần tham gia gần nhất của đơn vị trong cụm. Danh sách bỏ phiếu đã chốt không thay đổi.",
    "It applies to the unit's latest membership of the cluster. The rolls of ballots already opened do not change.",
)
_KEY_REPLACED: Final = Bilingual(
    "Sự kiện đã ký bằng khóa cũ vẫn được lưu và được sửa riêng từng sự kiện.",
    "Events signed with the old key stay in the log; each has its own remedy.",
)
_ARRIVALS_FIXED: Final = NoRemedy(
    Bilingual(
        "Giờ đến của các sự kiện sau đã được tính theo sự kiện này.",
        "The arrival times of later entries depend on it.",
    )
)


def _correctable_by_authority(*key: str, until: Bilingual, effect: Bilingual) -> Remedy:
    """Return the rule for an event type that the authority can both correct and withdraw."""
    return Remedy(key=key, correctable=True, withdrawn_by=_AUTHORITY, until=until, effect=effect)


REMEDIES: Final[Mapping[type[EventData], Remedy | NoRemedy]] = {
    u.LogOpened: NoRemedy(
        Bilingual(
            "Mọi chữ ký và mốc kiểm chứng đều dựa vào mục đầu tiên. Nếu sai, phải mở nhật ký mới.",
            "Every signature and checkpoint depends on the first entry. Start a new log instead.",
        )
    ),
    u.LogRestored: NoRemedy(
        Bilingual(
            "Đây là thông báo mất dữ liệu mà người kiểm tra phải luôn thấy được.",
            "It announces a data loss, which auditors must always be able to see.",
        )
    ),
    u.JudgeActivatedV2: NoRemedy(
        Bilingual(
            "Các sự kiện sau đã được xét theo phiên bản mới; không quay lại phiên bản cũ được.",
            "Later entries were decided by the new version, and versions never go back.",
        )
    ),
    u.ClockAdvanced: _ARRIVALS_FIXED,
    u.ClockCorrected: _ARRIVALS_FIXED,
    u.AuthorityEstablished: Remedy(
        key=("authority",), correctable=True, until=_ANY_TIME, effect=_NO_EFFECT
    ),
    u.CalendarPublishedV2: _correctable_by_authority(
        "year",
        until=_ANY_TIME,
        effect=Bilingual(
            "Thời hạn theo ngày làm việc được tính lại. Sự kiện đã được xét không thay đổi.",
            "Limits in working days are computed again. Events already decided do not change.",
        ),
    ),
    u.BaseSalarySet: _correctable_by_authority(
        "valid_from",
        until=_ANY_TIME,
        effect=Bilingual(
            "Tiền thưởng đã quyết định giữ nguyên cho đến khi chính quyết định đó được sửa.",
            "A reward already decided keeps its amount until that decision is itself corrected.",
        ),
    ),
    u.RegulationIssuedV3: _correctable_by_authority(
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
    u.DossierRequirementsSet: _correctable_by_authority(
        "year",
        until=_ANY_TIME,
        effect=Bilingual(
            "Hồ sơ được đối chiếu với danh mục mới.", "Dossiers are compared with the new list."
        ),
    ),
    u.UnitRegisteredV2: _correctable_by_authority(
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
    u.UnitRenamedV2: _correctable_by_authority(
        "unit",
        "valid_from",
        until=_ANY_TIME,
        effect=Bilingual(
            "Các trang và văn bản dùng tên đã sửa, hoặc tên trước đó nếu rút lại.",
            "Pages and documents use the corrected name, or the previous one after a withdrawal.",
        ),
    ),
    u.LetterheadSet: Remedy(
        key=("unit",),
        correctable=True,
        withdrawn_by=(Role.AUTHORITY, Role.OWNER),
        until=_ANY_TIME,
        effect=_NO_EFFECT,
    ),
    u.AwardImported: _correctable_by_authority(
        "unit", "year", "reference", until=_ANY_TIME, effect=_NO_EFFECT
    ),
    u.UnitMerged: _correctable_by_authority(
        "into", "on", until=_MEMBERS_KEPT, effect=_UNITS_RESTORED
    ),
    u.UnitSplit: _correctable_by_authority(
        "unit", "on", until=_MEMBERS_KEPT, effect=_UNITS_RESTORED
    ),
    u.UnitDissolved: _correctable_by_authority("unit", until=_MEMBERS_KEPT, effect=_UNITS_RESTORED),
    u.KeyRegisteredV2: Remedy(superseded_by=(u.KeyRevoked,), until=_ANY_TIME, effect=_KEY_REPLACED),
    u.KeyRotated: Remedy(
        superseded_by=(u.KeyRotated, u.KeyRevoked), until=_ANY_TIME, effect=_KEY_REPLACED
    ),
    u.KeyRevoked: Remedy(
        superseded_by=(u.KeyRegisteredV2,),
        until=_ANY_TIME,
        effect=Bilingual(
            "Khóa đã thu hồi không dùng lại được; chủ khóa ký bằng khóa mới.",
            "A revoked key stays revoked; its owner signs with the new key.",
        ),
    ),
    u.InvitationIssued: Remedy(
        superseded_by=(u.InvitationRevoked,),
        until=Bilingual("Đến khi khóa mới có hiệu lực.", "Until the new key takes effect."),
        effect=_NO_EFFECT,
    ),
    u.InvitationAccepted: Remedy(
        superseded_by=(u.KeyRevoked, u.InvitationRevoked), until=_ANY_TIME, effect=_KEY_REPLACED
    ),
    u.InvitationRevoked: Remedy(
        superseded_by=(u.InvitationIssued,), until=_ANY_TIME, effect=_NO_EFFECT
    ),
    u.ReadTokenIssued: Remedy(
        superseded_by=(u.ReadTokenRevoked,), until=_ANY_TIME, effect=_NO_EFFECT
    ),
    u.ReadTokenRevoked: Remedy(
        superseded_by=(u.ReadTokenIssued,), until=_ANY_TIME, effect=_NO_EFFECT
    ),
    u.DelegateAppointed: Remedy(
        key=("unit", "delegate"),
        correctable=True,
        withdrawn_by=(Role.AUTHORITY, Role.OWNER),
        until=_ANY_TIME,
        effect=Bilingual(
            "Không làm thay đổi kết quả nào. Họ tên đã ghi nhầm vẫn xóa được.",
            "No result changes. The name entered by mistake can still be erased.",
        ),
    ),
    u.PersonalDataErased: NoRemedy(
        Bilingual("Dữ liệu đã xóa không khôi phục được.", "Erased data cannot be restored.")
    ),
    u.TextWithheld: Remedy(
        key=("position",),
        withdrawn_by=_AUTHORITY,
        until=_ANY_TIME,
        effect=Bilingual("Nội dung được hiển thị lại.", "The text is shown again."),
    ),
    u.FileTakenDown: Remedy(
        key=("file",),
        withdrawn_by=_AUTHORITY,
        until=_ANY_TIME,
        effect=Bilingual(
            "Tệp đã xóa không tự khôi phục, nhưng đơn vị được gửi lại.",
            "The deleted file does not come back, but its owner may upload it again.",
        ),
    ),
    u.AccessGranted: Remedy(superseded_by=(u.AccessRevoked,), until=_ANY_TIME, effect=_NO_EFFECT),
    u.AccessRevoked: Remedy(superseded_by=(u.AccessGranted,), until=_ANY_TIME, effect=_NO_EFFECT),
    u.ClusterFormed: _correctable_by_authority(
        "cluster",
        until=Bilingual(
            "Đính chính bất cứ lúc nào. Chỉ rút lại khi cụm không có thành viên, cách tổ chức, quy định riêng hay năm thi đua nào.",
            "Correct it at any time. Withdraw it once the cluster has no membership, organisation, regulation or opened year.",
        ),
        effect=_NO_EFFECT,
    ),
    u.ClusterOrganised: _correctable_by_authority(
        "cluster",
        "year",
        until=_MEMBERS_KEPT,
        effect=Bilingual(
            "Sự kiện gửi sau theo cách tổ chức mới, hoặc cách tổ chức của năm trước nếu rút lại.",
            "Later events follow the corrected organisation, or that of the previous year after a withdrawal.",
        ),
    ),
    u.UnitShared: Remedy(
        key=("unit", "authority"),
        withdrawn_by=(Role.AUTHORITY, Role.OWNER),
        until=_ANY_TIME,
        effect=Bilingual(
            "Đơn vị thôi là thành viên các cụm của cơ quan thứ hai sau ngày rút lại; kết quả các năm trước vẫn giữ nguyên.",
            "The unit's memberships under the second authority end on that day; earlier years keep their results.",
        ),
    ),
    u.MembershipStarted: _correctable_by_authority(
        "cluster", "unit", until=_MEMBERS_KEPT, effect=_LATEST_MEMBERSHIP
    ),
    u.MembershipEnded: _correctable_by_authority(
        "cluster", "unit", until=_MEMBERS_KEPT, effect=_LATEST_MEMBERSHIP
    ),
    u.DeadlineExtended: Remedy(
        key=("deadline",),
        superseded_by=(u.DeadlineExtended,),
        until=Bilingual(
            "Đến khi kết thúc năm thi đua; riêng hạn báo cáo, đến khi kết thúc chấm điểm.",
            "Until the year is closed; for the deadlines of reports, until scoring is closed.",
        ),
        effect=Bilingual(
            "Lần gia hạn sau thay lần trước; ghi đúng ngày cuối của quy định là hủy gia hạn. Nội dung đã nhận vẫn được giữ.",
            "The later extension applies, and the regulation's own last day cancels it. Recorded submissions stay recorded.",
        ),
    ),
    u.RegistryEventWithdrawn: NoRemedy(
        Bilingual(
            "Nếu rút nhầm, gửi lại nội dung gốc thành sự kiện mới.",
            "To undo a withdrawal, publish the original again as a new event.",
        )
    ),
}
