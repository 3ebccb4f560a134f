"""The registry of event types by wire name, with parsing and conversion between their versions."""

from contextlib import suppress
from datetime import date, datetime
from typing import Final, NamedTuple, get_args

from pydantic import ValidationError

from thidua.clock import local_day, start_of_local_day
from thidua.contracts.ballots import BallotsEvent
from thidua.contracts.base import EventData
from thidua.contracts.contract import Contract, build_contract, event_type_versions
from thidua.contracts.pledges import PledgesEvent
from thidua.contracts.recording import RecordingGranted
from thidua.contracts.units import ReportDateKept, UnitsEvent
from thidua.contracts.withdrawal import Withdrawal


def _wire_type_classes(data: type[EventData]) -> set[type[EventData]]:
    """Return the event class *data* and its subclasses, keeping only those that declare an event type name."""
    subclasses = {cls for kind in data.__subclasses__() for cls in _wire_type_classes(kind)}
    return subclasses | ({data} if "TYPE" in vars(data) else set())


_EVENTS: Final[tuple[type[EventData], ...]] = tuple(
    data for union in (UnitsEvent, BallotsEvent, PledgesEvent) for data in get_args(union)
)
CONTRACTS: Final[dict[str, Contract]] = {
    version.TYPE: build_contract(version)
    for data in _EVENTS
    for version in event_type_versions(data)
}
"""All event types by wire name, including earlier versions, each with its own schema."""
if _unlisted := _wire_type_classes(EventData) - {contract.data for contract in CONTRACTS.values()}:
    _msg = f"event types missing from the union at the end of their module: {', '.join(map(str, _unlisted))}"
    raise TypeError(_msg)
_NEWEST: Final[dict[type[EventData], type[EventData]]] = {
    former: data for data in _EVENTS for former in event_type_versions(data)[:-1]
}


def event_of(wire_type: str) -> type[EventData] | None:
    """Return the class of the newest version of *wire_type*, or ``None`` if the type is unknown."""
    contract = CONTRACTS.get(wire_type)
    return None if contract is None else _NEWEST.get(contract.data, contract.data)


def upcast(data: EventData) -> EventData:
    """
    Convert *data* to the newest version of its event type.

    This is the only place that converts earlier versions, so the decision rules, states and read models
    handle one class per event type.
    """
    kind = _NEWEST.get(type(data))
    return data if kind is None else kind.from_former(data)


def in_oldest(data: EventData) -> EventData:
    """Convert *data* to the oldest version of its event type that can represent it."""
    text = data.model_dump_json()
    for kind in event_type_versions(type(data))[:-1]:
        with suppress(ValidationError):
            return kind.model_validate_json(text)
    return data


def taken_by(data: EventData, version: int) -> EventData:
    """
    Convert event *data* to the latest version of its type that the decision rules accept.

    The argument *version* is the version of the decision rules.
    """
    kind = next(cls for cls in reversed(event_type_versions(type(data))) if version >= cls.SINCE)
    if kind is type(data):
        return data
    return data.to_former(kind)


class Event(NamedTuple):
    """
    An event as domain code sees it, before or after it is decided.

    ``hash`` identifies the event (SHA-256 of its signing input, base64url), and ``rx`` is its arrival time
    (UTC). ``cause`` is the hash of the event that triggered a derived event. ``data`` is always the newest
    version of its type; ``type`` is the wire name that the publisher used, and empty means the newest. The
    log position is not included, because it is known only after the append.
    """

    hash: str
    id: str
    source: str
    subject: str
    time: datetime
    rx: datetime
    kid: str
    data: EventData
    cause: str | None = None
    type: str = ""
    correction: str | None = None
    """The reason given for a correction, which replaces the item with the same key; ``None`` for other events."""
    onbehalfof: str | None = None
    """The unit whose act the signer records under a grant."""
    document: str | None = None
    """The paper from which the event was recorded: the hash of its file, or its number and date."""
    stated: date | None = None
    """The day on which, according to the recorder, the paper was received or the act took place."""
    replaces: str | None = None
    """The hash of the event that the signer saw in force, and means to correct, replace or withdraw."""
    signer: str | None = None
    """The recorder's source, set only while a record is judged with the represented unit as its ``source``."""

    @property
    def since(self) -> int:
        """The first version of the decision rules that accepts the event in the form in which it was published."""
        since = (CONTRACTS[self.type].data if self.type else self.data).SINCE
        if self.onbehalfof or self.document or self.stated:
            since = max(since, RecordingGranted.SINCE)
        if self.replaces is not None:
            # An attribute has no class of its own, so a type of the same version stands for it.
            since = max(since, ReportDateKept.SINCE)
        return since if self.correction is None else max(since, Withdrawal.SINCE)

    @property
    def unit(self) -> str | None:
        """
        The code of the unit whose event this is: the unit on whose behalf it was entered, or else the signer.

        It is ``None`` for an event of an authority or a service.
        """
        return self.onbehalfof or (self.source[7:] if self.source.startswith("/units/") else None)

    @property
    def day(self) -> date:
        """
        The local date on which the event counts as made, for deadlines and membership.

        This is the document date if the event was entered from paper, and otherwise the day of its arrival.
        """
        return self.stated or local_day(self.rx)

    @property
    def effective(self) -> datetime:
        """
        The time at which the event takes effect: the start of its document date if entered from paper, or else its arrival time.

        Timers always use the arrival time, ``rx``.
        """
        return self.rx if self.stated is None else start_of_local_day(self.stated)

    @property
    def authority(self) -> str:
        """The code of the authority that owns the event's subject."""
        return self.subject.split("/", 1)[0]
