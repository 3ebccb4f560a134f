"""A unit's tasks as JSON and its calendar."""

from datetime import UTC, date, datetime

import httpx
import pytest
from icalendar import Calendar

from services.portal.features.agenda.calendar_file import CalendarEntry, write_calendar
from tests.archive.growing_log import SECRET, growing_log
from tests.portal.support.moments import cbg_registers, chair_closes
from tests.portal.support.open_desk import stopped_before
from tests.portal.support.sites import site_on
from tests.reporting.entries import CYCLE, MINISTRY, unit
from thidua.clock import LOCAL
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u


async def calendar(client, code, **query):
    response = await client.get(f"/v1/units/{code}/calendar.ics", params=query)
    assert response.headers["content-type"] == "text/calendar; charset=utf-8"
    events = Calendar.from_ical(response.content).events
    assert len({event["uid"] for event in events}) == len(events)
    return {str(event["summary"]).partition(" (")[0]: event for event in events}


@pytest.fixture
async def march(tmp_path_factory):
    async with stopped_before(tmp_path_factory.mktemp("seed"), cbg_registers).visitor() as client:
        yield client


async def test_tasks_are_those_of_the_home_screen_with_the_most_urgent_first(march):
    tasks = (await march.get("/v1/units/CBG/tasks")).json()["data"]
    assert tasks[0] | {"id": "", "url": "", "title": ""} == {
        "id": "",
        "url": "",
        "title": "",
        "event": "participation-registered",
        "subject": CYCLE,
        "ids": {"unit": "CBG"},
        "required": True,
        "due": True,
        "overdue": False,
        "last_day": "2020-03-24",
        "until": "2020-03-24T17:00:00Z",
        "file": None,
    }
    home = (await march.get("/ban-lam-viec/CBG")).text
    assert [task["url"] for task in tasks if task["url"] not in home] == []
    assert 'href="/v1/units/CBG/calendar.ics"' in home
    done = (await march.get("/v1/units/LCA/tasks", params={"lang": "en"})).json()["data"]
    assert "participation-registered" not in {task["event"] for task in done if task["required"]}
    assert done[0]["url"].startswith("/en/")


def sla_votes(line):
    return line.publisher == "SLA" and line.data.get("ballot") == "phieu-3"


async def test_a_task_has_the_ids_that_its_event_needs(tmp_path_factory):
    async with stopped_before(tmp_path_factory.mktemp("seed"), sla_votes).visitor() as client:
        tasks = (await client.get("/v1/units/SLA/tasks")).json()["data"]
    assert [task["ids"] for task in tasks if task["event"] == "vote-cast"] == [
        {"ballot": "phieu-3"}
    ]


@pytest.mark.parametrize("path", ["XYZ/tasks", "BVHTTDL/calendar.ics", "XYZ/calendar.ics"])
async def test_only_an_office_has_tasks_and_only_a_unit_a_calendar(march, path):
    assert (await march.get(f"/v1/units/{path}")).status_code == 404


async def test_a_deadline_keeps_its_id_and_loses_its_alarm_once_it_is_met(march, tmp_path_factory):
    due = (await calendar(march, "CBG"))["Hạn cuối: Đăng ký"]
    assert (due.start, due.end, len(due.subcomponents)) == (date(2020, 3, 24), date(2020, 3, 25), 1)
    async with stopped_before(tmp_path_factory.mktemp("seed"), chair_closes).visitor() as november:
        later, chairs = await calendar(november, "CBG"), await calendar(november, "LCH")
    done = later["Đã xong: Đăng ký"]
    assert (done["uid"], done.subcomponents) == (due["uid"], [])
    assert chairs["Đã xong: Đăng ký"]["uid"] != due["uid"]
    visit = later["Đoàn chấm điểm chéo đến đơn vị"]
    assert (visit.start, visit.end) == (date(2020, 11, 6), date(2020, 11, 10))
    assert {title: chairs[title].start for title in chairs.keys() - later.keys()} == {
        "Đã xong: Gửi giao ước về cơ quan chủ trì": date(2020, 3, 29),
        "Hạn cuối: Gửi báo cáo của cụm": date(2020, 12, 4),
        "Hạn cuối: Chốt chấm điểm": date(2020, 12, 4),
    }


async def test_a_conference_is_moved_masked_and_removed_with_its_event(tmp_path):
    def convened(day):
        starts = datetime(2020, 11, day, 8, tzinfo=LOCAL)
        return b.ConferenceConvened(conference="tong-ket", starts=starts, place=SECRET)

    with growing_log(tmp_path) as log:
        transport = httpx.ASGITransport(site_on(log.engine, tmp_path / "archive"))
        async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:
            log.add(unit("LCH"), convened(20))
            first = (await calendar(client, "HGI"))["Hội nghị"]
            assert (first.start, first["location"]) == (convened(20).starts, SECRET)
            log.withhold(log.add(unit("LCH"), convened(27), correction="Hoãn một tuần"))
            moved = (await calendar(client, "HGI", lang="en"))["Conference"]
            assert (moved.start, moved["uid"]) == (convened(27).starts, first["uid"])
            assert SECRET not in moved["location"]
            item = {"event": "conference-convened", "item": {"conference": "tong-ket"}}
            log.add(unit("LCH"), b.BallotEventWithdrawn(**item, reason="Không tổ chức"))
            assert "Hội nghị" not in await calendar(client, "HGI")


@pytest.mark.everyday("agenda")
async def test_a_shortcoming_stays_in_the_calendar_once_it_is_mended(tmp_path):
    async def deadlines(client):
        events = await calendar(client, "HGI")
        return {title.partition(":")[0]: e["uid"] for title, e in events.items() if e.start == day}

    day, name = date(2020, 9, 29), {"inspection": "dot-1"}
    team = {"inspected": ("HGI",), "lead": "LCH", "members": ("LCH",), "place": "Hà Giang"}
    found = p.Shortcoming(
        shortcoming="so", of="HGI", found="Thiếu", recommended="Bổ sung", until=day
    )
    result = {"held_on": date(2020, 9, 1), "result": "Đạt", "shortcomings": (found,)}
    with growing_log(tmp_path) as log:
        transport = httpx.ASGITransport(site_on(log.engine, tmp_path / "archive"))
        async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:
            log.add(unit("LCH"), p.InspectionPlanned(starts=date(2020, 9, 1), **name, **team))
            log.add(unit("LCH"), p.InspectionRecorded(unit="LCH", **name, **result))
            due = await deadlines(client)
            log.add(
                unit("HGI"), p.ShortcomingMended(unit="HGI", shortcoming="so", done="Xong", **name)
            )
            assert await deadlines(client) == {"Đã xong": due["Hạn cuối"]}


async def test_a_unit_in_two_clusters_has_the_deadlines_of_both(tmp_path):
    since = {"cluster": "KHOI", "valid_from": date(2019, 1, 1), "basis": "QĐ 2"}
    with growing_log(tmp_path) as log:
        log.entries.publish_event(MINISTRY, u.ClusterFormed(name_vi="Khối thứ hai", **since))
        log.entries.publish_event(MINISTRY, u.MembershipStarted(unit="HGI", **since))
        log.add(MINISTRY, u.CycleOpened(), "BVHTTDL/KHOI/2020")
        transport = httpx.ASGITransport(site_on(log.engine, tmp_path / "archive"))
        async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:
            both, one = [await client.get(f"/v1/units/{c}/calendar.ics") for c in ("HGI", "CBG")]
    cycles = [{e["url"][-9:] for e in Calendar.from_ical(r.content).events} for r in (both, one)]
    assert cycles == [{"BGPB/2020", "KHOI/2020"}, {"BGPB/2020"}]


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("A\r\nEND:VEVENT\r\nBEGIN:VEVENT\r\nSUMMARY:B", "A\nEND:VEVENT\nBEGIN:VEVENT\nSUMMARY:B"),
        ("A\rATTENDEE:mailto:a@example.vn\u2028B\x00", "A\nATTENDEE:mailto:a@example.vn\nB"),
        ('a; b, c: "d" \\ e %2C', 'a; b, c: "d" \\ e %2C'),
        ("D:\\Nop", "D:\\\N{WORD JOINER}Nop"),
        ("Hội trường tầng ba, " * 20, "Hội trường tầng ba, " * 20),
    ],
)
def test_users_text_stays_text_in_a_calendar(text, shown):
    day, changed = date(2020, 3, 24), datetime(2020, 1, 1, tzinfo=UTC)
    entry = CalendarEntry("k", text, day, "/", place=text, details=f"<b>{text}", has_alarm=True)
    content = write_calendar(text, [entry], owner="o", site="http://site", changed=changed)
    lines = content.split(b"\r\n")
    assert max(map(len, lines)) <= 75
    assert not any(set(line) & set(b"\r\n\0") for line in lines)
    assert lines.count(b"BEGIN:VEVENT") == 1
    [event] = Calendar.from_ical(content).events
    assert (event["summary"], event["location"]) == (shown, shown)
    assert event["description"] == f"\N{FULLWIDTH LESS-THAN SIGN}b>{shown}"
    assert "attendee" not in event


def test_a_calendar_without_entries_still_has_a_component():
    changed = datetime(2020, 1, 1, tzinfo=UTC)
    content = write_calendar("Thi đua", [], owner="o", site="http://site", changed=changed)
    assert [part.name for part in Calendar.from_ical(content).subcomponents] == ["VTIMEZONE"]
