"""A stated total, subtotal or rank that differs from what the rows give needs a choice."""

import random

import pytest

from tests.portal.features.importing.known_files import CRITERIA, scores, units
from tests.portal.features.importing.reading import answered, exactly
from tests.portal.support.imports import choices, read_criteria, read_scores, reviewed
from tests.portal.support.table_files import pasted, rows_of
from tests.support.seeds import seeds

RANKED = """Đơn vị|Thu ngân sách|Cải cách hành chính|Tổng điểm|Xếp hạng
Sở Tài chính|57|38|{}|{}
Sở Xây dựng|{}|36|{}|{}
Sở Khoa học và Công nghệ|50|30|80|{}"""
SECTION = "TT|Nội dung|Điểm chuẩn\nI|Nhiệm vụ|{}\n1|Thu|40\n2|Chi|25\nII|Khác|30"
STATED = {
    "criteria": (read_criteria, CRITERIA.replace("|100", "|[100]").replace("|110", "|[110]")),
    "scores down": (
        scores,
        """TT|Nội dung|Điểm chuẩn|Sở Tài chính||Sở XD|
        |||Tự chấm|Khối chấm|Tự chấm|Khối chấm
        I|Nhiệm vụ chính trị|100|[94]|[92]|[60]|[58]
        1|Thu ngân sách|60|55|54|33|32
        2|Cải cách hành chính|40|39|38|27|26
        |Tổng cộng|100|[94]|[92]|[60]|[58]
        |Xếp hạng|||[1]||[2]""",
    ),
    "scores across": (scores, RANKED.format("[95]", "[1]", 56, "[92]", "[2]", "[3]")),
    "scores with their own table": (
        read_scores,
        "TT|Nội dung|Điểm chuẩn|Sở Tài chính\n1|Thu|60|50\n2|Chi|40|30\n|Tổng cộng|[100]|[80]",
    ),
    "units": (units, "TT|Cụm thi đua|Thành viên|Số đơn vị\n1|Cụm số 1|Xã An; Xã Ba|[2]"),
}
"""Sample files with each stated figure in brackets."""


def review_of(read, source, answers=None):
    return reviewed(read, pasted(rows_of(source)), answers)


@pytest.mark.search
@pytest.mark.parametrize(("read", "source"), STATED.values(), ids=STATED)
def test_a_changed_total_or_rank_needs_a_choice_at_its_cell(read, source):
    plain = source.replace("[", "").replace("]", "")
    assert not review_of(read, plain).doubts
    places = [
        (row, column)
        for row, texts in enumerate(rows_of(source))
        for column, text in enumerate(texts)
        if text.startswith("[")
    ]
    for seed in seeds(1):
        draw = random.Random(seed)
        for row, column in places:
            rows = rows_of(plain)
            rows[row][column] = str(int(rows[row][column]) + draw.randint(1, 9))
            review = reviewed(read, pasted(rows))
            asked = [one.problem.place.position for one in choices(review)]
            assert (0, row, column) in asked, (seed, rows[row])


def test_a_unit_is_asked_about_once_and_the_answer_takes_the_rows():
    source = RANKED.format(90, 2, 56, 92, 1, 3)
    first, second = choices(review_of(scores, source))
    assert "says 90 points" in first.problem.en
    assert "says rank 2, but the points give rank 1" in first.problem.en
    assert "in all 95" in first.options["co"].en
    answers = {first.key: "co", second.key: "co"}
    review = review_of(scores, source, answers)
    assert review.is_complete
    assert review.result == review_of(scores, RANKED.format(95, 1, 56, 92, 2, 3)).result
    assert not review_of(scores, RANKED.format(91, 2, 56, 92, 1, 3), answers).is_complete


def test_correcting_a_cell_settles_the_total_and_the_ranks():
    review = review_of(scores, RANKED.format(90, 2, 56, 92, 1, 3), {"o/0/1/1": "52"})
    assert (review.doubts, review.result["cum-cham/TC/I.1"]) == ({}, 52)


@pytest.mark.parametrize("ranks", [(1, 1, 3), (1, 1, 2), (1, 2, 3), (2, 1, 3)])
def test_the_numbering_of_ties_is_no_disagreement(ranks):
    assert not review_of(scores, RANKED.format(95, ranks[0], 59, 95, *ranks[1:])).doubts


@pytest.mark.parametrize(
    ("stated", "answer", "total", "capped"),
    [(50, "cac-dong", 95, ()), (50, "toi-da", 80, ("I",)), (70, "cac-dong", 95, ())],
)
def test_a_heading_that_differs_from_its_rows_follows_the_choice(stated, answer, total, capped):
    source = SECTION.format(stated)
    [choice] = choices(review_of(read_criteria, source))
    review = review_of(read_criteria, source, {choice.key: answer})
    assert (review.doubts, review.result.total, review.result.capped) == ({}, total, capped)


def test_only_its_own_words_make_a_heading_a_ceiling():
    total = "\n|Tổng cộng|80"
    assert choices(review_of(read_criteria, SECTION.format(50) + total))
    assert not review_of(read_criteria, SECTION.format("Tối đa 50") + total).doubts


@pytest.mark.parametrize("cell", ["", "65"])
@pytest.mark.parametrize("words", ["(Tổng điểm tối đa {} điểm)", "gồm {}đ", "(Số điểm: {})"])
def test_unused_points_in_a_heading_need_a_choice_if_the_rows_differ(words, cell):
    def file(points):
        source = SECTION.format(cell).replace("Nhiệm vụ", f"Nhiệm vụ {words.format(points)}")
        return pasted(rows_of(source))

    assert exactly(read_criteria, file(65)).total == 95
    assert answered(read_criteria, file(60), "toi-da").total == 90
    assert answered(read_criteria, file(60), "cac-dong").total == 95
    assert answered(read_criteria, file(70), "cac-dong").total == 95


@pytest.mark.parametrize("number", ["ê", "ư)", "②"])
def test_an_unknown_row_number_is_asked_about_and_no_sum_is_blamed(number):
    source = f"TT|Nội dung|Điểm chuẩn\na|Thu|10\nb|Chi|10\n{number}|Khác|10\n|Tổng cộng|30"
    [doubt] = review_of(read_criteria, source).doubts.values()
    assert f"“{number}”" in doubt.problem.vi
    assert not doubt.guess


def test_a_score_sheet_asks_about_an_unknown_row_number_and_blames_no_sum():
    source = """TT|Nội dung|Điểm chuẩn|Sở Tài chính|Sở Xây dựng
    1|Thu ngân sách|60|55|33
    {}|Cải cách hành chính|40|39|27
    |Tổng cộng|100|94|60"""
    [doubt] = review_of(scores, source.format("1bis")).doubts.values()
    assert "“1bis”" in doubt.problem.vi
    assert not doubt.guess
    assert not review_of(scores, source.format("2")).doubts
