"""Sites on the troubled years that are written out as scenarios beside this module."""

from pathlib import Path

from services.tools.scenarios.format import read_scenario
from tests.portal.support.open_desk import OpenDesk
from tests.snapshots.texts import page_text


def read_year(name):
    return read_scenario(Path(__file__).with_name(f"{name}.jsonl"))


def site_on(name, tmp_path_factory):
    """Play all but the last line of a scenario, so that its year is still open."""
    scenario = read_year(name)
    return OpenDesk(
        tmp_path_factory.mktemp(name), lambda line: line is scenario.lines[-1], scenario
    )


async def text(site, address):
    answer = await site.visitor().get(address)
    return " ".join(page_text(answer.raise_for_status().text).split())
