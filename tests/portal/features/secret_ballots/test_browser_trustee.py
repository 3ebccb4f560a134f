"""A trustee makes, uses and destroys her share in the browser, beside trustees that use the command line's code."""

import base64
import re
from datetime import timedelta

import pytest
from playwright.sync_api import expect

from tests.ballots.secret_ballots.phieu_kin import UUID
from tests.portal.features.secret_ballots.ceremony import OWNER, Ceremony, press, reaches
from tests.shared.server.browser.actions import screenshot
from thidua.contracts import secret_ballots as s
from thidua.log.entry import read_entry
from thidua.voting.group import BELENIOS_2048 as GROUP
from thidua.voting.rounds import published
from thidua.voting.sealing import seal_share

pytestmark = pytest.mark.page

SECRETS = """async () => {
  const { everything } = await import("/ban-lam-viec/tep/store.js");
  const { unwrapSecret } = await import("/ban-lam-viec/tep/device_secrets.js");
  const [{ party, share }] = await everything("ballots");
  const { seed, coefficients } = await unwrapSecret(party);
  return [await unwrapSecret(share), seed, ...coefficients];
}"""
STORED = """async () => {
  const { everything } = await import("/ban-lam-viec/tep/store.js");
  const records = await Promise.all(["ballots", "outbox", "receipts", "logs"].map(everything));
  return JSON.stringify([records, localStorage, sessionStorage], (_, value) => {
    if (value instanceof CryptoKey) return `a key, extractable: ${value.extractable}`;
    if (value instanceof ArrayBuffer) return new TextDecoder().decode(value);
    return value;
  });
}"""


def with_payloads(text):
    """Return *text* with the decoded content of every signed token in it."""
    parts = re.findall(r"\.(ey[\w-]+)\.", text)
    return text + "".join(base64.urlsafe_b64decode(part + "==").decode() for part in parts)


def test_a_share_outlasts_reloads_and_signing_out_stays_secret_and_is_destroyed(
    page, new_page, tmp_path
):
    sent = []
    page.on("request", lambda request: sent.append(f"{request.url} {request.post_data}"))
    page.set_viewport_size({"width": 390, "height": 844})
    with Ceremony(tmp_path) as site:
        site.sign_in(page)
        press(page, "agree")
        reaches(page, "keys")
        for name in ("committed", "published", "sealed", "confirmed"):
            site.take_round(name)
            page.reload()
        page.locator("[name=heard]").fill("A" * 16)
        press(page, "confirm")
        expect(page.get_by_text("Hai mã khác nhau")).to_be_visible()
        assert OWNER not in site.ballot.drilled
        expect(page.locator("[data-fill=least]")).to_contain_text("5 (để giữ kín phiếu cần 3;")
        screenshot(page, tmp_path / "confirm.png")
        site.confirm(page)
        secrets = page.evaluate(SECRETS)
        assert f"{GROUP.power(GROUP.g, int(secrets[0]))}" == site.ballot.confirmed[OWNER].public_key

        other_device = new_page()
        other_device.goto(page.url)
        reaches(other_device, "elsewhere")
        other_device.close()

        page.get_by_role("button", name="Đăng xuất").click()
        site.vote()
        press(page, "decrypt")
        expect(page.locator("[data-fill=problem]")).to_contain_text("Hãy đăng nhập")
        site.sign_in(page)
        second_tab = page.context.new_page()
        second_tab.goto(page.url)
        press(page, "decrypt")
        reaches(second_tab, "decrypted")
        second_tab.close()
        site.decrypt(1, 4)
        assert site.ballot.result.result == ((0, 7, 0), (0, 0, 7), (7, 0, 0))
        reaches(page, "finished")
        expect(page.locator("form[name=destroy]:visible")).to_have_count(0)

        stored = page.evaluate(STORED)
        visible = with_payloads(" ".join([stored, *sent]))
        assert "decryption_factors" in with_payloads(" ".join(sent))
        assert [secret for secret in secrets if secret in visible] == []
        assert stored.count("a key, extractable: false") == 2

        site.comes(site.now + timedelta(days=31))
        page.reload()
        press(page, "destroy")
        reaches(page, "destroyed")
        assert OWNER in site.ballot.destroyed
        assert not re.search("a key,|snapshot", page.evaluate(STORED))
        assert all(read_entry(1, raw).is_recorded for raw in site.door.raw[site.start :])
        page.close()


def test_after_a_key_replacement_she_goes_on_only_with_the_new_fingerprint(page, tmp_path):
    def type_fingerprint(fingerprint):
        page.locator("[name=minutes]").fill(fingerprint)
        press(page, "trust")

    with Ceremony(tmp_path) as site:
        site.sign_in(page)
        press(page, "agree")
        site.take_round("committed")
        old = site._archive.key_fingerprint()
        site.replace_log_key()

        reaches(page, "new-key")
        type_fingerprint(old)
        expect(page.get_by_text("Mã không khớp với khóa của sổ")).to_be_visible()
        screenshot(page, tmp_path / "new-key.png")
        page.reload()
        reaches(page, "new-key")
        type_fingerprint(site._archive.key_fingerprint().lower())
        reaches(page, "keys")
        page.reload()
        for name in ("published", "sealed", "confirmed"):
            site.take_round(name)
        reaches(page, "confirm")
        page.close()


def test_a_share_that_is_not_of_its_senders_polynomial_is_refused(page, tmp_path):
    def cheat(message):
        if message.owner != 4:
            return message
        key = published(site.ballot.published[OWNER], GROUP).reading_key
        sealed = seal_share(GROUP, UUID, (4, OWNER), key, 12345, site.chance)
        wrong = s.SealedShare(ephemeral=f"{sealed.ephemeral}", box=sealed.box)
        return message.model_copy(update={"shares": (wrong, *message.shares[1:])})

    with Ceremony(tmp_path) as site:
        site.sign_in(page)
        press(page, "agree")
        site.take_round("committed")
        site.take_round("published")
        site.take_round("sealed", cheat)

        reaches(page, "unsafe")
        expect(page.locator("[data-fill=fault]")).to_contain_text(
            re.compile("shares/4.*polynomial")
        )
        assert OWNER not in site.ballot.confirmed
        page.close()
