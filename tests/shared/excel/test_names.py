"""Units, criteria and targets are known however an office writes their names."""

import pytest

from tests.shared.excel.workbooks import found, rules_2020, score_sheet, with_rows
from thidua.excel.checking import check
from thidua.excel.columns import options
from thidua.excel.wording import comparable, comparable_unit

RESULT = {
    "Chỉ tiêu": "Tỷ lệ gia đình đạt chuẩn văn hóa",
    "Kết quả": 82.5,
    "Tính đến ngày": "21/11/2020",
}


@pytest.mark.parametrize(
    "name",
    [
        "LCA", "lca", "Sở VHTTDL Lào Cai", "SỞ  VHTTDL LÀO CAI", "Sở Văn hóa, Thể thao và Du lịch tỉnh Lào Cai",
        "Sở Văn hoá, Thể thao và Du lịch Lào Cai", "Sở VH,TT&DL tỉnh Lào Cai", "SVHTTDL Lào Cai", "Lào Cai",
    ],
)  # fmt: skip
def test_a_unit_is_known_by_every_name_it_has(name: str) -> None:
    report = check(with_rows("ket-qua", [{**RESULT, "Đơn vị": name}]))
    assert [draft.told.data["unit"] for draft in report.drafts] == ["LCA"]


def test_no_two_units_of_the_cluster_are_taken_for_one() -> None:
    names = options("unit", rules_2020("ket-qua")).values()
    assert len(set(map(comparable_unit, names))) == len(names)


@pytest.mark.parametrize(
    "name", ["I.1 quản lý  nhà nước", "Quản lý nhà nước", "I.1", "i.1 QUẢN LÝ NHÀ NƯỚC"]
)
def test_a_criterion_is_known_by_code_or_name(name: str) -> None:
    assert found(check(score_sheet({0: {"Tiêu chí": name, "Mã: Tiêu chí": None}}))) == []


@pytest.mark.parametrize(
    ("one", "other"), [("văn hoá", "Văn hóa"), ("Uỷ ban", "ủy  ban"), ("Khoẻ", "khỏe")]
)
def test_a_tone_may_stand_in_either_place(one: str, other: str) -> None:
    assert comparable(one) == comparable(other)


def test_other_tones_are_other_words() -> None:
    assert comparable("Hòa Bình") != comparable("Hóa Bình")
