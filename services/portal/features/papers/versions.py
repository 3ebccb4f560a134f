"""The log positions at which a paper's record was corrected. Each one begins a version with its own number and date."""

from collections.abc import Iterable

from services.reporting.read_models.log.corrections import replacements_at_positions
from services.reporting.read_models.reports.report_queries import list_reports
from services.reporting.read_models.scoring.ranking import Ranking, find_ranking
from services.reporting.read_models.voting.outdated import annulled_proposal_positions
lazy from services.portal.papers.document_data import DocumentData


def of_entries(data: DocumentData, positions: Iterable[int | None]) -> list[int]:
    """Return where the facts of the entries at *positions* were corrected, withdrawn or replaced."""
    found = replacements_at_positions(data.read, set(filter(None, positions)))
    return [replacement.position for replacement in found]


def of_ranking(data: DocumentData) -> list[int]:
    """Return the position of the latest ranking, if it replaces another."""
    return _if_replacing(find_ranking(data.read, data.cycle))


def of_submission(data: DocumentData) -> list[int]:
    """Return where the submitted ranking replaced another, and where results on titles were annulled."""
    return [*_if_replacing(data.ranking), *annulled_proposal_positions(data.read, data.cycle)]


def of_cluster_report(data: DocumentData) -> list[int]:
    """Return the corrections of the submission and of the members' yearly reports."""
    reports = (row for row in list_reports(data.read, data.cycle) if row["kind"] == "yearly")
    return [*of_submission(data), *of_entries(data, (row["position"] for row in reports))]


def of_awards(data: DocumentData) -> list[int]:
    """Return where the authority corrected, revoked or downgraded an award."""
    ended = (award.ended_position for award in data.awards if award.ended_position)
    return [*ended, *of_entries(data, (award.decision_position for award in data.awards))]


def of_minutes(_data: DocumentData) -> list[int]:
    """Return nothing: minutes keep the number of their meeting, by which the note of corrections cites them."""
    return []


def _if_replacing(ranking: Ranking | None) -> list[int]:
    return [ranking.position] if ranking and ranking.version > 1 else []
