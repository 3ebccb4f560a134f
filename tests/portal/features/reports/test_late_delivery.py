"""Under judge version 11, an event that waited replaces what the unit sent meanwhile, but never silently."""

import json
from dataclasses import replace
from datetime import date, datetime, timedelta

import pytest
from lxml import html

from services.portal.core.workspace.draft import Change, format_draft
from tests.portal.features.papers.changed_year import CYCLE, YEAR, line_of, text
from tests.portal.following.clerk import words
from tests.portal.support.open_desk import OpenDesk
from tests.support.played import with_lines
from thidua.client.door_client import Publisher
from thidua.contracts import units as u
from thidua.signing import Algorithm, SigningKey, possession_proof

pytestmark = pytest.mark.slow

REPORT = line_of("report-submitted", unit="LCA", kind="yearly")
SHEET = line_of("score-sheet-submitted", unit="LCA")
FIRST_CHECK = line_of("cross-check-recorded")
CLOSING = line_of("scoring-closed")
SIGNED = REPORT.time - timedelta(days=1)
DELIVERED = datetime.fromisoformat("2020-11-02T09:00:00+07:00")
OLDER = REPORT.data | {"summary": "Bản nháp"}
LATE = "ký trước nhưng đến muộn"


class Year:
    """The example year on 2 November, with a second key for Lào Cai's program."""

    def __init__(self, folder, *in_place_of_report, version=11):
        at = YEAR.lines.index(REPORT)
        lines = [*YEAR.lines[:at], *(in_place_of_report or [REPORT]), *YEAR.lines[at + 1 :]]
        year = replace(YEAR, setup=YEAR.setup.model_copy(update={"judge_version": version}))
        self.site = OpenDesk(folder, lambda line: line is FIRST_CHECK, with_lines(year, lines))
        founding = self.site.founding
        key = SigningKey.generate(Algorithm.EDDSA)
        self.program = Publisher(founding.origin, "/units/LCA", "LCA/2", key)
        data = {"kid": "LCA/2", "owner": "/units/LCA", "alg": "EdDSA", "spki": key.verifying_key.spki, "proof": possession_proof(key, founding.origin, "LCA/2")}  # fmt: skip
        authority = self.site._player._publishers["BVHTTDL"]
        self.send(u.KeyRegistered.TYPE, data, DELIVERED, signer=authority, subject="BVHTTDL")

    def send(self, kind, data, signed, signer=None, subject=CYCLE, **more):
        signer = signer or self.program
        jws = signer.sign(kind, subject, data, time=signed, **more)
        reply = self.site.door.send(jws, arrival=max(signed, DELIVERED))
        assert not reply.document.get("code"), reply.document
        signer.entered(kind, jws)
        self.site._archive_and_project()

    async def page(self, path, form=None):
        if form is None:
            return html.fromstring((await self.site.visitor().get(path)).text)
        return html.fromstring((await self.site.visitor().post(path, data=form)).text)

    async def notices(self, code="LCA"):
        return (await self.page(f"/ban-lam-viec/{code}")).xpath("//p[a[@class='remedy']]")

    async def review(self):
        draft = format_draft({"diem/ngay-chot": Change("x")})
        page = await self.page(f"/ban-lam-viec/LCH/nam/{CYCLE}", {"nhap": draft})
        assert page.xpath("//*[@id='year-review']")
        return page.xpath("//*[a[@class='remedy']]")

    async def api(self, part):
        return (await self.site.visitor().get(f"/v1/cycles/{CYCLE}/{part}")).json()["data"]

    async def marks(self):
        return [one["replaces_newer"] for one in await self.api("units/LCA/reports")]

    async def winner(self):
        self.site.play_on(lambda line: line.time > CLOSING.time)
        return (await self.api("ranking"))["rows"][0]["unit"]


GRANT = {
    "type": "thidua.units.recording-granted.v1",
    "data": {"recorder": "BVHTTDL", "units": ["LCA"]},
}
RECORD = {"onbehalfof": "LCA", "document": "Báo cáo số 5", "stated": date(2020, 10, 26)}
FROM_PAPER = [REPORT.model_copy(update={"publisher": "BVHTTDL", **one}) for one in (GRANT, RECORD)]


@pytest.mark.parametrize("newer", [[REPORT], FROM_PAPER], ids=["clerk", "paper"])
async def test_following_the_notice_of_a_late_report_restores_first_place(tmp_path, newer):
    year = Year(tmp_path, *newer)
    year.send(REPORT.type, OLDER, SIGNED)
    year.site.play_on(lambda line: line is CLOSING)
    assert await year.marks() == [False, True]
    assert not await year.notices("SLA")
    [on_desk] = await year.notices()
    [in_review] = await year.review()
    for notice in (on_desk, in_review):
        for fact in (LATE, "nộp ngày 02/11/2020", "nộp ngày 26/10/2020", "từ 5,0 xuống 4,0"):
            assert fact in words(notice)
    older, replaced, remedy = on_desk.xpath("a/@href")

    [address] = (await year.page(remedy)).xpath("//a[contains(@href, '/report-withdrawn.')]/@href")
    [form] = (await year.page(address)).xpath("//form[@id='form']")
    review = await year.page(address, dict(form.form_values()) | {"reason": "Bản cũ đến muộn"})
    event = json.loads(review.xpath("//*[@id='review']/@data-event")[0])
    year.send(event["type"], event["data"], CLOSING.time - timedelta(hours=1))

    assert not await year.notices()
    assert not await year.review()
    assert await year.marks() == [False, False]
    assert "không còn hiệu lực" in await text(year.site, older)
    assert "không còn hiệu lực" not in await text(year.site, replaced)
    assert await year.winner() == "LCA"


async def test_a_costly_replacement_is_shown_even_if_it_is_newer_and_blocks_nothing(tmp_path):
    year = Year(tmp_path)
    year.site.play_on(lambda line: line is CLOSING)
    assert not await year.notices()
    assert not await year.review()

    year.send(REPORT.type, OLDER, CLOSING.time - timedelta(hours=1))
    assert await year.marks() == [False, False]
    for [notice] in (await year.notices(), await year.review()):
        assert "mất điểm nộp đúng hạn" in words(notice)
    assert await year.winner() != "LCA"


async def test_a_second_waiting_sheet_does_not_hide_the_first_and_a_correction_ends_the_notice(
    tmp_path,
):
    year = Year(tmp_path)
    first, *others = SHEET.data["marks"]
    for hours, points in enumerate(("8.0", "9.0")):
        marks = [first | {"points": points}, *others]
        year.send(SHEET.type, SHEET.data | {"marks": marks}, SIGNED + timedelta(hours=hours))
    [notice] = await year.notices()
    assert LATE in words(notice)
    total = sum(float(mark["points"]) for mark in SHEET.data["marks"])
    for shown in (total - 1, total):
        assert f"tổng điểm tự chấm {shown:.1f}".replace(".", ",") in words(notice)

    year.send(SHEET.type, SHEET.data, DELIVERED, correction="Bản cũ đến muộn")
    assert not await year.notices()


async def test_a_targets_older_result_is_named_only_if_another_key_signed_the_newer(tmp_path):
    year = Year(tmp_path)
    target = line_of("pledge-drafted").data["targets"][0]["target"]
    kind = "thidua.pledges.target-result-reported.v1"
    result = {"unit": "LCA", "target": target, "as_of": "2020-10-20"}
    year.send(kind, result | {"value": "7"}, DELIVERED)
    year.send(kind, result | {"value": "6"}, SIGNED)
    assert not await year.notices()

    year.send(
        kind, result | {"value": "5"}, REPORT.time, signer=year.site._player._publishers["LCA"]
    )
    [notice] = await year.notices()
    assert "kết quả 5" in words(notice)
    assert "kết quả 7" in words(notice)


WITHDRAWAL = {"unit": "LCA", "kind": "yearly", "reason": "Gửi nhầm bản nháp"}


@pytest.mark.parametrize("has_earlier", [False, True])
async def test_a_withdrawal_signed_before_the_report_is_named_until_undone(tmp_path, has_earlier):
    reports = [REPORT]
    if has_earlier:
        reports.insert(0, REPORT.model_copy(update={"data": OLDER}))
    year = Year(tmp_path, *reports)
    year.send(u.ReportWithdrawn.TYPE, WITHDRAWAL, SIGNED)
    assert any(await year.marks()) == has_earlier
    assert not await year.notices("SLA")
    [notice] = await year.notices()
    for fact in ("yêu cầu rút", f"{SIGNED:%d/%m/%Y}", f"{REPORT.time:%d/%m/%Y}", "đồng hồ"):
        assert fact in words(notice)

    remedies = await year.page(notice.xpath("a[@class='remedy']/@href")[0])
    [address] = remedies.xpath("//main//a[starts-with(normalize-space(), 'Rút lại')]/@href")
    [form] = (await year.page(address)).xpath("//form[@id='form']")
    review = await year.page(address, dict(form.form_values()) | {"reason": "Rút nhầm bản"})
    event = json.loads(review.xpath("//*[@id='review']/@data-event")[0])
    year.send(event["type"], event["data"], DELIVERED)
    assert not await year.notices()
    assert await year.marks() == [False, False]


async def test_a_report_that_waited_behind_the_withdrawal_does_not_end_its_notice(tmp_path):
    year = Year(tmp_path)
    year.send(u.ReportWithdrawn.TYPE, WITHDRAWAL, SIGNED)
    year.send(REPORT.type, OLDER, SIGNED + timedelta(minutes=1))
    assert await year.marks() == [False, True]
    [notice] = await year.notices()
    assert "nộp lại" in words(notice)
    year.send(REPORT.type, REPORT.data, DELIVERED)
    assert not await year.notices()


async def test_a_withdrawal_signed_after_the_report_needs_no_notice(tmp_path):
    year = Year(tmp_path)
    year.send(u.ReportWithdrawn.TYPE, WITHDRAWAL, DELIVERED)
    assert not await year.notices()


async def test_what_judge_version_12_has_let_through_needs_no_notice(tmp_path):
    year = Year(tmp_path, version=12)
    clerk = year.site._player._publishers["LCA"]
    year.send(SHEET.type, SHEET.data, DELIVERED, signer=clerk)
    withdrawal = {"event": "score-sheet-submitted", "item": {"unit": "LCA"}, "reason": "Gửi nhầm"}
    year.send(u.CycleEventWithdrawn.TYPE, withdrawal, DELIVERED, signer=clerk)
    first, *others = SHEET.data["marks"]

    year.send(SHEET.type, SHEET.data | {"marks": [first | {"points": "8.0"}, *others]}, SIGNED)

    assert not await year.notices()
