"""Only the authority that owns the log is told that it has no second place."""

import pytest

from tests.portal.features.home.watched_desk import ASKED, OVERDUE, WatchedDesk
from tests.portal.support.open_desk import AUTHORITY
from thidua.client.access import ACCESS_HEADER, sign_session
from thidua.signing import Algorithm, SigningKey


@pytest.fixture(params=[False, True], ids=["public", "members"])
def desk(request, tmp_path, monkeypatch):
    monkeypatch.setattr(WatchedDesk, "members_only", request.param)
    return WatchedDesk(tmp_path)


async def shown(desk, key):
    headers = {}
    if key is not None:
        headers[ACCESS_HEADER] = sign_session(desk.founding.origin, desk.founding.root_kid, key)
    async with desk.visitor() as visitor:
        page = (await visitor.get(f"/ban-lam-viec/{AUTHORITY}", headers=headers)).text
    return [text for text in (OVERDUE, ASKED) if text in page]


async def test_the_owner_is_asked_until_it_is_decided_and_warned_after_ten_days(desk):
    assert await shown(desk, desk.founding.root) == []
    desk.report(days=9)
    assert await shown(desk, desk.founding.root) == [ASKED]
    desk.report("by-hand")
    assert await shown(desk, desk.founding.root) == [OVERDUE]


async def test_a_visitor_without_the_owners_key_learns_nothing(desk):
    desk.report()
    assert await shown(desk, None) == []
    assert await shown(desk, SigningKey.generate(Algorithm.EDDSA)) == []
