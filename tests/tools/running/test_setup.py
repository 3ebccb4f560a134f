"""The guided set-up of an empty ``thidua serve``, over HTTPS, and the operator's reissued link."""

import re
import ssl
import subprocess

import httpx
import pytest
from playwright.sync_api import expect

from tests.portal.support.joining import save_code
from tests.shared.server.browser.fixtures import browser
from tests.support.waiting import wait_until
from tests.tools.running.running import Served, succeeded

__all__ = ["browser"]

pytestmark = pytest.mark.page


def make_key(page):
    save_code(page)
    page.locator("#join [type=submit]").click()


def test_the_console_link_leads_to_the_first_key_and_the_operator_replaces_a_lost_one(
    browser, tmp_path
):
    certificate, key = tmp_path / "certificate.pem", tmp_path / "key.pem"
    request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=thidua -addext subjectAltName=IP:127.0.0.1"
    subprocess.run(
        ["openssl", *request.split(), "-out", certificate, "-keyout", key],
        check=True,
        capture_output=True,
    )
    with Served(tmp_path) as served:
        site = served.url.replace("http:", "https:")
        served.start(
            "--public-url",
            site,
            "--certificate",
            certificate,
            "--key",
            key,
            "--listen",
            "127.0.0.1",
        )
        page, next_day = (browser.new_page(ignore_https_errors=True) for _ in range(2))
        page.set_default_timeout(120_000)
        page.goto(served.setup_link())
        page.get_by_label("Tên cơ quan chủ trì").fill("Sở Nội vụ Lào Cai")
        page.get_by_label("Cơ quan giữ sổ").fill("Phòng Thi đua")
        page.get_by_role("button", name="Tiếp tục").click()
        make_key(page)
        expect(page.locator("#joined")).to_be_visible()
        expect(page.locator("#next")).to_be_visible()
        expect(page.locator("#next")).to_have_attribute("href", "/ban-lam-viec/SNVLC")
        fingerprint = page.locator("#onward code").inner_text()
        wait_until(lambda: f"key fingerprint: {fingerprint}" in served.output(), "the fingerprint")

        page.locator("#next").click()
        expect(page.locator("#key.open")).to_be_visible()
        keys = f"{site}/ban-lam-viec/khoa/da-dang-ky.json"
        wait_until(lambda: "SNVLC/van-thu" in page.request.get(keys).text(), "the key")
        units = page.request.get(f"{site}/ban-lam-viec/SNVLC/danh-muc/don-vi")
        assert "Phòng Thi đua" in units.text()
        with httpx.Client(
            base_url=site, verify=ssl.create_default_context(cafile=certificate)
        ) as client:
            assert client.get("/ban-lam-viec/SNVLC/danh-muc/don-vi").status_code == 401
            assert (
                client.get("/", extensions={"target": b"/tham-gia/../metrics"}).status_code == 404
            )
        next_day.goto(succeeded(served.admin("log", "invite")).strip())
        make_key(next_day)
        expect(next_day.locator("#waiting")).to_be_visible()
        assert served.admin("log", "invite", "--confirm", "ABCD-EFGH-JKLM").returncode == 1
        code = next_day.locator("#check-code").inner_text()
        offer = succeeded(served.admin("log", "invite", "--confirm", code))
        expect(next_day.locator("#joined")).to_be_visible()
        [option] = re.findall(r"--revoke \S+", offer)
        assert option == "--revoke SNVLC/van-thu"
        assert "is revoked" in succeeded(served.admin("log", "invite", *option.split()))
        assert served.admin("log", "invite", *option.split()).returncode == 1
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
        succeeded(served.admin("backup", tmp_path / "backup", "--check"))
