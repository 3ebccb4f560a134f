"""The sentence with which pages, papers and ``explain`` state a new member's exemption from a report's deadline."""

from typing import Final

from thidua.contracts.base import format_points
from thidua.language import Bilingual
lazy from thidua_server.rules.points import Exemption

_REPORTS: Final = {"half-year": "báo cáo sáu tháng", "yearly": "báo cáo năm"}


def describe_exemption(exemption: Exemption, name: str) -> Bilingual:
    """Say why the unit called *name* is exempt, and what follows for its points and for a tie."""
    vi = (
        f"{name} là thành viên từ ngày {exemption.joined:%d/%m/%Y}, sau hạn nộp {_REPORTS[exemption.report]} "
        f"({exemption.due:%d/%m/%Y}), nên được miễn xét thời hạn của báo cáo này"
    )
    en = (
        f"{name} joined on {exemption.joined}, after the {exemption.report} report was due "
        f"({exemption.due}), and is exempt from that deadline"
    )
    for code, points in exemption.points.items():
        shown = format_points(points).removesuffix(".0")
        vi += f"; tiêu chí {code} được {shown.replace('.', ',')} điểm như nộp đúng hạn"
        en += f"; criterion {code} scores {shown}, as for a punctual report"
    if day := exemption.day_in_ties:
        vi += f"; khi bằng điểm, báo cáo được tính là nộp ngày {day:%d/%m/%Y}"
        en += f"; in a tie, the report counts as sent on {day}"
    return Bilingual(vi, en)
