"""A whole year that is entered from paper a year later has the same results, and its log verifies."""

from dataclasses import replace
from datetime import date

import pytest

from services.tools.demo.format import read_scenario
from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.rehearsal import PureDoor
from services.tools.demo.sandbox import JUDGES, plan_sandbox_log
from services.tools.demo.shipped import SEED
from tests.rules.recorded_year import AUTHORITY, CYCLE, ENTERED, recorded_year
from tests.support.played import played
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import recording as r
from thidua.contracts import units as u
from thidua.deciding.log_index import ServiceState, recorded_event
from thidua.log import read_entry


def events_of(scenario, folder):
    entries = (read_entry(*entry) for entry in played(scenario, folder)[1])
    events = (recorded_event(entry) for entry in entries if entry.is_recorded)
    return [event for event in events if event.subject == CYCLE]


@pytest.mark.parametrize(
    "kind",
    [
        u.RankingConsolidated,
        p.PledgeConcluded,
        b.ProposalRecorded,
        b.DossierAppraised,
        b.AwardDecided,
    ],
)
def test_a_year_entered_afterwards_with_one_key_has_the_same_results(kind, tmp_path_factory):
    folder = tmp_path_factory.getbasetemp()
    live, entered = events_of(SEED, folder), events_of(recorded_year(folder), folder)

    def results(events):
        return [(event.day, event.data) for event in events if isinstance(event.data, kind)]

    assert results(entered) == results(live) != []
    assert {event.kid.partition("/")[0] for event in entered if not event.cause} == {AUTHORITY}
    assert min(event.rx for event in entered) >= ENTERED


def test_a_service_that_skips_other_services_events_still_knows_every_record(tmp_path_factory):
    folder = tmp_path_factory.getbasetemp()
    scenario = recorded_year(folder)
    knowledge = ServiceState(next(judge for judge in JUDGES if judge.service == "units"))
    for entry in played(scenario, folder)[1]:
        knowledge.take(read_entry(*entry))
    records = [line for line in read_scenario(scenario).lines if line.onbehalfof]
    assert len(knowledge.fold.cycle(CYCLE).records) == len(records)


@pytest.mark.parametrize("version", [1, 2])
def test_earlier_judge_versions_refuse_the_grant_and_each_attribute(version, tmp_path):
    seed = read_scenario(SEED)
    opened = next(line for line in seed.lines if line.type == u.CycleOpened.TYPE)
    changes = (
        {"onbehalfof": "LCA"},
        {"document": "Số 1/CV"},
        {"stated": date(2020, 1, 2)},
        {"type": r.RecordingGranted.TYPE, "data": {"recorder": AUTHORITY, "units": ["LCA"]}},
    )
    lines = tuple(
        opened.model_copy(update={**change, "expect": "TYPE_UNKNOWN"}) for change in changes
    )
    scenario = replace(seed, lines=lines, numbers=tuple(range(len(lines))))
    founding = replace(plan_sandbox_log(scenario, tmp_path), judges=version)
    played_lines = ScenarioPlayer(
        scenario, PureDoor(founding), founding.root, founding.root_kid
    ).play()
    assert (played_lines.recorded, played_lines.refused) == (0, len(changes))
