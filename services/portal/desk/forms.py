"""A form as its page shows it: fields with their words, what was typed, the names to choose from, and the faults at each."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING, Final

from services.portal.desk.typed import files_to_choose, free_names, is_written

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

    from services.portal.desk.shapes import Shape
    from services.portal.desk.typed import Typed

SPARE_ROWS: Final = 3
"""Empty lines under what was written in a table, so that it works without any script."""
SHORT_LIST: Final = 7
"""Up to so many names are shown at once; more are chosen from a list."""
_WORDS: Final = frozenset({"line", "text", "lines"})
"""Kinds in which people write words of their own."""


@dataclass(frozen=True, slots=True)
class Option:
    """One thing to choose."""

    value: str
    name: str
    chosen: bool = False


@dataclass(frozen=True, slots=True)
class Field:
    """
    One field. ``name`` is what the browser sends it under, ``kind`` how it is shown.

    ``rows`` are the lines of a table, each with its heading and its fields under the labels of ``heads``.
    """

    name: str
    kind: str
    label: str
    help: str = ""
    required: bool = True
    given: bool = False
    typed: tuple[str, ...] = ()
    named: tuple[str, ...] = ()
    """Files that are still to be chosen here."""
    fault: str = ""
    options: tuple[Option, ...] = ()
    parts: tuple[Field, ...] = ()
    heads: tuple[str, ...] = ()
    rows: tuple[tuple[str, tuple[Field, ...]], ...] = ()

    @property
    def text(self) -> str:
        """What was typed, as one text."""
        return "\n".join(self.typed)

    @property
    def grows(self) -> bool:
        """Whether lines can be added: not where each thing has its line already."""
        return self.kind == "rows" and not (self.rows and self.rows[-1][0])

    @property
    def is_filled(self) -> bool:
        """Whether something is written in it or in a part of it."""
        return any(text.strip() for text in self.typed) or any(one.is_filled for one in self._inner)

    @property
    def writes(self) -> bool:
        """Whether somebody can write words of their own in it or in a part of it."""
        return self.kind in _WORDS or any(one.writes for one in self._inner)

    @property
    def is_wrong(self) -> bool:
        """Whether something is to be mended in it or in a part of it."""
        return bool(self.fault) or any(one.is_wrong for one in self._inner)

    @property
    def _inner(self) -> tuple[Field, ...]:
        return (*self.parts, *(one for _, cells in self.rows for one in cells))

    @property
    def id(self) -> str:
        """The field's name as an address inside the page."""
        return f"o-{self.name.replace('/', '-')}"


@dataclass(frozen=True, slots=True)
class FormWriter:
    """
    Puts shapes and what was typed into fields.

    *names* gives the things of a kind by code, *word* what a code of a kind is called, *heading* a thing's name where
    it heads a line; members in *idle* are not asked for this year. *notes* say at a field what is known of this one;
    *more* is the table that is to have more lines.
    """

    english: bool
    names: Callable[[str], Mapping[str, str]]
    word: Callable[[str, str], str]
    heading: Callable[[str, str], str]
    typed: Typed
    faults: Mapping[str, str] = field(default_factory=dict)
    idle: frozenset[str] = frozenset()
    spare: int = SPARE_ROWS
    notes: Mapping[str, str] = field(default_factory=dict)
    more: str = ""
    own: Callable[[str], str] = str
    """Our Vietnamese words in the terms of the cluster."""

    def fields(self, shapes: Sequence[Shape], at: str = "") -> tuple[Field, ...]:
        """The fields of the members under a place of the event."""
        made = (self.field(one, at + one.name) for one in shapes if one.kind != "secret")
        # Without a single key there is nothing to ask for.
        return tuple(one for one in made if one.kind != "keyed" or one.rows)

    def field(self, shape: Shape, at: str) -> Field:
        """One field with what was typed in it."""
        words = shape.words
        help_ = words.help_en if self.english else self.own(words.help_vi)
        made = Field(
            name=at,
            kind=self._shown_as(shape),
            label=words.en if self.english else self.own(words.vi),
            help=" ".join(filter(None, (help_, self.notes.get(at)))),
            required=shape.required,
            given=words.given or bool(words.made),
            typed=self.typed.get(at, ()),
            named=files_to_choose(self.typed, at),
            fault=self.faults.get(at, ""),
        )
        match shape.kind:
            case "choice" | "picks":
                return replace(made, options=self._options(shape, made.typed))
            case "group" if _is_table(shape):
                return self._lines(made, shape)
            case "group":
                return replace(made, parts=self.fields(shape.parts, f"{at}/"))
            case "rows":
                return self._table(made, shape)
            case "keyed" if shape.item is not None:
                return self._keyed(made, shape, shape.item)
            case _:
                return made

    def _table(self, made: Field, shape: Shape) -> Field:
        shown = [
            one
            for one in shape.parts
            if one.kind != "secret" and f"{shape.name}/{one.name}" not in self.idle
        ]
        given = next((one for one in shown if one.words.given), None)
        places = _places(made.name, self.typed)
        if given is None or self._lacks_criteria(made.name, given, places):
            places = self._with_spare(made.name, shape, places)
        inside = self._knowing_lines(made.name, shape, places)
        # A line that nobody has begun asks what it is about.
        chosen_here = [replace(one, words=one.words._replace(given=False)) for one in shown]
        rows = []
        for place in places:
            at = f"{made.name}/{place}"
            heading = ""
            if given is not None:
                code = " ".join(self.typed.get(f"{at}/{given.name}", ()))
                heading = self.heading(given.words.known, code) if code else ""
            cells = inside.fields(shown if heading else chosen_here, f"{at}/")
            rows.append((heading, _in_line(cells)))
        heads = tuple(
            one.words.en if self.english else self.own(one.words.vi)
            for one in (shown if rows and rows[0][0] else chosen_here)
            if not (one.words.given or one.words.made)
        )
        return replace(made, heads=heads, rows=tuple(rows))

    def _lacks_criteria(self, at: str, given: Shape, places: Sequence[str]) -> bool:
        """Whether a table of criteria has a line for some of them only, as that of a cross-check."""
        there = {" ".join(self.typed.get(f"{at}/{one}/{given.name}", ())) for one in places}
        return given.words.known == "criterion" and not there >= self.names("criterion").keys()

    def _lines(self, made: Field, shape: Shape) -> Field:
        """A group of things of one kind, each a line."""
        groups = self.fields(shape.parts, f"{made.name}/")
        heads = tuple(one.label for one in groups[0].parts)
        rows = tuple((one.label, _in_line(one.parts)) for one in groups)
        return replace(made, kind="keyed", heads=heads, rows=rows)

    def _knowing_lines(self, at: str, shape: Shape, places: list[str]) -> FormWriter:
        """The writer of a table's lines: each that was written has a name, and can be chosen in the others."""
        name = next((one for one in shape.parts if one.words.made and one.words.known), None)
        if name is None:
            return self
        written = [f"{at}/{one}" for one in places if is_written(shape, f"{at}/{one}", self.typed)]
        codes = {one: " ".join(self.typed.get(f"{one}/{name.name}", ())) for one in written}
        free = free_names(codes.values(), name.words.made)
        codes = {one: code or next(free) for one, code in codes.items()}
        lines = {
            code: " ".join(self.typed.get(f"{one}/name_vi", ())) for one, code in codes.items()
        }
        typed = {**self.typed, **{f"{one}/{name.name}": (code,) for one, code in codes.items()}}
        return replace(
            self,
            typed=typed,
            names=lambda kind: lines if kind == name.words.known else self.names(kind),
        )

    def _with_spare(self, at: str, shape: Shape, places: list[str]) -> list[str]:
        """The lines of a table that were written, and some to write in; one inside a line has those when they are asked for."""
        if self.more != at:
            while places and not is_written(shape, f"{at}/{places[-1]}", self.typed):
                places.pop()
        is_inner = any(part.isdecimal() for part in at.split("/"))
        spare = self.spare if self.more == at or not is_inner else 0
        first = max((int(place) + 1 for place in places if place.isdecimal()), default=0)
        return [*places, *(str(first + number) for number in range(spare))]

    def _keyed(self, made: Field, shape: Shape, item: Shape) -> Field:
        names = dict(self.names(shape.words.known or "unit"))
        if shape.options:
            names = {code: self.word(shape.words.codes, code) for code in shape.options}
        keys = dict.fromkeys((*shape.options, *_places(made.name, self.typed)))
        parts = item.parts
        rows = tuple(
            (
                names.get(key, key),
                self.fields(parts, f"{made.name}/{key}/")
                if parts
                else (self.field(item, f"{made.name}/{key}"),),
            )
            for key in keys
        )
        heads = tuple(one.words.en if self.english else one.words.vi for one in parts)
        return replace(made, heads=heads, rows=rows)

    def _options(self, shape: Shape, typed: tuple[str, ...]) -> tuple[Option, ...]:
        words = shape.words
        if words.known:
            named = dict(self.names(words.known))
        else:
            named = {code: self.word(words.codes, code) for code in shape.options}
        # What was chosen stays chosen, though it is offered no more.
        named |= {code: code for code in typed if code and code not in named}
        return tuple(Option(code, name, code in typed) for code, name in named.items())

    def _shown_as(self, shape: Shape) -> str:
        if shape.kind != "choice":
            return shape.kind
        known = shape.words.known
        return "radio" if 0 < len(shape.options) <= SHORT_LIST and not known else "select"


def _is_table(group: Shape) -> bool:
    """Whether the members of a group are asked for alike."""
    members = {tuple(part.name for part in one.parts) for one in group.parts}
    return len(group.parts) > 1 and len(members) == 1 and members != {()}


def _in_line(cells: Iterable[Field]) -> tuple[Field, ...]:
    """The fields of one line of a table, where a list takes the least room."""
    return tuple(replace(one, kind="select") if one.kind == "radio" else one for one in cells)


def _places(at: str, typed: Typed) -> list[str]:
    names = (name[len(at) + 1 :] for name in typed if name.startswith(f"{at}/"))
    return list(dict.fromkeys(name.partition("/")[0] for name in names))


def chosen(fields: Iterable[Field]) -> Iterator[tuple[str, str]]:
    """Every code that was chosen in a form, with its name."""
    for one in fields:
        yield from ((option.value, option.name) for option in one.options if option.chosen)
        yield from chosen(one.parts)
        for _, cells in one.rows:
            yield from chosen(cells)


def labels(fields: Iterable[Field]) -> Iterator[tuple[str, str]]:
    """Every field of a form with its label; one in a table also says in which line it is."""
    for one in fields:
        yield one.name, one.label
        yield from labels(one.parts)
        for number, (heading, cells) in enumerate(one.rows, 1):
            for name, label in labels(cells):
                yield name, f"{heading or number}, {label}"
