"""Incremental download of an archive over HTTP into a local folder, followed by verification of the copy."""

from __future__ import annotations

from http import HTTPStatus
from typing import TYPE_CHECKING, Final

import httpx

from thidua.audit.verified_archive import HeldFolder, hold
from thidua.client._access import is_challenge
from thidua.errors import RetryError
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.notes import MOST_NOTE_BYTES, Checkpoint, read_checkpoint
from thidua.tlog.partial_tiles import delete_partials
from thidua.tlog.tiles import (
    CHECKPOINT,
    MOST_BUNDLE_BYTES,
    WIDTH,
    bundle_path,
    read_bundle,
    read_inside,
)
from thidua.tlog.writing import TileWriter, write_whole

if TYPE_CHECKING:
    from pathlib import Path

    from thidua.tlog.policy import Policy

SECONDS: Final = 30.0
_WRITE_BATCH: Final = 16 * WIDTH
"""The number of entries written to disk in one batch."""


class ArchiveAwayError(RetryError):
    """The archive's server did not return a requested file."""

    remedy = (
        "Thử lại sau, hoặc dùng một bản sao khác của kho lưu. / "
        "Try again later, or use another copy of the archive."
    )

    def __init__(self, url: str, reason: str) -> None:
        super().__init__(f"{url}: không lấy được / cannot be fetched: {reason}")


class _AccessDeniedError(ArchiveAwayError):
    """The archive is for members only, and the credentials are missing or no longer valid."""

    remedy = (
        "Sổ chỉ dành cho thành viên: cần khóa hoặc mã xem (read_token_file) còn hiệu lực. / "
        "The log is for members only: use a valid key or read token (read_token_file)."
    )


def fetch(
    url: str,
    folder: Path,
    policy: Policy,
    transport: httpx.BaseTransport | None = None,
    *,
    auth: httpx.Auth | None = None,
) -> HeldFolder:
    """
    Download the new part of the archive at *url* into *folder*, and verify the copy against *policy*.

    Raises ``ArchiveFaultError`` if verification fails or the download does not extend the local copy, and
    :class:`ArchiveAwayError` if the server is unavailable. An interrupted download resumes where it stopped.
    A members-only installation needs *auth*, such as ``ClientProof.auth``.
    """
    local_size = _count_local_log_entries(folder, policy)
    with httpx.Client(
        base_url=url.rstrip("/") + "/", timeout=SECONDS, transport=transport, auth=auth
    ) as client:
        newest = read_checkpoint(_download(client, CHECKPOINT, MOST_NOTE_BYTES))
        policy.check(newest)
        if newest.size < local_size:
            raise ArchiveFaultError(CHECKPOINT, f"at least {local_size} entries", f"{newest.size}")
        writer = TileWriter(folder, local_size)
        while writer.size < newest.size:
            writer.add(_fetch_entries(client, writer.size, newest.size))
            if writer.size % _WRITE_BATCH == 0 or writer.size == newest.size:
                _check_root(writer, newest)
                writer.write()
    write_whole(folder / CHECKPOINT, newest.note.encode())
    delete_partials(folder, newest.size)
    return hold(folder, policy)


def _count_local_log_entries(folder: Path, policy: Policy) -> int:
    """Return the number of entries in the local copy of the log, as stated in its checkpoint file."""
    if not (folder / CHECKPOINT).exists():
        return 0
    checkpoint = read_checkpoint(read_inside(folder, CHECKPOINT, MOST_NOTE_BYTES))
    policy.check(checkpoint)
    return checkpoint.size


def _fetch_entries(client: httpx.Client, after: int, size: int) -> list[bytes]:
    """Download the next file of log entries and return the entries in it whose position is greater than *after*."""
    index = after // WIDTH
    width = min(WIDTH, size - index * WIDTH)
    where = bundle_path(index, width)
    data = _download_if_exists(client, where, MOST_BUNDLE_BYTES)
    if data is None:
        # A log may delete a partial bundle once the full one is there.
        where, width = bundle_path(index), WIDTH
        data = _download(client, where, MOST_BUNDLE_BYTES)
    return read_bundle(data, width, where)[after % WIDTH : size - index * WIDTH]


def _check_root(writer: TileWriter, newest: Checkpoint) -> None:
    if writer.size == newest.size and writer.root() != newest.root:
        raise ArchiveFaultError(CHECKPOINT, "the root of the entries", "another history")


def _download(client: httpx.Client, path: str, max_bytes: int) -> bytes:
    content = _download_if_exists(client, path, max_bytes)
    if content is None:
        raise ArchiveAwayError(f"{client.base_url}{path}", f"HTTP {HTTPStatus.NOT_FOUND}")
    return content


def _download_if_exists(client: httpx.Client, path: str, max_bytes: int) -> bytes | None:
    """Download a file of at most *max_bytes*; return ``None`` if it does not exist."""
    content = bytearray()
    try:
        with client.stream("GET", path) as response:
            if response.status_code == HTTPStatus.NOT_FOUND:
                return None
            if is_challenge(response.status_code, response.headers):
                raise _AccessDeniedError(f"{client.base_url}{path}", "HTTP 401")
            if response.status_code != HTTPStatus.OK:
                raise ArchiveAwayError(f"{client.base_url}{path}", f"HTTP {response.status_code}")
            for chunk in response.iter_bytes():
                content += chunk
                if len(content) > max_bytes:
                    raise ArchiveFaultError(path, f"at most {max_bytes} bytes", "more")
    except httpx.HTTPError as error:
        raise ArchiveAwayError(
            f"{client.base_url}{path}", str(error) or type(error).__name__
        ) from None
    return bytes(content)
