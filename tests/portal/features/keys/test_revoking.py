"""A revocation leaves no unnoticed reader, and confirming a colleague locks nobody out."""

import pytest
from playwright.sync_api import expect

from tests.portal.features.hand_over.secretary import secretary
from tests.portal.features.workspace.office import new_cluster
from tests.portal.support.joining import issue, join
from tests.portal.support.open_desk import AUTHORITY
from thidua.client.access import read_token_digest
from thidua.contracts import units as u

pytestmark = pytest.mark.page
DESK = f"/ban-lam-viec/{AUTHORITY}"
CLERK = f"{AUTHORITY}/van-thu"


@pytest.fixture
def desk(page, tmp_path):
    """A log in which a clerk has issued two read tokens, and whose root key is unlocked in *page*."""
    authority = new_cluster(tmp_path)
    clerk = secretary(authority, "van-thu")
    for name in ("Thanh tra", "Phần mềm cũ"):
        data = {"digest": read_token_digest(name), "name": name, "purpose": "program"}
        clerk.send([{"type": u.ReadTokenIssued.TYPE, "subject": AUTHORITY, "data": data}])
    with authority.desk as served:
        served.sit_down(page)
        yield served


def state(desk):
    """Return the status of the clerk's key, and the names of the tokens that still read."""
    registry = desk.ledger.registry(AUTHORITY)
    valid = [one.name for one in registry.read_tokens.values() if not one.is_revoked]
    return registry.keys[CLERK].status, valid


def answer_for_tokens(page):
    page.get_by_role("group", name="Thanh tra").get_by_label("Giữ").check()
    page.get_by_role("group", name="Phần mềm cũ").get_by_label("Chấm dứt").check()


def test_a_revocation_waits_for_its_reason_and_an_answer_about_each_token(desk, page):
    page.goto(desk.url("/ban-lam-viec/khoa/thu-hoi"))
    page.get_by_label(CLERK).check()
    submit = page.locator("#revoke [type=submit]")
    expect(page.locator("#revoke [type=radio]:checked")).to_have_count(0)
    submit.click()
    expect(page.locator("#tokens :focus")).to_have_count(1)
    answer_for_tokens(page)
    submit.click()
    expect(page.locator("[name=reason]:focus")).to_have_count(1)
    assert state(desk) == ("active", ["Thanh tra", "Phần mềm cũ"])

    page.get_by_label("chuyển công tác").check()
    submit.click()

    expect(page.locator("#outcome")).to_contain_text("Đã thu hồi")
    assert state(desk) == ("revoked", ["Thanh tra"])
    page.goto(desk.url(f"{DESK}/quyen-xem"))
    expect(page.locator("tr", has_text="Thanh tra")).to_contain_text(f"{CLERK} khóa đã thu hồi")


def test_confirming_a_colleague_offers_only_the_keys_of_others_with_their_tokens(
    desk, page, new_page
):
    colleague = new_page()
    page.goto(desk.url(f"{DESK}/moi"))
    page.locator(f"[name=owner][value='/authorities/{AUTHORITY}']").check()
    join(colleague, *issue(page, 1))
    page.reload()

    expect(page.locator("[name=replaced]:visible")).to_have_count(1)
    page.get_by_label(f"Thu hồi {CLERK}").check()
    answer_for_tokens(page)
    page.locator("[name=heard]").fill(colleague.locator("#check-code").inner_text())
    page.get_by_role("button", name="Ký xác nhận").click()

    expect(page.locator("#outcome")).to_contain_text("Đã xác nhận")
    assert state(desk) == ("revoked", ["Thanh tra"])


def test_a_token_that_is_issued_during_the_revocation_is_asked_about_afterwards(page, tmp_path):
    authority = new_cluster(tmp_path)
    clerk = secretary(authority, "van-thu")

    def issue_token(name):
        data = {"digest": read_token_digest(name), "name": name, "purpose": "program"}
        clerk.send([{"type": u.ReadTokenIssued.TYPE, "subject": AUTHORITY, "data": data}])

    def overtake(route):
        issue_token("Phút chót")
        route.continue_()

    with authority.desk as desk:
        desk.sit_down(page)
        page.goto(desk.url("/ban-lam-viec/khoa/thu-hoi"))
        page.get_by_label(CLERK).check()
        page.get_by_label("chuyển công tác").check()
        submit = page.locator("#revoke [type=submit]")
        issue_token("Thanh tra")
        submit.click()
        page.get_by_role("group", name="Thanh tra").get_by_label("Giữ").check()
        page.route("**/v1/events*", overtake, times=1)
        submit.click()
        expect(page.locator("#outcome")).to_contain_text("cấp thêm mã xem")
        assert state(desk) == ("revoked", ["Thanh tra", "Phút chót"])

        page.get_by_role("group", name="Phút chót").get_by_label("Chấm dứt").check()
        submit.click()

        expect(page.locator("#outcome")).to_contain_text("✓ Đã thu hồi")
        assert state(desk) == ("revoked", ["Thanh tra"])
