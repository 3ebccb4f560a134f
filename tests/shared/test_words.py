"""What a code is called: alone and inside a sentence, in Vietnamese and in English."""

from thidua.words.codes import WORDS


def test_every_code_has_its_word_in_both_languages() -> None:
    for kind, words in WORDS.items():
        for code, word in words.items():
            assert word.vi.strip(), f"{kind}: {code}"
            assert word.en.strip(), f"{kind}: {code}"


def test_a_code_inside_a_sentence_begins_small_unless_its_row_says_otherwise() -> None:
    assert WORDS["rule"]["pledge"].inside("vi") == "ký giao ước"
    assert WORDS["office"]["chair"].inside("vi") == "Cụm trưởng"
    assert WORDS["office"]["chair"].inside("en") == "chair"
    assert WORDS["report kind"]["yearly"].inside("vi") == "năm"
