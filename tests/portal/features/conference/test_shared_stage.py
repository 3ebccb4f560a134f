"""The shared stage tells a phone whenever its own screen has changed, and spares it the other units' votes."""

import pytest

from services.portal.features.conference.shared_stage import COALESCE_SECONDS
from services.tools.demo.format import read_scenario
from tests.portal.features.conference.phones import Phones
from tests.portal.support.open_desk import OpenDesk
from tests.support.paths import SEED, THREE
from thidua.contracts import ballots as b

CYCLE = "BVHTTDL/BGPB/2020"


@pytest.mark.parametrize(
    ("path", "units"), [(THREE, ["SOC"]), (SEED, ["SLA", "CBG"])], ids=["three", "seed"]
)
async def test_a_phone_that_the_stage_does_not_send_for_its_screen_already_has_it(
    tmp_path, path, units
):
    year = read_scenario(path)
    desk = OpenDesk(tmp_path, until=lambda line: line.type == b.ConferenceOpened.TYPE, year=year)
    async with desk.visitor() as client:
        phones = Phones(desk, client, desk.next_line.subject, units)
        while (line := desk.next_line).type != b.ConferenceClosed.TYPE:
            await phones.check()
            desk.play_on(lambda other, line=line: other is not line)
    assert phones.spared > 3
    assert phones.offered > 0


def at_first_vote(folder):
    """Return a log in which a roll call has just opened, and the function that renders its stage."""
    desk = OpenDesk(folder, until=lambda line: line.type == b.VoteCast.TYPE)
    return desk, Phones(desk, None, CYCLE, []).render


def play_line(desk):
    line = desk.next_line
    desk.play_on(lambda other: other is not line)


def test_votes_are_announced_together_and_a_result_at_once(tmp_path):
    desk, render = at_first_vote(tmp_path)
    opened = render(None, 0)
    play_line(desk)
    assert render(opened, COALESCE_SECONDS / 2) is opened
    counted = render(opened, COALESCE_SECONDS)
    assert counted.content["stage"] != opened.content["stage"]
    assert counted.content["version"] == opened.content["version"]
    desk.play_on(lambda line: line.type == b.BallotOpened.TYPE)
    play_line(desk)
    assert render(counted, 0).content["phase"] != counted.content["phase"]


def test_the_stage_names_a_voter_only_with_the_position_of_her_vote(tmp_path):
    desk, render = at_first_vote(tmp_path)
    vote = desk.next_line
    play_line(desk)
    content = render(None, 0).content
    assert content.keys() == {"stage", "phase", "version", "votes", "offer"}
    assert content["votes"] == {vote.publisher: len(desk.door.raw)}


async def test_the_stage_of_an_unknown_year_is_not_found(tmp_path):
    desk, _ = at_first_vote(tmp_path)
    async with desk.visitor() as client:
        assert (
            await client.get("/truc-tiep/hoi-nghi/BVHTTDL/BGPB/1999?wait=25")
        ).status_code == 404
        part = await client.get(f"/en/truc-tiep/hoi-nghi/{CYCLE}?wait=25")
    assert "Roll call" in part.json()["stage"]
