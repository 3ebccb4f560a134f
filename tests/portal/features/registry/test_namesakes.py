"""Two members with one short name never look alike."""

import re

import pytest

from tests.portal.features.workspace.office import (
    CYCLE,
    RANKED,
    cluster_events,
    new_cluster,
    text_of,
)


@pytest.mark.parametrize(
    ("full", "shown"),
    [
        (("Xã Tân Thành, huyện Đông", "Xã Tân Thành, huyện Tây"),) * 2,
        (("UBND xã Tân Thành",) * 2, ("Xã Tân Thành (AA)", "Xã Tân Thành (BB)")),
    ],
)
async def test_members_with_one_short_name_are_told_apart(tmp_path, full, shown):
    office = new_cluster(tmp_path, ())
    events = cluster_events(("AA", "BB", "CC", "DD"))[1:]
    for event, name in zip(events[::2], full, strict=False):
        event["data"] |= {"name_vi": name, "short_vi": "Xã Tân Thành"}
    office.send(events)
    await office.sign(RANKED)
    ranking = await office.client.get(f"/nam/{CYCLE}/xep-hang")
    for page in (await office.tab("quy-che"), await office.tab("diem"), ranking.text):
        assert all(name in text_of(page) for name in shown)
        assert not re.search(r">\s*Xã Tân Thành\s*<", page)
