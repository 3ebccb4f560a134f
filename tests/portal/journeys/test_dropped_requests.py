"""A roll call and a secret ballot finish without a reload, whichever request of their pages is dropped."""

from datetime import timedelta

import pytest
from playwright.sync_api import expect

from tests.portal.journeys.small_hall import hall_in_session
from tests.portal.journeys.weak_line import ANSWER, WeakLine
from tests.support.seeds import seeds
from thidua.deciding.log_index import recorded_event
from thidua.log.entry import read_entry

pytestmark = [pytest.mark.desk, pytest.mark.timeout(900), pytest.mark.usefixtures("allow_errors")]

SOME_KINDS = {
    ("phone: voting page", "GET /bo-phieu/worker.js"),
    ("phone: voting page", "a module"),
    ("phone: voting page", f"{ANSWER}POST /v1/events"),
    ("phone: trustee's page", "POST /v1/events"),
    ("phone: roll call's form", "POST /v1/events"),
    ("laptop: conference", "POST /v1/events"),
    ("projector: conference", "GET /ban-lam-viec/tep/live.js"),
}
"""Kinds that the list must have, or else it has missed a page."""


def hold_roll_call(hall):
    hall.laptop.open_conference()
    hall.laptop.sign_step("Ký và mở biểu quyết", ".hand-grid")
    for phone in hall.phones.values():
        phone.open_conference()
        phone.page.locator("a[href*=vote-cast]").first.click()
        phone.page.locator('[name="marks/CC"][value=yes]').check()
        phone.press(phone.page.locator("#sign"), "#receipt")
        phone.open_conference()
    expect(hall.laptop.page.locator("#stage")).to_contain_text("Đã bỏ phiếu 4/4")
    hall.let_time_pass(timedelta(seconds=31))
    hall.laptop.sign_step("Ký và công bố kết quả", "#stage .done")
    expect(hall.projector.page.locator("#stage")).to_contain_text("✓ CC 4/4")


def hold_secret_ballot(hall):
    hall.draft()
    hall.make_key()
    hall.confirm()
    for phone in hall.phones.values():
        phone.take_duty("registering")
        phone.register()
    hall.open_box()
    for phone in hall.phones.values():
        phone.choose("DD")
        phone.cast()
    hall.close_box()
    hall.decrypt()
    expect(hall.projector.page.locator("#stage")).to_contain_text("✓ DD 4/4")


@pytest.mark.parametrize("seed", seeds(1))
@pytest.mark.parametrize(
    "share", [pytest.param(0.15, id="some"), pytest.param(1, id="all", marks=pytest.mark.long)]
)
def test_each_step_finishes_and_is_recorded_once_although_requests_are_dropped(
    new_page, tmp_path, share, seed
):
    line = WeakLine(share, seed)
    with hall_in_session(tmp_path, new_page, line) as hall:
        hold_roll_call(hall)
        hold_secret_ballot(hall)

    entries = [read_entry(position, raw) for position, raw in enumerate(hall.site.door.raw, 1)]
    assert all(entry.is_recorded for entry in entries)
    votes = [entry for entry in entries if "vote-cast" in recorded_event(entry).data.TYPE]
    assert len(votes) == 2 * len(hall.phones)
    assert line.seen >= SOME_KINDS
    assert len(line.dropped) >= share * len(line.seen) / 2
