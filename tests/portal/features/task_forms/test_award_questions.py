"""A reward or a date that nobody entered is asked about before it is signed."""

import lxml.html
import pytest

from tests.portal.features.task_forms.award_decision import events
from tests.portal.features.task_forms.awarding import (
    DESK,
    TITLE,
    appraise,
    decision,
    propose,
    rows,
    send,
    submit,
)
from tests.portal.features.workspace.office import CYCLE, day, text_of
from tests.portal.features.workspace.year_end import FILE, YEAR
from tests.support.clock import LAST_YEAR
from thidua.contracts import ballots as b

QUEUE = f"{DESK}/ho-so"
VERDICT = {
    "received_on": day("29/11"),
    f"{CYCLE}/AA/postmark": day("28/11"),
    f"{CYCLE}/AA/result": "qualified",
}
PAPER = {"stated": day("18/12"), "source_reference": "Báo cáo số 7/BC-TĐKT"}


@pytest.fixture
async def office(tmp_path):
    return await propose(tmp_path, YEAR)


def asked(review):
    page = lxml.html.fromstring(review.raise_for_status().text)
    ticks = page.xpath("//div[label/input[@data-question][not(@checked)]]")
    return " ".join(" ".join(tick.text_content().split()) for tick in ticks)


async def form_of(office, event):
    page = lxml.html.fromstring((await office.client.get(f"{DESK}/nam/{CYCLE}")).text)
    return page.xpath(f"//a[contains(@href, '/{event}.')]/@href")[0]


async def reviews_of_award(office):
    """Return the questions of the tab, the bulk form and the single form."""
    name, *_ = (await rows(office))["AA"]
    typed = {"decision": "05/QĐ-B", "decided_on": day("30/12"), "document": FILE}
    return [
        asked(await office.post("", decision("AA"))),
        asked(await submit(office, "AA")),
        asked(await office.client.post(f"{DESK}/{name}", data=typed)),
    ]


async def test_an_award_without_a_multiple_is_asked_about_in_every_review(office):
    for questions in await reviews_of_award(office):
        assert "tiền thưởng là 0 đồng" in questions
        assert "“Hệ số tiền thưởng” ở thẻ Quy chế" in questions
    await office.sign({f"danh-hieu/{TITLE}/he-so": "2"})
    for questions in await reviews_of_award(office):
        assert "0 đồng" not in questions


async def test_a_decision_before_its_appraisal_is_asked_about_in_every_review(office):
    appraise(office, "AA", "qualified")
    for questions in await reviews_of_award(office):
        assert f"ngày quyết định (30/12/{LAST_YEAR}) lại trước ngày thẩm định" in questions


async def test_an_appraisal_keeps_the_date_of_its_paper(office):
    assert "mang ngày hôm nay" in asked(await office.client.post(QUEUE, data=VERDICT))
    review = await office.client.post(QUEUE, data=VERDICT | PAPER)
    assert "thẩm định" not in asked(review)
    office.send(events(review.text))
    assert f"18/12/{LAST_YEAR}" in (await office.client.get(f"/nam/{CYCLE}/ho-so")).text
    for questions in await reviews_of_award(office):
        assert "lại trước" not in questions


@pytest.mark.parametrize(
    ("held_on", "expected"), [("17/12", True), ("18/12", False)], ids=["before", "same-day"]
)
async def test_a_council_vote_before_the_appraisal_is_asked_about(office, held_on, expected):
    office.send(events((await office.client.post(QUEUE, data=VERDICT | PAPER)).text))
    typed = {"held_on": day(held_on), "present": "13", "votes/AA": "13"}
    review = await office.client.post(await form_of(office, "council-voted"), data=typed)
    assert ("lại trước ngày thẩm định" in asked(review)) is expected


async def test_an_appraisal_before_the_receipt_is_asked_about(office):
    review = await office.client.post(QUEUE, data=VERDICT | PAPER | {"stated": day("28/11")})
    assert "lại trước ngày nhận hồ sơ" in asked(review)


async def test_an_earlier_appraisal_needs_its_paper(office):
    form = await office.client.post(QUEUE, data=VERDICT | {"stated": day("18/12")})
    assert form.status_code == 422
    assert "Cần ghi số và ngày của văn bản thẩm định" in text_of(form.text)


async def test_the_single_appraisal_form_leads_to_its_date(office):
    arrived = f"{LAST_YEAR}-11-29"
    send(office, b.DossierReceived, unit="AA", postmark=arrived, received_on=arrived)
    form = await office.client.get(await form_of(office, "dossier-appraised"))
    [dated] = lxml.html.fromstring(form.text).xpath("//a[contains(., 'ghi ngày thẩm định')]/@href")
    review = await office.client.post(dated, data=PAPER | {"result": "qualified"})
    assert "mang ngày hôm nay" not in asked(review)
    assert f"{LAST_YEAR}-12-18" in review.text


async def test_a_council_without_a_quorum_is_told_its_recorded_size(office):
    appraise(office, "AA", "qualified")
    typed = {"held_on": day("22/12"), "present": "9", "votes/AA": "9"}
    form = await office.client.post(await form_of(office, "council-voted"), data=typed)
    assert "cần ít nhất 10. Sổ đang ghi Hội đồng có 15 thành viên" in text_of(form.text)


async def test_filling_down_skips_a_rejected_unit(office):
    appraise(office, "AA", "not-qualified")
    page = lxml.html.fromstring(await office.tab("khen-thuong"))
    skipped = page.xpath("//tr[@data-skips-fill]//input/@name")
    assert {name.split("/")[1] for name in skipped} == {"AA"}
