"""Clusters are listed by name everywhere, whatever their codes and the order of their registration."""

import re
from pathlib import Path

from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.year.cycles import all_cycles
from tests.portal.features.workspace.office import SET_UP, cluster_events, new_cluster
from tests.portal.support.open_desk import AUTHORITY
from tests.support.clock import LAST_YEAR

PORTAL = Path(__file__).parents[3] / "services/portal"
UNORDERED = re.compile(r"for [\w, ]+ in [\w.]*registry(\([\w.]+\))?\.clusters\b")
NOT_LISTED = {
    # These build a lookup of codes, and a list across authorities.
    "features/importing/units.py",
    "features/registry/registry_tables.py",
}


def test_the_portal_lists_clusters_through_the_ledgers_query():
    files = (path for suffix in ("py", "html") for path in PORTAL.rglob(f"*.{suffix}"))
    found = {str(x.relative_to(PORTAL)) for x in files if UNORDERED.search(x.read_text("utf-8"))}
    assert found == NOT_LISTED, "Iterate over Ledger.clusters."


async def test_the_fifth_cluster_precedes_the_ninth(tmp_path):
    office = new_cluster(tmp_path, name="Cụm IX")
    events = cluster_events(("EE", "GG"), "Cụm V")
    for event in events:
        if "cluster" in event["data"]:
            event["data"]["cluster"] = "K2"
    office.send(events)
    await office.sign(SET_UP)
    officers = {"lanh-dao/0": "EE", "lanh-dao/1": "GG"}
    await office.sign(SET_UP | officers, f"{AUTHORITY}/K2/{LAST_YEAR}")

    assert list(office.desk.ledger.clusters(AUTHORITY)) == ["K2", "K1"]
    with read_snapshot(office.desk.engine) as read:
        assert [cycle.cluster for cycle in all_cycles(read)] == ["K2", "K1"]
