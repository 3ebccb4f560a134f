"""The tables of a year in a browser: the keyboard, pasting, the draft, and signing."""

import pytest
from playwright.sync_api import expect

from tests.portal.features.workspace.grid_page import (
    cell,
    open_tab,
    paste,
    put_in_draft,
    review,
)
from tests.portal.features.workspace.office import SET_UP, day, new_cluster, scoring_table
from tests.shared.server.browser.axe import barriers

pytestmark = pytest.mark.page

TABLE = scoring_table(("1", 60), ("1.1", 20), ("1.2", 40), ("2", 40))


def sign(page, *answers):
    review(page, *answers)
    page.locator("#sign").click()
    expect(page.locator("#outcome")).to_contain_text("Đã ghi tất cả")


@pytest.fixture
def desk(page, tmp_path):
    """A year that is set up, with its Scores tab in *page*."""
    with new_cluster(tmp_path).desk as desk:
        desk.sit_down(page)
        open_tab(page, desk, "quy-che")
        put_in_draft(page, SET_UP | {"quy-che/bang-diem": TABLE})
        page.reload()
        sign(page, "Quy chế số 1")
        open_tab(page, desk, "diem?don-vi=tat-ca")
        yield desk


def test_scores_are_typed_and_pasted_kept_over_a_reload_and_signed_once(page, desk):
    cell(page, "cum-cham/AA/1.1").focus()
    for keys in (
        "20",
        "Enter",
        "30,5",
        "ArrowDown",
        "40",
        "ArrowRight",
        "ArrowRight",
        "ArrowUp",
        "ArrowUp",
    ):
        page.keyboard.press(keys) if keys[0].isalpha() else page.keyboard.type(keys)
    expect(cell(page, "cum-cham/BB/1.1")).to_be_focused()
    paste(page, "10\t\t15\r\n20\t\t99\r\n30\t\t35\r\n")
    totals = page.locator("tr.total").first.locator("td")
    expect(totals.nth(2)).to_have_text("90,5")
    expect(cell(page, "cum-cham/CC/1.2")).to_have_attribute("aria-invalid", "true")
    expect(cell(page, "cum-cham/BB/1.1")).to_be_focused()
    assert barriers(page) == []

    page.reload()
    expect(cell(page, "cum-cham/CC/1.2")).to_have_value("99")
    cell(page, "cum-cham/CC/1.2").fill("39")
    cell(page, "diem/ngay-chot").fill(day("20/11"))
    review(page, "Bảng tổng hợp điểm")
    expect(page.locator("main")).to_contain_text("Không xếp hạng: Đơn vị DD")
    assert barriers(page) == []
    page.locator("#sign").click()
    expect(page.locator("#outcome")).to_contain_text("Đã ghi tất cả")

    page.get_by_role("link", name="Về năm thi đua").click()
    expect(page.locator("tr.total").last).to_have_text("Hạng 1 3 2")
    expect(page.locator("#to-review")).to_be_disabled()


def test_pasted_values_that_find_no_cell_are_reported_but_sums_are_not(page, desk):
    cell(page, "cum-cham/DD/1.2").focus()
    paste(page, "30\t7\n35\t8\n")
    expect(page.locator("#cell-info")).to_contain_text("(2): 7; 8")


def test_a_date_is_copied_down_a_column_and_the_draft_is_shared_by_the_tabs(page, desk):
    open_tab(page, desk, "bao-cao")
    cell(page, "bao-cao/yearly/BB/ngay").fill(day("18/11"))
    page.locator(".fill-down").first.click()
    expect(page.locator("#tables")).to_contain_text("muộn 3 ngày")
    assert barriers(page) == []
    open_tab(page, desk, "giao-uoc")
    expect(page.locator("#draft-state")).to_have_text("4 thay đổi chưa ký")
    assert barriers(page) == []


@pytest.mark.usefixtures("allow_errors")
def test_a_change_made_after_the_review_opened_stops_the_signature(page, desk, new_page):
    other = new_page()
    desk.sit_down(other)
    open_tab(other, desk, "diem")
    for one, points in ((page, "11"), (other, "12")):
        cell(one, "cum-cham/AA/1.1").fill(points)
        cell(one, "diem/ngay-cham").fill(day("20/11"))
    review(page, "Bảng tổng hợp điểm")
    sign(other, "Bảng tổng hợp điểm")

    page.locator("#sign").click()

    expect(page.locator("#wrong")).to_contain_text("Người khác vừa sửa ô này thành: 12")
    page.get_by_role("button", name="Dùng giá trị của tôi").click()
    expect(page.locator(".changes tbody tr")).to_have_text(["Đơn vị AA, 1.1: Cụm chấm 12 11"])


@pytest.mark.usefixtures("allow_errors")
def test_a_correction_that_a_colleague_overtakes_shows_both_values(page, desk, new_page):
    cell(page, "cum-cham/AA/1.1").fill("10")
    cell(page, "diem/ngay-cham").fill(day("20/11"))
    sign(page, "Bảng tổng hợp điểm")
    other = new_page()
    desk.sit_down(other)
    for one, points in ((page, "11"), (other, "12")):
        open_tab(one, desk, "diem")
        cell(one, "cum-cham/AA/1.1").fill(points)
        review(one, "Gõ nhầm số")

    def overtake(route):
        other.locator("#sign").click()
        expect(other.locator("#outcome")).to_contain_text("Đã ghi tất cả")
        route.continue_()

    page.route("**/v1/keys/**/head*", overtake, times=1)
    page.locator("#sign").click()

    expect(page.locator("#wrong")).to_contain_text(
        "Người khác vừa sửa ô này thành: 12", timeout=20_000
    )
    expect(page.get_by_role("button", name="Dùng giá trị của tôi: 11")).to_be_visible()


def test_on_a_phone_the_criterion_stays_in_view_of_the_cell_that_is_edited(page, desk):
    page.set_viewport_size({"width": 360, "height": 740})
    open_tab(page, desk, "diem?don-vi=AA")

    for key in ("ghi-chu/AA/1.1", "tu-cham/AA/1.1"):
        cell(page, key).focus()

        heading = cell(page, key).locator("xpath=ancestor::tr/th")
        name, edited = heading.bounding_box(), cell(page, key).bounding_box()
        expect(heading).to_be_in_viewport(ratio=1)
        assert edited["x"] + edited["width"] <= 360
        is_beside = name["x"] + name["width"] <= edited["x"] + 1
        is_above = name["y"] + name["height"] <= edited["y"] + 1
        assert is_above if key.startswith("ghi-chu") else is_beside


def test_what_is_typed_before_the_script_arrives_joins_the_draft(page, desk):
    put_in_draft(page, {"cum-cham/AA/2": "30", "cum-cham/BB/2": "31"})
    held = []
    page.route("**/year_tab.js", lambda route: held.append(route))  # noqa: PLW0108 - Playwright sets attributes on it
    with page.expect_request("**/year_tab.js"):
        page.reload(wait_until="commit")
    cell(page, "cum-cham/AA/2").fill("35")
    cell(page, "cum-cham/CC/2").fill("36")

    held[0].continue_()

    for unit, points in (("BB", "31"), ("AA", "35"), ("CC", "36")):
        expect(cell(page, f"cum-cham/{unit}/2")).to_have_value(points)
    expect(page.locator("#draft-state")).to_contain_text("3 thay đổi")
