"""The lines of a scoring table or score sheet, as a tree of headings and criteria with its totals."""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from decimal import Decimal
from itertools import pairwise
from textwrap import shorten
from typing import Final, Literal

from services.portal.importing.account import SIGNATURE, Account
from services.portal.importing.answers import cell_key, digest
from services.portal.importing.cells import NUMERIC, Cell, CellError, Problem
from services.portal.importing.headers import NUMBER, ColumnSpec
from services.portal.importing.numbering import BULLET, Node, Outline, split_number
from services.portal.importing.prose import NOTE_MARK
from services.portal.importing.tables import Row, Table, text_around
from thidua.excel.faults import quoted
from thidua.excel.layout import is_signature_row, is_total_row, normalise_words
from thidua.words.codes import Word

_MAX_LISTED: Final = 300
CODE: Final = NUMBER._replace(headings=f"ma tieu chi, ma tc, ma so, ma, {NUMBER.headings}, code")
NAME: Final = ColumnSpec(
    "name",
    Word("Tên tiêu chí", "Criterion"),
    "ten tieu chi, tieu chi, noi dung tieu chi, noi dung, noi dung thi dua, noi dung danh gia, tieu chuan, "
    "tieu chi danh gia, chi tieu, criterion",
    is_main=True,
)
MAXIMUM: Final = ColumnSpec(
    "maximum",
    Word("Điểm tối đa", "Maximum points"),
    "diem toi da, diem chuan, thang diem, khung diem, toi da, diem quy dinh, diem chi tiet, maximum",
    unlike="tu cham, tu danh gia, tham dinh, cach, huong dan, diem tru, diem thuong, dat duoc",
    is_numeric=True,
)
GROUP: Final = ColumnSpec(
    "group",
    Word("Nhóm tiêu chí (đề mục)", "Group of criteria"),
    "nhom tieu chi, nhom noi dung",
    unlike="diem",
)
GROUP_MAXIMUM: Final = ColumnSpec(
    "group-maximum",
    Word("Điểm tối đa của nhóm", "A group's maximum"),
    "diem nhom, diem toi da nhom, diem toi da cua nhom, diem chuan nhom, diem muc",
)
GUIDANCE: Final = ColumnSpec(
    "guidance",
    Word("Hướng dẫn chấm", "Guidance"),
    "huong dan cham diem, huong dan cham, huong dan, cach cham diem, cach cham, cach tinh diem, cach tinh, "
    "cach tru diem, phuong phap cham, guidance",
    repeats=True,
    is_prose=True,
)
BONUS: Final = ColumnSpec(
    "bonus-points",
    Word("Điểm thưởng", "Bonus points"),
    "diem thuong, diem cong, muc thuong, muc cong, thuong, diem khuyen khich",
    unlike="tu cham, tu danh gia, tham dinh, cach, khen thuong",
)
MINUS: Final = ColumnSpec(
    "minus-points",
    Word("Điểm trừ", "Minus points"),
    "diem tru, muc tru, diem phat, tru",
    unlike="tu cham, tu danh gia, tham dinh, cach",
)
"""With ``BONUS``, the columns that say what a line adds or takes away."""

HARMLESS: Final = (
    "diem, so diem, muc diem, cham diem, tinh diem, danh gia, binh xet, xep loai, tieu chi, tieu chuan, chi tieu, nhiem vu, "
    "thanh phan, linh vuc, don vi, co quan, cum, khoi, ket qua, quy dinh, tung, phong trao, hang muc"
)
"""The phrases that change the meaning of no heading in a scoring table or score sheet."""

Kind = Literal["", "bonus", "minus", "total", "rank"]
_PART_OF_TABLE: Final = r"(?:phần |các )?(?:tổng |cộng )?"
_KINDS: Final[dict[Kind, re.Pattern[str]]] = {
    "bonus": re.compile(
        rf"{_PART_OF_TABLE}(?:điểm (?:thưởng|cộng(?! đồng)|khuyến khích)\b|diem thuong\b|thưởng$)"
    ),
    "minus": re.compile(
        rf"{_PART_OF_TABLE}(?:điểm (?:bị )?(?:trừ|phạt)\b|diem tru\b|trừ điểm$|trừ$|phạt$)"
    ),
    "total": re.compile(r"tổng (?:số )?điểm\b|tổng cộng\b|điểm tổng(?: cộng| hợp)?$"),
    "rank": re.compile(r"(?:xếp|thứ|xếp thứ) hạng$|hạng$|xếp thứ$|xep hang$|rank$"),
}
_TOTAL_OF_SOMETHING: Final = re.compile(
    r"tổng (?:số )?điểm (?:chỉ số|đánh giá|kiểm tra|xếp hạng|tiêu chí \D|(?-i:[A-Z]{3}))",
    re.IGNORECASE,
)
_AT_MOST: Final = r"tối đa|không (?:vượt )?quá|≤"
_POINTS_IN_NAME: Final = re.compile(
    rf"\s*(?:\(\s*(?:(?:điểm )?(?:{_AT_MOST}):?\s*)?([\d.,]+)\s*(?:điểm|đ)\s*\)"
    rf"|(?::|[,–-]? (?:{_AT_MOST}))\s*([\d.,]+)\s*điểm)[.:;]?$",
    re.IGNORECASE,
)
_POINTS_THEN_REMARK: Final = re.compile(
    rf"(?P<title>[^:]+?(?:(?:\(|: ?)(?:(?:{_AT_MOST}) )?[\d.,]+ ?(?:điểm|đ)(?:\)|(?= \()|(?![^()]*\)))|(?P<open>\()(?:(?:{_AT_MOST}) )?[\d.,]+ ?(?:điểm|đ)(?=[,;:])))"
    r"(?:[.,;:]\s*|\s+(?=[(A-ZĐ])|(?<=\))\s+)(?P<remark>\S.*)",
    re.DOTALL,
)
_LIMIT_IN_NAME: Final = re.compile(
    rf"(?:{_AT_MOST})(?: là)?:? ?(\d[\d,]*) ?(?:điểm|đ)\b(?!/)", re.IGNORECASE
)
_AROUND_MAXIMUM: Final = re.compile(
    rf"^\(?(?:(?:{_AT_MOST}):?|(?:từ )?0 ?(?:[-–]|đến))\s*|\s*\(?tối đa\)?$|\s*\(?\*+\)?$",
    re.IGNORECASE,
)
_FOOTNOTE: Final = re.compile(r"\(\*+\)|\*+|\(\d\)")
_FOOTNOTE_LINE: Final = re.compile(
    r"^(?:[-+] |[\w ]{1,12}: ?)?(\(\*+\)|\*+|\(\d\)).*(?:\n(?!(?:[-+] )?(?:\(?\*|\(\d\))).*)*",
    re.MULTILINE,
)
_RULE: Final = re.compile(
    r"(?:trừ|cộng|thưởng)(?: thêm| tối đa| không quá)?:? \d[\d.,]* ?(?:điểm|đ)\b|không (?:được )?(?:tính|chấm) điểm"
    r"|^\(?(?:ghi chú|lưu ý|chú ý)\b",
    re.IGNORECASE,
)
_CAP_ON_RULES: Final = re.compile(
    rf"điểm (?:bị )?(?:trừ|thưởng|cộng)\b.*(?:{_AT_MOST})|\btrừ (?:hết|{_AT_MOST})", re.IGNORECASE
)
_OF_A_CRITERION: Final = re.compile(r"điểm chuẩn|\b(?:mục|tiêu chí|nội dung)\b", re.IGNORECASE)
_UNFINISHED: Final = re.compile(r"(?:,|\b(?:do|và|của|các|về|theo|cho|với|tại|trong))$")
LINE_KINDS: Final = {
    "bonus": BONUS.label,
    "minus": MINUS.label,
    "tieu-chi": Word(
        "Tiêu chí, tính vào tổng điểm chuẩn", "A criterion, which counts in the total"
    ),
}
_NAME_OR_GUIDANCE: Final = {
    "ten": Word("Phần tiếp của tên tiêu chí ở trên", "The rest of the name above"),
    "huong-dan": Word("Hướng dẫn chấm", "Guidance"),
}


@dataclass(eq=False)
class Item:
    """
    A line of a scoring table, before it is classified as a criterion, a heading or guidance.

    ``fault`` is why its maximum cannot be read. A caption has no ``row``, and neither has a criterion that
    the file writes as a column.
    """

    name: str
    name_cell: Cell
    number_cell: Cell
    points_cell: Cell
    row: Row | None = None
    kind: Kind = ""
    points: Decimal | None = None
    fault: Problem | None = None
    is_cap: bool = False
    points_in_name: Decimal | None = None
    """The points that the name gives, if they differ from those in the cell."""
    has_unknown_number: bool = False
    guidance: list[str] = field(default_factory=list)
    extras: dict[ColumnSpec, Cell] = field(default_factory=dict)
    """The cells that it has in the columns ``BONUS`` and ``MINUS``."""

    @property
    def is_rule(self) -> bool:
        """Whether the line says how the criterion above it is scored, and so needs no maximum even if it is numbered."""
        return not self.has_points and bool(
            self.extras or _RULE.search(self.name) or _CAP_ON_RULES.search(self.name)
        )

    @property
    def has_points(self) -> bool:
        return self.points is not None or self.fault is not None


def kind_of(name: str) -> Kind:
    """Return whether a line's name makes it a bonus, a penalty, a total or a rank."""
    text = re.sub(r"\s*\(.*", "", name).lower()
    found = (kind for kind, pattern in _KINDS.items() if pattern.match(text))
    return next(found, "total" if normalise_words(text) and is_total_row([text]) else "")


def settle_group_column(table: Table) -> None:
    """Read a column of groups as the criteria themselves, if no other column names them."""
    if NAME.key not in table.meanings.values():
        table.meanings |= {c: NAME.key for c, key in table.meanings.items() if key == GROUP.key}


def _marks_of(*cells: Cell) -> list[str]:
    marks = (mark for cell in cells for mark in NOTE_MARK.findall(cell.text))
    return list(dict.fromkeys(marks))


def describe_extras(extras: Mapping[ColumnSpec, Cell]) -> list[str]:
    """Return a line of guidance for each figure in a column of bonus or minus points."""
    return [f"{spec.label.vi}: {cell.single_line_text}" for spec, cell in extras.items()]


def _is_cap_on_rules(name: str, parts: tuple[str, ...], row: Row) -> bool:
    """Return whether a line limits what the rules above it add or take away, although it reads like the title of a part."""
    has_columns = not row.table.columns.keys().isdisjoint((BONUS.key, MINUS.key))
    is_title = name.isupper() or "".join(parts).isupper()
    is_local = has_columns or _OF_A_CRITERION.search(name) or not kind_of(name)
    # A maximum in brackets is the line's own.
    has_maximum = (stated := _POINTS_IN_NAME.search(name)) and stated[1] and not kind_of(name)
    return bool(_CAP_ON_RULES.search(name) and is_local and not (is_title or has_maximum))


def is_caption(text: str) -> bool:
    parts, name = split_number(text)
    is_part = len(parts) == 1 and (parts[0].isupper() or bool(_POINTS_IN_NAME.search(name)))
    return is_part or kind_of(name) in {"bonus", "minus"}


def _split_details(text: str, *, needs_points: bool) -> tuple[str, list[str]]:
    """Return a line's name, and the guidance that follows it or the points in it."""
    title, *details = re.split(rf"\n(?=[{BULLET}+*•(])", text)
    title = NOTE_MARK.sub("", title)
    early = None if _POINTS_IN_NAME.search(title) else _POINTS_THEN_REMARK.fullmatch(title)
    if early and (needs_points or early["remark"].startswith("(")):
        title, remark = early.group("title", "remark")
        if early["open"]:
            title += ")"
            remark = remark.removesuffix(")")
        details.insert(0, remark)
    return title.replace("\n", " "), details


def _kind_of_line(name: str, parts: tuple[str, ...], row: Row | None) -> Kind:
    """Return a line's kind by its name, its number and the role that the user gave its row."""
    if row and row.is_total:
        return "total"
    if "".join(parts).isdecimal() and _TOTAL_OF_SOMETHING.match(name):
        return ""
    kind = kind_of(name) if name or parts else "total"
    is_given = row and (row.is_data or row.is_heading)
    return "" if is_given and kind not in {"bonus", "minus"} else kind


def _starts_with_name(row: Row, points: Cell, *, is_alone: bool) -> bool:
    """Return whether a row's first text is its name, although it stands in another column."""
    first = row.filled[0]
    return first != points and (row.is_total or (is_alone and not NUMERIC.fullmatch(first.text)))


def _take_extras(row: Row, name: Cell) -> dict[ColumnSpec, Cell]:
    extras = {spec: cell for spec in (BONUS, MINUS) for cell in row.cells(spec) if cell != name}
    row.table.account.use(*extras.values())
    return {spec: cell for spec, cell in extras.items() if cell.text.strip("-–—0")}


def _guidance_lines(row: Row, cells: Iterable[Cell]) -> Iterator[str]:
    for cell in cells:
        if NUMERIC.fullmatch(cell.text) and cell.column < row.table.grid.width:
            # A figure alone means nothing without its column's heading.
            yield f"{row.table.heading(cell.column).text}: {cell.text}"
        elif cell.text:
            yield cell.text


class CriteriaOutline:
    """The items of a table by their node in the tree, and each total or rank with the items and headings before it."""

    def __init__(self, account: Account) -> None:
        self.account, self.outline = account, Outline()
        self.items: list[Item] = []
        self.totals: list[tuple[Item, int, tuple[Node, ...]]] = []
        self._levels_of: Item | None = None
        self._group = ""
        self._footnotes: list[Cell] = []
        self._marks: set[str] = set()

    @classmethod
    def of_tables(
        cls, tables: Sequence[Table], is_line: Callable[[Row], bool] = lambda _: True
    ) -> CriteriaOutline:
        """Return the outline of tables that have a line in each row that passes *is_line*."""
        rows = (row for table in tables for row in table.rows(is_caption))
        return cls.of_rows(tables[0].account, filter(is_line, rows))

    @classmethod
    def of_rows(cls, account: Account, rows: Iterable[Row]) -> CriteriaOutline:
        source, tables = cls(account), {}
        for row in rows:
            source._add_row(row)
            tables[row.table.grid.number] = row.table
        source._add_footnotes([*source._footnotes, *text_around(list(tables.values()))])
        source.outline.assign_codes()
        for node in source.outline.root.walk():
            line = source[node].row
            if line and any(source[child].has_points for child in node.walk()):
                line.use_as_heading(())
        for line in filter(None, (item.row for item, *_ in source.totals)):
            line.table.totals.add(line.index)
        return source

    def adopt_notes(self) -> None:
        """Make each note that stands between two lines guidance of the line above. A table's body leaves such notes out."""
        for item, following in pairwise(self.items):
            top, below = item.name_cell, following.name_cell
            if top.grid is not below.grid:
                continue
            for row in range(top.row + 1, below.row):
                for cell in top.grid.filled_cells(row):
                    is_aside = self.account.marks.get(cell.position) == SIGNATURE
                    if is_aside and not is_signature_row([cell.text]):
                        item.guidance.append(cell.text)
                        self.account.use(cell)

    def __getitem__(self, node: Node) -> Item:
        return self.items[node.key]

    def _add_footnotes(self, cells: Iterable[Cell]) -> None:
        """Make each footnote guidance of the items with its mark. Of several for one mark, an item takes the next."""
        notes: dict[str, list[Cell]] = {}
        for cell in sorted(cells, key=lambda cell: cell.position):
            for match in _FOOTNOTE_LINE.finditer(cell.text):
                text = cell.text[match.start(1) : match.end()]
                notes.setdefault(match[1], []).append(cell._replace(text=text))
        for item in self.items:
            marks = _marks_of(item.name_cell, item.points_cell)
            for found in filter(
                None,
                (
                    notes.get(mark) or notes.get(mark.strip("()")) or notes.get(f"({mark})")
                    for mark in marks
                ),
            ):
                later = (note for note in found if note.position > item.name_cell.position)
                note = next(later, found[-1])
                item.guidance.append(note.text)
                self.account.use(note)

    def _add_row(self, row: Row) -> None:
        guidance = row.cells(GUIDANCE) or [row.cell(GUIDANCE, inherit=True)]
        name, number, points = self._take_group(row)
        is_alone = len(row.filled) == 1 and row.filled[0] not in (*guidance, points)
        if not name.text and _starts_with_name(row, points, is_alone=is_alone):
            name = row.filled[0]
        if name.position == number.position:
            number = number._replace(text="")
        is_loose = is_alone and not (row.is_caption or row.is_heading or number.text)
        if is_loose and self._add_loose_text(row, name):
            return
        self.account.use(name, number, *guidance)
        extras = _take_extras(row, name)
        is_continued = row.cell(NAME, inherit=True).text or guidance[0].text
        if self.items and is_continued and not (name.text or number.text):
            self._continue_item(row, points, guidance)
            self.items[-1].guidance += describe_extras(extras)
            return
        given = row.is_heading if row.is_heading or row.is_data else None
        item = self.add(name, number, points, None if row.is_caption else row, is_heading=given)
        item.extras = extras
        item.guidance += _guidance_lines(row, guidance)

    def _take_group(self, row: Row) -> tuple[Cell, Cell, Cell]:
        """Read a row's group, and return the cells of the line's name, number and points. A group alone is the line."""
        name, number, points, group = map(row.cell, (NAME, CODE, MAXIMUM, GROUP))
        if group.text and name.text and not row.is_total:
            return name, self._start_group(row, group, number), points
        if group.text and not name.text:
            name = group
        group_points = row.cell(GROUP_MAXIMUM)
        if not points.text and (group_points.text or name is group):
            points = group_points
        if group_points.text == points.text:
            self.account.use(group_points)
        return name, number, points

    def _start_group(self, row: Row, group: Cell, number: Cell) -> Cell:
        """Add the heading that stands beside its criteria, and return the number that is left for the criterion."""
        blank, points = number._replace(text=""), row.cell(GROUP_MAXIMUM)
        is_shared = number.text.isupper() or (row.index + 1, number.column) in row.table.merged_tops
        own, left = (
            (number, blank) if is_shared and number.column < group.column else (blank, number)
        )
        self.account.use(group, own, points)
        if group.text != self._group:
            self._group = group.text
            parts, text = split_number(group.text, own.text)
            # A group numbered 1 would be on the same level as a criterion numbered 1.
            if "".join(parts).isupper():
                self.add(group, own, points)
            else:
                self.add(group._replace(text=text), blank, points, is_heading=True)
        return left

    def _add_loose_text(self, row: Row, cell: Cell) -> bool:
        """
        Handle a row of text alone that is a footnote, follows a total or continues a name; return whether it is one.

        Text that belongs to no criterion stays unexplained, and so becomes a question.
        """
        text = cell.single_line_text
        # A bare star may be a bullet and (1) a number, unless a line above refers to it.
        mark = _FOOTNOTE.match(text)
        if mark and (mark[0].startswith("(*") or {mark[0], f"({mark[0]})"} & self._marks):
            self._footnotes.append(cell)
            return True
        parts = split_number(text).parts
        is_line = text.isupper() or "".join(parts).isalnum() or _POINTS_IN_NAME.search(text)
        if not (text and self.items) or is_line or kind_of(text) or row.is_data or row.is_total:
            return False
        if _RULE.search(text) and not (self.totals and self.totals[-1][1] == len(self.items)):
            return False
        if self.totals and self.totals[-1][1] == len(self.items):
            return True
        above = self.items[-1]
        is_open = above.has_points and self.outline.path[-1].written and above.name[-1:] not in ".;"
        if (
            parts
            or not is_open
            or above.name_cell.text.endswith(":")
            or re.search(r"^\(|\d ?đ|:(?: ?[-+]?\d[\d.,]*;?)?$", text)
        ):
            return False
        problem = cell.problem(f"“{quoted(text)}” là gì?", f"What is “{quoted(text)}”?")
        # A capital starts a sentence of its own, so such lines are all of one kind.
        is_sentence = text[0].isupper()
        options = dict(reversed(_NAME_OR_GUIDANCE.items())) if is_sentence else _NAME_OR_GUIDANCE
        key = f"hoi/{digest('sentence', cell.grid.number)}" if is_sentence else ""
        if _UNFINISHED.search(above.name) or self.account.ask(problem, options, key) == "ten":
            above.name += f" {text}"
            self.account.use(cell)
            return True
        return False

    def add(
        self,
        name: Cell,
        number: Cell,
        points: Cell,
        row: Row | None = None,
        *,
        is_heading: bool | None = None,
        choose: Callable[[Kind], Kind] = lambda kind: kind,
    ) -> Item:
        """Add the line with these cells. Its number may be in its name, and so may its points. By default, capitals make a heading."""
        written = number.single_line_text
        parts, text = split_number(name.text, written)
        if parts and name.text.startswith(f"{written} "):
            text = text.removeprefix(f"{written} ")
        self._marks.update(_marks_of(name, points))
        line, details = _split_details(
            text, needs_points="".join(parts).isalnum() and not points.text
        )
        item = Item(line, name, number, points, row, guidance=details)
        item.has_unknown_number = bool(written and name.text and not parts)
        _read_maximum(item)
        item.kind = _kind_of_line(item.name, parts, row)
        if self.items and row and not points.text and _is_cap_on_rules(line, parts, row):
            item = replace(item, name=line, points=None, kind="")
        if item.kind in {"bonus", "minus"}:
            item.kind = self._chosen_kind(item)
        else:
            item.kind = choose(item.kind)
        self._levels_of = None
        if item.kind in {"total", "rank"}:
            self.totals.append((item, len(self.items), tuple(self.outline.path)))
        else:
            self._place(
                item, parts, is_heading=item.name.isupper() if is_heading is None else is_heading
            )
        return item

    def confirm_unknown_numbers(self) -> bool:
        """Ask once about the row numbers that give their rows no place in the outline, and return whether none is in doubt."""
        cells = [item.number_cell for item in self.items if item.has_unknown_number]
        numbers = dict.fromkeys(f"“{quoted(cell.single_line_text)}”" for cell in cells)
        listed = shorten(", ".join(numbers), _MAX_LISTED, placeholder="…")
        is_settled = True
        for cell in cells:
            problem = cell.problem(
                f"Chưa đọc được số thứ tự {listed}. Hãy bấm vào ô và đánh số như I, 1.2 hoặc a). Dòng không có số được xếp vào mục có số ở trên, nếu có.",
                f"The row number {listed} is not recognised. Press its cell and number it like I, 1.2 or a). A row without a number belongs to any numbered row above it.",
            )
            if not self.account.confirm(
                problem, "Coi như không có số", "Read it without a number", is_safe=False
            ):
                is_settled = False
        return is_settled

    def _place(self, item: Item, parts: tuple[str, ...], *, is_heading: bool) -> None:
        path = self.outline.path
        is_part = "".join(parts).isupper()
        if item.kind and is_part and path and path[0].style == "1":
            # Part II follows criteria 1 and 2 of a first part that has no heading.
            path.clear()
        if item.row and item.row.is_heading and not is_part:
            # Under its own number, the heading would be on the level of the rows below it.
            parts = ()
        self.outline.add(len(self.items), parts, is_heading=is_heading or bool(item.kind))
        self.items.append(item)

    def _chosen_kind(self, item: Item) -> Kind:
        """Return what a line that is named like a bonus or a penalty is, which the user can change."""
        if any(self[node].kind == item.kind for node in self.outline.path):
            # "Cộng điểm thưởng" adds up a part that has begun.
            return "total" if item.name.lower().startswith(("tổng", "cộng")) else ""
        name = quoted(item.name)
        problem = item.name_cell.problem(f"“{name}” là", f"“{name}” is")
        key = f"hoi/{digest(cell_key(item.name_cell), item.name)}"
        chosen = self.account.assume(problem, LINE_KINDS, item.kind, key)
        return "bonus" if chosen == "bonus" else "minus" if chosen == "minus" else ""

    def _continue_item(self, row: Row, points: Cell, guidance: Sequence[Cell]) -> None:
        """Add a row that shares the name above it: more guidance, or one more level or part of that criterion."""
        owner = self._levels_of or self.items[-1]
        if not points.text:
            lines = self.items[-1].guidance
            lines += [cell.text for cell in guidance if cell.text and cell.text not in lines]
            return
        if self._levels_of is None and owner.has_points and owner.guidance:
            # The criterion's own row describes the first level.
            self._add_level(
                owner.name_cell._replace(text=owner.guidance.pop()), owner.points_cell, None
            )
            owner.points = owner.fault = None
        self._add_level(guidance[0], points, row)
        self._levels_of = owner

    def _add_level(self, name: Cell, points: Cell, row: Row | None) -> None:
        item = Item(split_number(name.single_line_text).text, name, name, points, row)
        _read_maximum(item)
        self.outline.add(len(self.items), ("•",))
        self.items.append(item)


def _read_maximum(item: Item) -> None:
    """Read an item's maximum from its cell, from the end of its name, or from both if they agree."""
    cell, stated = item.points_cell, _POINTS_IN_NAME.search(item.name)
    item.is_cap = bool(re.search(_AT_MOST, f"{item.name} {cell.text}".lower()))
    try:
        item.points = cell._replace(
            text=_AROUND_MAXIMUM.sub("", cell.single_line_text)
        ).parse_number()
        in_name = stated and item.name_cell._replace(text=stated[1] or stated[2]).parse_number()
    except CellError as error:
        item.fault = error.problem
        return
    if stated and item.points in {None, in_name}:
        item.name, item.points = item.name[: stated.start()], in_name
    elif stated and stated[1] and "mỗi" not in item.name.lower():
        item.points_in_name = in_name or None
    elif (
        item.points is None
        and kind_of(item.name) == "bonus"
        and (limit := _LIMIT_IN_NAME.search(item.name))
    ):
        with suppress(CellError):
            item.points = cell._replace(text=limit[1]).parse_number()
    item.name = item.name.rstrip(":")
