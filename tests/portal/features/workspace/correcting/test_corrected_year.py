"""
A correction gives the same year as the right value from the start.

To be quick, the sweep signs several ordinary edits at once. With ``THIDUA_SWEEP=each``, it signs them one by one.
"""

import asyncio
import re

import pytest

from services.portal.features.workspace.routes import TABS
from tests.portal.features.workspace.correcting.cluster import Cluster
from tests.portal.features.workspace.correcting.comparison import Trial, on_a_copy
from tests.portal.features.workspace.correcting.edits import (
    AA_ABOVE_BB,
    DD_ABOVE_CC,
    DECISIVE,
    EQUAL_WINNERS,
    IS_ONE_BY_ONE,
    NEW_TARGET,
    NO_TARGET,
    ORDINARY,
    ROUNDS,
    emptied,
)
from tests.portal.features.workspace.correcting.finished_year import (
    FLAG,
    MERIT,
    RECORDER,
    UNITS,
    VALUES,
)
from tests.portal.features.workspace.correcting.sequences import SETTINGS, describe, random_drafts
from tests.portal.features.workspace.office import day, text_of
from tests.support.seeds import seeds

_NAME = re.compile(
    rf"\b({'|'.join((*UNITS, FLAG, MERIT))}|FF|ctdcp|chair|deputy|yearly|half-year|quy-1|ct-\d|sang-kien)\b"
    r"|\b(thuong|tru)-nhap-thay|(?<=hong/).*|(?<=han/).*|(?<=quy-dinh/).*|\+?\d[\d.]*"
)


@pytest.fixture(scope="module")
def trial(tmp_path_factory):
    return Trial(tmp_path_factory.mktemp("trial"))


def kind(key):
    return _NAME.sub("*", key)


def test_every_kind_of_cell_has_an_edit(trial):
    planned, _ = trial.year.plan(trial.year.authority, {}, unit="CC")
    shown = {kind(key) for key, cell in planned.year.cells.items() if not cell.lock_reason}

    assert shown - {kind(key) for edit in (*ORDINARY, *DECISIVE) for key in edit.draft} == set()


def test_every_cell_that_a_user_types_is_on_its_tab(trial):
    office, cells = trial.year.authority, trial.year.cells()
    pages = "".join(
        asyncio.run(office.tab(f"{slug}{query}"))
        for slug in {tab.slug for tab in TABS}
        for query in ("", "?don-vi=CC")
    )
    typed = {
        kind(key)
        for key, cell in cells.items()
        if not (cell.lock_reason or cell.is_copy or cell.kind == "data")
    }

    assert typed - {kind(name) for name in re.findall(r'name="([^"]+)"', pages)} == set()


def test_a_cell_that_the_authority_cannot_change_says_who_can(trial):
    locks = {key: cell.lock_reason for key, cell in trial.year.cells().items() if cell.lock_reason}

    assert list(locks) == ["quy-che/mau"]
    assert "Cơ quan chủ trì sửa" in locks["quy-che/mau"]


@pytest.mark.parametrize(
    "number", range(ROUNDS), ids=[*map(str, ORDINARY)] if IS_ONE_BY_ONE else None
)
def test_ordinary_edits_give_the_same_year(trial, number):
    draft = {key: text for edit in ORDINARY[number::ROUNDS] for key, text in edit.draft.items()}

    assert trial.check([draft], seed=number) == ("same", [])


def test_a_late_sheets_date_can_be_cleared_although_a_new_year_asks_for_it(trial):
    assert trial.check([{"ngay-tu-cham/CC": ""}]) == ("not comparable", [])


@pytest.mark.parametrize("edit", DECISIVE, ids=str)
def test_a_decisive_edit_gives_the_same_year_or_is_marked_or_rightly_refused(trial, edit):
    assert trial.check([edit.draft])[1] == []


AA_LEVEL_WITH_BB = {
    key.replace("BB", "AA"): text
    for key, text in VALUES.items()
    if key.startswith(("cum-cham/BB/", "bao-cao/yearly/BB/"))
}


@pytest.mark.parametrize(
    "drafts",
    [
        [{f"thong-nhat/{MERIT}/AA": "yes"}, AA_ABOVE_BB],
        [{f"thong-nhat/{MERIT}/AA": "yes"}, AA_LEVEL_WITH_BB],
        [EQUAL_WINNERS, DD_ABOVE_CC],
    ],
    ids=["consent", "equal ranks", "equal votes"],
)
def test_proposals_are_listed_by_the_corrected_ranking(trial, drafts):
    assert trial.check(drafts) == ("same", [])


def test_a_corrected_attendance_lets_a_needless_second_round_lapse(trial):
    draft = {f"danh-hieu/{FLAG}/so-luong": "3", "du-hop/EE": "absent"}

    assert trial.check([draft]) == ("same", [])


def test_a_vote_that_the_rules_no_longer_allow_is_removed_only_by_clearing_it(trial):
    draft = {"to-chuc/leadership": "rotation", "du-hop/EE": "absent"}
    # Four voters can have given the flag's ten votes only for three places.
    draft[f"danh-hieu/{FLAG}/so-luong"] = "3"
    cleared = emptied("phieu/chair/0/co/", "phieu/deputy/0/co/")

    assert trial.check([draft]) == ("refused", [])
    assert trial.year.plan(trial.year.authority, draft | cleared)[1]["events"]


def test_a_removed_targets_code_returns_only_with_that_target(trial):
    removed = dict.fromkeys(NEW_TARGET) | {"chi-tieu/ct-2/name_vi": "", "chi-tieu/ct-2/value": ""}

    assert trial.check([NO_TARGET, NEW_TARGET, removed, NEW_TARGET]) == ("same", [])


CLAIM = "BB/thuong-nhap-thay"
ONLY_THE_CLUSTERS_REASON = {f"ly-do-diem/{CLAIM}": "Đã nhân rộng", f"tu-cham/{CLAIM}": ""}
RARE = {
    "authority": [
        [ONLY_THE_CLUSTERS_REASON, {f"tu-cham/{CLAIM}": "3"}],
        [{"to-chuc/can-cu": "Quyết định số 7/QĐ-UBND"}, {f"khong-bo-phieu/{MERIT}": ""}],
        [{"lanh-dao/0": "BB", "lanh-dao/1": "AA"}, {"cum-cham/BB/tru-nhap-thay": "2"}],
        [{"cum-cham/CC/1.1": "20"}, {"diem/ngay-chot": day("5/12")}],
        [{"giao-uoc/chuc-vu": ""}, {"to-chuc/head_vi": "Chủ tịch"}],
    ],
    "chair": [
        [{"quy-che/can-cu": "Quyết định số 21/QĐ-UBND"}],
        [
            emptied("quyet-dinh/CC/"),
            {f"khong-bo-phieu/{MERIT}": ""},
            {f"thong-nhat/{MERIT}/AA": "yes"},
        ],
        [
            {"tieu-chi/1.1/diem": "35", "tu-cham/BB/thuong-nhap-thay": ""},
            {"tieu-chi/1.1/diem": "30"},
            {"tu-cham/BB/thuong-nhap-thay": "3"},
        ],
    ],
    "recorder": [
        [
            {f"tu-cham/{CLAIM}": "", f"ngay-de-nghi/{CLAIM}": day("17/11")},
            {f"tu-cham/{CLAIM}": "3"},
        ],
        [{"phieu/chair/0/khong/DD": "1"}, {"thong-nhat/bang-khen-bo/BB": ""}],
    ],
}
"""Sequences that chance seldom draws, by setting."""
_INTERRUPTING_SEED = 1110


@pytest.mark.search
@pytest.mark.parametrize("setting", SETTINGS)
def test_a_sequence_of_edits_gives_the_same_year(trial, setting, tmp_path):
    trial = Trial(tmp_path, **SETTINGS[setting]) if SETTINGS[setting] else trial
    for drafts in RARE.get(setting, ()):
        assert trial.check(drafts, _INTERRUPTING_SEED)[1] == [], describe(drafts)
    for seed in seeds(2):
        drafts = random_drafts(trial, seed := f"{setting} {seed}")
        assert trial.check(drafts, seed)[1] == [], describe(drafts)


def test_the_review_shows_the_reason_that_a_new_claim_takes_from_the_cluster(trial):
    year, claim = trial.year, {f"tu-cham/{CLAIM}": "3"}

    def assumed_reasons():
        year.sign(year.authority, ONLY_THE_CLUSTERS_REASON)
        return [
            [text for cell, text in planned.planner.assumptions if cell.key == f"ghi-chu/{CLAIM}"]
            for draft in (claim, claim | {f"ghi-chu/{CLAIM}": "Mô hình mới"})
            for planned, _ in [year.plan(year.authority, draft)]
        ]

    assert on_a_copy(year, assumed_reasons) == [["Đã nhân rộng"], []]


def test_the_tab_says_when_the_ranking_broke_a_tie(trial):
    by_rank = {f"phieu/{FLAG}/0/co/EE": "", f"phieu/{FLAG}/0/co/AA": "3"}
    by_rank |= {f"phieu/{FLAG}/1/co/EE": "", f"phieu/{FLAG}/1/co/AA": "2"}
    pages = (asyncio.run(trial.year.authority.tab("hoi-nghi", draft)) for draft in ({}, by_rank))

    assert [page.count("Bằng phiếu, phân định theo") for page in pages] == [0, 1]


NO_TIE = {f"phieu/{FLAG}/0/co/EE": "2"}


@pytest.mark.parametrize(
    ("cause", "key", "text"),
    [
        (NO_TIE, f"phieu/{FLAG}/2/chon/EE", "yes"),
        (NO_TIE, f"phieu/{FLAG}/2/ly-do", "Có nhiều mô hình hơn"),
        ({f"phieu/{FLAG}/2/chon/DD": ""}, f"phieu/{FLAG}/2/ly-do", "Có nhiều mô hình hơn"),
        (
            NO_TARGET,
            "chi-tieu/ct-1/sense",
            "at-most",
        ),
        (emptied("phieu/deputy/0/co/"), "phieu/deputy/1/co/CC", "4"),
        (emptied("phieu/chair/0/co/"), "phieu/chair/0/hinh-thuc", "paper"),
        (
            {"ly-do-diem/CC/sang-kien": "Đã công nhận", "tu-cham/CC/sang-kien": ""},
            "ghi-chu/CC/sang-kien",
            "Sáng kiến cấp cơ sở",
        ),
    ],
)
def test_the_review_names_a_value_that_another_edit_leaves_without_use(trial, cause, key, text):
    planned, _ = trial.year.plan(trial.year.authority, cause | {key: text})

    [question] = planned.planner.findings
    assert question.text.startswith(f"{planned.year.cells[key].label}: không được ghi")
    assert key not in {cell.key for cell in planned.planner.changed}


def test_the_review_lists_what_goes_with_an_item_even_if_the_draft_edits_it(trial):
    draft = NO_TIE | {f"phieu/{FLAG}/2/ly-do": "Có nhiều mô hình hơn"}
    planned, _ = trial.year.plan(trial.year.authority, draft)

    assert {cell.key.removeprefix(f"phieu/{FLAG}/") for cell in planned.planner.removed} == {
        "1/co/DD",
        "1/co/EE",
        "1/hinh-thuc",
        "2/chon/DD",
    }


@pytest.mark.parametrize("draft", [{}, emptied(f"phieu/{FLAG}/1/co/")], ids=["held", "blank"])
def test_only_the_revote_of_a_tie_is_shown_without_a_threshold(trial, draft):
    page = text_of(asyncio.run(trial.year.authority.tab("hoi-nghi", draft)))

    # The flag has two rounds, the chair one, and the deputy a second because nobody passed.
    notes = re.findall("Cần đạt|không áp dụng tỷ lệ", page)
    assert notes == ["Cần đạt", "không áp dụng tỷ lệ", *["Cần đạt"] * 3]


@pytest.mark.parametrize(
    "draft", [{"diem/ngay-cham": day("18/11")}, {"giao-uoc/chuc-vu": "Phó Giám đốc"}]
)
def test_a_value_that_is_recorded_through_its_copies_gives_no_warning(trial, draft):
    planned, answer = trial.year.plan(trial.year.authority, draft)

    assert answer["events"]
    assert planned.planner.findings == []


@pytest.fixture(scope="module")
def recorded_year(tmp_path_factory):
    year = Cluster(tmp_path_factory.mktemp("recorded") / "year", RECORDER)
    year.enter(VALUES)
    return year


def test_a_recorder_is_told_which_signatures_its_edit_cannot_reach(recorded_year):
    def edit():
        recorded_year.sign(recorded_year.clerk, {"giao-uoc/chuc-vu": "Phó Giám đốc"})
        return recorded_year.was_warned

    assert on_a_copy(recorded_year, edit)


@pytest.mark.parametrize("stop_after", [0, 0.2, 0.4, 0.6, 0.8])
def test_removing_a_unit_from_a_consent_leaves_no_mark_wherever_it_is_interrupted(
    recorded_year, stop_after
):
    year, key = recorded_year, f"thong-nhat/{MERIT}/AA"

    def add_and_remove():
        year.sign(year.clerk, {key: "yes"})
        year.sign(year.authority, {key: ""}, stop_after)
        return year.marks()

    assert on_a_copy(year, add_and_remove) == []
