"""Only the judges' rules and the seats' standing read an officer's status. Everything else reads a ``Seat``."""

import re
from pathlib import Path
from typing import get_args, get_type_hints

import pytest

from tests.support.paths import SOURCE_FOLDERS
from thidua.deciding.registry import Officer

ROOT = Path(__file__).parent.parent
STATUSES = get_args(get_type_hints(Officer)["status"])
OF_OFFICERS_ONLY = set(STATUSES) - {"refused", "ended"}
"""Files, keys and events are refused or ended too, so those two count only in a file that deals with officers."""
READERS = {
    "shared/thidua/deciding/dated_officers.py",
    "shared/thidua/deciding/officers.py",
    "shared/thidua_server/rules/seats.py",
    "shared/thidua/deciding/registry.py",
    # The rules of released judge versions
    "services/ballots/domain/event_context.py",
    "services/ballots/domain/officers.py",
    "services/ballots/domain/voting/ties.py",
    "services/pledges/domain/pledge/derived_events.py",
    # The audit of a tie-break, which repeats such a rule
    "services/tools/auditing/equal_totals.py",
    # The read model that stores the statuses, and its rows as the API lists them
    "services/reporting/read_models/officers/officers.py",
    "services/reporting/read_models/officers/seats.py",
}


def reads_status(text):
    names = STATUSES if re.search(r"(?i)officer|\bchair\b|\bdeput", text) else OF_OFFICERS_ONLY
    value = rf"""["'](?:{"|".join(names)})["']"""
    operator = r"""(?:[=!]=|(?:not )?in\b|, *["'](?:eq|ne|equalto|in)["'] *,)"""
    patterns = (
        rf"""status["']?\]? *{operator}[^\n]*{value}""",
        rf"{value} *[=!]= *\S*status",
        r"match \S*(?:officer|chair|deputy|step)\.status",
        r"\bis_in_office\b|\bSTATUS_AFTER\[.*\] *[=!]=|[=!]= *STATUS_AFTER",
    )
    return any(re.search(pattern, text) for pattern in patterns)


@pytest.mark.parametrize(
    "line",
    [
        'frame.chair.status != "refused"',
        'if officer.status in {"ended"}:',
        'row["status"] == "elected"',
        '"recognised" == step.status',
        "match officer.status:",
        "holder.is_in_office",
        """officers.history|selectattr("status", "eq", "ended")""",
    ],
)
def test_a_comparison_is_found(line):
    assert reads_status(line)


def test_no_other_file_compares_an_officers_status():
    files = (
        path
        for folder in SOURCE_FOLDERS
        for suffix in ("py", "html")
        for path in (ROOT / folder).rglob(f"*.{suffix}")
    )
    found = {str(path.relative_to(ROOT)) for path in files if reads_status(path.read_text("utf-8"))}

    assert found == READERS, "Ask read_seats or Ledger.seats, and match the seat's state."
