"""The papers that a cluster has filed, and the marks of those whose text has changed since."""

from services.reporting.engine.outdated_marks import FiledPaper, OutdatedResult
from services.reporting.read_models.conference.conferences import cluster_reports, conferences
from services.reporting.read_models.voting.outdated import outdated_results
from services.reporting.read_models.voting.rechecks import first_entries
lazy from services.reporting.engine.snapshot import ReadSnapshot


def list_filed_papers(read: ReadSnapshot, cycle: str) -> list[FiledPaper]:
    """Return a year's filed papers."""
    papers = [
        FiledPaper("minutes", row["conference"], row["minutes_at"], row["minutes_at"])
        for row in read.rows(conferences, cycle=cycle)
        if row["minutes_at"]
    ]
    if report := read.first(cluster_reports, cycle=cycle):
        papers.append(FiledPaper("cluster-report", None, report["position"], report["position"]))
    rows = read.rows(first_entries, cycle=cycle) if papers else []
    first = {(row["kind"], row["name"] or None): row["position"] for row in rows}
    return [one._replace(filed_at=first.get((one.kind, one.name), one.position)) for one in papers]


def outdated_results_and_papers(read: ReadSnapshot, cycle: str) -> list[OutdatedResult]:
    """Return a year's outdated results and filed papers, in log order."""
    papers = read.papers.outdated(read, cycle) if read.papers else []
    return sorted((*outdated_results(read, cycle), *papers), key=lambda one: one.position)
