"""A cluster's pages with ``as_of`` replay only what concerns the cluster, and show what the whole log would."""

import re
from dataclasses import replace
from functools import partial

import pytest
from fastapi import FastAPI
from fastapi.routing import iter_route_contexts

from services.archive.store import SealedLog
from services.portal.core import history_cache
from services.portal.core.ledger.earlier_years import LazyCycleStateLoader
from services.portal.core.ledger.ledger import LiveLedger
from services.portal.features.papers.catalogue import DOCUMENT_KINDS
from services.portal.site import add_site
from services.reporting.engine.database import open_engine, sqlite_url
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.log.cluster_excerpt import read_cluster_excerpt
from services.tools.demo.format import Line
from tests.bench.long_history import history_scenario
from tests.bench.province import AUTHORITY, play_province, unit_code
from tests.portal.support.sites import site_on
from tests.reporting.archives import archive_in
from tests.support.empty_read_models import start_projector
from thidua.contracts import units as u
from thidua.log.entry import read_entry
from thidua.signing import payload_of

pytestmark = pytest.mark.slow

CLUSTER = f"{AUTHORITY}/C000"
NEWCOMER = unit_code(1, 3)
BALLOT = "tap-the-xuat-sac"


def with_newcomer(scenario):
    """Move an awarded school of the second cluster into the first, on the log's last day."""
    last = scenario.lines[-1]
    change = {"unit": NEWCOMER, "basis": "QĐ 1"}
    moves = [
        (u.MembershipEnded, {"cluster": "C001", "last_day": "2026-06-10"}),
        (u.MembershipStarted, {"cluster": "C000", "valid_from": "2026-06-11"}),
    ]
    by_authority = {"publisher": AUTHORITY, "subject": AUTHORITY}
    added: list[Line] = [
        last.model_copy(update={**by_authority, "type": kind.TYPE, "data": change | data})
        for kind, data in moves
    ]
    lines = (*scenario.lines, *added)
    return replace(scenario, lines=lines, numbers=tuple(range(len(lines))))


@pytest.fixture(scope="module")
def province(tmp_path_factory):
    """Provide the read models and the archive of three clusters in their second year."""
    folder = tmp_path_factory.mktemp("province")
    _, entries = play_province(with_newcomer(history_scenario(3, 2)), folder)
    archive = archive_in(folder / "sealed")
    archive.seal(entries)
    archive.stop()
    engine = open_engine(sqlite_url(folder / "read.sqlite3"))
    start_projector(engine).apply(entries)
    yield engine, folder / "sealed"
    engine.dispose()


def clusters_replayed(province, back):
    engine, sealed = province
    log = SealedLog(sealed)
    with read_snapshot(engine) as read:
        excerpt = read_cluster_excerpt(read, CLUSTER, log.position - back, log.tile_folder())
    text = b" ".join(payload_of(read_entry(*entry).jws) for entry in excerpt.entries).decode()
    years = set(re.findall(rf'"subject": ?"{AUTHORITY}/C(\d+)/', text))
    return years, set(re.findall(r'"T(\d+)-\d+"', text))


def test_the_years_and_units_of_other_clusters_are_not_replayed(province):
    assert clusters_replayed(province, back=20) == ({"000"}, {"000"})


def test_the_former_cluster_of_a_member_is_replayed(province):
    assert clusters_replayed(province, back=0) == ({"000", "001"}, {"000", "001"})


def addresses(site, year):
    """Yield the address of every public route that names a cluster. Files are left out, because they are slow to write."""
    values = {"authority": AUTHORITY, "cluster": "C000", "year": year, "code": unit_code(0, 1)}
    values |= {"ballot": BALLOT, "kind": next(iter(DOCUMENT_KINDS)), "about": BALLOT}
    for route in iter_route_contexts(site.routes):
        path = getattr(route, "path", None) or ""
        is_public = not path.startswith(("/en/", "/ban-lam-viec", "/truc-tiep"))
        if "{cluster}" in path and is_public and "." not in path:
            yield path.format_map(values)


@pytest.mark.parametrize(("back", "year"), [(0, 2025), (20, 2024), (300, 2025)])
async def test_each_page_of_a_cluster_equals_the_replay_of_the_whole_log(
    province, visit, monkeypatch, back, year
):
    site = site_on(*province)
    as_of = SealedLog(province[1]).position - back

    async def read_pages():
        site.state.read_models.dispose()
        async with visit(site) as client:
            answers = {
                path: await client.get(path, params={"as_of": as_of})
                for path in addresses(site, year)
            }
        return {path: (answer.status_code, answer.text) for path, answer in answers.items()}

    excerpted = await read_pages()
    monkeypatch.setattr(history_cache, "read_cluster_excerpt", lambda *_: None)
    whole = await read_pages()
    assert sum(status == 200 for status, _ in whole.values()) > 30
    for path, page in whole.items():
        assert excerpted[path] == page, path


async def test_the_offers_of_the_registry_load_no_closed_year(province, visit, monkeypatch):
    engine, sealed = province
    site, loaded = FastAPI(), set()
    monkeypatch.setattr("services.portal.site.LiveLedger", partial(LiveLedger, far=1))
    add_site(site, engine, SealedLog(sealed), sandbox=True)
    load = LazyCycleStateLoader.cycle_states
    monkeypatch.setattr(
        LazyCycleStateLoader,
        "cycle_states",
        lambda self, cycle: loaded.add(cycle) or load(self, cycle),
    )
    async with visit(site) as client:
        assert (await client.get(f"/ban-lam-viec/{AUTHORITY}/danh-muc/don-vi")).is_success
        assert not [cycle for cycle in loaded if cycle.endswith("/2024")]
        assert (await client.get(f"/v1/units/{AUTHORITY}/tasks")).is_success
    assert f"{CLUSTER}/2025" in loaded
