"""Outdated results: those whose basis has changed. Pages, JSON, documents and ``explain`` take their marks from here."""

from collections.abc import Iterator
from dataclasses import dataclass
from math import inf
from typing import Any, Final, get_args

from services.reporting.engine.columns import (
    code_column,
    define_table,
    integer_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.engine.outdated_marks import Cause, Kind, OutdatedResult
from services.reporting.engine.projection import Projection
from services.reporting.read_models.awards.awards import (
    awards,
    proposals,
    proposals_of_annulled_result,
)
from services.reporting.read_models.nominations import eligibilities
from services.reporting.read_models.pledge.pledges import pledges
from services.reporting.read_models.registry.members import list_year_members
from services.reporting.read_models.rulebook.cluster_rules import group_regulations
from services.reporting.read_models.rulebook.rules import cycle_regulation, quotas, regulations
from services.reporting.read_models.scoring.ranking import rankings, standings
from services.reporting.read_models.voting.ballots import ballots, withdrawal_reason
from services.reporting.read_models.voting.rechecks import (
    concluding_answers,
    first_entries,
    rechecks,
)
from services.reporting.read_models.voting.ties import ties
from thidua.clock import local_day, parse_instant
from thidua.contracts import ballots as b
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows, Row
lazy from services.reporting.engine.snapshot import ReadSnapshot

annulments = define_table(
    "annulments",
    "Kết quả bình xét, bầu cử bị cơ quan chủ trì hủy",
    "Results that the authority annulled",
    code_column("cycle", key=True),
    position_column(key=True),
    code_column("ballot"),
    code_column("kind", "loại sự kiện được rút lại", "type of the withdrawn event"),
    code_column("about"),
    integer_column("for_year"),
    json_column("units", "đơn vị mà đề nghị hết hiệu lực", "units whose proposals lapsed"),
    text_column("reason"),
    timestamp_column("rx"),
    position_column("decided_at"),
)

ANNULMENTS = Projection("annulments", "Kết quả bị hủy", "Annulled results", 1, annulments)
"""This projection reads the rows that an annulment removes, so it is applied before ballots, ties and awards."""


@ANNULMENTS.on_withdrawn(b.BallotOpened, b.TieDecided, b.TitleAgreed)
def _on_result_annulled(entry: ProjectedEntry, item: Any, rows: BufferedRows) -> None:
    lapsed = proposals_of_annulled_result(entry, item, rows)
    ballot = rows.get(ballots, entry.subject, item.ballot)
    if isinstance(item, b.TitleAgreed) and lapsed:
        about, for_year, decided_at = lapsed[0]["title"], None, lapsed[0]["position"]
    elif ballot is not None and ballot["decided_at"] is not None:
        tie = rows.get(ties, entry.subject, item.ballot) if isinstance(item, b.TieDecided) else None
        about, for_year, decided_at = (
            ballot["about"],
            ballot["for_year"],
            (tie or ballot)["decided_at"],
        )
    else:
        return
    rows.put(
        annulments,
        cycle=entry.subject,
        position=entry.position,
        ballot=item.ballot,
        kind=item.word(),
        about=about,
        for_year=for_year,
        units=[proposal["unit"] for proposal in lapsed],
        reason=withdrawal_reason(entry),
        rx=entry.rx,
        decided_at=decided_at,
    )


def list_ballot_annulments(read: ReadSnapshot, cycle: str) -> list[Row]:
    """Return the annulments of ballots that were held in the system, as opposed to entered from paper."""
    return read.rows(annulments, cycle=cycle, kind=b.BallotOpened.word())


def find_annulment(read: ReadSnapshot, cycle: str, position: int) -> Row | None:
    """Return the result that the log entry at *position* annulled, if any."""
    return read.first(annulments, cycle=cycle, position=position)


def has_annulled_result_since(read: ReadSnapshot, cycle: str, position: int) -> bool:
    """Return whether a result was decided after the log entry at *position*, and then annulled."""
    decisions = read.values(annulments, "decided_at", cycle=cycle)
    return any(decided and decided > position for (decided,) in decisions)


def outdated_results(read: ReadSnapshot, cycle: str) -> list[OutdatedResult]:
    """
    Return a year's outdated results in log order, without the filed papers of :mod:`services.reporting.read_models.filed_papers`.

    A result is current again when its cause is undone, or when it is annulled and decided again. Correcting
    a result's details does not confirm it.
    """
    found = list(_pledge_without_answers(read, cycle))
    versions = [row for row in read.rows(rankings, cycle=cycle) if row["rx"] is not None]
    held = list(read.rows(ballots, cycle=cycle))
    if not versions and not held:
        return found
    results = _CycleResults(
        held,
        list(read.rows(proposals, cycle=cycle)),
        list(read.rows(awards, cycle=cycle)),
        {
            (row["kind"], row["name"], row["unit"]): row["position"]
            for row in read.rows(first_entries, cycle=cycle)
        },
    )
    if compared := list(read.rows(rechecks, cycle=cycle)):
        found.extend(_rechecked_results(results, compared))
    else:
        found.extend(_results_outdated_before_judge_5(read, cycle, results, versions))
    if versions and versions[-1]["outdated_at"]:
        tied = {row["ballot"] for row in read.rows(ties, cycle=cycle)}
        found.extend(_results_awaiting_a_ranking(results, versions, tied))
    if len(versions) > 1:
        since = versions[-1]["position"]
        found.extend(_approval_of_rankings(versions, "ranking", since, until=since))
    annulled = sorted(read.rows(annulments, cycle=cycle), key=lambda row: row["position"])
    for annulment in annulled:
        found.extend(_results_outdated_by_annulment(results, annulment, annulled))
    latest = {(result.kind, result.name, result.unit): result for result in found}
    return sorted(latest.values(), key=lambda result: (result.position, result.unit or ""))


@dataclass(frozen=True, slots=True)
class _CycleResults:
    ballots: list[Row]
    proposals: list[Row]
    awards: list[Row]
    first_entries: dict[tuple[str, str, str], int]

    def proposals_leading_to_award(self, award: Row) -> list[Row]:
        """
        Return the proposals that led to an award.

        This is the unit's proposal for the awarded title. If the authority conferred a different title, it is
        all the unit's proposals.
        """
        own = [row for row in self.proposals if row["unit"] == award["unit"]]
        return [row for row in own if row["title"] == award["award"]] or own

    def is_settled(self, proposal: Row, since: float = inf) -> bool:
        """Return whether the authority ended a proposal, or decided on it after the log position *since*."""
        return any(
            proposal in self.proposals_leading_to_award(award)
            and (award["state"] != "decided" or award["position"] > since)
            for award in self.awards
        )

    def resting_on(
        self, stale: list[Row], cause: Cause, since: int, settled_after: float = inf
    ) -> Iterator[OutdatedResult]:
        """Yield the *stale* proposals and their awards, except those decided after the position *settled_after*."""
        for row in stale:
            if not self.is_settled(row, settled_after):
                yield _mark("proposal", row, cause, since)
        for row in self.awards:
            behind = self.proposals_leading_to_award(row)
            is_open = row["state"] == "decided" and row["position"] < settled_after
            if is_open and behind and all(proposal in stale for proposal in behind):
                yield _mark("award", row, cause, since)


_NAME_COLUMNS: Final = {
    "ballot": "ballot",
    "proposal": "title",
    "award": "award",
}


def _mark(kind: Kind, row: Row, cause: Cause, since: int) -> OutdatedResult:
    name = row[_NAME_COLUMNS[kind]] if kind in _NAME_COLUMNS else None
    unit = row["unit"] if kind in {"proposal", "award"} else None
    return OutdatedResult(kind, name, unit, cause, row["position"], since)


def _rechecked_results(results: _CycleResults, compared: list[Row]) -> Iterator[OutdatedResult]:
    """Yield the results that the ballots service has found to differ."""
    found = {(row["kind"], row["name"], row["unit"]): row for row in compared if row["cause"]}
    in_force: dict[Kind, list[Row]] = {
        "ballot": results.ballots,
        "proposal": results.proposals,
        "award": results.awards,
    }
    for kind, rows in in_force.items():
        for row in rows:
            if recheck := found.get((kind, row[_NAME_COLUMNS[kind]], row.get("unit", ""))):
                yield _mark(kind, row, recheck["cause"], recheck["position"])


def _results_awaiting_a_ranking(
    results: _CycleResults, versions: list[Row], tied: set[str]
) -> Iterator[OutdatedResult]:
    """Yield the outdated ranking, its approval, and the votes that cannot be recounted until a new one is published."""
    ranking = versions[-1]
    cause: Cause = "reopened" if ranking["reopened"] else "facts"
    since, changed = ranking["outdated_at"], {*(ranking["outdated_units"] or ())}
    yield _mark("ranking", ranking, cause, since)
    yield from _approval_of_rankings(versions, cause, since, until=inf)
    votes = [row for row in results.ballots if row["state"] != "void"]
    doubted = {row["ballot"] for row in votes if row["tie_by"] and changed & {*row["reached"]}}
    doubted |= {row["ballot"] for row in results.proposals if row["unit"] in changed}
    if cause == "reopened":
        # The ranking decides a vote only where the counts are equal.
        doubted |= tied | {row["ballot"] for row in votes if row["tie_by"]}
    yield from (_mark("ballot", row, cause, since) for row in votes if row["ballot"] in doubted)
    stale = [row for row in results.proposals if row["ballot"] in doubted]
    yield from results.resting_on(stale, cause, since)


def _approval_of_rankings(
    versions: list[Row], cause: Cause, since: int, *, until: float
) -> Iterator[OutdatedResult]:
    """Yield the approval, if its ranking was published before the log position *until*."""
    superseded = {row["version"] for row in versions if row["position"] < until}
    approvals = [row for row in versions if row["approved_at"] is not None]
    if approvals and approvals[-1]["version"] in superseded:
        yield OutdatedResult("approval", None, None, cause, approvals[-1]["approved_at"], since)


def _pledge_without_answers(read: ReadSnapshot, cycle: str) -> Iterator[OutdatedResult]:
    """Yield the pledge if it was concluded with a member's answer that has since been withdrawn."""
    withdrawn = [row for row in read.rows(concluding_answers, cycle=cycle) if row["withdrawn_at"]]
    pledge = read.first(pledges, cycle=cycle) if withdrawn else None
    if pledge is None or pledge["concluded_at"] is None:
        return
    members = list_year_members(read, cycle, local_day(parse_instant(pledge["concluded"])))
    positions = [
        row["withdrawn_at"]
        for row in withdrawn
        if row["version"] == pledge["version"] and row["unit"] in members
    ]
    if positions:
        position = pledge["sent_at"] or pledge["concluded_at"]
        yield OutdatedResult("pledge", None, None, "signature", position, min(positions))


def _results_outdated_before_judge_5(
    read: ReadSnapshot, cycle: str, results: _CycleResults, versions: list[Row]
) -> Iterator[OutdatedResult]:
    """Yield what the read models can tell without the judge's recount: changed ties, eligibility and quotas."""
    if len(versions) > 1:
        yield from _ties_broken_differently(read, cycle, results, versions[-1])
    if not results.proposals:
        return
    verdicts = {(row["title"], row["unit"]): row for row in read.rows(eligibilities, cycle=cycle)}
    determined = {title: row["position"] for (title, _), row in verdicts.items()}
    # The authority's refusal of a proposal frees its place, and its award settles the proposal.
    in_force = [row for row in results.proposals if not results.is_settled(row)]
    limits = _quotas(read, cycle)
    for row in in_force:
        title = row["title"]
        quota, since = limits.get(title, (inf, 0))
        is_over = sum(other["title"] == title for other in in_force) > quota
        if is_over and since > row["position"] and not results.is_settled(row, 0):
            yield _mark("proposal", row, "quota", since)
        if title in determined and not verdicts.get((title, row["unit"]), {}).get("eligible"):
            since = determined[title]
            yield from results.resting_on([row], "eligibility", since, settled_after=since)


def _ties_broken_differently(
    read: ReadSnapshot, cycle: str, results: _CycleResults, ranking: Row
) -> Iterator[OutdatedResult]:
    """Yield the votes in which an earlier ranking broke or left a tie that *ranking* would decide otherwise."""
    lines = read.rows(standings, cycle=cycle, version=ranking["version"])
    ranks, since = {row["unit"]: row["rank"] for row in lines}, ranking["position"]
    left = {row["ballot"]: row for row in read.rows(ties, cycle=cycle)}
    for row in results.ballots:
        tie = left.get(row["ballot"])
        if not (row["tie_by"] or tie) or row["decided_at"] > since:
            continue
        order = {unit: (-row["votes"][unit], ranks.get(unit, inf)) for unit in row["reached"]}
        last, runner_up = sorted(order.values())[row["places"] - 1 : row["places"] + 1]
        equal = {unit for unit in order if order[unit] == last == runner_up}
        passed = {unit for unit in order if order[unit] <= last} - equal
        is_same_tie = equal == {*(tie["among"] if tie else ())}
        if passed == {*row["passed"]} and is_same_tie:
            continue
        yield _mark("ballot", row, "ranking", since)
        winners = passed | (equal if is_same_tie else set())
        own = (one for one in results.proposals if one["ballot"] == row["ballot"])
        stale = [one for one in own if one["unit"] not in winners]
        yield from results.resting_on(stale, "ranking", since)


def _quotas(read: ReadSnapshot, cycle: str) -> dict[str, tuple[int, int]]:
    """Return each limited title's quota and the log position at which it was set."""
    authority, _, year = cycle.split("/")
    issued = max(
        (
            row["position"]
            for table in (regulations, group_regulations)
            for row in read.rows(table, authority=authority, year=int(year))
        ),
        default=0,
    )
    regulation = cycle_regulation(read, cycle)
    titles = regulation.titles if regulation else ()
    return {title.code: (title.quota, issued) for title in titles if title.quota is not None} | {
        row["title"]: (row["quota"], row["position"]) for row in read.rows(quotas, cycle=cycle)
    }


def _results_outdated_by_annulment(
    results: _CycleResults, annulment: Row, annulled: list[Row]
) -> Iterator[OutdatedResult]:
    since, decided_at, about = annulment["position"], annulment["decided_at"], annulment["about"]
    proposed = {(row["unit"], row["title"]) for row in results.proposals}
    repeated = any(
        row["title"] == about and row["position"] > since for row in results.proposals
    ) or any(
        row["about"] == about
        and (about not in get_args(b.Office) or row["for_year"] == annulment["for_year"])
        and (row["decided_at"] or 0) > since
        # A consent that was itself annulled has left no other trace.
        for row in (*results.ballots, *annulled)
    )
    if not repeated:
        if annulment["kind"] == b.BallotOpened.word():
            yield OutdatedResult(
                "ballot", annulment["ballot"], None, "annulment", decided_at, since
            )
        for unit in annulment["units"]:
            yield OutdatedResult("proposal", about, unit, "annulment", decided_at, since)
    for row in results.awards:
        unit, title = row["unit"], row["award"]
        if row["state"] != "decided" or results.first_entries["award", title, unit] > since:
            continue
        rests_on_it = about in (title, row["replaces"]) or not results.proposals_leading_to_award(
            row
        )
        if unit in annulment["units"] and rests_on_it and (unit, about) not in proposed:
            yield _mark("award", row, "annulment", since)


def annulled_proposal_positions(read: ReadSnapshot, cycle: str) -> list[int]:
    """Return the log positions of the annulments by which proposals of *cycle* lapsed."""
    return [row["position"] for row in read.rows(annulments, cycle=cycle) if row["units"]]
