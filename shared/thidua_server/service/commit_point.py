"""
The commit point: a copy of the log in a bucket or a folder on other hardware, which decides what the log contains.

Each appended batch is one object, ``log/<first position>``, and the store creates an object only if its name
is unused. A writer uses a name only after it has seen the batch that ends just before it. The objects
therefore form a single history without gaps or overlaps, however many writers there are.
"""

import hashlib
import json
import secrets
from collections.abc import Generator, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from datetime import datetime
from itertools import islice
from typing import Final, NamedTuple, Self

from thidua.errors import StopError
from thidua.language import both
from thidua_server.service.object_store import ObjectStore, open_store
from thidua_server.service.shared_folder import FolderAddress
lazy from thidua_server.service.settings import Settings

FORMAT: Final = 1
IDENTITY: Final = "log.json"
CLOSED: Final = "closed"
HEARTBEAT: Final = "heartbeat.json"
_FOLDER: Final = "log/"
_PARALLEL_READS: Final = 8
_SEARCH_WINDOW: Final = 1000


class CommitPointError(StopError):
    """The bucket cannot serve as the commit point of this log, or its content is damaged."""

    remedy = both(
        "Không xóa gì trong kho; chạy thidua commit-point check.",
        "Delete nothing in the commit point; run thidua commit-point check.",
    )

    def __init__(self, vi: str, en: str) -> None:
        super().__init__(both(f"điểm chốt: {vi}", f"commit point: {en}"))


@dataclass(frozen=True, slots=True)
class Batch:
    """
    Consecutive log entries that were committed together, starting at position ``first``.

    If the batch corrects the server's clock, ``clock`` holds the time from which each service's arrivals
    continue.
    """

    first: int
    entries: tuple[bytes, ...]
    clock: Mapping[str, int] = field(default_factory=dict)

    @property
    def last(self) -> int:
        """The position of the last entry."""
        return self.first + len(self.entries) - 1

    def after(self, position: int) -> Batch:
        """Return the part of the batch that follows *position*."""
        skipped = max(0, position + 1 - self.first)
        return Batch(self.first + skipped, self.entries[skipped:], self.clock)

    def to_bytes(self) -> bytes:
        """Return the object's content: a JSON header, then one entry per line."""
        body = b"".join([entry + b"\n" for entry in self.entries])
        digest = hashlib.sha256(body).hexdigest()
        header = {"v": FORMAT, "first": self.first, "sha256": digest, "clock": dict(self.clock)}
        return json.dumps(header).encode() + b"\n" + body

    @classmethod
    def from_bytes(cls, first: int, content: bytes) -> Self:
        """Parse the object that is stored for position *first*. Raise :class:`CommitPointError` if it is damaged."""
        header, _, body = content.partition(b"\n")
        try:
            clock = {name: int(ms) for name, ms in json.loads(header)["clock"].items()}
        except ValueError, LookupError, TypeError, AttributeError:
            clock = {}
        batch = cls(first, tuple(body.split(b"\n")[:-1]), clock)
        if not batch.entries or batch.to_bytes() != content:
            raise CommitPointError(f"{_name(first)} bị hỏng", f"{_name(first)} is damaged")
        return batch


class Heartbeat(NamedTuple):
    """A statement that at ``time`` the log used this commit point, and ended at ``position``."""

    time: datetime
    position: int


class CommitPoint:
    """The log named *origin* in a *store*. The methods block, and raise ``PlaceUnavailableError`` if the store fails."""

    def __init__(self, store: ObjectStore, origin: str) -> None:
        self.store = store
        self.origin = origin

    @classmethod
    def from_settings(cls, settings: Settings) -> Self | None:
        """Return the configured commit point, or ``None`` if there is none."""
        address = settings.commit_point_address
        return None if address is None else cls(open_store(address), settings.origin)

    @property
    def is_folder(self) -> bool:
        """Whether the store is a folder, which only one host uses."""
        return isinstance(self.store.address, FolderAddress)

    def identity(self) -> str | None:
        """
        Return the random id that tells this commit point from any other, or ``None`` if it has not been set up.

        Raise :class:`CommitPointError` if the bucket belongs to another log.
        """
        content = self.store.read(IDENTITY)
        if content is None:
            return None
        try:
            document = json.loads(content)
            origin, identity = document["origin"], bytes.fromhex(document["id"]).hex()
        except ValueError, LookupError, TypeError:
            raise CommitPointError(f"{IDENTITY} bị hỏng", f"{IDENTITY} is damaged") from None
        if origin != self.origin:
            raise CommitPointError(f"kho giữ sổ khác: {origin}", f"it holds another log: {origin}")
        return identity

    def set_up(self) -> str:
        """Reserve an unused bucket folder for this log, and return the commit point's identity."""
        while (identity := self.identity()) is None:
            document = {"v": FORMAT, "origin": self.origin, "id": secrets.token_hex(8)}
            self.store.create(IDENTITY, json.dumps(document).encode())
        return identity

    def mark_closed(self) -> None:
        """Record that the log continues without this commit point, which may therefore lack later entries."""
        self.store.create(CLOSED, b"thidua commit-point disable\n")

    def is_closed(self) -> bool:
        """Return whether the log has left this commit point."""
        return self.store.read(CLOSED) is not None

    def check_open(self) -> None:
        """Raise :class:`CommitPointError` if the log has left this commit point."""
        if self.is_closed():
            raise CommitPointError(
                f"sổ đã thôi dùng {self.store.address}; hãy đặt địa chỉ kho hiện tại hoặc một thư mục trống",
                "the folder was closed by commit-point disable; set the current URL or an empty folder",
            )

    def reopen(self) -> None:
        """Let the log continue here, once the loss of any later entries has been recorded."""
        self.store.delete(CLOSED)

    def write_heartbeat(self, heartbeat: Heartbeat) -> None:
        """Replace the heartbeat."""
        document = {"time": heartbeat.time.isoformat(), "position": heartbeat.position}
        self.store.write(HEARTBEAT, json.dumps(document).encode())

    def read_heartbeat(self) -> Heartbeat | None:
        """Return the last heartbeat, or ``None`` if there is no intact one."""
        try:
            document = json.loads(self.store.read(HEARTBEAT) or b"")
            return Heartbeat(datetime.fromisoformat(document["time"]), int(document["position"]))
        except ValueError, LookupError, TypeError:
            return None

    def last_batch(self) -> Batch | None:
        """Return the last batch, if there is any."""
        heartbeat = self.read_heartbeat()
        known = self.last_batch_from(heartbeat.position) if heartbeat else None
        last = max(self._first_positions(known.first if known else 0), default=None)
        return known if last is None else self.batch_at(last)

    def probe(self) -> None:
        """Raise :class:`CommitPointError` unless the bucket lets only one of several writers create an object."""
        name = f"probe/{secrets.token_hex(8)}"
        contents = (b"first writer", b"second writer", b"late writer")
        with ThreadPoolExecutor(2) as pool:
            created = [*pool.map(lambda content: self.store.create(name, content), contents[:2])]
        created.append(self.store.create(name, contents[2]))
        stored = self.store.read(name)
        self.store.delete(name)
        winners = {content for content, won in zip(contents, created, strict=True) if won}
        if stored not in contents[:2] or winners - {stored}:
            if self.is_folder:
                raise CommitPointError(
                    "ổ này ghi đè tệp đã có; hãy dùng ổ khác",
                    "the share replaces existing files; use another one",
                )
            raise CommitPointError(
                "máy chủ S3 ghi đè dù có If-None-Match; hãy dùng máy chủ khác",
                "the S3 server overwrites objects despite If-None-Match; use another server",
            )

    def commit(self, batch: Batch) -> Batch:
        """Store *batch* unless its first position is taken, and return the batch that is stored there."""
        while not self.store.create(self._name(batch.first), batch.to_bytes()):
            if (stored := self.batch_at(batch.first)) is not None:
                return stored
        return batch

    def batch_at(self, first: int) -> Batch | None:
        """Return the batch that starts at position *first*, if there is one."""
        content = self.store.read(self._name(first))
        return None if content is None else Batch.from_bytes(first, content)

    def last_batch_from(self, position: int) -> Batch | None:
        """Return the last batch that starts at or before *position*. It ends earlier if the commit point does."""
        window = _SEARCH_WINDOW
        while True:
            found = None
            for first in self._first_positions(max(0, position - window)):
                if first > position:
                    break
                found = first
            if found is not None or window >= position:
                return None if found is None else self.batch_at(found)
            window *= 10

    def batches(self, after: int = 0) -> Generator[Batch]:
        """Yield all entries after position *after* in batches. Raise :class:`CommitPointError` at a gap."""
        start = self.last_batch_from(after) if after else None
        if start is not None and start.last > after:
            yield start.after(after)
            after = start.last
        positions = self._first_positions(after)
        with ThreadPoolExecutor(_PARALLEL_READS) as pool:
            while page := list(islice(positions, 4 * _PARALLEL_READS)):
                for batch in pool.map(self.batch_at, page):
                    if batch is None or batch.first != after + 1:
                        missing = self._name(after + 1)
                        raise CommitPointError(f"thiếu {missing}", f"{missing} is missing")
                    yield batch
                    after = batch.last

    def _first_positions(self, after: int) -> Iterator[int]:
        for name in self.store.names(_FOLDER, after=self._name(after)):
            if (digits := name.removeprefix(_FOLDER).replace("/", "")).isdecimal():
                yield int(digits)

    def _name(self, first: int) -> str:
        # A folder can only be listed whole, so it gets a subfolder for each thousand positions.
        name = _name(first)
        return f"{name[:-3]}/{name[-3:]}" if self.is_folder else name


def _name(first: int) -> str:
    return f"{_FOLDER}{first:012}"
