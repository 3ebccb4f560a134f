"""
What users would have seen without the loss, and how a repaired log differs from that.

This must share nothing with the verifier's replay. It compares decisions and read models, not the judges' states.
"""

import json
import re
from collections import Counter
from contextlib import closing

from services.reporting.engine.columns import DESCRIPTION_KEY, LOG_DEPENDENT, METADATA
from services.reporting.projector.as_of import replay_excerpt
from tests.audit.losses.play import RECORDED, Play

ABOUT_THE_LOG = {"timeline", "chains", "refusals", "search_entries"}
"""Tables that list entries, among them the restore's own and each refused attempt."""
HARMLESS_COLUMNS = {
    # How often the same statement was made.
    "eligibilities": {"version"},
}
HARMLESS_WORDS = {
    # A day of arrival. What it led to is in the row's points, or in whether the rule holds.
    ("ranking_reasons", "reason"): re.compile(r"(?<=ngày )\d\d/\d\d/\d{4}(, muộn \d+ ngày)?"),
    ("eligibility_findings", "fact"): re.compile(r"(?<=ngày )\d\d/\d\d/\d{4}"),
    # The table of withheld entries shows which event the position holds.
    ("item_events", "item"): re.compile(r"(?<=^text-withheld position=)\d+"),
}


def play_without_loss(repaired, plot):
    """Play each act that *repaired* ever had once, at its first arrival."""
    truth = Play(plot.year, plot.size, plot.keys)
    for act, arrival in repaired.arrivals.items():
        truth.enter(act, arrival)
    truth.fire_deadlines(repaired.now)
    return truth


def differences(truth, repaired):
    """Return a line for each decision and each row that the two plays do not share."""
    lines = []
    for act in repaired.arrivals:
        expected = _decision(truth, act)
        found = _decision(repaired, act)
        if (expected == RECORDED) != (found == RECORDED):
            lines.append(f"{act}: {expected} without the loss, {found} with it")
    expected = _rows(truth)
    found = _rows(repaired)
    lines += [f"only without the loss: {row}" for row in expected - found]
    lines += [f"only with the loss: {row}" for row in found - expected]
    return lines


def _decision(play, act):
    outcome = play.outcome_of(act)
    if outcome is None:
        return "not in the log"
    return outcome.decision


def _rows(play):
    rows = Counter()
    with closing(replay_excerpt(enumerate(play.raw, 1), [len(play.raw)])) as snapshots:
        read = next(snapshots)
        for table in METADATA.tables.values():
            if table.name not in ABOUT_THE_LOG:
                rows.update(_comparable(table, read.rows(table), play))
    return rows


def _comparable(table, rows, play):
    names = [column.name for column in table.columns if _matters(table, column)]
    keys = [column.name for column in table.primary_key if column.name in names]
    is_history = 0 < len(keys) < len(table.primary_key)
    steps = Counter()
    for row in rows:
        values = {name: _without_harmless_words(table, name, row[name]) for name in names}
        if table.name == "withheld_entries":
            acts = {one.position: str(one.act) for one in play.deliveries}
            values["entry"] = acts.get(row["entry"], row["entry"])
        if is_history:
            # The last step of an item is the one in force, so their order counts although positions do not.
            item = tuple(row[name] for name in keys)
            steps[item] += 1
            values["step"] = steps[item]
        yield f"{table.name} {json.dumps(values, ensure_ascii=False, sort_keys=True)}"


def _without_harmless_words(table, name, value):
    pattern = HARMLESS_WORDS.get((table.name, name))
    if pattern is None or value is None:
        return value
    return pattern.sub("", value)


def _matters(table, column):
    is_time = column.info[DESCRIPTION_KEY].kind == "moment"
    is_harmless = column.name in HARMLESS_COLUMNS.get(table.name, ())
    return not (is_time or is_harmless or LOG_DEPENDENT in column.info)
