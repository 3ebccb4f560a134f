"""The changes to a unit's points for a scoring criterion, such as by a cross-check or a review, and which change applies."""

from decimal import Decimal

from services.reporting.read_models.scoring.scores import (
    findings,
    point_changes,
)
from thidua.contracts.base import format_points
from thidua.deciding.rule_versions import CORRECTION_KEEPS_PLACE_SINCE
from thidua_server.rules.points import Score
lazy from services.reporting.engine.projected_entry import ProjectedEntry
lazy from services.reporting.engine.rows import BufferedRows, Row


def put_points_change(
    entry: ProjectedEntry,
    rows: BufferedRows,
    key: tuple[str, str, str],
    criterion: str,
    points: Decimal | None,
    value: Decimal | None,
    **details: str | int | None,
) -> None:
    """
    Store a change to a unit's points or measured value for one scoring criterion.

    The argument *key* identifies the change by unit, kind of change and name. The change becomes the current
    one unless an existing change takes precedence.
    """
    unit, ground, name = key
    original = rows.get(point_changes, entry.subject, *key) if entry.correction else None
    change = {
        "cycle": entry.subject,
        "unit": unit,
        "ground": ground,
        "name": name,
        "criterion": criterion,
        "points": format_optional_points(points),
        "value": format_optional_points(value),
        "rx": entry.effective_time,
        "position": entry.position,
        "first_at": original["first_at"] if original else entry.position,
        **details,
    }
    rows.put(point_changes, **change)
    if rows.get(findings, entry.subject, unit, criterion) is None:
        _put_finding(rows, change)
    else:
        _update_finding(entry, rows, unit, criterion)


def delete_points_changes(
    entry: ProjectedEntry, rows: BufferedRows, unit: str, **matching: str
) -> None:
    """Delete the matching changes to the points of *unit*, and restore the points that they had overridden."""
    for change in rows.where(point_changes, cycle=entry.subject, unit=unit, **matching):
        rows.delete(point_changes, entry.subject, unit, change["ground"], change["name"])
        _update_finding(entry, rows, unit, change["criterion"])


def format_optional_points(points: Decimal | None) -> str | None:
    """Format *points*, if there are any."""
    return None if points is None else format_points(points)


def score_of_change(change: Row, version: int) -> Score:
    """Return the score that a stored change gives, with its place under judge *version*."""
    points, value = (change[name] and Decimal(change[name]) for name in ("points", "value"))
    place = change["first_at" if version >= CORRECTION_KEEPS_PLACE_SINCE else "position"]
    return Score(change["criterion"], change["ground"], points, value, place)


def _update_finding(entry: ProjectedEntry, rows: BufferedRows, unit: str, criterion: str) -> None:
    changes = rows.where(point_changes, cycle=entry.subject, unit=unit, criterion=criterion)
    if changes:
        version = entry.rules_version
        _put_finding(rows, max(changes, key=lambda row: score_of_change(row, version).precedence))
    else:
        rows.delete(findings, entry.subject, unit, criterion)


def _put_finding(rows: BufferedRows, change: Row) -> None:
    rows.put(findings, **{column.name: change.get(column.name) for column in findings.columns})
