"""The typed form of an event that the system delivers to subscribers."""

import json
from collections.abc import Callable
from datetime import date
from typing import Any, Protocol, Self

from pydantic import (
    AwareDatetime,
    BaseModel,
    ConfigDict,
    ModelWrapValidatorHandler,
    PrivateAttr,
    ValidationError,
    model_validator,
)

lazy from thidua.contracts import CONTRACTS, EventData, upcast
lazy from thidua.contracts.versions import all_wire_names


class FeedEvent[DataT](BaseModel):
    """
    An accepted and archived event, parsed from its CloudEvents JSON.

    ``data`` is an instance of the newest contract of the event's type, whichever version ``type`` names. It
    stays a dictionary if this release does not know the type. Annotate a handler with
    ``FeedEvent[ChairElected]`` to accept one type only.
    """

    model_config = ConfigDict(frozen=True, extra="ignore")

    id: str
    source: str
    """The signer, such as ``/units/LCA``."""
    type: str
    subject: str
    time: AwareDatetime
    data: DataT
    position: int
    cursor: str
    """The value to store after handling this event. It identifies the whole log up to ``position``."""
    previous: str
    """The cursor of the preceding accepted event, or ``0``. If it is not the stored one, there may be a gap."""
    eventhash: str
    recordedtime: AwareDatetime
    """The time at which the event arrived."""
    authority: str
    cluster: str | None = None
    """The cluster concerned, as ``<authority>/<cluster>``."""
    units: tuple[str, ...] = ()
    """The units concerned. An event about a whole cluster or authority concerns all of its members."""
    onbehalfof: str | None = None
    """The unit whose paper ``source`` recorded."""
    document: str | None = None
    stated: date | None = None
    correction: str | None = None
    """The reason for a correction, which replaces the earlier event about the same item."""
    cause: str | None = None
    withheld: bool = False
    """Whether some free text was replaced because the authority withheld it."""

    _document: dict[str, Any] = PrivateAttr(default_factory=dict)

    @model_validator(mode="wrap")
    @classmethod
    def _parse(cls, document: Any, handler: ModelWrapValidatorHandler[Self]) -> Self:
        if isinstance(document, FeedEvent):
            document = document._document  # noqa: SLF001 - pydantic requires the underscore
        if not isinstance(document, dict):
            return handler(document)
        units = document.get("units", ())
        parsed = {
            "data": _parse_data(document),
            "units": units.split() if isinstance(units, str) else units,
        }
        event = handler(document | parsed)
        event._document = document  # noqa: SLF001 - pydantic requires the underscore
        return event

    def __reduce__(self) -> tuple[Any, ...]:
        # Pickle cannot find a class such as FeedEvent[Any] by its name.
        kind = self.__pydantic_generic_metadata__["origin"] or type(self)
        return object.__new__, (kind,), self.__getstate__()

    @property
    def unit(self) -> str | None:
        """
        The code of the unit whose event this is: the unit on whose behalf it was entered, or else the signer.

        It is ``None`` for an event of an authority or a service.
        """
        kind, _, code = self.source.removeprefix("/").partition("/")
        return self.onbehalfof or (code if kind == "units" else None)

    def to_json(self) -> str:
        """Return the CloudEvent as it was delivered, on one line."""
        return json.dumps(self._document, ensure_ascii=False, separators=(",", ":"))


def _parse_data(document: dict[str, Any]) -> Any:
    data = document.get("data")
    contract = CONTRACTS.get(str(document.get("type")))
    if contract is None or not isinstance(data, dict):
        return data
    try:
        # The contracts are strict: they accept dates and tuples from JSON text, but not from its parsed form.
        return upcast(contract.data.model_validate_json(json.dumps(data)))
    except ValidationError:
        # Masking can make two names equal that a contract requires to differ.
        if document.get("withheld"):
            return data
        raise


class _BrokerMessage(Protocol):
    @property
    def body(self) -> Any: ...


def of_type(*contracts: type[EventData]) -> Callable[[_BrokerMessage], bool]:
    """Return a FastStream handler filter that accepts every version of the given event types."""
    names = all_wire_names(*contracts)
    return lambda message: json.loads(message.body).get("type") in names
