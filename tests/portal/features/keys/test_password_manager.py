"""The forms give a password manager a registered sign-in code and nothing else, and never put a code into a text field."""

import pytest
from playwright.sync_api import expect

from tests.portal.features.keys.code_site import CODE, PASSPHRASE, MembersOnlySite, Site
from tests.portal.support.joining import join
from tests.shared.server.browser.legible import legible
from tests.shared.server.browser.password_fields import savable_fields

pytestmark = pytest.mark.page

RECORD_OFFERS = """
globalThis.offered = [];
globalThis.PasswordCredential = function (given) { Object.assign(this, given); };
navigator.credentials.store = async ({ password }) => offered.push(password);
"""


def test_a_password_manager_is_offered_only_a_code_that_has_a_key(tmp_path, page):
    page.add_init_script(RECORD_OFFERS)
    with Site(tmp_path) as site:
        site.add_units("LCA", "HGI")
        code = join(page, site.invite("LCA"), PASSPHRASE)
        assert page.evaluate("offered") == [code]

        page.goto(site.url("/ban-lam-viec/khoa"))
        page.locator("#passphrase summary").click()
        page.locator("#current").fill(PASSPHRASE)
        assert savable_fields(page) == ["sign-in-code"]
        page.goto(site.url("/ban-lam-viec/khoa/moi"))
        assert savable_fields(page) == []

        page.goto(site.invite("HGI"))
        page.get_by_label("Cho tôi").check()
        assert savable_fields(page) == ["code-password", "own-code-text"]
        page.locator("#own-code-text").fill(PASSPHRASE)
        assert savable_fields(page) == ["code-password"]
        expect(page.locator("#code-password")).to_have_value("")
        page.locator("#join [type=submit]").click()
        expect(page.locator("#joined")).to_be_visible()
        assert page.evaluate("offered") == []


@pytest.mark.usefixtures("allow_errors")
def test_the_sign_in_page_asks_for_the_code_alone_and_shows_its_groups_outside_the_field(
    tmp_path, page
):
    with MembersOnlySite(tmp_path) as site:
        site.add_units("LCA")
        site.register("LCA/van-thu", site.key_of(CODE, 0))
        page.set_viewport_size({"width": 360, "height": 740})
        page.goto(site.url("/ban-lam-viec/khoa"))
        expect(page.locator("#ready")).to_be_hidden()
        assert savable_fields(page) == ["sign-in-code"]
        field = page.locator("main input:visible:not([type=checkbox])")
        expect(field).to_have_id("sign-in-code")

        groups = page.locator("#code-groups button")
        field.fill(f"{CODE[:14]}999999{CODE[20:]}".replace("-", ""))
        expect(groups).to_have_count(0)
        page.get_by_label("Hiện mã").check()
        groups.nth(2).click()
        page.keyboard.type(CODE[14:20])
        expect(groups).to_have_text(CODE.split("-"))
        expect(field).to_have_attribute("type", "password")
        legible(page, tmp_path / "sign-in.png")
        page.locator("#by-code [type=submit]").click()
        expect(page.locator("#open-name")).to_contain_text("Văn thư")
