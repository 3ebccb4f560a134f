"""
Manual clearing of the alarm with which the archive blocks writes to the log.

The operator must give a reason, and the cause of the alarm must have been fixed.
"""

from typing import Final

from services.archive.gatekeeper import compare_log_with_archive
from services.backups.verified_log import final_checkpoint
from thidua.audit.authentic import Authenticity
from thidua.errors import StopError, ThiduaError
from thidua.language import both, message_of
from thidua.log import EventLog, read_entry
from thidua.ownership import copy_owner
from thidua.tlog.policy import Policy
lazy from services.archive.store import SealedLog

PAGE: Final = 500
MIN_REASON_LENGTH: Final = 5
"""The minimum length of a reason in characters, the same as in the event contracts."""


class AlarmNotClearedError(ThiduaError):
    """The alarm could not be cleared."""

    remedy = both("Cảnh báo còn nguyên.", "The alarm is still raised.")

    def __init__(self, vi: str, en: str) -> None:
        super().__init__(both(vi, en))


async def clear_archive_alarm(
    archive: SealedLog, event_log: EventLog, policy: Policy, *, reason: str, moment: str
) -> dict[str, object]:
    """
    Clear the alarm with which the archive blocks writes to the log.

    Return a record of the alarm, the operator's reason, the time and the last archived position. Raise
    :class:`AlarmNotClearedError` if there is no alarm, no reason is given, or the fault persists. Raise
    ``ArchiveLockedError`` while another process is writing to the archive.
    """
    if len(reason.strip()) < MIN_REASON_LENGTH:
        raise AlarmNotClearedError("cần nêu lý do", "a reason is needed")
    with archive.lock_out_writers():
        alarm = archive.read_gate_state().alarm
        if alarm is None:
            raise AlarmNotClearedError("không có cảnh báo nào", "there is no alarm")
        if (fault := await find_remaining_archive_error(archive, event_log, policy)) is not None:
            raise AlarmNotClearedError(f"lỗi vẫn còn: {fault}", f"the fault persists: {fault}")
        lifted: dict[str, object] = {
            "alarm": alarm,
            "reason": reason.strip(),
            "at": moment,
            "sealed": archive.position,
        }
        archive.clear_alarm(lifted)
        # Under Compose the operator is root, and the archive's process must still open the rewritten files.
        for path in archive.folder.iterdir():
            copy_owner(archive.folder, path)
    return lifted


async def find_remaining_archive_error(
    archive: SealedLog, event_log: EventLog, policy: Policy
) -> str | None:
    """Describe why the log differs from the archive or its new entries cannot be archived. Return ``None`` if all is well."""
    sealed, tail = archive.position, await event_log.tail()
    if sealed:
        final_checkpoint(archive.public, Policy(policy.log))
    if tail < sealed:
        return f"the log ends at position {tail}, but {sealed} entries are sealed"
    fault = (
        await compare_log_with_archive(archive, event_log) or (await event_log.outline()).fault()
    )
    if fault is not None:
        return fault
    authentic = Authenticity(policy.log.name, policy.root_spki)
    try:
        for position, raw in archive.tile_folder().entries():
            authentic.take(read_entry(position, raw), signatures=False)
        while page := await event_log.read(authentic.position, PAGE):
            for entry in page:
                authentic.take(entry)
    except StopError as error:
        return message_of(error)
    return None
