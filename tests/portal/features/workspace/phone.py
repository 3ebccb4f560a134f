"""A member with a phone, in a year whose pledge waits for its signature."""

from contextlib import contextmanager

from services.portal.core.workspace.draft import Change, format_draft
from tests.portal.features.workspace.office import ANSWERS, SET_UP, day, new_cluster
from tests.portal.support.open_desk import AUTHORITY
from tests.portal.support.sitting import open_key
from tests.shared.server.browser.axe import barriers
from tests.support.clock import LAST_YEAR

YEAR = LAST_YEAR + 1
CYCLE = f"{AUTHORITY}/K1/{YEAR}"
PLEDGED = SET_UP | {
    "quy-che/ngay": day("1/1", YEAR),
    "han/yearly_report": day("31/12", YEAR),
    "giao-uoc/noi-dung": "Cùng thi đua.",
    "giao-uoc/chu-de": "Đoàn kết",
    "chi-tieu/+000/name_vi": "Số buổi tập huấn",
    "chi-tieu/+000/value": "4",
    "chi-tieu/+000/measure": "buổi",
    "chi-tieu/+000/sense": "at-least",
    **{f"ky-giao-uoc/{unit}": day("1/1", YEAR) for unit in ("AA", "BB", "DD")},
}


def sign_as_authority(page, office, cells):
    draft = format_draft({key: Change(text) for key, text in (cells | ANSWERS).items()})
    address = office.desk.url(f"/ban-lam-viec/{AUTHORITY}/nam/{CYCLE}/ky")
    office.send(page.request.post(address, form={"nhap": draft}).json()["events"])


@contextmanager
def member_on_phone(page, tmp_path):
    """Yield the authority's office and that of the unit CC, whose key is unlocked on a phone in *page*."""
    office = new_cluster(tmp_path)
    with office.desk as desk:
        sign_as_authority(page, office, PLEDGED)
        unit = office.unit("CC")
        page.set_viewport_size({"width": 360, "height": 740})
        page.goto(desk.url("/ban-lam-viec/CC"))
        signer = unit.signer
        open_key(page, desk.founding.root.verifying_key.spki, signer.key, signer.kid, signer.source)
        yield office, unit


def assert_fits_and_is_accessible(page):
    """Assert that neither the page nor a part of it scrolls sideways."""
    wide = "[...document.querySelectorAll('html, .table')].filter((one) => one.scrollWidth > one.clientWidth).length"
    assert barriers(page) == []
    assert page.evaluate(wide) == 0


def open_task(page, member, name):
    """Follow the link of a mail to a task."""
    page.goto(member.desk.url(f"/ban-lam-viec/CC/den-viec/{CYCLE}/{name}"))
    page.locator("body.one-task.ready").wait_for(state="attached")
