"""A cluster's report adds up a figure only if the secretary says that it can be added."""

import re

from tests.portal.features.papers.changed_year import CYCLE, PAPERS, event, line_of, site_before
from tests.portal.staff_honours.example import words_of

SUM = "là tổng của các đơn vị"
REPORT = line_of("report-submitted", unit="LCA", kind="yearly").data
FIGURES = {"figures": {"thu-nhap-binh-quan": "60", "so-buoi-tap-huan": "4"}}


async def test_only_a_ticked_figure_has_a_total(tmp_path):
    report = event("LCA", "units.report-submitted.v1", REPORT | FIGURES, correction="Bổ sung")
    with site_before(tmp_path, line_of("scoring-closed"), report) as site:
        client = site.visitor()
        tab = (await client.get(f"/ban-lam-viec/LCH/nam/{CYCLE}/van-ban")).text
        first, _ = re.findall(r'<input type="checkbox"\s+name="(ghi/[^"]+)"\s+value="x">', tab)
        plain, ticked, mistyped = [
            await client.post(f"{PAPERS}/bao-cao-tong-ket/ca-nam.docx", data={first: text})
            for text in ("", "x", "không")
        ]
    assert (words_of(plain.content).count("Tổng cộng"), SUM in words_of(plain.content)) == (
        0,
        False,
    )
    assert (words_of(ticked.content).count("Tổng cộng"), SUM in words_of(ticked.content)) == (
        1,
        True,
    )
    assert mistyped.is_client_error
