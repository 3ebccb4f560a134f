"""The changes to a unit's points for a scoring criterion, such as by a cross-check or a review, and which change applies."""

from __future__ import annotations

from decimal import Decimal
from typing import TYPE_CHECKING

from services.reporting.projections.scoring.scores import (
    findings,
    point_changes,
)
from thidua.contracts.base import format_points

if TYPE_CHECKING:
    from services.reporting.projected_entry import ProjectedEntry
    from services.reporting.rows import BufferedRows, Row


def put_points_change(
    entry: ProjectedEntry,
    rows: BufferedRows,
    key: tuple[str, str, str],
    criterion: str,
    points: Decimal,
    **details: str | None,
) -> None:
    """
    Store a change to a unit's points for one scoring criterion.

    The argument *key* identifies the change by unit, kind of change and name. The change sets the current
    points unless an existing change takes precedence.
    """
    unit, ground, name = key
    change = {
        "cycle": entry.subject,
        "unit": unit,
        "ground": ground,
        "criterion": criterion,
        "points": format_points(points),
        "rx": entry.effective_time,
        "position": entry.position,
        **details,
    }
    rows.put(point_changes, **change, name=name)
    current = rows.get(findings, entry.subject, unit, criterion)
    if current is None or _points_change_priority(change) >= _points_change_priority(current):
        rows.put(findings, **change)


def delete_points_changes(
    entry: ProjectedEntry, rows: BufferedRows, unit: str, **matching: str
) -> None:
    """Delete the matching changes to the points of *unit*, and restore the points that they had overridden."""
    for change in rows.where(point_changes, cycle=entry.subject, unit=unit, **matching):
        criterion = change["criterion"]
        rows.delete(point_changes, entry.subject, unit, change["ground"], change["name"])
        rest = rows.where(point_changes, cycle=entry.subject, unit=unit, criterion=criterion)
        if current := max(rest, key=_points_change_priority, default=None):
            rows.put(
                findings, **{column: current[column] for column in current if column != "name"}
            )
        else:
            rows.delete(findings, entry.subject, unit, criterion)


def _points_change_priority(change: Row) -> tuple[bool, int]:
    """
    Return the sort key that decides which of several changes to a criterion's points applies.

    An explicit decision overrides the points found when other units checked the score. A later decision
    overrides an earlier one.
    """
    return change["ground"] != "cross-check", change["position"]
