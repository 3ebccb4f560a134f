"""The units that a year concerns: those that took part, those that can act, and those that are told of an event."""

from datetime import date
from typing import Final

from services.reporting.read_models.officers.leadership import read_judge_version
from services.reporting.read_models.registry.members import list_year_members, read_registry
from services.reporting.read_models.scoring.ranking import standings
from services.reporting.read_models.year.cycles import steps
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding.registry import Frame, active_members, members_since
lazy from services.reporting.engine.snapshot import ReadSnapshot

_RESULTS: Final = frozenset(
    kind.word()
    for kind in (
        u.RankingConsolidatedV3,
        u.RankingRechecked,
        b.RankingApproved,
        b.OutcomeDecided,
        b.TieDecided,
        b.TitleAgreed,
        b.ResultRechecked,
        b.CouncilVoted,
    )
)


def list_participants(read: ReadSnapshot, cycle: str, day: date) -> set[str]:
    """Return a year's members on *day*, and the other units that took a step in it."""
    ever = members_since(read_registry(read, cycle), Frame(cycle), date.min)
    # A pledge is often signed, or continued, before its year begins, and a signatory may leave in between.
    rows = read.rows(steps, cycle=cycle)
    took_part = (row["unit"] for row in rows if row["step"] != "pledge" or row["unit"] in ever)
    return {*list_year_members(read, cycle, day), *took_part}


def list_active_members(read: ReadSnapshot, cycle: str, day: date) -> tuple[str, ...]:
    """Return the units that can act in a year on *day*. Only these are summoned or asked for anything."""
    return active_members(read_registry(read, cycle), Frame(cycle), day, read_judge_version(read))


def list_audience(read: ReadSnapshot, cycle: str, event: str, day: date) -> list[str]:
    """
    Return the units that an event about a whole year concerns. *event* is its type's short name.

    They are the members on *day*. A result also concerns the former members that the year has ranked.
    """
    units = set(list_active_members(read, cycle, day))
    if event in _RESULTS:
        units.update(row["unit"] for row in read.rows(standings, cycle=cycle))
    return sorted(units)
