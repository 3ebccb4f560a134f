"""What only people can do after a recovery, as far as it applies to the installation."""

import shlex
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Final, Literal, Self

from pydantic import BaseModel, ValidationError

from services.common.installation.suggestions import FOLDER, with_commands
from thidua.language import both, concat
lazy from services.tools.installation.protocol import Installation
lazy from services.tools.installation.site_settings import SiteSettings

_LISTED_KEYS: Final = 10


class Outcome(BaseModel):
    """What a recovery has done so far. The defaults are safe for a restore whose result was lost in an interruption."""

    since: str
    """The time from which entries may be lost, as the operator reads it."""
    stage: Literal["restoring", "restored", "starting"] = "starting"
    is_new_machine: bool = True
    has_older_addresses: bool = True
    """Whether the mail addresses are those of a backup."""
    may_have_lost: bool = True
    announced: bool | None = None
    former_key: bool = False
    can_start: bool = True
    may_have_been_public: bool = False
    lacks_staff_key: bool = False
    """Whether no person at the authority can sign in the restored log."""
    lost_keys: list[str] = []
    """The offices' keys that the lost entries are known to have registered."""
    arguments: list[str] = []
    """Those of the command, with which the status names it if it is interrupted."""

    @classmethod
    def read(cls, path: Path) -> Self | None:
        try:
            return cls.model_validate_json(path.read_bytes())
        except FileNotFoundError:
            return None
        except ValidationError:
            return cls(since="?", stage="restoring")


@dataclass(frozen=True, slots=True)
class Surroundings:
    """
    What the recovered installation has beside its log.

    ``unconfirmed_folder`` is a backup folder outside the data that is not known to be on other hardware, and
    ``unconfirmed_keys`` a copy of the keys that the status will ask about.
    """

    is_members_only: bool
    has_root_key: bool
    has_vault: bool
    keeps_backups_elsewhere: bool
    unconfirmed_folder: str | None
    unconfirmed_keys: str | None
    copy_with_root_key: str | None


def describe_next_steps(
    site: Installation, settings: SiteSettings, outcome: Outcome, surroundings: Surroundings
) -> Iterator[str]:
    steps = [
        *_before_opening(site, settings, outcome, surroundings),
        *_afterwards(site, outcome, surroundings),
    ]
    if not outcome.may_have_lost:
        yield both(
            "Sổ không mất mục nào, nên không ai phải gửi lại.",
            "No entry was lost, so nobody resends.",
        )
    if steps:
        yield both("VIỆC CẦN LÀM TIẾP", "WHAT REMAINS TO DO")
    for number, step in enumerate(steps, 1):
        yield concat(f"{number}. ", step)
    if outcome.may_have_lost:
        yield both(
            "Chi tiết: docs/vi/van-hanh/khoi-phuc.md, mục Sau khi khôi phục.",
            "Details: docs/operate/recover.md, After a restore.",
        )


def list_keys(kids: Sequence[str]) -> str:
    others = len(kids) - _LISTED_KEYS
    return ", ".join(kids[:_LISTED_KEYS]) + (f" (+{others})" if others > 0 else "")


def _before_opening(
    site: Installation, settings: SiteSettings, outcome: Outcome, surroundings: Surroundings
) -> Iterator[str]:
    if not outcome.can_start:
        yield both(
            f"Bản sao thiếu khóa nên hệ thống chưa khởi động được. Hãy chạy {site.admin} log replace-keys --yes",
            f"The copy lacks keys, so the system cannot start yet. Run {site.admin} log replace-keys --yes",
        )
    if not outcome.can_start or not site.is_started:
        yield concat(both("Khởi động", "Start the system"), f": {site.start}")
    if not outcome.may_have_lost:
        if outcome.has_older_addresses:
            yield both(
                "Làm lại việc xóa, hủy đăng ký địa chỉ thư sau lần sao lưu cuối.",
                "Repeat the erasures and unsubscriptions of mail addresses since the last backup.",
            )
        return
    yield _describe_closure(site, settings)
    if outcome.lacks_staff_key:
        yield _describe_invitation(site, surroundings)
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
    yield _describe_lost_keys(outcome)
    yield both(
        "Những gì ký bằng khóa vừa thu hồi lại cũng không gửi lại được (KEY_EXPIRED); đơn vị nhập lại bằng khóa khác.",
        "Nor can what a key signed be resent once it is revoked again (KEY_EXPIRED); its office enters that anew with another key.",
    )
    yield both(
        "Đề nghị gửi lại phần bị mất. Trước hết, cán bộ mở Bàn làm việc bằng trình duyệt đã ký. Sau đó các phần mềm chạy thidua outbox flush: cơ quan chủ trì, Cụm trưởng, các đơn vị. Lặp lại đến khi không còn việc nào chờ. Việc nào bị từ chối thì nhập lại; chưa xong thì kết quả trên trang chưa đúng.",
        "Have the lost events resent. First, staff open the desk in the browser that signed. Then programs run thidua outbox flush: the authority's, the chairs', the units'. Repeat this until no event waits. What is refused must be entered again; until then, the site's results are incomplete.",
    )


def _describe_invitation(site: Installation, surroundings: Surroundings) -> str:
    command = f"{site.admin} log invite"
    if not surroundings.has_root_key:
        command += f" --root-key {shlex.quote(surroundings.copy_with_root_key or FOLDER)}"
    step = both(
        "Không cán bộ nào của cơ quan chủ trì có khóa trong sổ vừa khôi phục. Hãy dùng khóa gốc cấp đường dẫn để cán bộ tạo khóa mới:",
        "No person at the authority has a key in the restored log. Use the root key to give its clerk a link for a new key:",
    )
    return with_commands(step, command)


def _describe_lost_keys(outcome: Outcome) -> str:
    step = both(
        f"Khóa được đăng ký từ {outcome.since} không còn trong sổ (KEY_UNKNOWN), nên không gửi lại được những gì đã ký bằng khóa đó. Cơ quan chủ trì mời lại các đơn vị, cán bộ này, và họ nhập lại các việc đã mất.",
        f"A key that was registered since {outcome.since} is unknown again (KEY_UNKNOWN), so what it signed cannot be resent. The authority invites those units and people again, and they enter the lost acts anew.",
    )
    if not outcome.lost_keys:
        return step
    return concat(step, " ", both("Trong số đó", "Among them"), f": {list_keys(outcome.lost_keys)}")


def _describe_closure(site: Installation, settings: SiteSettings) -> str:
    if site.closing_line(settings) is None:
        return both(
            "Trang chỉ nghe ở 127.0.0.1. Nếu có proxy riêng phía trước, chưa bật proxy đó; từ máy khác, vào trang qua ssh -L.",
            "The site listens on 127.0.0.1 only. If a proxy of your own belongs in front of it, leave that off; from another machine, use ssh -L.",
        )
    return both(
        "Trang tạm thời chỉ nghe ở 127.0.0.1, vì khóa đã thu hồi lại dùng được và các Bàn làm việc sẽ gửi lại ngay. Từ máy khác, vào trang qua ssh -L.",
        "For now the site listens on 127.0.0.1 only, because revoked keys work again and desks resend at once. From another machine, use ssh -L.",
    )


def _describe_opening(site: Installation, settings: SiteSettings) -> str:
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


def _afterwards(site: Installation, outcome: Outcome, surroundings: Surroundings) -> Iterator[str]:
    if outcome.may_have_been_public and surroundings.is_members_only:
        step = both(
            "Hiện chỉ thành viên xem được sổ. Nếu ngay trước sự cố sổ vẫn công khai, hãy công khai lại:",
            "Only members can read the log now. If it was still public just before the loss, make it public again:",
        )
        yield with_commands(step, site.make_public)
    if not surroundings.has_root_key:
        yield both(
            "Máy này không có khóa gốc: hãy giữ bản sao khóa có khóa gốc, và nêu bản sao đó bằng --root-key khi lệnh cần.",
            "This machine has no root key: keep the copy of the keys that has it, and name it with --root-key when a command needs it.",
        )
    if outcome.is_new_machine and not surroundings.has_vault:
        yield both(
            "Kho dữ liệu cá nhân chưa được khôi phục; bỏ qua nếu kho chưa có họ tên nào. Nếu có bản sao lưu của kho, xem mục Khôi phục kho dữ liệu cá nhân.",
            "The vault of personal data was not restored; ignore this if it had no names. If you have its backup, see “Restoring the vault”.",
        )
    if folder := surroundings.unconfirmed_folder:
        confirm = f"{site.admin} backups confirm-folder --place"
        yield both(
            f"Bản sao lưu được ghi vào {folder}. Nếu đó là NAS, hãy gắn ổ trước khi khởi động lại, rồi chạy {confirm} NAS",
            f"Backups go to {folder}. If that is a NAS, mount it before the next start, and run {confirm} NAS",
        )
    elif not surroundings.keeps_backups_elsewhere:
        yield both(
            "Bản sao lưu mới chỉ được ghi ngay trên máy này; xem mục Sao lưu lên NAS.",
            "New backups are written only on this machine; see “A folder on other hardware”.",
        )
    if keys := surroundings.unconfirmed_keys:
        confirm = f"{site.admin} backups confirm-copy {shlex.quote(keys)} --place"
        yield both(
            f"Ghi nhận nơi cất bản sao khóa vừa dùng: {confirm} 'NƠI CẤT'",
            f"Record where you keep this copy of the keys: {confirm} 'WHERE IT IS'",
        )
    if not outcome.is_new_machine:
        return
    if not site.is_started:
        yield both(
            "Cho hệ thống tự chạy khi bật máy: docs/vi/van-hanh/mot-may.md, mục Tự chạy khi bật máy.",
            "Make it start at boot: docs/operate/one-machine.md, Start at boot.",
        )
    yield both(
        "Nếu máy cũ bị lấy cắp, phải thay mọi khóa: docs/vi/van-hanh/khoa.md, mục Có người nghỉ việc hoặc máy chủ bị lấy cắp.",
        "If the old machine was stolen, replace every key: docs/operate/keys.md#somebody-left-or-the-server-was-stolen",
    )
