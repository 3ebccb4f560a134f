"""The officer's page: what a dossier lacks by the authority's own list, and its return with a reason."""

from __future__ import annotations

from typing import TYPE_CHECKING

import pytest

from tests.portal.desk.open_desk import AUTHORITY, OpenDesk
from tests.portal.desk.test_browser import click_on
from tests.portal.pages.html import Page
from thidua.contracts import ballots as b

if TYPE_CHECKING:
    from pathlib import Path

    from services.tools.scenarios.format import Line
    from tests.shared.browser.chromium import Browser

pytestmark = pytest.mark.page
PAGE = f"/ban-lam-viec/{AUTHORITY}/ho-so/{AUTHORITY}/BGPB/2020"


def returns(line: Line) -> bool:
    return line.type == b.DossierReturned.TYPE


def card(browser: Browser, unit: str) -> str:
    """What the page says of a unit's dossier."""
    return str(
        browser.run(
            "[...document.querySelectorAll('.steps > li')]"
            f".find((one) => one.innerText.includes({unit!r})).innerText"
        )
    )


def signs(browser: Browser) -> None:
    click_on(browser, "Kiểm tra và xem lại")
    browser.until("document.getElementById('sign')?.disabled === false")
    browser.click("sign")
    browser.until("document.getElementById('outcome').textContent.includes('Đã ghi')")


def test_an_officer_sets_the_list_sees_what_is_missing_and_returns_the_dossier(
    clean: Browser, tmp_path: Path
) -> None:
    with OpenDesk(tmp_path, returns) as desk:
        desk.sit_down(clean)
        clean.open(desk.url(PAGE))
        whole = clean.run("document.documentElement.outerHTML")
        assert Page.read(f"<!doctype html>{whole}").faults == []
        assert "Thiếu" not in card(clean, "Lạng Sơn")
        click_on(clean, "Quy định danh mục")
        clean.click("o-basis")
        clean.type("QĐ 45/QĐ-BVHTTDL")
        signs(clean)

        clean.open(desk.url(PAGE))
        assert "Thiếu: Biên bản họp Hội đồng" in card(clean, "Lạng Sơn")
        assert "Thiếu" not in card(clean, "Lào Cai")
        clean.open(desk.url("/ban-lam-viec/LSN"))
        assert "Còn thiếu 1: Biên bản họp Hội đồng" in clean.text()
        assert clean.run("document.querySelectorAll('[data-archive]').length") == 1
        clean.open(desk.url(PAGE))
        clean.run(
            "[...document.querySelectorAll('.steps > li')].find((one) => one.innerText.includes('Lạng Sơn'))"
            ".querySelector('.says a:last-of-type').id = 'return'"
        )
        clean.click("return")
        clean.until("document.getElementById('o-missing')?.value.includes('Biên bản họp Hội đồng')")
        clean.click("o-reason")
        clean.type("Hồ sơ thiếu biên bản")
        signs(clean)

        clean.open(desk.url(PAGE))
        told = card(clean, "Lạng Sơn")
        assert "Hồ sơ thiếu biên bản" in told
        assert "Bổ sung hồ sơ (đơn vị): hạn" in told
