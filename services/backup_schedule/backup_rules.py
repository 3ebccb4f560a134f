"""Pure rules of the backup schedule: when a task is due, when it is overdue, and what to warn about."""

import math
from collections.abc import Callable, Container, Sequence
from datetime import datetime, timedelta
from pathlib import Path
from typing import Final

from services.backups.backup_report import (
    BACKUP_NOT_COPIED,
    KEYS_NOT_COPIED,
    BackupReport,
)
from services.common.installation.key_digests import list_secret_names, split_digests
from services.common.installation.suggestions import DIRECT, Installation, Suggestion, with_commands
from thidua.clock import LOCAL
from thidua.language import both, concat
lazy from services.backup_schedule.backup_state import (
    AnyTask,
    BackupCopy,
    Copies,
    EvidenceGaps,
    Failure,
    KeysCopy,
    Schedule,
    Task,
    TaskState,
    VaultCopy,
)
lazy from services.backups.backup_marker import BackupMarker
lazy from services.backups.retention import BackupName

HOUR: Final = timedelta(hours=1)
GRACE: Final = 2 * HOUR
"""The time that a due task has to succeed, including its retries, before it is overdue."""
FIRST_RETRY: Final = timedelta(minutes=2)
LONGEST_RETRY: Final = HOUR
CONFIRMED_COPY_DAYS: Final = 8
"""The age up to which a backup that the operator copied off the machine counts. It allows for a weekly routine."""
VAULT_AGE: Final = timedelta(days=21)
"""
The age at which a backup of the vault is deleted, even the last one.

An erased name must be gone from all copies within 30 days, also if a hold delays the deletion.
"""
_NIGHT: Final = datetime(2000, 1, 1, 2, tzinfo=LOCAL)
_LABELS: Final[dict[AnyTask, tuple[str, str]]] = {
    "backup": ("sao lưu", "the backup"),
    "bucket": ("chép bản sao lưu lên kho S3", "the copy of the backup to the bucket"),
    "vault": ("sao lưu kho dữ liệu cá nhân", "the backup of the vault"),
    "extra-backup": ("sao lưu bổ sung", "the extra backup"),
    "extra-bucket": (
        "chép bản sao lưu bổ sung lên kho S3",
        "the copy of the extra backup to the bucket",
    ),
}


def is_due(task: Task, schedule: Schedule, interval: timedelta, now: datetime) -> bool:
    """
    Return whether a task should run now.

    Backups are due at 02:00 Vietnam time and at every *interval* from then. One that was missed stays due.
    The copy to the bucket is due as soon as there is a new backup.
    """
    state = schedule.tasks[task]
    if state.failure is not None:
        return not is_waiting_to_retry(state, now)
    if task == "bucket":
        latest = schedule.tasks["backup"].saved
        return latest is not None and latest != state.saved
    period_start = now - (now - _NIGHT) % interval
    # What has expired during a hold is deleted at its end, before another can begin.
    released = None if schedule.running_time is None else schedule.running_time.released
    if released is not None and released <= now:
        period_start = max(period_start, released)
    # A time in the future was recorded while the clock was ahead.
    return state.saved is None or not period_start <= state.saved <= now


def is_waiting_to_retry(state: TaskState, now: datetime) -> bool:
    failure = state.failure
    return failure is not None and failure.at <= now < failure.at + retry_delay(failure)


def retry_delay(failure: Failure) -> timedelta:
    """Return the pause after a failed attempt, which doubles with each failure."""
    return min(FIRST_RETRY * (1 << min(failure.count - 1, 10)), LONGEST_RETRY)


def assess_backups(
    schedule: Schedule,
    latest: BackupMarker | None,
    copies: Copies,
    key_digests: str,
    interval: timedelta,
    now: datetime,
    gaps: EvidenceGaps | None = None,
    *,
    folder: Path | None = None,
    is_folder_elsewhere: bool = False,
    installation: Installation = DIRECT,
    extra: BackupMarker | None = None,
    abandoned: Container[str] = (),
    find_evidence: Callable[[str], BackupName | None] = lambda _: None,
) -> BackupReport:
    """
    Return the report on the tasks in *schedule*, which has none if the backups to *folder* are off.

    *extra* is an extra backup that was made after the *latest* regular one. *abandoned* names the backups that the log
    does not continue. *find_evidence* returns a backup that has the file with a hash.
    """
    problems: dict[str, str] = {}
    warnings: dict[str, str] = {}
    if latest is not None and latest.proof == "fails":
        problems["backup-damaged"] = both(
            f"bản sao lưu {latest.folder} hỏng",
            "the last backup failed verification",
            en_alone=f"the last backup, {latest.folder}, failed verification",
        )
    for task, state in schedule.all_tasks.items():
        vietnamese, english = _LABELS[task]
        reason = "" if state.failure is None else f": {state.failure.reason}"
        # An idle log needs no extra backups, so those are never overdue.
        if task in schedule.tasks and _is_overdue(state, interval, now):
            problems[f"{task}-overdue"] = concat(_describe_overdue(task, state, now), reason)
        elif state.failure is not None:
            is_serious = state.failure.is_invalid or (task == "backup" and state.saved is None)
            (problems if is_serious else warnings)[f"{task}-failed"] = concat(
                both(
                    f"chưa {vietnamese} được, sẽ thử lại", f"{english} failed and will be retried"
                ),
                reason,
            )
    if schedule.tasks and gaps is not None:
        if gaps.missing:
            problems["evidence-missing"] = concat(
                both(
                    "tệp kiểm chứng bị mất hoặc hỏng, bản sao lưu mới nhất không có",
                    "evidence is lost or damaged, and the latest backup lacks it",
                ),
                _advise_on_evidence(gaps.missing, find_evidence),
            )
        if gaps.recovered:
            warnings["evidence-only-in-backup"] = concat(
                both("tệp kiểm chứng bị mất hoặc hỏng", "evidence is lost or damaged"),
                _advise_on_evidence(gaps.recovered, find_evidence),
            )
    if not schedule.tasks:
        warnings["backups-off"] = both(
            "sao lưu tự động đang tắt", "scheduled backups are turned off"
        )
    usable = [
        one.folder
        for one in (extra, latest)
        if one and one.proof != "fails" and one.folder not in abandoned
    ]
    sound = folder / usable[0] if folder and usable else None
    is_abandoned = latest is not None and latest.proof != "fails" and latest.folder in abandoned
    warning = None
    if not (is_folder_elsewhere and schedule.tasks):
        warning = _backup_copy_warning(schedule, copies, now, sound, installation)
    if warning:
        warnings[BACKUP_NOT_COPIED] = warning
    elif latest is None and "backup" in schedule.tasks and schedule.tasks["backup"].saved is None:
        # After a restore, the copy that it was made from counts as stored off the machine.
        warnings["no-backup-yet"] = with_commands(
            both(
                "thư mục sao lưu chưa có bản nào của máy này; làm ngay",
                "the backup folder has no backup of this machine yet; to back up now",
            )
            + ":",
            installation.command(Suggestion.RUN_BACKUPS),
        )
    elif is_abandoned and not usable:
        warnings["backup-abandoned"] = with_commands(
            both(
                "sổ hiện tại không nối tiếp bản sao lưu gần nhất; hãy sao lưu lại",
                "the present log does not continue the latest backup; back up again",
            )
            + ":",
            installation.command(Suggestion.RUN_BACKUPS),
        )
    if warning := keys_copy_warning(copies, key_digests, installation):
        warnings[KEYS_NOT_COPIED] = warning
    warnings |= _warn_of_same_disk(
        copies.keys, copies.vault, None if is_folder_elsewhere else copies.backup
    )
    saved = schedule.tasks["backup"].saved if schedule.tasks else None
    hours = None if saved is None or saved > now else (now - saved) / HOUR
    return BackupReport(
        latest=latest, is_abandoned=is_abandoned, hours=hours, problems=problems, warnings=warnings
    )


def _warn_of_same_disk(*copies: BackupCopy | KeysCopy | VaultCopy | None) -> dict[str, str]:
    places = dict.fromkeys(copy.place for copy in copies if copy is not None and copy.same_disk)
    if not places:
        return {}
    text = both(
        "có bản sao được ghi nhận khi còn nằm trên ổ đĩa của sổ (--same-disk); hãy kiểm tra bản đó đã được chuyển đến",
        "a copy was recorded while it lay on the log's own disk (--same-disk); check that it has reached",
    )
    return {"copy-on-same-disk": concat(text, f": {'; '.join(places)}")}


def warn_of_retention(
    hold: timedelta | None, future: Sequence[BackupName], deletion_failure: str | None
) -> dict[str, str]:
    """Return the warnings about backups that stay longer than usual, given the rest of a *hold*."""
    warnings = {}
    if hold is not None:
        days = math.ceil(hold / timedelta(days=1))
        warnings["expiry-held"] = both(
            f"ngày giờ của máy đã cách quãng hơn hai ngày (tắt máy lâu hoặc đồng hồ sai), nên chưa xóa bản sao lưu hết hạn cho đến khi máy chạy thêm {days} ngày; hãy kiểm tra đồng hồ",
            f"the machine's date has jumped by more than two days (a long stop, or a wrong clock), so no backup expires until it has run for {days} more {'day' if days == 1 else 'days'}; check the clock",
        )
    if future:
        warnings["backups-in-future"] = concat(
            both(
                "có bản sao lưu ghi ngày trong tương lai; nếu đồng hồ hiện đã đúng, đó không phải bản mới nhất và sẽ tự hết hạn",
                "a backup is dated in the future; if the clock is right now, it is not the newest, and will expire by itself",
            ),
            f": {_list_files(tuple(map(str, future)))}",
        )
    if deletion_failure is not None:
        warnings["bucket-not-rotated"] = concat(
            both(
                "kho S3 đã nhận bản sao lưu nhưng chưa xóa được các bản cũ; sẽ thử lại hằng đêm",
                "the bucket has the backups, but old ones could not be deleted; that is retried every night",
            ),
            f": {deletion_failure}",
        )
    return warnings


def _advise_on_evidence(
    hashes: tuple[str, ...], find_evidence: Callable[[str], BackupName | None]
) -> str:
    source = find_evidence(hashes[0])
    advice = both(
        "hãy chép lại từ một bản sao lưu lập trước khi mất tệp",
        "copy it back from a backup made before the loss",
    )
    if source is not None:
        advice = both(
            f"hãy chép lại từ bản sao lưu {source}", f"copy it back from the backup {source}"
        )
    return concat("; ", advice, f": {_list_files(hashes)}")


def _list_files(hashes: tuple[str, ...]) -> str:
    first, *others = hashes
    return f"{first} (+{len(others)})" if others else first


def _describe_overdue(task: AnyTask, state: TaskState, now: datetime) -> str:
    vietnamese, english = _LABELS[task]
    age = (now - (state.saved or state.since)) // HOUR
    if age < 0:
        return both(
            f"chưa {vietnamese} được từ khi đồng hồ lùi lại",
            f"{english} has not succeeded since the clock went back",
        )
    return both(
        f"đã {age} giờ chưa {vietnamese} được", f"{english} has not succeeded for {age} hours"
    )


def _is_overdue(state: TaskState, interval: timedelta, now: datetime) -> bool:
    if state.saved is None:
        return now > state.since + GRACE
    # A backup that is dated in the future must not hide that no later one succeeds.
    if state.saved > now:
        return state.failure is not None
    return now > state.saved + interval + GRACE


def _backup_copy_warning(
    schedule: Schedule,
    copies: Copies,
    now: datetime,
    backup: Path | None,
    installation: Installation,
) -> str | None:
    """Return the warning if no recent backup is stored off the machine. *backup* is the one to copy, if any."""
    bucket = schedule.tasks.get("bucket")
    days = None
    if copies.backup is not None and copies.backup.made <= now:
        days = (now - copies.backup.made).days
    # A bucket copy that falls behind is reported as overdue.
    if (bucket and bucket.saved) or (days is not None and days < CONFIRMED_COPY_DAYS):
        return None
    run = installation.command(Suggestion.RUN_BACKUPS)
    if bucket is not None:
        return with_commands(
            both(
                "đang chờ tải bản sao lưu đầu tiên lên kho S3; làm ngay",
                "the first upload to the backup bucket is pending; to do it now",
            )
            + ":",
            run,
        )
    text = (
        both("chưa có bản sao lưu nào ở ngoài máy này", "no backup is stored off this machine")
        + " (second-place FOLDER)"
        if days is None
        else both(
            f"bản sao lưu ở ngoài máy này đã {days} ngày",
            f"the backup off this machine is {days} days old",
        )
    )
    if backup is not None:
        return with_commands(
            concat(
                text,
                f"; {backup}: ",
                both(
                    "chép thư mục này ra ngoài máy rồi ghi nhận bản chép",
                    "copy this folder off the machine, then record the copy",
                ),
                ":",
            ),
            installation.command(Suggestion.CONFIRM_COPY),
        )
    return (
        with_commands(concat(text, "; ", both("sao lưu trước", "back up first"), ":"), run)
        if schedule.tasks
        else text
    )


def keys_copy_warning(copies: Copies, key_digests: str, installation: Installation) -> str | None:
    """Return the warning if no recorded copy has the keys and secrets with these digests."""
    keys, secrets = split_digests(key_digests)
    if copies.keys is None:
        text = both(
            "chưa có bản sao khóa ở ngoài máy này", "the keys are not stored off this machine"
        )
    elif not keys <= copies.keys.digests or copies.keys.names_former_commit_point(keys):
        text = both(
            "khóa đã thay đổi sau lần sao gần nhất", "the keys have changed since they were copied"
        )
    elif outdated := secrets - copies.keys.secrets:
        text = (
            both(
                "bản sao khóa đã ghi nhận chưa có nội dung hiện tại của",
                "the recorded copy of the keys lacks the current",
            )
            + f" {list_secret_names(outdated)}"
        )
    else:
        return None
    return with_commands(
        concat(
            text,
            "; ",
            both(
                "sao ra thư mục mới FOLDER (đường dẫn đầy đủ trên ổ đĩa ngoài), hoặc ghi nhận bản sao đủ khóa đã có",
                "copy them to a new FOLDER (a full path on an external disk), or confirm a current copy",
            ),
            ":",
        ),
        installation.command(Suggestion.COPY_KEYS),
        installation.command(Suggestion.CONFIRM_COPY),
    )
