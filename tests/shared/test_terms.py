"""Our texts in the terms of each kind of cluster."""

from datetime import date

import pytest

from thidua.words.terms import BLOCK, CLUSTER, Terms, by_name

SCHOOL = Terms(year_word="học", first_month=9, head="Hiệu trưởng")


def test_a_block_reads_its_own_names_and_a_cluster_what_was_written() -> None:
    ours = "Cụm trưởng vắng thì Cụm phó chủ trì hội nghị của cụm. CỤM THI ĐUA"
    assert CLUSTER.say(ours) == ours
    assert BLOCK.say(ours) == (
        "Trưởng khối vắng thì Phó Trưởng khối chủ trì hội nghị của khối. KHỐI THI ĐUA"
    )


def test_names_that_hold_a_word_of_ours_are_not_replaced_again() -> None:
    assert Terms(chair="Trưởng cụm").say("Cụm trưởng") == "Trưởng cụm"


@pytest.mark.parametrize(
    ("terms", "named", "last"),
    [(CLUSTER, "2024", date(2024, 12, 31)), (SCHOOL, "học 2024–2025", date(2025, 8, 31))],
)
def test_a_year_is_named_after_the_months_it_has(terms: Terms, named: str, last: date) -> None:
    assert terms.year(2024) == named
    assert terms.last_day(2024) == last


def test_while_nobody_said_more_the_registered_name_says_what_a_cluster_is() -> None:
    assert by_name("Khối thi đua số 4") == BLOCK
    assert by_name("Cụm thi đua số 4") == CLUSTER
