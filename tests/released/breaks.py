"""Detection of backward-incompatible changes between two descriptions of the public API."""

from collections.abc import Iterator, Mapping
from typing import Any


def breaks(released: Mapping[str, Any], today: Mapping[str, Any], at: str = "") -> Iterator[str]:
    """Yield a message for everything that was removed, changed, or made required; additions are allowed."""
    for name, before in released.items():
        place = f"{at} › {name}" if at else name
        now = today.get(name)
        if now is None:
            yield f"{place}: gone"
        elif name == "takes":
            yield from _input_breaks(before, now, at)
        elif isinstance(before, dict):
            yield from breaks(before, now, place)
        elif before.startswith("(") and now.startswith("("):
            yield from _signature_breaks(before, now, place)
        elif not set(now.split(" or ")) <= set(before.split(" or ")):
            yield f"{place}: was {before}, is {now}"


def _input_breaks(released: Mapping[str, str], today: Mapping[str, str], at: str) -> Iterator[str]:
    """Compare options, settings or input fields, each described as ``required …`` or ``optional …``."""
    for name, before in released.items():
        if name not in today:
            yield f"{at}: {name} is gone"
            continue
        need, _, kind = before.partition(" ")
        need_now, _, kind_now = today[name].partition(" ")
        if (need, need_now) == ("optional", "required"):
            yield f"{at}: {name} is required"
        elif kind and kind != kind_now and not _accepts_more_file_types(name, kind, kind_now):
            yield f"{at}: {name} was {kind}, is {kind_now}"
    for name in today.keys() - released.keys():
        if today[name].startswith("required"):
            yield f"{at}: {name} is new and required"


def _accepts_more_file_types(name: str, before: str, now: str) -> bool:
    """Return whether a default only adds evidence file types, so that every earlier upload is still accepted."""
    return name == "THIDUA_EVIDENCE_TYPES" and now.startswith(f"{before},")


def _signature_breaks(before: str, now: str, at: str) -> Iterator[str]:
    """Yield a message for each way in which a call valid for the signature *before* could fail with *now*."""
    was, is_ = _Parameters(before), _Parameters(now)
    for place, name in enumerate(was.by_place):
        if (
            name in is_.needs
            and not is_.takes_any_place
            and is_.by_place[place : place + 1] != [name]
        ):
            yield f"{at}: parameter {name} is not number {place + 1}"
    for name in was.needs.keys() - is_.needs.keys():
        by_place = name not in was.by_place or is_.takes_any_place
        if not (is_.takes_any_name and by_place):
            yield f"{at}: parameter {name} is gone"
    for name, needed in is_.needs.items():
        if needed and not was.needs.get(name, False):
            yield f"{at}: parameter {name} is required"


class _Parameters:
    """A parsed signature such as ``(data, *, time, patience=)``."""

    def __init__(self, signature: str) -> None:
        self.by_place: list[str] = []
        self.needs: dict[str, bool] = {}
        self.takes_any_place = self.takes_any_name = False
        is_named = False
        for parameter in filter(None, signature.strip("()").split(", ")):
            if parameter.startswith("**"):
                self.takes_any_name = True
            elif parameter.startswith("*"):
                is_named, self.takes_any_place = True, len(parameter) > 1
            elif not parameter.startswith("_"):  # private parameters are not part of the API
                name = parameter.removesuffix("=")
                self.needs[name] = name == parameter
                if not is_named:
                    self.by_place.append(name)


def covers(today: Any, before: Any) -> bool:
    """Whether *today* has every member of *before* with the same value; more members may be there."""
    if isinstance(before, dict):
        return before.keys() <= today.keys() and all(covers(today[n], before[n]) for n in before)
    if isinstance(before, list):
        return len(today) == len(before) and all(map(covers, today, before, strict=False))
    return bool(today == before)
