"""Each counting record has the attendance of its own vote, and the minutes say who came late or left."""

import re
from collections import Counter
from datetime import timedelta
from random import Random

import httpx
import pytest

from services.ballots.domain import JUDGE
from tests.ballots import conference_2020 as conf
from tests.ballots.conference_2020 import CALL_ENDS, CONFERENCE, attendance
from tests.ballots.remedies.stories import projected
from tests.ballots.voting.show_of_hands import AT, FIVE, WHY, calling
from tests.ballots.voting.unruly_hall import BALLOT, NOMINEE, UnrulyHall
from tests.ballots.year_2020 import CHAIR, CYCLE, UNITS, accept
from tests.portal.features.conference.hall import PLEDGE
from tests.portal.features.hand_over.elected import after_conference
from tests.portal.features.workspace import office
from tests.portal.support.html import Page
from tests.portal.support.sites import followed, site_on
from tests.reporting.year import year_2020
from tests.support.seeds import seeds
from thidua.contracts import ballots as b
from thidua.deciding import Recorded

SIX = (*FIVE, "HGI")
[SEVENTH] = {*UNITS} - {*SIX}


async def fetch(story, folder, *paths):
    """Return the JSON data or the text of each path, for the story's log."""
    with projected(story, f"sqlite:///{folder}/{len([*folder.iterdir()])}.sqlite3") as engine:
        transport = httpx.ASGITransport(site_on(engine))
        async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:
            answers = [(await client.get(path)).raise_for_status() for path in paths]
    return [
        answer.json()["data"] if path.startswith("/v1") else Page.read(answer.text).text
        for path, answer in zip(paths, answers, strict=True)
    ]


def data_of(ballot):
    return f"/v1/cycles/{CYCLE}/ballots/{ballot}/minutes"


def record_of(ballot):
    return f"/nam/{CYCLE}/bo-phieu/{ballot}/bien-ban"


def later(story):
    return story.events[-1].rx + timedelta(minutes=1)


def decided(present):
    story = calling(present=present)
    conf.all_cast(story, AT, "co-bo", dict.fromkeys(present, ("LSN",)))
    story.due(at=CALL_ENDS)
    return story


def play(hall):
    """Play the roll call to its end, and return who arrived and left at each change during it."""
    changes = []
    for _ in range(30):
        hall.let_time_pass()
        if hall.ballot.state != "open":
            break
        before = hall.attending
        if hall.random.random() < 0.4:
            hall.vote()
        else:
            hall.interfere()
        if hall.attending != before:
            changes.append((sorted(hall.attending - before), sorted(before - hall.attending)))
    hall.story.due(at=CALL_ENDS)
    return changes


@pytest.mark.search
@pytest.mark.parametrize("repeat", ["first", "last"])
async def test_a_counting_record_agrees_with_the_votes_that_counted(repeat, tmp_path):
    seen = Counter()
    for seed in seeds(12):
        hall = UnrulyHall(Random(f"{seed} record"), repeat, "present")
        changes = play(hall)
        story = hall.story
        presiding = story.state.conferences[CONFERENCE].presiding
        story.when(later(story), f"/units/{presiding}", attendance(FIVE[:3]))
        minutes, details, record = await fetch(
            story,
            tmp_path,
            data_of(BALLOT),
            f"/v1/cycles/{CYCLE}/ballots/{BALLOT}",
            record_of(BALLOT),
        )
        conference, ballot = minutes["conference"], minutes["ballot"]
        assert sorted(conference["present"] + conference["remote"]) == sorted(hall.attended)
        assert sorted(conference["absent"]) == sorted({*UNITS} - hall.attended)
        assert [(one["arrived"], one["left"]) for one in minutes["attendance_changes"]] == changes
        counted = [one for one in details["votes"] if one["counted"]]
        assert sorted((one["unit"], one["marks"][NOMINEE]) for one in counted) == sorted(
            (unit, mark) for unit, (mark, _) in hall.answers.items()
        )
        assert {*minutes["by_hand"]} == hall.given_as("hand")
        printed = re.findall(r"(?:Có mặt|Trực tuyến) (\d) đơn vị", record)
        assert sum(map(int, printed)) == len(hall.attended)
        assert len(re.findall(r"Vào \d\d giờ", record)) == len(changes)
        if ballot["valid"] is None:
            continue
        written = {one["unit"] for one in minutes["written"] if one["counted"]}
        assert written == {*hall.ballot.written_opinions}
        assert f"Số đơn vị được biểu quyết: {len(hall.attended | written)}" in record
        assert "không kể đơn vị đã rời" not in record
        assert ("không kể đơn vị vắng mặt" in record) == (hall.attended | written != {*UNITS})
        assert f"Số đơn vị đã biểu quyết: {len(hall.answers)}" in record
        seen["changed"] += bool(changes)
    assert seen["changed"]


async def test_a_later_list_or_presiding_unit_changes_no_earlier_record(tmp_path):
    story = decided(SIX)
    accept(story, later(story), attendance((*FIVE, SEVENTH)), CHAIR)
    vote_of_six = await fetch(decided(SIX), tmp_path, data_of("co-bo"))
    taken_over = b.ConferenceTakenOver(conference=CONFERENCE, chair_absent="Đi công tác")
    accept(story, later(story), taken_over, "/units/LCA")
    # This corrects the second list, which the vote did not use.
    corrected = story.when(later(story), "/units/LCA", attendance(FIVE), correction=WHY)
    assert corrected == Recorded()
    assert await fetch(story, tmp_path, data_of("co-bo")) == vote_of_six


async def test_a_corrected_list_corrects_the_record_and_names_a_vote_that_still_counts(tmp_path):
    story = decided(SIX)
    story.when(later(story), CHAIR, attendance((*FIVE, SEVENTH)), correction=WHY)
    minutes, record = await fetch(story, tmp_path, data_of("co-bo"), record_of("co-bo"))
    assert minutes["conference"]["absent"] == ["HGI"]
    assert "vẫn tính phiếu của: Sở VHTTDL Hà Giang." in record


async def test_an_own_vote_replaces_a_written_opinion_on_the_page_and_in_the_record(tmp_path):
    story = calling(present=FIVE)
    accept(story, AT, conf.opinion("co-bo", "HGI", "LCA"), CHAIR)
    accept(story, AT, attendance(SIX), CHAIR)
    conf.all_cast(story, AT, "co-bo", dict.fromkeys(SIX, ("LSN",)))
    story.due(at=CALL_ENDS)
    page, record = await fetch(story, tmp_path, f"/nam/{CYCLE}/bo-phieu/co-bo", record_of("co-bo"))
    assert "Đến dự: Sở VHTTDL Hà Giang" in page
    assert page.count("không tính: đơn vị đã tự biểu quyết") == 1
    assert "Hà Giang (không tính, vì đơn vị đã biểu quyết tại hội nghị)" in record


@pytest.mark.everyday("voting")
async def test_minutes_say_who_came_late_left_or_came_back(tmp_path):
    story = decided(SIX)
    accept(story, "2020-11-21 10:05", attendance((*FIVE, SEVENTH)), CHAIR)
    accept(story, "2020-11-21 10:20", attendance(UNITS), CHAIR)
    [minutes] = await fetch(story, tmp_path, f"/nam/{CYCLE}/van-ban/bien-ban-hoi-nghi/{CONFERENCE}")
    assert "Đại diện 7/7 đơn vị" in minutes
    assert "Vắng mặt" not in minutes
    assert re.search("Vào 10 giờ 05: [^;]* đến dự; Sở VHTTDL Hà Giang rời hội nghị", minutes)
    assert "Vào 10 giờ 20: Sở VHTTDL Hà Giang đến dự" in minutes


async def test_a_record_from_before_version_8_names_the_units_that_were_struck_off(tmp_path):
    story = calling()
    conf.all_cast(story, AT, "co-bo", dict.fromkeys(FIVE, ("LSN",)))
    accept(story, "2020-11-21 09:31", attendance(FIVE), CHAIR)
    closing = story.event("2020-11-21 09:31", CHAIR, b.RollCallClosed(ballot="co-bo"))
    for derived in JUDGE.judge(closing, story.fold.view(version=7), closing.rx).follows:
        story.given(closing.rx, "/services/ballots", derived.data, subject=derived.subject)
    page, record = await fetch(story, tmp_path, f"/nam/{CYCLE}/bo-phieu/co-bo", record_of("co-bo"))
    assert "Rời hội nghị: Sở VHTTDL Hà Giang" in page
    assert "Có mặt 7 đơn vị" in record
    assert "các đơn vị đang tham gia đều đã biểu quyết" in record
    assert "được biểu quyết: 5 (không kể đơn vị đã rời hội nghị khi chưa biểu quyết)" in record


async def test_a_resumed_conference_keeps_the_attendance_of_its_first_sitting(tmp_path):
    story = decided(SIX)
    adjourned = b.ConferenceAdjourned(conference=CONFERENCE, reason="Hết giờ")
    accept(story, later(story), adjourned, CHAIR)
    accept(story, "2020-11-23 08:00", b.ConferenceOpened(conference=CONFERENCE), CHAIR)
    accept(story, "2020-11-23 08:01", attendance(FIVE), CHAIR)
    path = f"/nam/{CYCLE}/van-ban/bien-ban-hoi-nghi/{CONFERENCE}"
    vote, minutes = await fetch(story, tmp_path, data_of("co-bo"), path)
    assert vote["conference"]["absent"] == [SEVENTH]
    first, _, resumed = minutes.partition("Khi họp lại")
    assert "Hà Giang" not in first.rpartition("Vắng mặt:")[2]
    assert "Hà Giang" in resumed.partition("Vắng mặt:")[2].partition("Chủ trì")[0]


async def test_a_list_entered_afterwards_from_paper_corrects_the_record(tmp_path):
    log = year_2020()
    listed = b.AttendanceRecorded(conference="hoi-nghi", present=SIX, absent=(SEVENTH,))
    paper = {"onbehalfof": "LCH", "document": "Biên bản số 1", "stated": "2020-11-21"}
    log.publish_event("/authorities/BVHTTDL", listed, CYCLE, **paper)
    with followed(log, tmp_path) as engine:
        transport = httpx.ASGITransport(site_on(engine))
        async with httpx.AsyncClient(transport=transport, base_url="http://site") as client:
            answer = await client.get(data_of("phieu-1"))
    assert answer.json()["data"]["conference"]["absent"] == [SEVENTH]


async def test_minutes_do_not_conclude_that_a_pledge_with_one_signature_was_signed(tmp_path):
    authority = await after_conference(
        tmp_path, more=PLEDGE | {"ky-giao-uoc/AA": office.day("1/12")}
    )
    page = await authority.client.get(f"/nam/{office.CYCLE}/van-ban/bien-ban-hoi-nghi/hoi-nghi-1")
    body, _, conclusions = office.text_of(page.text).partition("III. Kết luận")
    assert "Đại diện 1/4 đơn vị (Đơn vị AA) đã ký kết" in body
    assert "(trong ngày họp có 1/4 đơn vị ký kết)" in conclusions
    assert "đã ký kết" not in conclusions
