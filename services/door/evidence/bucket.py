"""Evidence storage in an S3-compatible bucket, which the doors of several hosts may share, or in the commit point's folder."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from tempfile import NamedTemporaryFile
from typing import Final

from services.door.evidence.store import (
    FileUsageRecord,
    StoreUnavailableError,
    translate_disk_full,
    verified_chunks,
)
from thidua_server.service.object_store import StoreAddress, open_store
from thidua_server.service.place_errors import PlaceUnavailableError

READ_SECONDS: Final = 15
"""A server may take this long to acknowledge a large file."""
_USES: Final = "uses/"
_PARALLEL_READS: Final = 8


class BucketStore:
    """
    An evidence store in a folder of an existing bucket. Temporary files go to the local folder *scratch*.

    The bucket writes each object atomically and rejects a second write to the same name.
    """

    def __init__(self, address: StoreAddress, scratch: Path | None = None) -> None:
        self.bucket = open_store(address, read_seconds=READ_SECONDS)
        self._scratch = scratch
        self._records: dict[str, FileUsageRecord] = {}

    def put(self, sha256: str, source: Path) -> None:
        """Store the file *source* under its hash, then read it back to verify it."""
        if self.size(sha256) is None:
            with _translate_errors():
                self.bucket.create_from_file(_content_name(sha256), source)
        try:
            for _ in self.read(sha256):
                pass
        except FileNotFoundError as error:
            reason = f"{self.bucket.address}: {sha256} is missing after it was written"
            raise StoreUnavailableError(reason) from error

    def size(self, sha256: str) -> int | None:
        """Return the size of a stored file in bytes, or ``None`` if it is not stored."""
        with _translate_errors():
            return self.bucket.size(_content_name(sha256))

    def read(self, sha256: str) -> Iterator[bytes]:
        """Yield the content of a stored file in chunks, verifying its hash."""
        with _translate_errors():
            yield from verified_chunks(sha256, self.bucket.read_chunks(_content_name(sha256)))

    def record_usage(self, use: FileUsageRecord) -> None:
        """Record that a unit submitted a file as evidence for a cycle (one year of its cluster)."""
        with _translate_errors():
            self.bucket.create(_USES + use.relative_path, use.to_json())

    def usage_records(self, sha256: str | None = None) -> list[FileUsageRecord]:
        """
        Return the records of who submitted which file, oldest first.

        Each record costs a request, so a listing of all files reuses the records that were read before. The
        records of a single file are always read again.
        """
        with _translate_errors(), ThreadPoolExecutor(_PARALLEL_READS) as pool:
            names = list(self.bucket.names(f"{_USES}{sha256}/" if sha256 else _USES))
            if sha256:
                # A name that is gone may be used again, for another upload of the same file.
                for name in [*self._records]:
                    if sha256 in name:
                        self._records.pop(name, None)
            known = dict(self._records)
            unread = [name for name in names if name not in known]
            for name, raw in zip(unread, pool.map(self.bucket.read, unread), strict=True):
                if raw is not None:
                    known[name] = self._records[name] = FileUsageRecord.from_json(raw)
        return sorted(known[name] for name in names if name in known)

    def complete_files(self) -> set[str]:
        """Return the hashes of the files that have both their content and a usage record in the bucket."""
        with _translate_errors():
            contents = {name.rpartition("/")[2] for name in self.bucket.names("files/")}
            return contents & {name.split("/")[1] for name in self.bucket.names(_USES)}

    def delete(self, use: FileUsageRecord) -> None:
        """Delete a usage record, and the content unless another record needs it."""
        with _translate_errors():
            # The content goes first: after a crash, the remaining record causes another attempt.
            self._delete_unused_content(use)
            if use in self.usage_records(use.sha256):
                self.bucket.delete(_USES + use.relative_path)
            # Another host may have deleted the only other record meanwhile, and kept the content for this one.
            self._delete_unused_content(use)

    def _delete_unused_content(self, use: FileUsageRecord) -> None:
        """
        Delete a file's content unless a record other than *use* refers to it.

        No lock reaches across hosts. If another host adds a record during the deletion, the content is put
        back; a host that adds one later checks the content itself.
        """
        name = _content_name(use.sha256)
        if self._has_other_records(use):
            return
        with (
            translate_disk_full(self._scratch or "TMPDIR"),
            NamedTemporaryFile(dir=self._scratch) as copy,
        ):
            try:
                copy.writelines(self.bucket.read_chunks(name))
            except FileNotFoundError:
                return
            copy.flush()
            if self._has_other_records(use):
                return
            self.bucket.delete(name)
            if self._has_other_records(use):
                self.bucket.create_from_file(name, Path(copy.name))

    def _has_other_records(self, use: FileUsageRecord) -> bool:
        return any(other != use for other in self.usage_records(use.sha256))


def _content_name(sha256: str) -> str:
    return f"files/{sha256[:2]}/{sha256}"


@contextmanager
def _translate_errors() -> Iterator[None]:
    """Convert the bucket's failures to :class:`StoreUnavailableError`."""
    try:
        yield
    except PlaceUnavailableError as error:
        raise StoreUnavailableError(f"{error.address}: {error.reason}") from error
