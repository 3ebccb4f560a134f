"""The resumable download of an archive over HTTP. Nothing that the server sends is trusted."""

from __future__ import annotations

import json
import re
import time
from contextlib import AbstractContextManager, closing, contextmanager, nullcontext, suppress
from http import HTTPStatus
from typing import TYPE_CHECKING, Final

import httpx

from thidua._language import both, concat, english
from thidua._network import Transport
from thidua.client._access import is_challenge
from thidua.client._retry_after import parse_retry_after
from thidua.errors import RetryError
from thidua.tlog._key_fingerprint import LOG_KEY, NoLogKeyError, claimed_policy, write_log_key
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.kept_notes import PACK, PACKED
from thidua.tlog.notes import MOST_NOTE_BYTES, Checkpoint, read_checkpoint
from thidua.tlog.partial_tiles import delete_partials
from thidua.tlog.prints import FOLDER as PRINTS
from thidua.tlog.tiles import (
    CHECKPOINT,
    KEPT,
    MOST_BUNDLE_BYTES,
    WIDTH,
    bundle_path,
    read_bundle,
    read_inside,
)
from thidua.tlog.writing import TileWriter, sync_folders, write_whole

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from pathlib import Path

    from thidua.tlog.policy import Policy

SECONDS: Final = 30.0
PROGRESS: Final = "download-progress"
"""The file that records how many entries an unfinished download has stored."""
_WRITE_BATCH: Final = 16 * WIDTH
"""The number of entries written to disk in one batch."""
_MAX_LISTING_BYTES: Final = 64 << 20
_MAX_PACK_BYTES: Final = PACKED * MOST_NOTE_BYTES
_BUSY_STATUSES: Final = (HTTPStatus.TOO_MANY_REQUESTS, HTTPStatus.SERVICE_UNAVAILABLE)
_RETRY_SECONDS: Final = (0.5, 1.0, 2.0, 4.0, 8.0, 16.0)
"""The minimum pause before each repetition of a request that the server was too busy to answer."""
_MAX_RETRY_AFTER_SECONDS: Final = 60.0
_NOTE_PATH: Final = re.compile(rf"(?:{KEPT}|{PRINTS})/([0-9]{{12}})(?:{re.escape(PACK)})?")


class ArchiveAwayError(RetryError):
    """The archive's server did not return a requested file."""

    remedy = both(
        "Kiểm tra địa chỉ (trang chủ của sổ), thử lại sau, hoặc dùng một bản sao khác của kho lưu.",
        "Check that the address is the site's home page, try again later, or use another copy of the archive.",
    )

    def __init__(self, url: str, reason: str) -> None:
        super().__init__(
            concat(f"{url}: ", both("không lấy được", "cannot be fetched"), ": ", reason)
        )


class _AccessDeniedError(ArchiveAwayError):
    """The archive is for members only, and the credentials are missing or no longer valid."""

    remedy = both(
        "Sổ chỉ dành cho thành viên: cần khóa hoặc mã xem (read_token_file) còn hiệu lực.",
        "The log is for members only: use a valid key or read token (read_token_file).",
    )


@contextmanager
def connect(
    url: str,
    transport: httpx.BaseTransport | None = None,
    auth: httpx.Auth | None = None,
    *,
    sleep: Callable[[float], None] = time.sleep,
) -> Iterator[RemoteArchive]:
    """Open the archive whose ``checkpoint`` file is directly below *url*."""
    try:
        base_url = httpx.URL(url.rstrip("/") + "/")
    except httpx.InvalidURL as error:
        raise ArchiveAwayError(url, str(error)) from None
    transport = transport or Transport()
    with httpx.Client(base_url=base_url, timeout=SECONDS, transport=transport, auth=auth) as client:
        yield RemoteArchive(client, sleep)


class RemoteArchive:
    """An archive on a server. Methods raise :class:`ArchiveAwayError` if the server is unavailable."""

    def __init__(self, client: httpx.Client, sleep: Callable[[float], None]) -> None:
        self._client = client
        self._sleep = sleep

    def claimed_policy(self) -> Policy:
        """Return the public keys that the server states for its log. They must not be trusted until they match a known fingerprint."""
        size = self._download_checkpoint().size
        log_key = self._download_if_exists(LOG_KEY, MOST_NOTE_BYTES)
        if log_key is None:
            raise NoLogKeyError
        return claimed_policy(log_key, self._entries(0, size)[0] if size else b"")

    def copy_log(
        self,
        folder: Path,
        policy: Policy,
        bar: AbstractContextManager[Callable[[int, int], None]] | None = None,
    ) -> int:
        """
        Bring the entries, the hash tree and the checkpoint in *folder* up to date, and return the log's size.

        Raise ``ArchiveFaultError`` if the served log is not signed by the policy's key or does not extend the
        copy. In that case the local checkpoint is left unchanged. The progress *bar* is entered after the first
        request, which may ask for a passphrase.
        """
        local_size = _count_local_entries(folder, policy)
        newest = self._download_checkpoint()
        policy.check(newest)
        if newest.size < local_size:
            raise ArchiveFaultError(
                CHECKPOINT,
                english(f"at least {local_size} entries", vi_alone=f"ít nhất {local_size} mục"),
                f"{newest.size}",
            )
        stored = _read_progress(folder, policy)
        writer = TileWriter(folder, stored if local_size < stored < newest.size else local_size)
        with bar or nullcontext(lambda *_: None) as progress:
            while writer.size < newest.size:
                writer.add(self._entries(writer.size, newest.size))
                if writer.size % _WRITE_BATCH == 0 and writer.size < newest.size:
                    writer.write()
                    write_whole(
                        folder / PROGRESS, json.dumps([policy.log.vkey, writer.size]).encode()
                    )
                progress(writer.size, newest.size)
        # Stored entries may be the wrong ones, so a download that fails this check does not resume.
        (folder / PROGRESS).unlink(missing_ok=True)
        if writer.root() != newest.root:
            raise ArchiveFaultError(
                CHECKPOINT,
                english("the root of the entries", vi_alone="gốc của các mục"),
                english("another history", vi_alone="lịch sử khác"),
            )
        if writer.size > local_size:
            writer.write()
        write_whole(folder / LOG_KEY, write_log_key(policy.log))
        write_whole(folder / CHECKPOINT, newest.note.encode())
        delete_partials(folder, newest.size)
        return newest.size

    def copy_notes(self, folder: Path, size: int) -> bool:
        """
        Download the archive's older signed checkpoints and published read-model hashes, up to the log position *size*.

        Servers before release 0.3.0 cannot list these files. For them, only the latest hashes are fetched and
        ``False`` is returned.
        """
        listing = self._download_if_exists(f"?size={size}", _MAX_LISTING_BYTES) or b""
        lines = listing.decode(errors="replace").splitlines()
        if CHECKPOINT not in lines:
            self._copy_latest_fingerprints(folder, size)
            return False
        # The pattern also keeps a hostile listing from naming a path outside the folder.
        paths = [
            line
            for line in lines
            if (match := _NOTE_PATH.fullmatch(line)) and int(match[1]) <= size
        ]
        # The server replaces its latest fingerprints after an upgrade.
        latest = max((path for path in paths if path.startswith(PRINTS)), default=None)
        written: set[Path] = set()
        for path in paths:
            if path == latest or not self._is_local_file_up_to_date(folder, path):
                limit = _MAX_PACK_BYTES if path.endswith(PACK) else MOST_NOTE_BYTES
                write_whole(folder / path, self._download(path, limit), folders=written)
        sync_folders(written)
        return True

    def _copy_latest_fingerprints(self, folder: Path, size: int) -> None:
        for position in range(size, max(size - WIDTH, 0), -1):
            path = f"{PRINTS}/{position:012d}"
            if (note := self._download_if_exists(path, MOST_NOTE_BYTES)) is not None:
                write_whole(folder / path, note)
                return

    def _is_local_file_up_to_date(self, folder: Path, path: str) -> bool:
        """
        Return whether the local copy has an up-to-date version of an archive file.

        Only a pack (a ``.tar.gz`` of older checkpoints) can change, by growing, so its size is compared with
        the server's.
        """
        if not (folder / path).exists():
            return False
        if not path.endswith(PACK):
            return True
        with self._request("HEAD", path) as response:
            length = response.headers.get("content-length") if response else None
        return length == str((folder / path).stat().st_size)

    def _download_checkpoint(self) -> Checkpoint:
        return read_checkpoint(self._download(CHECKPOINT, MOST_NOTE_BYTES))

    def _entries(self, after: int, size: int) -> list[bytes]:
        """Download the next file of log entries, and return those whose position is greater than *after*."""
        index = after // WIDTH
        width = min(WIDTH, size - index * WIDTH)
        where = bundle_path(index, width)
        data = self._download_if_exists(where, MOST_BUNDLE_BYTES)
        if data is None:
            # A log may delete a partial bundle once the full one is there.
            where, width = bundle_path(index), WIDTH
            data = self._download(where, MOST_BUNDLE_BYTES)
        return read_bundle(data, width, where)[after % WIDTH : size - index * WIDTH]

    def _download(self, path: str, max_bytes: int) -> bytes:
        content = self._download_if_exists(path, max_bytes)
        if content is None:
            raise ArchiveAwayError(f"{self._client.base_url}{path}", f"HTTP {HTTPStatus.NOT_FOUND}")
        return content

    def _download_if_exists(self, path: str, max_bytes: int) -> bytes | None:
        content = bytearray()
        with self._request("GET", path) as response:
            if response is None:
                return None
            for chunk in response.iter_bytes():
                content += chunk
                if len(content) > max_bytes:
                    raise ArchiveFaultError(
                        path,
                        english(f"at most {max_bytes} bytes", vi_alone=f"tối đa {max_bytes} byte"),
                        english("more", vi_alone="nhiều hơn"),
                    )
        return bytes(content)

    @contextmanager
    def _request(self, method: str, path: str) -> Iterator[httpx.Response | None]:
        """Yield the streamed response, or ``None`` if the file does not exist."""
        url = f"{self._client.base_url}{path}"
        try:
            with closing(self._send_with_retries(method, url)) as response:
                if is_challenge(response.status_code, response.headers):
                    raise _AccessDeniedError(url, "HTTP 401")
                if response.status_code not in (HTTPStatus.OK, HTTPStatus.NOT_FOUND):
                    raise ArchiveAwayError(url, f"HTTP {response.status_code}")
                yield response if response.status_code == HTTPStatus.OK else None
        except httpx.HTTPError as error:
            raise ArchiveAwayError(url, str(error) or type(error).__name__) from None

    def _send_with_retries(self, method: str, url: str) -> httpx.Response:
        """
        Return the open response to a request, which is repeated while the server is busy.

        A download makes many small requests, so it can exceed a proxy's rate limit. The busy response is
        returned after the last attempt, or at once if the server asks for too long a pause.
        """
        pauses = iter(_RETRY_SECONDS)
        while True:
            response = self._client.send(self._client.build_request(method, url), stream=True)
            if response.status_code not in _BUSY_STATUSES:
                return response
            pause = next(pauses, None)
            retry_after = parse_retry_after(response.headers.get("retry-after"))
            if pause is None or retry_after > _MAX_RETRY_AFTER_SECONDS:
                return response
            response.close()
            self._sleep(max(pause, retry_after))


def _count_local_entries(folder: Path, policy: Policy) -> int:
    if not (folder / CHECKPOINT).exists():
        return 0
    checkpoint = read_checkpoint(read_inside(folder, CHECKPOINT, MOST_NOTE_BYTES))
    policy.check(checkpoint)
    return checkpoint.size


def _read_progress(folder: Path, policy: Policy) -> int:
    """Return the number of entries that an interrupted download of this log stored, or 0."""
    with suppress(FileNotFoundError, ValueError, TypeError):
        key, size = json.loads((folder / PROGRESS).read_bytes())
        if key == policy.log.vkey:
            return int(size)
    return 0
