"""On a real members-only server, a restore loses a report or its file, and the unit brings it back in a browser."""

import shutil
from contextlib import closing

import httpx
import pytest
from playwright.sync_api import expect

import thidua
from tests.portal.support.sitting import open_key
from tests.shared.server.browser.actions import follow
from tests.support.clock import LAST_YEAR
from tests.support.waiting import PATIENCE, wait_until
from tests.tools.running.recovery import record, record_new_unit, root_publisher
from tests.tools.running.running import AUTHORITY, IDENTITY, ORIGIN, Served, succeeded
from thidua.client.door_client import Publisher
from thidua.client.uploads import EvidenceClient
from thidua.signing import Algorithm, SigningKey, possession_proof

pytestmark = [pytest.mark.page, pytest.mark.real_clock]

KID = "LCA/1"


def open_year(served):
    """Open the current year of a cluster with one unit, and return the cycle and that unit."""
    authority = root_publisher(served)
    key = SigningKey.generate(Algorithm.ES256)
    since = {"cluster": "TB", "valid_from": "2015-01-01", "basis": "QĐ 1"}
    registration = {
        "kid": KID,
        "owner": "/units/LCA",
        "alg": "ES256",
        "spki": key.verifying_key.spki,
        "proof": possession_proof(key, ORIGIN, KID),
    }
    cycle = f"{AUTHORITY}/TB/{LAST_YEAR}"
    record_new_unit(served.url, authority, "LCA")
    record(served.url, authority, "key-registered.v1", registration)
    record(served.url, authority, "cluster-formed.v1", {"name_vi": "Cụm Tây Bắc", **since})
    record(served.url, authority, "membership-started.v1", {"unit": "LCA", **since})
    record(served.url, authority, "cycle-opened.v1", {}, cycle)
    return cycle, Publisher(ORIGIN, "/units/LCA", KID, key)


def connect(served, unit):
    """Return the unit's program. Its outbox is the same for every server of the test."""
    folder = served.folder
    (folder / "lca.pem").write_bytes(unit.key.to_pem())
    settings = {
        "url": served.url,
        "origin": ORIGIN,
        "source": unit.source,
        "kid": KID,
        "key_file": "lca.pem",
        "outbox": "outbox",
    }
    lines = (f'{name} = "{value}"\n' for name, value in settings.items())
    (folder / "thidua.toml").write_text("".join(lines), encoding="utf-8")
    return thidua.connect(folder)


def missing_hashes(client):
    tasks = client.read("/v1/units/LCA/tasks").data
    return [task["file"]["sha256"] for task in tasks if task["file"]]


def test_a_file_that_a_restore_lost_is_named_until_its_unit_uploads_it_again(
    tmp_path, page, errors
):
    file = tmp_path / "bao-cao.pdf"
    file.write_bytes(b"%PDF-1.7\nbao cao nam")
    edited = tmp_path / "da-sua.pdf"
    edited.write_bytes(b"%PDF-1.7\nda sua")
    with Served(tmp_path) as served, Served(tmp_path, "restored") as restored:
        served.start(*IDENTITY, "--access", "members")
        cycle, unit = open_year(served)
        root = root_publisher(served).key.verifying_key.spki
        succeeded(
            served.admin(
                "backup",
                tmp_path / "backup",
                "--plain-keys",
                "--same-disk",
                "--keys",
                tmp_path / "keys",
            )
        )
        store = EvidenceClient(served.url, ORIGIN, KID, unit.key)
        sha256 = store.put(file, unit="LCA", subject=cycle)["hash"]
        cited = thidua.events.Evidence(sha256=sha256, bytes=file.stat().st_size, name=file.name)
        report = thidua.events.ReportSubmitted(unit="LCA", kind="yearly", evidence=(cited,))
        with closing(connect(served, unit)) as client:
            assert isinstance(client.publish(report, cycle, event_id="bao-cao"), thidua.Recorded)
        served.kill_all()

        shutil.copytree(tmp_path / "keys", restored.data / "secrets")
        succeeded(
            restored.admin(
                "restore", tmp_path / "backup", "--without-receipts", "--reason", "Máy chủ hỏng"
            )
        )
        restored.start()
        desk = f"{restored.url}/ban-lam-viec/LCA"
        assert httpx.get(f"{desk}/tep-thieu", timeout=PATIENCE).status_code == 401
        with closing(connect(restored, unit)) as client:
            client.flush(patience=PATIENCE, resend=["bao-cao"])
            wait_until(lambda: missing_hashes(client) == [sha256], "the task")

            page.goto(desk)
            open_key(page, root, unit.key, KID, unit.source)
            page.reload()
            follow(page.get_by_role("link", name="Thiếu tệp “bao-cao”"))
            field = page.get_by_label("Chọn đúng tệp đã gửi")
            field.set_input_files(edited)
            expect(page.locator(".card")).to_contain_text("đây không phải tệp được dẫn")
            field.set_input_files(file)
            expect(page.locator(".card")).to_contain_text("Đã tải lên")
            wait_until(lambda: missing_hashes(client) == [], "the task to end")

        page.goto(desk)
        expect(page.locator("h1")).to_contain_text("Sở LCA")
        expect(page.locator("main")).not_to_contain_text("Thiếu tệp")
        # The desk goes on asking for drafts, which would fail when the server stops.
        page.goto("about:blank")
        copy = tmp_path / "copy.pdf"
        EvidenceClient(restored.url, ORIGIN, KID, unit.key).fetch(sha256, copy)
        assert copy.read_bytes() == file.read_bytes()
    # Chromium logs the sign-in page that the first visit gets.
    assert all("401" in error for error in errors), errors
    errors.clear()


SIGN_REPORT = """
async ([origin, root, subject]) => {
  const base = document.querySelector("script[src*='desk.js']").src;
  const { signAndSend } = await import(base.replace("desk.js", "sending.js"));
  const { openStoredKey } = await import(base.replace("desk.js", "keys.js"));
  const event = { id: "report", type: "thidua.units.report-submitted.v3", subject, data: { unit: "LCA", kind: "yearly" } };
  await signAndSend({ door: "", origin, event }, await openStoredKey(root));
}
"""


def test_the_desk_resends_a_lost_report_only_when_asked(tmp_path, page, errors):
    with Served(tmp_path) as served, Served(tmp_path, "restored") as restored:
        served.start(*IDENTITY, "--access", "members")
        _, unit = open_year(served)
        cycle = f"{AUTHORITY}/TB/{LAST_YEAR - 1}"
        root = root_publisher(served).key.verifying_key.spki
        succeeded(
            served.admin(
                "backup",
                tmp_path / "backup",
                "--plain-keys",
                "--same-disk",
                "--keys",
                tmp_path / "keys",
            )
        )
        record(served.url, root_publisher(served), "cycle-opened.v1", {}, cycle)
        desk = f"{served.url}/ban-lam-viec/LCA"
        page.goto(desk)
        open_key(page, root, unit.key, KID, unit.source)
        page.reload()
        expect(page.locator("#pending")).to_be_attached()
        page.evaluate(SIGN_REPORT, [ORIGIN, root, cycle])
        page.goto("about:blank")
        served.kill_all()

        shutil.copytree(tmp_path / "keys", restored.data / "secrets")
        succeeded(
            restored.admin(
                "restore", tmp_path / "backup", "--without-receipts", "--reason", "Máy chủ hỏng"
            )
        )
        # The browser keeps its events for one address.
        restored.port = served.port
        restored.start()
        page.goto(desk)
        expect(page.locator("#pending")).to_contain_text("chưa gửi lại")
        expect(page.get_by_role("button", name="Gửi lại ngay")).to_be_visible()

        record(served.url, root_publisher(restored), "cycle-opened.v1", {}, cycle)
        page.reload()
        expect(page.locator("#pending")).to_contain_text("chưa gửi lại")
        page.get_by_role("button", name="Gửi lại ngay").click()
        expect(page.locator("#pending .result")).to_contain_text("đã ghi nhận")
        page.goto("about:blank")
    # Chromium logs the sign-in page and the unknown receipt.
    assert all("status of 4" in error for error in errors), errors
    errors.clear()
