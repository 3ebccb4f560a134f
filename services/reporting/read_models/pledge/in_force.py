"""Which text of a pledge applies in a year, and from when it is in force."""

from datetime import date

from services.reporting.read_models.officers.leadership import judge_versions
from services.reporting.read_models.pledge.pledges import drafts, is_continued, pledges
from services.reporting.read_models.rulebook.rules import cycle_regulation
from thidua_server.rules.pledge import is_in_force_by_deadline
lazy from services.reporting.engine.rows import Row
lazy from services.reporting.engine.snapshot import ReadSnapshot


def current_draft(read: ReadSnapshot, cycle: str) -> Row | None:
    """Return the text that was opened for signing or continued from last year, or else the latest draft."""
    pledge = read.first(pledges, cycle=cycle)
    if pledge is None:
        return None
    for draft in reversed(read.rows(drafts, cycle=cycle)):
        if pledge["opened"] is None or draft["version"] == pledge["version"]:
            return draft
    return None


def targets_in_force(read: ReadSnapshot, cycle: str, day: date) -> list[Row]:
    """Return the drafted targets for which the judge accepts results on *day*."""
    draft = current_draft(read, cycle)
    if draft is None or not _is_in_force(read, cycle, day):
        return []
    return list(draft["targets"])


def _is_in_force(read: ReadSnapshot, cycle: str, day: date) -> bool:
    pledge = read.first(pledges, cycle=cycle)
    if pledge is None or pledge["opened"] is None:
        return False
    if is_continued(pledge) or pledge["concluded"] or pledge["sent"]:
        return True
    judge = read.first(judge_versions, service="pledges") or {"version": 1}
    return is_in_force_by_deadline(cycle_regulation(read, cycle, date.min), day, judge["version"])
