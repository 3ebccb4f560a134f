"""Nothing is served from read models that lack a takedown, as they do during a rebuild."""

from contextlib import closing

import httpx
import pytest

from services.archive import pending_takedowns
from services.archive.pending_takedowns import PendingTakedowns, TakedownsPendingError
from services.archive.store import SealedLog
from tests.archive.growing_log import SECRET, growing_log
from tests.notifications.service import Service
from tests.portal.support.sites import site_on
from tests.reporting.entries import CYCLE, MINISTRY
from thidua.contracts.units import TextWithheld


@pytest.fixture
def log(tmp_path):
    with growing_log(tmp_path) as growing:
        yield growing


def withhold_unprojected(log, position):
    log.entries.publish_event(MINISTRY, TextWithheld(position=position, reason="Dữ liệu cá nhân"))
    log.seal()


async def test_no_page_document_or_search_answers_until_the_takedown_is_projected(log):
    position = log.adjust()
    site = httpx.ASGITransport(site_on(log.engine, log.archive.folder))
    paths = [
        f"/su-kien/{position}",
        f"/su-kien/{position}?as_of={position}",
        "/su-kien?bang=su-kien.csv",
    ]
    paths += ["/v1/timeline", "/v1/feed", f"/nam/{CYCLE}/van-ban", "/tim?q=a"]
    async with httpx.AsyncClient(transport=site, base_url="http://site") as client:
        assert SECRET in (await client.get(paths[0])).text
        withhold_unprojected(log, position)
        during = [await client.get(path) for path in paths]
        log.project()
        after = [await client.get(path) for path in paths]

    assert {response.status_code for response in during} == {503}
    assert {(response.status_code, SECRET in response.text) for response in after} == {(200, False)}


async def test_no_page_answers_while_the_archive_lacks_the_withheld_text(log, tmp_path):
    position = log.adjust()
    log.withhold(position)
    site = httpx.ASGITransport(site_on(log.engine, tmp_path / "lost"))
    async with httpx.AsyncClient(transport=site, base_url="http://site") as client:
        assert (await client.get(f"/su-kien/{position}")).status_code == 503


def test_no_mail_is_written_or_released_until_the_takedown_is_projected(log, tmp_path):
    with closing(Service(log, tmp_path / "notifications")) as service:
        position = log.adjust()
        service.intake.catch_up()
        withhold_unprojected(log, position)

        with pytest.raises(TakedownsPendingError):
            service.intake.catch_up()
        with pytest.raises(TakedownsPendingError):
            service.mailer.write_due_mails(service.now + service.mailer.quiet)


def test_a_long_search_continues_in_the_next_call_and_restarts_with_the_tables(log, monkeypatch):
    monkeypatch.setattr(pending_takedowns, "MAX_ENTRIES_PER_CALL", 2)
    takedown = log.withhold(log.adjust())
    for code in ("HGI", "SLA", "DBN"):
        log.adjust(code=code)
    search = PendingTakedowns(SealedLog(log.archive.folder))

    def is_pending(projected):
        try:
            search.require_none(projected)
        except TakedownsPendingError:
            return True
        return False

    assert [is_pending(takedown) for _ in range(2)] == [True, False]
    assert [is_pending(takedown - 1) for _ in range(3)] == [True] * 3
    assert not is_pending(takedown)
