"""
Parsing, signing and verification of checkpoints, the signed statements of a log's size and Merkle root.

A checkpoint (C2SP tlog-checkpoint) is a text followed by signature lines, called a note (signed-note).
Independent servers, called witnesses, add their own signatures to it (tlog-cosignature).
"""

import base64
import binascii
import re
from collections.abc import Iterable
from dataclasses import dataclass
from hashlib import sha256
from typing import Final, NamedTuple

from thidua.errors import MalformedError, SignatureError
from thidua.signing.base64url import decode_base64url, encode_base64url
from thidua.signing.keys import Algorithm, SigningKey, VerifyingKey
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.merkle import HASH_SIZE

LOG: Final = 0x01
"""The type byte of a log's Ed25519 key, which signs a note's text."""
COSIGNATURE: Final = 0x04
"""The type byte of a witness's Ed25519 key, which signs a timestamp and the note's text."""
MOST_NOTE_BYTES: Final = 65_536
MOST_SIGNATURES: Final = 64
_ED25519_SPKI: Final = bytes.fromhex("302a300506032b6570032100")
_NAME: Final = re.compile(r"[!-*,-~]{1,200}")
_SIZE: Final = re.compile(r"0|[1-9][0-9]{0,15}")
_TIME_BYTES: Final = 8
_ID_BYTES: Final = 4
_DASH: Final = "— "


def _encode_base64(raw: bytes) -> str:
    return base64.b64encode(raw).decode()


def _decode_base64(text: str, where: str) -> bytes:
    try:
        raw = base64.b64decode(text, validate=True)
    except binascii.Error, ValueError:
        raise ArchiveFaultError(where, "base64", ascii(text[:40])) from None
    if _encode_base64(raw) != text:
        raise ArchiveFaultError(where, "canonical base64", ascii(text[:40]))
    return raw


class NoteKey(NamedTuple):
    """A public key for verifying signed notes, written as a ``vkey`` string: ``name+id+base64(type, key)``."""

    name: str
    kind: int
    public: bytes

    @property
    def id(self) -> bytes:
        """The four-byte key id that appears in signature lines."""
        return sha256(self.name.encode() + b"\n" + bytes([self.kind]) + self.public).digest()[:4]

    @property
    def vkey(self) -> str:
        """The public key as one printable line of text, in the ``vkey`` format ``name+id+base64(type, key)``."""
        return f"{self.name}+{self.id.hex()}+{_encode_base64(bytes([self.kind]) + self.public)}"

    @classmethod
    def parse(cls, vkey: str) -> NoteKey:
        """Parse a ``vkey`` string; raise :class:`ArchiveFaultError` if it is invalid."""
        name, first, rest = vkey.partition("+")
        key_id, second, body = rest.partition("+")
        if not first or not second or not _NAME.fullmatch(name):
            raise ArchiveFaultError("vkey", "name+id+key", ascii(vkey[:80]))
        raw = _decode_base64(body, "vkey")
        if len(raw) != 1 + HASH_SIZE or raw[0] not in (LOG, COSIGNATURE):
            raise ArchiveFaultError("vkey", "an Ed25519 key of type 1 or 4", ascii(vkey[:80]))
        key = cls(name, raw[0], raw[1:])
        if key.id.hex() != key_id:
            raise ArchiveFaultError("vkey", f"id {key.id.hex()}", ascii(key_id[:16]))
        return key

    def check(self, text: str, signature: bytes) -> int | None:
        """
        Verify a signature over *text*; raise :class:`ArchiveFaultError` if it is invalid.

        Return the signature's timestamp if this key belongs to a witness (an independent co-signer). Return
        ``None`` if it is the log's own key, whose signatures have no timestamp.
        """
        message, when = text.encode(), None
        if self.kind == COSIGNATURE:
            if len(signature) <= _TIME_BYTES:
                raise ArchiveFaultError(f"signature of {self.name}", "a cosignature", "a short one")
            when = int.from_bytes(signature[:_TIME_BYTES], "big")
            signature = signature[_TIME_BYTES:]
            message = b"cosignature/v1\ntime %d\n%b" % (when, message)
        try:
            spki = encode_base64url(_ED25519_SPKI + self.public)
            VerifyingKey.from_spki(spki, Algorithm.EDDSA).verify(signature, message)
        except SignatureError, MalformedError:
            raise ArchiveFaultError(
                f"signature of {self.name}", "a signature by its key", "another"
            ) from None
        return when


@dataclass(frozen=True, slots=True)
class NoteSigner:
    """
    A private Ed25519 key for signing notes, with the name that appears in its signature lines.

    ``former`` holds a log's earlier keys, oldest first. They go on signing for those who trust only them.
    """

    name: str
    key: SigningKey
    kind: int = LOG
    former: tuple[SigningKey, ...] = ()

    @property
    def each(self) -> tuple[NoteSigner, ...]:
        """One signer for each key. The oldest comes first, because clients tell logs apart by the first signature."""
        return tuple(NoteSigner(self.name, key, self.kind) for key in (*self.former, self.key))

    def as_note(self, text: str) -> str:
        """Return *text* as a note that every key has signed."""
        return f"{text}\n{''.join(signer.line(text) for signer in self.each)}"

    @property
    def public(self) -> NoteKey:
        """The signer's public key."""
        spki = decode_base64url(self.key.verifying_key.spki.encode())
        return NoteKey(self.name, self.kind, spki[len(_ED25519_SPKI) :])

    def line(self, text: str, *, time: int = 0) -> str:
        """
        Sign *text* and return the signature as a line to append to it.

        If the signer is a witness (an independent co-signer), the signature also covers the Unix timestamp
        *time*.
        """
        message, stamp = text.encode(), b""
        if self.kind == COSIGNATURE:
            stamp = time.to_bytes(_TIME_BYTES, "big")
            message = b"cosignature/v1\ntime %d\n%b" % (time, message)
        blob = self.public.id + stamp + self.key.sign(message)
        return f"{_DASH}{self.name} {_encode_base64(blob)}\n"


class Signature(NamedTuple):
    """One signature line at the end of a signed text file (C2SP signed-note)."""

    name: str
    key_id: bytes
    payload: bytes

    @property
    def line(self) -> str:
        """The signature formatted as a line of a signed note."""
        return f"{_DASH}{self.name} {_encode_base64(self.key_id + self.payload)}\n"


@dataclass(frozen=True, slots=True)
class Checkpoint:
    """
    A signed statement of a log's name (origin), number of entries and Merkle root hash.

    ``text`` is the exact text that was signed.
    """

    origin: str
    size: int
    root: bytes
    text: str
    signatures: tuple[Signature, ...] = ()

    @property
    def note(self) -> str:
        """The checkpoint serialised as a signed note: its text and signature lines."""
        return f"{self.text}\n{''.join(signature.line for signature in self.signatures)}"

    @property
    def short(self) -> str:
        """The checkpoint abbreviated for printed documents: the tree size and the first ten bytes of the root hash."""
        return f"{self.size} · {' '.join(re.findall('.{4}', self.root[:10].hex()))}"

    def signed_by(self, key: NoteKey) -> tuple[bool, int | None]:
        """
        Return whether *key* signed the checkpoint, and the timestamp if it is a witness key.

        Raises :class:`ArchiveFaultError` if a signature line names the key but is invalid.
        """
        matching = [
            signature
            for signature in self.signatures
            if (signature.name, signature.key_id) == (key.name, key.id)
        ]
        times = [key.check(self.text, signature.payload) for signature in matching]
        return bool(times), times[-1] if times else None

    def only(self, names: Iterable[str]) -> Checkpoint:
        """Return a copy of the checkpoint with only the signatures of the given signer names."""
        wanted = set(names)
        kept = tuple(signature for signature in self.signatures if signature.name in wanted)
        return Checkpoint(self.origin, self.size, self.root, self.text, kept)

    def signed(self, *lines: str) -> Checkpoint:
        """Return a copy of the checkpoint with added signature lines, replacing earlier ones from the same keys."""
        added = [_parse_signature_line(line.rstrip("\n")) for line in lines]
        new = {(signature.name, signature.key_id) for signature in added}
        kept = [
            signature
            for signature in self.signatures
            if (signature.name, signature.key_id) not in new
        ]
        return Checkpoint(self.origin, self.size, self.root, self.text, (*kept, *added))

    def cosigned(self, answer: str, key: NoteKey) -> Checkpoint:
        """
        Return a copy of the checkpoint with the signature of a witness (an independent co-signer) added.

        The signature is taken from the witness's response, which has one line for each of its keys. Only the
        line for *key* is used. Raise :class:`ArchiveFaultError` if that line is missing or invalid.
        """
        result = self
        for line in answer.splitlines():
            try:
                signature = _parse_signature_line(line)
            except ArchiveFaultError:
                continue
            if (signature.name, signature.key_id) == (key.name, key.id):
                result = result.signed(line)
        if result is self or not result.signed_by(key)[0]:
            raise ArchiveFaultError(f"answer of {key.name}", "a signature of its key", "none")
        return result


def unsigned(origin: str, size: int, root: bytes) -> Checkpoint:
    """Return a checkpoint for a Merkle tree, without any signatures yet."""
    return Checkpoint(origin, size, root, f"{origin}\n{size}\n{_encode_base64(root)}\n")


def read_note(note: bytes | str, what: str = "note") -> tuple[str, tuple[Signature, ...]]:
    """
    Split a signed text file (note) into its text and signature lines, without verifying the signatures.

    Raise :class:`ArchiveFaultError` for any malformed input. The argument *what* is the file's name for the
    error message.
    """
    raw = note.encode() if isinstance(note, str) else note
    if len(raw) > MOST_NOTE_BYTES:
        raise ArchiveFaultError(what, f"at most {MOST_NOTE_BYTES} bytes", f"{len(raw)}")
    try:
        decoded = raw.decode()
    except UnicodeDecodeError:
        raise ArchiveFaultError(what, "UTF-8", "other bytes") from None
    text, blank, tail = decoded.rpartition("\n\n")
    if not blank or not tail.endswith("\n"):
        raise ArchiveFaultError(what, "a text, an empty line, signatures", "none")
    signatures = tuple(_parse_signature_line(line) for line in tail[:-1].split("\n"))
    if len(signatures) > MOST_SIGNATURES:
        raise ArchiveFaultError(what, f"at most {MOST_SIGNATURES} signatures", "more")
    return f"{text}\n", signatures


def read_checkpoint(note: bytes | str) -> Checkpoint:
    """Parse a signed note as a checkpoint, without verifying it. Raises the same error as :func:`read_note`."""
    text, signatures = read_note(note, "checkpoint")
    lines = text[:-1].split("\n")
    if any(not line.isprintable() or not line for line in lines) or len(lines) < 3:  # noqa: PLR2004 - origin, size, root
        raise ArchiveFaultError("checkpoint", "origin, size and root", ascii(text[:80]))
    if not _SIZE.fullmatch(lines[1]):
        raise ArchiveFaultError("checkpoint", "a size in decimal", ascii(lines[1][:40]))
    root = _decode_base64(lines[2], "checkpoint")
    if len(root) != HASH_SIZE:
        raise ArchiveFaultError("checkpoint", "a root of 32 bytes", f"{len(root)} bytes")
    return Checkpoint(lines[0], int(lines[1]), root, text, signatures)


def _parse_signature_line(line: str) -> Signature:
    name, space, blob = line.removeprefix(_DASH).partition(" ")
    if not line.startswith(_DASH) or not space or not _NAME.fullmatch(name):
        raise ArchiveFaultError("checkpoint", "a signature line", ascii(line[:80]))
    raw = _decode_base64(blob, "checkpoint")
    if len(raw) <= _ID_BYTES:
        raise ArchiveFaultError("checkpoint", "a key id and a signature", f"{len(raw)} bytes")
    return Signature(name, raw[:_ID_BYTES], raw[_ID_BYTES:])
