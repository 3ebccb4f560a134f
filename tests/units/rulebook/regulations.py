"""Variants of the regulation, and extensions of its deadlines."""

from tests.units import year_2020 as year
from thidua.contracts import units as u
from thidua.contracts import upcast


def regulation(**changed):
    return upcast(year.regulation()).model_copy(update=changed)


def extension(last_day, deadline="registration"):
    return u.DeadlineExtended(deadline=deadline, last_day=last_day, reason="Mưa lũ")
