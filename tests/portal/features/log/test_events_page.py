"""The list of events: its filters, and the updates of its newest page."""

import asyncio
import re

import pytest

from services.portal.features.log.events_page import COALESCE_SECONDS, FLOOD_ENTRIES, _is_too_soon
from tests.archive.growing_log import SECRET, growing_log
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.portal.support.sites import site_on
from tests.support.waiting import until
from thidua.client.access import ACCESS_HEADER
from thidua.client.door_client import Publisher
from thidua.contracts import SERVICES
from thidua.contracts import units as u
from thidua.log import read_entry
from thidua.signing import Algorithm, SigningKey, possession_proof

ROW = re.compile(r'<tr data-position="(\d+)"[^>]*>(.*?)</tr>', re.DOTALL)
MAIN = {"report-submitted", "vote-cast", "chair-elected", "pledge-signed"}


def rows_of(html):
    """Return each row's type and service, by position."""
    return {
        int(position): re.findall("<code>(.*?)</code>", row) for position, row in ROW.findall(html)
    }


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return OpenDesk(
        tmp_path_factory.mktemp("year"), until=lambda line: "award-decided" in line.type
    )


@pytest.mark.parametrize("service", SERVICES)
async def test_the_filter_for_a_service_lists_exactly_the_entries_that_it_appended(year, service):
    entries = [read_entry(position, raw) for position, raw in enumerate(year.door.raw, 1)]
    appended = {entry.position for entry in entries if entry.by.startswith(f"{service}/")}
    async with year.visitor() as client:
        rows = rows_of(
            (await client.get("/su-kien", params={"service": service, "most": 500})).text
        )
    assert rows.keys() == appended
    assert {shown for _, shown in rows.values()} == {service}


@pytest.mark.parametrize(
    ("query", "types"),
    [
        ("main=1", MAIN),
        ("main=1&service=ballots", {"vote-cast", "chair-elected"}),
        ("main=1&type=pledge-signed", {"pledge-signed"}),
        ("main=1&type=cycle-opened", set()),
    ],
)
async def test_an_update_has_the_rows_of_the_filtered_page(year, query, types):
    async with year.visitor() as client:
        page = (await client.get(f"/en/su-kien?{query}&most=500")).text
        address = re.search('data-address="(.*?)"', page)[1].replace("&amp;", "&")
        update = (await client.get(f"{address}&wait=25")).json()["html"]
    assert {name for name, _ in rows_of(page).values()} == types
    assert ROW.findall(update) == ROW.findall(page)


async def test_no_service_is_said_to_have_decided_the_founding_entries(year):
    async with year.visitor() as client:
        page = (await client.get("/en/su-kien?before=2")).text
    assert rows_of(page) == {1: ["log-opened"]}


async def test_earlier_entries_keep_the_filters(year):
    async with year.visitor() as client:
        page = (await client.get("/su-kien?main=1&service=pledges&most=2")).text
    assert re.search(
        r'rel="next"\s+href="/su-kien\?service=pledges&amp;main=1&amp;before=\d+"', page
    )


async def test_an_english_row_has_short_names(year):
    async with year.visitor() as client:
        page = (await client.get("/en/su-kien?type=chair-elected")).text
    [(_, row)] = ROW.findall(page)
    assert ">Sở VHTTDL Lào Cai was elected chair" in row


@pytest.mark.parametrize("query", ["before=50", "as_of=50"])
async def test_only_the_newest_page_of_today_runs_a_script(year, query):
    async with year.visitor() as client:
        response = await client.get(f"/su-kien?{query}")
    assert "<script" not in response.text
    assert "script-src 'none'" in response.headers["content-security-policy"]


def test_updates_are_further_apart_in_a_flood_of_entries():
    assert _is_too_soon(1, COALESCE_SECONDS / 2)
    assert not _is_too_soon(FLOOD_ENTRIES, COALESCE_SECONDS)
    assert _is_too_soon(FLOOD_ENTRIES + 1, COALESCE_SECONDS)
    assert not _is_too_soon(10 * FLOOD_ENTRIES, 60)


async def test_an_update_takes_withheld_text_off_an_open_page(tmp_path, visit):
    with growing_log(tmp_path) as log:
        position = log.adjust()
        async with visit(site_on(log.engine, tmp_path / "archive")) as client:
            shown = await client.get("/truc-tiep/su-kien?wait=25")
            assert SECRET in shown.text
            log.withhold(position)
            update = await client.get(
                f"/truc-tiep/su-kien?wait=25&as_of={position}",
                headers={"if-none-match": shown.headers["etag"]},
            )
    assert position + 1 in rows_of(update.json()["html"])
    assert SECRET not in update.text


class MembersDesk(OpenDesk):
    members_only = True


async def test_only_a_member_whose_key_is_still_valid_gets_an_update(tmp_path):
    desk = MembersDesk(tmp_path)
    source = f"/authorities/{AUTHORITY}"
    clerk = Publisher(
        desk.founding.origin, source, f"{AUTHORITY}/clerk", SigningKey.generate(Algorithm.ES256)
    )
    proof = possession_proof(clerk.key, clerk.origin, clerk.kid)
    spki = clerk.key.verifying_key.spki
    desk.publish_event(
        u.KeyRegistered(kid=clerk.kid, owner=source, alg="ES256", spki=spki, proof=proof)
    )
    address = "/en/truc-tiep/su-kien?wait=25"
    async with desk.visitor() as client:
        assert (await client.get(address)).status_code == 401
        client.headers[ACCESS_HEADER] = clerk.session()
        tag = (await client.get(address)).headers["etag"]
        poll = asyncio.create_task(client.get(address, headers={"if-none-match": tag}))
        await until(lambda: desk._site.state.live_parts.waiting, "the request waits")
        desk.publish_event(u.KeyRevoked(kid=clerk.kid, reason="Mất khóa"))
        response = await poll
    assert response.status_code == 401
    assert "key-revoked" not in response.text


async def test_a_filter_that_is_in_force_is_named_outside_the_fold(year):
    async with year.visitor() as client:
        page = (await client.get("/en/su-kien?service=ballots&type=vote-cast&unit=LCA")).text
    shown = re.search(r'<p id="in-force">(.*?)</p>', page, re.DOTALL)[1]
    assert all(name in shown for name in ("ballots", "vote cast", "Lào Cai"))
