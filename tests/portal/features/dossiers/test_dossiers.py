"""The officer's page: what a dossier lacks by the authority's own list, and its return with a reason."""

import re
from pathlib import Path

import pytest
from playwright.sync_api import Locator, Page, expect

from tests.portal.support.clicking import click_on
from tests.portal.support.html import Page as Html
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.portal.support.review_questions import confirm_all
from tests.shared.server.browser.actions import follow
from thidua.contracts import ballots as b
lazy from services.tools.demo.format import Line

pytestmark = pytest.mark.page
PAGE = f"/ban-lam-viec/{AUTHORITY}/ho-so/{AUTHORITY}/BGPB/2020"


def returns(line: Line) -> bool:
    return line.type == b.DossierReturned.TYPE


def card(page: Page, unit: str) -> Locator:
    """Locate the card of a unit's dossier."""
    return page.locator(".steps > li", has_text=unit).first


def signs(page: Page) -> None:
    click_on(page, "Kiểm tra và xem lại")
    expect(page.locator("#sign")).to_be_enabled()
    confirm_all(page)
    page.locator("#sign").click()
    expect(page.locator("#outcome")).to_contain_text("Đã ghi")


def test_an_officer_sets_the_list_sees_what_is_missing_and_returns_the_dossier(
    page: Page, tmp_path: Path
) -> None:
    with OpenDesk(tmp_path, returns) as desk:
        desk.sit_down(page)
        page.goto(desk.url(PAGE))
        whole = page.evaluate("document.documentElement.outerHTML")
        assert Html.read(f"<!doctype html>{whole}").faults == []
        assert "Thiếu" not in card(page, "Lạng Sơn").inner_text()
        click_on(page, "Quy định danh mục")
        page.locator("#o-basis").fill("QĐ 45/QĐ-BVHTTDL")
        signs(page)

        page.goto(desk.url(PAGE))
        assert "Thiếu: Biên bản họp Hội đồng" in card(page, "Lạng Sơn").inner_text()
        assert "Thiếu" not in card(page, "Lào Cai").inner_text()
        page.goto(desk.url("/ban-lam-viec/LSN"))
        assert "Còn thiếu 1: Biên bản họp Hội đồng" in page.locator("#noi-dung").inner_text()
        assert page.locator("[data-archive]").count() == 1
        page.goto(desk.url(PAGE))
        follow(card(page, "Lạng Sơn").locator(".says a:last-of-type").first)
        expect(page.locator("#o-missing")).to_have_value(re.compile("Biên bản họp Hội đồng"))
        page.locator("#o-reason").fill("Hồ sơ thiếu biên bản")
        signs(page)

        page.goto(desk.url(PAGE))
        told = card(page, "Lạng Sơn").inner_text()
        assert "Hồ sơ thiếu biên bản" in told
        assert "Bổ sung hồ sơ (đơn vị): hạn" in told
