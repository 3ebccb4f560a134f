"""A minimal OTLP/HTTP trace collector on the loopback address, which keeps every span."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler
from typing import Any

from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import (
    ExportTraceServiceRequest,
    ExportTraceServiceResponse,
)
lazy from opentelemetry.proto.common.v1.common_pb2 import KeyValue

from tests.support.loopback import listening
from tests.support.waiting import wait_until


@dataclass(frozen=True)
class Span:
    """A received span; ids are lower-case hex, and ``parent`` is empty for a root span."""

    service: str
    name: str
    trace: str
    id: str
    parent: str
    kind: int
    start: int
    end: int
    facts: dict[str, Any]
    events: tuple[tuple[str, dict[str, Any]], ...] = ()


@dataclass
class Collector:
    """The spans received so far, with the raw request ``bodies`` and the request paths in ``asked``."""

    url: str = ""
    spans: list[Span] = field(default_factory=list)
    bodies: list[bytes] = field(default_factory=list)
    asked: set[str] = field(default_factory=set)

    def wait(self, holds: Callable[[list[Span]], Any], what: str) -> None:
        """Wait until the predicate *holds* is true of the spans; fail on timeout."""
        wait_until(
            lambda: holds(list(self.spans)),
            lambda: f"{what}, of {[one.name for one in self.spans]}",
        )

    def of(self, trace: str) -> list[Span]:
        """Return the spans of one trace, ordered by start time."""
        return sorted((one for one in self.spans if one.trace == trace), key=lambda one: one.start)

    def take(self, body: bytes) -> None:
        """Store the spans of one export request."""
        self.bodies.append(body)
        for resource in ExportTraceServiceRequest.FromString(body).resource_spans:
            service = facts_of(resource.resource.attributes)["service.name"]
            for scope in resource.scope_spans:
                self.spans += [
                    Span(
                        service,
                        span.name,
                        span.trace_id.hex(),
                        span.span_id.hex(),
                        span.parent_span_id.hex(),
                        span.kind,
                        span.start_time_unix_nano,
                        span.end_time_unix_nano,
                        facts_of(span.attributes),
                        tuple((event.name, facts_of(event.attributes)) for event in span.events),
                    )
                    for span in scope.spans
                ]


def facts_of(attributes: Any) -> dict[str, Any]:
    def value(one: KeyValue) -> Any:
        return getattr(one.value, one.value.WhichOneof("value") or "string_value")

    return {one.key: value(one) for one in attributes}


@contextmanager
def a_collector() -> Iterator[Collector]:
    """Run a collector for the duration of the block."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["content-length"]))
            collector.asked.add(self.path)
            if self.path == "/v1/traces":
                collector.take(body)
            answer = ExportTraceServiceResponse().SerializeToString()
            self.send_response(200 if self.path == "/v1/traces" else 404)
            self.send_header("content-type", "application/x-protobuf")
            self.send_header("content-length", str(len(answer)))
            self.end_headers()
            self.wfile.write(answer)

    collector = Collector()
    with listening(Handler) as collector.url:
        yield collector
