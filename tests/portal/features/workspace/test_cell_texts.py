"""How the text that is typed or pasted into a cell is read."""

from datetime import time

import pytest

from services.portal.core.workspace.cells import parse_value

OPTIONS = {"AA": "Bệnh viện Phổi", "BB": "Trạm A", "CC": "trạm a"}


@pytest.mark.parametrize(
    ("kind", "texts", "value"),
    [
        ("yes", ["yes", "Có", "CÓ", "x", "1", "TRUE", "✓"], True),
        ("yes", ["", "Không", "KHÔNG", "No", "0", "FALSE", "-", "Không đồng ý"], None),
        ("choice", ["AA", "Bệnh viện Phổi", "BỆNH VIỆN  PHỔI"], "AA"),
        ("choice", ["Trạm A"], "BB"),
        ("time", ["14:30", "14h30", "14 giờ 30 phút", "14:30:00", "2:30 PM", "2:30:00 CH"], time(14, 30)),
        ("time", ["8", "8h", "08:00", "8:00 SA"], time(8)),
    ],
)  # fmt: skip
def test_a_value_is_read_as_people_and_spreadsheets_write_it(kind, texts, value):
    assert [parse_value(kind, text, OPTIONS) for text in texts] == [value] * len(texts)


@pytest.mark.parametrize(
    ("kind", "text"),
    [("yes", "có lẽ"), ("yes", "2"), ("choice", "TRẠM A"), ("choice", "Phổi"), ("time", "14:30 AM"), ("time", "25:00")],
)  # fmt: skip
def test_any_other_text_is_not_guessed(kind, text):
    with pytest.raises(ValueError):
        parse_value(kind, text, OPTIONS)
