"""Forms of a registry with so many units and clusters that the user searches for them."""

from datetime import date

import httpx
import pytest
from lxml import html
from playwright.sync_api import expect

from services.portal.core.forms.forms import MAX_LISTED_OPTIONS
from tests.portal.features.home.screens import DESK, Screen, screen
from tests.portal.features.task_forms.award_decision import events
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.shared.server.browser.axe import barriers
from tests.support.clock import this_year
from thidua.contracts import units as u

COUNT = MAX_LISTED_OPTIONS + 1
HOME = f"{DESK}/{AUTHORITY}"
SINCE = {"valid_from": date(2020, 1, 1), "basis": "QĐ 1"}


@pytest.fixture(scope="module")
def desk(tmp_path_factory):
    with OpenDesk(tmp_path_factory.mktemp("registry")) as opened:
        for number in range(1, COUNT + 1):
            name = f"Phường {number}" if number > 1 else "Đông <b>Hà</b>"
            names = {"name_vi": name, "short_vi": name, "kind": "other", "province": "AA"}
            opened.publish_event(u.UnitRegisteredV2(unit=f"P{number}", **names, **SINCE))
            opened.publish_event(
                u.ClusterFormed(cluster=f"C{number}", name_vi=f"Cụm {number}", **SINCE)
            )
        yield opened


def search(desk, path, text):
    address = desk.url(f"{DESK}/lua-chon/{path}.json")
    found = httpx.get(address, params={"tim": text}, timeout=60).json()
    return found["total"], [match["value"] for match in found["matches"]]


def form_for_unit(desk, event):
    units = screen(desk, f"{HOME}/danh-muc/don-vi?tim=P31")
    return units.tree.xpath(f"//a[contains(@href, '/{event}.')]/@href")[0]


def test_a_search_ignores_diacritics_and_returns_the_first_matches_with_their_count(desk):
    assert search(desk, f"{AUTHORITY}/unit", "dong ha") == (1, ["P1"])
    assert search(desk, f"{AUTHORITY}/unit", "phuong") == (30, [f"P{n}" for n in range(2, 22)])
    assert search(desk, f"{AUTHORITY}/cluster", "cum 31") == (1, ["C31"])
    assert search(desk, f"{AUTHORITY}/cluster", "xã") == (0, [])
    assert search(desk, "owner", "")[1][:2] == [f"/authorities/{AUTHORITY}", "/units/P1"]
    for path in ("P1/unit", f"{AUTHORITY}/title"):
        assert httpx.get(desk.url(f"{DESK}/lua-chon/{path}.json")).status_code == 404


def test_a_form_lists_only_the_chosen_unit_and_keeps_it_after_an_error(desk):
    path = form_for_unit(desk, "membership-started")
    assert screen(desk, path).tree.xpath("//select[@name='unit']/option/@value") == ["", "P31"]
    response = httpx.post(desk.url(path), data={"unit": "P7", "cluster": "C9"})
    assert response.status_code == 422
    chosen = html.fromstring(response.text).xpath("//option[@selected]/text()")
    assert chosen == ["Cụm 9", "Phường 7"]


def test_a_batch_for_many_clusters_lists_each_of_them(desk):
    path = f"{HOME}/cung-luc/cycle-opened.{this_year()}"
    names = screen(desk, path).tree.xpath("//input[@name='viec']/@value")
    assert len(names) == COUNT
    review = httpx.post(desk.url(path), data={"basis": "KH 1", "viec": names[1:]}, timeout=60)
    assert "năm thi đua là năm dương lịch" in Screen(review).text
    assert len(events(review.text)) == COUNT - 1
    assert httpx.get(desk.url(f"{HOME}/cung-luc/cycle-opened.0000")).status_code == 404


@pytest.mark.page
def test_units_are_found_by_name_and_the_choice_survives_a_reload(desk, page):
    desk.sit_down(page)
    page.goto(desk.url(form_for_unit(desk, "unit-merged")))
    merged, receiving = page.get_by_role("searchbox").all()
    merged.fill("dong ha")
    expect(page.locator(".picker [role=status]").first).to_have_text("Tìm thấy 1.")
    page.get_by_label("Đông <b>Hà</b>").check()
    receiving.fill("phuong 29")
    receiving.press("Enter")
    page.locator("#o-into").select_option(label="Phường 29")
    page.locator("#o-basis").fill("QĐ 2")
    assert barriers(page) == []
    expect(page.locator("#told")).to_contain_text("Đã lưu nháp")
    page.reload()
    expect(page.locator("#told")).to_contain_text("Đã lấy lại")
    expect(page.locator("#o-into")).to_have_value("P29")
    page.get_by_role("button", name="Kiểm tra và xem lại").click()
    expect(page.locator("#review")).to_contain_text("Phường 31 Đông <b>Hà</b>")
    expect(page.locator("#review")).to_contain_text("Phường 29")

    page.goto(desk.url(f"{DESK}/khoa/moi"))
    expect(page.locator("#owner")).to_have_value(f"/authorities/{AUTHORITY}")
    page.get_by_role("searchbox").fill("phuong 30")
    page.locator("#owner").select_option("/units/P30")
    assert barriers(page) == []
