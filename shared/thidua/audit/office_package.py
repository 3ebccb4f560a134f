"""The parts of a Word or Excel file, found as an office program finds them, and the lines that they show."""

import posixpath
import re
import unicodedata
from collections.abc import Iterable, Mapping
from typing import Final, Literal, NamedTuple
from xml.etree.ElementTree import Element, TreeBuilder
from xml.parsers import expat

from thidua.excel.scanning import parse_xml

Place = Literal["body", "row", "header", "footer", "hidden", "deleted", "box", "note", "object"]
MIN_POINTS: Final = 6
"""The size below which text, or a row, counts as hidden."""
EMU_PER_POINT: Final = 12_700
"""Pictures are measured in English Metric Units."""


class Line(NamedTuple):
    """A paragraph or a table's row: the paragraphs of each of its cells, and where in the file it stands."""

    place: Place
    cells: tuple[tuple[str, ...], ...]

    @property
    def text(self) -> str:
        return " | ".join(" / ".join(cell) for cell in self.cells)


def make_lines(place: Place, cells: Iterable[str]) -> list[Line]:
    """Return the line with these *cells*, whose paragraphs end at line feeds, or none if all are empty."""
    split = [_paragraphs(cell) for cell in cells]
    while split and not split[-1]:
        split.pop()
    if not split:
        return []
    return [Line(place, tuple(split))]


def _paragraphs(text: str) -> tuple[str, ...]:
    lines = unicodedata.normalize("NFC", text).split("\n")
    return tuple(" ".join(line.split()) for line in lines if line.strip())


def is_on(value: str | None) -> bool:
    """Return whether an attribute is present, and not one of the formats' words for false."""
    return value not in {None, "0", "false", "off", "none"}


def number_of(text: str | None, default: float) -> float:
    """Return the number in an attribute, or *default* if it is absent. One that is no plain number counts as 0."""
    if text is None:
        return default
    if re.fullmatch(r"-?[0-9]{1,12}(?:\.[0-9]+)?", text):
        return float(text)
    return 0


class Package:
    """An unpacked file. Its elements and attributes are named without their namespaces."""

    def __init__(self, parts: Mapping[str, bytes]) -> None:
        self._parts = parts
        self._trees: dict[str, Element] = {}

    def tree(self, path: str) -> Element:
        """Return a part's root, or an empty element if the part is absent. Raise ``WorkbookError`` for unsafe XML."""
        if path not in self._parts:
            return Element("absent")
        if path not in self._trees:
            self._trees[path] = _parse(self._parts[path])
        return self._trees[path]

    def related(self, path: str, kind: str) -> dict[str, str]:
        """Return the paths of the parts of one *kind* to which a part refers, by the reference's ID."""
        folder, name = posixpath.split(path)
        found = {}
        for link in self.tree(posixpath.join(folder, "_rels", f"{name}.rels")):
            if link.get("Type", "").endswith(f"/{kind}"):
                target = posixpath.join(folder, link.get("Target", ""))
                found[link.get("Id", "")] = posixpath.normpath(target).lstrip("/")
        return found

    def first_related(self, path: str, kind: str) -> str:
        return next(iter(self.related(path, kind).values()), "")


def _parse(part: bytes) -> Element:
    builder = TreeBuilder()

    def start(tag: str, attributes: dict[str, str]) -> None:
        builder.start(_local(tag), {_local(name): value for name, value in attributes.items()})

    parser = expat.ParserCreate()
    parser.buffer_text = True
    parser.StartElementHandler = start
    parser.EndElementHandler = lambda tag: builder.end(_local(tag))
    parser.CharacterDataHandler = builder.data
    parse_xml(part, parser)
    return builder.close()


def _local(name: str) -> str:
    return name.rpartition(":")[2]
