"""
The layouts of score sheets, reduced to one form: an outline of criteria, and each line's score cells.

Criteria run down the rows, with one or two columns for each unit or a column that names the unit; or they
run across, with one or two rows for each unit.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.core.tables.account import BY_USER, IGNORE
from services.portal.core.tables.cells import NUMERIC, Problem
from services.portal.core.tables.headers import ColumnSpec, ignored_columns, mostly
from services.portal.core.tables.numbering import split_number
from services.portal.core.tables.tables import LEAVE_OUT, find_tables
from services.portal.core.tables.unit_names import UnitMatcher
from services.portal.features.importing.criteria import AGREED_WORDS, OWN_WORDS
from services.portal.features.importing.outline import (
    CODE,
    GROUP,
    GROUP_MAXIMUM,
    GUIDANCE,
    MAXIMUM,
    NAME,
    CriteriaOutline,
    kind_of,
    settle_group_column,
)
from services.portal.features.scoring.score_column import AGREED, OWN
from thidua.excel._layout import normalise_words
from thidua.excel.faults import quoted
from thidua.excel.scanning import MAX_COLUMNS
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from services.portal.core.tables.account import Account
    from services.portal.core.tables.cells import Cell
    from services.portal.core.tables.tables import Row, Table
    from services.portal.features.importing.outline import Item
    from thidua.excel.rules import Named

SIDES: Final = {OWN: Word("Tự chấm", "Self-score"), AGREED: Word("Cụm chấm", "Agreed score")}
_OTHER: Final = "toi da, chuan, thang diem, nam truoc, chenh lech, ty le"
_UNIT: Final = ColumnSpec(
    "unit",
    Word("Tên đơn vị", "Unit"),
    "ten don vi, don vi, co quan don vi, ten co quan don vi, don vi thanh vien, ten co quan, ten truong, unit",
    unlike="ma, tinh, cham, danh gia",
    is_main=True,
)
_SCORE: Final = ColumnSpec(
    "diem",
    Word("Điểm", "Points"),
    "diem dat duoc, diem dat, diem cham, diem, so diem, ket qua, score, points",
    unlike=_OTHER,
    is_numeric=True,
)
_ACROSS: Final = ColumnSpec(
    "across",
    Word("Điểm của một tiêu chí, tổng, hạng", "One criterion, total or rank"),
    repeats=True,
)
_SIDE: Final = ColumnSpec("side", Word("Tự chấm hay Cụm chấm", "Who scored"))
VALUE: Final = ColumnSpec("value", Word("Số đo", "Measured value"), "so do, so lieu thuc hien")
NOTE: Final = ColumnSpec(
    "note",
    Word("Thuyết minh", "Note"),
    "giai trinh, thuyet minh, minh chung, tai lieu kiem chung, ghi chu, ly do, note",
    repeats=True,
)
_FIELDS: Final = (
    CODE,
    NAME,
    MAXIMUM._replace(is_numeric=False),
    ColumnSpec(OWN, SIDES[OWN], OWN_WORDS, unlike=f"{_OTHER}, giai trinh"),
    ColumnSpec(AGREED, SIDES[AGREED], AGREED_WORDS, unlike=f"{_OTHER}, y kien"),
    _SCORE,
    VALUE,
    NOTE,
    GUIDANCE,
    GROUP,
    GROUP_MAXIMUM,
    _UNIT,
    _SIDE,
    _ACROSS,
    ignored_columns(
        "other",
        Word("Không cần cho điểm", "Not needed for scores"),
        "ma don vi, bang diem so, de nghi khen thuong, xep loai, danh hieu",
    ),
)
_SIDE_WORDS: Final = {
    side: re.compile(
        rf"\b(?:diem )?(?:{'|'.join(sorted(words.split(', '), key=len, reverse=True))})\b"
    )
    for side, words in ((OWN, f"{OWN_WORDS}, tu cham diem"), (AGREED, AGREED_WORDS))
}
_SIDE_LABELS: Final = {
    "tc": OWN,
    "don vi": OWN,
    "khoi": AGREED,
    "cum": AGREED,
    "kc": AGREED,
    "cc": AGREED,
}
_SCORE_KEYS: Final = frozenset({OWN, AGREED, _SCORE.key})


class Sheet(NamedTuple):
    """The lines of a score sheet, and the cell of each line by unit and side."""

    source: CriteriaOutline
    cells: dict[tuple[str, str], dict[Item, Cell]]


def _side_in(text: str) -> str | None:
    words = normalise_words(text)
    found = [side for side, pattern in _SIDE_WORDS.items() if pattern.search(words)]
    return found[0] if len(found) == 1 else None


def _side_label(text: str) -> str | None:
    """Return the side that *text* names, if it says nothing else."""
    words = normalise_words(text)
    found = (side for side, pattern in _SIDE_WORDS.items() if pattern.fullmatch(words))
    return next(found, _SIDE_LABELS.get(words))


class ScoreLayouts:
    """The finder of score sheets in an upload. A sheet that names no unit belongs to *signer*, if there is one."""

    def __init__(self, account: Account, units: Sequence[Named], signer: str | None) -> None:
        self._account, self._matcher, self._signer = account, UnitMatcher(units), signer
        self._names = {unit.code: Word(unit.name, unit.name) for unit in units}
        by_unit = (
            ColumnSpec(
                f"{side}/{code}",
                Word(f"{name.vi}: {label.vi}", f"{name.en}: {label.en}"),
                is_numeric=False,
            )
            for code, name in self._names.items()
            for side, label in SIDES.items()
        )
        self.tables = find_tables(account, (*_FIELDS, *by_unit), self._refine)

    def _refine(self, table: Table) -> None:
        """Find the columns that are named after units, or else recognise criteria that run across."""
        settle_group_column(table)
        meanings, texts = table.meanings, table.texts
        named = {
            column: unit
            for column, levels in enumerate(table.header.levels)
            if (unit := self._unit_in_heading(levels))
        }
        if named:
            plain = {*_SCORE_KEYS, _UNIT.key}
            table.meanings = meanings = {
                column: key for column, key in meanings.items() if key not in plain
            }
            default, taken = (
                self._default_side(table, is_single=len(set(named.values())) == 1),
                set(),
            )
            table.variant, table.has_unit_columns = default, True
            for column, unit in named.items():
                levels = table.header.levels[column]
                side = _side_label(levels[-1]) or _side_in(" ".join(levels))
                is_plain = self._unit_in_heading(levels[-1:]) or normalise_words(
                    levels[-1]
                ) in _SCORE.headings.split(", ")
                key = f"{side or default}/{unit}"
                if meanings.get(column) in {NOTE.key, MAXIMUM.key}:
                    continue
                meanings.pop(column, None)
                if (side or is_plain) and key not in taken:
                    meanings[column] = key
                    taken.add(key)
            return
        for column, values in texts.items():
            if sum(self._matcher.whole(text) is not None for text in values[:20]) * 2 > len(
                values[:20]
            ):
                table.meanings = meanings = {
                    other: key for other, key in meanings.items() if key != _UNIT.key
                }
                meanings[column] = _UNIT.key
                break
        meanings |= {
            column: _SIDE.key
            for column, values in texts.items()
            if sum(map(bool, map(_side_label, values))) * 2 > len(values)
        }
        columns = {key: column for column, key in meanings.items()}
        has_names = NAME.key in columns and not mostly(NUMERIC, texts.get(columns[NAME.key], ["0"]))
        if _UNIT.key in columns and not has_names:
            for column, values in texts.items():
                if (
                    column > columns[_UNIT.key]
                    and table.header.levels[column]
                    and mostly(NUMERIC, values)
                ):
                    meanings[column] = _ACROSS.key
        elif _SCORE.key in columns and columns.keys() & SIDES.keys():
            # Beside a column that says who scored, plain "Điểm" is the maximum.
            del meanings[columns[_SCORE.key]]
            if MAXIMUM.key not in columns and columns[_SCORE.key] < min(
                columns.get(side, MAX_COLUMNS) for side in SIDES
            ):
                meanings[columns[_SCORE.key]] = MAXIMUM.key
            elif (
                OWN not in columns
                and columns[_SCORE.key] < columns[AGREED]
                and "diem dat" in normalise_words(table.heading(columns[_SCORE.key]).text)
            ):
                # The points "achieved", before the cluster's column, are the unit's own.
                meanings[columns[_SCORE.key]] = OWN

    def _unit_in_heading(self, levels: Sequence[str]) -> str | None:
        for text in levels:
            words = normalise_words(text)
            for pattern in _SIDE_WORDS.values():
                words = pattern.sub("", words)
            if unit := self._matcher.whole(text) or self._matcher.whole(words):
                return unit
        return None

    @staticmethod
    def _default_side(table: Table, *, is_single: bool) -> str:
        titles = [*(cell.text for cell in table.titles), table.grid.name]
        is_own = is_single and not any("bang tong hop" in normalise_words(text) for text in titles)
        return next(filter(None, map(_side_in, titles)), OWN if is_own else AGREED)

    def sheets(self) -> Iterator[Sheet]:
        """Yield the score sheets. Tables with the same columns continue one sheet, in a workbook only with other criteria."""
        groups: list[list[Table]] = []
        for table in self.tables:
            first = groups[-1][0] if groups else None
            if (
                first is not None
                and (
                    table.grid.paragraphs is not None
                    or self._has_further_criteria(table, groups[-1])
                )
                and _ACROSS.key not in table.columns
                and (first.grid.file, first.columns.keys())
                == (table.grid.file, table.columns.keys())
                and self._titled_units(table) <= self._titled_units(first)
            ):
                groups[-1].append(table)
            else:
                groups.append([table])
        for tables in groups:
            table = tables[0]
            if _ACROSS.key in table.columns and _UNIT.key in table.columns:
                yield self._sheet_across(table)
            elif not any(key.partition("/")[0] in _SCORE_KEYS for key in table.columns):
                name = table.grid.label(english=False)
                self._account.ask(
                    Problem(
                        f"{name}: chưa rõ cột nào ghi điểm. Hãy bấm vào đầu cột đó trong bảng bên dưới để chọn.",
                        f"{name}: no column of scores was found. Press the top of that column in the table below.",
                    )
                )
            elif _UNIT.key in table.columns:
                rows = self._rows_by_unit([row for table in tables for row in table.rows()])
                for unit, own in rows.items():
                    yield self._sheet_down(CriteriaOutline.of_rows(self._account, own), table, unit)
            else:
                yield self._sheet_down(CriteriaOutline.of_tables(tables), table, None)

    def _has_further_criteria(self, table: Table, before: Sequence[Table]) -> bool:
        def names(part: Table) -> set[str]:
            texts = (row.cell(NAME).text for row in part.rows())
            return {normalise_words(text) for text in texts if text and not kind_of(text)}

        own, sides = (
            names(table),
            {self._default_side(part, is_single=True) for part in (table, before[0])},
        )
        return bool(own) and len(sides) == 1 and all(own.isdisjoint(names(part)) for part in before)

    def _titled_units(self, table: Table) -> set[str]:
        lines = [line for cell in table.titles for line in cell.text.split("\n")]
        return self._matcher.within([*lines, table.grid.name])

    def _owner(self, table: Table) -> str:
        """Return the unit whose sheet a table is, or nothing if it is left out or the user has yet to say."""
        grid = table.grid
        named = self._titled_units(table) | self._matcher.within([grid.file.rpartition(".")[0]])
        if len(named) == 1 or (not named and self._signer):
            return named.pop() if named else self._signer or ""
        vi, en = grid.label(english=False) or "Bảng này", grid.label(english=True) or "this table"
        problem = Problem(f"{vi} là điểm của đơn vị nào?", f"Whose scores are in {en}?")
        return self._choose_unit(problem, f"hoi/don-vi-{grid.number}")

    def _choose_unit(self, problem: Problem, key: str = "") -> str:
        answer = self._account.ask(problem, {**self._names, IGNORE: LEAVE_OUT}, key)
        return "" if answer == IGNORE else answer

    def _rows_by_unit(self, rows: Sequence[Row]) -> dict[str, list[Row]]:
        """Group rows by the unit that they name; a blank repeats the unit above."""
        groups: dict[str, list[Row]] = {}
        known: dict[str, str] = {}
        unit = ""
        for row in rows:
            cell = row.take(_UNIT)
            if cell.text and cell.text not in known:
                name = split_number(cell.single_line_text).text
                message = (f"“{quoted(name)}” là đơn vị nào?", f"Which unit is “{quoted(name)}”?")
                known[cell.text] = self._matcher.whole(name) or self._choose_unit(
                    cell.problem(*message)
                )
            unit = known.get(cell.text, unit)
            if unit:
                groups.setdefault(unit, []).append(row)
            elif known:
                row.ignore(BY_USER)
        return groups

    def _sheet_down(self, source: CriteriaOutline, table: Table, unit: str | None) -> Sheet:
        sheet, items = Sheet(source, {}), [*source.items, *(item for item, *_ in source.totals)]
        for key in table.columns:
            side, _, named = key.partition("/")
            if side not in _SCORE_KEYS:
                continue
            owner = named or unit or self._owner(table)
            side = side if side in SIDES else self._default_side(table, is_single=True)
            cells = {item: item.row.cell(table.fields[key]) for item in items if item.row}
            if not owner:
                self._account.ignore(BY_USER, cells.values())
            elif any(cell.text for cell in cells.values()):
                sheet.cells.setdefault((owner, side), cells)
        return sheet

    def _sheet_across(self, table: Table) -> Sheet:
        account, grid, source = self._account, table.grid, CriteriaOutline(self._account)
        rows = table.rows()
        body: list[Row] = []
        maxima = None
        for row in rows:
            label = next((cell.text for cell in row.filled if not NUMERIC.fullmatch(cell.text)), "")
            if normalise_words(label) in MAXIMUM.headings.split(", ") or not (label or body):
                maxima = row
                account.use(*(cell for cell in row.filled if cell.text == label))
            elif row.is_total:
                row.ignore(Word("Tổng của các đơn vị", "Sum over the units"))
            else:
                body.append(row)
        lines: list[tuple[int, Item, str | None]] = []
        path: list[str] = []
        for column in table.columns[_ACROSS.key]:
            levels, heading = table.header.levels[column], table.heading(column)
            side = next(filter(None, map(_side_label, levels)), None) or (
                _side_in(levels[-1]) if levels else None
            )
            names = [text for text in levels if not _side_label(text)] or ["Tổng"]
            blank = grid.cell(heading.row, MAX_COLUMNS + column)
            points = (
                grid.cell(maxima.index, column)
                if maxima
                else blank._replace(
                    text=account.answers.get("o/{}/{}/{}".format(*blank.position), "")
                )
            )
            if names == path and side:
                item = lines[-1][1]
            else:
                # A heading above several columns is a section, if it is numbered.
                for depth, text in enumerate(names[:-1]):
                    if path[depth : depth + 1] != [text] and (
                        split_number(text).parts or kind_of(text)
                    ):
                        source.add(heading._replace(text=text), blank, blank)
                parts = split_number("", names[-1]).parts and not split_number("", names[-1]).text
                number = heading._replace(text=names[-1]) if parts else blank
                item = source.add(
                    heading._replace(text="" if parts else names[-1]),
                    number,
                    points,
                    is_heading=False,
                )
            lines.append((column, item, side))
            path = names
        source.outline.assign_codes()
        sheet, default = Sheet(source, {}), self._default_side(table, is_single=False)
        for unit, own in self._rows_by_unit(body).items():
            for row in own:
                side_of_row = _side_label(row.cell(_SIDE).text)
                account.use(*row.cells(_SIDE) if side_of_row else ())
                for column, item, side in lines:
                    # A second cell for the same line stays unexplained, and so becomes a question.
                    cells = sheet.cells.setdefault((unit, side or side_of_row or default), {})
                    if not (item in cells and cells[item].text):
                        cells[item] = grid.cell(row.index, column)
        return sheet
