"""The authority reopens scoring, and the chair corrects mistyped minus points."""

from decimal import Decimal

from playwright.sync_api import expect

from services.portal.core.desk.request_context import ROOT
from services.tools.demo.format import read_scenario
from tests.portal.journeys.played_desk import WHOLE, PlayedDesk, Seated
from tests.support.paths import SEED
from thidua.contracts import units as u

pytestmark = WHOLE


def test_mistyped_minus_points_are_corrected_after_the_ranking(new_page, tmp_path):
    year = read_scenario(SEED)
    closing = next(line for line in year.lines if line.type == u.ScoringClosed.TYPE)
    with PlayedDesk(tmp_path, year, lambda line: line is closing) as desk:
        leader = "LCA"
        mistake = u.PointsAdjusted(
            unit=leader,
            adjustment="nop-muon",
            kind="minus",
            points=Decimal(20),
            reason="Nộp báo cáo muộn",
        )
        desk.decides(mistake, desk.cycle, closing.time, by=closing.publisher)
        desk.publish_lines([closing])
        assert desk.recorded_data(u.RankingConsolidatedV3)[-1].rows[-1].unit == leader

        officer = Seated(desk, new_page(), desk.authority)
        officer.sits_at(f"{ROOT}/{officer.code}")
        officer.click("Sửa sai sót")
        officer.page.select_option("#nam", desk.cycle)
        officer.click("Xem")
        officer.click("Mở lại việc chấm điểm")
        officer.types("reason", "Cụm trưởng báo ghi nhầm điểm trừ")
        officer.signs(back="Về bàn làm việc")

        chair = Seated(desk, new_page(), closing.publisher)
        chair.sits_at(f"{ROOT}/{chair.code}")
        chair.click("Sửa sai sót")
        chair.click("Đính chính")
        expect(chair.page.locator("#o-points")).to_have_value("20,0")
        chair.types("points", "2")
        chair.types("correction", "Ghi nhầm 20 điểm thay cho 2 điểm")
        chair.click("Kiểm tra và xem lại")
        expect(chair.page.locator("#review")).to_contain_text("Ghi nhầm 20 điểm thay cho 2 điểm")
        expect(chair.page.locator("#review")).not_to_contain_text("nop-muon")
        chair.signs(checks=False, back="Về bàn làm việc")
        chair.click("Chốt")
        chair.signs(checks=chair.page.locator("#form").count() > 0, back="Về bàn làm việc")

        first, second = (
            {row.unit: row.total for row in ranking.rows}
            for ranking in desk.recorded_data(u.RankingConsolidatedV3)
        )
        assert second == {**first, leader: first[leader] + 18}
