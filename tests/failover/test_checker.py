"""The failover suite's checks can fail."""

import pytest

from tests.failover.checker import (
    Acknowledgement,
    SignedRoot,
    Violations,
    find_violations,
    longest_pause,
)
from thidua.client.door_client import Publisher
from thidua.log import read_entry, write_recorded
from thidua.signing import Algorithm, SigningKey, parse_jws
from thidua.tlog.merkle import leaf_hash, root_of

PUBLISHER = Publisher("log.test/p0", "/units/A", "A/1", SigningKey.generate(Algorithm.EDDSA))


def sign(event_id, **data):
    return PUBLISHER.sign("thidua.units.cluster-formed.v1", "A", data, event_id=event_id)


def log_of(events):
    return [
        read_entry(position, write_recorded(0, "units/3", event.encode()))
        for position, event in enumerate(events, 1)
    ]


def acknowledgement(event, position, outcome="recorded"):
    return Acknowledgement(parse_jws(event).hash, position, outcome)


def checkpoint(events):
    return SignedRoot(len(events), root_of([leaf_hash(entry.raw) for entry in log_of(events)]))


EVENTS = [sign(f"event-{number}") for number in range(7)]
OTHER = sign("other")


def test_a_log_that_agrees_with_every_receipt_and_checkpoint_passes():
    receipts = [acknowledgement(event, position) for position, event in enumerate(EVENTS, 1)]
    checkpoints = [checkpoint(EVENTS[:size]) for size in range(1, 8)]
    assert find_violations(log_of(EVENTS), receipts * 2, checkpoints) == Violations((), (), ())


@pytest.mark.parametrize(
    "receipt",
    [
        acknowledgement(OTHER, 3),
        acknowledgement(OTHER, 8),
        acknowledgement(EVENTS[0], 2),
        acknowledgement(EVENTS[0], 1, "refused"),
    ],
    ids=["replaced", "cut off", "moved", "other outcome"],
)
def test_a_receipt_that_the_log_contradicts_is_a_loss(receipt):
    assert find_violations(log_of(EVENTS), [receipt], []).lost == (receipt,)


@pytest.mark.parametrize(
    "repeated", [EVENTS[2], sign("event-2", other="bytes")], ids=["resent", "signed again"]
)
def test_an_event_that_is_logged_twice_is_found(repeated):
    assert find_violations(log_of([*EVENTS, repeated]), [], []).doubled == (8,)


def test_a_second_root_for_a_size_and_a_root_beyond_the_log_are_found():
    checkpoints = [
        checkpoint(EVENTS[:3]),
        checkpoint([*EVENTS[:2], OTHER]),
        checkpoint([*EVENTS, OTHER]),
    ]
    assert find_violations(log_of(EVENTS), [], checkpoints).forked == (3, 8)


def test_only_an_event_created_after_the_fault_ends_the_pause():
    assert longest_pause([(9, 11)], start=10) is None
    assert longest_pause([(9, 11), (11, 25)], start=10) == 15
    assert longest_pause([(1, 2), (10, 11), (11, 31)], start=10) == 20
