"""A form in Chromium: what was typed stands there again."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

import httpx
import pytest

from tests.portal.desk.open_desk import AUTHORITY, OpenDesk

if TYPE_CHECKING:
    from pathlib import Path

    from tests.shared.browser.chromium import Browser

pytestmark = pytest.mark.page

MORE: Final = "document.querySelector(\"button[name=sua][value='titles']\")"


def test_lines_that_were_added_to_a_table_stand_there_when_the_form_is_opened_again(
    clean: Browser, tmp_path: Path
) -> None:
    with OpenDesk(tmp_path) as desk:
        home = f"/ban-lam-viec/{AUTHORITY}"
        form = re.search(rf"{home}/regulation-issued\.\w+", httpx.get(desk.url(home)).text)
        assert form is not None
        clean.open(desk.url(form[0]))
        before = clean.run("document.querySelectorAll('[name$=name_vi]').length")
        clean.run(f"{MORE}.id = 'more'")
        clean.click("more")
        clean.until(
            f"document.readyState === 'complete' && document.querySelectorAll('[name$=name_vi]').length > {before}"
        )
        clean.run("[...document.querySelectorAll('[name$=name_vi]')].at(-1).id = 'last'")
        clean.click("last")
        clean.type("Giấy khen")
        clean.until("document.getElementById('told')?.textContent.includes('Đã lưu nháp')")

        clean.open(desk.url(form[0]))

        clean.until(
            "[...document.querySelectorAll('[name$=name_vi]')].some((one) => one.value === 'Giấy khen')"
        )
        clean.until("document.getElementById('told')?.textContent.includes('Đã lấy lại bản nháp')")
