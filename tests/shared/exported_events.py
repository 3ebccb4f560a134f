"""Writes ``thidua.events`` from the contracts, because type checkers need each name spelt out."""

import subprocess
import sys
from pathlib import Path

from thidua.contracts import CONTRACTS, event_of
from thidua.contracts.base import Evidence

PATH = Path(__file__).parents[2] / "shared" / "thidua" / "events.py"
HEAD = '''"""
The model of every event type, named after the type: ``report-submitted`` is ``ReportSubmitted``.

A name stands for all versions of its type, and loads its topic on first use. ``make golden`` generates this file.
"""
'''


def exported():
    """Return the newest class for each name."""
    evidence = Evidence
    while evidence.__subclasses__():
        evidence = evidence.__subclasses__()[0]
    events = {
        contract.data.word().title().replace("-", ""): event_of(wire_type)
        for wire_type, contract in CONTRACTS.items()
    }
    return {"Evidence": evidence, **events}


def source():
    lines = [HEAD]
    for name, kind in exported().items():
        line = f"lazy from {kind.__module__} import {kind.__name__}"
        if name != kind.__name__:
            line += f" as {name}"
        lines.append(line)
    return "\n".join([*lines, f"__all__ = {sorted(exported())}"])


if __name__ == "__main__":
    PATH.write_text(source(), encoding="utf-8")
    for step in (["check", "--fix-only"], ["format"]):
        subprocess.run([sys.executable, "-m", "ruff", *step, "--quiet", PATH], check=True)
