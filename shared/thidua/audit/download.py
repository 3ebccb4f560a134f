"""The resumable download of an archive over HTTP. Nothing that the server sends is trusted."""

import json
import re
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, closing, contextmanager, nullcontext, suppress
from functools import partial
from http import HTTPStatus
from pathlib import Path
from typing import Final, NoReturn

import httpx

from thidua.atomic_files import sync_folders, write_whole
from thidua.audit.newer_key import NEWER_KEY
from thidua.client.answers import NoVerdictError, foreign_answer, naming_certificate, read_answer
from thidua.client.retry_after import parse_retry_after
from thidua.errors import RetryError
from thidua.file_presence import may_exist
from thidua.language import both, concat, english
from thidua.network import Transport
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError, FileNotServedError
from thidua.tlog.kept_notes import PACK, PACKED, KeptNotes, read_notes_from_tarball
from thidua.tlog.key_fingerprint import (
    LOG_KEY,
    NoLogKeyError,
    claimed_policy,
    has_fingerprint,
    require_fingerprint,
    write_log_key,
)
from thidua.tlog.log_keys import (
    LOG_KEYS,
    is_superseded,
    names_key,
    parse_log_keys,
    read_log_keys,
    write_log_keys,
)
from thidua.tlog.notes import MOST_NOTE_BYTES, Checkpoint, NoteKey, read_checkpoint, read_note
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
from thidua.tlog.writing import TileWriter
lazy from thidua.tlog.policy import Policy

SECONDS: Final = 30.0
PROGRESS: Final = "download-progress"
"""The file that records how many entries an unfinished download has stored."""
FORMER_NOTES: Final = "former"
"""The folder of a copy that keeps the notes which only a former key has signed, and which the server no longer has."""
_WRITE_BATCH: Final = 16 * WIDTH
"""The number of entries written to disk in one batch."""
_MAX_LISTING_BYTES: Final = 64 << 20
_MAX_PACK_BYTES: Final = PACKED * MOST_NOTE_BYTES
_BUSY_STATUSES: Final = (HTTPStatus.TOO_MANY_REQUESTS, HTTPStatus.SERVICE_UNAVAILABLE)
_RETRY_SECONDS: Final = (0.5, 1.0, 2.0, 4.0, 8.0, 16.0)
"""The minimum pause before each repetition of a request that the server was too busy to answer."""
_MAX_RETRY_AFTER_SECONDS: Final = 60.0
_ACCEPT: Final = {"accept": "*/*, application/problem+json"}
"""Without this, the site reports an error as a page, which looks like anybody's."""
_NOTE_PATH: Final = re.compile(rf"(?:{KEPT}|{PRINTS})/([0-9]{{12}})(?:{re.escape(PACK)})?")


class CopyNotContinuedError(ArchiveFaultError):
    """The site's log does not continue the copy that was made of it earlier."""

    remedy = both(
        "Sổ trên trang không nối tiếp bản sao đã lưu: sổ đã bị viết lại, hoặc đã được khôi phục từ bản sao lưu. Hãy giữ thư mục này làm bằng chứng, rồi kiểm tra vào một thư mục mới; lần kiểm tra đó nêu từng lần khôi phục đã ghi trong sổ.",
        "The site's log does not continue your earlier copy: it was rewritten, or restored from a backup. Keep this folder as evidence, and audit into a new one, which names each recorded restore.",
    )


class ArchiveAwayError(RetryError):
    """The archive's server did not return a requested file, or something else answered in its place."""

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
        "Sổ chỉ dành cho thành viên: cần mã xem (--read-token-file, THIDUA_READ_TOKEN_FILE) hoặc khóa còn hiệu lực. "
        "Nếu đã đưa mã xem thì mã đó sai, hết hạn hoặc bị thu hồi; hãy xin cơ quan chủ trì cấp mã mới.",
        "The log is for members only: use a valid read token (--read-token-file, THIDUA_READ_TOKEN_FILE) or key. "
        "If you gave a token, it is wrong, expired or revoked; ask the authority for a new one.",
    )


class _NotTheFileError(ArchiveAwayError, FileNotServedError):
    """The connection failed, or the response is not the requested file."""


class _NotFoundError(_NotTheFileError):
    """A 404. ``is_absent`` is true only if the site itself says that it lacks the file."""

    def __init__(self, url: str, reason: str, *, is_absent: bool) -> None:
        super().__init__(url, reason)
        self.is_absent = is_absent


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
    with httpx.Client(
        base_url=base_url, timeout=SECONDS, transport=transport, auth=auth, headers=_ACCEPT
    ) as client:
        yield RemoteArchive(client, sleep)


class RemoteArchive:
    """An archive on a server. Methods raise :class:`ArchiveAwayError` if the server is unavailable."""

    def __init__(self, client: httpx.Client, sleep: Callable[[float], None]) -> None:
        self._client = client
        self._sleep = sleep

    def claimed_policy(self) -> Policy:
        """Return the public keys that the server states for its log. They must not be trusted until they match a known fingerprint."""
        size = self._download_checkpoint().size
        try:
            log_key = self._download(LOG_KEY, MOST_NOTE_BYTES, _parse_log_key)
        except _NotFoundError as error:
            if error.is_absent:
                raise NoLogKeyError from None
            error.remedy = NoLogKeyError.remedy
            raise
        return claimed_policy(log_key, self._entries(0, size)[0] if size else b"")

    def find_policy(self, fingerprint: str) -> Policy:
        """Return the server's keys that have the parsed *fingerprint*, or raise ``OtherKeysError``."""
        claimed = self.claimed_policy()
        if has_fingerprint(claimed, fingerprint):
            return claimed
        return require_fingerprint(claimed, fingerprint, self.download_log_keys())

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
        local_size = self._count_local_entries(folder, policy)
        newest = self._download_checkpoint()
        try:
            policy.check(newest)
        except ArchiveFaultError as error:
            with suppress(ArchiveAwayError):
                if is_superseded(policy.log, self.download_log_keys()):
                    error.remedy = both(*NEWER_KEY)
            raise
        if newest.size < local_size:
            raise CopyNotContinuedError(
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
            fault = CopyNotContinuedError if local_size else ArchiveFaultError
            raise fault(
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

    def copy_notes(self, folder: Path, size: int) -> None:
        """Download the archive's older signed checkpoints and published read-model hashes, up to the log position *size*."""
        listing = self._download(f"?size={size}", _MAX_LISTING_BYTES, _parse_listing)
        lines = listing.decode().splitlines()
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
                write_whole(folder / path, self._download_notes(path), folders=written)
        if LOG_KEYS in lines:
            write_whole(folder / LOG_KEYS, write_log_keys(self.download_log_keys()))
        sync_folders(written)

    def renew_notes(self, folder: Path, key: NoteKey) -> None:
        """Download again those of the copy's notes that were fetched before *key* countersigned them."""
        if key not in read_log_keys(folder)[1:]:
            return
        for name in (KEPT, PRINTS):
            notes = KeptNotes(folder, name).every()
            outdated = {note.where.split()[0] for note in notes if not names_key(note.raw, key)}
            for path in sorted(outdated):
                try:
                    write_whole(folder / path, self._download_notes(path))
                except _NotFoundError:
                    # A restore has lost the note. The copy's entries have been compared with the log all the same.
                    write_whole(folder / FORMER_NOTES / path, (folder / path).read_bytes())
                    (folder / path).unlink()

    def download_log_keys(self) -> tuple[NoteKey, ...]:
        """Return the keys that the server lists, oldest first; it has no list until a key is replaced."""
        try:
            return parse_log_keys(self._download(LOG_KEYS, MOST_NOTE_BYTES, _parse_log_keys))
        except _NotFoundError:
            return ()

    def _count_local_entries(self, folder: Path, policy: Policy) -> int:
        if not may_exist(folder / CHECKPOINT):
            return 0
        checkpoint = read_checkpoint(read_inside(folder, CHECKPOINT, MOST_NOTE_BYTES))
        try:
            policy.check(checkpoint)
        except ArchiveFaultError:
            # The copy may be older than the policy's key. It is still kept only if a log under that key extends it.
            keys = self.download_log_keys()
            former = keys[: keys.index(policy.log)] if policy.log in keys else ()
            if not any(checkpoint.signed_by(key)[0] for key in former):
                raise
        return checkpoint.size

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
            length: str | None = response.headers.get("content-length")
        return length == str((folder / path).stat().st_size)

    def _download_checkpoint(self) -> Checkpoint:
        return read_checkpoint(self._download(CHECKPOINT, MOST_NOTE_BYTES, read_checkpoint))

    def _download_notes(self, path: str) -> bytes:
        if not path.endswith(PACK):
            return self._download(path, MOST_NOTE_BYTES, read_note)
        first = int(path.removesuffix(PACK).rpartition("/")[2])
        return self._download(
            path, _MAX_PACK_BYTES, lambda data: read_notes_from_tarball(data, path, first)
        )

    def _entries(self, after: int, size: int) -> list[bytes]:
        """Download the next file of log entries, and return those whose position is greater than *after*."""
        index = after // WIDTH
        try:
            entries = self._download_bundle(index, min(WIDTH, size - index * WIDTH))
        except _NotFoundError:
            # A log may delete a partial bundle once the full one is there.
            entries = self._download_bundle(index, WIDTH)
        return entries[after % WIDTH : size - index * WIDTH]

    def _download_bundle(self, index: int, width: int) -> list[bytes]:
        path = bundle_path(index, width)
        parse = partial(read_bundle, width=width, where=path)
        return parse(self._download(path, MOST_BUNDLE_BYTES, parse))

    def _download(self, path: str, max_bytes: int, parse: Callable[[bytes], object]) -> bytes:
        """Return a file's content. Content that *parse* rejects is not that file, and says nothing about the log."""
        content = bytearray()
        with self._request("GET", path) as response:
            for chunk in response.iter_bytes():
                content += chunk
                if len(content) > max_bytes:
                    raise foreign_answer(response)
            if response.status_code != HTTPStatus.OK:
                self._raise_refusal(response, bytes(content))
            try:
                parse(bytes(content))
            except ArchiveFaultError, ArchiveUnreadableError, ValueError:
                raise foreign_answer(response) from None
        return bytes(content)

    def _raise_refusal(self, response: httpx.Response, body: bytes) -> NoReturn:
        status, request = response.status_code, response.request
        date = {"date": response.headers.get("date", "")}
        read_answer(httpx.Response(status, content=body, headers=date, request=request))
        url, reason = str(request.url), f"HTTP {status}"
        if status == HTTPStatus.NOT_FOUND:
            raise _NotFoundError(url, reason, is_absent=True)
        kind = _AccessDeniedError if status == HTTPStatus.UNAUTHORIZED else _NotTheFileError
        raise kind(url, reason)

    @contextmanager
    def _request(self, method: str, path: str) -> Iterator[httpx.Response]:
        """Yield the streamed response."""
        url = f"{self._client.base_url}{path}"
        try:
            with closing(self._send_with_retries(method, url)) as response:
                yield response
        except httpx.HTTPError as error:
            failed = _NotTheFileError(url, str(error) or type(error).__name__)
            raise naming_certificate(failed, url, error) from None
        except NoVerdictError as error:
            if error.status == HTTPStatus.NOT_FOUND:
                raise _NotFoundError(url, error.reason, is_absent=False) from None
            raise _NotTheFileError(url, error.reason) from None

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
            retry_after = parse_retry_after(response.headers)
            if pause is None or retry_after > _MAX_RETRY_AFTER_SECONDS:
                return response
            response.close()
            self._sleep(max(pause, retry_after))


def _parse_log_key(data: bytes) -> NoteKey:
    return NoteKey.parse(data.decode().strip())


def _parse_log_keys(data: bytes) -> None:
    if not parse_log_keys(data):
        raise ValueError(data[:80])


def _parse_listing(data: bytes) -> None:
    if CHECKPOINT not in data.decode().splitlines() or not data.endswith(b"\n"):
        raise ValueError(data[:80])


def _read_progress(folder: Path, policy: Policy) -> int:
    """Return the number of entries that an interrupted download of this log stored, or 0."""
    with suppress(FileNotFoundError, ValueError, TypeError):
        key, size = json.loads((folder / PROGRESS).read_bytes())
        if key == policy.log.vkey:
            return int(size)
    return 0
