"""The conference's screen and the desks lead a secret ballot, on paper or with simulated devices."""

import json
from datetime import datetime, timedelta
from random import Random

import lxml.html
import pytest
import time_machine

from services.tools.demo.voters import SimulatedTrustees, Voters
from tests.portal.features.conference.hall import (
    UNITS,
    form,
    part,
    plan,
    ranked_cluster,
    shown,
    take,
)
from tests.portal.features.conference.phones import Phones
from tests.portal.features.workspace.office import CYCLE, text_of
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.support.clock import LAST_YEAR, real_now
from thidua.clock import LOCAL
from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts import units as u
from thidua.voting.election import read_election
from thidua.voting.tally import tally_in

pytestmark = pytest.mark.slow

ELECTRONIC = "chair&cach=dien-tu"
TWO_NOMINEES = {f"unit/{unit}": "" for unit in ("AA", "BB", "EE")}
UNITS_ONLY = {"keys": "units", "trustee/1": "AA", "trustee/2": "BB", "trustee/3": "CC"}


@pytest.fixture
def clock():
    with time_machine.travel(datetime(LAST_YEAR, 12, 5, 10, tzinfo=LOCAL).timestamp()) as traveller:
        yield traveller


@pytest.fixture
async def offices(tmp_path, monkeypatch, clock):
    monkeypatch.setattr(OpenDesk, "voting_page", "/")
    authority = await ranked_cluster(tmp_path)
    return {unit: authority.unit(unit) for unit in UNITS} | {AUTHORITY: authority}


async def in_session(offices, attendance=None):
    await take(offices["AA"], attendance)
    await take(offices["AA"])
    return offices["AA"]


def send(office, data):
    fields = data.model_dump(mode="json", exclude_none=True)
    office.send([{"type": data.TYPE, "subject": CYCLE, "data": fields}])


async def duties(office):
    """Return an office's duties, after checking that its desk and its screen lead to the same pages."""
    found = []
    for path in ("", f"/hoi-nghi/{CYCLE}"):
        response = await office.client.get(f"/ban-lam-viec/{office.code}{path}")
        tasks = lxml.html.fromstring(response.text).find_class("secret-task")
        found.append({task.get("data-duty"): task.find("a").get("href") for task in tasks})
    assert found[0] == found[1]
    return [*found[0]]


async def mark(chair, change):
    answer = await plan(chair, {"step": change})
    chair.send(answer["events"])


async def counting_record(office, ballot):
    return text_of((await office.client.get(f"/nam/{CYCLE}/bo-phieu/{ballot}/bien-ban")).text)


class Devices:
    def __init__(self, offices, drafted):
        self.offices = offices
        draft = s.ElectionDrafted.model_validate_json(json.dumps(drafted))
        self.name = draft.ballot
        self.trustees = SimulatedTrustees(draft, Random(1).randrange)
        self.voters = Voters(draft.ballot, draft.uuid, Random(2).randrange)

    def as_trustee(self, data):
        send(self.offices[self.trustees.trustee_source_uri(data.owner).rpartition("/")[2]], data)

    async def state(self):
        return await self.offices["AA"].api(f"ballots/{self.name}/election")

    async def make_key(self):
        for data in self.trustees.key_generation_events():
            self.as_trustee(data)
        self.election = read_election((await self.state())["election"])

    def confirm(self):
        election = self.election
        for seat in self.trustees.seats:
            self.as_trustee(
                self.trustees.prove_test_decryption(
                    self.name, election.uuid, election.fingerprint, seat.owner
                )
            )

    def register(self, *units):
        for unit in units:
            send(self.offices[unit], self.voters.register(unit))

    def vote(self, *units):
        for unit in units:
            send(self.offices[unit], self.voters.vote(unit, self.election, [(0, 1, 0)]))

    async def decrypt(self, *owners):
        state = await self.state()
        tally = tally_in(state["tally"], state["counted"])
        for owner in owners:
            self.as_trustee(self.trustees.decrypt(self.name, self.election, tally, owner))


async def drafted(offices, changes=None):
    events = await take(offices["AA"], TWO_NOMINEES | (changes or {}), ELECTRONIC)
    return Devices(offices, events["election-drafted"])


async def test_the_shared_stage_tells_a_phone_of_every_change_in_a_secret_ballot(offices):
    chair = await in_session(offices)
    phones = Phones(chair.desk, chair.client, CYCLE, ["CC", "EE"])
    devices = await drafted(offices)
    await phones.check()
    await devices.make_key()
    await phones.check()
    devices.confirm()
    for unit in UNITS:
        await phones.check()
        devices.register(unit)
    await take(chair)
    for unit in ("AA", "CC", "CC", "BB", "DD", "EE"):
        await phones.check()
        devices.vote(unit)
    await phones.check()
    assert phones.spared > 5


async def test_each_stage_is_a_task_of_those_whom_it_awaits(offices, clock):
    chair = await in_session(offices)
    authority = offices[AUTHORITY]
    late = offices["EE"]
    devices = await drafted(offices)
    assert await duties(authority) == ["keys"]
    assert await duties(late) == []
    await devices.make_key()
    assert await duties(offices["BB"]) == ["confirming", "registering"]
    english = await late.client.get("/en/ban-lam-viec/EE")
    assert "phieu=phieu-1&amp;don-vi=EE&amp;lang=en" in english.text
    devices.confirm()
    assert "Ký và mở hòm" not in await shown(chair)
    devices.register(*UNITS[:4])
    assert "chưa đăng ký: EE" in await part(chair, "secret", "?chieu=1")
    assert "không gia hạn được" in await shown(chair)
    assert "không đóng sớm" in await shown(chair)
    assert (await form(chair))["minutes"] == "10"
    assert "Đơn vị EE chưa đăng ký" in (await plan(chair))["error"]
    await take(chair, {"unregistered/EE": "yes"})

    assert await duties(late) == []
    assert "vì chưa đăng ký trước khi mở hòm" in await part(late, "secret-tasks")
    devices.vote("AA", "BB", "CC")
    assert await duties(offices["DD"]) == ["voting"]
    assert "Đang chờ bỏ phiếu: DD . Thời gian còn lại" in await part(chair, "secret")
    devices.vote("DD")
    clock.shift(timedelta(minutes=11))
    # Any event makes the judge close an expired ballot.
    await mark(chair, "remote EE")
    assert await duties(authority) == ["decrypting"]
    await devices.decrypt(1, 3)
    assert await duties(authority) == []
    assert "Cần thêm 1 phần khóa trong số các phần của CC, DD." in await part(chair, "secret")
    await devices.decrypt(4)
    assert "không được bỏ phiếu: Đơn vị EE." in await counting_record(chair, "phieu-1")
    assert "không góp khóa: Đơn vị DD;" in await shown(chair, "deputy&cach=dien-tu")

    for path in ("bo-phieu/phieu-1/bien-ban", "van-ban/bien-ban-hoi-nghi/hoi-nghi-1"):
        paper = await chair.client.get(f"/nam/{CYCLE}/{path}", follow_redirects=True)
        assert "Số phiếu phát ra: 4 (" in text_of(paper.text)
    page = text_of((await chair.client.get(f"/nam/{CYCLE}/bo-phieu/phieu-1")).text)
    assert "Phát ra 4" in page
    assert "ý kiến" not in page

    later = await take(chair, item="deputy&cach=dien-tu")
    assert later["election-drafted"]["keys_of"] == "phieu-1"
    await take(chair, item="Closing")
    send(chair, b.MinutesIssued(conference="hoi-nghi-1", document="a" * 64))
    assert await duties(chair) == ["unused"]
    await take(chair, item="deputy&cach=huy-phieu-2")
    assert await duties(offices["BB"]) == []
    clock.shift(timedelta(days=31))
    assert await duties(offices["BB"]) == ["destroying"]
    devices.as_trustee(s.KeyShareDestroyed(ballot="phieu-2", owner=3, statement="Đã xóa phần khóa"))
    assert await duties(offices["BB"]) == []


async def test_only_a_units_trustee_is_reminded_to_register(offices):
    await in_session(offices)
    await drafted(offices)
    for code, is_voter in (("BB", True), (AUTHORITY, False)):
        seat = await offices[code].client.get(f"/ban-lam-viec/{code}/giu-khoa/{CYCLE}/phieu-1")
        assert ("chưa phải là đăng ký bỏ phiếu" in seat.text) == is_voter


async def test_a_key_is_offered_again_only_while_its_trustees_are_present_and_it_has_not_failed(
    offices,
):
    chair = await in_session(offices, {"attends/BB": "absent"})
    assert "BB" not in (await form(chair, ELECTRONIC)).values()
    refused = await plan(chair, UNITS_ONLY, ELECTRONIC)
    assert "nhiều nhất một đơn vị" in refused["error"]
    devices = await drafted(offices, UNITS_ONLY)
    assert "2 trong 3 phần khóa của AA, BB, CC." in await part(chair, "secret")
    await devices.make_key()
    assert "Dùng lại khóa" not in await shown(chair, "deputy&cach=dien-tu")
    await mark(chair, "present BB")
    assert "Dùng lại khóa" in await shown(chair, "deputy&cach=dien-tu")

    assert [*await take(chair, item="chair&cach=huy-phieu-1")] == ["ballot-voided"]
    again = (await take(chair, item="chair&cach=huy-phieu-1"))["election-drafted"]
    assert again["nominees"] == ["CC", "DD"]
    assert not again.get("keys_of")


async def test_a_ballot_outside_a_conference_is_opened_on_the_same_screen(offices):
    chair = offices["AA"]
    holders = tuple(s.Holder(source=f"/units/{unit}", office="khoa") for unit in UNITS[:3])
    draft = s.ElectionDrafted(
        ballot="phieu-1",
        about="chair",
        for_year=LAST_YEAR + 1,
        nominees=("CC", "DD"),
        uuid="1" * 14,
        form="list",
        trustees=(s.TrusteeGroup(threshold=2, holders=holders),),
        min_ballots=3,
        decrypt_hours=48,
        complaint_days=30,
    )
    send(chair, draft)
    devices = Devices(offices, draft.model_dump(mode="json"))
    await devices.make_key()
    devices.confirm()
    devices.register(*UNITS[:4])
    desk = lxml.html.fromstring((await chair.client.get("/ban-lam-viec/AA")).text)
    [path] = desk.xpath("//a[contains(@href, 'ballot-opened')][contains(., 'phiếu kín')]/@href")
    assert 'name="unregistered/EE"' in (await chair.client.get(path, follow_redirects=True)).text
    confirmed = {"unregistered/EE": "yes"}
    assert (await plan(chair, confirmed | {"closes": "mai"}))["field"] == "closes"
    opened = (await take(chair, confirmed))["ballot-opened"]
    assert datetime.fromisoformat(opened["closes"]) > real_now() + timedelta(hours=23)
    assert await duties(offices["DD"]) == ["voting"]
    assert "Đã bỏ phiếu 0/4" in await part(chair, "stage")


async def test_paper_slips_reach_the_counting_record_through_a_run_off(offices):
    chair = await in_session(offices)
    count = {"yes/CC": "2", "yes/DD": "2", "yes/EE": "1", "record": "Số 3/BB-KP"}
    for wrong, field in (
        ({"yes/DD": "6"}, "yes/DD"),
        ({"record": ""}, "record"),
        ({"returned": "x"}, "returned"),
    ):
        assert (await plan(chair, count | wrong, "chair&cach=giay"))["field"] == field
    excess = await plan(chair, count | {"yes/EE": "2"}, "chair&cach=giay")
    assert "là 6, nhưng 5 phiếu hợp lệ chỉ cho tối đa 5." in excess["error"]
    await take(chair, count, "chair&cach=giay")
    assert "vòng 2" in await shown(chair)
    await take(chair, {"yes/CC": "4", "yes/DD": "1", "record": "Số 4/BB-KP"})
    stage = await part(chair, "stage")
    assert "✓ CC 4" in stage
    assert "Biên bản kiểm phiếu" in stage
    record = await counting_record(chair, "phieu-2")
    assert "Thời gian: trong hội nghị khai mạc lúc" in record
    assert "đã tham gia: 5 (tính theo số phiếu phát ra)" in record


async def test_a_paper_count_assumes_no_votes_against_and_explains_its_places(offices):
    chair = await in_session(offices)
    item = "co-bo&cach=giay"
    count = {"yes/CC": "4", "record": "Số 3/BB-KP"}
    assert "còn lại được ghi vào biên bản là “không có ý kiến”" in await shown(chair, item)
    assert (await plan(chair, count, item))["field"] == "no/CC"
    events = await take(chair, count | {"no/CC": "0"}, item)
    assert events["vote-recorded"]["marks"] == {"CC": {"yes": 4, "no": 0, "none": 1}}
    record = await counting_record(chair, "phieu-1")
    assert "số lượng đề nghị: 1 (bằng số đơn vị trong danh sách)." in record


async def test_a_result_is_the_headline_only_until_the_next_item_begins(offices, clock):
    chair = await in_session(offices)

    async def projected():
        return await part(chair, "stage", "?chieu=1")

    assert "Cờ thi đua của Bộ Đang chờ: AA" in await projected()
    await take(chair, {"yes/CC": "5", "no/CC": "0", "record": "Số 3/BB-KP"}, "co-bo&cach=giay")
    assert "Bầu Cụm trưởng" in await part(chair, "stage", "?muc=chair")
    assert "Cờ thi đua của Bộ ✓ CC" in await projected()
    await take(chair, {"unit/BB": "yes"}, "bang-khen-bo")
    assert "Bằng khen của Bộ trưởng ✓ BB" in await projected()
    assert "Cờ thi đua của Bộ: ✓ CC" in await part(chair, "so-far")
    devices = await drafted(offices)
    assert "Tạo khóa Bầu Cụm trưởng" in await projected()
    await devices.make_key()
    devices.confirm()
    devices.register(*UNITS[:4])
    assert "Đang chờ: EE" in await projected()
    await take(chair, {"unregistered/EE": "yes"})
    devices.vote(*UNITS[:4])
    assert "Đang chờ: giờ đóng" in await projected()
    clock.shift(timedelta(minutes=11))
    await mark(chair, "remote EE")
    await devices.decrypt(1, 3)
    assert "Đang chờ người giữ khóa của: CC, DD" in await projected()


async def test_the_record_keeper_that_took_the_authoritys_shares_is_named(offices):
    chair = await in_session(offices)
    assert "cơ quan giữ sổ" not in await shown(chair, ELECTRONIC)
    chair.desk.publish_event(u.RecordingOfficeNamed(name_vi="Đơn vị AA"))
    remark = "do Đơn vị AA giữ"
    assert remark in await shown(chair, ELECTRONIC)
    devices = await drafted(offices)
    assert remark in await part(chair, "stage", "?chieu=1")
    assert "Trang giữ khóa của" in await part(chair, "secret")
    await devices.make_key()
    chair.desk.publish_event(u.RecordingOfficeNamed(name_vi="Đơn vị BB"))
    assert remark in await part(chair, "secret")
    devices.confirm()
    devices.register(*UNITS)
    await take(chair)
    await take(chair, item="chair&cach=huy-phieu-1")
    assert (await counting_record(chair, "phieu-1")).count(remark) == 2


async def test_the_suggested_trustees_give_the_record_keeper_no_majority_of_the_shares(offices):
    chair = await in_session(offices)
    keeper = (await form(chair, ELECTRONIC))["trustee/1"]
    chair.desk.publish_event(u.RecordingOfficeNamed(name_vi=f"Đơn vị {keeper}"))

    suggested = await form(chair, ELECTRONIC)
    assert keeper not in [suggested[f"trustee/{number}"] for number in (1, 2, 3)]
    assert suggested["keys"] == "both"
