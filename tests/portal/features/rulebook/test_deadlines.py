"""A year's deadlines are its own: asked about if there are none, and not those of another kind of year or cluster."""

import pytest

from tests.portal.features.workspace.office import (
    CYCLE,
    RANKED,
    SET_UP,
    THIS_YEAR,
    cluster_events,
    day,
    new_cluster,
)
from tests.support.clock import LAST_YEAR

DUE = "han/yearly_report"
OTHER = CYCLE.replace("K1", "K2")
SCHOOL = {"to-chuc/loai-nam": "school"}


@pytest.fixture
def office(tmp_path):
    return new_cluster(tmp_path)


def without(draft, *keys):
    return {key: text for key, text in draft.items() if key not in keys}


async def test_opening_a_year_without_deadlines_is_asked_about_unless_it_is_over(office):
    async def is_asked(draft, cycle):
        return "không đặt thời hạn" in (await office.post("", draft, cycle)).raise_for_status().text

    undated = without(SET_UP, DUE)
    current = undated | {"quy-che/ngay": day("1/1", LAST_YEAR + 1)}

    assert await is_asked(current, THIS_YEAR)
    assert not await is_asked(current | {DUE: day("15/11", LAST_YEAR + 1)}, THIS_YEAR)
    assert not await is_asked(undated, CYCLE)


async def test_another_kind_of_year_empties_the_suggested_deadlines(office):
    await office.sign(SET_UP)

    assert (await office.values("quy-che", {}, THIS_YEAR))[DUE] == day("15/11", LAST_YEAR + 1)
    assert DUE not in await office.values("quy-che", SCHOOL, THIS_YEAR)


async def test_another_kind_of_year_asks_about_the_signed_deadlines(office):
    await office.sign(SET_UP)

    assert "Giữ các hạn này" in (await office.post("", SCHOOL)).text
    assert "Giữ các hạn này" not in (await office.post("", SCHOOL | {DUE: ""})).text


async def second_cluster(office):
    events = cluster_events(("EE", "FF"), "Cụm số 2")
    for event in events:
        if "cluster" in event["data"]:
            event["data"]["cluster"] = "K2"
    office.send(events)
    return without(SET_UP, DUE) | {"lanh-dao/0": "EE", "lanh-dao/1": "FF"}


async def test_a_cluster_gets_a_deadline_after_another_is_ranked(office):
    await office.sign(without(RANKED, DUE))
    await office.sign(await second_cluster(office), OTHER)
    ranking = await office.ranking()
    assert 'name="gia-han/yearly_report"' not in await office.tab("quy-che", {}, OTHER)

    assert await office.sign({DUE: day("15/12")}, OTHER) == ["regulation-issued"]

    assert (await office.values("quy-che", {}, OTHER))[DUE] == day("15/12")
    assert DUE not in await office.values("quy-che")
    assert await office.ranking() == ranking
    await office.sign({DUE: day("20/12")}, OTHER)
    assert (await office.values("quy-che", {}, OTHER))[DUE] == day("20/12")


@pytest.mark.parametrize("typed", [{}, {DUE: day("15/11")}, {"quy-che/can-cu": "Kế hoạch số 7"}])
async def test_a_clusters_first_rules_need_no_reason_for_a_change(office, typed):
    await office.sign(without(SET_UP, DUE))

    review = await office.post("", await second_cluster(office) | typed, OTHER)

    assert "Lý do sửa" not in review.raise_for_status().text
