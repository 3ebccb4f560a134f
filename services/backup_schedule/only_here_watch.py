"""The caretaker's watch over how long entries stay only on this machine, and what the status says about it."""

from datetime import datetime
from typing import assert_never

import structlog

from services.backup_schedule.copy_records import read_copies
from services.backups.backup_report import NO_SECOND_PLACE
from services.backups.destination import is_confirmed
from services.common.installation.only_here import (
    OnlyHere,
    Protection,
    read_only_here,
    write_only_here,
)
from services.common.installation.suggestions import FOLDER, operator_command
from thidua.clock import from_ms
from thidua.language import both, concat
lazy from services.backup_schedule.backup_scheduler import BackupScheduler
lazy from services.backup_schedule.live_log import LiveContents
lazy from services.backups.backup_report import Uncopied

log = structlog.get_logger(__name__)


class OnlyHereWatch:
    """The latest measurement, which outlasts a restart and a silent backup folder. A sandbox has none."""

    def __init__(self, scheduler: BackupScheduler) -> None:
        self._scheduler = scheduler
        self._settings = scheduler.settings
        self._stored = read_only_here(self._settings.notices_dir, self._settings.origin)
        self._latest = self._stored

    async def update(self, live: LiveContents | None, uncopied: Uncopied | None) -> None:
        """Take a new measurement into account; either part is ``None`` if it could not be read."""
        if self._settings.is_sandbox:
            return
        try:
            protection = self._read_protection()
        except OSError:
            # The report on the backups names the unreadable file.
            return
        latest = self._latest or OnlyHere(origin=self._settings.origin, protection=protection)
        latest = latest.model_copy(update={"protection": protection})
        if live is not None:
            latest = await self._advance(latest, live, uncopied)
        self._latest = latest
        self._store(latest)

    def problems(self, now: datetime) -> dict[str, str]:
        if self._latest is None or (days := self._latest.days_if_overdue(now)) is None:
            return {}
        summary = both(
            f"có mục chỉ nằm ở máy này đã {days} ngày",
            f"entries have been only on this machine for {days} days",
        )
        confirm = operator_command("backups confirm-copy")
        set_up = operator_command(f"second-place {FOLDER}")
        remedy = both(
            f"hãy chép một bản sao lưu mới ra ổ đĩa ngoài rồi chạy {confirm}, hoặc lập nơi lưu thứ hai bằng {set_up}",
            f"copy a new backup to an external disk and run {confirm}, or set up a second place with {set_up}",
        )
        return {"only-here-for-days": concat(summary, ": ", remedy)}

    def warnings(self) -> dict[str, str]:
        if self._latest is None:
            return {}
        set_up = operator_command(f"second-place {FOLDER}")
        match self._latest.protection:
            case "undecided":
                return {NO_SECOND_PLACE: ask_for_second_place(operator_command("").strip())}
            case "backups":
                text = both(
                    f"chỉ các bản sao lưu được đưa ra ngoài máy, nên mất máy là mất các mục mới nhất; để giữ mọi mục ở hai máy, chạy {set_up}",
                    f"only backups leave this machine, so its loss would lose the newest entries; to keep every entry on two machines, run {set_up}",
                )
                return {"only-backups-elsewhere": text}
            case "commit-point" | "by-hand":
                return {}
            case other:
                assert_never(other)

    def _read_protection(self) -> Protection:
        settings = self._settings
        if settings.commit_point_address is not None:
            return "commit-point"
        if settings.backup_hours and (is_confirmed(settings.home) or settings.bucket_address):
            return "backups"
        return "by-hand" if read_copies(settings.home).by_hand else "undecided"

    async def _advance(
        self, last: OnlyHere, live: LiveContents, uncopied: Uncopied | None
    ) -> OnlyHere:
        position = live.history.position
        copied = position
        if uncopied is not None:
            copied = position - uncopied.entries
        elif last.copied is not None and not live.has_commit_point:
            # Nothing can have reached a backup folder that cannot be read.
            copied = min(last.copied, position)
        since = None
        if copied < position:
            if (arrival_ms := await self._scheduler.live_log.read_arrival_ms(copied + 1)) is None:
                return last
            since = from_ms(arrival_ms)
        return last.model_copy(update={"copied": copied, "since": since})

    def _store(self, latest: OnlyHere) -> None:
        if self._settings.notices_dir is None or latest == self._stored:
            return
        try:
            write_only_here(self._settings.notices_dir, latest)
        except OSError as error:
            log.warning("notice_not_stored", reason=error.strerror)
        else:
            self._stored = latest


def ask_for_second_place(admin: str) -> str:
    """Return the request to an operator who has not decided yet, and whose commands begin with *admin*."""
    return both(
        f"sổ chưa có nơi lưu thứ hai; hãy chạy {admin} second-place {FOLDER} với một thư mục trên NAS, hoặc {admin} backups by-hand nếu cơ quan tự chép bản sao lưu hằng tuần",
        f"the log has no second place; run {admin} second-place {FOLDER} with a folder on a NAS, or {admin} backups by-hand if the office copies a backup every week",
    )
