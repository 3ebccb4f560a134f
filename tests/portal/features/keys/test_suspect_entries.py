"""The log marks what a revoked key signed from the day on which it may have leaked."""

from datetime import timedelta

import pytest

from tests.portal.features.workspace.office import SET_UP, day, new_cluster
from tests.portal.support.open_desk import AUTHORITY
from thidua.clock import local_day, parse_instant
from thidua.contracts import units as u


@pytest.mark.everyday("keys")
@pytest.mark.parametrize(("days", "is_marked"), [(0, True), (1, False), (None, False)])
async def test_only_the_keys_entries_since_that_day_are_marked(tmp_path, days, is_marked):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP)
    unit = office.unit("AA")
    await unit.sign({"hoi-nghi/ngay": day("25/11"), "hoi-nghi/dia-diem": "Hội trường"})

    async def entries():
        return (await office.client.get("/v1/timeline")).json()["data"]

    signed = [one for one in await entries() if one["kid"] == unit.signer.kid]
    data = {"kid": unit.signer.kid, "reason": "Lộ khóa"}
    if days is not None:
        first, last = (local_day(parse_instant(one["rx"])) for one in (signed[-1], signed[0]))
        data["suspect_from"] = f"{(last if days else first) + timedelta(days)}"
    office.send(
        [{"type": u.KeyRevoked.TYPE, "subject": AUTHORITY, "data": data}], timedelta(days or 0)
    )

    expected = [one["position"] for one in signed if is_marked]
    assert [one["position"] for one in await entries() if one["suspect_from"]] == expected
    for url, count in (
        ("/su-kien", len(expected)),
        (f"/su-kien/{signed[0]['position']}", is_marked),
    ):
        assert (await office.client.get(url)).text.count("nghi bị lộ từ") == count
