"""A loss that a receipt shows leaves the conclusion to the inspector, whose first page lists what it touched."""

import json
import re
from datetime import timedelta

import pytest
import typer
from typer.testing import CliRunner

from services.reporting.projector.temporary_rebuilds import temporary_rebuild
from tests.audit import commands, reports
from tests.audit.administration import AUTHORITY, new_key
from tests.audit.attacks import declare_restore
from tests.audit.copies import Copy
from tests.audit.dishonest import CYCLE, ORIGIN, HonestYear, at, payload
from tests.audit.resending import before, play, publish, restore_to_before
from thidua.audit.repair.results import Results
from thidua.cli.verify import verify_folder
from thidua.client.door_client import Publisher
from thidua.tlog.policy import write_policy

pytestmark = pytest.mark.slow
VERIFY = typer.Typer()
VERIFY.command()(verify_folder)


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return HonestYear(tmp_path_factory.mktemp("year"), end=at("12-17 00:00"))


class Audit:
    """An operator's sealed log with its published figures, and a file with the receipts that were kept."""

    def __init__(self, operator, folder):
        self.folder = folder
        self.copy = Copy(operator.seal(folder / "log"), operator.signer, operator.policy)
        with temporary_rebuild() as rebuild:
            for entry in operator.entries():
                rebuild.take(entry)
            self.copy.publish(dict(rebuild.prints()), len(operator.raw))
        self.receipts = folder / "kept.jws"
        self.receipts.write_text("\n".join(operator.kept))

    def report(self, language="en"):
        into = self.folder / "audit"
        return reports.audit(self.copy, into, evidence=self.receipts, language=language)

    def document(self):
        return json.loads(self.verify("--json").stdout)

    def items(self, kind):
        items = self.document()["loss"][0]["items"]
        return [f"{one['office']}: {one['en']}" for one in items if one["kind"] == kind]

    def verify(self, *options):
        policy = self.folder / "policy.txt"
        policy.write_text(write_policy(self.copy.policy))
        arguments = [self.copy.folder, "--policy", policy, "--receipts", self.receipts, *options]
        return CliRunner().invoke(VERIFY, list(map(str, arguments)))


def without_findings_on_lateness(event):
    if findings := event["data"].get("findings"):
        findings[:] = [one for one in findings if one["criterion"] != "III.3"]


def lose(year, start, restored):
    operator = before(year, start)
    lost = play(operator, start, restored, without_findings_on_lateness, keeps_receipts=True)
    restore_to_before(operator, lost[0], restored)
    return operator, lost


def resend(operator, events, time):
    for second, jws in enumerate(events):
        operator.record(jws, at(time) + timedelta(seconds=second))


def extend(operator, last_day, time):
    data = {"deadline": "yearly_report", "last_day": last_day, "reason": "Khôi phục sổ"}
    return publish(operator, AUTHORITY, "units.deadline-extended.v1", data, time)


def harmless_repair(year):
    operator, lost = lose(year, "11-10 02:00", "11-10 12:00")
    resend(operator, lost, "11-10 13:00")
    play(operator, "11-10 14:00", "11-14 00:00")
    return operator


def test_a_harmless_repair_has_an_intact_log_no_difference_and_no_conclusion(year, tmp_path):
    audit = Audit(harmless_repair(year), tmp_path)

    report = audit.report()
    document = audit.document()
    question = ("ranking", CYCLE, "LCA", "--receipts", str(audit.receipts), "--language", "en")
    explained = commands.run(audit.copy, tmp_path, "explain", *question)

    assert (report.exit_code, audit.verify().exit_code, explained.exit_code) == (9, 9, 9)
    assert (document["holds"], document["log"]) == (False, "holds")
    assert [one["kind"] for one in document["loss"]] == ["repair-no-difference"]
    parts = reports.parts(report)
    assert re.search(
        "No conclusion: .* The log: all .* The loss: .* found no difference, but", parts["I"]
    )
    assert re.search("The auditor's conclusion on the loss.*AUDITOR", parts["VIII"])
    assert "Sơn La: Gave no receipts" in explained.stdout


@pytest.mark.parametrize("missing", [0, 1])
def test_the_verdict_says_that_the_lost_events_are_back_only_if_all_are(year, tmp_path, missing):
    operator, lost = lose(year, "11-10 02:00", "11-10 12:00")
    resend(operator, lost[: len(lost) - missing], "11-10 13:00")

    conclusion = Audit(operator, tmp_path).report().conclusion

    assert ("Those are back in the log" in conclusion) == (not missing)


def test_strict_still_fails_a_harmless_repair(year, tmp_path):
    assert Audit(harmless_repair(year), tmp_path).verify("--strict").exit_code == 4


@pytest.mark.parametrize(
    ("doubt", "code", "log"), [("forged", 9, "not-checked"), ("dropped", 4, "fails")]
)
def test_an_old_loss_does_not_hide_a_new_doubt_about_the_log(year, tmp_path, doubt, code, log):
    operator = harmless_repair(year)
    time = at("11-15 09:00")
    jws = operator.sign_again(year.last("report-submitted", "LCA"), time)
    if doubt == "forged":
        operator.successors["door"] = ("LCA/1", operator.publisher("LCA").key)
    operator.acknowledge(jws, time)
    operator.carry_on(at("11-16 09:00"))
    audit = Audit(operator, tmp_path)

    report = audit.report()

    assert (report.exit_code, audit.document()["log"]) == (code, log)
    log_part, loss_part = report.conclusion.split("The loss: ")
    assert "Lào Cai's report of 15 November 2020" in log_part
    assert "validly signed" not in log_part
    assert "found no difference" in loss_part


def test_a_restore_that_no_receipt_shows_passes_but_is_in_the_verdict(year, tmp_path):
    operator = before(year, "11-10 02:00")
    play(operator, "11-10 02:00", "11-10 12:00", keeps_receipts=True)
    declare_restore(operator, at("11-10 13:00"))

    report = Audit(operator, tmp_path).report()

    assert report.exit_code == 0
    assert re.search("The loss: .* NOT examined", report.conclusion)
    assert "Sơn La Gave no receipts" in reports.parts(report)["I"]
    assert "Lai Châu Gave no receipts" not in reports.parts(report)["I"]


def test_a_difference_is_a_units_result_with_both_values_and_its_path_is_in_json(year, tmp_path):
    operator, lost = lose(year, "10-30 02:00", "10-31 07:00")
    resend(operator, lost, "10-31 08:00")
    play(operator, "10-31 08:10", "11-14 00:00", without_findings_on_lateness)
    audit = Audit(operator, tmp_path)

    verdict = audit.report("vi").conclusion

    assert "ĐÃ TÌM THẤY KHÁC BIỆT" in verdict
    assert verdict.endswith("Sở VHTTDL Cao Bằng: tổng điểm lẽ ra là 93,5, nay là 93,0.")
    fields = audit.document()["loss"][0]["fields"]
    assert {"path": "rows/CBG/total", "would": "93.5", "has": "93.0"} in fields


def test_an_extension_is_listed_with_the_deadline_that_it_replaced(year, tmp_path):
    operator, lost = lose(year, "10-30 02:00", "11-02 07:00")
    extend(operator, "2020-11-02", "11-02 07:30")
    resend(operator, lost, "11-02 08:00")
    audit = Audit(operator, tmp_path)

    punctual, _, late = audit.items("deadline")
    [extension] = audit.items("extension")

    assert re.search("Cao Bằng.* was 30/10/2020: it was first on time", punctual)
    assert re.search("Sơn La.* was 30/10/2020: it was first late already, by days: 2", late)
    assert re.search("Bộ Văn hóa.*yearly report until 02/11/2020", extension)


def test_an_extension_from_before_the_loss_is_the_deadline_and_no_reaction(year, tmp_path):
    operator = before(year, "10-30 02:00")
    extend(operator, "2020-11-05", "10-30 02:00")
    lost = play(operator, "10-30 02:00", "10-31 00:00", keeps_receipts=True)
    restore_to_before(operator, lost[0], "11-02 07:00")
    resend(operator, lost, "11-02 08:00")

    items = Audit(operator, tmp_path).document()["loss"][0]["items"]

    assert {one["kind"] for one in items} == {"later-day", "no-receipts"}


def test_an_extension_in_a_year_that_opened_afterwards_is_not_listed(year, tmp_path):
    operator = harmless_repair(year)
    play(operator, "11-16 00:00", "11-17 00:00")
    data = {"deadline": "registration", "last_day": "2021-04-01", "reason": "Nghỉ Tết"}
    time = at("11-17 09:00")
    extension = operator.publisher(AUTHORITY).sign(
        "thidua.units.deadline-extended.v1", "BVHTTDL/BGPB/2021", data, time=time
    )
    operator.record(extension, time)

    assert operator.entry(extension).is_recorded
    assert Audit(operator, tmp_path).items("extension") == []


def test_a_deadline_in_working_days_is_listed_too(year, tmp_path):
    operator, lost = lose(year, "12-10 02:00", "12-11 07:00")
    resend(operator, lost, "12-11 08:00")

    [returned] = Audit(operator, tmp_path).items("deadline")

    assert re.search("“dossier returned”.* was 10/12/2020: it was first on time", returned)


def test_a_report_that_a_lost_key_kept_out_is_listed_with_its_deadline(year, tmp_path):
    operator = before(year, "10-30 02:00")
    key, fields = new_key("CBG/2")
    data = {"kid": "CBG/2", "owner": "/units/CBG", **fields}
    registration = operator.publisher("CBG").sign(
        "thidua.units.key-registered.v2", AUTHORITY, data, time=at("10-30 03:00")
    )
    operator.record(registration, at("10-30 03:00"))
    restore_to_before(operator, registration, "10-30 07:00")
    event = payload(year.last("report-submitted", "CBG").jws)
    phone = Publisher(ORIGIN, "/units/CBG", "CBG/2", key)
    waiting = phone.sign(event["type"], CYCLE, event["data"], time=at("10-30 16:00"))
    resend(operator, [registration, waiting], "10-31 08:00")

    [report] = Audit(operator, tmp_path).items("deadline")

    assert re.search("Cao Bằng.*“report submitted”.* sent on 30/10/2020, dated 31/10/2020", report)


def test_a_resent_event_that_was_also_entered_again_is_listed(year, tmp_path):
    operator, lost = lose(year, "10-30 02:00", "10-30 18:00")
    resend(operator, lost, "10-30 19:00")
    again = publish(
        operator, "CBG", "units.report-submitted.v1", payload(lost[0])["data"], "10-30 20:00"
    )

    [item] = Audit(operator, tmp_path).items("entered-again")

    assert f"“report submitted” (entry {operator.entry(again).position})" in item


def test_a_long_list_keeps_each_kind_on_the_first_page_and_continues_in_an_annex(year, tmp_path):
    operator, lost = lose(year, "10-25 02:00", "11-13 07:00")
    # Hà Giang's report and sheet come after the first difference, and have no receipts.
    del operator.kept[12:16]
    resend(operator, [jws for jws in lost if payload(jws)["source"] != "/units/LSN"], "11-13 08:00")
    audit = Audit(operator, tmp_path)

    report = audit.report()

    items = audit.document()["loss"][0]["items"]
    first_page = reports.parts(report)["I"]
    shown = [one for one in items if one["en"] in first_page]
    assert items[0]["office"] == "Sở VHTTDL Lạng Sơn"
    assert len(shown) < len(items)
    assert {one["kind"] for one in shown} == {one["kind"] for one in items}
    assert {"not-back", "other-decision", "unexplained"} < {one["kind"] for one in shown}
    assert all(one["en"] in reports.parts(report)["Annex"] for one in items)


def test_the_replays_own_failure_is_named_with_its_place(year, tmp_path, monkeypatch):
    monkeypatch.setattr(Results, "compare_end", lambda _: {}["missing"])
    operator = harmless_repair(year)

    document = Audit(operator, tmp_path).document()

    [loss] = document["loss"]
    assert (document["log"], loss["kind"]) == ("holds", "repair-replay-failed")
    assert "the verifier's own replay failed" in loss["en"]
    assert loss["failure"]["position"] == len(operator.raw)
    assert loss["failure"]["place"].startswith("tests/audit/test_loss_report.py:")


def test_a_resent_report_that_a_newer_one_has_overtaken_is_explained(year, tmp_path):
    operator = before(year, "10-30 02:00")
    key, fields = new_key("CBG/2")
    data = {"kid": "CBG/2", "owner": "/units/CBG", **fields}
    registration = operator.publisher("CBG").sign(
        "thidua.units.key-registered.v2", AUTHORITY, data, time=at("10-30 03:00")
    )
    operator.record(registration, at("10-30 03:00"))
    report = {"unit": "CBG", "kind": "yearly", "summary": "Bản đầu"}
    older = publish(operator, "CBG", "units.report-submitted.v1", report, "10-30 04:00")
    restore_to_before(operator, older, "10-30 07:00")
    newer = Publisher(ORIGIN, "/units/CBG", "CBG/2", key).sign(
        "thidua.units.report-submitted.v1", CYCLE, report, time=at("10-30 08:00")
    )
    resend(operator, [newer, older], "10-30 09:00")

    [item] = Audit(operator, tmp_path).items("overtaken")

    assert re.search("Cao Bằng: Refused when resent.* 30/10/2020.* signed later", item)
