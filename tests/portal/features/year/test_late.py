"""The pages of a cycle show extended deadlines and late submissions."""

from datetime import date

import pytest

from tests.pledges.scenarios import CHAIR, concluded
from tests.portal.support.html import Page
from tests.portal.support.sites import followed, site_on
from tests.reporting.entries import CYCLE, MINISTRY
from tests.reporting.story_models import log_of
from tests.units.rulebook.regulations import extension, regulation
from thidua.contracts import pledges as p


@pytest.mark.everyday("year")
async def test_a_pledge_sent_after_its_extended_deadline_is_shown_as_late(tmp_path, visit) -> None:
    log = log_of(
        concluded(),
        (MINISTRY, regulation(late="record")),
        (MINISTRY, extension(date(2020, 10, 30), "pledge_sent")),
        (CHAIR, p.PledgeSent(version=1)),
    )
    with followed(log, tmp_path) as engine:
        async with visit(site_on(engine)) as client:
            board = Page.read((await client.get(f"/nam/{CYCLE}")).text).text
            pledge = Page.read((await client.get(f"/nam/{CYCLE}/giao-uoc")).text).text
    assert "gửi giao ước: đến hết ngày 30/10/2020. Mưa lũ" in board.replace(" .", ".")
    assert "02/11/2020 muộn" in board
    assert "Gửi muộn, số ngày: 3" in pledge
