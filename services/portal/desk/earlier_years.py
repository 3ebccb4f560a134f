"""
The judges' states of a long log without reading all of it: the registries at once, a cycle when somebody asks for it.

The read models only say where a subject's entries stand. What they say is read in the sealed archive.
"""

from __future__ import annotations

import threading
from collections.abc import Mapping
from itertools import groupby
from typing import TYPE_CHECKING, Any

from thidua.deciding.log_index import recorded_event
from thidua.deciding.state import Folded, touched
from thidua.log.entry import read_entry
from thidua.tlog.tiles import WIDTH

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence

    from services.reporting.projections.subject_index import SubjectIndex
    from thidua.contracts import Event
    from thidua.deciding import Judge
    from thidua.tlog.tiles import TileFolder


class EarlierYears:
    """The log up to the position of *index*. Any thread may ask; each cycle is read once, for all judges."""

    def __init__(
        self, judges: Sequence[Judge[Any]], files: TileFolder, index: SubjectIndex
    ) -> None:
        self._judges, self._files, self._index = judges, files, index
        self._from_elsewhere: dict[str, list[int]] = {}
        for position, event in self._events(index.touching):
            for subject in touched(event)[1:]:
                self._from_elsewhere.setdefault(subject, []).append(position)
        subjects = {*index.under, *self._from_elsewhere}
        self.cycles = frozenset(one for one in subjects if "/" in one)
        self._registries = subjects - self.cycles
        self._read: dict[str, dict[str, Any]] = {}
        self._one = threading.Lock()

    def folds(self) -> dict[str, Folded[Any]]:
        """Every judge's state by service, from which later entries go on."""
        folds = [Folded(one, earlier=_Cycles(self, one.service)) for one in self._judges]
        self._fold(folds, self._registries)
        return {fold.judge.service: fold for fold in folds}

    def states(self, cycle: str) -> dict[str, Any]:
        """The states of one of ``cycles``, by service."""
        if cycle not in self._read:
            with self._one:
                if cycle not in self._read:
                    folds = [Folded(judge) for judge in self._judges]
                    self._fold(folds, {cycle})
                    self._read[cycle] = {one.judge.service: one.cycle(cycle) for one in folds}
        return self._read[cycle]

    def _fold(self, folds: Sequence[Folded[Any]], subjects: set[str]) -> None:
        positions = {
            position
            for subject in subjects
            for places in (self._index.under, self._from_elsewhere)
            for position in places.get(subject, ())
        }
        for _, event in self._events(positions):
            name = event.data.TYPE.encode()
            for fold in folds:
                if name in fold.wanted:
                    fold.apply(event, subjects)

    def _events(self, positions: Iterable[int]) -> Iterator[tuple[int, Event]]:
        for number, together in groupby(sorted(positions), lambda at: (at - 1) // WIDTH):
            bundle = self._files.bundle(number)
            for at in together:
                yield at, recorded_event(read_entry(at, bundle[(at - 1) % WIDTH]))


class _Cycles(Mapping[str, Any]):
    """One service's states of the cycles."""

    def __init__(self, years: EarlierYears, service: str) -> None:
        self._years, self._service = years, service

    def __getitem__(self, cycle: str) -> Any:
        if cycle not in self:
            raise KeyError(cycle)
        return self._years.states(cycle)[self._service]

    def __contains__(self, cycle: object) -> bool:
        return cycle in self._years.cycles

    def __iter__(self) -> Iterator[str]:
        return iter(self._years.cycles)

    def __len__(self) -> int:
        return len(self._years.cycles)
