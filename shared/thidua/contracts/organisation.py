"""
A cluster's organisational settings: its terminology, how its officers are chosen and when its year begins.

The defaults match the behaviour before these settings existed: a *cụm* with one deputy, whose officers are
elected for a calendar year.
"""

from calendar import monthrange
from datetime import date, timedelta
from typing import Annotated, Final, Literal

from pydantic import Field

from thidua.contracts.base import Deadline, Name, Slug, Value
from thidua.words.terms import Terms

Leadership = Literal["vote", "rotation", "appointment"]
"""The method of choosing officers: election by the conference, rotation, or appointment by the authority."""


class Period(Value):
    """A reporting period: its name, the last month it covers, and the number of days after it to submit the report."""

    code: Slug
    name_vi: Name
    last_month: Annotated[int, Field(ge=1, le=12)]
    days: Annotated[int, Field(ge=0, le=366)]


class Organisation(Value):
    """
    A cluster's terminology and organisational settings.

    ``head_vi`` is the title of the person who heads a member unit and signs for it. ``deputies`` is the
    number of deputies. The cluster's year begins in ``first_month`` and is numbered by the calendar year of
    that month; ``year_vi`` names the kind of year (*học* for a school year: *năm học 2024–2025*).
    ``by_consent`` lists the titles that the conference may agree on without a ballot, and ``periods`` the
    reporting periods besides the half-year and the year.
    """

    kind_vi: Name = "Cụm"
    chair_vi: Name = "Cụm trưởng"
    deputy_vi: Name = "Cụm phó"
    head_vi: Name = "Giám đốc"
    deputies: Annotated[int, Field(ge=1, le=9)] = 1
    leadership: Leadership = "vote"
    first_month: Annotated[int, Field(ge=1, le=12)] = 1
    year_vi: Name | None = None
    by_consent: tuple[Slug, ...] = ()
    periods: tuple[Period, ...] = ()

    def due(self, period: Period, year: int) -> Deadline:
        """Return the deadline for the report on *period* in the cycle of *year*."""
        end_year = year if period.last_month >= self.first_month else year + 1
        last = date(end_year, period.last_month, monthrange(end_year, period.last_month)[1])
        return Deadline(date=last + timedelta(days=period.days), kind="at-latest")

    @property
    def terms(self) -> Terms:
        """The cluster's own terms for itself, its officers and its periods, for use in pages and documents."""
        return Terms(
            self.kind_vi,
            self.chair_vi,
            self.deputy_vi,
            self.year_vi or "",
            self.first_month,
            self.head_vi,
            tuple((period.code, period.name_vi) for period in self.periods),
        )


UNSAID: Final = Organisation()
"""The default organisation, used for a cluster whose authority has not set one."""
