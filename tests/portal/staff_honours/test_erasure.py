"""The papers of a signed staff decision keep their counts and total when a person is erased."""

import re

import pytest

from tests.portal.staff_honours.example import DETAILS, YEAR, edited, words_of, workbook

TOTAL = 15_950_000


def erasing(*codes):
    def erase(book):
        for code in codes:
            number = int(code[1:]) + 1
            for cell in book[f"Chốt {YEAR}"][number][1:6]:
                cell.value = None
            row = next(row for row in book["Cá nhân"].iter_rows() if row[0].value == code)
            book["Cá nhân"].delete_rows(row[0].row)

    return erase


async def paper(clerk, name, **typed):
    return words_of(await clerk.download(f"{name}.docx", **typed))


def counts(decision):
    return re.findall(r"Tặng [^;]*? cho \d+|\(\d+ [^)]*\)", decision)


@pytest.mark.parametrize(
    "codes",
    [("S09",), ("S03",), ("S11",), ("S08",), ("S01", "S09")],
    ids=["worker", "holder of a place", "no recipient", "only holder of a title", "two"],
)
async def test_an_erasure_keeps_the_signed_counts_and_total(clerk, codes):
    frozen, _ = await (await clerk.open(workbook(), DETAILS)).sign()
    signed = await paper(clerk, "quyet-dinh")

    await (await clerk.open(edited(frozen, erasing(*codes)))).show(1)

    decision, payments = await paper(clerk, "quyet-dinh"), await paper(clerk, "chi-thuong")
    assert counts(decision) == counts(signed) != []
    assert "15.950.000" in decision
    assert "Bản này khác" not in decision + payments
    *rows, total = (int(x.replace(".", "")) for x in re.findall(r"\d[\d.]*\.000\b", payments))
    assert sum(rows) == total == TOTAL
    assert payments.count("(đã xóa thông tin)") == (codes != ("S11",))
    assert ("cá nhân (đã xóa thông tin)" in decision) == (codes != ("S11",))


async def test_a_correction_after_an_erasure_says_whom_it_drops(clerk):
    frozen, _ = await (await clerk.open(workbook(), DETAILS)).sign()
    await clerk.open(edited(frozen, erasing("S09")))
    assert "không còn khen thưởng" not in clerk.page

    await clerk.answer({clerk.key("S07", "hold"): "yes"})

    assert "không còn khen thưởng" in (await clerk.post("ky")).text
    assert "Bản này khác" in await paper(clerk, "quyet-dinh")


async def test_a_corrected_payment_list_does_not_inherit_its_date(clerk):
    await (await clerk.open(workbook(), DETAILS)).sign()
    [key] = set(re.findall(r'name="(ghi/[^"]+/chi-thuong/ngay)"', clerk.page))
    typed, printed = {key: f"3/12/{YEAR}"}, f"ngày 03 tháng 12 năm {YEAR}"
    assert printed in await paper(clerk, "chi-thuong", **typed)

    await clerk.answer({clerk.key("S07", "hold"): "yes"})
    assert printed not in await paper(clerk, "chi-thuong", **typed)
    await clerk.sign()
    assert printed not in await paper(clerk, "chi-thuong", **typed)
