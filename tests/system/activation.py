"""The seed year, with a newer judge version activated at any of its lines."""

from dataclasses import replace

from services.tools.demo.format import Line, Scenario, read_scenario
from tests.support.paths import SEED
from thidua.contracts import CONTRACTS, SERVICES
from thidua.contracts.units import JudgeActivatedV2

YEAR = read_scenario(SEED)
FIRST = tuple(line for line in YEAR.lines if CONTRACTS[line.type].data.SINCE == 1)
SCENARIO = replace(YEAR, lines=FIRST, numbers=tuple(range(len(FIRST))))
"""The seed year, as far as version 1 takes it."""


def activated_at(place: int) -> Scenario:
    """The seed year, in which the authority activates version 2 for every service before the line at *place*."""
    lines = SCENARIO.lines
    arrival = lines[min(place, len(lines) - 1)].arrival_time
    told = [
        Line(
            publisher="BVHTTDL",
            time=arrival,
            type=JudgeActivatedV2.TYPE,
            subject="BVHTTDL",
            data={"service": service, "version": 2, "at_once": True},
        )
        for service in SERVICES
    ]
    return Scenario(
        SCENARIO.setup,
        (*lines[:place], *told, *lines[place:]),
        tuple(range(1, len(lines) + len(told) + 1)),
    )
