"""The reader of a scoring table: criteria with their codes, headings, guidance and checked sums."""

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from decimal import Decimal
from functools import cached_property, partial
from itertools import accumulate, pairwise
from textwrap import shorten
from typing import Final, Literal, NamedTuple

from pydantic import ValidationError

from services.portal.features.importing.outline import (
    BONUS,
    CODE,
    GROUP,
    GROUP_MAXIMUM,
    GUIDANCE,
    HARMLESS,
    LINE_KINDS,
    MAXIMUM,
    MINUS,
    NAME,
    CriteriaOutline,
    Item,
    describe_extras,
    is_caption,
    kind_of,
    settle_group_column,
)
from services.portal.importing.account import BY_USER, CHECKED, Account
from services.portal.importing.answers import IGNORE, digest
from services.portal.importing.cells import (
    Cell,
    CellError,
    Problem,
    format_number,
    is_none_mark,
)
from services.portal.importing.column_splits import split_columns
from services.portal.importing.finding import find_tables
from services.portal.importing.headers import ignored_columns
from services.portal.importing.heading_fields import fill_from_headings, offer_heading_fields
from services.portal.importing.numbering import BULLET, HEADING, Node
from services.portal.importing.tables import LEAVE_OUT, Table, is_sheet
from thidua.client.validation import FormFault, faults_in
from thidua.contracts.rulebook import AdjustmentItem, CriterionV3, parents
from thidua.excel.faults import quoted
from thidua.words.codes import Word
lazy from services.portal.importing.captions import Caption

OWN_WORDS: Final = "tu cham, diem tu cham, don vi tu cham, dv cham, tu danh gia, diem tu danh gia, tu nhan, tu de xuat"
AGREED_WORDS: Final = (
    "cum cham, khoi cham, diem cum cham, diem khoi cham, thong nhat, diem thong nhat, tham dinh, "
    "diem tham dinh, cham cheo, hoi dong cham, hd cham, cum danh gia, khoi danh gia, chinh thuc"
)
OTHER_WORDS: Final = (
    "don vi tinh, dvt, ket qua thuc hien, ke hoach, thuc hien, don vi theo doi, co quan theo doi, don vi chu tri, "
    "binh quan, diem binh quan, trung binh, diem trung binh, chenh lech"
)
_SCORES: Final = ignored_columns(
    "scores",
    Word("Điểm của đơn vị, nhập ở thẻ Điểm", "A unit's scores, which the Scores tab imports"),
    f"{OWN_WORDS}, {AGREED_WORDS}, diem dat duoc, diem dat, giai trinh, thuyet minh",
)
FIELDS: Final = (
    CODE,
    NAME._replace(required=True),
    MAXIMUM._replace(headings=f"{MAXIMUM.headings}, so diem, muc diem, diem, points"),
    GUIDANCE._replace(
        headings=f"{GUIDANCE.headings}, ghi chu, minh chung, tai lieu kiem chung, yeu cau",
        unlike="giai trinh",
    ),
    BONUS,
    MINUS,
    GROUP,
    GROUP_MAXIMUM,
    _SCORES,
    ignored_columns("other", Word("Không thuộc tiêu chí", "Not part of a criterion"), OTHER_WORDS),
)
SEPARATE: Final = Word("Điểm thưởng, điểm trừ", "Bonus or minus points")
SECTION: Final = Word("Một phần của bảng", "A section of the table")
ITEM_STEMS: Final = {"bonus": "muc-thuong", "minus": "muc-tru"}

_MAX_GROUPS: Final = 16
"""The number of top-level groups that a rulebook may have."""
_MAX_DOTS: Final = 4
_MAX_NAME: Final = 300
_LEVEL_WORDS: Final = re.compile(
    r"\b(?:đạt|từ|dưới|trên|không|chưa|loại|mức|xuất sắc|tốt|khá|trung bình|đúng hạn|trễ|chậm|hoàn thành)\b|%"
)
_DEDUCTION: Final = re.compile(r"^[-–]|trừ|/ ?[^\d ]", re.IGNORECASE)
_LEVELS_OR_PARTS: Final = {
    "muc": Word("Các mức điểm: chỉ được một mức", "Levels, of which one applies"),
    "phan": Word("Các phần: cộng lại", "Parts, which add up"),
}
_EACH_OR_AT_MOST: Final = {
    "moi-lan": Word("Điểm cho mỗi lần", "Each time"),
    "toi-da": Word("Mức tối đa trong năm", "At most, in the year"),
}
_LIKE_EXTRA: Final = re.compile(
    r"^(?:thưởng|cộng điểm|trừ điểm)\b|\b(?:điểm (?:thưởng|cộng(?! đồng)|khuyến khích)|bị trừ điểm$|điểm trừ\)?$)|^(?:khung |thang điểm |tiêu chuẩn )?xếp loại thi đua$|^(?-i:XẾP LOẠI)$",
    re.IGNORECASE,
)
_LINE_KINDS: Final = {**LINE_KINDS, IGNORE: LEAVE_OUT}
_EACH: Final = re.compile(
    r"(\d+(?:[.,]\d\d?)?) ?(?:điểm|đ) ?/|\bmỗi\b\D*(\d+(?:[.,]\d\d?)?) ?điểm", re.IGNORECASE
)
_POINTS: Final = re.compile(r"(?<![\d.,])(\d+(?:[.,]\d\d?)?) ?(?:điểm|đ)\b", re.IGNORECASE)
_FIGURE_OF_POINTS: Final = re.compile(
    r"(?<![\d.,])(\d[\d.,]*) ?(?:điểm|đ)\b|\bđiểm\b[^\d()]{0,12}(\d[\d.,]*) ?(?:\)|$)",
    re.IGNORECASE,
)
_UP_TO: Final = re.compile(r"\b(?:tối đa|không quá|đến) \d", re.IGNORECASE)
_OWN_CODE: Final = re.compile(r"(?![IVX]+\b)[^\W\d]{2,}[ .-]?\d")
"""A code such as TC1, as opposed to a number of an outline."""
_ZERO: Final = Decimal(0)
_ROWS: Final = "cac-dong"
_CEILING: Final = "toi-da"
CORRECT_A_PART: Final = Word(
    "Nếu số sai là điểm của một tiêu chí, hãy bấm vào ô của tiêu chí đó để sửa, thay vì sửa ô này.",
    "If the wrong figure is a criterion's, press its cell and correct that instead.",
)


class ParsedCriteria(NamedTuple):
    """The criteria of a scoring table, their total, the limit on bonus points, the headings that cap their rows, and the bonus and minus items."""

    criteria: tuple[CriterionV3, ...]
    total: Decimal
    bonus_cap: Decimal | None
    capped: tuple[str, ...]
    adjustment_items: tuple[AdjustmentItem, ...]


def find_scoring_tables(
    account: Account,
    is_unit: Callable[[str], object],
    aside: Mapping[int, Word | Problem] = frozendict(),
) -> list[Table]:
    """Return the tables that hold criteria, except in the grids set *aside*. *is_unit* tells whether a heading is a unit's name."""

    def refine(table: Table) -> None:
        settle_group_column(table)
        for column, texts in enumerate(table.header.levels):
            if any(map(is_unit, texts)):
                table.meanings[column] = _SCORES.key

    tables = find_tables(account, FIELDS, refine, is_part=is_sheet, harmless=HARMLESS, aside=aside)
    for table in tables:
        split_columns(table)
    sheets = list(filter(is_sheet, tables))
    fill_from_headings(tables, partial(_field_of_sheet, sheets), is_outline=True)
    return tables


def _field_of_sheet(sheets: Sequence[Table], table: Table, label: Caption) -> str:
    """Return the field of groups if a sheet without a heading has bonus or minus points, or several start with number 1."""
    if not (is_sheet(table) and sheets[1:]):
        return ""
    if any(row.is_caption or row.number.isupper() for row in table.rows(is_caption)):
        return ""
    starts = [row.number for sheet in sheets for row in sheet.body[:1]]
    return GROUP.key if kind_of(label.name) in ITEM_STEMS or starts.count("1") > 1 else ""


def read_criteria(source: CriteriaOutline) -> ParsedCriteria:
    """Read a scoring table, and check that every heading and total agrees with its criteria."""
    source.adopt_notes()
    for table in source.account.tables.values():
        offer_heading_fields(table, SECTION)
    return _CriteriaReader(source).read()


class _CriteriaReader:
    """The reader that decides which items of an outline are criteria, which are headings and which are guidance."""

    def __init__(self, source: CriteriaOutline) -> None:
        self._source, self._account, self._root = source, source.account, source.outline.root
        self._bonus: Decimal | None = None
        self._items: list[AdjustmentItem] = []
        self._bonus_parts: dict[Node, Decimal] = {}
        self._sums: dict[Node, Decimal] = {}
        self._children = {node: list(node.children) for node in (self._root, *self._root.walk())}
        self._guidance = {
            node: [*describe_extras(source[node].extras), *source[node].guidance]
            for node in self._root.walk()
        }
        self._capped: list[Node] = []
        self._is_doubtful = False
        """Whether a question about a criterion makes the sums meaningless."""

    def read(self) -> ParsedCriteria:
        if not self._source.confirm_unknown_numbers():
            self._is_doubtful = True
        self._remove_bonus_and_penalties(self._root, 1)
        self._account.use(*(self._source[node].points_cell for node in self._walk(self._root)))
        self._read_bonus_column()
        total = self._resolve_children(self._root)
        is_confirmed = self._check_totals(total)
        # Under a ceiling, a subtotal that counts twice leaves the table's total right.
        if not is_confirmed or not all(self._source[node].is_cap for node in self._capped):
            self._check_unnumbered_sums()
        criteria = tuple(self._iter_criteria())
        if not criteria and not self._account.doubts:
            message = ("Không thấy tiêu chí nào có điểm.", "No criterion with points was found.")
            self._account.ask(Problem(*message))
        capped = tuple(self._prefix + node.code for node in self._capped)
        self._account.totals |= {format_number(total), format_number(total + (self._bonus or 0))}
        return ParsedCriteria(criteria, total, self._bonus, capped, tuple(self._items))

    def _walk(self, parent: Node) -> Iterator[Node]:
        for node in self._children[parent]:
            yield node
            yield from self._walk(node)

    def _ask(self, problem: Problem) -> None:
        self._is_doubtful = True
        self._account.ask(problem)

    def _remove_bonus_and_penalties(self, parent: Node, depth: int) -> None:
        """Remove the sections for bonus and penalty points, which are awarded separately and not self-assessed."""
        for node in parent.children:
            item = self._source[node]
            kind = item.kind if item.kind and depth >= 0 else self._ask_about_kind(node)
            if kind not in {"bonus", "minus", IGNORE}:
                self._remove_bonus_and_penalties(node, depth - 1 if item.points is None else -1)
                continue
            self._children[parent].remove(node)
            cells = [self._source[other].points_cell for other in (node, *node.walk())]
            names = (self._source[other].name_cell for other in (node, *node.walk()))
            reason = BY_USER if kind == IGNORE else SEPARATE
            self._account.marks.update((cell.position, reason) for cell in names)
            if kind == IGNORE:
                self._account.ignore(BY_USER, cells)
                continue
            parts = [self._source[child] for child in node.children]
            first = len(self._items)
            self._add_items(node, "bonus" if kind == "bonus" else "minus")
            if kind == "minus":
                self._note_minus_limit(item, self._items[first:])
            else:
                if item.fault:
                    self._ask(item.fault)
                is_known = not any(part.fault for part in parts)
                below = sum((part.points or _ZERO for part in parts if is_known), _ZERO)
                self._bonus = (self._bonus or _ZERO) + (item.points or below) or None
                self._bonus_parts[node] = item.points or below
                self._account.use(item.points_cell)
                if item.points is None and re.search(r"\d", " ".join([item.name, *item.guidance])):
                    problem = item.points_cell.problem(
                        f"Chưa đọc được mức điểm thưởng tối đa trong “{quoted(item.name)}”.",
                        f"The limit on bonus points in “{quoted(item.name)}” cannot be read.",
                    )
                    vi, en = (
                        (f"Lấy {format_number(below)}", f"Use {below.normalize():f}")
                        if below
                        else ("Không ghi mức tối đa", "Set no limit")
                    )
                    self._account.confirm(problem, vi, en)
            self._account.ignore(SEPARATE, cells)
            self._account.note(
                f"Phần “{item.name}” không thành tiêu chí và không tính vào tổng điểm: điểm này ghi riêng cho từng đơn vị.",
                f"“{item.name}” does not become a criterion and is not in the total: these points are entered for each unit.",
            )

    def _ask_about_kind(self, node: Node) -> str:
        """Ask about a line with points that speaks of a bonus or a penalty where criteria stand."""
        item = self._source[node]
        is_remarked = any(
            kind_of(line) in {"bonus", "minus"} and not re.search(r"\d", line)
            for line in item.guidance
        )
        has_points = (item.points or 0) > 0 or any(
            self._source[child].points for child in node.children
        )
        if not (has_points and (item.kind or is_remarked or _LIKE_EXTRA.search(item.name))):
            return ""
        problem = item.name_cell.problem(
            f"“{quoted(item.name)}” là tiêu chí, hay là điểm thưởng, điểm trừ?",
            f"Is “{quoted(item.name)}” a criterion, or bonus or minus points?",
        )
        likely = item.kind or "tieu-chi"
        answer = self._account.ask(problem, {likely: _LINE_KINDS[likely]} | _LINE_KINDS)
        self._is_doubtful |= not answer
        return answer

    def _note_minus_limit(self, part: Item, items: list[AdjustmentItem]) -> None:
        """Say that a limit on all minus points is not applied, unless the items' ceilings imply it."""
        limit, ceilings = abs(part.points or _ZERO), [item.maximum for item in items]
        is_implied = items and None not in ceilings and sum(filter(None, ceilings)) <= limit
        if (limit or part.is_cap) and not is_implied:
            stated = quoted(f"{part.name_cell.single_line_text} {part.points_cell.text}".strip())
            self._account.note(
                f"Mức tối đa ở “{stated}” không được lưu: sổ chỉ giới hạn từng mục điểm trừ, không giới hạn tổng điểm trừ.",
                f"The limit in “{stated}” is not stored: the rules limit each minus item, and not their sum.",
            )

    def _add_items(self, part: Node, kind: Literal["bonus", "minus"]) -> None:
        """Make an item of each line that states its points."""
        self._leave_unread(_cells_beside(self._source[part]))
        for node in part.children:
            item, below = self._source[node], [self._source[other] for other in node.walk()]
            if below and (not item.has_points or any(row.has_points for row in below)):
                self._add_items(node, "minus" if item.kind == "minus" else kind)
            elif found := self._adjustment_item(item, below, kind):
                self._items.append(found)
                self._account.use(item.name_cell, item.points_cell)
            else:
                self._account.note(
                    f"“{quoted(item.name)}” không thành mục riêng: điểm này gõ vào dòng điểm thưởng, điểm trừ chung.",
                    f"“{quoted(item.name)}” does not become an item: type its points in the general bonus or minus row.",
                )

    def _leave_unread(self, cells: Iterable[Cell]) -> None:
        """Ask about text beside bonus and minus points, which, unlike a criterion, keep no guidance."""
        for cell in cells:
            table = self._account.tables[cell.grid.number]
            self._account.leave_unread(table.column_name(cell.column), [cell])

    def _adjustment_item(
        self, item: Item, remarks: Sequence[Item], kind: Literal["bonus", "minus"]
    ) -> AdjustmentItem | None:
        """Return a line's item. Its figure is a ceiling, and only its wording can fix the points."""
        lines = [line for row in (item, *remarks) for line in (row.name, *row.guidance)]
        text = " ".join([*lines, item.points_cell.text] if item.fault else lines)
        stated = {Decimal(figure.replace(",", ".")) for figure in _POINTS.findall(text)} - {_ZERO}
        points, maximum = None, abs(item.points or _ZERO) or None
        each = _EACH.search(text)
        is_repeated = not item.is_cap and "mỗi" in item.name.lower()
        if each:
            points = Decimal((each[1] or each[2]).replace(",", "."))
        elif is_repeated:
            points, maximum = maximum, None
        elif stated and not (item.is_cap or _UP_TO.search(text)):
            points = maximum
        # Other figures are levels, which fixed points could not give.
        if stated - {points, maximum} or (points and maximum and points > maximum):
            points = None
        is_open = maximum and not (each or is_repeated or item.is_cap)
        if not is_open:
            beside = _cells_beside(item, *remarks)
            self._leave_unread(cell for cell in beside if not _POINTS.search(cell.text))
        if is_open and not all(map(is_none_mark, lines[1:])) and self._is_for_each_time(item):
            points, maximum = maximum, None
        if not (points or maximum) or (kind == "bonus" and (item.points or 0) < 0):
            return None
        values = {
            "code": f"{ITEM_STEMS[kind]}-{1 + sum(one.kind == kind for one in self._items)}",
            "kind": kind,
            "name_vi": self._account.tidy_name(item.name_cell._replace(text=item.name)),
            "points": points,
            "maximum": maximum,
        }
        with suppress(ValidationError):
            return AdjustmentItem.model_validate({name: one for name, one in values.items() if one})
        return None

    def _is_for_each_time(self, item: Item) -> bool:
        """Ask, once for all items with text beside them, whether their figures are ceilings."""
        problem = item.points_cell.problem(
            "Sổ không đọc lời ghi cạnh các mục điểm thưởng, điểm trừ tô vàng. Số điểm của các mục đó là điểm mỗi lần hay mức tối đa? Mục nào khác thì sửa sau ở thẻ Quy chế.",
            "The text beside the highlighted bonus and minus items is not read. Are their points given each time, or at most? Change any exception on the Rules tab afterwards.",
        )
        return self._account.ask(problem, _EACH_OR_AT_MOST, self._items_key, "") == "moi-lan"

    @cached_property
    def _items_key(self) -> str:
        return f"hoi/{digest([(item.name, item.guidance) for item in self._source.items])}"

    def _read_bonus_column(self) -> None:
        """Take the limit on bonus points from the total row. A line's own bonus stays in its guidance, like its deductions."""
        if not any(BONUS in item.extras for item in self._source.items):
            return
        self._account.note(
            "Cột điểm thưởng được ghi vào hướng dẫn chấm và không tính vào tổng điểm: điểm này gõ vào dòng điểm thưởng của từng đơn vị.",
            "The column of bonus points becomes guidance and is not in the total: type these points in each unit's bonus row.",
        )
        totals = (
            item.extras[BONUS]
            for item, _, path in self._source.totals
            if BONUS in item.extras and self._is_whole(item, path)
        )
        for cell in totals:
            with self._account.asking():
                self._bonus = cell.parse_number() or self._bonus

    def _is_whole(self, total: Item, path: Iterable[Node]) -> bool:
        """Return whether a total is that of the whole table, and not of a part that is still open."""
        parts = self._children[self._root]
        return len(parts) == 1 or total.points not in {self._source[node].points for node in path}

    def _resolve_children(self, parent: Node) -> Decimal:
        """Treat the child rows that have no points as guidance text, and return the sum of the other children's points."""
        kept: list[Node] = []
        for node in self._children[parent]:
            item, target = self._source[node], kept[-1] if kept else parent
            if any(self._source[other].has_points for other in (node, *self._walk(node))):
                self._sums[node] = self._resolve_maximum(node)
                kept.append(node)
            elif node.style.startswith(BULLET) and target is not self._root:
                self._merge_into_guidance(target, [node])
            elif self._holds_rules(node) and target is not self._root:
                # A numbered rule stands beside the parts of its criterion, not under the last of them.
                self._merge_into_guidance(target if parent is self._root else parent, [node])
            elif node.children and not self._children[node]:
                continue
            elif node.style != HEADING or node.children or kept:
                name = quoted(item.name)
                self._ask(
                    item.points_cell.problem(
                        f"“{name}” chưa có điểm tối đa.", f"“{name}” has no maximum."
                    )
                )
        self._children[parent] = kept
        return sum((self._sums[node] for node in kept), _ZERO)

    def _holds_rules(self, node: Node) -> bool:
        """Return whether a line without points is a rule, or a label such as "Điểm trừ:" over nothing but rules."""
        item = self._source[node]
        is_label = kind_of(item.name) in {"bonus", "minus"} or item.name_cell.text.endswith(":")
        return item.is_rule or (
            is_label and bool(node.children) and all(map(self._holds_rules, node.children))
        )

    def _resolve_maximum(self, node: Node) -> Decimal:
        """Return the maximum points of a criterion or heading, after checking them against the rows below it."""
        item = self._source[node]
        maximum = item.points
        if node.children and maximum is not None and node.code.count(".") >= _MAX_DOTS:
            self._account.note(
                f"Sổ có nhiều nhất năm cấp tiêu chí, nên các dòng dưới “{quoted(item.name)}” ghi vào hướng dẫn chấm.",
                f"Criteria have at most five levels, so the rows under “{quoted(item.name)}” become its guidance.",
            )
            self._merge_into_guidance(node, node.children)
            self._children[node] = []
        elif self._rows_are_levels(node):
            levels = (self._source[child].points or _ZERO for child in node.children)
            maximum = max(levels, default=_ZERO) if maximum is None else maximum
            if any(self._source[child].has_points for child in node.walk()):
                self._account.note(
                    f"Các dòng dưới “{quoted(item.name)}” được hiểu là các mức điểm, không cộng lại, và ghi vào hướng dẫn chấm.",
                    f"The rows under “{quoted(item.name)}” are read as levels, which do not add up, and become its guidance.",
                )
            self._merge_into_guidance(node, node.children)
            self._children[node] = []
        below = self._resolve_children(node)
        if item.fault:
            self._ask(item.fault)
        bonus = sum(self._bonus_parts.get(other, _ZERO) for other in node.walk())
        if self._children[node] and maximum in {None, below} and not item.points_in_name:
            stated = _points_in(item.name_cell)
            if stated and {below, below + bonus}.isdisjoint(stated):
                return self._ask_about_unused_points(node, max(stated), below)
        if maximum is None or (bonus and below and maximum == below + bonus):
            return below
        if item.points_in_name:
            problem = item.points_cell.problem(
                f"Tên tiêu chí ghi {format_number(item.points_in_name)} điểm, còn ô này ghi {format_number(maximum)}.",
                f"The name says {item.points_in_name.normalize():f} points, but this cell says {maximum.normalize():f}.",
            )
            self._account.confirm(problem, "Lấy số trong ô", "Use the cell's", is_safe=False)
        if maximum < 0:
            self._ask(
                item.points_cell.problem(
                    "Điểm tối đa không được âm.", "A maximum cannot be negative."
                )
            )
        elif self._children[node] and below != maximum:
            if self._takes_rows(node, maximum, below):
                return below
            if below > maximum:
                self._capped.append(node)
        return maximum

    def _ask_about_unused_points(self, node: Node, stated: Decimal, below: Decimal) -> Decimal:
        """Return the maximum of a heading whose wording has other points than its rows."""
        if self._is_doubtful:
            return below
        options = {_ROWS: _take_rows(below)}
        if stated < below:
            options[_CEILING] = _take_ceiling(stated)
        problem = _wrong_sum(self._source[node].name_cell, stated, below)
        answer = self._account.ask(problem, options, guess="")
        if answer == _CEILING:
            self._capped.append(node)
            return stated
        return below

    def _takes_rows(self, node: Node, stated: Decimal, below: Decimal) -> bool:
        """Ask about a heading that differs from the sum of its rows, unless its own words make it their ceiling."""
        item, options = self._source[node], {_ROWS: _take_rows(below)}
        if below > stated:
            vi = f"chỉ tính tối đa {format_number(stated)} điểm"
            en = f"count up to {stated.normalize():f} points"
            if item.is_cap and all(self._sums[child] <= stated for child in self._children[node]):
                self._account.note(
                    f"Các dòng của “{quoted(item.name)}” cộng lại được {format_number(below)} điểm, nhưng {vi}.",
                    f"The rows of “{quoted(item.name)}” add up to {below.normalize():f}, but {en}.",
                )
                return False
            options[_CEILING] = _take_ceiling(stated)
        if self._is_doubtful:
            return False
        problem = _wrong_sum(item.points_cell, stated, below)
        return self._account.ask(problem, options, guess="") == _ROWS

    def _rows_are_levels(self, node: Node) -> bool:
        """Return whether the rows under a criterion are alternative scores or remarks, and not parts that add up."""
        item, rows = self._source[node], [self._source[child] for child in node.children]
        below = [self._source[child] for child in node.walk()]
        if not any(row.has_points for row in below):
            return item.has_points
        points = _points_of(rows)
        if item.fault or not all(child.style.startswith((BULLET, "a")) for child in node.walk()):
            return _start_at_maximum(item, points, len(below)) and self._ask_about_levels(item)
        if any(map(_is_unreadable, below)):
            return False
        if item.points is not None:
            return _fall_to_nothing(item.points, points) or _are_alternatives(
                item.points, rows, below
            )
        if 0 in points:
            return True
        return _read_like_levels(
            rows, has_totals=bool(self._source.totals)
        ) and self._ask_about_levels(item)

    def _ask_about_levels(self, item: Item) -> bool:
        if item.row and item.row.is_heading:
            return False
        problem = item.name_cell.problem(
            f"Các dòng dưới “{quoted(item.name)}” là gì?",
            f"What are the rows under “{quoted(item.name)}”?",
        )
        answer = self._account.ask(problem, _LEVELS_OR_PARTS)
        self._is_doubtful |= not answer
        return answer == "muc"

    def _merge_into_guidance(self, target: Node, nodes: Iterable[Node]) -> None:
        lines = self._guidance[target]
        for node in nodes:
            for item in (self._source[other] for other in (node, *node.walk())):
                points = item.points_cell.single_line_text or (
                    format_number(item.points) if item.points else ""
                )
                figures = [points, *(line.lower() for line in describe_extras(item.extras))]
                said = "; ".join(filter(None, figures))
                name = item.name.rstrip(".;") if said else item.name
                lines.append(
                    f"- {name}: {points}"
                    if said == points != ""
                    else f"- {name} ({said})"
                    if said
                    else f"- {name}"
                )
                lines += [line for line in item.guidance if line not in lines]

    def _check_totals(self, total: Decimal) -> bool:
        """Check the file's totals, and return whether one of them is that of the whole table."""
        is_confirmed, whole = False, {total, total + (self._bonus or 0)}
        for item, position, path in self._source.totals:
            self._account.ignore(CHECKED, [item.points_cell])
            before = (
                self._sums[node] for node in self._children[self._root] if node.key < position
            )
            possible = {*whole, sum(before, _ZERO), self._bonus, *map(self._sums.get, path)}
            is_confirmed |= item.points in whole
            if self._is_doubtful:
                continue
            if item.fault:
                self._account.ask(item.fault)
            elif item.points is not None and item.points not in possible:
                problem = _wrong_sum(item.points_cell, item.points, total)
                self._account.ask(problem, {_ROWS: _take_rows(total)}, guess="")
        return is_confirmed

    def _check_unnumbered_sums(self) -> None:
        """Ask about an unnumbered row that equals the rows after it or all rows before it, and so may be counted twice."""
        for siblings in self._children.values():
            sums = list(
                accumulate((self._sums.get(node, _ZERO) for node in siblings), initial=_ZERO)
            )
            places = {total: place for place, total in enumerate(sums)}
            for place, node in enumerate(siblings):
                points, item = self._sums.get(node), self._source[node]
                if node.written or self._children[node] or not points:
                    continue
                if places.get(sums[place + 1] + points, 0) > place + 2 or (
                    place > 1 and sums[place] == points
                ):
                    problem = item.name_cell.problem(
                        f"“{quoted(item.name)}” bằng các dòng bên cạnh cộng lại. Nếu là đề mục hay dòng tổng, hãy bỏ qua dòng này.",
                        f"“{quoted(item.name)}” equals the sum of the rows next to it. If it is their heading or total, leave it out.",
                    )
                    self._account.confirm(problem, "Đây là một tiêu chí", "It is a criterion")

    @property
    def _prefix(self) -> str:
        groups = {node.code.partition(".")[0] for node in self._children[self._root]}
        return "A." if len(groups) > _MAX_GROUPS else ""

    def _iter_criteria(self) -> Iterator[CriterionV3]:
        """Yield the scoring criteria in order. A top-level heading is stored as the section title of the first criterion under it."""
        prefix, top, section = self._prefix, set(self._children[self._root]), None
        seen: dict[str, Node] = {}
        rewritten: list[str] = []
        renumbered: set[Node] = set()
        for node in self._walk(self._root):
            if node in renumbered:
                continue
            item, code = self._source[node], prefix + node.code
            whole = self._account.tidy_name(item.name_cell._replace(text=item.name))
            name = shorten(whole, _MAX_NAME, placeholder="…")
            guidance = "\n".join([whole] * (name != whole) + self._guidance[node])
            above = (seen[other] for other in parents(code) if other in seen)
            rival = seen.get(code) or next(
                (other for other in above if not self._children[other]), None
            )
            seen.setdefault(code, node)
            if rival is not None:
                # The codes below it change with its number.
                renumbered.update(node.walk())
                cell = self._source[rival].name_cell
                row = cell.grid.row_label(cell.row)
                self._account.ask(
                    item.number_cell.problem(
                        f"Số {prefix}{rival.code} đã dùng ở dòng {row}. Hãy đánh số lại.",
                        f"Number {prefix}{rival.code} is already used in row {row}. Renumber it.",
                    )
                )
            elif (
                node in top
                and self._children[node]
                and name
                and not guidance
                and node not in self._capped
            ):
                section = shorten(f"{code}. {name}", _MAX_NAME, placeholder="…")
            else:
                written = (item.row.cell(CODE) if item.row else item.number_cell).single_line_text
                if _OWN_CODE.match(written) and written != code:
                    rewritten.append(f"{written} → {code}")
                try:
                    yield CriterionV3(
                        code=code,
                        group=code.partition(".")[0],
                        name_vi=name,
                        maximum=self._sums[node],
                        section=section,
                        guidance=guidance or None,
                    )
                except ValidationError as error:
                    self._account.ask(_invalid_criterion(item, faults_in(error)[0]))
                section = None
        if listed := shorten(", ".join(rewritten), _MAX_NAME, placeholder="…"):
            self._account.note(
                f"Mã tiêu chí trong tệp được ghi lại theo cách đánh số của sổ: {listed}.",
                f"The file's codes of criteria are rewritten: {listed}.",
            )


def _cells_beside(*items: Item) -> list[Cell]:
    return [cell for item in items if item.row for cell in item.row.cells(GUIDANCE)]


def _points_of(rows: Iterable[Item]) -> list[Decimal]:
    return [row.points for row in rows if row.points is not None]


def _are_falling(points: Iterable[Decimal]) -> bool:
    return all(high > low for high, low in pairwise(points))


def _is_unreadable(row: Item) -> bool:
    return bool(row.fault) and not _DEDUCTION.search(row.points_cell.text)


def _start_at_maximum(item: Item, points: Sequence[Decimal], rows: int) -> bool:
    """Return whether numbered rows, which are usually parts, fall from their criterion's full points."""
    return rows == len(points) > 1 and points[0] == item.points == max(points) and not item.is_cap


def _fall_to_nothing(maximum: Decimal, points: Sequence[Decimal]) -> bool:
    """Return whether a criterion's own row is the first of levels that end with no points."""
    return bool(points) and points[-1] == 0 and _are_falling([maximum, *points])


def _are_alternatives(maximum: Decimal, rows: Sequence[Item], below: Sequence[Item]) -> bool:
    """Return whether the lines *below* a criterion only deduct, or one gives its maximum and its own *rows* are no sum."""
    given = [points for points in _points_of(below) if points > 0]
    parts = _points_of(rows)
    is_sum = (
        sum(parts) == maximum and min(parts, default=0) > 0 and not any(row.fault for row in rows)
    )
    return not given or (max(given) == maximum and not is_sum)


def _read_like_levels(rows: Sequence[Item], *, has_totals: bool) -> bool:
    """Return whether the wording or the falling points of the rows under a criterion without a maximum suggest levels."""
    points = _points_of(rows)
    if len(points) <= 1 or len(set(points)) < len(points):
        return False
    worded = [_LEVEL_WORDS.search(row.name.lower()) for row in rows]
    return all(worded) or (_are_falling(points) and (any(worded) or not has_totals))


def _invalid_criterion(item: Item, fault: FormFault) -> Problem:
    attribute = fault.path.split("/")[1]
    if attribute == "name_vi":
        return item.name_cell.problem("Thiếu tên tiêu chí.", "The criterion has no name.")
    if attribute == "maximum":
        return item.points_cell.problem("Số điểm này không hợp lệ.", "These points are not valid.")
    if attribute == "guidance":
        cell = item.row.cell(GUIDANCE) if item.row else item.name_cell
        return cell.problem(
            f"Hướng dẫn chấm quá dài: {fault.vi}.", f"Shorten the guidance: {fault.en}."
        )
    return item.number_cell.problem(
        "Hãy đánh số như I, 1.2 hoặc a), nhiều nhất năm cấp.",
        "Number it like I, 1.2 or a), with at most five levels.",
    )


def _take_rows(points: Decimal) -> Word:
    return Word(
        f"Lấy tổng các dòng: {format_number(points)} điểm",
        f"Use the rows' sum of {points.normalize():f} points",
    )


def _take_ceiling(points: Decimal) -> Word:
    return Word(
        f"Mục này chỉ tính tối đa {format_number(points)} điểm",
        f"They count up to {points.normalize():f} points",
    )


def _points_in(cell: Cell) -> list[Decimal]:
    """Return the figures beside the word for points in a cell, whatever its wording."""
    found = []
    for before, after in _FIGURE_OF_POINTS.findall(cell.single_line_text):
        with suppress(CellError):
            found.append(cell._replace(text=before or after).parse_number())
    return [points for points in found if points]


def _wrong_sum(cell: Cell, stated: Decimal, actual: Decimal) -> Problem:
    return cell.problem(
        f"Ghi {format_number(stated)} điểm, nhưng các tiêu chí cộng lại được {format_number(actual)}. {CORRECT_A_PART.vi}",
        f"It says {stated.normalize():f} points, but the criteria add up to {actual.normalize():f}. {CORRECT_A_PART.en}",
    )
