"""The file of receipts that a browser offers when a conference ends and when a year's results stand."""

import re

import pytest
from playwright.sync_api import expect

from tests.audit.both_verifiers import as_saved_by_a_browser
from tests.portal.support.signing_desk import SigningDesk
from tests.portal.support.sitting import open_keys

pytestmark = pytest.mark.page
CYCLE = "BVHTTDL/BGPB/2020"
SEND = """async (event) => {
  const { origin, root } = document.querySelector("meta[name=thidua-log]").dataset;
  const { openStoredKey } = await import("/ban-lam-viec/tep/keys.js");
  const { signAndSend } = await import("/ban-lam-viec/tep/sending.js");
  await signAndSend({ door: "", origin, event: { id: crypto.randomUUID(), ...event } }, await openStoredKey(root));
}"""
LOOK = "import('/ban-lam-viec/tep/receipt_export.js').then((module) => module.hasReceiptsToOffer(document.getElementById('receipt-offer').dataset.occasion))"


def sign_next_line(page, desk):
    """Have the browser, instead of the scenario's player, send the next event."""
    line = desk.next_line
    time = line.arrival_time.isoformat()
    page.evaluate(SEND, {"type": line.type, "subject": CYCLE, "time": time, "data": line.data})
    desk._waiting = desk._waiting[1:]
    chair = desk._player._publishers["LCH"]
    chair.entered(line.type, desk.kept[-2])


def assert_saves_everything(page, desk):
    with page.expect_download() as saving:
        page.get_by_role("button", name="Lưu tệp biên nhận").click()
    assert re.fullmatch(r"bien-nhan-LCH-\d{4}-\d\d-\d\d\.jws", saving.value.suggested_filename)
    assert saving.value.path().read_text().splitlines() == as_saved_by_a_browser(desk.kept)


def test_unsaved_receipts_are_offered_with_their_events_once_on_each_occasion(page, tmp_path):
    with SigningDesk(tmp_path, lambda line: ".minutes-issued." in line.type) as desk:
        offer = page.locator("#receipt-offer")
        page.set_viewport_size({"width": 375, "height": 740})
        page.goto(desk.url(f"/ban-lam-viec/LCH/hoi-nghi/{CYCLE}"))
        open_keys(page, desk.founding.root.verifying_key.spki, [desk._player._publishers["LCH"]])
        sign_next_line(page, desk)
        expect(offer).to_have_count(0)

        assert ".conference-closed." in desk.next_line.type
        sign_next_line(page, desk)
        page.evaluate("import('/ban-lam-viec/tep/live.js').then((live) => live.refresh())")
        assert_saves_everything(page, desk)
        expect(offer).to_contain_text("Tải xuống")

        desk.play_on(lambda line: ".cluster-report-submitted." in line.type)
        sign_next_line(page, desk)
        page.goto(desk.url("/ban-lam-viec/LCH"))
        assert not page.evaluate(LOOK)

        desk.play_on(lambda line: ".result-notified." in line.type)
        page.reload()
        assert_saves_everything(page, desk)

        page.goto(desk.url("/ban-lam-viec/khoa"))
        assert_saves_everything(page, desk)
