"""A word that is added to any heading or value of a known file reaches the result or is asked about."""

import random

import pytest

from services.portal.importing.summary import summarise
from tests.portal.features.importing.known_files import (
    FILES,
    staff,
)
from tests.portal.support.imports import (
    account_of,
    questions,
)
from tests.portal.support.table_files import pasted, rows_of
from tests.support.seeds import seeds
from thidua.excel.layout import normalise_words

pytestmark = [pytest.mark.search, pytest.mark.slow]
WORDS = ("zorg", "dự kiến", "không", "năm trước", "cũ", "tạm tính", "rưỡi", "quý")
FORMS = ("{text} {word}", "{word} {text}", "{text} ({word})", "{first} {word} {rest}")
DENIALS = {"không HTNV", "không Đạt", "không Được công nhận", "không Hoàn thành", "không KL 2024"}
"""The texts that the added word turns into another known value."""
NOT_KEPT = ("hồ sơ", "điện tử", "Tổng", "chính trị")
"""Parts of the names of initiatives, totals and sections, which change no value."""


every_file = pytest.mark.parametrize(("read", "source"), FILES.values(), ids=FILES)


@every_file
def test_a_known_file_is_read_without_a_question(read, source):
    account = account_of(pasted(rows_of(source)))
    assert (bool(read(account)), questions(account)) == (True, [])


def is_accounted_for(read, rows, cell, word, expected):
    """Return whether the word is asked about, is part of the result, or is in a cell that the result does not need."""
    account = account_of(pasted(rows))
    result, (row, column) = read(account), cell
    table = account.tables.get(0)
    spec = table and table.fields.get(table.meanings.get(column))
    if word == "năm trước" and spec and spec.is_ignored and row < table.header.end:
        return True
    if asked := questions(account):
        cells = (cell for one in account.doubts for cell in (one.problem.place, *one.others))
        places = {cell.position for cell in cells if cell}
        # A question about a heading or a line may point at the cells that depend on it.
        is_near = any(row == place[1] or column == place[2] for place in places)
        return is_near or not places or word in " ".join(asked)
    if occurrences(word, result) > occurrences(word, expected) or rows[row][column] in DENIALS:
        return True
    if table.header.top <= row < table.header.end:
        return (spec.is_ignored or spec.is_prose) and result == expected
    if account.marks.get((0, row, column)):
        return result == expected or word in repr(next(summarise(account)).remarks) + repr(
            account.notes
        )
    return result == expected and any(name in rows[row][column] for name in NOT_KEPT)


def occurrences(word, result):
    return f" {normalise_words(repr(result))} ".count(f" {normalise_words(word)} ")


@every_file
def test_an_added_word_is_kept_or_asked_about(read, source):
    expected = read(account_of(pasted(rows_of(source))))
    dropped = []
    for seed in seeds(2):
        draw = random.Random(seed)
        for row, texts in enumerate(rows_of(source)):
            for column, text in enumerate(texts):
                if not text:
                    continue
                rows, word, (first, _, rest) = (
                    rows_of(source),
                    draw.choice(WORDS),
                    text.partition(" "),
                )
                rows[row][column] = (
                    draw.choice(FORMS).format(text=text, word=word, first=first, rest=rest).strip()
                )
                if not is_accounted_for(read, rows, (row, column), word, expected):
                    dropped.append(rows[row][column])
    assert not dropped, "; ".join(sorted(set(dropped)))


@pytest.mark.parametrize(
    "text", ["C năm trước (cấp TP)", "A tạm tính (cấp tỉnh)", "B của năm trước"]
)
def test_a_remark_after_a_grade_is_not_taken_for_an_initiatives_name(text):
    account = account_of(pasted(rows_of(f"Họ tên|Xếp loại 2026|Sáng kiến\nLê Thị Bé|Tốt|{text}")))
    staff(account)
    assert questions(account) == ["Ô C2: Sáng kiến, cấp công nhận"]
