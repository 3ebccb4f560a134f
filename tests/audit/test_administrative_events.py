"""
No administrative event hides what a dishonest operator did.

Every row of the manual's table is crossed with every administrative event. A sample of the combinations runs by
default, and all of them with ``THIDUA_CROSSINGS=all``.
"""

import copy
import os
from datetime import datetime, timedelta
from functools import cache
from itertools import takewhile
from random import Random
from typing import NamedTuple

import pytest

from services.units.domain import log, takedowns
from services.units.domain.keys import invitations, signing_keys
from tests.audit import attacks
from tests.audit.administration import BUILDERS, Office
from tests.audit.attacks import ATTACKS, IN_TIME, LATE, before_registration, before_vote
from tests.audit.both_verifiers import as_saved_by_a_browser, both_verifiers
from tests.audit.dishonest import HonestYear, Operator, Sent, at, payload
from tests.audit.resending import lose_since, publish
from tests.support.seeds import seeds
from thidua.clock import from_ms, to_ms
from thidua.contracts.units import LogRestored
from thidua.signing import parse_jws

[SEED] = seeds(1)


def drop_vote(year):
    """Drop a vote, after which its service decides nothing but the end of the ballot."""
    operator, vote = before_vote(year)
    operator.acknowledge(vote.jws, vote.arrival)
    operator.carry_on(at("11-21 10:00"))
    return operator


def drop_acceptance(year):
    """Drop an event whose key is about to expire."""
    operator, _ = before_registration(year)
    acceptance = Office(operator, Random(0), IN_TIME, "DBN", "units").invite()
    operator.acknowledge(acceptance, IN_TIME)
    operator.carry_on(LATE)
    return operator


def roll_back_named_by_two(year):
    """Roll the log back although two offices follow its checkpoints, which fails even without receipts."""
    operator, registration = before_registration(year)

    def name(seen, time):
        for unit in ("LCA", "LCH"):
            operator.send(
                operator.sign_again(year.last("pledge-signed", unit), time, seen), arrival=time
            )

    name(operator.publish_checkpoint(), IN_TIME)
    backup = list(operator.raw)
    operator.record(registration.jws, IN_TIME)
    seen = operator.publish_checkpoint()
    operator.roll_back(backup)
    name(seen, LATE)
    return operator


def drop_opinion(year):
    """Remove the written opinion of a unit that has left. After the closing, it would be recorded but not counted."""
    operator, _ = before_vote(year)
    present = ["LCH", "LCA", "LSN", "HGI", "DBN", "CBG"]
    attendance = {"conference": "tong-ket-2020", "present": present, "absent": ["SLA"]}
    publish(operator, "LCH", "ballots.attendance-recorded.v1", attendance, "11-21 09:44")
    operator.kept.clear()
    data = {"ballot": "phieu-3", "member": "SLA", "document": "ab" * 32, "marks": {"LCA": "no"}}
    opinion = publish(operator, "SLA", "ballots.written-opinion-received.v1", data, "11-21 09:45")
    lose_since(operator, opinion)
    operator.carry_on(at("11-21 10:00"))
    return operator


def drop_report(year):
    """Drop a report whose date can break a tie, days before its deadline."""
    report = year.last("report-submitted", "LCA")
    operator = Operator(year, report.size)
    operator.acknowledge(report.jws, report.arrival)
    operator.carry_on(at("10-28 09:00"))
    return operator


FURTHER_ROWS = (drop_vote, drop_acceptance, roll_back_named_by_two, drop_opinion, drop_report)
ROWS = {row.__name__: row for row in (*ATTACKS, *FURTHER_ROWS)}
ENDING_IN_ROUTINE = (
    attacks.drop,
    attacks.ignore,
    attacks.never_declare,
    attacks.roll_back,
    drop_vote,
    drop_acceptance,
    drop_report,
)
"""The rows that end with an unrelated entry. An event can also come between the tampering and that entry."""
CROSSINGS = [
    (name, event, moment)
    for name, row in ROWS.items()
    for event in BUILDERS
    for moment in ("before", "between", "after")
    if moment != "between" or row in ENDING_IN_ROUTINE
]


def sample():
    """Return two crossings for each event, and the restores that could change a result."""
    random = Random(SEED)
    of_each = ([crossing for crossing in CROSSINGS if crossing[1] == event] for event in BUILDERS)
    chosen = {crossing for crossings in of_each for crossing in random.sample(crossings, 2)}
    for row in ("drop_opinion", "drop_report"):
        chosen.add((row, "restore_and_entering_again", "after"))
    return sorted(chosen)


@pytest.fixture(scope="module")
def verify(tmp_path_factory):
    with both_verifiers(tmp_path_factory.mktemp("archive"), as_saved_by_a_browser) as verify:
        yield verify


@pytest.fixture(scope="module")
def plain(tmp_path_factory, verify):
    """Return a function that gives a row's operator and reports without any added event."""

    @cache
    def year(judge_version):
        return HonestYear(tmp_path_factory.mktemp("year"), judge_version)

    @cache
    def play(row, judge_version):
        operator = ROWS[row](year(judge_version))
        return operator, verify(operator)

    return play


class Receipt(NamedTuple):
    """What the door signed for an event. An acknowledgement has no position."""

    jws: str
    rx_ms: int
    position: int | None


def receipts_in(kept):
    """Return the receipts in the order of their times. Each follows its event in *kept*."""
    signed = zip(kept[::2], map(payload, kept[1::2]), strict=True)
    receipts = [
        Receipt(jws, to_ms(datetime.fromisoformat(claims["rx"])), claims.get("position"))
        for jws, claims in signed
    ]
    return sorted(receipts, key=lambda receipt: receipt.rx_ms)


def at_stake(tampered):
    """Return the unit and the service whose event the row tampers with."""
    waiting = next(sent for sent in tampered.year.sent if sent.size == tampered.size)
    event = payload(tampered.kept[0] if tampered.kept else waiting.jws)
    return event["source"].rpartition("/")[2], event["type"].split(".")[1]


def add_before(row, tampered, builder, random):
    """Add the event up to six events before the tampering, and play the row on that year."""
    year = tampered.year
    start = next(n for n, sent in enumerate(year.sent) if sent.size == tampered.size)
    latest = year.sent[start].arrival - builder.lead
    first = random.choice([n for n in range(start + 1) if year.sent[n].arrival <= latest][-6:])
    earliest, latest = year.sent[first - 1].arrival, year.sent[first].arrival
    operator = Operator(year, year.sent[first].size)
    time = earliest + timedelta(seconds=random.randint(0, int((latest - earliest).total_seconds())))
    office = Office(operator, random, time, *at_stake(tampered))
    builder.build(office)

    def continuing(sent):
        """Return the event, signed again if the added events changed its sender's key or chain."""
        event = payload(sent.jws)
        unit = operator.publisher(event["source"].rpartition("/")[2])
        head = unit.heads[event["type"].split(".")[1]]
        if (unit.kid, head.hash) == (parse_jws(sent.jws).kid, event["prev"]):
            return sent.jws
        return operator.sign_again(sent, datetime.fromisoformat(event["time"]))

    for sent in year.sent[first:start]:
        operator.send(continuing(sent), arrival=sent.arrival)
    altered = copy.copy(year)
    altered.raw, altered.successors, altered.stopped = (
        operator.raw,
        operator.successors,
        operator.stopped,
    )
    # A row takes at most the next two events from the year.
    waiting = [
        Sent(continuing(sent), sent.arrival, len(operator.raw))
        for sent in year.sent[start : start + 2]
    ]
    altered.sent = year.sent[:start] + waiting
    return row(altered), office


def add_after(tampered, builder, random, *, is_between):
    """Add the event after the tampering, or between it and the row's last, unrelated entry."""
    entries = tampered.entries()
    end = from_ms(entries[-1].rx_ms)
    if is_between:
        # The passing time may have caused derived events just before that entry.
        entries = list(
            takewhile(
                lambda entry: (
                    entry.position <= tampered.size
                    or "/services/" not in payload(entry.jws.decode())["source"]
                ),
                entries[:-1],
            )
        )
    operator = copy.copy(tampered)
    operator.kept, operator.stopped, operator.successors = (
        list(tampered.kept),
        set(tampered.stopped),
        {},
    )
    operator.roll_back([entry.raw for entry in entries])
    now = from_ms(max(item.rx_ms for item in (*entries, *receipts_in(operator.kept))))
    delays = (1, 90, 300) if is_between else (1, 300, 7200, 3 * 86_400, 45 * 86_400)
    time = now + timedelta(seconds=random.choice(delays))
    office = Office(operator, random, time, *at_stake(tampered), is_last=True)
    builder.build(office)
    operator.carry_on(max(office.time, end) if is_between else office.time)
    return operator, office


def has_lost_only_checkpoints_after_a_backup(operator):
    """Return whether the only exception applies: without receipts, a restore explains the checkpoints that followed its backup."""
    if operator.raw[: len(operator.witnessed)] == operator.witnessed:
        return False
    for entry in operator.entries():
        event = payload(entry.jws.decode()) if entry.is_recorded else {}
        if event.get("type") == LogRestored.TYPE:
            kept = min(event["data"]["position"], entry.position - 1)
            if operator.witnessed[:kept] == operator.raw[:kept]:
                return True
    return False


def test_every_administrative_event_has_a_builder():
    topics = (log.TOPIC, signing_keys.TOPIC, invitations.TOPIC, takedowns.TOPIC)

    built = {kind for builder in BUILDERS.values() for kind in builder.types}

    assert built == {event.TYPE for topic in topics for event in topic.rules}


@pytest.mark.foreign
@pytest.mark.search
@pytest.mark.parametrize(
    ("row", "event", "moment"),
    CROSSINGS if os.environ.get("THIDUA_CROSSINGS") == "all" else sample(),
)
def test_no_administrative_event_turns_a_finding_into_a_pass(
    row, event, moment, plain, verify, record_property
):
    builder, random = BUILDERS[event], Random(f"{SEED} {row} {event} {moment}")
    tampered, without_event = plain(row, builder.judge_version)
    if moment == "before":
        operator, office = add_before(ROWS[row], tampered, builder, random)
    else:
        operator, office = add_after(tampered, builder, random, is_between=moment == "between")

    with_event = verify(operator)

    assert office.published >= set(builder.types)
    for evidence, kept in (("alone", []), ("with receipts", operator.kept)):
        reports = with_event[evidence]
        for before, after in zip(without_event[evidence], reports, strict=True):
            record_property("exit codes", f"{before.exit_code} to {after.exit_code}")
            if before.exit_code and not after.exit_code:
                is_excused = not kept and has_lost_only_checkpoints_after_a_backup(operator)
                assert is_excused, f"false pass {evidence}: {reports}"
        assert not reports.disagreements(), f"{evidence}: {reports}"
