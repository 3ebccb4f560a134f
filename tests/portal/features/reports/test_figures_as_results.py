"""A report's figure for a target is its result for every reader."""

import pytest

from tests.portal.features.papers.changed_year import (
    CYCLE,
    PAPERS,
    event,
    line_of,
    site_before,
    text,
)

REPORT = line_of("report-submitted", unit="LCA", kind="yearly")
RESULT = event(
    "LCA",
    "pledges.target-result-reported.v1",
    {"unit": "LCA", "target": "khach-du-lich", "value": "-90", "as_of": "2020-10-31"},
)
CORRECTED = event(
    "LCA",
    "units.report-submitted.v1",
    REPORT.data | {"summary": "Báo cáo năm"},
    correction="Gõ nhầm",
)


@pytest.mark.parametrize(
    ("events", "value", "verdict"),
    [((), "-30.0", "Lào Cai -30 Đạt"), ((RESULT, CORRECTED), "-90.0", "Lào Cai -90 Chưa đạt")],
)
async def test_a_figure_counts_unless_a_result_was_entered_after_the_reports_date(
    tmp_path, events, value, verdict
):
    with site_before(tmp_path, line_of("scoring-closed"), *events) as site:
        pledge = (await site.visitor().get(f"/v1/cycles/{CYCLE}/pledge")).json()["data"]
        report = await text(site, f"{PAPERS}/bao-cao-tong-ket/ca-nam")
    [target] = (one for one in pledge["targets"] if one["target"] == "khach-du-lich")
    assert [one["value"] for one in target["results"] if one["unit"] == "LCA"] == [value]
    assert verdict in report
