"""A cell is read as it shows: percentages, leading zeros, days, and rounded results; and said back in words."""

from datetime import datetime
from decimal import Decimal
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.shared.excel.workbooks import (
    FIRST,
    column_of,
    edited,
    found,
    rules_2020,
    sheet_of,
    with_rows,
)
from thidua.contracts import pledges as p
from thidua.excel.cells import CellFaultError, Shown, exact, text_of
from thidua.excel.checking import Report, check
from thidua.excel.showing import (
    LOCAL_DAY,
    as_shown,
    day_format_behind,
    number_format_behind,
)

ROW = {
    "Chỉ tiêu": "Tỷ lệ gia đình đạt chuẩn văn hóa",
    "Kết quả": 82.5,
    "Tính đến ngày": "21/11/2020",
}


def result(form: str | None = None, heading: str = "Kết quả", **changes: Any) -> Report:
    """What is read of one result, with the number format *form* for one of its cells."""

    def dress(book: Any) -> None:
        sheet = sheet_of(book, "ket-qua")
        if form is not None:
            sheet.cell(FIRST, column_of(sheet, heading)).number_format = form

    return check(edited(with_rows("ket-qua", [{**ROW, **changes}], "LCA"), dress))


def only(report: Report) -> p.TargetResultReported:
    assert found(report) == []
    [draft] = report.drafts
    assert isinstance(draft.data, p.TargetResultReported)
    return draft.data


@pytest.mark.parametrize(
    ("kept", "form", "value"),
    [
        (0.82, "0%", "82"), (0.825, "0.00%", "82.5"), ("82,5%", None, "82.5"), ("82,5 %", "@", "82.5"),
        (81.8181818181818, "0.00", "81.82"), (81.8181818181818, "0.0", "81.8"), (82.5, '0.0" %"', "82.5"),
        (1234567, "#,##0", "1234567"), (-28.5, "0.0;(0.0)", "-28.5"), (4.1 - 4, None, "0.1"), (0.5, "General", "0.5"),
    ],
)  # fmt: skip
def test_a_number_is_what_its_cell_shows(kept: object, form: str | None, value: str) -> None:
    assert only(result(form, **{"Kết quả": kept})).value == Decimal(value)


@pytest.mark.parametrize(
    ("kept", "form", "code", "said"),
    [
        (0.825, "0%", "NUMBER_AMBIGUOUS", "ô hiện 83%, đã gõ 82,5%"),
        (12.5, "0", "NUMBER_AMBIGUOUS", "ô hiện 13, đã gõ 12,5"),
        (1234567, "#,##0,", "NUMBER_AMBIGUOUS", "ô hiện 1.235, giá trị là 1234567"),
        (81.8181818181818, None, "NUMBER_TOO_FINE", "81,81818182"),
    ],
)
def test_a_number_that_shows_something_else_than_was_typed_is_asked_about(
    kept: object, form: str | None, code: str, said: str
) -> None:
    [fault] = result(form, **{"Kết quả": kept}).faults
    assert (fault.code, fault.cell) == (code, f"F{FIRST}")
    assert fault.given == said


def test_a_percentage_of_what_is_counted_in_something_else_is_a_fault() -> None:
    rules = rules_2020("ket-qua", "LCA")
    goal = rules.targets[0].model_copy(update={"measure": "lượt khách"})
    rules = rules.model_copy(update={"targets": (goal, *rules.targets[1:])})
    [fault] = check(with_rows("ket-qua", [{**ROW, "Kết quả": "82%"}], rules=rules)).faults
    assert "lượt khách" in fault.expected


@pytest.mark.parametrize(
    ("form", "shown"),
    [("0000000000", "0203820000"), ("0000 000 000", "0203 820 000"), ("General", "203820000"), ("#,##0", "203.820.000")],
)  # fmt: skip
def test_a_number_among_text_keeps_its_zeros_and_gaps(form: str, shown: str) -> None:
    assert only(result(form, "Giải trình", **{"Giải trình": 203820000})).note == shown


MAY_12 = datetime(2020, 5, 12)  # noqa: DTZ001 - a cell has no zone


@pytest.mark.parametrize(
    ("form", "day"),
    [("dd/mm/yyyy", "2020-05-12"), ("[$-42A]d/m/yyyy;@", "2020-05-12"), ("yyyy-mm-dd", "2020-05-12"),
     ("mm/dd/yy", "2020-12-05"), ("m/d/yyyy", "2020-12-05"), ("mmmm d, yyyy", "2020-05-12")],
)  # fmt: skip
def test_a_day_is_the_one_its_cell_shows_to_a_vietnamese(form: str, day: str) -> None:
    report = result(form, "Tính đến ngày", **{"Tính đến ngày": MAY_12})
    assert only(report).as_of.isoformat() == day


def test_a_day_that_each_machine_shows_otherwise_is_asked_about() -> None:
    with pytest.raises(CellFaultError) as caught:
        as_shown(MAY_12, LOCAL_DAY)
    assert "12/05/2020 hoặc 05/12/2020" in caught.value.given
    assert text_of(as_shown(datetime(2020, 11, 21), LOCAL_DAY)) == "21/11/2020"  # noqa: DTZ001 - a cell has no zone


def test_a_month_among_text_stays_a_month() -> None:
    assert as_shown(datetime(2020, 10, 1), "mmm-yy") == Shown("10/2020")  # noqa: DTZ001 - a cell has no zone


def test_a_year_typed_over_a_day_is_no_day_of_the_year() -> None:
    [fault] = result(**{"Tính đến ngày": datetime(1905, 7, 12)}).faults  # noqa: DTZ001 - a cell has no zone
    assert (fault.code, fault.cell, fault.given) == ("DATE_INVALID", f"G{FIRST}", "12/07/1905")


def test_what_was_understood_is_said_in_words() -> None:
    [draft] = result("0.0%", **{"Kết quả": 0.825, "Tính đến ngày": "5/12/2020"}).drafts
    [cells] = draft.said
    assert dict(cells)["Kết quả"] == "82,5 %"
    assert dict(cells)["Tính đến ngày"] == "ngày 5 tháng 12 năm 2020"


def test_the_form_takes_a_day_as_text_so_that_no_machine_turns_it() -> None:
    def look(book: Any) -> None:
        sheet = sheet_of(book, "ket-qua")
        assert sheet.cell(FIRST, column_of(sheet, "Tính đến ngày")).number_format == "@"

    edited(with_rows("ket-qua", [ROW], "LCA"), look)


@given(
    # Nought per cent is nought of anything.
    number=st.decimals(-(10**9), 10**9, places=2).filter(bool),
    form=st.sampled_from(["0.00", "#,##0.00", "0.00%", "0.0000", "000000000000.00", '0.00" %"', "0.00;(0.00)"]),
)  # fmt: skip
def test_a_number_and_what_it_shows_give_back_its_format(number: Decimal, form: str) -> None:
    shown = as_shown(float(number), form)
    assert isinstance(shown, Shown)
    behind = number_format_behind(shown.text, exact(float(number)))
    assert behind is not None
    assert as_shown(float(number), behind) == shown


@pytest.mark.parametrize("said", ["", "82", "8250", "825", "82,51", "1,2E+15", "#DIV/0!"])
def test_a_text_that_shows_another_number_has_no_format_behind_it(said: str) -> None:
    assert number_format_behind(said, Decimal("82.5")) is None


@pytest.mark.parametrize(
    ("said", "day"),
    [("12/05/2020", "12/05/2020"), ("2020-05-12", "12/05/2020"), ("12 tháng 5 năm 2020", "12/05/2020"), ("May 12, 2020", "12/05/2020"),
     ("Tháng 5 2020", "05/2020"), ("12/05", "12/05"), ("12/06/2020", None), ("", None)],
)  # fmt: skip
def test_a_day_and_what_it_shows_give_back_its_format(said: str, day: str | None) -> None:
    behind = day_format_behind(said, MAY_12.date())
    assert (None if behind is None else text_of(as_shown(MAY_12.date(), behind))) == day
