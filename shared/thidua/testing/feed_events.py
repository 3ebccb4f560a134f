"""Events as the feed delivers them, for tests that have no server."""

import base64
import hashlib
import json
from collections.abc import Collection
from datetime import datetime
from typing import Any, Final, Unpack

from thidua.client.client import Attributes, check_attributes, type_name
from thidua.client.feed import FeedEvent
from thidua.client.outgoing import Outgoing
from thidua.contracts import EventData, Role, service_of

_UNIT: Final = "LCA"
_TIME: Final = datetime.fromisoformat("2020-11-21T09:00:00+07:00")


def feed_event[DataT: EventData](
    data: DataT,
    subject: str,
    *,
    source: str | None = None,
    units: Collection[str] | None = None,
    position: int = 1,
    time: datetime = _TIME,
    **attributes: Unpack[Attributes],
) -> FeedEvent[DataT]:
    """
    Build the event that a subscriber receives once *data* is recorded. Raise ``RejectError`` if it is invalid.

    *source* defaults to the authority or the service if only that one may publish the type. Otherwise it is the
    member that *data* names, or else ``/units/LCA``. *units* defaults to the acting unit and the one that *data*
    names. Events with consecutive positions have consecutive cursors. The other keywords are those of
    ``Client.publish``.
    """
    check_attributes("feed_event", attributes)
    attributes.setdefault("event_id", f"event-{position}")
    outgoing = Outgoing.of(type_name(data), subject, data, **attributes)
    outgoing.check()
    payload: dict[str, Any] = {
        "specversion": "1.0",
        "id": outgoing.id,
        "source": source or _default_source(data, subject),
        "type": outgoing.type,
        "subject": subject,
        "time": time.isoformat(),
        "datacontenttype": "application/json",
        **outgoing.paper,
        "data": outgoing.data,
    }
    if outgoing.correction is not None:
        payload["correction"] = outgoing.correction
    if units is None:
        units = _named_units(payload)
    digest = hashlib.sha256(json.dumps(payload).encode()).digest()
    return as_delivered(
        payload,
        position=position,
        previous=str(position - 1),
        event_hash=base64.urlsafe_b64encode(digest).rstrip(b"=").decode(),
        units=" ".join(units),
    )


def as_delivered(
    payload: dict[str, Any], *, position: int, previous: str, event_hash: str, units: str
) -> FeedEvent[Any]:
    """Add the attributes of delivery to a publisher's *payload*, which arrived at its own ``time``."""
    delivery = {
        "position": position,
        "cursor": str(position),
        "previous": previous,
        "eventhash": event_hash,
        "recordedtime": payload["time"],
        "authority": payload["subject"].partition("/")[0],
        "cluster": _cluster(payload),
        "units": units,
    }
    given = {name: value for name, value in delivery.items() if value}
    return FeedEvent.model_validate(payload | given)


def _cluster(payload: dict[str, Any]) -> str | None:
    subject: str = payload["subject"]
    if "/" in subject:
        return subject.rpartition("/")[0]
    if code := payload["data"].get("cluster"):
        return f"{subject}/{code}"
    return None


def _default_source(data: EventData, subject: str) -> str:
    if data.ROLES == (Role.SERVICE,):
        return f"/services/{service_of(data.TYPE)}"
    if data.ROLES == (Role.AUTHORITY,):
        return f"/authorities/{subject.partition('/')[0]}"
    if Role.MEMBER in data.ROLES and (unit := dict(data).get("unit")):
        return f"/units/{unit}"
    return f"/units/{_UNIT}"


def _named_units(payload: dict[str, Any]) -> list[str]:
    codes = {payload.get("onbehalfof"), payload["data"].get("unit")}
    if payload["source"].startswith("/units/"):
        codes.add(payload["source"].removeprefix("/units/"))
    return sorted(filter(None, codes))
