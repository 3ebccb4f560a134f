"""
Structured logging: JSON lines on stderr with constant event names.

Event names are constants and variable data goes into fields, so that lines can be counted and searched.
Personal data and the link between a voter and a choice must never be logged; as a last resort, fields that
could contain them are redacted here.
"""

import logging
import re
import sys
from contextlib import AbstractContextManager, nullcontext, suppress
from typing import Any, Final, TextIO, cast

import structlog
from structlog.tracebacks import ExceptionDictTransformer
lazy from structlog.typing import EventDict, FilteringBoundLogger, WrappedLogger

_LEVELS: Final = {
    "debug": logging.DEBUG,
    "info": logging.INFO,
    "warning": logging.WARNING,
    "error": logging.ERROR,
}

_REDACTED_KEYS: Final = frozenset(
    {
        "choice",
        "choices",
        "credential",
        "data",
        "jws",
        "full_name",
        "password",
        "payload",
        "pem",
        "person",
        "private_key",
        "secret",
        "token",
        "vote",
        "voter",
    }
)


_TRACEPARENT: Final = re.compile(r"[0-9a-f]{2}-([0-9a-f]{32})-[0-9a-f]{16}-[0-9a-f]{2}")


class _LossyStream:
    """A stream that drops what it cannot write, so that a full disk or a closed pipe never raises in code that logs."""

    def __init__(self, stream: TextIO) -> None:
        self._stream = stream

    def write(self, text: str) -> None:
        with suppress(OSError, ValueError):
            self._stream.write(text)

    def flush(self) -> None:
        with suppress(OSError, ValueError):
            self._stream.flush()


def set_up(service: str, *, level: str = "info", stream: TextIO | None = None) -> None:
    """
    Configure all loggers to write JSON lines tagged with *service* to *stream* (default: stderr).

    This includes libraries that use the standard ``logging`` module. A line that cannot be written is dropped.
    """
    structlog.contextvars.clear_contextvars()
    structlog.contextvars.bind_contextvars(service=service)
    shared: list[Any] = [
        structlog.contextvars.merge_contextvars,
        structlog.processors.add_log_level,
        structlog.processors.TimeStamper(fmt="iso", utc=True),
        _redact,
    ]
    formatting: list[Any] = [
        # Local variables may hold what must not be logged.
        structlog.processors.ExceptionRenderer(ExceptionDictTransformer(show_locals=False)),
        structlog.processors.JSONRenderer(ensure_ascii=False, sort_keys=True),
    ]
    # An unknown level is reported with the other settings, which needs a working log.
    threshold = _LEVELS.get(level, logging.INFO)
    target = cast("TextIO", _LossyStream(stream or sys.stderr))
    structlog.configure(
        processors=[*shared, *formatting],
        wrapper_class=structlog.make_filtering_bound_logger(threshold),
        logger_factory=structlog.WriteLoggerFactory(target),
        cache_logger_on_first_use=False,
    )
    handler = logging.StreamHandler(target)
    handler.setFormatter(
        structlog.stdlib.ProcessorFormatter(
            foreign_pre_chain=[*shared, structlog.stdlib.add_logger_name],
            processors=[structlog.stdlib.ProcessorFormatter.remove_processors_meta, *formatting],
        )
    )
    logging.basicConfig(handlers=[handler], level=max(threshold, logging.INFO), force=True)


def logger(**bound: object) -> FilteringBoundLogger:
    """Return a logger that adds the given fields to every line."""
    bound_logger: FilteringBoundLogger = structlog.get_logger(**bound)
    return bound_logger


def correlated(**bound: object) -> AbstractContextManager[None]:
    """Return a context manager that adds the given fields to every log line written in its block, even across awaits."""
    return structlog.contextvars.bound_contextvars(**bound)


def in_trace(traceparent: str | None) -> AbstractContextManager[None]:
    """Return a context manager that adds the ``trace_id`` from a valid ``traceparent`` to every log line."""
    match = _TRACEPARENT.match(traceparent or "")
    return nullcontext() if match is None else correlated(trace_id=match[1])


def _redact(_: WrappedLogger, __: str, event: EventDict) -> EventDict:
    for key in _REDACTED_KEYS.intersection(event):
        event[key] = "…"
    return event
