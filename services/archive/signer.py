"""The private keys that sign the archive's notes, and the signing of notes that are older than one of them."""

from collections.abc import Sequence
from pathlib import Path
from typing import Final

from thidua.atomic_files import sync_folders, write_whole
from thidua.ownership import copy_owner
from thidua.signing import SigningKey
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.kept_notes import PACK, KeptNotes, write_pack
from thidua.tlog.key_fingerprint import LOG_KEY, write_log_key
from thidua.tlog.log_keys import LOG_KEYS, names_key, write_log_keys
from thidua.tlog.notes import MOST_NOTE_BYTES, NoteKey, NoteSigner, read_checkpoint, read_note
from thidua.tlog.policy import Policy
from thidua.tlog.prints import FOLDER as PRINTS
from thidua.tlog.prints import read_prints
from thidua.tlog.tiles import CHECKPOINT, KEPT, TileFolder, kept_path, read_inside

_PEM_START: Final = b"-----BEGIN"


def parse_checkpoint_signer(origin: str, pem: bytes) -> NoteSigner:
    """Return the signer for a key file, which has the newest key first and then the earlier ones that still exist."""
    blocks = [_PEM_START + block for block in pem.split(_PEM_START)[1:]] or [pem]
    newest, *earlier = map(SigningKey.from_pem, blocks)
    return NoteSigner(origin, newest, former=tuple(reversed(earlier)))


def check_stored_notes(public: Path, trusted: NoteKey) -> None:
    """Raise :class:`ArchiveFaultError` unless *trusted* has signed every stored note, and each belongs to this history."""
    size = read_checkpoint(read_inside(public, CHECKPOINT, MOST_NOTE_BYTES)).size
    files = TileFolder(public, size)
    for note in KeptNotes(public, KEPT).every():
        # A crash can leave a note that the archive has not adopted. It is deleted instead of signed.
        if note.position > size and PACK not in note.where:
            continue
        checkpoint = read_checkpoint(note.raw)
        Policy(trusted).check(checkpoint)
        if checkpoint.size > size or files.root(checkpoint.size) != checkpoint.root:
            raise ArchiveFaultError(note.where, "a prefix of this log", "another history")
    for note in KeptNotes(public, PRINTS).every():
        read_prints(note.raw, trusted)


def countersign_archive(public: Path, signer: NoteSigner, log_keys: Sequence[NoteKey]) -> None:
    """
    Add the missing signatures of *signer* to an archive whose tree and notes have been checked, and publish *log_keys*.

    The newest checkpoint comes last, so its signature shows that all is done. Until then this can be repeated.
    """
    newest = read_inside(public, CHECKPOINT, MOST_NOTE_BYTES)
    size = read_checkpoint(newest).size
    for position in KeptNotes(public, KEPT).alone():
        if position > size:
            (public / kept_path(position)).unlink()
    folders: set[Path] = set()

    def write(path: Path, content: bytes) -> None:
        if not path.exists() or path.read_bytes() != content:
            write_whole(path, content, folders=folders)
            # Under Compose the operator is root, and the archive's process is not.
            copy_owner(public, path)

    for folder in (KEPT, PRINTS):
        notes = KeptNotes(public, folder)
        for first in sorted(notes.list_pack_start_positions()):
            signed = {at: _countersign(raw, signer) for at, raw in notes.packed(first).items()}
            write(public / notes.pack_path(first), write_pack(signed))
        for position in notes.alone():
            write(public / notes.note_path(position), _countersign(notes.read(position), signer))
    write(public / LOG_KEY, write_log_key(signer.each[0].public))
    write(public / LOG_KEYS, write_log_keys(log_keys))
    sync_folders(folders)
    write(public / CHECKPOINT, _countersign(newest, signer))
    sync_folders([public])


def _countersign(note: bytes, signer: NoteSigner) -> bytes:
    text, _ = read_note(note)
    lines = (one.line(text) for one in signer.each if not names_key(note, one.public))
    return note + "".join(lines).encode()
