"""The comparison of two states or two events, in which every field counts unless ``EXEMPT`` lists it."""

from __future__ import annotations

import dataclasses
from collections import Counter
from collections.abc import Mapping
from collections.abc import Set as AbstractSet
from datetime import date
from enum import Enum, auto
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from pydantic import BaseModel

from thidua.contracts.secret_ballots import SecretBallotsEvent

if TYPE_CHECKING:
    from collections.abc import Container, Iterator


class Exemption(Enum):
    SKIPPED = auto()
    UNORDERED = auto()
    WITHOUT_SECRET_BALLOTS = auto()


EXEMPT: Final = {
    # The units are listed as they answered, which decides nothing.
    "Cycle.signed": Exemption.UNORDERED,
    "Cycle.declined": Exemption.UNORDERED,
    "PledgeConcluded.signed": Exemption.UNORDERED,
    "PledgeConcluded.declined": Exemption.UNORDERED,
    # Authors decide what may be recorded on a unit's behalf, which a secret ballot's messages never may.
    # All units' messages of one type share an item, so its author is merely whoever sent last.
    "RecordingPermissions.authors": Exemption.WITHOUT_SECRET_BALLOTS,
    # A list of the recorded events in their order. Each one's decision is compared.
    "Cycle.last_signable": Exemption.SKIPPED,
    # A sentence that quotes a day of arrival. The finding itself is in the field "holds".
    "Finding.fact": Exemption.SKIPPED,
    # The second at which the ballot opened.
    "ElectionOpened.timestamp": Exemption.SKIPPED,
    # How often a restated result was restated, and after which event and when it last was.
    "EligibilityDeterminedV2.version": Exemption.SKIPPED,
    "EligibilityFacts.last_change_hash": Exemption.SKIPPED,
    "Cycle.compared_in": Exemption.SKIPPED,
    "Rechecks.cause": Exemption.SKIPPED,
    # Caches, and copies of earlier states. Whatever a judge derives from them is compared.
    "Cycle.compared_with": Exemption.SKIPPED,
    "EligibilityFacts.verified_inputs": Exemption.SKIPPED,
    "Rechecks.verified_inputs": Exemption.SKIPPED,
    "Occasion.then": Exemption.SKIPPED,
    "Statement.then": Exemption.SKIPPED,
    "Registry.recent_rules": Exemption.SKIPPED,
}
"""The fields, with their classes, that may differ without a consequence. An omission here gives an alarm, never a pass."""
RESTATED: Final = frozenset({"eligibility-determined", "ranking-rechecked", "result-rechecked"})
"""
The derived events that restate a result whenever its facts have changed.

A busy service restates it once for several changes, so only the last statement counts, and the states hold that.
"""
ABSENT: Final = object()


class FieldDifference(NamedTuple):
    """A field's path, the value that it would have without the loss, and the value that it has."""

    path: str
    would: object
    has: object


class _Pair(NamedTuple):
    path: str
    would: Any
    has: Any
    is_stated: bool
    """Whether the values are part of an event's data, whose dates are no arrivals."""


def find_differences(
    would: object, has: object, arrivals: Container[date] = ()
) -> Iterator[FieldDifference]:
    """Yield the fields that differ. A time or day that is among the *arrivals* on both sides has only moved."""
    # Without recursion, because a state can hold a list of thousands of linked nodes.
    waiting = [_Pair("", would, has, is_stated=False)]
    while waiting:
        pair = waiting.pop()
        if pair.would is pair.has:
            continue
        if (parts := _split(pair, arrivals)) is not None:
            waiting += reversed(parts)
        elif pair.would != pair.has and not _has_moved(pair, arrivals):
            yield FieldDifference(pair.path.removeprefix("."), *_without_common(pair))


def _split(pair: _Pair, arrivals: Container[date]) -> list[_Pair] | None:
    """Return the pairs of the values' parts, or ``None`` if they are compared as a whole."""
    path, would, has, is_stated = pair
    if isinstance(would, Mapping) and isinstance(has, Mapping):
        if would.keys() != has.keys() and _are_arrivals([*would, *has], arrivals):
            return _split(pair._replace(would=[*would.values()], has=[*has.values()]), arrivals)
        return [
            _Pair(f"{path}[{_name(key)}]", would.get(key, ABSENT), has.get(key, ABSENT), is_stated)
            for key in {**would, **has}
        ]
    if type(would) is not type(has):
        return None
    if (names := _field_names(would)) is not None:
        return list(_split_fields(pair, names))
    if isinstance(would, tuple | list) and len(would) == len(has):
        return [
            _Pair(f"{path}[{_label(index, one, other)}]", one, other, is_stated)
            for index, (one, other) in enumerate(zip(would, has, strict=True))
        ]
    return None


def _split_fields(pair: _Pair, names: list[str]) -> Iterator[_Pair]:
    is_stated = pair.is_stated or isinstance(pair.would, BaseModel)
    for name in names:
        would = getattr(pair.would, name)
        has = getattr(pair.has, name)
        exemption = EXEMPT.get(f"{type(pair.would).__name__}.{name}")
        if exemption is Exemption.SKIPPED:
            continue
        if exemption is Exemption.UNORDERED and Counter(would) == Counter(has):
            continue
        if exemption is Exemption.WITHOUT_SECRET_BALLOTS:
            would = _without_secret_ballots(would)
            has = _without_secret_ballots(has)
        yield _Pair(f"{pair.path}.{name}", would, has, is_stated)


def _without_secret_ballots(items: Mapping[Any, object]) -> dict[Any, object]:
    return {key: item for key, item in items.items() if not issubclass(key[0], SecretBallotsEvent)}


def _field_names(value: Any) -> list[str] | None:
    if isinstance(value, BaseModel):
        return list(type(value).model_fields)
    if dataclasses.is_dataclass(value):
        # A field that cannot be given is computed from the others.
        return [field.name for field in dataclasses.fields(value) if field.init]
    if hasattr(value, "_fields"):
        return list(value._fields)
    return None


def _has_moved(pair: _Pair, arrivals: Container[date]) -> bool:
    if pair.is_stated:
        return False
    if isinstance(pair.would, AbstractSet) and isinstance(pair.has, AbstractSet):
        return bool(pair.would and pair.has) and _are_arrivals([*pair.would ^ pair.has], arrivals)
    return _are_arrivals([pair.would, pair.has], arrivals)


def _are_arrivals(values: list[object], arrivals: Container[date]) -> bool:
    return all(isinstance(value, date) and value in arrivals for value in values)


def _without_common(pair: _Pair) -> tuple[object, object]:
    if isinstance(pair.would, AbstractSet) and isinstance(pair.has, AbstractSet):
        return pair.would - pair.has, pair.has - pair.would
    return pair.would, pair.has


def _name(key: object) -> str:
    if isinstance(key, tuple):
        return ", ".join(map(_name, key))
    return str(key)


def _label(index: int, would: object, has: object) -> str:
    """Name an item of a list by its unit if both sides agree on that, and otherwise by its number."""
    unit = getattr(would, "unit", None)
    if unit is not None and unit == getattr(has, "unit", None):
        return str(unit)
    return str(index + 1)
