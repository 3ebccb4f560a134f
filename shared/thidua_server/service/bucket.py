"""A client for a folder in an S3-compatible bucket."""

import base64
import hashlib
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from functools import cached_property
from http import HTTPStatus
from pathlib import Path
from typing import Any, BinaryIO, Final, Self
from urllib.parse import parse_qsl, unquote, urlsplit

lazy from botocore.config import Config  # slow import that only a bucket needs
lazy from botocore.exceptions import BotoCoreError, ClientError
lazy from botocore.handlers import add_expect_header
lazy from botocore.session import Session
lazy from urllib3.exceptions import HTTPError

from thidua.errors import SettingsError
from thidua.language import both, concat
from thidua_server.service.place_errors import PlaceUnavailableError
lazy from thidua.network import failure_reason, is_local

CONNECT_SECONDS: Final = 3
READ_SECONDS: Final = 5
CHUNK_BYTES: Final = 1 << 20
PART_BYTES: Final = 128 << 20
"""Larger files are sent in parts of this size: S3 accepts at most 5 GiB at once, and 10,000 parts."""
BUSY_DELAYS: Final = (0.1, 0.2, 0.4, 0.8, 1.6)
"""The pauses, in seconds, before a request is repeated after a conflict or throttling. Some stores allow one write to a key each second."""
_BUSY_CODES: Final = frozenset({"ConditionalRequestConflict", "OperationAborted", "SlowDown"})
_PATH: Final = re.compile(r"/([a-z0-9][a-z0-9.-]{2,62})((?:/[\w.-]+)*)/?")
_EXAMPLE: Final = "https://ACCESS_KEY:SECRET_KEY@s3.example.vn/bucket/folder"


class BucketUnavailableError(PlaceUnavailableError):
    """The bucket did not respond, or rejected the request."""

    remedy = both(
        "Kiểm tra địa chỉ, khóa truy cập và máy chủ S3.",
        "Check the bucket's address, its access key and the S3 server.",
    )

    def __init__(self, address: BucketAddress, reason: str) -> None:
        fault = both("không dùng được kho", "cannot use the bucket")
        super().__init__(concat(fault, f" {address}: ", reason), address, reason)


class BucketRefusedError(BucketUnavailableError):
    """The bucket answered a request with the error code ``reason``."""


class BucketClockError(BucketUnavailableError):
    """The bucket rejected a request because of the time at which it was signed."""

    remedy = both(
        "Đồng hồ của máy này và của máy chủ S3 lệch nhau; hãy kiểm tra ngày giờ của máy này trước.",
        "This machine's clock differs from the S3 server's; first check this machine's date and time.",
    )


@dataclass(frozen=True, slots=True)
class BucketAddress:
    """
    The location of a folder in a bucket, and the credentials for it. Its string form omits the credentials.

    Without an endpoint or an access key, the S3 library's defaults apply.
    """

    bucket: str
    folder: str = ""
    endpoint: str | None = None
    access_key: str | None = field(default=None, repr=False)
    secret_key: str | None = field(default=None, repr=False)
    region: str | None = None
    ca_file: str | None = None

    @classmethod
    def parse(cls, url: str, setting: str) -> Self:
        """Parse ``https://KEY:SECRET@host/bucket/folder?region=…&ca_file=…``; errors name the variable *setting*."""
        # The message must not quote the URL, which contains the secret.
        invalid = SettingsError(
            setting,
            concat(
                both("cần dạng", "expected"),
                f" {_EXAMPLE}; ",
                both("tùy chọn", "options"),
                ": ?region=…&ca_file=…; ",
                both(
                    "trong khóa, viết",
                    "in the keys, write %2F for /, %40 for @, %23 for #, %3F for ?",
                    vi_alone="trong khóa, viết %2F thay /, %40 thay @, %23 thay #, %3F thay ?",
                ),
            ),
        )
        try:
            parts = urlsplit(url.strip())
            has_server = parts.scheme in {"http", "https"} and parts.hostname and parts.port != 0
        except ValueError:
            raise invalid from None
        path, options = _PATH.fullmatch(parts.path), dict(parse_qsl(parts.query))
        if not (has_server and path and parts.username and parts.password) or parts.fragment:
            raise invalid
        if options.keys() - {"region", "ca_file"}:
            raise invalid
        return cls(
            bucket=path[1],
            folder=path[2].strip("/"),
            endpoint=f"{parts.scheme}://{parts.netloc.rpartition('@')[2]}",
            access_key=unquote(parts.username),
            secret_key=unquote(parts.password),
            region=options.get("region", "us-east-1"),
            ca_file=options.get("ca_file"),
        )

    def subfolder(self, name: str) -> Self:
        """Return the address of a folder inside this one."""
        return replace(self, folder=f"{self.folder}/{name}".strip("/"))

    def __str__(self) -> str:
        return f"{self.endpoint or 's3:/'}/{self.bucket}/{self.folder}".rstrip("/")


class Bucket:
    """
    A folder in a bucket. Object names are relative to the folder.

    The methods block, may be called from any thread, and raise :class:`BucketUnavailableError` on failure.
    """

    def __init__(self, address: BucketAddress, *, read_seconds: float = READ_SECONDS) -> None:
        self.address = address
        self._read_seconds = read_seconds
        self._prefix = f"{address.folder}/" if address.folder else ""

    def create(self, name: str, content: bytes | BinaryIO) -> bool:
        """
        Create an object unless it exists, and return whether it was created.

        The result is also ``False`` if this call created the object but had to repeat the request.
        """
        with self._suppress("PreconditionFailed"):
            self._client.put_object(**self._locate(name), **_body(content), IfNoneMatch="*")
            return True
        return False

    def create_from_file(self, name: str, path: Path) -> bool:
        """Create an object from a file of any size, as :meth:`create` does."""
        with self._suppress("PreconditionFailed"):
            self._upload(name, path, IfNoneMatch="*")
            return True
        return False

    def write(self, name: str, content: bytes) -> None:
        """Create or replace a small object."""
        with self._suppress():
            self._client.put_object(**self._locate(name), **_body(content))

    def write_file(self, name: str, path: Path) -> None:
        """Create or replace an object from a file of any size. The store need not support conditional writes."""
        with self._suppress():
            self._upload(name, path)

    def read(self, name: str) -> bytes | None:
        """Return an object's content, or ``None`` if there is no such object."""
        try:
            return b"".join(self.read_chunks(name))
        except FileNotFoundError:
            return None

    def read_chunks(self, name: str) -> Iterator[bytes]:
        """Yield an object's content in chunks. Raise ``FileNotFoundError`` if there is no such object."""
        with self._suppress("NoSuchKey"):
            body = self._client.get_object(**self._locate(name))["Body"]
            try:
                yield from body.iter_chunks(CHUNK_BYTES)
            finally:
                body.close()
            return
        raise FileNotFoundError(name)

    def size(self, name: str) -> int | None:
        """Return an object's size in bytes, or ``None`` if there is no such object."""
        with self._suppress("404", "NoSuchKey"):
            return int(self._client.head_object(**self._locate(name))["ContentLength"])
        return None

    def names(self, prefix: str = "", *, after: str = "") -> Iterator[str]:
        """Yield, in order, the names that start with *prefix* and sort after the name *after*."""
        start = {"StartAfter": self._prefix + after} if after else {}
        with self._suppress():
            for page in self._client.get_paginator("list_objects_v2").paginate(
                Bucket=self.address.bucket, Prefix=self._prefix + prefix, **start
            ):
                for item in page.get("Contents", ()):
                    yield item["Key"].removeprefix(self._prefix)

    def delete(self, name: str) -> None:
        """Delete an object if it exists."""
        with self._suppress("NoSuchKey"):
            self._client.delete_object(**self._locate(name))

    def close(self) -> None:
        """Close the idle connections."""
        if "_client" in vars(self):
            self._client.close()

    def _upload(self, name: str, path: Path, **condition: str) -> None:
        with path.open("rb") as file:
            if path.stat().st_size <= PART_BYTES:
                self._client.put_object(**self._locate(name), **_body(file), **condition)
            else:
                self._upload_in_parts(name, iter(lambda: file.read(PART_BYTES), b""), **condition)

    def _upload_in_parts(self, name: str, contents: Iterator[bytes], **condition: str) -> None:
        upload = self._locate(name)
        upload["UploadId"] = self._client.create_multipart_upload(**upload)["UploadId"]
        try:
            parts = []
            for number, content in enumerate(contents, 1):
                response = self._client.upload_part(**upload, PartNumber=number, **_body(content))
                parts.append({"PartNumber": number, "ETag": response["ETag"]})
            self._client.complete_multipart_upload(
                **upload, MultipartUpload={"Parts": parts}, **condition
            )
        except Exception:
            with self._suppress("NoSuchUpload"):
                self._client.abort_multipart_upload(**upload)
            raise

    def _locate(self, name: str) -> dict[str, str]:
        return {"Bucket": self.address.bucket, "Key": self._prefix + name}

    @cached_property
    def _client(self) -> Any:
        address = self.address
        client = Session().create_client(
            "s3",
            endpoint_url=address.endpoint,
            aws_access_key_id=address.access_key,
            aws_secret_access_key=address.secret_key,
            region_name=address.region,
            verify=address.ca_file,
            config=Config(
                connect_timeout=CONNECT_SECONDS,
                read_timeout=self._read_seconds,
                proxies={} if address.endpoint and is_local(address.endpoint) else None,
                # One repetition covers an idle connection that the server has closed; callers decide on more.
                retries={"mode": "standard", "total_max_attempts": 2},
                # Several S3-compatible servers reject the checksums that the library adds by default.
                request_checksum_calculation="when_required",
                response_checksum_validation="when_required",
            ),
        )
        # "Expect: 100-continue" would add a round trip to every write.
        client.meta.events.unregister("before-call.s3", add_expect_header)
        client.meta.events.register("needs-retry.s3", _delay_while_busy)
        return client

    @contextmanager
    def _suppress(self, *expected_codes: str) -> Iterator[None]:
        """Ignore the given S3 error codes, and convert every other failure to :class:`BucketUnavailableError`."""
        try:
            yield
        except ClientError as error:
            code = str(error.response.get("Error", {}).get("Code"))
            if code == "RequestTimeTooSkewed":
                raise BucketClockError(self.address, code) from error
            if code not in expected_codes:
                raise BucketRefusedError(self.address, code) from error
        except (BotoCoreError, HTTPError) as error:
            raise BucketUnavailableError(self.address, failure_reason(error)) from error


def _body(content: bytes | BinaryIO) -> dict[str, Any]:
    """Return an upload's arguments. Object Lock requires a checksum, and ``Content-MD5`` is the one that every store knows."""
    digest = hashlib.md5(usedforsecurity=False)
    if isinstance(content, bytes):
        digest.update(content)
    else:
        start = content.tell()
        while chunk := content.read(CHUNK_BYTES):
            digest.update(chunk)
        content.seek(start)
    return {"Body": content, "ContentMD5": base64.b64encode(digest.digest()).decode()}


def _delay_while_busy(response: tuple[Any, Any] | None, attempts: int, **_: Any) -> float | None:
    """Return the pause before the S3 library repeats a request, or ``None`` if it should not."""
    if response is None or attempts > len(BUSY_DELAYS):
        return None
    http, parsed = response
    code = parsed.get("Error", {}).get("Code")
    is_busy = http.status_code == HTTPStatus.TOO_MANY_REQUESTS or code in _BUSY_CODES
    return BUSY_DELAYS[attempts - 1] if is_busy else None
