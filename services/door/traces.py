"""OpenTelemetry spans for receiving, verifying and storing events, and the trace context passed on with each event."""

from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager, ExitStack, contextmanager
from types import TracebackType
from typing import Final, Self

from opentelemetry.trace import Span, SpanKind

from services.door.admission import AuthenticatedEvent, NotAdmittedError
from thidua.contracts import wire_names
from thidua.contracts.ballots import VoteCast, VoteCorrected, WrittenOpinionReceived
from thidua.contracts.secret_ballots import CredentialRegistered, SecretVoteCast, TrackerChecked
from thidua_server.service.logs import in_trace
from thidua_server.service.tracing import CODE, Tracing, about, traceparent

VOTE_TYPES: Final = wire_names(
    VoteCast,
    VoteCorrected,
    WrittenOpinionReceived,
    CredentialRegistered,
    SecretVoteCast,
    TrackerChecked,
)
"""
The vote event types, which always start a new trace at the door.

The sending system may know who the voter was, and continuing its trace would reveal that.
"""
ArrivingEvents = Sequence[tuple[AuthenticatedEvent, int]]
"""A sequence of authenticated events, each with its arrival time."""


class RequestTrace:
    """
    The OpenTelemetry trace of one request to the door. Its spans are created once the request's events are known.

    The argument *sent* is the request's ``traceparent`` header. If the header is valid, this trace continues
    the client's trace.
    """

    def __init__(self, tracing: Tracing, sent: str | None) -> None:
        self._tracing, self._traceparent = tracing, sent
        self._began = self._received = tracing.now()
        self._span: Span | None = None
        self._log_context = ExitStack()
        self.status = 0

    def __enter__(self) -> Self:
        """Enter the request's trace."""
        return self

    def mark_body_received(self) -> None:
        """Record the time at which the request body was fully received."""
        self._received = self._tracing.now()

    def record_verification(
        self, results: Sequence[tuple[AuthenticatedEvent, int] | NotAdmittedError]
    ) -> None:
        """Record the ``receive`` and ``verify`` spans, and annotate the trace with each event that was rejected."""
        now = self._tracing.now()
        has_vote = any(
            isinstance(result, tuple) and result[0].type in VOTE_TYPES for result in results
        )
        span = self._request_span(None if has_vote else self._traceparent)
        self._tracing.begin("receive", span, self._began).end(self._received)
        verify = self._tracing.begin("verify", span, self._received, {"thidua.batch": len(results)})
        for result in results:
            if isinstance(result, NotAdmittedError):
                verify.add_event("turned_away", {CODE: str(result.code)}, now)
        verify.end(now)

    def trace_admission(self, events: ArrivingEvents) -> AbstractContextManager[ArrivingEvents]:
        """Return a context manager that traces *events* while they are added to their inboxes."""
        return open_admission_spans(
            self._tracing, events, [self._request_span(self._traceparent)] * len(events)
        )

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        """End the request span, recording the code or type of any exception."""
        span = self._request_span(self._traceparent)
        if isinstance(error, NotAdmittedError):
            span.set_attribute(CODE, str(error.code))
        elif error is not None:
            span.set_attribute("error.type", type(error).__name__)
        if self.status:
            span.set_attribute("http.response.status_code", self.status)
        span.end(self._tracing.now())
        self._log_context.close()

    def _request_span(self, parent: str | None) -> Span:
        if self._span is None:
            attributes: dict[str, str | int] = {
                "http.request.method": "POST",
                "http.route": "/v1/events",
            }
            self._span = self._tracing.begin(
                "POST /v1/events", parent, self._began, attributes, SpanKind.SERVER
            )
            self._log_context.enter_context(in_trace(traceparent(self._span)))
        return self._span


@contextmanager
def open_admission_spans(
    tracing: Tracing, events: ArrivingEvents, under: Sequence[Span | str | None]
) -> Iterator[ArrivingEvents]:
    """
    Open an ``admit`` tracing span for each event, and yield the events with their trace context attached.

    The argument *under* gives the parent of each new span: another span, or the ``traceparent`` that arrived
    with the event.
    """
    began = tracing.now()
    spans = [
        tracing.begin(
            "admit",
            None if event.type in VOTE_TYPES and isinstance(after, str) else after,
            began,
            about(event.id, event.type, event.subject, event.service),
            SpanKind.PRODUCER,
        )
        for (event, _), after in zip(events, under, strict=True)
    ]
    error_code = None
    try:
        yield [
            (event._replace(trace=traceparent(span)), rx_ms)
            for (event, rx_ms), span in zip(events, spans, strict=True)
        ]
    except NotAdmittedError as error:
        error_code = str(error.code)
        raise
    finally:
        now = tracing.now()
        for span in spans:
            if error_code is not None:
                span.set_attribute(CODE, error_code)
            span.end(now)
