"""The names and kinds of the targets in every draft of a pledge, for describing earlier log entries."""

from services.reporting.read_models.pledge.pledges import drafts
from thidua.contracts.pass_fail import is_pass_fail_limit
lazy from services.reporting.engine.snapshot import ReadSnapshot


def target_names(read: ReadSnapshot, cycle: str) -> dict[str, str]:
    """Return the names of a cycle's pledge targets, by target code."""
    draft_rows = sorted(read.rows(drafts, cycle=cycle), key=lambda row: row["version"])
    return {target["target"]: target["name_vi"] for row in draft_rows for target in row["targets"]}


def pass_fail_targets(read: ReadSnapshot, cycle: str) -> set[str]:
    """Return the codes of a cycle's pass/fail targets, in any version of its pledge."""
    return {
        target["target"]
        for row in read.rows(drafts, cycle=cycle)
        for target in row["targets"]
        if is_pass_fail_limit(target["sense"], target["value"], target["measure"])
    }
