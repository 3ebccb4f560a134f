"""The link in a mail leads to the recipient's task."""

import pytest

from tests.portal.support.open_desk import stopped_before

CYCLE = "BVHTTDL/BGPB/2020"


@pytest.mark.everyday("mail")
async def test_a_link_leads_to_the_task_or_to_the_year_once_it_is_done(tmp_path):
    year = stopped_before(tmp_path, lambda line: ".participation-registered." in line.type)

    async with year.visitor() as visitor:
        due, done = [
            (await visitor.get(f"/ban-lam-viec/CBG/den-viec/{CYCLE}/{step}")).headers["location"]
            for step in ("participation-registered", "cycle-opened")
        ]

    assert due == f"/ban-lam-viec/CBG/nam/{CYCLE}/giao-uoc?viec=dang-ky"
    assert done == f"/ban-lam-viec/CBG/dieu-hanh/{CYCLE}"
