"""The portal's parsers of uploaded files, and the functions that run them in the limited subprocess."""

from collections.abc import Generator, Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from typing import NamedTuple

from services.common.parser_runner import MEBIBYTE, PARSERS, ParserLimitError
from services.portal.importing.grids import parse_grids
from thidua.excel.checking import Report, check
from thidua.excel.evidence import FoundFile, nowhere
from thidua.excel.faults import Fault, SheetCode, WorkbookError
lazy from services.portal.importing.cells import Grid
lazy from thidua.excel.marking import marked  # only the subprocess needs openpyxl
lazy from thidua.excel.rules import Kind, Rules
lazy from thidua.excel.workbook_rules import RulesOf


class FormValidationResult(NamedTuple):
    """The result of validating an Excel form: the report, the evidence files it names and, if it has errors, an annotated copy."""

    report: Report
    file_names: tuple[str, ...] = ()
    annotated: bytes | None = None
    rules_needed: tuple[Kind, str | None] | None = None
    """The kind of form and the cycle, if the file does not contain its rules."""


@contextmanager
def limits_as_workbook_errors() -> Iterator[None]:
    """Convert ``ParserLimitError`` into a ``WorkbookError`` that tells the user what to do."""
    try:
        yield
    except ParserLimitError as error:
        if error.limit == "busy":
            raise WorkbookError(SheetCode.SERVER_BUSY) from None
        memory, time = f"≤ {PARSERS.memory_bytes // MEBIBYTE} MiB", f"≤ {PARSERS.cpu_seconds} s"
        expected = memory if error.limit == "memory" else time
        raise WorkbookError(SheetCode.FILE_TOO_COMPLEX, expected) from None


def read_grids(raw: bytes) -> tuple[Grid, ...]:
    """Return the tables in an uploaded file; raise ``WorkbookError`` if it is unreadable or exceeds a limit."""
    with limits_as_workbook_errors():
        result = PARSERS.run(_parse_grids, raw)
    if isinstance(result, Fault):
        raise WorkbookError(result.code, result.expected, result.given)
    return result


def check_task_form(raw: bytes, rules: Rules, unit: str | None) -> FormValidationResult:
    """Validate a form against *rules*; the evidence files that it names are attached later."""
    return _run_check(raw, rules, unit, attach_later=True)


def check_form_of_any_kind(raw: bytes, known: RulesOf) -> FormValidationResult:
    """Validate an Excel form against the rules embedded in it or, if it has none, the rules that the callback *known* returns."""
    checked = _run_check(raw, None, None, attach_later=False)
    rules = None if checked.rules_needed is None else known(*checked.rules_needed)
    return checked if rules is None else _run_check(raw, rules, None, attach_later=False)


def _run_check(
    raw: bytes, rules: Rules | None, unit: str | None, *, attach_later: bool
) -> FormValidationResult:
    with limits_as_workbook_errors():
        try:
            return PARSERS.run(_check_form, raw, rules, unit, attach_later)
        except ParserLimitError as error:
            if not isinstance(error.partial, FormValidationResult):
                raise
            # Only the annotated copy is missing; the page still lists the errors.
            return error.partial


def _parse_grids(raw: bytes) -> tuple[Grid, ...] | Fault:
    try:
        return parse_grids(raw)
    except WorkbookError as error:
        return error.fault


def _check_form(
    raw: bytes, rules: Rules | None, unit: str | None, attach_later: bool
) -> Generator[FormValidationResult]:
    names: dict[str, None] = {}
    needed: list[tuple[Kind, str | None]] = []

    def collect_name(name: str) -> FoundFile:
        names[name] = None
        return FoundFile("", 0)

    report = check(
        raw,
        rules=rules,
        unit=unit,
        files=collect_name if attach_later else nowhere,
        known=lambda kind, cycle: needed.append((kind, cycle)),
    )
    checked = FormValidationResult(
        replace(report, clean=None), tuple(names), None, next(iter(needed), None)
    )
    yield checked
    if report.faults and report.clean is not None:
        with suppress(WorkbookError):
            yield checked._replace(annotated=marked(report))
