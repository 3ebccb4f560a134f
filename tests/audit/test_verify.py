"""A sealed archive holds; every manipulation of it is named by the check that finds it."""

import json
import re
from dataclasses import replace
from decimal import Decimal
from pathlib import Path

import pytest
from typer.testing import CliRunner

from services.reporting.projector.fingerprint import projection_versions
from services.tools.demo.sandbox import JUDGES
from services.units.domain import JUDGE as UNITS
from tests.support.languages import assert_only
from thidua.audit import verifying
from thidua.audit.checks import CHECKS, Verdict
from thidua.audit.workers import Held, judged_part
from thidua.cli.app import OWN, _build_command_tree, app
from thidua.contracts.units import ScoringClosed
from thidua.deciding import Recorded
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.notes import NoteSigner, read_checkpoint
from thidua.tlog.policy import Policy, write_policy
from thidua.tlog.tiles import CHECKPOINT, bundle_path, kept_path, tile_path
lazy from tests.audit.copies import Copy
lazy from thidua.audit.verifying import Verified

RUN = CliRunner()


def verdicts(found: Verified) -> dict[str, Verdict]:
    return {one.check: one.verdict for one in found.results}


def failing(found: Verified) -> set[str]:
    return {one.check for one in found.results if one.verdict is Verdict.FAILS}


def test_the_seed_years_archive_holds_in_every_check(sealed_year: Copy) -> None:
    found = sealed_year.verify()
    assert found.holds, [one for one in found.results if one.verdict is Verdict.NOT_CHECKED]
    assert list(verdicts(found)) == list(CHECKS)
    assert found.counts["signatures"] == found.size - found.counts["said"]
    assert found.counts["reached"] == found.size == sealed_year.size
    nothing = {check for check, verdict in verdicts(found).items() if verdict is Verdict.NOTHING}
    assert nothing == {"V04", "V11", "V16", "V17", "V18", "V19"}


@pytest.mark.parametrize("jobs", [2, 3])
def test_several_processes_give_the_same_report_as_one(sealed_year: Copy, jobs: int) -> None:
    # Only a large log starts processes by default. They receive the judges by pickling, which a closure breaks.
    assert sealed_year.verify(jobs=jobs) == sealed_year.verify(jobs=1)


def test_an_archive_whose_older_notes_are_packed_holds_as_before(copy: Copy) -> None:
    before = copy.verify()
    copy.pack()
    assert copy.verify().results == before.results


def test_without_signatures_or_without_the_root_key_nothing_is_called_verified(
    sealed_year: Copy,
) -> None:
    found = sealed_year.verify(signatures=False)
    assert (found.holds, found.fails) == (False, False)
    assert verdicts(found)["V06"] is Verdict.NOT_CHECKED
    found = sealed_year.verify(Policy(sealed_year.policy.log))
    assert (found.holds, verdicts(found)["V07"]) == (False, Verdict.NOT_CHECKED)


def test_another_refusal_than_the_judges_give_is_found(copy: Copy) -> None:
    entries = copy.entries()
    other = [raw.replace(b"SELF_SCORING", b"NOT_ELIGIBLE") for raw in entries]
    assert other != entries
    copy.sealed_again(other)
    [result] = [one for one in copy.verify().results if one.check == "V13"]
    assert result.verdict is Verdict.FAILS
    for text in ("theo quy tắc phải từ chối", "refuses it: SELF_SCORING", '"code": "NOT_ELIGIBLE"'):
        assert text in result.vi


def test_a_ranking_that_the_rules_do_not_give_is_shown_with_its_difference(copy: Copy) -> None:
    def judge_with_another_total(event, view, rx):
        judgement = UNITS.judge(event, view, rx)
        if not (isinstance(event.data, ScoringClosed) and isinstance(judgement, Recorded)):
            return judgement
        [own] = judgement.follows
        first, *others = own.data.rows
        rows = (first.model_copy(update={"total": Decimal(90)}), *others)
        return Recorded((replace(own, data=own.data.model_copy(update={"rows": rows})),))

    judges = [
        replace(one, judge=judge_with_another_total) if one is UNITS else one for one in JUDGES
    ]
    [fault] = judged_part(copy.folder, copy.size, Held(judges, copy.policy.log.name)).faults
    assert fault.check == "V13"
    assert fault.what.startswith("khác kết quả tính theo quy tắc / ")
    assert fault.what.endswith(
        ': data.rows.0.total: sổ ghi / logged "98.5", theo quy tắc / expected "90.0"'
    )


def test_an_own_event_left_out_is_found_as_such(copy: Copy) -> None:
    entries = copy.entries()
    own = max(
        n for n, raw in enumerate(entries) if raw.startswith(b'{"v":1') and b'"by":"ballots/' in raw
    )
    figures = copy.published()
    copy.sealed_again(entries[:own])
    copy.publish(figures, own)
    found = copy.verify()
    assert found.fails
    assert failing(found) <= {"V13", "V14", "V15"}


def test_an_edited_entry_is_named_by_its_position(copy: Copy) -> None:
    bundle = copy.folder / bundle_path(0, copy.size)
    raw = bundle.read_bytes()
    entries = copy.entries()
    at = sum(2 + len(entry) for entry in entries[:122]) + 2 + len(entries[122]) // 2
    bundle.write_bytes(raw[:at] + bytes([raw[at] ^ 1]) + raw[at + 1 :])
    found = copy.verify()
    assert found.fails
    [first] = [one for one in found.results if one.check == "V01"]
    assert (first.verdict, first.position) == (Verdict.FAILS, 123)


def test_other_figures_than_the_log_gives_are_found(copy: Copy) -> None:
    copy.publish({"ranking": "0" * 64}, copy.size)
    # A published file is never written over: the cheat must replace it.
    found = copy.verify()
    assert failing(found) == {"V15"}
    copy.without_figures()
    assert verdicts(copy.verify())["V15"] is Verdict.NOT_CHECKED


def test_figures_that_were_published_before_a_read_model_existed_are_not_called_wrong(
    copy: Copy,
) -> None:
    published = copy.published()
    copy.publish({name: value for name, value in published.items() if name != "ranking"}, copy.size)
    found = copy.verify()
    assert (found.holds, found.fails) == (False, False)
    [told] = [one for one in found.results if one.check == "V15"]
    assert told.verdict is Verdict.NOT_CHECKED
    assert "ranking" in told.en


V = "1-0123456789abcdef"
"""A version that no projection has."""


@pytest.mark.parametrize("wrong", [False, True])
def test_figures_of_another_version_are_not_checked_and_only_those_of_the_same_can_be_wrong(
    copy: Copy, wrong: bool
) -> None:
    published = {**copy.published(), "ranking": "0" * 64}
    if wrong:
        published["scores"] = "0" * 64
    copy.publish(published, copy.size, {**projection_versions(), "ranking": V})
    found = copy.verify()
    assert (found.holds, found.fails) == (False, wrong)
    [told] = [one for one in found.results if one.check == "V15"]
    if wrong:
        assert (told.verdict, "ranking" in told.en, "scores" in told.en) == (
            Verdict.FAILS,
            False,
            True,
        )
    else:
        assert told.verdict is Verdict.NOT_CHECKED
        here = projection_versions()["ranking"]
        assert f"ranking: published as version {V}, here it is {here}" in told.en
        assert f"ranking: công bố theo bản {V}, ở đây là bản {here}" in told.vi


def test_figures_published_before_versions_were_named_hold_when_equal_and_prove_nothing_when_not(
    copy: Copy,
) -> None:
    published = copy.published()
    copy.publish(published, copy.size, {})
    assert copy.verify().holds
    copy.publish({**published, "ranking": "0" * 64}, copy.size, {})
    [told] = [one for one in copy.verify().results if one.check == "V15"]
    assert told.verdict is Verdict.NOT_CHECKED
    assert "ranking: differs, but was published without its version" in told.en


def test_another_key_another_origin_and_a_forged_checkpoint_are_found(copy: Copy) -> None:
    stranger = NoteSigner(copy.signer.name, SigningKey.generate(Algorithm.EDDSA))
    copy.sealed_again(copy.entries(), stranger)
    assert "V03" in failing(copy.verify())
    copy.sealed_again(copy.entries(), NoteSigner("log.khac.vn/p0", copy.signer.key))
    assert "V03" in failing(copy.verify())


def test_another_root_key_than_the_one_on_paper_is_found(copy: Copy) -> None:
    other = SigningKey.generate(Algorithm.ES256).verifying_key.spki
    found = copy.verify(Policy(copy.policy.log, root_spki=other))
    assert "V07" in failing(found)


def test_a_missing_file_is_no_proof_either_way(copy: Copy) -> None:
    (copy.folder / bundle_path(0, copy.size)).unlink()
    found = copy.verify()
    assert (found.holds, found.fails) == (False, False)
    (copy.folder / CHECKPOINT).unlink()
    found = copy.verify()
    assert (found.holds, found.fails, found.size) == (False, False, 0)


def test_an_empty_log_is_never_verified(copy: Copy) -> None:
    copy.sealed_again([])
    found = copy.verify()
    assert not found.holds


@pytest.fixture
def policy_file(sealed_year: Copy, tmp_path: Path) -> Path:
    path = tmp_path / "policy"
    path.write_text(write_policy(sealed_year.policy), encoding="utf-8")
    return path


@pytest.mark.everyday("thidua verify")
def test_the_command_says_in_words_what_was_checked_and_exits_0_4_or_9(
    copy: Copy, policy_file: Path
) -> None:
    told = RUN.invoke(app, ["verify", str(copy.folder), "--policy", str(policy_file)])
    assert told.exit_code == 0, told.output
    assert "ĐÚNG: " in told.output
    assert all(check in told.output for check in CHECKS)
    told = RUN.invoke(
        app, ["verify", str(copy.folder), "--policy", str(policy_file), "--json", "--no-signatures"]
    )
    assert told.exit_code == 9
    assert json.loads(told.stdout)["holds"] is False
    tile = copy.folder / tile_path(0, 0, copy.size)
    tile.write_bytes(bytes(reversed(tile.read_bytes())))
    told = RUN.invoke(app, ["verify", str(copy.folder), "--policy", str(policy_file)])
    assert told.exit_code == 4
    assert "KHÔNG ĐÚNG" in told.output


@pytest.mark.parametrize("option", ["--honours", "--file", "--receipts", "--disclosure"])
def test_a_missing_file_to_compare_is_named_and_the_archive_is_not_blamed(
    option, copy, policy_file, tmp_path
):
    missing = str(tmp_path / "missing")
    result = RUN.invoke(
        app, ["verify", str(copy.folder), "--policy", str(policy_file), option, missing]
    )
    assert result.exit_code == 9
    assert missing in result.output
    assert "copy of the archive" not in result.output


def test_a_policy_from_inside_the_folder_is_not_trusted(copy: Copy) -> None:
    inside = copy.folder / "policy"
    inside.write_text(write_policy(copy.policy), encoding="utf-8")
    told = RUN.invoke(app, ["verify", str(copy.folder), "--policy", str(inside)])
    assert told.exit_code == 9
    assert "inside the archive" in told.output


def test_signatures_checked_before_under_the_same_root_are_not_checked_again(
    copy: Copy, policy_file: Path, tmp_path: Path
) -> None:
    state = tmp_path / "checked.json"
    asked = [
        "verify",
        str(copy.folder),
        "--policy",
        str(policy_file),
        "--resume",
        str(state),
        "--json",
    ]
    first, second = (json.loads(RUN.invoke(app, asked).stdout) for _ in range(2))
    assert first["holds"]
    assert second["holds"]
    assert "signatures" in first["counts"]
    assert "signatures" not in second["counts"]


@pytest.mark.parametrize("place", ["no/state.json", "."])
def test_a_file_for_resuming_that_cannot_be_used_is_named_and_the_archive_is_not_blamed(
    place: str, copy: Copy, policy_file: Path, tmp_path: Path
) -> None:
    asked = ["verify", str(copy.folder), "--policy", str(policy_file)]
    told = RUN.invoke(app, [*asked, "--resume", str(tmp_path / place)])
    assert told.exit_code == 9
    assert "--resume" in told.output


def test_a_folder_that_is_not_there_and_a_missing_checkpoint_are_named(
    policy_file: Path, tmp_path: Path
) -> None:
    asked = ["--policy", str(policy_file)]
    assert "no-such" in RUN.invoke(app, ["verify", str(tmp_path / "no-such"), *asked]).output
    (tmp_path / "empty").mkdir()
    told = RUN.invoke(app, ["verify", str(tmp_path / "empty"), *asked])
    assert told.exit_code == 9
    assert f"{CHECKPOINT}: không có" in told.output


def test_notes_that_a_running_server_adds_during_verification_are_no_failure(copy, monkeypatch):
    earlier = read_checkpoint((copy.folder / kept_path(100)).read_bytes())
    monkeypatch.setattr(verifying, "_check_checkpoint", lambda *_: (earlier, None))
    report = verifying.verify(verifying.Task(copy.folder, copy.policy, signatures=False))
    assert (report.size, report.fails) == (100, False)


@pytest.mark.parametrize(
    ("language", "passed", "failed"), [("vi", "ĐÚNG", "KHÔNG ĐÚNG"), ("en", "PASSED", "Failed")]
)
def test_in_one_language_verify_and_replay_begin_with_the_verdict(
    copy: Copy, policy_file: Path, language: str, passed: str, failed: str
) -> None:
    tree = _build_command_tree(
        {"verify": OWN["verify"], "replay": "services.tools.auditing.commands:replay"}
    )

    def run(command: str, code: int) -> list[str]:
        words = [command, str(copy.folder), "--policy", str(policy_file)]
        told = RUN.invoke(tree, words, env={"THIDUA_LANGUAGE": language})
        assert told.exit_code == code
        assert_only(
            language, re.sub(r"Bộ Văn hóa, Thể thao và Du lịch|Sở VHTTDL \w+ \w+", "", told.output)
        )
        return told.output.splitlines()

    lines = run("verify", 0)
    assert lines[0].upper().startswith(passed)
    assert " ".join(CHECKS) in " ".join(line[:3] for line in lines), "one line for each check"
    assert run("replay", 0)[0].startswith(passed)
    tile = copy.folder / tile_path(0, 0, copy.size)
    tile.write_bytes(bytes(reversed(tile.read_bytes())))
    verdict, _, first, *_ = run("verify", 4)
    assert verdict.startswith(f"{failed}: ")
    assert {"vi": "(mục 1) đã bị sửa", "en": "(entry 1) was changed"}[language] in verdict
    assert first.startswith("V01 ✗")
    run("replay", 4)
