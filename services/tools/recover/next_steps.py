"""What only people can do after a recovery, as far as it applies to the installation."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from pydantic import BaseModel

from thidua._language import both, concat

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.tools.recover.site_settings import SiteSettings
    from services.tools.recover.sites import Site

_BACKUP_FOLDERS: Final = ("THIDUA_BACKUPS", "THIDUA_BACKUP_DIR")


class Outcome(BaseModel):
    """What a restore has done. The defaults are safe for one whose result was lost in an interruption."""

    since: str
    """When the backup was made, as the operator reads it."""
    may_have_lost: bool = True
    announced: bool | None = None
    former_key: bool = False
    can_start: bool = True


def describe_next_steps(
    site: Site, settings: SiteSettings, outcome: Outcome, *, has_vault: bool
) -> Iterator[str]:
    steps = [
        *_before_opening(site, settings, outcome),
        *_afterwards(site, settings, has_vault=has_vault),
    ]
    yield both("VIỆC CẦN LÀM TIẾP", "WHAT REMAINS TO DO")
    for number, step in enumerate(steps, 1):
        yield concat(f"{number}. ", step)
    yield both(
        "Chi tiết: docs/vi/mat-may.md, mục Sau khi khôi phục.",
        "Details: docs/backup.md, After a restore.",
    )


def _before_opening(site: Site, settings: SiteSettings, outcome: Outcome) -> Iterator[str]:
    if not outcome.can_start:
        yield both(
            f"Bản sao thiếu khóa nên hệ thống chưa khởi động được. Hãy chạy {site.admin} log replace-keys --yes",
            f"The copy lacks keys, so the system cannot start yet. Run {site.admin} log replace-keys --yes",
        )
    if not outcome.can_start or not site.is_started:
        yield concat(both("Khởi động", "Start the system"), f": {site.start}")
    if not outcome.may_have_lost:
        yield both(
            "Sổ không mất mục nào, nên không ai phải gửi lại. Chỉ cần làm lại việc xóa, hủy đăng ký địa chỉ thư sau lần sao lưu cuối.",
            "No entry was lost, so nobody resends. Only repeat the erasures and unsubscriptions of mail addresses since the last backup.",
        )
        return
    yield _describe_closure(site, settings)
    if not outcome.announced:
        yield both(
            "Nếu các trang cảnh báo sổ đã được khôi phục, cơ quan chủ trì chọn “Ghi nhận việc khôi phục sổ” trên Bàn làm việc.",
            "If the pages warn of a restore, the authority chooses “Record the restore” at its desk.",
        )
    yield both(
        f"Làm lại mọi việc thu hồi khóa, mã, giấy mời và việc gỡ, xóa nội dung từ {outcome.since}, vì chúng đã có hiệu lực trở lại. Áp dụng lại phiên bản xét mới, nếu đã áp dụng sau lúc đó.",
        f"Repeat every revocation, takedown and erasure since {outcome.since}, because the restore has undone them. Also repeat an activation of a judge version since then.",
    )
    if outcome.former_key:
        yield both(
            "Bản sao lưu này có trước lần thay khóa: hãy làm lại các bước của lần thay đó.",
            "This backup predates a replacement of the keys: repeat the steps of that replacement.",
        )
    yield both(
        "Cơ quan chủ trì ghi lại đơn vị nào thực sự đã trễ hạn, rồi gia hạn những hạn đã qua kể từ lúc đó.",
        "The authority notes which units really were late, and then extends the deadlines that have passed since then.",
    )
    yield _describe_opening(site, settings)
    yield both(
        "Đề nghị gửi lại theo thứ tự: cơ quan chủ trì, Cụm trưởng, các đơn vị. Cán bộ mở Bàn làm việc bằng trình duyệt đã ký; phần mềm chạy thidua outbox flush.",
        "Have the lost events resent: the authority's, the chairs', then the units'. Staff open the desk in the browser that signed; programs run thidua outbox flush.",
    )


def _describe_closure(site: Site, settings: SiteSettings) -> str:
    if site.closing_line(settings) is None:
        return both(
            "Trang chỉ nghe ở 127.0.0.1. Nếu có proxy riêng phía trước, chưa bật proxy đó; từ máy khác, vào trang qua ssh -L.",
            "The site listens on 127.0.0.1 only. If a proxy of your own belongs in front of it, leave that off; from another machine, use ssh -L.",
        )
    return both(
        "Trang tạm thời chỉ nghe ở 127.0.0.1, vì khóa đã thu hồi lại dùng được và các Bàn làm việc sẽ gửi lại ngay. Từ máy khác, vào trang qua ssh -L.",
        "For now the site listens on 127.0.0.1 only, because revoked keys work again and desks resend at once. From another machine, use ssh -L.",
    )


def _describe_opening(site: Site, settings: SiteSettings) -> str:
    line = site.closing_line(settings)
    if line is None:
        return both(
            "Xong các việc trên mới bật proxy, nếu có.",
            "Only then turn your proxy on, if you have one.",
        )
    return both(
        f"Mở lại trang: xóa dòng cuối, {line}, của {site.settings_name}, rồi {site.restart.vi}.",
        f"Open the site: delete the last line, {line}, of {site.settings_name}, and {site.restart.en}.",
    )


def _afterwards(site: Site, settings: SiteSettings, *, has_vault: bool) -> Iterator[str]:
    if not has_vault:
        yield both(
            "Kho dữ liệu cá nhân chưa được khôi phục. Nếu có bản sao lưu của kho, xem mục Khôi phục kho dữ liệu cá nhân.",
            "The vault of personal data was not restored. If you have its backup, see “Restoring the vault”.",
        )
    folders = [settings.values.get(name, "") for name in _BACKUP_FOLDERS]
    if folder := next((one for one in folders if one.startswith("/")), None):
        confirm = f"{site.admin} backups confirm-folder --place"
        yield both(
            f"Bản sao lưu được ghi vào {folder}. Nếu đó là NAS, hãy gắn ổ trước khi khởi động lại, rồi chạy {confirm} NAS",
            f"Backups go to {folder}. If that is a NAS, mount it before the next start, and run {confirm} NAS",
        )
    else:
        yield both(
            "Thiết lập không nêu thư mục NAS nào, nên bản sao lưu mới được ghi ngay trên máy này. Nếu không dùng kho S3, xem mục Sao lưu lên NAS.",
            "The settings name no NAS, so new backups are written on this machine. Unless you use a bucket, see “A folder on other hardware”.",
        )
    yield both(
        f"Chạy {site.admin} status, và làm theo từng lưu ý. Máy mới chưa biết bản sao khóa vừa dùng; xem mục Ghi nhận lại bản sao khóa.",
        f"Run {site.admin} status, and act on each warning. This machine does not know your copy of the keys yet; see “Confirming the copy of the keys”.",
    )
    if not site.is_started:
        yield both(
            "Cho hệ thống tự chạy khi bật máy: docs/vi/mot-may.md, mục Tự chạy khi bật máy.",
            "Make it start at boot: docs/single-machine.md, Start at boot.",
        )
    yield both(
        "Nếu máy cũ bị lấy cắp, phải thay mọi khóa: docs/vi/van-hanh.md, mục Có người nghỉ việc hoặc máy chủ bị lấy cắp.",
        "If the old machine was stolen, replace every key: docs/security.md#somebody-left-or-the-server-was-stolen",
    )
