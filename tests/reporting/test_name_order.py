"""Names are listed in Vietnamese order, with numbers compared by value."""

import unicodedata

from services.reporting.engine.name_order import name_key, sorted_by_name


def test_names_follow_the_vietnamese_alphabet_and_numbers_their_value() -> None:
    ordered = ["An Giang", "Ân Thi", "Dương", "Đà Nẵng", "Phường 1", "phường 2", "Phường 2A", "Phường 10", "Phường An", "Xã Ea"]  # fmt: skip
    assert sorted(set(ordered), key=name_key) == ordered


def test_decomposed_letters_sort_like_composed_ones() -> None:
    assert name_key(unicodedata.normalize("NFD", "Phường Đồng")) == name_key("Phường Đồng")


def test_choices_are_ordered_by_name_and_not_by_code() -> None:
    assert list(sorted_by_name({"A": "Phường 10", "B": "Phường 2"})) == ["B", "A"]


def test_roman_numbers_sort_by_value_and_the_look_alike_letter_as_its_original():
    names = [
        *("Cụm I", "Cụm 2", "Cụm IV", "Cụm V", "Cụm IX", "Cụm X", "Cụm XIV", "Cụm 15", "Cụm Vi"),
        *("Dầu Tiếng", "Ðà Nẵng", "Đắk Lắk", "Gia Lai"),
    ]
    by_code_points = sorted(names)
    assert sorted(by_code_points, key=name_key) == names
