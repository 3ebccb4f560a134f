"""The replay that proves that an archive can be restored, and what a restore needs from it."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, Self

from services.archive.restores import Restore
from services.backups.rebuild_redis import RedisBookkeeping
from services.ballots.domain import JUDGE as BALLOTS
from services.common.installation.door_key_files import public_key_in
from services.common.installation.founding_record import GenesisRecord
from services.common.installation.home_folder import RECORD
from services.pledges.domain import JUDGE as PLEDGES
from services.units.domain import JUDGE as UNITS
from thidua.audit.rejudging import Missing, Rejudging
from thidua.audit.verifying import Progress, policy_in
from thidua.client.door_client import Publisher
from thidua.clock import from_ms
from thidua.contracts.units import LogOpened, LogRestored
from thidua.deciding.derived_events import derived_id
from thidua.deciding.log_index import recorded_event
from thidua.deciding.service_keys import find_service_kid
from thidua.errors import StopError, ThiduaError
from thidua.file_presence import exists, glob
from thidua.language import Message, both, concat, english
from thidua.log import Entry, read_entry, write_recorded
from thidua.signing import SigningKey, sign
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.merkle import leaf_hash
from thidua.tlog.notes import MOST_NOTE_BYTES, Checkpoint, read_checkpoint
from thidua.tlog.policy import Policy
from thidua.tlog.tiles import CHECKPOINT, WIDTH, TileFolder, check_levels, read_inside
lazy from thidua.contracts import Event, EventData
lazy from thidua.deciding.registry import Key

PUBLIC: Final = "archive"


class NotRestoredError(ThiduaError):
    """The restore was rejected before anything was written."""

    remedy = both("Chưa ghi gì vào Redis.", "Nothing was written into Redis.")

    def __init__(self, vi: str, en: str) -> None:
        super().__init__(both(vi, en))


class KeyMismatchError(StopError):
    """A private key does not match the public key registered for the log."""

    remedy = both(
        "Dùng thư mục khóa của chính sổ này.", "Use the key folder that belongs to this log."
    )

    def __init__(self, path: Path, expected: str) -> None:
        super().__init__(
            concat(
                f"{path}: ",
                both("không phải khóa của sổ", "is not the log's key of"),
                " ",
                expected,
            )
        )


class RootKeyMismatchError(KeyMismatchError):
    """Neither the root key nor a former one is in the log."""

    remedy = both(
        "Nếu khóa gốc được thay sau bản sao lưu này, hãy đặt khóa cũ bên cạnh với tên root-1.pem, hoặc khôi phục mà không có root.pem; nếu không, dùng thư mục khóa của chính sổ này.",
        "If the root key was replaced after this backup, put the old one beside it as root-1.pem, or restore without root.pem; otherwise use the key folder that belongs to this log.",
    )


def archive_folder(folder: Path) -> Path:
    """Return the folder that contains the checkpoint: *folder* itself or its subfolder ``archive/``."""
    subfolder = folder / PUBLIC
    return subfolder if exists(subfolder / CHECKPOINT) else folder


def final_checkpoint(folder: Path, policy: Policy) -> Checkpoint:
    """
    Return an archive's latest checkpoint (a signed summary of the log).

    Raise :class:`ArchiveFaultError` if its signature is invalid or too few independent witness servers have
    signed it too.
    """
    checkpoint = read_checkpoint(read_inside(folder, CHECKPOINT, MOST_NOTE_BYTES))
    quorum = policy.check(checkpoint)
    if not quorum.reached:
        cosigners = ", ".join(sorted(quorum.cosigned)) or "nobody"
        raise ArchiveFaultError(
            CHECKPOINT, english("a quorum of witnesses", vi_alone="đủ nhân chứng"), cosigners
        )
    return checkpoint


def check_merkle_tree(folder: Path, checkpoint: Checkpoint, after: int = 0) -> TileFolder:
    """
    Verify the archive's files against a checkpoint and return them; raise :class:`ArchiveFaultError` on a mismatch.

    Of the entries up to position *after*, only the hashes are checked, except in the file that this position is in.
    """
    files = TileFolder(folder, checkpoint.size)
    check_levels(files)
    if files.root() != checkpoint.root:
        raise ArchiveFaultError(
            CHECKPOINT,
            english("the root of the tiles", vi_alone="gốc của cây băm"),
            english("another", vi_alone="giá trị khác"),
        )
    for position, raw in files.entries(after - after % WIDTH):
        if leaf_hash(raw) != files.leaf(position):
            raise ArchiveFaultError(
                english(f"position {position}", vi_alone=f"vị trí {position}"),
                english("the leaf in the tiles", vi_alone="mục khớp với lá cây băm"),
                english("another", vi_alone="giá trị khác"),
            )
    return files


@dataclass(slots=True)
class LogToRestore:
    """
    The contents of a log that is about to be restored: a verified archive, and the entries to append after it.

    The attribute ``added`` lists the entries to append. These are the entries that were not archived yet, any
    events that services generate in response to them, and the ``log-restored`` event.
    """

    files: TileFolder
    origin: str
    kept: RedisBookkeeping
    rejudging: Rejudging
    added: list[bytes] = field(default_factory=list)
    unannounced: Restore | None = None
    complete_position: int = 0
    """The last position at which no derived event was still to follow."""
    _root: tuple[str, str] = ("", "")

    @classmethod
    def empty(cls, policy: Policy) -> Self:
        """Return a log without entries, ready to verify the first one against *policy*."""
        origin = policy.log.name
        rejudging = Rejudging((UNITS, BALLOTS, PLEDGES), origin=origin, root_spki=policy.root_spki)
        bookkeeping = RedisBookkeeping(sandbox=origin.startswith("sandbox/"))
        return cls(TileFolder(Path(), 0), origin, bookkeeping, rejudging)

    @property
    def archived_entry_count(self) -> int:
        """The number of entries in the archive."""
        return self.files.size

    @property
    def first_root_kid(self) -> str:
        """The name of the root key that opened the log."""
        return self._root[1]

    def registered_keys(self) -> dict[str, Key]:
        """Return every key that the log has registered, whatever its status, by its id."""
        registries = self.rejudging.authentic.registries().values()
        return {kid: key for registry in registries for kid, key in registry.keys.items()}

    def load_root_key(self, path: Path) -> SigningKey | None:
        """
        Load the root key that is active at the end of this log, or return ``None`` if no file holds it.

        The log may end before the key in *path* was registered, so the former keys beside it, such as
        ``root-1.pem``, are tried too. Raises :class:`RootKeyMismatchError` if the log never had any of them.
        """
        if not exists(path):
            return None
        authority, first_kid = self._root
        keys = {key.spki: key for key in self.registered_keys().values()}
        files = (path, *glob(path.parent, "root-*.pem"))
        known = {file: keys[spki] for file in files if (spki := public_key_in(file) or "") in keys}
        if not known:
            raise RootKeyMismatchError(path, first_kid)
        for file, key in known.items():
            if (key.owner, key.status, key.use) == (f"/authorities/{authority}", "active", "sign"):
                return SigningKey.from_pem(file.read_bytes())
        return None

    def add_missing_derived_events(self, keys: Path) -> None:
        """
        Add any service-generated events that are missing at the end of the archive.

        A service appends an accepted event together with the events that it generates in response, but an
        archive may end between them. The argument *keys* is the folder with the service keys that sign the
        added events.
        """
        while (derived := self.rejudging.missing()) is not None:
            path = keys / f"{derived.service}.pem"
            if (kid := self.find_kid(derived.service, path)) is None:
                raise NotRestoredError(
                    f"sổ ngắt giữa chừng, cần khóa {path.name}; nếu đã mất khóa, hãy khôi phục một bản sao lưu",
                    f"the archive ends within an append; the key {path} is needed to complete it; if it is lost, restore a backup",
                )
            self.add(_sign_derived_entry(self.rejudging.find_missing(kid) or derived, path, kid))

    def can_complete_append(self, keys: Path) -> bool:
        """Return whether no derived event is missing, or the folder *keys* has a registered key that can sign it."""
        derived = self.rejudging.missing()
        if derived is None:
            return True
        return self.find_kid(derived.service, keys / f"{derived.service}.pem") is not None

    def find_kid(self, service: str, path: Path) -> str | None:
        spki = public_key_in(path)
        return spki and find_service_kid(self.registered_keys(), service, spki)

    @property
    def authority(self) -> str:
        """The code of the authority that founded the log."""
        return self._root[0]

    def add_restore_event(
        self,
        reason: str,
        root: SigningKey | None,
        now_ms: int,
        *,
        has_pending: bool = False,
        kept: int | None = None,
    ) -> None:
        """
        Add the ``log-restored`` event, signed with the root key.

        Without that key, the restore is only marked in Redis until the authority publishes the event.
        If events are still pending, the entry keeps the log's old time so that they keep their arrival times,
        and only the signed time shows when the restore took place. If entries were put back, *kept* is the
        last position before them.
        """
        kept = kept or self.kept.position
        if root is None:
            self.unannounced = Restore(kept, reason)
            return
        authority = self.authority
        # In a sandbox, use the log's own time, so that its clock does not move past the events still to be
        # played.
        clock = self.kept.clock.get(authority if self.kept.sandbox else UNITS.service, 0)
        signed_ms = clock if self.kept.sandbox else max(now_ms, clock)
        rx_ms = clock if has_pending else signed_ms
        event_id = derived_id(f"{self.origin}\0restored\0{self.archived_entry_count}\0{now_ms}")
        data = LogRestored(position=kept, reason=reason)
        jws = self.sign_as_root(root, authority, data, str(event_id), signed_ms)
        by = f"{UNITS.service}/{self.rejudging.version(UNITS.service)}"
        self.add(write_recorded(rx_ms, by, jws))

    def sign_as_root(
        self, root: SigningKey, subject: str, data: EventData, event_id: str, signed_ms: int
    ) -> bytes:
        """Sign the root key's next event to the units service."""
        authority = self.authority
        spki = root.verifying_key.spki
        kid = next(key.kid for key in self.registered_keys().values() if key.spki == spki)
        head = self.rejudging.authentic.head("units", kid)
        publisher = Publisher(self.origin, f"/authorities/{authority}", kid, root, {"units": head})
        document = data.model_dump(mode="json", exclude_none=True)
        time = from_ms(signed_ms)
        return publisher.sign(data.TYPE, subject, document, event_id=event_id, time=time).encode()

    def entries(self, after: int) -> Iterator[tuple[int, bytes]]:
        """Yield the restored log's entries that follow position *after*."""
        yield from self.files.entries(after)
        for position, raw in enumerate(self.added, self.archived_entry_count + 1):
            if position > after:
                yield position, raw

    def verify_next_entry(self, entry: Entry) -> None:
        """
        Verify the next log entry and update the derived Redis state.

        The checks cover its signature, its key, its link to the key's previous event, and the decision to
        accept or refuse it.
        """
        self.rejudging.take(entry)
        self.kept.apply_entry(entry, self.rejudging.authentic)
        # A restore does not check the checkpoints that events name, so do not let them accumulate.
        self.rejudging.authentic.seen.clear()
        if self.rejudging.missing() is None:
            self.complete_position = entry.position
        if entry.position == 1:
            opened: Event = recorded_event(entry)
            assert isinstance(opened.data, LogOpened)  # noqa: S101 - checked by Authenticity
            self._root = (opened.subject, opened.data.root_kid)

    def add(self, raw: bytes) -> None:
        """Verify and append an entry that is not in the archive."""
        self.verify_next_entry(read_entry(self.kept.position + 1, raw))
        self.added.append(raw)


def verify_for_restore(
    folder: Path, policy: Policy, progress: Progress = lambda *_: None
) -> LogToRestore:
    """
    Verify a whole archive before it is restored.

    The checks cover the signed checkpoint and its witnesses' signatures, the Merkle tree, and each entry's
    signature, link to its signer's previous event, and decision. Raises ``ArchiveFaultError``,
    ``ArchiveUnreadableError``, ``NotAuthenticError`` or ``NotFollowingError``.
    """
    folder = archive_folder(folder)
    checkpoint = final_checkpoint(folder, policy)
    files = check_merkle_tree(folder, checkpoint)
    if not files.size:
        raise NotRestoredError("kho lưu trống", "the archive is empty")
    restoration = LogToRestore.empty(policy)
    restoration.files = files
    for position, raw in files.entries():
        restoration.verify_next_entry(read_entry(position, raw))
        progress(position, files.size)
    return restoration


def _sign_derived_entry(derived: Missing, path: Path, kid: str) -> bytes:
    key = SigningKey.from_pem(path.read_bytes())
    jws = sign(derived.payload, key, kid).encode()
    return write_recorded(derived.rx_ms, f"{derived.service}/{derived.version}", jws)


def load_trust_policy(policy: Path | None, home: Path, archive: Path) -> Policy:
    """Load the trust policy (the keys that verification relies on) from a file, or else from the log's genesis record."""
    if policy is not None:
        return policy_in(policy, archive)
    try:
        return GenesisRecord.read(home).policy()
    except ThiduaError as error:
        hint = Message(
            "",
            vi="\nNếu dùng thidua serve, hãy chạy: thidua admin --data THƯ_MỤC LỆNH",
            en="\nIf you use thidua serve, run: thidua admin --data FOLDER COMMAND",
        )
        raise NotRestoredError(
            concat(
                f"không biết khóa của sổ: cần --policy hoặc {home / RECORD} (", error, ")", hint
            ),
            f"the log's keys are not known: give --policy, or --home with {RECORD}" + hint,
        ) from None
