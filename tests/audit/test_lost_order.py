"""Lost events pass only in their first order, unless they commute."""

from random import Random

import pytest

from tests.audit.both_verifiers import both_verifiers
from tests.audit.dishonest import HonestYear, at, payload
from tests.audit.reordering import CORRECTION, END, try_seed
from tests.audit.resending import before, play, publish, recorded, restore_to_before
from tests.support.seeds import seeds

pytestmark = pytest.mark.foreign
REVERSED = "came back in the other order"
UNKNOWN = "do not show their first order"


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return HonestYear(tmp_path_factory.mktemp("year"), end=END)


@pytest.fixture(scope="module")
def verify(tmp_path_factory):
    with both_verifiers(tmp_path_factory.mktemp("archive"), alone=False) as verify:
        yield verify


def verdict(verify, operator):
    """Return the exit code and the findings about pairs, on which both verifiers must agree."""
    python, javascript = (
        (
            report.exit_code,
            [one["en"] for one in report.document["caveats"] if one["kind"] == "events-reordered"],
        )
        for report in verify(operator)["with receipts"]
    )
    assert python == javascript
    return python


def set_tie_step(operator, officer, time, **step):
    event = payload(operator.year.last("rulebook-adopted", "LCH").jws)
    data = event["data"] | {"ties": [step, {"by": "conference"}]}
    return publish(
        operator, officer, event["type"].removeprefix("thidua."), data, time, **CORRECTION
    )


def test_two_officers_rulebooks_in_the_other_order_are_named(year, verify):
    operator = before(year, "11-12 20:00")
    chairs = set_tie_step(operator, "LCH", "11-12 21:00", by="group", group="IV")
    deputys = set_tie_step(operator, "LCA", "11-12 21:30", by="base")
    restore_to_before(operator, chairs, "11-12 22:00")
    operator.record(deputys, at("11-12 22:10"))
    operator.record(chairs, at("11-12 22:20"))
    play(operator, "11-12 23:00", "11-14 00:00")

    code, [finding] = verdict(verify, operator)

    assert recorded(operator, "ranking-consolidated")[-1]["rows"][0]["unit"] == "LCH"
    assert code == 9
    for name, jws in (("Lào Cai", deputys), ("Lai Châu", chairs)):
        entry = operator.entry(jws).position
        assert f"{name}'s event “rulebook adopted” of 12 November 2020 (entry {entry})" in finding


def test_a_resent_rulebook_must_not_replace_another_officers_new_one(year, verify):
    operator = before(year, "11-12 20:00")
    chairs = set_tie_step(operator, "LCH", "11-12 21:00", by="group", group="IV")
    restore_to_before(operator, chairs, "11-12 22:00")
    set_tie_step(operator, "LCA", "11-12 22:10", by="base")
    operator.record(chairs, at("11-12 22:20"))

    assert verdict(verify, operator) == (9, [])


@pytest.mark.parametrize(
    ("second_time", "without_receipt", "order", "finding"),
    [
        ("21:30", None, 1, None),
        ("21:30", None, -1, REVERSED),
        ("21:00", None, 1, None),
        ("21:00", None, -1, REVERSED),
        ("21:30", 1, 1, None),
        ("21:30", 1, -1, REVERSED),
        ("21:01", 1, 1, UNKNOWN),
        ("21:30", 0, 1, UNKNOWN),
        ("21:30", 0, -1, UNKNOWN),
    ],
)
def test_an_unlisted_pair_passes_only_in_its_proven_order(
    year, verify, second_time, without_receipt, order, finding
):
    operator = before(year, "04-01 00:00")
    quota = {"title": "co-bo", "quota": 4, "basis": "CV 1"}
    lost = [
        set_tie_step(operator, "LCH", "04-01 21:00", by="base"),
        publish(operator, "BVHTTDL", "ballots.quota-set.v1", quota, f"04-01 {second_time}"),
    ]
    if without_receipt is not None:
        del operator.kept[2 * without_receipt : 2 * without_receipt + 2]
    restore_to_before(operator, lost[0], "04-01 22:00")
    for minute, jws in enumerate(lost[::order]):
        operator.send(jws, arrival=at(f"04-01 22:1{minute}"))

    code, found = verdict(verify, operator)

    if finding is None:
        assert (code, found) == (0, [])
    else:
        assert code == 9
        assert finding in found[0]


@pytest.mark.parametrize("seed", seeds(2))
@pytest.mark.search
def test_a_days_reports_pass_in_any_order_of_the_units(year, verify, seed):
    operator = before(year, "10-26 00:00")
    units = list(year.scenario.setup.publishers)
    lost = {unit: [] for unit in units}
    for hour, kind in enumerate(("report-submitted", "score-sheet-submitted")):
        for minute, unit in enumerate(units):
            time = at(f"10-26 1{hour}:0{minute}")
            lost[unit].append(operator.sign_again(year.last(kind, unit), time))
            operator.record(lost[unit][-1], time)
    restore_to_before(operator, operator.kept[0], "10-26 15:00")
    Random(seed).shuffle(units)
    for minute, unit in enumerate(units):
        for jws in lost[unit]:
            operator.record(jws, at(f"10-26 16:0{minute}"))

    assert len(recorded(operator, "score-sheet-submitted")) == len(units)
    assert verdict(verify, operator) == (0, [])


def test_a_whole_paper_ballot_passes_with_its_counts_and_signatures_exchanged(year, verify):
    operator = before(year, "11-21 09:00")
    lost = [sent for sent in year.sent if at("11-21 09:00") <= sent.arrival < at("11-21 09:20")]
    for sent in lost:
        operator.record(sent.jws, sent.arrival)
    restore_to_before(operator, lost[0].jws, "11-21 09:30")
    for second, index in enumerate((0, 1, 2, 3, 5, 4, 7, 6)):
        operator.record(lost[index].jws, at(f"11-21 09:31:0{second}"))

    assert recorded(operator, "outcome-decided")
    assert verdict(verify, operator) == (0, [])


@pytest.mark.parametrize("seed", seeds(8))
@pytest.mark.search
def test_a_repair_that_passes_has_the_original_results(year, verify, seed):
    trial = try_seed(year, verify, seed)

    assert not trial.is_false_pass
    assert 4 not in trial.codes
