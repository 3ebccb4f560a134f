"""
Lookup of legal values (holidays, base salary, regulations) by the date on which they apply.

The JSON files in this package are compiled by hand from the legal texts. A value that was not checked against
the text in force is omitted, and forms ask the user for it. ``sure`` records the source of each included
value.
"""

from collections.abc import Collection, Iterable, Mapping
from copy import deepcopy
from datetime import date
from functools import cache
from importlib.resources import files
from typing import Annotated, Any, Final, Literal

from pydantic import BaseModel, ConfigDict, Field, TypeAdapter

Sure = Literal["text", "quoted", "reported"]
"""The source of a value: the legal text itself, an official quotation of it, or a secondary report."""


class _LegalDataModel(BaseModel):
    model_config = ConfigDict(frozen=True, extra="forbid")


class Dated(_LegalDataModel):
    """A legal provision that is valid from a start date and, if known, until an end date."""

    since: Annotated[date, Field(alias="from")]
    last: Annotated[date | None, Field(alias="to")] = None
    basis: str

    def holds(self, day: date) -> bool:
        """Return whether the provision is in force on *day*."""
        return self.since <= day and (self.last is None or day <= self.last)


class DayOff(_LegalDataModel):
    """A public holiday or a working weekend day, with its reason and legal basis."""

    day: date
    why: str
    basis: str
    sure: Sure


class Calendar(_LegalDataModel):
    """A year's holidays that fall on working days, and the weekend days worked to make up for days off."""

    basis: str
    holidays: tuple[DayOff, ...]
    worked: tuple[DayOff, ...]


class Salary(Dated):
    """The base salary (*lương cơ sở*) in đồng a month."""

    amount: int
    sure: Sure


class LawFigure(_LegalDataModel):
    """
    A description, in Vietnamese and English, of the value that the law prescribes for one field of a regulation.

    ``of`` is the name of that field.
    """

    of: str
    vi: str
    en: str
    basis: str
    sure: Sure


class Regime(Dated):
    """A law with its implementing decree and circular, and the values that were checked against those texts."""

    figures: tuple[LawFigure, ...]
    citations: tuple[str, ...] = ()
    """The texts as a document cites them, with the dates and subjects that are known."""


class Template(_LegalDataModel):
    """
    The default form values for setting up one kind of cluster.

    A template contains only names; the authority and the cluster supply numbers, dates and percentages.
    """

    name_vi: str
    name_en: str
    organisation: dict[str, Any]
    regulation: dict[str, Any]
    rulebook: dict[str, Any]


USUAL: Final = "cum-so"
"""The code of the default cluster template."""


class _HolidayCalendars(_LegalDataModel):
    as_of: date
    years: dict[int, Calendar]


_REGIMES: Final = TypeAdapter(tuple[Regime, ...])
_SALARIES: Final = TypeAdapter(tuple[Salary, ...])


def calendar(year: int) -> Calendar | None:
    """Return the holidays announced so far for *year*, or ``None`` if there is no data for that year."""
    return _load_calendars().years.get(year)


def calendars_as_of() -> date:
    """Return the date up to which holiday announcements were checked."""
    return _load_calendars().as_of


def salary(day: date) -> Salary | None:
    """Return the base salary in force on *day*, or ``None``."""
    return _latest_in_force(_SALARIES.validate_json(read_json_text("salaries")), day)


def regime(day: date) -> Regime | None:
    """Return the law on emulation and commendation in force on *day*, or ``None``."""
    return _latest_in_force(_load_regimes(), day)


def figures_before(day: date) -> Regime | None:
    """
    Return the latest law that precedes the one in force on *day* and whose prescribed values are on file.

    Return ``None`` if there is no such law.
    """
    current = regime(day)
    earlier = [
        candidate
        for candidate in _load_regimes()
        if candidate.figures and current is not None and candidate.since < current.since
    ]
    return earlier[-1] if earlier else None


@cache
def templates() -> Mapping[str, Template]:
    """Return the cluster templates by code, with the default first."""
    folder = files("thidua_server.law").joinpath("templates")
    codes = sorted(
        (path.name.removesuffix(".json") for path in folder.iterdir()), key=_template_sort_key
    )
    return {
        code: Template.model_validate_json(read_json_text(f"templates/{code}")) for code in codes
    }


def starting_point(
    event: Literal["organisation", "regulation", "rulebook"], template: str = USUAL
) -> dict[str, Any]:
    """Return the default form values that a cluster template provides for a first organisation, regulation or rulebook."""
    values: dict[str, Any] = getattr(templates()[template], event)
    return deepcopy(values)


def template_with(titles: Collection[str]) -> str:
    """
    Return the code of the template whose award titles match *titles*, or that of the default template.

    A cluster's rulebook can then start from the same template as its authority's regulation.
    """
    return next(
        (
            code
            for code, template in templates().items()
            if {*titles} >= {title["code"] for title in template.regulation["titles"]}
        ),
        USUAL,
    )


def _template_sort_key(code: str) -> tuple[bool, str]:
    return code != USUAL, code


def _latest_in_force[D: Dated](rows: Iterable[D], day: date) -> D | None:
    return next((row for row in reversed([*rows]) if row.holds(day)), None)


@cache
def _load_regimes() -> tuple[Regime, ...]:
    return _REGIMES.validate_json(read_json_text("regimes"))


@cache
def _load_calendars() -> _HolidayCalendars:
    return _HolidayCalendars.model_validate_json(read_json_text("calendars"))


def read_json_text(name: str) -> str:
    return files("thidua_server.law").joinpath(f"{name}.json").read_text(encoding="utf-8")
