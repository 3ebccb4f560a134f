"""
A seeded search for a restore that changes a result and still passes an audit.

Each seed adds rival acts of the chair, the deputy and the authority to a stretch of the example year, loses that
stretch, and resends it in a random order. ``python -m tests.audit.reordering 300`` tries that many seeds.
"""

import json
import re
import sys
from collections import Counter
from datetime import timedelta
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from typing import NamedTuple

from tests.audit.attacks import declare_restore
from tests.audit.both_verifiers import both_verifiers
from tests.audit.dishonest import CYCLE, HonestYear, Operator, Sent, at, payload

CHAIR = "LCH"
DEPUTY = "LCA"
AUTHORITY = "BVHTTDL"
END = at("02-06 00:00").replace(year=2021)
TICK = timedelta(milliseconds=10)
CORRECTION = {"correction": "Ghi nhầm số liệu"}
RESULTS = {
    "ranking-consolidated", "eligibility-determined", "tally-published", "outcome-decided",
    "proposal-recorded", "chair-elected", "deputy-elected", "award-decided", "award-refused",
}  # fmt: skip


class Trial(NamedTuple):
    is_reordered: bool
    has_same_results: bool
    codes: tuple[int, int]

    @property
    def is_false_pass(self):
        return 0 in self.codes and not self.has_same_results


def scoring_rivals(year, random):
    rulebook = payload(year.last("rulebook-adopted", CHAIR).jws)
    unit = {"unit": random.choice(["LCA", "LCH"]), "reason": "Rà soát lại"}
    is_about_ties = random.random() < 0.5
    steps = random.sample([{"by": "group", "group": "IV"}, {"by": "base"}], 2)
    for officer, step in zip((CHAIR, DEPUTY), steps, strict=True):
        if is_about_ties:
            rules = rulebook["data"] | {"ties": [step, {"by": "conference"}]}
            yield officer, rulebook["type"].removeprefix("thidua."), rules, CORRECTION
        else:
            bonus = {"adjustment": "thuong-1", "kind": "bonus", "points": random.choice("12")}
            yield officer, "units.points-adjusted.v1", unit | bonus, CORRECTION
    extension = {"deadline": "yearly_report", "last_day": "2020-11-02", "reason": "Mưa lũ"}
    yield AUTHORITY, "units.deadline-extended.v1", extension | {"basis": "CV 1"}, {}


def conference_rivals(_year, random):
    quota = {"title": "co-bo", "quota": random.randint(2, 4), "basis": "CV 1"}
    yield AUTHORITY, "ballots.quota-set.v1", quota, {}
    for officer in (CHAIR, DEPUTY):
        score = {"unit": "LSN", "criterion": "I.1", "points": random.choice("1234")}
        reason = {"reason": "Cộng nhầm", "reference": "BB 1"}
        yield officer, "units.score-corrected.v1", score | reason, {}


def award_rivals(year, random):
    yield from conference_rivals(year, random)
    suspension = {"unit": random.choice(["LSN", "SLA"]), "reason": "Thanh tra", "basis": "CV 2"}
    yield AUTHORITY, "units.unit-suspended.v1", suspension, {}
    yield AUTHORITY, "units.suspension-lifted.v1", suspension, {}


SEASONS = (
    (at("10-26 00:00"), at("11-14 00:00"), scoring_rivals),
    (at("11-10 09:05"), at("11-14 00:00"), scoring_rivals),
    (at("11-21 08:00"), at("11-21 10:01"), conference_rivals),
    (at("11-26 00:00"), END, award_rivals),
)
"""Each season ends with the results that its events lead to."""


def comparable(event):
    """Return an event's data without the hashes that it cites, which differ at each signing."""
    data = event["data"]
    if ".pledge-concluded." in event["type"]:
        # It lists the units as they answered, which decides nothing.
        data = data | {name: sorted(data.get(name, ())) for name in ("signed", "declined")}
    return re.sub(r'"[\w-]{43}"', '"hash"', json.dumps(data, sort_keys=True))


def results(operator):
    events = (payload(entry.jws.decode()) for entry in operator.entries() if entry.is_recorded)
    return [
        (one["type"], comparable(one)) for one in events if one["type"].split(".")[2] in RESULTS
    ]


def chain_of(jws):
    event = payload(jws)
    return event["source"], event["type"].split(".")[1]


def reordered(lost, random):
    """Shuffle all events, or exchange a few neighbours. The door accepts a key's events to a service only in order."""
    chains = [chain_of(jws) for jws in lost]
    if random.random() < 0.3:
        random.shuffle(chains)
    for _ in range(random.randint(1, 2)):
        index = random.randrange(len(chains))
        chains.insert(index + 1, chains.pop(index))
    queues = {chain: [jws for jws in lost if chain_of(jws) == chain] for chain in chains}
    return [queues[chain].pop(0) for chain in chains]


def finish(operator, rest):
    for sent in rest:
        operator.send(operator.sign_again(sent, sent.arrival), arrival=sent.arrival)
    return results(operator)


def try_seed(year, verify, seed):
    random = Random(seed)
    start, end, rivals = random.choice(SEASONS)
    season = [sent for sent in year.sent if start <= sent.arrival < end]
    first = random.randrange(len(season))
    stretch = season[first : first + random.randint(1, 8)]
    rest = season[first + len(stretch) :]
    operator = Operator(year, stretch[0].size)
    share = random.choice((0, 0.6, 1, 1))
    added = [act for act in rivals(year, random) if random.random() < share]
    busy = random.choice(stretch)
    lost = []
    for sent in stretch:
        now = sent.arrival
        lost.append(operator.sign_again(sent, now))
        operator.record(lost[-1], now)
        if sent is not busy:
            continue
        for office, kind, data, attributes in added:
            now += TICK
            publisher = operator.publisher(office)
            lost.append(publisher.sign(f"thidua.{kind}", CYCLE, data, time=now, **attributes))
            operator.record(lost[-1], now)
    original = finish(operator, rest)

    operator.roll_back(operator.raw[: operator.size])
    now += TICK
    declare_restore(operator, now)
    resent = reordered(lost, random)
    for jws in resent:
        now += TICK
        if chain_of(jws) == (f"/authorities/{AUTHORITY}", "units"):
            # The restore has taken this place in the root key's chain, so the event is entered again.
            operator.record(operator.sign_again(Sent(jws, now, 0), now), now)
        else:
            operator.record(jws, now)
    has_same_results = finish(operator, rest) == original
    codes = tuple(report.exit_code for report in verify(operator)["with receipts"])
    return Trial(resent != lost, has_same_results, codes)


def main(count):
    trials = Counter()
    with TemporaryDirectory() as keys, TemporaryDirectory() as archive:
        year = HonestYear(Path(keys), end=END)
        with both_verifiers(Path(archive), alone=False) as verify:
            for seed in range(count):
                trial = try_seed(year, verify, seed)
                trials[trial] += 1
                if trial.is_false_pass:
                    print(f"Seed {seed} changes a result and passes: {trial}", flush=True)
    for trial, times in sorted(trials.items()):
        print(times, trial)
    return any(trial.is_false_pass for trial in trials)


if __name__ == "__main__":
    sys.exit(main(int(sys.argv[1])))
