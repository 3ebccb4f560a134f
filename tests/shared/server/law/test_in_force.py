from datetime import date

import pytest

from thidua.contracts import units as u
from thidua_server.law import in_force as law
from thidua_server.rules.working_days import is_weekend


@pytest.mark.parametrize("year", [2026, 2027])
def test_a_known_calendar_can_be_published_as_it_stands(year: int) -> None:
    known = law.calendar(year)
    assert known is not None
    holidays, worked = [one.day for one in known.holidays], [one.day for one in known.worked]
    assert all(day.year == year and not is_weekend(day) for day in holidays)
    assert all(is_weekend(day) for day in worked)
    assert len({*holidays, *worked}) == len(holidays) + len(worked)
    assert u.CalendarPublishedV2(
        year=year, holidays=tuple(holidays), worked=tuple(worked), basis=known.basis
    )


def test_of_a_year_that_nobody_announced_nothing_is_said() -> None:
    assert law.calendar(2028) is None


def test_each_day_has_the_figures_of_its_own_time() -> None:
    before, after = law.salary(date(2026, 6, 30)), law.salary(date(2026, 7, 1))
    assert before is not None
    assert after is not None
    assert (before.amount, after.amount) == (2_340_000, 2_530_000)
    assert law.salary(date(2001, 1, 1)) is None


def test_the_law_of_october_2026_has_no_figure_of_the_one_before_it() -> None:
    now, former = law.regime(date(2026, 10, 1)), law.figures_before(date(2026, 10, 1))
    assert now is not None
    assert former is not None
    assert now.figures == ()
    assert former.last == date(2026, 9, 30)
    assert {one.of for one in former.figures} == {"titles/multiple", "reward_step", "suspended"}
