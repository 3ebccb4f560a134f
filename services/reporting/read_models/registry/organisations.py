"""The read model of each cluster's organisation by year: its office titles and the terminology of its pages."""

from functools import lru_cache

from services.reporting.engine.columns import (
    code_column,
    define_table,
    integer_column,
    position_column,
    text_column,
)
from services.reporting.engine.projection import Projection
from services.reporting.read_models.registry.units import clusters
from thidua.contracts import units as u
from thidua.contracts.organisation import Organisation
from thidua.words.terms import CLUSTER, Terms, by_name
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows
lazy from services.reporting.engine.snapshot import ReadSnapshot

organisations = define_table(
    "organisations",
    "Cách tổ chức của cụm, khối",
    "How clusters are organised",
    code_column("authority", key=True),
    code_column("cluster", key=True),
    integer_column("year", "từ năm", "from the year", key=True),
    text_column("body"),
    text_column("basis"),
    position_column(),
)

ORGANISATIONS = Projection("organisations", "Cách tổ chức", "Organisation", 2, organisations)
ORGANISATIONS.delete_when_withdrawn(u.ClusterOrganised, organisations)


@ORGANISATIONS.on(u.ClusterOrganised)
def _on_cluster_settings_changed(
    entry: ProjectedEntry, data: u.ClusterOrganised, rows: BufferedRows
) -> None:
    rows.put(
        organisations,
        authority=entry.subject,
        cluster=data.cluster,
        year=data.year,
        body=data.organisation.model_dump_json(),
        basis=data.basis,
        position=entry.position,
    )


def find_cluster_organisation(
    read: ReadSnapshot, cluster: str, year: int | None, authority: str
) -> Organisation | None:
    """Return the organisation of *cluster* in *year* (the latest if ``None``), or ``None`` if its authority has set none."""
    history = read.memoise(_cluster_settings_histories).get((authority, cluster), ())
    in_effect = [body for since, body in history if year is None or since <= year]
    return _parse_cluster_settings(in_effect[-1]) if in_effect else None


def cluster_organisations(
    read: ReadSnapshot, authority: str, cluster: str
) -> dict[tuple[str, int], Organisation]:
    """Return a cluster's organisations by its code and their first year, as a registry keeps them."""
    history = read.memoise(_cluster_settings_histories).get((authority, cluster), ())
    return {(cluster, year): _parse_cluster_settings(body) for year, body in history}


def find_first_organisation(
    read: ReadSnapshot, cluster: str, authority: str
) -> Organisation | None:
    """Return the earliest organisation of *cluster*, or ``None`` if its authority has set none."""
    history = read.memoise(_cluster_settings_histories).get((authority, cluster))
    return _parse_cluster_settings(history[0][1]) if history else None


def _cluster_settings_histories(read: ReadSnapshot) -> dict[tuple[str, str], list[tuple[int, str]]]:
    """
    Return each cluster's organisational settings, keyed by the year from which they apply.

    All clusters are loaded at once, because one small query is cheaper than one for each cluster.
    """
    histories: dict[tuple[str, str], list[tuple[int, str]]] = {}
    rows = read.values(organisations, "year", "authority", "cluster", "body")
    for year, authority, cluster, body in sorted(rows):
        histories.setdefault((authority, cluster), []).append((year, body))
    return histories


def _cluster_names(read: ReadSnapshot) -> dict[tuple[str, str], str]:
    rows = read.values(clusters, "authority", "cluster", "name_vi")
    return {(authority, cluster): name for authority, cluster, name in rows}


@lru_cache(maxsize=256)
def _parse_cluster_settings(body: str) -> Organisation:
    return Organisation.model_validate_json(body)


def read_shared_terminology(read: ReadSnapshot) -> Terms:
    """Return the terminology that all clusters in the log share, or the default (*cụm*) terminology if they differ."""
    return read.memoise(_compute_shared_terminology)


def _compute_shared_terminology(read: ReadSnapshot) -> Terms:
    histories = read.memoise(_cluster_settings_histories)
    latest = {history[-1][1] for history in histories.values()}
    distinct_terms = {_parse_cluster_settings(body).terms for body in latest} | {
        by_name(name) for key, name in read.memoise(_cluster_names).items() if key not in histories
    }
    return distinct_terms.pop() if len(distinct_terms) == 1 else CLUSTER


def read_cluster_terminology(read: ReadSnapshot, subject: str) -> Terms:
    """
    Return the words that a cluster uses for itself and its offices.

    The argument *subject* is ``<authority>/<cluster>`` or one of the cluster's years.
    """
    authority, _, rest = subject.partition("/")
    cluster, _, year = rest.partition("/")
    organised = find_cluster_organisation(read, cluster, int(year) if year else None, authority)
    if organised is not None:
        return organised.terms
    name = read.memoise(_cluster_names).get((authority, cluster))
    return CLUSTER if name is None else by_name(name)
