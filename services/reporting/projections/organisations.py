"""The read model of each cluster's organisation by year: its office titles and the terminology of its pages."""

from __future__ import annotations

from functools import lru_cache
from typing import TYPE_CHECKING

from services.reporting.columns import code, number, position, read_model, text
from services.reporting.projection import Projection
from services.reporting.projections.units import clusters
from thidua.contracts import units as u
from thidua.contracts.organisation import Organisation
from thidua.words.terms import CLUSTER, by_name

if TYPE_CHECKING:
    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import Rows
    from services.reporting.snapshot import ReadSnapshot
    from thidua.words.terms import Terms

organisations = read_model(
    "organisations",
    "Cách tổ chức của cụm, khối",
    "How clusters are organised",
    code("authority", key=True),
    code("cluster", key=True),
    number("year", "từ năm", "from the year", key=True),
    text("body"),
    text("basis"),
    position(),
)

ORGANISATIONS = Projection("organisations", "Cách tổ chức", "Organisation", 2, organisations)


@ORGANISATIONS.on(u.ClusterOrganised)
def _on_cluster_organised(entry: ProjectedEntry, data: u.ClusterOrganised, rows: Rows) -> None:
    rows.put(
        organisations,
        authority=entry.subject,
        cluster=data.cluster,
        year=data.year,
        body=data.organisation.model_dump_json(),
        basis=data.basis,
        position=entry.position,
    )


@ORGANISATIONS.on_withdrawn(u.ClusterOrganised)
def _on_organisation_withdrawn(entry: ProjectedEntry, item: u.ClusterOrganised, rows: Rows) -> None:
    rows.delete(organisations, entry.subject, item.cluster, item.year)


def organisation(
    read: ReadSnapshot, cluster: str, year: int | None, authority: str
) -> Organisation | None:
    """Return the organisation of *cluster* in *year* (the latest if ``None``), or ``None`` if its authority has set none."""
    in_effect = [
        row
        for row in read.rows(organisations, cluster=cluster)
        if row["authority"] == authority and (year is None or row["year"] <= year)
    ]
    newest = max(in_effect, key=lambda row: row["year"], default=None)
    return None if newest is None else _parse_organisation(newest["body"])


@lru_cache(maxsize=256)
def _parse_organisation(body: str) -> Organisation:
    return Organisation.model_validate_json(body)


def shared_terms(read: ReadSnapshot) -> Terms:
    """Return the terminology that all clusters in the log share, or the default (*cụm*) terminology if they differ."""
    return read.shared(_common_terms)


def _common_terms(read: ReadSnapshot) -> Terms:
    by_year = sorted(read.values(organisations, "year", "authority", "cluster", "body"))
    latest = {(authority, cluster): body for _, authority, cluster, body in by_year}
    distinct_terms = {_parse_organisation(body).terms for body in set(latest.values())} | {
        by_name(name)
        for authority, cluster, name in read.values(clusters, "authority", "cluster", "name_vi")
        if (authority, cluster) not in latest
    }
    return distinct_terms.pop() if len(distinct_terms) == 1 else CLUSTER


def terms_of(read: ReadSnapshot, subject: str) -> Terms:
    """
    Return the words that a cluster uses for itself and its offices.

    The argument *subject* is ``<authority>/<cluster>`` or one of the cluster's years.
    """
    authority, _, rest = subject.partition("/")
    cluster, _, year = rest.partition("/")
    organised = organisation(read, cluster, int(year) if year else None, authority)
    if organised is not None:
        return organised.terms
    cluster_rows = [
        row for row in read.rows(clusters, cluster=cluster) if row["authority"] == authority
    ]
    return by_name(cluster_rows[0]["name_vi"]) if cluster_rows else CLUSTER
