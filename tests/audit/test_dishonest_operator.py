"""What a dishonest operator can hide, as the manual's table states it, and honest logs that must not look dishonest."""

import hashlib
import json
import subprocess
from dataclasses import replace
from datetime import timedelta
from http import HTTPStatus
from pathlib import Path

import pytest
import typer
from typer.testing import CliRunner

from services.archive.check_results import (
    check_result_from_report,
    read_checks,
    status_indicators,
    store_check,
)
from services.archive.integrity import read_integrity_problems
from services.backups.verified_log import verify_for_restore
from services.tools.auditing.commands import explain_result
from services.tools.monitoring import alert_commands
from tests.audit.attacks import (
    ATTACKS,
    IN_TIME,
    LATE,
    before_registration,
    before_vote,
    caveats,
    date_back,
    declare_restore,
    lose_registration,
    never_declare,
    outcome,
    record_other_service,
    two_registrations,
)
from tests.audit.dishonest import CYCLE, ORIGIN, HonestYear, Operator, at, payload
from tests.audit.sealed import sealed
from thidua.audit.caveats import MAX_LISTED, Caveat, CaveatList, Severity
from thidua.audit.checks import Verdict
from thidua.audit.verifying import Task, verify
from thidua.cli import receipts
from thidua.cli.archive_source import TrustAnchor
from thidua.cli.verify import verify_folder
from thidua.client.receipt_files import countersign
from thidua.clock import format_ms, to_ms
from thidua.deciding.batch import InboxItem, read_item
from thidua.signing import Algorithm, SigningKey, parse_jws
from thidua.tlog.key_fingerprint import key_fingerprint
from thidua.tlog.notes import COSIGNATURE, NoteSigner, read_checkpoint
from thidua.tlog.policy import write_policy
from thidua.tlog.tiles import CHECKPOINT, TileFolder
from thidua.tlog.witness import Witness, write_request

DOCS = Path(__file__).parents[2] / "docs"
app = typer.Typer()
app.command("verify")(verify_folder)
app.command("explain")(explain_result)
app.add_typer(receipts.app, name="receipt")


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return HonestYear(tmp_path_factory.mktemp("year"))


def witness_refuses(operator, archive, folder):
    folder.mkdir()
    signer = NoteSigner(
        "dbn.example.vn/cosigner", SigningKey.generate(Algorithm.EDDSA), COSIGNATURE
    )
    witness, old = Witness(signer, {ORIGIN: operator.signer.public}, folder), 0
    statuses = []
    for shown in (operator.seal(folder / "earlier", operator.witnessed), archive):
        checkpoint = read_checkpoint((shown / CHECKPOINT).read_bytes())
        request = write_request(TileFolder(shown, checkpoint.size), checkpoint, old)
        statuses.append(witness.add_checkpoint(request, now=1_600_000_000).status)
        old = checkpoint.size
    assert statuses[0] == HTTPStatus.OK
    return statuses[1] != HTTPStatus.OK


def table(page, heading):
    lines = (DOCS / page).read_text(encoding="utf-8").splitlines()
    start = next(n for n, line in enumerate(lines) if line.startswith(f"| {heading} |")) + 2
    rows = lines[start : lines.index("", start)]
    return [[cell.strip() for cell in row.strip("|").split("|")] for row in rows]


@pytest.mark.parametrize("play", ATTACKS, ids=lambda play: play.__name__)
def test_the_manual_says_what_reveals_each_attack(play, year, tmp_path):
    operator = play(year)
    archive = operator.seal(tmp_path / "archive")
    alone = outcome(operator.audit(archive))
    with_receipts = outcome(operator.audit(archive, operator.kept)) if operator.kept else alone
    witness = "refuses" if witness_refuses(operator, archive, tmp_path / "witness") else "no"

    rows = {row[0]: row[1:] for row in table("audit/guarantees.md", "The operator…")}
    assert [alone, with_receipts, witness] == rows[play.__doc__]


def test_both_manuals_list_exactly_these_attacks():
    english = table("audit/guarantees.md", "The operator…")
    words = {
        "không phát hiện": "no",
        "cảnh báo": "warning",
        "chưa kiểm tra được": "not checked",
        "phát hiện": "fails",
        "từ chối": "refuses",
    }
    vietnamese = [
        [words[cell] for cell in row[1:]]
        for row in table("vi/kiem-tra/doc-bao-cao.md", "Bên vận hành…")
    ]

    assert [row[0] for row in english] == [play.__doc__ for play in ATTACKS]
    assert vietnamese == [row[1:] for row in english]


def test_an_honest_year_agrees_with_every_receipt(year, tmp_path):
    operator, vote = before_vote(year)
    operator.acknowledge(vote.jws, vote.arrival)
    operator.record(operator.kept[0], vote.arrival)
    seen = operator.publish_checkpoint()
    operator.record(operator.sign_again(vote, at("11-21 10:00"), seen), at("11-21 10:00"))

    report = operator.audit(operator.seal(tmp_path), operator.kept)

    results = {result.check: (result.verdict, result.count) for result in report.results}
    assert outcome(report) == "no"
    assert (results["V11"], results["V18"]) == ((Verdict.HOLDS, 1), (Verdict.HOLDS, 3))


def test_an_outage_that_was_caught_up_leaves_no_caveat(year, tmp_path):
    operator, vote = before_vote(year)
    operator.stopped.add("ballots")
    operator.acknowledge(vote.jws, vote.arrival)
    operator.carry_on(at("11-21 20:00"))
    during = operator.audit(operator.seal(tmp_path / "during"), operator.kept)
    operator.carry_on(at("11-30 09:00"))
    operator.stopped.clear()
    operator.record(vote.jws, vote.arrival)
    operator.carry_on(at("11-30 09:01"))

    assert [(caveat.kind, caveat.severity) for caveat in caveats(during)] == [
        ("receipt-unproven", Severity.INCONCLUSIVE),
        ("overdue", Severity.WARNING),
    ]
    assert outcome(operator.audit(operator.seal(tmp_path / "after"), operator.kept)) == "no"


@pytest.mark.parametrize(("days", "expected"), [(0.5, "warning"), (2, "not checked")])
def test_a_derived_event_without_a_timer_becomes_overdue_too(year, tmp_path, days, expected):
    position = next(
        position
        for position, raw in enumerate(year.raw)
        if "eligibility-determined" in payload(json.loads(raw)["jws"])["type"]
    )
    cause = next(sent for sent in reversed(year.sent) if sent.size < position)
    operator = Operator(year, position)
    operator.stopped.add("ballots")
    operator.carry_on(cause.arrival + timedelta(days=days))

    assert outcome(operator.audit(operator.seal(tmp_path))) == expected


def test_a_conflicting_arrival_that_decides_nothing_is_a_warning(year, tmp_path):
    operator, first, _ = two_registrations(year)
    record_other_service(operator, first.arrival + timedelta(hours=1))
    operator.send(
        operator.sign_again(first, first.arrival + timedelta(hours=2)), arrival=first.arrival
    )

    [caveat] = caveats(operator.audit(operator.seal(tmp_path)))

    assert (caveat.kind, caveat.severity) == ("arrival-conflict", Severity.WARNING)


def test_only_the_publishers_countersignature_clears_a_wrong_clock_in_an_outage(year, tmp_path):
    operator, registration = before_registration(year)
    jws = operator.sign_again(registration, at("06-10 09:00"))
    operator.acknowledge(jws, IN_TIME)
    record_other_service(operator, LATE)
    operator.record(jws, IN_TIME)
    archive = operator.seal(tmp_path)

    def with_countersignature(key, kid, time):
        line = countersign(ORIGIN, parse_jws(jws).hash, format_ms(to_ms(time)), key, kid)
        return outcome(operator.audit(archive, [*operator.kept, line]))

    own, door = operator.publisher("DBN").key, year.founding.services["door"]
    assert outcome(operator.audit(archive, operator.kept)) == "not checked"
    assert with_countersignature(door, "DBN/1", IN_TIME) == "not checked"
    assert with_countersignature(own, "DBN/1", LATE) == "not checked"
    assert with_countersignature(own, "DBN/1", IN_TIME) == "no"


def test_an_event_resent_after_a_declared_restore_leaves_the_conclusion_open(year, tmp_path):
    operator, registration = before_registration(year)
    earlier = at("03-24 10:00")
    jws = operator.sign_again(registration, earlier)
    operator.acknowledge(jws, earlier)
    operator.record(jws, earlier)
    seen = operator.publish_checkpoint()
    operator.roll_back(operator.raw[: registration.size])
    declare_restore(operator, IN_TIME)
    operator.record(jws, IN_TIME)
    operator.record(operator.sign_again(year.last("pledge-signed", "LCA"), LATE, seen), LATE)

    report = operator.audit(operator.seal(tmp_path), operator.kept)

    assert outcome(report) == "not checked"
    assert {caveat.kind for caveat in caveats(report)} == {
        "restore",
        "entry-changed",
        "event-redated",
        "repair-no-difference",
        "other-history",
    }


@pytest.mark.parametrize(
    ("units", "has_receipt", "verdict"),
    [
        (["LCA"], False, Verdict.NOTHING),
        (["LCA", "LCA"], False, Verdict.NOTHING),
        (["LCA", "DBN"], False, Verdict.FAILS),
        (["LCA"], True, Verdict.FAILS),
    ],
)
def test_a_lost_checkpoint_fails_only_with_a_second_office_or_a_receipt(
    year, tmp_path, units, has_receipt, verdict
):
    operator, seen = lose_registration(year)
    kids = []
    for unit in units:
        jws = operator.sign_again(year.last("pledge-signed", unit), LATE, seen)
        operator.send(jws, arrival=LATE)
        kids.append(parse_jws(jws).kid)
    if not has_receipt:
        operator.kept.clear()
    archive = operator.seal(tmp_path / "archive")
    (tmp_path / "policy.txt").write_text(write_policy(operator.policy))
    (tmp_path / "receipts.jws").write_text("\n".join(operator.kept))
    command = ["node", DOCS.parent / "shared/verifiers/verify.mjs", archive, "policy.txt", "--json"]
    command += ["--receipts", "receipts.jws"] if has_receipt else []

    report = operator.audit(archive, operator.kept)
    second = subprocess.run(command, capture_output=True, text=True, check=False, cwd=tmp_path)

    [finding] = [caveat for caveat in caveats(report) if caveat.kind == "other-history"]
    assert next(r.verdict for r in report.results if r.check == "V11") is verdict
    assert (finding.kid, finding.count) == (kids[0], len(units))
    assert finding.en.startswith("LCA (key")
    assert all(kid in finding.en and kid in finding.vi for kid in kids)
    [other] = [c for c in json.loads(second.stdout)["caveats"] if c["kind"] == "other-history"]
    assert (other["severity"], other["en"][:3]) == (finding.severity, "LCA")
    assert report.fails == (second.returncode != 0) == (verdict is Verdict.FAILS)


def restore_with_pending_events(operator, folder, time):
    """Append the entry that ``thidua backup restore`` writes if the backup holds a pending event."""
    log = verify_for_restore(operator.seal(folder / "backup"), operator.policy)
    log.add_restore_event("Đĩa hỏng", operator.year.founding.root, to_ms(time), has_pending=True)
    operator.roll_back([*operator.raw, *log.added])


def outcomes_of_both_verifiers(operator, folder):
    """Return the outcome of ``thidua verify`` and the exit code of the JavaScript verifier, given the receipts."""
    archive = operator.seal(folder / "archive")
    policy, kept = folder / "policy.txt", folder / "receipts.jws"
    policy.write_text(write_policy(operator.policy))
    kept.write_text("\n".join(operator.kept))
    script = DOCS.parent / "shared" / "verifiers" / "verify.mjs"
    command = ["node", script, archive, policy, "--receipts", kept]
    second = subprocess.run(command, capture_output=True, check=False, timeout=120)
    return outcome(operator.audit(archive, operator.kept)), second.returncode


@pytest.mark.parametrize(
    ("restored", "logged", "expected"),
    [
        ("03-24 12:00", "03-24 13:00", ("not checked", 9)),
        ("03-24 12:00", "03-24 10:00", ("not checked", 9)),
        ("12-31 12:00", "03-24 13:00", ("fails", 4)),
        ("03-24 09:30", "03-24 13:00", ("fails", 4)),
    ],
    ids=["resent", "pending", "post-dated", "lost later"],
)
@pytest.mark.foreign
def test_a_restore_with_pending_events_explains_only_losses_before_its_signed_time(
    year, tmp_path, restored, logged, expected
):
    operator, registration = before_registration(year)
    record_other_service(operator, at("03-24 09:00"))
    backup, received = list(operator.raw), at("03-24 10:00")
    jws = operator.sign_again(registration, received)
    operator.acknowledge(jws, received)
    operator.record(jws, received)
    operator.roll_back(backup)
    restore_with_pending_events(operator, tmp_path, at(restored))
    operator.record(jws, at(logged))

    assert outcomes_of_both_verifiers(operator, tmp_path) == expected


@pytest.mark.parametrize("was_refused", [True, False])
@pytest.mark.foreign
def test_a_resent_event_may_be_refused_as_it_would_have_been(year, tmp_path, was_refused):
    operator, _ = before_registration(year)
    backup, received = list(operator.raw), at("03-24 10:00")
    too_early = operator.sign_again(year.last("vote-cast", "SLA"), received)
    operator.acknowledge(too_early, received)
    if was_refused:
        operator.record(too_early, received)
    operator.roll_back(backup)
    declare_restore(operator, IN_TIME)
    operator.record(too_early, IN_TIME)

    assert not operator.entry(too_early).is_recorded
    assert outcomes_of_both_verifiers(operator, tmp_path) == ("not checked", 9)


def test_arrival_times_are_not_checked_without_the_rules(year, tmp_path):
    operator = date_back(year)

    report = verify(Task(operator.seal(tmp_path), operator.policy))

    verdicts = {result.check: result.verdict for result in report.results}
    assert (verdicts["V09"], verdicts["V10"]) == (Verdict.HOLDS, Verdict.NOT_CHECKED)


@pytest.mark.parametrize("has_witness", [True, False])
def test_a_matching_fingerprint_does_not_vouch_for_witnesses(year, tmp_path, capsys, has_witness):
    policy, file = before_registration(year)[0].policy, tmp_path / "policy.txt"
    fingerprint = key_fingerprint(policy)
    if has_witness:
        witness = NoteSigner("dbn.example.vn", SigningKey.generate(Algorithm.EDDSA), COSIGNATURE)
        policy = replace(policy, witnesses={"DBN": witness.public}, quorum="DBN")
    file.write_text(write_policy(policy))

    TrustAnchor(file, fingerprint).policy(tmp_path / "archive", lambda: policy)

    assert ("does not cover the witnesses" in capsys.readouterr().err) == has_witness


def test_a_publisher_cannot_frame_an_honest_operator(year, tmp_path):
    operator, registration = before_registration(year)
    unit, kind = operator.publisher("DBN"), payload(registration.jws)["type"]
    malformed = unit.sign(kind, CYCLE, {"unit": 1}, time=IN_TIME)
    unit.entered(kind, malformed)
    sent_too_early = unit.sign(kind, CYCLE, payload(registration.jws)["data"], time=IN_TIME)
    operator.acknowledge(sent_too_early, IN_TIME)
    operator.acknowledge(malformed, IN_TIME)
    item = read_item(InboxItem("1-0", to_ms(IN_TIME), malformed.encode()))
    operator._append(
        [entry.new.raw for entry in operator._deciders["units"].decide([item]).entries]
    )
    operator.carry_on(LATE)
    archive = operator.seal(tmp_path)
    forged = operator.kept[1].rpartition(".")[0] + "." + operator.kept[3].rpartition(".")[2]

    report = operator.audit(archive, operator.kept)

    assert outcome(report) == "warning"
    assert {caveat.kind for caveat in caveats(report)} == {"event-not-logged", "schema-refusal"}
    [unlogged] = (one for one in caveats(report) if one.kind == "event-not-logged")
    assert unlogged.en.partition(": ")[0] == unlogged.vi.partition(": ")[0]
    assert outcome(operator.audit(archive, [sent_too_early, forged])) == "not checked"


def test_a_report_lists_a_bounded_number_of_caveats_and_counts_the_rest():
    listed = CaveatList()
    for position in range(3 * MAX_LISTED):
        listed.add(Caveat("arrival-conflict", "V10", position, "", ""))
    listed.add(Caveat("arrival-conflict", "V10", 999, "", "", (), Severity.INCONCLUSIVE))

    found = listed.finish()

    assert (len(found), sum(caveat.count for caveat in found)) == (
        MAX_LISTED + 2,
        3 * MAX_LISTED + 1,
    )
    assert found[0].position == 999


class Commands:
    """The command line, on the operator's archive with its read models published."""

    def __init__(self, operator, folder):
        entries = list(enumerate(operator.raw, 1))
        self.archive, policy, _ = sealed(
            operator.year.founding, entries, operator.year.folder, folder / "archive"
        )
        self.policy, self.receipts = folder / "policy.txt", folder / "receipts.jws"
        self.policy.write_text(write_policy(policy))
        self.receipts.write_text("\r\n".join(operator.kept))

    def run(self, command, *words):
        return CliRunner().invoke(
            app, [command, *map(str, (self.archive, *words, "--policy", self.policy))]
        )


def test_votes_written_as_malformed_are_named_and_their_publishers_can_prove_it(year, tmp_path):
    operator, _ = before_vote(year, "LCH")
    for unit in ("LCH", "LSN", "SLA"):
        vote = year.last("vote-cast", unit)
        operator.refuse_as_malformed(vote.jws, vote.arrival)
    operator.carry_on(at("11-21 10:00"))
    commands = Commands(operator, tmp_path)

    alone, strict = commands.run("verify"), commands.run("verify", "--strict")
    check = [
        "receipt",
        "check",
        commands.receipts,
        "--archive",
        commands.archive,
        "--policy",
        commands.policy,
    ]
    proven = CliRunner().invoke(app, [*map(str, check), "--json"])
    explained = {
        ballot: json.loads(commands.run("explain", "ballot", CYCLE, ballot, "--json").stdout)[
            "caveats"
        ]
        for ballot in ("phieu-1", "phieu-3")
    }

    assert (alone.exit_code, strict.exit_code, proven.exit_code) == (0, 4, 4)
    assert alone.stdout.count(f"could affect: ballot {CYCLE} phieu-3") == 3
    assert "cannot prove: 3" in alone.stdout.splitlines()[-1]
    assert [caveat["kind"] for caveat in json.loads(proven.stdout)["caveats"]] == [
        "event-wrongly-refused"
    ] * 3
    assert [caveat["kind"] for caveat in explained["phieu-3"]].count("schema-refusal") == 3
    assert "schema-refusal" not in [caveat["kind"] for caveat in explained["phieu-1"]]


def test_a_deadline_met_by_a_conflicting_arrival_exits_with_9(year, tmp_path):
    commands = Commands(date_back(year), tmp_path)

    alone = commands.run("verify")

    assert alone.exit_code == 9
    assert "V10 ?" in alone.stdout
    assert commands.run("verify", "--receipts", commands.receipts).exit_code == 4
    assert commands.run("verify", "--receipts", tmp_path / "missing.jws").exit_code == 9


def test_inclusion_is_not_confirmed_if_the_entries_cannot_be_tied_to_the_checkpoint(year, tmp_path):
    operator, registration = before_registration(year)
    operator.record(registration.jws, IN_TIME)
    commands = Commands(operator, tmp_path)
    words = [commands.receipts, "--archive", commands.archive, "--policy", commands.policy]
    check = ["receipt", "check", *map(str, words), "--json"]

    whole = CliRunner().invoke(app, check)
    (commands.archive / "tile" / "0").rename(tmp_path / "hashes")
    without_hashes = CliRunner().invoke(app, check)

    assert (whole.exit_code, without_hashes.exit_code) == (0, 9)
    assert json.loads(without_hashes.stdout)["valid"] is False


def test_a_countersignature_clears_the_conflict_in_an_explanation(year, tmp_path):
    operator, vote = before_vote(year)
    operator.stopped.add("ballots")
    record_other_service(operator, vote.arrival + timedelta(hours=1))
    operator.stopped.clear()
    jws = operator.sign_again(vote, vote.arrival + timedelta(days=30))
    operator.record(jws, vote.arrival)
    operator.carry_on(vote.arrival + timedelta(hours=2))
    rx, key = format_ms(to_ms(vote.arrival)), operator.publisher("SLA").key
    operator.kept.append(countersign(ORIGIN, parse_jws(jws).hash, rx, key, "SLA/1"))
    commands = Commands(operator, tmp_path)
    words = ("explain", "ballot", CYCLE, "phieu-3")

    alone, confirmed = commands.run(*words), commands.run(*words, "--receipts", commands.receipts)

    assert (alone.exit_code, confirmed.exit_code) == (9, 0), confirmed.output


def test_an_explanation_checks_the_receipts_or_says_that_it_did_not(year, tmp_path):
    operator, vote = before_vote(year)
    before = list(operator.raw)
    operator.record(vote.jws, vote.arrival)
    operator.roll_back(before)
    operator.carry_on(at("11-21 10:00"))
    commands = Commands(operator, tmp_path)
    words = ("explain", "ballot", CYCLE, "phieu-1", "--language", "en")

    alone = commands.run(*words)
    whole = commands.run(*words, "--receipts", commands.receipts)
    earlier = commands.run(*words, "--receipts", commands.receipts, "--at", len(before))

    assert (alone.exit_code, whole.exit_code, earlier.exit_code) == (0, 9, 0)
    assert "NOT CONFIRMED" in whole.stdout
    assert "The receipts were not checked" in earlier.stdout


def test_an_election_that_is_never_declared_is_named(year, tmp_path):
    operator = never_declare(year)

    [caveat] = caveats(operator.audit(operator.seal(tmp_path)))

    assert (caveat.check, caveat.affects) == ("V14", (f"ballot {CYCLE} phieu-3",))


def test_a_file_passes_only_if_an_event_cites_its_hash(year, tmp_path):
    operator, registration = before_registration(year)
    operator.record(registration.jws, IN_TIME)
    report, content = tmp_path / "files" / "bao-cao.pdf", b"%PDF report"
    report.parent.mkdir()
    report.write_bytes(content)
    evidence = {
        "sha256": hashlib.sha256(content).hexdigest(),
        "bytes": len(content),
        "name": report.name,
    }
    event = payload(year.last("report-submitted", "DBN").jws)
    data = {"unit": "DBN", "kind": "half-year", "evidence": [evidence]}
    time = at("06-20 09:00")
    operator.record(operator.publisher("DBN").sign(event["type"], CYCLE, data, time=time), time)
    commands = Commands(operator, tmp_path)

    good = commands.run("verify", "--file", report.parent, "--receipts", commands.receipts)
    report.write_bytes(content + b" ")
    changed = commands.run("verify", "--file", report)

    assert (good.exit_code, changed.exit_code) == (0, 4)
    assert "V17 ✓" in good.stdout
    assert "V18 ✓" in good.stdout
    assert "V11 ✓" not in good.stdout
    assert "V17 ✗" in changed.stdout


def test_an_acknowledged_wrong_checkpoint_stops_alerting_until_there_is_another(year, tmp_path):
    operator, seen = lose_registration(year)

    def failures_after_event_from(unit):
        operator.send(
            operator.sign_again(year.last("pledge-signed", unit), LATE, seen), arrival=LATE
        )
        report = operator.audit(operator.seal(tmp_path / unit), [])
        store_check(tmp_path, check_result_from_report(report.document(), "", ()))
        return read_integrity_problems(tmp_path).failed_checks

    def acknowledge(*options):
        arguments = ["acknowledge", "--archive", str(tmp_path), *options]
        exit_code = CliRunner().invoke(alert_commands.app, arguments).exit_code
        return exit_code, read_integrity_problems(tmp_path).failed_checks

    assert acknowledge("--cases", "1", "--reason", "Lỗi phần mềm") == (1, ())
    assert failures_after_event_from("SLA") == ()
    assert read_integrity_problems(tmp_path).doubted_by == ("SLA",)
    assert failures_after_event_from("LCA") == ("V11",)
    assert acknowledge("--cases", "2") == (1, ("V11",))
    assert acknowledge("--cases", "2", "--reason", "Lỗi phần mềm") == (0, ())
    assert status_indicators(read_checks(tmp_path)[0])[0].state == "fails"

    assert failures_after_event_from("DBN") == ("V11",)
    assert acknowledge("--cases", "2", "--reason", "Lỗi phần mềm") == (1, ("V11",))
    assert acknowledge("--cases", "3", "--reason", "Cùng phần mềm") == (0, ())
