"""The year of three units up to a given step, and a further event for each service."""

from typing import Any

from services.tools.demo.format import Scenario, read_scenario
from tests.support.paths import THREE


def until(type_: str) -> Scenario:
    """The year of three up to and with the first line of a type."""
    whole = read_scenario(THREE)
    end = next(n for n, line in enumerate(whole.lines) if line.type == type_) + 1
    return Scenario(whole.setup, whole.lines[:end], whole.numbers[:end])


def says(unit: str) -> dict[str, tuple[str, str, dict[str, Any]]]:
    """By the service that judges it, an event that is recorded once for each unit."""
    conference = {"conference": f"hn-{unit.lower()}", "place": "Hà Nội"}
    return {
        "units": (unit, "thidua.units.report-submitted.v1", {"unit": unit, "kind": "half-year"}),
        "pledges": (
            unit,
            "thidua.pledges.pledge-signed.v1",
            {"unit": unit, "version": 1, "signer_role": "Giám đốc"},
        ),
        "ballots": (
            "SOA",
            "thidua.ballots.conference-convened.v1",
            {**conference, "starts": "2023-12-15T08:00:00+07:00"},
        ),
    }
