"""The steps of the conference's screen: what one signature records, and what stops it."""

import pytest

from tests.portal.features.conference.hall import (
    UNITS,
    form,
    half_a_minute_later,
    hands,
    open_first_vote,
    part,
    plan,
    ranked_cluster,
    shown,
    signed_in,
    take,
)
from tests.portal.features.workspace.office import CYCLE, RANKED, THIS_YEAR, new_cluster, text_of
from tests.portal.support.open_desk import OpenDesk
from tests.support.clock import LAST_YEAR
from thidua.contracts import ballots as b
from thidua.deciding.judge_versions import NEWEST


@pytest.fixture
async def authority(tmp_path):
    return await ranked_cluster(tmp_path)


async def test_whoever_cannot_open_is_told_who_can_and_a_deputy_gives_a_reason(authority):
    assert "Đơn vị AA chưa có khóa ký: mời đơn vị này" in await shown(authority)
    member = authority.unit("CC")
    deputy = authority.unit("BB")
    assert "Đơn vị AA chủ trì và ký bước này. Cụm trưởng vắng thì Đơn vị BB" in await shown(member)
    assert "error" in await plan(member, await form(deputy))
    assert (await plan(deputy))["field"] == "chair_absent"
    number = {"chair_absent": "Đi vắng, gọi 0912345678"}
    assert (await plan(deputy, number))["field"] == "not-personal"
    assert "events" in await plan(deputy, number | {"not-personal": "yes"})

    events = await take(deputy, {"chair_absent": "Đi công tác", "attends/AA": "absent"})
    assert [*events] == ["conference-convened", "conference-opened", "attendance-recorded"]
    assert events["attendance-recorded"]["absent"] == ["AA"]
    assert "Đơn vị BB chủ trì" in await shown(member)


async def test_an_interrupted_step_continues_and_an_overtaken_form_signs_nothing(authority):
    chair = authority.unit("AA")
    opening = await form(chair)
    chair.send((await plan(chair))["events"][:2])
    assert "vừa có thay đổi" in (await plan(chair, opening))["error"]
    absent = dict.fromkeys(("attends/DD", "attends/EE"), "absent")
    assert [*await take(chair, absent)] == ["attendance-recorded"]
    assert "Chưa đủ số đơn vị" in await shown(chair)
    await take(chair, {"attends/DD": "present"})

    assert "Cụm chấm Thưởng Trừ Tổng 1 Đơn vị CC – 96,0 0,0 0,0 96,0" in await shown(chair)
    chair.send((await plan(chair))["events"][:1])
    assert [*await take(chair)] == ["ranking-approved"]
    nobody = {f"unit/{unit}": "" for unit in UNITS}
    assert (await plan(chair, nobody))["error"] == "Hãy chọn ít nhất một đơn vị."


async def test_hands_add_to_earlier_ones_and_a_remote_unit_signs_before_the_closing(authority):
    chair = authority.unit("AA")
    remote = authority.unit("EE")
    ballot = await open_first_vote(chair, {"attends/EE": "remote"})
    assert "ít nhất một đơn vị" in (await plan(chair))["error"]
    assert "Đơn vị AA" in (await plan(chair, hands("CC") | {"abstains/AA": "yes"}))["error"]
    await take(chair, hands("CC", UNITS[:3]))
    record = (await take(chair, hands("BB", ["EE"]) | {"abstains/DD": "yes"}))["hands-recorded"]
    assert record["voters"] == [*UNITS]
    assert record["yes"] == {"CC": ["AA", "BB", "CC"], "BB": ["EE"]}
    assert "Đang chờ: Đơn vị EE" in await shown(chair)
    assert "Tự ký biểu quyết" in await shown(remote)

    vote = {"ballot": ballot, "marks": {"CC": "yes"}}
    remote.send([{"type": b.VoteCast.TYPE, "subject": CYCLE, "data": vote}])
    assert "30 giây" in (await plan(chair))["error"]
    with half_a_minute_later():
        assert [*await take(chair)] == ["roll-call-closed"]
        [decided] = await chair.api("ballots")
        assert decided["votes"]["CC"] == 4


async def test_an_older_log_waits_for_the_timer_and_offers_the_new_rules(tmp_path):
    authority = await ranked_cluster(tmp_path, judge_version=6)
    chair = authority.unit("AA")
    await open_first_vote(chair)
    await take(chair, hands("CC"))
    text = await shown(chair)
    assert "Đang chờ: giờ đóng" in text
    assert "áp dụng quy tắc mới" in text


@pytest.mark.parametrize(("answer", "version"), [("ap-dung", NEWEST), ("giu-nguyen", 8)])
async def test_opening_the_next_year_asks_whether_to_activate_the_newest_rules(
    tmp_path, answer, version
):
    authority = await ranked_cluster(tmp_path, judge_version=8)
    await take(authority.unit("AA"))
    basis = {"basis": "Kế hoạch số 3/KH-UBND"}
    assert "Người kiểm tra sổ phải cập nhật" in await shown(authority)
    assert (await plan(authority, basis))["field"] == "phien-ban"
    assert "cycle-opened" in await take(authority, basis | {"phien-ban": answer})
    assert authority.desk.ledger.judge_version == version


async def test_a_postponed_pledge_is_signed_after_the_closing(authority):
    async def desk():
        return text_of(
            (await authority.client.get(f"/ban-lam-viec/{authority.code}?nam={LAST_YEAR}")).text
        )

    chair = authority.unit("AA")
    elected = authority.unit("CC")
    assert "để hội nghị ký giao ước" not in await desk()
    await take(chair)
    assert "để hội nghị ký giao ước" in await desk()
    assert "cần mở năm mới" in await shown(chair, "Pledge")
    assert "Năm trước: Quyết định số 12/QĐ-UBND" in await shown(authority)
    assert "error" in await plan(authority)
    basis = {"basis": "Kế hoạch số 3/KH-UBND"}
    assert await take(authority, basis) == {"cycle-opened": basis}
    assert "để hội nghị ký giao ước" not in await desk()
    assert "cần có Cụm trưởng trước" in await shown(chair, "Pledge")
    await take(chair, item="chair")
    await take(chair, hands("CC"))
    with half_a_minute_later():
        await take(chair)
        assert "trên máy của mình: Đơn vị CC" in await shown(chair, "Pledge")
        assert f"Giao ước năm {LAST_YEAR + 1}." in await shown(chair, "Closing")
        assert [*await take(chair, item="Closing")] == ["conference-closed"]

        assert await plan(elected, language="/en") == await plan(elected)
        events = await take(elected)
        assert [*events] == ["pledge-drafted", "pledge-signed"]
        assert events["pledge-drafted"]["theme"] == f"Giao ước thi đua năm {LAST_YEAR + 1}"
        assert len(events["pledge-drafted"]["targets"]) == 1
        assert [*await take(authority.unit("DD"))] == ["pledge-signed"]


async def test_the_hall_shows_the_pledge_that_is_signed_after_a_postponed_election(authority):
    chair = authority.unit("AA")
    member = authority.unit("DD")
    await take(chair)
    await take(authority, {"basis": "Kế hoạch số 3/KH-UBND"})
    await take(chair, item="chair")
    await take(chair, hands("CC"))
    with half_a_minute_later():
        await take(chair)
        await take(authority.unit("CC"))
        assert "đã ký giao ước" not in await part(member, "own")

        await take(member)

        assert f"Giao ước năm {LAST_YEAR + 1}" in await part(chair, "stage", "?chieu=1")
        assert f"Đơn vị mình đã ký giao ước năm {LAST_YEAR + 1}" in await part(member, "own")


async def test_a_review_that_needs_a_locked_cell_says_who_must_act_first(authority):
    chair = authority.unit("AA")
    await take(chair)
    await take(authority, {"basis": "Kế hoạch số 3/KH-UBND"})
    await take(chair, item="chair")
    await take(chair, hands("CC"))
    with half_a_minute_later():
        await take(chair)
        draft = {"quy-che/nhu-nam-truoc": "yes"}
        said = str(await authority.unit("CC").obstacles(draft, THIS_YEAR))
    assert "phải ghi trước. Chỉ cơ quan chủ trì sửa được" in said
    assert "Cần điền" not in said
    assert "Cần sửa" not in said


@pytest.fixture
async def members_only(tmp_path, monkeypatch):
    monkeypatch.setattr(OpenDesk, "members_only", True)
    authority = signed_in(new_cluster(tmp_path))
    await authority.sign(RANKED)
    return authority


async def test_the_qr_code_takes_a_signed_in_delegate_to_her_units_screen(members_only):
    path = f"/en/ban-lam-viec/hoi-nghi/{CYCLE}"
    response = await signed_in(members_only.unit("CC")).client.get(path)
    assert response.headers["location"] == f"/en/ban-lam-viec/CC/hoi-nghi/{CYCLE}"
    assert "Choose your unit" in (await members_only.client.get(path)).text


async def test_the_chair_is_told_that_an_approved_ranking_is_public(members_only):
    chair = signed_in(members_only.unit("AA"))
    assert "không cần đăng nhập" not in await shown(chair)
    await take(chair)
    assert "không cần đăng nhập" in await shown(chair)
