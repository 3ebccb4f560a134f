"""
The registration of a service's new key, which goes ahead of the events that wait for that key.

The units service records every registration, its own key's included, so that one must not queue behind them.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from thidua.contracts import wire_names
from thidua.contracts.envelope import type_of
from thidua.contracts.units import KeyRegisteredV2
from thidua.deciding.batch import InboxItem, ReadItem, read_item
from thidua.deciding.service_keys import registers_service_key
from thidua.signing import parse_jws, payload_of

_REGISTRATIONS: Final = wire_names(KeyRegisteredV2)


def find_registrations(items: Sequence[InboxItem], service: str) -> Iterator[list[ReadItem]]:
    """Yield each registration of a key of *service* by an authority, preceded by the items that its chain needs first."""
    for index, item in enumerate(items):
        if item.jws is None or item.dry or type_of(payload_of(item.jws)) not in _REGISTRATIONS:
            continue
        event = read_item(item).event
        if (
            event is not None
            and event.source.startswith("/authorities/")
            and registers_service_key(event.data, service)
        ):
            yield list(_signed_by(event.kid, items[: index + 1]))


def date_back(read: ReadItem, rx_ms: int) -> ReadItem:
    """Return an item with an arrival time no later than *rx_ms*."""
    return read_item(read.item._replace(rx_ms=min(read.item.rx_ms, rx_ms)))


def _signed_by(kid: str, items: Iterable[InboxItem]) -> Iterator[ReadItem]:
    for item in items:
        if item.jws is not None and not item.dry and parse_jws(item.jws).kid == kid:
            yield read_item(item)
