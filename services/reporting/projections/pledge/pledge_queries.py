"""Queries on the pledges read model: the text, the signatures, and the targets with their revisions and results."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from decimal import Decimal
from math import inf
from typing import TYPE_CHECKING, Any

from services.reporting.projections.officers.officers import officer_steps
from services.reporting.projections.pledge.pledge_terms import Term, find_pledge_year_range
from services.reporting.projections.pledge.pledges import (
    drafts,
    launches,
    pledges,
    results,
    revisions,
    signatures,
)
from services.reporting.projections.rulebook.rules import days_late
from services.reporting.projections.year.cycles import conclusion_time, steps
from thidua.contracts._pass_fail import FAILED, PASSED, is_pass_fail, is_pass_fail_limit
from thidua.contracts.base import format_points, next_year

if TYPE_CHECKING:
    from services.reporting.rows import Row
    from services.reporting.snapshot import ReadSnapshot


@dataclass(frozen=True, slots=True)
class Signature:
    """A member unit's response to the pledge: ``signed``, ``declined``, or ``open`` if it has not responded."""

    unit: str
    answer: str
    signer_role: str | None
    reason: str | None
    rx: str | None
    kid: str | None
    hash: str | None
    position: int | None


@dataclass(frozen=True, slots=True)
class TargetResult:
    """
    A unit's reported result for one pledge target, and whether it meets the current target value.

    ``counted`` is the figure that is compared with the target value. For a multi-year pledge it may be the
    cumulative sum.
    """

    unit: str
    value: str
    met: bool
    as_of: str
    note: str | None
    position: int
    counted: str


@dataclass(frozen=True, slots=True)
class PledgeTarget:
    """
    A pledge target with its original and current values, its revisions, and the units' results.

    ``years`` specifies how the yearly results of a multi-year pledge are combined. ``ahead`` is true if the
    pledge has further years in which a unit can still reach the target.
    """

    target: str
    name_vi: str
    measure: str
    sense: str
    of: list[str]
    first_value: str
    value: str
    revisions: list[dict[str, Any]]
    results: list[TargetResult]
    years: str = "each"
    ahead: bool = False

    @property
    def is_pass_fail(self) -> bool:
        """Whether the results are verdicts instead of figures."""
        return is_pass_fail(self)


@dataclass(frozen=True, slots=True)
class Pledge:
    """
    The pledge of a cycle, with its signatures and targets.

    ``state`` is ``drafted``, ``opened``, ``concluded`` or ``sent``. ``version`` is the draft version that the
    state refers to. ``term`` is the range of years of a multi-year pledge. ``days_late`` is the
    number of days by which the pledge was sent after its deadline.
    """

    cycle: str
    state: str
    version: int
    versions: list[int]
    theme: str | None
    text: str | None
    chair: str | None
    members: list[str]
    opened: str | None
    concluded: str | None
    sent: str | None
    signatures: list[Signature]
    targets: list[PledgeTarget]
    hash: str | None
    position: int | None
    term: Term | None = None
    days_late: int = 0

    @property
    def signed_units(self) -> list[str]:
        """The units that have signed."""
        return [signature.unit for signature in self.signatures if signature.answer == "signed"]


def find_pledge(read: ReadSnapshot, cycle: str) -> Pledge | None:
    """Return the pledge of a cycle, or ``None`` if it has not been drafted."""
    row = read.first(pledges, cycle=cycle)
    if row is None:
        return None
    versions = read.rows(drafts, cycle=cycle)
    # Until the pledge is opened for signing, show the latest draft.
    version = versions[-1]["version"] if row["opened"] is None and versions else row["version"]
    draft = next((candidate for candidate in versions if candidate["version"] == version), None)
    members = row["members"] or []
    term = find_pledge_year_range(read, cycle, version)
    return Pledge(
        cycle=cycle,
        state=row["state"],
        version=version,
        versions=[candidate["version"] for candidate in versions],
        theme=draft["theme"] if draft else None,
        text=draft["text"] if draft else None,
        chair=_chair(read, cycle, row),
        members=members,
        opened=row["opened"],
        concluded=conclusion_time(read, cycle),
        sent=row["sent"],
        signatures=_read_signatures(read, cycle, version, members, term),
        targets=_read_targets(read, cycle, draft, term),
        hash=draft["hash"] if draft else None,
        position=draft["position"] if draft else None,
        term=term,
        days_late=days_late(read, cycle, "pledge_sent", row["sent"]),
    )


def find_campaign_launch(read: ReadSnapshot, cycle: str) -> dict[str, Any] | None:
    """
    Return the details of the emulation campaign that a cluster launched for a year, or ``None`` if it launched none.

    The details are the theme, contents, phases, place, publisher and time.
    """
    row = read.first(launches, cycle=cycle)
    return None if row is None else dict(row)


def _chair(read: ReadSnapshot, cycle: str, row: Row) -> str | None:
    """Return the chair under whom the pledge was opened, or the right one if that appointment was a mistake."""
    first = next(iter(read.rows(officer_steps, cycle=cycle, office="chair")), None)
    is_replaced = first is not None and first["position"] > (row["opened_at"] or inf)
    chair: str | None = first["unit"] if first and is_replaced else row["chair"]
    return chair


def _read_signatures(
    read: ReadSnapshot, cycle: str, version: int, members: list[str], term: Term | None
) -> list[Signature]:
    columns = ("unit", "answer", "signer_role", "reason", "rx", "kid", "hash", "position")
    responses = {
        row["unit"]: Signature(*(row[column] for column in columns))
        for row in read.rows(signatures, cycle=cycle, version=version)
    }
    # A signature's row takes the time of its correction, but its step keeps the time of the answer.
    cycles = {cycle}
    if term is not None:
        cycles.update(next_year(cycle, year) for year in range(term.first, term.until + 1))
    answered = dict(read.values(steps, "position", "rx", cycle=cycles, step="pledge"))
    for unit, response in responses.items():
        responses[unit] = replace(response, rx=answered.get(response.position, response.rx))
    empty_fields = (None,) * 6
    return [
        responses.get(unit) or Signature(unit, "open", *empty_fields)
        for unit in sorted({*members, *responses})
    ]


def _read_targets(
    read: ReadSnapshot, cycle: str, draft: Row | None, term: Term | None
) -> list[PledgeTarget]:
    if draft is None:
        return []
    reported = read.rows(results, cycle=cycle)
    year = int(cycle.rpartition("/")[2])
    # A revision of a multi-year pledge stays in force in the following years.
    revised = [
        row
        for covered in range(year if term is None else term.first, year + 1)
        for row in read.rows(revisions, cycle=next_year(cycle, covered))
    ]
    earlier_sums = _sum_earlier_results(
        read, cycle, range(term.first, year) if term is not None else range(0)
    )
    targets = []
    for target in draft["targets"]:
        code, years = target["target"], target.get("years", "each")
        changes = [dict(row) for row in revised if row["target"] == code]
        value = changes[-1]["value"] if changes else target["value"]
        target_results = []
        for row in reported:
            if row["target"] != code or not is_result_for(target, row["value"]):
                continue
            sum_before = earlier_sums.get((code, row["unit"]), Decimal(0)) if years == "sum" else 0
            counted = format_points(Decimal(row["value"]) + sum_before)
            target_results.append(
                TargetResult(
                    row["unit"],
                    row["value"],
                    meets_target(counted, value, target["sense"]),
                    row["as_of"],
                    row["note"],
                    row["position"],
                    counted,
                )
            )
        targets.append(
            PledgeTarget(
                target=code,
                name_vi=target["name_vi"],
                measure=target["measure"],
                sense=target["sense"],
                of=target["of"],
                first_value=target["value"],
                value=value,
                revisions=changes,
                results=target_results,
                years=years,
                ahead=term is not None and year < term.until and years != "each",
            )
        )
    return targets


def _sum_earlier_results(
    read: ReadSnapshot, cycle: str, years: range
) -> dict[tuple[str, str], Decimal]:
    """Return the sum of each unit's results for each target over *years*, keyed by (target, unit)."""
    sums: dict[tuple[str, str], Decimal] = {}
    for year in years:
        for row in read.rows(results, cycle=next_year(cycle, year)):
            key = row["target"], row["unit"]
            sums[key] = sums.get(key, Decimal(0)) + Decimal(row["value"])
    return sums


def is_result_for(target: Mapping[str, Any], value: str) -> bool:
    """Return whether *value* answers a drafted target. A figure does not if the target has since been redrafted as pass/fail."""
    needs_verdict = is_pass_fail_limit(target["sense"], target["value"], target["measure"])
    return not needs_verdict or Decimal(value) in {PASSED, FAILED}


def meets_target(value: str, target_value: str, sense: str) -> bool:
    """Return whether a figure reaches a target that is a minimum (``at-least``) or a maximum."""
    reached, limit = Decimal(value), Decimal(target_value)
    return reached >= limit if sense == "at-least" else reached <= limit


def target_names(read: ReadSnapshot, cycle: str) -> dict[str, str]:
    """Return the names of a cycle's pledge targets, by target code."""
    draft_rows = sorted(read.rows(drafts, cycle=cycle), key=lambda row: row["version"])
    return {target["target"]: target["name_vi"] for row in draft_rows for target in row["targets"]}


def pass_fail_targets(read: ReadSnapshot, cycle: str) -> set[str]:
    """Return the codes of a cycle's pass/fail targets, in any version of its pledge."""
    return {
        target["target"]
        for row in read.rows(drafts, cycle=cycle)
        for target in row["targets"]
        if is_pass_fail_limit(target["sense"], target["value"], target["measure"])
    }
