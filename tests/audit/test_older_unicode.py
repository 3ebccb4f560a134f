"""Text that was in NFC for the Python that recorded it stays valid under later Unicode tables."""

import unicodedata
from datetime import timedelta

import pytest

from services.door.recent_events import RecentEventCache
from tests.audit.attacks import before_vote
from tests.audit.both_verifiers import both_verifiers
from tests.audit.dishonest import HonestYear
from thidua.audit.repair.log_tail import open_event
from thidua.signing import parse_jws

COMPOSED_SINCE_UNICODE_16 = "\U000105d2\u0307"
UNASSIGNED = "\u0378"


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return HonestYear(tmp_path_factory.mktemp("year"))


def register_unit(operator, code, name, time):
    data = {"unit": code, "name_vi": name, "short_vi": code, "kind": "other", "province": code}
    data |= {"valid_from": "2020-01-01", "basis": "QĐ 1"}
    root = operator.publisher("BVHTTDL")
    return root.sign("thidua.units.unit-registered.v1", "BVHTTDL", data, time=time)


@pytest.fixture
def operator(year):
    """Return a log whose last entry was recorded under the tables of Unicode 3.2."""
    operator, vote = before_vote(year)
    jws = register_unit(operator, "AA", f"Sở {COMPOSED_SINCE_UNICODE_16}", vote.arrival)
    with pytest.MonkeyPatch.context() as patch:
        older = unicodedata.ucd_3_2_0.normalize
        patch.setattr(
            unicodedata,
            "is_normalized",
            lambda form, text: all(older(form, part) == part for part in text.split("\u0307")),
        )
        operator.record(jws, vote.arrival)
    assert operator.entry(jws).is_recorded
    return operator


@pytest.mark.foreign
def test_both_verifiers_pass_it_and_the_replay_records_it(operator, tmp_path):
    with both_verifiers(tmp_path) as verify_with_both:
        for python, javascript in verify_with_both(operator).values():
            assert (python.exit_code, javascript.exit_code) == (0, 0)


def test_the_door_starts_on_it(operator):
    door = RecentEventCache()
    for entry in operator.entries():
        door.apply_entry(entry)
    assert "AA" in door.registries.registry("BVHTTDL").units


def test_the_review_of_a_repair_reads_it_unless_the_log_lacks_it(operator):
    entry = operator.entries()[-1]
    jws = parse_jws(entry.jws)
    assert open_event(jws, entry.rx_ms, is_logged=True).data.unit == "AA"
    assert open_event(jws, entry.rx_ms, is_logged=False) is None


def test_a_new_event_with_the_same_text_is_refused(operator, year):
    time = before_vote(year)[1].arrival + timedelta(seconds=1)
    jws = register_unit(operator, "BB", f"Ban {COMPOSED_SINCE_UNICODE_16}", time)
    operator.record(jws, time)
    assert operator.entry(jws).refused["code"] == "TEXT_NOT_NFC"


@pytest.mark.parametrize(
    ("name", "kind"), [("Sở A", "event-wrongly-refused"), (f"Sở {UNASSIGNED}", "receipt-unproven")]
)
def test_a_refusal_is_not_called_wrong_if_it_may_follow_newer_tables(year, tmp_path, name, kind):
    operator, vote = before_vote(year)
    operator.refuse_as_malformed(register_unit(operator, "AA", name, vote.arrival), vote.arrival)
    found = operator.audit(operator.seal(tmp_path), operator.kept).document()
    assert [one["kind"] for one in found["caveats"] if one["check"] == "V18"] == [kind]
