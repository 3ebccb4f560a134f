"""JSON can spell one event in many ways. Whoever looks for a type in the log finds it in each of them."""

import json
from pathlib import Path
from typing import Any

import pytest

from services.door.recent_events import RecentEventCache
from services.reporting.projector.temporary_rebuilds import temporary_rebuild
from services.tools.demo.sandbox import JUDGES
from tests.audit.sealed import sealed
from tests.door.stack import THREE
from tests.reporting.secret_ballot import counted, entries
from tests.support.played import played
from thidua.audit.secret_ballots import archives_in
from thidua.audit.verifying import Task, verify
from thidua.client import door_client
from thidua.client.receipts import tracker_in
from thidua.log import Entry, read_entry
from thidua.signing import payload_of, sign
from thidua.signing.base64url import encode_base64url


def respelled(payload: bytes) -> bytes:
    """The same event with its data first, on many lines, and an escape in its type."""
    text = json.dumps(json.loads(payload), sort_keys=True, indent=1)
    return text.replace('"thidua.', '"thidua\\u002e').encode()


def _respelled_entry(entry: Entry) -> Entry:
    assert entry.jws is not None
    header, _, signature = entry.jws.split(b".")
    payload = encode_base64url(respelled(payload_of(entry.jws))).encode()
    return entry._replace(jws=b".".join((header, payload, signature)))


@pytest.fixture(scope="module")
def year(tmp_path_factory: pytest.TempPathFactory) -> Any:
    keys = tmp_path_factory.mktemp("respelled")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(door_client, "sign", lambda payload, *key: sign(respelled(payload), *key))
        return *played(THREE, keys), keys


def test_a_year_in_another_spelling_verifies(year: Any, tmp_path: Path) -> None:
    archive, policy, _ = sealed(*year, tmp_path)
    found = verify(Task(archive, policy, JUDGES, temporary_rebuild))
    assert found.holds, found.results


def test_the_door_knows_keys_that_were_registered_in_another_spelling(year: Any) -> None:
    door = RecentEventCache()
    for position, raw in year[1]:
        door.apply_entry(read_entry(position, raw))
    assert door.registries.publishers() >= {"SOA", "SOB", "SOC"}


def test_a_secret_ballot_in_another_spelling_has_the_same_archive_and_trackers() -> None:
    plain = [read_entry(position, raw) for position, raw in entries(counted()).raw]
    other = [_respelled_entry(entry) for entry in plain]
    assert [one.bel for one in archives_in(other)] == [one.bel for one in archives_in(plain)] != []
    assert [*map(tracker_in, other)] == [*map(tracker_in, plain)]
    assert any(map(tracker_in, other))
