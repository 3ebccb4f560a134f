"""
OpenTelemetry tracing of each event from the door to the read models.

The trace context travels outside the event: first in a field of its inbox entry, then in a ring buffer of
recent log positions. It is never signed, judged, hashed or archived. A span records the event's id, type,
service and refusal code, but never its sender or content. Without a collector, no spans are created and no
exporter is loaded. The append script writes the ring buffer in a last step, which may fail.
"""

import logging
import threading
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import AbstractAsyncContextManager, asynccontextmanager, nullcontext, suppress
from typing import Any, Final, Self

from opentelemetry.context import Context
from opentelemetry.trace import Span, SpanKind, set_span_in_context
from opentelemetry.trace.propagation.tracecontext import TraceContextTextMapPropagator
from redis.exceptions import RedisError
lazy from fastapi.telemetry import TelemetryConfig
lazy from opentelemetry.exporter.otlp.proto.http.trace_exporter import (
    OTLPSpanExporter,  # only needed for tracing
)
lazy from opentelemetry.sdk.resources import Resource  # only needed for tracing
lazy from opentelemetry.sdk.trace import TracerProvider  # only needed for tracing
lazy from opentelemetry.sdk.trace.export import (
    BatchSpanProcessor,  # only needed for tracing
    SpanExporter,
)
lazy from opentelemetry.sdk.trace.sampling import (
    ALWAYS_ON,  # only needed for tracing
    Sampler,
    TraceIdRatioBased,  # only needed for tracing
)
lazy from requests import Session  # only needed for tracing

from thidua.clock import WallClock
from thidua.contracts.envelope import Envelope, FormError
from thidua.log import AppendAnswer, Appended, EventLog
from thidua_server.service.logs import in_trace
lazy from thidua.deciding.batch import DecidedBatch, ReadItem
lazy from thidua.network import is_local  # only needed for tracing
lazy from thidua_server.service.settings import Settings

SpanAttributes = dict[str, str | int]
"""The attributes of a span."""
SERVICE: Final = "thidua.service"
CODE: Final = "thidua.refusal_code"
POSITION: Final = "thidua.position"
OUTCOME: Final = "thidua.outcome"
BATCH: Final = "thidua.batch"
"""The span attribute for the number of events that were processed in one batch and share its timing."""
STOP_SECONDS: Final = 1.0
"""The number of seconds that a stopping process waits for its last spans to be exported."""
SEND_SECONDS: Final = 5.0
FASTAPI: Final[TelemetryConfig] = {
    "tracing": False,
    "metrics": False,
    "logs": False,
    "auto_configure": False,
}
"""The configuration that disables FastAPI's own telemetry, which would reveal the caller and the invalid input."""
_PROPAGATOR: Final = TraceContextTextMapPropagator()


class Tracing:
    """
    The OpenTelemetry tracer of one process.

    *exporter* sends spans in the background, so nothing waits for the collector. *sampler* decides which
    traces are recorded. Only the door has a sampler; the other services follow its decision.
    """

    def __init__(
        self, service: str, exporter: SpanExporter, *, log: str = "", sampler: Sampler | None = None
    ) -> None:
        attributes = {
            "service.namespace": "thidua",
            "service.name": f"thidua-{service}",
            "thidua.log": log,
        }
        self._provider = TracerProvider(
            sampler or ALWAYS_ON, Resource.create(attributes), shutdown_on_exit=False
        )
        self._provider.add_span_processor(BatchSpanProcessor(exporter))
        self._tracer = self._provider.get_tracer("thidua")
        self._clock = WallClock()

    @classmethod
    def of(cls, settings: Settings, service: str, *, share: float | None = None) -> Self | None:
        """
        Create the tracer that the settings describe, or return ``None`` if no trace collector is configured.

        If the argument *share* is given, this process records that fraction of all traces, chosen by trace
        id. The sender's sampling decision is then ignored.
        """
        if settings.otlp_endpoint is None:
            return None

        # One line for a batch that could not be sent is enough.
        logging.getLogger("opentelemetry.exporter").setLevel(logging.ERROR)
        url, direct = f"{settings.otlp_endpoint.rstrip('/')}/v1/traces", Session()
        direct.trust_env = False
        exporter = OTLPSpanExporter(
            url, timeout=SEND_SECONDS, session=direct if is_local(url) else None
        )
        sampler = None if share is None else TraceIdRatioBased(share)
        return cls(service, exporter, log=settings.origin, sampler=sampler)

    def now(self) -> int:
        """Return the current time in nanoseconds, for span timestamps."""
        return self._clock.now_ns()

    def begin(
        self,
        name: str,
        after: Span | str | None,
        at: int,
        facts: SpanAttributes | None = None,
        kind: SpanKind = SpanKind.INTERNAL,
    ) -> Span:
        """
        Start a tracing span, which the caller must end.

        The argument *at* is the start time. The argument *after* is the parent: a span or a ``traceparent``
        header value. A missing or invalid ``traceparent`` starts a new trace.
        """
        return self._tracer.start_span(name, _parent_context(after), kind, facts, start_time=at)

    def stop(self) -> None:
        """Flush the remaining spans with a short timeout, so that an unreachable collector does not delay shutdown."""
        # A daemon, so that the process may end while it still waits for the collector.
        sending = threading.Thread(target=self._provider.shutdown, daemon=True)
        sending.start()
        sending.join(STOP_SECONDS)


def stop(tracing: Tracing | None) -> None:
    """Shut down a process's tracer, if it has one."""
    if tracing is not None:
        tracing.stop()


def traceparent(span: Span) -> str:
    """Return a span's ``traceparent`` (W3C Trace Context section 3.2), or an empty string if it is not recording."""
    if not span.is_recording():
        return ""
    context = span.get_span_context()
    return f"00-{context.trace_id:032x}-{context.span_id:016x}-{context.trace_flags:02x}"


def about(event_id: str, kind: str, subject: str, service: str) -> SpanAttributes:
    """Return the span attributes that identify an event, without its sender or content."""
    return {
        "cloudevents.event_id": event_id,
        "cloudevents.event_type": kind,
        "thidua.subject_kind": "cycle" if "/" in subject else "registry",
        SERVICE: service,
    }


class BatchSpans:
    """The tracing spans for one batch of events: for each traced event, one for the decision and one for the append."""

    def __init__(
        self, tracing: Tracing, service: str, chunk: Sequence[ReadItem], traces: Mapping[str, str]
    ) -> None:
        self._tracing, self._service, self._size = tracing, service, len(chunk)
        self._traced = {
            read.parsed.hash: (read, traces[read.item.id])
            for read in chunk
            if read.parsed is not None and read.item.id in traces
        }
        self._began = tracing.now()
        self._appending: dict[int, Span] = {}

    def drafted(self, draft: DecidedBatch[Any]) -> dict[int, str]:
        """
        Record the tracing spans for a batch's decisions and start those for its append.

        Return each log entry's ``traceparent`` by entry number. An event that the service generated belongs
        to the trace of the event that caused it.
        """
        now = self._tracing.now()
        codes = {answer.hash: answer.code for answer in draft.answers if answer.trial is None}
        by_hash: dict[str, str] = {}
        by_number: dict[int, str] = {}
        for number, entry in enumerate(draft.entries):
            if entry.hash in self._traced:
                code = None if entry.new.receipt is None else entry.new.receipt.code
                judged = self._record_judge_span(
                    entry.hash, "refused" if code else "recorded", code, now
                )
                append = self._tracing.begin("append", judged, now, {SERVICE: self._service})
                self._appending[number] = append
                by_hash[entry.hash] = traceparent(append)
            elif entry.event is not None and entry.event.cause in by_hash:
                by_hash[entry.hash] = by_hash[entry.event.cause]
            if entry.hash in by_hash:
                by_number[number] = by_hash[entry.hash]
        for event_hash in self._traced.keys() - by_hash.keys():
            code = codes.get(event_hash)
            self._record_judge_span(event_hash, "answered" if code else "known", code, now)
        return by_number

    def answered(self, answer: AppendAnswer) -> None:
        """End the tracing spans for an append to the log, recording its result. A batch that is decided again gets new spans."""
        now = self._tracing.now()
        for number, span in self._appending.items():
            if isinstance(answer, Appended):
                span.set_attribute(POSITION, answer.first + number)
            else:
                span.set_attribute("error.type", type(answer).__name__)
            span.end(now)

    def _record_judge_span(self, event_hash: str, outcome: str, code: str | None, now: int) -> Span:
        read, parent = self._traced[event_hash]
        attributes: SpanAttributes = {SERVICE: self._service}
        envelope = read.read.envelope if isinstance(read.read, FormError) else read.read
        if isinstance(envelope, Envelope):
            attributes = about(envelope.id, envelope.type, envelope.subject, self._service)
        attributes |= {OUTCOME: outcome, BATCH: self._size, **({CODE: code} if code else {})}
        span = self._tracing.begin("judge", parent, self._began, attributes, SpanKind.CONSUMER)
        span.end(now)
        return span


class ConsumerSpans:
    """
    A recorder of tracing spans for a log consumer, with one span for each traced entry that the consumer processes.

    The argument *done* is the name to give the spans.
    """

    def __init__(self, tracing: Tracing, event_log: EventLog, done: str) -> None:
        self._tracing, self._log, self._done = tracing, event_log, done

    @asynccontextmanager
    async def over(self, positions: Sequence[int]) -> AsyncIterator[None]:
        """
        Trace the ``with`` block as the processing of the log entries at *positions*.

        Spans are recorded only if the block succeeds.
        """
        traces: dict[int, str] = {}
        # A consumer keeps working even if the trace context cannot be read.
        with suppress(RedisError, OSError, ValueError):
            traces = await self._log.traces(positions)
        began = self._tracing.now()
        with in_trace(traces.get(positions[0]) if len(positions) == 1 else None):
            yield
        now = self._tracing.now()
        for position, trace in traces.items():
            attributes: SpanAttributes = {POSITION: position, BATCH: len(positions)}
            self._tracing.begin(self._done, trace, began, attributes, SpanKind.CONSUMER).end(now)


def traced(
    spans: ConsumerSpans | None, batch: Sequence[tuple[int, bytes]]
) -> AbstractAsyncContextManager[None]:
    """Return a context manager that traces the processing of *batch*, or does nothing if *spans* is ``None``."""
    return nullcontext() if spans is None else spans.over([position for position, _ in batch])


def _parent_context(parent: Span | str | None) -> Context:
    if isinstance(parent, Span):
        return set_span_in_context(parent, Context())
    return _PROPAGATOR.extract({"traceparent": parent or ""}, Context())
