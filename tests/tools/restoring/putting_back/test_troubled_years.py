"""Wherever a troubled year is cut, a recovery days later gives its results, or names those that may differ."""

from dataclasses import replace
from datetime import timedelta
from functools import cache
from random import Random
from typing import override

import pytest

from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.rehearsal import PureDoor
from services.tools.demo.sandbox import plan_sandbox_log
from services.tools.restoring.putting_back.description import is_in_doubt
from tests.audit.dishonest import ORIGIN, payload
from tests.rules.troubled.written_years import read_year
from tests.support.seeds import seeds
from tests.tools.restoring.putting_back.lost_log import events_in, files_of, plan_of, recover
from thidua.client.door_client import Publisher
from thidua.client.receipts import DOOR_KID, hash_in
from thidua.clock import from_ms, local_day, to_ms
from thidua.log import read_entry

pytestmark = [pytest.mark.slow, pytest.mark.search]

NAMES = ("an_son", "binh_khe", "communes", "hospitals", "schools", "song_lam", "van_hai")
RESULTS = ("ranking-consolidated", "tally-published", "outcome-decided")


class RealYear(PureDoor):
    """A scenario on a real log. The door records uploads, and a wake-up comes a little after its cause."""

    def __init__(self, name, folder):
        scenario = read_year(name)
        end = scenario.lines[-1].arrival_time
        # Only a sandbox has such events. On a real log, time passes by itself.
        lines = tuple(line for line in scenario.lines if "clock-advanced" not in line.type)
        setup = scenario.setup.model_copy(update={"origin": ORIGIN})
        scenario = replace(
            scenario, setup=setup, lines=lines, numbers=scenario.numbers[: len(lines)]
        )
        self.folder = folder
        self.founding = plan_sandbox_log(scenario, folder)
        self.publishers = sorted(scenario.setup.publishers)
        self.chance = Random(name)
        super().__init__(self.founding)
        self.first_cut = len(self.raw)
        ScenarioPlayer(scenario, self, self.founding.root, self.founding.root_kid).play()
        self._settle(to_ms(end))

    @override
    def send(self, jws, *, arrival):
        event = payload(jws)
        if event["type"].split(".")[2] == "report-submitted" and self.chance.random() < 0.5:
            self._upload(event, arrival)
        return super().send(jws, arrival=self._not_before_last(arrival))

    def _upload(self, event, arrival):
        key = self.founding.services["door"]
        heads = {"units": self.head(DOOR_KID, "units")}
        door = Publisher(ORIGIN, "/services/door", DOOR_KID, key, heads)
        file = {"sha256": self.chance.randbytes(32).hex(), "bytes": 5, "name": "tep.pdf"}
        data = {"unit": event["data"]["unit"], "evidence": file}
        stored = door.sign("thidua.units.evidence-stored.v1", event["subject"], data, time=arrival)
        super().send(stored, arrival=self._not_before_last(arrival))

    def _not_before_last(self, arrival):
        return max(arrival, from_ms(self._deciders["units"].state.clock_ms))

    @override
    def _wake(self, service, subject, rx_ms):
        return super()._wake(service, subject, to_ms(self._not_before_last(from_ms(rx_ms))) + 3)


@pytest.fixture(scope="module")
def play(tmp_path_factory):
    return cache(lambda name: RealYear(name, tmp_path_factory.mktemp(name)))


def lose(play, seed):
    """Return a year, what a backup has of it, the whole log at the loss, and the time of the recovery."""
    chance = Random(seed)
    year = play(NAMES[seed % len(NAMES)])
    entries = [read_entry(position, raw) for position, raw in enumerate(year.raw, 1)]
    sources = ["" if one.jws is None else payload(one.jws.decode())["source"] for one in entries]
    # A backup, like a loss, comes between two appends.
    cuts = [
        index
        for index, source in enumerate(sources)
        if index >= year.first_cut and source and not source.startswith("/services/")
    ]
    kept = chance.choice(cuts[:-1])
    end = chance.choice([len(entries), chance.choice([cut for cut in cuts if cut > kept])])
    now = from_ms(entries[end - 1].rx_ms) + timedelta(days=chance.randint(2, 9))
    return year, year.raw[:kept], year.raw[:end], now


def results_in(entries):
    """Return each result by its name. The hashes of rebuilt derived events differ, and so are left out."""
    results = {}
    for event, entry in events_in(entries, *RESULTS):
        data = event["data"]
        name = event["subject"], event["type"], data.get("ballot") or data["version"]
        figures = [
            [row[field] for field in ("unit", "rank", "total")] for row in data.get("rows", ())
        ]
        results[name] = (figures or data), local_day(from_ms(entry.rx_ms))
    return results


def units_in(entries):
    return [event["data"]["unit"] for event, _ in events_in(entries, "unit-registered")]


def arrivals_in(entries):
    """Return the arrival time of each office's recorded event."""
    return {
        hash_in(entry): entry.rx_ms
        for event, entry in events_in(entries)
        if not event["source"].startswith("/services/")
    }


@pytest.mark.parametrize("seed", seeds(len(NAMES)))
def test_if_all_offices_answer_every_result_and_arrival_is_as_before(play, seed):
    year, kept, whole, now = lose(play, seed)
    # An office without any event has no file.
    answered = units_in(whole)

    ending = recover(year, kept, files_of(year.founding, whole), now, answered=answered)

    assert ending.result.left_out == [], plan_of(ending)
    assert arrivals_in(whole).items() <= arrivals_in(ending.log.added).items()
    assert results_in(whole).items() <= results_in(ending.log.added).items()


@pytest.mark.parametrize("seed", seeds(len(NAMES)))
def test_if_some_do_not_answer_the_plan_names_every_result_that_differs(play, seed):
    year, kept, whole, now = lose(play, seed)
    silent = Random(seed).sample(year.publishers, 2)
    answered = [code for code in units_in(kept) if code not in silent]

    ending = recover(year, kept, files_of(year.founding, whole, silent), now, answered=answered)

    plan = plan_of(ending)
    before = results_in(whole)
    for name, result in results_in(ending.log.added).items():
        subject, kind, ballot = name
        if before.get(name, result) != result:
            assert "ranking" not in kind
            assert is_in_doubt(ending, subject)
            assert f"{subject}: the ballot {ballot}" in plan
    back = arrivals_in(ending.log.added)
    named = {arrival.jws.hash for arrival, _ in ending.result.left_out}
    for event, entry in events_in(whole):
        office = event["source"].rpartition("/")[2]
        if not event["source"].startswith("/services/") and hash_in(entry) not in named:
            assert back.get(hash_in(entry)) == entry.rx_ms or office in silent
