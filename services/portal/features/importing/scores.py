"""The reader of score sheets. It matches their lines to the year's criteria, and checks their totals and ranks."""

import re
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from decimal import Decimal
from functools import cache
from textwrap import shorten
from typing import Final, NamedTuple

from services.portal.core.desk.task_cells import BONUS, MINUS
from services.portal.core.field_names import with_fields
from services.portal.features.importing.criteria import CORRECT_A_PART
from services.portal.features.importing.outline import GUIDANCE, HARMLESS, CriteriaOutline, Item
from services.portal.features.importing.rounding import Rounding
from services.portal.features.importing.score_layouts import (
    DEDUCTED,
    EXTRA_PHRASES,
    EXTRAS,
    NOTE,
    SIDES,
    VALUE,
    Sheet,
)
from services.portal.features.rulebook.kept_numbers import follows_numbering
from services.portal.features.scoring.score_column import AGREED, OWN
from services.portal.importing.account import BY_USER, CHECKED, REMARK, Account
from services.portal.importing.answers import IGNORE, YES, digest
from services.portal.importing.captions import read_caption
from services.portal.importing.cells import Cell, CellError, Problem, format_number
from services.portal.importing.tables import LEAVE_OUT
from services.portal.importing.values import parse_periods, unknown_words
from thidua.contracts.rulebook import Criterion, CriterionV3, ScoringTableV5, parents
from thidua.excel.faults import quoted
from thidua.excel.layout import normalise_words
from thidua.words.codes import Word
from thidua_server.rules.points import is_measured
lazy from services.portal.importing.numbering import Node

_NAME_KEY_LENGTH: Final = 200
_NOT_A_PART: Final = re.compile(
    r"\b(?:trừ|phạt|đề nghị|duyệt|thẩm định|trong đó|năm trước|tỷ lệ %|tổng)\b", re.IGNORECASE
)
_ABOUT_EXTRAS: Final = "phan, cac, tong, cong, toi da, khong qua, khong vuot qua, gom, neu co, thi dua, thanh tich, sang kien, vi pham, do, cho, va, d"
_MIN_LIKENESS: Final = 0.4
_ZERO: Final = Decimal(0)
_COMPARED: Final = Word("Đã đối chiếu với bảng chấm điểm", "Compared with the scoring table")
_EXPLANATION: Final = Word(
    "Hướng dẫn, giải trình, sổ không lưu", "Guidance or an explanation, which is not kept"
)


class Entry(NamedTuple):
    """A value for the year's draft, and the cell that it comes from."""

    value: Decimal | str
    cell: Cell


class Scores:
    """
    The values of score sheets by the key of their cell in the year, and each unit's total by unit and side.

    *computed* returns the points that a criterion gives a unit on a side for a measured value, or else for
    what the year already holds. Computed scores are rounded to *step*, by default the table's.
    """

    def __init__(
        self,
        account: Account,
        table: ScoringTableV5,
        computed: Callable[[str, str, CriterionV3, Decimal | None], Decimal | None],
        step: Decimal | None = None,
    ) -> None:
        self.rounding = Rounding(step or table.step)
        self.account, self.table, self.computed = account, table, computed
        self.entries: dict[str, Entry] = {}
        self.totals: dict[tuple[str, str], Decimal] = {}
        self.points: dict[tuple[str, str], dict[str, Decimal]] = defaultdict(dict)
        self.extras: dict[tuple[str, str], dict[str, Decimal]] = defaultdict(dict)
        self.stated_ranks: dict[tuple[str, str], tuple[Decimal, Cell]] = {}
        self.disagreements: dict[str, list[Problem]] = defaultdict(list)
        """Each unit's stated figures that differ from what its rows give."""

    def read(self, sheet: Sheet) -> None:
        """Add a sheet's values."""
        sheet.source.confirm_unknown_numbers()
        codes = match_lines(sheet.source, self.table)
        scored = {
            item for cells in sheet.cells.values() for item, cell in cells.items() if cell.text
        }
        self._ask_about_lines(sheet.source, codes, scored)
        for (unit, side), cells in sheet.cells.items():
            extras = {kind: sheet.extras.get((unit, side, kind), {}) for kind in ("bonus", "minus")}
            _Column(self, sheet.source, codes, unit, side, cells).read(extras)
        for item in (*sheet.source.items, *(item for item, *_ in sheet.source.totals)):
            self.account.ignore(_COMPARED, [item.points_cell])
        for table in self.account.tables.values():
            for column in (*table.columns.get(NOTE.key, ()), *table.columns.get(GUIDANCE.key, ())):
                notes = (table.grid.cell(row.index, column) for row in table.rows())
                is_remark = "ghi chu" in normalise_words(table.heading(column).text)
                self.account.ignore(REMARK if is_remark else _EXPLANATION, notes)

    def _ask_about_lines(
        self, source: CriteriaOutline, codes: dict[Node, str], scored: set[Item]
    ) -> None:
        maxima = {line.code: line.maximum for line in self.table.criteria}
        for node in _lines(source, source.outline.root, codes, self.table):
            item, name = source[node], quoted(source[node].name or node.code)
            if codes.get(node) not in self.table.lines and not node.children and item in scored:
                codes[node] = self._choose_criterion(item, node, codes) or IGNORE
            elif codes.get(node) in self.table.lines:
                self._ask_about_further_words(item, self.table.lines[codes[node]])
            line = self.table.lines.get(codes.get(node, ""))
            if line and _name_key(line.name_vi) != _name_key(item.name):
                self.account.note_reading(item.name or node.code, f"{line.code} {line.name_vi}")
            maximum = maxima.get(codes.get(node, ""))
            if maximum is not None and item.points not in {None, maximum}:
                problem = item.points_cell.problem(
                    f"Trong bảng chấm điểm của năm, “{name}” có tối đa {format_number(maximum)} điểm. Tệp có thể theo bảng khác.",
                    f"In the year's scoring table, “{name}” has at most {maximum.normalize():f} points. The file may follow another table.",
                )
                self.account.confirm(problem, "Vẫn nhập điểm", "Import the scores")

    def _choose_criterion(self, item: Item, node: Node, codes: Mapping[Node, str]) -> str:
        """Ask which criterion a line with points is. Only the user leaves it out."""
        name = quoted(item.name or node.code)
        section = codes.get(node) or _section_called(item.name, self.table)
        parts = [code for code in self.table.lines if section in parents(code)]
        if len(parts) > 1:
            _doubt_section_points(self.account, item.name_cell, name)
            return IGNORE
        problem = item.name_cell.problem(
            f"“{name}” là tiêu chí nào trong bảng chấm điểm của năm?",
            f"Which criterion of the year's scoring table is “{name}”?",
        )
        alike = _by_likeness(item.name, self.table)
        labels = {
            code: f"{code} {shorten(self.table.lines[code].name_vi, 70, placeholder='…')}"
            for code in alike
        }
        options = {code: Word(label, label) for code, label in labels.items()} | {IGNORE: LEAVE_OUT}
        likely = parts or [code for code in alike if alike[code] >= _MIN_LIKENESS]
        guess = next((code for code in likely if code not in codes.values()), "")
        return self.account.ask(problem, options, f"hoi/{digest(problem.en, node.code)}", guess)

    def _ask_about_further_words(self, item: Item, line: Criterion) -> None:
        """Ask about the lines whose names say more than those of their criteria, once for all of them."""
        name, own = _name_key(item.name), _name_key(line.name_vi)
        if (
            name
            and not _abbreviates(name, own)
            and (
                words := unknown_words(
                    parse_periods(item.name).rest,
                    ", ".join(normalise_words(line.name_vi).split()),
                    "va, cua, cac, ve, cong tac",
                )
            )
        ):
            problem = item.name_cell.problem(
                f"“{quoted(item.name)}” có thêm “{quoted(words)}” so với tiêu chí {line.code} trong bảng chấm điểm của năm.",
                f"“{quoted(item.name)}” adds “{quoted(words)}” to criterion {line.code} of the year's scoring table.",
            )
            same = Word("Vẫn là tiêu chí có cùng số", "It is the criterion with the same number")
            self.account.ask(problem, {YES: same}, "hoi/ten-dai-hon")

    def put(self, key: str, value: Decimal | str, cell: Cell) -> None:
        """Add a value, and ask if another cell gave a different one."""
        first = self.entries.setdefault(key, Entry(value, cell))
        self.account.use(cell)
        if isinstance(value, Decimal):
            self.account.show(cell, format_number(value))
        if first.value != value:
            vi, en = first.cell.address(english=False), first.cell.address(english=True)
            problem = cell.problem(
                f"Mục này đã có số khác ({first.cell.text}) ở {vi}.",
                f"This already has another value ({first.cell.text}) in {en}.",
            )
            options = {"nay": Word("Lấy số này", "Use this value"), IGNORE: LEAVE_OUT}
            if self.account.ask(problem, options, guess="") == "nay":
                self.entries[key] = Entry(value, cell)

    def rank(self, unit: str, side: str) -> int | None:
        """Return a unit's place by its total, which tied units share, if there are others to compare it with."""
        own, totals = self.totals.get((unit, side)), self._totals_of(side)
        if own is None or len(totals) == 1:
            return None
        return 1 + sum(total > own for total in totals)

    def _totals_of(self, side: str) -> list[Decimal]:
        return [total for (_, other), total in self.totals.items() if other == side]

    def check_figures(
        self, break_ties: Callable[[], Mapping[str, int]], name: Callable[[str], str] = str
    ) -> None:
        """Make the user choose, once for each unit whose stated sums or rank disagree. *break_ties* gives the year's ranks."""
        if self.account.doubts:
            # An answer may still change the totals, or add a unit.
            return
        ranks = cache(break_ties)
        for unit, side in self.stated_ranks:
            self._check_rank(unit, side, ranks)
        for unit, problems in self.disagreements.items():
            self._ask_about_unit(unit, name(unit), problems)

    def _check_rank(self, unit: str, side: str, ranks: Callable[[], Mapping[str, int]]) -> None:
        if (best := self.rank(unit, side)) is None:
            return
        stated, cell = self.stated_ranks[unit, side]
        own, totals = self.totals[unit, side], self._totals_of(side)
        places = range(best, best + totals.count(own))
        # After a tie, some offices go on with the next number: 1, 1, 2.
        without_gaps = 1 + len({total for total in totals if total > own})
        is_right = stated in {*places, without_gaps}
        if len(places) > 1 and side == AGREED and ranks().get(unit) in places:
            best = ranks()[unit]
            is_right = is_right and not any(
                ranks().get(other, best) < best and its_rank > stated
                for (other, its_side), (its_rank, _) in self.stated_ranks.items()
                if its_side == side and self.totals.get((other, side)) == own
            )
            if is_right and stated != best:
                self.account.note(
                    "Các đơn vị bằng điểm được xếp hạng theo quy chế của năm, không theo số hạng trong tệp.",
                    "Tied units are ranked by the year's rules, and not as the file numbers them.",
                )
        if not is_right:
            problem = cell.problem(
                f"Tệp ghi hạng {cell.text}, nhưng theo điểm là hạng {best}.",
                f"The file says rank {cell.text}, but the points give rank {best}.",
            )
            self.disagreements[unit].append(problem)

    def _ask_about_unit(self, unit: str, name: str, problems: Sequence[Problem]) -> None:
        first = problems[0]
        vi, en = (
            dict.fromkeys(one.describe(english, first.place) for one in problems)
            for english in (False, True)
        )
        message = first._replace(
            vi=f"{name}: {' '.join(vi)} {CORRECT_A_PART.vi}",
            en=f"{name}: {' '.join(en)} {CORRECT_A_PART.en}",
        )
        results = "; ".join(
            format_number(self.totals[unit, side]) for side in SIDES if (unit, side) in self.totals
        )
        take = Word(
            f"Lấy điểm của từng tiêu chí (tổng {results}) và xếp hạng theo điểm đó",
            f"Use each criterion's points (in all {results}) and rank by them",
        )
        key = f"hoi/{digest(message.en, take.en)}"
        for problem in problems:
            self.account.ask(message._replace(place=problem.place), {YES: take}, key, "")


def _section_called(name: str, table: ScoringTableV5) -> str:
    """Return the code of the table's section with this name, or nothing."""
    for line in table.criteria:
        if line.section and _name_key(read_caption(line.section).name) == _name_key(
            read_caption(name).name
        ):
            return line.group
    return ""


def _doubt_section_points(account: Account, cell: Cell, name: str) -> None:
    problem = cell.problem(
        f"“{name}” gồm nhiều tiêu chí, mà tệp chỉ ghi tổng. Sổ cần điểm của từng tiêu chí: hãy dùng tệp có điểm chi tiết, hoặc điền sau.",
        f"“{name}” has several criteria, and the file gives only their sum. Each needs its own points: use a file that has them, or enter them later.",
    )
    options = {
        IGNORE: Word("Không nhập điểm của các mục này", "Leave out the points of these sections")
    }
    account.ask(problem, options, "hoi/diem-ca-muc", "")


def _name_key(name: str) -> str:
    return normalise_words(shorten(name, _NAME_KEY_LENGTH, placeholder=""))


def _by_likeness(name: str, table: ScoringTableV5) -> dict[str, float]:
    """Return the share of words that *name* has in common with each criterion's, by code and largest first."""
    words = set(_name_key(name).split())

    def likeness(code: str) -> float:
        own = set(_name_key(table.lines[code].name_vi).split())
        return len(words & own) / (len(words | own) or 1)

    return {code: likeness(code) for code in sorted(table.lines, key=likeness, reverse=True)}


def _abbreviates(short: str, full: str) -> bool:
    """Return whether each word of *short* is a word of *full*, or the initials of some of its words."""
    words = [word for word in full.split() if word != "va"]
    initials = "".join(word[0] for word in words)
    return all(word in {*words, "va"} or word in initials for word in short.split())


def _lines(
    source: CriteriaOutline, parent: Node, codes: Mapping[Node, str], table: ScoringTableV5
) -> Iterator[Node]:
    """Yield the headings and criteria, without bonus and minus points and without the rows inside a criterion."""
    for node in parent.children:
        if node in codes or not source[node].kind:
            yield node
            if codes.get(node) not in table.lines:
                yield from _lines(source, node, codes, table)


def match_lines(source: CriteriaOutline, table: ScoringTableV5) -> dict[Node, str]:
    """
    Return the code of the criterion or heading that each line is.

    A line is recognised by its name. Its heading or else its number decides between equal names. The number suffices
    if the line has no name, or the same maximum and a longer or shorter form of the name, unless a revision has left the
    table's numbers out of order.
    """
    names = {line.code: line.name_vi for line in table.criteria}
    maxima = {line.code: line.maximum for line in table.criteria}
    headings = {parent for code in table.lines for parent in parents(code)}
    by_name = defaultdict(list)
    for code, name in names.items():
        by_name[_name_key(name)].append(code)
    by_initials = defaultdict(list)
    for code in table.lines:
        by_initials["".join(word[0] for word in _name_key(names[code]).split())].append(code)
    codes: dict[Node, str] = {}
    above = {child: node for node in source.outline.root.walk() for child in node.children}
    is_in_order = follows_numbering(names)
    for node in _lines(source, source.outline.root, codes, table):
        item = source[node]
        key = _name_key(item.name)
        is_initials = item.name.isupper() and len(key) > len("TC") and not node.children
        named = by_name.get(key) or (by_initials.get(key, []) if is_initials else [])
        if named[1:] and node in above:
            heading = _section_called(source[above[node]].name, table) or codes.get(above[node])
            named = [code for code in named if heading in parents(code)] or named
        numbers = (node.code, f"A.{node.code}", ".".join(node.written)) if is_in_order else ()
        numbered = next(
            (
                code
                for code in numbers
                if code in (named or names) or (not named and code in headings)
            ),
            None,
        )
        if len(named) == 1 or (named and numbered):
            codes[node] = numbered or named[0]
        elif numbered and not item.kind:
            other = _name_key(names.get(numbered, ""))
            is_similar = item.points in {None, maxima.get(numbered)} and (
                _abbreviates(key, other) or _abbreviates(other, key)
            )
            # A running number may equal a heading's by chance.
            if is_similar or (numbered in headings and node.children):
                codes[node] = numbered
    return codes


def follows_table(source: CriteriaOutline, table: ScoringTableV5) -> bool:
    """Return whether every criterion of a sheet is in *table*, with the same maximum."""
    codes = match_lines(source, table)
    return all(
        source[node].points in {None, table.lines[codes[node]].maximum}
        if codes.get(node) in table.lines
        else node in codes or bool(node.children) or source[node].points is None
        for node in _lines(source, source.outline.root, codes, table)
    )


class _Column:
    """One unit's scores on one side of a sheet."""

    def __init__(
        self,
        scores: Scores,
        source: CriteriaOutline,
        codes: Mapping[Node, str],
        unit: str,
        side: str,
        cells: Mapping[Item, Cell],
    ) -> None:
        self._scores, self._account, self._table = scores, scores.account, scores.table
        self._source, self._codes, self._cells = source, codes, cells
        self._unit, self._side = unit, side
        self._applies = self._table.criteria_for_unit(unit)
        lines = self._table.lines
        self._maxima = {
            source[node]: lines[code].maximum for node, code in codes.items() if code in lines
        }
        self._points: dict[str, Decimal] = {}
        self._sums: dict[Node, Decimal] = {}
        self._extras = {"bonus": _ZERO, "minus": _ZERO}
        self._is_doubtful = False
        """Whether a score is in doubt or left out, which explains a section without points."""

    def read(self, extras: Mapping[str, Mapping[Item, Cell]]) -> None:
        root, table = self._source.outline.root, self._table
        for node in root.children:
            self._read_node(node)
        in_rows = self._extras["bonus"] - self._extras["minus"]
        for kind, cells in extras.items():
            self._read_extra_column(kind, cells)
        raw = table.sum_points(self._points)
        base, bonus, minus = table.scale_to_table_total(self._unit, raw), *self._extras.values()
        total = base + bonus - minus
        self._add_to_unit()
        self._account.totals |= {format_number(value) for value in (total, base, table.total)}
        for item, position, path in self._source.totals:
            self._check_deduction(item)
            if (stated := self._number(item)) is None:
                continue
            cell = self._cells[item]
            self._account.ignore(CHECKED, [cell])
            before = (
                self._sums.get(node, _ZERO)
                for node in root.children
                if node.key < position and not self._source[node].kind
            )
            # A total that follows the bonus must include it, unless it says which parts it adds up.
            is_last = position == len(self._source.items) and item is self._last_total
            partial = {raw, base, base + bonus, sum(before, _ZERO)}
            possible = {
                total,
                base + in_rows,
                *map(self._sums.get, path),
                *(() if is_last and "(" not in item.name else partial),
            }
            if item.kind == "rank":
                self._scores.stated_ranks[self._unit, self._side] = stated, cell
            elif stated not in possible:
                section = self._sums.get(path[0], total) if path and not is_last else total
                is_nearer = abs(section - stated) < abs(total - stated)
                self._note_wrong_sum(cell, stated, section if is_nearer else total)

    def _add_to_unit(self) -> None:
        """Update the unit's total, to which other sheets may have contributed."""
        scores, key = self._scores, (self._unit, self._side)
        points, extras = scores.points[key], scores.extras[key]
        for code, value in self._points.items():
            entry = scores.entries.get(self._key(code))
            is_kept = entry and not is_measured(self._applies[code])
            points[code] = Decimal(entry.value) if entry and is_kept else value
        extras |= {kind: value for kind, value in self._extras.items() if value}
        if points:
            base = self._table.scale_to_table_total(self._unit, self._table.sum_points(points))
            scores.totals[key] = base + extras.get("bonus", _ZERO) - extras.get("minus", _ZERO)

    @property
    def _last_total(self) -> Item:
        return next(
            item
            for item, *_ in reversed(self._source.totals)
            if item.kind == "total" or item is self._source.totals[0][0]
        )

    def _key(self, name: str, side: str = "") -> str:
        return f"{side or self._side}/{self._unit}/{name}"

    def _number(self, item: Item) -> Decimal | None:
        if (cell := self._cells.get(item)) is None:
            return None
        points, _, out_of = cell.text.partition("/")
        try:
            # 285/300 gives the points and the maximum.
            most = self._maxima.get(item, item.points or self._table.total)
            if points and out_of.replace(".", "").strip() == format_number(most):
                cell = cell._replace(text=points.strip())
            return cell.parse_number()
        except CellError as error:
            self._is_doubtful = True
            self._account.ask(error.problem)
            return None

    def _note_wrong_sum(self, cell: Cell, stated: Decimal, actual: Decimal) -> None:
        is_rounded = self._scores.rounding.explains((self._unit, self._side), stated - actual)
        if not is_rounded:
            vi, en = format_number(actual), f"{actual.normalize():f}"
            problem = cell.problem(
                f"Tệp ghi {format_number(stated)} điểm, nhưng các tiêu chí cộng lại được {vi}.",
                f"The file says {stated.normalize():f} points, but the criteria add up to {en}.",
            )
            self._scores.disagreements[self._unit].append(problem)

    def _read_node(self, node: Node) -> dict[str, Decimal]:
        """Read a line and the lines below it, and return the points of their criteria."""
        item, code, table = self._source[node], self._codes.get(node), self._table
        cell = self._cells.get(item)
        if cell is not None and cell.text in {"-", "–", "—"}:
            self._account.use(cell)
        self._check_deduction(item)
        if code == IGNORE:
            self._is_doubtful = True
            self._account.ignore(BY_USER, [cell] if cell else [])
            return {}
        if code is None and item.kind:
            self._read_extra(node)
            return {}
        if code in table.lines:
            found = self._read_criterion(node, self._applies.get(code or ""))
        else:
            found = {
                key: value
                for child in node.children
                for key, value in self._read_node(child).items()
            }
        own = tuple(cap for cap in table.capped if code is None or cap not in parents(code))
        caps = with_fields(table, {"capped": own}) if table.capped else table
        self._sums[node] = caps.sum_points(found)
        if (
            code not in table.lines
            and cell is not None
            and (stated := self._number(item)) is not None
        ):
            self._account.ignore(CHECKED, [cell])
            if not found and stated and not self._is_doubtful:
                _doubt_section_points(self._account, cell, quoted(item.name or node.code))
                self._account.leave_out([cell])
            elif stated != self._sums[node]:
                self._note_wrong_sum(cell, stated, self._sums[node])
        return found

    def _check_deduction(self, item: Item) -> None:
        """Accept a deduction that the line's score already reflects. Any other stays unexplained, and so becomes a question."""
        if not item.row:
            return
        for cell in item.row.cells(DEDUCTED):
            with suppress(CellError):
                lost, most = abs(cell.parse_number() or _ZERO), self._maxima.get(item, item.points)
                if not lost or (most is not None and self._number(item) == most - lost):
                    self._account.ignore(CHECKED, [cell])

    def _points_of(self, node: Node, most: Decimal | None = None) -> Entry | None:
        """Return the points in a line's own cell, or else the sum of the rows inside it; ask if the two disagree."""
        item = self._source[node]
        own, parts = self._number(item), list(filter(None, map(self._points_of, node.children)))
        below = sum((Decimal(part.value) for part in parts), _ZERO)
        self._account.use(
            *(
                self._cells[self._source[child]]
                for child in node.children
                if self._source[child] in self._cells
            )
        )
        names = (
            self._source[child].name for child in node.children if self._number(self._source[child])
        )
        if (
            own is None
            and item.kind != "minus"
            and len(parts) > 1
            and any(map(_NOT_A_PART.search, names))
        ):
            problem = item.name_cell.problem(
                f"Các dòng dưới “{quoted(item.name)}” có cộng lại thành điểm của mục này không? Nếu không, hãy bỏ qua dòng không tính.",
                f"Do the rows under “{quoted(item.name)}” add up to its points? If not, leave out those that do not count.",
            )
            self._account.confirm(
                problem, f"Lấy {format_number(below)}", f"Use {below.normalize():f}"
            )
        if own is None:
            return Entry(below, parts[0].cell) if parts else None
        if parts and abs(own) not in {abs(below), min(below, most or below)}:
            problem = self._cells[item].problem(
                f"Tệp ghi {format_number(own)} điểm, nhưng các dòng bên dưới cộng lại được {format_number(below)}; số được nhập là {format_number(own)}.",
                f"The file says {own.normalize():f} points, but the rows below add up to {below.normalize():f}; {own.normalize():f} is imported.",
            )
            self._scores.disagreements[self._unit].append(problem)
        return Entry(own, self._cells[item])

    def _read_criterion(self, node: Node, line: CriterionV3 | None) -> dict[str, Decimal]:
        item, entry = self._source[node], self._points_of(node)
        if line is None:
            if entry:
                problem = entry.cell.problem(
                    "Đơn vị này được miễn tiêu chí này.", "This unit is exempt from this criterion."
                )
                self._account.confirm(problem, LEAVE_OUT.vi, LEAVE_OUT.en, is_safe=False)
                self._account.ignore(BY_USER, [entry.cell])
            return {}
        if (
            entry
            and entry.cell.displayed
            and not (node.children or line.ladder or is_measured(line))
        ):
            rounded = self._scores.rounding.points(
                (self._unit, self._side), entry.cell, Decimal(entry.value)
            )
            entry = entry._replace(value=rounded)
        points = Decimal(entry.value) if entry else None
        if line.ladder is not None or is_measured(line):
            points = self._computed_points(item, line, entry)
        elif entry and not 0 <= Decimal(entry.value) <= line.maximum:
            self._is_doubtful = True
            self._account.ask(
                entry.cell.problem(
                    f"Tiêu chí {line.code} được từ 0 đến {format_number(line.maximum)} điểm.",
                    f"Criterion {line.code} earns from 0 to {line.maximum.normalize():f} points.",
                )
            )
        elif entry:
            self._scores.put(self._key(line.code), *entry)
        if points is None:
            return {}
        if line.ladder is None:
            self._read_note(item, line.code)
        self._points[line.code] = points
        return {line.code: points}

    def _read_note(self, item: Item, name: str) -> None:
        notes = item.row.cells(NOTE) if item.row and self._side == OWN else []
        is_one_unit = item.row and not any("/" in key for key in item.row.table.columns)
        if notes and is_one_unit:
            self._account.use(*notes)
            text = "; ".join(cell.single_line_text for cell in notes)
            self._scores.put(self._key(name, "ghi-chu"), text, notes[0])

    def _computed_points(
        self, item: Item, line: CriterionV3, entry: Entry | None
    ) -> Decimal | None:
        """Return the points of a criterion that follow from a date or a measured value, and ask if the file differs."""
        value = None
        if is_measured(line) and item.row and (cell := item.row.cell(VALUE)).text:
            with self._account.asking():
                value = cell._replace(text=cell.text.rstrip("% ")).parse_number(15)
            if value is not None:
                self._scores.put(self._key(line.code), value, cell)
        points = self._scores.computed(self._unit, self._side, line, value)
        if entry is None:
            return points if value is not None else None
        self._account.ignore(_COMPARED, [entry.cell])
        if entry.value != points:
            vi, en = (
                ("ngày nhận báo cáo", "the report's date")
                if line.ladder
                else ("số liệu thực hiện", "the measured value")
            )
            now = "–" if points is None else format_number(points)
            problem = entry.cell.problem(
                f"Điểm của tiêu chí {line.code} tính theo {vi}. Hiện sổ tính ra: {now}.",
                f"The points of criterion {line.code} follow from {en}. They now come to: {now}.",
            )
            self._account.confirm(
                problem, f"Tôi sẽ ghi {vi} trên bảng", f"I will enter {en} in the tables"
            )
        return Decimal(entry.value)

    def _read_extra_column(self, kind: str, cells: Mapping[Item, Cell]) -> None:
        """Add up a column of bonus or minus points, and check the sums in it."""
        source, account, values = self._source, self._account, {}
        for item, cell in cells.items():
            with account.asking():
                value = cell.parse_number() or _ZERO
                values[item] = abs(value) if kind == "minus" else value
                account.ignore(CHECKED, [cell])
        counted: list[Item] = []

        def add_up(node: Node) -> Decimal:
            item, below = source[node], sum(map(add_up, node.children), _ZERO)
            own = values.get(item, _ZERO)
            if below and own not in {_ZERO, below}:
                self._note_wrong_sum(cells[item], own, below)
            counted.extend([item] if own and not below else [])
            return below or own

        sums = {node: add_up(node) for node in source.outline.root.children}
        whole = sum(sums.values(), _ZERO)
        for item, _, path in source.totals:
            if values.get(item) and not counted:
                counted, whole = [item], values[item]
            elif values.get(item) and values[item] not in {whole, *map(sums.get, path)}:
                self._note_wrong_sum(cells[item], values[item], whole)
        if kind == "minus":
            # A deduction that the line's score already reflects must not count twice.
            counted = [
                item
                for item in counted
                if self._number(item) != self._maxima.get(item, item.points or _ZERO) - values[item]
            ]
        if not counted:
            if kind == "bonus":
                self._put_no_bonus([cells[item] for item in values if cells[item].text])
            return
        points, first = sum((values[item] for item in counted), _ZERO), cells[counted[0]]
        if kind == "minus":
            problem = first.problem(
                f"Có {format_number(points)} điểm trừ không khớp với điểm đạt cùng dòng. Có trừ thêm vào tổng điểm không?",
                f"{points.normalize():f} minus points do not match the scores in their rows. Should they be taken from the total?",
            )
            if (
                account.ask(
                    problem, {"tru": Word("Trừ thêm", "Take them off"), IGNORE: LEAVE_OUT}, guess=""
                )
                != "tru"
            ):
                account.marks.update((cells[item].position, BY_USER) for item in counted)
                return
        account.use(*(cells[item] for item in counted))
        names = [
            source[node].name or node.code
            for node in source.outline.root.walk()
            if source[node] in counted
        ]
        self._put_extra(kind, Entry(points, first), points, names)

    def _read_extra(self, node: Node) -> None:
        """Read a part of bonus or minus points. Rows that are items of the table keep their own cells."""
        item, table = self._source[node], self._table
        is_bonus = item.kind == "bonus"
        entry = self._points_of(node, table.bonus_cap if is_bonus else None)
        if entry is None:
            return
        unknown = unknown_words(item.name, EXTRA_PHRASES[item.kind], HARMLESS, _ABOUT_EXTRAS)
        if words := " ".join(word for word in unknown.split() if not word.isdecimal()):
            self._account.read_as(item.name_cell, EXTRAS[item.kind], words)
        points = rest = Decimal(entry.value) if is_bonus else abs(Decimal(entry.value))
        found, reasons = self._match_items(node)
        listed = sum((Decimal(part.value) for _, part in found.values()), _ZERO)
        # If the part's own figure is below its rows, and not because of the cap, that figure counts.
        if listed <= points or (is_bonus and points == table.bonus_cap):
            rest -= listed
            for code, (row, part) in found.items():
                self._scores.put(self._key(code), *part)
                if part.value:
                    self._read_note(row, code)
        self._sums[node] = points
        if is_bonus and rest > 0:
            self._read_note(item, BONUS)
        self._put_extra(item.kind, Entry(points, entry.cell), rest, reasons)

    def _match_items(self, part: Node) -> tuple[dict[str, tuple[Item, Entry]], list[str]]:
        """Return the rows of a part that are items of the table, by code, and the names of its other rows with points."""
        kind, found, others = self._source[part].kind, {}, []
        if kind == "minus" and self._side == OWN:
            return {}, []
        free = [one for one in self._table.adjustments.values() if one.kind == kind]
        for node in part.walk():
            row, entry = self._source[node], self._points_of(node)
            item = next((x for x in free if _name_key(x.name_vi) == _name_key(row.name)), None)
            free = [one for one in free if one is not item]
            if entry is None:
                continue
            value = abs(Decimal(entry.value)) if kind == "minus" else Decimal(entry.value)
            name = quoted(row.name)
            if item and value >= 0 and item.allows(value):
                found[item.code] = row, Entry(value, entry.cell)
            elif item:
                others.append(row.name)
                problem = entry.cell.problem(
                    f"Theo bảng chấm điểm, “{name}” không có mức {format_number(value)} điểm. Hãy sửa ô này, hoặc sửa mục đó ở thẻ Quy chế.",
                    f"The scoring table does not allow {value.normalize():f} points for “{name}”. Edit this cell, or the item on the Rules tab.",
                )
                self._account.confirm(
                    problem, "Ghi vào dòng chung", "Enter them in the general row"
                )
            elif value and not node.children:
                others.append(row.name)
                self._account.note(
                    f"“{name}” không phải mục riêng trong bảng chấm điểm, nên được cộng vào dòng điểm thưởng, điểm trừ chung.",
                    f"“{name}” is not an item of the scoring table, so it is added to the general bonus or minus row.",
                )
        return found, others

    def _put_no_bonus(self, zeros: Sequence[Cell]) -> None:
        """Enter a written 0, which turns a claim down. A blank column leaves the claim unanswered."""
        if zeros and self._side == AGREED:
            self._scores.entries.setdefault(self._key(BONUS), Entry(_ZERO, zeros[-1]))

    def _put_extra(self, kind: str, entry: Entry, rest: Decimal, reasons: list[str]) -> None:
        """Count bonus or minus points in the total, and enter the *rest* that is no item of the table."""
        is_bonus, points, table = kind == "bonus", Decimal(entry.value), self._table
        if points < 0:
            self._account.ask(
                entry.cell.problem("Điểm thưởng không được âm.", "A bonus cannot be negative.")
            )
        cap = table.bonus_cap if is_bonus and table.bonus_cap is not None else points
        self._extras[kind] += min(points, cap)
        if not is_bonus and self._side == OWN:
            reason = Word("Điểm trừ do Cụm ghi", "The cluster enters minus points")
            self._account.marks[entry.cell.position] = reason
            if points:
                problem = entry.cell.problem(
                    "Điểm trừ ở cột tự chấm không được nhập; Cụm ghi điểm trừ.",
                    "Minus points in a self-score are not imported; the cluster enters them.",
                )
                self._account.note(problem.vi, problem.en)
                self._account.confirm(problem, "Bỏ qua điểm trừ", "Leave them out", is_safe=False)
            return
        self._scores.put(self._key(BONUS if is_bonus else MINUS), max(rest, _ZERO), entry.cell)
        if is_bonus and rest > 0 and reasons and self._side == OWN:
            reason_entry = Entry(shorten("; ".join(reasons), 300, placeholder="…"), entry.cell)
            self._scores.entries.setdefault(self._key(BONUS, "ghi-chu"), reason_entry)
