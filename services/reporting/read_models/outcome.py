"""A summary of a cycle's results from the read models, as printed by the demo."""

from collections.abc import Sequence
from dataclasses import asdict
from typing import Any

lazy from sqlalchemy import Engine

from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.awards.award_queries import Award, read_awards
from services.reporting.read_models.classes import read_performance_classes
from services.reporting.read_models.log.timeline import count_entries_by_outcome
from services.reporting.read_models.officers.seats import read_seats
from services.reporting.read_models.pledge.pledge_queries import find_pledge
from services.reporting.read_models.scoring.ranking import find_ranking
from services.reporting.read_models.voting.ballot_queries import list_ballots
from services.reporting.read_models.voting.outdated import outdated_results
lazy from services.reporting.engine.outdated_marks import OutdatedResult


def read_cycle_outcome(
    engine: Engine, cycle: str, marks: Sequence[OutdatedResult] | None = None
) -> dict[str, Any]:
    """
    Return the results of *cycle* (one year of a cluster).

    They are the ranking, ballots, awards and total reward money, and the next year's officers and pledge.
    ``classes`` is included only if units are graded into performance classes that year, and
    ``outdated`` only if a result is outdated. ``entries``, ``recorded`` and ``refused`` are counts over the
    whole log up to ``position``. A caller that can compare the filed papers passes all the *marks*.
    """
    cluster, _, year = cycle.rpartition("/")
    next_cycle = f"{cluster}/{int(year) + 1}"
    with read_snapshot(engine) as read:
        holders = [seat for seat in read_seats(read, next_cycle) if seat.holder]
        chairs = [seat.holder for seat in holders if seat.office == "chair"]
        deputies = [seat.holder for seat in holders if seat.office == "deputy"]
        next_pledge = find_pledge(read, next_cycle)
        ranked = find_ranking(read, cycle)
        ranking = (
            [{"unit": row.unit, "total": row.total, "rank": row.rank} for row in ranked.rows]
            if ranked
            else []
        )
        awards = read_awards(read, cycle)
        classes = read_performance_classes(read, cycle)
        unit_classes = (
            [{"unit": row.unit, "class": row.unit_class} for row in classes.units]
            if classes
            else []
        )
        marks = outdated_results(read, cycle) if marks is None else marks
        outdated = [asdict(result) for result in marks]
        entry_counts = count_entries_by_outcome(read)
        return {
            "cycle": cycle,
            "chair": next(iter(chairs), None),
            "deputy": next(reversed(deputies), None),
            "deputies": deputies,
            "signatures": len(next_pledge.signed_units) if next_pledge else 0,
            "ranking": ranking,
            **({"classes": unit_classes} if classes else {}),
            "ballots": [
                {
                    "ballot": ballot.ballot,
                    "subject": ballot.about,
                    "mode": ballot.mode,
                    "issued": ballot.issued,
                    "returned": ballot.returned,
                    "valid": ballot.valid,
                    "votes": {unit: n for unit, n in ballot.votes.items() if n},
                    "threshold": ballot.needed,
                    "passed": ballot.passed,
                }
                for ballot in list_ballots(read, cycle)
            ],
            "awards": [_describe_award(award) for award in awards.rows],
            **({"outdated": outdated} if outdated else {}),
            "reward_total": awards.reward_total,
            "entries": read.position,
            "recorded": entry_counts["recorded"],
            "refused": entry_counts["refused"] + entry_counts["said"],
            "position": read.position,
        }


def _describe_award(award: Award) -> dict[str, str]:
    """Return an award's state, and its ``progress`` if that says more, such as ``rejected``."""
    described = {"unit": award.unit, "award": award.award, "state": award.state}
    if award.progress.state != award.state:
        described["progress"] = award.progress.state
    return described
