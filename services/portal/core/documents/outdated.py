"""The warning in a document whose results are outdated."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.portal.core.documents.blocks import Paragraph
from services.reporting.projections.conference.conferences import conferences
from services.reporting.projections.scoring.ranking import rankings
from services.reporting.projections.voting.ballots import ballots
from services.reporting.projections.voting.outdated import outdated_results

if TYPE_CHECKING:
    from collections.abc import Collection

    from services.portal.core.documents.facts import DocumentData
    from services.reporting.projections.voting.outdated import OutdatedResult


def outdated_warnings(facts: DocumentData, kinds: Collection[str]) -> list[Paragraph]:
    """Return a paragraph for each reason why results of these *kinds* are outdated, if they concern the document's subject."""
    by_reason: dict[tuple[str, str], list[str]] = {}
    results = outdated_results(facts.read, facts.cycle) if kinds else []
    for result in results:
        if result.kind in kinds and not _is_about_another(facts, result):
            key = _reason(facts, result), facts.formatter.outdated_next_step(results, result.cause)
            by_reason.setdefault(key, []).append(_result_name(facts, result))
    return [
        Paragraph(f"{reason}. Liên quan đến: {'; '.join(names)}. {step}.", "CẦN XEM LẠI:")
        for (reason, step), names in by_reason.items()
    ]


def _result_name(facts: DocumentData, result: OutdatedResult) -> str:
    """Return the words by which a document refers to an outdated result."""
    formatter = facts.formatter
    what = formatter.label("outdated result", result.kind)
    if result.name is not None and result.unit is not None:
        title = formatter.title_or_office_name(result.name)
        return f"{what} {title} cho {facts.unit_full_name(result.unit)}"
    if result.name is not None and result.kind == "ballot":
        return f"{what} {formatter.ballot_name(facts.cycle, result.name)}"
    return what


def _is_about_another(facts: DocumentData, result: OutdatedResult) -> bool:
    if result.unit is not None:
        return facts.about in facts.units and facts.about != result.unit
    if result.kind == "ballot" and result.name != facts.about:
        ballot = facts.read.first(ballots, cycle=facts.cycle, ballot=result.name)
        # An annulled vote is printed as annulled.
        return ballot is None or ballot["conference"] != facts.about or result.cause == "annulment"
    if result.kind == "approval" and (
        held := facts.read.first(conferences, cycle=facts.cycle, conference=facts.about)
    ):
        return not (held["ranking_accepted"] or held["ranking_approved"])
    return result.name not in {None, facts.about}


def _reason(facts: DocumentData, result: OutdatedResult) -> str:
    cause = facts.formatter.label("outdated cause", result.cause)
    if result.cause not in {"ranking", "reopened"}:
        return cause
    versions = facts.read.rows(rankings, cycle=facts.cycle)
    given = [
        row["change_reason"] for row in versions if 0 < (row["changed_at"] or 0) <= result.since
    ]
    return f"{cause} (lý do: {given[-1].removesuffix('.')})" if given else cause
