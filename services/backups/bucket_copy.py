"""
Copies of scheduled backups in an S3-compatible bucket.

A backup is the object ``backups/manifests/NAME`` and an object ``backups/files/SERIES/SHA256`` for each of its
files, so the backups of a series share their unchanged files. The manifest is uploaded last and deleted
first: every backup that is listed is complete. Each series has a single writer. An extra backup also has its
summary as the object ``backups/extra/NAME``, which is created before its manifest and deleted after it.
"""

import hashlib
import shutil
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import partial
from itertools import islice
from pathlib import Path
from typing import Final

from pydantic import TypeAdapter, ValidationError

from services.backups.atomic_folder import FOLDER, AtomicFolderWriter, DiskUse
from services.backups.evidence_copy import CONTENTS
from services.backups.history import LogEnd
from services.backups.manifest import (
    MANIFEST,
    InvalidBackupError,
    Manifest,
    ManifestFile,
    check_files,
    check_paths,
    parse_manifest,
    read_manifest,
    size_and_sha256,
)
from services.backups.marker import extra_marker_path, is_replayed
from services.backups.retention import BackupName, oldest_first, parse_backup_names
from services.backups.rotation import KEPT_EXTRAS, ExtraSummary
from services.common.installation.suggestions import operator_command
from thidua.errors import RejectError, RetryError
from thidua.file_presence import exists
from thidua.language import both, concat
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua_server.service.bucket import (
    Bucket,
    BucketAddress,
    BucketRefusedError,
    BucketUnavailableError,
)

READ_SECONDS: Final = 120
RECHECK_DAYS: Final = 7
"""The daily uploads also read back a part of the objects that are already stored, so that all are read in this many days."""
RETRY_PAUSES: Final = (0.2, 1.0, 4.0)
"""The seconds before each further attempt to read an object. The S3 library does not repeat a response that breaks off."""
_MANIFESTS: Final = "manifests/"
_EXTRA: Final = "extra/"
_SUMMARY: Final = TypeAdapter(ExtraSummary)


class BackupNotInBucketError(RejectError):
    """The bucket has no backup with the given name."""

    remedy = concat(
        both("Xem danh sách bằng", "list the backups with"), ": ", operator_command("backups list")
    )

    def __init__(self, name: object, address: BucketAddress) -> None:
        super().__init__(
            concat(
                f"{name}: ",
                both("không có bản sao lưu này trong", "no such backup in"),
                f" {address}",
            )
        )


class UploadDiffersError(RetryError):
    """The bucket returned other content than was uploaded."""

    def __init__(self, name: str, address: BucketAddress) -> None:
        super().__init__(
            concat(
                f"{address}/{name}: ",
                both("nội dung đọc lại khác nội dung đã gửi", "differs from what was uploaded"),
            )
        )


class BackupBucket:
    """The backups in a bucket. All methods raise ``BucketUnavailableError`` if the bucket cannot be used."""

    def __init__(self, address: BucketAddress) -> None:
        self._bucket = Bucket(address.subfolder("backups"), read_seconds=READ_SECONDS)

    def close(self) -> None:
        """Close the connections."""
        self._bucket.close()

    def names(self) -> list[BackupName]:
        """Return the names of the backups of all series, by date."""
        return parse_backup_names(
            name.removeprefix(_MANIFESTS) for name in self._bucket.names(_MANIFESTS)
        )

    def extra_names(self) -> list[BackupName]:
        """Return the names that are marked as extra backups. An interrupted upload leaves one without a backup."""
        return parse_backup_names(name.removeprefix(_EXTRA) for name in self._bucket.names(_EXTRA))

    def read_manifest(self, name: BackupName) -> Manifest:
        """Return a backup's manifest; raise :class:`BackupNotInBucketError` or ``InvalidBackupError``."""
        content = _with_retries(partial(self._bucket.read, f"{_MANIFESTS}{name}"))
        if content is None:
            raise BackupNotInBucketError(name, self._bucket.address)
        return parse_manifest(content)

    def summarise_extra(self, name: BackupName) -> ExtraSummary:
        """Return an extra backup's summary, which is far smaller than its manifest."""
        try:
            return _SUMMARY.validate_json(self._bucket.read(f"{_EXTRA}{name}") or b"")
        except ValidationError:
            # Release 0.12.0 stored none, and replayed every backup.
            return ExtraSummary(LogEnd.of_backup(self.read_manifest(name)), is_replayed=True)

    def upload(self, folder: Path, name: BackupName) -> None:
        """
        Copy the backup in *folder* to the bucket and read it back. A missing or damaged object is uploaded again.

        An extra backup reads only the files that the bucket lacks, so it does not find damage to the others.
        """
        manifest = read_manifest(folder)
        is_extra = exists(extra_marker_path(folder))
        stored = self._stored_objects(name.series)
        uploaded = [other for other in self.names() if other.series == name.series]
        # An object that no manifest lists was left by an interrupted upload, and may never have been read back.
        checked = stored & _list_local_objects(folder.parent, oldest_first(uploaded, name.made))
        unread = set()
        if is_extra:
            unread = {
                file.path for file in manifest.files if _object_name(name.series, file) in checked
            }
        check_files(folder, manifest.files, unread)
        weekday = name.made.toordinal() % RECHECK_DAYS
        for sha256, file in {file.sha256: file for file in manifest.files}.items():
            target = _object_name(name.series, file)
            is_rechecked = not is_extra and int(sha256, 16) % RECHECK_DAYS == weekday
            if target not in checked or is_rechecked:
                self._store(target, folder / file.path, sha256, may_exist=target in stored)
        if is_extra and name not in self.extra_names():
            summary = ExtraSummary(LogEnd.of_backup(manifest), is_replayed(folder))
            self._bucket.write(f"{_EXTRA}{name}", _SUMMARY.dump_json(summary))
        sha256 = hashlib.sha256((folder / MANIFEST).read_bytes()).hexdigest()
        self._store(f"{_MANIFESTS}{name}", folder / MANIFEST, sha256, may_exist=name in uploaded)

    def delete_extra(self, name: BackupName) -> None:
        """Delete an extra backup. Its files remain until the next call of :meth:`delete`, which must read every manifest."""
        self._bucket.delete(f"{_MANIFESTS}{name}")
        self._bucket.delete(f"{_EXTRA}{name}")

    def delete(self, series: str, names: Iterable[BackupName], local: Path | None = None) -> None:
        """
        Delete some backups of a *series*, and that series' objects that no backup needs.

        Manifests are read from the *local* folder if it has them. If the bucket refuses to delete an object, the
        others are still deleted, and ``BucketRefusedError`` is raised at the end.
        """
        refusals = self._delete_objects(f"{_MANIFESTS}{name}" for name in names)
        remaining = [name for name in self.names() if name.series == series]
        orphans = {name for name in self.extra_names() if name.series == series} - set(remaining)
        refusals += self._delete_objects(f"{_EXTRA}{name}" for name in orphans)
        # Any file may belong to a backup whose manifest cannot be read, so all are kept until that one expires.
        with suppress(InvalidBackupError):
            needed: set[str] = set()
            for name in remaining:
                manifest = _read_local_manifest(local, name) or self.read_manifest(name)
                needed.update(_object_name(series, file) for file in manifest.files)
            refusals += self._delete_objects(self._stored_objects(series) - needed)
        if refusals:
            raise refusals[0]

    def delete_series(self, series: str) -> None:
        """Delete all backups of a series."""
        self.delete(series, [name for name in self.names() if name.series == series])

    def read_file(self, name: BackupName, file: ManifestFile) -> bytes:
        """Return one of a backup's files, unchecked; raise ``InvalidBackupError`` if it is missing."""
        content = _with_retries(partial(self._bucket.read, _object_name(name.series, file)))
        if content is None:
            raise InvalidBackupError(
                file.path, f"sha256 {file.sha256}", both("không có", "is missing")
            )
        return content

    def fetch(
        self, name: BackupName, target: Path, arrived: Path | None = None
    ) -> tuple[Manifest, str]:
        """
        Download a backup to the new folder *target*, atomically; return its manifest and the manifest's SHA-256.

        If the bucket fails, the files that are complete stay in the folder *arrived* for the next call. By
        default it is a hidden one beside *target*.
        """
        manifest = self.read_manifest(name)
        check_paths(manifest.files)
        arrived = arrived or target.with_name(f".{target.name}.arrived")
        # A running machine may delete an extra backup within minutes, but later ones keep its evidence.
        files = sorted(manifest.files, key=lambda file: file.path.startswith(CONTENTS))
        with AtomicFolderWriter(target, DiskUse(previous=arrived)) as draft:
            missing = [file for file in files if not _has_arrived(arrived / file.path, file)]
            draft.check_space(sum(file.bytes for file in missing))
            arrived.mkdir(mode=FOLDER, exist_ok=True)
            try:
                for file in missing:
                    self._download(name, file, arrived / file.path)
            except InvalidBackupError, BackupNotInBucketError:
                shutil.rmtree(arrived)
                raise
            for file in files:
                draft.copy(arrived / file.path, file.path)
                (arrived / file.path).unlink()
            shutil.rmtree(arrived)
            return manifest, draft.finish(manifest)

    def _download(self, name: BackupName, file: ManifestFile, path: Path) -> None:
        def write() -> str:
            digest = hashlib.sha256()
            with path.open("wb") as output:
                for chunk in self._bucket.read_chunks(_object_name(name.series, file)):
                    output.write(chunk)
                    digest.update(chunk)
            return digest.hexdigest()

        path.parent.mkdir(mode=FOLDER, parents=True, exist_ok=True)
        try:
            sha256 = _with_retries(write)
        except FileNotFoundError:
            if name not in self.names():
                raise BackupNotInBucketError(name, self._bucket.address) from None
            sha256 = both("không có", "is missing")
        if sha256 != file.sha256:
            raise InvalidBackupError(file.path, f"sha256 {file.sha256}", sha256)

    def _store(self, name: str, source: Path, sha256: str, *, may_exist: bool) -> None:
        # A bucket that locks its objects would refuse to replace an intact one.
        if may_exist and self._sha256(name) == sha256:
            return
        for _ in range(2):
            self._bucket.write_file(name, source)
            if self._sha256(name) == sha256:
                return
        self._bucket.delete(name)
        raise UploadDiffersError(name, self._bucket.address)

    def _sha256(self, name: str) -> str | None:
        digest = hashlib.sha256()
        try:
            for chunk in self._bucket.read_chunks(name):
                digest.update(chunk)
        except FileNotFoundError:
            return None
        return digest.hexdigest()

    def _stored_objects(self, series: str) -> set[str]:
        return set(self._bucket.names(f"files/{series}/"))

    def _delete_objects(self, names: Iterable[str]) -> list[BucketRefusedError]:
        refusals = []
        for name in names:
            try:
                self._bucket.delete(name)
            except BucketRefusedError as error:
                refusals.append(error)
        return refusals


def _with_retries[T](read: Callable[[], T]) -> T:
    for pause in RETRY_PAUSES:
        try:
            return read()
        except BucketRefusedError:
            raise
        except BucketUnavailableError:
            time.sleep(pause)
    return read()


def _has_arrived(path: Path, file: ManifestFile) -> bool:
    return path.is_file() and size_and_sha256(path) == (file.bytes, file.sha256)


def _list_local_objects(local: Path, names: list[BackupName]) -> set[str]:
    """Return the objects of the last few of the backups *names* that the *local* folder has too."""
    manifests = ((name, _read_local_manifest(local, name)) for name in reversed(names))
    found = ((name, manifest) for name, manifest in manifests if manifest is not None)
    return {
        _object_name(name.series, file)
        for name, manifest in islice(found, KEPT_EXTRAS)
        for file in manifest.files
    }


def _read_local_manifest(local: Path | None, name: BackupName) -> Manifest | None:
    if local is not None:
        with suppress(ArchiveFaultError, ArchiveUnreadableError):
            return read_manifest(local / str(name))
    return None


def _object_name(series: str, file: ManifestFile) -> str:
    return f"files/{series}/{file.sha256}"
