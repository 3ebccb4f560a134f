"""What the tests of pages rely on: a barrier that is there is found, folded away or not."""

from typing import Final

import pytest
lazy from playwright.sync_api import Page

from tests.shared.server.browser.axe import barriers

pytestmark = pytest.mark.page

PAGE: Final = """document.documentElement.lang = "vi"; document.title = "Phiếu";
document.body.innerHTML = `<main><h1>Phiếu</h1>{}</main>`; 0"""
LABELLED: Final = '<label for="o">Chức vụ</label><input id="o">'


@pytest.mark.parametrize(
    ("content", "found"),
    [
        (LABELLED, []),
        ('<input id="o">', ["label: #o"]),
        ('<details><summary>Thêm</summary><input id="o"></details>', ["label: #o"]),
    ],
)
def test_a_field_without_a_label_is_found(page: Page, content: str, found: list[str]) -> None:
    page.evaluate(PAGE.format(content))
    assert barriers(page) == found
