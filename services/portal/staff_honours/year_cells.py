"""The reading of the years in a cell: lists, ranges and school years, and the names to which they belong."""

import re
from collections.abc import Callable, Sequence
from functools import cached_property
from typing import Final

from services.portal.importing.values import (
    Period,
    parse_date,
    parse_periods,
    parse_references,
)
from services.portal.staff_honours import columns
from thidua.excel.faults import quoted
from thidua.words.codes import Word
from thidua.words.years import SCHOOL, YearKind
lazy from services.portal.importing.tables import Table
lazy from services.portal.staff_honours.source_cells import SourceCell

_SCHOOL: Final = re.compile(
    r"năm học|giáo viên|hiệu trưởng|(?<!môi )(?<!thị )\btrường\b", re.IGNORECASE
)
_PAIR_MEANINGS: Final = {
    "nam-hoc": Word("Một năm học: một danh hiệu", "One school year: one title"),
    "hai-nam": Word("Hai năm: mỗi năm một danh hiệu", "Two years: a title in each"),
}
_SMALL_PARTS: Final = re.compile(r"[,+&]| và ")
_YEAR: Final = r"(?<![\d/])(?:19|20)\d\d"
_TO: Final = r" ?(?:->|[-–—→]|đến) ?"
_UNTIL_NOW: Final = re.compile(rf"({_YEAR}){_TO}nay\b", re.IGNORECASE)
_SHORTENED: Final = re.compile(r"(?<![\d/-])20(\d\d(?:, ?\d\d)+)(?= ?(?:[:()]|$))")
_SHORT_PAIR: Final = re.compile(r"(?<![^ (])([12]\d)[-–]([123]\d)(?=\)?$)")
_COUNTED: Final = re.compile(
    rf"\b(\d\d?) năm(?: liền| liên tục| liên tiếp)?:? \(?(?:từ )?({_YEAR}){_TO}({_YEAR})\)?",
    re.IGNORECASE,
)
_EXCEPTED: Final = re.compile(
    rf"(?:từ )?({_YEAR}){_TO}({_YEAR}),? \(?trừ (?:năm )?({_YEAR}(?:(?:, ?| và ){_YEAR})*)(?![\d–-])\)?",
    re.IGNORECASE,
)


def spell_out_years(text: str, now: int) -> str:
    """Rewrite the short ways of listing years, such as ``2019 - nay``, as plain lists and ranges. What does not add up stays."""

    def until_now(match: re.Match[str]) -> str:
        return f"{match[1]} đến {now}" if int(match[1]) <= now else match[0]

    def in_full(match: re.Match[str]) -> str:
        years = [2000 + int(short) for short in match[1].split(",")]
        is_list = years == sorted(set(years)) and years[-1] <= now + 1
        return ", ".join(map(str, years)) if is_list else match[0]

    def counted(match: re.Match[str]) -> str:
        count, first, last = map(int, match.groups())
        return f"{first} đến {last}" if count == last - first + 1 else match[0]

    def remaining(match: re.Match[str]) -> str:
        years = set(range(int(match[1]), int(match[2]) + 1))
        left_out = set(map(int, re.findall(_YEAR, match[3])))
        return ", ".join(map(str, sorted(years - left_out))) if left_out < years else match[0]

    text = _SHORTENED.sub(in_full, _UNTIL_NOW.sub(until_now, text))
    return _EXCEPTED.sub(remaining, _COUNTED.sub(counted, text))


class YearReader:
    """A reader of dated lists that knows whether a workbook counts in school years."""

    def __init__(self, tables: Sequence[Table], kind: YearKind) -> None:
        self._tables, self._kind = tables, kind

    def dated_names(
        self,
        fact: SourceCell,
        part: str,
        now: int,
        is_known: Callable[[str], object],
        is_yearly: Callable[[str], object],
    ) -> list[tuple[str, list[Period]]]:
        """Split a text such as "LĐTT, CSTĐCS 2024, 2025" into names, each with the periods that belong to it."""
        cited, text = parse_references(part.replace("\n", " "))
        # The date of a decision says nothing about the year that it rewards.
        text = spell_out_years(parse_date(text).rest if cited else text, now)
        pair = _SHORT_PAIR.search(text)
        if pair and int(pair[1]) + 1 == int(pair[2]) <= now % 100 + 1:
            text = _SHORT_PAIR.sub(r"20\1-20\2", text)
        pieces = [text] if is_known(parse_periods(text).rest) else _SMALL_PARTS.split(text)
        names = [
            " ".join(re.sub("[():]", " ", parse_periods(piece).rest).split()).strip(", -–")
            for piece in pieces
        ]
        if re.match(r"[^:]*\d ?:", text) and not names[0]:
            # In "2023, 2024: LĐTT" the years come before their name.
            for place in range(len(names) - 2, -1, -1):
                names[place] = names[place] or names[place + 1]
        named: list[tuple[str, list[Period]]] = []
        for piece, name in zip(pieces, names, strict=True):
            if name or not named:
                named.append((name, []))
            periods = parse_periods(piece).value
            apart = parse_periods(piece, pair_is_school_year=False).value
            is_open = apart != periods and is_yearly(named[-1][0]) and not fact.year
            if is_open and "năm học" not in text.lower() and not self._is_school_year(fact):
                periods = apart
            named[-1][1].extend(periods)
        dated = [spans for _, spans in named if spans]
        return [(name, spans or (dated[0] if len(dated) == 1 else [])) for name, spans in named]

    @cached_property
    def _has_school_years(self) -> bool | None:
        """Whether the workbook counts in school years, or ``None`` if it does not show."""
        periods = [
            period
            for table in self._tables
            for texts in (
                *table.header.levels,
                [table.grid.name],
                *(
                    table.texts.get(column, ())
                    for column in table.columns.get(columns.ROW_YEAR.key, ())
                ),
            )
            for text in texts
            for period in parse_periods(text).value
        ]
        if self._kind == SCHOOL or any(period.is_school for period in periods):
            return True
        rows = (row for table in self._tables for row in table.grid.rows)
        return False if periods and not any(_SCHOOL.search(" ".join(row)) for row in rows) else None

    def _is_school_year(self, fact: SourceCell) -> bool:
        """Return whether two years joined by a dash are one school year; ask once if the workbook does not show."""
        if self._has_school_years is None:
            problem = fact.cell.problem(
                f"Hai năm nối nhau, như trong “{quoted(fact.cell.single_line_text)}”, là một năm học hay hai năm?",
                f"Are two joined years, as in “{quoted(fact.cell.single_line_text)}”, one school year or two years?",
            )
            return fact.account.ask(problem, _PAIR_MEANINGS, "hoi/nam-hoc") != "hai-nam"
        if not self._has_school_years:
            fact.account.note(
                "Danh hiệu ghi hai năm nối nhau, như 2023-2024, được tính cho cả hai năm. Nếu là một năm học, hãy ghi “năm học 2023-2024”.",
                "A title with two joined years, such as 2023-2024, counts for both. For one school year, write “năm học 2023-2024”.",
            )
        return self._has_school_years
