"""``thidua discard``: the command that deletes a wrongly initialised log or a sandbox, so that a new log can be created."""

import asyncio
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Annotated, Final

import typer

from services.archive.store import SealedLog
from services.backups.settings import BackupSettings
from services.common.installation.exits import exit_on_error
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.redis_connection import ANSWER_SECONDS
from services.door.evidence.settings import COMMIT_POINT_FOLDER
from services.tools.options import HOME, ArchiveDir, DatabaseUrl, EvidenceDir, Home, RedisUrl
from services.tools.restoring.steps.committed_log import configured_commit_point
from services.tools.restoring.steps.restore_log import running_services
from services.tools.restoring.steps.stored_data import (
    StillRunningError,
    delete_files_and_read_models,
    delete_from_redis,
    move_keys_aside,
)
from thidua.cli.answers import AsJson, Exit, show
from thidua.cli.help import command_help
from thidua.contracts import SERVICES
from thidua.contracts.units import LogOpened
from thidua.deciding.log_index import recorded_event
from thidua.errors import RejectError
from thidua.file_presence import is_file, walk
from thidua.language import both, concat, labelled
from thidua.log import Names, read_entry
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.commit_point import (
    CLOSED,
    HEARTBEAT,
    IDENTITY,
    CommitPoint,
    CommitPointError,
)
from thidua_server.service.stream_reader import new_client, wait_for_redis

PAGE: Final = 1000


class LogNotDiscardableError(RejectError):
    """An error raised when a production log cannot be deleted, because it has been used since it was initialised."""

    remedy = both(
        "Sổ thật đã nhận sự kiện, kể cả khóa của người dùng đầu tiên, thì được giữ vĩnh viễn. Muốn lập sổ khác trên máy này, "
        "xem docs/vi/van-hanh/trien-khai.md, mục Tập trên cùng máy; với thidua serve, chọn --data và --port khác.",
        "A real log is permanent once it has received an event, even its first user's key. For another log on this machine, "
        "see docs/operate/compose.md, A second installation; with thidua serve, choose another --data and --port.",
    )

    def __init__(self, origin: str, what: str) -> None:
        super().__init__(
            concat(f"{origin}: ", what, "; ", both("chưa xóa gì", "nothing was removed"))
        )


@dataclass(frozen=True, slots=True)
class LogContents:
    """Counts of a log's data: entries in Redis and in the archive, pending events and evidence files."""

    entries: int
    sealed: int
    waiting: int
    evidence: int

    def describe_added_data(self, genesis_entries: int) -> str | None:
        """Describe any data that was added after the log was initialised, or return ``None`` if there is none."""
        if (last := max(self.entries, self.sealed)) > genesis_entries:
            return concat(
                f"{last - genesis_entries} ",
                both("mục sau khi khởi tạo", "entries after initialisation"),
            )
        if self.waiting:
            return concat(
                f"{self.waiting} ", both("sự kiện chờ xét", "events are waiting to be judged")
            )
        if self.evidence:
            return concat(f"{self.evidence} ", both("tệp kiểm chứng", "evidence files"))
        return None


@command_help(
    """
    Bỏ sổ khởi tạo nhầm, hoặc sổ thử, để lập sổ khác.

    Sổ thật chỉ bị xóa khi chưa có gì ngoài các mục khởi tạo. Khóa và founded.json được chuyển vào
    HOME/discarded. Bản ở điểm chốt cũng bị xóa.
    """
)
def discard(
    *,
    yes: Annotated[
        bool,
        typer.Option(
            "--yes",
            help=both(
                "Xóa sổ. Không có tùy chọn này thì chỉ cho xem sổ có gì.",
                "Delete the log. Without this flag, only show what it contains.",
            ),
        ),
    ] = False,
    archive: ArchiveDir = None,
    evidence: EvidenceDir = None,
    database_url: DatabaseUrl = None,
    redis_url: RedisUrl = None,
    home: Home = HOME,
    as_json: AsJson = False,
) -> None:
    """
    Delete a wrongly initialised log, or a sandbox.

    A production log is deleted only if it contains nothing but its genesis entries. Its keys and founded.json
    are moved to HOME/discarded. Its copy in the commit point is deleted too.
    """
    with exit_on_error():
        record = GenesisRecord.read(home)
        settings = BackupSettings.with_overrides(
            origin=record.origin,
            archive_dir=archive,
            evidence_folder=evidence,
            database_url=database_url,
            redis_url=redis_url,
        )
        with configured_commit_point(record.origin) as configured:
            # A log that was initialised by mistake may have been pointed at the bucket of another.
            commit_point = configured if configured and _holds_log(configured, record) else None
            contents = asyncio.run(_discard_log(settings, record, commit_point, remove=yes))
        discarded_folder = move_keys_aside(home) if yes else None
    document = {
        "origin": record.origin,
        **asdict(contents),
        "removed": yes,
        "kept": None if discarded_folder is None else str(discarded_folder),
    }
    show(document, _format_report(record.origin, contents, discarded_folder), as_json=as_json)
    raise typer.Exit(Exit.GOOD)


async def _discard_log(
    settings: BackupSettings,
    record: GenesisRecord,
    commit_point: CommitPoint | None,
    *,
    remove: bool,
) -> LogContents:
    client = new_client(settings.redis_url.get_secret_value())
    try:
        await wait_for_redis(client, seconds=ANSWER_SECONDS)
        log = RedisLog(client, Names(settings.partition))
        contents = await _count_contents(log, settings)
        if commit_point is not None:
            contents = await asyncio.to_thread(_add_committed_contents, contents, commit_point)
        redis_origin = (await log.meta()).get("origin", record.origin)
        if redis_origin != record.origin:
            raise LogNotDiscardableError(redis_origin, f"founded.json: {record.origin}")
        extra = contents.describe_added_data(record.entries)
        if extra is not None and not settings.is_sandbox:
            raise LogNotDiscardableError(record.origin, extra)
        if running := await running_services(log):
            raise StillRunningError(running)
        if remove:
            # Delete from Redis last, so that an interrupted run can be completed by repeating the command.
            await delete_files_and_read_models(settings)
            if commit_point is not None:
                await asyncio.to_thread(_delete_commit_point, commit_point)
            await delete_from_redis(log)
        return contents
    finally:
        await client.aclose()


async def _count_contents(log: RedisLog, settings: BackupSettings) -> LogContents:
    waiting = [await log.pending(service) for service in SERVICES]
    incoming = [
        await log.client.xlen(name)
        async for name in log.client.scan_iter(match=log.names.incoming("*"), count=PAGE)
    ]
    files = settings.local_evidence_folder / "files" if settings.local_evidence_folder else None
    return LogContents(
        entries=await log.tail(),
        sealed=SealedLog(settings.archive_dir).position,
        waiting=sum((*waiting, *incoming)),
        evidence=sum(is_file(path) for path in walk(files)) if files else 0,
    )


def _holds_log(commit_point: CommitPoint, record: GenesisRecord) -> bool:
    """Return whether the bucket belongs to the log of *record*, and not to another one, even of the same name."""
    if (batch := commit_point.batch_at(1)) is not None:
        opened = recorded_event(read_entry(1, batch.entries[0])).data
        return isinstance(opened, LogOpened) and opened.root_spki == record.root_spki
    with suppress(CommitPointError):
        return commit_point.identity() is not None
    return False


def _add_committed_contents(contents: LogContents, commit_point: CommitPoint) -> LogContents:
    """Add what the bucket holds, which may be all that is left of the log."""
    last = max((batch.last for batch in commit_point.batches()), default=0)
    evidence = sum(1 for _ in commit_point.store.names(f"{COMMIT_POINT_FOLDER}/files/"))
    return replace(
        contents,
        entries=max(contents.entries, last),
        evidence=max(contents.evidence, evidence),
    )


def _delete_commit_point(commit_point: CommitPoint) -> None:
    """Delete the evidence, then the log from its end, so that an interrupted run leaves a log that is recognised."""
    bucket = commit_point.store
    batches = sorted(bucket.names("log/"), reverse=True)
    for name in (*bucket.names(f"{COMMIT_POINT_FOLDER}/"), *batches, HEARTBEAT, CLOSED, IDENTITY):
        bucket.delete(name)


def _format_report(
    origin: str, contents: LogContents, discarded_folder: Path | None
) -> Iterator[str]:
    yield labelled(both("sổ", "log"), 28, f"{origin}")
    yield labelled(
        both("mục", "entries"),
        28,
        f"{contents.entries} (",
        both("đã niêm", "sealed"),
        f" {contents.sealed})",
    )
    yield labelled(both("chờ xét", "waiting"), 28, f"{contents.waiting}")
    yield labelled(both("tệp kiểm chứng", "evidence"), 28, f"{contents.evidence}")
    if discarded_folder is None:
        yield both(
            "Chưa xóa gì; bỏ sổ này thì chạy lại với --yes.",
            "Nothing was removed: to delete this log, run the command again with --yes.",
        )
    else:
        yield both(
            f"Đã bỏ; khóa cũ ở {discarded_folder}.",
            "Removed; its keys are kept there.",
            en_alone=f"Removed; its keys are kept in {discarded_folder}.",
        )
        yield both(
            "Tiếp theo: sửa deploy/.env rồi make up.", "Next: correct deploy/.env, then make up."
        )
        yield both(
            "Với thidua serve: sửa settings.env rồi chạy lại.",
            "With thidua serve: correct settings.env and start it again.",
        )
