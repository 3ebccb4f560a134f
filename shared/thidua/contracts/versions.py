"""The selection of events by a class that a later release may have given newer versions."""

from thidua.contracts.base import EventData
from thidua.contracts.contract import wire_names
from thidua.contracts.registry import event_of


def all_wire_names(*events: type[EventData]) -> frozenset[str]:
    """
    Return the type names of every version of *events*, both earlier and later.

    A program names the class that was the newest when it was written. Each later version is a subclass of it,
    so the program can handle those too.
    """
    earlier = wire_names(*events)
    return earlier | wire_names(*filter(None, map(event_of, earlier)))
