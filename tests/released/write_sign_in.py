"""Writes a sign-in code, and its encrypted copy as a browser stores it after an invitation."""

import json
import shutil

from playwright.sync_api import sync_playwright

from tests.portal.features.keys.code_site import Site
from tests.portal.support.joining import join
from tests.portal.support.open_desk import AUTHORITY
from tests.shared.server.browser.fixtures import PROGRAMS

PASSPHRASE = "Đường lên Tây Bắc những mùa hoa nở"
READ_COPIES = """async () => {
  const { everything } = await import("/ban-lam-viec/tep/store.js");
  const isBinary = (value) => value instanceof ArrayBuffer || value instanceof Uint8Array;
  const plain = (_, value) => (isBinary(value) ? { [value.constructor.name]: [...new Uint8Array(value)] } : value);
  return JSON.stringify(await everything("keys"), plain);
}"""


def record_sign_in(work, packed):
    program = next(filter(None, map(shutil.which, PROGRAMS)))
    with Site(work) as site, sync_playwright() as playwright:
        page = playwright.chromium.launch(executable_path=program).new_page()
        code = join(page, site.invite(AUTHORITY), PASSPHRASE)
        [copy] = json.loads(page.evaluate(READ_COPIES))
    recorded = {"code": code, "passphrase": PASSPHRASE, "copy": copy}
    text = json.dumps(recorded, ensure_ascii=False)
    (packed / "sign-in.json").write_text(text, encoding="utf-8")
