"""Which judge version decides: the one in force, and after a release that knew only one, never an earlier one again."""

import pytest

from thidua.deciding.judge_versions import (
    CHANGES,
    NEWEST,
    JudgeTooOldError,
    may_decide,
    version_in_force,
)
from thidua.deciding.registry import Registry


def root(active: int, *, at_once: bool) -> Registry:
    binding = frozenset({"units"}) if at_once else frozenset()
    return Registry("BVHTTDL", judges={"units": active}, binding=binding)


def test_every_version_since_the_first_says_what_it_changed() -> None:
    assert list(CHANGES) == list(range(1, NEWEST + 1))
    # The newest version is opened empty, right after a release.
    assert all(CHANGES[version] for version in range(2, NEWEST))


def test_an_activation_that_binds_leaves_no_choice() -> None:
    asked = root(2, at_once=True)
    assert [version for version in range(1, 5) if may_decide(asked, "units", version, 1)] == [2]


def test_after_an_activation_of_the_first_release_version_one_goes_on_and_never_returns() -> None:
    asked = root(2, at_once=False)
    assert may_decide(asked, "units", 1, before=1)
    assert may_decide(asked, "units", 2, before=1)
    assert not may_decide(asked, "units", 1, before=2)
    assert not may_decide(asked, "units", 3, before=1)


def test_a_service_that_nobody_activated_anything_for_judges_by_the_first_version() -> None:
    assert version_in_force(Registry("BVHTTDL"), "units", NEWEST) == 1


def test_a_release_that_does_not_know_the_version_in_force_judges_nothing() -> None:
    with pytest.raises(JudgeTooOldError, match=r"units/3.*units/2"):
        version_in_force(root(3, at_once=True), "units", 2)
    assert version_in_force(root(3, at_once=False), "units", 2) == 2
