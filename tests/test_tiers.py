"""What ``make test`` runs."""

import ast
import subprocess

import pytest

from tests.portal.features.workspace.office import new_cluster, text_of
from tests.support.command_tree import commands
from tests.support.paths import ROOT
from tests.support.played import played
from tests.support.tiers import names_a_world


def subjects_of_everyday_tests():
    for path in (ROOT / "tests").rglob("test_*.py"):
        for line in path.read_text(encoding="utf-8").splitlines():
            if line.startswith("@pytest.mark.everyday("):
                yield from (subject.value for subject in ast.parse(line[1:]).body[0].value.args)


def test_every_feature_command_group_and_verifier_has_an_everyday_test():
    portal = ROOT / "services/portal"
    packages = (*portal.glob("features/*/__init__.py"), *portal.glob("*/__init__.py"))
    features = {package.parent.name for package in packages} - {"core", "features"}
    groups = {
        words.rpartition(" ")[0]
        for words in commands()
        if words.startswith("thidua ") and words.count(" ") > 1
    }
    programs = (ROOT / "shared" / "verifiers").glob("[a-z]*.*")
    verifiers = {"thidua verify", *(path.name for path in programs)} - {"build.mjs"}

    assert set(subjects_of_everyday_tests()) == features | groups | verifiers


@pytest.mark.parametrize(
    ("function", "expected"),
    [
        (played, True),
        (new_cluster, True),
        (lambda: [subprocess.run(name, check=True) for name in ()], True),
        (text_of, False),
    ],
    ids=["through a function", "through a class", "in a comprehension", "none"],
)
def test_a_world_is_found_however_a_test_reaches_it(function, expected):
    assert names_a_world(function) is expected
