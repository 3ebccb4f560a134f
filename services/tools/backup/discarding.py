"""``thidua discard``: a log that was founded wrongly, or a sandbox, is given up so that another can be founded."""

from __future__ import annotations

import asyncio
import shutil
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated, Final

import typer
from sqlalchemy import MetaData

from services.archive.store import SealedLog
from services.tools.backup.commands import ArchiveDir, BackupSettings, DatabaseUrl, EvidenceDir
from services.tools.operations.founding_record import FoundingRecord
from services.tools.operations.init import RECORD
from services.tools.operations.log_commands import HOME, Home, RedisUrl, said
from services.tools.operations.redis_connection import ANSWER_SECONDS
from services.tools.operations.restore_log import OURS
from thidua.cli.answers import AsJson, Exit, show
from thidua.clock import WallClock
from thidua.contracts import SERVICES
from thidua.errors import RejectError
from thidua.log import Names
from thidua.log.redis_log import RedisLog
from thidua.service.stream_reader import new_client, wait_for_redis

if TYPE_CHECKING:
    from collections.abc import Iterator

KEYS: Final = "keys"
PAGE: Final = 1000


class HoldsMoreError(RejectError):
    """A real log holds what somebody said; that is never given up."""

    remedy = (
        "Sổ thật đã có lời của người khác thì giữ mãi; sổ mới lập trên máy khác. / "
        "A real log that others have spoken in is kept for ever; found another one on another machine."
    )

    def __init__(self, origin: str, what: str) -> None:
        super().__init__(f"{origin}: {what}; chưa xóa gì / nothing was removed")


class StillRunningError(RejectError):
    """Processes of ours are connected, and would write what is being removed."""

    remedy = "docker compose -f deploy/compose.yaml stop door units ballots pledges projector archive web"

    def __init__(self, names: str) -> None:
        super().__init__(f"hãy dừng các tiến trình / stop these first: {names}")


@dataclass(frozen=True, slots=True)
class Held:
    """What is there of a log: entries in Redis and in the archive, events that wait, files of evidence."""

    entries: int
    sealed: int
    waiting: int
    evidence: int

    def beyond(self, founding: int) -> str | None:
        """What there is beside the founding's entries; ``None`` when there is nothing else."""
        if (last := max(self.entries, self.sealed)) > founding:
            return f"{last - founding} mục sau khi khởi tạo / entries after the founding"
        if self.waiting:
            return f"{self.waiting} sự kiện chờ xét / events wait to be judged"
        if self.evidence:
            return f"{self.evidence} tệp kiểm chứng / files of evidence"
        return None


def discard(
    *,
    yes: Annotated[bool, typer.Option("--yes", help="Remove it; else it is only said.")] = False,
    archive: ArchiveDir = None,
    evidence: EvidenceDir = None,
    database_url: DatabaseUrl = None,
    redis_url: RedisUrl = None,
    home: Home = HOME,
    as_json: AsJson = False,
) -> None:
    """
    Bỏ sổ khởi tạo nhầm, hoặc sổ thử, để lập sổ khác. / Give up a log that was founded wrongly, or a sandbox.

    A real log is removed only while it holds nothing but its founding. Its keys and record are kept beside, in HOME/discarded.
    """
    with said():
        record = FoundingRecord.read(home)
        settings = BackupSettings.found(
            origin=record.origin,
            archive_dir=archive,
            evidence_folder=evidence,
            database_url=database_url,
            redis_url=redis_url,
        )
        held = asyncio.run(_discard(settings, record, remove=yes))
        kept = _put_aside(home) if yes else None
    document = {
        "origin": record.origin,
        **asdict(held),
        "removed": yes,
        "kept": None if kept is None else str(kept),
    }
    show(document, _lines(record.origin, held, kept), as_json=as_json)
    raise typer.Exit(Exit.GOOD)


async def _discard(settings: BackupSettings, record: FoundingRecord, *, remove: bool) -> Held:
    client = new_client(settings.redis_url.get_secret_value())
    try:
        await wait_for_redis(client, seconds=ANSWER_SECONDS)
        log = RedisLog(client, Names(settings.partition))
        held = await _held(log, settings)
        other = (await log.meta()).get("origin", record.origin)
        if other != record.origin:
            raise HoldsMoreError(other, f"founded.json: {record.origin}")
        more = held.beyond(record.entries)
        if more is not None and not settings.is_sandbox:
            raise HoldsMoreError(record.origin, more)
        working = {one["name"] for one in await client.client_list()}
        if running := sorted(name for name in working if name.startswith(OURS)):
            raise StillRunningError(", ".join(running))
        if remove:
            # Redis last: until it is empty, a kill in between leaves a log that this command takes up again.
            await asyncio.to_thread(_empty, settings)
            async for name in client.scan_iter(match=f"{log.names.prefix}*", count=PAGE):
                await client.delete(name)
        return held
    finally:
        await client.aclose()


async def _held(log: RedisLog, settings: BackupSettings) -> Held:
    waiting = [await log.pending(service) for service in SERVICES]
    incoming = [
        await log.client.xlen(name)
        async for name in log.client.scan_iter(match=log.names.incoming("*"), count=PAGE)
    ]
    files = settings.evidence / "files" if settings.evidence else None
    return Held(
        entries=await log.tail(),
        sealed=SealedLog(settings.archive_dir).position,
        waiting=sum((*waiting, *incoming)),
        evidence=sum(one.is_file() for one in files.rglob("*")) if files else 0,
    )


def _empty(settings: BackupSettings) -> None:
    """Remove the read models, the archive and the files of evidence; their folders stay."""
    if (engine := settings.engine()) is not None:
        try:
            tables = MetaData()
            tables.reflect(engine)
            tables.drop_all(engine)
        finally:
            engine.dispose()
    for folder in (settings.archive_dir, settings.evidence):
        for path in folder.iterdir() if folder and folder.is_dir() else ():
            if path.is_dir():
                shutil.rmtree(path)
            else:
                path.unlink()


def _put_aside(home: Path) -> Path:
    """Move record and keys away, the record last: another log gets keys of its own."""
    now = WallClock().now().strftime("%Y%m%dT%H%M%SZ")
    kept = home / "discarded" / now
    kept.mkdir(mode=0o700, parents=True)
    for name in (KEYS, RECORD):
        if (home / name).exists():
            (home / name).rename(kept / name)
    return kept


def _lines(origin: str, held: Held, kept: Path | None) -> Iterator[str]:
    yield f"sổ / log                    {origin}"
    yield f"mục / entries               {held.entries} (đã niêm / sealed {held.sealed})"
    yield f"chờ xét / waiting           {held.waiting}"
    yield f"tệp kiểm chứng / evidence   {held.evidence}"
    if kept is None:
        yield "Chưa xóa gì; bỏ sổ này thì chạy lại với --yes. / Nothing was removed: to give this log up, run it again with --yes."
    else:
        yield f"Đã bỏ; khóa cũ ở {kept}. / Removed; its keys are kept there."
        yield "Tiếp theo: sửa deploy/.env rồi make up. / Next: correct deploy/.env, then make up."
