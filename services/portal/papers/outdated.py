"""The warning in a document whose results are outdated."""

from collections.abc import Collection

from services.portal.papers.blocks import Paragraph
from services.reporting.read_models.conference.conferences import conferences
from services.reporting.read_models.scoring.ranking import ranking_history
from services.reporting.read_models.voting.ballot_queries import find_ballot_summary
from services.reporting.read_models.voting.outdated import outdated_results
lazy from services.portal.papers.document_data import DocumentData
lazy from services.reporting.engine.outdated_marks import OutdatedResult


def outdated_warnings(data: DocumentData, kinds: Collection[str]) -> list[Paragraph]:
    """Return a paragraph for each reason why results of these *kinds* are outdated, if they concern the document's subject."""
    by_reason: dict[tuple[str, str], list[str]] = {}
    results = outdated_results(data.read, data.cycle) if kinds else []
    for result in results:
        if result.kind in kinds and not _is_about_another(data, result):
            key = _reason(data, result), data.formatter.outdated_next_step(results, result.cause)
            by_reason.setdefault(key, []).append(_result_name(data, result))
    return [
        Paragraph(f"{reason}. Liên quan đến: {'; '.join(names)}. {step}.", "CẦN XEM LẠI:")
        for (reason, step), names in by_reason.items()
    ]


def _result_name(data: DocumentData, result: OutdatedResult) -> str:
    """Return the words by which a document refers to an outdated result."""
    formatter = data.formatter
    what = formatter.label("outdated result", result.kind)
    if result.name is not None and result.unit is not None:
        title = formatter.title_or_office_name(result.name)
        return f"{what} {title} cho {data.unit_full_name(result.unit)}"
    if result.name is not None and result.kind == "ballot":
        return f"{what} {formatter.ballot_name(data.cycle, result.name)}"
    return what


def _is_about_another(data: DocumentData, result: OutdatedResult) -> bool:
    if result.unit is not None:
        return data.about in data.units and data.about != result.unit
    if result.kind == "ballot" and result.name != data.about:
        ballot = find_ballot_summary(data.read, data.cycle, result.name)
        # An annulled vote is printed as annulled.
        return ballot is None or ballot["conference"] != data.about or result.cause == "annulment"
    if result.kind == "approval" and (
        held := data.read.first(conferences, cycle=data.cycle, conference=data.about)
    ):
        return not (held["ranking_accepted"] or held["ranking_approved"])
    return result.name not in {None, data.about}


def _reason(data: DocumentData, result: OutdatedResult) -> str:
    cause = data.formatter.label("outdated cause", result.cause)
    if result.cause not in {"ranking", "reopened"}:
        return cause
    versions = ranking_history(data.read, data.cycle)
    given = [
        row["change_reason"] for row in versions if 0 < (row["changed_at"] or 0) <= result.since
    ]
    return f"{cause} (lý do: {given[-1].removesuffix('.')})" if given else cause
