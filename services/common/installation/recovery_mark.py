"""The file by which ``thidua recover`` tells a start and the status that it has not finished."""

from pathlib import Path
from typing import Final, Self

from pydantic import BaseModel, ValidationError

from thidua.language import both

RECOVERY_MARK: Final = "unfinished-recovery.json"
"""The mark of ``thidua recover``, whose steps go on after its restore."""
UNFINISHED: Final = both("Việc khôi phục chưa xong.", "The recovery is unfinished.")
RUN_AGAIN: Final = both(
    "Hãy chạy lại lệnh sau, với cùng bản sao khóa và bản sao lưu như lần trước:",
    "Run this again, with the same copy of the keys and backups as before:",
)
AWAITING: Final = both(
    "Việc khôi phục đang chờ biên nhận của các cơ quan; trang chỉ hiện thông báo.",
    "The recovery awaits the offices' receipts; the site shows only a notice.",
)
COLLECT: Final = both(
    "Hãy gom các tệp biên nhận vào một thư mục, rồi chạy lệnh sau với thư mục đó:",
    "Collect their files in one folder, and run this with that folder:",
)


class RecoveryMark(BaseModel):
    """How far an interrupted recovery came, and the arguments of its command."""

    stage: str
    arguments: list[str] = []
    origin: str = ""

    @classmethod
    def read(cls, archive: Path) -> Self | None:
        # Release 0.13.0 wrote no stage, and a system may have run beside its mark since.
        try:
            return cls.model_validate_json((archive / RECOVERY_MARK).read_bytes())
        except FileNotFoundError, ValidationError:
            return None

    @property
    def allows_start(self) -> bool:
        """Whether only the start and the list of the remaining steps are left."""
        return self.stage == "starting"

    @property
    def awaits_receipts(self) -> bool:
        """Whether the log is restored, but lost entries may still be put back."""
        return self.stage == "awaiting"

    @property
    def problem(self) -> str:
        return AWAITING if self.awaits_receipts else UNFINISHED

    @property
    def advice(self) -> str:
        """The sentence that introduces the command."""
        return COLLECT if self.awaits_receipts else RUN_AGAIN
