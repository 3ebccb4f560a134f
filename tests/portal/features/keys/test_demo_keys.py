"""The demo's visitors sign without a key file, and nothing else serves a private key."""

import re
from pathlib import Path
from typing import override

import httpx
import pytest
from playwright.sync_api import expect

import services
from services.tools.demo.demo_keys import with_demo_keys
from tests.portal.support.joining import sign_at_desk
from tests.portal.support.open_desk import AUTHORITY, OpenDesk
from tests.support.waiting import PATIENCE
from tests.tools.running.running import NAME, Served


class DemoDesk(OpenDesk):
    is_played = True

    @override
    async def app(self, scope, receive, send):
        site = with_demo_keys(self.keys, [AUTHORITY, "LCA"], lambda: self.is_played, super().app)
        await site(scope, receive, send)


@pytest.mark.page
def test_a_visitor_chooses_an_office_and_signs(tmp_path, page):
    with DemoDesk(tmp_path, lambda line: "participation-registered" in line.type) as desk:
        for office, name in (("LCA", "Sở VHTTDL Lào Cai"), (AUTHORITY, "Bộ")):
            page.goto(desk.url(f"/ban-lam-viec/{office}"))
            page.get_by_role("button", name=f"Làm việc với tư cách {name}").click()
            expect(page.locator("#key.open")).to_contain_text(name)
            sign_at_desk(page, desk.url(""), office)


@pytest.mark.page
def test_signing_in_waits_until_the_year_is_played(tmp_path, page, allow_errors):
    with DemoDesk(tmp_path, lambda line: "participation-registered" in line.type) as desk:
        desk.is_played = False
        with httpx.Client(base_url=desk.url(""), timeout=PATIENCE, trust_env=False) as client:
            keys = client.get("/ban-lam-viec/tep/demo_keys.js")
            assert keys.text.endswith("DEMO_KEYS = [];\n")
            assert keys.headers["cache-control"] == "no-store"
            for path in ("/", "/en/su-kien", "/su-kien/1", "/ban-lam-viec/tep/keys.js"):
                assert client.get(path).status_code == 200, path
            for path in ("/ban-lam-viec", "/dang-nhap"):
                assert "Chạy xong mới đăng nhập được" in client.get(path).text, path
        page.goto(desk.url("/en/ban-lam-viec/LCA"))
        expect(page.get_by_role("heading")).to_have_text("The example year is being played")
        expect(page.get_by_role("link")).to_have_attribute("href", "/en/su-kien")
        desk.is_played = True
        expect(page.get_by_role("button", name="Work as")).to_be_visible()


@pytest.mark.system
def test_a_served_sandbox_offers_no_key(tmp_path):
    with Served(tmp_path) as served:
        served.start(
            "--origin",
            "sandbox/thu",
            "--authority",
            AUTHORITY,
            "--name",
            NAME,
            "--access",
            "public",
        )
        with httpx.Client(base_url=served.url, timeout=PATIENCE) as client:
            assert client.get("/v1/status").json()["sandbox"]
            assert client.get("/ban-lam-viec/tep/demo_control.js").text.endswith("export {};\n")
            for path in ("demo_keys.js", "2/demo_keys.js"):
                assert client.get(f"/ban-lam-viec/tep/{path}").text.endswith("DEMO_KEYS = [];\n")


def test_only_the_demo_command_can_replace_the_empty_list():
    """Compose runs the same services as ``serve``, behind the proxy that ``deploy/`` configures."""
    root = Path(services.__file__).parents[1]
    deployment = (path for path in root.glob("deploy/**/*") if path.is_file())
    files = [*root.glob("services/**/*.py"), *deployment]
    users = {path for path in files if re.search(rb"(?i)demo_keys", path.read_bytes())}
    scenarios = root / "services" / "tools" / "demo"
    assert users == {scenarios / "command.py", scenarios / "demo_keys.py"}
