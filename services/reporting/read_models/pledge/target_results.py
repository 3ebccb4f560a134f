"""The value that counts for each unit and target, which it gave either as a result or as a figure of its report."""

from collections.abc import Iterable, Iterator
from datetime import date
from decimal import Decimal
from typing import NamedTuple

from services.reporting.read_models.pledge.in_force import current_draft
from services.reporting.read_models.pledge.pledge_terms import find_pledge_year_range
from services.reporting.read_models.pledge.pledges import results
from services.reporting.read_models.reports.report_queries import submitted_reports
from services.reporting.read_models.year.cycles import steps
from thidua.clock import local_day, parse_instant
from thidua.contracts.base import next_year
from thidua.contracts.pass_fail import FAILED, PASSED, is_pass_fail_limit
from thidua.contracts.subject import parse_subject
from thidua_server.rules.pledge import target_applies
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot


class ReportedValue(NamedTuple):
    """A value that a unit gave on the day ``given_on``, for the time up to ``as_of``."""

    unit: str
    code: str
    value: Decimal
    as_of: date
    given_on: date
    position: int
    note: str | None = None


def reported_values(
    read: ReadSnapshot,
    cycle: str,
    until: date = date.max,
    report_kind: str = "yearly",
    replaced: Iterable[ReportedValue] = (),
) -> dict[tuple[str, str], ReportedValue]:
    """
    Return the last value given for the time up to *until*, by unit and code. A report's other figures are included.

    The read models keep only a unit's latest result, so a reader of an earlier day passes the *replaced* ones.
    """
    targets = _drafted_targets(read, cycle)
    given = [one for one in (*replaced, *latest_results(read, cycle)) if one.code in targets]
    given += _report_figures(read, cycle, report_kind)
    declined = declining_units(read, cycle)
    given = [one for one in given if one.code not in targets or one.unit not in declined]
    # The day comes first, because a correction moves a report in the log but keeps its date.
    given.sort(key=lambda one: (one.given_on, one.position, one.code))
    return {
        (one.unit, one.code): one
        for one in given
        if one.as_of <= until and (one.code not in targets or _answers(targets[one.code], one))
    }


def declining_units(read: ReadSnapshot, cycle: str) -> set[str]:
    """Return the units that declined the pledge, and so have none of its targets."""
    answers = (row for row in read.rows(steps, cycle=cycle) if row["step"] == "pledge")
    return {row["unit"] for row in answers if not row["said"]["signed"]}


def carried_over(read: ReadSnapshot, cycle: str, target: str) -> dict[str, Decimal]:
    """Return each unit's total over the pledge's earlier years, or nothing unless *target* is cumulative."""
    draft = current_draft(read, cycle)
    if draft is None or _drafted_targets(read, cycle).get(target, {}).get("years") != "sum":
        return {}
    term = find_pledge_year_range(read, cycle, draft["version"])
    if term is None:
        return {}
    totals: dict[str, Decimal] = {}
    for year in range(term.first, parse_subject(cycle).year):
        for one in reported_values(read, next_year(cycle, year)).values():
            if one.code == target:
                totals[one.unit] = totals.get(one.unit, 0) + one.value
    return totals


def latest_results(read: ReadSnapshot, cycle: str) -> Iterator[ReportedValue]:
    """Yield what each unit last entered as a target's result."""
    for row in read.rows(results, cycle=cycle):
        yield ReportedValue(
            unit=row["unit"],
            code=row["target"],
            value=Decimal(row["value"]),
            as_of=date.fromisoformat(row["as_of"]),
            given_on=local_day(parse_instant(row["rx"])),
            position=row["position"],
            note=row["note"],
        )


def _report_figures(read: ReadSnapshot, cycle: str, kind: str) -> Iterator[ReportedValue]:
    for report in submitted_reports(read, cycle, kind=kind):
        day = local_day(parse_instant(report["rx"]))
        for code, value in report["figures"].items():
            yield ReportedValue(report["unit"], code, Decimal(value), day, day, report["position"])


def _drafted_targets(read: ReadSnapshot, cycle: str) -> dict[str, Row]:
    draft = current_draft(read, cycle)
    if draft is None:
        return {}
    return {target["target"]: target for target in draft["targets"]}


def _answers(target: Row, given: ReportedValue) -> bool:
    """Return whether a value fits its target. No judge checks a report's figures, and a target may have been redrafted."""
    if not target_applies(target["of"], given.unit):
        return False
    needs_verdict = is_pass_fail_limit(target["sense"], target["value"], target["measure"])
    return not needs_verdict or given.value in {PASSED, FAILED}
