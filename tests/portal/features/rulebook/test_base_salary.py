"""A reward never silently uses a base salary that the law has replaced."""

import json
from datetime import date

import lxml.html
import pytest

from services.portal.core.desk.tasks import available_tasks, task_name
from services.portal.core.ledger.base_salary import latest_unrecorded_salary, unrecorded_salary
from tests.portal.features.task_forms.award_decision import events as batch_events
from tests.portal.features.workspace.office import CYCLE, new_cluster, text_of
from tests.portal.features.workspace.year_end import DECIDED, FILE, YEAR, paper
from tests.portal.staff_honours.example import DETAILS, Clerk, publish, rules, workbook
from tests.portal.support.open_desk import AUTHORITY
from tests.support.clock import LAST_YEAR, real_now
from thidua.contracts import ballots as b
from thidua.contracts import units as u

OLD = (date(2024, 7, 1), 2_340_000)
RISE = date(2026, 7, 1)
FORM = f"/ban-lam-viec/{AUTHORITY}/{task_name(u.BaseSalarySet.word(), AUTHORITY, {})}"
WARNING = "từ ngày 01/07/2026 mức này là 2.530.000 đồng"
QUESTION = "luong-co-so/2026-07-01"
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


def recorded(events):
    """Return the events' salaries, each with its first day, and their rewards."""
    found = (event["data"] for event in events)
    return [(x["valid_from"], x["amount"]) if "amount" in x else x["reward"] for x in found]


def award_task(office):
    ledger = office.desk.ledger
    tasks = available_tasks(ledger, office.signer.source, real_now(), CYCLE, "award-decided")
    return next(task for task in tasks if task.offer.data.award == "co-bo")


def publish_old_award(office, day="2026-12-04"):
    """Record an award at the old salary, as a program or an earlier release can."""
    data = {"unit": "CC", "award": "co-bo", "decision": "99/QĐ-UBND", "decided_on": day}
    data |= {"reward": 18_720_000, "document": "a" * 64}
    office.send([{"type": b.AwardDecidedV2.TYPE, "subject": CYCLE, "data": data}])


async def is_task(office):
    desk = await office.client.get(f"/ban-lam-viec/{AUTHORITY}", follow_redirects=True)
    return FORM in lxml.html.fromstring(desk.text).xpath(
        "//a[not(ancestor::details[not(@open)])]/@href"
    )


async def test_an_awards_signature_records_the_statutory_salary_of_its_day(proposed):
    assert await is_task(proposed)
    review = (await proposed.post("", award())).text
    assert WARNING in text_of(review)
    assert FORM in lxml.html.fromstring(review).xpath("//a/@href")
    events, _ = await proposed.plan(award())
    assert recorded(events) == [("2026-07-01", 2_530_000), 20_240_000]
    proposed.send(events)
    assert not await is_task(proposed)


async def test_an_award_from_before_the_rise_records_no_salary(proposed):
    events, _ = await proposed.plan(award("30/6/2026"))
    assert recorded(events) == [18_720_000]


async def test_the_authority_declines_the_salary_by_recording_its_own_amount(proposed):
    await record_salary(proposed, amount="2340000")
    assert not await is_task(proposed)
    assert WARNING not in (await proposed.post("", award())).text
    events, _ = await proposed.plan(award())
    assert recorded(events) == [18_720_000]


@pytest.mark.parametrize("is_bulk", [False, True])
async def test_a_form_records_the_salary_with_its_award(proposed, is_bulk):
    task = award_task(proposed)
    path = f"cung-luc/award-decided.{LAST_YEAR}" if is_bulk else task.name
    typed = {"decision": "99/QĐ-UBND", "decided_on": "4/12/2026", "document": FILE}
    review = await proposed.client.post(
        f"/ban-lam-viec/{AUTHORITY}/{path}", data=typed | {"viec": task.name}
    )
    assert WARNING in text_of(review.text)
    events = batch_events(review.text)
    assert recorded(events) == [("2026-07-01", 2_530_000), 20_240_000]
    proposed.send(events)


async def test_an_awards_review_lists_the_earlier_awards_and_leaves_them_as_signed(proposed):
    publish_old_award(proposed)
    other = {key.replace("CC/co-bo", "BB/bang-khen-bo"): text for key, text in award().items()}
    assert AFFECTED in text_of((await proposed.post("", other)).text)
    events, _ = await proposed.plan(other)
    assert [event["data"].get("unit") for event in events] == [None, "BB"]


async def test_correcting_an_awards_number_keeps_its_reward(proposed):
    publish_old_award(proposed)
    events, _ = await proposed.plan({"quyet-dinh/CC/co-bo/so": "98/QĐ-UBND"})
    assert recorded(events) == [18_720_000]


async def test_correcting_an_awards_day_past_the_rise_records_the_salary(proposed):
    await proposed.sign(award("30/6/2026"))
    events, _ = await proposed.plan({"quyet-dinh/CC/co-bo/ngay": "1/7/2026"})
    assert recorded(events) == [("2026-07-01", 2_530_000), 20_240_000]


@pytest.mark.parametrize(("day", "is_affected"), [("2026-07-01", True), ("2026-06-30", False)])
async def test_the_salarys_review_names_the_awards_that_it_outdates(proposed, day, is_affected):
    publish_old_award(proposed, day)
    assert (AFFECTED in await record_salary(proposed)) == is_affected


async def test_a_draft_decision_names_a_salary_that_began_after_the_proposal(proposed):
    assert "ký từ ngày 01/07/2026 thì phải tính lại" in await paper(proposed, "quyet-dinh/co-bo")


async def open_staff_decision(office, answers):
    return await Clerk(office).open(workbook(), DETAILS | {"qd/day": "4/12/2026"} | answers)


@pytest.fixture
def unit(authority):
    office = authority.unit("AA")
    publish(office, rules("AA"))
    return office


@pytest.mark.parametrize(
    ("answers", "fault"),
    [({}, "Hãy chọn mức lương cơ sở"), ({QUESTION: "statutory"}, "Quy định chung cần ban hành")],
)
async def test_a_units_staff_decision_waits_for_an_answer_or_the_authority(unit, answers, fault):
    clerk = await open_staff_decision(unit, answers)
    chosen = lxml.html.fromstring(clerk.page).xpath("//*[@id='qd-salary']/*[@selected]/@value")
    assert chosen == [*answers.values()]
    page = (await clerk.post("ky")).text
    assert fault in page
    assert "data-events" not in page


async def test_a_unit_can_mean_the_recorded_salary(authority, unit):
    clerk = await open_staff_decision(unit, {QUESTION: "recorded"})
    await clerk.sign()
    assert "Khen thưởng cá nhân, tập thể, Đơn vị AA (215/QĐ-SVH" in await record_salary(authority)


async def test_the_authoritys_staff_decision_records_the_salary(authority):
    publish(authority, rules(AUTHORITY))
    clerk = await open_staff_decision(authority, {})
    salary, decision = batch_events((await clerk.post("ky")).text)
    assert salary["data"]["amount"] == decision["data"]["salary"] == 2_530_000


async def test_a_review_that_was_open_while_the_salary_changed_cannot_be_signed(proposed):
    before = (await proposed.post("/ky", award())).json()["fingerprint"]
    await record_salary(proposed)
    assert (await proposed.post("/ky", award())).json()["fingerprint"] != before
