"""The manifest of a backup, and the check that a folder contains exactly the listed files, by size and SHA-256."""

import hashlib
import re
import stat
from collections.abc import Container, Iterable, Iterator
from pathlib import Path, PurePosixPath
from typing import Annotated, Final, Literal

from pydantic import BaseModel, ConfigDict, Field, ValidationError

from services.backups.added_files import is_added, list_files
from services.common.access.mode import Mode
from thidua.file_presence import is_dir
from thidua.language import both, concat, english, join
from thidua.os_errors import os_reason
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.tiles import read_inside

ARCHIVE: Final = "archive"
MANIFEST: Final = "manifest.json"
SETTINGS_COPY: Final = "thidua.env"
"""The installation's settings in a copy of the keys."""
SUM: Final = "manifest.sha256"
"""The file with the manifest's hash, in the format of ``sha256sum --check``."""
MAX_FILE_BYTES: Final = 1 << 30
CHUNK_BYTES: Final = 1 << 20
_SUM: Final = re.compile(rf"([0-9a-f]{{64}})  {re.escape(MANIFEST)}\n")

Sha256 = Annotated[str, Field(pattern=r"^[0-9a-f]{64}$")]


class InvalidBackupError(ArchiveFaultError):
    """A backup failed verification against its manifest or its log."""

    remedy = both("Dùng một bản sao lưu khác.", "Use another backup.")


class UnlistedFileError(InvalidBackupError):
    """A backup or a copy of the keys contains files that its manifest does not list."""

    remedy = both(
        "Hãy chuyển các tệp đó ra ngoài thư mục rồi chạy lại.",
        "Move those files out of the folder and try again.",
    )

    def __init__(self, *paths: str) -> None:
        super().__init__(paths[0], f"a file listed in {MANIFEST}", "an extra file")
        self.paths = paths

    def __str__(self) -> str:
        fault = both(
            f"tệp thừa, không có trong {MANIFEST}", f"an extra file that {MANIFEST} does not list"
        )
        return join("\n", (concat(f"{path}: ", fault) for path in self.paths))


class _StrictModel(BaseModel):
    model_config = ConfigDict(frozen=True, extra="forbid", strict=True)


class ManifestFile(_StrictModel):
    """A file in the backup: its relative path, size and hash."""

    path: str
    bytes: Annotated[int, Field(ge=0)]
    sha256: Sha256


class LogSummary(_StrictModel):
    """
    The range of log entries that a backup contains.

    The first ``sealed`` entries are in the archive, covered by ``checkpoint``. The rest, up to ``position``,
    were only in Redis. ``final`` is true if enough witnesses have cosigned the checkpoint.
    """

    position: Annotated[int, Field(ge=1)]
    sealed: Annotated[int, Field(ge=1)]
    root: Sha256
    checkpoint: str
    final: bool


class ManifestFingerprints(_StrictModel):
    """
    The fingerprint and schema identifier of every read model at one log position.

    Fingerprints are comparable only if their schema identifiers (``shapes``) are equal.
    """

    position: Annotated[int, Field(ge=0)]
    fingerprints: dict[str, Sha256]
    shapes: dict[str, str]


class Manifest(_StrictModel):
    """
    The description of a backup: its log, creation time, software release, contents and omissions.

    ``waiting`` counts events not yet judged. ``evidence`` counts evidence files, and is ``None`` if they are
    stored elsewhere. ``access`` is ``None`` if the mode was not known.
    """

    v: Literal[1] = 1
    origin: str
    made: str
    release: str
    log: LogSummary
    figures: ManifestFingerprints | None
    waiting: Annotated[int, Field(ge=0)]
    evidence: Annotated[int, Field(ge=0)] | None
    access: Mode | None = None
    absent: list[str]
    files: list[ManifestFile]

    @property
    def total_bytes(self) -> int:
        """The total size of all files."""
        return sum(file.bytes for file in self.files)


class KeysManifest(_StrictModel):
    """The manifest of a copy of a log's keys, which is stored separately from the backups."""

    v: Literal[1] = 1
    origin: str
    made: str
    files: list[ManifestFile]


def checksum_file_content(manifest: bytes) -> str:
    """Return the content of the manifest's checksum file."""
    return f"{hashlib.sha256(manifest).hexdigest()}  {MANIFEST}\n"


def read_manifest(folder: Path) -> Manifest:
    """Read a backup's manifest; raise :class:`InvalidBackupError` if invalid, ``ArchiveUnreadableError`` if missing."""
    return parse_manifest(_manifest_bytes(folder))


def parse_manifest(content: bytes) -> Manifest:
    """Parse a backup's manifest; raise :class:`InvalidBackupError` if it is invalid."""
    try:
        return Manifest.model_validate_json(content)
    except ValidationError as error:
        raise _invalid_manifest_error(error) from None


def read_keys_manifest(folder: Path) -> KeysManifest:
    """Read the manifest of a key folder, raising the same errors as :func:`read_manifest`."""
    try:
        return KeysManifest.model_validate_json(_manifest_bytes(folder))
    except ValidationError as error:
        raise _invalid_manifest_error(error) from None


def manifest_sha256(folder: Path) -> str:
    """Return the manifest's SHA-256, which identifies every byte of the backup."""
    return hashlib.sha256(_manifest_bytes(folder)).hexdigest()


def check_files(folder: Path, files: list[ManifestFile], unread: Container[str] = ()) -> None:
    """
    Check that *folder* contains exactly *files*, each with the listed size and hash.

    Raises :class:`InvalidBackupError` naming the first file that differs or is missing, or all that are not
    listed, except those that a NAS or a desktop adds. A path that points outside the folder counts as missing.
    Of the paths in *unread*, only the size is checked.
    """
    listed = {file.path for file in files}
    if len(listed) != len(files):
        raise InvalidBackupError(
            MANIFEST,
            english("each file once", vi_alone="mỗi tệp một lần"),
            english("one of them twice", vi_alone="một tệp hai lần"),
        )
    present = set(_list_files(folder)) - {MANIFEST, SUM}
    for path in sorted(listed - present):
        raise InvalidBackupError(path, both("tệp này", "this file"), both("không có", "is missing"))
    if extra := sorted(path for path in present - listed if not is_added(Path(path))):
        raise UnlistedFileError(*extra)
    for file in files:
        if file.path in unread and (folder / file.path).stat().st_size == file.bytes:
            continue
        size, digest = size_and_sha256(folder / file.path)
        if (size, digest) != (file.bytes, file.sha256):
            raise InvalidBackupError(
                file.path, f"{file.bytes} bytes, sha256 {file.sha256}", f"{size} bytes, {digest}"
            )


def check_paths(files: Iterable[ManifestFile]) -> None:
    """Refuse a manifest that would make a copy of its files write outside its folder."""
    for file in files:
        path = PurePosixPath(file.path)
        if path.is_absolute() or ".." in path.parts or not path.parts or "\0" in file.path:
            raise InvalidBackupError(MANIFEST, "a path inside the backup", ascii(file.path))


def size_and_sha256(path: Path) -> tuple[int, str]:
    """Return a file's size in bytes and its SHA-256."""
    digest, size = hashlib.sha256(), 0
    with path.open("rb") as file:
        while chunk := file.read(CHUNK_BYTES):
            digest.update(chunk)
            size += len(chunk)
    return size, digest.hexdigest()


def _manifest_bytes(folder: Path) -> bytes:
    checksum_line = read_inside(folder, SUM, 1000)
    match = _SUM.fullmatch(checksum_line.decode("ascii", "replace"))
    if match is None:
        raise InvalidBackupError(SUM, f"sha256  {MANIFEST}", ascii(checksum_line[:80]))
    raw = read_inside(folder, MANIFEST, MAX_FILE_BYTES)
    actual = hashlib.sha256(raw).hexdigest()
    if actual != match[1]:
        raise InvalidBackupError(MANIFEST, f"sha256 {match[1]} ({SUM})", actual)
    return raw


def _invalid_manifest_error(error: ValidationError) -> InvalidBackupError:
    first = error.errors(include_url=False, include_input=False, include_context=False)[0]
    place = ".".join(str(part) for part in first["loc"])
    return InvalidBackupError(
        f"{MANIFEST} {place}".rstrip(),
        english("a manifest of v 1", vi_alone="bản kê phiên bản 1"),
        first["msg"],
    )


def _list_files(folder: Path) -> Iterator[str]:
    """Yield the relative path of every file under *folder*; raise for anything but a regular file or a folder."""
    try:
        if not is_dir(folder):
            raise ArchiveUnreadableError(str(folder), both("không có", "is missing"))
        modes = {path.relative_to(folder): path.lstat().st_mode for path in list_files(folder)}
    except OSError as error:
        raise ArchiveUnreadableError(str(error.filename or folder), os_reason(error)) from None
    for relative, mode in modes.items():
        if stat.S_ISREG(mode):
            yield relative.as_posix()
        elif not is_added(relative):
            raise InvalidBackupError(
                relative.as_posix(),
                both("tệp", "a plain file"),
                both("thứ khác", "a link or special file"),
            )
