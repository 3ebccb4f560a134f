"""The reader of a scoring table: criteria with their codes, headings, guidance and checked sums."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from decimal import Decimal
from textwrap import shorten
from typing import TYPE_CHECKING, Final, NamedTuple

from pydantic import ValidationError

from services.portal.core.tables.cells import CellError, Problem, format_number
from services.portal.core.tables.numbering import BULLET, HEADING, Outline, split_number
from services.portal.core.tables.tables import NUMBER, ColumnSpec
from thidua.contracts.rulebook import CriterionV3
from thidua.excel._layout import normalise_words
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from services.portal.core.tables.cells import Cell
    from services.portal.core.tables.numbering import Node
    from services.portal.core.tables.tables import Row, Table

CODE: Final = NUMBER._replace(headings=f"ma tieu chi, ma so, ma, {NUMBER.headings}, code")
NAME: Final = ColumnSpec(
    "name",
    Word("Tên tiêu chí", "Criterion"),
    "ten tieu chi, tieu chi, noi dung tieu chi, noi dung, noi dung thi dua, tieu chuan, tieu chi danh gia, chi tieu, criterion",
    required=True,
)
MAXIMUM: Final = ColumnSpec(
    "maximum",
    Word("Điểm tối đa", "Maximum points"),
    "diem toi da, diem chuan, thang diem, toi da, diem quy dinh, so diem, muc diem, diem, maximum, points",
    required=True,
    unlike="tu cham, tu danh gia, tham dinh, cach, huong dan, diem tru, diem thuong, dat duoc",
    is_numeric=True,
)
GUIDANCE: Final = ColumnSpec(
    "guidance",
    Word("Hướng dẫn chấm", "Guidance"),
    "huong dan cham diem, huong dan cham, huong dan, cach cham diem, cach cham, cach tinh diem, cach tinh, "
    "phuong phap cham, tai lieu kiem chung, minh chung, ghi chu, guidance",
)
FIELDS: Final = (CODE, NAME, MAXIMUM, GUIDANCE)

_MAX_GROUPS: Final = 16
"""The number of top-level groups that a rulebook may have."""
_MAX_NAME: Final = 300
_MAX_GUIDANCE: Final = 8000
_POINTS_IN_NAME: Final = re.compile(
    r"\s*(?:\(\s*(?:tối đa:?\s*)?([\d.,]+)\s*(?:điểm|đ)\s*\)|:\s*([\d.,]+)\s*điểm)[.:]?$",
    re.IGNORECASE,
)
BONUS: Final = re.compile(r"(?:phan |cac )?diem (?:thuong|cong|khuyen khich)\b")
PENALTY: Final = re.compile(r"(?:phan |cac )?diem (?:tru|phat)\b")
_ZERO: Final = Decimal(0)


class ParsedCriteria(NamedTuple):
    """
    The criteria of a scoring table, their total, and the limit on bonus points if the table has one.

    ``separate_parts`` names the parts for bonus and penalty points, which are not criteria.
    """

    criteria: tuple[CriterionV3, ...]
    total: Decimal
    bonus_cap: Decimal | None
    problems: list[Problem]
    separate_parts: tuple[str, ...]


@dataclass
class CriterionRow:
    """A row of an imported scoring table, before it is classified as a criterion, a heading or guidance."""

    row: Row
    name: str
    points: Decimal | None
    guidance: list[str] = field(default_factory=list)
    is_unreadable: bool = False

    @property
    def points_cell(self) -> Cell:
        """The cell that holds, or should hold, the row's maximum points."""
        return self.row.cell(MAXIMUM.key)


class CriteriaOutline:
    """The rows of an imported scoring table as a tree of headings and criteria, plus each total row and the headings it falls under."""

    def __init__(self, tables: Iterable[Table]) -> None:
        self.problems: list[Problem] = []
        self.items: list[CriterionRow] = []
        self.outline = Outline()
        self.totals: list[tuple[Row, int, tuple[Node, ...]]] = []
        for table in tables:
            for row in table.rows(self.problems):
                if row.is_total:
                    self.totals.append((row, len(self.items), tuple(self.outline.path)))
                else:
                    self._add_row(row)

    def _add_row(self, row: Row) -> None:
        name = row.cell(NAME.key).text
        if (
            not name
            and len(row.non_empty_cells) == 1
            and row.non_empty_cells[0] != row.cell(GUIDANCE.key)
        ):
            name = (
                row.non_empty_cells[0].text
                if row.non_empty_cells[0] != row.cell(MAXIMUM.key)
                else ""
            )
        number = row.cell(CODE.key).single_line_text
        parts, text = split_number(name, "" if number == name.replace("\n", " ") else number)
        title, *details = re.split(rf"\n(?=[{BULLET}+*•(])", text)
        item = CriterionRow(row, title.replace("\n", " "), None, details)
        item.guidance += filter(None, [row.cell(GUIDANCE.key, inherit=True).text])
        stated = _POINTS_IN_NAME.search(item.name)
        item.name = (item.name[: stated.start()] if stated else item.name).rstrip(":")
        try:
            item.points = item.points_cell.parse_number()
            if item.points is None and stated:
                item.points = item.points_cell._replace(text=stated[1] or stated[2]).parse_number()
        except CellError:
            item.is_unreadable = True
        is_extra = any(pattern.match(normalise_words(item.name)) for pattern in (BONUS, PENALTY))
        is_heading = item.name.isupper() or is_extra
        is_continuation = not (parts or is_heading or item.is_unreadable) and item.points is None
        if is_continuation and self.items and len(row.non_empty_cells) > 1 and not item.name:
            self.items[-1].guidance += [
                line for line in item.guidance if line not in self.items[-1].guidance
            ]
            return
        self.outline.add(len(self.items), parts, is_heading=is_heading)
        self.items.append(item)


def read_criteria(tables: Iterable[Table]) -> ParsedCriteria:
    """Read a scoring table, and check that every heading and total equals the sum of its criteria."""
    return _CriteriaReader(CriteriaOutline(tables)).read()


class _CriteriaReader:
    """The reader that decides which rows of an imported scoring table are criteria, which are headings and which are guidance."""

    def __init__(self, source: CriteriaOutline) -> None:
        self._source, self._items, self._problems = source, source.items, source.problems
        self._root = source.outline.root
        self._bonus: Decimal | None = None
        self._separate_parts: list[str] = []
        self._sums: dict[Node, Decimal] = {}

    def read(self) -> ParsedCriteria:
        self._remove_bonus_and_penalties(self._root, 1)
        total = self._resolve_children(self._root)
        self._check_totals(total)
        criteria = tuple(self._iter_criteria())
        if not criteria and not any(problem.is_error for problem in self._problems):
            message = ("Không thấy tiêu chí nào có điểm.", "No criterion with points was found.")
            self._problems.append(Problem(*message))
        return ParsedCriteria(
            criteria, total, self._bonus, self._problems, tuple(self._separate_parts)
        )

    def _remove_bonus_and_penalties(self, parent: Node, depth: int) -> None:
        """Remove the scoring table's sections for bonus and penalty points, which are awarded separately and not self-assessed."""
        for node in list(parent.children):
            item = self._items[node.key]
            is_bonus = BONUS.match(normalise_words(item.name)) is not None
            if not is_bonus and not PENALTY.match(normalise_words(item.name)):
                if depth and item.points is None:
                    self._remove_bonus_and_penalties(node, depth - 1)
                continue
            parent.children.remove(node)
            self._separate_parts.append(item.name)
            if is_bonus:
                parts = (self._items[child.key].points or _ZERO for child in node.children)
                self._bonus = item.points or sum(parts, _ZERO) or None
            self._problems.append(
                item.row.cell(NAME.key).warning(
                    f"Phần “{item.name}” không thành tiêu chí: điểm thưởng và điểm trừ được ghi riêng cho từng đơn vị.",
                    f"“{item.name}” does not become a criterion: bonus and penalty points are recorded separately for each unit.",
                )
            )

    def _resolve_children(self, parent: Node) -> Decimal:
        """Treat the child rows that have no points as guidance text, and return the sum of the other children's points."""
        kept: list[Node] = []
        for node in parent.children:
            item = self._items[node.key]
            has_points = any(self._has_points(other) for other in (node, *node.walk()))
            if has_points:
                self._sums[node] = self._resolve_maximum_points(node)
                kept.append(node)
            elif node.style.startswith(BULLET) or node.style == HEADING:
                target = kept[-1] if kept else parent
                if target is self._root or node.style == HEADING:
                    rows = (self._items[other.key].row for other in (node, *node.walk()))
                    self._problems += (row.skipped_row_warning() for row in rows)
                else:
                    self._merge_children_into_guidance(target, [node])
            else:
                message = ("Tiêu chí này chưa có điểm tối đa.", "This criterion has no maximum.")
                self._problems.append(item.points_cell.error(*message))
        parent.children = kept
        return sum((self._sums[node] for node in kept), _ZERO)

    def _has_points(self, node: Node) -> bool:
        return self._items[node.key].points is not None or self._items[node.key].is_unreadable

    def _resolve_maximum_points(self, node: Node) -> Decimal:
        """Return the maximum points of a criterion or heading, after checking them against the rows below it."""
        item = self._items[node.key]
        if item.points is not None and self._rows_are_alternative_scores(item.points, node):
            if any(self._has_points(child) for child in node.walk()):
                self._problems.append(
                    item.points_cell.warning(
                        "Các dòng bên dưới được hiểu là các mức điểm của tiêu chí này và đưa vào hướng dẫn chấm.",
                        "The rows below are taken as this criterion's scoring levels and become its guidance.",
                    )
                )
            self._merge_children_into_guidance(node, node.children)
            node.children = []
        errors = sum(problem.is_error for problem in self._problems)
        below = self._resolve_children(node)
        if item.is_unreadable:
            try:
                item.points_cell.parse_number()
            except CellError as error:
                self._problems.append(error.problem)
        if item.points is None:
            return below
        is_sum_known = errors == sum(problem.is_error for problem in self._problems)
        if node.children and below != item.points and is_sum_known:
            self._problems.append(_wrong_sum_error(item.points_cell, item.points, below))
        if item.points < 0:
            message = ("Điểm tối đa không được âm.", "A maximum cannot be negative.")
            self._problems.append(item.points_cell.error(*message))
        return item.points

    def _rows_are_alternative_scores(self, maximum: Decimal, node: Node) -> bool:
        """Return whether the rows under a scoring criterion list alternative scores or deductions, and not parts that add up."""
        points = [self._items[child.key].points for child in node.walk()]
        given = [value for value in points if value is not None and value > 0]
        if any(not child.style.startswith((BULLET, "a")) for child in node.walk()):
            return not any(self._has_points(child) for child in node.walk())
        parts = sum((self._items[child.key].points or _ZERO for child in node.children), _ZERO)
        is_unreadable = any(self._items[child.key].is_unreadable for child in node.children)
        return not given or (max(given) == maximum and (parts != maximum or is_unreadable))

    def _merge_children_into_guidance(self, target: Node, nodes: Iterable[Node]) -> None:
        for node in nodes:
            for item in (self._items[other.key] for other in (node, *node.walk())):
                points = item.points_cell.single_line_text or (
                    format_number(item.points) if item.points else ""
                )
                lines = self._items[target.key].guidance
                lines.append(f"- {item.name}: {points}" if points else f"- {item.name}")
                lines += [line for line in item.guidance if line not in lines]

    def _check_totals(self, total: Decimal) -> None:
        if any(problem.is_error for problem in self._problems):
            return
        leaves = [node for node in self._root.walk() if not node.children]
        for row, position, path in self._source.totals:
            cell = row.cell(MAXIMUM.key)
            try:
                stated = cell.parse_number()
            except CellError:
                self._problems.append(row.skipped_row_warning())
                continue
            so_far = sum((self._sums[node] for node in leaves if node.key < position), _ZERO)
            possible = {
                so_far,
                total,
                total + (self._bonus or 0),
                self._bonus,
                *map(self._sums.get, path),
            }
            if stated is not None and stated not in possible:
                self._problems.append(_wrong_sum_error(cell, stated, so_far))

    def _iter_criteria(self) -> Iterator[CriterionV3]:
        """Yield the scoring criteria in order. A top-level heading is stored as the section title of the first criterion under it."""
        groups = {node.code.partition(".")[0] for node in self._root.children}
        prefix = "A." if len(groups) > _MAX_GROUPS else ""
        first_rows: dict[str, Row] = {}
        section = None
        for node in self._root.walk():
            item, code = self._items[node.key], prefix + node.code
            name = shorten(item.name, _MAX_NAME, placeholder="…")
            guidance = "\n".join(
                item.guidance if name == item.name else [item.name, *item.guidance]
            )
            number_cell = item.row.cell(CODE.key)
            if (first := first_rows.setdefault(code, item.row)) is not item.row:
                self._problems.append(
                    number_cell.error(
                        f"Số {code} đã dùng ở dòng {first.index + 1}. Hãy đánh số lại.",
                        f"Number {code} is already used in row {first.index + 1}. Renumber it.",
                    )
                )
                continue
            if node.children and node in self._root.children and name and not guidance:
                section = shorten(f"{code}. {name}", _MAX_NAME, placeholder="…")
                continue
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
                self._problems.append(
                    _invalid_criterion_error(item, str(error.errors()[0]["loc"][0]))
                )
            section = None


def _invalid_criterion_error(item: CriterionRow, attribute: str) -> Problem:
    if attribute == "name_vi":
        return item.row.cell(NAME.key).error("Thiếu tên tiêu chí.", "The criterion has no name.")
    if attribute == "guidance":
        return item.row.cell(GUIDANCE.key).error(
            f"Hướng dẫn chấm dài quá {_MAX_GUIDANCE} ký tự. Hãy rút ngắn.",
            f"Shorten the guidance to {_MAX_GUIDANCE} characters.",
        )
    return item.row.cell(CODE.key).error(
        "Hãy đánh số như I, 1.2 hoặc a), nhiều nhất năm cấp.",
        "Number it like I, 1.2 or a), with at most five levels.",
    )


def _wrong_sum_error(cell: Cell, stated: Decimal, actual: Decimal) -> Problem:
    return cell.error(
        f"Ghi {format_number(stated)} điểm, nhưng các tiêu chí cộng lại được {format_number(actual)}. Hãy sửa trong tệp rồi chọn lại.",
        f"It says {stated.normalize():f} points, but the criteria add up to {actual.normalize():f}. Correct the file and choose it again.",
    )
