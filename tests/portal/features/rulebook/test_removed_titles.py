"""A title whose name was emptied is on no page of that year or the next."""

import pytest

from services.portal.core.rendering.navigation import CYCLE_PAGES
from services.portal.features.rulebook.default_rules import default_regulation
from tests.portal.features.hand_over.elected import NEXT
from tests.portal.features.workspace.office import CYCLE, RANKED, new_cluster, text_of
from tests.portal.features.workspace.year_end import MET

TEMPLATE = "khoi-so"
YEAR = RANKED | {"quy-che/mau": TEMPLATE}
TITLES = {title["code"]: title["name_vi"] for title in default_regulation(TEMPLATE)["titles"]}


async def pages_that_name(code, office, cycle):
    desk = f"/ban-lam-viec/{office.code}"
    paths = [
        f"{desk}/hoi-nghi/{cycle}",
        *(f"{desk}/nam/{cycle}{tab}" for tab in CYCLE_PAGES if tab),
    ]
    found = []
    for path in paths:
        response = await office.client.get(path, follow_redirects=True)
        text = text_of(response.raise_for_status().text)
        if code in text or TITLES[code] in text:
            found.append(path)
    return found


@pytest.mark.parametrize("code", TITLES)
@pytest.mark.parametrize("when", ["at set-up", "later", "under the chair's own rulebook"])
async def test_a_removed_title_leaves_every_page_and_the_next_year(tmp_path, code, when):
    authority = new_cluster(tmp_path)
    chair = authority.unit("AA")
    removal = {f"danh-hieu/{code}/ten": ""}
    if when == "at set-up":
        events, _ = await authority.plan(YEAR | removal)
        assert repr(code) not in str(events)
        authority.send(events)
    else:
        await authority.sign(YEAR)
        if when != "later":
            await chair.sign({"quy-che/tuc-so": "3/4"})
        assert await pages_that_name(code, chair, CYCLE)
        await authority.sign(removal)
    await chair.sign(MET | {"hoi-nghi/be-mac": ""})

    assert await pages_that_name(code, chair, CYCLE) == []

    await chair.sign({"hoi-nghi/be-mac": "yes"})
    events, _ = await authority.plan({"lanh-dao/0": "AA", "quy-che/nhu-nam-truoc": "yes"}, NEXT)
    assert repr(code) not in str(events)
    authority.send(events)
    assert await pages_that_name(code, chair, NEXT) == []
