"""A value that the schema refuses is explained at its own cell."""

import pytest

from tests.portal.features.workspace.office import SET_UP, day, new_cluster, scores

TARGET = {
    "giao-uoc/chu-de": "Đoàn kết",
    "ky-giao-uoc/AA": day("20/1"),
    "chi-tieu/+000/name_vi": "Tỷ lệ hao hụt",
    "chi-tieu/+000/sense": "at-most",
    "chi-tieu/+000/value": "2",
    "chi-tieu/+000/measure": "kg",
}
SCORED = {"diem/ngay-cham": day("18/11")}


@pytest.mark.parametrize(
    ("draft", "label", "advice"),
    [
        (
            TARGET | {"chi-tieu/+000/value": "0,125"},
            "Chỉ tiêu mới: Số liệu",
            "hai chữ số sau dấu phẩy",
        ),
        (TARGET | {"chi-tieu/+000/value": "250.000"}, "Chỉ tiêu mới: Số liệu", "(250000)"),
        (TARGET | {"chi-tieu/+000/measure": "k" * 900}, "Chỉ tiêu mới: Đơn vị tính", "rút ngắn"),
        (SCORED | scores(AA=(50, "0,125")), "Đơn vị AA, 2: Cụm chấm", "hai chữ số sau dấu phẩy"),
        (SCORED | scores(AA=(50, 123456)), "Đơn vị AA, 2: Cụm chấm", "quá lớn"),
    ],
)
async def test_a_refused_value_is_explained_at_its_cell(tmp_path, draft, label, advice):
    office = new_cluster(tmp_path)
    await office.sign(SET_UP)
    text = (await office.obstacles(draft)).partition("Cần sửa các ô sau")[2].strip()
    assert text.startswith(label), text
    assert advice in text
    assert "ngoặc kép" not in text
