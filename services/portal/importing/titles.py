"""What the titles of a table say about its year and its cluster."""

import re
from collections.abc import Sequence
from typing import Final

from services.portal.importing.answers import table_key
from services.portal.importing.captions import periods_in
from services.portal.importing.cells import Cell, Problem
from services.portal.importing.prose import STOCK_PHRASE, TITLE_LINE
from services.portal.importing.tables import TABLE_CHOICES, Table, is_sheet
from thidua.excel.faults import quoted
from thidua.excel.layout import normalise_words
from thidua.words.codes import Word
from thidua.words.years import CALENDAR, YearKind

_CLUSTER: Final = re.compile(
    r"\b(?:cum|khoi) (?:thi dua|(?=so \d|\d))(.*?)(?:\bnam (?:hoc|\d).*)?$"
)
_PART_OF_YEAR: Final = re.compile(
    r"\b(?:(?:0?[369]|sáu|chín) tháng|quý (?:[1-4]|i+|iv)|học k[ỳì]|giữa năm)(?!\w)",
    re.IGNORECASE,
)
_FILLERS: Final = frozenset({"cum", "khoi", "thi", "dua", "so", "cac", "va", "tinh"})
PLANNED: Final = re.compile(r"\b(?:đề nghị|đăng ký|dự kiến|dự thảo)\b", re.IGNORECASE)
"""The words with which a title says that its table holds no results yet."""
_NO_RESULTS: Final = Word(
    "bảng này có thể không phải kết quả của cả năm", "this table may not hold the year's results"
)


def years_in(text: str) -> list[int]:
    """Return the cluster's years that a title names. A cluster's school year is filed under the year in which it starts."""
    return [period.kind.start(period.first) for period in periods_in(text)]


def doubt_qualified_tables(
    tables: Sequence[Table], status: re.Pattern[str] | None = None, risk: Word = _NO_RESULTS
) -> None:
    """Make the user decide about each table whose title or name limits it to a part of the year, or has a word of another *status*, with its *risk*."""
    limits = {
        table: found
        for table in tables
        for text in (*(cell.single_line_text for cell in table.titles[::-1]), table.grid.name)
        if (found := _PART_OF_YEAR.search(text) or (status and status.search(text)))
    }
    asked = set()
    for table, found in limits.items():
        # Of the tables under one title, the first that is not left out stands for all.
        title = (table.grid.file, found.string)
        if title not in asked or is_sheet(table):
            _ask_about_limit(table, found, risk if found.re is status else _NO_RESULTS)
        asked.add(title)


def doubt_planned_parts(tables: Sequence[Table]) -> None:
    """Make the user decide about each table that is only proposed or drafted, beside others that are not."""
    planned = {}
    for table in tables:
        texts = [cell.single_line_text for cell in table.titles if cell.grid is table.grid]
        if table.grid.paragraphs is None:
            texts.append(table.grid.name)
        else:
            texts = [text for text in texts if text.isupper() or TITLE_LINE.match(text)]
        if texts:
            found = (PLANNED.search(text) for text in texts if not STOCK_PHRASE.match(text))
            planned[table] = next(filter(None, found), None)
    for table, word in planned.items():
        if word and not all(planned.values()):
            _ask_about_limit(table, word)


def _ask_about_limit(table: Table, found: re.Match[str], risk: Word = _NO_RESULTS) -> None:
    word = found[0].lower()
    title = quoted(found.string)
    problem = Problem(
        f"“{title}” ghi “{word}”, nên {risk.vi}.",
        f"“{title}” says “{word}”, so {risk.en}.",
    )
    table.account.ask(problem, TABLE_CHOICES, table_key(table.grid), "")


def is_outside_title(table: Table, year: int) -> bool:
    periods = table.periods
    return bool(periods) and not any(
        one.kind.start(one.first) <= year <= one.last for one in periods
    )


def doubt_other_year(table: Table, cell: Cell, year: int) -> None:
    """Highlight a cell whose year is outside the periods of its table's title."""
    if is_outside_title(table, year):
        problem = cell.problem(
            f"“{quoted(cell.single_line_text)}” được tính cho năm khác với năm ở tiêu đề của bảng.",
            f"“{quoted(cell.single_line_text)}” counts for another year than that in the table's title.",
        )
        table.account.confirm(problem, "Không lấy năm ở tiêu đề", "Do not use the title's year")


def check_titles(
    tables: Sequence[Table], year: int, cluster: str, kind: YearKind = CALENDAR
) -> None:
    """Doubt each table whose titles, headings or names give another period or cluster."""
    own = _distinctive_words(cluster)
    doubt_qualified_tables(tables)
    doubt_planned_parts(tables)
    for table in tables:
        grid, account = table.grid, table.account
        titles = [(cell.single_line_text, cell) for cell in table.titles]
        headings = [
            table.heading(column)
            for column, key in table.meanings.items()
            if key in table.fields and not table.fields[key].repeats
        ]
        dated: Sequence[tuple[str, Cell | None]]
        dated = [title for title in titles if years_in(title[0])]
        dated = dated or [(name, None) for name in (grid.name, grid.file) if years_in(name)]
        # The nearest title says what the table is about; earlier prose may cite any year.
        for text, cell in (*dated[:1], *((cell.text, cell) for cell in headings)):
            if (years := years_in(text)) and year not in years:
                stated = periods_in(text)[0]
                vi = f"“{quoted(text)}” ghi năm {stated.kind.name(stated.first)}, nhưng bạn đang nhập cho năm {kind.name(year)}."
                en = f"“{quoted(text)}” says {stated.kind.span(stated.first)}, but you are importing into {kind.span(year)}."
                account.confirm(
                    Problem(vi, en, cell),
                    f"Vẫn nhập cho năm {kind.name(year)}",
                    f"Import it into {kind.span(year)}",
                    is_safe=False,
                )
        for heading in headings:
            if other := _PART_OF_YEAR.search(heading.text):
                vi = f"Tên cột ghi “{other[0]}”, nhưng các số sẽ được nhập làm số của cả năm."
                en = f"The heading says “{other[0]}”, but its figures will count as the whole year's."
                account.confirm(
                    heading.problem(vi, en), "Vẫn nhập", "Import it here", is_safe=False
                )
        named = [
            (words, cell)
            for _, cell in titles
            for line in cell.text.split("\n")
            if (match := _CLUSTER.search(normalise_words(line)))
            and (words := _distinctive_words(match[1]))
        ]
        if named and not any(words <= own or own <= words for words, _ in named):
            problem = named[0][1].problem(
                f"Tiêu đề có vẻ ghi tên khác với “{cluster}”.",
                f"The title seems to name another cluster than “{cluster}”.",
            )
            account.confirm(problem, "Vẫn nhập", "Import it here", is_safe=False)


def _distinctive_words(name: str) -> set[str]:
    return {word.lstrip("0") for word in normalise_words(name).split()} - _FILLERS
