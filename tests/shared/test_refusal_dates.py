"""Days and moments in refusals read as in an office's documents; what is none stays as it was given."""

import pytest

from thidua.contracts.base import Deadline
from thidua.refusals import CATALOGUE, Code


@pytest.mark.parametrize(
    ("kind", "limit"),
    [
        ("before", "trước ngày 25/03/2023 (hết ngày 24/03)"),
        ("at-latest", "hết ngày 25/03/2023"),
    ],
)
def test_a_deadline_is_told_by_the_last_day_that_is_in_time(kind: str, limit: str) -> None:
    deadline = Deadline.model_validate_json(f'{{"date": "2023-03-25", "kind": "{kind}"}}')
    words = CATALOGUE[Code.DEADLINE_PASSED].words(deadline.passed("2023-03-26 00:10:00"))
    assert words.detail_vi == f"Hạn nộp: {limit}. Đã nhận: 00 giờ 10 ngày 26/03/2023."
    assert "2023-03-25" in words.detail_en


@pytest.mark.parametrize(
    ("expected", "given", "told"),
    [
        (
            "> 2022-11-14T01:56:00+00:00",
            "",
            "sau 08 giờ 56 ngày 14/11/2022. Đã ghi: chưa ghi.",
        ),
        ("<= 2021-01-15", "2021-01-16", "không muộn hơn ngày 15/01/2021. Đã ghi: 16/01/2021."),
        (">= 2021-01-15", "2021-13-45", "từ ngày 15/01/2021 trở đi. Đã ghi: 2021-13-45."),
    ],
)
def test_a_date_that_does_not_fit_is_told_as_documents_write_it(
    expected: str, given: str, told: str
) -> None:
    words = CATALOGUE[Code.DATE_INVALID].words({"expected": expected, "given": given})
    assert words.detail_vi == f"Ngày, giờ phải ghi: {told}"
