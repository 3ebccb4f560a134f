"""The share, the credential, the receipts and the verified log that a release kept in a browser can still be used."""

import json
import shutil

import pytest
from typer.testing import CliRunner

from tests.portal.features.secret_ballots.ceremony import PATH, press, reaches
from tests.portal.support.sitting import open_key
from tests.released.opened import releases_with, unpacked
from tests.released.resumed_desk import ResumedDesk
from tests.released.write_browser import VOTER, call_voting_page, save_receipts
from tests.shared.server.browser.fixtures import browser, errors, new_page, page
from thidua.cli.app import app
from thidua.signing import Algorithm, SigningKey

__all__ = ["browser", "errors", "new_page", "page"]

STORE_AS_RELEASED = """async ([store, text]) => {
  const records = JSON.parse(text, (_, value) => {
    if (value?.$class) return new globalThis[value.$class](value.items);
    if (value?.$constant === "undefined") return undefined;
    return value?.$constant ? Number(value.$constant) : value;
  });
  for (const secret of records.flatMap(Object.values).filter((value) => value?.key?.kty)) {
    secret.key = await crypto.subtle.importKey("jwk", secret.key, "AES-GCM", false, ["encrypt", "decrypt"]);
    secret.iv = new Uint8Array(secret.iv);
    secret.box = new Uint8Array(secret.box).buffer;
  }
  const request = indexedDB.open(`thidua-${store}`, 1);
  request.onupgradeneeded = () => {
    const created = request.result.createObjectStore(store, { keyPath: "id" });
    records.forEach((record) => created.put(record));
  };
  await new Promise((resolve) => { request.onsuccess = resolve; });
  request.result.close();
}"""


@pytest.fixture(params=releases_with("browser"))
def recording(request, tmp_path):
    return unpacked("browser", tmp_path / "recording", request.param)


@pytest.mark.page
def test_its_share_decrypts_and_its_credential_receipts_and_log_are_found(
    recording, page, tmp_path
):
    stores = json.loads((recording / "stores.json").read_text())
    has_log = (recording / "logs.json").exists()
    if has_log:
        stores["logs"] = json.loads((recording / "logs.json").read_text())
    shutil.copytree(recording / "keys", tmp_path / "site" / "keys")
    with ResumedDesk(recording, tmp_path / "site", is_sandbox=True) as site:
        # This address runs no script, so the release's databases exist before today's code opens them.
        page.goto(site.url("/ban-lam-viec/tep/store.js"))
        for name, records in stores.items():
            page.evaluate(STORE_AS_RELEASED, [name, json.dumps(records)])

        assert save_receipts(page, site) == (recording / "receipts.jws").read_text()
        kept = call_voting_page(page, "keptFor", VOTER)
        assert kept == {"code": VOTER["code"], "tracker": VOTER["tracker"]}

        requested = []
        page.on("request", lambda request: requested.append(request.url))
        page.goto(site.url(PATH))
        key = SigningKey.from_pem((recording / "keys" / "DBN.pem").read_bytes(), Algorithm.PS256)
        open_key(page, site.founding.root.verifying_key.spki, key, "DBN/1", "/units/DBN")
        press(page, "decrypt")
        reaches(page, "finished")
        # A stored log that cannot be used is silently downloaded again, so only the requests tell.
        assert any("/archive/tile/entries/000" in url for url in requested) == (not has_log)
        page.close()


@pytest.mark.slow
def test_its_file_of_receipts_with_their_events_verifies(recording):
    options = ["--policy", recording / "policy.txt", "--receipts", recording / "receipts.jws"]
    result = CliRunner().invoke(app, ["verify", *map(str, [recording / "archive", *options])])
    assert "V18 ✓ đúng / passed (5)" in result.output
    # The in-process site publishes no hashes of its read models, so V15 alone stays open.
    assert (result.exit_code, result.output.count("NOT CHECKED")) == (9, 1)
