"""The manual's commands open a year in a new sandbox, programs alone run it to the next chair, and an auditor reads it."""

import json
import subprocess
import sys
from datetime import datetime
from pathlib import Path

import httpx
import pytest

import thidua
from tests.audit.every_command import audit_with_every_command
from tests.support.paths import ROOT
from tests.support.waiting import wait_until
from tests.tools.running.running import Served
from thidua import events

pytestmark = pytest.mark.system

YEAR = "BNV/CUM1/2027"
UNITS = ("AA", "BB", "CC", "DD", "EE")


def run(folder, *words, stdin="", code=0):
    folder.mkdir(exist_ok=True)
    environment = {"HOME": str(folder), "THIDUA_LANGUAGE": "en"}
    done = subprocess.run(
        [Path(sys.executable).with_name("thidua"), *map(str, words)],
        cwd=folder,
        env=environment,
        input=stdin,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == code, done.stdout + done.stderr
    return done.stdout


def write_example(path):
    """Write the manual's example, and return its original text."""
    text = (ROOT / "examples/open_year.jsonl").read_text(encoding="utf-8")
    # The year is moved into the far future, so that the sandbox's clock alone dates every event.
    path.write_text(text.replace("2027", "2127").replace("2026-12", "2126-12"), encoding="utf-8")
    return text


def send_after_a_mistake(authority, office, file):
    """Send the file with a mistake and as a dry run, neither of which may reach the log, and then as it is."""
    text = file.read_text(encoding="utf-8")
    position = authority.read("/v1/status").data["position"]
    mistyped = text.replace('"EE"', '"EF"', 1)
    assert "would be refused" in run(office, "event", "send", "-", stdin=mistyped, code=3)
    tried = run(office, "event", "send", file, "--dry-run")
    assert tried.count("would be recorded") == text.count("\n")
    assert authority.read("/v1/status").data["position"] == position
    run(office, "event", "send", file)


def audit(served, authority, folder):
    """Issue a read token, and return what goes wrong when an auditor runs every command on the site's log."""
    token = folder / "ma-xem.txt"
    made = thidua.new_read_token()
    token.write_text(made.secret)
    issued = events.ReadTokenIssued(digest=made.digest, name="Thanh tra", purpose="auditor")
    served.wait_until_verifiable(authority.publish(issued, "BNV").position)
    checkpoint = f"{served.url}/archive/checkpoint"
    wait_until(
        lambda: httpx.get(checkpoint, headers={"Thidua-Access": made.secret}).is_success,
        "the token",
    )
    policy = served.data / "secrets/founding/policy.txt"
    return audit_with_every_command(served.url, policy, folder / "audit", token)


def test_programs_open_a_year_and_elect_the_next_chair(tmp_path):
    text = write_example(tmp_path / "open_year.jsonl")
    year, office = YEAR.replace("2027", "2127"), tmp_path / "BNV"
    (tmp_path / "server").mkdir()
    with Served(tmp_path / "server") as served:
        served.start("--origin", "sandbox/thu/p0", "--authority", "BNV", "--name", "Bộ Nội vụ")
        run(office, "key", "join", stdin=served.setup_link())
        authority = thidua.connect(office, timeout=60)

        def advance(day):
            to = datetime.fromisoformat(f"{day}T09:00+07:00")
            assert authority.publish(events.ClockAdvanced(to=to), "BNV")

        advance("2127-01-05")
        send_after_a_mistake(authority, office, tmp_path / "open_year.jsonl")
        assert run(office, "event", "send", tmp_path / "open_year.jsonl").count(
            "a repeat"
        ) == text.count("\n")
        assert run(office, "key", "invite", "ZZ", code=3) == ""
        for unit in UNITS:
            run(tmp_path / unit, "key", "join", stdin=run(office, "key", "invite", unit))
        units = {unit: thidua.connect(tmp_path / unit, timeout=60) for unit in UNITS}

        def send(unit, kind, data):
            result = units[unit].publish(kind.model_validate_json(json.dumps(data)), year)
            assert result, result
            return result

        send(
            "AA", events.PledgeDrafted, {"version": 1, "theme": "Giao ước", "text": "Cùng thi đua."}
        )

        def send_both_versions(unit):
            for summary in ("Dự thảo", "Báo cáo"):
                report = {"unit": unit, "kind": "yearly", "summary": summary}
                send(unit, events.ReportSubmitted, report)

        for unit in UNITS:
            if unit == "EE":
                advance("2127-11-03")
            send(unit, events.PledgeSigned, {"unit": unit, "version": 1, "signer_role": "Giám đốc"})
            send_both_versions(unit)
        assert str(units["EE"].read_reports(year)[0].rx.date()) == "2127-11-03"
        send_both_versions("DD")
        [punctual] = units["DD"].read_reports(year)
        assert (punctual.summary, str(punctual.rx.date())) == ("Báo cáo", "2127-01-05")
        for number, unit in enumerate(UNITS):
            marks = [
                {"criterion": "I", "points": str(70 - number)},
                {"criterion": "II", "points": "20"},
            ]
            send("AA", events.ScoresAgreed, {"unit": unit, "scores": marks})
        send("AA", events.ScoringClosed, {})
        ranking = wait_until(lambda: units["AA"].read_ranking(year), "the ranking")
        assert [row.total for row in ranking.rows] == [95, 94, 93, 92, 89]
        send("AA", events.RankingApproved, {"ranking": 1})
        ballot = {
            "ballot": "bau",
            "about": "chair",
            "mode": "roll-call",
            "nominees": ["CC"],
            "for_year": 2128,
        }
        send("AA", events.BallotOpened, ballot | {"closes": "2127-11-10T17:00:00+07:00"})
        for unit in UNITS:
            last = send(unit, events.VoteCast, {"ballot": "bau", "marks": {"CC": "yes"}})

        elected = next(units["EE"].follow(events.ChairElected, after=last.position))
        assert elected.data.unit == "CC"
        assert "officer-recognised" in {task.event for task in authority.read_tasks()}

        advance("2128-01-05")
        year = year.replace("2127", "2128")
        lines = {
            line["type"]: line
            for line in map(json.loads, text.replace("2027", "2128").splitlines())
        }
        run(
            office,
            "event",
            "send",
            "-",
            stdin="\n".join(
                json.dumps(lines[name]) for name in ("regulation-issued", "cycle-opened")
            ),
        )
        send("CC", events.RulebookAdopted, lines["rulebook-adopted"]["data"])
        send("CC", events.PledgeDrafted, {"version": 1, "theme": "Giao ước", "text": "Năm mới."})

        assert audit(served, authority, tmp_path) == []
