"""The fixture's sandbox applies the real rules, and has a client for each office and a clock."""

import pickle
import runpy
from datetime import date, timedelta
from decimal import Decimal

import pytest

import thidua
from services.tools.testing.example_year import EVENTS_FILE
from tests.docs.markdown_pages import blocks
from tests.support.paths import ROOT
from thidua import events

pytest_plugins = ["thidua.testing.plugin"]


@pytest.fixture
def sandbox(thidua_sandbox):
    return thidua_sandbox


def report(unit, summary="Báo cáo năm"):
    return events.ReportSubmitted(unit=unit, kind="yearly", summary=summary)


def test_its_year_is_that_of_the_manuals_example():
    assert EVENTS_FILE.read_bytes() == (ROOT / "examples/open_year.jsonl").read_bytes()


def test_the_real_rules_decide_an_event_and_its_trial(sandbox):
    member = sandbox.client("CC")

    assert member.dry_run(report("CC"), sandbox.year)
    assert member.dry_run(events.ScoringClosed(), sandbox.year).code == thidua.Code.ROLE_REQUIRED
    assert member.publish(report("CC"), sandbox.year)
    assert member.publish(report("DD"), sandbox.year).code == thidua.Code.ROLE_REQUIRED
    with pytest.raises(ValueError, match="ZZ"):
        sandbox.client("ZZ")


def test_its_clock_dates_a_report_and_closes_a_ballot(sandbox):
    chair = sandbox.client("AA")
    sandbox.advance_to(date(2027, 11, 3))
    sent = chair.publish(report("AA"), sandbox.year)
    ballot = events.BallotOpened(
        ballot="bau",
        about="chair",
        mode="roll-call",
        nominees=["CC"],
        for_year=2028,
        closes=sandbox.now + timedelta(days=1),
    )
    assert chair.publish(ballot, sandbox.year)

    reports = chair.read_reports(sandbox.year)
    assert [one.rx for one in reports] == [sandbox.now]
    assert pickle.loads(pickle.dumps(reports)).position == reports.position > sent.position
    assert chair.read_officers(sandbox.year).position == reports.position
    assert [one.state for one in chair.read_ballots(sandbox.year)] == ["open"]
    sandbox.advance_to(date(2027, 11, 5))
    assert [one.state for one in chair.read_ballots(sandbox.year)] != ["open"]
    assert [one.data.unit for one in chair.follow(events.ReportSubmitted, wait=False)] == ["AA"]
    with pytest.raises(ValueError, match="2027-11-05"):
        sandbox.advance_to(date(2027, 11, 4))


async def test_an_async_program_uploads_publishes_and_reads(sandbox):
    client = thidua.AsyncClient(sandbox.client("BB"))
    cited = await client.upload(b"%PDF-1.7", sandbox.year, name="bao-cao.pdf")
    sent = events.ReportSubmitted(unit="BB", kind="yearly", evidence=[cited])

    assert await client.rehearse([(sent, sandbox.year)])
    assert await client.publish(sent, sandbox.year)
    [read] = await client.read_reports(sandbox.year)
    assert read.evidence[0].sha256 == cited.sha256


def test_the_example_enters_a_past_year_once_and_leaves_no_task(sandbox):
    example = runpy.run_path(str(ROOT / "examples/past_results.py"))
    year = example["SUBJECT"]

    example["enter"](sandbox.authority)
    ranking = sandbox.authority.read_ranking(year)
    example["enter"](sandbox.authority)

    assert [row.unit for row in ranking.rows] == ["BB", "AA", "DD", "CC", "EE"]
    assert (ranking.rows[0].total, bool(ranking.approved)) == (Decimal("98.5"), True)
    assert sandbox.authority.read_ranking(year).position == ranking.position
    tasks = sandbox.authority.read_tasks(unit=example["CHAIR"])
    assert not [task for task in tasks if task.required and task.subject == year]


def manuals_function(name):
    page = ROOT / "docs/integrate/python.md"
    [program] = [block.text for block in blocks(page) if f"def {name}" in block.text]
    names = {"thidua": thidua}
    exec(program, names)
    return next(value for key, value in names.items() if key.startswith(name))


def test_the_manuals_test_passes(sandbox):
    manuals_function("test_a_report_is_dated")(sandbox)


def test_the_manuals_program_sends_nothing_after_a_failed_rehearsal(sandbox):
    send_year, member = manuals_function("send_year"), sandbox.client("CC")
    with pytest.raises(ValueError, match="DD"):
        send_year(member, sandbox.year, {"own": report("CC"), "other": report("DD")})
    assert not member.read_reports(sandbox.year)
    send_year(member, sandbox.year, {"own": report("CC")})
    assert member.read_reports(sandbox.year)
