"""No award goes against a recorded rejection by default."""

import json

import lxml.html
import pytest

from services.portal.core.desk.tasks import available_tasks
from tests.portal.features.task_forms.awarding import (
    ALL,
    DESK,
    SENT,
    TITLE,
    appraise,
    decision,
    propose,
    rows,
    send,
    submit,
)
from tests.portal.features.workspace.office import (
    CYCLE,
    cluster_events,
    day,
    new_cluster,
    scores,
    text_of,
)
from tests.portal.features.workspace.year_end import FILE, MET, YEAR, votes
from tests.support.clock import LAST_YEAR, real_now
from thidua.contracts import ballots as b
from thidua.deciding.rule_versions import REJECTED_AWARD_REFUSED_SINCE

OTHER = CYCLE.replace("K1", "K2")
NOT_QUALIFIED = "hồ sơ được thẩm định là chưa đủ điều kiện"
OUTVOTED = "không đủ số phiếu tán thành của Hội đồng"


def vote(office, title, cycle=CYCLE, **counts):
    held_on = f"{LAST_YEAR}-12-20"
    send(office, b.CouncilVoted, cycle, title=title, held_on=held_on, present=13, votes=counts)


@pytest.fixture
async def proposed(tmp_path):
    return await propose(tmp_path, YEAR)


@pytest.fixture
async def rejected(tmp_path):
    """A log whose judge still accepts an award against a rejection, so that only the desk stops it."""
    proposed = await propose(tmp_path, YEAR, judge_version=REJECTED_AWARD_REFUSED_SINCE - 1)
    appraise(proposed, "AA", "not-qualified")
    appraise(proposed, "BB", "qualified")
    vote(proposed, TITLE, BB=1)
    return proposed


@pytest.fixture
def approved(proposed):
    for unit in ("AA", "BB"):
        appraise(proposed, unit, "qualified")
    vote(proposed, TITLE, AA=13, BB=13)
    return proposed


async def ticked(office, path=ALL):
    return {unit for unit, (*_, is_ticked) in (await rows(office, path)).items() if is_ticked}


async def test_the_bulk_form_ticks_no_rejected_unit_and_says_why(rejected):
    assert await ticked(rejected) == set()
    found = await rows(rejected)
    assert NOT_QUALIFIED in found["AA"][1]
    assert OUTVOTED in found["BB"][1]
    assert "Cụm số 1" in found["CC"][1]


async def test_an_award_that_the_authority_refused_is_not_ticked_and_is_asked_about(approved):
    assert await ticked(approved) == {"AA", "BB"}
    send(approved, b.AwardRefused, unit="AA", title=TITLE, reason="Có vi phạm")
    assert await ticked(approved) == {"BB"}
    assert "trước đây đã bị từ chối" in (await submit(approved, "AA")).text
    assert "trước đây đã bị từ chối" not in (await submit(approved, "BB")).text


async def test_a_clusters_button_leads_to_that_clusters_awards_alone(approved):
    events = cluster_events(("EE", "GG", "HH", "KK"), "Cụm số 2")
    for event in events:
        event["data"] |= {"cluster": "K2"} if "cluster" in event["data"] else {}
    approved.send(events)
    rules = {key: text for key, text in YEAR.items() if not key.startswith("cum-cham/")}
    points = scores(EE=(50, 30), GG=(55, 35), HH=(58, 38), KK=(40, 30))
    officers = {"lanh-dao/0": "EE", "lanh-dao/1": "GG"}
    await approved.sign(rules | officers | points | MET | votes(TITLE, GG=4), OTHER)
    await approved.sign(SENT, OTHER)
    appraise(approved, "GG", "qualified", OTHER)
    vote(approved, TITLE, OTHER, GG=13)
    page = lxml.html.fromstring((await approved.client.get(f"{DESK}/ho-so/{CYCLE}")).text)
    [button] = page.xpath("//a[contains(@href, 'cung-luc')]")
    assert "cho 2 đơn vị" in button.text_content()
    assert await ticked(approved, button.get("href")) == {"AA", "BB"}
    assert await ticked(approved) == {"AA", "BB", "GG"}


@pytest.mark.parametrize(("unit", "reason"), [("AA", NOT_QUALIFIED), ("BB", OUTVOTED)])
async def test_a_file_does_not_overrule_a_rejection(rejected, unit, reason):
    name, *_ = (await rows(rejected))[unit]
    typed = {"decision": "05/QĐ-B", "decided_on": day("30/12"), "document": FILE}
    for answer in (
        await rejected.post("", decision(unit)),
        await submit(rejected, unit),
        await rejected.client.post(f"{DESK}/{name}", data=typed),
    ):
        assert answer.status_code == 422
        assert reason in text_of(answer.text)
        assert "hãy đính chính" in text_of(answer.text)
    assert (await rejected.post("/ky", decision(unit))).json()["events"] is None


async def test_a_title_of_another_body_is_asked_about_instead(tmp_path):
    office = await propose(tmp_path, YEAR | {f"danh-hieu/{TITLE}/cap": "Thủ tướng Chính phủ"})
    appraise(office, "AA", "not-qualified")
    review = await office.post("", decision("AA"))
    assert review.status_code == 200
    assert NOT_QUALIFIED in review.text
    assert "vẫn quyết định tặng" in review.text


async def test_an_award_against_a_rejection_says_so_and_can_be_corrected(rejected):
    await rejected.sign(
        {x.replace(f"BB/{TITLE}", "CC/co-bo"): y for x, y in decision("BB").items()}
    )
    name, *_ = (await rows(rejected))["BB"]
    [offer] = (
        x.offer
        for x in available_tasks(rejected.desk.ledger, rejected.signer.source, real_now(), CYCLE)
        if x.name == name
    )
    send(rejected, b.AwardDecidedV2, **offer.data.model_dump(mode="json", exclude_none=True))
    page = text_of((await rejected.client.get(f"/nam/{CYCLE}/khen-thuong")).text)
    assert page.count("trái với kết quả đã ghi") == 1
    assert f"trái với kết quả đã ghi: {OUTVOTED}" in page
    assert await rejected.sign({f"quyet-dinh/BB/{TITLE}/so": "06/QĐ-B"}) == ["award-decided"]


async def test_a_bulk_refusal_names_the_title_and_not_its_code(tmp_path):
    office = await propose(tmp_path, YEAR)
    send(office, b.QuotaSet, title=TITLE, quota=1, basis="QĐ 7")
    found = await rows(office)
    answer = await submit(office, "AA", viec=[found["AA"][0], found["BB"][0]])
    assert answer.status_code == 422
    assert TITLE not in text_of(answer.text)


async def test_a_bulk_review_shows_its_recipients_its_rejections_and_its_sum(tmp_path):
    office = new_cluster(tmp_path)
    rules = YEAR | {f"danh-hieu/{TITLE}/he-so": "2", f"danh-hieu/{TITLE}/so-luong": "3"}
    await office.sign(rules | MET | votes(TITLE, AA=4, BB=4, DD=4))
    await office.sign(SENT)
    for unit, result in (("AA", "qualified"), ("BB", "qualified"), ("DD", "not-qualified")):
        appraise(office, unit, result)
    assert (await rows(office))["AA"][1].count("thẩm định") == 0
    vote(office, TITLE, AA=13, BB=13)
    names = [name for name, _, is_ticked in (await rows(office)).values() if is_ticked]

    review = lxml.html.fromstring((await submit(office, "AA", viec=names)).text)

    recipients, rejections, total = (
        one.text for one in review.get_element_by_id("information")[-3:]
    )
    events = json.loads(review.get_element_by_id("review").get("data-events"))
    rewards = sum(event["data"].get("reward", 0) for event in events)
    assert recipients.endswith("(2): Đơn vị AA; Đơn vị BB.")
    assert f"Đơn vị DD ({NOT_QUALIFIED})" in rejections
    assert total == f"Tổng tiền thưởng: {rewards:_} đồng.".replace("_", ".")
