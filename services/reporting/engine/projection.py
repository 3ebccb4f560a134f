"""The write side of a read model: its tables, its version, and the event handlers that update the tables."""

import hashlib
from collections.abc import Callable, Iterable
from operator import attrgetter
from typing import Any, Final

from pydantic_core import to_jsonable_python
from sqlalchemy.exc import SQLAlchemyError
lazy from sqlalchemy import Table

from services.reporting.engine.projected_entry import ProjectedEntry, UnprojectableError
from thidua.contracts.remedies import withdrawn_event_data
from thidua.contracts.withdrawal import Withdrawal
lazy from services.reporting.engine.rows import BufferedRows
lazy from thidua.contracts import EventData

EventHandler = Callable[["ProjectedEntry", Any, "BufferedRows"], None]
Adjuster = Callable[["ProjectedEntry", Any, "BufferedRows"], "ProjectedEntry"]
_ENTRY_COLUMNS: Final = {
    "cycle": attrgetter("subject"),
    "authority": attrgetter("authority"),
    "rx": attrgetter("effective_time"),
    "hash": attrgetter("hash"),
    "position": attrgetter("position"),
}


class Projection:
    """
    A read model's definition: its Vietnamese and English names, its tables, and a handler for each event type.

    Increment *version* when the meaning of the rows changes. The read model is then rebuilt alongside the old
    one.
    """

    def __init__(self, name: str, vi: str, en: str, version: int, *tables: Table) -> None:
        self.name = name
        self.vi = vi
        self.en = en
        self.version = version
        self.tables = tables
        self.handlers: dict[type[EventData], EventHandler] = {}
        self.withdrawal_handlers: dict[type[EventData], EventHandler] = {}
        self.adjusters: dict[type[EventData], Adjuster] = {}
        self.handlers_for_all: list[EventHandler] = []
        self.handlers_for_refused: list[EventHandler] = []

    def on[D: EventData](
        self, *kinds: type[D]
    ) -> Callable[[Callable[[ProjectedEntry, D, BufferedRows], None]], None]:
        """Register the decorated function as the handler for recorded events of the given types."""

        def register(handler: Callable[[ProjectedEntry, D, BufferedRows], None]) -> None:
            for kind in kinds:
                if kind in self.handlers:
                    msg = f"{self.name} projects {kind.__name__} twice"
                    raise TypeError(msg)
                self.handlers[kind] = handler

        return register

    def on_withdrawn[D: EventData](
        self, *kinds: type[D]
    ) -> Callable[[Callable[[ProjectedEntry, D, BufferedRows], None]], None]:
        """
        Register the decorated function as the handler that runs when an event of one of these types is withdrawn.

        The handler receives the withdrawn event's data, in which only the identifying fields are set.
        """

        def register(handler: Callable[[ProjectedEntry, D, BufferedRows], None]) -> None:
            self.withdrawal_handlers |= dict.fromkeys(kinds, handler)

        return register

    def mirror(self, kind: type[EventData], table: Table) -> None:
        """Keep one row of *table* for each event of type *kind* that is in force."""
        self.copy(kind, table)
        self.delete_when_withdrawn(kind, table)

    def copy(self, kind: type[EventData], table: Table) -> None:
        """
        Store each recorded event of type *kind* as a row of *table*, which replaces a row with the same key.

        A column takes the JSON value of the field with its name. The columns ``cycle``, ``authority``, ``rx``,
        ``hash`` and ``position`` describe the log entry, unless the event has such a field.
        """
        columns = set(table.columns.keys())
        fields = columns & kind.model_fields.keys()
        of_entry = {name: _ENTRY_COLUMNS[name] for name in (columns - fields) & {*_ENTRY_COLUMNS}}

        def store(entry: ProjectedEntry, data: EventData, rows: BufferedRows) -> None:
            values = {name: read(entry) for name, read in of_entry.items()}
            rows.put(table, **values, **data.model_dump(mode="json", include=fields))

        self.on(kind)(store)

    def delete_when_withdrawn(self, kind: type[EventData], table: Table) -> None:
        """Delete the row of a withdrawn event of type *kind*. Its key is read as :meth:`copy` reads columns."""
        names = [column.name for column in table.primary_key]

        def delete(entry: ProjectedEntry, item: EventData, rows: BufferedRows) -> None:
            key = (
                to_jsonable_python(getattr(item, name))
                if name in kind.model_fields
                else _ENTRY_COLUMNS[name](entry)
                for name in names
            )
            rows.delete(table, *key)

        self.on_withdrawn(kind)(delete)

    def register_entry_adjuster(self, *kinds: type[EventData]) -> Callable[[Adjuster], None]:
        """Register the decorated function to transform each accepted log entry before any projection receives it."""

        def register(adjuster: Adjuster) -> None:
            self.adjusters |= dict.fromkeys(kinds, adjuster)

        return register

    def on_all(
        self, handler: Callable[[ProjectedEntry, EventData | None, BufferedRows], None]
    ) -> None:
        """Register the decorated function as a handler for every log entry, including refused ones."""
        self.handlers_for_all.append(handler)

    def on_refused(
        self, handler: Callable[[ProjectedEntry, EventData | None, BufferedRows], None]
    ) -> None:
        """Register the decorated function as a handler for every refused log entry."""
        self.handlers_for_refused.append(handler)


class ProjectionPlan:
    """A dispatch table that maps each event type to the handlers of several projections, in order."""

    def __init__(self, projections: Iterable[Projection]) -> None:
        self.projections = tuple(projections)
        self.tables = tuple(table for p in self.projections for table in p.tables)
        self._handlers_for_all = tuple(
            handler for p in self.projections for handler in p.handlers_for_all
        )
        self._handlers_for_refused = self._handlers_for_all + tuple(
            handler for p in self.projections for handler in p.handlers_for_refused
        )
        self._adjusters: dict[type, Adjuster] = {
            kind: adjuster for p in self.projections for kind, adjuster in p.adjusters.items()
        }
        kinds = {kind for p in self.projections for kind in p.handlers}
        self._handlers: dict[type, tuple[EventHandler, ...]] = {
            kind: self._handlers_for_all
            + tuple(p.handlers[kind] for p in self.projections if kind in p.handlers)
            for kind in kinds
        }
        for kind in Withdrawal.__subclasses__():
            handlers = self._handlers.get(kind, self._handlers_for_all)
            self._handlers[kind] = (*handlers, self._apply_withdrawal)

    def _apply_withdrawal(
        self, entry: ProjectedEntry, withdrawal: Withdrawal, rows: BufferedRows
    ) -> None:
        item = withdrawn_event_data(withdrawal)
        if item is None:
            msg = f"{withdrawal.event} cannot be withdrawn"
            raise ValueError(msg)
        for projection in self.projections:
            if handler := projection.withdrawal_handlers.get(type(item)):
                handler(entry, item, rows)

    def project(self, entry: ProjectedEntry, rows: BufferedRows) -> None:
        """Update all read models with *entry*."""
        data, is_recorded = entry.data, entry.outcome == "recorded"
        if is_recorded and (adjust := self._adjusters.get(type(data))):
            entry = adjust(entry, data, rows)
        for handler in (
            self._handlers.get(type(data), self._handlers_for_all)
            if is_recorded
            else self._handlers_for_refused
        ):
            handler(entry, data, rows)

    def project_batch(self, entries: Iterable[ProjectedEntry], rows: BufferedRows) -> None:
        """
        Apply *entries* to the read models in order.

        After ``UnprojectableError``, *rows* contains a partly applied entry. The caller must discard the
        changes and restart the batch without that entry.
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
        """The column names of each table, by table name."""
        return {table.name: [column.name for column in table.columns] for table in self.tables}

    @property
    def version(self) -> str:
        """A hash of all projection versions and column names. The read models are rebuilt when the hash changes."""
        versions = "\n".join(f"{p.name} {p.version}" for p in self.projections)
        shape = "\n".join(f"{name} {','.join(columns)}" for name, columns in self.columns.items())
        return hashlib.sha256(f"{versions}\n{shape}".encode()).hexdigest()[:16]
