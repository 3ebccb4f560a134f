"""What looks like a person's data is asked about, and the words of ordinary reports are not."""

import json
from typing import Final

import pytest

from services.portal.core.forms.forms import Field
from services.portal.core.forms.personal_data import PersonalDataMatch, find_personal_data
from tests.support.paths import SEED

PERSONS: Final = [
    ("Đề nghị khen đồng chí Lò Thị Mai, chuyên viên", "đồng chí Lò Thị Mai"),
    ("do ông Nguyễn An phụ trách", "ông Nguyễn An"),
    ("Trần Văn Bình đạt giải nhất", "Trần Văn Bình"),
    ("Khiển trách Nguyễn Minh Tuấn", "Nguyễn Minh Tuấn"),
    ("Lê Thu Hà sinh 02/03/1985", "Lê Thu Hà"),
    ("Nghệ nhân Lường Văn Hặc", "Lường Văn Hặc"),
    *(
        (name, name)
        for name in ("Trần Quốc Bảo", "NGUYỄN VĂN AN", "Giàng A Páo", "Sùng Thị Mai", "Y Bhăm Niê")
    ),
    ("liên hệ 0912 345 678", "0912 345 678"),
    ("ĐT: 0214.3840.123", "0214.3840.123"),
    ("gọi +84 912345678", "+84 912345678"),
    ("số 014085001234 cấp tại Sơn La", "014085001234"),
    ("CMND số 050123456", "CMND số 050123456"),
]
OTHERS: Final = [
    "Đồng chí Giám đốc Sở chủ trì, anh em trong cơ quan và chị em phụ nữ tham gia",
    "Học tập tư tưởng, đạo đức, phong cách Hồ Chí Minh; anh hùng Lao động",
    "Thu 1.250.000.000 đồng, đạt 102,5 %; 09/2020: 12.500 lượt khách; 30/10/2020",
    "Quyết định số 1234/QĐ-BVHTTDL ngày 05/12/2020",
    "Sở VHTTDL Hà Giang, huyện Mai Sơn, Thành phố Hồ Chí Minh, TƯ TƯỞNG HỒ CHÍ MINH",
    "đường Nguyễn Văn Cừ, Trường THPT Phạm Văn Đồng, Thị Trấn Sa Pa",
    "Bà Rịa - Vũng Tàu, Điện Biên Phủ, Hoàng Liên Sơn",
]


@pytest.mark.parametrize(("text", "found"), PERSONS)
def test_a_name_a_telephone_and_an_identity_number_are_found(text: str, found: str) -> None:
    field = Field("summary", "text", "Tóm tắt", typed=(text,))
    assert find_personal_data([field]) == (PersonalDataMatch("Tóm tắt", found),)


@pytest.mark.parametrize("text", OTHERS)
def test_offices_places_figures_and_dates_are_nobodys_data(text: str) -> None:
    assert find_personal_data([Field("summary", "text", "Tóm tắt", typed=(text,))]) == ()


def test_a_whole_year_of_reports_raises_no_question() -> None:
    told = [json.loads(line) for line in SEED.read_text(encoding="utf-8").splitlines()]
    texts = [text for line in told for text in strings(line.get("data"))]
    assert len(texts) > 1000
    assert (
        find_personal_data([Field("summary", "text", "Tóm tắt", typed=(text,)) for text in texts])
        == ()
    )


def strings(value: object) -> list[str]:
    if isinstance(value, str):
        return [value]
    parts = value.values() if isinstance(value, dict) else value if isinstance(value, list) else ()
    return [text for part in parts for text in strings(part)]
