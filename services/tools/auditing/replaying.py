"""Rebuilding of the read models as they were at a given log position, to inspect or compare their contents."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Any

lazy from sqlalchemy import Table

from services.reporting.engine.columns import canonical_json
from services.reporting.engine.snapshot import ReadSnapshot, read_snapshot
from services.reporting.projector.as_of import read_models_as_of
from services.reporting.read_models.catalogue import ALL
from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.tlog.faults import ArchiveUnreadableError
from thidua.tlog.kept_notes import KeptNotes
from thidua.tlog.prints import FOLDER, PublishedPrints, read_prints
lazy from services.reporting.engine.projection import Projection
lazy from services.reporting.projector.rebuild import PageReader
lazy from thidua.audit.verified_archive import HeldFolder

Rows = dict[tuple[Any, ...], Mapping[str, Any]]


class NoSuchReadModelError(RejectError):
    """The error raised if no read model has the given name."""

    def __init__(self, given: str) -> None:
        known = ", ".join(projection.name for projection in ALL)
        super().__init__(
            concat(
                given, ": ", both("không có bảng số liệu này", "no such read model"), f"; {known}"
            )
        )


@dataclass(frozen=True, slots=True)
class RowChange:
    """
    A read-model row that differs between two log positions.

    The field ``before`` is ``None`` for an added row, and ``after`` is ``None`` for a removed row.
    """

    model: str
    table: str
    key: tuple[Any, ...]
    before: Mapping[str, Any] | None
    after: Mapping[str, Any] | None

    @property
    def changed_columns(self) -> dict[str, tuple[Any, Any]]:
        """The columns that differ, each with its earlier and its later value."""
        before, after = self.before or {}, self.after or {}
        names = [*before, *(name for name in after if name not in before)]
        pairs = {name: (before.get(name), after.get(name)) for name in names}
        return {name: pair for name, pair in pairs.items() if pair[0] != pair[1]}


@contextmanager
def replay_read_models(
    pages: PageReader, position: int, projections: Iterable[Projection] = ALL
) -> Iterator[ReadSnapshot]:
    """
    Replay the log up to the given position, and yield the resulting read models.

    The argument *pages* is a function that returns the log entries.
    """
    engine = read_models_as_of(pages, position, projections)
    try:
        with read_snapshot(engine) as read:
            yield read
    finally:
        engine.dispose()


def find_read_model(name: str) -> Projection:
    """Return the read model called *name*; raise :class:`NoSuchReadModelError` if there is none."""
    model = next((projection for projection in ALL if projection.name == name), None)
    if model is None:
        raise NoSuchReadModelError(name)
    return model


def rows_by_primary_key(read: ReadSnapshot, table: Table) -> Rows:
    """Return the rows of a table, keyed by primary key."""
    key = [column.name for column in table.primary_key]
    return {tuple(row[name] for name in key): row for row in read.rows(table)}


def published_fingerprints(archive: HeldFolder, position: int) -> PublishedPrints | None:
    """
    Return the fingerprints (content hashes) of the read models that the operator signed for a log position.

    Return ``None`` if the operator published none for that position.
    """
    try:
        note = KeptNotes(archive.folder, FOLDER).read(position)
    except ArchiveUnreadableError:
        return None
    return read_prints(note, archive.policy.log)


def changed_rows_between(pages: PageReader, first: int, second: int) -> list[RowChange]:
    """Return every read-model row that differs between the log positions *first* and *second*."""
    with replay_read_models(pages, first) as read:
        before = {
            table.name: rows_by_primary_key(read, table)
            for projection in ALL
            for table in projection.tables
        }
    row_changes: list[RowChange] = []
    with replay_read_models(pages, second) as read:
        for model in ALL:
            for table in model.tables:
                old, new = before[table.name], rows_by_primary_key(read, table)
                row_changes += [
                    RowChange(model.name, table.name, key, old.get(key), new.get(key))
                    for key in sorted({*old, *new}, key=canonical_json)
                    if old.get(key) != new.get(key)
                ]
    return row_changes
