"""Outdated results: those whose basis has changed. Pages, JSON, documents and ``explain`` take their marks from here."""

from __future__ import annotations

from dataclasses import dataclass
from math import inf
from typing import TYPE_CHECKING, Any, Literal, get_args

from services.reporting.columns import (
    code_column,
    define_table,
    integer_column,
    json_column,
    position_column,
    text_column,
    timestamp_column,
)
from services.reporting.projection import Projection
from services.reporting.projections.awards.awards import (
    awards,
    proposals,
    proposals_of_annulled_result,
)
from services.reporting.projections.conference.conferences import cluster_reports, conferences
from services.reporting.projections.nominations import eligibilities
from services.reporting.projections.rulebook.cluster_rules import group_regulations
from services.reporting.projections.rulebook.rules import cycle_regulation, quotas, regulations
from services.reporting.projections.scoring.ranking import rankings
from services.reporting.projections.voting.ballots import ballots, withdrawal_reason
from services.reporting.projections.voting.ties import ties
from thidua.contracts import ballots as b

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import BufferedRows, Row
    from services.reporting.snapshot import ReadSnapshot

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


_Cause = Literal["ranking", "annulment", "reopened", "facts", "eligibility", "quota"]


@dataclass(frozen=True, slots=True)
class OutdatedResult:
    """
    A published result whose basis has changed. The ranking's mark also covers its classes and eligibility.

    ``name`` is the code of the ballot, the title of a proposal or an award, or the conference of minutes.
    ``position`` is the log position of the result, and ``since`` that of the cause: a newer ``ranking``, an
    ``annulment``, ``reopened`` scoring, ``facts`` that now give another ranking, the unit's loss of
    ``eligibility``, or a lower ``quota``.
    """

    kind: Literal["ranking", "ballot", "proposal", "approval", "minutes", "cluster-report", "award"]
    name: str | None
    unit: str | None
    cause: _Cause
    position: int
    since: int


def outdated_results(read: ReadSnapshot, cycle: str) -> list[OutdatedResult]:
    """
    Return a year's outdated results, in log order.

    A result stops being outdated when its cause is undone or the cluster repeats it. It also stops being
    outdated when the authority later confers, corrects, refuses, revokes or withdraws the award.
    """
    versions = [row for row in read.rows(rankings, cycle=cycle) if row["rx"] is not None]
    annulled = list(read.rows(annulments, cycle=cycle))
    if not versions and not annulled:
        return []
    results = _CycleResults(
        list(read.rows(ballots, cycle=cycle)),
        list(read.rows(proposals, cycle=cycle)),
        list(read.rows(awards, cycle=cycle)),
        [row for row in read.rows(conferences, cycle=cycle) if row["minutes_at"] is not None],
        read.first(cluster_reports, cycle=cycle),
    )
    found = list(_proposals_without_basis(read, cycle, results)) if results.proposals else []
    if versions and (since := versions[-1]["outdated_at"]):
        latest_ranking = versions[-1]
        cause: _Cause = "reopened" if latest_ranking["reopened"] else "facts"
        found.append(
            OutdatedResult("ranking", None, None, cause, latest_ranking["position"], since)
        )
        found.extend(_results_resting_on_ranking(results, versions, cause, since, until=inf))
    if len(versions) > 1:
        since = versions[-1]["position"]
        found.extend(_results_resting_on_ranking(results, versions, "ranking", since, until=since))
    for annulment in sorted(annulled, key=lambda row: row["position"]):
        found.extend(_results_outdated_by_annulment(results, annulment))
    latest = {(result.kind, result.name, result.unit): result for result in found}
    return sorted(latest.values(), key=lambda result: (result.position, result.unit or ""))


@dataclass(frozen=True, slots=True)
class _CycleResults:
    ballots: list[Row]
    proposals: list[Row]
    awards: list[Row]
    minutes: list[Row]
    report: Row | None

    def proposal_basis_position(self, proposal: Row) -> int:
        """
        Return the log position of the vote or consensus on which an award proposal is based.

        For a vote, this is the position at which voting began.
        """
        ballot = next((row for row in self.ballots if row["ballot"] == proposal["ballot"]), None)
        return int((ballot or proposal)["position"])

    def proposals_leading_to_award(self, award: Row) -> list[Row]:
        """
        Return the proposals that led to an award.

        This is the unit's proposal for the awarded title. If the authority conferred a different title, it is
        all the unit's proposals.
        """
        own = [row for row in self.proposals if row["unit"] == award["unit"]]
        return [row for row in own if row["title"] == award["award"]] or own

    def is_settled(self, proposal: Row, since: float) -> bool:
        """
        Return whether the authority has dealt with an award proposal.

        That is the case if the authority ended the proposal, or decided on it after the log position given by
        the argument *since*.
        """
        return any(
            proposal in self.proposals_leading_to_award(award)
            and (award["state"] != "decided" or award["position"] > since)
            for award in self.awards
        )

    def awards_decided_before(self, since: int) -> list[Row]:
        """Return the awards still in force that were last decided or corrected before the given log position."""
        return [row for row in self.awards if row["state"] == "decided" and row["position"] < since]

    def minutes_issued_before(self, since: float) -> list[Row]:
        """
        Return the cycle's conference minutes, unless newer minutes were issued after the given log position.

        In that case, return an empty list.
        """
        return [] if any(row["minutes_at"] > since for row in self.minutes) else self.minutes


def _results_resting_on_ranking(
    results: _CycleResults, versions: list[Row], cause: _Cause, since: int, *, until: float
) -> Iterator[OutdatedResult]:
    """Yield the results that rest on the rankings published before the log position *until*."""
    # Approving the new ranking confirms the votes and agreements, except where the old one broke a tie.
    is_confirmed = cause == "ranking" and versions[-1]["approved_at"] is not None
    ranked = {row["ballot"] for row in results.ballots if row["tie_by"] is not None}
    stale = [
        row
        for row in results.proposals
        if results.proposal_basis_position(row) < until
        and (not is_confirmed or row["ballot"] in ranked)
    ]
    unsettled = [row for row in stale if not results.is_settled(row, since)]
    held = [
        row
        for row in results.ballots
        if row["about"] not in get_args(b.Office)
        and row["state"] != "void"
        and (not is_confirmed or row["ballot"] in ranked or row["position"] > until)
    ]
    repeated = {row["about"] for row in held if row["position"] > until and row["decided_at"]}
    for row in held:
        own = [proposal for proposal in stale if proposal["ballot"] == row["ballot"]]
        is_open = any(x in unsettled for x in own) if own else row["about"] not in repeated
        if row["position"] < until and is_open:
            yield OutdatedResult("ballot", row["ballot"], None, cause, row["position"], since)
    for row in unsettled:
        yield OutdatedResult("proposal", row["title"], row["unit"], cause, row["position"], since)
    superseded = {row["version"] for row in versions if row["position"] < until}
    approvals = [row for row in versions if row["approved_at"] is not None]
    if approvals and approvals[-1]["version"] in superseded:
        yield OutdatedResult("approval", None, None, cause, approvals[-1]["approved_at"], since)
    for row in results.minutes_issued_before(until):
        if row["ranking_accepted"] or row["ranking_approved"]:
            yield OutdatedResult(
                "minutes", row["conference"], None, cause, row["minutes_at"], since
            )
    if results.report is not None and results.report["ranking"] in superseded:
        yield OutdatedResult("cluster-report", None, None, cause, results.report["position"], since)
    yield from _awards_resting_on(stale, results, cause, since)


def _awards_resting_on(
    stale: list[Row], results: _CycleResults, cause: _Cause, since: int
) -> Iterator[OutdatedResult]:
    for row in results.awards_decided_before(since):
        behind = results.proposals_leading_to_award(row)
        if behind and all(proposal in stale for proposal in behind):
            yield OutdatedResult("award", row["award"], row["unit"], cause, row["position"], since)


def _proposals_without_basis(
    read: ReadSnapshot, cycle: str, results: _CycleResults
) -> Iterator[OutdatedResult]:
    """Yield the proposals that the units' present eligibility or the present quotas would not allow."""
    verdicts = {(row["title"], row["unit"]): row for row in read.rows(eligibilities, cycle=cycle)}
    determined = {title: row["position"] for (title, _), row in verdicts.items()}
    # The authority's refusal of a proposal frees its place, and its award settles the proposal.
    in_force = [row for row in results.proposals if not results.is_settled(row, inf)]
    limits = _quotas(read, cycle)
    for row in in_force:
        title, unit, position = row["title"], row["unit"], row["position"]
        quota, since = limits.get(title, (inf, 0))
        is_over = since > position and sum(other["title"] == title for other in in_force) > quota
        if is_over and not results.is_settled(row, 0):
            yield OutdatedResult("proposal", title, unit, "quota", position, since)
        if title in determined and not verdicts.get((title, unit), {}).get("eligible"):
            since = determined[title]
            if not results.is_settled(row, since):
                yield OutdatedResult("proposal", title, unit, "eligibility", position, since)
            yield from _awards_resting_on([row], results, "eligibility", since)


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
    results: _CycleResults, annulment: Row
) -> Iterator[OutdatedResult]:
    since, decided_at, about = annulment["position"], annulment["decided_at"], annulment["about"]
    proposed = {(row["unit"], row["title"]) for row in results.proposals}
    repeated = any(
        row["title"] == about and row["position"] > since for row in results.proposals
    ) or any(
        row["about"] == about
        and (about not in get_args(b.Office) or row["for_year"] == annulment["for_year"])
        and (row["decided_at"] or 0) > since
        for row in results.ballots
    )
    if not repeated:
        if annulment["kind"] == b.BallotOpened.word():
            yield OutdatedResult(
                "ballot", annulment["ballot"], None, "annulment", decided_at, since
            )
        for unit in annulment["units"]:
            yield OutdatedResult("proposal", about, unit, "annulment", decided_at, since)
    for row in results.minutes_issued_before(since):
        if row["opened_at"] < decided_at < row["minutes_at"]:
            yield OutdatedResult(
                "minutes", row["conference"], None, "annulment", row["minutes_at"], since
            )
    report = results.report
    if report is not None and decided_at < report["position"] < since:
        yield OutdatedResult("cluster-report", None, None, "annulment", report["position"], since)
    for row in results.awards_decided_before(since):
        unit = row["unit"]
        rests_on_it = about in (
            row["award"],
            row["replaces"],
        ) or not results.proposals_leading_to_award(row)
        if unit in annulment["units"] and rests_on_it and (unit, about) not in proposed:
            yield OutdatedResult("award", row["award"], unit, "annulment", row["position"], since)
