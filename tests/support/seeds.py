"""The source of the tests' random examples: the same on every run, unless ``THIDUA_SEED`` asks for a search."""

import os
from typing import Final

from hypothesis import HealthCheck, settings
from hypothesis.internal.conjecture import providers
from hypothesis.internal.constants_ast import Constants

SEARCH_SEED: Final = int(os.environ.get("THIDUA_SEED", "0"))
"""The seed of a random search (``make test-search``), or 0 for the fixed examples."""


def seeds(count: int) -> range:
    """Return *count* seeds for a test's own generators. Mark such a test ``search``."""
    return range(SEARCH_SEED * count, (SEARCH_SEED + 1) * count)


def configure_hypothesis() -> None:
    """Load the Hypothesis settings that every test inherits."""
    settings.register_profile(
        "thidua",
        deadline=None,
        max_examples=50,
        derandomize=not SEARCH_SEED,
        database=None,
        # This check measures wall time, so it fails on a busy machine.
        suppress_health_check=[HealthCheck.too_slow],
    )
    settings.load_profile("thidua")
    if not SEARCH_SEED:
        # Hypothesis also draws the literals of every module imported so far, and has no setting to stop
        # that. The examples would depend on which tests the same worker happened to run before.
        none = Constants()
        providers._get_local_constants = lambda: none
