"""Reading and verifying the log in the commit point, and filling Redis from it."""

from collections.abc import Iterable, Iterator
from contextlib import closing, contextmanager
from pathlib import Path

from thidua.errors import RetryError, SettingsError, StopError
from thidua.language import both, english
from thidua.log import read_entry
from thidua.tlog.faults import ArchiveFaultError
from thidua_server.service.commit_point import Batch, CommitPoint, CommitPointError
from thidua_server.service.committing_log import CommittingLog
from thidua_server.service.settings import Settings
from thidua_server.service.whole_log import SealedFolder
lazy from services.backups.verified_log import LogToRestore
lazy from thidua_server.redis_log.redis_log import RedisLog


class CommitPointBehindError(StopError):
    """The commit point lacks entries that are known to exist."""

    remedy = both(
        "Kiểm tra THIDUA_COMMIT_POINT_URL. Kho mới đặt: chờ chép xong sổ. Kho đã mất dữ liệu: bỏ thiết lập này, khôi phục từ bản sao lưu, rồi đặt một thư mục trống.",
        "Check THIDUA_COMMIT_POINT_URL. If it was set recently, wait until the log has been uploaded. If the bucket has lost data, restore a backup without this setting, and then set it to an empty folder.",
    )

    def __init__(self, commit_point: CommitPoint, last: int) -> None:
        super().__init__(
            f"{commit_point.store.address}: "
            + both(
                f"điểm chốt thiếu các mục từ vị trí {last + 1}",
                f"the commit point lacks the entries from position {last + 1}",
            )
        )


class RedisStillBehindError(RetryError):
    """Another process is adding the commit point's entries to Redis."""

    def __init__(self, tail: int, position: int) -> None:
        super().__init__(
            both("một tiến trình khác đang ghi Redis", "another process is filling Redis")
            + f": {tail}/{position}"
        )


@contextmanager
def configured_commit_point(origin: str) -> Iterator[CommitPoint | None]:
    """Open the commit point that the environment names for the log *origin*; yield ``None`` if there is none."""
    commit_point = CommitPoint.from_settings(Settings.model_validate({"origin": origin}))
    if commit_point is None:
        yield None
        return
    with closing(commit_point.store):
        yield commit_point


def require_commit_point(commit_point: CommitPoint | None) -> CommitPoint:
    """Return *commit_point*, or raise :class:`SettingsError` if none is configured."""
    if commit_point is None:
        raise SettingsError("THIDUA_COMMIT_POINT_URL", both("chưa đặt", "is not set"))
    return commit_point


def read_committed_entries(
    commit_point: CommitPoint, restoration: LogToRestore, known: Iterable[tuple[int, bytes]]
) -> Iterator[tuple[int, bytes]]:
    """
    Yield every entry in the commit point, verifying with *restoration* those that it has not seen yet.

    The commit point must begin with the *known* entries, which come from an archive or a backup.
    """
    remaining, position = iter(known), 0
    if commit_point.identity():
        for batch in commit_point.batches():
            for position, raw in enumerate(batch.entries, batch.first):
                if next(remaining, (position, raw)) != (position, raw):
                    raise ArchiveFaultError(
                        f"{commit_point.store.address}: position {position}",
                        english("the entry in the archive", vi_alone="mục như trong kho lưu"),
                        both("mục khác", "another entry"),
                    )
                if position > restoration.kept.position:
                    restoration.verify_next_entry(read_entry(position, raw))
                yield position, raw
    # Only the first upload of an existing log can end between an event and those derived from it.
    if not position or next(remaining, None) or restoration.rejudging.missing():
        raise CommitPointBehindError(commit_point, position)


def commit_entries(commit_point: CommitPoint, restoration: LogToRestore, after: int) -> None:
    """Write the entries of *restoration* that follow position *after* to the commit point, as one batch."""
    batch = Batch(after + 1, tuple(raw for _, raw in restoration.entries(after)))
    if batch.entries and commit_point.commit(batch) != batch:
        raise CommitPointError(
            "một máy khác vẫn đang ghi sổ này", "another machine is still writing this log"
        )


async def fill_redis(
    log: RedisLog, commit_point: CommitPoint, position: int = 0, archive: Path | None = None
) -> int:
    """
    Add the committed entries that Redis lacks, which reach at least to *position*, and return the last position.

    The *archive* supplies entries that were trimmed from Redis, for the comparison with the commit point.
    """
    sealed = None if archive is None else SealedFolder(archive, commit_point.origin)
    await CommittingLog(log.client, log.names, sealed, commit_point).synchronise()
    if (tail := await log.tail()) < position:
        raise RedisStillBehindError(tail, position)
    return tail
