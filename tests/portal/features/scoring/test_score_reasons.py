"""A unit sees a total only when it is one, and the cluster's own reason for each change. AA is the chair."""

import pytest
from lxml import html
from playwright.sync_api import expect

from tests.portal.features.workspace.grid_page import cell, finish, review
from tests.portal.features.workspace.office import CYCLE, SET_UP, new_cluster, scores, text_of
from tests.portal.support.sitting import open_key

BONUS = "CC/thuong-nhap-thay"
CLAIM = "Hai mô hình được công nhận"
WHY = "Thiếu kế hoạch phát động đợt 2"
UNEXPLAINED = "Ký mà không nêu lý do"


async def claimed(folder):
    """Return the chair and CC, which claims 58, 38 and a bonus of 2."""
    authority = new_cluster(folder)
    await authority.sign(SET_UP)
    unit = authority.unit("CC")
    bonus = {f"tu-cham/{BONUS}": "2", f"ghi-chu/{BONUS}": CLAIM}
    await unit.sign(scores("tu-cham", CC=(58, 38)) | bonus)
    return authority.unit("AA"), unit


@pytest.fixture
async def offices(tmp_path):
    return await claimed(tmp_path)


async def standing(unit):
    page = html.fromstring((await unit.client.get("/ban-lam-viec/CC")).text)
    [section] = page.xpath("//section[contains(@class, 'standing')]")
    return " ".join(section.text_content().split())


async def test_a_partly_scored_unit_is_told_what_remains_instead_of_a_total(offices):
    chair, unit = offices
    lowered = scores(CC=("55,5", None))
    assert "chưa có tổng điểm: Đơn vị CC (1)" in (await chair.post("", lowered)).text
    await chair.sign(lowered)

    assert "còn 1 tiêu chí chưa chấm (2)" in await standing(unit)
    assert (await standing(unit)).count("55,5") == 2
    assert "Tổng 100 98 còn 1 tiêu chí" in text_of(await unit.tab("diem"))

    rest = scores(CC=(None, 38))
    assert "ky/ly-do" not in (await chair.post("", rest)).text.partition('id="back"')[0]
    await chair.sign(rest)
    assert "93,5 điểm" in await standing(unit)


async def test_the_review_asks_about_other_points_until_they_have_a_reason(offices):
    chair, unit = offices
    lowered = scores(CC=(55, 38))
    assert UNEXPLAINED in (await chair.post("", lowered)).text
    explained = lowered | {"ly-do-cham/CC/1": WHY}
    assert UNEXPLAINED not in (await chair.post("", explained)).text

    await chair.sign(explained)

    assert f"Lý do: {WHY}" in await standing(unit)


async def test_corrected_points_take_the_reason_for_the_correction_and_show_their_history(offices):
    chair, unit = offices
    await chair.sign(scores(CC=(55, 38)) | {"ly-do-cham/CC/1": "Thiếu minh chứng"})

    await chair.sign(scores(CC=(None, 36)) | {"ky/ly-do": WHY})

    first, second = (await standing(unit)).split("Tiêu chí 2")[:2]
    assert "Lý do: Thiếu minh chứng" in first
    assert f"Lý do: {WHY}" in second
    tab = html.fromstring(await chair.tab("diem"))
    [position] = tab.xpath("//td[@data-slot='cum-cham/CC/2']/@data-entry")
    history = html.fromstring((await chair.client.get(f"/su-kien/{position}")).text)
    changes = [one.text_content() for one in history.get_element_by_id("changes")]
    assert [text.rpartition(": ")[2] for text in changes] == ["38 → 36", f"– → {WHY}"]


@pytest.mark.parametrize(
    ("points", "typed", "read"),
    [
        ("1", "", "Không ghi lý do."),
        ("1", WHY, f"Lý do: {WHY}"),
        ("2", "", f"Lý do: Theo đề nghị của đơn vị: {CLAIM}"),
    ],
)
async def test_a_units_words_are_never_the_chairs_reason(offices, points, typed, read):
    chair, unit = offices

    await chair.sign(
        scores(CC=(58, 38)) | {f"cum-cham/{BONUS}": points, f"ly-do-diem/{BONUS}": typed}
    )

    assert read in await standing(unit)
    assert f"Lý do: {CLAIM}" not in await standing(unit)


async def test_a_correction_form_that_a_colleague_overtook_shows_both_values(offices):
    chair, _ = offices
    await chair.sign(scores(CC=(58, 38)) | {f"cum-cham/{BONUS}": "2"})
    form = f"/ban-lam-viec/AA/dinh-chinh.{len(chair.desk.door.raw):08}"
    await chair.sign({f"cum-cham/{BONUS}": "1"})

    page = html.fromstring((await chair.client.post(form, data={"points": "1,5"})).text)

    assert "Điểm: 2 → 1" in page.get_element_by_id("changes").text_content()
    assert "1,5" in page.xpath("string(//li[@class='written'])")
    [address] = page.xpath("//button/@formaction")
    moved = await chair.client.post(address, data=dict(page.xpath("//main//form")[0].form_values()))
    assert html.fromstring(moved.text).xpath("//input[@name='points']/@value") == ["1,5"]


@pytest.mark.page
def test_the_chair_lowers_one_score_and_the_unit_reads_why(page, tmp_path):
    chair, _ = finish(claimed(tmp_path))
    with chair.desk as desk:
        page.goto(desk.url("/ban-lam-viec/AA"))
        signer = chair.signer
        open_key(page, desk.founding.root.verifying_key.spki, signer.key, signer.kid, signer.source)
        page.goto(desk.url(f"/ban-lam-viec/AA/nam/{CYCLE}/diem"))
        page.locator("body.ready").wait_for(state="attached")
        cell(page, "cum-cham/CC/1").fill("55,5")
        page.keyboard.press("Tab")
        cell(page, "ly-do-cham/CC/1").fill(WHY)
        review(page)
        page.locator("#sign").click()
        expect(page.locator("#outcome")).to_contain_text("Đã ghi tất cả")

        page.set_viewport_size({"width": 360, "height": 740})
        page.goto(desk.url("/ban-lam-viec/CC"))

        expect(page.locator(".standing")).to_contain_text("còn 1 tiêu chí chưa chấm")
        expect(page.locator(".standing")).to_contain_text(f"Lý do: {WHY}")
        expect(page.locator(".standing .figure strong")).to_have_count(0)
