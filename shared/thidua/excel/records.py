"""Conversion between spreadsheet rows and event data, and validation across the rows that make up one event."""

from collections.abc import Iterator
from dataclasses import dataclass
from decimal import Decimal
from typing import Any, Final, TypeAlias

from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.rulebook import proportional_points
from thidua.excel.faults import SheetCode
from thidua.excel.rules import Rules
from thidua.text import display_date, display_number

Values: TypeAlias = dict[str, Any]


@dataclass(frozen=True, slots=True)
class Row:
    """A parsed sheet row: its number and its values by column key, without the blank cells."""

    number: int
    values: Values
    bad: frozenset[str] = frozenset()
    """The keys of the columns whose cell already has an error."""


@dataclass(frozen=True, slots=True)
class Wrong:
    """An error that involves several spreadsheet rows of one event, with the row and column in which to fix it."""

    row: Row
    key: str
    code: SheetCode
    expected: str = ""
    given: object = ""


def _first_value(rows: list[Row], key: str) -> Any:
    return next((row.values[key] for row in rows if key in row.values), None)


def _drop_empty_values(values: Values) -> Values:
    return {key: value for key, value in values.items() if value not in (None, ())}


def _build_rows(rows: list[Values], head: Values, every: Values) -> list[Values]:
    """
    Build the spreadsheet rows for one event.

    The values in the argument *every* are added to all rows, and those in the argument *head* only to the
    first.
    """
    rows = rows or [{}]
    return [
        _drop_empty_values({**every, **(head if at == 0 else {}), **row})
        for at, row in enumerate(rows)
    ]


def number_in_words(number: Decimal) -> str:
    """Format a number for display, without trailing zeros."""
    return display_number(Decimal(f"{number.normalize():f}"))


def _duplicate_errors(rows: list[Row], key: str) -> Iterator[Wrong]:
    seen: dict[object, int] = {}
    for row in rows:
        value = row.values.get(key)
        if value is not None and seen.setdefault(value, row.number) != row.number:
            yield Wrong(row, key, SheetCode.OVERLAP, f"khác dòng {seen[value]}", value)


# Registration.


def registration(_rules: Rules, rows: list[Row]) -> Values:
    """Build the data of a registration event from a unit's rows."""
    aims = [
        _drop_empty_values({name: row.values.get(name) for name in ("title", "who", "number")})
        for row in rows
        if "title" in row.values
    ]
    goals = [row.values["goal"] for row in rows if "goal" in row.values]
    women = _first_value(rows, "women_percent")
    return _drop_empty_values(
        {"unit": rows[0].values["unit"], "aims": aims, "goals": goals, "women_percent": women}
    )


def registration_judged(_rules: Rules, rows: list[Row]) -> Iterator[Wrong]:
    """
    Yield the errors in a unit's registration for award titles.

    It is an error to name no title at all, or to give a recipient or a number in a row that has no title.
    """
    if not any("title" in row.values for row in rows):
        yield Wrong(rows[0], "title", SheetCode.VALUE_MISSING, "ít nhất một danh hiệu")
    for row in rows:
        if "title" not in row.values and ("who" in row.values or "number" in row.values):
            yield Wrong(row, "title", SheetCode.VALUE_MISSING, "danh hiệu")


def registration_spread(data: u.ParticipationRegistered) -> list[Values]:
    """Convert a unit's registration event to rows, listing its titles and its goals side by side."""
    rows: list[Values] = [{} for _ in range(max(len(data.aims), len(data.goals)))]
    for row, aim in zip(rows, data.aims, strict=False):
        row |= {"title": aim.title, "who": aim.who, "number": aim.number}
    for row, goal in zip(rows, data.goals, strict=False):
        row["goal"] = goal
    return _build_rows(rows, {"women_percent": data.women_percent}, {"unit": data.unit})


# Reports.

_FILE_COLUMNS: Final = ("file_name", "file_bytes", "file_sha256")


def report(_rules: Rules, rows: list[Row]) -> Values:
    """Build the data of a report event from the rows of one unit and period, omitting figures that have no value."""
    figures = {
        row.values["figure"]: row.values["value"]
        for row in rows
        if {"figure", "value"} <= row.values.keys()
    }
    evidence = [
        _drop_empty_values(
            {
                "name": row.values["file_name"],
                "bytes": row.values["file_bytes"],
                "sha256": row.values["file_sha256"],
                "criterion": row.values.get("file_criterion"),
            }
        )
        for row in rows
        if row.values.keys() >= set(_FILE_COLUMNS) and row.values["file_sha256"]
    ]
    head = rows[0].values
    fields = {
        "unit": head["unit"],
        "kind": head["report"],
        "summary": _first_value(rows, "summary"),
    }
    return _drop_empty_values({**fields, "figures": figures or None, "evidence": evidence or None})


def report_judged(_rules: Rules, rows: list[Row]) -> Iterator[Wrong]:
    """
    Yield the errors in the spreadsheet rows of a unit's report.

    These are: a figure or file that is listed twice, a value that does not say which figure it is for, and a
    file that lacks a name, size or hash.
    """
    yield from _duplicate_errors([row for row in rows if "value" in row.values], "figure")
    yield from _duplicate_errors(
        [row for row in rows if row.values.get("file_sha256")], "file_sha256"
    )
    for row in rows:
        if "value" in row.values and "figure" not in row.values:
            yield Wrong(row, "figure", SheetCode.VALUE_MISSING, "chỉ tiêu")
        if any(key in row.values for key in (*_FILE_COLUMNS, "file_criterion")):
            for key in _FILE_COLUMNS:
                if key not in row.values and not row.bad & set(_FILE_COLUMNS):
                    yield Wrong(row, key, SheetCode.VALUE_MISSING, "đủ tên tệp, số byte, mã băm")


def report_spread(data: u.ReportSubmittedV3) -> list[Values]:
    """Convert a report event to rows, with figures and evidence files in parallel columns."""
    rows: list[Values] = [{} for _ in range(max(len(data.figures), len(data.evidence)))]
    for row, (figure, value) in zip(rows, data.figures.items(), strict=False):
        row |= {"figure": figure, "value": value}
    for row, file in zip(rows, data.evidence, strict=False):
        row |= {"file_name": file.name, "file_bytes": file.bytes, "file_sha256": file.sha256}
        row["file_criterion"] = file.criterion
    return _build_rows(rows, {"summary": data.summary}, {"unit": data.unit, "report": data.kind})


# Score sheets.


def scores(rules: Rules, rows: list[Row]) -> Values:
    """Build the data of a score sheet event from a unit's rows."""
    marks = [
        _drop_empty_values(
            {name: row.values.get(name) for name in ("criterion", "points", "value", "note")}
        )
        | ({"evidence": row.values["evidence"]} if row.values.get("evidence") else {})
        for row in rows
    ]
    version = _first_value(rows, "rulebook") or rules.rulebook
    return _drop_empty_values({"unit": rows[0].values["unit"], "rulebook": version, "marks": marks})


def scores_judged(rules: Rules, rows: list[Row]) -> Iterator[Wrong]:
    """
    Yield the errors in the rows of a score sheet.

    Every criterion must be scored exactly once. Each score must be within the criterion's range, respect its
    step size, and come with any required evidence or note.
    """
    yield from _duplicate_errors(rows, "criterion")
    unit = rows[0].values.get("unit")
    lines = {line.code: line for line in rules.criteria if unit not in line.exempt}
    exempt = {line.code for line in rules.criteria} - lines.keys()
    for row in rows:
        line, points = lines.get(row.values.get("criterion", "")), row.values.get("points")
        if row.values.get("criterion") in exempt:
            yield Wrong(row, "criterion", SheetCode.CRITERION_EXEMPT, "", row.values["criterion"])
        if line is None or points is None:
            continue
        if not 0 <= points <= line.maximum:
            bounds = f"0 đến {number_in_words(line.maximum)}"
            given = number_in_words(points)
            yield Wrong(row, "points", SheetCode.CRITERION_OUT_OF_RANGE, bounds, given)
        elif rules.step and points % rules.step:
            step = f"bội số của {number_in_words(rules.step)}"
            yield Wrong(row, "points", SheetCode.SCORE_STEP_WRONG, step, number_in_words(points))
        elif line.target is not None and rules.step:
            value = row.values.get("value")
            if value is None:
                yield Wrong(row, "value", SheetCode.POINTS_NOT_PROPORTIONAL, "số đo")
            elif points != (
                expected := proportional_points(
                    line.maximum, line.target, value, rules.step, rules.rounding
                )
            ):
                numbers = number_in_words(expected), number_in_words(points)
                yield Wrong(row, "points", SheetCode.POINTS_NOT_PROPORTIONAL, *numbers)
        if line.evidence and not {"note", "evidence"} & row.values.keys():
            yield Wrong(row, "note", SheetCode.EVIDENCE_MISSING)
    missing = [code for code in lines if code not in {row.values.get("criterion") for row in rows}]
    if missing:
        yield Wrong(rows[0], "criterion", SheetCode.SCORES_INCOMPLETE, ", ".join(missing))


def scores_spread(data: u.ScoreSheetSubmittedV3) -> list[Values]:
    """Convert a score sheet event to rows, one per criterion."""
    rows = [
        {
            "criterion": mark.criterion,
            "points": mark.points,
            "value": mark.value,
            "note": mark.note,
            "evidence": mark.evidence,
        }
        for mark in data.marks
    ]
    return _build_rows(rows, {}, {"unit": data.unit, "rulebook": data.rulebook})


def scores_listed(rules: Rules) -> list[Values]:
    """Return the prefilled rows of a score sheet template, one per unit and criterion that applies to it."""
    return [
        {"unit": unit.code, "criterion": line.code, "rulebook": rules.rulebook}
        for unit in rules.units
        for line in rules.criteria
        if unit.code not in line.exempt
    ]


# Targets of the pledge, and results.


def targets(_rules: Rules, rows: list[Row]) -> Values:
    """Build the event data for a draft of the cluster's pledge (its yearly targets) from spreadsheet rows."""
    targets = [
        _drop_empty_values(
            {
                name: row.values.get(name)
                for name in ("target", "name_vi", "measure", "value", "sense", "years", "of")
            }
        )
        for row in rows
    ]
    head = {name: _first_value(rows, name) for name in ("version", "theme", "text", "until")}
    return _drop_empty_values({**head, "targets": targets})


def targets_judged(_rules: Rules, rows: list[Row]) -> Iterator[Wrong]:
    """Yield errors if a pledge draft lists a target twice or lacks its theme or text."""
    yield from _duplicate_errors(rows, "target")
    for key in ("theme", "text"):
        if _first_value(rows, key) is None:
            yield Wrong(rows[0], key, SheetCode.VALUE_MISSING, "ghi ở dòng đầu")


def targets_spread(data: p.PledgeDraftedV3) -> list[Values]:
    """Convert a pledge draft event to rows, one per target."""
    rows = [
        {
            "target": target.target,
            "name_vi": target.name_vi,
            "measure": target.measure,
            "value": target.value,
            "sense": target.sense,
            "years": target.years if data.until is not None else None,
            "of": target.of,
        }
        for target in data.targets
    ]
    head = {"theme": data.theme, "text": data.text, "until": data.until}
    return _build_rows(rows, head, {"version": data.version})


def targets_listed(rules: Rules) -> list[Values]:
    """Return the prefilled rows of a pledge draft template: the targets of the previous draft."""
    return [
        {
            "version": rules.draft + 1,
            "target": target.code,
            "name_vi": target.name,
            "measure": target.measure,
            "value": target.value,
            "sense": target.sense,
            "of": target.of,
        }
        for target in rules.targets
    ]


def result(_rules: Rules, rows: list[Row]) -> Values:
    """Build, from one spreadsheet row, the event data that reports a unit's result for a target."""
    return _drop_empty_values(
        {
            name: rows[0].values.get(name)
            for name in ("unit", "target", "value", "as_of", "note", "evidence")
        }
    )


def result_judged(rules: Rules, rows: list[Row]) -> Iterator[Wrong]:
    """
    Yield an error if a result is dated neither in the cycle's year nor in the next.

    This catches a year typed as ``2020``, which Excel reads as a date in 1905.
    """
    year, day = int(rules.subject.rpartition("/")[2]), rows[0].values.get("as_of")
    if day is not None and not year <= day.year <= year + 1:
        yield Wrong(
            rows[0], "as_of", SheetCode.DATE_INVALID, f"ngày của năm {year}", display_date(day)
        )


def result_spread(data: p.TargetResultReportedV2) -> list[Values]:
    """Convert an event that reports a unit's result for a target to one spreadsheet row."""
    fields = {"unit": data.unit, "target": data.target, "value": data.value, "as_of": data.as_of}
    return [_drop_empty_values({**fields, "note": data.note, "evidence": data.evidence})]


def results_listed(rules: Rules) -> list[Values]:
    """Return the prefilled rows of a results template, one per unit and target that applies to it."""
    return [
        {"unit": unit.code, "target": target.code}
        for unit in rules.units
        for target in rules.targets
        if target.concerns(unit.code)
    ]
