"""Queries on the pledges read model: the text, the signatures, and the targets with their revisions and results."""

from dataclasses import dataclass, replace
from decimal import Decimal
from math import inf
from typing import Any, NamedTuple

from services.reporting.read_models.log.entries import last_arrival_time, snapshot_day
from services.reporting.read_models.officers.officers import officer_steps
from services.reporting.read_models.pledge.counted_results import CountedResult, count_result
from services.reporting.read_models.pledge.in_force import current_draft
from services.reporting.read_models.pledge.pledge_terms import Term, find_pledge_year_range
from services.reporting.read_models.pledge.pledges import (
    drafts,
    is_continued,
    launches,
    pledges,
    revisions,
    signatures,
)
from services.reporting.read_models.pledge.target_results import carried_over, reported_values
from services.reporting.read_models.registry.members import list_year_members
from services.reporting.read_models.rulebook.rules import days_late
from services.reporting.read_models.year.audiences import list_participants
from services.reporting.read_models.year.cycles import conclusion_time, pledge_answer_times
from thidua.clock import local_day
from thidua.contracts.base import format_points, next_year
from thidua.contracts.pass_fail import is_pass_fail
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot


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

    def count(self, value: Decimal, earlier: Decimal | int, limit: str) -> CountedResult:
        """Return what a year's *value* counts for, with the *earlier* years' sum, against one of the target's values."""
        return count_result(value, earlier, limit, self.sense, has_years_ahead=self.ahead)

    def recount(self, result: TargetResult) -> CountedResult:
        """Return what one of ``results`` counts for."""
        value = Decimal(result.value)
        return self.count(value, Decimal(result.counted) - value, self.value)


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
    def until(self) -> int | None:
        """The last year of a multi-year pledge."""
        if self.term is None:
            return None
        return self.term.until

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
    draft = current_draft(read, cycle)
    version = (draft or row)["version"]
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
        signatures=_read_signatures(read, cycle, version, members),
        targets=_read_targets(read, cycle, draft, term),
        hash=draft["hash"] if draft else None,
        position=draft["position"] if draft else None,
        term=term,
        days_late=days_late(read, cycle, "pledge_sent", row["sent"]),
    )


class SignerRole(NamedTuple):
    """The position of whoever signed a pledge for a unit, and the time of the signature."""

    role: str
    rx: str


def find_signer_role(read: ReadSnapshot, cycle: str, unit: str) -> SignerRole | None:
    """Return the position in which a unit's latest signature of a cycle's pledge was made, if it has signed."""
    for row in reversed(read.rows(signatures, cycle=cycle)):
        if row["unit"] == unit and row["signer_role"]:
            return SignerRole(row["signer_role"], row["rx"])
    return None


def find_campaign_launch(read: ReadSnapshot, cycle: str) -> dict[str, Any] | None:
    """
    Return the details of the emulation campaign that a cluster launched for a year, or ``None`` if it launched none.

    The details are the theme, contents, phases, place, publisher and time.
    """
    row = read.first(launches, cycle=cycle)
    return None if row is None else dict(row)


def _chair(read: ReadSnapshot, cycle: str, row: Row) -> str | None:
    """Return the chair under whom the pledge was opened, or the right one if that appointment was a mistake."""
    if is_continued(row):
        return None
    first = next(iter(read.rows(officer_steps, cycle=cycle, office="chair")), None)
    is_replaced = first is not None and first["position"] > (row["opened_at"] or inf)
    chair: str | None = first["unit"] if first and is_replaced else row["chair"]
    return chair


def _read_signatures(
    read: ReadSnapshot, cycle: str, version: int, members: list[str]
) -> list[Signature]:
    columns = ("unit", "answer", "signer_role", "reason", "rx", "kid", "hash", "position")
    responses = {
        row["unit"]: Signature(*(row[column] for column in columns))
        for row in read.rows(signatures, cycle=cycle, version=version)
    }
    answered = pledge_answer_times(read, cycle)
    for unit, response in responses.items():
        responses[unit] = replace(response, rx=answered.get(unit, response.rx))
    parties = {*members, *responses}
    if members and (now := last_arrival_time(read)):
        # A unit that joined after the opening may sign too.
        parties.update(list_year_members(read, cycle, local_day(now)))
    if any(map(is_continued, read.rows(pledges, cycle=cycle))):
        parties &= list_participants(read, cycle, snapshot_day(read))
    empty_fields = (None,) * 6
    return [
        responses.get(unit) or Signature(unit, "open", *empty_fields) for unit in sorted(parties)
    ]


def _read_targets(
    read: ReadSnapshot, cycle: str, draft: Row | None, term: Term | None
) -> list[PledgeTarget]:
    if draft is None:
        return []
    reported = sorted(reported_values(read, cycle).values())
    year = int(cycle.rpartition("/")[2])
    # A revision of a multi-year pledge stays in force in the following years.
    revised = [
        row
        for covered in range(year if term is None else term.first, year + 1)
        for row in read.rows(revisions, cycle=next_year(cycle, covered))
    ]
    targets = []
    for target in draft["targets"]:
        code, years = target["target"], target.get("years", "each")
        changes = [dict(row) for row in revised if row["target"] == code]
        value = changes[-1]["value"] if changes else target["value"]
        target_results = []
        earlier = carried_over(read, cycle, code)
        ahead = term is not None and year < term.until and years != "each"
        for one in reported:
            if one.code != code:
                continue
            result = count_result(
                one.value, earlier.get(one.unit, 0), value, target["sense"], has_years_ahead=ahead
            )
            target_results.append(
                TargetResult(
                    one.unit,
                    format_points(one.value),
                    result.verdict == "met",
                    one.as_of.isoformat(),
                    one.note,
                    one.position,
                    format_points(result.counted),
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
                ahead=ahead,
            )
        )
    return targets


def last_pledge_year(read: ReadSnapshot, cycle: str) -> int | None:
    """Return the last year of a cycle's pledge, or ``None`` unless it lasts for several."""
    draft = current_draft(read, cycle)
    term = draft and find_pledge_year_range(read, cycle, draft["version"])
    if not term:
        return None
    return term.until
