"""Writes a browser's share, credential, receipts and verified log, at the moment when a ballot waits for that share."""

import json
import shutil

from playwright.sync_api import expect, sync_playwright

from tests.portal.features.secret_ballots.ceremony import Ceremony, press
from tests.portal.support.signing_desk import SigningDesk
from tests.released.write_desk import _copy_log
from tests.shared.server.browser.fixtures import PROGRAMS
from tests.support.paths import ROOT

VOTER = {"credential": "1234567", "code": "7RkwB-3xFhT9-aP2mZ-q5VdNc", "tracker": "dGhlbyBkw7Vp"}
# The wrapping keys could not be recorded otherwise. The test imports them as the release made them.
MAKE_KEYS_EXPORTABLE = """
const generateKey = crypto.subtle.generateKey.bind(crypto.subtle);
crypto.subtle.generateKey = (algorithm, _, uses) => generateKey(algorithm, true, uses);
"""
READ_STORE = """async (store) => {
  const { everything } = await import("/ban-lam-viec/tep/store.js");
  const records = await everything(store);
  for (const secret of records.flatMap(Object.values).filter((value) => value?.key instanceof CryptoKey)) {
    secret.key = await crypto.subtle.exportKey("jwk", secret.key);
    secret.iv = [...secret.iv];
    secret.box = [...new Uint8Array(secret.box)];
  }
  return records;
}"""
# JSON has no maps, sets or byte arrays, so each is written as its class and its items.
READ_LOGS = """async () => {
  const { everything } = await import("/ban-lam-viec/tep/store.js");
  return JSON.stringify(await everything("logs"), (_, value) => {
    const kind = value?.constructor.name;
    if (["Map", "Set", "Uint8Array"].includes(kind)) return { $class: kind, items: [...value] };
    if ([undefined, Infinity, -Infinity].includes(value)) return { $constant: String(value) };
    if (value === null || Number.isFinite(value) || ["Object", "Array", "String", "Boolean"].includes(kind)) return value;
    throw new Error(`cannot record a ${kind}: ${value}`);
  });
}"""
ENTRIES = 300
"""More than one bundle of the archive, so that a later visit has no need of the first."""


class SigningCeremony(SigningDesk, Ceremony):
    pass


def call_voting_page(page, function, argument):
    """Call the storage code of the voting page, which the in-process site does not serve."""
    script = ROOT / "services/ballots/page/static/voter.js"
    page.route("**/voter.js", lambda route: route.fulfill(path=script))
    call = "async ([name, value]) => (await import('/ban-lam-viec/tep/voter.js'))[name](value)"
    return page.evaluate(call, [function, argument])


def save_receipts(page, site):
    page.goto(site.url("/ban-lam-viec/khoa"))
    with page.expect_download() as saving:
        page.get_by_role("button", name="Lưu tệp biên nhận").click()
    return saving.value.path().read_text()


def record_browser(work, packed):
    program = next(filter(None, map(shutil.which, PROGRAMS)))
    expect.set_options(timeout=60_000)
    with SigningCeremony(work).pad(ENTRIES) as site, sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path=program).new_page()
        page.add_init_script(MAKE_KEYS_EXPORTABLE)
        site.sign_in(page)
        press(page, "agree")
        for name in ("committed", "published", "sealed", "confirmed"):
            site.take_round(name)
        site.confirm(page)
        site.vote()
        site.decrypt(1, 4)
        page.locator("form[name=decrypt] button:visible").wait_for()
        call_voting_page(page, "keepCode", VOTER)
        call_voting_page(page, "keepTracker", VOTER)
        (packed / "receipts.jws").write_text(save_receipts(page, site))
        stores = {name: page.evaluate(READ_STORE, name) for name in ("ballots", "receipts")}
        (packed / "logs.json").write_text(page.evaluate(READ_LOGS))
    (packed / "stores.json").write_text(json.dumps(stores))
    _copy_log(work, packed)
