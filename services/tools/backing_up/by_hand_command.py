"""``thidua backups by-hand``: the decision to do without a second place."""

from services.backup_schedule.copy_records import read_copies, write_copies
from services.common.installation.exits import exit_on_error
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.only_here import LONGEST_DAYS
from services.common.installation.suggestions import operator_command
from services.tools.options import HOME, Home
from thidua.cli.help import command_help
from thidua.cli.terminal import echo
from thidua.language import both


@command_help(
    """
    Ghi nhận cơ quan tự chép bản sao lưu ra ngoài máy.

    Hệ thống sẽ thôi hỏi về nơi lưu thứ hai, nhưng vẫn báo lỗi khi có mục chỉ nằm ở máy này đã mười ngày.
    """
)
def by_hand(home: Home = HOME) -> None:
    """
    Record that the office copies its backups by hand.

    You are no longer asked for a second place, but the status still fails once an entry has been only on this
    machine for ten days.
    """
    with exit_on_error():
        GenesisRecord.read(home)
        write_copies(read_copies(home).model_copy(update={"by_hand": True}), home)
    confirm = operator_command("backups confirm-copy")
    echo(both("ĐÃ GHI NHẬN", "RECORDED"))
    echo(
        both(
            f"Hằng tuần, hãy chép bản sao lưu mới nhất ra ổ đĩa ngoài rồi chạy {confirm}. Nếu mất máy này, các mục sau lần chép cuối sẽ mất. Sau {LONGEST_DAYS} ngày chưa chép, hệ thống sẽ báo lỗi.",
            f"Every week, copy the newest backup to an external disk, and run {confirm}. Losing this machine loses the entries since the last copy. The status fails after {LONGEST_DAYS} days without one.",
        )
    )
