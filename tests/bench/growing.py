"""Measurements taken at several sizes of one log, and their growth rates."""

import sys
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Final, NamedTuple

lazy from tests.bench.figures import Report

MILLION: Final = 1_000_000


class Taken(NamedTuple):
    """One measurement at one log size, with its optional upper bound."""

    name: str
    unit: str
    value: float
    most: float | None = None


@dataclass(slots=True)
class Growth:
    """The measurements of a log by size, smallest first; *of* labels the series."""

    of: str
    taken: dict[int, dict[str, Taken]] = field(default_factory=dict)

    def take(self, size: int, figures: Iterable[Taken]) -> None:
        """Record the measurements for a new log size and print them now, in case a long run is interrupted."""
        self.taken[size] = {figure.name: figure for figure in figures}
        print(f"· {self.of}, {size:,} entries", file=sys.stderr)
        for figure in self.taken[size].values():
            slope = self._slope(figure.name)
            growth = "" if slope is None else f"{slope:+14,.2f} a million entries"
            print(
                f"  {figure.name:<44}{figure.value:14,.2f} {figure.unit:<9}{growth}",
                file=sys.stderr,
            )
        sys.stderr.flush()

    def add_to(self, report: Report) -> None:
        """Add the measurements at the largest size to *report*, each with its growth per million entries."""
        size, last = max(self.taken.items())
        report.add(f"{self.of}: entries", "", [size])
        for figure in last.values():
            report.add(figure.name, figure.unit, [figure.value], at_most=figure.most)
            if (slope := self._slope(figure.name)) is not None:
                report.add("… more for each million entries", figure.unit, [slope])

    def _slope(self, name: str) -> float | None:
        """
        Return a measurement's growth per million entries between the first and last sizes, or ``None`` if there is one size.
        """
        (first, then), (last, now) = min(self.taken.items()), max(self.taken.items())
        if first == last or name not in then:
            return None
        return (now[name].value - then[name].value) / (last - first) * MILLION
