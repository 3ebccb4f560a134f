"""
Serialisation of the events that a service generates itself.

It is deterministic, so that every replica and every replay of the log produces the same bytes.
"""

import hashlib
import json
import uuid
from typing import Final, Protocol

from thidua.clock import format_ms
from thidua.deciding.log_index import service_source
from thidua.errors import StopError
from thidua.language import both, concat
from thidua.signing.chain_head import ChainHead
lazy from thidua.contracts import EventData
lazy from thidua.deciding.judge import DerivedEvent

MOST_DATA_BYTES: Final = 47_000
"""
Maximum size in bytes of a derived event's data for its entry to fit in the log.

Encoding adds a third; the longest envelope, header and signature use the rest.
"""


def fits_an_entry(data: EventData) -> bool:
    """Return whether a service-generated event with *data* fits in a log entry, even with the largest envelope."""
    return len(data.model_dump_json(exclude_none=True).encode()) <= MOST_DATA_BYTES


class OwnIdUsedError(StopError):
    """
    Raised when the decision rules generate an event that was already recorded for the same cause.

    The event id is computed from the cause and type, so the log would refuse the event on every retry.
    """

    def __init__(self, kind: str, subject: str, cause: str) -> None:
        super().__init__(
            concat(
                f"{subject}: {kind} ",
                both(
                    f"đã được ghi từ cùng nguyên nhân {cause}; bộ quy tắc xét có lỗi",
                    "was already recorded for the same cause; this is a bug in the judge",
                ),
            )
        )


class Voice(Protocol):
    """The publisher of a service-generated event: the service's name and the log's identifier (origin)."""

    @property
    def service(self) -> str:
        """The service's name."""

    @property
    def origin(self) -> str:
        """The log's unique identifier (origin)."""


def derived_payload(
    voice: Voice, own: DerivedEvent, *, cause: str, ordinal: int, rx_ms: int, after: ChainHead
) -> bytes:
    """
    Return the deterministic JSON payload of a service-generated event.

    Its ``time`` is *rx_ms*, the arrival time of the event that triggered it.
    """
    kind = own.data.TYPE
    seed = "\0".join((voice.origin, voice.service, cause, kind, str(ordinal)))
    payload = {
        "specversion": "1.0",
        "id": str(derived_id(seed)),
        "source": service_source(voice.service),
        "type": kind,
        "subject": own.subject,
        "time": format_ms(rx_ms),
        "datacontenttype": "application/json",
        "aud": voice.origin,
        "seq": after.seq + 1,
        "prev": after.hash,
        "cause": cause,
        **({} if own.stated is None else {"stated": own.stated.isoformat()}),
        "data": own.data.model_dump(mode="json", exclude_none=True),
    }
    return json.dumps(payload, ensure_ascii=False, separators=(",", ":")).encode()


def derived_id(seed: str) -> uuid.UUID:
    """Return the UUIDv8 (RFC 9562 section 5.8) built from the SHA-256 hash of *seed*."""
    digest = bytearray(hashlib.sha256(seed.encode()).digest()[:16])
    digest[6] = (digest[6] & 0x0F) | 0x80
    digest[8] = (digest[8] & 0x3F) | 0x80
    return uuid.UUID(bytes=bytes(digest))
