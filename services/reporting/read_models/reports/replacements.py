"""
The replacements that a unit may not have meant: by an older submission or withdrawal, or at the cost of its points.

Before judge version 12, an event that waited in a program's outbox could replace what a clerk sent meanwhile.
"""

from collections.abc import Sequence
from decimal import Decimal
from typing import NamedTuple

from services.reporting.read_models.log.corrections import Removal, list_removals, repeated_items
from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.officers.leadership import judge_versions
from services.reporting.read_models.recording.records import paper_records
from services.reporting.read_models.reports.sent_reports import sent_reports
from services.reporting.read_models.rulebook.rules import find_rulebook
from services.reporting.read_models.scoring.score_queries import read_reporting
from thidua.clock import local_day, parse_instant
from thidua.contracts import service_of
from thidua.deciding.late_deliveries import REPLACEABLE
from thidua.deciding.rule_versions import LATE_DELIVERY_REFUSED_SINCE
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot


class LostPoints(NamedTuple):
    """A criterion of punctuality, with the points of a replaced report and of the report in force."""

    criterion: str
    had: Decimal
    has: Decimal


class DoubtfulReplacement(NamedTuple):
    """
    The positions of a submission in force and of a version that it replaced.

    ``withdrawals`` is the number of reports to withdraw in order to restore that version; 0 if only a correction can.
    """

    unit: str
    in_force: int
    replaced: int
    replaces_newer: bool
    lost: list[LostPoints]
    withdrawals: int


def doubtful_replacements(read: ReadSnapshot, cycle: str) -> list[DoubtfulReplacement]:
    """Return a year's submissions that replaced a newer one, and its reports that cost a more punctual one its points."""
    found = []
    for positions in repeated_items(read, cycle, REPLACEABLE):
        *earlier, current = read.preload(timeline, "position", positions)
        versions = set(positions)
        reports = [
            row for row in read.rows(sent_reports, cycle=cycle) if row["position"] in versions
        ]
        losses = _lost_points(read, reports[:-1])
        newer = _newer_version(read, current, earlier)
        replaced = newer or max((at for at, lost in losses.items() if lost), default=None)
        if replaced is None:
            continue
        withdrawals = 0
        if replaced in losses:
            withdrawals = sum(row["position"] > replaced for row in reports)
        found.append(
            DoubtfulReplacement(
                current["unit"],
                current["position"],
                replaced,
                newer is not None,
                losses.get(replaced, []),
                withdrawals,
            )
        )
    return found


def late_withdrawals(read: ReadSnapshot, cycle: str) -> list[Removal]:
    """Return a year's withdrawals that were signed before what they removed, unless a still newer version is in force."""
    found = []
    for one in list_removals(read, cycle, REPLACEABLE):
        removed, withdrawal = read.preload(timeline, "position", [one.removed, one.withdrawal])
        if _newer_version(read, withdrawal, [removed]) is None:
            continue
        if one.in_force is not None and one.in_force > one.withdrawal:
            [current] = read.rows(timeline, position=one.in_force)
            if _newer_version(read, current, [removed]) is None:
                continue
        found.append(one)
    return found


def _newer_version(read: ReadSnapshot, current: Row, earlier: Sequence[Row]) -> int | None:
    """Return the last version that somebody else signed after *current*. An outbox may have delivered others in between."""
    judge = read.first(judge_versions, service=service_of(current["type"]))
    if (
        judge
        and judge["version"] >= LATE_DELIVERY_REFUSED_SINCE
        and judge["position"] < current["position"]
    ):
        return None
    for row in reversed(earlier):
        if parse_instant(row["time"]) <= parse_instant(current["time"]):
            continue
        # One key's events arrive in the order of signing, so a later time shows only that its clock was changed.
        if row["kid"] != current["kid"] or read.first(paper_records, position=row["position"]):
            return int(row["position"])
    return None


def _lost_points(read: ReadSnapshot, replaced: list[Row]) -> dict[int, list[LostPoints]]:
    """Return what a unit has lost since each of the *replaced* versions of one of its reports, by position."""
    rulebook = replaced and find_rulebook(read, replaced[0]["cycle"])
    if not rulebook:
        return {}
    unit = replaced[0]["unit"]
    now = read_reporting(read, replaced[0]["cycle"], unit)
    criteria = rulebook.rules.scoring.criteria_for_unit(unit).values()
    ladders = {f"{line.code} {line.name_vi}": line.ladder for line in criteria if line.ladder}
    losses = {}
    for row in replaced:
        day = local_day(parse_instant(row["rx"]))
        before = now._replace(days={**now.days, row["kind"]: day})
        compared = (
            LostPoints(name, before.points(ladder), now.points(ladder))
            for name, ladder in ladders.items()
        )
        losses[row["position"]] = [points for points in compared if points.has < points.had]
    return losses
