"""A user's steps on a year's tables in the browser."""

import asyncio
import json
from concurrent.futures import ThreadPoolExecutor

from tests.portal.features.workspace.office import CYCLE
from tests.portal.support.open_desk import AUTHORITY
from tests.portal.support.review_questions import confirm_all

YEAR = f"/ban-lam-viec/{AUTHORITY}/nam/{CYCLE}"


def cell(page, key):
    return page.locator(f'[name="{key}"]')


def open_tab(page, desk, slug):
    page.goto(desk.url(f"{YEAR}/{slug}"))
    # While expect() finds no element it describes the whole page, which takes minutes for the largest grid.
    page.locator("body.ready").wait_for(state="attached")


def put_in_draft(page, values):
    """Fill the draft as an import does."""
    page.evaluate(
        "import('/ban-lam-viec/tep/year_draft.js').then(({ YearDraft }) => "
        f"new YearDraft(document.getElementById('tables').dataset).change({json.dumps([*values.items()])}))"
    )


def paste(page, text):
    page.evaluate(
        f"{{ const clipboardData = new DataTransfer(); clipboardData.setData('text/plain', {json.dumps(text)});"
        "document.activeElement.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true, cancelable: true })); }"
    )


def review(page, *answers):
    page.get_by_role("button", name="Xem lại và ký").click()
    page.locator("#sign:enabled").wait_for()
    for field, answer in zip(page.locator(".question input").all(), answers, strict=False):
        field.fill(answer)
    confirm_all(page)


def finish(work):
    """Run a coroutine outside the browser's event loop."""
    with ThreadPoolExecutor(1) as pool:
        return pool.submit(asyncio.run, work).result()
