"""A title's or heading's name is read apart from its numbering, count, period and cited decision."""

import pytest

from services.portal.importing.captions import read_caption

CITED = "Quyết định số 5/QĐ-SYT ngày 02/01/2026 của Sở Y tế"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (
            f"II. Giấy khen năm 2025: 12 người\n(Kèm theo {CITED})",
            (("II",), "Giấy khen", [2025], CITED),
        ),
        ("Cụm số 1 (gồm 5 đơn vị) năm học 2024-2025", ((), "Cụm số 1", [2025], "")),
        ("DANH SÁCH KỶ LUẬT NĂM 2023", ((), "DANH SÁCH KỶ LUẬT", [2023], "")),
        ("a) Tổ 1, 2 và 3", (("a",), "Tổ 1, 2 và 3", [], "")),
        ("Tổ 4, 5 tuổi", ((), "Tổ 4, 5 tuổi", [], "")),
    ],
)
def test_a_caption_is_separated_into_its_parts(text, expected):
    found = read_caption(text)
    assert (
        found.parts,
        found.name,
        [each.last for each in found.periods],
        found.decision,
    ) == expected
