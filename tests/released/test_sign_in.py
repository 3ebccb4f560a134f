"""A release's sign-in code gives the same keys, and the copy that it stored in a browser still opens."""

import json
import unicodedata

import pytest

from tests.portal.features.keys.code_site import Site
from tests.released.opened import releases_with, unpacked
from tests.shared.server.browser.fixtures import browser, errors, new_page, page

__all__ = ["browser", "errors", "new_page", "page"]

pytestmark = pytest.mark.page

STORE_AS_RELEASED = """async (text) => {
  const binary = (_, value) => (value?.Uint8Array ? new Uint8Array(value.Uint8Array) : value?.ArrayBuffer ? new Uint8Array(value.ArrayBuffer).buffer : value);
  const request = indexedDB.open("thidua", 1);
  const stores = { keys: ["root", "kid"], open: "root", outbox: "id" };
  request.onupgradeneeded = () => Object.entries(stores).map(([name, keyPath]) => request.result.createObjectStore(name, { keyPath }));
  await new Promise((resolve) => { request.onsuccess = resolve; });
  const transaction = request.result.transaction("keys", "readwrite");
  transaction.objectStore("keys").put(JSON.parse(text, binary));
  await new Promise((resolve) => { transaction.oncomplete = resolve; });
  request.result.close();
}"""
OPEN_COPY = """async ([{ root, codeId }, passphrase]) => {
  const { storedCode } = await import("/ban-lam-viec/tep/code_copies.js");
  return storedCode(root, [codeId], passphrase).catch((fault) => ({ wrong: fault.path }));
}"""
DERIVE_KEYS = """async ([code, root]) => {
  const { deriveKeys } = await import("/ban-lam-viec/tep/sign_in_code.js");
  return (await deriveKeys(code, root)).map(({ spki }) => spki);
}"""


@pytest.mark.parametrize("release", releases_with("sign-in"))
def test_its_stored_code_opens_with_a_vietnamese_passphrase_and_gives_the_same_keys(
    release, tmp_path, page
):
    folder = unpacked("sign-in", tmp_path / "recorded", release)
    recorded = json.loads((folder / "sign-in.json").read_text(encoding="utf-8"))
    code, copy, passphrase = recorded["code"], recorded["copy"], recorded["passphrase"]

    with Site(tmp_path) as site:
        # This address runs no script, so the release's database exists before today's code opens it.
        page.goto(site.url("/ban-lam-viec/tep/store.js"))
        page.evaluate(STORE_AS_RELEASED, json.dumps(copy))
        page.goto(site.url("/ban-lam-viec/khoa"))

        # Vietnamese input methods differ in whether they compose a letter with its marks.
        for form in ("NFC", "NFD"):
            assert page.evaluate(OPEN_COPY, [copy, unicodedata.normalize(form, passphrase)]) == code
        assert page.evaluate(OPEN_COPY, [copy, passphrase[:-1] + "o"]) == {"wrong": "passphrase"}
        keys = page.evaluate(DERIVE_KEYS, [code, copy["root"]])

    assert keys == copy["spkis"]
    assert keys[0] == copy["shown"]["spki"]
