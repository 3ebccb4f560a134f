"""Which lost events go back, and what stays out."""

import pytest

from services.backups.redis_state import PendingEvent
from services.tools.restoring.putting_back.answers import UnknownOfficeError
from services.tools.restoring.putting_back.arrivals import StopTooEarlyError
from services.tools.restoring.putting_back.history import Obstacle
from tests.audit.attacks import declare_restore
from tests.audit.dishonest import CYCLE, ORIGIN, HonestYear, Operator, at
from tests.audit.resending import PRESENT, before, play, publish, vote
from tests.tools.restoring.putting_back.lost_log import events_in, files_of, plan_of, recover
from thidua.client.receipt_files import sign_arrivals
from thidua.client.receipts import DOOR_KID, parse_receipt, sign_receipt
from thidua.clock import from_ms, to_ms
from thidua.contracts import CONTRACTS, SERVICES
from thidua.signing import Algorithm, SigningKey

pytestmark = pytest.mark.slow

LATER = at("11-23 09:00")
TOKEN = {"digest": "A" * 43, "name": "Thanh tra", "purpose": "auditor"}


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return HonestYear(tmp_path_factory.mktemp("year"), end=at("11-21 10:01"))


def size_before(year, time):
    return next(sent.size for sent in year.sent if sent.arrival >= at(time))


def report(operator, unit, time, summary="Báo cáo"):
    data = {"unit": unit, "kind": "half-year", "summary": summary}
    return publish(operator, unit, "units.report-submitted.v1", data, time)


def obstacles(ending):
    return [(one.envelope.type.split(".")[2], why) for one, why in ending.result.left_out]


def recover_from(operator, kept, silent=(), **options):
    lines = files_of(operator.year.founding, operator.raw, silent)
    return recover(operator.year, operator.raw[:kept], lines, LATER, **options)


def test_with_every_receipt_the_log_comes_back_byte_for_byte_and_then_records_the_restore(year):
    kept = size_before(year, "07-01 00:00")

    ending = recover(year, year.raw[:kept], files_of(year.founding, year.raw), LATER)

    assert ending.log.added[: len(year.raw)] == year.raw
    restored, entry = events_in(ending.log.added)[-1]
    assert (restored["data"]["position"], entry.rx_ms) == (kept, to_ms(LATER))
    assert "NOT ANSWERED" not in plan_of(ending)


def test_an_audit_with_all_receipts_passes_and_reports_the_restore(year, tmp_path):
    lines = files_of(year.founding, year.raw)
    ending = recover(year, year.raw[: size_before(year, "07-01 00:00")], lines, LATER)
    operator = Operator(year, len(year.raw))

    verified = operator.audit(operator.seal(tmp_path, ending.log.added), lines)

    assert {result.verdict.name for result in verified.results} <= {
        "HOLDS",
        "NOTHING",
        "NOT_CHECKED",
    }
    assert "restore" in {caveat.kind for caveat in verified.caveats}
    assert any("Every office gave receipts" in caveat.en for caveat in verified.caveats)


def test_a_gap_is_named_and_the_entries_before_it_are_not_called_entered_again(year, tmp_path):
    operator = before(year, "07-01 00:00")
    kept = len(operator.raw)
    for unit, time in (("LCA", "07-01 08:00"), ("SLA", "07-01 09:00"), ("LCH", "07-01 10:00")):
        report(operator, unit, time)
    lines = files_of(year.founding, operator.raw, ["SLA"])
    ending = recover(year, operator.raw[:kept], lines, LATER)
    restored = Operator(year, kept)

    verified = restored.audit(restored.seal(tmp_path, ending.log.added), lines)

    assert "without a receipt, such as uploads: 1" in plan_of(ending)
    kinds = {concern.kind for caveat in verified.caveats for concern in caveat.concerns}
    assert kinds & {"unexplained", "entered-again"} == {"unexplained"}


def test_scoring_stays_open_while_one_office_of_the_cluster_is_silent(year):
    kept = size_before(year, "11-01 00:00")

    ending = recover(year, year.raw[:kept], files_of(year.founding, year.raw, ["SLA"]), LATER)

    assert events_in(ending.log.added, "ranking-consolidated") == []
    assert "NOT ANSWERED" in plan_of(ending)
    assert "SLA/1" in plan_of(ending)
    assert "it must be held again" in plan_of(ending)


def test_a_closing_stays_out_although_nothing_that_it_needs_is_missing(year):
    [(_, closing)] = events_in(year.raw, "scoring-closed")
    kept = year.raw[: closing.position - 1]
    lines = files_of(year.founding, year.raw[: closing.position], ["SLA"])

    assert obstacles(recover(year, kept, lines, LATER)) == [("scoring-closed", Obstacle.UNANSWERED)]
    assert obstacles(recover(year, kept, lines, LATER, answered=["SLA"])) == []


def test_a_file_that_is_older_than_the_backup_is_no_answer(year):
    kept = size_before(year, "11-21 09:00")
    lines = files_of(year.founding, year.raw, ["SLA"])
    lines += files_of(year.founding, year.raw[: size_before(year, "07-01 00:00")])

    assert recover(year, year.raw[:kept], lines, LATER).answers.find_silent()["SLA"] == ["SLA/1"]


def test_an_office_stays_silent_when_its_key_was_revoked_in_the_lost_entries(year):
    operator = before(year, "07-01 00:00")
    kept = len(operator.raw)
    report(operator, "SLA", "07-01 08:00")
    operator.administer("key-revoked.v1", {"kid": "SLA/1", "reason": "Nghỉ hưu"}, at("07-01 10:00"))

    assert recover_from(operator, kept, ["SLA"]).answers.find_silent()["SLA"] == ["SLA/1"]


def test_an_event_that_was_only_queued_is_named_and_leaves_its_office_unanswered(year):
    operator = before(year, "07-01 00:00")
    kept = list(operator.raw)
    lines = files_of(year.founding, kept)
    assert "SLA" not in recover(year, kept, lines, LATER).answers.find_silent()
    event = report(operator, "SLA", "07-01 08:00")
    claims = parse_receipt(operator.kept[-1]).receipt
    queued = sign_arrivals(
        ORIGIN, claims.rx, [claims.hash], year.founding.services["door"], DOOR_KID
    )

    ending = recover(year, kept, [*lines, event, *queued], LATER)

    assert "SLA" in ending.answers.find_silent()
    assert "no file has a receipt of its decision" in plan_of(ending)


def test_a_closing_stays_out_after_an_event_of_its_year_that_stays_out(year):
    [(_, closing)] = events_in(year.raw, "scoring-closed")
    operator = Operator(year, closing.position - 1)
    kept = list(operator.raw)
    time = from_ms(closing.rx_ms)
    sent = []
    for reason in ("Mất biên nhận", "Có biên nhận"):
        data = {"unit": "SLA", "kind": "half-year", "summary": reason}
        sent.append(operator.publisher("SLA").sign("thidua.units.report-submitted.v1", CYCLE, data))
        operator.record(sent[-1], time)
    operator.record(closing.jws.decode(), time)
    lines = [line for line in files_of(year.founding, operator.raw) if line != sent[0]]

    ending = recover(year, kept, lines, LATER)

    assert obstacles(ending) == [
        ("report-submitted", Obstacle.CHAIN),
        ("scoring-closed", Obstacle.INCOMPLETE),
    ]


def test_a_ranking_is_marked_if_a_gap_could_be_of_an_office_that_the_operator_vouches_for(year):
    [(_, closing)] = events_in(year.raw, "scoring-closed")
    operator = Operator(year, closing.position - 1)
    kept = len(operator.raw)
    time = from_ms(closing.rx_ms)
    data = {"unit": "SLA", "kind": "half-year", "summary": "Bản mới"}
    sign = operator.publisher("SLA").sign
    operator.record(sign("thidua.units.report-submitted.v1", CYCLE, data), time)
    operator.record(closing.jws.decode(), time)

    plan = plan_of(recover_from(operator, kept, ["SLA"], answered=["SLA"]))

    assert "OR EVENTS OF SLA" in plan
    assert "MAY DIFFER" in next(line for line in plan.splitlines() if "ranking, version" in line)


@pytest.fixture(scope="module")
def amended_after_an_activation(tmp_path_factory):
    """Provide a log whose operator activates version 13 by a command, after which a unit amends its report."""
    year = HonestYear(tmp_path_factory.mktemp("version-12"), 12, at("07-01 00:00"))
    operator = Operator(year, len(year.raw))
    kept = len(operator.raw)
    report(operator, "SLA", "07-01 06:00")
    for service in SERVICES:
        data = {"service": service, "version": 13, "at_once": True}
        operator.administer("judge-activated.v2", data, at("07-01 07:00"))
    report(operator, "LCA", "07-01 08:00")
    report(operator, "LCA", "08-01 08:00", "Bản sửa")
    return operator, kept


def test_an_activation_without_a_receipt_is_repeated_before_the_events_that_it_decided(
    amended_after_an_activation, tmp_path
):
    operator, kept = amended_after_an_activation
    lines = files_of(operator.year.founding, operator.raw, ["BVHTTDL"])

    ending = recover(operator.year, operator.raw[:kept], lines, LATER)

    assert events_in(operator.raw, "report-date-kept")
    *back, _restored = ending.log.added
    assert back[kept + 4 :] == operator.raw[kept + 4 :]
    assert back[kept] == operator.raw[kept]
    assert "activates judge version 13 again" in plan_of(ending)
    assert not operator.audit(operator.seal(tmp_path, ending.log.added), lines).fails


def test_without_the_root_key_no_event_goes_back_under_other_rules(amended_after_an_activation):
    ending = recover_from(*amended_after_an_activation, ["BVHTTDL"], has_root=False)

    assert ending.result.count == 1
    assert obstacles(ending) == [
        ("report-submitted", Obstacle.RULES),
        ("report-submitted", Obstacle.CHAIN),
    ]


def test_a_stop_among_the_restored_entries_is_refused(year):
    with pytest.raises(StopTooEarlyError):
        recover(year, year.raw, [], LATER, stop_at=len(year.raw))


def test_a_mistyped_office_is_refused(year):
    with pytest.raises(UnknownOfficeError, match="SLX"):
        recover(year, year.raw, [], LATER, answered=["SLX"])


def test_the_plan_names_a_ballot_that_closes_without_a_silent_offices_vote(year):
    operator = before(year, "11-21 09:40")
    play(operator, "11-21 09:40", "11-21 09:41")
    kept = len(operator.raw)
    for unit in [*PRESENT, "CBG"]:
        vote(operator, unit, "yes", "11-21 09:41")

    plan = plan_of(recover_from(operator, kept, ["CBG"]))

    assert f"{CYCLE}: the ballot phieu-3 closes at its deadline without all its votes" in plan
    assert "LCA 6; passed: LCA; MAY DIFFER" in plan


def test_an_event_that_would_now_be_decided_otherwise_stops_its_chain(year):
    operator = before(year, "11-21 09:40")
    kept = len(operator.raw)
    play(operator, "11-21 09:40", "11-21 09:41")
    vote(operator, "SLA", "yes", "11-21 09:41")
    operator.record(operator.sign_again(year.last("vote-cast", "SLA"), LATER), at("11-21 09:42"))

    ending = recover_from(operator, kept, ["LCH"])

    assert obstacles(ending) == [("vote-cast", Obstacle.OUTCOME), ("vote-cast", Obstacle.CHAIN)]


def test_a_refused_event_goes_back_as_refused_so_that_its_chain_goes_on(year):
    operator = before(year, "07-01 00:00")
    kept = len(operator.raw)
    closing = operator.publisher("LCA").sign("thidua.units.scoring-closed.v1", CYCLE, {})
    operator.record(closing, at("07-01 08:00"))
    report(operator, "LCA", "07-01 09:00")

    ending = recover_from(operator, kept)

    assert not operator.entry(closing).is_recorded
    assert ending.log.added[: len(operator.raw)] == operator.raw


@pytest.mark.parametrize("forgery", ["receipt", "event"])
def test_a_forged_signature_puts_nothing_back(year, forgery):
    operator = before(year, "07-01 00:00")
    kept = list(operator.raw)
    event = report(operator, "LCA", "07-01 09:00")
    receipt = operator.kept[-1]
    if forgery == "receipt":
        key = SigningKey.generate(Algorithm.EDDSA)
        receipt = sign_receipt(parse_receipt(receipt).receipt, key, DOOR_KID)
    else:
        other = report(operator, "LCA", "07-01 09:01", "Khác")
        event = f"{event.rpartition('.')[0]}.{other.rpartition('.')[2]}"

    assert recover(year, kept, [event, receipt], LATER).result.count == 0


def test_receipts_by_a_revoked_key_of_the_door_put_nothing_back(year):
    operator = before(year, "07-01 00:00")
    revocation = {"kid": DOOR_KID, "reason": "Máy chủ bị lấy cắp"}
    operator.administer("key-revoked.v1", revocation, at("07-01 08:00"))
    kept = len(operator.raw)
    report(operator, "LCA", "07-01 09:00")

    ending = recover_from(operator, kept)

    assert (ending.result.count, ending.history.ignored) == (0, {"untrusted": 1})


def test_the_receipts_of_a_history_that_an_earlier_restore_gave_up_are_ignored(year):
    operator = before(year, "07-01 00:00")
    first = list(operator.raw)
    for unit in ("LCA", "LSN", "SLA"):
        report(operator, unit, "07-01 09:00")
    given_up = list(operator.kept)
    operator.roll_back(first)
    declare_restore(operator, at("07-02 09:00"))

    ending = recover(year, operator.raw, given_up, LATER)

    assert (ending.result.count, ending.history.ignored) == (0, {"given-up": 2})


def test_two_receipts_for_one_position_stop_the_putting_back_before_it(year):
    operator = before(year, "07-01 00:00")
    kept = list(operator.raw)
    report(operator, "LCA", "07-01 09:00")
    common = list(operator.raw)
    for unit in ("LSN", "SLA"):
        operator.roll_back(common)
        report(operator, unit, "07-01 10:00")

    ending = recover(year, kept, operator.kept, LATER)

    assert ending.result.count == 1
    assert f"claim position {len(common) + 1}" in plan_of(ending)


def test_the_operator_can_stop_at_a_position_and_a_thiefs_revocation_is_not_repeated(year):
    operator = before(year, "07-01 00:00")
    kept = len(operator.raw)
    report(operator, "LCA", "07-01 09:00")
    revocation = {"kid": "LSN/1", "reason": "Không phải của cơ quan"}
    operator.administer("key-revoked.v1", revocation, at("07-01 10:00"))

    ending = recover_from(operator, kept, stop_at=kept + 2)

    assert obstacles(ending) == [("key-revoked", Obstacle.STOP)]
    assert ending.log.registered_keys()["LSN/1"].status == "active"
    assert "MUST REPEAT" in plan_of(ending)


@pytest.fixture
def withheld_after_a_gap(year):
    """Provide a log in which the authority withholds a report that follows a silent office's, and revokes a token."""
    operator = before(year, "07-01 00:00")
    operator.administer("read-token-issued.v1", TOKEN, at("07-01 07:00"))
    kept = len(operator.raw)
    report(operator, "SLA", "07-01 08:00")
    position = operator.entry(report(operator, "LCA", "07-01 09:00")).position
    withholding = {"position": position, "reason": "Có số điện thoại"}
    operator.administer("text-withheld.v1", withholding, at("07-01 10:00"))
    operator.administer("read-token-revoked.v1", {"digest": TOKEN["digest"]}, at("07-01 11:00"))
    return operator, kept


def test_the_root_key_repeats_the_removals_behind_a_shifted_position(withheld_after_a_gap):
    operator, kept = withheld_after_a_gap

    ending = recover_from(operator, kept, ["SLA"])

    assert obstacles(ending) == [
        ("text-withheld", Obstacle.CITATION),
        ("read-token-revoked", Obstacle.CHAIN),
    ]
    *_, restored, withheld, revoked = (event for event, _ in events_in(ending.log.added))
    assert "log-restored" in restored["type"]
    assert withheld["data"]["position"] == kept + 1
    assert revoked["data"] == {"digest": TOKEN["digest"]}
    assert ending.removals.undone == []


def test_without_the_root_key_the_plan_lists_those_removals_for_a_person(withheld_after_a_gap):
    operator, kept = withheld_after_a_gap

    ending = recover_from(operator, kept, ["SLA"], has_root=False)

    assert TOKEN["digest"] in plan_of(ending).partition("MUST REPEAT")[2]
    assert ending.log.unannounced.position == kept
    assert "THE RESTORE IS NOT RECORDED" in plan_of(ending)


def test_an_event_that_was_pending_in_the_backup_keeps_its_time_and_goes_first(year):
    operator = before(year, "07-01 00:00")
    kept = len(operator.raw)
    waiting = report(operator, "SLA", "07-01 08:00")
    report(operator, "LCA", "07-01 09:00")
    pending = {"units": [PendingEvent(rx_ms=to_ms(at("07-01 08:00")), jws=waiting.encode())]}

    ending = recover_from(operator, kept, ["SLA"], pending=pending)

    assert ending.log.added[: len(operator.raw)] == operator.raw
    assert ending.pending == {}
    stopped = recover_from(operator, kept, pending=pending, stop_at=kept + 1)
    assert stopped.result.count == 0


def test_without_the_services_keys_nothing_is_decided_and_pending_events_stay(year, tmp_path):
    operator = before(year, "07-01 00:00")
    kept = len(operator.raw)
    waiting = report(operator, "SLA", "07-01 08:00")
    pending = {"units": [PendingEvent(rx_ms=to_ms(at("07-01 08:00")), jws=waiting.encode())]}

    ending = recover_from(operator, kept, pending=pending, keys=tmp_path)

    assert obstacles(ending) == [("report-submitted", Obstacle.SERVER_KEYS)]
    assert ending.pending == pending
    assert ending.log.kept.clock["units"] <= to_ms(at("07-01 08:00"))


def test_every_closing_and_approval_of_an_office_is_declared():
    settling = {contract.data.word() for contract in CONTRACTS.values() if contract.data.SETTLES}
    closings = {
        contract.data.word()
        for contract in CONTRACTS.values()
        if contract.data.word().endswith("-closed") and "service" not in contract.data.ROLES
    }
    assert settling >= {*closings, "ranking-approved", "scores-accepted"}
