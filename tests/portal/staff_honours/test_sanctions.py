"""The template's rules on sanctions and initiatives."""

import pytest

from services.portal.features.rulebook.honour_rules import honour_template
from services.portal.staff_honours.conduct_cells import DISCIPLINE
from tests.portal.features.workspace.office import new_cluster
from tests.portal.staff_honours.example import DETAILS, YEAR, Clerk, to_xlsx
from thidua.contracts import taken_by, upcast
from thidua.contracts import units as u

VERDICTS = {
    "no": "Tặng",
    "reprimand": "Tặng",
    "warning": "Không đạt",
    "heavier": "Không đạt",
    "yes": "Chưa rõ",
}


def division(sanction):
    staff = [["Mã CB", "Họ và tên", "Phòng", f"Xếp loại năm {YEAR}", "Kỷ luật"]]
    staff += [[f"S{letter}", f"Zxq Văn {letter}", "Phòng A", "Tốt", ""] for letter in "ABCD"]
    staff += [["SE", "Zxq Văn E", "Phòng A", "Tốt", sanction]]
    return to_xlsx(
        {"Cán bộ": staff, "Tập thể": [["Tập thể", f"Xếp loại {YEAR}"], ["Phòng A", "Tốt"]]}
    )


async def test_a_division_is_barred_from_a_warning_upwards_and_the_workbook_keeps_the_severity(
    clerk,
):
    await clerk.open(division(""), DETAILS)
    for value in DISCIPLINE:
        await clerk.answer({clerk.key("SE", "disciplined"): value})
        await clerk.open(await clerk.download("luu"))
        assert f'value="{value}" selected>{DISCIPLINE[value].vi}<' in clerk.page
        assert clerk.reasons("Phòng A", "TTLĐTT").startswith(VERDICTS[value])
        assert ("LĐTT" in clerk.table["SE"]) == (value == "no")


async def test_an_audit_repeats_a_decision_that_rests_on_a_severity(clerk, audit):
    await clerk.open(division(f"Khiển trách năm {YEAR}"), DETAILS)
    assert "TTLĐTT" in clerk.table["Phòng A"]
    assert audit((await clerk.sign())[0]) == ("HOLDS", [])


async def test_an_older_judge_counts_every_sanction_and_the_page_offers_the_new_one(tmp_path):
    clerk = await Clerk(new_cluster(tmp_path, ("AA",), 5)).open(division("Khiển trách"), DETAILS)
    assert clerk.table["Phòng A"] == {}
    assert "/phien-ban" in clerk.page
    assert (await clerk.sign())[1][0]["type"] == u.HonourRulesSet.TYPE


def test_recorded_rules_keep_their_digest():
    recorded = taken_by(honour_template("AA", YEAR), 5)
    assert upcast(recorded).digest == recorded.digest != honour_template("AA", YEAR).digest


@pytest.mark.parametrize(("earlier", "is_eligible"), [("cấp cơ sở", True), ("không", False)])
async def test_two_excellent_years_need_two_initiatives_for_a_certificate_of_merit(
    clerk, earlier, is_eligible
):
    headings = [f"{name} {year}" for year in (YEAR - 1, YEAR) for name in ("Xếp loại", "Sáng kiến")]
    rows = [["Họ và tên", *headings], ["Zxq Văn A", "Xuất sắc", earlier, "Xuất sắc", "cấp cơ sở"]]
    await clerk.open(to_xlsx({"DS": rows}), DETAILS)
    assert clerk.reasons("Zxq Văn A", "BK").startswith("Đủ tiêu chuẩn") == is_eligible
