"""Four units on phones, the chair's laptop and its projector, on a members-only site. Nobody ever reloads a page."""

import asyncio
import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from datetime import datetime, timedelta

import pytest
import time_machine
from playwright.sync_api import expect

from tests.portal.features.conference.hall import ONE_FLAG, signed_in, take
from tests.portal.features.workspace import office as offices
from tests.portal.features.workspace.office import CYCLE, RANKED, UNITS
from tests.portal.journeys.members_site import Site, sign_in
from tests.support.clock import LAST_YEAR, real_now
from tests.support.waiting import wait_until
from thidua.clock import LOCAL

TRUSTEES = UNITS[:3]
NOMINEES = ("CC", "DD")
_PRESS_AGAIN = re.compile(
    r"bấm lại|Đừng nhập lại|máy chủ chưa trả lời|không liên lạc", re.IGNORECASE
)
_MOST_PRESSES = 8


class Device:
    def __init__(self, page, office):
        self.page = page
        self.code = office.code
        self.site = office.desk

    def open_conference(self, query=""):
        self.page.goto(self.site.url(f"/ban-lam-viec/{self.code}/hoi-nghi/{CYCLE}{query}"))

    def press(self, control, outcome):
        """Press *control* until the selector *outcome* is visible, and again only if the page asks for that."""
        page = self.page
        done = page.locator(outcome)
        notices = page.locator(".fault, #refused, [data-fill=problem]")
        request = notices.filter(has_text=_PRESS_AGAIN, visible=True)
        page.wait_for_load_state()
        expect(page.locator("#unloaded")).to_have_count(0)
        for _ in range(_MOST_PRESSES):
            control.click()
            wait_until(
                lambda: done.first.is_visible() or self._may_press(control, request), outcome
            )
            if done.first.is_visible():
                return
        raise AssertionError(page.locator("main").inner_text())

    def _may_press(self, control, request):
        return (
            request.count() > 0
            and control.and_(self.page.locator(":enabled:not([aria-disabled=true])")).is_visible()
        )

    def sign_step(self, label, outcome):
        self.press(self.page.locator("#step button#first", has_text=label), outcome)
        expect(self.page.locator("#live[aria-busy]")).to_have_count(0)

    def take_duty(self, duty):
        """Go back to the conference, and follow the link that it shows for a duty."""
        self.open_conference()
        self.page.locator(f"[data-duty={duty}] a").click()

    def press_as_trustee(self, form, *stages):
        outcome = ", ".join(f"[data-owner][data-stage={stage}]" for stage in stages)
        self.press(self.page.locator(f"form[name={form}] button"), outcome)

    def register(self):
        self.press(self.page.locator("#enrol-send"), "#registered")

    def choose(self, nominee):
        self.page.locator("#asked label", has_text=f"Đơn vị {nominee}").click()
        self.page.locator("#questions [type=submit]").click()

    def cast(self):
        self.press(self.page.locator("#send"), "#done")


class Hall:
    def __init__(self, units, new_page, clock, line):
        self.clock = clock
        self.site = units["AA"].desk
        self.laptop = Device(new_page(), units["AA"])
        self.phones = {code: Device(new_page(), office) for code, office in units.items()}
        self.trustees = [self.phones[code] for code in TRUSTEES]
        for code, phone in self.phones.items():
            sign_in(phone.page, units[code])
            phone.page.set_viewport_size({"width": 390, "height": 800})
            line.connect(phone.page, "phone")
        sign_in(self.laptop.page, units["AA"])
        line.connect(self.laptop.page, "laptop")
        self.projector = Device(new_page(), units["AA"])
        sign_in(self.projector.page, units["AA"])
        self.projector.page.set_viewport_size({"width": 1280, "height": 720})
        line.connect(self.projector.page, "projector")
        self.projector.open_conference("?chieu=1")
        self.devices = [self.laptop, self.projector, *self.phones.values()]

    def let_time_pass(self, duration):
        self.clock.shift(duration)
        for device in self.devices:
            device.page.context.clock.set_system_time(real_now())
        self.site.close_expired_ballots()

    def draft(self):
        self.laptop.open_conference("?muc=chair&cach=dien-tu")
        page = self.laptop.page
        expect(page.locator("button#first")).to_be_enabled()
        for unit in UNITS:
            page.locator(f"[name='unit/{unit}']").set_checked(unit in NOMINEES)
        page.locator("[name=keys][value=units]").check()
        for seat, unit in enumerate(TRUSTEES, 1):
            page.locator(f"[name='trustee/{seat}']").select_option(unit)
        self.laptop.sign_step("Ký", "[data-secret-stage=keys]")

    def make_key(self):
        for phone in self.trustees:
            phone.take_duty("keys")
            phone.press_as_trustee("agree", "keys", "confirm")

    def confirm(self):
        for phone in self.trustees:
            phone.page.locator("[data-stage=confirm] [data-own-fingerprint] summary").click()
        heard = self.trustees[0].page.locator("[data-fill=fingerprint]").first.inner_text()
        for phone in self.trustees:
            phone.page.locator("[name=heard]").fill(heard)
            phone.press_as_trustee("confirm", "ready")

    def open_box(self):
        self.laptop.sign_step("Ký và mở hòm", "[data-secret-stage=voting]")

    def close_box(self):
        self.let_time_pass(timedelta(minutes=11))

    def decrypt(self):
        for phone in self.trustees[:2]:
            phone.take_duty("decrypting")
            phone.press_as_trustee("decrypt", "decrypted", "finished")


async def _open_conference(folder):
    authority = signed_in(offices.new_cluster(folder))
    await authority.sign(RANKED | ONE_FLAG)
    units = {unit: authority.unit(unit) for unit in UNITS}
    for _ in ("opening", "ranking"):
        await take(signed_in(units["AA"]))
    return units


@contextmanager
def hall_in_session(folder, new_page, line):
    morning = datetime(LAST_YEAR, 12, 5, 10, tzinfo=LOCAL)
    with pytest.MonkeyPatch.context() as patch, time_machine.travel(morning.timestamp()) as clock:
        patch.setattr(offices, "OpenDesk", Site)
        # Playwright has this thread's event loop.
        with ThreadPoolExecutor() as pool:
            units = pool.submit(asyncio.run, _open_conference(folder)).result()
        with units["AA"].desk:
            hall = Hall(units, new_page, clock, line)
            yield hall
            for device in hall.devices:
                device.page.context.unroute_all(behavior="ignoreErrors")
                device.page.goto("about:blank")
