"""The door's receipt of a vote in a secret ballot names its tracker; no other receipt has one."""

from services.door.openapi import RecordedReceipt
from services.door.responses import build_receipt
from tests.ballots.secret_ballots.phieu_kin import is_open
from tests.ballots.year_2020 import UNITS
from tests.reporting.secret_ballot import entries
from thidua.client.receipts import hash_in
from thidua.contracts import secret_ballots as s
from thidua.log.entry import read_entry
from thidua.words.terms import CLUSTER


def test_only_a_recorded_votes_receipt_has_its_tracker() -> None:
    held = is_open().all_vote(dict.fromkeys(UNITS, ("LCA",)))
    log = [read_entry(position, raw) for position, raw in entries(held).raw]
    told = [build_receipt(hash_in(entry), entry, CLUSTER) for entry in log]
    cast = [
        event.data.tracker
        for event in held.story.events
        if isinstance(event.data, s.SecretVoteCast)
    ]
    assert len(cast) == len(UNITS)
    assert [one["tracker"] for one in told if "tracker" in one] == cast
    for one in told:
        RecordedReceipt.model_validate(one)
