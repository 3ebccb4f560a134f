"""The reader of an imported list of units and their clusters. It generates codes and short names where the list has none."""

from __future__ import annotations

import re
from itertools import count
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.core.tables.cells import CellError, Problem
from services.portal.core.tables.numbering import split_number
from services.portal.core.tables.tables import NUMBER, ColumnSpec
from thidua.excel._layout import normalise_words
from thidua.excel.wording import comparable, comparable_unit
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Collection, Container, Iterable, Iterator

    from services.portal.core.tables.cells import Cell
    from services.portal.core.tables.tables import Row, Table
    from thidua.deciding.registry import Registry

NAME: Final = ColumnSpec(
    "name",
    Word("Tên đơn vị", "Unit"),
    "ten don vi, don vi, ten co quan don vi, co quan don vi, don vi thanh vien, thanh vien, ten co quan, co quan, "
    "ten truong, truong, ten tap the, tap the, ten, unit, name",
    required=True,
    unlike="ma, viet tat, so luong, loai, truong don vi",
)
CODE: Final = ColumnSpec(
    "code",
    Word("Mã đơn vị", "Unit code"),
    "ma don vi, ma dinh danh, ma co quan, ma so, ma, code",
    unlike="cum, khoi, thue",
)
SHORT: Final = ColumnSpec(
    "short", Word("Tên viết tắt", "Short name"), "ten viet tat, viet tat, ten ngan, short name"
)
KIND: Final = ColumnSpec("kind", Word("Loại đơn vị", "Kind"), "loai don vi, loai hinh, loai, kind")
CLUSTER: Final = ColumnSpec(
    "cluster",
    Word("Cụm, khối", "Cluster"),
    "ten cum, cum thi dua, cum khoi thi dua, khoi thi dua, cum khoi, ten khoi, thuoc cum, cum, khoi, cluster",
    unlike="cum truong, cum pho, khoi truong, khoi pho, chuc vu, vai tro, thanh vien",
)
FIELDS: Final = (NUMBER, NAME, CODE, SHORT, KIND, CLUSTER)

_MAX_CODE: Final = 16
_CODE: Final = re.compile(r"[A-Z0-9][A-Z0-9-]{1,15}")
_CLUSTER_NAME: Final = re.compile(r"(?:cụm|khối)\s+(?!trưởng|phó)\S.*", re.IGNORECASE)
_CLUSTER_SUFFIX: Final = re.compile(
    r"\s*(?:[(:,]\s*(?:gồm|có)?\s*\d+\s+[^\d)]+\)?|,?\s+gồm\b.*|\s+năm\s+(?:học\s+)?\d{4}.*)?:?$",
    re.IGNORECASE,
)
_OFFICE: Final = re.compile(
    r"\s*[(:,–-]\s*(?:đơn vị\s+)?(?:(?:cụm|khối) (?:trưởng|phó)|(?:trưởng|phó) (?:cụm|khối)|thành viên)\)?\.?$",
    re.IGNORECASE,
)
_ABBREVIATIONS: Final = {
    "(?:ủy|uỷ) ban nhân dân": "UBND",
    "văn (?:hóa|hoá),? thể thao và du lịch": "VHTTDL",
    "văn (?:hóa|hoá)(?: và| -) thể thao": "VHTT",
    "giáo dục và đào tạo": "GDĐT",
    "trung học phổ thông": "THPT",
    "trung học cơ sở": "THCS",
    "trách nhiệm hữu hạn": "TNHH",
    "(?<=[A-ZĐ]{2} )(?:tỉnh|thành phố) (?=\\w+ \\w)": "",
}


class ListedUnit(NamedTuple):
    """A unit in an imported list. ``cluster`` is its cluster's code, or empty; ``is_new`` is false if it is already registered."""

    code: str
    name: str
    short: str
    kind: str
    cluster: str
    is_new: bool
    cell: Cell


class ParsedUnits(NamedTuple):
    """The units read from an imported list, in order, and the names of their clusters by code."""

    units: list[ListedUnit]
    clusters: dict[str, str]
    problems: list[Problem]


class UnitDirectory:
    """A lookup of an authority's registered units by name, whether the name is written in full or abbreviated."""

    def __init__(self, registry: Registry) -> None:
        self._registry = registry
        self._codes: dict[str, dict[str, None]] = {}
        for unit in registry.units.values():
            for name in unit.names:
                for text in (name.name_vi, name.short_vi):
                    self._codes.setdefault(name_key(text), {})[unit.code] = None

    def find_codes_by_name(self, name: str) -> list[str]:
        """Return the codes of the units with this name. Units that no longer exist are returned only if no existing unit matches."""
        codes = list(self._codes.get(name_key(name), ()))
        return [code for code in codes if self._registry.units[code].ended is None] or codes


def name_key(name: str) -> str:
    """Return a key that is equal for the full and the abbreviated spelling of a unit's name."""
    return comparable_unit(short_name(name))


def short_name(name: str) -> str:
    """Abbreviate the usual long phrases in a unit's name."""
    for phrase, abbreviation in _ABBREVIATIONS.items():
        name = re.sub(phrase, abbreviation, name, flags=re.IGNORECASE if abbreviation else 0)
    return name


def derive_code(name: str, taken: Container[str]) -> str:
    """
    Return an unused unit code built from the words of a name.

    Leading words are shortened to initials until the code is short enough.
    """
    words = normalise_words(name).upper().split() or ["DV"]
    stem = ""
    for shortened in range(len(words) + 1):
        initials = "".join(word if word.isdecimal() else word[0] for word in words[:shortened])
        stem = "-".join(filter(None, (initials, *words[shortened:])))
        if len(stem) <= _MAX_CODE:
            break
    suffixes = ("" if number == 1 else f"-{number}" for number in count(1))
    candidates = (stem[: _MAX_CODE - len(suffix)] + suffix for suffix in suffixes)
    return next(code for code in candidates if code not in taken and _CODE.fullmatch(code))


def parse_unit_code(cell: Cell) -> str:
    """
    Return the unit code in a cell, converted to the characters that codes allow, or an empty string for a blank cell.

    Raise ``CellError`` if the text cannot be converted.
    """
    code = normalise_words(cell.parse_name()).upper().replace(" ", "-")
    if cell.text and not _CODE.fullmatch(code := code.zfill(2)):
        raise CellError(
            cell.error(
                f"Mã có nhiều nhất {_MAX_CODE} chữ cái và chữ số. Hãy rút ngắn, hoặc không dùng cột mã.",
                f"A code has at most {_MAX_CODE} letters and digits. Shorten it, or do not use the code column.",
            )
        )
    return code


def read_units(
    tables: Iterable[Table], registry: Registry, taken: Collection[str], default_cluster: str = ""
) -> ParsedUnits:
    """
    Read a list of units and recognise those that *registry* already has, by code or else by name.

    New codes avoid *taken*, the codes of all units and authorities in the log. A unit's cluster comes from
    its column, a section row, *default_cluster* or the title above the table, in that order.
    """
    reader = _UnitListReader(registry, taken)
    lines = [
        line
        for table in tables
        for line in _iter_unit_rows(table, default_cluster, reader.problems)
    ]
    # Codes that the list gives must not be derived for an earlier row.
    reader.reserved |= {
        normalise_words(row.cell(CODE.key).text).upper().replace(" ", "-") for row, _, _ in lines
    }
    for row, cell, cluster in lines:
        try:
            reader.add(row, cell, cluster)
        except CellError as error:
            reader.problems.append(error.problem)
    if not lines:
        reader.problems.append(Problem("Không thấy đơn vị nào.", "No unit was found."))
    return ParsedUnits(reader.units, reader.clusters, reader.problems)


def _cluster_name(text: str) -> str:
    """Return a cluster's name without its numbering, year or count of members."""
    name = _CLUSTER_SUFFIX.sub("", split_number(text.replace("\n", " ")).text, count=1)
    return f"Cụm {name}" if re.fullmatch(r"\d+|[IVX]+", name) else name


def _iter_unit_rows(
    table: Table, default: str, problems: list[Problem]
) -> Iterator[tuple[Row, Cell, Cell]]:
    """Yield each unit's row, its name and the name of its cluster."""
    titles = (_CLUSTER_NAME.search(text.replace("\n", " ")) for text in table.titles)
    # "The clusters of the province" is the title of a list of several.
    titled = (
        match[0]
        for match in titles
        if match and "các" not in match.string.lower().replace("các đơn vị", "")
    )
    cluster = default or _cluster_name(next(titled, ""))
    for row in table.rows(problems):
        cell, number = row.cell(NAME.key), row.cell(NUMBER.key).single_line_text
        if row.is_total:
            continue
        if own := row.cell(CLUSTER.key).text:
            cluster = _cluster_name(own)
        parts, text = split_number(
            cell.single_line_text or row.non_empty_cells[0].single_line_text, number
        )
        is_roman = len(parts) == 1 and set(parts[0]) <= set("IVX")
        if not own and (is_roman or (_CLUSTER_NAME.match(text) and not number.isdecimal())):
            cluster = _cluster_name(text)
        elif cell.text:
            for name in _split_unit_names(cell.text, is_list=bool(own)):
                yield row, cell._replace(text=name), row.cell(CLUSTER.key)._replace(text=cluster)
        elif row.cell(CODE.key).text:
            problems.append(cell.error("Thiếu tên đơn vị.", "The unit has no name."))
        elif not own and len(row.non_empty_cells) > bool(number):
            problems.append(row.skipped_row_warning())


def _split_unit_names(text: str, *, is_list: bool) -> list[str]:
    """Return the unit names in a cell. A cell next to a cluster's name may list all members of that cluster."""
    lines = text.split("\n")
    is_numbered = all(split_number(line).parts for line in lines)
    if not (is_numbered or (is_list and len(lines) > 2)):  # noqa: PLR2004 - two lines are one wrapped name
        lines = [" ".join(lines)]
    names = (name for line in lines for name in (line.split(";") if is_list else [line]))
    return [
        cleaned
        for name in names
        if (cleaned := _OFFICE.sub("", split_number(name.strip()).text).rstrip(" .;,"))
    ]


class _UnitListReader:
    """The state of parsing a list of units: the units and clusters read so far, and the codes already in use."""

    def __init__(self, registry: Registry, taken: Collection[str]) -> None:
        self.units: list[ListedUnit] = []
        self.clusters: dict[str, str] = {}
        self.problems: list[Problem] = []
        self.reserved = {*taken, *registry.clusters}
        self._registry, self._taken = registry, taken
        self._directory = UnitDirectory(registry)
        self._cluster_codes = {comparable(name): code for code, name in registry.clusters.items()}
        self._listed: dict[str, list[ListedUnit]] = {}

    def add(self, row: Row, cell: Cell, cluster_cell: Cell) -> None:
        name, given = cell.parse_name(), parse_unit_code(row.cell(CODE.key))
        short = row.cell(SHORT.key).parse_name() or short_name(name)
        cluster = self._cluster_code(cluster_cell.parse_name())
        earlier = self._listed.setdefault(given or name_key(name), [])
        if earlier and given and name_key(earlier[0].name) != name_key(name):
            raise CellError(_duplicate_unit_problem(row.cell(CODE.key), earlier[0].cell))
        if earlier and not given and earlier[0].cluster != cluster:
            raise CellError(_duplicate_unit_problem(cell, earlier[0].cell))
        if any(unit.cluster == cluster for unit in earlier):
            self.problems.append(
                cell.warning(
                    f"“{name}” bị lặp lại nên chỉ nhập một lần.",
                    f"“{name}” is repeated and is imported once.",
                )
            )
            return
        known = self._registered_code(cell, row.cell(CODE.key)._replace(text=given))
        code = known or given or derive_code(short, self.reserved)
        self.reserved.add(code)
        is_new = known is None and not earlier
        earlier.append(
            ListedUnit(code, name, short, row.cell(KIND.key).parse_name(), cluster, is_new, cell)
        )
        self.units.append(earlier[-1])

    def _registered_code(self, cell: Cell, code_cell: Cell) -> str | None:
        named, code = self._directory.find_codes_by_name(cell.single_line_text), code_cell.text
        if code in self._taken and code not in named:
            unit = self._registry.units.get(code)
            holder = unit.names[-1].name_vi if unit else code
            raise CellError(
                code_cell.error(
                    f"Mã {code} đã dùng cho “{holder}”. Hãy sửa mã hoặc tên.",
                    f"The code {code} already belongs to “{holder}”. Change the code or the name.",
                )
            )
        if code in named:
            return code
        if code and named:
            self.problems.append(
                cell.warning(
                    f"Sổ đã có đơn vị cùng tên với mã {named[0]}. Dòng này sẽ thành một đơn vị khác.",
                    f"A unit with this name has the code {named[0]}. This row becomes another unit.",
                )
            )
        elif len(named) > 1:
            raise CellError(ambiguous_unit_error(cell, named))
        return named[0] if named and not code else None

    def _cluster_code(self, name: str) -> str:
        if not name:
            return ""
        key = comparable(name)
        if key not in self._cluster_codes:
            words = re.sub(r"\bthi dua\b|\bso\b(?= \d)", "", normalise_words(name))
            self._cluster_codes[key] = derive_code(words, self.reserved)
            self.reserved.add(self._cluster_codes[key])
        code = self._cluster_codes[key]
        self.clusters.setdefault(code, self._registry.clusters.get(code, name))
        return code


def ambiguous_unit_error(cell: Cell, codes: Iterable[str]) -> Problem:
    """Return the error for a name that several registered units have."""
    listing = ", ".join(codes)
    return cell.error(
        f"Sổ có nhiều đơn vị tên này ({listing}). Hãy thêm cột “Mã đơn vị”.",
        f"Several units have this name ({listing}). Add a column “Code”.",
    )


def _duplicate_unit_problem(cell: Cell, first: Cell) -> Problem:
    return cell.error(
        f"“{cell.single_line_text}” đã có ở dòng {first.row + 1}. Hai đơn vị khác nhau cần khác tên hoặc khác mã; "
        "một đơn vị thuộc hai cụm thì ghi cùng tên, cùng mã ở cột “Mã đơn vị”.",
        f"“{cell.single_line_text}” is also in row {first.row + 1}. Two units need different names or codes; "
        "for one unit in two clusters, repeat its name and its code in a column “Code”.",
    )
