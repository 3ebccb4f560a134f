"""A typing error takes one signature and leaves no trace on the papers, and no series of them changes an outcome."""

import asyncio
import re
from datetime import timedelta
from random import Random

import pytest

from services.tools.auditing.explaining import explain
from tests.audit.sealed import sealed
from tests.portal.features.workspace import office as offices
from tests.portal.features.workspace.correcting.cluster import event
from tests.portal.features.workspace.correcting.comparison import Trial, differences, on_a_copy
from tests.portal.features.workspace.correcting.edits import DECISIVE, ORDINARY, ROUNDS
from tests.portal.features.workspace.correcting.finished_year import FLAG, MERIT, file
from tests.portal.features.workspace.correcting.sequences import SETTINGS
from tests.portal.features.workspace.office import CYCLE, new_cluster, text_of
from tests.portal.features.workspace.year_end import DECIDED, YEAR
from tests.support.clock import real_now
from tests.support.seeds import seeds
from thidua.audit.verified_archive import hold
from thidua.contracts import ballots as b
from thidua.contracts import units as u

MISTYPED = {"ky/go-nham": "yes", "ky/ban-goc": "bản giấy", "ky/ban-nop-dung": "yes"}
STATED = event(
    u.TypingErrorStated(original="Bản gốc", values=(u.MistypedValue(label="Điểm"),)), CYCLE
)
CONFIRMED = event(b.TypingErrorConfirmed(), CYCLE)
_CHANGES_AN_OUTCOME = re.compile(
    r"thanh-vien/\+|han/(registration|pledge_sent|half_year_report|cluster_report=5)|gia-han/yearly_report=14"
    rf"|danh-hieu/{FLAG}/he-so|giao-uoc/ngay-gui=$|bao-cao/(yearly/CC/ngay=13|half-year/CC/ngay= |quy-1)"
    rf"|cum-cham/CC/1.1=20|thong-nhat/{MERIT}|ho-so/DD/da-gui|phieu/{FLAG}/2/ly-do"
)
"""The ordinary edits that change a rank, lateness, an amount or a decision of the conference."""
HARMLESS = [edit for edit in ORDINARY if not _CHANGES_AN_OUTCOME.match(str(edit))]
CHANGING = [edit for edit in ORDINARY if edit not in HARMLESS]
_OUTCOME = re.compile(
    r"ranking\.rows.*\.(rank|tie)|eligibility.*\.eligible|ballots.*\.(passed|state)|awards\.rows.*\.(order|state|reward)"
)


@pytest.fixture(scope="module")
def trial(tmp_path_factory):
    return Trial(tmp_path_factory.mktemp("trial"))


def get(office, path):
    return asyncio.run(office.client.get(path))


def round_of(edit):
    # Together with a changed score, the end of the extension changes a rank.
    return ROUNDS if str(edit) == "gia-han/yearly_report=" else ORDINARY.index(edit) % ROUNDS


@pytest.mark.parametrize("number", sorted(set(map(round_of, HARMLESS))))
def test_a_typing_error_in_any_cell_gives_the_year_that_never_had_it(trial, number, tmp_path):
    year, office = trial.year, trial.year.authority
    edits = (edit for edit in HARMLESS if round_of(edit) == number)
    draft = {key: text for edit in edits for key, text in edit.draft.items()}

    def correct():
        ballots = year.ballot_topics()
        recorded = year.plan(office, draft | MISTYPED)[0].planner.changed
        year.sign(office, draft | MISTYPED, stop_after=0.5 if number % 2 else None)
        assert (year.marks(), year.ballot_topics()) == ([], ballots)
        assert asyncio.run(office.api("ranking"))["version"] == 1
        [error] = get(office, f"/v1/typing-errors?subject={CYCLE}").json()["data"]
        assert error["confirmed_at"]
        assert {cell.label for cell in recorded} <= {value["label"] for value in error["values"]}
        minutes = get(office, f"/nam/{CYCLE}/van-ban/bien-ban-hoi-nghi/hoi-nghi-1")
        assert minutes.is_success
        assert (
            "đính chính"
            not in text_of(minutes.text.partition("<article")[2].partition("</article")[0]).lower()
        )
        log = list(enumerate(office.desk.door.raw, 1))
        archive, policy, _ = sealed(office.desk.founding, log, tmp_path, tmp_path / "copy")
        chain = explain(hold(archive, policy), ["award", CYCLE, "CC", FLAG])
        assert not chain.findings, chain.findings
        notes = " ".join(note.words.en for note in chain.notes)
        assert all(value["label"] in notes for value in error["values"])
        return year.view()

    def from_the_start():
        trial.empty.enter(trial.values | draft)
        return trial.empty.view()

    assert differences(on_a_copy(year, correct), on_a_copy(trial.empty, from_the_start)) == []


def test_an_edit_that_changes_an_outcome_is_no_typing_error(trial):
    for edit in CHANGING:
        planned, _ = trial.year.plan(trial.year.authority, edit.draft | MISTYPED)
        assert not planned.year.is_typing_error, edit


def test_the_log_tells_a_mistaken_file_from_the_right_one(trial):
    _, answer = trial.year.plan(trial.year.authority, {"to-trinh/tep": file("d3")} | MISTYPED)

    values = answer["events"][0]["data"]["values"]
    assert {(value["before"], value["after"]) for value in values} == {
        ("📎 b1b1b1b1", "📎 d3d3d3d3")
    }


def is_recorded(office, events):
    try:
        office.send(events)
    except AssertionError:
        office.send([])
        return False
    return True


def outcomes(year):
    view, board = year.view(), asyncio.run(year.authority.api("board"))
    # Withdrawing a late step leaves its deadline missed, which is the same outcome.
    # A self-score is optional beside agreed scores, and no points or titles depend on its day.
    late = {
        (x["unit"], c["step"])
        for x in board["rows"]
        for c in x["cells"]
        if c["state"] in {"late", "missed"} and c["step"] != "self-score"
    }
    marks = [x for x in year.marks() if x["kind"] in {"ranking", "ballot", "proposal", "award"}]
    return {key: value for key, value in view.items() if _OUTCOME.fullmatch(key)} | {
        "late": late,
        "marks": {(x["kind"], x["name"], x["unit"]) for x in marks},
    }


def random_draft(random):
    unit = random.choice(("BB", "CC", "DD"))
    return random.choice(
        [
            {f"cum-cham/{unit}/1.1": str(random.randint(15, 30))},
            {f"phieu/{FLAG}/0/co/{random.choice(('CC', 'DD', 'EE'))}": str(random.randint(0, 4))},
            *(dict(random.choice(edits).draft) for edits in (HARMLESS, CHANGING, DECISIVE)),
        ]
    )


@pytest.mark.search
@pytest.mark.parametrize("setting", ["authority", "chair", "recorder", "closed"])
def test_no_series_of_typing_errors_changes_an_outcome(trial, setting, tmp_path):
    year = (Trial(tmp_path, **SETTINGS[setting]) if SETTINGS[setting] else trial).year

    def attempt(random):
        before, confirmed = outcomes(year), 0
        for draft in ({"hoi-nghi/dia-diem": "Trụ sở"}, *(random_draft(random) for _ in range(6))):
            office = random.choice((year.clerk, year.authority)) if confirmed else year.clerk
            planned, answer = year.plan(office, year.as_typed_by(office, draft) | MISTYPED)
            if planned.planner.waits_for_reopening and not planned.year.frame.closed:
                draft["diem/ngay-chot"] = planned.year.cells["diem/ngay-chot"].recorded_text
                year.sign(year.authority, {"diem/ngay-chot": ""})
                planned, answer = year.plan(office, year.as_typed_by(office, draft) | MISTYPED)
            if events := answer["events"]:
                # A program can enclose any corrections, whatever the desk offers.
                is_confirmed = is_recorded(
                    office, events if planned.year.is_typing_error else [STATED, *events, CONFIRMED]
                )
                after = outcomes(year)
                if is_confirmed:
                    # A title that is added or removed brings its own findings on eligibility.
                    keys = (
                        x
                        for x in before | after
                        if not x.startswith("eligibility") or x in before.keys() & after
                    )
                    assert [x for x in keys if before.get(x) != after.get(x)] == [], draft
                before, confirmed = after, confirmed + is_confirmed
        return confirmed

    for seed in seeds(1):
        assert on_a_copy(year, lambda seed=seed: attempt(Random(f"{setting} {seed}")))


@pytest.fixture
async def office(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(YEAR | DECIDED)
    return office


@pytest.mark.parametrize("yes", range(5))
async def test_a_count_is_corrected_only_under_a_statement_and_for_the_same_winner(office, yes):
    (stated, vote, _), _ = await office.plan({"phieu/chair/0/co/DD": "3"} | MISTYPED)
    vote["data"]["marks"]["DD"] = {"yes": yes, "no": 4 - yes, "none": 0}
    # The first attempt may replace the entry that the plan names.
    del vote["replaces"]

    assert is_recorded(office, [vote | {"id": None}]) == (yes == 4)
    assert is_recorded(office, [stated, vote]) == (yes >= 3)


async def test_a_member_gains_no_right_by_a_statement(office):
    (_, vote, _), _ = await office.plan({"phieu/chair/0/co/DD": "3"} | MISTYPED)
    chair, member = office.unit("AA"), office.unit("CC")
    for one in (office, chair, member):
        one.send([STATED])

    assert not is_recorded(chair, [{x: vote[x] for x in ("type", "subject", "data", "correction")}])
    assert not is_recorded(
        member, [event(b.TypingErrorConfirmed(filed_originals_right=True), CYCLE)]
    )
    assert is_recorded(member, [CONFIRMED])
    assert not is_recorded(member, [CONFIRMED])


async def test_an_abandoned_statement_does_not_cover_a_later_change(office, monkeypatch):
    events, _ = await office.plan({"cum-cham/DD/1": "41"})
    office.send([STATED])
    monkeypatch.setattr(offices, "real_now", lambda: real_now() + timedelta(minutes=61))

    office.send(events)

    assert (await office.api("ranking"))["version"] == 2


async def test_the_corrections_page_and_the_feed_show_a_typing_error(office):
    assert "Tôi gõ nhầm" in (await office.post("", {"cum-cham/DD/1": "41"})).text
    assert "Tôi gõ nhầm" not in (await office.post("", {"cum-cham/DD/1": "60"})).text

    await office.sign({"cum-cham/DD/1": "41"} | MISTYPED)

    page = await office.client.get(f"/ban-lam-viec/{office.code}/sua-sai?nam={CYCLE}")
    assert "40 → 41" in text_of(page.text)
    feed = await office.client.get(f"/v1/feed?type={u.TypingErrorStated.TYPE}")
    assert '"before":"40","after":"41"' in feed.text


async def test_an_older_log_has_no_typing_errors(tmp_path):
    office = new_cluster(tmp_path, judge_version=5)
    await office.sign(YEAR | DECIDED)
    assert "Tôi gõ nhầm" not in (await office.post("", {"cum-cham/DD/1": "41"})).text

    await office.sign({"cum-cham/DD/1": "41"} | MISTYPED)

    assert (await office.api("ranking"))["version"] == 2


async def test_the_chair_retypes_its_own_count_with_one_signature(tmp_path):
    office = new_cluster(tmp_path)
    await office.sign(YEAR)
    chair = office.unit("AA")
    await chair.sign(DECIDED)
    assert 'data-key="ky/go-nham"' in (await chair.post("", {"phieu/chair/0/co/DD": "3"})).text
    assert "hủy cuộc bỏ phiếu" in await chair.obstacles({"phieu/chair/0/co/DD": "1"} | MISTYPED)

    signed = await chair.sign({"phieu/chair/0/co/DD": "3"} | MISTYPED)

    assert signed == ["typing-error-stated", "vote-recorded", "typing-error-confirmed"]
    assert (await chair.values("hoi-nghi"))["phieu/chair/0/co/DD"] == "3"


async def test_swapped_names_are_an_ordinary_correction_that_the_results_show(office, tmp_path):
    paths = ("/", "/ket-qua", f"/nam/{CYCLE}/xep-hang", f"/nam/{CYCLE}/khen-thuong")
    for path in paths:
        assert "trước là" not in (await office.client.get(path)).text
    swap = {"thanh-vien/BB/ten": "Đơn vị CC", "thanh-vien/CC/ten": "Đơn vị BB"}
    assert "Tôi gõ nhầm" not in (await office.post("", swap)).text

    await office.sign(swap | {"danh-hieu/co-bo/ten": "Cờ mới"})

    for path in paths:
        text = text_of((await office.client.get(path)).text)
        assert "Đơn vị BB (trước là Đơn vị CC)" in text, path
        assert "Cờ mới (trước là Cờ" in text
    log = list(enumerate(office.desk.door.raw, 1))
    archive, policy, _ = sealed(office.desk.founding, log, tmp_path, tmp_path / "copy")
    chain = explain(hold(archive, policy), ["ranking", CYCLE, "CC"])
    assert "Đơn vị BB (formerly Đơn vị CC)" in [note.words.en for note in chain.notes]
