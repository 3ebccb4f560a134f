"""Meetings, mail, papers and the Rules tab while a seat changes hands. AA is chair, and BB its deputy."""

import re
from datetime import date, datetime, timedelta

import pytest
import time_machine

from services.tools.demo.sandbox import JUDGES
from tests.portal.features.conference import hall
from tests.portal.features.officers.vacancies import NAMED_ON, UNITS, Year, morning
from tests.portal.features.workspace.office import CYCLE, day, scores
from tests.portal.support.open_desk import AUTHORITY
from tests.support.clock import LAST_YEAR, real_now
from thidua.audit.rejudging import Rejudging
from thidua.clock import LOCAL
from thidua.contracts import SERVICES
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.pledges import PledgeSigned
from thidua.contracts.recording import RecordingGranted
from thidua.log.entry import read_entry

JUNE = date(LAST_YEAR, 6, 10)
CHANGE = {
    "lanh-dao/0": "CC",
    "lanh-dao/0/vi-sao": "thay-doi",
    "lanh-dao/0/tu-ngay": day("10/6"),
    "lanh-dao/0/quyet-dinh": "70/QĐ",
    "lanh-dao/0/ly-do": "Đơn vị xin thôi",
}


@pytest.fixture
async def year(tmp_path, request):
    with time_machine.travel(morning(NAMED_ON)) as clock:
        year = await Year(tmp_path, clock, **getattr(request, "param", {})).set_up()
        year.wait((JUNE - year.today).days)
        yield year
        year.mail.close()


def at_eight(day):
    return datetime(day.year, day.month, day.day, 8, tzinfo=LOCAL)


def meet(year, name="hop", by="BB", present=UNITS):
    year.send(
        b.ConferenceConvened(conference=name, starts=at_eight(year.today), place="Trụ sở"), by
    )
    sit(year, name, by, present)


def sit(year, name="hop", by="BB", present=UNITS):
    absent = tuple(unit for unit in UNITS if unit not in present)
    year.send(b.ConferenceOpened(conference=name), by)
    year.send(b.AttendanceRecorded(conference=name, present=present, absent=absent), by)


def vote(year, winner, for_year=LAST_YEAR, conference="hop", voters=UNITS, office="chair", by="BB"):
    opened = b.BallotOpened(
        ballot=f"bau-{office}",
        conference=conference,
        about=office,
        mode="roll-call",
        nominees=(winner,),
        for_year=for_year,
        closes=real_now().replace(microsecond=0) + timedelta(hours=1),
    )
    year.send(opened, by)
    mails = year.mails()
    for unit in voters:
        year.send(b.VoteCast(ballot=opened.ballot, marks={winner: "yes"}), unit)
    year.wait(1)
    return mails


async def rank(year):
    year.wait((date(LAST_YEAR, 11, 25) - year.today).days)
    points = scores(**{unit: (50 + place, 30) for place, unit in enumerate(UNITS)})
    await year.authority.sign(points | {"diem/ngay-chot": day("20/11")})


async def milestones(year):
    return {one["milestone"] for one in await year.authority.api("milestones")}


async def test_the_minutes_do_not_call_the_deputy_chair_at_the_meeting_that_elects_it(year):
    year.end_term("chair", "AA")
    year.wait(7)
    meet(year)
    vote(year, "BB")
    year.send(b.ConferenceClosed(conference="hop"), "BB")

    minutes = await year.text(f"/nam/{CYCLE}/van-ban/bien-ban-hoi-nghi/hop")
    presiding = minutes.partition("4. Chủ trì:")[2].partition("5. Thư ký")[0]
    assert presiding.strip().endswith("Cụm phó.")


async def test_the_minutes_name_a_by_election_and_give_each_sitting_its_own_attendance(year):
    year.end_term("chair", "AA")
    meet(year, present=UNITS[:3])
    for present in (UNITS[1:3], UNITS[1:]):
        year.send(b.ConferenceAdjourned(conference="hop", reason="Thiếu đơn vị"), "BB")
        year.wait(7)
        sit(year, present=present)

    minutes = await year.text(f"/nam/{CYCLE}/van-ban/bien-ban-hoi-nghi/hop")

    assert f"ngày 24 tháng 6 năm {LAST_YEAR} BIÊN BẢN Hội nghị bầu bổ sung lãnh đạo Cụm" in minutes
    assert re.findall(
        r"(Trước khi tạm hoãn|ngày \d+ tháng 6)[ \w]*: - Đại diện (\d)/7", minutes
    ) == [
        ("Trước khi tạm hoãn", "3"),
        ("ngày 17 tháng 6", "2"),
        ("ngày 24 tháng 6", "6"),
    ]


@pytest.mark.parametrize("days", [0, 5])
async def test_the_chairs_recognition_ends_its_deputyship_and_outlasts_the_next_decision(
    year, days
):
    papers = f"/nam/{CYCLE}/van-ban"
    year.end_term("chair", "AA")
    vote(year, "BB", conference=None)
    draft = await year.text(f"{papers}/cong-nhan/ca-nam")
    year.send(
        b.OfficerRecognised(office="chair", unit="BB", decision="72/QĐ", decided_on=year.today)
    )
    earlier = f"{papers}/cong-nhan/ngay-{year.today}"
    if days:
        year.wait(days)
    await year.authority.sign({"lanh-dao/1": "CC", "lanh-dao/1/quyet-dinh": "73/QĐ"})

    assert (await year.page(papers)).xpath(f"//a[@href='{earlier}']")
    for paper in (draft, await year.text(earlier)):
        assert "Cụm trưởng: Đơn vị BB" in paper
        assert "Đơn vị BB thôi làm Cụm phó" in paper
        assert "Cụm phó: " not in paper
    latest = await year.text(f"{papers}/cong-nhan/ca-nam")
    assert "Cụm phó: Đơn vị CC" in latest
    assert "thôi làm" not in latest


async def test_officers_of_one_election_who_are_recognised_separately_have_a_paper_each(year):
    papers = f"/nam/{CYCLE}/van-ban"
    year.end_term("chair", "AA")
    vote(year, "CC", conference=None)
    year.end_term("deputy", "BB")
    vote(year, "DD", conference=None, office="deputy", by="CC")
    assert "(được bầu)" in await year.text(f"/cum/{CYCLE.rpartition('/')[0]}")
    for office, unit, number in (("chair", "CC", "72/QĐ"), ("deputy", "DD", "73/QĐ")):
        year.send(
            b.OfficerRecognised(office=office, unit=unit, decision=number, decided_on=year.today)
        )

    links = (await year.page(papers)).xpath("//a/@href")
    first = f"{papers}/cong-nhan/ngay-{year.today}"
    assert {first, f"{first}-2"} <= set(links)
    chair, deputy = await year.text(first), await year.text(f"{first}-2")
    assert re.findall(r"7\d/QĐ|Cụm \w+: Đơn vị \w+", chair.partition("Số:")[2]) == [
        "72/QĐ",
        "Cụm trưởng: Đơn vị CC",
    ]
    assert "Cụm phó: Đơn vị DD" in deputy


async def test_a_by_elections_minutes_tell_only_of_a_pledge_that_was_signed_at_the_meeting(year):
    minutes = f"/nam/{CYCLE}/van-ban/bien-ban-hoi-nghi/hop"
    await year.authority.sign({"giao-uoc/noi-dung": "Cùng thi đua.", "giao-uoc/chu-de": "Đoàn kết"})
    year.send(PledgeSigned(unit="DD", version=1, signer_role="Giám đốc"), "DD")
    year.end_term("chair", "AA")
    meet(year)
    assert "giao ước" not in (await year.text(minutes)).partition("II. Nội dung")[2]

    year.send(PledgeSigned(unit="EE", version=1, signer_role="Giám đốc"), "EE")

    assert "Đại diện 1/7 đơn vị" in await year.text(minutes)


async def test_a_closed_by_election_is_corrected_by_its_forms_and_not_in_the_year_end_cells(year):
    year.end_term("chair", "AA")
    year.wait(5)
    draft = {"hoi-nghi/ngay": day("12/6"), "hoi-nghi/dia-diem": "Trụ sở"}
    await year.authority.sign(draft | {"phieu/chair/0/co/CC": "7"})

    tab = await year.page(f"/ban-lam-viec/{AUTHORITY}/nam/{CYCLE}/hoi-nghi")
    [section] = tab.xpath(f"//section[.//h2='Hội nghị bầu bổ sung ngày {day('12/06')}']")
    minutes, corrections = section.xpath(".//a/@href")

    assert "bầu bổ sung" in await year.text(minutes)
    links = (await year.page(corrections)).xpath("//li[contains(., 'triệu tập')]//a/@href")
    assert any("dinh-chinh" in link for link in links)
    assert not any("#hoi-nghi/ngay" in link for link in links)


async def test_nobody_is_asked_to_hold_a_by_election_that_is_under_way(year):
    year.end_term("chair", "AA")
    meet(year)
    assert "cần tổ chức bầu bổ sung" in await year.text("/ban-lam-viec/BB")
    opened = b.BallotOpened(
        ballot="bau",
        conference="hop",
        about="chair",
        mode="roll-call",
        nominees=("CC",),
        for_year=LAST_YEAR,
        closes=real_now().replace(microsecond=0) + timedelta(hours=1),
    )
    year.send(opened, "BB")

    for path in ("/ban-lam-viec/BB", f"/nam/{CYCLE}"):
        assert "đang tổ chức bầu bổ sung" in await year.text(path)


async def test_a_ballots_form_offers_only_the_modes_that_can_be_opened(year):
    async def modes():
        form = await year.page(address)
        return form.xpath("//*[@name='mode']/@value | //select[@name='mode']/option/@value")

    year.end_term("chair", "AA")
    address = await year.task("BB", "ballot-opened")
    assert await modes() == ["roll-call"]
    meet(year)
    links = (await year.page("/ban-lam-viec/BB")).xpath("//a/@href")
    address = next(link for link in links if "ballot-opened" in link)
    assert await modes() == ["paper", "roll-call"]


async def test_a_vote_on_the_deputy_does_not_offer_the_chair(year):
    year.end_term("deputy", "BB")

    form = await year.page(await year.task("AA", "ballot-opened"))

    assert set(form.xpath("//input[@name='nominees']/@value")) == set(UNITS) - {"AA"}


async def test_a_by_elections_winner_neither_invited_to_it_nor_presides_by_finishing_its_minutes(
    year,
):
    year.end_term("chair", "AA")
    year.wait(7)
    meet(year)
    vote(year, "CC")
    year.send(b.ConferenceClosed(conference="hop"), "BB")
    year.wait(7)
    year.end_term("deputy", "BB")
    assert "chủ trì hội nghị: bầu bổ sung ngày" in await year.text("/ban-lam-viec/CC")
    year.send(b.ConferenceTakenOver(conference="hop"), "CC")

    invitation = await year.text(f"/nam/{CYCLE}/van-ban/giay-moi/hop")
    minutes = await year.text(f"/nam/{CYCLE}/van-ban/bien-ban-hoi-nghi/hop")

    assert "Chủ trì: Đơn vị BB" in invitation
    assert "Đơn vị BB" in minutes.partition("4. Chủ trì:")[2].partition("5. Thư ký")[0]


async def test_the_year_end_cells_say_that_they_do_not_fill_this_years_seat(year):
    await rank(year)
    note = "Các bảng bầu ở thẻ này là cho năm sau"
    assert note not in await year.authority.tab("hoi-nghi", {"hoi-nghi/ngay": day("10/6")})

    year.end_term("deputy", "BB")

    assert note in await year.authority.tab("hoi-nghi", {"hoi-nghi/ngay": day("10/6")})


async def test_the_task_for_a_by_elections_minutes_names_its_meeting(year):
    year.end_term("chair", "AA")
    meet(year)
    vote(year, "CC")

    assert f"biên bản: bầu bổ sung ngày {day('10/06')}" in await year.text("/ban-lam-viec/BB")


async def test_a_by_election_neither_ends_nor_replaces_the_year_end_conference(year):
    year.end_term("chair", "AA")
    meet(year)
    assert f"Bầu Cụm trưởng {LAST_YEAR} Bế mạc" in await hall.part(year.offices["BB"], "programme")
    assert "Mở năm sau" not in await year.text(f"/ban-lam-viec/{AUTHORITY}")
    vote(year, "CC")
    year.send(b.ConferenceClosed(conference="hop"), "BB")
    await rank(year)

    assert not {"conference-opened", "conference-closed"} & await milestones(year)
    assert await year.task("CC", "hoi-nghi/ngay")
    assert await year.task("CC", "ranking-approved") is None
    assert "hoi-nghi/ngay" not in await year.offices["CC"].values("hoi-nghi")
    meet(year, "tong-ket", "CC")
    assert "conference-opened" in await milestones(year)
    assert "Tán thành" not in await hall.part(year.offices["DD"], "live")


@pytest.mark.parametrize("act", ["accepts scores", "elects for next year"])
async def test_a_meeting_that_was_convened_for_a_vacancy_can_become_the_year_end_conference(
    year, act
):
    year.end_term("chair", "AA")
    meet(year)
    assert "conference-opened" not in await milestones(year)

    if act == "accepts scores":
        await rank(year)
        assert "Thông qua xếp hạng" in await hall.part(year.offices["BB"], "programme")
        year.send(b.ScoresAccepted(conference="hop", ranking=1), "BB")
    else:
        vote(year, "CC", LAST_YEAR + 1)

    assert "conference-opened" in await milestones(year)


async def test_after_the_year_end_conference_a_seat_must_be_filled_only_if_nobody_acts(year):
    await rank(year)
    meet(year, by="AA")
    year.send(b.ScoresAccepted(conference="hop", ranking=1), "AA")
    year.send(b.ConferenceClosed(conference="hop"), "AA")

    year.end_term("chair", "AA")
    assert await year.task("BB", "ballot-opened") is None
    assert "Đang khuyết" not in year.mails()["BB"]

    year.end_term("deputy", "BB")
    assert await year.task(AUTHORITY, "#lanh-dao/0")
    assert "Đang khuyết Cụm trưởng" in year.mails()[AUTHORITY]


async def test_the_conference_tab_records_a_by_election_for_this_year(year):
    year.end_term("chair", "AA")
    year.wait(5)
    draft = {"hoi-nghi/ngay": day("12/6"), "hoi-nghi/dia-diem": "Trụ sở"}
    assert f"Bầu Cụm trưởng {LAST_YEAR}" in await year.offices["BB"].tab("hoi-nghi", draft)

    await year.offices["BB"].sign(draft | {"phieu/chair/0/co/CC": "7"})

    assert (await year.authority.api("officers"))["chair"]["unit"] == "CC"
    assert "conference-closed" not in await milestones(year)


async def test_an_adjourned_meeting_is_due_and_announced_on_its_new_date(year):
    year.end_term("chair", "AA")
    meet(year)
    resumes = at_eight(date(LAST_YEAR, 6, 17))
    year.send(b.ConferenceAdjourned(conference="hop", reason="Thiếu đơn vị", resumes=resumes), "BB")
    year.wait(2)

    assert day("17/06") in year.mails()["DD"]
    for path in ("/ban-lam-viec/DD", f"/nam/{CYCLE}/hoi-nghi"):
        assert day("17/06") in await year.text(path)
    assert "ngày 17 tháng 6" in await year.text(f"/nam/{CYCLE}/van-ban/giay-moi/hop")
    tasks = (await year.authority.client.get("/v1/units/BB/tasks")).json()["data"]
    assert [one["overdue"] for one in tasks if one["event"] == "conference-opened"] == [False]


async def test_an_invitation_keeps_the_signer_of_the_day_of_its_convening(year):
    starts = at_eight(date(LAST_YEAR, 6, 30))
    year.send(b.ConferenceConvened(conference="hop", starts=starts, place="Trụ sở"), "AA")
    year.wait(5)
    await year.authority.sign(CHANGE | {"lanh-dao/0/tu-ngay": day("15/6")})

    invitation = await year.text(f"/nam/{CYCLE}/van-ban/giay-moi/hop")

    assert "đơn vị aa" in invitation.lower().partition("tm. cụm thi đua")[2][:80]


async def test_a_paper_of_a_day_on_which_nobody_acted_does_not_name_the_successor(year):
    starts = at_eight(date(LAST_YEAR, 6, 30))
    year.send(b.ConferenceConvened(conference="hop", starts=starts, place="Trụ sở"), "AA")
    year.end_term("chair", "AA")
    year.end_term("deputy", "BB")
    year.wait(5)
    await year.authority.sign({"lanh-dao/0": "CC"})

    assert "đơn vị cc" not in (await year.text(f"/nam/{CYCLE}/van-ban/giay-moi/hop")).lower()


async def test_a_ballot_is_mailed_with_its_form_and_its_end_and_so_is_its_failure(year):
    year.end_term("chair", "AA")
    assert "Đang khuyết" in year.mails()["BB"]
    year.wait(1)
    assert "BB" not in year.mails()

    invitation = vote(year, "CC", conference=None, voters=UNITS[:2])["DD"]

    assert "Hạn bỏ phiếu: 10 giờ 00 ngày 11/06" in invitation
    assert f"/DD/den-viec/{CYCLE}/vote-cast" in invitation
    mails = year.mails()
    assert "Không đủ túc số" in mails["DD"]
    assert "Đang khuyết" in mails["BB"]
    assert await year.task("BB", "ballot-opened")


async def test_typing_over_an_officer_asks_whether_it_was_a_mistake(year):
    assert "vì sao không còn là Đơn vị AA" in await year.authority.obstacles({"lanh-dao/0": "CC"})

    sent = await year.authority.sign({"lanh-dao/0": "CC", "lanh-dao/0/vi-sao": "ghi-nham"})

    assert sent == ["ballot-event-withdrawn", "officer-carried-over"]
    assert (await year.authority.api("officers"))["chair"]["on"] == str(NAMED_ON)
    assert "ghi tên Đơn vị CC là Cụm trưởng" in await year.text(f"/nam/{CYCLE}")


async def test_a_mistake_cannot_promote_the_deputy_in_january(year):
    draft = {"lanh-dao/0": "BB", "lanh-dao/0/vi-sao": "ghi-nham"}

    assert "đang là Cụm phó" in await year.authority.obstacles(draft)


@pytest.mark.parametrize(
    ("answer", "recorders"), [({}, []), ({"lanh-dao/thoi-nhap-thay": ""}, ["AA"])]
)
async def test_a_change_ends_the_term_and_offers_to_end_the_grant(year, answer, recorders):
    year.send(RecordingGranted(recorder="AA", units=UNITS))

    sent = await year.authority.sign(CHANGE | answer)

    assert sent[-2:] == ["officer-term-ended", "officer-carried-over"]
    assert [x for x in year.desk.ledger.frame(CYCLE).recording.recorders if x in UNITS] == recorders
    assert f"cử Đơn vị CC làm Cụm trưởng từ ngày {day('10/06')}" in await year.text(f"/nam/{CYCLE}")
    progress = await year.text(f"/ban-lam-viec/{AUTHORITY}/dieu-hanh/{CYCLE}")
    assert ("Chấm dứt quyền nhập thay" in progress) == bool(recorders)


async def test_one_draft_ends_the_chairs_term_promotes_the_deputy_and_names_another(year):
    await year.authority.sign(CHANGE | {"lanh-dao/0": "BB", "lanh-dao/1": "CC"})

    history = (await year.authority.api("officers"))["history"]
    assert [(one["office"], one["unit"], one["status"], one["on"]) for one in history] == [
        ("chair", "AA", "carried-over", str(NAMED_ON)),
        ("deputy", "BB", "carried-over", str(NAMED_ON)),
        ("chair", "AA", "ended", str(JUNE)),
        ("deputy", "BB", "ended", str(JUNE)),
        ("chair", "BB", "appointment", str(JUNE)),
        ("deputy", "CC", "appointment", str(JUNE)),
    ]


@pytest.mark.parametrize("sent", [1, 2])
async def test_an_interrupted_change_resumes(year, sent):
    events, draft = await year.authority.plan(CHANGE | {"lanh-dao/0": "BB", "lanh-dao/1": "CC"})
    year.authority.send(events[:sent])

    rest, _ = await year.authority.plan(draft)

    assert [one["data"] for one in rest] == [one["data"] for one in events[sent:]]


@pytest.mark.parametrize("year", [{"judge_version": 10}], indirect=True)
async def test_a_log_that_activates_version_11_during_a_vacancy_verifies(year):
    promotion = b.OfficerCarriedOver(office="chair", unit="BB", elected_on=JUNE, basis="QĐ 71")
    year.end_term("chair", "AA")
    assert await year.task("BB", "ballot-opened")
    with pytest.raises(AssertionError, match="OVERLAP"):
        year.send(promotion)

    for service in SERVICES:
        year.send(u.JudgeActivatedV2(service=service, version=11, at_once=True), subject=AUTHORITY)
    vote(year, "BB", conference=None)
    year.send(
        b.OfficerRecognised(office="chair", unit="BB", decision="72/QĐ", decided_on=year.today)
    )
    await year.authority.sign({"lanh-dao/1": "CC", "lanh-dao/1/quyet-dinh": "73/QĐ"})

    entries = [read_entry(position, raw) for position, raw in enumerate(year.desk.door.raw, 1)]
    rejudged = Rejudging(JUDGES, origin=year.desk.founding.origin).run(entries)
    assert set(rejudged.versions) == {10, 11}
    assert year.desk.ledger.officers(CYCLE, year.today).units == ("BB", "CC")


async def test_the_year_end_conference_has_its_own_screen_on_the_day_of_a_by_election(year):
    year.end_term("chair", "AA")
    meet(year)
    vote(year, "CC")
    year.send(b.ConferenceClosed(conference="hop"), "BB")
    assert "đã bế mạc" in await hall.part(year.offices["CC"], "stage")

    points = scores(**{unit: (50 + place, 30) for place, unit in enumerate(UNITS)})
    await year.authority.sign(points | {"diem/ngay-chot": day("11/6")})

    assert "chưa họp" in await hall.part(year.offices["CC"], "stage")
    assert "conference-convened" in await hall.take(year.offices["CC"])


async def test_a_vacancy_leads_first_to_its_election(year):
    year.end_term("chair", "AA")

    page = await year.page(f"/ban-lam-viec/{AUTHORITY}/dieu-hanh/{CYCLE}")

    election, appointment = page.xpath(
        "//p[contains(., 'bầu bổ sung')][a[contains(., 'Cử đơn vị')]]/a"
    )
    assert election.get("href").endswith(f"/nam/{CYCLE}/hoi-nghi")
    assert "không qua bầu" in appointment.text


async def test_an_absent_unit_is_offered_as_a_nominee_but_not_ticked(year):
    year.end_term("chair", "AA")
    meet(year, present=UNITS[:-1])

    assert "Đơn vị GG" in await hall.shown(year.offices["BB"])
    ticked = {name for name in await hall.form(year.offices["BB"]) if name.startswith("unit/")}
    assert ticked == {f"unit/{unit}" for unit in UNITS[1:-1]}
