"""A reward never silently uses a base salary that the law has replaced."""

from __future__ import annotations

import json
from datetime import date

import lxml.html
import pytest

from services.portal.core.desk.tasks import task_name
from services.portal.core.ledger.base_salary import latest_unrecorded_salary, unrecorded_salary
from tests.portal.features.honours.example import DETAILS, Clerk, publish, rules, words_of, workbook
from tests.portal.features.workspace.office import new_cluster, text_of
from tests.portal.features.workspace.year_end import DECIDED, FILE, YEAR, paper
from tests.portal.support.open_desk import AUTHORITY
from thidua.contracts import units as u

OLD = (date(2024, 7, 1), 2_340_000)
RISE = date(2026, 7, 1)
FORM = f"/ban-lam-viec/{AUTHORITY}/{task_name(u.BaseSalarySet.word(), AUTHORITY, {})}"
WARNING = "từ ngày 01/07/2026 mức này là 2.530.000 đồng"
AFFECTED = "Đơn vị CC (99/QĐ-UBND, 18.720.000 đồng)"


@pytest.mark.parametrize(
    ("salaries", "day", "is_asked"),
    [
        ([OLD], RISE, True),
        ([OLD], date(2026, 6, 30), False),
        ([OLD, (RISE, 2_530_000)], RISE, False),
        ([OLD, (RISE, 2_340_000)], RISE, False),
        ([OLD, (date(2026, 9, 1), 2_530_000)], RISE, True),
        ([(date(2026, 1, 1), 2_530_000)], RISE, False),
        ([], RISE, False),
    ],
)
def test_only_a_different_salary_that_began_after_the_recorded_one_is_asked_for(
    salaries, day, is_asked
):
    assert bool(unrecorded_salary(salaries, day)) == is_asked


def test_a_skipped_salary_is_offered_once_the_newest_is_recorded():
    salaries = [(date(2023, 7, 1), 1_800_000)]
    assert latest_unrecorded_salary(salaries, RISE).since == RISE
    assert latest_unrecorded_salary([*salaries, (RISE, 2_530_000)], RISE).amount == 2_340_000


def award(day="4/12/2026"):
    key = "quyet-dinh/CC/co-bo"
    return {f"{key}/so": "99/QĐ-UBND", f"{key}/ngay": day, f"{key}/tep": FILE}


@pytest.fixture
def authority(tmp_path):
    office = new_cluster(tmp_path)
    publish(office, u.BaseSalarySet(valid_from=OLD[0], amount=OLD[1], basis="NĐ 73"))
    return office


@pytest.fixture
async def proposed(authority):
    await authority.sign(YEAR)
    await authority.sign(DECIDED | {"to-trinh/tep": FILE, "to-trinh/ngay": "28/11/2025"})
    return authority


async def record_salary(office, **changes):
    """Sign the prefilled form, and return the text of its review."""
    page = lxml.html.fromstring((await office.client.get(FORM)).text)
    [form] = page.xpath("//form[.//*[@name='amount']]")
    review = (await office.client.post(FORM, data=dict(form.form_values()) | changes)).text
    office.send(map(json.loads, lxml.html.fromstring(review).xpath("//@data-event")))
    return text_of(review)


async def is_task(office):
    desk = await office.client.get(f"/ban-lam-viec/{AUTHORITY}", follow_redirects=True)
    return FORM in lxml.html.fromstring(desk.text).xpath(
        "//a[not(ancestor::details[not(@open)])]/@href"
    )


@pytest.mark.parametrize(
    ("changes", "reward"), [({}, 20_240_000), ({"amount": "2340000"}, 18_720_000)]
)
async def test_the_authority_is_asked_until_it_records_or_declines_the_salary(
    proposed, changes, reward
):
    assert await is_task(proposed)
    for page in (await proposed.tab("khen-thuong"), (await proposed.post("", award())).text):
        assert WARNING in text_of(page)
        assert FORM in lxml.html.fromstring(page).xpath("//a/@href")
    assert WARNING not in (await proposed.post("", award("30/6/2026"))).text
    await record_salary(proposed, **changes)
    assert not await is_task(proposed)
    assert WARNING not in (await proposed.post("", award())).text
    events, _ = await proposed.plan(award())
    assert events[-1]["data"]["reward"] == reward


@pytest.mark.parametrize(("day", "is_affected"), [("1/7/2026", True), ("30/6/2026", False)])
async def test_the_salarys_review_names_the_awards_that_it_outdates(proposed, day, is_affected):
    await proposed.sign(award(day))
    assert (AFFECTED in await record_salary(proposed)) == is_affected


async def test_a_draft_decision_names_a_salary_that_began_after_the_proposal(proposed):
    assert WARNING in await paper(proposed, "quyet-dinh/co-bo")
    await record_salary(proposed)
    assert "ký từ ngày 01/07/2026 thì phải tính lại" in await paper(proposed, "quyet-dinh/co-bo")


async def test_staff_titles_warn_in_the_page_the_draft_and_the_review(authority):
    office = authority.unit("AA")
    publish(office, rules("AA"))
    clerk = await Clerk(office).open(workbook(), DETAILS | {"qd/day": "4/12/2026"})
    assert WARNING in clerk.page
    assert FORM not in clerk.page
    assert WARNING in words_of(await clerk.download("quyet-dinh.docx"))
    assert WARNING in (await clerk.post("ky")).text
    await clerk.sign()
    assert "Khen thưởng cá nhân, tập thể, Đơn vị AA (215/QĐ-SVH" in await record_salary(authority)


async def test_a_review_that_was_open_while_the_salary_changed_cannot_be_signed(proposed):
    before = (await proposed.post("/ky", award())).json()["fingerprint"]
    await record_salary(proposed)
    assert (await proposed.post("/ky", award())).json()["fingerprint"] != before
