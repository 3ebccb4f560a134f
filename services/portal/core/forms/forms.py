"""The view model of a form: its fields with their labels, input, choices and errors."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import groupby
from typing import Final, NamedTuple

from services.portal.core.forms.form_parsing import (
    FormInput,
    files_awaiting_upload,
    row_has_input,
    row_keys,
    unused_codes,
)
lazy from services.portal.core.forms.field_specs import FieldSpec

SPARE_ROWS: Final = 3
"""The number of blank rows added to a table, so that the form works without JavaScript."""
MAX_RADIO_OPTIONS: Final = 7
"""The maximum number of choices shown as radio buttons; longer lists use a drop-down."""
MAX_LISTED_OPTIONS: Final = 30
"""The maximum number of a registry's units or clusters that a form lists; the user searches a longer list."""
MAX_UNDIVIDED_ROWS: Final = 15
"""The maximum number of criteria shown as one table; a longer score sheet is divided into collapsible sections."""
_FREE_TEXT_KINDS: Final = frozenset({"line", "text", "lines"})
"""The field kinds that accept free text."""


@dataclass(frozen=True, slots=True)
class Option:
    """A choice in a drop-down, radio group or checkbox list."""

    value: str
    name: str
    chosen: bool = False


class RowNote(NamedTuple):
    """The title of the section that a table row belongs to, and the guidance shown with its heading."""

    section: str = ""
    guidance: str = ""


class Section(NamedTuple):
    """Consecutive rows of a table under one title, given by their indexes."""

    title: str
    rows: tuple[int, ...]
    is_wrong: bool


@dataclass(frozen=True, slots=True)
class Field:
    """
    A form field; ``name`` is its HTML name and ``kind`` selects its widget.

    For a table, ``rows`` holds each row's heading and cells, and ``heads`` holds the column labels.
    """

    name: str
    kind: str
    label: str
    help: str = ""
    required: bool = True
    given: bool = False
    typed: tuple[str, ...] = ()
    named: tuple[str, ...] = ()
    """The names of files that still have to be attached to this field."""
    fault: str = ""
    options: tuple[Option, ...] = ()
    search_url: str = ""
    """The URL at which a picker finds further options; ``options`` then holds only the chosen ones."""
    parts: tuple[Field, ...] = ()
    heads: tuple[str, ...] = ()
    rows: tuple[tuple[str, tuple[Field, ...]], ...] = ()
    row_notes: Mapping[int, RowNote] = field(default_factory=dict)
    """The section and guidance of the rows that have any, by index."""
    first_added: int | None = None
    """The index of the first row that the user has just added."""
    is_internal: bool = False
    """Whether the value is an identifier or an event hash that means nothing to the user."""

    @property
    def sections(self) -> tuple[Section, ...]:
        """The rows of a table field, grouped into consecutive sections."""
        titled = groupby(
            range(len(self.rows)), lambda row: self.row_notes.get(row, RowNote()).section
        )
        sections = []
        for title, indexes in titled:
            rows = tuple(indexes)
            is_wrong = any(cell.has_error for row in rows for cell in self.rows[row][1])
            sections.append(Section(title, rows, is_wrong))
        return tuple(sections)

    @property
    def has_sections(self) -> bool:
        """Whether the table is long enough to be shown as collapsible sections."""
        return len(self.row_notes) > MAX_UNDIVIDED_ROWS and len(self.sections) > 1

    @property
    def text(self) -> str:
        """The field's input, joined into one string."""
        return "\n".join(self.typed)

    @property
    def can_add_rows(self) -> bool:
        """Whether the user can add rows to this table field; a table with one fixed row per item cannot grow."""
        return self.kind == "rows" and not (self.rows and self.rows[-1][0])

    @property
    def is_filled(self) -> bool:
        """Whether this field or a nested field has input."""
        return any(text.strip() for text in self.typed) or any(
            child.is_filled for child in self._nested_fields
        )

    @property
    def accepts_free_text(self) -> bool:
        """Whether this field or a nested field accepts free text."""
        return self.kind in _FREE_TEXT_KINDS or any(
            child.accepts_free_text for child in self._nested_fields
        )

    @property
    def has_error(self) -> bool:
        """Whether this field or a nested field has an error."""
        return bool(self.fault) or any(child.has_error for child in self._nested_fields)

    @property
    def _nested_fields(self) -> tuple[Field, ...]:
        return (*self.parts, *(child for _, cells in self.rows for child in cells))

    @property
    def id(self) -> str:
        """The field's HTML ``id``."""
        return f"o-{self.name.replace('/', '-')}"


@dataclass(frozen=True, slots=True)
class FormBuilder:
    """
    A builder of form fields from field specifications and user input.

    *names* returns the choices of a kind by code, *word* the label of a code, and *heading* a row's heading.
    *idle* lists the fields to hide because this year does not use them. *notes* holds extra help by field,
    and *more* names a table for which the user asked for more rows.
    """

    english: bool
    names: Callable[[str], Mapping[str, str]]
    word: Callable[[str, str], str]
    heading: Callable[[str, str], str]
    typed: FormInput
    faults: Mapping[str, str] = field(default_factory=dict)
    idle: frozenset[str] = frozenset()
    spare: int = SPARE_ROWS
    notes: Mapping[str, str] = field(default_factory=dict)
    more: str = ""
    own: Callable[[str], str] = str
    """A function that rewrites a Vietnamese label in the cluster's own terminology."""
    criterion_notes: Mapping[str, RowNote] = field(default_factory=dict)
    search_urls: Mapping[str, str] = field(default_factory=dict)
    """The URL that searches each kind of choice whose list can be long."""
    years: Callable[[], Mapping[str, str]] = dict
    """A function that returns the names of years by number, if they are not calendar years."""

    def build_fields(self, shapes: Sequence[FieldSpec], at: str = "") -> tuple[Field, ...]:
        """Build the form fields from their specifications (*shapes*), prefixing each name with the argument *at*."""
        # Nobody can type a commitment, but one that is already in the log is carried along.
        built = (
            self.build_field(entry, at + entry.name)
            for entry in shapes
            if entry.kind != "secret" or at + entry.name in self.typed
        )
        # Omit a keyed table that has no keys.
        return tuple(entry for entry in built if entry.kind != "keyed" or entry.rows)

    def build_field(self, shape: FieldSpec, at: str) -> Field:
        """Return one form field, populated with its input."""
        words = shape.words
        help_ = words.help_en if self.english else self.own(words.help_vi)
        built = Field(
            name=at,
            kind=self._widget_kind(shape),
            label=words.en if self.english else self.own(words.vi),
            help=" ".join(filter(None, (help_, self.notes.get(at)))),
            required=shape.required,
            given=words.given or bool(words.made) or shape.kind == "secret",
            typed=self.typed.get(at, ()),
            named=files_awaiting_upload(self.typed, at),
            fault=self.faults.get(at, ""),
            is_internal=shape.is_internal,
        )
        if shape.is_year and (years := self.years()):
            named = {text: text for text in built.typed if text} | dict(years)
            options = tuple(
                Option(code, name, code in built.typed) for code, name in sorted(named.items())
            )
            built = replace(built, kind="select", options=options)
        match shape.kind:
            case "yes":
                is_ticked = "yes" in built.typed if any(built.typed) else shape.ticked
                return replace(built, typed=("yes",) if is_ticked else ())
            case "choice" | "picks":
                return self._build_choice_field(built, shape)
            case "group" if _has_uniform_subgroups(shape):
                return self._group_as_table(built, shape)
            case "group":
                return replace(built, parts=self.build_fields(shape.parts, f"{at}/"))
            case "rows":
                return self._build_table_field(built, shape)
            case "keyed" if shape.item is not None:
                return self._build_keyed_table(built, shape, shape.item)
            case _:
                return built

    def _build_table_field(self, built: Field, shape: FieldSpec) -> Field:
        shown = [part for part in shape.parts if f"{shape.name}/{part.name}" not in self.idle]
        key_column = next((part for part in shown if part.words.given), None)
        places = row_keys(built.name, self.typed)
        if key_column is None or self._omits_some_criteria(built.name, key_column, places):
            places = self._row_indexes_with_blanks(built.name, shape, places)
        row_writer = self._row_builder(built.name, shape, places)
        # In a blank row, the user chooses the value that would otherwise be the heading.
        selectable = [replace(part, words=part.words._replace(given=False)) for part in shown]
        rows, row_notes = [], {}
        for index, place in enumerate(places):
            at = f"{built.name}/{place}"
            heading = ""
            if key_column is not None:
                code = " ".join(self.typed.get(f"{at}/{key_column.name}", ()))
                heading = self.heading(key_column.words.known, code) if code else ""
                if key_column.words.known == "criterion" and code in self.criterion_notes:
                    row_notes[index] = self.criterion_notes[code]
            cells = row_writer.build_fields(shown if heading else selectable, f"{at}/")
            rows.append((heading, _radios_to_dropdowns(cells)))
        heads = tuple(
            part.words.en if self.english else self.own(part.words.vi)
            for part in (shown if rows and rows[0][0] else selectable)
            if not (part.words.given or part.words.made or part.kind == "secret")
        )
        first_added = len(rows) - self.spare if self.more == built.name else None
        return replace(
            built, heads=heads, rows=tuple(rows), row_notes=row_notes, first_added=first_added
        )

    def _omits_some_criteria(self, at: str, key_column: FieldSpec, places: Sequence[str]) -> bool:
        """Return whether a form's table omits some of the scoring criteria, as the table of a cross-check may."""
        if at == "marks":
            # A score sheet omits only the criteria that do not apply to the unit.
            return False
        present = {
            " ".join(self.typed.get(f"{at}/{index}/{key_column.name}", ())) for index in places
        }
        return (
            key_column.words.known == "criterion" and not present >= self.names("criterion").keys()
        )

    def _group_as_table(self, built: Field, shape: FieldSpec) -> Field:
        """
        Convert a group of form fields to a table with one row per subgroup.

        All subgroups must have the same fields.
        """
        groups = self.build_fields(shape.parts, f"{built.name}/")
        heads = tuple(group.label for group in groups[0].parts)
        rows = tuple((group.label, _radios_to_dropdowns(group.parts)) for group in groups)
        return replace(built, kind="keyed", heads=heads, rows=rows)

    def _row_builder(self, at: str, shape: FieldSpec, places: list[str]) -> FormBuilder:
        """
        Return a form builder for a table's rows.

        The builder gives each filled row an identifier, so that other rows can refer to it.
        """
        name = next((row for row in shape.parts if row.words.made and row.words.known), None)
        if name is None:
            return self
        written = [
            f"{at}/{row}" for row in places if row_has_input(shape, f"{at}/{row}", self.typed)
        ]
        codes = {row: " ".join(self.typed.get(f"{row}/{name.name}", ())) for row in written}
        free = unused_codes(codes.values(), name.words.made)
        codes = {row: code or next(free) for row, code in codes.items()}
        lines = {
            code: " ".join(self.typed.get(f"{row}/name_vi", ())) for row, code in codes.items()
        }
        typed = {**self.typed, **{f"{row}/{name.name}": (code,) for row, code in codes.items()}}
        return replace(
            self,
            typed=typed,
            names=lambda kind: lines if kind == name.words.known else self.names(kind),
        )

    def _row_indexes_with_blanks(self, at: str, shape: FieldSpec, places: list[str]) -> list[str]:
        """
        Return the row indexes to show in a form's table: the filled rows, then some blank rows.

        A table inside another table gets blank rows only when the user asks for them.
        """
        if self.more != at:
            while places and not row_has_input(shape, f"{at}/{places[-1]}", self.typed):
                places.pop()
        is_inner = any(part.isdecimal() for part in at.split("/"))
        spare = self.spare if self.more == at or not is_inner else 0
        first = max((int(place) + 1 for place in places if place.isdecimal()), default=0)
        return [*places, *(str(first + number) for number in range(spare))]

    def _build_keyed_table(self, built: Field, shape: FieldSpec, item: FieldSpec) -> Field:
        names = dict(self.names(shape.words.known or "unit"))
        if shape.options:
            names = {code: self.word(shape.words.codes, code) for code in shape.options}
        keys = dict.fromkeys((*shape.options, *row_keys(built.name, self.typed)))
        parts = item.parts
        rows = tuple(
            (
                names.get(key, key),
                self.build_fields(parts, f"{built.name}/{key}/")
                if parts
                else (self.build_field(item, f"{built.name}/{key}"),),
            )
            for key in keys
        )
        heads = tuple(part.words.en if self.english else part.words.vi for part in parts)
        return replace(built, heads=heads, rows=rows)

    def _build_choice_field(self, built: Field, shape: FieldSpec) -> Field:
        kind = shape.words.known
        if kind in self.search_urls and len(names := self.names(kind)) > MAX_LISTED_OPTIONS:
            codes = filter(None, dict.fromkeys(built.typed))
            chosen = tuple(Option(code, names.get(code, code), chosen=True) for code in codes)
            return replace(built, options=chosen, search_url=self.search_urls[kind])
        return replace(built, options=self._build_options(shape, built.typed))

    def _build_options(self, shape: FieldSpec, typed: tuple[str, ...]) -> tuple[Option, ...]:
        words = shape.words
        if words.known:
            named = dict(self.names(words.known))
        else:
            named = {code: self.word(words.codes, code) for code in shape.options}
        # Keep a selected value even if it is no longer among the choices.
        named |= {code: code for code in typed if code and code not in named}
        # Browsers submit ticked boxes in page order, so the ticked ones keep the order of the input.
        ticked = iter(dict.fromkeys(code for code in typed if code in named))
        codes = (next(ticked) if code in typed else code for code in named)
        return tuple(Option(code, named[code], code in typed) for code in codes)

    def _widget_kind(self, shape: FieldSpec) -> str:
        if shape.kind != "choice":
            return shape.kind
        known = shape.words.known
        return "radio" if 0 < len(shape.options) <= MAX_RADIO_OPTIONS and not known else "select"


def _has_uniform_subgroups(group: FieldSpec) -> bool:
    """Return whether all subgroups of a group have the same fields."""
    members = {tuple(part.name for part in subgroup.parts) for subgroup in group.parts}
    return len(group.parts) > 1 and len(members) == 1 and members != {()}


def _radios_to_dropdowns(cells: Iterable[Field]) -> tuple[Field, ...]:
    """Return a row's cells with radio groups replaced by drop-downs, which are more compact."""
    return tuple(
        replace(child, kind="select") if child.kind == "radio" else child for child in cells
    )


def selected_options(fields: Iterable[Field]) -> Iterator[tuple[str, str]]:
    """Yield the code and name of every selected option in a form."""
    for child in fields:
        yield from ((option.value, option.name) for option in child.options if option.chosen)
        yield from selected_options(child.parts)
        for _, cells in child.rows:
            yield from selected_options(cells)


def iter_field_labels(fields: Iterable[Field]) -> Iterator[tuple[str, str]]:
    """Yield the name and label of every field; a table cell's label includes its row."""
    for child in fields:
        yield child.name, child.label
        yield from iter_field_labels(child.parts)
        for number, (heading, cells) in enumerate(child.rows, 1):
            for name, label in iter_field_labels(cells):
                yield name, f"{heading or number}, {label}"
