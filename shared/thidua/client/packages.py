"""
Signed packages: an outbox's events in one file, for delivery when there is no network connection.

A package is a zip of ``manifest.json``, ``manifest.jws`` (the publisher's signature over the manifest's
SHA-256) and one file such as ``events/000001.jws`` per event, in order. A courier cannot alter it: each event
has its own signature, which the door checks, and the manifest's signature covers the list
of events.
"""

import json
import stat
import struct
import zipfile
import zlib
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import datetime
from hashlib import sha256
from pathlib import Path
from typing import Annotated, Any, Final, Literal

from pydantic import BaseModel, ConfigDict, Field, StringConstraints, ValidationError

from thidua.client.outbox import Item, Outbox, State
from thidua.clock import format_instant
from thidua.contracts import service_of
from thidua.contracts.base import Kid, Sha256, Source
from thidua.contracts.envelope import Envelope, EventHash
from thidua.errors import MalformedError, RejectError, RetryError, SignatureError
from thidua.language import both, concat, join
from thidua.signing import MAX_TOKEN_BYTES, VerifyingKey, parse_jws, sign
lazy from thidua.client.door_client import DoorClient, Publisher, Reply

PACKAGE_TYP: Final = "thidua-package+jws"
FORMAT: Final = "thidua-package/1"
MOST_EVENTS: Final = 10_000
MOST_MANIFEST: Final = 8 * 1024 * 1024
MOST_BYTES: Final = 128 * 1024 * 1024
"""The maximum total size of a package's files after decompression, in bytes."""
BATCH: Final = 50
_MANIFEST: Final = "manifest.json"
_SIGNATURE_FILE: Final = "manifest.jws"
_MAX_QUOTED_LENGTH: Final = 60
_ZIP_ERRORS: Final = (
    OSError,
    ValueError,
    EOFError,
    OverflowError,
    NotImplementedError,
    RuntimeError,
    zipfile.BadZipFile,
    zlib.error,
    struct.error,
)
"""The exceptions that ``zipfile`` raises for corrupt or unsupported input."""


class PackedEvent(BaseModel):
    """An event's entry in a package manifest; ``time`` is when the publisher created the event."""

    model_config = ConfigDict(frozen=True, extra="forbid", strict=True)
    file: Annotated[str, StringConstraints(pattern=r"^events/[0-9]{6}\.jws$")]
    sha256: Sha256
    hash: EventHash
    id: str
    type: str
    subject: str
    time: str


class Manifest(BaseModel):
    """A package's table of contents: its events, publisher and target log."""

    model_config = ConfigDict(frozen=True, extra="forbid", strict=True)
    format: Literal["thidua-package/1"]
    origin: Annotated[str, StringConstraints(min_length=3, max_length=128)]
    source: Source
    kid: Kid
    made: str
    events: Annotated[list[PackedEvent], Field(min_length=1, max_length=MOST_EVENTS)]


class EmptyPackageError(RejectError):
    """The outbox has no unsent events to package."""

    remedy = both(
        "Chưa ghi tệp nào. Nếu còn sự kiện bị giữ lại, lệnh sau cho biết lý do: thidua outbox flush",
        "No file was written. If events are held back, this command says why: thidua outbox flush",
    )

    def __init__(self) -> None:
        super().__init__(both("hộp gửi không có sự kiện nào để gói", "there is nothing to package"))


class PackageFaultsError(RejectError):
    """A package is invalid; ``faults`` lists every error found."""

    remedy = both(
        "Chưa gửi gì; hãy xin đơn vị gói lại (thidua package make).",
        "Nothing was sent; ask the unit to create the package again.",
    )

    def __init__(self, path: Path, faults: list[str]) -> None:
        super().__init__(
            join(
                "\n", [concat(f"{path}: ", both("gói không dùng được", "not usable"), ":"), *faults]
            )
        )
        self.faults = faults


@dataclass(frozen=True, slots=True)
class Package:
    """A parsed package: its manifest and its signed events, in order."""

    manifest: Manifest
    tokens: tuple[str, ...]
    sealed_by: str | None
    """The public key (SPKI) that verified the manifest's signature, or ``None`` if it was not verified."""


@dataclass(frozen=True, slots=True)
class Imported:
    """The result of importing one event from a package; ``reply`` is ``None`` if the event was not sent."""

    event: PackedEvent
    reply: Reply | None


def make_package(path: Path, outbox: Outbox, publisher: Publisher, *, now: datetime) -> Manifest:
    """
    Sign the unsent events, write them to the new package file *path* and return its manifest.

    The events stay in the outbox: when the connection returns, the same bytes get the same receipts. Raises
    ``EmptyPackageError``, ``FileExistsError`` or ``LockedError``.
    """
    with outbox.sending():
        outbox.leave_sandbox(publisher.origin)
        signed = []
        for run in _signable_events_by_service(outbox):
            signed += outbox.sign(run, publisher)
        signed.sort(key=lambda version: version.n)
        if not signed:
            raise EmptyPackageError
        events = []
        for number, version in enumerate(signed, 1):
            item = outbox.item(version.n)
            events.append(
                PackedEvent(
                    file=f"events/{number:06}.jws",
                    sha256=sha256(version.jws.encode()).hexdigest(),
                    hash=version.hash,
                    id=item.id,
                    type=item.type,
                    subject=item.subject,
                    time=format_instant(item.time),
                )
            )
        manifest = Manifest(
            format=FORMAT,
            origin=publisher.origin,
            source=publisher.source,
            kid=publisher.kid,
            made=format_instant(now),
            events=events,
        )
        with path.open("xb") as file, zipfile.ZipFile(file, "w", zipfile.ZIP_DEFLATED) as archive:
            text = manifest.model_dump_json(indent=1).encode()
            archive.writestr(_MANIFEST, text)
            archive.writestr(
                _SIGNATURE_FILE,
                sign(_signature_payload(text), publisher.key, publisher.kid, PACKAGE_TYP),
            )
            for event, version in zip(events, signed, strict=True):
                archive.writestr(event.file, version.jws)
    return manifest


def _signable_events_by_service(outbox: Outbox) -> list[list[Item]]:
    """Group the unsent events by service for signing, omitting a rejected event and all that follow it."""
    runs: dict[str, list[Item]] = {}
    blocked: set[str] = set()
    for item in outbox.unsent:
        if item.state is State.STUCK:
            blocked.add(item.service)
        if item.service not in blocked:
            runs.setdefault(item.service, []).append(item)
    return list(runs.values())


def _signature_payload(manifest: bytes) -> bytes:
    payload = {"format": FORMAT, "manifest_sha256": sha256(manifest).hexdigest()}
    return json.dumps(payload, separators=(",", ":")).encode()


def read_package(path: Path, key: VerifyingKey | None = None) -> Package:
    """
    Read a package file, and verify its manifest's signature if the publisher's *key* is given.

    Nothing is extracted to disk, and reading stops at the package size limit. Raises ``PackageFaultsError``
    with every error: path traversal, unexpected, duplicate or missing files, wrong hashes, zip bombs or an
    invalid signature.
    """
    try:
        with zipfile.ZipFile(path) as archive:
            return _PackageReader(path, archive).read_contents(key)
    except FileNotFoundError:
        raise
    except _ZIP_ERRORS as error:
        raise PackageFaultsError(
            path, [concat(both("không phải tệp zip đọc được", "no readable zip"), ": ", error)]
        ) from None


class _PackageReader:
    """A reader for one package that collects validation errors as it reads."""

    def __init__(self, path: Path, archive: zipfile.ZipFile) -> None:
        self.path = path
        self.archive = archive
        self.faults: list[str] = []
        self.left = MOST_BYTES

    def read_contents(self, key: VerifyingKey | None) -> Package:
        infos = self._index_files()
        self._raise_if_errors()
        text = self._read_file(infos, _MANIFEST, MOST_MANIFEST)
        seal = self._read_file(infos, _SIGNATURE_FILE, MAX_TOKEN_BYTES)
        self._raise_if_errors()
        manifest = self._parse_manifest(text)
        self._check_signature(seal, text, manifest, key)
        listed = [event.file for event in manifest.events]
        self.faults += [
            concat(f"{_quote_name(name)}: ", both("tệp lạ", "does not belong here"))
            for name in infos
            if name not in {*listed, _MANIFEST, _SIGNATURE_FILE}
        ]
        if len(set(listed)) != len(listed):
            self.faults.append(
                concat(f"{_MANIFEST}: ", both("một tệp ghi hai lần", "lists a file twice"))
            )
        tokens = [self._read_event(infos, event, manifest) for event in manifest.events]
        self._raise_if_errors()
        return Package(manifest, tuple(tokens), key.spki if key is not None else None)

    def _index_files(self) -> dict[str, zipfile.ZipInfo]:
        infos: dict[str, zipfile.ZipInfo] = {}
        entries = self.archive.infolist()
        if len(entries) > MOST_EVENTS + 2:
            self.faults.append(
                concat(f"{len(entries)} ", both("tệp", "files"), f"; ≤ {MOST_EVENTS + 2}")
            )
            return infos
        for info in entries:
            # zipfile truncates a name at a NUL byte and converts backslashes, so check the original name.
            name = info.orig_filename
            parts = name.replace("\\", "/").split("/")
            if (
                name.startswith(("/", "\\"))
                or ".." in parts
                or ":" in name
                or "\0" in name
                or "\\" in name
            ):
                self.faults.append(
                    concat(
                        f"{_quote_name(name)}: ",
                        both("đường dẫn ra ngoài gói", "its path points outside the package"),
                    )
                )
            elif stat.S_ISLNK(info.external_attr >> 16):
                self.faults.append(concat(f"{_quote_name(name)}: ", both("liên kết", "a link")))
            elif name in infos:
                self.faults.append(
                    concat(f"{_quote_name(name)}: ", both("có hai lần", "appears twice"))
                )
            elif info.flag_bits & 1:
                self.faults.append(
                    concat(f"{_quote_name(name)}: ", both("có mật khẩu", "is encrypted"))
                )
            infos[name] = info
        return infos

    def _read_file(self, infos: dict[str, zipfile.ZipInfo], name: str, limit: int) -> bytes:
        info = infos.get(name)
        if info is None:
            self.faults.append(concat(f"{name}: ", both("thiếu", "is missing")))
            return b""
        limit = min(limit, self.left)
        # Do not trust the size declared in the zip header.
        with self.archive.open(info) as file:
            content = file.read(limit + 1)
        if len(content) > limit:
            self.faults.append(
                concat(f"{name}: ", both("quá lớn", "is too large"), f" (> {limit} bytes)")
            )
            return b""
        self.left -= len(content)
        return content

    def _parse_manifest(self, text: bytes) -> Manifest:
        try:
            return Manifest.model_validate_json(text)
        except ValidationError as error:
            details = error.errors(include_url=False, include_context=False, include_input=False)
            messages = [
                f"{_MANIFEST} /{'/'.join(map(str, detail['loc']))}: {detail['msg']}"
                for detail in details
            ]
            raise PackageFaultsError(self.path, messages) from None

    def _check_signature(
        self, seal: bytes, text: bytes, manifest: Manifest, key: VerifyingKey | None
    ) -> None:
        try:
            jws = parse_jws(seal, PACKAGE_TYP)
            if key is not None:
                jws.verify(key)
        except (MalformedError, SignatureError) as error:
            self.faults.append(
                concat(
                    f"{_SIGNATURE_FILE}: ",
                    both("chữ ký không hợp lệ", "the signature is invalid"),
                    ": ",
                    error,
                )
            )
            return
        if jws.kid != manifest.kid or jws.payload != _signature_payload(text):
            self.faults.append(
                concat(
                    f"{_SIGNATURE_FILE}: ",
                    both("niêm phong tệp kê khác", "signs a different manifest"),
                )
            )

    def _read_event(
        self, infos: dict[str, zipfile.ZipInfo], event: PackedEvent, manifest: Manifest
    ) -> str:
        token = self._read_file(infos, event.file, MAX_TOKEN_BYTES)
        if not token:
            return ""
        if sha256(token).hexdigest() != event.sha256:
            self.faults.append(
                concat(f"{event.file}: ", both("mã băm không khớp", "its hash differs"))
            )
            return ""
        try:
            jws = parse_jws(token)
            envelope = Envelope.model_validate_json(jws.payload)
        except MalformedError, ValidationError:
            self.faults.append(
                concat(f"{event.file}: ", both("không phải sự kiện đã ký", "no signed event"))
            )
            return ""
        actual = (jws.kid, jws.hash, envelope.aud, envelope.source, envelope.id, envelope.type)
        expected = (
            manifest.kid,
            event.hash,
            manifest.origin,
            manifest.source,
            event.id,
            event.type,
        )
        if actual != expected:
            self.faults.append(
                concat(f"{event.file}: ", both("khác tệp kê", "does not match the manifest"))
            )
        if service_of(envelope.type) is None:
            self.faults.append(
                concat(
                    f"{event.file}: ", both("không có loại này", "no such type"), f": {event.type}"
                )
            )
        return token.decode("ascii")

    def _raise_if_errors(self) -> None:
        if self.faults:
            raise PackageFaultsError(self.path, self.faults)


def import_package(
    package: Package,
    door: DoorClient,
    *,
    wait: int = 10,
    on_error: Callable[[RetryError], object] = lambda _error: None,
) -> list[Imported]:
    """
    Submit a package's events to the server in order and return the result for each.

    Importing the same package again returns the same receipts. If an event fails to reach the log, later
    events for the same service are not sent, because each event depends on the previous one.
    *on_error* receives the reason whenever a request ends without a verdict.
    """
    replies: dict[int, Reply] = {}
    blocked_services: set[str] = set()
    for run in _batch_events_into_requests(package):
        service = service_of(package.manifest.events[run[0]].type) or ""
        if service in blocked_services:
            continue
        try:
            batch_replies: list[Reply] = door.send_all(
                [package.tokens[index] for index in run], wait=wait
            )
        except RetryError as error:
            on_error(error)
            blocked_services.add(service)
            continue
        replies |= dict(zip(run, batch_replies, strict=True))
        if not all(reply.in_log for reply in batch_replies):
            blocked_services.add(service)
    return [
        Imported(event, replies.get(index)) for index, event in enumerate(package.manifest.events)
    ]


def _batch_events_into_requests(package: Package) -> Iterator[list[int]]:
    """Yield batches of event indexes; each batch holds consecutive events for one service and is one request."""
    run: list[int] = []
    for index, event in enumerate(package.manifest.events):
        previous_type = package.manifest.events[run[-1]].type if run else event.type
        if run and (len(run) == BATCH or service_of(previous_type) != service_of(event.type)):
            yield run
            run = []
        run.append(index)
    yield run


def told_of(imported: Imported) -> dict[str, Any]:
    """Return a JSON summary of one imported event, with its outcome, creation time and arrival time."""
    document = imported.reply.document if imported.reply is not None else {"outcome": "unsent"}
    summary = {"id": imported.event.id, "hash": imported.event.hash, "type": imported.event.type}
    reply_fields = (
        "outcome",
        "position",
        "rx",
        "code",
        "detail_vi",
        "detail_en",
        "fix_vi",
        "fix_en",
    )
    answer = {name: document[name] for name in reply_fields if document.get(name) is not None}
    summary |= {"time": imported.event.time, "outcome": "pending", **answer}
    if imported.reply is not None and imported.reply.is_retryable and not imported.reply.in_log:
        summary["outcome"] = "unsent"
    return summary


def _quote_name(name: str) -> str:
    quoted = ascii(name)
    return quoted if len(quoted) <= _MAX_QUOTED_LENGTH else f"{quoted[: _MAX_QUOTED_LENGTH - 1]}…"
