"""A new year starts from last year's rules, and the review shows first what differs."""

import json

import pytest
from lxml import html

from services.portal.core.desk.tasks import available_tasks
from tests.portal.features.hand_over.elected import NEXT, after_conference
from tests.portal.features.workspace.office import CYCLE, scoring_table
from tests.portal.following.clerk import links_to_follow, words
from tests.support.clock import real_now

pytestmark = pytest.mark.slow

OWN_RULES = {
    "quy-che/tan-thanh": "2/3",
    "quy-che/tuc-so": "3/4",
    "quy-che/can-giao-uoc": "yes",
    "xep-loai/+0/ten": "Tốt",
    "xep-loai/+0/tu": "0",
}
KEPT = "quy-che/nhu-nam-truoc"
IMPORTED = {"quy-che/bang-diem": scoring_table(("1", 70), ("2", 30))}


@pytest.fixture
async def authority(tmp_path):
    office = await after_conference(tmp_path, more=OWN_RULES)
    await office.sign({KEPT: ""}, NEXT)
    return office


def differences(response):
    section = html.fromstring(response.text).get_element_by_id("since-last-year")
    assert not section.xpath("preceding::table | preceding::*[@id='review']")
    return [[words(cell) for cell in row] for row in section.xpath(".//tbody/tr")]


@pytest.mark.parametrize("is_recorded", [False, True])
@pytest.mark.parametrize("draft", [{KEPT: "yes"}, IMPORTED, {"tieu-chi/1/diem": "70"}])
async def test_adopting_a_scoring_table_keeps_every_other_rule(authority, draft, is_recorded):
    signer = authority if is_recorded else authority.unit("CC")
    assert {"rulebook-adopted", "classes-adopted"} <= set(await signer.sign(draft, NEXT))
    old, new = (authority.desk.ledger.frame(cycle).rulebook for cycle in (CYCLE, NEXT))
    own = {"adopted_on", "scoring"}
    assert new.model_dump(exclude=own) == old.model_dump(exclude=own)


async def test_prefilled_rules_count_only_once_the_chair_adopts_them(authority):
    chair = authority.unit("CC")
    assert (await chair.values("quy-che", cycle=NEXT))["quy-che/tan-thanh"] == "2/3"
    assert "Tiêu chí 1" not in (await chair.client.get(f"/nam/{NEXT}/quy-che")).text
    assert await chair.sign({}, NEXT) == []
    assert await authority.sign({}, NEXT) == []

    desk = html.fromstring((await chair.client.get("/ban-lam-viec/CC")).text, base_url="/")
    assert any(link.address.endswith(f"#{KEPT}") for link in links_to_follow(desk))
    assert "rulebook-adopted" in await chair.sign({"quy-che/gio-tay": ""}, NEXT)


async def test_the_review_begins_with_what_differs_from_last_year(authority):
    chair = authority.unit("CC")
    assert differences(await chair.post("", {KEPT: "yes"}, NEXT)) == []
    rows = differences(await chair.post("", IMPORTED | {"quy-che/tuc-so": "1/2"}, NEXT))
    assert [row[1:] for row in rows] == [["từ 3/4", "từ 1/2"], ["60", "70"], ["40", "30"]]


async def test_the_review_of_a_new_regulation_names_a_changed_quota(tmp_path):
    office = await after_conference(tmp_path, more={"danh-hieu/co-bo/so-luong": "1"})
    [row] = differences(await office.post("", {KEPT: "", "danh-hieu/co-bo/so-luong": "2"}, NEXT))
    assert row[1:] == ["1", "2"]


async def test_the_form_starts_from_last_year_and_its_review_names_the_missing_classes(authority):
    tasks = available_tasks(authority.desk.ledger, "/units/CC", real_now(), NEXT)
    [task] = (one for one in tasks if one.event_name == "rulebook-adopted")
    address = f"/ban-lam-viec/CC/{task.name}"
    form = html.fromstring((await authority.client.get(address)).text).get_element_by_id("form")
    typed = {}
    for name, text in form.form_values():
        typed.setdefault(name, []).append(text)
    review = await authority.client.post(address, data=typed | {"basis": "Quy chế số 2"})
    [event] = html.fromstring(review.text).xpath("//@data-event")
    assert json.loads(event)["data"]["voting"]["quorum"]["num"] == 3
    assert ["xếp loại" in row[0] for row in differences(review)] == [True, True]
    assert "sẽ không có các mức xếp loại như năm trước" in review.text


async def test_last_years_classes_are_shown_before_they_are_adopted(authority):
    tab = await authority.unit("CC").client.get(f"/ban-lam-viec/CC/nam/{NEXT}/quy-che")
    assert "Năm trước: Tốt từ 0" in tab.text


async def test_a_year_that_got_its_rulebook_without_classes_can_still_keep_last_years(authority):
    chair = authority.unit("CC")
    assert await chair.sign({KEPT: "yes", "xep-loai/+0/ten": ""}, NEXT) == ["rulebook-adopted"]
    assert await chair.sign({}, NEXT) == []

    assert await chair.sign({"quy-che/xep-loai-nhu-nam-truoc": "yes"}, NEXT) == ["classes-adopted"]
    assert "Tốt" in (await chair.values("quy-che", cycle=NEXT)).values()


async def test_the_review_warns_if_another_total_inherits_the_class_thresholds(tmp_path):
    classes = {"xep-loai/+1/ten": "Xuất sắc", "xep-loai/+1/tu": "90"}
    office = await after_conference(tmp_path, more=OWN_RULES | classes)
    await office.sign({KEPT: ""}, NEXT)
    doubled = {"quy-che/bang-diem": scoring_table(("1", 120), ("2", 80))}
    warning = "các mức xếp loại vẫn như năm trước"
    review = await office.post("", doubled, NEXT)
    assert f"từ 100,0 thành 200,0, nhưng {warning} (từ 90,0 điểm)" in review.text

    shown = await office.values("quy-che", doubled, NEXT)
    [least] = (key for key, text in shown.items() if key.endswith("/tu") and text == "90")
    for draft in (IMPORTED, doubled | {least: "180"}):
        review = await office.post("", draft, NEXT)
        assert differences(review)
        assert warning not in review.text
