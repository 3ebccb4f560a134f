"""What a machine still has of its log, keys and settings, and whether a backup may take the log's place."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from services.common.installation.home_folder import CHECKPOINT_KEY, RECORD
from services.common.installation.recovery_mark import RECOVERY_MARK
from services.tools.installation.new_log import SIGNING_SERVICES
from services.tools.restoring.steps.outcome import Outcome
from services.tools.restoring.steps.unfinished_restore import unfinished_position
from thidua.contracts.units import LogOpened
from thidua.deciding.log_index import recorded_event
from thidua.errors import StopError
from thidua.file_presence import exists, is_file
from thidua.language import both
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.merkle import leaf_hash, root_of
from thidua.tlog.tiles import TILES
lazy from services.tools.installation.protocol import Installation
lazy from services.tools.installation.stores import Stores
lazy from thidua_server.redis_log.redis_log import RedisLog

_PAGE: Final = 1000
_KEY_FILES: Final = (
    RECORD,
    *(f"keys/{name}.pem" for name in SIGNING_SERVICES),
    f"keys/{CHECKPOINT_KEY}",
)


class ArchiveDamagedError(StopError):
    """The machine has an archive that cannot be verified, so nobody can tell what replacing it would lose."""

    def __init__(self, stores: Stores, fault: object) -> None:
        super().__init__(f"{stores.archive.public}: {fault}")
        command = stores.installation.repair_command()
        self.remedy = both(
            f"Chưa đổi gì. Kho lưu của máy này bị hỏng chứ không mất; hãy chạy {command}",
            f"Nothing was changed. This machine's archive is damaged, not lost; run {command}",
        )


@dataclass(frozen=True, slots=True)
class RedisPart:
    """
    The part of a log in Redis, which ends at ``tail``. ``leaves`` has the hashes of those entries that are not archived.

    ``root_spki`` identifies the log, if Redis still has its first entry.
    """

    tail: int = 0
    origin: str | None = None
    root_spki: str | None = None
    leaves: Mapping[int, bytes] = field(default_factory=dict)
    has_lost_files: bool = False


@dataclass(frozen=True, slots=True)
class Findings:
    """
    The state of a machine. Its archive has ``sealed`` entries with the Merkle ``root``.

    ``redis`` is ``None`` if it may have entries but cannot be asked yet. ``unfinished`` is the position at which an
    interrupted restore was to end, and ``mark`` what an interrupted recovery had done. The read models, if they
    could be asked, have followed the log to ``projected``.
    """

    sealed: int = 0
    root: bytes = b""
    redis: RedisPart | None = field(default_factory=RedisPart)
    missing_keys: tuple[str, ...] = _KEY_FILES
    settings: bytes | None = None
    unfinished: int | None = None
    mark: Outcome | None = None
    projected: int = 0

    @property
    def has_record(self) -> bool:
        return RECORD not in self.missing_keys

    @property
    def end(self) -> int:
        """The last entry that the machine is known to have."""
        return max(self.sealed, self.redis.tail if self.redis else 0)

    @property
    def has_log(self) -> bool:
        """Whether the machine is known to have entries, other than those of an interrupted restore."""
        return self.end > (self.unfinished or 0)

    @property
    def lacks_entries_in_redis(self) -> bool:
        return self.redis is not None and self.redis.tail < self.sealed

    @property
    def is_whole(self) -> bool:
        """Whether the log and its keys need nothing."""
        if self.redis is None or self.redis.has_lost_files or self.lacks_entries_in_redis:
            return False
        return self.has_log and self.sealed > 0 and not self.missing_keys and self.mark is None

    def agrees_with(self, leaves: Sequence[bytes]) -> bool:
        """Return whether the log with these *leaves* is proven to have the machine's entries, as far as it reaches."""
        if self.sealed > len(leaves):
            return False
        if self.sealed and root_of(list(leaves[: self.sealed])) != self.root:
            return False
        later = self.redis.leaves.items() if self.redis else ()
        return all(
            leaves[position - 1] == leaf for position, leaf in later if position <= len(leaves)
        )

    def gives_way_to(self, leaves: Sequence[bytes] | None) -> bool:
        """Return whether to restore the backup with these *leaves*, if any: it has all of the machine's entries, and more."""
        if not self.has_log:
            return True
        return leaves is not None and self.end < len(leaves) and self.agrees_with(leaves)

    def has_same_files(self, other: Findings) -> bool:
        """Return whether no other command has changed the machine between two looks. A running log may have grown."""

        def summary(one: Findings) -> tuple[object, ...]:
            return one.sealed > 0, one.missing_keys, one.settings, one.unfinished, one.mark

        return summary(self) == summary(other)


def read_files(site: Installation) -> Findings:
    """Return what the machine's files show. Redis is not asked."""
    stores = site.stores
    unfinished = unfinished_position(site.archive)
    sealed = 0
    root = b""
    if unfinished is None and exists(stores.archive.public / TILES):
        try:
            files = stores.archive.tile_folder()
            sealed = files.size
            root = files.root()
        except (ArchiveFaultError, ArchiveUnreadableError) as fault:
            raise ArchiveDamagedError(stores, fault) from None
    if unfinished is None and bool(sealed) != exists(stores.archive.public / TILES):
        raise ArchiveDamagedError(stores, both("thiếu tệp", "a file is missing"))
    return Findings(
        sealed=sealed,
        root=root,
        redis=None if site.stores.may_have_redis_data else RedisPart(),
        missing_keys=tuple(name for name in _KEY_FILES if not exists(stores.home / name)),
        settings=site.settings_file.read_bytes() if is_file(site.settings_file) else None,
        unfinished=unfinished,
        mark=Outcome.read(site.archive / RECOVERY_MARK),
    )


def read_redis(site: Installation, sealed: int) -> RedisPart:
    """Return what the running Redis has beyond the *sealed* entries."""

    async def read(log: RedisLog) -> RedisPart:
        root_spki = None
        for first in await log.read(0, 1):
            if first.position == 1 and isinstance(data := recorded_event(first).data, LogOpened):
                root_spki = data.root_spki
        leaves: dict[int, bytes] = {}
        after = sealed
        while page := await log.read(after, _PAGE):
            leaves.update((entry.position, leaf_hash(entry.raw)) for entry in page)
            after = page[-1].position
        tail = await log.tail()
        origin = (await log.meta()).get("origin")
        return RedisPart(
            tail, origin, root_spki, leaves, bool(tail) and not site.stores.may_have_redis_data
        )

    part: RedisPart = site.stores.ask_redis(read)
    return part
