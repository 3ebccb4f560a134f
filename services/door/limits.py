"""Rate limits and optional client authentication, which the door applies in addition to verifying signatures."""

import math
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from services.common.access.publisher_tokens import is_publisher_token_missing
from services.door.admission import NotAdmittedError
from services.door.certificate_subject import common_name
from thidua.refusals import Code
from thidua.refusals.fact_phrases import Shape
lazy from services.door.traces import RequestTrace

BURST_SECONDS: Final = 10
"""The burst size of the rate limiter, in seconds' worth of the average rate."""


class ClientCredentials(NamedTuple):
    """
    The client credentials of a request: a bearer token and the certificate subject passed on by the TLS proxy.

    ``request_trace`` holds the request's spans if it is traced.
    """

    token: str | None = None
    subject: str | None = None
    request_trace: RequestTrace | None = None


@dataclass(slots=True)
class _TokenBucket:
    """A token bucket with a publisher's remaining allowance of events or bytes."""

    level: float
    updated_at: float


@dataclass(slots=True)
class RateLimiter:
    """
    A rate limiter for the average events and bytes per second of each publisher. 0 means no limit.

    The limits apply to this door replica only and never affect a decision in the log.
    """

    events: int = 0
    bytes: int = 0
    clock: Callable[[], float] = time.monotonic
    _buckets: dict[tuple[str, str], _TokenBucket] = field(default_factory=dict)

    def consume_allowance(self, publisher: str, size: int, event: str | None = None) -> None:
        """Count one event or draft of *size* bytes, raising :class:`NotAdmittedError` if it exceeds the rate limit."""
        measures = [
            (Shape.EVENTS_PER_SECOND, self.events, 1),
            (Shape.BYTES_PER_SECOND, self.bytes, size),
        ]
        now = self.clock()
        buckets = [
            (self._refill_bucket(publisher, name, rate, now), name, rate, cost)
            for name, rate, cost in measures
            if rate
        ]
        waits = [
            (wait, name(rate))
            for bucket, name, rate, cost in buckets
            if (wait := _seconds_until_allowed(bucket.level, rate, cost)) > 0
        ]
        if waits:
            wait, limit = max(waits)
            facts = {"seconds": math.ceil(wait), "expected": limit}
            raise NotAdmittedError(Code.RATE_LIMITED, facts, event=event)
        for bucket, _, _, cost in buckets:
            bucket.level -= cost

    def _refill_bucket(self, publisher: str, name: str, rate: int, now: float) -> _TokenBucket:
        bucket = self._buckets.setdefault(
            (publisher, name), _TokenBucket(rate * BURST_SECONDS, now)
        )
        bucket.level = min(rate * BURST_SECONDS, bucket.level + (now - bucket.updated_at) * rate)
        bucket.updated_at = now
        return bucket


def _seconds_until_allowed(level: float, rate: int, cost: int) -> float:
    # One event may be larger than a whole burst; it passes when the bucket is full.
    return (min(cost, rate * BURST_SECONDS) - level) / rate


@dataclass(frozen=True, slots=True)
class ClientAuthentication:
    """
    The credentials that publishers must present in addition to their signatures.

    ``tokens`` holds the SHA-256 digests of each publisher's bearer tokens; an unlisted publisher needs no
    token. If ``subjects`` is true, every publisher needs a client certificate whose common name is its code.
    """

    tokens: Mapping[str, tuple[bytes, ...]] = field(default_factory=dict)
    subjects: bool = False

    def check(self, publisher: str, client: ClientCredentials, event: str) -> None:
        """Raise :class:`NotAdmittedError` unless *client* has the credentials required of *publisher*."""
        if is_publisher_token_missing(self.tokens, publisher, client.token):
            raise _unauthenticated_error(publisher, "Authorization", Shape.BEARER, event)
        if self.subjects and common_name(client.subject) != publisher:
            raise _unauthenticated_error(
                publisher, "client certificate", Shape.CN(publisher), event
            )


def _unauthenticated_error(
    publisher: str, path: str, expected: str, event: str
) -> NotAdmittedError:
    facts: dict[str, object] = {"publisher": publisher, "path": path, "expected": expected}
    return NotAdmittedError(Code.CLIENT_UNPROVEN, facts, event=event)
