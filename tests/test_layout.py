"""Where the tests keep the code that they share."""

import re

import pytest

from tests.support.paths import ROOT

TESTS = ROOT / "tests"
# A search of the text also finds the imports of scripts that tests keep in strings.
IMPORT = re.compile(r"^ *(?:lazy )?(?:from [\w.]+ )?import (?:\([^)]*\)|[^#\n]*)", re.MULTILINE)
COLLECTED_NAME = re.compile(r"\b(test_\w+|conftest)\b")


def forbidden_imports(text):
    return [statement for statement in IMPORT.findall(text) if COLLECTED_NAME.search(statement)]


def test_nothing_imports_a_test_module_or_a_conftest():
    found = [
        f"{path.relative_to(ROOT)}: {statement}"
        for path in TESTS.rglob("*.py")
        for statement in forbidden_imports(path.read_text(encoding="utf-8"))
    ]

    assert found == [], "Move what is shared into a module of its own, beside the tests."


@pytest.mark.parametrize(
    "statement",
    [
        "from tests.conftest import SEED",
        "from tests.units.test_classes import (\n    FIRST,\n)",
        "from tests.units import (\n    scenarios,\n    test_classes as classes,\n)",
        "import tests.units.test_classes",
        "    from .conftest import engine",
        "from . import conftest",
        "lazy from tests.conftest import SEED",
    ],
)
def test_a_forbidden_import_is_found_in_any_form(statement):
    text = f"from tests.support.paths import ROOT\n{statement}\n\ndef test_rule(): ..."

    assert forbidden_imports(text) == [statement]


def test_support_modules_are_not_at_the_top_of_the_tests():
    loose = [path.name for path in TESTS.glob("*.py") if not COLLECTED_NAME.match(path.stem)]

    assert loose == [], "Move them into tests/support/."
