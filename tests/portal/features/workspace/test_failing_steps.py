"""Whichever step of a unit's routine task fails, the screen calls the task done only once it is recorded."""

from http import HTTPStatus

import pytest
from playwright.sync_api import expect

from tests.portal.features.workspace.office import day
from tests.portal.features.workspace.phone import (
    CYCLE,
    YEAR,
    assert_fits_and_is_accessible,
    member_on_phone,
    sign_as_authority,
)
from tests.portal.support.review_questions import confirm_all
from tests.portal.support.sitting import PASSPHRASE
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.refusals import Code, problem

pytestmark = [pytest.mark.page, pytest.mark.usefixtures("allow_errors")]

PDF = {"name": "bao-cao.pdf", "mimeType": "application/pdf", "buffer": b"%PDF-1.7\n%%EOF"}
TASKS = {
    p.PledgeSigned: ("giao-uoc?viec=ky", {"ky-giao-uoc/CC": True}, None),
    u.ReportSubmittedV3: (
        "bao-cao?viec=nop-yearly",
        {"bao-cao/yearly/CC/tom-tat": "Hoàn thành kế hoạch"},
        "bao-cao/yearly/CC/tep",
    ),
    p.TargetResultReportedV2: ("bao-cao?viec=ket-qua", {"ket-qua/CC/ct-1": "7 buổi"}, None),
    u.ScoreSheetSubmittedV3: (
        "diem?viec=tu-cham",
        {"tu-cham/CC/1": "57,5", "tu-cham/CC/2": "38"},
        "minh-chung/CC/1",
    ),
}
"""Each task's page, what is typed, and its file cell if it has one."""
PLEDGE_SIGNED = {"ky-giao-uoc/CC": day("1/1", YEAR)}
DONE = "#receipt:visible, .result:visible"


class FileStore:
    """The door's uploads, which the test's server lacks. It refuses every file while it ``is_refusing``."""

    def __init__(self, page):
        self.is_refusing = False
        page.route("**/v1/evidence/uploads**", self._answer)

    def _answer(self, route):
        if self.is_refusing:
            refusal = problem(Code.EVIDENCE_TOO_LARGE, given=60 * 2**20, expected=50 * 2**20)
            route.fulfill(status=HTTPStatus.REQUEST_ENTITY_TOO_LARGE, json=refusal)
            return
        headers = {"location": "/v1/evidence/uploads/1", "upload-offset": str(len(PDF["buffer"]))}
        route.fulfill(headers=headers, json={"state": "recorded"})


@pytest.fixture
def offices(page, tmp_path):
    with member_on_phone(page, tmp_path) as both:
        yield both


def cell(page, key):
    return page.locator(f'[data-slot="{key}"]')


def open_page(page, member, name):
    page.goto(member.desk.url(f"/ban-lam-viec/CC/nam/{CYCLE}/{name}"))
    page.locator("body.one-task.ready").wait_for(state="attached")


def fill_in(page, cells):
    for key, text in cells.items():
        control = page.locator(f'[name="{key}"]')
        if text is True:
            control.check()
        else:
            control.fill(text)


def choose_file(page, key, file=PDF):
    for summary in page.locator("details.folded-sheet:not([open]) > summary").all():
        summary.click()
    cell(page, key).locator("input").set_input_files(file)


def sign_out(page):
    page.locator("#key").get_by_role("button", name="Đăng xuất").press("Enter")
    expect(page.locator("#key.open")).to_have_count(0)


def sign_in(page):
    page.locator("#stored-words").fill(PASSPHRASE)
    page.locator("#stored [type=submit]").click()
    expect(page.locator("#key.open")).to_be_visible()


def recorded(member, kind):
    steps = member.desk.ledger.steps(CYCLE, kind)
    return [item for word, item in steps if word == kind.word() and ("unit", "CC") in item]


def assert_not_done(page, member, kind):
    expect(page.locator(DONE)).to_have_count(0)
    assert not recorded(member, kind)


def fail_the_upload(page, store, cells, file_key):
    store.is_refusing = True
    choose_file(page, file_key)
    expect(cell(page, file_key)).to_contain_text("bao-cao.pdf: chưa gửi được.")
    expect(cell(page, file_key)).to_contain_text("60 MB; nhiều nhất 50 MB")
    page.reload()
    fill_in(page, cells)
    expect(page.locator("#draft-state")).to_contain_text("1 ô cần sửa")
    expect(cell(page, file_key)).to_contain_text("Tệp chưa gửi được")
    expect(page.locator("#sign")).to_be_hidden()
    assert_fits_and_is_accessible(page)
    store.is_refusing = False


def fail_the_sign_in(page, file_key):
    sign_out(page)
    if file_key:
        choose_file(page, file_key)
        expect(cell(page, file_key)).to_contain_text("Đăng nhập xong, tệp tự được gửi")
    else:
        page.locator("#sign").click()
    expect(page.locator("#closed :focus")).to_be_visible()


def meet_a_refusal(page, authority):
    def close_the_year_after_planning(route):
        answer = route.fetch()
        authority.send([{"type": u.CycleClosed.TYPE, "subject": CYCLE, "data": {}}])
        route.fulfill(response=answer)

    page.route("**/CC/nam/**/ky", close_the_year_after_planning, times=1)
    page.locator("#sign").click()
    expect(page.locator("#draft-state")).to_contain_text("đã kết thúc")


def lose_the_answer(page):
    def drop(route):
        route.fetch()
        route.abort()

    page.route("**/v1/events", drop)
    page.locator("#sign").click()
    expect(page.locator("#draft-state")).to_contain_text("Chưa xác nhận")


@pytest.mark.parametrize("kind", TASKS, ids=lambda kind: kind.word())
def test_a_task_is_called_done_only_when_it_is_recorded(page, offices, kind):
    authority, member = offices
    name, cells, file_key = TASKS[kind]
    store = FileStore(page)
    if kind is not p.PledgeSigned:
        sign_as_authority(page, authority, PLEDGE_SIGNED)
    open_page(page, member, name)
    expect(page.locator("#sign")).to_be_disabled()
    page.get_by_role("link", name="Đến ô cần điền").click()
    expect(page.locator("#tables :focus")).to_be_in_viewport()
    fill_in(page, cells)

    if file_key:
        fail_the_upload(page, store, cells, file_key)
        assert_not_done(page, member, kind)

    fail_the_sign_in(page, file_key)
    assert_not_done(page, member, kind)
    sign_in(page)
    expect(page.locator("#sign")).to_be_enabled()
    if file_key:
        expect(page.locator("#planned")).to_contain_text("bao-cao.pdf")

    meet_a_refusal(page, authority)
    assert_not_done(page, member, kind)
    sign_as_authority(page, authority, {"nam/ket-thuc": ""})
    page.once("dialog", lambda dialog: dialog.accept())
    page.locator("#discard").click()
    expect(page.locator("#draft-state")).to_contain_text("Chưa có gì để ký")
    fill_in(page, cells)
    if file_key:
        choose_file(page, file_key)

    lose_the_answer(page)
    expect(page.locator(DONE)).to_have_count(0)
    page.unroute("**/v1/events")

    title = page.locator("h1").inner_text()
    expect(page.locator("#receipt h2")).to_have_text(f"{title}: đã ghi vào sổ")
    assert len(recorded(member, kind)) == 1
    if file_key:
        expect(page.locator("#receipt li")).to_contain_text("bao-cao.pdf")


def test_results_without_the_report_leave_it_owed_in_the_review_and_on_the_receipt(page, offices):
    authority, member = offices
    sign_as_authority(page, authority, PLEDGE_SIGNED)
    open_page(page, member, "bao-cao?viec=nop-yearly")
    fill_in(page, TASKS[p.TargetResultReportedV2][1])
    page.locator("#to-review:visible").click()
    page.locator("#sign:enabled").click()
    expect(page.locator("#outcome")).to_contain_text("Chưa ký gì")
    assert not recorded(member, p.TargetResultReportedV2)

    assert confirm_all(page) == 1
    page.locator("#sign").click()

    expect(page.locator("#still-owed")).to_have_text("Báo cáo năm: chưa nộp.")
    expect(page.locator("#still-owed")).to_be_visible()
    expect(page.locator(DONE)).to_have_count(0)
    assert recorded(member, p.TargetResultReportedV2)


def test_an_unsent_draft_never_looks_done(page, offices):
    _, member = offices
    name, cells, _ = TASKS[u.ScoreSheetSubmittedV3]
    state = page.locator("#draft-state")
    open_page(page, member, name)
    fill_in(page, cells)
    page.route("**/CC/nam/**/ky", lambda route: route.abort(), times=1)
    page.locator("#sign").click()
    expect(state).to_contain_text("Chưa ký, chưa gửi gì. Mất kết nối")

    fail_the_sign_in(page, None)
    sign_in(page)
    expect(state).to_contain_text("Chưa ký, chưa gửi gì. Đăng nhập xong, hãy bấm lại")

    page.goto(member.desk.url("/ban-lam-viec/CC"))
    expect(page.locator("#browser-drafts summary")).to_contain_text("Chưa xác nhận đã nộp")
    expect(page.locator("#browser-drafts li")).to_be_visible()
    expect(page.get_by_text("không có việc nào phải làm")).to_be_hidden()


def test_a_failing_upload_says_so_while_it_is_retried(page, offices):
    _, member = offices
    name, _, file_key = TASKS[u.ReportSubmittedV3]
    FileStore(page)
    page.route("**/v1/evidence/uploads", lambda route: route.abort())
    open_page(page, member, name)
    choose_file(page, file_key)
    expect(cell(page, file_key)).to_contain_text("chưa gửi được. Trang đang tự thử lại")

    page.unroute("**/v1/evidence/uploads")

    expect(page.locator("#planned")).to_contain_text("bao-cao.pdf")


def test_an_empty_file_is_named_as_such_and_can_be_removed(page, offices):
    _, member = offices
    name, cells, file_key = TASKS[u.ReportSubmittedV3]
    open_page(page, member, name)
    fill_in(page, cells)
    choose_file(page, file_key, PDF | {"buffer": b""})
    expect(cell(page, file_key)).to_contain_text("Tệp này rỗng")
    expect(page.locator("#sign")).to_be_hidden()

    cell(page, file_key).get_by_role("button", name="Bỏ").click()

    expect(page.locator("#sign")).to_be_enabled()
