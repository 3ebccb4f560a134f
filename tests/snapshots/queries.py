"""The results of the queries that only pages use. A call is much cheaper than a page."""

import json
from collections.abc import Iterator
from datetime import date, datetime

from pydantic_core import to_jsonable_python

from services.portal.features.papers.catalogue import subject_labels
from services.reporting.read_models.awards.statistics import award_counts, compare_years
from services.reporting.read_models.awards.title_holders import current_title_holders
from services.reporting.read_models.conference.conferences import cluster_report
from services.reporting.read_models.dossier_queries import list_dossiers
from services.reporting.read_models.evidence.signed_papers import list_signed_documents
from services.reporting.read_models.keys.invitations import find_invitations
from services.reporting.read_models.keys.keys import (
    list_authority_key_changes,
    list_server_side_keys,
)
from services.reporting.read_models.log import corrections, timeline
from services.reporting.read_models.officers.leadership import acting_officers
from services.reporting.read_models.pledge.target_names import target_names
from services.reporting.read_models.recording import offices, records
from services.reporting.read_models.recording.record_summary import record_summary
from services.reporting.read_models.registry.changed_names import changed_names
from services.reporting.read_models.registry.imported_awards import list_imported_awards
from services.reporting.read_models.registry.members import list_cluster_members, read_joining_days
from services.reporting.read_models.registry.unit_queries import unit_codes
from services.reporting.read_models.reports.period_reports import list_period_reports
from services.reporting.read_models.rulebook import issuers, requirements
from services.reporting.read_models.scoring.ranking import find_ranking, ranking_versions
from services.reporting.read_models.scoring.self_scores import read_self_scores
from services.reporting.read_models.voting.ballot_queries import ballot_names
from services.reporting.read_models.voting.outdated import outdated_results
from services.reporting.read_models.year.board import latest_result_position
from services.reporting.read_models.year.cycles import all_cycles
from thidua.clock import LOCAL

_HOSPITALS = "SYT/K1/2023"
_SCHOOLS = "SYT/K2/2025"
_OF_EACH_YEAR = (
    acting_officers,
    ballot_names,
    changed_names,
    cluster_report,
    corrections.list_replacements,
    list_signed_documents,
    outdated_results,
    ranking_versions,
    read_joining_days,
    read_self_scores,
    record_summary,
    records.open_disputes,
    requirements.required_documents,
    issuers.awarding_bodies_by_title,
    target_names,
)


def query_lines(log):
    """Yield each query's name and arguments, and then its result, with one item on a line."""
    with log.read() as read:
        for query, *arguments in _calls(log):
            yield " ".join(map(str, ("===", query.__name__.lstrip("_"), *arguments)))
            yield from _lines(query(read, *arguments))
        yield f"=== subject_labels {_SCHOOLS}"
        yield from _lines(list(subject_labels(read, log.boxes, _SCHOOLS, "vi").items()))


def _calls(log):
    for query in _OF_EACH_YEAR:
        for cycle in (_HOSPITALS, "SYT/K1/2024", _SCHOOLS):
            yield query, cycle
    for day in ("2026-05-11", "2026-05-12", "2026-10-05", "2026-10-06"):
        yield list_cluster_members, "SYT", "K2", date.fromisoformat(day)
    for day in ("2026-06-08", "2026-06-09", "2026-10-06"):
        yield acting_officers, "SYT/K2/2026", date.fromisoformat(day)
    for year in (2022, 2024, 2025):
        yield _statistics, year
    for cluster in ("K1", "K2"):
        yield _title_holders, cluster
        yield _latest_result, cluster
    for minute in (59, 58):
        yield _invitations, datetime(2026, 10, 9, 9, minute, tzinfo=LOCAL)
    yield _missing_papers, ["co"], ["to-trinh"]
    yield _missing_papers, ["bang-khen"], []
    yield corrections.latest_event_per_item, "SYT/K2/2026"
    yield find_ranking, _SCHOOLS, 1
    yield list_dossiers, "SYT/K1/2024"
    yield list_imported_awards, "OC"
    yield list_period_reports, _SCHOOLS, "OC"
    yield offices.credited_office, "SYT", "SYT/2", len(log.entries)
    yield records.find_recorders_for_unit, _SCHOOLS, "SA"
    yield timeline.log_position_at_time, datetime(2025, 3, 3, 8, tzinfo=LOCAL)
    yield (list_authority_key_changes,)
    yield (list_server_side_keys,)
    yield (unit_codes,)


def _lines(result):
    if not isinstance(result, list | Iterator):
        result = [result]
    for item in result:
        yield json.dumps(to_jsonable_python(item), ensure_ascii=False, sort_keys=True)


def _statistics(read, year):
    return compare_years(award_counts(read), year)


def _title_holders(read, cluster):
    return current_title_holders(read, all_cycles(read, cluster=cluster))


def _latest_result(read, cluster):
    return latest_result_position(read, cluster=cluster)


def _invitations(read, now):
    return [(one.kid, one.status) for one in find_invitations(read, now)]


def _missing_papers(read, titles, kinds):
    required = requirements.required_documents(read, _SCHOOLS)
    return requirements.missing_required_documents(required, titles, kinds)
