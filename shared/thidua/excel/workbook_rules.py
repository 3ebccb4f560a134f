"""
Selection of the rules with which to read a workbook.

They come from the workbook's hidden sheet or, if it has none, from the form and cycle named in its title.
"""

from collections.abc import Callable
from typing import Final, TypeAlias

from pydantic import ValidationError

from thidua.contracts.envelope import CYCLE_SUBJECT
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.forms import CHUNK, FORMS, MAGIC, RULES_SHEET, title_in
from thidua.excel.headings import headings_of
from thidua.excel.rules import Kind, Rules
lazy from thidua.excel.book import Book

RulesOf: TypeAlias = Callable[[Kind, str | None], Rules | None]
"""A function that looks up the rules for a kind of form and, if the file names one, a cycle."""
_MAX_TITLE_ROW: Final = 10
"""The number of rows from the top that are searched for a form's title."""


def check_year(book: Book, rules: Rules) -> None:
    """Raise ``WorkbookError`` if the workbook is the template of a different cycle or form."""
    try:
        embedded = _embedded_rules(book)
        named = None if embedded is None else (embedded.kind, embedded.subject)
    except WorkbookError:
        return
    named = named or _parse_title(book)
    if named not in {None, (rules.kind, rules.subject)}:
        wanted = title_in(FORMS[rules.kind], rules.subject)
        raise WorkbookError(SheetCode.TEMPLATE_OTHER, wanted, title_in(FORMS[named[0]], named[1]))


def _parse_title(book: Book) -> tuple[Kind, str] | None:
    """Return the form kind and cycle named in a sheet's title line, or ``None`` if there is none."""
    for sheet in book.sheets:
        for text in (str(raw) for row in sheet.cells[:_MAX_TITLE_ROW] for raw in row):
            for form in FORMS.values():
                subject = text.removeprefix(title_in(form, ""))
                if subject != text and CYCLE_SUBJECT.fullmatch(subject):
                    return form.kind, subject
    return None


def rules_of_book(book: Book, known: RulesOf | None) -> Rules:
    """
    Return the rules for validating a workbook; raise ``WorkbookError`` if they cannot be determined.

    Rules stored in the workbook are preferred. Otherwise the rules of the form that the workbook matches are
    used.
    """
    embedded = _embedded_rules(book)
    if embedded is not None:
        return embedded
    kind, subject = _parse_title(book) or (None, None)
    matching_kinds = [
        form.kind
        for form in FORMS.values()
        if kind in {None, form.kind} and any(headings_of(form, sheet) for sheet in book.sheets)
    ]
    rules = (
        known(matching_kinds[0], subject)
        if known is not None and len(matching_kinds) == 1
        else None
    )
    if rules is None:
        code = SheetCode.RULES_UNKNOWN if book.is_text else SheetCode.TEMPLATE_UNKNOWN
        raise WorkbookError(code, f"trang ẩn {RULES_SHEET}")
    check_year(book, rules)
    return rules


def _embedded_rules(book: Book) -> Rules | None:
    """Return the rules in the hidden sheet, or ``None`` if it is absent; raise ``WorkbookError`` if it is corrupted."""
    sheet = next((candidate for candidate in book.sheets if candidate.name == RULES_SHEET), None)
    if sheet is None:
        return None
    column = [str(row[0]) for row in sheet.cells if row]
    if not column or column[0] != MAGIC or any(len(part) > CHUNK for part in column):
        raise WorkbookError(SheetCode.TEMPLATE_UNKNOWN, MAGIC)
    try:
        return Rules.model_validate_json("".join(column[1:]))
    except ValidationError as error:
        where = "/".join(map(str, error.errors()[0]["loc"]))
        raise WorkbookError(SheetCode.TEMPLATE_UNKNOWN, f"{RULES_SHEET}: {where}") from None
