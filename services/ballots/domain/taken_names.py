"""The rule that taking the name of another unit or title of the year is never a typing error."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime

from thidua.deciding.name_changes import NameChange, title_names, unit_names
from thidua.deciding.registry import Frame, Registry, members_since, regulation_in_force
from thidua.deciding.same_name import name_identity

_Names = Mapping[str, frozenset[str]]


def has_unit_taken_a_name(registry: Registry, frame: Frame, since: datetime) -> bool:
    """Return whether a member has gained a present or former name of another member since a time."""
    now = {code: unit_names(registry, code) for code in members_since(registry, frame, date.min)}
    changes = [one for one in registry.name_changes if one.regulation is None and one.code in now]
    then = now | {one.code: one.before for one in reversed(changes) if one.rx >= since}
    return _is_taken(then, now, changes)


def has_title_taken_a_name(registry: Registry, frame: Frame, rules_then: Registry) -> bool:
    """Return whether a title has gained a present or former name of another title since *rules_then*."""
    regulation = regulation_in_force(registry, frame)
    applied = {(frame.year, None), (frame.year, regulation.group if regulation else None)}
    changes = [one for one in registry.name_changes if one.regulation in applied]
    return _is_taken(
        title_names(regulation_in_force(rules_then, frame)), title_names(regulation), changes
    )


def _is_taken(then: _Names, now: _Names, changes: Sequence[NameChange]) -> bool:
    # Former names count, or a swap could be made in three steps through a spare name.
    ever = [*then.items(), *now.items(), *((one.code, one.before) for one in changes)]
    for code, names in now.items():
        gained = _identities(names) - _identities(then.get(code, ()))
        if gained and any(other != code and gained & _identities(held) for other, held in ever):
            return True
    return False


def _identities(names: Iterable[str]) -> set[tuple[str, ...]]:
    return {name_identity(name) for name in names}
