"""Printing a document from the browser."""

import pytest
from playwright.sync_api import expect

from tests.portal.support.open_desk import AUTHORITY, OpenDesk

# The printable width of A4 within a document's margins, at which the styles for phones also apply.
PRINT_AREA = {"width": 612, "height": 970}


@pytest.mark.page
def test_a_document_prints_from_the_top_of_the_first_page_and_can_omit_the_watermark(
    page, tmp_path
):
    with OpenDesk(tmp_path, lambda line: ".pledge-sent." in line.type) as desk:
        page.set_viewport_size(PRINT_AREA)
        page.goto(desk.url(f"/nam/{AUTHORITY}/BGPB/2020/van-ban/giao-uoc"))
        page.emulate_media(media="print")
        assert page.locator(".paper").bounding_box()["y"] == 0
        expect(page.locator(".watermark")).to_be_visible()

        page.emulate_media(media="screen")
        page.get_by_label("In để ký").check()
        page.emulate_media(media="print")
        expect(page.locator(".watermark")).to_be_hidden()
        expect(page.locator(".draft")).to_contain_text("SỔ THỬ")
        expect(page.locator(".draft")).to_be_visible()
