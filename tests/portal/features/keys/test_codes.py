"""One sign-in code for all of a person's keys: adding, confirming, revoking and replacing them in a browser."""

import pytest
from playwright.sync_api import expect

from tests.portal.features.keys.code_site import CODE, PASSPHRASE, MembersOnlySite, Site
from tests.portal.support.joining import begin_replacing, enter_code, join, save_code, sign_at_desk
from tests.portal.support.open_desk import AUTHORITY
from tests.shared.server.browser.door import sealed
from tests.shared.server.browser.legible import legible
from tests.shared.server.browser.sign_in_codes import code_of
from thidua.contracts import units as u
from thidua.signing import Algorithm, SigningKey

pytestmark = pytest.mark.page

STORE_AS_RELEASED = """async (copy) => {
  const request = indexedDB.open("thidua", 1);
  const stores = { keys: ["root", "kid"], open: "root", outbox: "id" };
  request.onupgradeneeded = () => Object.entries(stores).map(([name, keyPath]) => request.result.createObjectStore(name, { keyPath }));
  await new Promise((resolve) => { request.onsuccess = resolve; });
  const { pem, ...fields } = copy.record;
  const raw = await (await import("/ban-lam-viec/tep/pkcs8.js")).readKeyFile(pem, copy.passphrase);
  const key = await crypto.subtle.importKey("pkcs8", raw, { name: "ECDSA", namedCurve: "P-256" }, false, ["sign"]);
  const transaction = request.result.transaction(["keys", "open"], "readwrite");
  transaction.objectStore("keys").put(copy.record);
  transaction.objectStore("open").put({ ...fields, key, used: Date.now() });
  sessionStorage.setItem("thidua/present", "1");
  await new Promise((resolve) => { transaction.oncomplete = resolve; });
}"""
"""Write the records that 0.6.0 kept for an unlocked key."""


def test_a_code_is_saved_before_its_key_is_registered_and_awaits_confirmation_on_any_device(
    tmp_path, new_page
):
    with Site(tmp_path, judge_version=u.InvitationIssued.SINCE) as site:
        site.add_units("LCA")
        site.register("LCA/van-thu", site.key_of(CODE, 0))
        shared = new_page()
        shared.set_viewport_size({"width": 360, "height": 740})
        site.sign_in(shared, CODE)
        shared.goto(site.invite("LCA"))
        entries = len(site.door.raw)
        shared.locator("#join [type=submit]").click()
        expect(shared.locator("#outcome")).to_contain_text("dành cho ai")
        shared.get_by_label("Cho người khác").check()
        shared.locator("#join [type=submit]").click()
        expect(shared.locator("#outcome")).to_contain_text("Hãy lưu, in hoặc chép mã")
        assert len(site.door.raw) == entries
        legible(shared, tmp_path / "join.png")
        shared.emulate_media(media="print")
        expect(shared.get_by_text("Ai có mã này đều ký được")).to_be_visible()
        shared.emulate_media(media="screen")
        code = save_code(shared)
        shared.locator("#join [type=submit]").click()
        expect(shared.locator("#waiting")).to_be_visible()
        check_code = shared.locator("#check-code").inner_text()
        shared.goto(site.url("/ban-lam-viec/LCA"))
        expect(shared.locator("#key")).to_contain_text("Chưa đăng nhập")

        other = new_page()
        other.goto(site.url("/ban-lam-viec/khoa"))
        for wrong, message in (
            (f"{code[:14]}000000{code[20:]}", "Nhóm thứ 3"),
            (code_of(bytes(16)), "không thuộc sổ này"),
        ):
            enter_code(other, wrong)
            expect(other.locator("#outcome")).to_contain_text(message)
        enter_code(other, code)
        expect(other.locator("#unconfirmed")).to_contain_text(check_code)
        legible(other, tmp_path / "sign-in.png")
        site.register("LCA/van-thu-2", site.key_of(code, 0))
        sign_at_desk(other, site.url(""), "LCA")


@pytest.mark.usefixtures("allow_errors")
def test_a_secretary_has_one_code_for_her_offices_until_one_of_its_keys_is_revoked(tmp_path, page):
    with MembersOnlySite(tmp_path) as site:
        site.publish_event(u.RecordingOfficeNamed(name_vi="Sở Văn hóa LCA"))
        code = join(page, site.invite(AUTHORITY), PASSPHRASE)
        site.add_units("LCA", "HGI", "CBG")
        page.locator("#next").click()
        page.get_by_role("link", name="Nhận thêm khóa của đơn vị mình: Sở LCA").click()
        page.locator("#own-code-text").fill(PASSPHRASE)
        page.locator("#add [type=submit]").click()
        page.locator("#next").click()
        expect(page.locator("#key")).to_contain_text("Đã đăng nhập: Sở LCA – Văn thư")
        expect(page.locator("#offer-unit")).to_be_hidden()

        def accept_as_herself(office):
            page.goto(site.invite(office))
            page.get_by_label("Cho tôi").check()
            page.locator("#own-code-text").fill(code)
            page.locator("#join [type=submit]").click()

        accept_as_herself("HGI")
        expect(page.locator("#joined")).to_be_visible()
        sign_at_desk(page, site.url(""), "HGI")

        page.goto(site.url("/ban-lam-viec/khoa/thu-hoi"))
        for kid in (f"{AUTHORITY}/van-thu", "HGI/van-thu"):
            page.get_by_label(kid).check()
        page.get_by_label("chuyển công tác").check()
        legible(page, tmp_path / "revoke.png")
        page.once("dialog", lambda dialog: dialog.accept())
        page.locator("#revoke [type=submit]").click()
        expect(page.locator("#outcome")).to_contain_text("Đã thu hồi")
        expect(page.locator("#revocable label")).to_have_count(1)
        expect(page.locator("#revocable label")).to_contain_text("LCA/van-thu")
        sign_at_desk(page, site.url(""), "LCA")

        accept_as_herself("CBG")
        expect(page.locator("#outcome")).to_contain_text("không nhận thêm khóa")
        second_code = save_code(page)
        page.locator("#join [type=submit]").click()
        expect(page.locator("#joined")).to_be_visible()
        assert site.keys_of(second_code) == {0: ("CBG/van-thu", "active")}
        assert site.keys_of(code) == {
            0: (f"{AUTHORITY}/van-thu", "revoked"),
            1: ("LCA/van-thu", "active"),
            2: ("HGI/van-thu", "revoked"),
        }

        page.locator("#next").click()
        page.get_by_role("button", name="Đăng xuất").click()
        page.locator("#key").get_by_role("button", name="Đăng nhập").click()
        expect(page.locator("#stored-kid")).to_have_text("Sở LCA – Văn thư")
        page.locator("#stored-words").fill(PASSPHRASE)
        page.locator("#stored [type=submit]").click()
        expect(page.locator("#key").get_by_role("link", name="Sở LCA")).to_be_visible()


@pytest.mark.usefixtures("allow_errors")
def test_an_interrupted_replacement_is_finished_on_another_device_past_a_gap(tmp_path, new_page):
    with Site(tmp_path) as site:
        site.add_units("LCA", "HGI")
        site.register("LCA/van-thu", site.key_of(CODE, 1))
        site.register("HGI/van-thu", site.key_of(CODE, 15), "prepare")
        first = new_page()
        begin_replacing(first, site.url(""), CODE)
        code = save_code(first)
        site.is_cut = True
        first.locator("#replace [type=submit]").click()
        expect(first.locator("#outcome")).to_contain_text("chưa biết sổ đã ghi")
        first.close()
        site.is_cut = False

        second = new_page()
        site.sign_in(second, CODE)
        expect(second.locator("#offer-resume")).to_be_visible()
        begin_replacing(second, site.url(""), CODE)
        second.locator("#own-code-text").fill(code)
        second.locator("#replace [type=submit]").click()
        expect(second.locator("#outcome")).to_contain_text("Đã thay mã")
        assert site.keys_of(CODE) == {1: ("LCA/van-thu", "rotated"), 15: ("HGI/van-thu", "rotated")}
        assert site.keys_of(code) == {
            0: ("LCA/van-thu-2", "active"),
            1: ("HGI/van-thu-2", "active"),
        }


def test_a_key_that_0_6_0_stored_opens_and_gets_a_code_but_is_not_offered_once_revoked(
    tmp_path, page
):
    with Site(tmp_path) as site:
        site.add_units("LCA")
        key = SigningKey.generate(Algorithm.ES256)
        site.register("LCA/giam-doc", key)
        record = {"root": site.root, "kid": "LCA/giam-doc", "source": "/units/LCA", "alg": "ES256"}
        record |= {
            "spki": key.verifying_key.spki,
            "use": "sign",
            "pem": sealed(key, PASSPHRASE).decode(),
        }
        page.goto(site.url("/ban-lam-viec"))
        page.evaluate(STORE_AS_RELEASED, {"record": record, "passphrase": PASSPHRASE})
        page.goto(site.url("/ban-lam-viec/khoa"))
        page.locator("#close").click()
        page.locator("#stored-words").fill(PASSPHRASE)
        page.locator("#stored [type=submit]").click()
        page.locator("#offer-code").click()
        code = save_code(page)
        page.locator("#add [type=submit]").click()
        expect(page.locator("#next")).to_be_visible()
        assert site.keys_of(code) == {0: ("LCA/giam-doc-2", "active")}

        site.publish_event(u.KeyRevoked(kid="LCA/giam-doc", reason="Mất tệp khóa"))
        page.goto(site.url("/ban-lam-viec/khoa"))
        page.locator("#close").click()
        expect(page.locator("#by-code")).to_be_visible()
        expect(page.locator("#stored")).to_be_hidden()
        [root] = page.request.get(site.url(f"/dang-nhap/khoa/{site.root}")).json()["keys"]
        assert root["offers"] == {}
