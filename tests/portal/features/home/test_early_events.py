"""Whichever way leads to it, the review of an event that comes before its time asks a question."""

from datetime import UTC, datetime
from typing import get_args

import pytest
import time_machine
from lxml import html

from services.portal.core.desk.represented_tasks import tasks_on_behalf_of_unit
from services.portal.core.desk.tasks import available_tasks
from tests.portal.features.workspace.office import CYCLE, RANKED, THIS_YEAR, day, new_cluster
from tests.portal.following.clerk import words
from tests.support.clock import LAST_YEAR, real_now
from thidua.contracts import ballots as b

pytestmark = pytest.mark.slow

NEW_YEAR = LAST_YEAR + 1
TODAY = day("4/1", NEW_YEAR)
ELECTION = "thay cho cuộc bầu"
SEASON = "chưa đến kỳ tổng kết"
CONVENED = {"hoi-nghi/ngay": TODAY, "hoi-nghi/dia-diem": "Hội trường"}
SOURCE = {"source_reference": "Giấy mời số 1", "stated": TODAY}


@pytest.fixture
async def unopened(tmp_path):
    """The authority on 4 January. Last year is ranked, and its conference has not met."""
    with time_machine.travel(datetime(NEW_YEAR, 1, 4, 3, tzinfo=UTC).timestamp()):
        office = new_cluster(tmp_path)
        await office.sign(RANKED | {"to-chuc/deputies": "2"})
        yield office


@pytest.fixture
async def authority(unopened):
    await unopened.sign({}, THIS_YEAR)
    await unopened.sign({"quy-che/nhu-nam-truoc": "yes"}, THIS_YEAR)
    return unopened


def lead(response):
    """Return the questions that a review asks before its events can be signed."""
    page = html.fromstring(response.text)
    assert page.xpath("//*[@id='review']"), [words(one) for one in page.find_class("fault")]
    return " ".join(map(words, page.xpath("//div[label/input[@data-question][not(@checked)]]")))


async def page_of(office, path=""):
    return html.fromstring((await office.client.get(f"/ban-lam-viec/{office.code}{path}")).text)


async def through_form(office, kind, typed, /, represented=None, **fields):
    """Return the prefilled values of an event's form, and the review of the *typed* ones."""
    ledger = office.desk.ledger
    source = office.signer.source
    tasks = available_tasks(ledger, source, real_now(), THIS_YEAR)
    if represented:
        tasks = tasks_on_behalf_of_unit(ledger, source, THIS_YEAR, represented, real_now())
    offered = (one for one in tasks if isinstance(one.offer.data, kind))
    task = next(one for one in offered if fields.items() <= dict(one.offer.data).items())
    forms = (await page_of(office, f"/{task.name}")).xpath("//form[@id='form']")
    values = dict(pair for form in forms for pair in form.form_values())
    address = f"/ban-lam-viec/{office.code}/{task.name}"
    return values, await office.client.post(address, data=values | typed)


async def through_hall(office, cycle=THIS_YEAR, **typed):
    form = (await page_of(office, f"/hoi-nghi/{cycle}")).get_element_by_id("step")
    address = f"/ban-lam-viec/{office.code}/hoi-nghi/{cycle}"
    return (await office.client.post(address, data=dict(form.form_values()) | typed)).json()


@pytest.mark.parametrize("seat", ["lanh-dao/0", "lanh-dao/1", "lanh-dao/2"])
async def test_an_import_fills_no_awaited_seat_and_the_tab_and_hand_over_warn(unopened, seat):
    events, _ = await unopened.plan({f"goi-y/{seat}": "CC"}, THIS_YEAR)
    assert b.OfficerCarriedOver.TYPE not in [event["type"] for event in events]
    assert not lead(await unopened.post("", {}, THIS_YEAR))

    assert ELECTION in lead(await unopened.post("", {seat: "CC"}, THIS_YEAR))
    address = f"/ban-lam-viec/{unopened.code}/ban-giao/{THIS_YEAR}"
    assert ELECTION in lead(await unopened.client.post(address, data={seat: "CC"}))


@pytest.mark.parametrize("office", get_args(b.Office))
async def test_the_form_suggests_nobody_for_an_awaited_seat_and_warns(authority, office):
    typed = {"unit": "CC", "basis": "Quyết định số 2"}
    values, review = await through_form(authority, b.OfficerCarriedOver, typed, office=office)
    assert not values.get("unit")
    assert ELECTION in lead(review)


async def test_a_vote_in_the_new_year_for_its_awaited_seat_warns(authority):
    chair = authority.unit("AA")
    typed = {"nominees": "CC", "mode": "roll-call"}
    _, review = await through_form(chair, b.BallotOpened, typed, about="chair", for_year=NEW_YEAR)
    assert ELECTION in lead(review)


@pytest.mark.parametrize("kind", [b.ConferenceConvened, b.ConferenceOpened])
async def test_every_way_to_an_early_conference_warns(authority, kind):
    chair = authority.unit("AA")
    draft = CONVENED
    typed = {"starts": f"10:00 {TODAY}", "place": "Hội trường"}
    if kind is b.ConferenceOpened:
        await authority.sign(CONVENED, THIS_YEAR)
        draft = {f"du-hop/{unit}": "present" for unit in ("AA", "BB", "CC", "DD")}
        typed = {}

    for office in (chair, authority):
        events, _ = await office.plan(draft, THIS_YEAR)
        assert kind.TYPE in [event["type"] for event in events]
        assert SEASON in lead(await office.post("", draft, THIS_YEAR))
    for values, review in (
        await through_form(chair, kind, typed),
        await through_form(authority, kind, typed | SOURCE, represented="AA"),
    ):
        assert not values.get("starts")
        assert SEASON in lead(review)
    for office in (chair, authority.unit("BB")):
        answer = await through_hall(office, place="Hội trường", chair_absent="Đi công tác")
        assert kind.TYPE in [event["type"] for event in answer["events"]]
        assert SEASON in answer["review"]["questions"][0][0]


async def test_nothing_leads_to_an_early_conference_or_prefills_it(authority):
    chair = authority.unit("AA")
    to_hall = f"//main//a[contains(@href, '/hoi-nghi/{THIS_YEAR}')]"
    for path in ("", f"/nam/{THIS_YEAR}", f"/nam/{THIS_YEAR}/hoi-nghi"):
        assert not (await page_of(chair, path)).xpath(to_hall), path
    hall = await page_of(chair, f"/hoi-nghi/{THIS_YEAR}")
    assert hall.xpath("//*[@id='early']//a/@href") == [f"/ban-lam-viec/AA/hoi-nghi/{CYCLE}"]
    assert (await through_hall(chair))["field"] == "place"
    events, _ = await authority.plan(CONVENED | {"hoi-nghi/ngay": day("3/1", NEW_YEAR)}, THIS_YEAR)
    assert b.ConferenceOpened.TYPE not in [event["type"] for event in events]

    assert SEASON not in str((await through_hall(chair, CYCLE, place="Hội trường"))["review"])
    with time_machine.travel(datetime(NEW_YEAR, 10, 1, 3, tzinfo=UTC).timestamp()):
        assert (await page_of(chair, f"/nam/{THIS_YEAR}")).xpath(to_hall)
        assert SEASON not in str((await through_hall(chair, place="Hội trường"))["review"])
