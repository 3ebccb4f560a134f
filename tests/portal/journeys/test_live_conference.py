"""
Five units hold a live conference, sign next year's pledge and hand over, using only the links on the pages.

Set ``THIDUA_SCREENSHOTS`` to a folder to save a picture of each screen.
"""

import asyncio
import re
from concurrent.futures import ThreadPoolExecutor

import pytest
import time_machine
from playwright.sync_api import expect

from tests.portal.features.conference.hall import (
    ONE_FLAG,
    half_a_minute_later,
    hands,
    open_first_vote,
    ranked_cluster,
    take,
)
from tests.portal.features.hand_over.secretary import secretary
from tests.portal.features.workspace.grid_page import finish
from tests.portal.features.workspace.office import CYCLE, THIS_YEAR
from tests.portal.journeys import hand_over
from tests.portal.journeys.user import POLLING
from tests.portal.support.review_questions import confirm_step, name_the_place
from tests.portal.support.sitting import open_keys
from tests.shared.server.browser.axe import barriers
from tests.support.clock import real_now, this_year
from tests.support.waiting import wait_until
from thidua.contracts import units as u

pytestmark = pytest.mark.page

PROJECTOR = {"width": 1280, "height": 720}
PHONE = {"width": 360, "height": 740}
CHECKING_SECONDS = 30
WAS_JUST_SEEN = """async () => {
  const [{ keys }] = await (await import("/ban-lam-viec/tep/store.js")).everything("open");
  return Date.now() - keys[0].attending?.seen < 60_000;
}"""


class Attendee(hand_over.Clerk):
    """A person at the desk of the first of the *offices* whose keys she holds."""

    def __init__(self, page, size, *offices):
        super().__init__(page)
        desk = offices[0].desk
        page.set_viewport_size(size)
        page.clock.install()
        page.goto(desk.url(f"/ban-lam-viec/{offices[0].code}"))
        open_keys(page, desk.founding.root.verifying_key.spki, [one.signer for one in offices])
        self.step = page.locator("#step")
        self.stage = page.locator("#stage")

    def sees(self, text, place=".floor"):
        """Let the screen update itself now, and wait until it has *text*."""
        self.page.clock.fast_forward(3000)
        expect(self.page.locator(place)).to_contain_text(text, use_inner_text=True)

    def signs(self, button):
        expect(self.page.locator(".floor .main")).to_have_count(1)
        self.look(button)
        assert self.page.evaluate("document.documentElement.scrollWidth <= innerWidth")
        name_the_place(self.page)
        self.press(self.step.get_by_role("button", name=button))
        self.signatures += 1
        expect(self.page.locator("#live[aria-busy]")).to_have_count(0)
        self.clicks += confirm_step(self.page)
        assert self.step.locator(".fault").all_inner_texts() == []

    def marks(self, change, unit):
        """Sign that a unit has arrived or left."""
        self.press(self.page.get_by_role("button", name=f"{change}: Đơn vị {unit}"))
        self.signatures += 1
        expect(self.page.locator("#live[aria-busy]")).to_have_count(0)
        assert self.page.locator("#roster .fault").all_inner_texts() == []

    def votes_for(self, nominee):
        """Tick a name on the vote's form, sign, and read the choice on the receipt."""
        self.press(self.page.locator(f'[name="marks/{nominee}"][value=yes]'))
        self.press(self.page.locator("#sign"))
        self.signatures += 1
        expect(self.page.locator("#receipt .own-vote li > span")).to_have_text(
            [f"Tán thành {nominee}."]
        )

    def listens_to_speeches(self):
        """Only watch the screen, for longer than a key may otherwise be idle."""
        for minutes in (28, 3, 3):
            self.page.clock.fast_forward(minutes * 60_000)
            wait_until(lambda: self.page.evaluate(WAS_JUST_SEEN), "the screen counts as watched")

    def spent(self):
        """Return the clicks and signatures since the last call."""
        effort = self.clicks, self.signatures
        self.clicks = self.signatures = 0
        return effort


def vote(chair, phones, clock, winner):
    """The *phones* vote while the chair marks the hands of the other units."""
    chair.signs("Ký và mở biểu quyết")
    groups = chair.step.get_by_role("button", name=f"Tất cả tán thành Đơn vị {winner}")
    chair.press(groups.first)
    if not phones:
        chair.press(groups.last)
        assert barriers(chair.page) == []
    chair.look(f"hands-{chair.signatures}")
    for phone in phones:
        phone.sees("Việc của")
        phone.look("phone")
        phone.go(re.compile("^Biểu quyết"))
        phone.votes_for(winner)
        phone.go("Về hội nghị")
    chair.sees(f"Đã bỏ phiếu {len(phones)}/5")
    chair.signs("Ký ý kiến giơ tay")
    expect(chair.page.locator("#hands li")).to_have_count(5 - len(phones))
    publish(chair, clock)
    expect(chair.stage).to_contain_text(f"✓ {winner} 5/5")
    return chair.spent()


def publish(chair, clock):
    expect(chair.step.get_by_role("button")).to_be_disabled()
    clock.shift(CHECKING_SECONDS)
    chair.page.clock.fast_forward(CHECKING_SECONDS * 1000)
    chair.signs("Ký và công bố kết quả")


def open_with_a_late_arrival(chair, phones):
    chair.go("Triệu tập hội nghị")
    chair.go("Màn hình hội nghị")
    chair.spent()
    chair.step.get_by_label("Đơn vị DD").select_option("absent")
    chair.signs("Ký và khai mạc")
    for phone, unit in zip(phones, ("CC", "DD"), strict=True):
        phone.page.goto(chair.page.locator(".join a").get_attribute("href"))
        phone.page.wait_for_url(f"**/ban-lam-viec/{unit}/hoi-nghi/**")
        phone.sees("Đơn vị AA chủ trì và ký bước này")
    chair.signs("Ký thông qua điểm và xếp hạng")
    # Two of the clicks confirm the roll call.
    assert chair.spent() == (4, 2)
    phones[1].sees("hãy nhờ thư ký của Đơn vị AA")
    phones[1].look("late")
    chair.marks("Ghi có mặt", "DD")
    assert chair.spent() == (1, 1)
    expect(chair.stage).to_contain_text("Có mặt 5/5")


def tie_with_a_changed_vote_and_a_departure(chair, mistaken, leaving, clock):
    chair.signs("Ký và mở biểu quyết")
    mistaken.sees("Việc của")
    mistaken.go(re.compile("^Biểu quyết"))
    mistaken.votes_for("EE")
    mistaken.look("receipt")
    mistaken.spent()
    mistaken.go("Thay đổi")
    mistaken.votes_for("CC")
    assert mistaken.spent() == (3, 1)
    mistaken.go("Về hội nghị")
    mistaken.sees("Tán thành CC.")
    mistaken.look("own-vote")

    for box in ("AA: Đơn vị BB", "BB: Đơn vị BB", "EE: không giơ tay"):
        chair.press(chair.step.get_by_label(f"Đơn vị {box}"))
    chair.marks("Ghi ra về", "DD")
    chair.signs("Ký ý kiến giơ tay")
    assert barriers(chair.page) == []
    leaving.sees("vẫn biểu quyết được")
    expect(leaving.page.locator("#absent").get_by_role("timer")).to_have_text(
        re.compile(r"0:[0-3]\d")
    )
    leaving.look("left")
    assert barriers(leaving.page) == []
    leaving.go(re.compile("^Biểu quyết"))
    # With one place to fill, the second tick replaces this one.
    leaving.press(leaving.page.locator('[name="marks/BB"][value=yes]'))
    leaving.votes_for("CC")
    leaving.sees("có thể kết thúc sau", "#receipt")

    with chair.page.expect_popup() as opened:
        chair.page.get_by_role("link", name="Mở bản để chiếu").click()
    projector = hand_over.Clerk(opened.value)
    projector.page.set_viewport_size(PROJECTOR)
    expect(projector.page.locator("#hands")).to_contain_text("AA: tán thành BB.")
    expect(projector.page.locator("main :is(button, input, select)")).to_have_count(0)
    projector.look("projector")
    projector.page.close()
    chair.sees("Đã bỏ phiếu 5/5")
    publish(chair, clock)
    leaving.sees("Biểu quyết đã kết thúc", "#receipt")
    leaving.go("Về hội nghị")
    chair.marks("Ghi có mặt", "DD")
    chair.spent()


def decide_awards_and_officers(chair, phones, clock):
    open_with_a_late_arrival(chair, phones)
    tie_with_a_changed_vote_and_a_departure(chair, *phones, clock)
    expect(chair.step).to_contain_text("vòng 2")
    chair.go("Để sau")
    expect(chair.step).to_contain_text("Đơn vị BB còn chờ kết quả: Cờ")
    chair.press(chair.step.get_by_label("Đơn vị BB"))
    chair.signs("Ký đề nghị")
    assert chair.spent() == (3, 1)
    chair.go(re.compile("^Cờ thi đua"))
    expect(chair.step).to_contain_text("Đơn vị BB đã được chọn: Bằng khen")
    assert vote(chair, phones, clock, "CC") == (5, 3)
    expect(chair.page.locator(".floor")).not_to_contain_text("bỏ phiếu lại")
    expect(chair.step).to_contain_text("Bầu Cụm trưởng")
    assert vote(chair, phones, clock, "CC") == (4, 3)
    expect(chair.step).to_contain_text("Bầu Cụm phó")
    assert vote(chair, (), clock, "BB") == (5, 3)


def open_next_year(chair, authority):
    chair.sees("cần mở năm mới")
    chair.look("pledge-waits")
    if authority is chair:
        chair.go(f"mở năm {this_year()}")
        chair.step.get_by_label("Văn bản căn cứ").fill("Kế hoạch số 3/KH-UBND")
        chair.signs("Ký và mở năm")
        chair.go("Điều hành với tư cách Đơn vị AA")
    else:
        authority.page.reload()
        authority.go("cụm cần xử lý")
        authority.look("authority-is-asked")
        authority.go("để hội nghị ký giao ước")
        authority.step.get_by_label("Văn bản căn cứ").fill("Kế hoạch số 3/KH-UBND")
        authority.signs("Ký và mở năm")


def sign_pledge_and_close(chair, elected, member):
    chair.sees("trên máy của mình: Đơn vị")
    elected.sees("Hồ sơ giải quyết đúng hạn")
    elected.signs("Ký và mời các đơn vị ký")
    for person in (member, chair):
        person.sees("Các đơn vị đoàn kết")
        person.signs("Ký giao ước")
    chair.sees("Chưa ký: Đơn vị BB, Đơn vị EE")
    expect(chair.stage).to_contain_text("Đang chờ: BB, EE")
    chair.go("chuyển sang: Bế mạc")
    chair.signs("Ký và bế mạc")
    expect(chair.stage).to_contain_text(f"Cụm trưởng {this_year()}: ✓ CC")
    expect(chair.stage).to_contain_text("Bằng khen của Bộ trưởng: ✓ BB")
    chair.look("closed")


@pytest.mark.parametrize("keeper", [pytest.param("authority", marks=pytest.mark.long), "secretary"])
def test_a_live_conference_elects_a_chair_who_then_records_a_paper_report(
    keeper, new_page, errors, tmp_path, record_property
):
    # Playwright occupies this thread's event loop.
    with ThreadPoolExecutor() as thread:
        office = thread.submit(
            asyncio.run, ranked_cluster(tmp_path, this_year() - 1, ONE_FLAG)
        ).result()
    office = secretary(office, "van-thu")
    units = {unit: office.unit(unit) for unit in ("AA", "CC", "DD")}
    with time_machine.travel(real_now().timestamp()) as clock, office.desk as desk:
        if keeper == "secretary":
            desk.publish_event(u.RecordingOfficeNamed(name_vi="Đơn vị AA"))
            chair = authority = Attendee(new_page(), PROJECTOR, units["AA"], office)
        else:
            chair = Attendee(new_page(), PROJECTOR, units["AA"])
            authority = Attendee(new_page(), PROJECTOR, office)
        elected, member = (Attendee(new_page(), PHONE, units[unit]) for unit in ("CC", "DD"))

        decide_awards_and_officers(chair, (elected, member), clock)
        open_next_year(chair, authority)
        sign_pledge_and_close(chair, elected, member)

        if keeper == "secretary":
            effort = hand_over.hand_over_by_secretary(authority.page, elected.page)
        else:
            effort = hand_over.hand_over_by_authority(authority.page, elected.page)
        record_property("clicks and signatures of the hand-over", effort)
        hand_over.record_paper_report(elected.page, "EE", f"1/1/{this_year()}", "Đơn vị CC")
        # An open conference screen would keep polling the stopped server.
        for person in (chair, member):
            person.page.goto("about:blank")
    errors[:] = [error for error in errors if not POLLING.search(error)]


def test_a_phone_hides_its_button_until_it_has_caught_up_and_a_receipt_leads_to_the_next_ballot(
    new_page, errors, tmp_path
):
    with ThreadPoolExecutor() as thread:
        office = thread.submit(
            asyncio.run, ranked_cluster(tmp_path, this_year() - 1, ONE_FLAG)
        ).result()
    units = {unit: office.unit(unit) for unit in ("AA", "CC", "DD")}
    with time_machine.travel(real_now().timestamp()) as clock, office.desk as desk:
        chair, voter, slow = (Attendee(new_page(), PHONE, unit) for unit in units.values())
        for person, unit in zip((chair, voter, slow), units, strict=True):
            person.page.goto(
                desk.url(f"/ban-lam-viec/{unit}/hoi-nghi/{office.code}/K1/{this_year() - 1}")
            )
        for button in ("Ký và khai mạc", "Ký thông qua điểm và xếp hạng", "Ký và mở biểu quyết"):
            chair.signs(button)
        voter.sees("Việc của")
        voter.go(re.compile("^Biểu quyết"))
        voter.votes_for("CC")
        slow.sees("Đã bỏ phiếu 1/5")
        expect(slow.page.locator("#first")).to_be_visible()

        slow.page.route("**/ban-lam-viec/DD/hoi-nghi/**", lambda route: None)
        for group in chair.step.get_by_role("button", name="Tất cả tán thành Đơn vị CC").all():
            chair.press(group)
        chair.signs("Ký ý kiến giơ tay")
        publish(chair, clock)
        expect(slow.stage).to_contain_text("✓ CC 5/5")
        expect(slow.page.locator("#first")).to_have_count(1)
        expect(slow.page.locator("#first")).to_be_hidden()
        slow.page.unroute_all()
        slow.page.clock.fast_forward(20_000)
        slow.sees("Biểu quyết đã kết thúc")

        voter.sees("Biểu quyết đã kết thúc", "#receipt")
        chair.go("Để sau")
        chair.signs("Ký và mở biểu quyết")
        expect(
            voter.page.get_by_role("link", name=re.compile("^Biểu quyết.*Cụm trưởng")).first
        ).to_be_visible()
        for person in (chair, voter, slow):
            person.page.goto("about:blank")
    errors[:] = [error for error in errors if not POLLING.search(error)]


def test_a_phone_votes_before_it_has_its_screen_and_its_receipt_leads_to_the_pledge(
    new_page, errors, tmp_path
):
    office = finish(ranked_cluster(tmp_path, cells=ONE_FLAG))
    chair, member = (office.unit(unit) for unit in ("AA", "DD"))
    with office.desk as desk:
        voter = Attendee(new_page(), PHONE, member)
        screen = f"/ban-lam-viec/DD/hoi-nghi/{CYCLE}"
        voter.page.goto(desk.url(screen))
        voter.page.route(f"**{screen}", lambda route: None)

        finish(open_first_vote(chair))

        expect(voter.page.locator("#vote-offer a")).to_be_visible()
        voter.go(re.compile("^Biểu quyết"))
        voter.page.unroute_all()
        voter.votes_for("CC")
        finish(take(chair, hands("CC", ("AA", "BB", "CC", "EE"))))
        with half_a_minute_later():
            finish(take(chair))
            voter.sees("Biểu quyết đã kết thúc", "#receipt")
            expect(voter.page.locator("#awaited")).to_be_hidden()

            next_year = {
                "quy-che/can-cu": "Quyết định số 2",
                "lanh-dao/0": "AA",
                "lanh-dao/1": "BB",
            }
            finish(office.sign(next_year, THIS_YEAR))
            finish(take(chair, item="Pledge"))

            expect(voter.step.get_by_role("button", name="Ký giao ước")).to_be_visible()
        voter.page.goto("about:blank")
    errors[:] = [error for error in errors if not POLLING.search(error)]


def test_a_mistyped_paper_count_is_reviewed_annulled_and_entered_again(new_page, errors, tmp_path):
    with ThreadPoolExecutor() as thread:
        office = thread.submit(
            asyncio.run, ranked_cluster(tmp_path, this_year() - 1, ONE_FLAG)
        ).result()
    unit = office.unit("AA")
    with office.desk:
        chair = Attendee(new_page(), PHONE, unit)
        page = chair.page
        review = page.get_by_role("dialog")

        def enter(winner, loser):
            chair.step.get_by_label(f"Đơn vị {winner}, tán thành").fill("4")
            chair.step.get_by_label(f"Đơn vị {loser}, tán thành").fill("1")
            chair.step.get_by_label("Số phiếu thu về").fill("5")
            chair.step.get_by_label("biên bản kiểm phiếu").fill("01/BB-KP")
            page.reload()
            chair.signs("Xem lại kết quả")
            expect(review).to_contain_text(f"Được chọn: Đơn vị {winner}")

        chair.go("Triệu tập hội nghị")
        chair.go("Màn hình hội nghị")
        chair.signs("Ký và khai mạc")
        chair.signs("Ký thông qua điểm và xếp hạng")
        chair.go("Bỏ phiếu kín bằng phiếu giấy")
        enter("CC", "BB")
        chair.look("review")
        assert barriers(page) == []
        review.get_by_role("button", name="Sửa số phiếu").click()
        enter("BB", "CC")
        review.get_by_role("button", name="Ký và công bố").click()
        expect(chair.stage).to_contain_text("✓ BB 4/5")
        page.get_by_text("Kết quả đã công bố bị sai?").click()
        chair.look("request")
        request = page.get_by_label("Lời đề nghị").input_value()

        authority = Attendee(new_page(), PROJECTOR, office)
        authority.page.goto(request.split()[-1])
        authority.go("Hủy cuộc bỏ phiếu")
        authority.page.locator("[name=reason]").fill("Gõ nhầm số phiếu")
        authority.look("annulment")
        authority.page.locator("main form button.main:visible").first.click()
        authority.page.locator("#sign").click()

        chair.sees("Cơ quan chủ trì đã hủy kết quả Cờ thi đua của Bộ: Gõ nhầm số phiếu")
        expect(chair.step.get_by_label("Đơn vị BB, tán thành")).to_be_empty()
        enter("CC", "BB")
        review.get_by_role("button", name="Ký và công bố").click()
        expect(chair.stage).to_contain_text("✓ CC 4/5")
        chair.listens_to_speeches()
        expect(page.locator("#key.open")).to_be_visible()
        for person in (chair, authority):
            person.page.goto("about:blank")
    errors[:] = [error for error in errors if not POLLING.search(error)]
