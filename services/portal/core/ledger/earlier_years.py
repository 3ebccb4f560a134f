"""
Lazy loading of the services' decision state from a long log.

Registries are loaded at once, and each cycle on first use. The read models supply only the log positions of a
cycle's entries. The entries themselves are read from the archive.
"""

import threading
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from thidua.contracts.subject import parse_subject
from thidua.deciding.log_index import recorded_event
from thidua.deciding.state import Folded, touched
from thidua.log.entry import read_entry
lazy from services.reporting.engine.withholding import TextMask
lazy from services.reporting.read_models.log.subject_index import SubjectIndex
lazy from thidua.contracts import Event
lazy from thidua.deciding import Judge
lazy from thidua.tlog.tiles import TileFolder


class LazyCycleStateLoader:
    """
    A thread-safe view of the log that loads each cycle's state on first use.

    It covers the log up to the position of *index*. A cycle's entries are read once for all services.
    """

    def __init__(
        self, judges: Sequence[Judge[Any]], files: TileFolder, index: SubjectIndex, mask: TextMask
    ) -> None:
        self._mask = mask
        self._judges, self._files, self._index = judges, files, index
        self._from_elsewhere: dict[str, list[int]] = {}
        for position, event in self._read_events(index.touching):
            for subject in touched(event)[1:]:
                self._from_elsewhere.setdefault(subject, []).append(position)
        subjects = {*index.under, *self._from_elsewhere}
        self.cycles = frozenset(name for name in subjects if parse_subject(name).is_cycle)
        self._registries = subjects - self.cycles
        self._loaded: dict[str, dict[str, Any]] = {}
        self._lock = threading.Lock()

    def service_states(self) -> dict[str, Folded[Any]]:
        """Return the state of each service, to which later log entries can then be applied."""
        folds = [
            Folded(judge, earlier=_LazyCycleStates(self, judge.service)) for judge in self._judges
        ]
        self._replay_subjects(folds, self._registries)
        return {fold.judge.service: fold for fold in folds}

    def cycle_states(self, cycle: str) -> dict[str, Any]:
        """Return each service's state for one cycle (a cluster's year), reading it from the archive on first use."""
        if cycle not in self._loaded:
            with self._lock:
                if cycle not in self._loaded:
                    folds = [Folded(judge) for judge in self._judges]
                    self._replay_subjects(folds, {cycle})
                    self._loaded[cycle] = {fold.judge.service: fold.cycle(cycle) for fold in folds}
        return self._loaded[cycle]

    def _replay_subjects(self, folds: Sequence[Folded[Any]], subjects: set[str]) -> None:
        positions = {
            position
            for subject in subjects
            for places in (self._index.under, self._from_elsewhere)
            for position in places.get(subject, ())
        }
        for _, event in self._read_events(positions):
            name = event.data.TYPE.encode()
            for fold in folds:
                if name in fold.wanted or event.onbehalfof:
                    fold.apply(event, subjects)

    def _read_events(self, positions: Iterable[int]) -> Iterator[tuple[int, Event]]:
        for position, raw in self._files.entries_at(positions):
            yield position, self._mask.mask_event(recorded_event(read_entry(position, raw)))


class _LazyCycleStates(Mapping[str, Any]):
    """A mapping from each cycle (a cluster's year) to one service's state for it, loaded on first use."""

    def __init__(self, years: LazyCycleStateLoader, service: str) -> None:
        self._years, self._service = years, service

    def __getitem__(self, cycle: str) -> Any:
        if cycle not in self:
            raise KeyError(cycle)
        return self._years.cycle_states(cycle)[self._service]

    def __contains__(self, cycle: object) -> bool:
        return cycle in self._years.cycles

    def __iter__(self) -> Iterator[str]:
        return iter(self._years.cycles)

    def __len__(self) -> int:
        return len(self._years.cycles)
