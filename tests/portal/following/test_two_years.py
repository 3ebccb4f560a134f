"""A cluster finishes two years by following its desks. ``python -m tests.portal.following`` plays further seeds."""

import pytest

from tests.portal.following.answers import DEPUTY, Cluster
from tests.portal.following.two_years import CYCLES, TwoYears
from tests.support.seeds import seeds
from thidua.clock import local_day

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]

CLUSTERS = {
    "January before the conference": Cluster("khoi-so", begins_on_paper=True, start_month=1, is_divided=True),
    "a school year from spring": Cluster("cum-tinh", begins_on_paper=True, start_month=4, has_school_year=True),
    "cross-checks without registrations": Cluster("cum-so", cross_checks=True, begins_on_paper=True, has_newcomer=True, silent="DD"),
    "dossiers after a year from paper": Cluster("khoi-xa", begins_on_paper=True),
}  # fmt: skip


@pytest.mark.parametrize("name", CLUSTERS)
async def test_a_cluster_that_once_met_a_dead_end_closes_both_years(tmp_path, name):
    await TwoYears(tmp_path, CLUSTERS[name], seed=0).play()


async def test_the_desks_fill_both_seats_after_a_deputy_from_paper_wins_the_chair(tmp_path):
    cluster = Cluster("cum-so", begins_on_paper=True, start_month=4, chair_resigns=True)
    run = TwoYears(tmp_path, cluster, seed=0)
    await run.play()
    chair, deputy = run.authority.desk.ledger.seats(CYCLES[1], local_day(run.now))
    assert (chair.holder, chair.state) == (DEPUTY, "held"), "\n".join(run.diary)
    assert [term.ended_as for term in deputy.terms] == ["promoted", None]


@pytest.mark.search
@pytest.mark.parametrize("seed", seeds(2)[1:])
async def test_any_cluster_closes_both_years(tmp_path, seed):
    await TwoYears(tmp_path, Cluster.of_seed(seed), seed).play()
