"""The upload of a program's file, from a path or from bytes, as evidence that an event can cite."""

import hashlib
import io
import os
import unicodedata
from collections.abc import Callable, Iterable
from functools import partial
from http import HTTPStatus
from pathlib import Path
from typing import Any

from pydantic import ValidationError

from thidua.client.call import stop_if_cancelled
from thidua.client.evidence import EvidenceFileError, sha256_of, upload_statement
from thidua.client.neutral_names import neutral_name
from thidua.client.uploads import EvidenceClient, NotTakenError, read_pieces, read_range
from thidua.client.validation import FormFaultsError, faults_in
from thidua.contracts.base import EvidenceV3
from thidua.errors import RetryError
from thidua.language import both
from thidua.os_errors import os_reason
from thidua.refusals import Code, problem


class _NotRecordedYetError(RetryError):
    remedy = both(
        "Hãy gọi lại upload() sau ít phút; tệp không bị gửi lại từ đầu.",
        "Call upload() again in a moment; the file is not sent a second time.",
    )


class File:
    """A file on disk or in memory. ``label`` stands for it in messages."""

    def __init__(self, source: str | os.PathLike[str] | bytes, name: str | None) -> None:
        self.read: Callable[[int, int], Iterable[bytes]]
        if isinstance(source, (bytes, bytearray, memoryview)):
            if not name:
                message = 'upload() needs the name of a file that is given as bytes, such as name="bao-cao.pdf"'
                raise TypeError(message)
            content = bytes(source)
            self.label = Path(name)
            self.size = len(content)
            self.sha256 = hashlib.sha256(content).hexdigest()
            self.read = partial(read_pieces, io.BytesIO(content), label=self.label)
        else:
            self.label = Path(source)
            try:
                self.size = self.label.stat().st_size
                self.sha256 = sha256_of(self.label)
            except OSError as error:
                raise EvidenceFileError(self.label, os_reason(error)) from None
            self.read = partial(read_range, self.label)
        self.name = unicodedata.normalize("NFC", name or neutral_name(self.sha256, self.label.name))


def upload(
    store: EvidenceClient,
    file: File,
    *,
    unit: str,
    subject: str,
    criterion: str | None,
    wait: float,
) -> EvidenceV3:
    """Upload *file*, and return its citation once the log lists it. Raise ``RejectError`` or ``RetryError`` otherwise."""
    statement = upload_statement(
        file.label,
        name=file.name,
        size=file.size,
        hash=file.sha256,
        aud=store.origin,
        unit=unit,
        subject=subject,
        exp=0,
    )
    cited = _citation(file, criterion)
    status = store.put_pieces(statement, file.read, wait, lambda *_: stop_if_cancelled())
    if status["state"] == "recorded":
        return cited
    if refusal := _refusal_in(status, subject):
        raise NotTakenError(refusal.get("status", HTTPStatus.UNPROCESSABLE_ENTITY), refusal)
    raise _NotRecordedYetError(
        f"{file.label}: "
        + both(
            "máy chủ đã nhận tệp, nhưng chưa quét và ghi sổ xong",
            "the site has the file, but has not yet scanned and recorded it",
        )
    )


def _citation(file: File, criterion: str | None) -> EvidenceV3:
    fields: dict[str, Any] = {"sha256": file.sha256, "bytes": file.size, "name": file.name}
    # A field that is set goes into the event, also if it is None.
    if criterion is not None:
        fields["criterion"] = criterion
    try:
        return EvidenceV3(**fields)
    except ValidationError as error:
        raise FormFaultsError(faults_in(error)) from None


def _refusal_in(status: dict[str, Any], subject: str) -> dict[str, Any] | None:
    """Return the reason why the store rejected a file, or the rules refused to record it."""
    if status["state"] == "refused":
        return dict(status["problem"])
    if status["state"] != "unrecorded":
        return None
    # The status has no facts, and this one is known here.
    if status["code"] == Code.CYCLE_UNKNOWN:
        return problem(Code.CYCLE_UNKNOWN, {"given": subject})
    try:
        return problem(Code(status["code"]))
    except ValueError:  # The server is newer.
        return {"code": status["code"]}
