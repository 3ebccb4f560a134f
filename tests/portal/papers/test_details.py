from datetime import date

import pytest

from services.portal.core.rendering.errors import InvalidDetailError
from services.portal.papers.amounts import amount_in_words
from services.portal.papers.blocks import PERSON
from services.portal.papers.details import MAX_LENGTH, Details
from thidua_server.rules.body_names import DOTS


def test_a_shared_detail_fills_every_document_and_an_own_one_only_its_document():
    details = Details.from_form({"ghi/thu-ky/K1": (" bà  Zxq A ",), "ghi/a/so": ("12",)})
    first, second = details.of_document("a"), details.of_document("b")

    assert [one.person("thu-ky/K1", "Thư ký") for one in (first, second)] == ["Bà Zxq A"] * 2
    assert second.signer("thu-ky/K1", "Thư ký") == "Zxq A"
    assert [one.line("so", "Số") for one in (first, second)] == ["12", DOTS]
    assert first.person("chu-tri/K1", "Chủ trì") == PERSON
    assert [*details.blanks] == ["thu-ky/K1", "a/so", "b/so", "chu-tri/K1"]
    assert "Zxq" not in repr(details)


def test_dates_and_amounts_are_read_as_people_write_them():
    details = Details({"ngay": "5/1/2026", "tien": "2.340.000"})
    assert details.day("ngay", "Ngày") == date(2026, 1, 5)
    assert details.amount("tien", "Tiền") == 2_340_000


@pytest.mark.parametrize(
    ("ask", "text"),
    [("day", "31/2/2026"), ("amount", "2,5"), ("amount", "-1"), ("text", "x" * (MAX_LENGTH + 1))],
    ids=["day", "fraction", "negative", "long"],
)
def test_an_unreadable_detail_is_named_without_its_text(ask, text):
    with pytest.raises(InvalidDetailError, match=r"a/o \(Ô\)") as raised:
        getattr(Details({"a/o": text}).of_document("a"), ask)("o", "Ô")
    assert text not in f"{raised.value}{raised.value.problem}"


@pytest.mark.parametrize(
    ("amount", "words"),
    [
        (0, "Không"),
        (15, "Mười lăm"),
        (11_000, "Mười một nghìn"),
        (105_000, "Một trăm linh năm nghìn"),
        (21_005_000, "Hai mươi mốt triệu không trăm linh năm nghìn"),
        (2_030_000, "Hai triệu không trăm ba mươi nghìn"),
        (15_950_000, "Mười lăm triệu chín trăm năm mươi nghìn"),
        (1_000_000_025, "Một tỷ không trăm hai mươi lăm"),
        (1_200_000_000_000, "Một nghìn hai trăm tỷ"),
    ],
)
def test_an_amount_is_written_in_words(amount, words):
    assert amount_in_words(amount) == f"{words} đồng"
