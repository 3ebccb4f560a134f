"""The door's responses to events: an HTTP status and a body, which is a receipt or problem details."""

import json
from http import HTTPStatus
from typing import Any, Final

from services.door.admission import NotAdmittedError
from services.door.event_types import event_type_path
from thidua.client.receipts import entry_hash, tracker_in
from thidua.client.validation import form_faults
from thidua.clock import format_ms
from thidua.refusals import CATALOGUE, Code, Stage, problem
from thidua.signing import parse_jws
lazy from services.door.outcomes import UnloggedResponse
lazy from thidua.log import Entry
lazy from thidua.words.terms import Terms

RETRY_SECONDS: Final = 2
"""The number of seconds that a client should wait before resubmitting an event that was not stored."""
Answer = tuple[int, dict[str, Any]]
"""An HTTP status code and its JSON body."""


def error_response(error: NotAdmittedError) -> Answer:
    """Return the HTTP status and problem details for a rejected event or request."""
    document = problem_details(error)
    if error.event is not None:
        document["hash"] = error.event
    return int(document["status"]), {**document, "outcome": "answered"}


def problem_details(error: NotAdmittedError) -> dict[str, Any]:
    """Return the problem details for a rejected event, whether it arrived over HTTP or through Redis."""
    document = problem(error.code, error.facts, event=error.event)
    if error.faults:
        document["faults"] = [fault.document() for fault in error.faults]
    return document


def pending_response(
    event_hash: str, rx_ms: int | None = None, waits_for: str | None = None
) -> Answer:
    """Return the 202 response, with the receipt URL, for an event that is stored but not yet decided."""
    body = {"hash": event_hash, "status": "pending", "receipt": f"/v1/receipts/{event_hash}"}
    if rx_ms is not None:
        body["rx"] = format_ms(rx_ms)
    if waits_for is not None:
        body["waits_for"] = waits_for
    return 202, body


def busy_error(event: str | None = None) -> NotAdmittedError:
    """Return the error that reports that events cannot be stored or decided at the moment."""
    return NotAdmittedError(Code.BUSY, {"seconds": RETRY_SECONDS}, event=event)


def logged_event_response(event_hash: str, entry: Entry, terms: Terms) -> Answer:
    """
    Return the HTTP response for an event that is in the log.

    The argument *terms* is the cluster's terminology, such as role names, which is used in error messages.
    """
    body = build_receipt(event_hash, entry, terms)
    # All logged refusals share one HTTP status; the code in the body identifies the reason.
    status = HTTPStatus.OK if entry.is_recorded else HTTPStatus.UNPROCESSABLE_ENTITY
    return int(status), body


def build_receipt(event_hash: str, entry: Entry, terms: Terms) -> dict[str, Any]:
    """
    Return the receipt for an event that is in the log.

    The receipt for a secret vote includes the vote's tracking code. The receipt for a refused event includes
    the reason, as RFC 9457 problem details.
    """
    body: dict[str, Any] = {
        "hash": event_hash,
        "position": entry.position,
        "entry_hash": entry_hash(entry),
        "outcome": "recorded" if entry.is_recorded else "refused",
        "rx": format_ms(entry.rx_ms),
        "by": entry.by,
    }
    if (tracker := tracker_in(entry)) is not None:
        body["tracker"] = tracker
    if entry.refused is not None:
        summary = entry.said or {}
        details = _refusal_details(
            event_hash, entry.refused["code"], entry.refused["facts"], summary.get("type"), terms
        )
        body = {**details, **body}
    return body


def with_validation_errors(answer: Answer, jws: bytes) -> Answer:
    """
    If the event *jws* failed schema validation, add the detailed validation errors to the response.

    The details include limits and allowed values. The log stores no values from such an event, so only the
    sender receives them.
    """
    status, document = answer
    code = str(document.get("code"))
    if code not in CATALOGUE or CATALOGUE[Code(code)].stage is not Stage.FORM:
        return answer
    payload = json.loads(parse_jws(jws).payload)
    event = {name: payload[name] for name in ("id", "type", "subject", "data") if name in payload}
    errors = [error.document() for error in form_faults(event)]
    return status, {**document, "event_type": event_type_path(payload["type"]), "faults": errors}


def dry_run_response(event_hash: str, result: UnloggedResponse, terms: Terms) -> Answer:
    """Return the response to a dry run: the receipt that the event would get, without a log position."""
    trial = result.trial or {}
    fields = {"hash": event_hash, **{name: trial[name] for name in ("outcome", "rx", "by")}}
    if trial["outcome"] == "recorded":
        return HTTPStatus.OK, fields
    details = _refusal_details(event_hash, result.code, result.facts, trial.get("type"), terms)
    return HTTPStatus.UNPROCESSABLE_ENTITY, {**details, **fields}


def _refusal_details(
    event_hash: str, code: str, facts: dict[str, Any], wire_type: str | None, terms: Terms
) -> dict[str, Any]:
    # A schema refusal stores no values, but the event type is one of the fields kept in ``said``.
    given = wire_type if code == Code.TYPE_UNKNOWN else None
    return problem(Code(code), facts, given=given, event=event_hash, terms=terms)
