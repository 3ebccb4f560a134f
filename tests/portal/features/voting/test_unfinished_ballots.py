"""What the pages say of a ballot whose time has ended without a result."""

from datetime import timedelta

import pytest
import time_machine

from tests.portal.features.conference.hall import open_first_vote, ranked_cluster
from tests.portal.features.workspace.office import CYCLE, text_of
from tests.support.clock import real_now
from thidua.clock import to_ms

pytestmark = pytest.mark.slow


async def test_a_ballot_is_not_called_open_after_its_time_and_its_lost_quorum_is_translated(
    tmp_path,
):
    chair = (await ranked_cluster(tmp_path)).unit("AA")
    ballot = await open_first_vote(chair)

    async def page(address):
        return text_of((await chair.client.get(address)).text)

    addresses = (f"/en/nam/{CYCLE}/bo-phieu", f"/en/nam/{CYCLE}/bo-phieu/{ballot}")
    assert "Open: received" in await page(addresses[1])
    with time_machine.travel((real_now() + timedelta(hours=1)).timestamp()):
        for address in addresses:
            assert "Its time is up" in await page(address)

        chair.desk.door._settle(to_ms(real_now()))
        chair.desk._archive_and_project()

        for address in (addresses[1], "/en/su-kien"):
            assert "No quorum at the close: 0 took part" in await page(address)
