"""The writing side of a read model: its tables, its version, and how each event changes them."""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterable, Mapping
from typing import TYPE_CHECKING, Any, TypeVar

from sqlalchemy.exc import SQLAlchemyError

from services.reporting.projected import UnprojectableError

if TYPE_CHECKING:
    from sqlalchemy import Table

    from services.reporting.projected import ProjectedEntry
    from services.reporting.rows import Rows
    from thidua.contracts import EventData

    D = TypeVar("D", bound=EventData)
else:
    D = TypeVar("D")

Step = Callable[["ProjectedEntry", Any, "Rows"], None]


class Projection:
    """
    One read model: its name in both languages, and a function for each event type that changes its tables.

    Raise *version* when the meaning of the rows changes. The read model is then rebuilt beside the old one.
    """

    def __init__(self, name: str, vi: str, en: str, version: int, *tables: Table) -> None:
        self.name = name
        self.vi = vi
        self.en = en
        self.version = version
        self.tables = tables
        self.steps: dict[type[EventData], Step] = {}
        self.fillers: set[type[EventData]] = set()
        self.steps_of_all: list[Step] = []
        self.steps_of_refused: list[Step] = []

    def on(
        self, *kinds: type[D], fills: bool = True
    ) -> Callable[[Callable[[ProjectedEntry, D, Rows], None]], None]:
        """
        Registers the decorated function for recorded events of these types.

        With ``fills=False`` such an event may leave the model as empty as it was.
        """

        def register(step: Callable[[ProjectedEntry, D, Rows], None]) -> None:
            for kind in kinds:
                if kind in self.steps:
                    msg = f"{self.name} projects {kind.__name__} twice"
                    raise TypeError(msg)
                self.steps[kind] = step
                if fills:
                    self.fillers.add(kind)

        return register

    def on_all(self, step: Callable[[ProjectedEntry, EventData | None, Rows], None]) -> None:
        """Registers the decorated function for every entry, refused ones included."""
        self.steps_of_all.append(step)

    def on_refused(self, step: Callable[[ProjectedEntry, EventData | None, Rows], None]) -> None:
        """Registers the decorated function for every refused entry."""
        self.steps_of_refused.append(step)


class Plan:
    """Several projections combined: for each event type the functions of all of them, in order."""

    def __init__(self, projections: Iterable[Projection]) -> None:
        self.projections = tuple(projections)
        self.tables = tuple(table for p in self.projections for table in p.tables)
        self._of_all = tuple(step for p in self.projections for step in p.steps_of_all)
        self._of_refused = self._of_all + tuple(
            step for p in self.projections for step in p.steps_of_refused
        )
        kinds = {kind for p in self.projections for kind in p.steps}
        self._steps: Mapping[type, tuple[Step, ...]] = {
            kind: self._of_all + tuple(p.steps[kind] for p in self.projections if kind in p.steps)
            for kind in kinds
        }

    def project(self, entry: ProjectedEntry, rows: Rows) -> None:
        """Updates all read models with *entry*."""
        data, is_recorded = entry.data, entry.outcome == "recorded"
        for step in self._steps.get(type(data), self._of_all) if is_recorded else self._of_refused:
            step(entry, data, rows)

    def project_batch(self, entries: Iterable[ProjectedEntry], rows: Rows) -> None:
        """
        Projects *entries* in order.

        After ``UnprojectableError`` the rows hold half an entry: forget them, and begin the batch again without it.
        """
        for entry in entries:
            try:
                self.project(entry, rows)
            except SQLAlchemyError:
                raise
            except Exception as error:
                raise UnprojectableError(entry.position, error) from error

    @property
    def columns(self) -> dict[str, list[str]]:
        """The columns of every table."""
        return {table.name: [column.name for column in table.columns] for table in self.tables}

    @property
    def version(self) -> str:
        """Versions and columns of all projections as one text; when it changes, the read models are rebuilt."""
        said = "\n".join(f"{p.name} {p.version}" for p in self.projections)
        shape = "\n".join(f"{name} {','.join(of)}" for name, of in self.columns.items())
        return hashlib.sha256(f"{said}\n{shape}".encode()).hexdigest()[:16]
