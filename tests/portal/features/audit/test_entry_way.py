"""An entry's page shows its service, its cause, what follows from it, the feed's event and the results around it."""

import json
import re
from contextlib import ExitStack
from html import unescape

import pytest

from services.portal.features.audit import entry_way
from services.reporting.engine.withholding import WITHHELD
from tests.portal.support.html import Page
from tests.portal.support.open_desk import OpenDesk, seed_lines, stopped_before
from tests.portal.support.sites import followed, seal, site_on
from tests.reporting.entries import AUTHORITY, MINISTRY, Entries
from tests.reporting.year import founding
from thidua.client.client_proof import ClientProof
from thidua.client.door_client import Publisher
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.log import read_entry
from thidua.refusals import Code

SECRET = "Khiển trách một viên chức phòng Tổng hợp"
REPORT = u.ReportSubmitted(unit="LCA", kind="yearly", summary=SECRET)
DERIVED = b.EligibilityDetermined(version=1, ranking=1, rows=())


class EntryPage:
    def __init__(self, response):
        assert response.status_code == 200
        self.html = response.text

    def part(self, name, end):
        found = re.search(rf'id="{name}".*?</{end}>', self.html, re.DOTALL)
        return found[0] if found else ""

    def positions(self, name):
        return [int(at) for at in re.findall(r"/su-kien/(\d+)", self.part(name, "dd"))]

    @property
    def service(self):
        part = self.part("dich-vu", "dd")
        return "genesis" if "log was created" in part else re.search(r"<code>(\w+)", part)[1]

    @property
    def buttons(self):
        return [
            int(at) for at in re.findall(r'"as_of"\s+value="(\d+)"', self.part("ket-qua", "form"))
        ]

    @property
    def event(self):
        text = self.part("cloudevent", "code").partition("<code>")[2].removesuffix("</code>")
        return json.loads(unescape(text)) if text else None


async def open_entry(client, position, **query):
    return EntryPage(await client.get(f"/en/su-kien/{position}", params=query))


async def read_feed(client):
    page = (await client.get("/v1/feed", params={"limit": 500})).json()
    assert not page["more"]
    return {event["position"]: event for event in page["events"]}


def first_of(feed, name):
    return next(event for event in feed.values() if f".{name}." in event["type"])


@pytest.fixture
def desk(tmp_path):
    return stopped_before(tmp_path, lambda line: line is seed_lines()[-1])


@pytest.fixture
def log():
    entries = Entries(judge=3)
    founding(entries)
    entries.publish_event(MINISTRY, u.CycleOpened())
    return entries


@pytest.fixture
def serve(tmp_path, visit):
    """Provide a function that returns a client for a log's site, of which only *sealed* entries are archived."""
    with ExitStack() as stack:

        def client_for(log, sealed=None):
            engine = stack.enter_context(followed(log, tmp_path))
            archive = seal(Entries(raw=log.raw[:sealed]), tmp_path / "archive")
            return visit(site_on(engine, archive))

        yield client_for


async def test_every_entry_of_a_year_agrees_with_the_log_and_the_feed(desk):
    async with desk.visitor() as client:
        feed = await read_feed(client)
        positions = {event["eventhash"]: at for at, event in feed.items()}
        causes = {at: positions[event["cause"]] for at, event in feed.items() if "cause" in event}
        assert causes
        assert len(feed) < len(desk.door.raw)
        for position, raw in enumerate(desk.door.raw, 1):
            page = await open_entry(client, position)
            assert page.service == read_entry(position, raw).by.partition("/")[0]
            assert page.event == feed.get(position)
            assert page.positions("nguyen-nhan") == [causes[at] for at in causes if at == position]
            assert page.positions("phat-sinh") == [at for at in causes if causes[at] == position]
            assert ("Derived by the service" in page.html) == (position in causes)


async def test_an_event_derived_at_a_deadline_is_not_said_to_follow_its_cause_directly(desk):
    async with desk.visitor() as client:
        feed = await read_feed(client)
        elected = await open_entry(client, first_of(feed, "chair-elected")["position"])
        proposed = await open_entry(client, first_of(feed, "proposal-recorded")["position"])
    [cause] = elected.positions("nguyen-nhan")
    assert ".ballot-opened." in feed[cause]["type"]
    assert "at a deadline" in elected.html
    assert proposed.positions("nguyen-nhan")
    assert "at a deadline" not in proposed.html
    assert Page.read(elected.html).faults == []


async def test_an_earlier_page_names_no_later_entry(desk):
    async with desk.visitor() as client:
        feed = await read_feed(client)
        closed = first_of(feed, "ballot-closed")["position"]
        page = await open_entry(client, closed - 1, as_of=closed)
    assert page.positions("phat-sinh") == [closed]
    assert page.event == feed[closed - 1]
    assert page.buttons == [closed - 2, closed - 1]


async def test_the_buttons_show_the_year_without_and_with_the_entry(desk):
    async with desk.visitor() as client:
        position = first_of(await read_feed(client), "chair-elected")["position"]
        page = await open_entry(client, position)
        form = page.part("ket-qua", "form")
        action = re.search(r'action="(.+?)"', form)[1]
        hidden = dict(re.findall(r'type="hidden"\s+name="(\w+)"\s+value="(.+?)"', form))
        before, after = [
            await client.get(action, params=hidden | {"as_of": at}) for at in page.buttons
        ]
    assert page.buttons == [position - 1, position]
    assert hidden == {"cum": "BVHTTDL/BGPB", "nam": "2020"}
    assert "Officers for 2021" not in before.text
    assert "Officers for 2021" in after.text
    assert "Top of the ranking" in before.text
    assert not [link for link in Page.read(page.html).links if "as_of" in link]


async def test_only_an_entry_of_an_open_year_has_buttons(desk):
    async with desk.visitor() as client:
        feed = await read_feed(client)
        opened = first_of(feed, "cycle-opened")["position"]
        assert (await open_entry(client, opened)).buttons == [opened]
        for position in (1, first_of(feed, "unit-registered")["position"]):
            assert (await open_entry(client, position)).buttons == []


async def test_a_cause_counts_only_if_a_service_names_it(log, serve, monkeypatch):
    cause = log.publish_event("/units/LCA", REPORT)
    position = len(log.raw)
    log.publish_event("/units/HGI", REPORT.model_copy(update={"unit": "HGI"}), cause=cause)
    log.publish_event("/services/ballots", DERIVED, cause=cause)
    async with serve(log) as client:
        assert (await open_entry(client, position)).positions("phat-sinh") == [position + 2]
        assert (await open_entry(client, position + 1)).positions("nguyen-nhan") == []
        monkeypatch.setattr(entry_way, "SEARCHED_ENTRIES", 1)
        assert (await open_entry(client, position)).positions("phat-sinh") == []
        assert (await open_entry(client, position + 2)).positions("nguyen-nhan") == [position]


async def test_an_unsealed_entry_has_only_its_service_and_the_results_before_it(log, serve):
    cause = log.publish_event("/units/LCA", REPORT)
    sealed = len(log.raw)
    log.publish_event("/services/ballots", DERIVED, cause=cause)
    async with serve(log, sealed) as client:
        page = await open_entry(client, sealed + 1)
        assert (await open_entry(client, sealed)).positions("phat-sinh") == []
    assert page.service == "ballots"
    assert page.buttons == [sealed]
    assert page.event is None
    assert page.positions("nguyen-nhan") == []


async def test_withheld_text_is_masked_as_in_the_feed_also_before_its_withholding(log, serve):
    log.publish_event("/units/LCA", REPORT, correction=f"{SECRET}, bản sửa")
    position = len(log.raw)
    withholding = u.TextWithheld(position=position, reason="Theo đề nghị của đơn vị")
    log.publish_event(MINISTRY, withholding, AUTHORITY)
    async with serve(log) as client:
        feed = await read_feed(client)
        for as_of in ("", position):
            page = await open_entry(client, position, as_of=as_of)
            assert page.event == feed[position]
            assert page.event["data"]["summary"] == page.event["correction"] == WITHHELD
            assert SECRET not in unescape(page.html)


async def test_a_refused_event_shows_only_its_service(log, serve):
    log.refuse("/units/LCA", REPORT, Code.DUPLICATE_ID, {"id": "e-1"})
    log.misspell("/units/LCA", "thidua.pledges.unheard-of.v1", Code.TYPE_UNKNOWN, {"path": "/type"})
    log.publish_event("/units/HGI", u.ReportSubmitted(unit="HGI", kind="yearly", summary="Báo cáo"))
    async with serve(log) as client:
        for position, service in enumerate(("units", "pledges"), len(log.raw) - 2):
            page = await open_entry(client, position)
            assert page.service == service
            assert "Refused by the service" in page.html
            assert page.event is None
            assert page.buttons == []
            assert SECRET not in unescape(page.html)


@pytest.mark.parametrize(
    ("source", "attributes"),
    [
        ("/units/LCA", {"correction": "Sửa </code><b>số liệu"}),
        (MINISTRY, {"onbehalfof": "LCA", "document": "12/BC-SVHTTDL", "stated": "2020-03-01"}),
    ],
)
async def test_a_correction_and_a_record_from_paper_are_as_in_the_feed(
    source, attributes, log, serve
):
    log.publish_event("/units/LCA", REPORT)
    log.publish_event(source, REPORT, **attributes)
    async with serve(log) as client:
        page = await open_entry(client, len(log.raw))
        assert page.event == (await read_feed(client))[len(log.raw)]
    assert attributes.items() <= page.event.items()
    assert page.positions("nguyen-nhan") == []


async def test_a_secret_vote_shows_no_more_than_its_signed_bytes(secret_reader):
    feed = await read_feed(secret_reader)
    vote = first_of(feed, "secret-vote-cast")
    page = await open_entry(secret_reader, vote["position"])
    signed = re.search(r"JWS payload.*?<code>(.+?)</code>", page.html, re.DOTALL)[1]
    assert page.event == vote
    assert page.event["data"] == json.loads(unescape(signed))["data"]
    assert page.event["units"] == vote["source"].removeprefix("/units/")


class MembersOnlyDesk(OpenDesk):
    members_only = True


async def test_on_a_members_only_site_only_a_member_sees_the_event(tmp_path):
    desk = MembersOnlyDesk(tmp_path)
    first = desk.founding
    member = Publisher(first.origin, MINISTRY, first.root_kid, first.root)
    async with desk.visitor() as client:
        assert (await client.get("/v1/feed")).status_code == 401
        assert "specversion" not in (await client.get("/en/su-kien/1")).text
        client.auth = ClientProof(access=member.session).auth
        assert (await open_entry(client, 1)).event == (await read_feed(client))[1]
