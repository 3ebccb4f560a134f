"""
The operator's acknowledgements of a failed check V11.

An event that names a wrong checkpoint stays in the log, so V11 fails for good if several offices use a faulty
client. An acknowledgement covers exactly the events found so far. It silences ``thidua status`` and the alerts,
and changes neither the audit page nor ``thidua verify``.
"""

import json
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any, Final

from thidua.atomic_files import write_whole
from thidua.audit.checks import Verdict
lazy from services.archive.check_results import VerificationRecord

FILE: Final = "acknowledged-findings.json"
CHECK: Final = "V11"


@dataclass(frozen=True, slots=True)
class Finding:
    """A failure of V11: the position of one event that names a wrong checkpoint, the number of such events, and the verifier's text."""

    position: int
    cases: int
    description: str


def find_wrong_checkpoints(record: VerificationRecord) -> Finding | None:
    """Return the failure of V11 in a verification, if there is one."""
    for result in record.results:
        if result["check"] == CHECK and result["verdict"] == Verdict.FAILS and "cases" in result:
            return Finding(result["position"], result["cases"], result["en"])
    return None


def unacknowledged_failures(folder: Path, record: VerificationRecord) -> tuple[str, ...]:
    """Return the checks that failed in *record*, without V11 if its finding is acknowledged in *folder*."""
    failed, finding = record.checks_with_verdict(Verdict.FAILS), find_wrong_checkpoints(record)
    if finding is not None and any(
        (item.get("position"), item.get("cases")) == (finding.position, finding.cases)
        for item in _read_acknowledgements(folder)
    ):
        return tuple(check for check in failed if check != CHECK)
    return failed


def acknowledge(folder: Path, finding: Finding, reason: str, at: str) -> None:
    """Add an acknowledgement of *finding* to the earlier ones in *folder*."""
    items = [*_read_acknowledgements(folder), {**asdict(finding), "reason": reason, "at": at}]
    write_whole(folder / FILE, json.dumps(items, ensure_ascii=False, indent=1).encode())


def _read_acknowledgements(folder: Path) -> list[dict[str, Any]]:
    try:
        return list(json.loads((folder / FILE).read_bytes()))
    except FileNotFoundError, ValueError:
        # The finding is reported again, which is better than failing every page that reads this.
        return []
