"""The cells that a picture covers, whichever kind of anchor holds it."""

from bisect import bisect_left, bisect_right
from collections.abc import Mapping
from itertools import accumulate
from typing import Final
from xml.etree.ElementTree import Element

from thidua.audit.office_package import EMU_PER_POINT, number_of

_CELLS: Final = range(2**20)
_POINTS_PER_CHARACTER: Final = 5.25
_ROUNDING_POINTS: Final = 4
"""Programs round each row to pixels, so a picture at a cell's edge can seem to begin just before it."""


class Axis:
    """A sheet's rows or columns, counted from 0. *sizes* has those whose size in points is not the *default*."""

    def __init__(
        self, name: str, coordinate: str, sizes: Mapping[float, float], default: float
    ) -> None:
        self._name = name
        self._coordinate = coordinate
        self._default = default
        self._sized = sorted(sizes)
        self._excess = [0, *accumulate(sizes[at] - default for at in self._sized)]

    def span(self, anchor: Element) -> tuple[int, int]:
        """Return the first and the last cell under an anchor."""
        start = self._corner(anchor, "from")
        if anchor.tag == "absoluteAnchor":
            start = _points(anchor, "pos", self._coordinate)
        end = self._corner(anchor, "to")
        if anchor.tag != "twoCellAnchor":
            end = start + _points(anchor, "ext", f"c{self._coordinate}")
        return self._cell_at(start + _ROUNDING_POINTS), self._cell_at(end)

    def _corner(self, anchor: Element, corner: str) -> float:
        cell = number_of(anchor.findtext(f"{corner}/{self._name}"), len(_CELLS))
        offset = number_of(anchor.findtext(f"{corner}/{self._name}Off"), 0)
        return self._edge(cell) + offset / EMU_PER_POINT

    def _edge(self, cell: float) -> float:
        return cell * self._default + self._excess[bisect_left(self._sized, cell)]

    def _cell_at(self, points: float) -> int:
        return bisect_right(_CELLS, points, key=self._edge) - 1


def read_axes(sheet: Element, max_columns: int) -> tuple[Axis, Axis]:
    """Return a sheet's rows and its columns."""
    defaults = next(sheet.iter("sheetFormatPr"), Element("absent"))
    height = number_of(defaults.get("defaultRowHeight"), 15)
    width = number_of(defaults.get("defaultColWidth"), 9)
    heights = {
        number_of(row.get("r"), 0) - 1: number_of(row.get("ht"), height)
        for row in sheet.iter("row")
    }
    widths: dict[float, float] = {}
    for column in sheet.iter("col"):
        first = max(int(number_of(column.get("min"), 1)), 1)
        last = min(int(number_of(column.get("max"), 0)), max_columns)
        points = number_of(column.get("width"), width) * _POINTS_PER_CHARACTER
        widths.update(dict.fromkeys(range(first - 1, last), points))
    return Axis("row", "y", heights, height), Axis(
        "col", "x", widths, width * _POINTS_PER_CHARACTER
    )


def _points(anchor: Element, tag: str, attribute: str) -> float:
    element = next(anchor.iterfind(tag), Element("absent"))
    return number_of(element.get(attribute), float("inf")) / EMU_PER_POINT
