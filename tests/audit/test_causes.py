"""The exact verdict and first line when a loss meets an administrative event, or the log is newer than the verifier."""

from datetime import timedelta
from random import Random

import pytest

from services.archive.fingerprint_publishing import publish_fingerprints
from services.archive.store import Archive
from services.reporting.projector.temporary_rebuilds import (
    fingerprints_at_position,
    temporary_rebuild,
)
from tests.audit import known_entries
from tests.audit.administration import Office, new_key, unknown_judge_version, unknown_type
from tests.audit.attacks import IN_TIME, LATE, before_registration, before_vote, declare_restore
from tests.audit.both_verifiers import (
    DIFFERS,
    NO_DIFFERENCE,
    Reports,
    auditing_repairs,
    both_verifiers,
)
from tests.audit.copies import Copy
from tests.audit.dishonest import CYCLE, ORIGIN, HonestYear, Operator, at, payload
from tests.audit.resending import play
from thidua.audit.authentic import Authenticity
from thidua.audit.checks import Verdict
from thidua.audit.verifying import Task, verify
from thidua.client.door_client import Publisher
from thidua.language import Language, in_language

pytestmark = pytest.mark.foreign
DROPPED = "Sở VHTTDL Sơn La's vote of 21 November 2020 was received but is not in the log"


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return HonestYear(tmp_path_factory.mktemp("year"))


@pytest.fixture
def verdict(tmp_path):
    """Return the exit code with receipts, on which both verifiers must agree, and both first lines."""
    with both_verifiers(tmp_path) as verify_with_both:

        def find(operator):
            python, javascript = verify_with_both(operator)["with receipts"]
            assert not Reports(python, javascript).disagreements(), (python, javascript)
            first = in_language(operator.audit(tmp_path, operator.kept).summary, Language.EN)
            return python.exit_code, first, (javascript.document["summary"] or {}).get("en")

        yield find


def office_of(operator, time):
    return Office(operator, Random(1), time, "SLA", "ballots")


def vote_again(operator, unit, time):
    vote = operator.year.last("vote-cast", unit)
    operator.send(operator.sign_again(vote, time), arrival=time)


def dropped_vote(year):
    operator, vote = before_vote(year)
    operator.acknowledge(vote.jws, vote.arrival)
    return operator


def test_the_javascript_verifier_knows_what_the_library_knows():
    assert known_entries.FILE.read_text("utf-8") == known_entries.source(), "run make golden"


@pytest.mark.parametrize("end", [Office.revoke, Office.rotate])
@pytest.mark.parametrize("is_passed_first", [True, False])
def test_the_end_of_a_key_explains_a_loss_only_before_its_service_moved_on(
    year, verdict, end, is_passed_first
):
    operator = dropped_vote(year)
    if is_passed_first:
        vote_again(operator, "LCA", at("11-21 09:46"))
    end(office_of(operator, at("11-21 09:47")), "SLA")
    operator.carry_on(at("11-21 10:00"))

    code, line = 9, f"{DROPPED}; the end of the key SLA/1 could have caused this."
    if is_passed_first:
        code, line = 4, f"{DROPPED}."
    assert verdict(operator) == (code, line, line)


@pytest.mark.parametrize(
    ("resent", "kept", "code"),
    [
        ("11-01 23:00", "backup", 9),
        ("11-06 08:00", "backup", 9),
        ("11-01 23:00", 1, 9),
        ("11-01 23:00", None, 4),
        ("11-06 08:00", None, 4),
        ("11-06 08:00", 10**9, 4),
    ],
)
def test_a_delay_fails_unless_a_restore_could_cause_it(year, verdict, resent, kept, code):
    report = year.last("report-submitted", "SLA")
    operator = Operator(year, report.size)
    operator.acknowledge(report.jws, report.arrival)
    operator.record(report.jws, at(resent))
    play(operator, "11-01 19:00:01", "11-14 00:00", keeps_receipts=True, not_before=at(resent))
    position = {"backup": report.size, None: len(operator.raw)}.get(kept, kept)
    data = {"position": position, "reason": "Đĩa hỏng"}
    operator.administer("log-restored.v1", data, at("12-20 09:00"))

    assert verdict(operator)[0] == code


@pytest.mark.parametrize(("has_seen_restore", "code"), [(False, 9), (True, 4)])
def test_a_post_dated_restore_explains_nothing_that_a_key_sent_after_seeing_it(
    year, verdict, has_seen_restore, code
):
    operator, registration = before_registration(year)
    data = {"position": len(operator.raw), "reason": "Đĩa hỏng"}
    restore = operator.publisher("BVHTTDL").sign(
        "thidua.units.log-restored.v1", "BVHTTDL", data, time=at("12-31 09:00")
    )
    operator.send(restore, arrival=at("03-24 09:00"))
    seen = operator.publish_checkpoint() if has_seen_restore else None
    operator.acknowledge(operator.sign_again(registration, IN_TIME, seen), IN_TIME)
    operator.carry_on(LATE)

    assert verdict(operator)[0] == code


@pytest.mark.parametrize(("has_changed_vote", "kind"), [(False, NO_DIFFERENCE), (True, DIFFERS)])
def test_a_resent_vote_must_not_replace_the_units_later_vote(
    year, tmp_path, has_changed_vote, kind
):
    operator, vote = before_vote(year)
    key, fields = new_key("SLA/2")
    data = {"kid": "SLA/2", "owner": "/units/SLA", **fields}
    operator.administer("key-registered.v1", data, vote.arrival)
    operator.acknowledge(vote.jws, vote.arrival)
    declare_restore(operator, at("11-21 09:45"))
    if has_changed_vote:
        event, time = payload(vote.jws), at("11-21 09:46")
        against = event["data"] | {"marks": {"LCA": "no"}}
        phone = Publisher(ORIGIN, "/units/SLA", "SLA/2", key)
        operator.record(phone.sign(event["type"], CYCLE, against, time=time), time)
    operator.record(vote.jws, at("11-21 09:47"))

    assert operator.entry(vote.jws).is_recorded != has_changed_vote
    with auditing_repairs(tmp_path) as audit:
        assert audit(operator).kind == kind


def test_the_report_in_one_language_names_the_unit_of_every_dropped_vote(year, tmp_path):
    operator = dropped_vote(year)
    time = at("11-21 09:46")
    operator.acknowledge(operator.sign_again(year.last("vote-cast", "LCA"), time), time)
    operator.carry_on(at("11-21 10:00"))

    found = operator.audit(operator.seal(tmp_path), operator.kept).caveats

    text = " ".join(in_language(caveat.format(), Language.EN) for caveat in found)
    assert "Sơn La's vote" in text
    assert "Lào Cai's vote" in text


def test_a_clock_correction_does_not_hide_a_conflicting_arrival(year, verdict):
    operator, registration = before_registration(year)
    office_of(operator, IN_TIME).correct_clock(IN_TIME - timedelta(hours=1))
    operator.record(operator.sign_again(registration, LATE), IN_TIME)

    code, *lines = verdict(operator)

    assert code == 9
    assert all("Điện Biên's event “participation registered”" in line for line in lines)


@pytest.mark.parametrize("add", [unknown_type, unknown_judge_version])
@pytest.mark.parametrize(
    ("is_dropped", "has_restore", "code"), [(False, False, 9), (True, False, 4), (True, True, 9)]
)
def test_what_precedes_an_unknown_entry_can_still_fail(
    year, verdict, add, is_dropped, has_restore, code
):
    operator = dropped_vote(year)
    if not is_dropped:
        operator.record(operator.kept[0], year.last("vote-cast", "SLA").arrival)
    operator.carry_on(at("11-21 10:00"))
    add(office_of(operator, at("11-21 10:01")))
    if has_restore:
        declare_restore(operator, at("11-21 10:02"))

    found, *lines = verdict(operator)

    assert found == code
    expected = DROPPED if is_dropped else "which this release does not know"
    assert all(expected in line for line in lines), lines


@pytest.mark.parametrize(
    ("is_falsified", "expected"), [(False, Verdict.NOT_CHECKED), (True, Verdict.FAILS)]
)
def test_only_the_figures_published_before_an_unknown_entry_are_compared(
    year, tmp_path, is_falsified, expected
):
    operator, _ = before_registration(year)
    known = list(enumerate(operator.raw, 1))
    archive = Archive(tmp_path, operator.signer, lambda: Authenticity(ORIGIN))
    archive.start()
    archive.seal(known)

    def figures(size):
        return fingerprints_at_position(lambda after, most: known[after : after + most], size)

    publish_fingerprints(archive, len(known), figures(20 if is_falsified else len(known)))
    # Figures that this release cannot rebuild, because they follow the unknown entry.
    publish_fingerprints(archive, len(known) + 1, figures(20))
    archive.stop()
    unknown_type(office_of(operator, IN_TIME))
    notes = {path: path.read_bytes() for path in (archive.public / "fingerprints").iterdir()}
    Copy(archive.public, operator.signer, operator.policy).sealed_again(operator.raw)
    (archive.public / "fingerprints").mkdir(exist_ok=True)
    for path, note in notes.items():
        path.write_bytes(note)

    report = verify(Task(archive.public, operator.policy, (), temporary_rebuild))

    assert {result.check: result.verdict for result in report.results}["V15"] is expected
    assert report.fails == is_falsified
