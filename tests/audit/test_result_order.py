"""Every type of event is crossed with every type of result: both verifiers pass it only if it kept its side."""

import json
import subprocess
from itertools import product
from types import SimpleNamespace

import pytest

from tests.support.paths import ROOT
from thidua.audit._result_order import RESULT_TYPES, VOTE_TYPES, ResultOrder
from thidua.clock import format_ms, from_ms
from thidua.contracts import Event, Role
from thidua.contracts._declared import BY_WORD

pytestmark = pytest.mark.foreign

YEAR = "A/K/2020"
HOUR = 3_600_000
RECEIVED = 10 * HOUR
SIGNED_TYPES = sorted(word for word, kind in BY_WORD.items() if set(kind.ROLES) - {Role.SERVICE})
SCRIPT = """
import { readFileSync } from "node:fs";
import { ResultOrder } from "./result_order.mjs";
const answers = JSON.parse(readFileSync(0, "utf-8")).map(({ entries, received, kept }) => {
  const order = new ResultOrder((hash) => received[hash] ?? []);
  for (const entry of entries) order.observe(entry, false);
  return order.isUnchanged(entries.find(({ hash }) => hash === "resent"), received.resent[0], kept, false);
});
console.log(JSON.stringify(answers));
"""


def entry(name, word, signed, subject=YEAR, ballot="b", **more):
    kind = BY_WORD[word]
    if kind.SCOPE != "cycle":
        subject = subject.partition("/")[0]
    data = {field: ballot for field in kind.model_fields if field == "ballot"}
    event = {
        "type": kind.TYPE,
        "subject": subject,
        "source": f"/units/{name}",
        "time": format_ms(signed),
        "data": data,
    }
    return {"hash": name, "kid": name, "by": "ballots/9", "signed": signed, "event": event | more}


def log(word, result, *, was_first, is_first, has_receipt=True, kept=0, **about):
    """Return a log with a resent event and a result, of which the event was, and is now, the first or the second."""
    first_time = RECEIVED + {True: HOUR, False: -HOUR}[was_first]
    behind = [entry("act", result, first_time, **about)]
    if result not in SIGNED_TYPES:
        derived = entry("derived", result, first_time, source="/services/a", cause="act", **about)
        behind = [entry("act", "scoring-closed", first_time, **about), derived]
    resent = [entry("resent", word, RECEIVED)]
    entries = {True: resent + behind, False: behind + resent}[is_first]
    return {
        "entries": [one | {"position": at, "rxMs": 20 * HOUR} for at, one in enumerate(entries, 1)],
        "received": {"resent": [RECEIVED], "act": [first_time] * has_receipt},
        "kept": kept,
    }


def in_python(entries, received, kept):
    order = ResultOrder(lambda name: received.get(name, []))
    observed = {}
    for one in entries:
        said = one["event"]
        data = BY_WORD[said["type"].split(".")[2]].model_construct(**said["data"])
        times = from_ms(one["signed"]), from_ms(one["rxMs"])
        event = Event(
            one["hash"],
            "",
            said["source"],
            said["subject"],
            *times,
            one["kid"],
            data,
            said.get("cause"),
        )
        place = SimpleNamespace(position=one["position"], rx_ms=one["rxMs"], by=one["by"])
        observed[one["hash"]] = place, event
        order.observe(place, event, may_be_reentry=False)
    return order.is_unchanged(*observed["resent"], RECEIVED, kept, is_reentered=False)


def passing(**options):
    """Return the pairs of an event type and a result type that pass, on which both verifiers must agree."""
    pairs = list(product(SIGNED_TYPES, sorted(RESULT_TYPES)))
    logs = [log(*pair, **options) for pair in pairs]
    node = ["node", "--input-type=module", "-e", SCRIPT]
    printed = subprocess.check_output(
        node, input=json.dumps(logs), text=True, cwd=ROOT / "shared/verifiers/core"
    )
    answers = [in_python(**one) for one in logs]
    assert json.loads(printed) == answers
    return {pair for pair, passes in zip(pairs, answers, strict=True) if passes}


ALL = set(product(SIGNED_TYPES, RESULT_TYPES))
VOTES = set(product(VOTE_TYPES, RESULT_TYPES))
VOTES_WITH_OTHER_RESULTS = {pair for pair in VOTES if "ballot" not in BY_WORD[pair[1]].model_fields}


@pytest.mark.parametrize("was_first", [True, False])
def test_an_event_that_changed_sides_with_a_result_does_not_pass(was_first):
    assert passing(was_first=was_first, is_first=not was_first) == VOTES_WITH_OTHER_RESULTS


@pytest.mark.parametrize("was_first", [True, False])
def test_an_event_that_kept_its_side_passes(was_first):
    assert passing(was_first=was_first, is_first=was_first) == ALL


@pytest.mark.parametrize("is_first", [True, False])
def test_an_unknown_order_does_not_pass(is_first):
    assert (
        passing(was_first=False, is_first=is_first, has_receipt=False) == VOTES_WITH_OTHER_RESULTS
    )


def test_only_the_results_after_the_backup_and_within_the_events_reach_count():
    moved = {"was_first": True, "is_first": False}
    assert passing(**moved, kept=2) == ALL
    assert passing(**moved, subject="B/K/2020") == ALL
    assert passing(**moved, ballot="other") == VOTES
    of_a_year = {pair for pair in ALL if BY_WORD[pair[0]].SCOPE == "cycle"}
    assert passing(**moved, subject="A/K/2021") == of_a_year
