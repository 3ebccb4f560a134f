"""A server that writes its log without the judges gets no decryption from the page or the command."""

import re
import shutil
from dataclasses import replace

import pytest
from playwright.sync_api import expect

from tests.ballots.secret_ballots.phieu_kin import NAME, UUID
from tests.portal.features.secret_ballots.ceremony import (
    CYCLE,
    PATH,
    press,
    reaches,
)
from tests.portal.features.secret_ballots.forgeries import (
    BEFORE_THE_VOTE,
    FORGERIES,
    VOTERS,
    DishonestSite,
    Forgery,
    sum_of_an_open_box,
)
from tests.shared.custody.desks import PASSPHRASE
from tests.shared.server.browser.fixtures import TIMEOUT_MS
from thidua.cli import custody
from thidua.cli.app import main
from thidua.tlog.policy import Policy, write_policy
from thidua.tlog.writing import TileWriter

pytestmark = pytest.mark.page

STORE = """async () => {
  const { everything, keep, kept, remove } = await import("/ban-lam-viec/tep/store.js");
  const record = (await everything("ballots")).find(({ party }) => party);
  const copy = await kept("ballots", "copy");
  for (const { id } of await everything("outbox")) await remove("outbox", id);
  await keep("ballots", %s);
}"""


def change_journal(page, site, record):
    page.goto(site.url("/empty"))
    page.evaluate(STORE % record)


@pytest.fixture(scope="module")
def drilled(browser, tmp_path_factory):
    with DishonestSite(tmp_path_factory.mktemp("site")) as site, browser.new_context() as context:
        context.set_default_timeout(TIMEOUT_MS)
        page = context.new_page()
        site.sign_in(page)
        press(page, "agree")
        for name in ("committed", "published", "sealed", "confirmed"):
            site.take_round(name)
        site.confirm(page)
        change_journal(page, site, '{ id: "copy", record }')
        yield page, site


@pytest.fixture
def device(drilled):
    """Return the page and the site as they were after the drill."""
    page, site = drilled
    change_journal(page, site, "copy.record")
    site.decryptions = []
    return page, site


@pytest.fixture
def command(device, tmp_path, monkeypatch, capsys):
    """Return a function that runs a command of CBG on the log that the site shows, with the library alone."""
    _, site = device
    monkeypatch.setattr(custody, "entry_points", lambda **_: ())
    signer = site.publisher("CBG")
    policy = Policy(site._archive.signer.public, root_spki=site.founding.root.verifying_key.spki)
    shutil.copytree(site.desks[4].folder, tmp_path / "custody" / UUID / "trustee-4")
    (tmp_path / "policy").write_text(write_policy(policy))
    (tmp_path / "passphrase-file").write_text(PASSPHRASE, encoding="utf-8")
    (tmp_path / "key-file").touch(0o600)
    (tmp_path / "key-file").write_bytes(signer.key.to_pem())
    paths = ("custody", "policy", "passphrase-file", "key-file", "outbox", "archive")
    options = [f"--{name}={tmp_path / name}" for name in paths]
    options += [f"--source={signer.source}", f"--kid={signer.kid}"]
    options += [f"--origin={site.founding.origin}", f"--url={site.url('')}", "--wait=0"]

    def run(*words):
        writer = TileWriter(tmp_path / "archive")
        writer.add(site.shown)
        writer.write()
        (tmp_path / "archive" / "checkpoint").write_bytes(site.shown_checkpoint())
        monkeypatch.setattr("sys.argv", ["thidua", *words, CYCLE, NAME, *options])
        with pytest.raises(SystemExit) as stopped:
            main()
        return stopped.value.code, capsys.readouterr().err

    return run


def offer(page, site, log):
    """Show the device a log, and press its button if it has one."""
    site.shown = log.raw
    page.goto(site.url(PATH))
    if page.locator("[data-stage]").get_attribute("data-stage") == "decrypt":
        press(page, "decrypt")


def is_refused(page, fault):
    reaches(page, "unsafe")
    expect(page.locator("[data-fill=fault]")).to_contain_text(fault)


@pytest.mark.parametrize("forge", FORGERIES)
def test_a_forged_ballot_is_not_decrypted(device, command, forge):
    page, site = device
    log = Forgery(site)
    forge(log)
    fault = re.compile(FORGERIES[forge])

    offer(page, site, log)
    exit_code, printed = command("trustee", "decrypt")

    is_refused(page, fault)
    assert fault.search(printed), printed
    assert exit_code == {sum_of_an_open_box: 7}.get(forge, 4)
    assert site.decryptions == []


@pytest.mark.parametrize("forge", BEFORE_THE_VOTE)
def test_the_command_casts_no_vote_in_a_forged_ballot(device, command, forge):
    _, site = device
    log = Forgery(site)
    forge(log)
    site.shown = log.raw

    exit_code, printed = command("ballot", "cast")

    assert re.search(FORGERIES[forge], printed), printed
    assert exit_code == 4


def test_both_trustees_decrypt_a_quorum_with_a_rotated_key_and_show_the_same_box(device, command):
    page, site = device
    log = Forgery(site).add_key("LCA", "key-rotated.v1", kid="LCA/1", new_kid="LCA/9")

    offer(page, site, log.open().finish())
    _, printed = command("trustee", "decrypt")

    reaches(page, "decrypted")
    assert len(set(site.decryptions)) == 2, printed
    assert ", ".join(VOTERS) in printed
    assert page.locator("[data-fill=sum]").inner_text().replace(" ", "") in printed


def test_one_sum_is_decrypted_with_one_text_and_no_second_sum(device):
    page, site = device
    first = Forgery(site).open().finish()
    second = Forgery(site).open().vote(["SLA"]).finish()

    for _ in range(2):
        offer(page, site, first)
        reaches(page, "decrypted")
        change_journal(page, site, "record")
    offer(page, site, second)
    is_refused(page, "history")
    # The stored sum also protects a device that does not notice the other history.
    change_journal(page, site, "{ ...record, seen: copy.record.seen }")
    offer(page, site, second)
    is_refused(page, "second sum")
    page.get_by_text("đã hủy hoặc đã có kết quả").click()
    page.locator("[data-abandon]").click()
    reaches(page, "abandoned")
    page.reload()
    reaches(page, "abandoned")

    assert len(site.decryptions) >= 2
    assert len(set(site.decryptions)) == 1


def test_a_ballot_that_a_restore_interrupted_is_not_decrypted(device, command):
    page, site = device
    log = Forgery(site).open().vote()
    log.signers["authority"] = replace(site.publisher("BVHTTDL"), heads={})
    restore = {"position": len(log.raw), "reason": "Mất máy chủ"}
    log.write("authority", "thidua.units.log-restored.v1", restore, "BVHTTDL")

    offer(page, site, log.close().add_up())
    exit_code, printed = command("trustee", "decrypt")

    is_refused(page, "restore")
    assert (exit_code, "void this ballot" in printed) == (3, True)
    assert site.decryptions == []
