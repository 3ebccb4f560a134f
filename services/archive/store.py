"""
The directory that stores the permanent, signed copy of the event log. Only one process writes to it.

Entries are stored with the files of a Merkle tree (tiles). An entry is *sealed* once it and its tiles are on
disk, have been read back, and are covered by a signed checkpoint. Sealed entries never change. Each entry's
signature, key and link to the previous event are checked before sealing, so an entry that was tampered with
in Redis is caught here. Anyone can verify a copy of the directory without this program.
"""

import fcntl
import json
import os
import threading
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Final

import structlog

from services.archive.sealed_state import VerifierStateCache
from thidua.atomic_files import write_whole
from thidua.audit.authentic import Authenticity, NotAuthenticError
from thidua.errors import LogCorruptError, RetryError, StopError, ThiduaError
from thidua.file_presence import exists, may_exist
from thidua.journal import Journal
from thidua.log.entry import read_entry
from thidua.ownership import copy_owner
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.key_fingerprint import (
    LOG_KEY,
    key_fingerprint,
    read_claimed_policy,
    write_log_key,
)
from thidua.tlog.log_keys import LOG_KEYS, is_superseded, read_log_keys, write_log_keys
from thidua.tlog.merkle import EMPTY_ROOT
from thidua.tlog.notes import (
    MOST_NOTE_BYTES,
    Checkpoint,
    NoteSigner,
    read_checkpoint,
    unsigned,
)
from thidua.tlog.tiles import CHECKPOINT, TileFolder, kept_path, read_inside
from thidua.tlog.writing import TileWriter
lazy from thidua.tlog.kept_notes import KeptNotes

log = structlog.get_logger(__name__)

PUBLIC: Final = "archive"
"""The name of the archive's public subdirectory."""
ALARMS: Final = "alarms.journal"
"""The name of the journal that records every alarm that an operator cleared, with the reason."""
_GATE_FILE: Final = "gate.json"
_STARTUP_SAVE_INTERVAL: Final = 50_000
"""The number of entries between saves of the state while the archive is re-read at startup."""
_LOCK_FILE: Final = "writer.lock"
_PEERS_FILE: Final = "several-hosts"


class ArchiveLockedError(RetryError):
    """An error raised when another process is writing the archive."""

    def __init__(self, folder: Path) -> None:
        super().__init__(f"another process writes the archive in {folder}")


class ForeignArchiveError(StopError):
    """An error raised when the directory contains the archive of another log, or one signed by another key."""

    remedy = "See that THIDUA_ARCHIVE_DIR and the checkpoint key belong to this log."

    def __init__(self, expected: str, given: str) -> None:
        super().__init__(f"the archive is not ours: expected {expected}, given {given}")


@dataclass(frozen=True, slots=True)
class GateState:
    """
    The record of whether writes to the log are allowed, and for which run of the Redis server.

    The field ``alarm`` is an error that keeps writes blocked until an operator has investigated it.
    """

    run_id: str | None = None
    is_open: bool = False
    reason: str | None = "not compared yet"
    alarm: str | None = None


class SealedLog:
    """A read-only view of the log's archive: its latest checkpoint, its entries, and whether log writes are allowed."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.public = folder / PUBLIC

    @property
    def has_peers(self) -> bool:
        """Whether other hosts keep their own archives of this log, which may be ahead of this one."""
        return exists(self.folder / _PEERS_FILE)

    def key_fingerprint(self) -> str | None:
        """Return the fingerprint of the archive's newest keys, or ``None`` if they cannot be read yet."""
        try:
            policy = read_claimed_policy(self.public)
        except ThiduaError:
            return None
        log_keys = read_log_keys(self.public) or (policy.log,)
        return key_fingerprint(replace(policy, log=log_keys[-1]), log_keys)

    def checkpoint(self) -> Checkpoint | None:
        """Return the latest checkpoint (the log's signed size and root hash), or ``None`` if nothing is archived yet."""
        if not may_exist(self.public / CHECKPOINT):
            return None
        return read_checkpoint(read_inside(self.public, CHECKPOINT, MOST_NOTE_BYTES))

    @property
    def position(self) -> int:
        """The position of the last log entry in the archive."""
        newest = self.checkpoint()
        return newest.size if newest else 0

    def tile_folder(self, size: int | None = None) -> TileFolder:
        """Return the Merkle tree files (tiles) for the latest checkpoint, or for the first *size* entries if given."""
        newest = self.checkpoint()
        return TileFolder(self.public, (newest.size if newest else 0) if size is None else size)

    def read_gate_state(self) -> GateState:
        """Return the last stored record of whether writes to the log are allowed."""
        try:
            return GateState(**json.loads((self.folder / _GATE_FILE).read_bytes()))
        except FileNotFoundError:
            return GateState()

    @contextmanager
    def lock_out_writers(self) -> Iterator[None]:
        """Lock the archive against writers. Raise :class:`ArchiveLockedError` if a process is writing it."""
        descriptor = _acquire_writer_lock(self.folder)
        try:
            # A restored archive has no lock file, and its process could not open one that belongs to root.
            copy_owner(self.folder, self.folder / _LOCK_FILE)
            yield
        finally:
            os.close(descriptor)

    def clear_alarm(self, lifted: Mapping[str, object]) -> None:
        """
        Clear the error (alarm) that blocks writes to the log, after an operator has investigated it.

        Writes stay blocked until the log next matches the archive. The argument *lifted* records who
        investigated and what they found, and is stored permanently next to the archive. Call this only while
        no process is writing.
        """
        journal = Journal(self.folder / ALARMS)
        with journal.locked():
            journal.read()
            journal.append([dict(lifted)])
        _write_gate_state(self.folder, replace(self.read_gate_state(), alarm=None))


class Archive(SealedLog):
    """
    The only writer of an archive.

    ``start`` raises :class:`ArchiveLockedError` if another process is writing. The lock is released when the
    process ends, even if it is killed.
    """

    def __init__(
        self, folder: Path, signer: NoteSigner, authenticity: Callable[[], Authenticity]
    ) -> None:
        super().__init__(folder)
        self.signer = signer
        self._authenticity = authenticity
        self._authentic = authenticity()
        self._state = VerifierStateCache(folder)
        self._status = ArchiveHead(0, EMPTY_ROOT)
        self._gate = GateState()
        self._writer: TileWriter | None = None
        self._needs_reload = False
        self._lock_descriptor: int | None = None
        self._thread_lock = threading.Lock()

    @property
    def position(self) -> int:
        """The position of the last log entry in the archive."""
        return self._status.position

    @property
    def is_writer(self) -> bool:
        """Whether this process is the archive's writer."""
        return self._writer is not None

    def start(self) -> int:
        """Lock the archive, load its state, and return the position to continue from."""
        self.public.mkdir(parents=True, exist_ok=True)
        if self._lock_descriptor is None:
            self._lock_descriptor = _acquire_writer_lock(self.folder)
        try:
            with self._thread_lock:
                self._load_from_disk()
                self._gate = self.read_gate_state()
                if self.position:
                    self._publish_log_key()
        except Exception:
            self.stop()
            raise
        return self.position

    def stop(self) -> None:
        """Save the state and release the archive's writer lock."""
        with self._thread_lock:
            if self._writer is not None and not self._needs_reload:
                with suppress(OSError):
                    self._state.save(self._authentic, self._status.root, at_once=True)
            self._state.close()
            self._writer = None
            if self._lock_descriptor is not None:
                os.close(self._lock_descriptor)
                self._lock_descriptor = None

    def seal(self, entries: Sequence[tuple[int, bytes]]) -> None:
        """
        Add the next log entries to the archive and sign a checkpoint for them. Entries already archived are skipped.

        Raise :class:`NotAuthenticError` at an entry with an invalid signature, key or link to the previous
        event, after archiving the entries before it. Raise ``LogCorruptError`` if entries are missing. Both
        set an alarm that an operator must clear.
        """
        with self._thread_lock:
            if self._writer is not None and self._needs_reload:
                self._load_from_disk()
            writer = self._writer
            if writer is None:
                raise ArchiveLockedError(self.folder)
            new_entries = [(position, raw) for position, raw in entries if position > self.position]
            if not new_entries:
                return
            try:
                verified, fault = self._verify_entries(new_entries)
                if fault is not None:
                    # Before any write, so that the gate closes even if the disk is full.
                    self._gate = GateState(self._gate.run_id, False, str(fault), str(fault))
                if verified:
                    writer.add(verified)
                    self._sign_checkpoint(writer)
                if fault is None:
                    self._state.save(self._authentic, self._status.root)
            except OSError, ArchiveFaultError, ArchiveUnreadableError:
                # Memory and disk may differ now: reload the state from disk.
                self._load_from_disk()
                raise
            if fault is not None:
                self._load_from_disk()
                _write_gate_state(self.folder, self._gate)
                log.critical("archive_alarm", position=self.position + 1, reason=str(fault))
                raise fault

    def store_has_peers(self, *, has_peers: bool) -> None:
        """Store whether other hosts archive this log too, for the processes that have no access to Redis."""
        if has_peers != self.has_peers:
            self.folder.mkdir(parents=True, exist_ok=True)
            if has_peers:
                (self.folder / _PEERS_FILE).touch()
            else:
                (self.folder / _PEERS_FILE).unlink(missing_ok=True)

    def store_gate_state(self, run_id: str, *, is_open: bool, reason: str | None) -> None:
        """Store whether writes to the log are allowed, after a comparison of the log with the archive."""
        with self._thread_lock:
            self._set_write_gate_state(GateState(run_id, is_open, reason, self._gate.alarm))

    def read_alarm(self) -> str | None:
        """Return the error that blocks writes to the log until an operator has investigated it, or ``None``."""
        return self._gate.alarm

    def store_cosigned_checkpoint(self, checkpoint: Checkpoint) -> None:
        """Store one of this archive's checkpoints again, with the signatures that witness servers have added to it."""
        with self._thread_lock:
            raw = checkpoint.note.encode()
            write_whole(self.public / kept_path(checkpoint.size), raw)
            if checkpoint.size == self.position:
                write_whole(self.public / CHECKPOINT, raw)

    def pack_checkpoints(self, notes: KeptNotes, positions: Sequence[int]) -> None:
        """Merge stored checkpoints into one file, holding the lock so that no signatures are added to them meanwhile."""
        with self._thread_lock:
            if self._writer is None:
                raise ArchiveLockedError(self.folder)
            notes.pack(positions)

    def _verify_entries(
        self, new_entries: list[tuple[int, bytes]]
    ) -> tuple[list[bytes], LogCorruptError | NotAuthenticError | None]:
        """Verify log entries in order. Return those before the first invalid entry, and the error for that entry."""
        verified: list[bytes] = []
        parsed = self._authentic.read_ahead(new_entries)
        for expected_position, (position, raw) in enumerate(new_entries, self.position + 1):
            if position != expected_position:
                return verified, LogCorruptError(
                    expected_position, "the next entry", f"position {position}"
                )
            try:
                self._authentic.take(next(parsed))
            except NotAuthenticError as error:
                return verified, error
            except StopError as error:
                return verified, LogCorruptError(position, "an entry", str(error))
            verified.append(raw)
        return verified, None

    def _sign_checkpoint(self, writer: TileWriter) -> None:
        root = writer.write()
        self._publish_log_key()
        checkpoint = unsigned(self.signer.name, writer.size, root)
        raw = self.signer.as_note(checkpoint.text).encode()
        write_whole(self.public / kept_path(writer.size), raw)
        write_whole(self.public / CHECKPOINT, raw)
        self._status = ArchiveHead(writer.size, root)

    def _publish_log_key(self) -> None:
        """Store the checkpoint key in the archive, so that an auditor needs only its fingerprint."""
        keys = [signer.public for signer in self.signer.each]
        if not exists(self.public / LOG_KEY):
            write_whole(self.public / LOG_KEY, write_log_key(keys[0]))
        if self.signer.former and not exists(self.public / LOG_KEYS):
            write_whole(self.public / LOG_KEYS, write_log_keys(keys))

    def _load_from_disk(self) -> None:
        # On a full disk this fails too, and the verifier must not go on from entries that were never archived.
        self._needs_reload = True
        checkpoint = self.checkpoint()
        size = 0
        if checkpoint is not None:
            log_key = self.signer.public
            if checkpoint.origin != log_key.name or not checkpoint.signed_by(log_key)[0]:
                raise ForeignArchiveError(log_key.vkey, checkpoint.origin)
            # A former key has signed the checkpoint too, but must not continue the log alone.
            if is_superseded(log_key, listed := read_log_keys(self.public)):
                raise ForeignArchiveError(log_key.vkey, listed[-1].vkey)
            size = checkpoint.size
        writer = TileWriter(self.public, size)
        if checkpoint is not None and writer.root() != checkpoint.root:
            raise ArchiveFaultError(CHECKPOINT, "the root of the tiles", "another")
        authentic, files = self._authenticity(), TileFolder(self.public, size)
        self._state.load_into_verifier(authentic, files)
        for position, raw in files.entries(authentic.position):
            authentic.take(read_entry(position, raw), signatures=False)
            if position % _STARTUP_SAVE_INTERVAL == 0:
                self._state.save(authentic, files.root(position))
        self._authentic = authentic
        self._writer = writer
        self._status = ArchiveHead(size, writer.root())
        self._needs_reload = False
        self._state.save(authentic, self._status.root)

    def _set_write_gate_state(self, gate: GateState) -> None:
        self._gate = gate
        _write_gate_state(self.folder, gate)


def _write_gate_state(folder: Path, gate: GateState) -> None:
    write_whole(folder / _GATE_FILE, json.dumps(asdict(gate)).encode())


def _acquire_writer_lock(folder: Path) -> int:
    descriptor = os.open(folder / _LOCK_FILE, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError:
        os.close(descriptor)
        raise ArchiveLockedError(folder) from None
    return descriptor


@dataclass(frozen=True, slots=True)
class ArchiveHead:
    """The position of the last archived log entry, and the Merkle root hash at that position."""

    position: int
    root: bytes


def archived_page_reader(
    archive: SealedLog, page: int, begins: int = 0
) -> Iterator[tuple[int, list[bytes]]]:
    """
    Yield the archived log entries in batches, each with the log position before its first entry.

    Reading starts after the position given by the argument *begins*.
    """
    files = archive.tile_folder()
    for after in range(begins, files.size, page):
        yield after, [raw for _, raw in files.entries(after, after + page)]
