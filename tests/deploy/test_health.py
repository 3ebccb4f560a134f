"""What of the system's condition needs a person, and what is only work in progress or out of sight."""

import json
import threading
from dataclasses import replace
from pathlib import Path
from typing import Any

import httpx
import pytest
import typer
from typer.testing import CliRunner

from services.backups.backup_report import BackupReport
from services.caretaker.health.assessment import (
    DECIDING,
    FOLLOWERS,
    PROCESSES,
    REPLICAS_WARNING,
    CaretakerStatus,
    EntryPointStatus,
    HealthSnapshot,
    assess_health,
)
from services.caretaker.health.polling import (
    CARETAKER_STATUS,
    HealthPoller,
    parse_metrics,
    process_urls,
    select_processes,
)
from services.tools.monitoring.status import status
from services.tools.monitoring.status_report import format_report
from tests.deploy.healthy_system import BACKED_UP, DISK, DOOR, HOST, LATEST, MEMORY, WELL
from tests.support.languages import assert_only
from thidua.language import Language, both, in_language, join
from thidua_server.service.embedded_redis import free_port
from thidua_server.service.key_label import key_label


def needs(now: HealthSnapshot, before: HealthSnapshot | None = None) -> tuple[str, ...]:
    return assess_health(before or now, now, HOST).needs


def door(**changed: Any) -> dict[str, Any]:
    return {**DOOR, **changed}


def figures(**changed: float) -> dict[str, Any]:
    return {"door": {(f"thidua_{name}", ""): value for name, value in changed.items()}}


def with_backups(**changed: Any) -> HealthSnapshot:
    return replace(WELL, caretaker=CaretakerStatus(BACKED_UP.model_copy(update=changed), True))


def screen(snapshot: HealthSnapshot) -> str:
    return "\n".join(format_report(assess_health(snapshot, snapshot, HOST)))


def test_a_system_in_which_all_are_ready_and_have_followed_needs_nobody() -> None:
    told = assess_health(WELL, WELL, HOST)
    assert told.needs == told.warnings == ()
    assert (told.backup_hours, told.backup.folder) == (1.0, "night")
    assert told.to_json_dict()["good"] is True
    assert (told.sealed, told.recorded, told.refused) == (90, 80, 10)


def test_a_process_that_cannot_be_seen_from_here_is_said_and_is_no_fault() -> None:
    hidden = replace(WELL, ready=dict.fromkeys(HOST, (True, "")))
    assert needs(hidden) == ()
    assert [one.state for one in assess_health(hidden, hidden, HOST).processes].count("unseen") == 5


def test_judges_that_wait_for_the_commit_point_are_one_problem():
    waiting = dict.fromkeys(("units", "ballots"), (False, "commit point: it does not answer"))
    look = replace(WELL, ready=WELL.ready | waiting, figures=figures(commit_point_up=0))

    assert [problem.kind for problem in assess_health(look, look, HOST).problems] == [
        "commit-point"
    ]


@pytest.mark.parametrize(
    ("look", "words"),
    [
        (replace(WELL, ready={**WELL.ready, "units": (False, "halted")}), "not ready: halted"),
        (replace(WELL, ready={"door": (True, "")}), "web: không trả lời"),
        (replace(WELL, door=door(gate="closed")), "the gate is closed"),
        (
            replace(WELL, door=None, archive={"is_open": False, "reason": "the log differs"}),
            "the log differs",
        ),
        (replace(WELL, parked=2), "2 mục để riêng"),
        (
            replace(WELL, figures={"door": {**DISK, ("thidua_disk_free_bytes", "archive"): 9.0}}),
            "9 % of the disk of archive",
        ),
        (
            replace(WELL, figures={"door": {**DISK, ("thidua_disk_free_bytes", "archive"): 0.5}}),
            "the disk of archive is full",
        ),
        (
            replace(WELL, figures={"door": {**MEMORY, ("thidua_redis_memory_bytes", ""): 90.0}}),
            "90 % of its memory",
        ),
        (replace(WELL, figures=figures(redis_writes_ok=0)), "cannot write to its disk"),
        (replace(WELL, figures=figures(redis_up=0, redis_writes_ok=0)), "Redis does not answer"),
        (replace(WELL, figures=figures(database_up=0)), "the database cannot be read"),
        (replace(WELL, figures=figures(commit_point_up=0)), "the commit point is failing"),
        (with_backups(problems={"log": "overdue"}), "overdue"),
        (replace(WELL, figures=figures(evidence_blocked=1)), "evidence files cannot be stored"),
        (replace(WELL, figures=figures(direct_streams_stuck=1)), "own streams are stuck"),
        (replace(WELL, figures=figures(clock_offset_seconds=-3)), "a clock is wrong"),
        (
            replace(WELL, figures=figures(last_arrival_timestamp_seconds=WELL.now + 60)),
            "new events get that as their arrival time",
        ),
        (
            replace(WELL, ways=(EntryPointStatus("site", leads=False),)),
            "site: người dùng không gửi được",
        ),
        (
            replace(WELL, ways=(EntryPointStatus("proxy", leads=True, days=3.2),)),
            "expires in 3 days",
        ),
        (
            replace(WELL, ways=(EntryPointStatus("proxy", leads=True, missing_name="so.vn"),)),
            "is not for so.vn",
        ),
        (replace(WELL, backup_asked=True), "no backup was found"),
        (replace(WELL, backup_asked=True, backup_hours=27.0), "27 hours old"),
    ],
)
def test_what_a_person_must_see_to_is_said(look: HealthSnapshot, words: str) -> None:
    [need] = needs(look)
    assert words in need


@pytest.mark.parametrize(
    ("snapshot", "warning"),
    [
        (with_backups(warnings={"copy": "no copy off the machine"}), "no copy off the machine"),
        (replace(WELL, caretaker=CaretakerStatus(BACKED_UP, False)), "nobody would be alerted"),
        (replace(WELL, caretaker=CaretakerStatus(BACKED_UP, True, ("mail 1",))), "mail 1: "),
        (replace(WELL, caretaker=None), "the caretaker is not seen"),
        (replace(WELL, figures=figures(redis_up=1, redis_replicas=2)), REPLICAS_WARNING),
    ],
)
def test_a_warning_is_shown_and_does_not_fail_the_status(snapshot, warning):
    document = assess_health(snapshot, snapshot, HOST).to_json_dict()
    assert (document["good"], len(document["warnings"])) == (True, 1)
    assert warning in screen(snapshot)


def test_a_log_without_any_backup_is_not_called_good():
    assert "GOOD" in screen(WELL)
    assert "GOOD" not in screen(with_backups(latest=None, hours=None))
    for warning in ("backup-not-copied", "keys-not-copied"):
        headline = screen(with_backups(warnings={warning: "?"})).splitlines()[0]
        assert headline.endswith("A COPY OFF THIS MACHINE IS MISSING OR OUTDATED")


@pytest.mark.parametrize(
    ("process", "metrics", "line"),
    [
        ("door", {"redis_up": 0, "commit_point_position": 0}, "?"),
        ("units", {"redis_up": 1, "commit_point_position": 0}, "không dùng / off"),
        ("door", {"commit_point_position": 90}, "đến vị trí / up to position 90"),
        ("units", {"commit_point_position": 90, "commit_point_up": 1}, "đến vị trí"),
        ("units", {"commit_point_position": 90, "commit_point_up": 0}, "LỖI / FAILING"),
        ("units", {"commit_point_position": 90}, "LỖI / FAILING"),
    ],
)
def test_the_status_shows_the_state_of_the_commit_point(process, metrics, line):
    snapshot = replace(WELL, figures={process: figures(**metrics, redis_replicas=2)["door"]})
    assert f"commit point      {line}" in screen(snapshot)
    assert (REPLICAS_WARNING in screen(snapshot)) == ("off" in line)


def test_a_problem_keeps_its_key_while_its_figures_change_but_not_when_it_gets_worse():
    def keys(free):
        snapshot = replace(
            WELL, figures={"door": {**DISK, ("thidua_disk_free_bytes", "archive"): free}}
        )
        return [problem.key for problem in assess_health(snapshot, snapshot, HOST).problems]

    assert keys(9) == keys(5) != keys(0.5)


def test_a_fully_named_installation_is_not_looked_for_on_the_default_ports():
    at = [f"{name}=http://there:1" for name in ("door", *DECIDING, "reporting")]
    urls, expected = select_processes(at, inside=False)
    assert set(urls.values()) == {"http://there:1"}
    assert expected == urls.keys()


@pytest.mark.parametrize(("own", "skipped"), [("10.0.0.1", set()), ("10.0.0.2", {"notifications"})])
def test_of_three_hosts_only_the_first_is_expected_to_run_notifications(monkeypatch, own, skipped):
    monkeypatch.setenv("THIDUA_HOSTS", "10.0.0.1,10.0.0.2,10.0.0.3")
    monkeypatch.setenv("THIDUA_HOST_ADDRESS", own)
    urls, expected = select_processes([], inside=True)
    assert expected == urls.keys() == set(PROCESSES) - skipped


def test_a_follower_that_is_behind_is_at_work_while_it_moves_and_stuck_when_it_stands() -> None:
    before = replace(WELL, door=door(followed={**DOOR["followed"], "projector": 10}))
    moved = replace(WELL, door=door(followed={**DOOR["followed"], "projector": 60}))
    assert needs(moved, before) == ()
    [need] = needs(before, before)
    assert need.startswith("projector: đứng lại, còn 80")


def test_entries_that_wait_are_work_while_the_log_grows_and_a_fault_when_nothing_comes_of_them() -> (
    None
):
    inboxes = {"units": 5, "ballots": 0, "pledges": 0}
    before = replace(WELL, door=door(inboxes=inboxes))
    followed = dict.fromkeys(FOLLOWERS, 95)
    grown = replace(WELL, door=door(inboxes=inboxes, position=95, followed=followed))
    assert needs(grown, before) == ()
    [need] = needs(before, before)
    assert need.startswith("units: 5 sự kiện chờ")


def test_a_page_of_figures_is_read_by_name_and_label() -> None:
    page = '# TYPE a gauge\na 1.5\n# TYPE b gauge\nb{folder="archive"} 2\nc{x="1",y="2"} 3\n'
    assert parse_metrics(page) == {("a", ""): 1.5, ("b", "archive"): 2.0, ("c", "1\t2"): 3.0}


def test_reporting_in_one_process_stands_for_its_three_parts() -> None:
    whole = dict.fromkeys(("door", *DECIDING, "reporting"), (True, "position=90"))
    one = replace(WELL, ready=whole)
    assert needs(one) == ()
    assert [process.name for process in assess_health(one, one, HOST).processes] == list(whole)


def test_a_process_is_asked_where_it_was_said_else_by_its_name_inside_compose() -> None:
    given = process_urls({"door": "http://there:1/"}, inside=True)
    assert (given["door"], given["units"]) == ("http://there:1", "http://units:8000")


@pytest.mark.real_clock
def test_the_screen_of_a_machine_where_nothing_runs_asks_for_a_person_and_can_be_read_by_machines(
    tmp_path: Path,
) -> None:
    nowhere = [f"--at={name}=http://127.0.0.1:{free_port()}" for name in PROCESSES]
    marker = tmp_path / "last"
    marker.touch()
    command = typer.Typer()
    command.command()(status)
    done = CliRunner().invoke(command, [*nowhere, "--json", f"--backup-marker={marker}"])
    assert done.exit_code == 1
    told = json.loads(done.stdout)
    assert (told["schema_version"], told["good"]) == (1, False)
    assert {one["state"] for one in told["processes"]} == {"down"}
    assert told["backup_hours"] < 1
    wrong = CliRunner().invoke(command, ["--at", "nobody=http://127.0.0.1:1"])
    assert wrong.exit_code == 2


def test_processes_that_hang_take_their_seconds_together() -> None:
    asked = threading.Barrier(len(PROCESSES), timeout=10)

    def hangs(_: httpx.Request) -> httpx.Response:
        asked.wait()
        raise httpx.ReadTimeout("hangs")

    look = HealthPoller(
        process_urls({}, inside=True), None, httpx.MockTransport(hangs)
    ).take_snapshot()
    assert (look.ready, look.door) == ({}, None)


def test_redis_without_a_memory_limit_shows_what_it_uses() -> None:
    unlimited = figures(redis_memory_bytes=3 * 2**20, redis_memory_most_bytes=0)
    assert "Redis memory   3 MiB" in screen(replace(WELL, figures=unlimited))
    assert "Redis memory   40 %" in screen(WELL)
    assert "Redis memory   ?" in screen(replace(WELL, figures=figures(redis_memory_bytes=0)))


@pytest.mark.parametrize(("code", "shown"), [(200, "80"), (401, "chỉ thành viên"), (503, "?")])
def test_counts_that_only_members_may_read_are_not_shown_as_unknown(code: int, shown: str) -> None:
    def answer(request: httpx.Request) -> httpx.Response:
        if request.url.path == "/v1/entries":
            return httpx.Response(code, json={"data": WELL.entries})
        is_readiness = request.url.path == "/health/ready"
        return httpx.Response(200 if is_readiness else 404, text="web position=90")

    poller = HealthPoller({"web": "http://web"}, transport=httpx.MockTransport(answer))
    assert f"recorded             {shown}" in screen(poller.take_snapshot())


def test_a_failing_or_overdue_task_is_a_problem_unless_an_outage_explains_it() -> None:
    tasks = {("thidua_task_failing", "clock"): 1.0, ("thidua_task_overdue", "receipt-index"): 1.0}
    tasks["thidua_task_failing", "evidence-events"] = 0.0
    failing, overdue = needs(replace(WELL, figures={"door": tasks}))
    assert "the clock task keeps failing" in failing
    assert "the receipt-index task has missed its run" in overdue
    [need] = needs(replace(WELL, figures={"door": {**tasks, ("thidua_redis_up", ""): 0.0}}))
    assert "Redis does not answer" in need


@pytest.mark.parametrize("language", Language)
def test_the_status_has_one_language_also_in_what_the_caretaker_sends(language: Language) -> None:
    backups = BackupReport(
        warnings={"a": both("tắt", "off")}, problems={"b": both("hỏng", "bad")}, latest=LATEST
    )
    sent = CARETAKER_STATUS.dump_json(CaretakerStatus(backups, False).in_language(language))
    now = replace(
        WELL,
        caretaker=CARETAKER_STATUS.validate_json(sent),
        ready={},
        parked=2,
        door=door(gate="closed"),
    )
    text = join("\n", format_report(assess_health(now, now, HOST)))
    assert_only(language, in_language(text, language))


@pytest.mark.parametrize("language", Language)
def test_in_one_language_a_stopped_system_takes_one_line(language: Language) -> None:
    app = typer.Typer()
    app.command()(status)
    url = f"http://127.0.0.1:{free_port()}"
    words = [f"--at={name}={url}" for name in PROCESSES]
    told = CliRunner().invoke(app, words, env={"THIDUA_LANGUAGE": language})
    assert told.exit_code == 1
    assert told.output == language.choose(
        f"KHÔNG CHẠY: {url} không trả lời\n", f"NOT RUNNING: no answer from {url}\n"
    )


def test_a_disks_figures_say_which_is_the_free_space() -> None:
    disk = {
        ("thidua_disk_free_bytes", "archive"): 3 << 30,
        ("thidua_disk_size_bytes", "archive"): 4 << 30,
    }
    assert "3.0 GiB còn trống / free, tổng / total 4.0 GiB" in screen(
        replace(WELL, figures={"archive": disk})
    )


def test_the_vietnamese_status_has_vietnamese_reasons_and_local_times() -> None:
    unready = {
        "units": (False, "position=3 offset=0-0 the gate is closed"),
        "notifications": (False, "position=3 catch-up fails"),
    }
    door = {**(WELL.door or {}), "clock": "2026-11-24T19:00:00.000Z"}
    snapshot = replace(WELL, ready={**WELL.ready, **unready}, door=door)
    report = join("\n", format_report(assess_health(snapshot, snapshot, frozenset())))
    vietnamese = in_language(report, Language.VI)
    for released, translated in (
        ("the gate is closed", "cổng ghi đóng"),
        ("catch-up fails", "tác vụ catch-up bị lỗi"),
        ("2026-11-24T19:00:00.000Z", "02:00 25/11/2026"),
    ):
        assert released in report
        assert released not in vietnamese
        assert translated in vietnamese


@pytest.mark.parametrize(
    ("kids", "passwords", "expected"),
    [
        (["root"], (), ["still to be replaced: 1 other key;", "only one key"]),
        (
            ["root", "van-thu"],
            ("database_url",),
            ["still to be replaced: 1 other key, database_url;"],
        ),
        (["root-2", "van-thu"], (), []),
    ],
)
def test_the_status_warns_of_secrets_to_replace_and_of_a_single_key(kids, passwords, expected):
    keys = {("thidua_signing_key", key_label(kid)): 1.0 for kid in kids}
    keys["thidua_authorities_with_one_key", ""] = float(len(kids) == 1)
    caretaker = replace(WELL.caretaker, retired_keys=("root",), retired_passwords=passwords)
    now = replace(WELL, figures={**WELL.figures, "keys": keys}, caretaker=caretaker)
    warnings = assess_health(now, now, HOST).warnings
    assert len(warnings) == len(expected)
    assert all(words in warning for words, warning in zip(expected, warnings, strict=True))
