"""The stored results of the archive's self-verification, and the status indicators that summarise them on web pages."""

import json
from collections import Counter
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any, Final

from thidua.atomic_files import write_whole
from thidua.audit.caveats import Severity
from thidua.audit.checks import CHECKS, Verdict

FILE: Final = "checks.json"
MAX_STORED_CHECKS: Final = 20
"""The number of past verifications that are kept. Only the latest keeps its detailed results."""

INDICATOR_CHECKS: Final[dict[str, tuple[str, ...]]] = {
    "chain": ("V01", "V02", "V05", "V08", "V09", "V10", "V11"),
    "signatures": ("V03", "V04", "V06", "V07", "V12"),
    "figures": ("V13", "V14", "V15", "V16"),
}
"""The numbered ``thidua verify`` checks that each status indicator summarises."""


@dataclass(frozen=True, slots=True)
class VerificationRecord:
    """One verification of the archive: its end time, the tree size and root hash, and the result of each check."""

    at: str
    position: int
    root: str
    verdict: str
    witnesses: tuple[str, ...] = ()
    results: tuple[dict[str, Any], ...] = ()

    def checks_with_verdict(self, verdict: Verdict) -> tuple[str, ...]:
        """Return the numbers of the checks that ended with *verdict*."""
        return tuple(result["check"] for result in self.results if result["verdict"] == verdict)


@dataclass(frozen=True, slots=True)
class StatusIndicator:
    """
    A status indicator that summarises a group of verification checks.

    ``state`` is ``holds``, ``fails``, ``not-checked``, or ``stored`` if no verification has run yet.
    ``results`` lists the underlying checks, and ``position`` is the first failing log position, if any.
    """

    name: str
    state: str
    results: tuple[dict[str, Any], ...] = ()
    position: int | None = None


def read_checks(folder: Path) -> list[VerificationRecord]:
    """Return the stored verifications, newest first, or an empty list if there are none."""
    try:
        stored = json.loads((folder / FILE).read_bytes())
    except FileNotFoundError:
        return []
    return [
        VerificationRecord(
            **{
                **fields,
                "witnesses": tuple(fields["witnesses"]),
                "results": tuple(fields["results"]),
            }
        )
        for fields in stored
    ]


def store_check(folder: Path, check: VerificationRecord) -> None:
    """Store *check* as the latest verification, and drop the detailed results of earlier ones."""
    earlier = [{**asdict(previous), "results": ()} for previous in read_checks(folder)]
    kept = [asdict(check), *earlier][:MAX_STORED_CHECKS]
    write_whole(folder / FILE, json.dumps(kept, ensure_ascii=False).encode())


def check_result_from_report(
    document: dict[str, Any], at: str, witnesses: tuple[str, ...]
) -> VerificationRecord:
    """Build a :class:`VerificationRecord` from the JSON report of ``thidua verify``."""
    if document["fails"]:
        verdict = Verdict.FAILS
    else:
        verdict = Verdict.HOLDS if document["holds"] else Verdict.NOT_CHECKED
    # A result describes only its earliest failure, so only this number reveals a further one.
    cases: Counter[str] = Counter()
    for caveat in document["caveats"]:
        if caveat["severity"] == Severity.FAILURE:
            cases[caveat["check"]] += caveat["count"]
    details: dict[str, dict[str, Any]] = {check: {"cases": count} for check, count in cases.items()}
    for caveat in document["caveats"]:
        if unexplained := caveat.get("unexplained"):
            detail = details.setdefault(caveat["check"], {})
            detail["unexplained"] = unexplained
            if caveat["severity"] == Severity.WARNING:
                detail["doubted_by"] = min(unexplained)
    return VerificationRecord(
        at=at,
        position=document["size"],
        root=document["root"],
        verdict=str(verdict),
        witnesses=witnesses,
        results=tuple(result | details.get(result["check"], {}) for result in document["checks"]),
    )


def status_indicators(
    check: VerificationRecord | None, *, tables_differ: bool = False
) -> list[StatusIndicator]:
    """
    Return the three status indicators that summarise one verification of the archive for web pages.

    If no verification has run yet, each has the state ``stored``, meaning archived but not verified.
    With *tables_differ*, the indicator for the figures fails whatever the verification found.
    """
    by_code = {result["check"]: result for result in check.results} if check else {}
    indicators = {
        name: _build_indicator(name, [by_code[code] for code in checks if code in by_code])
        if check
        else StatusIndicator(name, "stored")
        for name, checks in INDICATOR_CHECKS.items()
    }
    if tables_differ:
        indicators["figures"] = replace(indicators["figures"], state="fails")
    return list(indicators.values())


def _build_indicator(name: str, results: list[dict[str, Any]]) -> StatusIndicator:
    labelled = tuple({**result, **_labels_for_checks(result["check"])} for result in results)
    failing = [result for result in results if result["verdict"] == Verdict.FAILS]
    if failing:
        positions = [result["position"] for result in failing if result["position"] is not None]
        return StatusIndicator(name, "fails", labelled, min(positions, default=None))
    passing_verdicts = {str(Verdict.HOLDS), str(Verdict.NOTHING)}
    all_passed = results and all(result["verdict"] in passing_verdicts for result in results)
    return StatusIndicator(name, "holds" if all_passed else "not-checked", labelled)


def _labels_for_checks(check: str) -> dict[str, str]:
    labels = CHECKS[check]
    return {
        "title_vi": labels.title_vi,
        "title_en": labels.title_en,
        "proves_vi": labels.proves_vi,
        "proves_en": labels.proves_en,
    }
