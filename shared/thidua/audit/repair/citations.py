"""The translation of what a lost event cites, an event's hash or an entry's position, into the terms of the log."""

import json
from collections.abc import Mapping
from typing import Any

from thidua.contracts.envelope import as_event, read_logged_envelope
from thidua.contracts.units import RegistryEventWithdrawn, TextWithheld
lazy from thidua.contracts import Event


def cited_position(event: Event) -> int | None:
    """Return the position of the entry whose text an event withholds, or shows again."""
    data = event.data
    if isinstance(data, TextWithheld):
        return data.position
    if isinstance(data, RegistryEventWithdrawn) and data.event == TextWithheld.word():
        position = str(data.item.get("position"))
        if position.isdecimal():
            return int(position)
    return None


def translate(
    event: Event, payload: bytes, hashes: Mapping[str, str], position: int | None
) -> tuple[Event, bytes]:
    """Return an event and its payload with each of the *hashes* replaced, and with the *position* that it should cite."""
    original = json.loads(payload)
    data = _replace_hashes(original["data"], hashes)
    if position is not None and position != cited_position(event):
        fields = data.get("item", data)
        fields["position"] = type(fields["position"])(position)
    if data == original["data"]:
        return event, payload
    translated = json.dumps(original | {"data": data}, ensure_ascii=False).encode()
    envelope = read_logged_envelope(translated)
    return as_event(envelope, event_hash=event.hash, kid=event.kid, rx=event.rx), translated


def _replace_hashes(value: Any, hashes: Mapping[str, str]) -> Any:
    if isinstance(value, dict):
        return {name: _replace_hashes(item, hashes) for name, item in value.items()}
    if isinstance(value, list):
        return [_replace_hashes(item, hashes) for item in value]
    if isinstance(value, str):
        return hashes.get(value, value)
    return value
