"""The reading of the cells that list initiatives, their levels, and whether they were recognised."""

import re
from functools import lru_cache
from typing import Any, Final, NamedTuple

from services.portal.importing.numbering import split_number
from services.portal.importing.values import (
    parse_count,
    parse_date,
    parse_periods,
    parse_references,
    unknown_words,
)
from services.portal.staff_honours import columns
from services.portal.staff_honours import spellings as words
from services.portal.staff_honours.layout import MAX_PAST
from services.portal.staff_honours.source_cells import (
    SourceCell,
    ask_year,
    years_of_row,
)
from services.portal.staff_honours.title_cells import levels_of_awards
from services.portal.staff_honours.year_cells import spell_out_years
from thidua.excel.faults import quoted
from thidua.excel.layout import normalise_words
from thidua.words.codes import WORDS, Word
lazy from services.portal.importing.account import Account
lazy from services.portal.importing.cells import Cell

_MAX_INITIATIVES: Final = 20
_MIN_NAME_WORDS: Final = 3
_HARMLESS: Final = (
    "sang kien, kinh nghiem, sk, skkn, de tai, nckh, giai phap, x, v, co, dat, cong nhan, duoc cong nhan, da cong nhan, "
    "da duoc cong nhan, pham vi, anh huong, tac gia, dong tac gia, chu nhiem, va, dong y, true"
)
_NEXT_ITEM: Final = re.compile(
    r"(?:, | và | \+ )(?=\d{1,2} |cấp |sáng kiến|SK|đề tài)", re.IGNORECASE
)
_GRADE: Final = re.compile(r"\b(?:xếp )?loại [ABC]\b|^[ABC](?=$| \(?cấp )", re.IGNORECASE)
_STARTS_WITH_GRADE: Final = re.compile(r"[ABC] ")
"""What follows a grade is a remark, as in "C tạm tính", and not the rest of a name."""
_NOT_YET: Final = (
    "khong dat, chua dat, khong duoc cong nhan, chua duoc cong nhan, da nop, moi nop, chua cham, chua nghiem thu, "
    "dang cho, cho xet, cho cong nhan, cho nghiem thu, dang thuc hien, dang de nghi, da dang ky"
)
_SUBMITTED: Final = re.compile(r"^(?:có|0?1)\b", re.IGNORECASE)
_NONE: Final = "none"
_LEVEL: Final = Word("Sáng kiến, cấp công nhận", "Initiative or its level")
_LEVELS: Final = {
    **WORDS["reach"],
    _NONE: Word("Không tính là sáng kiến được công nhận", "No recognised initiative"),
}
_RECOGNISED: Final = Word("Được công nhận", "Recognised")
_ONLY_NAME: Final = "(tên sáng kiến, không ghi cấp)"
_PASSES: Final = frozenset({"xuất sắc", "giỏi", "tốt", "khá"})
_LAST_YEAR_OF_DISTRICTS: Final = 2025
_AFTER_NAME: Final = re.compile(r" ?\(| [-–] |[,:] ")


class _Stated(NamedTuple):
    """What a text says about initiatives apart from their name, and its words that say something else."""

    number: int | None = None
    reach: str | None = None
    years: tuple[int, ...] = ()
    unknown: str = ""
    in_name: tuple[int, ...] = ()
    """The years in the name, which may be the initiative's or its subject's."""
    written: str = ""
    """The text without the name."""


@lru_cache(maxsize=256)
def _parse(text: str) -> _Stated:
    cited, rest = parse_references(_GRADE.sub(" ", text))
    periods, rest = parse_periods(parse_date(rest).rest if cited else rest)
    # A period of several years does not say which of them is meant.
    unclear = (f"{first}-{last}" for first, last, _ in periods if first != last)
    number, rest = parse_count(rest.lstrip("(: "))
    reach, rest = words.parse_reach(rest)
    if reach is None and (level := words.parse_reach(unknown_words(rest, _HARMLESS))).value:
        reach, rest = level
    if number is not None and number > _MAX_INITIATIVES:
        number, rest = None, f"{number} {rest}"
    unknown = " ".join(filter(None, (unknown_words(rest, _HARMLESS), *unclear)))
    return _Stated(number, reach, tuple(period.last for period in periods), unknown, written=text)


def _is_unknown_mark(stated: _Stated) -> bool:
    """Return whether all that is unknown in a text is a mark at its start, as in "Ko có", which is no name."""
    first = stated.unknown[:1]
    return (
        first.isalpha() and stated.written.startswith(first) and words.may_be_mark(stated.unknown)
    )


def _parse_named(text: str, *, is_name: bool) -> _Stated:
    """Parse a text that may start with an initiative's name, in which figures and levels mean nothing."""
    stated = _parse(text)
    if not stated.unknown and not (is_name and stated.number):
        return stated
    if _is_unknown_mark(stated):
        return stated
    ends = [(match.start(), match.end()) for match in _AFTER_NAME.finditer(text)]
    for start, end in (*ends, (len(text), len(text))):
        name, after = text[:start], _parse(text[end:])
        own = _parse(name)
        is_long = len(own.unknown.split()) >= _MIN_NAME_WORDS and own.unknown[0].isalnum()
        if not is_name and (not is_long or name[0].islower() or _STARTS_WITH_GRADE.match(name)):
            continue
        # Without a level of its own, the initiative may be meant to have that in its name.
        if (own.reach and not after.reach) or (own.number and not is_name):
            return stated
        if not after.unknown or after.reach:
            periods = () if is_name else parse_periods(name).value
            return after._replace(
                in_name=tuple(last for first, last, _ in periods if first == last),
                written=after.written.rstrip(")") or _ONLY_NAME,
            )
    return stated


def read_initiatives(fact: SourceCell) -> None:
    """Add the initiatives in a cell to its record."""
    row = fact.row
    if words.lists_nothing(fact.cell.text) or _is_unrecognised(fact.cell.single_line_text):
        _add(fact, _Stated(reach=_NONE, written=fact.cell.text), "", "")
        return
    levels = fact.of_its_year(row.cells(columns.REACH, inherit=True))
    is_name = bool(levels) or normalise_words(fact.column.heading).startswith("ten ")
    result = row.take(columns.RESULT, inherit=True)
    if columns.RESULT.key in row.table.columns and not is_recognised(fact.account, result):
        return
    for part in [fact.cell.single_line_text] if is_name else fact.items():
        text = spell_out_years(split_number(part.replace("\n", " ")).text, fact.table_year)
        items = [_parse(piece) for piece in _NEXT_ITEM.split(text)]
        if not items[1:] or any(item.unknown or not item.reach for item in items):
            items = [_parse_named(text, is_name=is_name)]
        if levels:
            # Beside a column of levels, the cell is a number or a name.
            items = [_of_level(levels[0].single_line_text)._replace(number=_count_only(text))]
        if not result.text and (denial := words.DOUBT.search(part)):
            items = [item._replace(unknown=denial[0], written=part) for item in items]
        if _is_unknown_sign(part):
            items = [_Stated(unknown=part, written=part)]
        for item in items:
            _add(fact, item, text, result.text)


def _is_unknown_sign(text: str) -> bool:
    return not any(map(str.isalnum, text)) and words.mark_in(text) != "yes"


def _is_unrecognised(text: str) -> bool:
    """Return whether all that a text says is that one initiative failed or awaits its result."""
    rest = _SUBMITTED.sub("", text)
    return bool(words.DOUBT.search(rest)) and not unknown_words(rest, _NOT_YET)


def _level_of(fact: SourceCell, item: _Stated, result: str) -> Any:
    """Return the level at which an item counts. One that states none has its result's, its heading's or the office's."""
    written, reach = item.written, item.reach
    if reach != _NONE and (given := words.parse_reach(result).value):
        written, reach = f"{written} – {result}", given
    elif reach is None and (reach := words.parse_reach(fact.column.heading).value):
        written = f"{fact.column.heading} – {written}"
    known, guess = None if item.unknown else reach or "office", _NONE
    if known == words.CITY:
        # Until July 2025 a city could be a district, whose level is the office's.
        is_late = min(item.years, default=fact.likely_year) > _LAST_YEAR_OF_DISTRICTS
        known, guess = "province" if is_late else None, "office"
    return fact.decode(written, _LEVEL, _LEVELS, known, guess)


def _years(fact: SourceCell, item: _Stated, text: str) -> tuple[int, ...]:
    """Return the years of an item, and ask if its name or its decision suggests another than the table's."""
    recent = range(fact.decided_year - MAX_PAST + 1, fact.decided_year + 1)
    if stated := tuple(year for year in item.years if year in recent or not item.unknown):
        return stated
    hints = [year for year in item.in_name if year in recent]
    if not fact.year:
        dated = parse_date(parse_references(text).rest).value
        hints += (
            [dated.year_of(fact.year_kind)]
            if dated and dated.year_of(fact.year_kind) in recent
            else []
        )
        if columns.TITLES.key not in fact.row.table.columns:
            hints += years_of_row(fact.row, columns.DECISION, fact.year_kind)
    if set(hints) <= {fact.likely_year}:
        return (fact.likely_year,)
    problem = fact.cell.problem(
        f"Sáng kiến “{quoted(text)}” tính cho năm nào?",
        f"For which year does the initiative “{quoted(text)}” count?",
    )
    cause = text if item.in_name else (fact.cell.grid.number, fact.cell.column)
    likely = [*filter(None, [fact.year]), *hints, fact.likely_year]
    year = ask_year(fact, problem, likely, cause, fact.year)
    return (year,) if year else ()


def _count_only(text: str) -> int | None:
    stated = _parse(text)
    return None if stated.unknown else stated.number


def _add(fact: SourceCell, item: _Stated, text: str, result: str) -> None:
    history, count = fact.record.initiatives, 1 if item.number is None else item.number
    if count > 1 and len(item.years) > 1:
        # One number does not say how many initiatives each of several years had.
        item = item._replace(unknown=item.unknown or str(count) * (count != len(item.years)))
        count = 1
    reach = _level_of(fact, item, result)
    if reach in {"", _NONE}:
        history.setdefault(fact.likely_year, [])
        return
    for year in _years(fact, item, text):
        history.setdefault(year, []).extend([reach] * count)
        vi, en = (
            f"{count} × {name.lower()}, {fact.year_kind.span(year)}" for name in _LEVELS[reach][:2]
        )
        fact.account.show(fact.cell, Word(vi, en))


def read_reach(fact: SourceCell) -> None:
    """Count an initiative of which the row gives only the level."""
    if not (fact.row.cells(columns.INITIATIVES, inherit=True) or levels_of_awards(fact.row)):
        reach = _level_of(fact, _of_level(fact.cell.single_line_text), "")
        if reach not in {"", _NONE}:
            fact.record.initiatives.setdefault(fact.likely_year, []).append(reach)


def _of_level(text: str) -> _Stated:
    """Return what a cell in a column of levels says."""
    reach = _NONE if words.mark_in(text) == "no" else _level_only(text)
    return _Stated(reach=reach, unknown="" if reach else text, written=text)


def _level_only(text: str) -> str | None:
    stated = _parse(text)
    return None if stated.unknown or stated.number or stated.years else stated.reach


def is_recognised(account: Account, result: Cell) -> bool:
    """Return whether the result of an initiative or award is that it was recognised."""
    known = None
    if result.text:
        is_passed = result.text.casefold() in _PASSES or _level_only(result.text)
        known = "yes" if is_passed else words.mark_in(result.text)
    cell = result._replace(text=result.text or words.BLANK)
    return account.decode(cell, _RECOGNISED, words.YES_NO, known, "no") == "yes"
