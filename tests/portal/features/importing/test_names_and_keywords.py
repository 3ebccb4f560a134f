"""A unit's name is never read as a keyword or as its namesake's, and a short heading is explained or asked about."""

import random
import unicodedata

import pytest
from pydantic import ValidationError

from services.portal.features.importing.score_layouts import KEYWORDS
from services.portal.features.importing.units import derive_code
from services.portal.importing.unit_names import UnitMatcher
from tests.portal.support.imports import account_of, questions, read_scores, read_units
from tests.portal.support.table_files import workbook_of
from thidua.excel.rules import Named

HEAD = ["TT", "Nội dung", "Điểm chuẩn"]
LINES = [[1, "Nhiệm vụ chính trị", 60], [2, "Phong trào thi đua", 40]]
COMMUNES = {"AA": "Xã An Bình", "BB": "Xã Bình Minh"}
LEGEND = 'Các từ viết tắt: "PC, XC": phường, xã chấm; "ĐT.X": điểm thưởng xã đề nghị; "TC": tỉnh chấm; "ĐT.T": điểm thưởng của tỉnh'
TONES = "\u0300\u0301\u0303\u0309\u0323"


def with_points(header, *columns):
    return [*header, *([*line, *points] for line, *points in zip(LINES, *columns, strict=True))]


def layouts(name):
    """Return some usual sheets with the scores of *name*, each with what it gives that unit."""
    own = {"tu-cham/AA/1": 51, "tu-cham/AA/2": 31}
    agreed = {"cum-cham/AA/1": 52, "cum-cham/AA/2": 32}
    beside = [*HEAD, name, "Xã Bình Minh"]
    pairs = [[*HEAD, name, None, "Xã Bình Minh"], [None] * 3 + ["Tự chấm", "Thống nhất"] * 2]
    return [
        (with_points([["BẢNG TỔNG HỢP ĐIỂM TỰ CHẤM"], beside], (51, 31), (40, 20)), own),
        (with_points([["BẢNG TỔNG HỢP ĐIỂM"], beside], (52, 32), (40, 20)), agreed),
        (with_points([["BẢNG TỰ CHẤM"], [f"Đơn vị: {name}"], [*HEAD, "Điểm đạt"]], (51, 31)), own),
        (with_points(pairs, (51, 31), (52, 32), (40, 20), (41, 21)), own | agreed),
    ]


def read(sheets, members=COMMUNES, answers=None):
    """Return the values of some sheets, given as rows by name, and the account."""
    account = account_of(workbook_of(sheets), answers)
    try:
        values = read_scores(account, members=members)
    except IndexError, ValidationError:
        # The columns of scores or criteria are still in doubt.
        values = {}
    account.close()
    return values, account


def of_unit(values, unit="AA"):
    return {key: value for key, value in values.items() if f"/{unit}/" in key}


def test_no_result_changes_without_a_question_when_a_unit_is_named_like_a_keyword():
    chance = random.Random(178)
    for keyword in sorted(KEYWORDS):
        for name in (f"Xã {keyword.title()}", keyword.title()):
            rows, expected = chance.choice(layouts(name))
            values, account = read({"Sheet1": rows}, COMMUNES | {"AA": name})
            assert account.doubts or of_unit(values) == expected, (name, rows)


@pytest.mark.parametrize(("rows", "expected"), layouts("Xã Thống Nhất"))
def test_a_commune_named_like_a_keyword_is_read_like_any_other(rows, expected):
    values, account = read({"Sheet1": rows}, COMMUNES | {"AA": "Xã Thống Nhất"})
    assert (of_unit(values), account.doubts) == (expected, [])


def test_a_title_with_a_keyword_gives_no_sheet_to_the_commune_of_that_name():
    rows = with_points([["BẢNG ĐIỂM THỐNG NHẤT"], [*HEAD, "Điểm đạt"]], (51, 31))
    values, account = read({"Sheet1": rows}, COMMUNES | {"AA": "Xã Thống Nhất"})
    assert (values, bool(account.doubts)) == ({}, True)


def with_another_tone(name, chance):
    kind, *words = name.split()
    place = chance.randrange(len(words))
    letters = unicodedata.normalize("NFD", words[place])
    tone = chance.choice([mark for mark in TONES if mark not in letters])
    bare = "".join(letter for letter in letters if letter not in TONES)
    vowel = max(bare.rfind(letter) for letter in "aeiouy\u0302\u0306\u031b") + 1
    words[place] = unicodedata.normalize("NFC", bare[:vowel] + tone + bare[vowel:])
    return " ".join([kind, *words])


@pytest.mark.parametrize("name", ["Xã Lộc Thành", "Xã Tân Phú", "Phường Hòa An", "Xã Thanh Thành"])
def test_a_name_with_another_tone_mark_is_another_unit(name):
    other = with_another_tone(name, random.Random(name))
    for rows, expected in layouts(other):
        values, account = read({"Sheet1": rows}, COMMUNES | {"AA": name})
        assert (of_unit(values), bool(account.doubts)) == ({}, True)
        values, account = read({"Sheet1": rows}, COMMUNES | {"AA": other, "CC": name})
        assert (of_unit(values), account.doubts) == (expected, [])


def test_diacritics_are_ignored_in_a_text_that_has_none():
    matcher = UnitMatcher([Named(code="AA", name="Xã Lộc Thành")])
    assert matcher.whole("Xa Loc Thanh") == "AA"
    assert matcher.within(["tu-cham-xa-loc-thanh"]) == {"AA"}
    assert matcher.short_forms.fitting("Xã Lộc Thạnh") == set()


def province_sheet(
    names=("Xã An Bình", "Xã Bình Minh"), short=("XC", "ĐTX", "TC", "ĐT.T"), legend=LEGEND
):
    top = [*HEAD, *(text for name in names for text in (name, None, None, None))]
    header = [[legend or "BẢNG CHẤM ĐIỂM"], top, [None] * 3 + [*short] * len(names)]
    return with_points(header, *[(60, 40), (2, None), (50, 35), (None, 1)] * len(names))


PROVINCE = {
    "tu-cham/AA/1": 60,
    "tu-cham/AA/2": 40,
    "tu-cham/AA/thuong-nhap-thay": 2,
    "cum-cham/AA/1": 50,
    "cum-cham/AA/2": 35,
    "cum-cham/AA/thuong-nhap-thay": 1,
}


def points_of(values):
    return {key: value for key, value in of_unit(values).items() if not key.startswith("ghi-chu")}


def test_a_legend_settles_the_short_headings():
    values, account = read({"Sheet1": province_sheet()})
    assert (points_of(values), account.doubts) == (PROVINCE, [])


def test_without_a_legend_each_short_heading_is_one_question_that_offers_every_kind_of_points():
    sheets = {"Sheet1": province_sheet(legend="")}
    doubts = [one for one in read(sheets)[1].doubts if one.options and one.is_structural]
    meanings = ["tu-cham", "bonus:tu-cham", "cum-cham", "bonus:cum-cham"]
    assert all(
        {*meanings, "minus:cum-cham"} <= one.options.keys() and not one.guess for one in doubts
    )
    answers = {one.key: meaning for one, meaning in zip(doubts, meanings, strict=True)}
    values, account = read(sheets, answers=answers)
    assert (points_of(values), account.doubts) == (PROVINCE, [])


def test_an_answer_can_take_the_meaning_that_other_columns_had_by_a_guess():
    sheets = {
        "Sheet1": province_sheet(
            short=("XC", "Điểm thưởng tự chấm", "Đơn vị", "Ghi chú"), legend=""
        )
    }
    [first] = read(sheets)[1].doubts
    [second] = read(sheets, answers={first.key: "tu-cham"})[1].doubts
    values, _ = read(sheets, answers={first.key: "tu-cham", second.key: "cum-cham"})
    assert (values["tu-cham/BB/1"], values["cum-cham/BB/1"]) == (60, 50)


def test_an_ambiguous_abbreviation_in_a_column_of_sides_is_asked_once():
    rows = [
        ["Đơn vị", "Người chấm", "1. Nhiệm vụ (60 điểm)", "2. Phong trào (40 điểm)"],
        *(
            [name, side, points, 30]
            for name in COMMUNES.values()
            for side, points in (("Tự chấm", 60), ("TC", 50))
        ),
    ]
    [doubt] = [one for one in read({"Sheet1": rows})[1].doubts if "Who gave" in one.problem.en]
    values, account = read({"Sheet1": rows}, answers={doubt.key: "cum-cham"})
    assert (values["tu-cham/BB/1"], values["cum-cham/BB/1"], account.doubts) == (60, 50, [])


def test_the_sheets_of_other_clusters_raise_no_question():
    sheets = {"Cụm 2": province_sheet(("Xã Phú Lý", "Xã Trị An")), "Cụm 1": province_sheet()}
    values, account = read(sheets)
    assert (points_of(values), account.doubts, list(account.skipped)) == (PROVINCE, [], [0])
    assert read(sheets, answers={"bang/0": "co"})[1].doubts


def test_a_list_of_communes_does_not_offer_their_own_ratings_as_units():
    rows = [
        ["TT", "Tên xã, phường", "Đơn vị tự nhận"],
        [1, "Xã An Bình", "XS"],
        [2, "Xã Phú Lý", "HTT"],
    ]
    account = account_of(workbook_of({"Sheet1": rows}))
    assert [unit.name for unit in read_units(account).units] == ["Xã An Bình", "Xã Phú Lý"]
    assert all("tự nhận" in text for text in questions(account))


def test_names_of_one_form_get_codes_of_one_form():
    codes = [
        derive_code(f"Sở Tư pháp tỉnh {place}", ()) for place in ("Sơn La", "Điện Biên", "Lào Cai")
    ]
    assert codes == ["STPT-SON-LA", "STPT-DIEN-BIEN", "STPT-LAO-CAI"]
