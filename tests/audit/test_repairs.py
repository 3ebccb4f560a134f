"""What the replay of a repair finds, what it asks for, and what it leaves undecided."""

from datetime import timedelta
from random import Random

import pytest

from services.tools.demo.sandbox import JUDGES
from tests.audit.administration import AUTHORITY, Office, new_key
from tests.audit.attacks import declare_restore
from tests.audit.both_verifiers import DIFFERS, NO_DIFFERENCE, auditing_repairs
from tests.audit.dishonest import CYCLE, ORIGIN, HonestYear, at, payload
from tests.audit.resending import PRESENT, before, play, publish, restore_to_before, vote
from tests.tools.running.running import succeeded, thidua
from thidua.audit.repair.comparison import SKIPPED, UNORDERED
from thidua.audit.review import PublisherEvidence
from thidua.audit.verdict import format_verdict
from thidua.audit.verifying import Task, verify
from thidua.client.door_client import Publisher
from thidua.client.receipt_files import KeptReceipts
from thidua.contracts import ballots, pledges, secret_ballots
from thidua.language import Language, in_language
from thidua.tlog.policy import write_policy

pytestmark = pytest.mark.foreign


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return HonestYear(tmp_path_factory.mktemp("year"), end=at("12-17 00:00"))


@pytest.fixture(scope="module")
def audit(tmp_path_factory):
    with auditing_repairs(tmp_path_factory.mktemp("archive")) as audit:
        yield audit


def report(operator, unit, time, **fields):
    data = {"unit": unit, "kind": "half-year", "summary": "Báo cáo", **fields}
    return publish(operator, unit, "units.report-submitted.v1", data, time)


def add_authoritys_desk(operator, time):
    """Return a second key of the authority. The root key cannot resend, because it signs the restore."""
    kid = f"{AUTHORITY}/desk"
    key, fields = new_key(kid)
    source = f"/authorities/{AUTHORITY}"
    operator.administer("key-registered.v1", {"kid": kid, "owner": source, **fields}, at(time))
    return Publisher(ORIGIN, source, kid, key)


def administer(operator, kind, data, time, signer=None):
    """Have a registry event recorded, and keep its receipt."""
    signer = signer or operator.publisher(AUTHORITY)
    jws = signer.sign(f"thidua.units.{kind}.v1", AUTHORITY, data, time=at(time))
    operator.record(jws, at(time))
    assert operator.entry(jws).is_recorded, operator.entry(jws).refused
    return jws


def resend(operator, events, time):
    for second, jws in enumerate(events):
        operator.record(jws, at(time) + timedelta(seconds=second))


def two_swapped_reports(year):
    """Return a log that lost two units' reports and got them back in the other order, and each unit's receipts."""
    operator = before(year, "04-01 00:00")
    lost = [report(operator, "LCA", "04-01 09:00"), report(operator, "HGI", "04-01 10:00")]
    restore_to_before(operator, lost[0], "04-01 11:00")
    resend(operator, lost[::-1], "04-01 12:00")
    return operator, {"LCA": operator.kept[:2], "HGI": operator.kept[2:4]}


@pytest.mark.parametrize(
    ("completed", "kind"), [("12-17 14:00", NO_DIFFERENCE), ("12-18 14:00", DIFFERS)]
)
def test_a_returned_dossiers_moved_last_day_must_not_decide_its_completion(
    year, audit, completed, kind
):
    operator = before(year, "12-10 02:00")
    [returned] = play(operator, "12-10 02:00", "12-10 20:00", keeps_receipts=True)
    restore_to_before(operator, returned, "12-11 07:00")
    operator.record(returned, at("12-11 08:00"))
    completion = payload(year.last("dossier-completed", "LSN").jws)["data"]
    publish(operator, "LSN", "ballots.dossier-completed.v1", completion, completed)

    found = audit(operator)

    assert found.kind == kind
    assert ("would have been refused (DEADLINE_PASSED)" in found.text) == (kind == DIFFERS)


def test_a_key_whose_revocation_was_lost_must_not_publish_meanwhile(year, audit):
    operator = before(year, "04-01 00:00")
    revocation = {"kid": "HGI/1", "reason": "Lộ khóa"}
    lost = administer(operator, "key-revoked", revocation, "04-01 09:00")
    restore_to_before(operator, lost, "04-02 07:00")
    report(operator, "HGI", "04-02 07:30")
    administer(operator, "key-revoked", revocation, "04-02 08:00")

    kind, text, _ = audit(operator)

    assert kind == DIFFERS
    assert "Hà Giang" in text
    assert "but is recorded" in text


def test_a_unit_that_resent_too_early_mends_that_by_entering_its_signature_again(year, audit):
    operator = before(year, "03-20 08:30")
    draft, signature = play(operator, "03-20 08:30", "03-20 09:01", keeps_receipts=True)
    restore_to_before(operator, draft, "03-20 10:00")
    resend(operator, [signature, draft], "03-20 10:10")
    assert operator.entry(signature).refused["code"] == "PLEDGE_NOT_OPEN"
    assert audit(operator).kind == DIFFERS

    publish(operator, "LCA", "pledges.pledge-signed.v1", payload(signature)["data"], "03-20 11:00")

    assert audit(operator).kind == NO_DIFFERENCE
    [again] = audit(operator).items["entered-again"]
    assert "Lào Cai: Entered again: “pledge signed”" in again


def test_a_lost_upload_and_a_moved_date_are_listed(year, audit):
    operator = before(year, "04-01 00:00")
    size = len(operator.raw)
    evidence = {"sha256": "ab" * 32, "bytes": 5, "name": "bao-cao.pdf"}
    door = Office(operator, Random(1), at("04-01 08:59"), "LCA", "units").signer("door")
    stored = {"unit": "LCA", "evidence": evidence}
    upload = door.sign("thidua.units.evidence-stored.v2", CYCLE, stored, time=at("04-01 08:59"))
    assert operator.send(upload, arrival=at("04-01 08:59")).outcome == "recorded"
    lost = report(operator, "LCA", "04-01 09:00", evidence=[evidence])
    operator.roll_back(operator.raw[:size])
    declare_restore(operator, at("04-02 07:00"))
    operator.record(lost, at("04-02 08:00"))

    kind, _, items = audit(operator)

    assert kind == NO_DIFFERENCE
    assert f"no receipt for 1 of the lost positions {size + 1}." in items["unexplained"][0]
    assert "sent on 01/04/2020, dated 02/04/2020" in items["later-day"][0]


@pytest.mark.parametrize(
    ("order", "is_entered_again", "kind"),
    [(1, False, DIFFERS), (-1, False, DIFFERS), (-1, True, NO_DIFFERENCE)],
)
def test_a_withholding_must_name_the_same_event_as_before(
    year, audit, order, is_entered_again, kind
):
    operator = before(year, "04-01 00:00")
    desk = add_authoritys_desk(operator, "04-01 08:00")
    # The entry that announces the restore moves the resent events by one.
    lost = [
        report(operator, unit, f"04-01 09:0{minute}")
        for minute, unit in enumerate(["LCA", "HGI", "LSN", "CBG"])
    ]
    target = lost[1]
    data = {"position": operator.entry(target).position, "reason": "Có họ tên"}
    withholding = administer(operator, "text-withheld", data, "04-01 10:00", desk)
    restore_to_before(operator, lost[0], "04-01 11:00")
    resend(operator, [target, lost[0], *lost[2:]][::order], "04-01 12:00")
    if is_entered_again:
        data["position"] = operator.entry(target).position
        administer(operator, "text-withheld", data, "04-01 13:00")
    else:
        operator.record(withholding, at("04-01 13:00"))

    found = audit(operator)

    assert found.kind == kind
    assert ("check which text is withheld" in found.text) == (order == -1 and kind == DIFFERS)
    assert ("POSITION_LOST" in found.text) == (order == 1)


@pytest.mark.parametrize(("returning", "kind"), [(2, NO_DIFFERENCE), (1, DIFFERS)])
def test_a_second_restore_that_loses_the_repair_needs_each_event_once_more(
    year, audit, returning, kind
):
    operator = before(year, "04-01 00:00")
    size = len(operator.raw)
    first = report(operator, "LCA", "04-01 09:00")
    restore_to_before(operator, first, "04-01 10:00")
    operator.record(first, at("04-01 10:30"))
    second = report(operator, "HGI", "04-01 11:00")
    operator.roll_back(operator.raw[:size])
    declare_restore(operator, at("04-01 12:00"))
    resend(operator, [second, first][:returning], "04-01 13:00")

    assert audit(operator).kind == kind


def test_a_repair_during_a_clock_correction_is_not_replayed(year, audit):
    operator = before(year, "04-01 00:00")
    lost = report(operator, "LCA", "04-01 09:00")
    restore_to_before(operator, lost, "04-01 10:00")
    Office(operator, Random(1), at("04-01 11:00"), "LCA", "units").correct_clock(at("04-01 11:00"))
    operator.record(lost, at("04-01 12:00"))

    kind, text, _ = audit(operator)

    assert kind == "repair-not-replayed"
    assert "clock was set back" in text


def test_without_a_receipt_of_a_loss_the_first_line_says_that_nothing_was_examined(year, tmp_path):
    operator, _ = two_swapped_reports(year)

    verified = operator.audit(operator.seal(tmp_path))

    assert not verified.fails
    assert "That repair was NOT examined" in in_language(format_verdict(verified), Language.EN)


def test_the_library_without_judges_names_the_command(year, tmp_path):
    operator, _ = two_swapped_reports(year)
    receipts = KeptReceipts()
    for line in operator.kept[:4]:
        receipts.add(line.encode())
    archive = operator.seal(tmp_path)

    def findings(judges):
        task = Task(archive, operator.policy, judges, evidence=PublisherEvidence(receipts))
        return [one for one in verify(task).caveats if one.check == "V18"]

    assert findings(JUDGES)[0].kind == NO_DIFFERENCE
    undecided = findings(())
    assert {one.severity.value for one in undecided} == {"inconclusive"}
    assert "thidua verify with thidua-services" in undecided[0].en


@pytest.mark.parametrize("office", ["LCA", "HGI"])
def test_receipt_check_says_only_that_one_offices_events_are_back(year, tmp_path, office):
    operator, receipts = two_swapped_reports(year)
    archive = operator.seal(tmp_path / "archive")
    (tmp_path / "policy.txt").write_text(write_policy(operator.policy))
    (tmp_path / "own.jws").write_text("\n".join(receipts[office]))
    arguments = [tmp_path / "own.jws", "--archive", archive, "--policy", tmp_path / "policy.txt"]

    printed = succeeded(thidua("receipt", "check", *arguments))

    assert "are back in the log. Results may still have changed" in printed


def test_every_exempt_field_exists():
    modules = (ballots, pledges, secret_ballots)
    models = {name: model for module in modules for name, model in vars(module).items()}
    for exempt in SKIPPED | UNORDERED:
        model, field = exempt.split(".")
        assert field in models[model].model_fields


def test_a_small_loss_in_one_restore_does_not_hide_a_changed_election_in_the_next(year, audit):
    operator = before(year, "11-21 09:40")
    data = {"digest": "A" * 43, "name": "Thanh tra", "purpose": "auditor"}
    token = administer(operator, "read-token-issued", data, "11-21 09:38")
    restore_to_before(operator, token, "11-21 09:39")
    attendance = {"conference": "tong-ket-2020", "present": PRESENT, "absent": ["CBG"]}
    publish(operator, "LCH", "ballots.attendance-recorded.v1", attendance, "11-21 09:39")
    play(operator, "11-21 09:40", "11-21 09:41")
    for unit, answer in zip(PRESENT, ["yes", "no"] * 3, strict=True):
        vote(operator, unit, answer, "11-21 09:41")
    data = {"ballot": "phieu-3", "member": "CBG", "document": "ab" * 32, "marks": {"LCA": "yes"}}
    opinion = publish(operator, "CBG", "ballots.written-opinion-received.v1", data, "11-21 09:42")
    restore_to_before(operator, opinion, "11-21 11:00")
    operator.record(opinion, at("11-21 11:05"))

    kind, text, _ = audit(operator)

    assert kind == DIFFERS
    assert "read token" in text
    assert "would have been 4, but is 3" in text
