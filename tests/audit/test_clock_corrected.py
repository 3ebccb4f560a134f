"""After a clock that was far ahead the authority leads a log back to the right time, and every verifier follows."""

from datetime import timedelta
from pathlib import Path

import pytest

from services.tools.demo.rehearsal import NotJudgedError
from services.tools.demo.sandbox import JUDGES
from tests.audit.clock_ahead import ORIGIN, START, WRONG, ClockAhead, put_right
from thidua.audit.authentic import NotAuthenticError
from thidua.audit.rejudging import Rejudging
from thidua.log.entry import read_entry

HOUR = timedelta(hours=1)


def judge_again(log: ClockAhead) -> None:
    Rejudging(JUDGES, origin=ORIGIN).run(read_entry(at, raw) for at, raw in log.entries())


def test_an_event_after_the_correction_has_its_true_arrival_and_the_log_verifies(
    tmp_path: Path,
) -> None:
    log = put_right(tmp_path)
    judge_again(log)


def test_without_a_correction_no_arrival_goes_back(tmp_path: Path) -> None:
    log = ClockAhead(tmp_path)
    log.salary(WRONG)
    log.salary(START + HOUR)
    with pytest.raises(NotAuthenticError, match="arrived before"):
        judge_again(log)


def test_a_correction_leads_back_once(tmp_path: Path) -> None:
    log = put_right(tmp_path)
    log.salary(START + 2 * HOUR)
    with pytest.raises(NotAuthenticError, match="arrived before"):
        judge_again(log)


def test_a_clock_that_is_less_than_a_week_ahead_is_waited_for(tmp_path: Path) -> None:
    log = ClockAhead(tmp_path)
    log.salary(START + timedelta(days=6))
    reply = log.corrected(START + HOUR, START + timedelta(days=6))
    assert (reply.outcome, reply.document["code"]) == ("refused", "DATE_INVALID")
    judge_again(log)


def test_who_was_at_work_all_the_time_is_not_led_back_and_nothing_is_recorded_for_it(
    tmp_path: Path,
) -> None:
    log = ClockAhead(tmp_path)
    for day in range(1, 12):
        log.salary(START + timedelta(days=day))
    with pytest.raises(NotJudgedError, match="DATE_INVALID"):
        log.corrected(START + timedelta(days=1), START + timedelta(days=11))
    judge_again(log)
