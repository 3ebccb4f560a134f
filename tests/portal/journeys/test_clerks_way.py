"""A clerk of a members-only site joins on her phone, and months later learns why her points fell and protests."""

import re

import pytest
from playwright.sync_api import expect

from tests.portal.features.conference.hall import signed_in
from tests.portal.features.workspace.grid_page import finish
from tests.portal.features.workspace.office import CYCLE, SET_UP, new_cluster, scores
from tests.portal.site.screens import OFF_SCREEN
from tests.portal.support.open_desk import ORIGIN, OpenDesk
from tests.shared.server.browser.actions import follow
from thidua.client.invitation_link import InvitationLink
from thidua.contracts import scoring as s

pytestmark = [pytest.mark.page, pytest.mark.usefixtures("allow_errors")]
NOT_HER_WORDS = re.compile(
    r"khóa|mã xem|mã truy cập|mã xác nhận|mã băm|sự kiện|mục số|kho đã lưu|chấm chéo", re.IGNORECASE
)
COUNT_TAPS = (
    "addEventListener('pointerdown', () => sessionStorage.taps = +(sessionStorage.taps ?? 0) + 1)"
)


@pytest.fixture
def authority(tmp_path, monkeypatch):
    monkeypatch.setattr(OpenDesk, "members_only", True)
    office = signed_in(new_cluster(tmp_path))
    finish(office.sign(SET_UP))
    return office


def phone(new_page):
    page = new_page()
    page.set_viewport_size({"width": 360, "height": 740})
    page.add_init_script(COUNT_TAPS)
    return page


def reads(page):
    """Check what she sees without opening a fold."""
    text = page.locator(".masthead").inner_text() + page.locator("main").inner_text()
    assert NOT_HER_WORDS.findall(text) == [], text


def join(page, desk, folder):
    """Join for DD, and return the invitation's link and the saved file."""
    link = InvitationLink()
    invitation = link.to_invitation_event(ORIGIN, "DD")
    desk.publish_event(invitation.model_copy(update={"owner": "/units/DD"}))
    page.goto(link.url(desk.url("")))
    with page.expect_download() as download:
        page.locator("#save-code").click()
    saved = folder / download.value.suggested_filename
    download.value.save_as(saved)
    reads(page)
    page.locator("#join [type=submit]").click()
    expect(page.locator("#joined")).to_be_visible()
    reads(page)
    return link.url(desk.url("")), saved


def test_she_signs_in_with_her_whole_file_and_protests_in_four_taps(authority, new_page, tmp_path):
    chair = authority.unit("AA")
    with authority.desk as desk:
        invitation, saved = join(phone(new_page), desk, tmp_path)
        finish(signed_in(authority.unit("DD", "2")).sign(scores("tu-cham", DD=(58, 39))))
        lowered = {"criterion": "1", "points": "51", "reason": "Thiếu minh chứng"}
        data = {"unit": "DD", "scores": [lowered, {"criterion": "2", "points": "39"}]}
        chair.send([{"type": s.ScoresAgreed.TYPE, "subject": CYCLE, "data": data}])

        page = phone(new_page)
        page.goto(invitation)
        expect(page.locator("#outcome.next")).to_contain_text("hãy đăng nhập bằng mã đã cất giữ")
        follow(page.get_by_role("link", name="Đăng nhập bằng mã đã có"))
        expect(page.locator("#sign-in-code")).to_be_visible()
        reads(page)
        page.locator("#sign-in-code").fill(saved.read_text(encoding="utf-8").replace("\n", ""))
        page.locator("#by-code [type=submit]").click()

        expect(page.locator("#key.open")).to_be_visible()
        expect(page.locator(".standing")).to_contain_text("Lý do: Thiếu minh chứng")
        expect(page.locator(".standing .figure")).to_contain_text("90,0 điểm")
        reads(page)
        page.evaluate("sessionStorage.taps = 0")
        follow(page.locator(".standing").get_by_role("link", name="Kiến nghị"))
        page.get_by_label("Lý do").click()
        page.keyboard.type("Minh chứng đã gửi kèm báo cáo")
        reads(page)
        assert page.evaluate(OFF_SCREEN) == []
        follow(page.get_by_role("button", name="Kiểm tra và xem lại"))
        expect(page.locator("#sign")).to_be_enabled()
        reads(page)
        page.locator("#sign").click()
        expect(page.locator("#receipt")).to_be_visible()
        assert page.evaluate("sessionStorage.taps") == "4"
        follow(page.locator("#receipt"))
        expect(page.locator("#receipt-title")).to_contain_text("Biên nhận số")
        reads(page)

        other = phone(new_page)
        other.goto(desk.url("/ban-lam-viec/DD"))
        expect(other.locator("#sign-in-code")).to_be_visible()
        other.locator("#by-file summary").click()
        other.locator("#file-key").set_input_files(saved)
        expect(other.locator(".standing")).to_contain_text("Đang chờ trả lời")
