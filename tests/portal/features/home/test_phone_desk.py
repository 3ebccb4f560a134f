"""On a phone, a desk begins with its tasks and folds the rest."""

from datetime import UTC, datetime

import pytest
import time_machine
from playwright.sync_api import expect

from services.portal.core.workspace.draft import Change, format_draft
from tests.portal.features.workspace.office import ANSWERS, CYCLE, THIS_YEAR, day, new_cluster
from tests.portal.features.workspace.year_end import DECIDED, YEAR
from tests.portal.support.sitting import open_key
from tests.shared.server.browser.axe import barriers
from tests.support.clock import LAST_YEAR

pytestmark = pytest.mark.page

OPENED = {
    "quy-che/can-cu": "Quyết định số 1",
    "quy-che/can-dang-ky": "yes",
    "quy-che/can-giao-uoc": "yes",
    "han/registration": day("28/2", LAST_YEAR + 1),
    "han/half_year_report": day("30/4", LAST_YEAR + 1),
    "han/yearly_report": day("31/12", LAST_YEAR + 1),
}


@pytest.fixture
def spring():
    with time_machine.travel(datetime(LAST_YEAR + 1, 3, 20, tzinfo=UTC).timestamp()):
        yield


@pytest.mark.usefixtures("spring")
def test_a_chairs_three_tasks_in_two_open_years_fit_the_first_screen(page, tmp_path):
    office = new_cluster(tmp_path, name="Cụm thi đua các tỉnh miền núi phía Bắc")
    with office.desk as desk:
        for cycle, texts in {CYCLE: YEAR | DECIDED, THIS_YEAR: OPENED}.items():
            draft = format_draft({key: Change(text) for key, text in (texts | ANSWERS).items()})
            address = desk.url(f"/ban-lam-viec/{office.code}/nam/{cycle}/ky")
            office.send(page.request.post(address, form={"nhap": draft}).json()["events"])
        signer = office.unit("DD").signer
        page.set_viewport_size({"width": 390, "height": 844})
        page.goto(desk.url("/ban-lam-viec/DD"))
        open_key(page, desk.founding.root.verifying_key.spki, signer.key, signer.kid, signer.source)
        page.reload()
        page.locator("#key.open").wait_for()

        tasks = page.locator(".to-do .tasks > li")
        expect(tasks).to_have_count(3)
        expect(tasks.last).to_be_in_viewport(ratio=1)
        assert page.locator("main :is(a, button, input, select, summary):visible").count() <= 25
        page.locator("#nam-2").click()
        expect(page.get_by_role("link", name="Bảng tổng hợp")).to_be_visible()
        assert barriers(page) == []
