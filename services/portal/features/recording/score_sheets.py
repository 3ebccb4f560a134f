"""The reader of an Excel score sheet in a unit's own layout. It matches the rows to the cluster's scoring criteria."""

from __future__ import annotations

from collections import defaultdict
from contextlib import suppress
from decimal import Decimal
from textwrap import shorten
from typing import TYPE_CHECKING, Final, NamedTuple

from services.portal.core.tables.cells import CellError, Problem, format_number
from services.portal.core.tables.criteria import (
    BONUS,
    CODE,
    MAXIMUM,
    NAME,
    PENALTY,
    CriteriaOutline,
)
from services.portal.core.tables.tables import (
    ColumnSpec,
    default_table_indexes,
    find_tables,
    missing_columns,
)
from thidua.contracts.rulebook import parents
from thidua.excel._layout import normalise_words
from thidua.words.codes import Word

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from services.portal.core.tables.cells import Grid
    from services.portal.core.tables.criteria import CriterionRow
    from services.portal.core.tables.numbering import Node
    from services.portal.core.tables.tables import Table
    from thidua.contracts.rulebook import ScoringTableV4

SCORE: Final = ColumnSpec(
    "score",
    Word("Điểm tự chấm", "Self-assessed points"),
    "diem tu cham, tu cham, don vi tu cham, diem tu danh gia, tu danh gia, diem dat duoc, diem dat, diem cham, diem, score, points",
    required=True,
    unlike="toi da, chuan, thang diem",
    is_numeric=True,
)
NOTE: Final = ColumnSpec(
    "note", Word("Ghi chú", "Note"), "giai trinh, thuyet minh, minh chung, ghi chu, ly do, note"
)
_MAXIMUM: Final = MAXIMUM._replace(
    headings="diem toi da, diem chuan, thang diem, toi da, diem quy dinh, maximum",
    required=False,
    is_numeric=False,
)
FIELDS: Final = (CODE, NAME, _MAXIMUM, SCORE, NOTE)
_NAME_KEY_LENGTH: Final = 200


class ParsedScores(NamedTuple):
    """
    Points and notes by criterion code, and the ``table`` that they were read from.

    ``titles`` are the lines above the table, which usually name the unit. ``adjustments`` holds the ``bonus``
    and ``minus`` points that the unit claims, which are not part of a score sheet.
    """

    points: dict[str, Decimal]
    notes: dict[str, str]
    adjustments: dict[str, Decimal]
    titles: list[str]
    table: Table | None
    problems: list[Problem]


def read_scores(
    grids: Iterable[Grid], scoring: ScoringTableV4, column: int | None = None
) -> ParsedScores:
    """
    Read the points of each criterion, found by its name or else by its number; *column* overrides their column.

    Headings and totals are skipped, and a criterion that the workbook leaves blank is absent from the result.
    """
    tables = _find_score_tables(grids, column)
    if not tables:
        problem = Problem("Tệp không có bảng nào.", "The file has no table.")
        return ParsedScores({}, {}, {}, [], None, [problem])
    titles = [
        " ".join(row)
        for table in tables
        for row in (*table.grid.rows[: table.header or 0], [table.grid.caption or table.grid.name])
    ]
    # The numbers alone identify the criteria.
    needed = [SCORE] if CODE.key in tables[0].columns else FIELDS
    if missing := missing_columns(tables[0], needed):
        return ParsedScores({}, {}, {}, titles, tables[0], missing)
    source = CriteriaOutline(tables)
    reading = ParsedScores({}, {}, {}, titles, tables[0], source.problems)
    by_name = defaultdict(list)
    for criterion in scoring.criteria:
        by_name[_normalised_name_for_matching(criterion.name_vi)].append(criterion.code)
    extras: set[Node] = set()
    for node in source.outline.root.walk():
        name = normalise_words(source.items[node.key].name)
        kind = "bonus" if BONUS.match(name) else "minus" if PENALTY.match(name) else None
        if kind and node not in extras:
            extras |= {node, *node.walk()}
            if points := _claimed_points(source, node):
                reading.adjustments[kind] = reading.adjustments.get(kind, 0) + points
    levels: set[Node] = set()
    for node in source.outline.root.walk():
        item = source.items[node.key]
        named = by_name.get(_normalised_name_for_matching(item.name), [])
        code = _find_criterion_code(node.code, named, scoring, by_number=node not in extras)
        if code is not None and code in scoring.lines:
            levels |= set(node.walk()) if item.row.cell(SCORE.key).text else set()
            _read_score(item, code, scoring, reading)
        elif code is None and item.row.cell(SCORE.key).text and not node.children:
            if node in extras or node in levels:
                reading.problems.append(item.row.skipped_row_warning())
            else:
                reading.problems.append(
                    item.row.cell(NAME.key).error(
                        f"Bảng điểm của cụm không có tiêu chí “{item.name or node.code}”.",
                        f"The cluster's scoring table has no criterion “{item.name or node.code}”.",
                    )
                )
    return reading


def _find_score_tables(grids: Iterable[Grid], column: int | None) -> list[Table]:
    found = find_tables(grids, FIELDS)
    if not any(SCORE.key in table.columns and table.header is not None for table in found):
        found = [
            table if SCORE.key in table.columns else table.with_only_numeric_column(SCORE)
            for table in found
        ]
    tables = [found[index] for index in default_table_indexes(found, FIELDS, one_sheet=True)]
    return tables if column is None else [table.with_column(SCORE, column) for table in tables]


def _claimed_points(source: CriteriaOutline, node: Node) -> Decimal:
    """Return the points that a unit claims in a bonus or penalty section: those in its heading row, or else the sum of its rows."""
    with suppress(CellError):
        if points := source.items[node.key].row.cell(SCORE.key).parse_number():
            return abs(points)
    return sum((_claimed_points(source, child) for child in node.children), Decimal(0))


def _normalised_name_for_matching(name: str) -> str:
    return normalise_words(shorten(name, _NAME_KEY_LENGTH, placeholder=""))


def _find_criterion_code(
    number: str, named: Sequence[str], scoring: ScoringTableV4, *, by_number: bool
) -> str | None:
    """Return the code of the scoring criterion or heading with this name. If the name is not conclusive, the row's number is used."""
    if len(named) == 1:
        return named[0]
    headings = {parent for code in scoring.lines for parent in parents(code)}
    candidates: Iterable[str] = named or ([*scoring.lines, *headings] if by_number else [])
    return next((code for code in candidates if code in {number, f"A.{number}"}), None)


def _read_score(
    item: CriterionRow, code: str, scoring: ScoringTableV4, reading: ParsedScores
) -> None:
    cell, maximum = item.row.cell(SCORE.key), scoring.lines[code].maximum
    try:
        points = cell.parse_number()
    except CellError as error:
        reading.problems.append(error.problem)
        return
    if points is None:
        return
    if code in reading.points:
        message = (f"Tiêu chí {code} được chấm hai lần.", f"Criterion {code} is scored twice.")
        reading.problems.append(cell.error(*message))
    elif item.points not in {None, maximum}:
        reading.problems.append(
            item.points_cell.error(
                f"Tiêu chí {code} của cụm có điểm tối đa là {format_number(maximum)}. Tệp có thể theo bảng điểm khác.",
                f"The maximum of criterion {code} is {maximum}. The file may follow another scoring table.",
            )
        )
    elif not 0 <= points <= maximum:
        reading.problems.append(
            cell.error(
                f"Tiêu chí {code} được từ 0 đến {format_number(maximum)} điểm.",
                f"Criterion {code} earns from 0 to {maximum} points.",
            )
        )
    else:
        reading.points[code] = points
        if note := item.row.cell(NOTE.key).text:
            reading.notes[code] = note
