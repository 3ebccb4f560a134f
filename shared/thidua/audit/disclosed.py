"""Verification check V19: each row of disclosed personal data must match a commitment (salted hash) in the log."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, NamedTuple

from thidua.audit.findings import Findings
from thidua.audit.workers import entries_of
from thidua.client.personal_data import DisclosedRow, Disclosure, DisclosureError, read_disclosure
from thidua.contracts import Event, wire_names
from thidua.contracts.ballots import CountingBoardElected
from thidua.contracts.envelope import EnvelopeError, FormError, type_of
from thidua.contracts.pledges import ExampleReported, PledgeSigned
from thidua.contracts.units import (
    DelegateAppointed,
    InvitationAccepted,
    KeyRegisteredV2,
    KeyRevoked,
    KeyRotated,
    LogOpened,
    PersonalDataErased,
)
from thidua.deciding.log_index import recorded_event
from thidua.errors import MalformedError, SignatureError, ThiduaError
from thidua.given_files import LARGE_FILE, read_file
from thidua.language import both, concat, message_of
from thidua.log.entry import Entry
from thidua.signing import ParsedJws, VerifyingKey, parse_jws
from thidua.text_files import as_utf8

_RELEVANT_TYPES: Final = wire_names(
    LogOpened,
    InvitationAccepted,
    KeyRegisteredV2,
    KeyRotated,
    KeyRevoked,
    DelegateAppointed,
    CountingBoardElected,
    PledgeSigned,
    ExampleReported,
    PersonalDataErased,
)
Of = tuple[str, str, str]
"""The key of a commitment: subject, unit and commitment value."""


class DisclosedTo(NamedTuple):
    """A file of personal data that an auditor supplied for checking against the log, with the file's name."""

    name: str
    disclosure: Disclosure
    jws: ParsedJws


class RowFound(NamedTuple):
    """
    A row of disclosed personal data that matches its commitment (salted hash).

    It carries the log position of the commitment and, if the value was later erased, that of the erasure.
    """

    file: str
    ref: str
    unit: str
    subject: str
    field: str
    position: int
    erased: int | None


class _OwnedPublicKey(NamedTuple):
    owner: str
    spki: str
    alg: str


@dataclass(slots=True)
class _CommitmentIndex:
    """An index of the keys, personal-data commitments and erasures in a log."""

    keys: dict[str, _OwnedPublicKey] = field(default_factory=dict)
    revoked: set[str] = field(default_factory=set)
    committed: dict[Of, int] = field(default_factory=dict)
    erased: dict[Of, int] = field(default_factory=dict)

    def apply_entry(self, entry: Entry) -> None:
        """Update the index with the next log entry."""
        if not entry.is_recorded:
            return
        payload = parse_jws(entry.jws or b"").payload
        if type_of(payload) in _RELEVANT_TYPES:
            self._index_event(entry.position, recorded_event(entry))

    def _index_event(self, position: int, event: Event) -> None:
        match event.data:
            case LogOpened() as data:
                self.keys[data.root_kid] = _OwnedPublicKey(
                    event.source, data.root_spki, data.root_alg
                )
            case KeyRegisteredV2(use="sign") as data:
                self.keys.setdefault(data.kid, _OwnedPublicKey(data.owner, data.spki, data.alg))
            case InvitationAccepted(use="sign", pending=False) as data:
                self.keys.setdefault(data.kid, _OwnedPublicKey(event.source, data.spki, data.alg))
            case KeyRotated() as data if data.kid in self.keys:
                self.keys.setdefault(
                    data.new_kid, _OwnedPublicKey(event.source, data.spki, data.alg)
                )
            case KeyRevoked() as data:
                self.revoked.add(data.kid)
            case (
                DelegateAppointed(unit=unit, commitment=commitment)
                | PledgeSigned(unit=unit, signer=str(commitment))
                | ExampleReported(unit=unit, person=str(commitment))
            ):
                self.committed.setdefault((event.subject, unit, commitment), position)
            case CountingBoardElected() as data:
                for member in data.members:
                    if member.commitment is not None:
                        self.committed.setdefault(
                            (event.subject, member.unit, member.commitment), position
                        )
            case PersonalDataErased() as data:
                commitment_key = (data.cycle or event.subject, data.unit, data.commitment)
                self.erased.setdefault(commitment_key, position)
            case _:
                pass

    def signature_error(self, supplied: DisclosedTo) -> str | None:
        """
        Check that a file of disclosed personal data is signed with a valid key of its publisher.

        Return an error message if it is not, or ``None`` if the signature is valid.
        """
        kid = supplied.jws.kid
        key = self.keys.get(kid)
        if key is None or key.owner != supplied.disclosure.by or kid in self.revoked:
            return concat(
                f"{kid} ",
                both("không phải khóa còn hiệu lực của", "is not a valid key of"),
                f" {supplied.disclosure.by}",
            )
        try:
            supplied.jws.verify(VerifyingKey.from_spki(key.spki, key.alg))
        except (SignatureError, MalformedError) as error:
            return message_of(error)
        return None

    def row_error(self, row: DisclosedRow, by: str) -> str | None:
        """
        Check that a row of personal data matches a salted hash (commitment) in the log.

        Return an error message if it does not, or ``None`` if it does.
        """
        if by not in row.speakers:
            return concat(
                f"{row.ref}: {by} ",
                both("không được cung cấp dữ liệu của", "does not disclose for"),
                f" {row.unit}",
            )
        if not row.holds:
            return f"{row.ref}: " + both(
                "không mở được cam kết, đã bị sửa", "does not open its commitment: edited"
            )
        if (row.subject, row.unit, row.commitment) not in self.committed:
            return f"{row.ref}: " + both("sổ không có cam kết này", "no such commitment in the log")
        return None


def bring(path: Path) -> DisclosedTo:
    """Read a file of disclosed personal data; raise ``DisclosureError`` if it is unreadable or invalid."""
    try:
        disclosure, jws = read_disclosure(as_utf8(read_file(path, LARGE_FILE)).strip())
    except OSError as error:
        raise DisclosureError(str(path), error.strerror or str(error)) from None
    return DisclosedTo(path.name, disclosure, jws)


def hold(
    brought: Sequence[DisclosedTo], folder: Path, size: int, origin: str, found: Findings
) -> tuple[RowFound, ...]:
    """
    Check every row of disclosed personal data against the log and return the valid rows.

    The outcome is also added to the collector of check results, the argument *found*.
    """
    if not brought:
        found.nothing(
            "V19", both("không đưa dữ liệu cá nhân nào", "no personal data was disclosed")
        )
        return ()
    persons = _CommitmentIndex()
    try:
        for entry in entries_of(folder, size):
            persons.apply_entry(entry)
    except (ThiduaError, EnvelopeError, FormError) as error:
        found.not_checked(
            "V19", concat("không đọc được sổ: ", error), concat("the log cannot be read: ", error)
        )
        return ()
    rows = tuple(_verify_rows(brought, persons, origin, found))
    found.holds("V19", len(rows))
    return rows


def _verify_rows(
    disclosures: Sequence[DisclosedTo], persons: _CommitmentIndex, origin: str, findings: Findings
) -> Iterable[RowFound]:
    for supplied in disclosures:
        problem = (
            both("dành cho sổ khác", "for another log") + f": {supplied.disclosure.aud}"
            if supplied.disclosure.aud != origin
            else persons.signature_error(supplied)
        )
        if problem is not None:
            findings.fails("V19", None, concat(f"{supplied.name}: ", problem))
            continue
        for row in supplied.disclosure.rows:
            commitment_key = (row.subject, row.unit, row.commitment)
            if problem := persons.row_error(row, supplied.disclosure.by):
                findings.fails(
                    "V19",
                    persons.committed.get(commitment_key),
                    concat(f"{supplied.name}: ", problem),
                )
                continue
            yield RowFound(
                supplied.name,
                row.ref,
                row.unit,
                row.subject,
                row.field,
                persons.committed[commitment_key],
                persons.erased.get(commitment_key),
            )
