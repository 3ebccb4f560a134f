"""Verification of an operator's log by ``thidua verify`` and by the JavaScript verifier."""

import json
import subprocess
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, NamedTuple

from tests.audit.copies import Copy
from thidua.tlog.policy import write_policy
lazy from tests.audit.dishonest import Operator

EXIT_CODES = {"holds": 0, "nothing": 0, "not-checked": 9, "fails": 4}
NEEDING_RULES = {"arrival-conflict", "event-wrongly-refused"}
"""What the JavaScript verifier reports as inconclusive, and ``thidua verify`` settles."""
NO_DIFFERENCE = "repair-no-difference"
DIFFERS = "repair-differs"


class Report(NamedTuple):
    """One verifier's ``--json`` output."""

    document: dict[str, Any]

    @property
    def checks(self) -> dict[str, int]:
        """The exit code that each check asks for, except V15: these archives publish no read models."""
        results = self.document["checks"]
        return {r["check"]: EXIT_CODES[r["verdict"]] for r in results if r["check"] != "V15"}

    @property
    def exit_code(self) -> int:
        return next((code for code in (4, 9) if code in self.checks.values()), 0)

    def __repr__(self) -> str:
        checks = {check: code for check, code in self.checks.items() if code}
        caveats = [(c["kind"], c["severity"], c["position"]) for c in self.document["caveats"]]
        return f"{checks} {[caveat for caveat in caveats if caveat[0] != 'root-key']}"


class Reports(NamedTuple):
    python: Report
    javascript: Report

    def disagreements(self) -> dict[str, tuple[int, int]]:
        """Return the checks on which the verifiers differ, except where the manual says that only the rules decide."""
        first, second = self.python.checks, self.javascript.checks
        if first["V13"] == 4:
            # Only one verifier can find a wrong decision, and it reads no further.
            return {}
        settled = {
            caveat["check"]
            for report in self
            for caveat in report.document["caveats"]
            if caveat["kind"] in NEEDING_RULES
        }
        return {
            check: (first[check], code)
            for check, code in second.items()
            if first[check] != code and not (code == 9 and check in settled)
        }


def as_saved_by_a_browser(kept: Iterable[str]) -> list[str]:
    """Return the lines of a browser's file: each event and receipt once, ordered by signature. A browser test checks this."""
    return sorted(set(kept), key=lambda token: token.split(".")[2])


@contextmanager
def both_verifiers(
    folder: Path, form: Callable[[list[str]], list[str]] = list, *, alone: bool = True
) -> Iterator[Callable[[Operator], dict[str, Reports]]]:
    """Yield a function that seals an operator's log in *folder*, and verifies it *alone* and with the receipts in some *form*."""
    command = ["node", Path(__file__).with_name("verify_many.mjs")]
    pipe = subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, encoding="utf-8") as node:

        def verify(operator: Operator, kept: list[str]) -> Reports:
            policy = write_policy(operator.policy)
            task = {"folder": str(folder), "policy": policy, "receipts": "\n".join(kept)}
            print(json.dumps(task), file=node.stdin, flush=True)
            try:
                first = operator.audit(folder, kept).document()
            finally:
                # An answer that is left unread would be taken for the next log's.
                second = json.loads(node.stdout.readline())
            return Reports(Report(first), Report(second))

        def seal_and_verify(operator: Operator) -> dict[str, Reports]:
            Copy(folder, operator.signer, operator.policy).sealed_again(operator.raw)
            reports = {"with receipts": verify(operator, form(operator.kept))}
            if not alone:
                return reports
            if not operator.kept:
                return {"alone": reports["with receipts"], **reports}
            return {"alone": verify(operator, []), **reports}

        yield seal_and_verify


class RepairAudit(NamedTuple):
    """The kind and the English text of the finding on a repair, and its items by kind."""

    kind: str
    text: str
    items: dict[str, list[str]]


@contextmanager
def auditing_repairs(folder: Path) -> Iterator[Callable[[Operator], RepairAudit]]:
    """Yield a function that audits a log whose receipts show a restore's loss. That, and nothing else, must leave it open."""
    with both_verifiers(folder, alone=False) as verify:

        def audit(operator: Operator) -> RepairAudit:
            python, javascript = verify(operator)["with receipts"]
            assert javascript.exit_code == 9, javascript
            assert {check: code for check, code in python.checks.items() if code} == {"V18": 9}
            first = python.document["loss"][0]
            items: dict[str, list[str]] = {}
            for item in first["items"]:
                items.setdefault(item["kind"], []).append(f"{item['office']}: {item['en']}")
            return RepairAudit(first["kind"], first["en"], items)

        yield audit
