"""Seven units elect their chair in two secret rounds, on phones and a members-only site. One trustee uses the commands."""

import asyncio
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from datetime import datetime, timedelta

import pytest
import time_machine
from playwright.sync_api import expect
from typer.testing import CliRunner

from tests.portal.features.conference.hall import signed_in, take
from tests.portal.features.workspace import office as offices
from tests.portal.features.workspace.office import CYCLE, RANKED, scores
from tests.portal.journeys.members_site import Site, sign_in
from tests.portal.support.open_desk import AUTHORITY, ORIGIN
from tests.shared.custody.desks import CHEAP
from tests.shared.server.browser.actions import follow, screenshot
from tests.shared.voting.belenios_tool import tool
from tests.support.clock import LAST_YEAR, real_now
from thidua.cli import custody
from thidua.cli.app import app
from thidua.client.identity import Identity
from thidua.clock import LOCAL
from thidua.tlog.policy import Policy, write_policy

pytestmark = [pytest.mark.desk, pytest.mark.timeout(1800)]

UNITS = ("AA", "BB", "CC", "DD", "EE", "FF", "GG")
SEATS = {AUTHORITY: (1, 2), "BB": (3,), "DD": (5,)}
"""The shares that browsers hold. CC holds the fourth."""


async def conference_in_session(folder):
    authority = signed_in(offices.new_cluster(folder, UNITS))
    await authority.sign(RANKED | scores(EE=(45, 30), FF=(44, 30), GG=(43, 30)))
    everybody = {unit: authority.unit(unit) for unit in UNITS} | {AUTHORITY: authority}
    for _ in ("opening", "ranking"):
        await take(signed_in(everybody["AA"]))
    return everybody


class Phone:
    """An office's browser, which has a page open only while it is used."""

    def __init__(self, office, page):
        self.code = office.code
        self.site = office.desk
        self.page = page
        self.taps = Counter()
        sign_in(page, office)
        page.set_viewport_size({"width": 390, "height": 800})

    def put_down(self):
        """Stop the page's polling. The tab stays, because it holds the sign-in."""
        self.page.goto("about:blank")

    def open(self, path=f"/hoi-nghi/{CYCLE}"):
        self.page.goto(self.site.url(f"/ban-lam-viec/{self.code}{path}"))

    def start(self, duty):
        self.open()
        follow(self.page.locator(f"[data-duty={duty}] a"))

    def tap(self, role, selector):
        self.taps[role] += 1
        self.page.locator(selector).click()

    def sign(self):
        self.page.locator("button#first").click()
        expect(self.page.locator("#live[aria-busy]")).to_have_count(0)
        return "".join(self.page.locator("#step .fault").all_inner_texts())

    def reach(self, stage):
        expect(self.page.locator(f"[data-owner][data-stage={stage}]")).to_have_count(
            len(SEATS[self.code])
        )

    def press(self, name, owner):
        self.tap(owner, f"[data-owner='{owner}'] form[name={name}] button")

    def reload_at(self, selector):
        expect(self.page.locator(selector)).to_be_visible()
        self.page.reload()
        expect(self.page.locator(selector)).to_be_visible()


def fits_a_phone(page, picture):
    screenshot(page, picture)
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")


def run(*words):
    open_door = Identity.door
    with ExitStack() as doors, pytest.MonkeyPatch.context() as patch:
        # A command leaves its connections to the end of its process.
        patch.setattr(Identity, "door", lambda self: doors.enter_context(closing(open_door(self))))
        done = CliRunner().invoke(app, [*map(str, words)])
    assert done.exit_code == 0, done.output
    return done.stdout


def set_up_commands(office, folder):
    site = office.desk
    policy = Policy(site._archive.signer.public, root_spki=site.founding.root.verifying_key.spki)
    (folder / "policy.txt").write_text(write_policy(policy))
    for name, secret in {
        "key.pem": office.signer.key.to_pem(),
        "words": b"mot cum tu du dai de giu khoa",
    }.items():
        (folder / name).touch(0o600)
        (folder / name).write_bytes(secret)
    settings = {
        "origin": ORIGIN,
        "source": office.signer.source,
        "kid": office.signer.kid,
        "key_file": "key.pem",
        "url": site.url(""),
        "policy": "policy.txt",
        "outbox": "outbox",
        "custody": "custody",
    }
    (folder / "thidua.toml").write_text(
        "".join(f'{name} = "{value}"\n' for name, value in settings.items())
    )


class Hall:
    def __init__(self, phones, clock, folder):
        self.phones = phones
        self.chair = phones["AA"]
        self.trustees = [phones[code] for code in SEATS]
        self.clock = clock
        self.folder = folder

    def look(self, stage, text):
        self.chair.open()
        expect(self.chair.page.locator(f".floor:has([data-secret-stage={stage}])")).to_contain_text(
            text
        )
        fits_a_phone(self.chair.page, self.folder / f"{stage}.png")
        self.chair.put_down()

    def draft(self):
        self.chair.open()
        page = self.chair.page
        follow(page.locator("#programme a", has_text="Cụm trưởng"))
        fits_a_phone(page, self.folder / "ways.png")
        follow(page.get_by_role("link", name="Bỏ phiếu kín bằng phiếu giấy"))
        fits_a_phone(page, self.folder / "paper.png")
        follow(page.get_by_role("link", name="Bỏ phiếu kín điện tử"))
        for unit in UNITS[:4]:
            page.locator(f"[name='unit/{unit}']").uncheck()
        fits_a_phone(page, self.folder / "draft.png")
        assert self.chair.sign() == ""

    def make_key(self):
        self.look("keys", "BB, CC, DD")
        for phone in self.trustees:
            phone.start("keys")
            for owner in SEATS[phone.code]:
                phone.press("agree", owner)
            phone.reach("keys")
        self.phones["BB"].reload_at("[data-stage=keys]")
        run("trustee", "init", CYCLE, "phieu-1", "--patience", "600")

    def confirm(self, ballot):
        for phone in self.trustees:
            phone.reach("confirm")
        self.phones["BB"].reload_at("[data-stage=confirm]")
        for phone in self.trustees:
            phone.page.locator("[data-own-fingerprint] summary").first.click()
        shown = [
            phone.page.locator("[data-fill=fingerprint]").first.inner_text()
            for phone in self.trustees
        ]
        for number, phone in enumerate(self.trustees):
            for owner in SEATS[phone.code]:
                phone.page.locator(f"#heard-{owner}").fill(shown[number - 1])
                phone.press("confirm", owner)
            phone.reach("ready")
            phone.put_down()
        self.look("confirming", "người giữ khóa của: CC.")
        run("trustee", "confirm", CYCLE, ballot, "--fingerprint", shown[0])
        run("trustee", "drill", CYCLE, ballot)

    def register(self, units):
        for unit in units:
            phone = self.phones[unit]
            phone.start("registering")
            phone.tap("voter", "#enrol-send")
            expect(phone.page.locator("#registered")).to_be_visible()
            if phone is self.chair:
                phone.reload_at("#registered")
            phone.put_down()

    def vote(self, votes):
        self.look("voting", f"Đang chờ bỏ phiếu: {', '.join(votes)}.")
        for unit, nominee in votes.items():
            phone = self.phones[unit]
            phone.open()
            phone.tap("voter", "[data-duty=voting] a")
            phone.tap("voter", f"#asked label:has-text('Đơn vị {nominee}')")
            phone.tap("voter", "#questions [type=submit]")
            phone.tap("voter", "#send")
            expect(phone.page.locator("#done")).to_be_visible()
            if phone is self.chair:
                phone.page.reload()
                expect(phone.page.locator("#has-voted")).to_be_visible()
            phone.put_down()
        self.clock.shift(timedelta(minutes=10))
        for phone in self.phones.values():
            phone.page.context.clock.set_system_time(real_now())
        self.chair.site.close_expired_ballots()

    def decrypt(self, ballot, unit):
        for code in (AUTHORITY, unit):
            phone = self.phones[code]
            owner = SEATS[code][0]
            phone.open("")
            phone.tap(owner, "[data-duty=decrypting] a")
            phone.press("decrypt", owner)
            phone.reload_at("[data-stage=decrypted]")
            phone.put_down()
        self.look("decrypting", "Đang chờ người giữ khóa")
        run("trustee", "decrypt", CYCLE, ballot)
        self.chair.open()


def first_round(hall):
    """GG does not register, and nobody has a majority."""
    chair = hall.chair
    hall.draft()
    hall.make_key()
    hall.confirm("phieu-1")
    hall.register(UNITS[:6])
    hall.look("registering", "chưa đăng ký: GG.")
    chair.open()
    assert "Đơn vị GG chưa đăng ký" in chair.sign()
    chair.page.locator("[name='unregistered/GG']").check()
    assert chair.sign() == ""
    late = hall.phones["GG"]
    late.open()
    expect(late.page.locator("#secret-tasks")).to_contain_text("vì chưa đăng ký trước khi mở hòm")
    late.put_down()
    hall.vote({"AA": "EE", "BB": "EE", "CC": "EE", "DD": "FF", "EE": "FF", "FF": "GG"})
    hall.decrypt("phieu-1", "DD")
    assert hall.phones["DD"].taps == {"voter": 5, SEATS["DD"][0]: 4}


def run_off(hall):
    """The key is used again, and DD loses its device after the opening."""
    chair = hall.chair
    expect(chair.page.locator("[name=keys][value=kept]")).to_be_checked()
    fits_a_phone(chair.page, hall.folder / "run-off.png")
    assert chair.sign() == ""
    chair.put_down()
    for phone in hall.trustees:
        phone.start("confirming")
    hall.confirm("phieu-2")
    hall.register(UNITS)
    chair.open()
    assert chair.sign() == ""
    hall.vote(dict.fromkeys(UNITS, "FF") | {"EE": "EE"})
    hall.phones["DD"].page.context.close()
    hall.decrypt("phieu-2", "BB")
    expect(chair.page.locator("#stage")).to_contain_text("✓ FF 6/7")
    follow(chair.page.locator("#stage").get_by_role("link", name="Biên bản kiểm phiếu"))
    expect(chair.page.locator("main")).to_contain_text("Số phiếu phát ra: 7")
    chair.put_down()


def test_the_hall_elects_its_chair_in_two_rounds_that_both_verifiers_accept(
    new_page, tmp_path, monkeypatch
):
    monkeypatch.setattr(offices, "OpenDesk", Site)
    monkeypatch.setattr(custody, "COST", CHEAP)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("THIDUA_PASSPHRASE_FILE", "words")
    for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME", "XDG_CACHE_HOME"):
        monkeypatch.setenv(name, str(tmp_path))
    with time_machine.travel(datetime(LAST_YEAR, 12, 5, 10, tzinfo=LOCAL).timestamp()) as clock:
        # Playwright has this thread's event loop.
        with ThreadPoolExecutor() as pool:
            everybody = pool.submit(asyncio.run, conference_in_session(tmp_path)).result()
        set_up_commands(everybody[AUTHORITY].unit("CC", "khoa"), tmp_path)
        with everybody[AUTHORITY].desk:
            phones = {code: Phone(office, new_page()) for code, office in everybody.items()}
            hall = Hall(phones, clock, tmp_path)
            first_round(hall)
            run_off(hall)
            hall.chair.site.publish_figures()
        assert "V16 ✓" in run("verify", "archive/archive", "--policy", "policy.txt")
    for ballot in ("phieu-1", "phieu-2"):
        folder = tmp_path / ballot
        folder.mkdir()
        run(
            "ballot",
            "export",
            f"{CYCLE}/{ballot}",
            "archive/archive",
            "--policy",
            "policy.txt",
            "--out",
            folder / "box.bel",
        )
        assert "all checks passed" in tool(folder, "election", "verify", "--dir", ".").stderr
