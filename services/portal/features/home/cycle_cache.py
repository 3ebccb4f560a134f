"""A cache for what the authority's overview must know about every cycle, although it shows only a page of them."""

from collections.abc import Callable, Iterable, Mapping, Sequence

from services.reporting.read_models.log.entries import snapshot_day
from services.reporting.read_models.log.timeline import subjects_after_position
from thidua.contracts.subject import parse_subject
lazy from services.reporting.engine.snapshot import ReadSnapshot


class CycleCache[T]:
    """
    One value for each cycle.

    A new log entry about a cluster invalidates all years of that cluster. A change to a registry, or the first
    entry of a day, invalidates the whole cache.
    """

    def __init__(self) -> None:
        self._latest: tuple[object, int, Mapping[str, T]] = (None, 0, {})

    def get(
        self,
        read: ReadSnapshot,
        cycles: Sequence[str],
        compute: Callable[[Sequence[str]], Iterable[T]],
        *,
        depends_on: object,
    ) -> dict[str, T]:
        """
        Return the values of *cycles*, calling *compute* with those that are missing.

        The argument *depends_on* holds every input of *compute* that does not come from the snapshot.
        """
        key = (read.generation, read.is_earlier, snapshot_day(read), depends_on)
        values = self._current_values(read, key)
        if missing := [cycle for cycle in cycles if cycle not in values]:
            values.update(zip(missing, compute(missing), strict=True))
        # Requests run in threads, so the three parts are replaced together.
        self._latest = key, read.position, values
        return {cycle: values[cycle] for cycle in cycles}

    def _current_values(self, read: ReadSnapshot, key: object) -> dict[str, T]:
        cached_key, position, values = self._latest
        if key != cached_key or position > read.position:
            return {}
        changed = [parse_subject(one) for one in subjects_after_position(read, position)]
        if not all(subject.is_cycle for subject in changed):
            return {}
        prefixes = tuple(f"{subject.cluster_path}/" for subject in changed)
        return {cycle: value for cycle, value in values.items() if not cycle.startswith(prefixes)}
