"""Another order of the lost events is no difference, unless it changes a decision, a result or what stands."""

from random import Random

import pytest

from tests.audit.both_verifiers import DIFFERS, NO_DIFFERENCE, auditing_repairs
from tests.audit.dishonest import HonestYear, at, payload
from tests.audit.resending import before, play, publish, recorded, restore_to_before
from tests.support.seeds import seeds
from thidua.deciding.rule_versions import LATE_DELIVERY_REFUSED_SINCE

pytestmark = pytest.mark.foreign
CORRECTION = {"correction": "Ghi nhầm số liệu"}


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return HonestYear(tmp_path_factory.mktemp("year"), end=at("11-21 10:01"))


@pytest.fixture(scope="module")
def old_year(tmp_path_factory):
    """A year under the last judge version that lets a resent correction replace a newer one."""
    version = LATE_DELIVERY_REFUSED_SINCE - 1
    return HonestYear(tmp_path_factory.mktemp("old"), version, end=at("11-21 10:01"))


@pytest.fixture(scope="module")
def audit(tmp_path_factory):
    with auditing_repairs(tmp_path_factory.mktemp("archive")) as audit:
        yield audit


def set_tie_step(operator, officer, time, **step):
    event = payload(operator.year.last("rulebook-adopted", "LCH").jws)
    data = event["data"] | {"ties": [step, {"by": "conference"}]}
    return publish(
        operator, officer, event["type"].removeprefix("thidua."), data, time, **CORRECTION
    )


def resend_two_rulebooks_in_the_other_order(year):
    operator = before(year, "11-12 20:00")
    chairs = set_tie_step(operator, "LCH", "11-12 21:00", by="group", group="IV")
    deputys = set_tie_step(operator, "LCA", "11-12 21:30", by="base")
    restore_to_before(operator, chairs, "11-12 22:00")
    operator.record(deputys, at("11-12 22:10"))
    operator.record(chairs, at("11-12 22:20"))
    play(operator, "11-12 23:00", "11-14 00:00")
    return operator


def test_two_officers_rulebooks_in_the_other_order_keep_the_ranking(year):
    operator = resend_two_rulebooks_in_the_other_order(year)

    assert recorded(operator, "ranking-consolidated")[-1]["rows"][0]["unit"] == "LCA"


def test_under_an_older_judge_the_audit_shows_that_they_change_the_ranking(old_year, audit):
    operator = resend_two_rulebooks_in_the_other_order(old_year)

    kind, text, _ = audit(operator)

    assert recorded(operator, "ranking-consolidated")[-1]["rows"][0]["unit"] == "LCH"
    assert kind == DIFFERS
    assert "The result “ranking consolidated” (BVHTTDL/BGPB/2020, version 1)" in text
    assert "Lào Cai: rank would have been 1, but is 2" in text


def test_a_resent_rulebook_must_not_replace_another_officers_new_one(old_year, audit):
    operator = before(old_year, "11-12 20:00")
    chairs = set_tie_step(operator, "LCH", "11-12 21:00", by="group", group="IV")
    restore_to_before(operator, chairs, "11-12 22:00")
    set_tie_step(operator, "LCA", "11-12 22:10", by="base")
    operator.record(chairs, at("11-12 22:20"))

    kind, text, _ = audit(operator)

    assert kind == DIFFERS
    assert "Lào Cai's event “rulebook adopted” of 12 November 2020 would have come last" in text
    assert "would have been" in text


@pytest.mark.parametrize("order", [1, -1])
@pytest.mark.parametrize("second_time", ["21:00", "21:30"])
@pytest.mark.parametrize(
    ("without_receipt", "asked"), [(None, []), (0, ["Lai Châu"]), (1, ["Bộ Văn hóa"])]
)
def test_unrelated_events_make_no_difference_and_an_office_without_receipts_is_named(
    year, audit, second_time, without_receipt, order, asked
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

    kind, _, items = audit(operator)

    assert kind == NO_DIFFERENCE
    silent = " ".join(items["no-receipts"])
    assert [office for office in ("Lai Châu", "Bộ Văn hóa") if office in silent] == asked


@pytest.mark.parametrize("seed", seeds(2))
@pytest.mark.search
def test_a_days_reports_are_the_same_in_any_order_of_the_units(year, audit, seed):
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
    assert audit(operator).kind == NO_DIFFERENCE


def test_a_whole_paper_ballot_is_the_same_with_its_counts_and_signatures_exchanged(year, audit):
    operator = before(year, "11-21 09:00")
    lost = [sent for sent in year.sent if at("11-21 09:00") <= sent.arrival < at("11-21 09:20")]
    for sent in lost:
        operator.record(sent.jws, sent.arrival)
    restore_to_before(operator, lost[0].jws, "11-21 09:30")
    for second, index in enumerate((0, 1, 2, 3, 5, 4, 7, 6)):
        operator.record(lost[index].jws, at(f"11-21 09:31:0{second}"))

    assert recorded(operator, "outcome-decided")
    assert audit(operator).kind == NO_DIFFERENCE
