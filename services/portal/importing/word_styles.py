"""The formatting that a Word document's styles give to a run or a paragraph (ECMA-376 part 1, 17.7)."""

from typing import Final
lazy from xml.etree.ElementTree import Element

_OFF: Final = frozenset({"0", "false", "off"})
_TOGGLES: Final = ("vanish", "strike")
"""The properties that one style switches on and another, of a different type, off again (17.7.3)."""
Format = dict[str, dict[str, str]]
"""The attributes of each property of a run."""


def attribute_value(element: Element | None, path: str) -> str | None:
    """Return the ``val`` of the element at *path*, or ``None`` if there is no such element."""
    found = None if element is None else element.find(path)
    return None if found is None else found.get("val", "")


def is_on(properties: Format, name: str) -> bool:
    """Return whether a property such as ``strike`` is set."""
    return name in properties and properties[name].get("val") not in _OFF


class Styles:
    """The styles of a document, each with what it inherits."""

    def __init__(self, root: Element) -> None:
        self._styles = {style.get("styleId"): style for style in root.findall("style")}
        self._defaults = _format(root.find("docDefaults/rPrDefault"))
        self._usual = {
            style.get("type"): name
            for name, style in self._styles.items()
            if style.get("default", "0") not in _OFF
        }
        self._inherited: dict[tuple[str | None, ...], Format] = {}
        self._table_styles: dict[Element | None, str | None] = {}

    def lineage(self, kind: str, name: str | None) -> list[Element]:
        """Return a style and those that it is based on, nearest first. An unknown name stands for the default of its *kind*."""
        found: dict[Element, None] = {}
        style = self._styles.get(
            name if name and name in self._styles else self._usual.get(kind, "")
        )
        while style is not None and style not in found:
            found[style] = None
            style = self._styles.get(attribute_value(style, "basedOn") or "")
        return list(found)

    def format_of(self, run: Element, paragraph: Element, table: Element | None) -> Format:
        """Return a run's properties: its own override those of its character, paragraph and table styles (17.7.2)."""
        if table not in self._table_styles:
            # In a table without a style, this search passes every row.
            self._table_styles[table] = attribute_value(table, "tblPr/tblStyle")
        names = (
            self._table_styles[table],
            attribute_value(paragraph, "pPr/pStyle"),
            attribute_value(run, "rPr/rStyle"),
        )
        if names not in self._inherited:
            self._inherited[names] = self._combine(names)
        return _merged(self._inherited[names], _format(run))

    def _combine(self, names: tuple[str | None, ...]) -> Format:
        layers = [
            _merged(*map(_format, reversed(self.lineage(kind, name))))
            for kind, name in zip(("table", "paragraph", "character"), names, strict=True)
        ]
        combined = _merged(self._defaults, *layers)
        for name in _TOGGLES:
            is_set = is_on(self._defaults, name) or sum(is_on(one, name) for one in layers) % 2
            combined[name] = {"val": "1" if is_set else "0"}
        return combined


def _format(owner: Element | None) -> Format:
    # A run in an equation has two sets of properties, which differ only in their namespace.
    groups = () if owner is None else owner.findall("rPr")
    return {item.tag: item.attrib for group in groups for item in group}


def _merged(*layers: Format) -> Format:
    merged: Format = {}
    for layer in layers:
        for name, attributes in layer.items():
            merged[name] = merged.get(name, {}) | attributes if name == "rFonts" else attributes
    return merged
