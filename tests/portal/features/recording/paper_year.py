"""A past year that the authority is about to enter from paper."""

from dataclasses import replace
from datetime import date

from services.tools.demo.format import read_scenario
from tests.portal.journeys.played_desk import PlayedDesk
from tests.rules.recorded_year import AUTHORITY, recorded_year

PAPER = "12/BC-SVHTTDL ngày 18/3/2020"


def empty_year(folder):
    """Return 2020 as it is in September 2021, with a scoring table and the authority as every unit's recorder."""
    scenario = read_scenario(recorded_year(folder))
    setup = ("cycle-opened", "recording-granted", "officer-carried-over", "rulebook-adopted")
    lines = tuple(
        line
        for line in scenario.lines
        if line.type.split(".")[2] in (*setup, "scoring-closed")
        or (line.subject == AUTHORITY and line.stated < date(2020, 2, 1))
    )
    scenario = replace(scenario, lines=lines, numbers=tuple(range(len(lines))))
    return PlayedDesk(folder, scenario, lambda line: "scoring-closed" in line.type)
