"""Evidence storage in an S3-compatible bucket (MinIO, Ceph or a cloud provider), accessed through fsspec."""

from __future__ import annotations

from contextlib import contextmanager, suppress
from typing import TYPE_CHECKING, Any

import fsspec
from botocore.exceptions import BotoCoreError, ClientError

from services.door.evidence.store import FileUsageRecord, StoreUnavailableError, verified_chunks
from thidua.client.evidence import CHUNK

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator
    from pathlib import Path


class BucketStore:
    """
    An evidence store in an existing S3 bucket, with an optional prefix such as ``s3://bucket/evidence``.

    The bucket writes each object atomically and rejects a second write to the same name.
    """

    def __init__(
        self,
        url: str,
        *,
        endpoint: str | None = None,
        key: str | None = None,
        secret: str | None = None,
    ) -> None:
        self._files: Any = fsspec.filesystem(
            "s3", endpoint_url=endpoint, key=key, secret=secret, use_listings_cache=False
        )
        self._root = url.removeprefix("s3://").rstrip("/")

    def put(self, sha256: str, source: Path) -> None:
        """Store the file *source* under its hash, then read it back to verify it."""
        path = self._object_path(sha256)
        if self.size(sha256) is None:
            self._create_object(
                path, lambda: self._files.put_file(str(source), path, mode="create")
            )
        for _ in self.read(sha256):
            pass

    def size(self, sha256: str) -> int | None:
        """Return the size of a stored file in bytes, or ``None`` if it is not stored."""
        with _translate_errors(), suppress(FileNotFoundError):
            return int(self._files.info(self._object_path(sha256), refresh=True)["size"])
        return None

    def read(self, sha256: str) -> Iterator[bytes]:
        """Yield the content of a stored file in chunks, verifying its hash."""
        return verified_chunks(sha256, self._read_chunks(self._object_path(sha256)))

    def record_usage(self, use: FileUsageRecord) -> None:
        """Record that a unit submitted a file as evidence for a cycle (one year of its cluster)."""
        path = f"{self._root}/uses/{use.relative_path}"
        self._create_object(path, lambda: self._files.pipe_file(path, use.to_json(), mode="create"))

    def usage_records(self) -> list[FileUsageRecord]:
        """Return the records of who submitted which file. Raise :class:`StoreUnavailableError` if the bucket is missing."""
        bucket = self._root.partition("/")[0]
        with _translate_errors():
            # Listing a missing bucket returns an empty list instead of an error.
            if not self._files.exists(bucket):
                raise StoreUnavailableError(f"there is no bucket {bucket}")
            paths: Iterable[str] = self._files.find(f"{self._root}/uses")
            return sorted(FileUsageRecord.from_json(self._files.cat_file(path)) for path in paths)

    def delete(self, use: FileUsageRecord) -> None:
        """Delete a usage record, and the content unless another record needs it."""
        with _translate_errors():
            paths: Iterable[str] = self._files.find(f"{self._root}/uses/{use.sha256}")
            records = [FileUsageRecord.from_json(self._files.cat_file(path)) for path in paths]
            # The content goes first: after a crash, the remaining record causes another attempt.
            if records == [use]:
                with suppress(FileNotFoundError):
                    self._files.rm_file(self._object_path(use.sha256))
            if use in records:
                self._files.rm_file(f"{self._root}/uses/{use.relative_path}")

    def _create_object(self, path: str, write: Callable[[], None]) -> None:
        """Create an object, leaving it unchanged if it already exists."""
        with _translate_errors():
            try:
                write()
            except FileExistsError:
                pass
            except OSError:
                # MinIO also rejects a second write, but without the wording that s3fs maps to
                # FileExistsError.
                if not self._files.exists(path):
                    raise

    def _object_path(self, sha256: str) -> str:
        return f"{self._root}/files/{sha256[:2]}/{sha256}"

    def _read_chunks(self, path: str) -> Iterator[bytes]:
        with (
            _translate_errors(),
            self._files.open(path, "rb", block_size=4 * CHUNK, cache_type="readahead") as file,
        ):
            while chunk := file.read(CHUNK):
                yield chunk


@contextmanager
def _translate_errors() -> Iterator[None]:
    """Convert connection and S3 errors raised in the block to :class:`StoreUnavailableError`."""
    try:
        yield
    except (FileExistsError, FileNotFoundError):
        raise
    except (OSError, BotoCoreError, ClientError) as error:
        raise StoreUnavailableError(type(error).__name__) from error
