"""The client for the evidence store: resumable uploads (tus protocol) and verified downloads."""

import hashlib
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from functools import partial
from http import HTTPStatus
from pathlib import Path
from typing import Any, BinaryIO, Final

import httpx

from thidua.client.answers import NoVerdictError, has_fields, read_answer
from thidua.client.call import pause
from thidua.client.client_proof import ClientProof
from thidua.client.door_client import DoorUnreachableError, unreachable_error
from thidua.client.evidence import (
    CHUNK,
    DownloadStatement,
    EvidenceFileError,
    RequestStatement,
    UploadStatement,
    say,
    upload_of,
)
from thidua.clock import WallClock
from thidua.errors import RejectError
from thidua.language import both, message_of
from thidua.network import Transport
from thidua.os_errors import os_reason
from thidua.refusals import Code
lazy from thidua.signing import SigningKey

type _ReadRange = Callable[[int, int], Iterable[bytes]]
"""A function that returns a file's bytes at an offset and of a size."""

UPLOADS: Final = "/v1/evidence/uploads"
TUS: Final = {"tus-resumable": "1.0.0"}
PART: Final = 8 * CHUNK
_PIECE: Final = CHUNK // 16
STATEMENT_SECONDS: Final = 3600
_TRANSIENT_STATUSES: Final = {408, 423, 429, 460, 502, 503, 504, 507}
_FINAL_STATES: Final = {"recorded", "unrecorded", "refused"}


class NotTakenError(RejectError):
    """The server rejected an upload or download; ``document`` gives the reason in Vietnamese and English."""

    def __init__(self, status: int, document: dict[str, Any]) -> None:
        code = document.get("code", status)
        super().__init__(
            f"{code}: " + both(document.get("detail_vi", ""), document.get("detail_en", ""))
        )
        self.status = status
        self.document = document

    def _advice(self) -> str:
        """Return the fix that the server suggests."""
        return (
            both(self.document.get("fix_vi", ""), self.document.get("fix_en", ""))
            if self.document
            else both("Xem lại địa chỉ cổng tiếp nhận.", "Check the door's address.")
        )


@dataclass(slots=True)
class EvidenceClient:
    """
    A client for a log's evidence store, authenticated with a signing key.

    ``patience`` is the number of seconds that a transfer may stall before :class:`DoorUnreachableError` is
    raised. Calling again resumes the upload where it stopped, even after a reboot.
    """

    url: str
    origin: str
    kid: str
    key: SigningKey
    patience: float = 120.0
    on_wait: Callable[[str], None] = lambda _reason: None
    """A callback that receives the reason for a stall, once per stall."""
    proof: ClientProof = field(default_factory=ClientProof)
    """The client credentials that the operator requires in addition to the signed statement."""
    transport: httpx.BaseTransport | None = field(default=None, init=False, repr=False)
    timeout: float = field(default=60.0, init=False, repr=False)
    """The seconds for which a request of an upload may be silent."""

    def put(
        self,
        path: Path,
        *,
        unit: str,
        subject: str,
        wait: float = 30.0,
        on_progress: Callable[[int, int], None] = lambda *_: None,
    ) -> dict[str, Any]:
        """
        Upload a file, resuming if possible, and return the server's final status with the file's ``hash``.

        Raises :class:`NotTakenError` if the server rejects the file.
        """
        statement = upload_of(path, aud=self.origin, unit=unit, subject=subject, exp=0)
        return self.put_pieces(statement, partial(read_range, path), wait, on_progress)

    def put_pieces(
        self,
        statement: UploadStatement,
        read: _ReadRange,
        wait: float,
        on_progress: Callable[[int, int], None],
    ) -> dict[str, Any]:
        deadline = time.monotonic() + self.patience
        with _connect(self.url, self.proof, self.timeout, self.transport) as http:
            while True:
                created = self._request_with_retries(
                    http, statement, "POST", UPLOADS, {"upload-length": str(statement.size)}
                )
                upload_url = created.headers["location"]
                try:
                    self._upload_missing_parts(http, statement, upload_url, read, on_progress)
                    return self._wait_for_outcome(http, statement, upload_url, wait)
                except NotTakenError as error:
                    # After a restart the door recognises a finished upload only by its file, and reports it
                    # when the upload is created again.
                    if error.status != HTTPStatus.NOT_FOUND or time.monotonic() > deadline:
                        raise

    def _upload_missing_parts(
        self,
        http: httpx.Client,
        statement: UploadStatement,
        upload_url: str,
        read: _ReadRange,
        on_progress: Callable[[int, int], None],
    ) -> None:
        """Upload the parts of the file that the server does not have yet."""
        offset, last_progress = -1, time.monotonic()
        while offset < statement.size:
            server_offset = int(
                self._request_with_retries(http, statement, "HEAD", upload_url, {}).headers[
                    "upload-offset"
                ]
            )
            if server_offset > offset:
                offset, last_progress = server_offset, time.monotonic()
                on_progress(offset, statement.size)
            if offset >= statement.size:
                return
            try:
                _require_success(self._send_part(http, statement, upload_url, read, offset))
            except (httpx.HTTPError, NoVerdictError) as error:
                self._pause_or_give_up(error, last_progress)

    @staticmethod
    def has_at(url: str, sha256: str, proof: ClientProof | None = None) -> bool:
        """Return whether the store at *url* has a file with this hash that passed the malware scan."""
        try:
            with _connect(url, proof or ClientProof(), timeout=30.0) as http:
                status = http.head(f"{url}/v1/evidence/{sha256}").status_code
                # A response to HEAD has no body to show whose it is, or why access was denied.
                _require_store(http)
        except (httpx.HTTPError, NoVerdictError) as error:
            raise unreachable_error(url, error) from error
        if status not in (HTTPStatus.OK, HTTPStatus.NOT_FOUND):
            raise DoorUnreachableError(url, f"HTTP {status}")
        return status == HTTPStatus.OK

    def fetch(self, sha256: str, path: Path) -> None:
        """
        Download an evidence file to a new local file, and delete the download if its hash does not match.

        Raises :class:`NotTakenError` if the server refuses, or :class:`EvidenceFileError` if the file cannot
        be written.
        """
        exp = WallClock().now_ms() // 1000 + STATEMENT_SECONDS
        statement = DownloadStatement(aud=self.origin, hash=sha256, exp=exp)
        headers = {"authorization": say(statement, self.key, self.kid)}
        address = f"{self.url}/v1/evidence/{sha256}"
        try:
            with (
                _connect(self.url, self.proof) as http,
                http.stream("GET", address, headers=headers) as response,
            ):
                if response.status_code != HTTPStatus.OK:
                    response.read()
                    raise NotTakenError(response.status_code, read_answer(response))
                if (digest := _save_download(response, sha256, path)) != sha256:
                    _require_store(http)
                    damaged = both(
                        "tệp tải về bị hỏng",
                        f"received {digest}",
                        en_alone=f"the download is damaged: its hash is {digest}",
                    )
                    raise EvidenceFileError(path, damaged)
        except (httpx.HTTPError, NoVerdictError) as error:
            raise unreachable_error(self.url, error) from error

    def delete(self, sha256: str) -> None:
        """
        Delete a file that this publisher uploaded and that no event in the log refers to.

        Raises :class:`NotTakenError` if the server refuses.
        """
        path = f"/v1/evidence/{sha256}"
        statement = RequestStatement(
            aud=self.origin, request=f"DELETE {path}", hash=hashlib.sha256().hexdigest(), exp=0
        )
        with _connect(self.url, self.proof) as http:
            self._request_with_retries(http, statement, "DELETE", path, {})

    def _wait_for_outcome(
        self, http: httpx.Client, statement: UploadStatement, upload_url: str, wait: float
    ) -> dict[str, Any]:
        """Poll until the uploaded file has been scanned for malware and logged; the argument *wait* is the timeout in seconds."""
        deadline = time.monotonic() + wait
        while True:
            status: dict[str, Any] = self._request_with_retries(
                http, statement, "GET", upload_url, {}
            ).json()
            if status["state"] in _FINAL_STATES or time.monotonic() > deadline:
                return {"hash": statement.hash, **status}
            pause(0.25)

    def _send_part(
        self,
        http: httpx.Client,
        statement: UploadStatement,
        upload_url: str,
        read: _ReadRange,
        offset: int,
    ) -> httpx.Response:
        """Send the next part of the file."""
        size = min(PART, statement.size - offset)
        headers = {
            "content-type": "application/offset+octet-stream",
            "content-length": str(size),
            "upload-offset": str(offset),
        }
        return http.patch(
            upload_url,
            content=read(offset, size),
            headers=headers | self._signed_headers(statement),
        )

    def _request_with_retries(
        self,
        http: httpx.Client,
        statement: UploadStatement | RequestStatement,
        method: str,
        upload_url: str,
        headers: dict[str, str],
    ) -> httpx.Response:
        """Send a request, retrying after transient errors."""
        since, is_reported = time.monotonic(), False
        while True:
            signed = headers | self._signed_headers(statement)
            try:
                response = http.request(method, upload_url, headers=signed)
                if method == "HEAD" and "upload-offset" not in response.headers:
                    # Only a body shows whose answer this is.
                    _require_success(http.get(upload_url, headers=signed))
                if method == "DELETE" and is_reported and _is_not_found(response):
                    return response  # The attempt whose answer was lost has deleted the file.
                return _require_success(response)
            except (httpx.HTTPError, NoVerdictError) as error:
                self._pause_or_give_up(error, since)
                if not is_reported:
                    self.on_wait(message_of(error) or type(error).__name__)
                    is_reported = True

    def _pause_or_give_up(self, error: httpx.HTTPError | NoVerdictError, since: float) -> None:
        unreachable = unreachable_error(self.url, error)
        if unreachable.needs_attention or time.monotonic() - since > self.patience:
            raise unreachable from error
        pause(1.0)

    def _signed_headers(self, statement: UploadStatement | RequestStatement) -> dict[str, str]:
        exp = WallClock().now_ms() // 1000 + STATEMENT_SECONDS
        fresh = statement.model_copy(update={"exp": exp})
        return {**TUS, "authorization": say(fresh, self.key, self.kid)}


def _connect(
    url: str,
    proof: ClientProof,
    timeout: float = 60.0,
    transport: httpx.BaseTransport | None = None,
) -> httpx.Client:
    transport = transport or Transport(proof.verify)
    return httpx.Client(base_url=url, timeout=timeout, auth=proof.auth, transport=transport)


def _require_success(response: httpx.Response) -> httpx.Response:
    """
    Return the store's own answer to a request that succeeded.

    Raise :class:`NotTakenError` for its refusal, and ``NoVerdictError`` for a transient error or another's answer.
    """
    method, status = response.request.method, response.status_code
    # These answers of the tus protocol have no body.
    is_done = {
        "POST": status == HTTPStatus.CREATED and "location" in response.headers,
        "HEAD": response.is_success and "upload-offset" in response.headers,
    }
    if is_done.get(method, status == HTTPStatus.NO_CONTENT):
        return response
    document = read_answer(response, has_fields("state") if method == "GET" else None)
    if response.is_success:
        return response
    if status in _TRANSIENT_STATUSES or document["code"] == Code.UPLOAD_OFFSET:
        raise NoVerdictError(response, f"HTTP {status}", needs_attention=False)
    raise NotTakenError(status, document)


def _is_not_found(response: httpx.Response) -> bool:
    """Return whether the store itself says that it has no such file."""
    return response.is_error and read_answer(response)["code"] == Code.NOT_FOUND


def _require_store(http: httpx.Client) -> None:
    """Check that the store itself answers at this address, and admits this client."""
    response = http.get("/v1/evidence")
    document = read_answer(response, has_fields("max_file"))
    if response.is_error:
        raise NotTakenError(response.status_code, document)


def _save_download(response: httpx.Response, sha256: str, path: Path) -> str:
    """Save a download, keep it only if it has the hash *sha256*, and return its hash."""
    digest, is_intact = hashlib.sha256(), False
    try:
        with path.open("xb") as file:
            try:
                for chunk in response.iter_bytes():
                    digest.update(chunk)
                    file.write(chunk)
                is_intact = digest.hexdigest() == sha256
            finally:
                if not is_intact:
                    path.unlink()
    except OSError as error:
        raise EvidenceFileError(path, error.strerror or str(error)) from None
    return digest.hexdigest()


def read_range(path: Path, offset: int, size: int) -> Iterator[bytes]:
    try:
        with path.open("rb") as file:
            yield from read_pieces(file, offset, size, path)
    except OSError as error:
        raise EvidenceFileError(path, os_reason(error)) from None


def read_pieces(file: BinaryIO, offset: int, size: int, label: Path) -> Iterator[bytes]:
    """Yield a range in small pieces, because each is one write, and one write has one deadline however slow the line."""
    file.seek(offset)
    while size > 0:
        piece = file.read(min(_PIECE, size))
        if not piece:
            shorter = both(
                "tệp bị ngắn đi trong lúc gửi; hãy gửi lại khi đã lưu xong",
                "became shorter while it was sent; upload it again once it is saved",
            )
            raise EvidenceFileError(label, shorter)
        size -= len(piece)
        yield piece
