"""What the desks, pages and papers say after the authority has ended a term. AA is chair, and BB its deputy."""

from datetime import date

import pytest

from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.authority_work import count_pending_authority_tasks
from services.reporting.read_models.year.cycles import all_cycles
from tests.portal.features.hand_over.elected import after_conference
from tests.portal.features.workspace.office import CYCLE, SET_UP, new_cluster, text_of
from tests.support.clock import LAST_YEAR
from thidua.contracts import ballots as b

RECOGNITION = f"/nam/{CYCLE}/van-ban/cong-nhan/ca-nam"


def send(authority, data, **attributes):
    fields = data.model_dump(mode="json")
    authority.send([{"type": data.TYPE, "subject": CYCLE, "data": fields, **attributes}])


def ended(office, unit, day=10):
    on = date(LAST_YEAR, 6, day)
    return b.OfficerTermEnded(
        office=office, unit=unit, ended_on=on, decision="70/QĐ-B", reason="Xin thôi"
    )


async def read(office, path):
    response = await office.client.get(path)
    assert response.status_code == 200, path
    return text_of(response.text).replace(" ,", ",").replace(" .", ".")


def pending_work(authority):
    with read_snapshot(authority.desk.engine) as read:
        return count_pending_authority_tasks(read, all_cycles(read)).get(CYCLE, {})


@pytest.fixture
async def authority(tmp_path):
    authority = new_cluster(tmp_path)
    await authority.sign(SET_UP)
    decision = {"decision": "9/QĐ-B", "decided_on": date(LAST_YEAR, 1, 20)}
    send(authority, b.OfficerRecognised(office="chair", unit="AA", **decision))
    send(authority, b.OfficerRecognised(office="deputy", unit="BB", **decision))
    return authority


async def test_the_deputy_leads_and_the_recognition_stays_visible(authority):
    decision = await read(authority, RECOGNITION)

    send(authority, ended("chair", "AA"))

    board = await read(authority, f"/nam/{CYCLE}")
    assert f"Đơn vị AA thôi làm Cụm trưởng từ ngày 10/06/{LAST_YEAR}." in board
    assert "Hiện điều hành cụm: Đơn vị BB, thay Đơn vị AA." in board
    assert "không được công nhận" not in board
    assert "không có Cụm phó" not in board
    officers = await authority.api("officers")
    assert officers["chair"] is None
    history = [step["status"] for step in officers["history"] if step["unit"] == "AA"]
    assert history == ["carried-over", "recognised", "ended"]
    for paper in (decision, await read(authority, RECOGNITION)):
        assert "Cụm trưởng: Đơn vị AA" in paper


async def test_a_correction_moves_the_day_and_a_withdrawal_restores_the_chair(authority):
    send(authority, ended("chair", "AA"))

    send(authority, ended("chair", "AA", day=12), correction="Sai ngày")
    assert f"từ ngày 12/06/{LAST_YEAR}." in await read(authority, f"/nam/{CYCLE}")

    item = {"office": "chair", "unit": "AA"}
    send(
        authority, b.BallotEventWithdrawn(event="officer-term-ended", item=item, reason="Nhập nhầm")
    )
    assert "Hiện điều hành cụm" not in await read(authority, f"/nam/{CYCLE}")
    assert (await authority.api("officers"))["chair"]["status"] == "recognised"


async def test_the_rules_tab_fills_the_seat_without_withdrawing_the_former_chair(authority):
    send(authority, ended("chair", "AA"))

    assert await authority.sign({"lanh-dao/0": "CC"}) == ["officer-carried-over"]

    officers = await authority.api("officers")
    assert (officers["chair"]["unit"], officers["deputy"]["unit"]) == ("CC", "BB")
    named = (officers["chair"]["on"], officers["chair"]["basis"])
    assert named == (f"{LAST_YEAR}-06-10", "70/QĐ-B")


async def test_the_authority_is_asked_for_a_chair_only_when_nobody_acts(authority):
    send(authority, ended("chair", "AA"))
    assert "appoint" not in pending_work(authority)

    send(authority, ended("deputy", "BB"))

    assert "appoint" in pending_work(authority)
    assert "Hiện không có đơn vị điều hành cụm" in await read(authority, f"/nam/{CYCLE}")


@pytest.mark.parametrize("ended_on", [date(LAST_YEAR, 12, 10), date(LAST_YEAR, 11, 25)])
async def test_a_new_chair_does_not_change_who_presided_on_1_december(tmp_path, ended_on):
    authority = await after_conference(tmp_path)
    send(authority, ended("chair", "AA").model_copy(update={"ended_on": ended_on}))

    assert await authority.sign({"lanh-dao/0": "DD"}) == ["officer-carried-over"]


async def test_the_authority_still_corrects_a_conference_of_the_former_chair(tmp_path):
    authority = await after_conference(tmp_path, chair=None)
    send(authority, ended("chair", "AA").model_copy(update={"ended_on": date(LAST_YEAR, 12, 10)}))

    [event], _ = await authority.plan({"du-hop/DD": "remote"})

    assert (event["type"], event["onbehalfof"]) == (b.AttendanceRecorded.TYPE, "AA")


async def test_the_conference_screen_sends_the_deputy_to_take_over(tmp_path):
    authority = await after_conference(tmp_path, chair=None, more={"hoi-nghi/be-mac": ""})
    send(authority, ended("chair", "AA").model_copy(update={"ended_on": date(LAST_YEAR, 12, 10)}))

    for code in ("AA", "BB"):
        screen = await authority.client.get(f"/ban-lam-viec/{code}/hoi-nghi/{CYCLE}")
        assert "Đơn vị BB chủ trì và ký bước này" in text_of(screen.text)
        assert ("conference-taken-over" in screen.text) == (code == "BB")


async def test_a_backdated_end_invents_no_reason_for_the_chairs_absence(tmp_path):
    authority = await after_conference(tmp_path, chair=None)
    send(authority, ended("chair", "AA").model_copy(update={"ended_on": date(LAST_YEAR, 11, 25)}))

    assert "Lý do Cụm trưởng không chủ trì" not in await read(authority, f"/nam/{CYCLE}/hoi-nghi")


async def test_a_former_chair_owes_no_step_of_the_conference_that_it_opened(tmp_path):
    authority = await after_conference(tmp_path, chair=None, more={"hoi-nghi/be-mac": ""})
    assert "Điều hành hội nghị" in await read(authority, "/ban-lam-viec/AA")

    send(authority, ended("chair", "AA").model_copy(update={"ended_on": date(LAST_YEAR, 12, 10)}))

    assert "Điều hành hội nghị" not in await read(authority, "/ban-lam-viec/AA")
