"""Validation of a filled-in workbook, which returns its events if it is valid and otherwise only its errors."""

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any, Final

from pydantic import ValidationError

from thidua.contracts import CONTRACTS, EventData, parse_oldest, upcast
from thidua.excel.cells import is_blank
from thidua.excel.confirmation import row_in_words
from thidua.excel.evidence import NAMED, Files, nowhere
from thidua.excel.faults import FAULTS_SHEET, Fault, SheetCode, WorkbookError, quoted
from thidua.excel.forms import FORMS, GUIDE_SHEET
from thidua.excel.headings import headings_of, unread
from thidua.excel.reading import SheetReading
from thidua.excel.records import Row, Wrong
from thidua.excel.rules import RawEvent, Rules
from thidua.excel.workbook_rules import RulesOf, check_year, rules_of_book
lazy from thidua.excel.book import Book, open_book

MAX_EVENT: Final = 40_000
"""The maximum size of one event's data in bytes; with envelope, signature and base64 it still fits in a log entry."""
_CONSEQUENTIAL_CODES: Final = {SheetCode.VALUE_MISSING, SheetCode.SCORES_INCOMPLETE}


@dataclass(frozen=True, slots=True)
class Draft:
    """An unsigned event built from one or more rows of a workbook."""

    told: RawEvent
    rows: tuple[int, ...]
    data: EventData
    sheet: str = ""
    said: tuple[tuple[tuple[str, str], ...], ...] = ()
    """The parsed values of each row as (heading, display text) pairs, for the user to confirm."""
    named: tuple[tuple[str, ...], ...] = ()
    """The evidence files that each row names and that the user will select later."""


@dataclass(frozen=True, slots=True)
class Report:
    """
    The result of validating a workbook: its events, or its errors. If there is any error, there are no events.

    ``sheet`` and ``heading_row`` locate the data. ``skipped`` counts the template's prefilled rows that were
    left blank.
    """

    faults: tuple[Fault, ...]
    drafts: tuple[Draft, ...] = ()
    rules: Rules | None = None
    sheet: str | None = None
    heading_row: int | None = None
    skipped: int = 0
    clean: bytes | None = None
    headings: Mapping[str, int] = field(default_factory=dict)
    """The heading row number of each sheet that was read, keyed by sheet name."""
    unread: tuple[str, ...] = ()
    """The non-empty sheets and columns that were ignored because they are not part of the form."""

    def document(self) -> dict[str, Any]:
        """Return the report as JSON data with stable field names."""
        return {
            "schema_version": 1,
            "kind": self.rules.kind if self.rules else None,
            "subject": self.rules.subject if self.rules else None,
            "sheet": self.sheet,
            "events": len(self.drafts),
            "rows": sum(len(draft.rows) for draft in self.drafts),
            "skipped": self.skipped,
            "understood": [
                {"sheet": draft.sheet, "row": row, "cells": dict(cells)}
                for draft in self.drafts
                for row, cells in zip(draft.rows, draft.said, strict=False)
            ],
            "unread": list(self.unread),
            "faults": [fault.document() for fault in self.faults],
        }

    def events(self) -> list[dict[str, Any]]:
        """Return the unsigned events in the format that ``thidua event send`` and ``thidua excel import`` accept."""
        return [draft.told.model_dump() for draft in self.drafts]


def check(
    raw: bytes,
    *,
    rules: Rules | None = None,
    unit: str | None = None,
    files: Files = nowhere,
    known: RulesOf | None = None,
) -> Report:
    """
    Validate a workbook and return its events or all of its errors; invalid content never raises an exception.

    The argument *rules* replaces the rules in the workbook's hidden sheet. The callback *known* looks up the
    rules for a file without such a sheet, such as a CSV file. If *unit* is given, rows of other units are
    errors. The callback *files* looks up the evidence files that the workbook names.
    """
    try:
        book = open_book(raw)
        if rules is None:
            rules = rules_of_book(book, known)
        else:
            check_year(book, rules)
        return _build_report(book, rules, unit, files)
    except WorkbookError as error:
        return Report((error.fault,))


def _build_report(book: Book, rules: Rules, unit: str | None, files: Files) -> Report:
    """Read every sheet that has the form's headings and build the report; unfilled sheets are ignored."""
    form = FORMS[rules.kind]
    form_sheets = [
        (sheet, headings)
        for sheet in book.sheets
        if not sheet.name.startswith("_") and (headings := headings_of(form, sheet)) is not None
    ]
    if not form_sheets:
        wanted = ", ".join(column.heading for column in form.columns if not column.hidden)
        raise WorkbookError(SheetCode.HEADING_MISSING, wanted)
    readings = [SheetReading(form, rules, *reading, unit, files) for reading in form_sheets]
    filled = [reading for reading in readings if reading.records]
    faults: list[Fault] = []
    drafts: list[Draft] = []
    seen: dict[tuple[object, ...], str] = {}
    for reading in filled or readings[:1]:
        if reading.sheet.hidden:
            faults.append(Fault(SheetCode.SHEET_HIDDEN, sheet=reading.sheet.name))
            continue
        drafts += _DraftBuilder(reading, seen).drafts
        # Report an error that several cells of a row share only once, in sheet order.
        faults += sorted(dict.fromkeys(reading.faults), key=_sheet_order_key)
    first = (filled or readings)[0]
    if not drafts and not faults:
        faults.append(Fault(SheetCode.SHEET_EMPTY, sheet=first.sheet.name))
    return Report(
        tuple(faults),
        () if faults else tuple(drafts),
        rules,
        first.sheet.name,
        first.headings.row,
        sum(reading.skipped for reading in readings),
        book.clean,
        {reading.sheet.name: reading.headings.row for reading in filled or readings[:1]},
        tuple(_ignored_sheets_and_columns(book, readings, filled)),
    )


def _sheet_order_key(fault: Fault) -> tuple[int, int, str]:
    cell = fault.cell or ""
    return fault.row or 0, len(cell), cell


def _ignored_sheets_and_columns(
    book: Book, readings: list[SheetReading], filled: list[SheetReading]
) -> Iterator[str]:
    """Yield the non-empty sheets and columns that are not part of the form, so that users know they are not submitted."""
    forms = {reading.sheet.name for reading in readings}
    for sheet in book.sheets:
        is_known = sheet.name.startswith("_") or sheet.name in {GUIDE_SHEET, FAULTS_SHEET, *forms}
        if not is_known and any(not is_blank(raw) for row in sheet.cells for raw in row):
            yield f"trang “{quoted(sheet.name)}”"
    for reading in filled:
        for column in unread(reading.sheet, reading.headings):
            yield f"trang “{quoted(reading.sheet.name)}”, cột {column}"


class _DraftBuilder:
    """A builder that turns each record (group of rows) of a sheet into an event, and collects the errors that it finds."""

    def __init__(self, reading: SheetReading, seen: dict[tuple[object, ...], str]) -> None:
        self.reading, self.seen = reading, seen
        self.form, self.rules = reading.form, reading.rules
        self.faults, self.sheet = reading.faults, reading.sheet.name
        self.drafts = self._build_drafts(reading.records)

    def _build_drafts(self, records: list[list[Row]]) -> list[Draft]:
        drafts: list[Draft] = []
        faulty = {fault.row for fault in self.faults}
        grouping_uncertain = any(
            row.bad & set(self.form.record) for record in records for row in record
        )
        needed = {column.heading for column in self.form.columns if column.needed}
        missing = needed - self.reading.headings.places.keys()
        for rows in records:
            before = len(self.faults)
            errors = [*self._find_conflicting_values(rows), *self.form.judge(self.rules, rows)]
            for error in errors:
                column = self.reading.column(error.key)
                unseen = column.heading not in self.reading.headings.places
                if not unseen and not _is_caused_by_reported_error(
                    error, rows, grouping_uncertain=grouping_uncertain
                ):
                    place = self.reading.place(error.row.number, column)
                    self.faults.append(place.fault(error.code, error.expected, error.given))
            if missing or len(self.faults) > before or any(row.number in faulty for row in rows):
                continue
            draft = self._build_draft(rows)
            if draft is None:
                continue
            at = rows[0].number
            here = f"dòng {at} trang “{self.sheet}”"
            other = self.seen.setdefault(self.form.again(draft.data), here)
            if other != here:
                place = self.reading.place(at, self.form.columns[1])
                other = other.removesuffix(f" trang “{self.sheet}”")
                self.faults.append(place.fault(SheetCode.OVERLAP, f"khác {other}"))
            drafts.append(draft)
        return drafts

    def _find_conflicting_values(self, rows: list[Row]) -> list[Wrong]:
        conflicts = []
        for column in self.form.columns:
            with_value = [row for row in rows if column.shared and column.key in row.values]
            for row in with_value[1:]:
                if row.values[column.key] != with_value[0].values[column.key]:
                    first_value = with_value[0].values[column.key]
                    given = row.values[column.key]
                    conflicts.append(
                        Wrong(row, column.key, SheetCode.VALUES_DIFFER, str(first_value), given)
                    )
        return conflicts

    def _build_draft(self, rows: list[Row]) -> Draft | None:
        """Build the event for one record (group of rows), and report any schema validation errors at the record's first row."""
        first = rows[0].number
        document = json.dumps(
            {"data": self.form.compose(self.rules, rows)}, default=str, ensure_ascii=False
        ).encode()
        if len(document) > MAX_EVENT:
            fault = Fault(
                SheetCode.SCHEMA_INVALID, f"≤ {MAX_EVENT} byte", f"{len(document)} byte",
                self.sheet, first,
            )  # fmt: skip
            self.faults.append(fault)
            return None
        try:
            data = parse_oldest(CONTRACTS[self.form.wire_type].data, document)
        except ValidationError as error:
            for detail in error.errors(include_url=False, include_context=False):
                where = "/".join(map(str, detail["loc"][1:]))
                fault = Fault(SheetCode.SCHEMA_INVALID, detail["msg"], where, self.sheet, first)
                self.faults.append(fault)
            return None
        event = RawEvent(
            type=data.TYPE,
            subject=self.rules.subject,
            data=data.model_dump(mode="json", exclude_defaults=True),
        )
        understood = tuple(row_in_words(self.form, self.rules, row) for row in rows)
        named = tuple(row.values.get(NAMED, ()) for row in rows)
        numbers = tuple(row.number for row in rows)
        return Draft(event, numbers, upcast(data), self.sheet, understood, named)


def _is_caused_by_reported_error(
    error: Wrong, rows: list[Row], *, grouping_uncertain: bool
) -> bool:
    """Return whether an error is only a consequence of another error that was already reported."""
    if error.code is SheetCode.EVIDENCE_MISSING:
        return bool(error.row.bad & {"note", "evidence"})
    if error.code is SheetCode.SCORES_INCOMPLETE and grouping_uncertain:
        return True
    return error.code in _CONSEQUENTIAL_CODES and any(error.key in row.bad for row in rows)
