"""Response models and examples for the door's OpenAPI document."""

from typing import Annotated, Any, Final, Literal

from pydantic import BaseModel, ConfigDict, Field

from thidua.client.receipts import RECEIPT_TYP
from thidua.contracts.secret_ballots import Digest
from thidua.refusals import CATALOGUE, Code, problem
from thidua.refusals.fact_phrases import Shape
from thidua.signing import event_hash

JOSE: Final = "application/jose"
PROBLEM: Final = "application/problem+json"
HASH: Final = r"^[A-Za-z0-9_-]{43}$"
KID: Final = r"^[A-Za-z0-9._/-]{1,64}$"
CODE: Final = r"^[A-Z0-9-]{1,16}$"

_HASH: Final = event_hash(b"an event")
_ENTRY_HASH: Final = event_hash(b"its entry")
_EVENT: Final = (
    "eyJhbGciOiJFUzI1NiIsImtpZCI6IkxDQS8yMDIxLTEiLCJ0eXAiOiJ0aGlkdWEtZXZlbnQrandzIn0.eyJ…fQ.MEQ…"
)

EventHash = Annotated[str, Field(pattern=HASH)]


class _ResponseModel(BaseModel):
    model_config = ConfigDict(extra="forbid")


class RecordedReceipt(_ResponseModel):
    """
    The receipt for a recorded event. A dry run's receipt has no ``position`` or ``entry_hash``.

    ``tracker`` identifies an encrypted vote in a secret ballot, so that anyone can find the vote in the
    ballot box.
    """

    hash: EventHash
    position: Annotated[int, Field(ge=1)] | None = None
    entry_hash: EventHash | None = None
    outcome: Literal["recorded"]
    rx: str
    by: str
    tracker: Digest | None = None
    signed_receipt: str | None = None
    dry_run: Literal[True] | None = None


class Fault(_ResponseModel):
    """One schema validation error in an event: its path, the value given, and what was expected."""

    code: Code
    path: str
    given: str
    detail_vi: str
    detail_en: str


class Problem(_ResponseModel):
    """
    RFC 9457 problem details that explain why an event or request was not accepted.

    An event with the outcome ``refused`` is stored in the log; one with the outcome ``answered`` is not.
    """

    type: str
    title: str
    status: int
    detail: str
    code: Code
    title_vi: str
    detail_vi: str
    title_en: str
    detail_en: str
    fix_vi: str
    fix_en: str
    path: Any = None
    given: Any = None
    expected: Any = None
    retryable: bool
    rule: str | None = None
    event: EventHash | None = None
    facts: dict[str, Any]
    faults: list[Fault] | None = None
    """Every schema validation error, with its limits or allowed values. Returned only to the sender."""
    event_type: str | None = None
    """After a schema validation error, the URL of the event type's schema and example."""
    outcome: Literal["refused", "answered"] | None = None
    hash: EventHash | None = None
    position: Annotated[int, Field(ge=1)] | None = None
    entry_hash: EventHash | None = None
    rx: str | None = None
    by: str | None = None
    signed_receipt: str | None = None
    dry_run: Literal[True] | None = None


class Pending(_ResponseModel):
    """
    The response for an event that is stored but not yet decided. Poll the ``receipt`` URL for the outcome.

    ``arrival_receipts`` holds the door's signature (a JWS) on the arrival time ``rx``. Keep it as evidence.
    ``waits_for`` is ``commit-point`` while the server cannot reach its second place. The event keeps its ``rx``.
    """

    hash: EventHash
    status: Literal["pending"]
    receipt: str
    rx: str | None = None
    waits_for: str | None = None
    arrival_receipts: list[str] | None = None
    dry_run: Literal[True] | None = None


class _BatchItem(_ResponseModel):
    http_status: Annotated[int, Field(ge=200, le=599)]


class RecordedInBatch(RecordedReceipt, _BatchItem):
    """The result for a recorded event in a batch."""


class ProblemInBatch(Problem, _BatchItem):
    """The result for an event in a batch that was not accepted."""


class PendingInBatch(Pending, _BatchItem):
    """The result for an event in a batch that is stored but not yet decided."""


class Batch(_ResponseModel):
    """The response to a batch: one result per event, in the order submitted, and arrival receipts for pending ones."""

    results: list[RecordedInBatch | ProblemInBatch | PendingInBatch]
    arrival_receipts: list[str] | None = None


class Page(_ResponseModel):
    """A page of a publisher's receipts in log order. ``next`` is the URL of the next page."""

    publisher: str
    receipts: list[RecordedReceipt | Problem]
    next: str | None


class Head(_ResponseModel):
    """The sequence number and hash of the last event signed with a key; 0 and null before its first event."""

    seq: Annotated[int, Field(ge=0)]
    hash: EventHash | None


class Heads(_ResponseModel):
    """The last event that a key signed for each service."""

    kid: str
    heads: dict[Literal["units", "ballots", "pledges"], Head]


class Status(_ResponseModel):
    """The log's status: last position, whether writes are allowed, each consumer's progress and the inbox lengths."""

    origin: str
    sandbox: bool
    position: int
    clock: str | None
    gate: Literal["open", "closed"]
    followed: dict[str, int]
    inboxes: dict[str, int]
    quiet: bool
    judge_version: int


class Catalogue(_ResponseModel):
    """All refusal codes with their message templates, in which a dash stands for each variable part."""

    refusals: list[Problem]


_RECORDED_EXAMPLE: Final = {
    "hash": _HASH,
    "position": 1207,
    "entry_hash": _ENTRY_HASH,
    "outcome": "recorded",
    "rx": "2026-11-25T02:03:04.567Z",
    "by": "units/1",
}
_DEADLINE_FACTS: Final = {
    "deadline": "2026-01-31 24:00",
    "received": "2026-02-02 08:15:00",
    "rule": "at-latest 2026-01-31, received",
}
_REFUSED_EXAMPLE: Final = {
    **problem(Code.DEADLINE_PASSED, _DEADLINE_FACTS, event=_HASH),
    **_RECORDED_EXAMPLE,
    "outcome": "refused",
}
_PENDING_EXAMPLE: Final = {
    "hash": _HASH,
    "status": "pending",
    "receipt": f"/v1/receipts/{_HASH}",
}
_MALFORMED_EXAMPLE: Final = {
    **problem(
        Code.JWS_MALFORMED,
        {"path": "", "given": "0 dots", "expected": Shape.THREE_PARTS_AND_TWO_DOTS},
    ),
    "outcome": "answered",
}
_ETAG_HEADER: Final = {"ETag": {"description": "RFC 9110 §8.8.3", "schema": {"type": "string"}}}
_RETRY_AFTER_HEADER: Final = {
    "Retry-After": {"description": "giây / seconds", "schema": {"type": "integer", "minimum": 1}}
}


def problem_responses(*codes: Code) -> dict[int | str, dict[str, Any]]:
    """Return the OpenAPI responses for the given error codes, keyed by HTTP status."""
    responses: dict[int | str, dict[str, Any]] = {}
    for code in codes:
        messages = CATALOGUE[code]
        example = {**problem(code, {"seconds": 2}), "outcome": "answered"}
        response = responses.setdefault(
            messages.status,
            {
                "description": "",
                "content": {PROBLEM: {"schema": schema_ref(Problem), "examples": {}}},
            },
        )
        response["description"] += f"{'; ' if response['description'] else ''}{messages.title_vi}"
        response["description"] += f" / {messages.title_en}"
        response["content"][PROBLEM]["examples"][str(code)] = {"value": example}
        if messages.status in (429, 503):
            response["headers"] = _RETRY_AFTER_HEADER
        if messages.status == 401:  # noqa: PLR2004 - Unauthorized
            response["headers"] = {"WWW-Authenticate": {"schema": {"type": "string"}}}
    return responses


def schema_ref(model: type[BaseModel]) -> dict[str, str]:
    """Return the OpenAPI ``$ref`` to a model's schema."""
    return {"$ref": f"#/components/schemas/{model.__name__}"}


def _any_of(*models: type[BaseModel]) -> dict[str, Any]:
    return {"anyOf": [schema_ref(model) for model in models]}


EVENTS_BODY: Final = {
    "requestBody": {
        "required": True,
        "content": {
            JOSE: {
                "schema": {"type": "string", "minLength": 1, "maxLength": 64_000},
                "example": _EVENT,
            },
            "application/json": {
                "schema": {
                    "oneOf": [
                        {"type": "string", "minLength": 1},
                        {"type": "array", "minItems": 1, "items": {"type": "string"}},
                    ]
                },
                "example": [_EVENT, _EVENT],
            },
        },
    },
    "security": [{}, {"bearer": []}],
}

EVENTS_RESPONSES: Final[dict[int | str, dict[str, Any]]] = {
    200: {
        "description": "Đã ghi, hoặc kết quả của từng sự kiện / recorded, or one result for each event",
        "content": {
            "application/json": {
                "schema": _any_of(RecordedReceipt, Batch),
                "examples": {
                    "one": {"value": _RECORDED_EXAMPLE},
                    "dry run": {
                        "value": {
                            name: value
                            for name, value in {**_RECORDED_EXAMPLE, "dry_run": True}.items()
                            if name not in ("position", "entry_hash")
                        }
                    },
                    "batch": {
                        "value": {
                            "results": [
                                {"http_status": 200, **_RECORDED_EXAMPLE},
                                {"http_status": 422, **_REFUSED_EXAMPLE},
                                {"http_status": 400, **_MALFORMED_EXAMPLE},
                            ]
                        }
                    },
                },
            }
        },
        "headers": {"Preference-Applied": {"schema": {"type": "string"}}},
    },
    202: {
        "description": "Đã nhận, chưa xét / stored, not judged yet",
        "content": {
            "application/json": {
                "schema": _any_of(Pending, Batch),
                "examples": {
                    "one": {"value": _PENDING_EXAMPLE},
                    "batch": {"value": {"results": [{"http_status": 202, **_PENDING_EXAMPLE}]}},
                },
            }
        },
        "headers": {
            "Location": {"description": "biên nhận / the receipt", "schema": {"type": "string"}},
            **_RETRY_AFTER_HEADER,
        },
    },
    422: {
        "description": "Bị từ chối, có trong nhật ký / refused; the refusal is stored in the log",
        "content": {
            PROBLEM: {
                "schema": schema_ref(Problem),
                "examples": {"DEADLINE_PASSED": {"value": _REFUSED_EXAMPLE}},
            }
        },
    },
    **problem_responses(
        *(
            code
            for code, words in CATALOGUE.items()
            if words.stage == "answered"
            and words.status in (400, 401, 403, 408, 409, 413, 429, 503)
            and code is not Code.PARAMETER_INVALID
        )
    ),
}

RECEIPT_RESPONSES: Final[dict[int | str, dict[str, Any]]] = {
    200: {
        "description": "Biên nhận; sự kiện được ghi hoặc bị từ chối / the receipt of a recorded or refused event",
        "content": {
            "application/json": {
                "schema": _any_of(RecordedReceipt, Problem),
                "examples": {
                    "recorded": {"value": _RECORDED_EXAMPLE},
                    "refused": {"value": _REFUSED_EXAMPLE},
                },
            },
            JOSE: {
                "schema": {
                    "type": "string",
                    "description": f"JWS, typ {RECEIPT_TYP}: origin, hash, position, entry_hash, outcome, code, rx; of a vote also tracker",
                },
                "example": "eyJhbGciOiJFZERTQSIsImtpZCI6InNlcnZpY2VzL2Rvb3IiLCJ0eXAiOiJ0aGlkdWEtcmVjZWlwdCtqd3MifQ.eyJ…fQ.x…",
            },
        },
        "headers": _ETAG_HEADER,
    },
    202: {
        "description": "Đã nhận, chưa xét / stored, not judged yet",
        "content": {
            "application/json": {"schema": schema_ref(Pending), "example": _PENDING_EXAMPLE}
        },
        "headers": _RETRY_AFTER_HEADER,
    },
    304: {"description": "Không đổi / not modified", "headers": _ETAG_HEADER},
    **problem_responses(
        Code.RECEIPT_UNKNOWN,
        Code.RECEIPT_UNSIGNED,
        Code.ENVELOPE_INVALID,
        Code.REQUEST_INVALID,
        Code.KEY_UNKNOWN,
        Code.CHAIN_EXPECTED,
        Code.CHAIN_FORK,
        Code.KEY_EXPIRED,
        Code.INVITATION_ENDED,
        Code.SIGN_IN_REQUIRED,
        Code.BUSY,
    ),
}

PAGE_RESPONSES: Final[dict[int | str, dict[str, Any]]] = {
    200: {
        "model": Page,
        "description": "Một trang biên nhận / a page of receipts",
        "headers": {
            **_ETAG_HEADER,
            "Link": {"description": "RFC 8288", "schema": {"type": "string"}},
        },
        "content": {
            "application/json": {
                "example": {
                    "publisher": "LCA",
                    "receipts": [_RECORDED_EXAMPLE, _REFUSED_EXAMPLE],
                    "next": "/v1/publishers/LCA/receipts?after=1207&limit=2",
                }
            }
        },
    },
    304: {"description": "Không đổi / not modified", "headers": _ETAG_HEADER},
    **problem_responses(Code.REQUEST_INVALID, Code.NOT_FOUND, Code.SIGN_IN_REQUIRED, Code.BUSY),
}
