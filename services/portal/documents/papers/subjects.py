"""
Queries that list the subjects for which each kind of official document can be built.

A subject is what a document is about, such as a unit, a ballot or the whole year. The queries are cheap, so
that listing the documents is fast.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.reporting.projections.conference.conferences import conferences
from services.reporting.projections.dossiers import dossiers
from services.reporting.projections.pledge.pledges import launches, pledges
from services.reporting.projections.scoring.ranking import rankings
from services.reporting.projections.scoring.scores import sheets, teams
from services.reporting.projections.voting.ballots import ballots
from services.reporting.projections.year.cycles import steps

if TYPE_CHECKING:
    from collections.abc import Iterable

    from services.portal.documents.papers.facts import DocumentData

YEAR: Final = "ca-nam"
"""The subject of a document that covers the whole year."""


def _year_subject_if_condition_holds(condition: object) -> list[str]:
    return [YEAR] if condition else []


def _without_duplicates(codes: Iterable[str]) -> list[str]:
    return list(dict.fromkeys(codes))


def year_if_campaign_launched(facts: DocumentData) -> list[str]:
    """
    List what a document about the year's emulation campaign can be generated for.

    The result is the whole year once the campaign is launched, and is empty before that.
    """
    return _year_subject_if_condition_holds(facts.read.first(launches, cycle=facts.cycle))


def registered_units(facts: DocumentData) -> list[str]:
    """Return the units that have registered for the cycle."""
    rows = facts.read.rows(steps, cycle=facts.cycle, step="registration")
    return facts.sort_units_by_name(row["unit"] for row in rows)


def year_if_pledge_exists(facts: DocumentData) -> list[str]:
    """
    List what a document about the cluster's pledge can be generated for.

    The result is the whole year once the pledge is drafted, and is empty before that.
    """
    return _year_subject_if_condition_holds(facts.read.first(pledges, cycle=facts.cycle))


def current_and_former_members(facts: DocumentData) -> list[str]:
    """Return the cluster's member units, including those that took part in the year and have since left."""
    took_part = (row["unit"] for row in facts.read.rows(steps, cycle=facts.cycle))
    return facts.sort_units_by_name({*facts.units, *took_part})


def units_with_scoring_table(facts: DocumentData) -> list[str]:
    """Return all member units if the cycle has a scoring table."""
    return current_and_former_members(facts) if facts.rulebook else []


def year_if_scores_exist(facts: DocumentData) -> list[str]:
    """
    List what a document about the units' scores can be generated for.

    The result is the whole year if the cluster has member units and a scoring table, and is empty otherwise.
    """
    return _year_subject_if_condition_holds(units_with_scoring_table(facts))


def year_if_cross_checks_planned(facts: DocumentData) -> list[str]:
    """
    List what the plan for units to check each other's scores can be printed for.

    The result is the whole year once that plan exists, and is empty before that.
    """
    return _year_subject_if_condition_holds(facts.read.rows(teams, cycle=facts.cycle))


def cross_checked_units(facts: DocumentData) -> list[str]:
    """Return the units that have a cross-check team and have submitted their self-score."""
    scored = {row["unit"] for row in facts.read.rows(sheets, cycle=facts.cycle)}
    checks = (team["checks"] for team in facts.read.rows(teams, cycle=facts.cycle))
    return facts.sort_units_by_name({unit for units in checks for unit in units} & scored)


def year_if_ranking_exists(facts: DocumentData) -> list[str]:
    """
    List what a document about the ranking of units can be generated for.

    The result is the whole year once there is a ranking, and is empty before that.
    """
    return _year_subject_if_condition_holds(
        [row for row in facts.read.rows(rankings, cycle=facts.cycle) if row["rx"]]
    )


def convened_conferences(facts: DocumentData) -> list[str]:
    """Return the conferences that have a start date."""
    rows = facts.read.rows(conferences, cycle=facts.cycle)
    return [row["conference"] for row in rows if row["starts"]]


def opened_conferences(facts: DocumentData) -> list[str]:
    """Return the conferences that were opened."""
    rows = facts.read.rows(conferences, cycle=facts.cycle)
    return [row["conference"] for row in rows if row["opened"]]


def nominated_titles(facts: DocumentData) -> list[str]:
    """Return the titles and offices that have a nominee."""
    return _without_duplicates(row["about"] for row in facts.nominations) if facts.rulebook else []


def finished_ballots(facts: DocumentData) -> list[str]:
    """Return the ballots that are decided or void."""
    rows = facts.read.rows(ballots, cycle=facts.cycle)
    return [row["ballot"] for row in rows if row["state"] in ("decided", "void")]


def year_if_awards_proposed(facts: DocumentData) -> list[str]:
    """
    List what a document about award proposals can be generated for.

    The result is the whole year once the cluster has proposed an award, and is empty before that.
    """
    return _year_subject_if_condition_holds(facts.proposed_awards)


def proposed_units(facts: DocumentData) -> list[str]:
    """Return the units that the cluster proposed for an award."""
    return facts.sort_units_by_name({award.unit for award in facts.proposed_awards})


def units_with_returned_dossier(facts: DocumentData) -> list[str]:
    """Return the units whose award dossier the authority sent back as incomplete."""
    rows = facts.read.rows(dossiers, cycle=facts.cycle)
    return [row["unit"] for row in rows if row["returned"]]


def year_if_awards_decided(facts: DocumentData) -> list[str]:
    """
    List what a document about award decisions can be generated for.

    The result is the whole year once the authority has decided on an award, and is empty before that.
    """
    return _year_subject_if_condition_holds(
        [award for award in facts.awards if award.state != "proposed"]
    )
