"""What there is a paper about, kind by kind: read from a table or two, so that a list of all papers is quick."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.reporting.projections.ballots import ballots
from services.reporting.projections.conferences import conferences
from services.reporting.projections.cycles import steps
from services.reporting.projections.dossiers import dossiers
from services.reporting.projections.pledges import launches, pledges
from services.reporting.projections.ranking import rankings
from services.reporting.projections.scores import sheets, teams

if TYPE_CHECKING:
    from collections.abc import Iterable

    from services.portal.documents.papers.facts import Facts

YEAR: Final = "ca-nam"
"""What a paper about the whole year is about."""


def _once(found: object) -> list[str]:
    return [YEAR] if found else []


def _distinct(codes: Iterable[str]) -> list[str]:
    return list(dict.fromkeys(codes))


def launched(facts: Facts) -> list[str]:
    """The year, once its movement is launched."""
    return _once(facts.read.one(launches, cycle=facts.cycle))


def registered(facts: Facts) -> list[str]:
    """The units that have registered."""
    return [row["unit"] for row in facts.read.rows(steps, cycle=facts.cycle, step="registration")]


def pledged(facts: Facts) -> list[str]:
    """The year, once a pledge is drafted."""
    return _once(facts.read.one(pledges, cycle=facts.cycle))


def members(facts: Facts) -> list[str]:
    """Every member."""
    return facts.units


def scoring(facts: Facts) -> list[str]:
    """Every member, once there is a scoring table."""
    return facts.units if facts.rulebook else []


def scored_at_all(facts: Facts) -> list[str]:
    """The year, once it has members and a scoring table."""
    return _once(scoring(facts))


def planned(facts: Facts) -> list[str]:
    """The year, once cross-checks are planned."""
    return _once(facts.read.rows(teams, cycle=facts.cycle))


def checked(facts: Facts) -> list[str]:
    """The units that a team checks and that have scored themselves."""
    scored = {row["unit"] for row in facts.read.rows(sheets, cycle=facts.cycle)}
    checks = (team["checks"] for team in facts.read.rows(teams, cycle=facts.cycle))
    return sorted({unit for units in checks for unit in units} & scored)


def ranked(facts: Facts) -> list[str]:
    """The year, once there is a ranking."""
    return _once([row for row in facts.read.rows(rankings, cycle=facts.cycle) if row["rx"]])


def convened(facts: Facts) -> list[str]:
    """The conferences with a day."""
    rows = facts.read.rows(conferences, cycle=facts.cycle)
    return [row["conference"] for row in rows if row["starts"]]


def held(facts: Facts) -> list[str]:
    """The conferences that were opened."""
    rows = facts.read.rows(conferences, cycle=facts.cycle)
    return [row["conference"] for row in rows if row["opened"]]


def nominated(facts: Facts) -> list[str]:
    """The titles and offices somebody is nominated for."""
    return _distinct(row["about"] for row in facts.nominations) if facts.rulebook else []


def counted(facts: Facts) -> list[str]:
    """The ballots that came to an end."""
    rows = facts.read.rows(ballots, cycle=facts.cycle)
    return [row["ballot"] for row in rows if row["state"] in ("decided", "void")]


def proposed_at_all(facts: Facts) -> list[str]:
    """The year, once the cluster has proposed somebody."""
    return _once(facts.proposed)


def proposed(facts: Facts) -> list[str]:
    """The units that the cluster proposed for something."""
    return sorted({award.unit for award in facts.proposed})


def returned(facts: Facts) -> list[str]:
    """The units whose dossier was returned."""
    rows = facts.read.rows(dossiers, cycle=facts.cycle)
    return [row["unit"] for row in rows if row["returned"]]


def decided(facts: Facts) -> list[str]:
    """The year, once the authority has decided on somebody."""
    return _once([award for award in facts.awards if award.state != "proposed"])


def granted(facts: Facts) -> list[str]:
    """The titles that are proposed or decided for somebody."""
    return _distinct(one.award for one in facts.awards if one.state in ("proposed", "decided"))
