"""The kinds of problem that need an operator, and what to do about each."""

from dataclasses import dataclass
from typing import Final, Literal

from services.common.installation.suggestions import with_commands
from thidua.language import both, concat

Kind = Literal[
    "arrival-time",
    "backup",
    "certificate",
    "clock",
    "commit-point",
    "database",
    "delivery",
    "disk",
    "disk-full",
    "entry-point",
    "evidence",
    "gate",
    "halted",
    "judge-version",
    "key-change",
    "parked",
    "process",
    "redis",
    "redis-disk",
    "redis-memory",
    "restore",
    "rollback",
    "self-check",
    "setting",
    "stream",
    "stuck",
    "tables",
    "task",
]

_READ_LOG: Final = both("Đọc nhật ký của tiến trình đó.", "Read that process's log.")
_FREE_SPACE: Final = both(
    "Giải phóng hoặc mở rộng ổ đĩa; không xóa dữ liệu của sổ.",
    "Free up or extend the disk; do not delete the log's data.",
)
REMEDIES: Final[dict[Kind, str]] = {
    "arrival-time": both(
        "Nếu giờ của máy hiện đã đúng, hãy báo cơ quan chủ trì rằng các hạn trước thời điểm đó bị coi là đã qua; nếu sai từ một tuần trở lên, chạy log correct-clock. Xem docs/vi/van-hanh/su-co.md, mục Đồng hồ sai.",
        "If the machine's time is right now, tell the authority that deadlines before then count as passed; for an error of a week or more, run log correct-clock. See docs/operate/faults.md, A wrong clock.",
    ),
    "backup": (
        both(
            "Chạy lệnh xem tình trạng (status) để biết nguyên nhân và cách khắc phục. Kiểm tra nơi lưu bản sao còn chỗ trống, đã được gắn và còn ghi được không.",
            "Run the status command for the cause and the remedy. Check that the backup destination has free space, and is mounted and writable.",
        )
    ),
    "certificate": both("Gia hạn chứng thư TLS.", "Renew the TLS certificate."),
    "clock": both(
        "Chỉnh lại giờ của máy và bật đồng bộ giờ.",
        "Correct the clock and enable time synchronisation.",
    ),
    "commit-point": (
        both(
            "Kiểm tra NAS hoặc kho S3, đường mạng và dung lượng; sổ sẽ tự ghi tiếp. Chỉ khi không chờ được, như đang họp hội nghị, mới chạy commit-point disable.",
            "Check the NAS or the bucket, the network and the free space; recording resumes by itself. Run commit-point disable only if you cannot wait, as in a conference.",
        )
    ),
    "database": both(
        "Đọc nhật ký của cơ sở dữ liệu; nếu đã dừng, hãy khởi động lại.",
        "Read the database's log, and start it if it has stopped.",
    ),
    "delivery": (
        both(
            "Xem nơi nào chưa nhận được; sửa máy chủ thư hoặc địa chỉ của nơi đó, hoặc báo cho bên nhận webhook.",
            "See who is affected; fix the mail server or that office's address, or contact the webhook's receiver.",
        )
    ),
    "disk": _FREE_SPACE,
    "disk-full": _FREE_SPACE,
    "entry-point": _READ_LOG,
    "evidence": (
        both(
            "Nhật ký của cổng tiếp nhận nêu nguyên nhân (evidence_waits), hoặc tệp và đơn vị gửi (evidence_file_waits).",
            "The door's log names the cause (evidence_waits), or the file and its unit (evidence_file_waits).",
        )
    ),
    "gate": (
        both(
            "Đọc nhật ký của archive; không sửa dữ liệu trong Redis.",
            "Read the archive's log; change nothing in Redis.",
        )
    ),
    "halted": (
        both(
            "Đọc nhật ký, khắc phục nguyên nhân rồi khởi động lại tiến trình đó.",
            "Read that process's log, fix the cause, then restart it.",
        )
    ),
    "judge-version": both(
        "Hỏi ý kiến cơ quan lập sổ, rồi áp dụng phiên bản mới hoặc ghi nhận việc giữ phiên bản cũ.",
        "Ask the founding authority, then activate the new version, or record that the old one is kept.",
    ),
    "key-change": (
        both(
            "Gọi điện hỏi cơ quan chủ trì có thực hiện thay đổi này không; nếu không, xem",
            "Ask the authority by telephone whether it made this change; if not, see",
        )
        + " docs/vi/van-hanh/khoa.md, docs/operate/keys.md"
    ),
    "parked": both("Gửi lý do cho người phát triển.", "Send the reasons to the developers."),
    "process": _READ_LOG,
    "redis": both(
        "Khởi động Redis và đọc nhật ký của nó; nếu chạy trên một máy không có Docker, hãy đọc thông báo của lệnh đang chạy hệ thống.",
        "Start Redis and read its log; without Docker, read the output of the command that runs the system.",
    ),
    "redis-disk": _FREE_SPACE,
    "redis-memory": (
        both(
            "Sao lưu để sổ trong Redis được cắt bớt, hoặc tăng giới hạn bộ nhớ.",
            "Make a backup so that the log can be trimmed, or raise the memory limit.",
        )
    ),
    "restore": both("Báo cho cơ quan chủ trì.", "Contact the authority."),
    "rollback": (
        both(
            "Giữ một bản sao dữ liệu, hỏi người quản lý máy chủ rồi báo cho cơ quan chủ trì.",
            "Keep a copy of the data, ask whoever manages the machine, then contact the authority.",
        )
    ),
    "self-check": (
        both(
            "Giữ một bản sao dữ liệu rồi tìm nguyên nhân.",
            "Keep a copy of the data and find the cause.",
        )
    ),
    "setting": (
        both(
            "Sửa thiết lập đó rồi khởi động lại hệ thống.",
            "Correct that setting, then restart the system.",
        )
    ),
    "stream": (
        both(
            "Địa chỉ /health/ready của cổng tiếp nhận nêu bên gửi.",
            "The door's /health/ready names the publisher.",
        )
    ),
    "stuck": (
        both(
            "Xem CPU và ổ đĩa; tiến trình vẫn đứng thì khởi động lại.",
            "Check the CPU and the disk; restart the process if it makes no progress.",
        )
    ),
    "tables": (
        both(
            "Giữ một bản sao, tìm nguyên nhân rồi dựng lại số liệu.",
            "Keep a copy, find the cause, then rebuild the read models.",
        )
    ),
    "task": (
        both(
            "Tìm task_failed trong nhật ký của tiến trình đó; tác vụ bị treo thì khởi động lại.",
            "Look for task_failed in that process's log; restart the process if the task hangs.",
        )
    ),
}


@dataclass(frozen=True, slots=True)
class Problem:
    """
    A condition that needs an operator.

    ``subject`` distinguishes problems of one kind, and stays the same while figures in ``summary`` change.
    ``detail`` is text from another process. It may quote an event or an address, so alerts never include it.
    ``commands`` help with the remedy.
    """

    kind: Kind
    summary: str
    subject: str = ""
    detail: str = ""
    commands: tuple[str, ...] = ()

    @property
    def key(self) -> str:
        """The identity of the problem from one check to the next."""
        return f"{self.kind}:{self.subject}" if self.subject else self.kind

    @property
    def remedy(self) -> str:
        return with_commands(REMEDIES[self.kind], *self.commands)

    def __str__(self) -> str:
        text = concat(self.summary, ": ", self.detail) if self.detail else self.summary
        return with_commands(text, *self.commands)
