"""The reading of what may keep somebody from a title: discipline, and time away from work."""

import re
from typing import Final

from services.portal.importing.values import parse_references, unknown_words
from services.portal.staff_honours import columns
from services.portal.staff_honours import spellings as words
from services.portal.staff_honours.source_cells import (
    SourceCell,
    ask_year,
    parse_years,
    years_of_row,
)
from thidua.excel.faults import quoted
from thidua.excel.layout import normalise_words
from thidua.words.codes import WORDS, Word
lazy from thidua.honours.records import Record
lazy from thidua.words.years import YearKind

_DENIAL: Final = re.compile(
    r"(?:khong|chua)(?: tung)?(?: bi| co)?(?: xu ly| hinh thuc)? (?:k[yi] luat|kl|vi pham)|khong bi|chua co"
)
_SANCTIONED_BY: Final = re.compile(r"\b(?:về )?(?:mặt )?(?:đảng|chính quyền)\b", re.IGNORECASE)
_WHOLE_YEAR: Final = re.compile(r"(?:du )?(?:12(?: 12)?(?: thang)?|ca nam|1 nam)|du")
_UNDER_A_MONTH: Final = re.compile(r"[012]?\d(?:[.,]5)?(?: ngày)?")
EFFECTS: Final = {
    "hold": Word("Tạm dừng xét", "Put on hold"),
    "unappraised": Word(
        "Không đủ thời gian công tác để xếp loại", "Worked too little to be appraised"
    ),
    "no": Word("Không ảnh hưởng", "Nothing"),
}
DISCIPLINE: Final = {
    "no": words.YES_NO["no"],
    **WORDS["sanction"],
    "yes": Word("Có, chưa rõ hình thức", "Yes, of unknown severity"),
}
_SANCTIONS: Final = {**DISCIPLINE, "hold": EFFECTS["hold"]}
_SEVERITIES: Final = {
    "heavier": re.compile(
        r"\b(?:nang hon canh cao|ha bac luong|giang chuc|cach chuc|buoc thoi viec|khai tru)\b"
    ),
    "warning": re.compile(r"\bcanh cao\b"),
    "reprimand": re.compile(r"\bkhien trach\b(?! tro len)"),
}


def severity_in(text: str) -> str:
    """Return the severity that a text about a sanction names, or ``yes`` if it names none or several."""
    rest, named = normalise_words(text), []
    for severity, pattern in _SEVERITIES.items():
        rest, count = pattern.subn("", rest)
        if count:
            named.append(severity)
    return named[0] if len(named) == 1 else "yes"


def parse_discipline(text: str) -> str | None:
    """Return the key of ``DISCIPLINE`` for a text that is only a mark or the name of a sanction."""
    return words.mark_in(text) or (severity_in(text) if _is_plain(text) else None)


def describe_sanction(year: int, severity: str, kind: YearKind) -> Word:
    """Return a year's sanction as a phrase, with its severity if that is known."""
    name = WORDS["sanction"].get(severity)
    vi, en = (f" ({name.vi.lower()})", f" ({name.en.lower()})") if name else ("", "")
    return Word(f"kỷ luật năm {kind.name(year)}{vi}", f"disciplined in {kind.span(year)}{en}")


def denies_sanction(text: str) -> bool:
    """Return whether all that a text without its years says is that there was no sanction."""
    return bool(_DENIAL.fullmatch(normalise_words(text))) and "?" not in text


def apply_effect(record: Record, effect: str, year: int) -> None:
    """Apply one of ``EFFECTS`` to a record whose class for the decided *year* has been read."""
    record.on_hold |= effect == "hold"
    if effect == "unappraised":
        record.classes[year] = "none"


def _is_plain(text: str) -> bool:
    """Return whether a text without its years says no more than that there was a sanction."""
    return not unknown_words(
        text, words.SANCTIONS, "kl, bi, hinh thuc, x, co, va, nang hon canh cao"
    )


def read_discipline(fact: SourceCell) -> None:
    """Add the years of the sanction in a cell to its record."""
    record, text = fact.record, fact.cell.single_line_text
    stated, rest = parse_years(text, fact.year_kind)
    known = "no" if denies_sanction(rest) else words.mark_in(text)
    rest = _SANCTIONED_BY.sub(" ", rest)
    if not known and _is_plain(rest) and (stated or any(map(str.isalpha, rest))):
        known = "yes"
    if known == "yes":
        known = _severity_of_cell(fact)
    answer = fact.decode(text, columns.DISCIPLINED.label, _SANCTIONS, known, "")
    record.on_hold |= answer == "hold"
    if answer in DISCIPLINE and answer != "no":
        for year in _years_of_sanction(fact, stated):
            record.add_discipline(year, answer)
            fact.account.show(fact.cell, describe_sanction(year, answer, fact.year_kind))


def _severity_of_cell(fact: SourceCell) -> str:
    """Return the severity in a cell. For a mark or a date, it is in an undated cell beside it."""
    if (own := severity_in(fact.cell.single_line_text)) != "yes":
        return own
    years = fact.layout.years
    beside = (
        cell.single_line_text
        for cell in fact.row.cells(columns.DISCIPLINED, inherit=True)
        if years.get(cell.column) == years.get(fact.cell.column)
        and _is_plain(cell.single_line_text)
    )
    return severity_in(" ".join((fact.cell.single_line_text, *beside)))


def _years_of_sanction(fact: SourceCell, stated: list[int]) -> list[int]:
    """Return the years that the cell, its column or its row gives, and ask where they disagree or give none."""
    row, table, text = fact.row, fact.row.table, fact.cell.single_line_text
    if fact.year or stated:
        if not fact.year or set(stated) <= {fact.year}:
            return stated or [fact.likely_year]
        likely = stated
    else:
        is_log = {columns.CLASS.key, columns.TITLES.key}.isdisjoint(table.columns)
        beside = [
            year
            for cell in row.cells(columns.DISCIPLINED, inherit=True)
            if not fact.layout.years.get(cell.column)
            for years, rest in [parse_years(cell.single_line_text, fact.year_kind)]
            if not unknown_words(rest)
            for year in years
        ]
        decided = years_of_row(row, columns.DECISION, fact.year_kind)
        if beside or (is_log and len(decided) == 1):
            return beside or decided
        likely = decided + years_of_row(row, columns.REMARK, fact.year_kind)
        # A list of sanctions may go back any number of years.
        is_open = (is_log and not fact.layout.is_dated) or parse_references(text).value
        if set(likely) <= {fact.likely_year} and not is_open:
            return [fact.likely_year]
    problem = fact.cell.problem(
        f"Kỷ luật “{quoted(text)}” tính cho năm nào?",
        f"For which year does the discipline “{quoted(text)}” count?",
    )
    likely = [*likely, fact.likely_year]
    year = ask_year(fact, problem, likely, problem.en)
    return [year] if year else []


def read_time(fact: SourceCell) -> None:
    """Offer to leave out somebody who did not work all the year. The rules have no such condition, so the guess changes nothing."""
    text, heading = fact.cell.single_line_text, fact.column.whole
    if fact.column.key == columns.WORKED.key:
        is_usual = bool(_WHOLE_YEAR.fullmatch(normalise_words(text))) or not text.strip("-–—")
    else:
        is_short = "ngày" in f"{heading} {text}".lower() and _UNDER_A_MONTH.fullmatch(text)
        is_usual = bool(is_short) or words.mark_in(text) == "no"
    kind = fact.row.table.fields[fact.column.key].label
    effect = fact.decode(f"{heading} – {text}", kind, EFFECTS, "no" if is_usual else None, "no")
    apply_effect(fact.record, effect, fact.decided_year)
