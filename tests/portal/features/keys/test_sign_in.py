"""Signing in to a members-only installation in a browser, and what an anonymous visitor sees of a finished year."""

import pytest
from playwright.sync_api import expect

from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.page, pytest.mark.usefixtures("allow_errors")]

PASSPHRASE = "bốn từ dễ nhớ"
RANKING = f"/nam/{AUTHORITY}/BGPB/2020/xep-hang"
BEGIN_RENEWAL = """async () => {
  const { signInAgain } = await import("/ban-lam-viec/tep/signed_in.js");
  window.renewal = signInAgain();
}"""


class MembersOnlyDesk(OpenDesk):
    members_only = True


def test_a_key_or_a_read_token_signs_in_and_returns_to_the_page_asked_for(tmp_path, new_page):
    with MembersOnlyDesk(tmp_path, lambda line: "award-decided" in line.type) as desk:
        official, auditor = new_page(), new_page()
        auditor.goto(desk.url("/"))
        expect(auditor.get_by_role("table", name="Xếp hạng")).to_contain_text("Lào Cai")
        # The awards are proposed by now, but not decided.
        expect(auditor.get_by_role("table")).to_have_count(1)
        expect(auditor.locator("main")).not_to_contain_text("tự chấm")

        official.goto(desk.url(f"/ban-lam-viec/{AUTHORITY}/quyen-xem"))
        official.locator("#file-key").set_input_files(desk.keys / f"{AUTHORITY}.pem")
        official.locator("#file-words").fill(PASSPHRASE)
        official.locator("#file [type=submit]").click()
        expect(official.locator("#own-key")).to_contain_text("Đã đăng nhập")
        official.locator("#name").fill("Thanh tra Bộ")
        official.get_by_label("Kiểm toán, thanh tra").check()
        official.locator("#issue [type=submit]").click()
        expect(official.locator("#token")).to_be_visible()

        auditor.goto(desk.url(RANKING))
        expect(auditor.locator("#ready")).to_be_hidden()
        auditor.locator("#auditor summary").click()
        auditor.locator("#read-token-text").fill(official.locator("#token").inner_text())
        auditor.locator("#read-token [type=submit]").click()
        expect(auditor.get_by_role("link", name="Đăng xuất")).to_be_visible()
        assert auditor.url.endswith(RANKING)

        # A session that has ended is renewed without a question while the key is unlocked.
        official.context.clear_cookies()
        official.reload()
        expect(official.locator("#own-key")).to_contain_text("Đã đăng nhập")
        official.once("dialog", lambda dialog: dialog.accept())
        official.get_by_role("button", name="Thu hồi").click()
        expect(official.locator("#outcome")).to_contain_text("Đã thu hồi")
        assert auditor.reload().status == 401

        official.goto(desk.url(f"/ban-lam-viec/{AUTHORITY}"))
        expect(official.get_by_role("button", name="Đăng xuất")).to_be_visible()
        expect(official.locator(".masthead").get_by_text("Đăng xuất")).to_have_count(0)


def test_signing_out_during_a_slow_renewal_leaves_no_session(tmp_path, page):
    with MembersOnlyDesk(tmp_path, lambda line: "cycle-opened" in line.type) as desk:
        page.goto(desk.url(f"/ban-lam-viec/{AUTHORITY}"))
        page.locator("#file-key").set_input_files(desk.keys / f"{AUTHORITY}.pem")
        page.locator("#file-words").fill(PASSPHRASE)
        page.locator("#file [type=submit]").click()
        sign_out = page.get_by_role("button", name="Đăng xuất")
        expect(sign_out).to_be_visible()

        # A renewal first asks the server for its time, at this address.
        delayed = []
        page.route("**/session.js", lambda route: delayed.append(route))  # noqa: PLW0108 - Playwright cannot wrap a built-in method
        page.evaluate(BEGIN_RENEWAL)
        wait_until(lambda: page.evaluate("true") and delayed, "the renewal's request")
        sign_out.click()
        expect(page.get_by_role("link", name="Chưa đăng nhập")).to_be_visible()
        delayed[0].continue_()
        page.evaluate("window.renewal")
        page.unroute_all(behavior="ignoreErrors")

        assert page.reload().status == 401
