"""A version 3 scoring table on the desk, in the Excel form, on public pages and in printed documents."""

import pytest

from tests.portal.features.scoring.story_desk import YEAR, form_path, page, visitor_of
from tests.portal.support.html import Page
from tests.shared.excel.workbooks import found, with_rows
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.remedy_events import MINUS, WHY
from tests.units.scenarios import accept
from tests.units.scoring.scoring_table_v3 import (
    AT,
    DEDUCTION,
    OWN_BONUS,
    REVIEW,
    UNITS,
    closed,
    rulebook,
    sheet,
)
from thidua.excel.checking import check
from thidua.excel.rules import Named, rules_of


async def test_the_self_score_form_has_the_guidance_and_only_the_units_criteria(tmp_path) -> None:
    async with visitor_of(scenarios.reported(UNITS, rulebook()), tmp_path) as visitor:
        path = await form_path(visitor, "SLA", "score-sheet-submitted")
        form = await page(visitor, path)
        exempt = await page(visitor, await form_path(visitor, "CBG", "score-sheet-submitted"))
        typed = {"marks/0/criterion": "I.5.d", "marks/0/points": "65", "marks/1/criterion": "I.5.đ"}
        review = await page(
            visitor, path, typed | {"marks/1/points": "18,5", "marks/1/value": "745000"}
        )
        rules = await page(visitor, await form_path(visitor, "LCH", "rulebook-adopted"))

    for text in ("A. Chuyên môn", "I.5.đ Lượt khách", "Theo niên giám", 'name="marks/1/value"'):
        assert text in form
    assert "I.5.đ" not in exempt
    assert "83,5" in review
    for name in (
        "own_bonus_approval",
        "rounding",
        "criteria/1/target",
        "criteria/1/exempt",
        "criteria/0/section",
    ):
        assert f'name="scoring/{name}"' in rules


async def test_pages_and_documents_show_scaling_reviews_and_reopening(tmp_path) -> None:
    story = closed()
    for decision in (REVIEW, DEDUCTION):
        accept(story, AT, year.MINISTRY, decision)
    scenarios.reopen_scoring(story, AT)
    for adjustment in (OWN_BONUS, MINUS):
        accept(story, AT, year.CHAIR, adjustment)

    async with visitor_of(story, tmp_path) as visitor:
        expected = {
            f"{YEAR}/xep-hang": (
                "đang được mở lại",
                "Số liệu cần tính lại",
                "Thay cho phiên bản 2",
                "92,86",
                "quy đổi",
            ),
            f"{YEAR}/xep-hang?version=1": ("đã được thay thế", WHY),
            f"{YEAR}/don-vi/CBG": ("A. Chuyên môn", "Theo niên giám", "Không áp dụng", "quy đổi"),
            f"{YEAR}/don-vi/SLA": ("cơ quan chủ trì thẩm định", "điểm trừ của cơ quan chủ trì"),
            f"{YEAR}/don-vi/LCH": ("chờ duyệt", "745.000"),
            f"{YEAR}/van-ban/tu-cham-diem/CBG": (
                "A. Chuyên môn",
                "Không áp dụng",
                "thang 70,0 sang thang 100,0",
            ),
            f"{YEAR}/van-ban/xep-hang/ca-nam": ("điểm trừ của cơ quan chủ trì",),
        }
        for path, texts in expected.items():
            shown = await page(visitor, path)
            assert [text for text in texts if text not in shown] == [], path
            assert Page.read(shown).faults == [], path
        for code, event in (
            ("LCA", "bonus-approved"),
            ("SLA", "adjustment-protested"),
            ("BVHTTDL", "score-reviewed"),
            ("BVHTTDL", "points-deducted"),
        ):
            assert "<form" in await page(visitor, await form_path(visitor, code, event))


def excel_report(unit, *rows):
    units = (Named(code=unit, name=unit),)
    rules = rules_of(
        "tu-cham",
        year.CYCLE,
        rulebook=rulebook(),
        regulation=None,
        pledge=None,
        revised={},
        units=units,
    )
    return check(with_rows("tu-cham", [{"Điểm tự chấm": 65}, *rows], rules=rules))


def test_the_excel_form_gives_the_sheet_that_the_judge_accepts() -> None:
    story = scenarios.reported(UNITS, rulebook())
    [scored] = excel_report("SLA", {"Điểm tự chấm": 18.5, "Số đo": 745000}).drafts
    [exempt] = excel_report("CBG").drafts

    assert scored.data == sheet("SLA")
    accept(story, AT, "/units/SLA", scored.data)
    accept(story, AT, "/units/CBG", exempt.data)


@pytest.mark.parametrize("row", [{"Điểm tự chấm": 30, "Số đo": 745000}, {"Điểm tự chấm": 30}])
def test_the_excel_form_refuses_points_out_of_proportion(row) -> None:
    assert [code for code, _ in found(excel_report("SLA", row))] == ["POINTS_NOT_PROPORTIONAL"]
