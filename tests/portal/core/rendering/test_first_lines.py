"""The first sentence of a page answers what people came for, and bars say nothing that the table does not."""

import pytest
lazy import httpx

from services.portal.core.rendering.bars import BarValue, build_chart_bars
from tests.portal.support.html import Page
from tests.reporting.entries import CYCLE

YEAR = f"/nam/{CYCLE}"


@pytest.mark.parametrize(
    ("path", "told"),
    [
        (YEAR, "Cờ thi đua của Bộ Đã tặng Sở VHTTDL Lào Cai, Sở VHTTDL Lai Châu"),
        (f"{YEAR}/xep-hang", "Xếp hạng năm 2020 Sở VHTTDL Lào Cai đứng đầu với 98,5 điểm"),
        (
            f"{YEAR}/bo-phieu",
            "Cờ thi đua của Bộ Sở VHTTDL Lào Cai 7 phiếu Sở VHTTDL Lai Châu 7 phiếu",
        ),
        (f"{YEAR}/giao-uoc", "Giao ước thi đua năm 2020 7/7 đơn vị đã ký giao ước."),
        (f"{YEAR}/khen-thuong", "Cờ thi đua của Bộ Đã tặng Sở VHTTDL Lào Cai Sở VHTTDL Lai Châu"),
        (f"{YEAR}/ho-so", "2020 Các đơn vị được đề nghị đã gửi hồ sơ"),
        (f"{YEAR}/don-vi/DBN", "Hạng 6 với 95,0 điểm. Bằng khen của Bộ trưởng: đã tặng."),
        ("/nam/BVHTTDL/BGPB/2021", "2021 Tiếp theo: báo cáo sáu tháng (tất cả các đơn vị)."),
        (f"/en{YEAR}/xep-hang", "leads with 98.5 points"),
    ],
)
async def test_the_first_line_answers(path: str, told: str, client: httpx.AsyncClient) -> None:
    page = Page.read((await client.get(path)).text)
    assert page.faults == []
    assert told.replace(" ,", ",") in page.text.replace(" ,", ",").replace(" .", ".").replace(
        " :", ":"
    )


async def test_every_bar_has_its_figure_in_words_and_in_the_table(
    client: httpx.AsyncClient,
) -> None:
    ballot = (await client.get(f"{YEAR}/bo-phieu/phieu-1")).text
    drawn = ballot[ballot.index('<figure class="bars" aria-hidden="true">') :]
    assert drawn.count("<rect") == 4
    assert drawn.index("Sở VHTTDL Sơn La") < drawn.index("</figure>") < drawn.index("<table")
    assert "✓ 7" in drawn


def test_bars_begin_at_zero_and_share_one_scale() -> None:
    drawn = build_chart_bars([BarValue("A", "10", "4", True), BarValue("B", "2.5", "4", False)])
    assert [(one.length, one.mark) for one in drawn] == [("100.0", "40.0"), ("25.0", "40.0")]


@pytest.mark.parametrize("values", [[], ["0", "0"], ["5", "-1"]])
def test_figures_that_no_length_can_show_have_no_bars(values: list[str]) -> None:
    assert build_chart_bars(BarValue("A", value, None, False) for value in values) == []
