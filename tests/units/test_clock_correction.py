"""When the authority may set the log's clock back."""

from datetime import timedelta

from tests.support.story import local
from tests.units.scenarios import assert_refused, initial_scenario
from tests.units.year_2020 import MINISTRY
from thidua.clock import to_ms
from thidua.contracts import units as u
from thidua.deciding import Recorded
from thidua.deciding.arrivals import Arrivals
from thidua.deciding.log_control import check_log_control_event
from thidua.refusals import Code

RIGHT, WRONG = local("2020-03-01 08:00"), local("2031-01-01 08:00")
CORRECTION = u.ClockCorrected(reason="Đồng hồ máy chủ chạy sai")


def correction(story, right):
    return story.event(WRONG, MINISTRY, CORRECTION)._replace(time=right)


def test_only_a_real_logs_clock_is_corrected_and_only_if_it_is_far_ahead():
    real = initial_scenario(sandbox=False)

    assert real.judge.judge(correction(real, RIGHT), real.fold.view(), WRONG) == Recorded()
    assert_refused(real.when(WRONG, MINISTRY, CORRECTION), Code.DATE_INVALID)
    assert_refused(initial_scenario().when(WRONG, MINISTRY, CORRECTION), Code.STATE_FORBIDS)


def test_the_clock_is_not_set_back_behind_the_last_arrival_before_its_jump():
    story, arrivals = initial_scenario(sandbox=False), Arrivals()
    for moment in (RIGHT, WRONG):
        arrivals.take("units", to_ms(moment))
    later, earlier = (correction(story, RIGHT + timedelta(days=days)) for days in (30, -30))

    assert check_log_control_event(later, arrivals) is None
    assert_refused(check_log_control_event(earlier, arrivals), Code.DATE_INVALID)
