"""Joining by link in a browser: slips, single use, revocation, and confirmation of a further key."""

from datetime import date

import pytest
import zxingcpp
from playwright.sync_api import expect

from tests.portal.support.joining import issue, join, save_code
from tests.portal.support.open_desk import AUTHORITY, ORIGIN, OpenDesk
from tests.shared.server.browser.legible import legible
from thidua.client.invitation_link import InvitationLink
from thidua.contracts import units as u

pytestmark = pytest.mark.page

DRAWN_MODULES = """(svg) => {
  const { x, width } = svg.viewBox.baseVal;
  const centres = Array.from({ length: width }, (_, index) => x + index + 0.5);
  return centres.map((row) => centres.map((column) => +svg.firstElementChild.isPointInFill(new DOMPoint(column, row))).join(""));
}"""


def decode(rows, scale=3, **options):
    lines = (
        b"".join((b"\0" if module == "1" else b"\xff") * scale for module in row) for row in rows
    )
    pixels = memoryview(b"".join(line * scale for line in lines))
    return zxingcpp.read_barcode(pixels.cast("B", (len(rows) * scale,) * 2), **options)


@pytest.fixture
def desk(tmp_path):
    with OpenDesk(tmp_path) as running:
        yield running


def test_units_join_by_link_and_a_successor_needs_the_inviters_confirmation(
    desk, new_page, tmp_path
):
    for code, name in (("HGI", "Hà Giang"), ("LCA", "Lào Cai")):
        names = {"name_vi": f"Sở Văn hóa {name}", "short_vi": name, "province": code}
        desk.publish_event(
            u.UnitRegistered(
                unit=code, kind="other", valid_from=date(2015, 1, 1), basis="QĐ 1", **names
            )
        )
    first_link = InvitationLink()
    desk.publish_event(first_link.to_invitation_event(ORIGIN, AUTHORITY))
    inviter, clerk, successor = new_page(), new_page(), new_page()
    join(inviter, first_link.url(desk.url("")))
    expect(inviter.locator("#joined")).to_be_visible()
    invitations = desk.url(f"/ban-lam-viec/{AUTHORITY}/moi")
    inviter.goto(invitations)
    expect(inviter.locator("#ready")).to_be_hidden()
    inviter.locator("#all").click()
    for_hgi, for_lca = issue(inviter, 2)
    assert decode(inviter.locator(".invitation svg").last.evaluate(DRAWN_MODULES)).text == for_lca

    successor.goto(for_lca)
    expect(successor.locator("#invitee")).to_have_text("Sở Văn hóa Lào Cai")
    join(clerk, for_lca)
    expect(clerk.locator("#joined")).to_be_visible()
    successor.reload()
    expect(successor.locator("#outcome")).to_contain_text("đã được dùng")

    inviter.goto(invitations)
    expect(inviter.locator("#ready")).to_be_hidden()
    expect(inviter.locator("tr", has_text="Lào Cai")).to_contain_text("dùng giấy mời lúc")
    inviter.get_by_role("button", name="Thu hồi").click()
    expect(inviter.locator("#outcome")).to_contain_text("Đã thu hồi")
    successor.goto(for_hgi)
    expect(successor.locator("#outcome")).to_contain_text("đã bị thu hồi")

    inviter.get_by_label("Lào Cai").check()
    join(successor, *issue(inviter, 1))
    expect(successor.locator("#waiting")).to_be_visible()
    clerk.goto(desk.url("/ban-lam-viec/LCA"))
    expect(clerk.get_by_role("link", name="1 khóa ký mới chờ xác nhận")).to_be_visible()
    inviter.set_viewport_size({"width": 360, "height": 800})
    inviter.goto(invitations)
    expect(inviter.locator("#ready")).to_be_hidden()
    legible(inviter, tmp_path / "invite.png")
    inviter.get_by_label("Thu hồi LCA/van-thu").check()
    check_code = successor.locator("#check-code").inner_text()
    for code, outcome in (("ABCD-EFGH-JKLM", "Mã không trùng"), (check_code, "Đã xác nhận")):
        inviter.locator("[name=heard]").fill(code)
        inviter.get_by_role("button", name="Ký xác nhận").click()
        expect(inviter.locator("#outcome")).to_contain_text(outcome)
    expect(successor.locator("#joined")).to_be_visible()
    keys = desk.door._deciders["units"].state.fold.registry(AUTHORITY).keys
    assert (keys["LCA/van-thu"].status, keys["LCA/van-thu-2"].status) == ("revoked", "active")


def test_a_reload_says_that_the_saved_code_is_void(desk, page):
    link = InvitationLink()
    desk.publish_event(link.to_invitation_event(ORIGIN, AUTHORITY))
    page.goto(link.url(desk.url("")))
    void = save_code(page)
    expect(page.locator("#void-code")).to_be_hidden()
    page.reload()
    expect(page.locator("#void-code")).to_be_visible()
    assert save_code(page) != void
    page.locator("#join [type=submit]").click()
    expect(page.locator("#joined")).to_be_visible()
    assert not [name for name in page.evaluate("Object.keys(sessionStorage)") if "unsent" in name]


def test_qr_codes_of_every_length_are_read_by_an_independent_decoder(desk, page):
    page.goto(desk.url("/ban-lam-viec/chu-ky"))
    texts = [(InvitationLink().url("https://thidua.test") * 4)[:length] for length in range(1, 215)]
    script = "async (texts) => texts.map((await import('./tep/qr_code.js')).qrModules).map((rows) => rows?.map((row) => row.join('')))"
    *symbols, too_long = page.evaluate(script, texts)
    assert too_long is None
    for text, rows in zip(texts[:-1], symbols, strict=True):
        decoded = decode(rows, is_pure=True)
        # Error correction would hide a misplaced module, so all of it must be unused.
        assert (decoded.text, decoded.extra["UEC"]) == (text, 1)
