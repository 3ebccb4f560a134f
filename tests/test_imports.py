"""A lazy import fails only at its first use, and a circle only from some of its modules, so both are tried here."""

import ast
import os
import re
import subprocess
import sys

import pytest

from tests.support.paths import ROOT

FOLDERS = ("services", "shared/thidua", "shared/thidua_server", "examples", "tests")
LAZY_IMPORT = re.compile(r"^lazy (?:from [\w.]+ )?import (?:\([^)]*\)|.*)", re.MULTILINE)
OFFICE_LIBRARIES = {"docx", "icalendar", "openpyxl", "segno", "xlsxwriter"}


def run_python(*arguments, **variables):
    done = subprocess.run(
        [sys.executable, *arguments],
        capture_output=True,
        text=True,
        check=False,
        cwd=ROOT,
        env=os.environ | variables,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout.splitlines()


def unresolved(text):
    """Run each lazy import of a module's text, use its names, and return the errors."""
    errors = []
    for statement in LAZY_IMPORT.findall(text):
        [node] = ast.parse(statement).body
        uses = [alias.asname or alias.name for alias in node.names]
        try:
            exec("\n".join([statement, *uses]), {})
        except (ImportError, AttributeError) as error:
            errors.append(str(error))
    return errors


@pytest.mark.slow
def test_every_lazy_import_resolves():
    found = [
        f"{path.relative_to(ROOT)}: {error}"
        for folder in FOLDERS
        for path in (ROOT / folder).rglob("*.py")
        for error in unresolved(path.read_text(encoding="utf-8"))
    ]

    assert found == []


@pytest.mark.parametrize(
    "statement",
    [
        "lazy import no_such_module",
        "lazy import json.no_such_module",
        "lazy from json import dumps, no_such_name as other  # a reason",
        "lazy from json import (\n    dumps,\n    no_such_name,\n)",
    ],
)
def test_a_lazy_import_that_would_fail_is_found_in_any_form(statement):
    [error] = unresolved(f"lazy import csv\n{statement}\n")

    assert "no_such_" in error


def test_every_module_can_be_imported_first():
    packages = ("thidua", "thidua_server", "services")

    assert run_python("-m", "tests.support.first_imports", *packages) == []


def test_a_circle_through_a_package_that_fails_from_one_side_is_found(tmp_path):
    modules = {
        "__init__": "",
        "models/__init__": "from house.models import ranking",
        "models/ranking": "from house.query import find",
        "models/table": "ROWS = []",
        "query": "from house.models.table import ROWS\nfind = ROWS.index",
    }
    (tmp_path / "house/models").mkdir(parents=True)
    for name, text in modules.items():
        (tmp_path / f"house/{name}.py").write_text(text)

    [failure] = run_python("-m", "tests.support.first_imports", "house", PYTHONPATH=str(tmp_path))

    assert failure.startswith("house.query: ImportError")


@pytest.mark.parametrize(
    ("module", "unneeded"),
    [
        ("thidua", {"pydantic", "httpx", "typer"}),
        ("thidua.cli.keys", {"thidua.audit.paper_files"}),
        ("services.tools.auditing.commands", {"docx", "fastapi", "faststream", "redis"}),
        ("services.portal.app", OFFICE_LIBRARIES),
    ],
)
def test_a_start_does_not_load_what_only_some_requests_need(module, unneeded):
    loaded = run_python("-c", f"import sys, {module}; print(*sys.modules, sep='\\n')")

    assert unneeded & set(loaded) == set()


def test_a_publisher_loads_only_the_topic_of_its_event():
    program = """
import sys, thidua
from thidua.client.outgoing import Outgoing

thidua.connect
report = thidua.events.ReportSubmitted(unit="LCA", kind="yearly")
Outgoing.of(report.word(), "BO/CUM/2026", report, event_id="report").check()
print(*(name for name in sys.modules if name.startswith("thidua.contracts.topics.")))
"""

    assert run_python("-c", program) == ["thidua.contracts.topics.reports"]
