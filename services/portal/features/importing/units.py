"""The reader of an imported list of units and their clusters. It generates codes and short names where the list has none."""

import re
from bisect import bisect
from collections import Counter
from collections.abc import (
    Callable,
    Collection,
    Container,
    Iterable,
    Iterator,
    Mapping,
    Sequence,
)
from functools import cache, cached_property
from itertools import count, zip_longest
from typing import Final, NamedTuple

from services.portal.features.importing.sentence_case import in_sentence_case, proper_names
from services.portal.importing.account import (
    BY_USER,
    CHECKED,
    REMARK,
    TITLE,
    Account,
    RecordField,
)
from services.portal.importing.answers import (
    HEADING,
    IGNORE,
    ITEM,
    JOIN,
    cell_key,
    digest,
    table_key,
)
from services.portal.importing.captions import read_caption
from services.portal.importing.cells import Cell, CellError, Problem, is_none_mark
from services.portal.importing.column_splits import split_columns
from services.portal.importing.finding import find_tables
from services.portal.importing.headers import NUMBER, ColumnSpec, ignored_columns, mostly
from services.portal.importing.heading_fields import (
    fill_from_headings,
    offer_heading_fields,
)
from services.portal.importing.numbering import ROW_NUMBER, NumberedText, split_number
from services.portal.importing.parts import UNNAMED_SHEET, carried_over
from services.portal.importing.prose import CHANGE, TITLE_LINE
from services.portal.importing.tables import LEAVE_OUT, Row, Table, text_around
from services.portal.importing.ticks import TICK_OR_BOX, is_ticked
from services.portal.importing.titles import doubt_planned_parts, years_in
from services.portal.importing.unit_names import (
    OFFICE_WORDS,
    ShortForms,
    UnitMatcher,
    written_out,
)
from services.portal.importing.values import parse_periods, unknown_words
from thidua.excel.faults import quoted
from thidua.excel.layout import normalise_words
from thidua.excel.rules import Named
from thidua.excel.wording import comparable, comparable_unit
from thidua.words.codes import Word
from thidua.words.plurals import format_count
lazy from thidua.deciding.registry import Registry

NAME: Final = ColumnSpec(
    "name",
    Word("Tên đơn vị", "Unit"),
    "ten don vi, don vi, ten co quan don vi, co quan don vi, don vi thanh vien, thanh vien, ten co quan, co quan, "
    "ten xa phuong, ten truong, truong, ten tap the, tap the, ten, unit, name",
    required=True,
    unlike="ma, viet tat, tu nhan, so luong, so don vi, loai, truong don vi, cum truong, cum pho, khoi truong, khoi pho",
    is_main=True,
    harmless="danh sach, tham gia, truc thuoc, thuoc, doanh nghiep, dia phuong, to chuc, xa, phuong, so, ban, nganh, gom, duoc khen thuong, duoc khen, duoc tang, ca nhan, ho gia dinh",
)
CODE: Final = ColumnSpec(
    "code",
    Word("Mã đơn vị", "Unit code"),
    "ma don vi, ma dv, ma dinh danh, ma co quan, ma so, ma, code",
    unlike="cum, khoi, thue",
    is_decisive=True,
)
SHORT: Final = ColumnSpec(
    "short", Word("Tên viết tắt", "Short name"), "ten viet tat, viet tat, ten ngan, short name"
)
KIND: Final = ColumnSpec(
    "kind", Word("Loại đơn vị", "Kind"), "loai don vi, loai hinh, loai, kind", harmless="phan loai"
)
CLUSTER: Final = ColumnSpec(
    "cluster",
    Word("Tên cụm", "Cluster"),
    "ten cum, cum thi dua, cum khoi thi dua, khoi thi dua, cum khoi, ten khoi, thuoc cum, thuoc khoi, cum, khoi, cluster",
    unlike="cum truong, cum pho, khoi truong, khoi pho, chuc vu, vai tro, thanh vien",
    reads_none=True,
)
CHAIR: Final = ColumnSpec(
    "chair",
    Word("Cụm trưởng", "Chair"),
    "cum truong, khoi truong, truong cum, truong khoi",
    unlike="pho truong, pho cum truong, pho khoi truong",
)
DEPUTY: Final = ColumnSpec(
    "deputy",
    Word("Cụm phó", "Deputy"),
    "cum pho, khoi pho, pho cum, pho khoi, pho truong cum, pho truong khoi, pho cum truong, pho khoi truong",
)
_REMARK: Final = ColumnSpec(
    "remark",
    Word("Vai trò, ghi chú", "Office or remark"),
    "ghi chu, vai tro, chuc vu, nhiem vu, chuc danh",
    repeats=True,
    is_prose=True,
)
_COUNT: Final = ColumnSpec(
    "count", Word("Số đơn vị", "Number of units"), "so luong, so don vi, so thanh vien"
)
_CONTACT: Final = ignored_columns(
    "contact",
    Word("Thông tin liên hệ, sổ không lưu", "Contact details, which are not kept"),
    "",
    identity="dia chi, dien thoai, so dien thoai, sdt, email, e mail, thu dien tu, hop thu, lien he, nguoi dai dien, nguoi dung dau, ho va ten, ho ten, lanh dao, hieu truong, giam doc, dau moi, thu truong, ma so thue",
)
_MEMBERS: Final = ColumnSpec(
    "name/cluster",
    Word("Tên đơn vị (bảng có nhiều cột tên)", "Unit (one of several columns)"),
    repeats=True,
)
_CROSSED: Final = ColumnSpec(
    "crossed",
    Word("Đánh dấu thuộc cụm ghi ở tên cột", "A cross for the cluster in the heading"),
    reads_none=True,
    repeats=True,
)
_HARMLESS: Final = "don vi, co quan, cum, khoi, thanh vien, phan cong"
FIELDS: Final = (
    NUMBER._replace(repeats=True),
    NAME,
    _MEMBERS,
    CODE,
    SHORT,
    KIND,
    CLUSTER,
    _CROSSED,
    CHAIR,
    DEPUTY,
    _REMARK,
    _COUNT,
    _CONTACT,
)

_MAX_CODE: Final = 16
_CODE: Final = re.compile(r"[A-Z0-9][A-Z0-9-]{1,15}")
_CLUSTER_NAME: Final = re.compile(r"(?:cụm|khối)\s+(?!trưởng|phó)\S.*", re.IGNORECASE)
_OFFICE_WORDS: Final = rf"(?:các )?(?:{OFFICE_WORDS}|(?:đơn vị\s+)?thành viên)"
_OFFICE: Final = re.compile(rf"\s*[(:,–—-]\s*{_OFFICE_WORDS}\)?\.?$", re.IGNORECASE)
_OFFICE_FIRST: Final = re.compile(rf"{_OFFICE_WORDS}(?: gồm)?\s*:\s*", re.IGNORECASE)
_NEXT_OFFICE: Final = re.compile(rf"[\n;.]\s*(?:- )?(?={_OFFICE_FIRST.pattern})", re.IGNORECASE)
_OFFICES: Final = {
    CHAIR.key: re.compile(
        r"(?<!phó )\b(?:(?:cụm|khối) trưởng|trưởng (?:cụm|khối))|^trưởng$", re.IGNORECASE
    ),
    DEPUTY.key: re.compile(
        r"\b(?:(?:cụm|khối) phó|phó (?:trưởng )?(?:cụm|khối))|^phó$", re.IGNORECASE
    ),
}
_OFFICE_PHRASES: Final = f"{CHAIR.headings}, {DEPUTY.headings}, truong, pho, don vi, thi dua, thuong truc, la, lam, thu nhat, thu hai, 1, 2"
_OFFICE_IN_NAME: Final = re.compile(rf"{OFFICE_WORDS}|(?<!ứng )\bphó\b|\btrưởng\)?$", re.IGNORECASE)
_OFFICE_MARK: Final = re.compile(r"\s*(?:\(([^()]+)\)|(\*+))$")
_OFFICE_LETTERS: Final = re.compile(r"[KC][TP]|\*+|[xX]")
_MARK_MEANINGS: Final = {
    CHAIR.key: CHAIR.label,
    DEPUTY.key: DEPUTY.label,
    "ten": Word("Một phần của tên", "Part of the name"),
    "bo": Word("Ghi chú khác, bỏ khỏi tên", "Another remark, to be dropped"),
}
_OFFICE_KIND: Final = Word("Vai trò", "Office")
_MEMBER: Final = "thanh-vien"
_OFFICE_CHOICES: Final = {
    _MEMBER: Word("Thành viên", "Member"),
    CHAIR.key: CHAIR.label,
    DEPUTY.key: DEPUTY.label,
}
_COUNTED_LIST: Final = re.compile(
    r"(?:gồm |có )?(\d{1,3}) (?:đơn vị|thành viên|cơ quan)[^:]{0,20}: ?", re.IGNORECASE
)
_SEVERAL_WORDS: Final = re.compile(r"(?!cụm|khối)\S+\s.+", re.IGNORECASE | re.DOTALL)
UNIT_WORD: Final = (
    r"(?:Xã(?! hội)|Phường|Thị trấn|Thị xã|Huyện|Quận|Thành phố|Tỉnh|Đặc khu|Sở|Ban|Phòng|Trường|Trạm|Cục|Chi cục|Viện|Hội|Quỹ|Đài|Báo"
    r"|Công an|Công ty|Tổng công ty|Trung tâm|Văn phòng|Thanh tra|Bệnh viện|Ngân hàng|UBND|Ủy ban|Uỷ ban)\s"
)
_NEXT_UNIT: Final = re.compile(rf"[,\n]\s*(?={UNIT_WORD})")
_NEXT_NAME: Final = re.compile(
    r"(?:,\s*|\n)(?=[A-ZĐÂĂÁÔƠƯỦ])(?!Thể thao|Du lịch|Truyền|Thông tin|Khen thưởng|Kỹ thuật|Thiết kế|Thương (?:mại|binh)|Xã hội)"
)
"""A place where another name may start, although no usual first word follows."""
_OF_ONE_KIND: Final = re.compile(r"(?:[Cc]ác|\d+) (?:xã|phường|huyện|tỉnh|trường) ?: ?")
_OWN_KIND: Final = re.compile(
    r"(?:xã|phường|thị trấn|thị xã|huyện|quận|thành phố|tỉnh|đặc khu) ", re.IGNORECASE
)
_ODD_NAME: Final = re.compile(
    rf"^[\W\d]*$|:|\b(?:và|của)$|\bvà (?!Phòng|Báo|Hội|UBND|Ủy|Uỷ)(?={UNIT_WORD})| [-–/+] (?=(?:Sở|Xã|Phường) )|\. [A-ZĐ]\w+ [a-zđ]"
)
"""A sign that a name is cut off, is no name, or has more than one unit or a sentence in it."""
_FORMER: Final = re.compile(r"\b(?:nguyên|cũ|trước|sau)\b", re.IGNORECASE)
_MEMBERS_FOLLOW: Final = re.compile(
    rf"(?::? gồm(?: có)?:?|:|, gồm(?: có)?:?|\n)\s*(?=(?:[-+] |\d{{1,2}}[.)] )?{UNIT_WORD}|{_OF_ONE_KIND.pattern})"
)
_STATED_COUNT: Final = re.compile(r"(\d{1,5}) (?:đơn vị|thành viên|cơ quan)", re.IGNORECASE)
_ONE_OR_SEVERAL: Final = {
    "mot": Word("Một đơn vị", "One unit"),
    "nhieu": Word("Nhiều đơn vị", "Several units"),
}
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
    office: str = ""
    fields: tuple[RecordField, ...] = ()
    """Its name, short name, code, cluster and office, as the user can edit them."""


class _Line(NamedTuple):
    """A unit's name as the list writes it, with its row, its cluster's name and its office."""

    row: Row
    cell: Cell
    cluster: str
    office: str
    record: str = ""
    """The name of its record in the user's edits."""


class ParsedUnits(NamedTuple):
    """The units read from an imported list, in order, and the names of their clusters by code."""

    units: list[ListedUnit]
    clusters: dict[str, str]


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

    @cached_property
    def short_forms(self) -> ShortForms:
        """The present names of the units, for texts that shorten them."""
        names = {code: unit.names[-1] for code, unit in self._registry.units.items()}
        return ShortForms({code: (name.name_vi, name.short_vi) for code, name in names.items()})


def name_key(name: str) -> str:
    """Return a key that is equal for the full and the abbreviated spelling of a unit's name."""
    return comparable_unit(short_name(written_out(name)))


def short_name(name: str) -> str:
    """Abbreviate the usual long phrases in a unit's name."""
    for phrase, abbreviation in _ABBREVIATIONS.items():
        name = re.sub(phrase, abbreviation, name, flags=re.IGNORECASE if abbreviation else 0)
    return name


def derive_code(name: str, taken: Container[str]) -> str:
    """
    Return an unused unit code built from the words of a name.

    The last two words, which usually name the place, are written out. Those before them become initials unless they are one
    short word, such as "Xã", so that names of one form get codes of one form. A code that is still too long is shortened further.
    """
    words = normalise_words(name).upper().split() or ["DV"]
    stem = ""
    leading = words[:-2]
    is_short = len("-".join(leading)) <= len("BAN")
    for shortened in range(0 if is_short else len(leading), len(words) + 1):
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
            cell.problem(
                f"Mã có nhiều nhất {_MAX_CODE} chữ cái và chữ số. Hãy rút ngắn, hoặc không dùng cột mã.",
                f"A code has at most {_MAX_CODE} letters and digits. Shorten it, or do not use the code column.",
            )
        )
    return code


def read_units(
    account: Account,
    registry: Registry,
    taken: Collection[str],
    default_cluster: str = "",
    first_names: Callable[[], Mapping[str, str]] = dict,
) -> ParsedUnits:
    """
    Read a list of units and recognise those that *registry* already has, by code or else by name.

    New codes avoid *taken*, the codes of all units and authorities in the log. A unit's cluster comes from
    its column, a section row, *default_cluster* or the title above the table, in that order. *first_names*
    returns the codes by the ``name_key`` of the names that corrections have replaced.
    """
    reader = _UnitListReader(account, registry, taken, first_names)
    tables = _find_unit_tables(account)
    lines: list[_Line] = []
    sections: dict[Table, str] = {}
    for table in tables:
        # A table that continues another has no title of its own.
        before = lines[-1].cluster if lines and table.grid.paragraphs == 0 else ""
        carried = carried_over(table, sections)
        before = carried or before
        titled, start = "" if before or default_cluster else _titled_cluster(table), len(lines)
        last = _add_lines(
            lines, table, before or default_cluster or titled or _sheet_cluster(table, tables)
        )
        if table.headings or carried:
            sections[table] = last
        if titled and any(line.cluster == titled for line in lines[start:]):
            account.note(
                f"Tên cụm “{titled}” lấy từ tiêu đề hoặc tên trang tính.",
                f"The cluster's name “{titled}” is taken from the title or the sheet's name.",
            )
    _add_offices_from_text(lines, tables)
    _match_officers(account, lines)
    lines = [_edited(account, line) for line in lines]
    _check_clusters(account, lines)
    # Codes that the list gives must not be derived for an earlier row.
    reader.reserved |= {
        normalise_words(line.row.cell(CODE).text).upper().replace(" ", "-") for line in lines
    }
    for line in lines:
        with account.asking():
            reader.add(line)
    if tables and not lines:
        account.ask(Problem("Không thấy đơn vị nào.", "No unit was found."))
    for table in tables:
        own = [unit for unit in reader.units if unit.cell.grid is table.grid]
        offer_heading_fields(table, CLUSTER.label)
        clusters = len({unit.cluster for unit in own} - {""})
        account.contents[table.grid.number] = Word(
            f"{len(own)} đơn vị" + f" thuộc {clusters} cụm" * bool(clusters),
            format_count(len(own), "unit")
            + f" in {format_count(clusters, 'cluster')}" * bool(clusters),
        )
    return ParsedUnits(reader.units, reader.clusters)


def _find_unit_tables(account: Account) -> list[Table]:
    tables = find_tables(
        account,
        FIELDS,
        _find_member_columns,
        is_part=lambda _: True,
        harmless=_HARMLESS,
        is_list=True,
    )
    doubt_planned_parts(tables)
    for table in tables:
        split_columns(table)
    fill_from_headings(tables)
    return tables


def _edited(account: Account, line: _Line) -> _Line:
    """Return a line with the name, cluster and office that the user gave its record."""
    record = digest(cell_key(line.cell), line.cell.text)
    name, cluster, office = _line_fields(account, line._replace(record=record))
    cell = line.cell._replace(text=name.text or line.cell.text)
    return _Line(line.row, cell, cluster.text, office.text.replace(_MEMBER, ""), record)


def _line_fields(account: Account, line: _Line) -> tuple[RecordField, ...]:
    return (
        account.field(line.record, NAME.key, line.cell.text),
        account.field(line.record, CLUSTER.key, line.cluster),
        account.field(line.record, "office", line.office or _MEMBER, _OFFICE_CHOICES),
    )


def _add_offices_from_text(lines: list[_Line], tables: Sequence[Table]) -> None:
    """Apply a line such as "Cụm trưởng: Xã An" outside the table, and ask about other text that gives a unit an office."""
    places: dict[str, list[int]] = {}
    for place, line in enumerate(lines):
        places.setdefault(name_key(line.cell.text), []).append(place)
    remarks = (cell for table in tables for row in table.rows() for cell in row.cells(_REMARK))
    for cell in [
        *text_around(tables),
        *(cell for cell in remarks if _OFFICE_FIRST.match(cell.text)),
    ]:
        account = tables[0].account
        parts = (split_number(part.strip()).text for part in re.split(r"[\n;]", cell.text))
        for part in filter(_office_in, parts):
            label = _OFFICE_FIRST.match(part)
            names = _NEXT_UNIT.split(part[label.end() :].rstrip(" .")) if label else []
            found = [places.get(name_key(name), []) for name in names]
            if label and all(
                len(one) == 1 and lines[one[0]].office in {"", _office_in(label[0])}
                for one in found
            ):
                account.use(cell)
                for (place,) in found:
                    lines[place] = lines[place]._replace(office=_office_in(label[0]))
            elif label or re.search(UNIT_WORD, part, re.IGNORECASE):
                account.use(cell)
                problem = cell.problem(
                    f"Chưa áp dụng “{quoted(part)}”. Nếu cần, hãy chọn vai trò ở “Nội dung sẽ nhập”.",
                    f"“{quoted(part)}” was not applied. If needed, choose the office under “What will be imported”.",
                )
                account.confirm(problem, "Không áp dụng", "Do not apply it")


def _is_spelling(text: str, name: str) -> bool:
    """Return whether *text* may be *name* in short, or with words such as "UBND" before it."""
    return f" {normalise_words(text)}".endswith(f" {normalise_words(name)}") or bool(
        UnitMatcher([Named(code="MEMBER", name=name)]).whole(text)
    )


def _match_officers(account: Account, lines: list[_Line]) -> None:
    """Ask whether a chair or deputy is a member of its cluster whose name is written differently."""
    members: dict[str, dict[str, str]] = {}
    for line in (line for line in lines if not line.office):
        members.setdefault(line.cluster, {})[name_key(line.cell.text)] = line.cell.text
    for place, line in enumerate(lines):
        own, names = line.cell.text, members.get(line.cluster, {})
        # An officer in the column of names is that unit's own row.
        is_apart = line.office and not split_number(line.row.cell(NAME).text).text.startswith(own)
        if not is_apart or name_key(own) in names:
            continue
        for name in names.values():
            if _is_spelling(own, name) or _is_spelling(name, own):
                problem = line.cell.problem(
                    f"“{quoted(own)}” và “{quoted(name)}” là một hay nhiều đơn vị?",
                    f"Are “{quoted(own)}” and “{quoted(name)}” one unit or several?",
                )
                if account.ask(problem, _ONE_OR_SEVERAL) == "mot":
                    lines[place] = line._replace(cell=line.cell._replace(text=name))
                    break


def _check_clusters(account: Account, lines: Sequence[_Line]) -> None:
    """Ask about a cluster's second chair, and about units without a cluster in a list where others have one."""
    chairs: dict[str, str] = {}
    for line in (line for line in lines if line.office == CHAIR.key):
        first = chairs.setdefault(line.cluster, line.cell.text)
        if name_key(first) != name_key(line.cell.text):
            problem = line.cell.problem(
                f"Cả “{quoted(first)}” và “{quoted(line.cell.text)}” đều được ghi là Cụm trưởng của một cụm. Hãy sửa ô ghi vai trò hoặc tên cụm.",
                f"Both “{quoted(first)}” and “{quoted(line.cell.text)}” chair one cluster. Edit the cell with the office or the cluster.",
            )
            account.ask(problem)
    loose = [line.cell for line in lines if not line.cluster]
    if 0 < len(loose) < len(lines):
        problem = loose[0].problem(
            f"Có {len(loose)} đơn vị không thuộc cụm nào, kể từ “{quoted(loose[0].text)}”.",
            f"{len(loose)} units belong to no cluster, starting with “{quoted(loose[0].text)}”.",
        )
        account.confirm(problem, "Nhập mà không xếp vào cụm", "Import them without a cluster")


def _cluster_name(text: str) -> str:
    """Return a cluster's name without its numbering, year or count of members."""
    name = "" if is_none_mark(text) else read_caption(text).name
    return f"Cụm {name}" if re.fullmatch(r"\d+|[IVX]+", name) else name.strip("-–—")


def _cluster_above(table: Table, column: int) -> str:
    """Return the cluster that a column's heading names, or its own title among several side by side."""
    titles = table.grid.filled_cells(table.header.top - 1) if table.header.top else []
    own = [cell.text for cell in titles if titles[1:] and cell.column <= column][-1:]
    names = map(_cluster_name, (*table.header.levels[column], *own))
    generic = CLUSTER.headings.split(", ")
    return next(
        (
            name
            for name in names
            if _CLUSTER_NAME.match(name) and normalise_words(name) not in generic
        ),
        "",
    )


def _find_member_columns(table: Table) -> None:
    """Recognise clusters that stand side by side, each with its name above its units or above crosses."""
    table.meanings |= {
        column: _CROSSED.key
        for column, texts in table.texts.items()
        if _cluster_above(table, column) and all(map(TICK_OR_BOX.fullmatch, texts))
    }
    name_headings = [
        levels
        for column, levels in enumerate(table.header.levels)
        if levels
        and table.meanings.get(column) == NAME.key
        and table.header.levels.count(levels) > 1
    ]
    columns = [
        column
        for column, texts in table.texts.items()
        if table.meanings.get(column) in {None, NAME.key, CLUSTER.key}
        and (_cluster_above(table, column) or table.header.levels[column] in name_headings)
        and mostly(_SEVERAL_WORDS, texts)
    ]
    if len(columns) > 1:
        table.meanings |= dict.fromkeys(columns, _MEMBERS.key)
    for column, key in table.meanings.items():
        if key in {_CROSSED.key, _MEMBERS.key}:
            cluster = normalise_words(_cluster_above(table, column))
            table.understood[column] = f"{cluster}, {NAME.headings}, {CLUSTER.headings}, gom"


def _lines_in_column(table: Table, column: int, default: str) -> Iterator[_Line]:
    cluster = _cluster_above(table, column) or default
    for row in table.rows():
        cell = table.grid.cell(row.index, column)
        if cell.text and not row.is_total:
            table.account.use(cell)
            if row.is_heading or (
                _CLUSTER_NAME.match(split_number(cell.text).text) and not row.is_data
            ):
                cluster = _cluster_name(cell.text)
            else:
                yield from _with_office(row, _lines_in_cell(row, cell, cluster, is_list=False))


def _titled_cluster(table: Table) -> str:
    """Return the cluster that a table's titles or sheet name, or else a caption such as "II. Doanh nghiệp"."""
    texts = [*(line for cell in table.titles for line in cell.text.split("\n")), table.grid.name]
    # "The clusters of the province" is the title of a list of several.
    titled = (
        match[0]
        for match in map(_CLUSTER_NAME.search, texts)
        if match and not re.search(r"các (?:cụm|khối)", match.string.lower())
    )
    caption = split_number(texts[0])
    is_caption = "".join(caption.parts).isupper() and not TITLE_LINE.match(caption.text)
    return _cluster_name(
        texts[0] if is_caption and not _CLUSTER_NAME.search(texts[0]) else next(titled, "")
    )


def _sheet_cluster(table: Table, tables: Sequence[Table]) -> str:
    """Ask whether one of several sheets is named after its cluster."""
    name = table.grid.name
    if (
        len(tables) == 1
        or table.grid.paragraphs is not None
        or table.columns.keys() & {CLUSTER.key, _CROSSED.key, _MEMBERS.key}
        or table.derived
        or UNNAMED_SHEET.fullmatch(name)
    ):
        return ""
    problem = Problem(
        f"Tên các trang tính, như “{name}”, có phải là tên cụm không?",
        f"Are the sheets, such as “{name}”, named after clusters?",
    )
    options = {"co": Word("Phải", "Yes"), "khong": Word("Không", "No")}
    answer = table.account.ask(problem, options, table_key(tables[0].grid, "ten-cum"))
    return name if answer == "co" else ""


class _ListStyle(NamedTuple):
    """How most rows of a list are written, which shows the rows that are no units."""

    is_numbered: bool
    is_dotted: bool
    is_worded: bool
    """Whether the list has no header, and its names start with a word such as "Xã"."""

    @classmethod
    def of(cls, table: Table, rows: Sequence[Row]) -> _ListStyle:
        half = len(rows) / 2
        depths = [len(_numbered_name(row).parts) for row in rows]
        worded = [row for row in rows if re.match(UNIT_WORD, row.cell(NAME).text)]
        return cls(
            is_numbered=sum(depth > 0 for depth in depths) > half,
            is_dotted=sum(depth > 1 for depth in depths) > half,
            is_worded=len(worded) > half and not any(table.header.levels),
        )

    def is_odd(self, row: Row) -> bool:
        """Return whether a row is numbered or written unlike the list's units."""
        parts, text = _numbered_name(row)
        if row.is_data or not row.cell(NAME).text or (parts and self.is_dotted):
            return False
        lacks_word = self.is_worded and not re.search(UNIT_WORD, text)
        if not (self.is_numbered or lacks_word):
            return False
        if len(parts) > 1:
            return True
        if row.cell(CLUSTER, inherit=True).text:
            return False
        return parts[0].isupper() if parts else not _office_in(text)


def _repeats_cluster(rows: Sequence[Row]) -> bool:
    """Return whether a list names the cluster in each row, so that a blank means "none" and not "as above"."""
    stated = [cell.text for row in rows for cell in row.cells(CLUSTER)]
    return len(set(stated)) < len(stated) or len(stated) * 3 > len(rows) * 2


def _crossed_cluster(row: Row) -> str:
    """Return the cluster above a row's first cross."""
    account = row.table.account
    crosses = [cell for cell in row.cells(_CROSSED) if is_ticked(account, cell)]
    for further in crosses[1:]:
        # Without a mark, a cross for a second cluster is in doubt.
        del account.marks[further.position]
    return _cluster_above(row.table, crosses[0].column) if crosses else ""


def _cluster_of_row(row: Row, above: str, *, is_repeated: bool) -> str:
    own = row.take(CLUSTER).text
    if _CROSSED.key in row.table.columns:
        return _crossed_cluster(row)
    if is_repeated and _numbered_name(row).parts and not row.cell(CLUSTER, inherit=True).text:
        return ""
    return _cluster_name(own) if own else above


def _set_aside_remarks(table: Table) -> None:
    """Leave out the remarks that name no office. Any other must give it to a unit, or else it becomes a question."""
    for row in table.rows():
        for cell in row.cells(_REMARK):
            if not (_office_in(cell.text) or _OFFICE_LETTERS.fullmatch(cell.text)):
                table.account.ignore(REMARK, [cell])


def _is_title(row: Row) -> bool:
    return (
        bool(TITLE_LINE.match(_numbered_name(row).text))
        and len(row.filled) == 1
        and not row.is_data
    )


def _add_section(lines: list[_Line], row: Row) -> tuple[Cell, str]:
    """Add the members and officers in a section's own row, and return its cell and its cluster."""
    cell = row.cell(NAME) if row.cell(NAME).text else _first_words(row)
    name, *members = _MEMBERS_FOLLOW.split(cell.text, maxsplit=1)
    cluster = _cluster_name(name)
    row.use_as_heading(None if row.is_heading else [cell])
    for listing in members:
        lines += _lines_in_cell(row, cell._replace(text=listing), cluster, is_list=True)
    lines += _lines_in_row(row, cluster, (CHAIR, DEPUTY), is_list=True)
    return cell, cluster


def _column_by_column(
    lines: Sequence[_Line], default: str, clusters: Mapping[int, str]
) -> Iterator[_Line]:
    """Yield the units of a list that continues beside itself, whose columns share the *clusters* of the rows."""
    for line in sorted(lines, key=lambda line: line.cell.column):
        if line.cluster == default and not _cluster_above(line.row.table, line.cell.column):
            yield line._replace(cluster=clusters[line.row.index])
        else:
            yield line


def _add_lines(lines: list[_Line], table: Table, default: str) -> str:
    """Add the units of a table to *lines*, check the numbers of units that it states, and return its last cluster."""
    start = len(lines)
    for column in table.columns.get(_MEMBERS.key, ()):
        lines += _lines_in_column(table, column, default)
    _set_aside_remarks(table)
    rows = list(table.rows()) if NAME.key in table.columns else []
    style = _ListStyle.of(table, rows)
    is_repeated = _repeats_cluster(rows)
    cluster = default
    clusters: dict[int, str] = {}
    counts: list[tuple[Cell, str, str]] = []
    sections: list[tuple[Cell, str]] = []
    for row, below in zip_longest(rows, rows[1:]):
        names_cluster = bool(row.cell(CLUSTER).text)
        cluster = _cluster_of_row(row, cluster, is_repeated=is_repeated)
        if row.is_total:
            _check_total(row, lines, cluster)
        elif row.is_heading or (not names_cluster and _is_section(row, below)):
            cell, cluster = _add_section(lines, row)
            if not _groups_sections(row, below):
                sections.append((cell, cluster))
            stated = _STATED_COUNT.findall(_numbered_name(row).text)
            counts += [(cell, number, cluster) for number in stated]
        elif _is_title(row):
            row.ignore(TITLE)
        else:
            if style.is_odd(row):
                _doubt_unit(row, row.cell(NAME))
            lines += _lines_in_row(row, cluster, (CHAIR, DEPUTY, NAME), is_list=names_cluster)
        if (size := row.take(_COUNT)).text and not row.is_total:
            counts.append((size, size.text, cluster))
        clusters[row.index] = cluster
    if rows and _MEMBERS.key in table.columns:
        lines[start:] = _column_by_column(lines[start:], default, clusters)
    table.account.totals |= {str(len(lines)), str(len(lines) - start)}
    _check_counts(table.account, lines, sections, counts)
    return cluster


def _check_counts(
    account: Account,
    lines: Sequence[_Line],
    sections: Sequence[tuple[Cell, str]],
    counts: Sequence[tuple[Cell, str, str]],
) -> None:
    """Ask about a section without units, and about a stated number of units that is wrong."""
    sizes = Counter(line.cluster for line in lines) if counts or sections else {}
    for cell, name in (section for section in sections if section[1] not in sizes):
        problem = cell.problem(
            f"Không thấy đơn vị nào của “{quoted(name)}”.",
            f"No unit of “{quoted(name)}” was found.",
        )
        account.confirm(problem, "Đây chỉ là đề mục", "It is only a heading")
    for cell, number, name in counts:
        if number.lstrip("0") != str(sizes.get(name, 0)):
            _ask_about_count(account, cell, number, sizes.get(name, 0))


def _is_section(row: Row, below: Row | None) -> bool:
    """Return whether a row names the cluster of the rows below it."""
    parts, text = _numbered_name(row)
    number = "".join(parts)
    if row.is_heading or row.is_data or re.match(UNIT_WORD, text):
        return row.is_heading
    if number.isupper() and (
        set(number) <= set("IVX")
        or (below and _numbered_name(below).parts[:1] in {("1",), ("01",), ("I",)})
    ):
        return True
    # Hamlets are called "Khối 5" too, and are then numbered like the other units.
    is_in_sequence = number.isdecimal() and (
        below is None or "".join(_numbered_name(below).parts) == str(int(number) + 1)
    )
    return bool(_CLUSTER_NAME.match(text)) and not (
        is_in_sequence and not re.search("thi đua|:|^cụm số", text.lower())
    )


def _groups_sections(row: Row, below: Row | None) -> bool:
    """Return whether a section, such as "A. Các cụm", has only the sections of a deeper level below it."""
    if below is None:
        return False
    own, inner = ("".join(_numbered_name(each).parts) for each in (row, below))
    is_deeper = (own in set("ABCDE")) != (inner in set("ABCDE")) or inner.isdecimal()
    return (
        bool(own)
        and inner in {"", "1", "01", "I", "A"}
        and is_deeper
        and (
            _is_section(below, None)
            or bool(below.cell(CLUSTER).text)
            or bool(_CLUSTER_NAME.match(_numbered_name(below).text))
        )
    )


def _doubt_unit(row: Row, cell: Cell) -> None:
    """Doubt a row that differs from the list's other rows, such as a heading or the second half of a name."""
    parts, text = _numbered_name(row)
    problem = cell.problem(
        f"“{quoted(text)}” không được đánh số hoặc viết như các đơn vị khác.",
        f"“{quoted(text)}” is not numbered or written like the other units.",
    )
    is_heading = "".join(parts).isupper() or (text.isupper() and not parts)
    is_unit = parts or re.match(UNIT_WORD, text)
    # With a capital, it may be a unit, which joining would lose.
    other = JOIN if text[:1].islower() else ""
    row.doubt_role(problem, HEADING if is_heading else ITEM if is_unit else other)


def _check_total(row: Row, lines: Sequence[_Line], cluster: str) -> None:
    row.ignore(CHECKED)
    figures = (re.search(r"(?<!\d)(\d{1,5})(?: đơn vị|$)", cell.text) for cell in row.filled)
    stated = next(filter(None, figures), None)
    if stated and int(stated[1]) not in {
        len(lines),
        sum(line.cluster == cluster for line in lines),
    }:
        _ask_about_count(row.table.account, row.filled[0], stated[1], len(lines))


def _ask_about_count(account: Account, cell: Cell, stated: str, found: int) -> None:
    problem = cell.problem(
        f"Tệp ghi {stated} đơn vị, nhưng đọc được {found}.",
        f"The file says {stated} units, but {found} were found.",
    )
    account.confirm(
        problem, f"Nhập {found} đơn vị", f"Import {format_count(found, 'unit')}", is_safe=False
    )


def _first_words(row: Row) -> Cell:
    return next((cell for cell in row.filled if not ROW_NUMBER.fullmatch(cell.text)), row.filled[0])


def _numbered_name(row: Row) -> NumberedText:
    name = row.cell(NAME).single_line_text or _first_words(row).single_line_text
    return split_number(name, row.cell(NUMBER).single_line_text)


def _office_in(text: str) -> str:
    return next(
        (office for office, pattern in _OFFICES.items() if pattern.search(" ".join(text.split()))),
        "",
    )


def _lines_in_row(
    row: Row, cluster: str, specs: Sequence[ColumnSpec], *, is_list: bool
) -> Iterator[_Line]:
    """Yield the units in the columns *specs*."""
    account = row.table.account
    if NAME in specs and not row.cell(NAME).text and row.cell(CODE).text:
        account.ask(row.cell(NAME).problem("Thiếu tên đơn vị.", "The unit has no name."))
    for spec in specs:
        if not TICK_OR_BOX.fullmatch(row.cell(spec).text):
            lines = _lines_in_cell(row, row.take(spec), cluster, is_list=is_list)
            held = (line._replace(office=line.office or spec.key) for line in lines)
            yield from _with_office(row, lines) if spec is NAME else held


def _is_qualified(table: Table, remark: str) -> bool:
    """Return whether a remark denies an office, or gives it for another time than the list's."""
    if CHANGE.search(remark) or _FORMER.search(remark):
        return True
    years = years_in(remark)
    return bool(years) and not any(years[0] in years_in(cell.text) for cell in table.titles)


def _with_office(row: Row, lines: list[_Line]) -> list[_Line]:
    """Give a cell's only unit the office in its remark, or that of a column with a cross. Mark only the cells that agree."""
    if len(lines) != 1:
        return lines
    line, columns = lines[0], row.table.columns
    offices = [
        (cell, _office_in(cell.text))
        for cell in row.cells(_REMARK)
        if _office_in(cell.text) and not _is_qualified(row.table, cell.text)
    ]
    for cell in row.cells(_REMARK):
        if re.fullmatch("[KC][TP]", cell.text):
            options = {CHAIR.key: CHAIR.label, DEPUTY.key: DEPUTY.label, IGNORE: LEAVE_OUT}
            answer = row.table.account.decode(
                cell, _OFFICE_KIND, options, None, CHAIR.key if cell.text[1] == "T" else DEPUTY.key
            )
            if answer in _OFFICES:
                offices.append((cell, answer))
            else:
                row.table.account.ignore(BY_USER, [cell])
    offices += [
        (cell, key)
        for key in _OFFICES
        for cell in row.cells(row.table.fields[key])
        if TICK_OR_BOX.fullmatch(cell.text) and is_ticked(row.table.account, cell)
    ]
    names = sorted((*columns.get(NAME.key, ()), *columns.get(_MEMBERS.key, ())))
    # In lists side by side, each has its remarks on the same side of its names.
    is_after = columns.get(_REMARK.key, names)[0] >= names[0]
    for cell, office in offices:
        place = min(max(bisect(names, cell.column) - is_after, 0), len(names) - 1)
        if office and names[place] == line.cell.column and line.office in {"", office}:
            line = line._replace(office=office)
            row.table.account.use(cell)
            if _office_in(cell.text):
                rest = parse_periods(cell.single_line_text).rest
                label = row.table.fields[office].label
                row.table.account.read_as(cell, label, unknown_words(rest, _OFFICE_PHRASES))
    return [line]


def _lines_in_cell(row: Row, cell: Cell, cluster: str, *, is_list: bool) -> list[_Line]:
    lines = []
    is_list = is_list or bool(_OFFICE_FIRST.match(split_number(cell.text).text))
    for part in _NEXT_OFFICE.split(cell.text):
        label = _OFFICE_FIRST.match(text := split_number(part).text)
        listing = cell._replace(text=text[label.end() :] if label else part)
        for name in split_unit_names(row.table.account, listing, is_list=is_list):
            if cleaned := _OFFICE.sub("", split_number(name.strip()).text).rstrip(" .;,"):
                office = _office_in(label[0] if label else name.replace(cleaned, ""))
                if mark := _OFFICE_MARK.search(cleaned):
                    sign = mark[0].strip()
                    problem = cell.problem(
                        f"“{quoted(sign)}” sau tên đơn vị nghĩa là gì?",
                        f"What does “{quoted(sign)}” after a unit's name mean?",
                    )
                    # A sign may mean anything, but only an office gives rights.
                    answer = row.table.account.ask(
                        problem,
                        _MARK_MEANINGS,
                        f"hoi/{digest(sign)}",
                        "bo" if "*" in sign or sign[1].islower() else "ten",
                    )
                    cleaned = cleaned if answer == "ten" else cleaned[: mark.start()]
                    office = answer if answer in _OFFICES else office
                lines.append(
                    _Line(row, cell._replace(text=cleaned.replace("\n", " ")), cluster, office)
                )
    return lines


def split_unit_names(account: Account, cell: Cell, *, is_list: bool) -> list[str]:
    """Return the unit names in a cell. A cell next to a cluster's name may list all members of that cluster."""
    if counted := _COUNTED_LIST.match(cell.text):
        cell, is_list = cell._replace(text=cell.text[counted.end() :]), True
        pieces = re.split(r"\s*[,;\n]\s*", cell.text.rstrip(" .;,"))
        if len(pieces) == int(counted[1]):
            account.note_reading(cell.text, *pieces)
            return pieces
    text = cell.text.rstrip(" .;,")
    is_of_kind = _OF_ONE_KIND.match(text)
    names = (
        list(_with_kind(account, cell)) if is_of_kind else _split(account, cell, is_list=is_list)
    )
    if is_of_kind or names[1:]:
        account.note_reading(text, *(split_number(name.strip()).text for name in names))
    return names


def _with_kind(account: Account, cell: Cell) -> Iterator[str]:
    """Yield the names in "Các phường: A, B; xã C", each with its kind; ask where that is in doubt."""
    kind = last = ""
    for item in re.split(r"\s*[,;\n]\s*(?:và )?| và ", cell.text.rstrip(" .;,")):
        if label := _OF_ONE_KIND.match(item):
            kind = last = label[0].split()[1].rstrip(":").capitalize()
        if not (name := item[label.end() :] if label else item):
            continue
        written = name[0].upper() + name[1:]
        if own := _OWN_KIND.match(name) or re.match(f"{kind} (?![A-ZĐ][^A-Z ]+$)", written):
            last = own[0].strip().capitalize()
            yield written
        elif last == kind and not re.match(UNIT_WORD, written):
            yield f"{kind} {name}"
        else:
            # "Trường Sơn" may be a commune, and a name after "xã C" may be of either kind.
            options = {one: Word(one, one) for one in (f"{kind} {name}", f"{last} {name}", written)}
            problem = cell.problem(
                f"Tên đầy đủ của “{quoted(name)}” là gì?",
                f"What is the full name of “{quoted(name)}”?",
            )
            yield account.ask(problem, options) or written


def _split(account: Account, cell: Cell, *, is_list: bool) -> list[str]:
    text = cell.text.rstrip(" .;,")
    lines = text.split("\n")
    if len(lines) > 1 and all(split_number(line).parts for line in lines):
        return lines
    if ";" in text:
        return re.split(r";\s*", text)
    names = _NEXT_UNIT.split(text)
    pieces = re.split(r"\n" if len(lines) > 1 else r",\s*", text)
    # A name may wrap, and may have a comma, as "Sở Văn hóa, Thể thao và Du lịch" does.
    starts = sum(piece[:1].isupper() for piece in pieces)
    is_doubtful = (
        (
            is_list
            and starts > 1
            and (len(lines) > 1 or not re.match("Sở|Phòng|Trung tâm|Ban", text))
        )
        if len(names) == 1
        else not is_list
    )
    if is_list and len(names) > 1 and any(map(_NEXT_NAME.search, names)):
        is_doubtful, names = True, [part for name in names for part in _NEXT_NAME.split(name)]
    elif is_list and len(names) == 1 and _NEXT_NAME.search(text):
        is_doubtful, names = True, _NEXT_NAME.split(text)
    if not is_doubtful:
        return names
    problem = cell.problem(
        f"“{quoted(cell.single_line_text)}” là một hay nhiều đơn vị?",
        f"Is “{quoted(cell.single_line_text)}” one unit or several?",
    )
    guess = "nhieu" if is_list or names[1:] else "mot"
    is_several = (
        account.ask(problem, _ONE_OR_SEVERAL, f"hoi/{digest(problem.en)}", guess) == "nhieu"
    )
    return (names if len(names) > 1 else pieces) if is_several else [text]


class _UnitListReader:
    """The state of parsing a list of units: the units and clusters read so far, and the codes already in use."""

    def __init__(
        self,
        account: Account,
        registry: Registry,
        taken: Collection[str],
        first_names: Callable[[], Mapping[str, str]],
    ) -> None:
        self.units: list[ListedUnit] = []
        self.clusters: dict[str, str] = {}
        self.reserved = {*taken, *registry.clusters}
        self._account, self._registry, self._taken = account, registry, taken
        self._directory, self._first_names = UnitDirectory(registry), cache(first_names)
        self._cluster_codes = {comparable(name): code for code, name in registry.clusters.items()}
        self._proper_names = proper_names(
            text for grid in account.grids for row in grid.rows for text in row
        )
        self._listed: dict[str, list[int]] = {}

    def add(self, line: _Line) -> None:
        row, cell = line.row, line.cell
        is_own_row = cell.position == row.cell(NAME).position
        code_cell, short_cell, kind = (
            row.take(spec) if is_own_row else cell._replace(text="") for spec in (CODE, SHORT, KIND)
        )
        code_cell, short_cell = (
            own._replace(text=self._account.field(line.record, spec.key, own.text).text)
            for own, spec in ((code_cell, CODE), (short_cell, SHORT))
        )
        name, given = cell.parse_name(), parse_unit_code(code_cell)
        short = short_cell.parse_name() or short_name(name)
        cluster = self._cluster_code(row.cell(CLUSTER)._replace(text=line.cluster).parse_name())
        if line.cluster == f"Cụm {row.cell(CLUSTER).text}":
            self._account.note_reading(row.cell(CLUSTER).text, line.cluster)
        for text in filter(_OFFICE_IN_NAME.search, (name, line.cluster)):
            vi = f"Tên “{quoted(text)}” có vẻ kèm cả vai trò. Nếu đúng vậy, hãy sửa ô thành “Tên đơn vị (Cụm phó)” hoặc “Tên đơn vị (Cụm trưởng)”."
            en = f"The name “{quoted(text)}” seems to include an office. If so, edit the cell to “Name (Cụm phó)” or “Name (Cụm trưởng)”."
            problem = Problem(vi, en, cell if text == name else None)
            self._account.confirm(problem, "Tên đúng như vậy", "The name is right")
        if not _ODD_NAME.search(name):
            name = self._account.tidy_name(cell)
        else:
            problem = cell.problem(
                f"“{quoted(name)}” có đúng là tên của một đơn vị không? Nếu là nhiều đơn vị, hãy ngăn cách bằng dấu chấm phẩy.",
                f"Is “{quoted(name)}” the name of one unit? If it is several, separate them with semicolons.",
            )
            self._account.confirm(problem, "Tên đúng như vậy", "The name is right")
        places = self._listed.setdefault(given or name_key(name), [])
        earlier = [self.units[place] for place in places]
        if earlier and given and name_key(earlier[0].name) != name_key(name):
            raise CellError(_repetition(code_cell, earlier[0].cell))
        for place, unit in zip(places, earlier, strict=True):
            if unit.cluster == cluster:
                office = unit.office or line.office
                chosen = unit.fields[-1]._replace(text=office or _MEMBER)
                self.units[place] = unit._replace(office=office, fields=(*unit.fields[:-1], chosen))
                if not (unit.office or line.office):
                    self._account.note(
                        f"“{name}” bị lặp lại nên chỉ nhập một lần.",
                        f"“{name}” is repeated and is imported once.",
                    )
                return
        if earlier and not given:
            problem = _repetition(cell, earlier[0].cell)
            self._account.confirm(
                problem, "Cùng một đơn vị, thuộc cả hai cụm", "It is one unit in both clusters"
            )
        known = (
            earlier[0].code
            if earlier
            else self._registered_code(cell, code_cell._replace(text=given))
        )
        code = known or given or derive_code(short, self.reserved)
        if given and given != code_cell.text:
            self._account.note_reading(code_cell.text, given)
        if (
            known
            and not earlier
            and (held := self._registry.units[known].names[-1].name_vi) != name
        ):
            self._account.note_reading(name, held)
        if is_own_row and cell.grid.cell_text(cell.row, cell.column) != name:
            self._account.show(cell, name)
        self.reserved.add(code)
        places.append(len(self.units))
        shown = line._replace(cell=cell._replace(text=name), cluster=self.clusters.get(cluster, ""))
        named, *placed = _line_fields(self._account, shown)
        derived = (
            self._account.field(line.record, spec.key, text)
            for spec, text in ((SHORT, short), (CODE, code))
        )
        fields = (named, *derived, *placed)
        self.units.append(
            ListedUnit(
                code, name, short, kind.parse_name(), cluster, not known, cell, line.office, fields
            )
        )

    def _registered_code(self, cell: Cell, code_cell: Cell) -> str:
        """Return the code of the registered unit that a row is about, if there is one."""
        units, code = self._registry.units, code_cell.text
        named = self._directory.find_codes_by_name(cell.text)
        if (
            not named
            and units
            and (first := self._first_names().get(name_key(cell.text), "")) in units
        ):
            named = [first]
        if code in named or (len(named) == 1 and not code):
            return code or named[0]
        if named and not code:
            return choose_unit(self._account, cell, named)
        if code in self._taken and code not in units:
            raise CellError(
                code_cell.problem(
                    f"Mã {code} đã được dùng. Hãy sửa mã.", f"The code {code} is taken. Change it."
                )
            )
        # The same code suggests the same unit, and so does a name that differs only in its marks.
        alike = (
            unit.code
            for unit in units.values()
            if not code and normalise_words(unit.names[-1].name_vi) == normalise_words(cell.text)
        )
        likely = code if code in units else next(iter(named), "") or next(alike, "")
        if likely not in units:
            return ""
        holder = units[likely].names[-1].name_vi
        problem = (code_cell if code else cell).problem(
            f"Sổ đã có “{holder}”, mã {likely}. Dòng này có phải đơn vị đó không?",
            f"“{holder}” is registered with the code {likely}. Is this row the same unit?",
        )
        options = {likely: Word("Phải", "Yes")}
        options |= (
            {} if code == likely else {"moi": Word("Không, là đơn vị khác", "No, another unit")}
        )
        return likely if self._account.ask(problem, options) == likely else ""

    def _cluster_code(self, name: str) -> str:
        if not name:
            return ""
        key = comparable(name)
        if key not in self._cluster_codes:
            words = re.sub(r"\bthi dua\b|\bso\b(?= \d)", "", normalise_words(name))
            self._cluster_codes[key] = derive_code(words, self.reserved)
            self.reserved.add(self._cluster_codes[key])
        code = self._cluster_codes[key]
        if name.isupper() and code not in self._registry.clusters and code not in self.clusters:
            name = in_sentence_case(name, self._proper_names)
            self._account.note(
                f"Tên cụm viết in hoa trong tệp sẽ được ghi là “{name}”. Muốn viết khác, hãy bấm vào ô đó để sửa.",
                f"A cluster's name in capitals will be recorded as “{name}”. To write it differently, press its cell.",
            )
        self.clusters.setdefault(code, self._registry.clusters.get(code, name))
        return code


def choose_unit(account: Account, cell: Cell, codes: Iterable[str]) -> str:
    """Ask which of several registered units with the same name a cell means."""
    problem = cell.problem(
        f"Sổ có nhiều đơn vị tên “{cell.single_line_text}”. Hãy chọn mã.",
        f"Several units are called “{cell.single_line_text}”. Choose the code.",
    )
    return account.ask(problem, {code: Word(code, code) for code in codes}, guess="")


def _repetition(cell: Cell, first: Cell) -> Problem:
    return cell.problem(
        f"“{cell.single_line_text}” đã có ở dòng {first.grid.row_label(first.row)}. Hai đơn vị khác nhau cần khác tên hoặc khác mã.",
        f"“{cell.single_line_text}” is also in row {first.grid.row_label(first.row)}. Two units need different names or codes.",
    )
