"""
The archive: seals the entries of the log into tiles and signed checkpoints, in one folder with one writer.

An entry is sealed once it and all tiles above it are on disk, were read back, and a signed checkpoint covers them.
Sealed entries never change. Each entry's signature, key and chain are checked before it is sealed, so an entry that
was edited in Redis stops here. Anybody can verify a copy of the folder without this program.
"""

from __future__ import annotations

import fcntl
import json
import os
import threading
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass, replace
from typing import TYPE_CHECKING, Final

import structlog

from services.archive.sealed_state import SealedState
from thidua.audit.authentic import NotAuthenticError
from thidua.errors import LogCorruptError, RetryError, StopError
from thidua.journal import Journal
from thidua.log.entry import read_entry
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.merkle import EMPTY_ROOT
from thidua.tlog.notes import (
    MOST_NOTE_BYTES,
    Checkpoint,
    NoteSigner,
    read_checkpoint,
    unsigned,
)
from thidua.tlog.tiles import CHECKPOINT, TileFolder, kept_path, read_inside
from thidua.tlog.writing import TileWriter, write_whole

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping, Sequence
    from pathlib import Path

    from thidua.audit.authentic import Authenticity
    from thidua.tlog.kept_notes import KeptNotes

log = structlog.get_logger(__name__)

PUBLIC: Final = "archive"
"""The public part of the folder."""
ALARMS: Final = "alarms.journal"
"""Every alarm that an operator cleared, with the reason."""
_GATE: Final = "gate.json"
_AT_ONCE: Final = 50_000
"""At a start, progress is saved after so many entries."""
_LOCK: Final = "writer.lock"


class SealedElsewhereError(RetryError):
    """Another process is writing the archive."""

    def __init__(self, folder: Path) -> None:
        super().__init__(f"another process writes the archive in {folder}")


class ArchiveForeignError(StopError):
    """The folder holds the archive of another log, or one signed by another key."""

    remedy = "See that THIDUA_ARCHIVE_DIR and the checkpoint key belong to this log."

    def __init__(self, expected: str, given: str) -> None:
        super().__init__(f"the archive is not ours: expected {expected}, given {given}")


@dataclass(frozen=True, slots=True)
class GateState:
    """
    Whether the log is open, and for which run of the Redis server.

    ``alarm`` is a fault that no later comparison clears: an operator must investigate.
    """

    run_id: str | None = None
    is_open: bool = False
    reason: str | None = "not compared yet"
    alarm: str | None = None


class SealedLog:
    """Read access to an archive: the newest checkpoint, the entries below it, and the state of the gate."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.public = folder / PUBLIC

    def checkpoint(self) -> Checkpoint | None:
        """The newest checkpoint; ``None`` before the first entry is sealed."""
        if not (self.public / CHECKPOINT).exists():
            return None
        return read_checkpoint(read_inside(self.public, CHECKPOINT, MOST_NOTE_BYTES))

    @property
    def position(self) -> int:
        """The last sealed position."""
        newest = self.checkpoint()
        return newest.size if newest else 0

    def files(self, size: int | None = None) -> TileFolder:
        """The files below the newest checkpoint, or below a smaller *size*."""
        newest = self.checkpoint()
        return TileFolder(self.public, (newest.size if newest else 0) if size is None else size)

    def gate(self) -> GateState:
        """The last stored state of the gate."""
        try:
            return GateState(**json.loads((self.folder / _GATE).read_bytes()))
        except FileNotFoundError:
            return GateState()

    @contextmanager
    def unwritten(self) -> Iterator[None]:
        """Locks the archive against writers. Raises :class:`SealedElsewhereError` if a process is writing it."""
        descriptor = _lock(self.folder)
        try:
            yield
        finally:
            os.close(descriptor)

    def lift_alarm(self, lifted: Mapping[str, object]) -> None:
        """
        Clears the alarm after an operator has investigated; the next comparison decides whether the log opens.

        *lifted* says who found what and is kept beside the archive for good. Call it only while no process writes.
        """
        journal = Journal(self.folder / ALARMS)
        with journal.locked():
            journal.read()
            journal.append([dict(lifted)])
        _note(self.folder, replace(self.gate(), alarm=None))


class Archive(SealedLog):
    """
    The only writer of an archive.

    ``start`` raises :class:`SealedElsewhereError` if another process is writing. The lock is released when the
    process ends, even if it is killed.
    """

    def __init__(
        self, folder: Path, signer: NoteSigner, authenticity: Callable[[], Authenticity]
    ) -> None:
        super().__init__(folder)
        self.signer = signer
        self._authenticity = authenticity
        self._authentic = authenticity()
        self._state = SealedState(folder)
        self._status = Status(0, EMPTY_ROOT)
        self._gate = GateState()
        self._writer: TileWriter | None = None
        self._locked: int | None = None
        self._one = threading.Lock()

    @property
    def position(self) -> int:
        """The last sealed position."""
        return self._status.position

    @property
    def is_writer(self) -> bool:
        """Whether this process holds the archive."""
        return self._writer is not None

    def start(self) -> int:
        """Locks the archive and loads its state. Returns the position to continue from."""
        self.public.mkdir(parents=True, exist_ok=True)
        if self._locked is None:
            self._locked = _lock(self.folder)
        try:
            with self._one:
                self._take_up()
                self._gate = self.gate()
        except Exception:
            self.stop()
            raise
        return self.position

    def stop(self) -> None:
        """Releases the archive for another writer."""
        with self._one:
            if self._writer is not None:
                with suppress(OSError):
                    self._state.keep(self._authentic, self._status.root, at_once=True)
            self._state.close()
            self._writer = None
            if self._locked is not None:
                os.close(self._locked)
                self._locked = None

    def seal(self, entries: Sequence[tuple[int, bytes]]) -> None:
        """
        Seals the next entries. Entries that are sealed already are skipped.

        Raises :class:`NotAuthenticError` at an entry with an invalid signature, key or chain, after sealing the
        entries before it, and ``LogCorruptError`` if entries are missing. Both are alarms that an operator must
        clear.
        """
        with self._one:
            writer = self._writer
            if writer is None:
                raise SealedElsewhereError(self.folder)
            fresh = [(position, raw) for position, raw in entries if position > self.position]
            if not fresh:
                return
            try:
                good, fault = self._authentic_part(fresh)
                if good:
                    writer.add(good)
                    self._sign(writer)
                if fault is None:
                    self._state.keep(self._authentic, self._status.root)
            except (OSError, ArchiveFaultError, ArchiveUnreadableError):
                # Memory and disk may differ now: reload the state from disk.
                self._take_up()
                raise
            if fault is not None:
                self._take_up()
                self._note(replace(self._gate, is_open=False, reason=str(fault), alarm=str(fault)))
                log.critical("archive_alarm", position=self.position + 1, reason=str(fault))
                raise fault

    def note(self, run_id: str, *, is_open: bool, reason: str | None) -> None:
        """Stores the result of a comparison."""
        with self._one:
            self._note(GateState(run_id, is_open, reason, self._gate.alarm))

    def alarm(self) -> str | None:
        """The fault that an operator must investigate before the log can open again."""
        return self._gate.alarm

    def cosigned(self, checkpoint: Checkpoint) -> None:
        """Stores one of our checkpoints with additional signatures."""
        with self._one:
            raw = checkpoint.note.encode()
            write_whole(self.public / kept_path(checkpoint.size), raw)
            if checkpoint.size == self.position:
                write_whole(self.public / CHECKPOINT, raw)

    def pack(self, notes: KeptNotes, positions: Sequence[int]) -> None:
        """Packs kept checkpoints into one file; the lock keeps them from being signed meanwhile."""
        with self._one:
            if self._writer is None:
                raise SealedElsewhereError(self.folder)
            notes.pack(positions)

    def _authentic_part(
        self, fresh: list[tuple[int, bytes]]
    ) -> tuple[list[bytes], LogCorruptError | NotAuthenticError | None]:
        """The entries that may be sealed, and the fault of the first one that may not."""
        good: list[bytes] = []
        read = self._authentic.read_ahead(fresh)
        for place, (position, raw) in enumerate(fresh, self.position + 1):
            if position != place:
                return good, LogCorruptError(place, "the next entry", f"position {position}")
            try:
                self._authentic.take(next(read))
            except NotAuthenticError as error:
                return good, error
            except StopError as error:
                return good, LogCorruptError(position, "an entry", str(error))
            good.append(raw)
        return good, None

    def _sign(self, writer: TileWriter) -> None:
        root = writer.write()
        checkpoint = unsigned(self.signer.name, writer.size, root)
        raw = checkpoint.signed(self.signer.line(checkpoint.text)).note.encode()
        write_whole(self.public / kept_path(writer.size), raw)
        write_whole(self.public / CHECKPOINT, raw)
        self._status = Status(writer.size, root)

    def _take_up(self) -> None:
        checkpoint = self.checkpoint()
        size = 0
        if checkpoint is not None:
            ours = self.signer.public
            if checkpoint.origin != ours.name or not checkpoint.signed_by(ours)[0]:
                raise ArchiveForeignError(ours.vkey, checkpoint.origin)
            size = checkpoint.size
        writer = TileWriter(self.public, size)
        if checkpoint is not None and writer.root() != checkpoint.root:
            raise ArchiveFaultError(CHECKPOINT, "the root of the tiles", "another")
        authentic, files = self._authenticity(), TileFolder(self.public, size)
        self._state.resume(authentic, files)
        for position, raw in files.entries(authentic.position):
            authentic.take(read_entry(position, raw), signatures=False)
            if position % _AT_ONCE == 0:
                self._state.keep(authentic, files.root(position))
        self._authentic = authentic
        self._writer = writer
        self._status = Status(size, writer.root())
        self._state.keep(authentic, self._status.root)

    def _note(self, gate: GateState) -> None:
        self._gate = gate
        _note(self.folder, gate)


def _note(folder: Path, gate: GateState) -> None:
    write_whole(folder / _GATE, json.dumps(asdict(gate)).encode())


def _lock(folder: Path) -> int:
    descriptor = os.open(folder / _LOCK, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        os.close(descriptor)
        raise SealedElsewhereError(folder) from None
    return descriptor


@dataclass(frozen=True, slots=True)
class Status:
    """The last sealed position and the root hash there."""

    position: int
    root: bytes


def sealed_pages(
    archive: SealedLog, page: int, begins: int = 0
) -> Iterator[tuple[int, list[bytes]]]:
    """The sealed entries after position *begins* in pages, each with the position before its first entry."""
    files = archive.files()
    for after in range(begins, files.size, page):
        yield after, [raw for _, raw in files.entries(after, after + page)]
