"""What only people can do after a recovery, as far as it applies to the installation."""

import shlex
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Final

from services.common.installation.suggestions import FOLDER, with_commands
from thidua.language import both, concat
lazy from services.tools.installation.protocol import Installation
lazy from services.tools.restoring.steps.outcome import Outcome

_LISTED_KEYS: Final = 10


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


def describe_waiting(site: Installation, outcome: Outcome) -> Iterator[str]:
    """Yield the steps that lead from the notice to an open site."""
    yield both(
        f"CHƯA XONG: có thể đã mất các mục ghi từ {outcome.since}, nên trang chỉ hiện thông báo.",
        f"NOT FINISHED: entries since {outcome.since} may be lost, so the site shows only a notice.",
    )
    steps = [
        both(
            "Đề nghị mọi cơ quan gửi tệp biên nhận: cán bộ mở địa chỉ thường dùng trên từng máy đã ký và bấm Lưu tệp biên nhận; phần mềm chạy thidua outbox receipts.",
            "Ask every office for its receipts: staff open the usual address on each device that has signed, and choose Save the receipts; programs run thidua outbox receipts.",
        ),
        with_commands(
            both(
                f"Gom các tệp vào một thư mục, rồi nêu thư mục đó thay cho {FOLDER}. Lệnh cho xem kế hoạch và hỏi trước khi ghi:",
                f"Collect the files in one folder, and give it as {FOLDER}. The command shows its plan, and asks before it writes:",
            ),
            f"{site.admin} recover {shlex.join(outcome.arguments)}",
        ),
    ]
    if not site.is_started:
        show = both(
            "Bật thông báo ở địa chỉ cũ (thêm --port nếu trước đây có dùng), nếu chưa bật",
            "Show the notice at the old address (add --port if you used it), unless it runs",
        )
        steps.insert(0, concat(show, f": {site.start}"))
    for number, step in enumerate(steps, 1):
        yield concat(f"{number}. ", step)
    yield both(
        "Nếu máy chủ bị lấy cắp, hoặc muốn bỏ hẳn các mục đó, hãy dùng --without-receipts thay cho --receipts.",
        "If the server was stolen, or you mean to give those entries up, use --without-receipts instead of --receipts.",
    )


def describe_next_steps(
    site: Installation, outcome: Outcome, surroundings: Surroundings
) -> Iterator[str]:
    steps = [
        *_first_steps(site, outcome, surroundings),
        *_afterwards(site, outcome, surroundings),
    ]
    if not outcome.may_have_lost:
        yield both(
            "Sổ không mất mục nào, nên không ai phải gửi lại.",
            "No entry was lost, so nobody resends.",
        )
    elif outcome.has_ended:
        yield both("Đã xong việc chờ biên nhận.", "The wait for receipts has ended.")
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


def _first_steps(site: Installation, outcome: Outcome, surroundings: Surroundings) -> Iterator[str]:
    if not outcome.can_start:
        yield both(
            f"Bản sao thiếu khóa nên hệ thống chưa khởi động được. Hãy chạy {site.admin} log replace-keys --yes",
            f"The copy lacks keys, so the system cannot start yet. Run {site.admin} log replace-keys --yes",
        )
    if not outcome.can_start or not site.is_started:
        start = both("Khởi động", "Start the system")
        if outcome.has_ended and outcome.can_start:
            start = both(
                "Nếu đang bật thông báo thì hệ thống tự khởi động. Nếu không, hãy khởi động",
                "If the notice is running, the system now starts by itself. Otherwise start it",
            )
        if not site.is_started:
            port = both("thêm --port nếu trước đây có dùng", "add --port if you used it")
            start = concat(start, " (", port, ")")
        yield concat(start, f": {site.start}")
    if not outcome.may_have_lost:
        if outcome.has_older_addresses:
            yield both(
                "Làm lại việc xóa, hủy đăng ký địa chỉ thư sau lần sao lưu cuối.",
                "Repeat the erasures and unsubscriptions of mail addresses since the last backup.",
            )
        return
    if outcome.lacks_staff_key:
        yield _describe_invitation(site, surroundings)
    if not outcome.announced:
        yield both(
            "Nếu các trang cảnh báo sổ đã được khôi phục, cơ quan chủ trì chọn “Ghi nhận việc khôi phục sổ” trên Bàn làm việc.",
            "If the pages warn of a restore, the authority chooses “Record the restore” at its desk.",
        )
    repeat = both(
        f"Làm lại ngay những việc thu hồi, gỡ, xóa từ {outcome.since} mà không có biên nhận nào đưa lại được, như việc làm bằng lệnh trên máy chủ và việc xóa địa chỉ thư.",
        f"At once repeat the revocations, takedowns and erasures since {outcome.since} that no receipt has brought back, such as those by commands on the server, and of mail addresses.",
    )
    yield with_commands(repeat, *outcome.undone_removals)
    if outcome.former_key:
        yield both(
            "Bản sao lưu này có trước lần thay khóa: hãy làm lại các bước của lần thay đó.",
            "This backup predates a replacement of the keys: repeat the steps of that replacement.",
        )
    yield _describe_lost_keys(outcome)
    if outcome.silent:
        offices = list_keys(outcome.silent)
        yield both(
            f"Báo ngay cho các Cụm trưởng: chưa có trả lời của {offices}. Thứ tự gửi lại: trước hết là các cơ quan này; sau đó Cụm trưởng gửi lại việc kết thúc, phê duyệt, mở biểu quyết; cuối cùng mới đến các phiếu. Cuộc biểu quyết đã quá hạn thì phải làm lại.",
            f"Tell the chairs now that these offices have not answered: {offices}. They resend first; then each chair resends its closings, approvals and ballots; the votes come last. A ballot whose deadline has passed is held again.",
        )
    yield both(
        "Đề nghị mọi cơ quan mở Bàn làm việc và chạy thidua outbox flush. Ở đó nêu những việc còn mất, để từng cơ quan gửi lại hoặc bỏ.",
        "Ask every office to open its desk and to run thidua outbox flush. Those name what is still lost, which the office resends or gives up.",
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
        f"Khóa được đăng ký từ {outcome.since} mà không được đưa lại thì không còn trong sổ (KEY_UNKNOWN); cơ quan chủ trì mời lại người giữ khóa.",
        f"A key that was registered since {outcome.since}, and was not put back, is unknown again (KEY_UNKNOWN); the authority invites its holder again.",
    )
    if not outcome.lost_keys:
        return step
    return concat(step, " ", both("Trong số đó", "Among them"), f": {list_keys(outcome.lost_keys)}")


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
