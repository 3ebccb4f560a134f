"""The portal and notifications read through reporting's named queries. The reads of tables that remain are listed."""

import ast
from importlib import import_module
from pathlib import Path
from types import ModuleType

import pytest
from sqlalchemy import Table

from tests.support.paths import ROOT

READERS = ("portal", "notifications")
LIST = Path(__file__).with_name("direct_reads.txt")


def imported_object(module, name):
    try:
        return getattr(import_module(module), name)
    except AttributeError:
        return import_module(f"{module}.{name}")


def imported_objects(source):
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.ImportFrom) and node.module.startswith("services.reporting"):
            yield from (imported_object(node.module, alias.name) for alias in node.names)
        elif isinstance(node, ast.Import):
            names = (alias.name for alias in node.names)
            yield from (import_module(name) for name in names if "services.reporting" in name)


def tables_within_reach(source):
    """Return the names of the tables that the source imports, by themselves or with their module."""
    found = set()
    for imported in imported_objects(source):
        candidates = [imported]
        if isinstance(imported, ModuleType):
            candidates = vars(imported).values()
        found.update(one.name for one in candidates if isinstance(one, Table))
    return found


def direct_reads():
    return {
        f"{table} {path.relative_to(ROOT / 'services').as_posix()}"
        for reader in READERS
        for path in (ROOT / "services" / reader).rglob("*.py")
        for table in tables_within_reach(path.read_text(encoding="utf-8"))
    }


def test_the_list_of_direct_reads_only_shrinks():
    lines = LIST.read_text(encoding="utf-8").splitlines()
    listed = {line for line in lines if not line.startswith("#")}

    found = direct_reads()

    assert found - listed == set(), "Add a named query to services/reporting, and call that."
    assert listed - found == set(), f"These reads are gone. Delete them from {LIST.name}."


@pytest.mark.parametrize(
    "source",
    [
        "from services.reporting.read_models.reports.reports import reports",
        "from services.reporting.read_models.reports.reports import reports as rows",
        "from services.reporting.read_models.reports.report_queries import reports",
        "from services.reporting.read_models.reports import reports",
        "import services.reporting.read_models.reports.reports",
        "def read():\n    from services.reporting.read_models.reports.reports import reports",
    ],
)
def test_a_table_is_found_however_it_is_imported(source):
    assert "reports" in tables_within_reach(source)


def test_a_named_query_is_no_direct_read():
    source = "from services.reporting.read_models.reports.report_queries import find_report"

    assert tables_within_reach(source) == set()
