"""The parts of a verification that ``thidua-services`` provides, if it is installed."""

from dataclasses import dataclass
from importlib.metadata import EntryPoint, entry_points
from pathlib import Path
from typing import Any

from thidua.audit.verifying import Task
lazy from thidua.tlog.policy import Policy


def task_with_installed_rules(folder: Path, policy: Policy) -> Task:
    """Return the task that verifies *folder* as fully as this installation can."""
    return Task(
        folder,
        policy,
        judges=tuple(point.load() for point in entry_points(group="thidua.judges")),
        rebuilding=_find_function("thidua.rebuild"),
        inspecting=_find_function("thidua.results"),
    )


@dataclass(frozen=True, slots=True)
class _LazyFunction:
    """A function that is imported only by the process that calls it."""

    point: EntryPoint

    def __call__(self, *arguments: object) -> Any:
        return self.point.load()(*arguments)


def _find_function(group: str) -> _LazyFunction | None:
    return next(map(_LazyFunction, entry_points(group=group)), None)
