"""
The evidence that a publisher keeps about its events, and the file format in which it reaches an auditor.

A receipts file has one compact JWS per line, in any order. The header's ``typ`` identifies each as an event,
an arrival receipt, a receipt for a log entry (:mod:`thidua.client.receipts`) or a countersignature.
"""

import errno
import json
import re
import stat
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Annotated, Final, NamedTuple, NoReturn

from pydantic import AfterValidator, BaseModel, ConfigDict, Field, ValidationError

from thidua.client.receipts import RECEIPT_TYP, SignedReceipt, parse_receipt
from thidua.clock import parse_ms
from thidua.contracts.envelope import EventHash
from thidua.errors import MalformedError, RejectError
from thidua.file_presence import walk
from thidua.given_files import LARGE_FILE, read_file
from thidua.language import both, concat
from thidua.os_errors import os_reason
from thidua.refusals import Code
from thidua.signing import ParsedJws, SigningKey, parse_jws, parse_payload, sign
from thidua.signing.base64url import decode_base64url
from thidua.text_files import as_utf8

ARRIVAL_TYP: Final = "thidua-arrival+jws"
COUNTERSIGNATURE_TYP: Final = "thidua-countersignature+jws"
MAX_HASHES: Final = 100
"""The number of events that one arrival receipt covers at most."""
_SYSTEM_FILE: Final = re.compile(
    r"thumbs\.db|desktop\.ini|\.ds_store|\.directory|\._.*|~\$.*|~.*\.tmp|\.~lock\..*#",
    re.IGNORECASE,
)


def _validate_timestamp(text: str) -> str:
    parse_ms(text)
    return text


class _TimedClaims(BaseModel):
    model_config = ConfigDict(frozen=True, extra="forbid", strict=True)
    origin: Annotated[str, Field(min_length=3, max_length=128)]
    rx: Annotated[str, Field(pattern=r"^[0-9TZ:.-]{24}$"), AfterValidator(_validate_timestamp)]


class ArrivalClaims(_TimedClaims):
    """The door's statement that it queued these events, in this order, with the arrival time ``rx``."""

    hashes: Annotated[tuple[EventHash, ...], Field(min_length=1, max_length=MAX_HASHES)]


class CountersignatureClaims(_TimedClaims):
    """A publisher's statement that ``rx`` is the true arrival time of its event."""

    hash: EventHash


class ArrivalReceipt(NamedTuple):
    """A parsed receipt in which the door confirms when events arrived. Its signature has not been verified."""

    claims: ArrivalClaims
    jws: ParsedJws


class Countersignature(NamedTuple):
    """A parsed statement in which a publisher confirms its event's arrival time. Its signature has not been verified."""

    claims: CountersignatureClaims
    jws: ParsedJws


class ReceiptFileError(RejectError):
    """The file cannot be read as a receipt."""

    remedy = both(
        "Đề nghị bên gửi lưu lại tệp biên nhận ở Bàn làm việc, hoặc bằng lệnh thidua outbox receipts.",
        "Ask the publisher to save its receipts again, at the desk or with thidua outbox receipts.",
    )

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(concat(f"{path}: ", both("không đọc được", "cannot be read"), ": ", fault))
        self.fault = fault


class _UnopenedError(ReceiptFileError):
    """A file or folder cannot be opened, so it may hold receipts that contradict the log."""

    remedy = both(
        "Kiểm tra đường dẫn, quyền truy cập và ổ đĩa, rồi chạy lại lệnh.",
        "Check the path, the permissions and the disk, and run the command again.",
    )


@dataclass(slots=True)
class KeptReceipts:
    """The content of receipts files. ``events`` is keyed by event hash. No signature has been verified."""

    receipts: list[SignedReceipt] = field(default_factory=list)
    arrivals: list[ArrivalReceipt] = field(default_factory=list)
    events: dict[str, ParsedJws] = field(default_factory=dict)
    countersignatures: list[Countersignature] = field(default_factory=list)
    unused: dict[Path, str] = field(default_factory=dict)
    """The files of a folder that could not be read as receipts, each with the reason."""

    def __bool__(self) -> bool:
        """Return whether there is anything to check."""
        return bool(self.receipts or self.arrivals or self.events or self.countersignatures)

    def add(self, token: bytes) -> None:
        """Parse and add one line of a receipts file; raise ``MalformedError`` unless it is an event, a receipt or a countersignature."""
        typ = _read_jws_type_header(token)
        if typ == RECEIPT_TYP:
            self.receipts.append(parse_receipt(token))
        elif typ == ARRIVAL_TYP:
            self.arrivals.append(ArrivalReceipt(*_parse_claims(token, typ, ArrivalClaims)))
        elif typ == COUNTERSIGNATURE_TYP:
            parsed = _parse_claims(token, typ, CountersignatureClaims)
            self.countersignatures.append(Countersignature(*parsed))
        else:
            event = parse_jws(token)
            self.events[event.hash] = event


def read_receipt_files(paths: Iterable[Path], *, found: Iterable[Path] = ()) -> KeptReceipts:
    """
    Parse receipts files, and folders of them.

    Raise :class:`ReceiptFileError` for a named file that is unreadable, empty or malformed, and for a folder
    without receipts. Such a file in a folder, or among those that the caller has *found* in one, is listed in
    the result's ``unused`` instead, unless it cannot be opened.
    """
    kept = KeptReceipts()
    lines = _read_found_files(found, kept.unused)
    for path in paths:
        if path.is_dir():
            lines += _read_folder(path, kept.unused)
        else:
            lines += _read_lines(path)
    for line in dict.fromkeys(lines):
        kept.add(line)
    return kept


def files_in(folder: Path, on_error: Callable[[Path, OSError], None]) -> list[Path]:
    """
    Return everything but folders, system files and lock files in *folder* and below it, in order.

    Each folder that cannot be listed is passed to *on_error*.
    """
    found = walk(folder, on_error=on_error)
    return [path for path in found if not _SYSTEM_FILE.fullmatch(path.name)]


def _refuse_unopened(path: Path, error: OSError) -> NoReturn:
    raise _UnopenedError(path, os_reason(error)) from None


def _read_folder(folder: Path, unused: dict[Path, str]) -> list[bytes]:
    files = files_in(folder, _refuse_unopened)
    lines = _read_found_files(files, unused)
    if not lines:
        fault = both("thư mục không có tệp biên nhận nào", "the folder has no file of receipts")
        reasons = (concat(f"\n  {path.name!r}: ", unused[path]) for path in files)
        raise ReceiptFileError(folder, concat(fault, *reasons))
    return lines


def _read_found_files(paths: Iterable[Path], unused: dict[Path, str]) -> list[bytes]:
    lines: list[bytes] = []
    for path in paths:
        try:
            # Reading a pipe would wait for ever.
            if stat.S_ISREG(path.stat().st_mode):
                lines += _read_lines(path)
            else:
                unused[path] = both("không phải tệp thường", "no plain file")
        except OSError as error:
            _refuse_unopened(path, error)
        except _UnopenedError:
            raise
        except ReceiptFileError as error:
            unused[path] = error.fault
    return lines


def _read_lines(path: Path) -> list[bytes]:
    """Return a file's lines once all are known to be valid, so that no file is used in part."""
    try:
        lines = [line.strip() for line in as_utf8(read_file(path, LARGE_FILE)).splitlines()]
    except OSError as error:
        if error.errno == errno.EFBIG:
            raise ReceiptFileError(path, os_reason(error)) from None
        _refuse_unopened(path, error)
    if not any(lines):
        raise ReceiptFileError(path, both("tệp trống", "the file is empty"))
    trial = KeptReceipts()
    for number, line in enumerate(lines, 1):
        try:
            if line:
                trial.add(line)
        except MalformedError as error:
            fault = concat(both("dòng", "line"), f" {number}: ", error)
            raise ReceiptFileError(path, fault) from None
    return [line for line in lines if line]


def sign_arrivals(
    origin: str, rx: str, hashes: Sequence[str], key: SigningKey, kid: str
) -> list[str]:
    """Sign arrival receipts for events that were queued at *rx*. One signature covers many events."""
    documents = (
        {"origin": origin, "rx": rx, "hashes": hashes[first : first + MAX_HASHES]}
        for first in range(0, len(hashes), MAX_HASHES)
    )
    return [
        sign(json.dumps(document, separators=(",", ":")).encode(), key, kid, ARRIVAL_TYP)
        for document in documents
    ]


def countersign(origin: str, event_hash: str, rx: str, key: SigningKey, kid: str) -> str:
    """Confirm an event's arrival time with the key that signed the event."""
    claims = CountersignatureClaims(origin=origin, rx=rx, hash=event_hash)
    return sign(claims.model_dump_json().encode(), key, kid, COUNTERSIGNATURE_TYP)


def _read_jws_type_header(token: bytes) -> str:
    """Return a token's ``typ``, or an empty string; the parser of that type validates the header."""
    try:
        return str(parse_payload(decode_base64url(token.partition(b".")[0])).get("typ"))
    except MalformedError, ValueError:
        return ""


def _parse_claims[C: _TimedClaims](token: bytes, typ: str, model: type[C]) -> tuple[C, ParsedJws]:
    jws = parse_jws(token, typ)
    parse_payload(jws.payload)
    try:
        return model.model_validate_json(jws.payload), jws
    except ValidationError as error:
        first = error.errors(include_url=False, include_context=False)[0]
        path = "/" + "/".join(map(str, first["loc"]))
        given = type(first["input"]).__name__
        raise MalformedError(Code.JSON_INVALID, path, given=given, expected=first["msg"]) from None
