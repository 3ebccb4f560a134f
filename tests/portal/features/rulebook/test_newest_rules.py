"""A log on an older judge version is asked to activate the newest, and publishes no ranking that only the older one gives."""

import json

import lxml.html
import pytest

from services.portal.core.desk.tasks import available_tasks
from tests.portal.features.task_forms.award_decision import events as batch_events
from tests.portal.features.workspace.office import (
    ANSWERS,
    CYCLE,
    RANKED,
    SET_UP,
    cluster_events,
    day,
    new_cluster,
    scores,
    scoring_table,
    text_of,
)
from tests.portal.support.open_desk import AUTHORITY
from tests.support.clock import real_now, this_year
from thidua.deciding.judge_versions import NEWEST

DESK = f"/ban-lam-viec/{AUTHORITY}"
OLD = 8
QUESTION = "ky/phien-ban"
TASK = "Áp dụng quy tắc mới để chốt được điểm"
SCORED = {"diem/ngay-cham": day("19/11")}
CLOSING = {"diem/ngay-chot": day("20/11")}
ANSWERED = pytest.mark.parametrize(
    ("answer", "version"), [("ap-dung", NEWEST), ("giu-nguyen", OLD)]
)


@pytest.fixture
def office(tmp_path):
    return new_cluster(tmp_path, judge_version=OLD)


async def test_the_rules_tab_opens_no_year_without_an_answer(office):
    assert QUESTION not in await office.values("quy-che", SET_UP)
    assert "Người kiểm tra sổ phải cập nhật" in await office.tab("quy-che", SET_UP)
    assert (await office.post("/ky", ANSWERS | SET_UP)).json()["events"] is None


@ANSWERED
async def test_the_rules_tab_follows_the_answer_and_asks_once(office, answer, version):
    await office.sign(RANKED | {QUESTION: answer})
    assert office.desk.ledger.judge_version == version
    assert QUESTION not in await office.tab("quy-che")


async def test_a_log_with_the_newest_version_is_not_asked(tmp_path):
    assert QUESTION not in await new_cluster(tmp_path).tab("quy-che", SET_UP)


@ANSWERED
@pytest.mark.parametrize("is_bulk", [False, True])
async def test_a_form_that_opens_a_year_needs_an_answer(office, is_bulk, answer, version):
    await office.sign(SET_UP)
    events = cluster_events(("EE", "GG"), "Cụm số 2")
    for event in events:
        event["data"] |= {"cluster": "K2"} if "cluster" in event["data"] else {}
    office.send(events)
    cycle = f"{AUTHORITY}/K1/{this_year()}"
    [task] = available_tasks(
        office.desk.ledger, office.signer.source, real_now(), cycle, "cycle-opened"
    )
    path = f"{DESK}/cung-luc/cycle-opened.{this_year()}" if is_bulk else f"{DESK}/{task.name}"
    [question] = lxml.html.fromstring((await office.client.get(path)).text).xpath(
        "//*[@id='o-phien-ban']"
    )
    assert [box.checked for box in question.xpath(".//input")] == [False, False]
    assert "Cụm số 1" in question.text_content()
    typed = {"basis": "KH 1", "viec": task.name}
    assert (await office.client.post(path, data=typed)).status_code == 422
    review = (await office.client.post(path, data=typed | {"phien-ban": answer})).text
    single = lxml.html.fromstring(review).xpath("//@data-event")
    office.send([*map(json.loads, single)] or batch_events(review))
    assert office.desk.ledger.judge_version == version
    assert office.desk.ledger.frame(cycle).opened


async def test_bulk_opening_does_not_tick_a_cluster_without_members(office):
    [formed] = cluster_events((), "Cụm số 2")
    office.send([formed | {"data": formed["data"] | {"cluster": "K2"}}])
    page = await office.client.get(f"{DESK}/cung-luc/cycle-opened.{this_year()}")
    boxes = lxml.html.fromstring(page.text).xpath("//input[@name='viec']")
    assert [box.checked for box in boxes] == [True, False]


async def with_newcomer(office):
    """Return the scores of a year in which DD joined after a report was due, which version 8 counts as missed."""
    ladder = {"report": "half-year", "steps": [{"days": 0, "points": "5"}], "beyond": "0"}
    table = scoring_table(("1", 55), ("2", 40), ("3", 5, {"ladder": ladder}))
    await office.sign(SET_UP | {"han/half_year_report": day("15/7"), "quy-che/bang-diem": table})
    await office.sign({"thanh-vien/DD/tu": day("1/8")})
    punctual = {f"bao-cao/half-year/{unit}/ngay": day("10/7") for unit in ("AA", "BB", "CC")}
    return punctual | SCORED | scores(AA=(40, 30), BB=(45, 35), CC=(50, 38), DD=(52, 38))


async def has_task(office):
    return TASK in (await office.client.get(DESK, follow_redirects=True)).text


async def test_a_first_ranking_that_would_differ_waits_for_the_activation(office):
    points = await with_newcomer(office)
    assert not await has_task(office)
    assert (await office.post("/ky", ANSWERS | points | CLOSING)).json()["events"] is None
    await office.sign(points)
    refusal = await office.post("", CLOSING)
    assert refusal.status_code == 422
    assert "Chưa chốt điểm được" in text_of(refusal.text)
    chair = office.unit("AA")
    [task] = available_tasks(
        office.desk.ledger, chair.signer.source, real_now(), CYCLE, "scoring-closed"
    )
    assert (await chair.client.post(f"/ban-lam-viec/AA/{task.name}")).status_code == 422
    assert await has_task(office)
    office.send(batch_events((await office.client.post(f"{DESK}/phien-ban")).text))
    assert not await has_task(office)
    await office.sign(CLOSING)
    assert (await office.ranking())[0] == "DD 95"


async def test_a_year_that_is_already_ranked_can_be_corrected(office):
    await office.sign(await with_newcomer(office))
    office.unit("AA").send(
        [{"type": "thidua.units.scoring-closed.v1", "subject": CYCLE, "data": {}}]
    )
    assert not await has_task(office)
    await office.sign(scores(BB=(46, 35)))
    assert "BB 86" in await office.ranking()


async def test_scores_that_both_versions_rank_alike_are_closed(office):
    await office.sign({key: text for key, text in RANKED.items() if key not in CLOSING} | SCORED)
    assert not await has_task(office)
    assert "scoring-closed" in await office.sign(CLOSING)
