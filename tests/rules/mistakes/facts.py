"""The facts in the judges' states, without the traces of how and when they were recorded."""

from collections.abc import Iterator, Mapping
from dataclasses import fields, is_dataclass, replace
from typing import Any, Final

from pydantic import BaseModel

from tests.rules.mistakes.years import Year, state
from thidua.deciding.registry import Frame
lazy from tests.system.together import Together

_HISTORY: Final = frozenset(
    {
        # Hashes and arrival times of events.
        "event", "opened_by", "last_change_hash", "compared_in", "ranked_at", "last_signable", "arrived", "day", "closed_on",
        "minuted_at", "sent_on", "proposed_on", "returned_on", "answered", "by", "rx", "findings", "opened.draft",
        # Versions and names that change when a step is repeated.
        "version", "accepted", "approved", "reported", "ballot", "ballots", "consents", "revisions", "determined.ranking", "replaced",
        # Earlier values that are kept for a later withdrawal or erasure.
        "council_sessions", "former_delegates", "past_honours",
        # The roll of the day on which the pledge was opened. A member that is entered later signs all the same.
        "opened.members",
    }
)  # fmt: skip
"""The fields in which a repaired year rightly differs from a clean one."""


def facts(year: Year, log: Together) -> dict[str, Any]:
    """Return the facts of the registry and of both cycles in all three services, by path."""
    states = {"registry": log.stories["units"].fold.registry(year.authority)}
    for subject in (year.cycle, year.next_cycle):
        frames = log.frames(subject)
        assert frames[0] == frames[1] == frames[2], "the judges disagree about the cycle's frame"
        states |= {f"{name} {subject[-4:]}": state(log, name, subject) for name in log.stories}
    return dict(leaf for name, value in states.items() for leaf in _leaves(name, value))


def _leaves(path: str, value: Any) -> Iterator[tuple[str, Any]]:
    if isinstance(value, Frame):
        # The field "deputy" only holds whichever deputy was entered last.
        deputies = (value.deputy, *value.further) if value.deputy else value.further
        value = replace(value, deputy=None, further=deputies)
    if is_dataclass(value) or isinstance(value, BaseModel):
        names = (
            [f.name for f in fields(value) if f.compare]
            if is_dataclass(value)
            else type(value).model_fields
        )
        for name in names:
            if not {name, f"{path.rpartition('.')[2]}.{name}"} & _HISTORY:
                yield from _leaves(f"{path}.{name}", getattr(value, name))
    elif isinstance(value, Mapping):
        for key, item in value.items():
            yield from _leaves(f"{path}[{key}]", item)
    elif isinstance(value, tuple | frozenset):
        # A repeated step comes later in the log, so the order of items is not compared.
        yield path, sorted(repr(dict(sorted(_leaves("", item)))) for item in value)
    elif value is not None:
        yield path, value
