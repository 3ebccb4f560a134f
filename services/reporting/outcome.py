"""A summary of a cycle's results from the read models, as printed by the demo."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from services.reporting.projections.awards import awards_of
from services.reporting.projections.ballot_queries import ballots_of
from services.reporting.projections.classes import classes_of
from services.reporting.projections.officers import officers_of
from services.reporting.projections.pledge_queries import pledge
from services.reporting.projections.ranking import ranking
from services.reporting.projections.timeline import entries_by_outcome
from services.reporting.snapshot import read_snapshot

if TYPE_CHECKING:
    from sqlalchemy import Engine


def outcome(engine: Engine, cycle: str) -> dict[str, Any]:
    """
    Return the results of *cycle* (one year of a cluster).

    They are the ranking, ballots, awards and total reward money, and the next year's officers and pledge.
    ``classes`` is included only if units are graded into performance classes that year. ``entries``,
    ``recorded`` and ``refused`` are counts over the whole log up to ``position``.
    """
    cluster, _, year = cycle.rpartition("/")
    next_cycle = f"{cluster}/{int(year) + 1}"
    with read_snapshot(engine) as read:
        officers = officers_of(read, next_cycle)
        next_pledge = pledge(read, next_cycle)
        ranked = ranking(read, cycle)
        awards = awards_of(read, cycle)
        classes = classes_of(read, cycle)
        unit_classes = (
            [{"unit": row.unit, "class": row.unit_class} for row in classes.units]
            if classes
            else []
        )
        entry_counts = entries_by_outcome(read)
        return {
            "cycle": cycle,
            "chair": officers.chair.unit if officers.chair else None,
            "deputy": officers.deputy.unit if officers.deputy else None,
            "deputies": [deputy.unit for deputy in officers.deputies],
            "signatures": len(next_pledge.signed) if next_pledge else 0,
            "ranking": [
                {"unit": line.unit, "total": line.total, "rank": line.rank}
                for line in (ranked.rows if ranked else [])
            ],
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
                for ballot in ballots_of(read, cycle)
            ],
            "awards": [
                {"unit": award.unit, "award": award.award, "state": award.state}
                for award in awards.rows
            ],
            "reward_total": awards.reward_total,
            "entries": read.position,
            "recorded": entry_counts["recorded"],
            "refused": entry_counts["refused"] + entry_counts["said"],
            "position": read.position,
        }
