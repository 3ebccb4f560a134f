"""A failed self-check, an altered table and an unannounced restore show everywhere until they are resolved."""

import json
from dataclasses import asdict, replace
from datetime import UTC, datetime
from html import unescape

import pytest
from structlog.testing import capture_logs

from services.archive.integrity import IntegrityProblems
from services.archive.restores import Restore, RestoreTracker
from services.archive.table_check import check_tables
from services.caretaker.health.assessment import assess_health
from tests.archive.watched_site import HOME, REASON, Site
from tests.deploy.healthy_system import HOST, WELL
from thidua.contracts.units import LogRestored

NOW = datetime(2026, 1, 2, tzinfo=UTC)
MISMATCH = "may not match the log"
RESTORED = "may have lost entries"


@pytest.fixture
def site(tmp_path):
    with Site(tmp_path) as site, site.http:
        yield site
    site.archive.stop()
    site.engine.dispose()


def test_one_update_in_a_resting_log_is_reported_until_it_is_undone(site):
    assert check_tables(site.engine, site.archive, NOW) is None
    site.sign_fingerprints()
    assert check_tables(site.engine, site.archive, NOW).differing == ()
    assert site.status_problems() == ""

    site.update_row("Another ministry")
    with capture_logs() as logs:
        check_tables(site.engine, site.archive, NOW)
    assert [(line["event"], line["log_level"]) for line in logs] == [("tables_differ", "error")]
    assert "differ from the log: units" in site.status_problems()
    assert MISMATCH in site.page("/en/")
    assert "these differ" in site.page("/en/kiem-tra")
    assert site.http.get("/v1/checks").json()["lamps"][2]["state"] == "fails"

    site.update_row(None)
    check_tables(site.engine, site.archive, NOW)
    assert site.status_problems() == ""
    assert MISMATCH not in site.page("/en/")


def test_fingerprints_signed_over_an_altered_table_do_not_clear_the_mismatch(site):
    site.sign_fingerprints()
    site.store_verification(V15="holds")
    site.update_row("Another ministry")
    check_tables(site.engine, site.archive, NOW)
    site.publish_event(LogRestored(position=1, reason=REASON))
    site.sign_fingerprints()
    check_tables(site.engine, site.archive, NOW)
    assert "differ from the log" in site.status_problems()

    site.store_verification(V15="holds")
    check_tables(site.engine, site.archive, NOW)
    assert site.status_problems() == ""


@pytest.mark.parametrize(("check", "warns_readers"), [("V05", True), ("V04", False)])
def test_a_failed_self_check_fails_status(site, check, warns_readers):
    site.store_verification(**{check: "fails", "V07": "not-checked"})
    assert f"the self-check fails: {check};" in site.status_problems()
    assert (MISMATCH in site.page("/en/")) == warns_readers


def test_one_offices_wrong_checkpoint_is_a_warning_that_names_it():
    problems = asdict(IntegrityProblems(doubted_by=("LCA",)))
    snapshot = replace(WELL, archive={**WELL.archive, "problems": problems})
    report = assess_health(snapshot, snapshot, HOST)
    assert not report.needs
    assert any("LCA named a checkpoint" in warning for warning in report.warnings)


def test_status_reads_the_metrics_while_the_pages_are_down():
    figures = {"archive": {("thidua_differing_read_models", ""): 1.0}}
    snapshot = replace(WELL, archive=None, figures=figures)
    [problem] = assess_health(snapshot, snapshot, HOST).needs
    assert "differ from the log" in problem


def test_a_restore_shows_until_the_authority_signs_the_prefilled_event(site):
    restore = Restore(site.archive.position, REASON)
    tracker = RestoreTracker(site.archive)
    tracker.update(restore.marker())
    assert f"restored to position {restore.position} " in site.status_problems()
    assert RESTORED in site.page("/en/")
    assert f"{HOME}/khoi-phuc" in site.page(HOME)
    form = site.page(f"{HOME}/khoi-phuc")
    assert REASON not in form
    assert REASON in unescape(form)
    assert site.http.post(f"{HOME}/khoi-phuc", data={"ly-do": " "}).status_code == 422

    site.publish_event(LogRestored(position=restore.position + 1, reason=REASON))
    # Redis may be lost again before the authority signs.
    tracker.update({})
    assert RESTORED in site.page("/en/")

    review = site.http.post(f"{HOME}/khoi-phuc", data={"ly-do": REASON}).text
    [event] = json.loads(unescape(review.partition('data-events="')[2].partition('"')[0]))
    assert event["data"] == {"position": restore.position, "reason": REASON}
    site.publish_event(LogRestored(**event["data"]))
    for running in (tracker, RestoreTracker(site.archive)):
        running.update(restore.marker())
        assert site.status_problems() == ""
        assert RESTORED not in site.page(HOME)
    assert "No restore is waiting" in site.page(f"{HOME}/khoi-phuc")


def test_a_wrong_checkpoint_in_an_event_does_not_put_the_figures_in_doubt():
    assert not IntegrityProblems(("V04", "V11")).are_figures_in_doubt
    assert IntegrityProblems(("V11", "V13")).are_figures_in_doubt
    assert IntegrityProblems(("V11",), ("ranking",)).are_figures_in_doubt
