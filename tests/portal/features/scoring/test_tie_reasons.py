"""A tie's reason names what was compared, and gives both units' figures."""

import pytest

from tests.portal.features.workspace.office import CYCLE, SET_UP, day, new_cluster, scores, text_of
from thidua.contracts import units as u


@pytest.mark.parametrize("kind", ["group", "criterion"])
async def test_a_ties_reason_gives_the_part_that_differs_and_both_figures(tmp_path, kind):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP)
    book = office.desk.ledger.frame(CYCLE).rulebook
    ties = [{"by": "bonus"}, {"by": kind, "group": "2"}]
    data = book.model_dump(mode="json", exclude_none=True) | {"version": 2, "ties": ties}
    office.unit("AA").send([{"type": u.RulebookAdoptedV5.TYPE, "subject": CYCLE, "data": data}])
    tied = scores(AA=(50, 30), BB=(55, 35), CC=(58, 38), DD=(45, 35))
    await office.sign(tied | {"diem/ngay-chot": day("20/11")})
    part = f"“{book.scoring.lines['2'].name_vi}”"

    async def page(path):
        return text_of((await office.client.get(f"/nam/{CYCLE}/{path}")).text)

    assert f"{part}: 30,0 so với 35,0." in await page("xep-hang")
    assert f"{part}: 30,0 so với 35,0." in await page("don-vi/AA")
    assert f"{part}: 35,0 so với 30,0." in await page("don-vi/DD")
