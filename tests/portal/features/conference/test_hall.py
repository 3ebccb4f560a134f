"""What each reader of the conference's screen sees while delegates come, go and change their votes."""

import re
from datetime import timedelta

import lxml.html
import pytest
import time_machine

from tests.portal.features.conference.hall import (
    ONE_FLAG,
    UNITS,
    form,
    half_a_minute_later,
    hands,
    open_first_vote,
    part,
    plan,
    ranked_cluster,
    shown,
    take,
)
from tests.portal.features.workspace.office import CYCLE, text_of
from tests.support.clock import real_now
from thidua.contracts import ballots as b


@pytest.fixture
async def authority(tmp_path):
    return await ranked_cluster(tmp_path, cells=ONE_FLAG)


@pytest.fixture
def chair(authority):
    return authority.unit("AA")


def send(office, kind, **data):
    office.send([{"type": kind.TYPE, "subject": CYCLE, "data": data}])


async def test_each_reader_sees_her_own_vote_and_nobody_a_total(authority, chair):
    voters = {unit: authority.unit(unit) for unit in ("CC", "DD")}
    ballot = await open_first_vote(chair)
    for unit, voter in voters.items():
        send(voter, b.VoteCast, ballot=ballot, marks={unit: "yes"})
    await take(chair, hands("BB", ["AA", "BB"]))
    for unit, voter in voters.items():
        own = await part(voter, "own")
        assert f"Tán thành {unit} . Thay đổi" in own
        assert own.count("Tán thành") == 1
        assert await part(voter, "roster") == ""
    assert await part(voters["CC"], "own", "?chieu=1") == ""
    stage = await part(chair, "stage", "?chieu=1")
    assert stage.endswith("● AA ● BB ● CC ● DD ○ EE")
    assert "BB: tán thành BB" in await part(chair, "hands", "?chieu=1")


async def test_a_voter_is_told_what_counts_until_when_and_that_a_late_change_does_not(
    authority, chair
):
    voter = authority.unit("CC")
    ballot = await open_first_vote(chair)
    send(voter, b.VoteCast, ballot=ballot, marks={"DD": "yes"})
    assert "Thời gian còn lại" in await part(voter, "own")
    await take(chair, hands("BB", ["AA", "BB", "DD", "EE"]))
    assert re.search(r"có thể kết thúc sau 0:[0-3]\d", await part(voter, "own"))
    screen = await voter.client.get(f"/ban-lam-viec/CC/hoi-nghi/{CYCLE}")
    [change] = lxml.html.fromstring(screen.text).xpath("//*[@id='own']//a/@href")
    assert "tính là tán thành: Đơn vị DD" in text_of((await voter.client.get(change)).text)
    with half_a_minute_later():
        await take(chair)
        assert "Cần 3 trong 5 phiếu (tính trên tổng số thành viên)" in await part(chair, "stage")
        late = text_of((await voter.client.post(change, data={"marks/EE": "yes"})).text)
    assert "không được ghi vào sổ và không được tính" in late
    assert "phiếu đã ký trước đó, nếu có, giữ nguyên" in late
    assert "Đơn vị EE: có" in late


async def test_the_minutes_of_a_live_conference_have_its_blank_votes_and_its_end(authority, chair):
    voter = authority.unit("CC")
    ballot = await open_first_vote(chair)
    send(voter, b.VoteCast, ballot=ballot, marks={"DD": "none"})
    await take(chair, hands("BB", ["AA", "BB", "DD", "EE"]))
    with half_a_minute_later():
        await take(chair)
        send(chair, b.ConferenceClosed, conference="hoi-nghi-1")
        await part(chair, "stage")
        page = await chair.client.get(f"/nam/{CYCLE}/van-ban/bien-ban-hoi-nghi/hoi-nghi-1")
    assert "Có 5 đơn vị biểu quyết; 1 đơn vị không chọn đơn vị nào." in text_of(page.text)
    assert re.search(r"Hội nghị kết thúc vào \d\d giờ", text_of(page.text))


async def test_one_button_changes_one_units_attendance_and_only_once(authority, chair):
    await take(chair, {"attends/DD": "remote", "attends/EE": "absent"})
    assert "error" in await plan(authority.unit("BB"), {"step": "present EE"})
    assert "error" in await plan(chair, {"step": "present ZZ"})
    recorded = (await take(chair, {"step": "present EE"}))["attendance-recorded"]
    assert (recorded["present"], recorded["remote"]) == (["AA", "BB", "CC", "EE"], ["DD"])
    assert "vừa có thay đổi" in (await plan(chair, {"step": "present EE"}))["error"]


async def test_the_secretary_is_told_the_way_past_the_hand_of_a_remote_unit_that_left(chair):
    ballot = await open_first_vote(chair, {"attends/EE": "remote"})
    await take(chair, hands("CC"))
    await take(chair, {"step": "absent EE"})
    assert "ghi lại biểu quyết giơ tay và bỏ đơn vị này: Đơn vị EE" in await shown(chair)
    send(chair, b.HandsRecorded, ballot=ballot, voters=UNITS[:4], reason="Đơn vị đã về")
    with half_a_minute_later():
        assert [*await take(chair)] == ["roll-call-closed"]


async def test_a_late_arrival_with_a_relayed_opinion_is_asked_for_her_own_vote(authority, chair):
    late = authority.unit("EE")
    ballot = await open_first_vote(chair, {"attends/EE": "absent"})
    opinion = {"member": "EE", "document": "a" * 64, "marks": {"BB": "yes"}}
    send(chair, b.WrittenOpinionReceived, ballot=ballot, **opinion)
    await take(chair, {"step": "present EE"})
    await take(chair, hands("CC", UNITS[:4]))
    assert "Rút ý kiến bằng văn bản" in await shown(chair)
    assert "Tự ký biểu quyết" in await shown(late)
    assert "Ý kiến được ghi cho đơn vị mình" in await part(late, "own")


async def test_a_postponed_run_off_is_current_nowhere_and_its_nominees_are_named(authority, chair):
    phone = authority.unit("DD")
    await open_first_vote(chair)
    await take(chair, hands("BB", UNITS[:2]) | hands("CC", UNITS[2:4]) | {"abstains/EE": "yes"})
    with half_a_minute_later():
        await take(chair)
        assert "Bỏ phiếu kín điện tử" in await shown(chair)
        assert "Đơn vị CC còn chờ kết quả: Cờ" in await shown(chair, "bang-khen-bo")
        assert "Cờ" not in await part(phone, "next-step")
        assert "unit/CC" in await form(chair, "chair")
        await take(chair, item="chair")
        for reader in (chair, phone):
            assert "Cờ thi đua của Bộ (để sau)" in await part(reader, "programme")
        await take(chair, hands("CC"))
    with time_machine.travel((real_now() + timedelta(minutes=2)).timestamp()):
        await take(chair)
        assert "Cờ thi đua của Bộ: còn bỏ phiếu lại" in await part(phone, "so-far")
        assert "Bỏ phiếu kín điện tử" in await shown(chair)


async def test_a_unit_that_has_won_one_title_is_not_suggested_for_another(chair):
    await take(chair)
    await take(chair)
    assert "unit/BB" in await form(chair)
    await take(chair, {"unit/BB": "yes"}, "bang-khen-bo")
    assert "Đơn vị BB đã được chọn: Bằng khen" in await shown(chair)
    assert {"unit/BB", "unit/CC"} & (await form(chair)).keys() == {"unit/CC"}


async def test_only_an_attending_units_own_screen_keeps_its_key_unlocked(authority, chair):
    async def keeps_key(code, query=""):
        page = await chair.client.get(f"/ban-lam-viec/{code}/hoi-nghi/{CYCLE}{query}")
        return 'id="attending"' in page.raise_for_status().text

    await take(chair, {"attends/DD": "remote", "attends/EE": "absent"})
    assert await keeps_key("DD")
    assert not await keeps_key("DD", "?chieu=1")
    assert not await keeps_key("EE")
    assert not await keeps_key(authority.code)
    await take(chair, item="Closing")
    assert not await keeps_key("DD")
