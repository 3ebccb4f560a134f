"""The order in which clusters, and their years, are listed: by name, so that ``Cụm V`` precedes ``Cụm IX``."""

from collections.abc import Iterable

from services.reporting.engine.name_order import sorted_by_name
from services.reporting.read_models.registry.units import clusters
lazy from services.reporting.engine.snapshot import ReadSnapshot


def sort_by_cluster(read: ReadSnapshot, subjects: Iterable[str]) -> list[str]:
    """Return the *subjects* of clusters or cycles in the order of their clusters, each cluster's in the given order."""
    places = read.memoise(_places)
    # The cluster of a year may have been withdrawn since.
    return sorted(subjects, key=lambda one: places.get("/".join(one.split("/")[:2]), len(places)))


def _places(read: ReadSnapshot) -> dict[str, int]:
    rows = sorted(read.values(clusters, "authority", "cluster", "name_vi"))
    names = {f"{authority}/{cluster}": name for authority, cluster, name in rows}
    return {path: place for place, path in enumerate(sorted_by_name(names))}
