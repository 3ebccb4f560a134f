"""Arrivals never go back, but once for each service after a clock that was far ahead was put right."""

from thidua.deciding.arrivals import Arrivals

DAY = 86_400_000
NOW = 1_000 * DAY
WRONG = NOW + 400 * DAY


def jumped(*services: str) -> Arrivals:
    """All was well until now; then these services got an arrival that lies 400 days ahead."""
    arrivals = Arrivals()
    for service in ("units", "ballots"):
        assert arrivals.take(service, NOW)
    for service in services:
        assert arrivals.take(service, WRONG)
    return arrivals


def test_an_arrival_before_the_last_one_is_none() -> None:
    arrivals = jumped("units")
    assert not arrivals.take("units", NOW + DAY)
    assert arrivals.take("ballots", NOW + DAY)
    assert arrivals.take("units", WRONG)


def test_after_a_correction_each_service_goes_back_once_to_the_right_time() -> None:
    arrivals = jumped("units", "ballots")
    arrivals.correct(NOW + DAY, WRONG)
    assert not arrivals.take("units", NOW + DAY - 1)
    for service in ("units", "ballots"):
        # What was stamped before the correction may still come.
        assert arrivals.take(service, WRONG)
        assert arrivals.take(service, NOW + DAY)
        assert not arrivals.take(service, NOW + DAY - 1)
        assert arrivals.take(service, NOW + 2 * DAY)


def test_nobody_goes_back_to_before_what_had_arrived_until_the_clock_jumped() -> None:
    arrivals = jumped("units")
    arrivals.correct(NOW - 3 * DAY, WRONG)
    assert not arrivals.take("units", NOW - 1)
    assert arrivals.take("units", NOW)


def test_where_others_were_at_work_no_limit_is_opened_again() -> None:
    arrivals = Arrivals()
    for day in range(30):
        assert arrivals.take("units", NOW + day * DAY)
    arrivals.correct(NOW + 10 * DAY, NOW + 29 * DAY)
    assert arrivals.after_correction(NOW + 10 * DAY, NOW + 29 * DAY, ("units",)) == {}
    assert not arrivals.take("units", NOW + 28 * DAY)


def test_a_correction_is_of_no_use_months_later() -> None:
    arrivals = jumped("units")
    arrivals.correct(NOW + DAY, WRONG)
    assert arrivals.take("ballots", NOW + 90 * DAY)
    assert not arrivals.take("ballots", NOW + 89 * DAY)


def test_a_service_whose_first_event_came_by_the_wrong_clock_goes_back_too() -> None:
    arrivals = jumped("units")
    assert arrivals.take("pledges", WRONG)
    arrivals.correct(NOW + DAY, WRONG)
    assert arrivals.take("pledges", NOW + DAY)


def test_what_the_server_stamps_by_after_a_correction_may_stand() -> None:
    arrivals = jumped("units")
    going_on = arrivals.after_correction(NOW + DAY, WRONG, ("units", "ballots", "pledges"))
    assert going_on == {"units": NOW + DAY, "ballots": NOW, "pledges": NOW}
    assert not arrivals.take("units", NOW + DAY)
    arrivals.correct(NOW + DAY, WRONG)
    assert all(arrivals.take(service, at) for service, at in going_on.items())
