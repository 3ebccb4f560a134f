"""Admission checks for incoming events: size, format, key, signature, audience and source, in that order."""

import json
from collections.abc import Mapping, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from typing import Annotated, Final, NamedTuple

from pydantic import AwareDatetime, Field, ValidationError

from thidua.client.validation import FormFault, faults_in
from thidua.clock import format_ms, from_ms, parse_rfc3339, to_ms
from thidua.contracts import SERVICES, service_of, wire_names
from thidua.contracts.envelope import Envelope
from thidua.contracts.units import ClockAdvanced, KeyRevoked
from thidua.deciding.log_index import service_key_id
from thidua.deciding.registry import Key
from thidua.errors import MalformedError, RejectError, SignatureError
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape
from thidua.refusals.fact_steps import Phrase
from thidua.signing import ParsedJws, VerifyingKey, parse_jws, parse_payload
from thidua.signing.trial import TRIAL_TYP, with_event_header
from thidua_server.rules.sandbox_time import LAST_ARRIVAL_MS, simulated_arrival_ms, too_early


class NotAdmittedError(RejectError):
    """
    An event or request was rejected by the door.

    The sender gets an error response, and nothing is written to the log.
    """

    def __init__(
        self,
        code: Code,
        facts: dict[str, object] | None = None,
        *,
        event: str | None = None,
        faults: Sequence[FormFault] = (),
    ) -> None:
        super().__init__(f"{code}: {facts or {}}")
        self.faults = faults
        self.code = code
        self.facts = facts or {}
        self.event = event


class UnverifiedError(NotAdmittedError):
    """The rejection of a token that no active key is known to have signed."""


class AuthenticatedEvent(NamedTuple):
    """An authenticated event, with the fields needed to add it to a service's inbox (its queue of undecided events)."""

    hash: str
    kid: str
    jws: bytes
    service: str
    subject: str
    type: str
    id: str
    seq: int
    publisher: str
    time: datetime
    trace: str = ""


class _ParsedEnvelope(Envelope):
    """An envelope validated from parsed JSON, in which timestamps are still strings."""

    time: Annotated[AwareDatetime, Field(strict=False)]


_FIRST_TIME: Final = datetime(2, 1, 1, tzinfo=UTC)
_LAST_TIME: Final = datetime(9999, 1, 1, tzinfo=UTC)
"""The bounds of a signed time. Beyond them, converting it to another time zone can overflow."""
_REVOCATIONS: Final = wire_names(KeyRevoked)
_CLOCK_ADVANCES: Final = wire_names(ClockAdvanced)
_SERVICE_KIDS: Final = tuple(map(service_key_id, SERVICES))
_PARSED_ENVELOPE_VALIDATOR: Final = _ParsedEnvelope.__pydantic_validator__
"""
The validator for already parsed envelopes.

It accepts exactly the same input as validating the JSON text, at half the cost of parsing the text again.
"""


def parse_token(token: bytes | str, *, allow_trial: bool = False) -> ParsedJws:
    """Parse a compact JWS, raising :class:`NotAdmittedError` if it is neither a signed event nor an allowed trial."""
    if allow_trial:
        with suppress(MalformedError):
            return parse_jws(token, TRIAL_TYP)
    try:
        return parse_jws(token)
    except MalformedError as error:
        malformed = _malformed_error(error)
        raise UnverifiedError(malformed.code, malformed.facts) from None


def for_dry_run(event: AuthenticatedEvent) -> AuthenticatedEvent:
    """Return an authenticated trial in the form that its service reads, and a signed event unchanged."""
    try:
        token = with_event_header(event.jws)
    except MalformedError:
        return event
    return event._replace(jws=token, hash=parse_jws(token).hash)


def authenticate_event(
    jws: ParsedJws, token: bytes, key: Key | None, origin: str
) -> AuthenticatedEvent:
    """
    Authenticate an event and return it if it may be added to a service's inbox.

    *key* is the key registered under the event's ``kid``. Raise :class:`NotAdmittedError` at the first check
    that fails. ``data`` is checked only for values that would close the log; the judge checks the rest,
    and the result is recorded in the log.
    """
    return _authorize_event(jws, token, _verify_signature(jws, key), origin)


def authenticate_events(
    parsed_tokens: Mapping[int, ParsedJws],
    tokens: Sequence[bytes],
    keys: Mapping[str, Key | None],
    origin: str,
) -> dict[int, AuthenticatedEvent | NotAdmittedError]:
    """
    Authenticate a batch of signed events.

    Return a mapping from each event's index in the batch to the authenticated event or to the error. All
    signatures are verified first and all payloads are read afterwards, because alternating between the two
    would evict the CPU caches.
    """
    results: dict[int, AuthenticatedEvent | NotAdmittedError] = {}
    verified_keys: dict[int, Key] = {}
    for index, jws in parsed_tokens.items():
        try:
            verified_keys[index] = _verify_signature(jws, keys[jws.kid])
        except NotAdmittedError as error:
            results[index] = error
    for index, key in verified_keys.items():
        try:
            results[index] = _authorize_event(parsed_tokens[index], tokens[index], key, origin)
        except NotAdmittedError as error:
            results[index] = error
    return results


def _verify_signature(jws: ParsedJws, key: Key | None) -> Key:
    """Verify that *key* is active and that it signed *jws*, then return the key."""
    if key is None:
        raise UnverifiedError(Code.KEY_UNKNOWN, {"kid": jws.kid}, event=jws.hash)
    if key.status != "active":
        code = Code.INVITATION_ENDED if key.use == "accept" else Code.KEY_EXPIRED
        raise UnverifiedError(code, {"kid": jws.kid, "status": key.status}, event=jws.hash)
    try:
        jws.verify(VerifyingKey.from_spki(key.spki, key.alg))
    except SignatureError as error:
        facts: dict[str, object] = {
            "kid": jws.kid,
            "given": error.given,
            "expected": error.expected,
            "path": "signature",
        }
        raise UnverifiedError(Code.SIGNATURE_INVALID, facts, event=jws.hash) from None
    return key


def _authorize_event(jws: ParsedJws, token: bytes, key: Key, origin: str) -> AuthenticatedEvent:
    """Check that the event is addressed to this log and that the key's owner may send it, then return the event."""
    envelope = parse_envelope(jws)
    if envelope.aud != origin:
        facts: dict[str, object] = {"given": envelope.aud, "expected": origin, "path": "/aud"}
        raise NotAdmittedError(Code.AUDIENCE_WRONG, facts, event=jws.hash)
    if envelope.source != key.owner or key.owner.startswith("/services/"):
        facts = {
            "kid": jws.kid,
            "given": envelope.source,
            "expected": key.owner,
            "path": "/source",
        }
        raise NotAdmittedError(Code.SOURCE_WRONG, facts, event=jws.hash)
    if not key.may_sign(envelope.type):
        facts = {"kid": jws.kid, "given": envelope.type, "path": "/type"}
        code = Code.INVITATION_ONLY if key.use == "accept" else Code.KEY_PREPARES
        raise NotAdmittedError(code, facts, event=jws.hash)
    service = service_of(envelope.type)
    if service is None:
        facts = {"given": envelope.type, "path": "/type"}
        raise NotAdmittedError(Code.TYPE_UNKNOWN_SERVICE, facts, event=jws.hash)
    if not _FIRST_TIME <= envelope.time <= _LAST_TIME:
        expected = f"{_FIRST_TIME.isoformat()} … {_LAST_TIME.isoformat()}"
        facts = {"path": "/time", "given": envelope.time.isoformat(), "expected": expected}
        raise NotAdmittedError(Code.ENVELOPE_INVALID, facts, event=jws.hash)
    if envelope.type in _REVOCATIONS:
        _check_revocable(envelope.data, jws.hash)
    elif envelope.type in _CLOCK_ADVANCES:
        _check_clock_advance(envelope.data, jws.hash)
    return AuthenticatedEvent(
        jws.hash,
        jws.kid,
        token,
        service,
        envelope.subject,
        envelope.type,
        envelope.id,
        envelope.seq,
        envelope.source.rpartition("/")[2],
        envelope.time,
    )


def _check_revocable(data: object, event_hash: str) -> None:
    """Reject the revocation of a deciding service's key. The judge refuses only that of a first key, and only from version 5."""
    kid = data.get("kid") if isinstance(data, dict) else None
    if isinstance(kid, str) and kid.partition("-")[0] in _SERVICE_KIDS:
        facts: dict[str, object] = {
            "state": Phrase.IRREPLACEABLE_KEY(kid),
            "needed": Phrase.REPLACEABLE_KEY,
        }
        raise NotAdmittedError(Code.STATE_FORBIDS, facts, event=event_hash)


def _check_clock_advance(data: object, event_hash: str) -> None:
    """Reject a move of a sandbox's clock beyond the last arrival time, because the clock never goes back."""
    try:
        to = ClockAdvanced.model_validate_json(json.dumps(data)).to
    except ValidationError:
        return
    if to.tzinfo is not None and to > from_ms(LAST_ARRIVAL_MS):
        latest = Phrase.MOMENT_OR_EARLIER(format_ms(LAST_ARRIVAL_MS))
        facts: dict[str, object] = {"given": to.isoformat(), "expected": latest}
        raise NotAdmittedError(Code.DATE_INVALID, facts, event=event_hash)


def check_sandbox_arrival(event: AuthenticatedEvent, rx_ms: int, founded_ms: int) -> None:
    """Reject an arrival time before the sandbox's first entry or after the last year that a log supports."""
    if rx_ms < founded_ms:
        raise clock_backward_error(founded_ms, event, rx_ms)
    if rx_ms > LAST_ARRIVAL_MS:
        facts: dict[str, object] = {
            "path": "Thidua-Arrival",
            "given": format_ms(rx_ms),
            "expected": f"<= {format_ms(LAST_ARRIVAL_MS)}",
        }
        raise NotAdmittedError(Code.REQUEST_INVALID, facts, event=event.hash)


def clock_backward_error(least_ms: int, event: AuthenticatedEvent, rx_ms: int) -> NotAdmittedError:
    """Return the error for an event that arrives in a sandbox at *rx_ms*, which is before *least_ms*."""
    return NotAdmittedError(Code.CLOCK_BACKWARD, too_early(rx_ms, least_ms), event=event.hash)


def sandbox_arrival_ms(
    header: str | None, event: AuthenticatedEvent, *, sandbox: bool, clock_ms: int, advanced_ms: int
) -> int:
    """
    Return the simulated time, in milliseconds, at which an event arrives in a sandbox (test) log.

    The ``Thidua-Arrival`` request header sets this time. Without the header, it follows from the event's own
    timestamp. A production log rejects the header and uses the server's clock.
    """
    if header is None:
        return simulated_arrival_ms(to_ms(event.time), clock_ms=clock_ms, advanced_ms=advanced_ms)
    if not sandbox:
        facts: dict[str, object] = {
            "path": "Thidua-Arrival",
            "given": header,
            "expected": Shape.NO_SUCH_HEADER_ON_A_REAL_LOG,
        }
        raise NotAdmittedError(Code.REQUEST_INVALID, facts, event=event.hash)
    try:
        return to_ms(parse_rfc3339(header))
    except ValueError as error:
        facts = {"path": "Thidua-Arrival", "given": header[:64], "expected": str(error)}
        raise NotAdmittedError(Code.REQUEST_INVALID, facts, event=event.hash) from None


def parse_envelope(jws: ParsedJws) -> Envelope:
    try:
        document = parse_payload(jws.payload)
    except MalformedError as error:
        raise _malformed_error(error, jws.hash) from None
    if type(document.get("time")) is str:
        try:
            envelope: Envelope = _PARSED_ENVELOPE_VALIDATOR.validate_python(document)
        except ValidationError:
            pass
        else:
            return envelope
    # Validate the original text again, so that errors are reported as they are everywhere else.
    try:
        return Envelope.model_validate_json(jws.payload)
    except ValidationError as error:
        first = error.errors(include_url=False, include_context=False)[0]
        facts: dict[str, object] = {
            "path": "/" + "/".join(str(part) for part in first["loc"]),
            "given": type(first["input"]).__name__,
            "expected": first["msg"],
        }
        faults = faults_in(error, Code.ENVELOPE_INVALID)
        raise NotAdmittedError(
            Code.ENVELOPE_INVALID, facts, event=jws.hash, faults=faults
        ) from None


def _malformed_error(error: MalformedError, event: str | None = None) -> NotAdmittedError:
    facts: dict[str, object] = {
        "path": error.path,
        "given": error.given,
        "expected": error.expected,
    }
    return NotAdmittedError(error.code, facts, event=event)
