"""Event signing and the HTTP client for the door."""

import json
import uuid
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import UTC, date, datetime
from time import monotonic
from typing import Any

import httpx

from thidua.client.access import ACCESS_HEADER, sign_session
from thidua.client.answers import (
    NoVerdictError,
    has_fields,
    is_problem,
    naming_certificate,
    read_answer,
    wrong_clock,
)
from thidua.client.client_proof import ClientProof
from thidua.client.holds import COMMIT_POINT, is_signer_fault, problem_reason
from thidua.client.retry_after import parse_retry_after
from thidua.client.type_names import closest_type
from thidua.clock import format_instant
from thidua.contracts import service_of
from thidua.errors import MalformedError, RejectError, RetryError
from thidua.language import both, concat
from thidua.network import CertificateError, Transport
from thidua.signing import SigningKey, parse_jws, sign
from thidua.signing.chain_head import ChainHead
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.notes import Checkpoint, read_checkpoint
lazy from thidua.client.receipts import RECEIPT_TYP
lazy from thidua.contracts.envelope import Seen

JOSE = "application/jose"
_NO_PROOF = ClientProof()
_OK = 200
_NOT_FOUND = 404
_SERVER_ERROR = 500
_CHECKPOINT_SECONDS = 2.0
"""Another process serves the checkpoint, and its outage must not hold events back."""


class DoorUnreachableError(RetryError):
    """
    The door did not respond, or something else responded in its place.

    ``needs_attention`` is true if waiting will not help, and ``seconds`` is any delay that was requested.
    """

    remedy = both(
        "Sự kiện đã gửi có thể đã được ghi. Khi máy chủ trả lời, hãy gửi lại chính sự kiện đó; sổ không ghi hai lần.",
        "An event that was sent may have been recorded. Send the same event again when the server answers; it is never recorded twice.",
    )
    needs_attention = False
    seconds = 0.0
    denied_code: str | None = None

    def __init__(self, url: str, reason: str) -> None:
        super().__init__(
            concat(
                both("cổng tiếp nhận không trả lời", "the door does not answer"),
                f": {url}: ",
                reason,
            )
        )
        self.url = url


def unreachable_error(url: str, error: NoVerdictError | httpx.HTTPError) -> DoorUnreachableError:
    """Return the error for a request to the door that ended without a verdict."""
    if isinstance(error, httpx.HTTPError):
        unreachable = DoorUnreachableError(url, str(error) or type(error).__name__)
        unreachable.needs_attention = isinstance(error, CertificateError)
        return naming_certificate(unreachable, url, error)
    unreachable = DoorUnreachableError(url, error.reason)
    unreachable.args = (concat(f"{url}: ", error.reason),)
    unreachable.needs_attention, unreachable.seconds = error.needs_attention, error.seconds
    unreachable.denied_code = error.denied_code
    return unreachable


class DoorBusyError(RetryError):
    """The door is temporarily unavailable; ``seconds`` is the delay that it requests before a retry."""

    remedy = both(
        "Máy chủ tạm thời chưa phục vụ được; hãy gửi lại chính sự kiện này.",
        "Send the same event again later.",
    )
    problem: dict[str, Any] | None = None

    def __init__(self, url: str, code: str, seconds: float) -> None:
        super().__init__(f"{url}: {code}")
        self.code = code
        self.seconds = seconds


class NoTypeError(RejectError):
    """The event type does not belong to any of the services that decide on events."""

    def __init__(self, wire_type: str) -> None:
        closest = closest_type(wire_type)
        hint = f"; did you mean {closest}?" if closest else ""
        super().__init__(f"{wire_type} is not an event type of units, ballots or pledges{hint}")


class NoReceiptError(RejectError):
    """The server did not return a signed receipt for an event."""

    remedy = both(
        "Sự kiện không có trong sổ, hoặc cổng chưa có khóa ký biên nhận.",
        "The event is not in the log, or the door has no key to sign receipts with.",
    )

    def __init__(self, event_hash: str) -> None:
        super().__init__(
            f"{event_hash[:64]}: "
            + both("cổng chưa có biên nhận đã ký", "the door returned no signed receipt")
        )


@dataclass(slots=True)
class Publisher:
    """
    A system that publishes events, with its signing key and the last event that it sent to each service.

    Each event refers to the previous one, forming a chain. Two systems must not share a key, because they
    would fork that chain.
    """

    origin: str
    source: str
    kid: str
    key: SigningKey
    heads: dict[str, ChainHead] = field(default_factory=dict)
    seen: Seen | None = None
    """A checkpoint to name in every event. The log's history before it can then no longer be changed unnoticed."""

    def session(self) -> str:
        """Return a value for the ``Thidua-Access`` header, which permits reading for an hour."""
        return sign_session(self.origin, self.kid, self.key)

    def sign(
        self,
        wire_type: str,
        subject: str,
        data: dict[str, Any],
        *,
        time: datetime | None = None,
        event_id: str | None = None,
        correction: str | None = None,
        onbehalfof: str | None = None,
        document: str | None = None,
        stated: date | str | None = None,
        replaces: str | None = None,
    ) -> str:
        """
        Sign an event of the type *wire_type* and return it as a compact JWS.

        The event refers to the previous event that this key sent to the same service. Call :meth:`entered`
        once it is in the log, so that the next event refers to it. If the event corrects an earlier one, give
        the reason as *correction*. To enter a paper document on behalf of another unit, which needs the
        authority's permission, give that unit as *onbehalfof*. Also give the document's file hash or its
        number and date as *document*, and the day of its receipt as *stated*. *replaces* is the hash of the event
        that this one corrects, replaces or withdraws; it is refused if that is no longer in force.
        """
        service = service_of(wire_type)
        if service is None:
            raise NoTypeError(wire_type)
        head = self.heads.get(service, ChainHead())
        optional = {
            "seen": self.seen and self.seen.model_dump(),
            "correction": correction,
            "onbehalfof": onbehalfof,
            "document": document,
            "stated": stated and str(stated),
            "replaces": replaces,
        }
        payload = {
            "specversion": "1.0",
            "id": event_id or str(uuid.uuid4()),
            "source": self.source,
            "type": wire_type,
            "subject": subject,
            "time": format_instant(time or datetime.now(UTC)),
            "datacontenttype": "application/json",
            "aud": self.origin,
            "seq": head.seq + 1,
            "prev": head.hash,
            **{name: value for name, value in optional.items() if value is not None},
            "data": data,
        }
        return sign(
            json.dumps(payload, ensure_ascii=False, separators=(",", ":")).encode(),
            self.key,
            self.kid,
        )

    def entered(self, wire_type: str, jws: str) -> None:
        """Record that an event is now in the log, whether accepted or refused, so that the next event signed refers to it."""
        service = service_of(wire_type) or ""
        head = self.heads.get(service, ChainHead())
        self.heads[service] = ChainHead(head.seq + 1, parse_jws(jws).hash)


@dataclass(frozen=True, slots=True)
class Reply:
    """An HTTP response from the door: status code, JSON body and retry delay."""

    status: int
    document: dict[str, Any]
    retry_after: float = 0.0

    @property
    def outcome(self) -> str:
        """The event's outcome: ``recorded``, ``refused``, ``pending`` or ``answered`` (rejected and not logged)."""
        return str(self.document.get("outcome") or self.document.get("status") or "answered")

    @property
    def in_log(self) -> bool:
        """Whether the event is stored in the log, as recorded or refused."""
        return self.document.get("position") is not None

    @property
    def is_pending(self) -> bool:
        """Whether the server has stored the event but not yet decided on it."""
        return self.outcome == "pending"

    @property
    def pending_cause(self) -> str:
        """What a pending event waits for: :data:`COMMIT_POINT`, or else ``pending``."""
        return COMMIT_POINT if self.document.get("waits_for") == COMMIT_POINT else "pending"

    @property
    def is_retryable(self) -> bool:
        """Whether resending the same bytes may succeed later."""
        return bool(self.document.get("retryable", self.status >= _SERVER_ERROR))


class DoorClient:
    """
    An HTTP client for the door.

    Methods raise ``DoorUnreachableError`` if the door itself does not respond and ``DoorBusyError`` if it is
    temporarily unavailable. *proof* holds the client credentials, if the door's operator requires any.
    If the attribute ``wants_signed_receipts`` is true, the reply to a logged event has the field ``signed_receipt``.
    """

    wants_signed_receipts = False
    clock_warning: str | None = None
    deadline: float | None = None
    """The monotonic time by which a whole series of requests must end."""

    def __init__(
        self,
        url: str,
        *,
        timeout: float = 30.0,
        proof: ClientProof = _NO_PROOF,
        transport: httpx.BaseTransport | None = None,
    ) -> None:
        self.url = url.rstrip("/")
        self._http = httpx.Client(
            base_url=self.url,
            timeout=timeout,
            headers=proof.headers,
            transport=transport or Transport(proof.verify),
            auth=proof.auth,
        )
        self._proof = proof

    def sign_in(self, publisher: Publisher) -> None:
        """Use *publisher*'s key to sign in to an installation that only members may read, unless other credentials were given."""
        if self._proof.access is None:
            self._http.auth = replace(self._proof, access=publisher.session).auth

    def send(self, jws: str, *, wait: int = 10, arrival: datetime | None = None) -> Reply:
        """Send one event and wait for the decision on it. *arrival* sets a simulated arrival time in a sandbox (a test log)."""
        headers = {"content-type": JOSE, "prefer": f"wait={wait}"}
        if arrival is not None:
            headers["thidua-arrival"] = format_instant(arrival)
        return self._submit(jws, headers, _is_receipt)

    def rehearse(self, jws: str) -> Reply:
        """Submit an event as a dry run and return the response; nothing is recorded."""
        return self.request(
            "POST",
            "/v1/events",
            _is_receipt,
            content=jws,
            params={"dry_run": "true"},
            headers={"content-type": JOSE},
        )

    def send_all(self, tokens: Sequence[str], *, wait: int = 10) -> list[Reply]:
        """Send events in order in one request and return the reply for each."""
        if len(tokens) == 1:
            return [self.send(tokens[0], wait=wait)]
        headers = {"content-type": "application/json", "prefer": f"wait={wait}"}
        reply = self._submit(json.dumps(tokens), headers, _is_batch)
        results = reply.document.get("results", ())
        if len(results) != len(tokens):
            raise refusal_error(self.url, reply)
        if arrival_receipts := reply.document.get("arrival_receipts"):
            for result in results:
                if result.get("status") == "pending":
                    result["arrival_receipts"] = arrival_receipts
        return [
            Reply(int(result.get("http_status", reply.status)), result, reply.retry_after)
            for result in results
        ]

    def head(self, kid: str, service: str) -> ChainHead:
        """Fetch the sequence number and hash of the latest event that a signing key sent to a service."""
        reply = self.request(
            "GET", f"/v1/keys/{kid}/head", has_fields("heads"), params={"service": service}
        )
        if reply.status != _OK:
            raise refusal_error(self.url, reply)
        service_head = reply.document["heads"].get(service, {})
        seq = int(service_head.get("seq", 0))
        return ChainHead(seq, service_head["hash"]) if seq else ChainHead()

    def receipt(self, event_hash: str) -> Reply:
        """Fetch an event's receipt by the event's hash."""
        headers = {"prefer": "signed"} if self.wants_signed_receipts else {}
        return self.request("GET", f"/v1/receipts/{event_hash}", _is_receipt, headers=headers)

    def original_receipt(self, event_hash: str) -> Reply:
        """Fetch an event's receipt. If the event is an exact duplicate of an earlier one, fetch the earlier event's receipt instead."""
        return self.request("GET", f"/v1/receipts/{event_hash}?original=true", _is_receipt)

    def signed_receipt(self, event_hash: str) -> str:
        """Fetch an event's signed receipt as a JWS; raise ``NoReceiptError`` if there is none."""
        path = f"/v1/receipts/{event_hash}"
        try:
            response = self._http.get(path, params={"signed": "true"}, headers={"accept": JOSE})
            with suppress(MalformedError):
                parse_jws(response.content.strip(), RECEIPT_TYP)
                return response.text.strip()
            read_answer(response, _is_receipt)
        except (httpx.HTTPError, NoVerdictError) as error:
            raise unreachable_error(self.url, error) from error
        if response.status_code >= _SERVER_ERROR:
            raise DoorBusyError(self.url, f"HTTP {response.status_code}", 0)
        raise NoReceiptError(event_hash)

    def checkpoint(self) -> Checkpoint | None:
        """Fetch the archive's latest checkpoint, unverified; return ``None`` if this address does not serve one now."""
        try:
            response = self._http.get("/archive/checkpoint", timeout=_CHECKPOINT_SECONDS)
            return read_checkpoint(response.content) if response.status_code == _OK else None
        except httpx.HTTPError, ArchiveFaultError:
            return None

    def lacks_file(self, sha256: str) -> bool:
        """Return whether the evidence store says that it has no file with this hash."""
        try:
            return self._http.head(f"/v1/evidence/{sha256}").status_code == _NOT_FOUND
        except httpx.HTTPError as error:
            raise unreachable_error(self.url, error) from error

    def status(self) -> dict[str, Any]:
        """Fetch the log's current position and the progress of its consumers."""
        return self.request("GET", "/v1/status", has_fields("origin", "position")).document

    def close(self) -> None:
        """Close the connection."""
        self._http.close()

    def _submit(
        self, content: str, headers: dict[str, str], is_expected: Callable[[Any], bool]
    ) -> Reply:
        if self.wants_signed_receipts:
            headers["prefer"] += ", signed"
        return self.request("POST", "/v1/events", is_expected, content=content, headers=headers)

    def request_as(
        self,
        publisher: Publisher,
        method: str,
        path: str,
        is_expected: Callable[[Any], bool],
        **options: Any,
    ) -> Reply:
        """Make a request with a session of *publisher*, also on a public site and in place of a read token."""
        auth = replace(self._proof, access=None).auth
        headers = {ACCESS_HEADER: publisher.session(), "content-type": "application/json"}
        return self.request(method, path, is_expected, auth=auth, headers=headers, **options)

    def request(
        self, method: str, path: str, is_expected: Callable[[Any], bool], **options: Any
    ) -> Reply:
        if self.deadline is not None:
            options["timeout"] = self.deadline - monotonic()
            if options["timeout"] <= 0:
                raise DoorUnreachableError(self.url, both("hết thời gian chờ", "timed out"))
        try:
            response = self._http.request(method, path, **options)
            document = read_answer(response, is_expected)
        except (httpx.HTTPError, NoVerdictError) as error:
            raise unreachable_error(self.url, error) from error
        self.clock_warning = wrong_clock(response)
        return Reply(response.status_code, document, parse_retry_after(response.headers))


def _is_receipt(document: Any) -> bool:
    return has_fields("hash")(document) and (
        document.get("outcome") == "recorded" or document.get("status") == "pending"
    )


def _is_batch(document: Any) -> bool:
    results = document.get("results") if isinstance(document, dict) else None
    return (
        isinstance(results, list)
        and bool(results)
        and all(_is_receipt(one) or is_problem(one) for one in results)
    )


def refusal_error(url: str, reply: Reply) -> DoorBusyError:
    """Return the error for a refused request, with the server's explanation. Released programs catch this class."""
    code = str(reply.document.get("code") or f"HTTP {reply.status}")
    error = DoorBusyError(url, code, reply.retry_after)
    if is_problem(reply.document):
        error.problem = reply.document
    if is_signer_fault(reply.document):
        error.remedy = problem_reason(reply.document)
    return error
