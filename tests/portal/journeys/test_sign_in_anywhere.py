"""A member of a members-only site keeps working through a wiped phone, a new computer, a new code and a restore."""

import re
import shutil
from base64 import b64encode, urlsafe_b64decode, urlsafe_b64encode
from urllib.parse import unquote

import pytest
from playwright.sync_api import expect

from tests.portal.support.joining import begin_replacing, enter_code, join, save_code, sign_at_desk
from tests.shared.server.browser.sign_in_codes import derive_key, secret_of
from tests.tools.running.recovery import record, record_new_unit, root_publisher
from tests.tools.running.running import IDENTITY, ORIGIN, Served, succeeded
from thidua.client.invitation_link import InvitationLink

pytestmark = pytest.mark.page

PASSPHRASE = "four words to remember"
EXPECTED_ERRORS = re.compile(r"status of 401|status of 404 .*/(tham-gia|v1/receipts)/")
COUNT_TAPS = (
    "addEventListener('pointerdown', () => sessionStorage.taps = +(sessionStorage.taps ?? 0) + 1)"
)


def invite_unit(served, unit):
    """Register a unit, and return the link of its invitation."""
    authority = root_publisher(served)
    record_new_unit(served.url, authority, unit)
    link = InvitationLink()
    invitation = link.to_invitation_event(ORIGIN, unit).model_dump(mode="json")
    record(served.url, authority, "invitation-issued.v1", invitation | {"owner": f"/units/{unit}"})
    return link.url(served.url)


def move(served, target):
    """Back a site up, stop it, and restore it as *target*, which has another address."""
    backup = served.folder / "backup"
    succeeded(
        served.admin(
            "backup", backup, "--plain-keys", "--same-disk", "--keys", served.folder / "keys"
        )
    )
    served.kill_all()
    shutil.copytree(served.folder / "keys", target.data / "secrets")
    succeeded(target.admin("restore", backup, "--without-receipts", "--reason", "Máy chủ hỏng"))
    target.start()


def with_decoded_parts(text):
    """Return a request's text and whatever it holds in base64, such as the payload of a JWS."""
    runs = re.findall(r"[\w-]{22,}", text.replace("+", "-").replace("/", "_"), re.ASCII)
    parts = [urlsafe_b64decode(f"{run}AAA"[: (len(run) + 3) // 4 * 4]) for run in runs]
    return b"\n".join([unquote(text).encode(), *parts])


def secret_forms(code, root):
    yield from (code.replace("-", separator).encode() for separator in ("-", " ", "+", ""))
    keys = (derive_key(code, root, number) for number in range(16))
    for raw in (
        secret_of(code),
        *(key.private_numbers().private_value.to_bytes(32) for key in keys),
    ):
        yield from (raw, raw.hex().encode(), b64encode(raw)[:20], urlsafe_b64encode(raw)[:20])


def open_desk(page, site, code):
    assert page.goto(f"{site}/ban-lam-viec/LCA").status == 401
    enter_code(page, code)
    expect(page.locator("#key")).to_contain_text("Đã đăng nhập: LCA – Văn thư")


def opens_nothing(page, site, code):
    page.goto(f"{site}/ban-lam-viec/LCA")
    enter_code(page, code)
    expect(page.locator("#outcome")).to_contain_text("Mã này đã được thay")
    assert page.request.get(f"{site}/v1/units").status == 401


def test_the_code_alone_signs_in_anywhere_and_never_leaves_the_browser(tmp_path, new_page, errors):
    sent = []

    def device(width):
        page = new_page()
        page.set_viewport_size({"width": width, "height": 740})
        page.on("request", lambda request: sent.append(f"{request.url} {request.post_data}"))
        # Only the protocol's own event has all headers, including cookies.
        network = page.context.new_cdp_session(page)
        network.on(
            "Network.requestWillBeSentExtraInfo", lambda event: sent.append(str(event["headers"]))
        )
        network.send("Network.enable")
        return page

    with Served(tmp_path) as served, Served(tmp_path, "restored") as restored:
        served.start(*IDENTITY, "--access", "members")
        root = root_publisher(served).key.verifying_key.spki
        phone = device(360)
        phone.add_init_script(COUNT_TAPS)
        old_code = join(phone, invite_unit(served, "LCA"), PASSPHRASE)
        phone.locator("#next").click()
        expect(phone.locator("#key.open")).to_be_visible()
        # One of them opens the optional passphrase, whose field takes a fifth.
        assert phone.evaluate("sessionStorage.taps") == "4"
        phone.context.close()

        phone = device(360)
        computer = device(1200)
        for page in (computer, phone):
            open_desk(page, served.url, old_code)
        for page in (computer, phone, computer):
            sign_at_desk(page, served.url, "LCA")

        begin_replacing(computer, served.url, old_code)
        code = save_code(computer)
        computer.locator("#replace [type=submit]").click()
        expect(computer.locator("#outcome")).to_contain_text("Đã thay mã")
        opens_nothing(phone, served.url, old_code)

        move(served, restored)
        opens_nothing(phone, restored.url, old_code)
        # Cookies ignore the port, which is all that tells the two addresses apart.
        computer.context.clear_cookies()
        for page in (phone, computer):
            open_desk(page, restored.url, code)
            sign_at_desk(page, restored.url, "LCA")

    traffic = b"\n".join(map(with_decoded_parts, sent))
    assert b"thidua.units.key-rotated.v1" in traffic
    assert b"thidua-session+jws" in traffic
    secrets = [
        *secret_forms(old_code, root),
        *secret_forms(code, root),
        PASSPHRASE.encode(),
        b"PRIVATE KEY",
    ]
    assert [secret for secret in secrets if secret in traffic] == []
    errors[:] = [error for error in errors if not EXPECTED_ERRORS.search(error)]
