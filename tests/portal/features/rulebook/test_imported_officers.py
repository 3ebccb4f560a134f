"""The chair that an imported list names is only a suggestion."""

import pytest

from tests.portal.features.hand_over.elected import NEXT, after_conference
from tests.portal.features.workspace.office import SET_UP, new_cluster

IMPORTED = {"goi-y/lanh-dao/0": "DD"}


@pytest.mark.everyday("rulebook")
async def test_an_imported_chair_fills_a_free_seat(tmp_path):
    office = new_cluster(tmp_path)
    events, _ = await office.plan(
        {key: text for key, text in SET_UP.items() if key != "lanh-dao/0"} | IMPORTED
    )
    assert [one["data"]["unit"] for one in events if one["data"].get("office") == "chair"] == ["DD"]


async def test_an_imported_chair_gives_way_to_an_elected_one(tmp_path):
    office = await after_conference(tmp_path, chair="CC")
    signed = await office.sign({"quy-che/ngay": "5/1/2026"} | IMPORTED, NEXT)
    assert "cycle-opened" in signed
    assert "officer-carried-over" not in signed
