"""The code that trustees read to each other."""

import pytest

from thidua.voting.spoken_code import is_spoken_code, spoken_code

# In groups of five bits, this begins with the numbers from 0 to 17, and then 30 and 31.
FINGERPRINT = "AEQyFMdCVLY1z4R98AAAAAAAAAAAAAAAAAAAAAAAAAA"


def test_the_code_spells_the_first_hundred_bits():
    assert spoken_code(FINGERPRINT) == "0123 4567 89AB CDEF GHYZ"


@pytest.mark.parametrize(
    "heard", ["0123456789ABCDEFGHYZ", "ol23-4567-89ab-cdef-ghyz", "OI23 4567 89AB CDEF GHYZ"]
)
def test_case_grouping_and_letters_that_look_like_digits_do_not_matter(heard):
    assert is_spoken_code(heard, FINGERPRINT)


@pytest.mark.parametrize(
    "heard",
    ["", "0123 4567 89AB CDEF GHY", "0123 4567 89AB CDEF GHYY", "0123 4567 89AB CDEF GHYZ 0"],
)
def test_a_shorter_longer_or_other_code_is_refused(heard):
    assert not is_spoken_code(heard, FINGERPRINT)
