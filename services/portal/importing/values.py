"""
The parsers of the values that cells and headings state in words. Each returns its value and the text that it did not use.

A reader passes that rest to the next parser, and finally to ``unknown_words``. Whatever is left then is a question.
"""

import re
from collections.abc import Mapping
from contextlib import suppress
from decimal import Decimal
from functools import lru_cache
from typing import Final, NamedTuple

from thidua.excel.cells import CellFaultError, day_of
from thidua.excel.layout import normalise_words
from thidua.text import display_date
from thidua.words.years import CALENDAR, SCHOOL, SCHOOL_FIRST_MONTH, YearKind

_YEAR: Final = r"(?:19|20)\d\d"
_PERIOD: Final = re.compile(
    rf"(?:\btừ )?(?:\b(?:các )?(?:(?P<school>năm học|NH|niên khóa)|năm|giai đoạn):? ?)?"
    rf"(?<![\d/])(?<!\b\d[.-])(?<!\b\d\d[.-])(?P<first>{_YEAR})"
    rf"(?:(?: ?[-–—] ?|/)(?P<second>{_YEAR}|\d\d))?"
    rf"(?:(?: đến | ?(?:→|->) ?)(?:năm(?: học)? )?(?:{_YEAR} ?[-–] ?)?(?P<last>{_YEAR}))?(?![\d/]| ?điểm)",
    re.IGNORECASE,
)
_SHORT_SCHOOL_YEAR: Final = re.compile(
    r"\b(năm học|NH):? ?(\d\d) ?[-–/] ?(\d\d)(?![\d/])", re.IGNORECASE
)
_DAY: Final = r"\d{1,2}[/.-]\d{1,2}[/.-]\d{4}|\d{4}-\d\d-\d\d|\d{1,2} tháng \d{1,2} năm \d{4}"
_DATE: Final = re.compile(
    rf"(?<![\d/.-])(?:(?:ngày )?(?P<day>{_DAY})"
    rf"|(?:tháng |T)?(?P<month>0?[1-9]|1[0-2])(?:[/.-]| năm )(?P<year>{_YEAR}))(?![\d/])",
    re.IGNORECASE,
)
_REFERENCE: Final = re.compile(
    r"(?:\b(?:theo|tại) )?(?:\b(?:QĐ|quyết định|NĐ|nghị định|thông tư)(?: số)?[:.]? ?\d[\w/-]*"
    r"|(?:\bsố:? ?)?\b\d+/(?:\d{4}/)?(?-i:[A-ZĐ]{2})[\w/-]*)",
    re.IGNORECASE,
)
_AMOUNT: Final = r"\d{1,3}(?:[.,]\d{1,2})?"
_DURATION: Final = re.compile(
    rf"(?<![\d/.,-])(?:(?P<years>{_AMOUNT}) ?năm\b(?:,? (?:và )?(?P<more>\d{{1,2}}) ?tháng\b)?"
    rf"|(?P<months>{_AMOUNT}) ?tháng\b|(?P<bare>{_AMOUNT})(?![\d/.,-]))",
    re.IGNORECASE,
)
_COUNT: Final = re.compile(r"\s*(\d{1,3})(?![\d/%]|[.,]\d)")
_TOKEN: Final = re.compile(r"[^\W\d_]+|\d+|[%?<>≤≥~]")


class Parsed[T](NamedTuple):
    """A value, and the text without the words that state it."""

    value: T
    rest: str


class Period(NamedTuple):
    """The years from ``first`` to ``last``. A school year counts as the year in which it ends."""

    first: int
    last: int
    is_school: bool = False

    @property
    def kind(self) -> YearKind:
        return SCHOOL if self.is_school else CALENDAR


class Dated(NamedTuple):
    """A day or a month as the pages write it, and its year."""

    text: str
    year: int
    month: int

    def year_of(self, kind: YearKind) -> int:
        """Return the number of the calendar or school year in which it falls."""
        return self.year + (kind == SCHOOL and self.month >= SCHOOL_FIRST_MONTH)


def _without(match: re.Match[str]) -> str:
    return f"{match.string[: match.start()]} {match.string[match.end() :]}".strip()


def parse_periods(text: str, *, pair_is_school_year: bool = True) -> Parsed[list[Period]]:
    """
    Parse the years, ranges and school years in a text. Dates and the numbers of documents stay in the rest.

    Without *pair_is_school_year*, ``2024-2025`` is two years unless the text calls it a school year.
    """
    periods: list[Period] = []

    def take(match: re.Match[str]) -> str:
        first = int(match["first"])
        second = int(match["first"][: -len(match["second"])] + match["second"]) if match["second"] else first  # fmt: skip
        is_school = second == first + 1 and bool(
            pair_is_school_year
            or match["school"]
            or match["last"]
            or (periods and periods[-1].is_school)
        )
        last = int(match["last"] or second)
        if last < first or (len(match["second"] or "") == len("25") and second != first + 1):
            return match[0]
        periods.append(Period(first + is_school, last, is_school))
        return " "

    def in_full(match: re.Match[str]) -> str:
        is_pair = int(match[3]) == int(match[2]) + 1
        return f"{match[1]} 20{match[2]}-{match[3]}" if is_pair else match[0]

    return Parsed(periods, _PERIOD.sub(take, _SHORT_SCHOOL_YEAR.sub(in_full, text)).strip())


def parse_date(text: str) -> Parsed[Dated | None]:
    """Parse the first day or month in a text."""
    if match := _DATE.search(text):
        if match["month"]:
            month = Dated(
                f"{int(match['month']):02}/{match['year']}", int(match["year"]), int(match["month"])
            )
            return Parsed(month, _without(match))
        with suppress(CellFaultError):
            day = day_of(match["day"])
            return Parsed(Dated(display_date(day), day.year, day.month), _without(match))
    return Parsed(None, text)


def parse_year(text: str, kind: YearKind = CALENDAR) -> Parsed[int | None]:
    """Parse the one year that a text states, as a year, a school year or a date in a year of that *kind*."""
    dated, rest = parse_date(text)
    if dated:
        return Parsed(dated.year_of(kind), rest)
    periods, rest = parse_periods(text)
    years = {year for period in periods for year in (period.first, period.last)}
    return Parsed(years.pop(), rest) if len(years) == 1 else Parsed(None, text)


def parse_references(text: str) -> Parsed[list[str]]:
    """Parse the numbers of the documents that a text cites, such as ``theo NĐ 112/2020``."""
    return Parsed(_REFERENCE.findall(text), _REFERENCE.sub(" ", text).strip())


def parse_months(text: str, unit: int) -> Parsed[Decimal | None]:
    """Parse a length of time, in months. A bare figure counts *unit* months."""
    if (match := _DURATION.search(text)) is None:
        return Parsed(None, text)
    sizes = {"years": 12, "more": 1, "months": 1, "bare": unit}
    parts = (Decimal((match[name] or "0").replace(",", ".")) * size for name, size in sizes.items())
    return Parsed(sum(parts, Decimal(0)), _without(match))


def parse_count(text: str) -> Parsed[int | None]:
    """Parse the whole number with which a text starts."""
    match = _COUNT.match(text)
    return Parsed(int(match[1]), _without(match)) if match else Parsed(None, text)


def parse_term[T](text: str, terms: Mapping[str, T]) -> Parsed[T | None]:
    """Parse the longest of *terms* that a text has. Their keys have no diacritics."""
    tokens = list(_TOKEN.finditer(text))
    words = [normalise_words(token[0]) or token[0] for token in tokens]
    for term in sorted(terms, key=len, reverse=True):
        wanted = term.split()
        for start in range(len(words)):
            if words[start : start + len(wanted)] == wanted:
                before, after = tokens[start].start(), tokens[start + len(wanted) - 1].end()
                return Parsed(terms[term], f"{text[:before]} {text[after:]}".strip())
    return Parsed(None, text)


@lru_cache(maxsize=4096)
def unknown_words(text: str, *known: str) -> str:
    """Return the words and signs of a text that are in none of the *known* phrases, which commas separate."""
    tokens = _TOKEN.findall(text)
    words = _words(text)
    covered: set[int] = set()
    for phrase in (phrase for phrases in known for phrase in _phrases(phrases)):
        for start, word in enumerate(words):
            if word == phrase[0] and words[start : start + len(phrase)] == phrase:
                covered.update(range(start, start + len(phrase)))
    return " ".join(token for place, token in enumerate(tokens) if place not in covered)


def _words(text: str) -> list[str]:
    return [normalise_words(token) or token for token in _TOKEN.findall(text)]


@lru_cache(maxsize=512)
def _phrases(phrases: str) -> list[list[str]]:
    return [words for phrase in phrases.split(",") if (words := _words(phrase))]
