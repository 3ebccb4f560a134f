"""Writes the file of the papers' details, as the Documents tab saves it in a browser."""

import shutil

from playwright.sync_api import sync_playwright

from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.shared.server.browser.fixtures import PROGRAMS

CYCLE = f"{AUTHORITY}/BGPB/2020"
TYPED = {
    "thu-truong/LCH": "Bà Zxq Thị A",
    "BGPB/xep-hang/ca-nam/so": "07",
    "BGPB/xep-hang/ca-nam/ngay": "20/11/2020",
}


def record_details(work, packed):
    program = next(filter(None, map(shutil.which, PROGRAMS)))
    with (
        OpenDesk(work, lambda line: ".ballot-opened." in line.type) as desk,
        sync_playwright() as playwright,
    ):
        page = playwright.chromium.launch(executable_path=program).new_page()
        page.goto(desk.url(f"/ban-lam-viec/LCH/nam/{CYCLE}/van-ban#xep-hang"))
        for key, text in TYPED.items():
            page.locator(f'#xep-hang [name="ghi/{key}"]').fill(text)
        with page.expect_download() as started:
            page.get_by_role("button", name="Lưu ra tệp").click()
        started.value.save_as(packed / "details.json")
