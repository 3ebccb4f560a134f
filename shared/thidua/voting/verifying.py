"""
Verification of an election archive, with all checks of `belenios-tool election verify` and the following.

- S1: events are in order, with one setup, one run of votes, one closing, one tally and one result.
- S2: the archived tally is the product of the votes.
- S3: every element is in the group, including those of the key generation.
- S4: no trustee decrypts twice, and trustee numbers are in range.
- S5: there are no unreferenced records.
- S6: all signatures of the key generation are valid.

In addition, no vote may appear twice, and rebuilding the archive from its texts must give identical bytes.
"""

from dataclasses import dataclass
from hashlib import sha256
from typing import Any, Final

from thidua.refusals.fact_phrases import Shape
from thidua.voting.archive import ArchiveWriter, Record, read_archive, roll_text
from thidua.voting.ballots import Ballot, check_ballot, read_ballot
from thidua.voting.canonical import integer, items, members, parse, shown, string
from thidua.voting.checking import check_ballots
from thidua.voting.election import Election, read_election
from thidua.voting.faults import BallotFaultError
from thidua.voting.tally import (
    EncryptedTally,
    PartialDecryption,
    Result,
    add_up,
    last_of_each,
    open_tally,
    owned_text,
    read_partial_decryption,
    read_result,
)
from thidua.voting.trustees import Trustees, read_trustees

_ALLOWED_NEXT_EVENTS: Final[dict[str | None, frozenset[str]]] = {
    None: frozenset({"Setup"}),
    "Setup": frozenset({"Ballot", "EndBallots"}),
    "Ballot": frozenset({"Ballot", "EndBallots"}),
    "EndBallots": frozenset({"EncryptedTally"}),
    "EncryptedTally": frozenset({"PartialDecryption"}),
    "PartialDecryption": frozenset({"PartialDecryption", "Result"}),
    "Result": frozenset(),
}
_MIN_EVENTS_FOR_TABLES: Final = 8
"""The number of events above which precomputing tables of powers saves time."""


@dataclass(frozen=True, slots=True)
class Verified:
    """A summary of a fully verified election archive; it reveals no individual choice."""

    election: Election
    state: str
    """The last event's type: ``Setup``, ``Ballot``, ``EndBallots``, ``EncryptedTally``, ``PartialDecryption`` or ``Result``."""
    roll: frozenset[int]
    cast: int
    trackers: tuple[str, ...]
    """The sorted trackers of the counted votes."""
    owners: tuple[int, ...]
    """The numbers of the trustees that submitted a partial decryption."""
    result: Result | None
    last_event: str
    sha256: str


def verify_archive(raw: bytes, *, jobs: int = 1) -> Verified:
    """
    Verify the election archive *raw* and return its summary; the election may still be open.

    *jobs* is the number of processes that verify votes (see `thidua.voting.checking.jobs_for`). Raise
    BallotFaultError at the first failed check.
    """
    archive = read_archive(raw)
    data = {record.digest: record.text for record in archive.records if record.kind == "data"}
    events = [record for record in archive.records if record.kind == "event"]
    replay = _ElectionArchiveReplay(
        ArchiveWriter(archive.timestamp), data, many=len(events) > _MIN_EVENTS_FOR_TABLES, jobs=jobs
    )
    for index, event in enumerate(events):
        replay.verify_next_record(event, f"event {index}")
    if replay.last is None or replay.writer.last_event is None:
        raise BallotFaultError("archive", Shape.SETUP, Shape.NO_EVENT)
    if bytes(replay.writer) != raw:
        raise BallotFaultError("archive", Shape.RECORDS_IN_ORDER_OF_EVENTS, Shape.OTHER_RECORDS)
    return Verified(
        election=replay.election,
        state=replay.last,
        roll=replay.roll,
        cast=len(replay.ballots),
        trackers=tuple(sorted(ballot.tracker for ballot in last_of_each(replay.ballots))),
        owners=tuple(sorted(replay.decryptions)),
        result=replay.result,
        last_event=replay.writer.last_event,
        sha256=sha256(raw).hexdigest(),
    )


def read_roll(election: Election, text: str) -> frozenset[int]:
    """
    Parse the list of public credentials, which must be unique, sorted, unweighted group elements.

    Raise BallotFaultError otherwise.
    """
    credentials = [
        election.group.element(item, f"credentials/{index}")
        for index, item in enumerate(items(parse(text, "credentials"), "credentials"))
    ]
    if 1 in credentials:
        raise BallotFaultError("credentials", Shape.CREDENTIALS_WITH_A_SECRET, Shape.NUMBER_1)
    if len(set(credentials)) != len(credentials):
        raise BallotFaultError("credentials", Shape.DIFFERENT_CREDENTIALS, Shape.ONE_OF_THEM_TWICE)
    if roll_text(credentials) != text:
        raise BallotFaultError("credentials", Shape.SORTED_CANONICAL_LIST, Shape.ANOTHER_TEXT)
    return frozenset(credentials)


class _ElectionArchiveReplay:
    """A replay of an archive's events that verifies each one and rewrites it, for a final byte-for-byte comparison."""

    election: Election
    trustees: Trustees
    tally: EncryptedTally

    def __init__(
        self, writer: ArchiveWriter, data: dict[str, str], *, many: bool, jobs: int
    ) -> None:
        self.writer = writer
        self.last: str | None = None
        self.roll: frozenset[int] = frozenset()
        self.ballots: list[Ballot] = []
        self.decryptions: dict[int, PartialDecryption] = {}
        self.result: Result | None = None
        self._data = data
        self._use_tables = many
        self._jobs = jobs
        self._checked: dict[str, Ballot] = {}
        self._seen: set[str] = set()

    def verify_next_record(self, record: Record, path: str) -> None:
        """Verify one event and the data that it refers to, or raise BallotFaultError."""
        event = members(
            parse(record.text, path), path, "height", "type", optional=("parent", "payload")
        )
        kind = string(event["type"], f"{path}/type")
        if kind not in _ALLOWED_NEXT_EVENTS[self.last]:
            expected = " | ".join(sorted(_ALLOWED_NEXT_EVENTS[self.last])) or Shape.NOTHING_MORE
            raise BallotFaultError(f"{path}/type", f"{expected} after {self.last}", shown(kind))
        if event.get("parent") != self.writer.last_event:
            raise BallotFaultError(f"{path}/parent", Shape.EVENT_BEFORE, Shape.ANOTHER_VALUE)
        if ("payload" in event) != (kind != "EndBallots"):
            raise BallotFaultError(
                f"{path}/payload", Shape.PAYLOAD_ON_ALL_BUT_ENDBALLOTS, Shape.OTHER_CONTENT
            )
        payload = (
            None
            if kind == "EndBallots"
            else self._data_by_hash(event["payload"], f"{path}/payload")
        )
        self._apply_event(kind, payload or "", path)
        if self.writer.last_event != record.digest:
            raise BallotFaultError(path, Shape.EVENT_OF_ITS_CONTENT, Shape.ANOTHER_VALUE)
        self.last = kind

    def _apply_event(self, kind: str, payload: str, path: str) -> None:
        match kind:
            case "Setup":
                self._verify_setup(
                    self._parse_fields(payload, path, "election", "trustees", "credentials")
                )
            case "Ballot":
                self._add_ballot(payload)
            case "EndBallots":
                self.writer.end_ballots()
            case "EncryptedTally":
                self._verify_tally(payload, path)
            case "PartialDecryption":
                self._verify_decryption(payload, path)
            case _:
                self.result = open_tally(self.election, self.trustees, self.tally, self.decryptions)
                read_result(payload, self.result)
                self.writer.result(self.result)

    def _verify_setup(self, hashes: dict[str, Any]) -> None:
        texts = {name: self._data_by_hash(hashes[name], name) for name in hashes}
        election = read_election(texts["election"])
        self.trustees = read_trustees(election.group, texts["trustees"])
        if self.trustees.election_key(election.group) != election.key:
            raise BallotFaultError(
                "election/public_key", Shape.PRODUCT_OF_THE_TRUSTEES_KEYS, Shape.ANOTHER_KEY
            )
        self.roll = read_roll(election, texts["credentials"])
        self.election = election.prepared() if self._use_tables else election
        self.writer.setup(texts["election"], texts["trustees"], texts["credentials"])
        if self._jobs > 1:
            ballots = [text for text in self._data.values() if '"election_hash"' in text]
            self._checked = check_ballots(texts["election"], ballots, self._jobs)

    def _add_ballot(self, text: str) -> None:
        path = f"ballot {len(self.ballots) + 1}"
        if text in self._seen:
            raise BallotFaultError(path, Shape.BALLOT_THAT_IS_NEW, Shape.COPY_OF_AN_EARLIER_ONE)
        self._seen.add(text)
        ballot = self._checked.get(text) or read_ballot(self.election, text, path)
        if ballot.credential not in self.roll:
            raise BallotFaultError(
                f"{path}/credential", Shape.CREDENTIAL_OF_ROLL, Shape.CREDENTIAL_OF_STRANGER
            )
        if text not in self._checked:
            check_ballot(self.election, ballot, path)
        self.ballots.append(ballot)
        self.writer.ballot(text)

    def _verify_tally(self, payload: str, path: str) -> None:
        self.tally = add_up(self.election, last_of_each(self.ballots))
        names = ("num_tallied", "total_weight", "encrypted_tally")
        sized = self._parse_fields(payload, path, *names)
        for name in names[:2]:
            counted = integer(sized[name], f"{path}/{name}", 0, len(self.ballots))
            if counted != self.tally.counted:
                raise BallotFaultError(f"{path}/{name}", f"{self.tally.counted}", f"{counted}")
        if (
            self._data_by_hash(sized["encrypted_tally"], f"{path}/encrypted_tally")
            != self.tally.text
        ):
            raise BallotFaultError(
                f"{path}/encrypted_tally", Shape.PRODUCT_OF_THE_BALLOTS, Shape.ANOTHER_TALLY
            )
        self.writer.encrypted_tally(self.tally)

    def _verify_decryption(self, payload: str, path: str) -> None:
        owned = self._parse_fields(payload, path, "owner", "payload")
        owner = integer(owned["owner"], f"{path}/owner", 1, len(self.trustees.keys()))
        if owner in self.decryptions:
            raise BallotFaultError(
                f"{path}/owner", Shape.TRUSTEES_FIRST_DECRYPTION, Shape.TRUSTEE_AGAIN(owner)
            )
        text = self._data_by_hash(owned["payload"], f"{path}/payload")
        decryption = read_partial_decryption(self.election, self.trustees, self.tally, owner, text)
        if owned_text(owner, decryption) != payload:
            raise BallotFaultError(path, Shape.CANONICAL_TEXT, Shape.SAME_CONTENT_WRITTEN_OTHERWISE)
        self.decryptions[owner] = decryption
        self.writer.partial_decryption(owner, decryption)

    def _parse_fields(self, text: str, path: str, *names: str) -> dict[str, Any]:
        return members(parse(text, path), path, *names)

    def _data_by_hash(self, digest: object, path: str) -> str:
        if not isinstance(digest, str) or digest not in self._data:
            raise BallotFaultError(path, Shape.HASH_OF_A_RECORD, Shape.OTHER_VALUE)
        return self._data[digest]
