"""
Evidence files, which are stored outside the log: file names, hashes and signed authorization statements.

A publisher has a signing key and no password, so each request carries a short statement signed with that key.
A statement is valid for one log, one file and at most one day. Requests for a publisher's saved drafts are
authorized in the same way.
"""

import hashlib
import json
import unicodedata
from collections.abc import Iterator
from pathlib import Path
from typing import Annotated, Any, Final

from pydantic import Field, StringConstraints, ValidationError

from thidua.client.neutral_names import neutral_name
from thidua.contracts.base import Code as UnitCode
from thidua.contracts.base import Name, Sha256, Value
from thidua.errors import MalformedError, RejectError
from thidua.language import both, concat
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape
from thidua.signing import ParsedJws, SigningKey, parse_jws, parse_payload, sign

UPLOAD: Final = "thidua-upload+jws"
DOWNLOAD: Final = "thidua-download+jws"
REQUEST: Final = "thidua-request+jws"
SCHEME: Final = "Thidua"
"""The ``Authorization`` scheme that carries a statement."""
MOST_SECONDS: Final = 24 * 3600
"""The maximum lifetime of a signed statement, in seconds."""
CHUNK: Final = 1 << 20


class UploadStatement(Value):
    """A unit's signed request to upload an evidence file; the field ``exp`` is its expiry as a Unix time."""

    aud: Annotated[str, StringConstraints(min_length=3, max_length=128)]
    unit: UnitCode
    subject: Annotated[
        str,
        StringConstraints(
            pattern=r"^[A-Z0-9][A-Z0-9-]{1,15}/[A-Z0-9][A-Z0-9-]{1,15}/(19|20|21)[0-9]{2}$"
        ),
    ]
    hash: Sha256
    size: Annotated[int, Field(ge=1, le=2**40)]
    name: Name
    exp: Annotated[int, Field(ge=0, le=2**40)]


class DownloadStatement(Value):
    """A signed request to download an evidence file by its hash; the field ``exp`` is its expiry as a Unix time."""

    aud: Annotated[str, StringConstraints(min_length=3, max_length=128)]
    hash: Sha256
    exp: Annotated[int, Field(ge=0, le=2**40)]


class RequestStatement(Value):
    """A signed authorization for one HTTP request, such as ``GET /v1/drafts``; *hash* is the hash of its body."""

    aud: Annotated[str, StringConstraints(min_length=3, max_length=128)]
    request: Annotated[str, StringConstraints(min_length=5, max_length=200)]
    hash: Sha256
    exp: Annotated[int, Field(ge=0, le=2**40)]


_JWS_TYPES: Final = {
    UploadStatement: UPLOAD,
    DownloadStatement: DOWNLOAD,
    RequestStatement: REQUEST,
}
_ERROR_CODES: Final = {
    UploadStatement: Code.UPLOAD_INVALID,
    DownloadStatement: Code.UPLOAD_INVALID,
    RequestStatement: Code.REQUEST_INVALID,
}


class EvidenceFileError(RejectError):
    """A file cannot be submitted or saved as evidence."""

    remedy = both("Kiểm tra đường dẫn và tệp.", "Check the path and the file.")

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(concat(f"{path}: ", fault))


def say(
    statement: UploadStatement | DownloadStatement | RequestStatement, key: SigningKey, kid: str
) -> str:
    """Sign *statement* and return it as the value of an ``Authorization`` header."""
    payload = json.dumps(
        statement.model_dump(mode="json"), ensure_ascii=False, separators=(",", ":")
    )
    return f"{SCHEME} {sign(payload.encode(), key, kid, _JWS_TYPES[type(statement)])}"


def heard[S: (UploadStatement, DownloadStatement, RequestStatement)](
    header: str | None, kind: type[S]
) -> tuple[S, ParsedJws]:
    """
    Parse the signed request in an ``Authorization`` header without verifying its signature.

    Raises :class:`MalformedError` if the header does not contain a request of the expected class, *kind*.
    """
    typ, error_code = _JWS_TYPES[kind], _ERROR_CODES[kind]
    scheme, _, token = (header or "").partition(" ")
    if scheme.lower() != SCHEME.lower():
        raise MalformedError(
            error_code,
            "Authorization",
            given=ascii(scheme[:20]),
            expected=f"{SCHEME} <{typ}>",
        )
    parsed = parse_jws(token.strip(), typ)
    parse_payload(parsed.payload)
    try:
        return kind.model_validate_json(parsed.payload), parsed
    except ValidationError as error:
        raise _to_malformed_error(error, error_code) from None


def _to_malformed_error(error: ValidationError, error_code: Code) -> MalformedError:
    first = error.errors(include_url=False, include_context=False, include_input=False)[0]
    path = "/".join(("Authorization", *(str(part) for part in first["loc"])))
    return MalformedError(error_code, path, given=Shape.OTHER_VALUE, expected=first["msg"])


def name_fault(name: str) -> str | None:
    """
    Return the reason why *name* is not a valid file name, or ``None`` if it is valid.

    The name is only displayed, never opened. Even so it must not contain a path, control characters or
    characters that reorder text.
    """
    if not unicodedata.is_normalized("NFC", name):
        return Shape.UNICODE_NFC
    if any(unicodedata.category(char) in {"Cc", "Cf", "Cs", "Co", "Cn"} for char in name):
        return Shape.PRINTABLE_LETTERS
    if name != name.strip() or name.startswith(".") or any(char in name for char in '/\\:*?"<>|'):
        return Shape.FILE_NAME_WITHOUT_PATH
    return None if "." in name else Shape.FILE_NAME_WITH_ENDING


def pieces(path: Path) -> Iterator[bytes]:
    """Yield a file's content in chunks."""
    with path.open("rb") as file:
        while chunk := file.read(CHUNK):
            yield chunk


def sha256_of(path: Path) -> str:
    """Return the hexadecimal SHA-256 digest of a file's content."""
    digest = hashlib.sha256()
    for chunk in pieces(path):
        digest.update(chunk)
    return digest.hexdigest()


def upload_of(path: Path, *, aud: str, unit: str, subject: str, exp: int) -> UploadStatement:
    """
    Build the request, not yet signed, with which a unit asks to upload a local file as evidence.

    Raises :class:`EvidenceFileError` if the file cannot be read, or if its name or the argument *unit* or
    *subject* is invalid.
    """
    try:
        size = path.stat().st_size
        sha256 = sha256_of(path)
    except OSError as error:
        raise EvidenceFileError(path, error.strerror or str(error)) from None
    name = neutral_name(sha256, path.name)
    return upload_statement(
        path, name=name, size=size, hash=sha256, aud=aud, unit=unit, subject=subject, exp=exp
    )


def upload_statement(path: Path, *, name: str, size: int, **fields: Any) -> UploadStatement:
    if name_error := name_fault(name):
        raise EvidenceFileError(
            path, concat(both("tên tệp chưa được", "expected"), " ", name_error)
        )
    if not size:
        raise EvidenceFileError(path, both("tệp trống", "the file is empty"))
    try:
        return UploadStatement(name=name, size=size, **fields)
    except ValidationError as error:
        first_error = error.errors(include_url=False, include_context=False)[0]
        raise EvidenceFileError(path, f"{first_error['loc'][0]}: {first_error['msg']}") from None
