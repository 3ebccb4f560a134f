"""Moving a log to a new commit point, and closing the ones that it has left."""

import asyncio
from collections.abc import Iterable
from contextlib import closing
from dataclasses import dataclass, field
from pathlib import Path

from services.archive.store import SealedLog
from services.backups.settings import BackupSettings
from services.door.evidence.bucket import BucketStore
from services.door.evidence.settings import COMMIT_POINT_FOLDER
from services.door.evidence.store import FolderStore, StoreDamagedError, copy_upload
from services.tools.restoring.leaving import read_left_identities
from thidua.errors import RejectError
from thidua.language import both, concat
from thidua_server.service.commit_point import CommitPoint, CommitPointError
from thidua_server.service.object_store import StoreAddress, open_store
from thidua_server.service.whole_log import WholeLog
lazy from services.tools.installation.protocol import Installation


class LogIncompleteError(RejectError):
    """The log on this machine lacks entries that the archive or an open commit point has."""

    def __init__(self, where: object, installation: Installation) -> None:
        fault = both(
            "có các mục mà sổ trên máy này thiếu", "has entries that the log on this machine lacks"
        )
        super().__init__(concat(f"{where}: ", fault))
        self.remedy = both(
            f"Chưa đổi gì. Hãy lấy lại các mục đó trước bằng {installation.admin} recover; xem docs/vi/van-hanh/khoi-phuc.md. Nếu bạn đã chủ ý bỏ các mục đó khi khôi phục, hãy nêu một thư mục mới.",
            f"Nothing was changed. Bring them back first with {installation.admin} recover; see docs/operate/recover.md. If you gave them up on purpose in a restore, name a new folder.",
        )


async def find_former(
    log: WholeLog, origin: str, addresses: Iterable[StoreAddress], installation: Installation
) -> list[StoreAddress]:
    """
    Return those of the commit points at *addresses* that are this log's and still open.

    Raise :class:`LogIncompleteError` if the log is behind its archive, or behind one that it has not knowingly left:
    the machine may have returned to a snapshot from before that one was set up.
    """
    if await log.tail() < max(1, SealedLog(installation.archive).position):
        raise LogIncompleteError(installation.archive, installation)
    mark = await log.client.hget(log.names.offsets, "committed") or b""
    left = read_left_identities(installation.home)
    former = []
    for address in addresses:
        with closing(open_store(address)) as store:
            commit_point = CommitPoint(store, origin)
            identity = await _identity_if_own(log, commit_point)
            if identity is None or await asyncio.to_thread(commit_point.is_closed):
                continue
            is_in_use = mark.decode().startswith(identity)
            if not is_in_use and identity not in left and await _is_ahead(log, commit_point):
                raise LogIncompleteError(address, installation)
            former.append(address)
    return former


async def _identity_if_own(log: WholeLog, commit_point: CommitPoint) -> str | None:
    try:
        identity = await asyncio.to_thread(commit_point.identity)
    except CommitPointError:
        return None
    # Two logs may have the same name, but not the same first entry.
    batch = await asyncio.to_thread(commit_point.batch_at, 1)
    [first] = await log.read(0, 1)
    return identity if batch is not None and batch.entries[0] == first.raw else None


async def _is_ahead(log: WholeLog, commit_point: CommitPoint) -> bool:
    tail = await log.tail()
    batch = await asyncio.to_thread(commit_point.last_batch_from, tail)
    if batch is None:
        return False
    own = [entry.raw for entry in await log.read(batch.last - 1, 1)]
    following = await asyncio.to_thread(commit_point.batch_at, batch.last + 1)
    return own != [batch.entries[-1]] or following is not None


def close_all(addresses: Iterable[StoreAddress], origin: str) -> None:
    for address in addresses:
        with closing(open_store(address)) as store:
            CommitPoint(store, origin).mark_closed()


@dataclass(slots=True)
class CopiedEvidence:
    """The hashes of the evidence files that the new commit point has, and of those that this machine cannot read."""

    stored: set[str] = field(default_factory=set)
    unreadable: set[str] = field(default_factory=set)


def copy_evidence(settings: BackupSettings, commit_point: StoreAddress) -> CopiedEvidence:
    """Give a *commit_point* that is not in use yet exactly this machine's evidence files. A second call does what is left."""
    copied = CopiedEvidence()
    folder: Path | None = settings.local_evidence_folder
    if folder is None:
        return copied
    local = FolderStore(folder)
    target = BucketStore(commit_point.subfolder(COMMIT_POINT_FOLDER))
    with closing(target.bucket):
        uses = local.usage_records()
        present = set(target.usage_records())
        # The door would bring back a file that was deleted between the two calls.
        for use in present.difference(uses):
            target.delete(use)
        for use in uses:
            try:
                if use not in present:
                    copy_upload(use, local, target, None)
                copied.stored.add(use.sha256)
            except StoreDamagedError, FileNotFoundError:
                copied.unreadable.add(use.sha256)
    return copied
