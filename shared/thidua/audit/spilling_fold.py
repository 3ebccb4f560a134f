"""
A service's state for replaying a long log: cycles that have stopped changing move to a temporary file.

The file has no name and lives only as long as the replay, so its format concerns no other process or release.
"""

import dataclasses
import io
import pickle
import weakref
from annotationlib import Format, get_annotations
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from datetime import datetime
from functools import cache
from tempfile import TemporaryFile
from typing import IO, Any, Final

from thidua.deciding.state import Folded
from thidua.temporary import TemporaryFileError, temporary_folder
lazy from thidua.deciding import Judge

SWEEP_INTERVAL: Final = 10_000
"""The number of log entries between two calls of :meth:`SpillingFold.sweep`."""
OPEN_CYCLE_SWEEPS: Final = 10
"""The number of sweeps for which an open cycle must be unchanged before it is spilled. A closed one needs one."""
CACHE_BYTES: Final = 2_000_000
"""The pickled size of the spilled states that are cached, because each event also reads the previous year."""


@cache
def _linked_list_fields(kind: type) -> tuple[str, list[str]] | None:
    """If *kind* is a linked list's node, return the name of its link and the names of its other fields."""
    if dataclasses.is_dataclass(kind):
        names = [field.name for field in dataclasses.fields(kind)]
    else:
        names = list(getattr(kind, "_fields", ()))
    written = get_annotations(kind, format=Format.STRING) if names else {}
    link = next((name for name in names if written.get(name) == f"{kind.__name__} | None"), None)
    return (link, [name for name in names if name != link]) if link else None


def _linked_list(kind: type, link: str, nodes: list[dict[str, Any]]) -> object:
    head = None
    for values in reversed(nodes):
        head = kind(**values, **{link: head})
    return head


class _StatePickler(pickle.Pickler):
    """A pickler that also handles linked lists that are longer than the recursion limit."""

    def reducer_override(self, value: Any) -> Any:
        kind: type = type(value)
        if (layout := _linked_list_fields(kind)) is None:
            return NotImplemented
        (link, names), nodes = layout, []
        while value is not None:
            nodes.append({name: getattr(value, name) for name in names})
            value = getattr(value, link)
        return _linked_list, (kind, link, nodes)


class _SpilledStates[S](Mapping[str, S]):
    """The states in the temporary file by subject, with a cache of those that were read most recently."""

    def __init__(self) -> None:
        self._file: IO[bytes] | None = None
        self._extents: dict[str, tuple[int, int]] = {}
        self._cache: dict[str, S] = {}
        self._cached_bytes = 0

    def __contains__(self, subject: object) -> bool:
        return subject in self._extents

    def __iter__(self) -> Iterator[str]:
        return iter(self._extents)

    def __len__(self) -> int:
        return len(self._extents)

    def __getitem__(self, subject: str) -> S:
        state = self._cache.pop(subject, None)
        if state is None:
            offset, size = self._extents[subject]
            while self._cache and self._cached_bytes + size > CACHE_BYTES:
                self._drop_from_cache(next(iter(self._cache)))
            file = self._open()
            file.seek(offset)
            state = pickle.loads(file.read(size))  # noqa: S301 - only this object can reach the file
            self._cached_bytes += size
        self._cache[subject] = state
        return state

    def store(self, subject: str, state: S) -> None:
        """Append a state to the file; it replaces any earlier state of the subject."""
        self._drop_from_cache(subject)
        try:
            file = self._open()
            offset = file.seek(0, io.SEEK_END)
            _StatePickler(file, pickle.HIGHEST_PROTOCOL).dump(state)
            file.flush()
        except OSError as error:
            raise TemporaryFileError(error) from None
        self._extents[subject] = offset, file.tell() - offset

    def _drop_from_cache(self, subject: str) -> None:
        if self._cache.pop(subject, None) is not None:
            self._cached_bytes -= self._extents[subject][1]

    def _open(self) -> IO[bytes]:
        if self._file is None:
            self._file = TemporaryFile(dir=temporary_folder())  # noqa: SIM115 - closed with this object
            weakref.finalize(self, self._file.close)
        return self._file


class SpillingFold[S](Folded[S]):
    """A :class:`Folded` that keeps only recently changed cycles in memory. Every cycle can still be read and changed."""

    def __init__(self, judge: Judge[S]) -> None:
        self._spilled: _SpilledStates[S] = _SpilledStates()
        super().__init__(judge, earlier=self._spilled)
        self._finished: set[str] = set()
        self._unchanged_sweeps: dict[str, int] = {}

    def hold(self, subject: str, state: S) -> None:
        """Set the state of a cycle and keep it in memory."""
        self._unchanged_sweeps.pop(subject, None)
        self.cycles[subject] = state

    def active(self) -> Iterable[str]:
        """Return the subjects of the cycles for which a derived event may still become due."""
        return tuple(
            subject
            for subject in self.subjects()
            if subject in self.cycles or subject not in self._finished
        )

    def sweep(self, now: datetime) -> None:
        """Move the cycles that have stopped changing to the temporary file."""
        for subject, state in tuple(self.cycles.items()):
            sweeps = self._unchanged_sweeps.pop(subject, 0)
            is_over = self.judge.is_finished(state)
            if sweeps < (1 if is_over else OPEN_CYCLE_SWEEPS):
                self._unchanged_sweeps[subject] = sweeps + 1
                continue
            view = self.view()
            self._finished.discard(subject)
            if is_over and not (
                self.judge.next_deadline(view, subject) or self.judge.due(view, subject, now)
            ):
                self._finished.add(subject)
            # A state that is nested too deeply for pickle stays in memory.
            with suppress(RecursionError):
                self._spilled.store(subject, state)
                del self.cycles[subject]
