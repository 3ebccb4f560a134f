"""
The local workspace of a voter: its encrypted credential, and the encrypted vote that it has prepared.

A prepared vote is either cast or challenged. A challenge reveals the vote's randomness to test the client, so
anybody could then read the vote. A challenged vote must therefore never be cast, and a cast vote never
challenged. The journal records which of the two applies before either is done.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Final, Literal, TypeAlias

from thidua.custody.files import FileMissingError
from thidua.custody.record import NewerRecordError, OtherElectionError
from thidua.custody.sealing import STRONG, Cost
from thidua.custody.secret_store import Keeping
from thidua.errors import RejectError
from thidua.journal import Journal
from thidua.language import both, concat
from thidua.voting.challenge import prepare_ballot
from thidua.voting.credentials import (
    Credential,
    draw_credential,
    open_credential,
    prove_registration,
)
lazy from thidua.voting.election import Election
lazy from thidua.voting.group import Group, RandomSource
lazy from thidua.voting.questions import Choice

JOURNAL: Final = "voter.jsonl"
CREDENTIAL: Final = "credential.sealed"
PREPARED: Final = "prepared.sealed"
Fate: TypeAlias = Literal["open", "opened", "cast"]


class NoCredentialError(RejectError):
    """No voting credential has been generated in this folder."""

    remedy = both(
        "Chạy trước, khi chưa mở bỏ phiếu: thidua ballot credential",
        "Run thidua ballot credential before the ballot opens.",
    )

    def __init__(self, folder: Path) -> None:
        super().__init__(
            concat(f"{folder}: ", both("chưa có mã bỏ phiếu", "no credential was made here"))
        )


class NothingPreparedError(RejectError):
    """There is no prepared vote to cast or challenge."""

    remedy = both(
        "Lập phiếu: thidua ballot cast --prepare",
        "Prepare a ballot first with thidua ballot cast --prepare.",
    )

    def __init__(self) -> None:
        super().__init__(both("không có phiếu nào chờ quyết định", "there is no prepared ballot"))


class BallotOpenedError(RejectError):
    """The prepared vote cannot be cast, because its randomness was revealed and would let others read it."""

    remedy = both("Lập phiếu mới: thidua ballot cast", "Prepare a new ballot.")

    def __init__(self, tracker: str) -> None:
        super().__init__(
            concat(
                f"{tracker}: ",
                both(
                    "phiếu này đã mở để kiểm tra, không bao giờ được gửi",
                    "this ballot was opened for checking and cannot be cast",
                ),
            )
        )


class BallotCastError(RejectError):
    """The vote was already cast or is being sent, so its randomness cannot be revealed."""

    remedy = both(
        "Muốn kiểm tra máy, lập một phiếu khác.", "To test the client, prepare another ballot."
    )

    def __init__(self, tracker: str) -> None:
        super().__init__(
            concat(
                f"{tracker}: ",
                both(
                    "phiếu này đã gửi, không mở ra được",
                    "this ballot was cast and cannot be opened",
                ),
            )
        )


class OtherCredentialError(RejectError):
    """This folder's credential is not on the voter roll, so votes prepared here would be refused."""

    remedy = both(
        "Mã được tạo ở máy khác, đăng ký sau khi mở, hoặc có người dùng khóa ký của đơn vị.",
        "It was made on another machine or registered too late, or somebody else uses the unit's signing key.",
    )

    def __init__(self) -> None:
        super().__init__(
            both(
                "danh sách cử tri không có mã bỏ phiếu của máy này",
                "this machine's credential is not on the voter roll",
            )
        )


@dataclass(frozen=True, slots=True)
class VoterRecord:
    """A voter's state according to its journal: the election, the public credential, and the latest prepared vote."""

    uuid: str = ""
    member: str = ""
    registration: Mapping[str, str] | None = None
    fingerprint: str | None = None
    tracker: str | None = None
    ballot: str = ""
    fate: Fate = "open"
    cast: tuple[str, ...] = ()
    """The trackers of the votes that were cast, in order."""

    def after(self, said: Mapping[str, Any]) -> VoterRecord:
        """Return the record updated with one more journal entry."""
        match said["op"]:
            case "made":
                texts = dict(said["registration"])
                return replace(self, uuid=said["uuid"], member=said["member"], registration=texts)
            case "prepared":
                return replace(
                    self,
                    fingerprint=said["fingerprint"],
                    tracker=said["tracker"],
                    ballot=said["ballot"],
                    fate="open",
                )
            case "opened":
                return replace(self, fate="opened")
            case "cast":
                return replace(self, fate="cast", cast=(*self.cast, self.tracker or ""))
            case other:
                raise NewerRecordError(str(other))

    def may_cast(self, tracker: str) -> None:
        """
        Raise an error if the vote with the hash *tracker* may not be cast.

        Only the latest prepared vote may be cast, and only while its randomness is still secret.
        """
        self._require_prepared_vote(tracker)
        if self.fate == "opened":
            raise BallotOpenedError(tracker)

    def may_open(self, tracker: str) -> None:
        """
        Raise an error if the vote with the hash *tracker* may not be revealed.

        Only the latest prepared vote may be revealed, and only if it has not been cast.
        """
        self._require_prepared_vote(tracker)
        if self.fate == "cast":
            raise BallotCastError(tracker)

    def _require_prepared_vote(self, tracker: str) -> None:
        if self.tracker is None or tracker != self.tracker:
            raise NothingPreparedError


@dataclass(frozen=True, slots=True)
class Shown:
    """A test vote with its choices and random seed revealed, so that another device can reproduce its encryption."""

    ballot: str
    choices: tuple[Choice, ...]
    seed: bytes


class VoterDesk:
    """
    One voter's credential and prepared vote for one election, stored in *folder*.

    Only one process may act at a time (:meth:`alone`). *draw* returns random bytes for encryption, and *cost*
    sets the key derivation parameters.
    """

    def __init__(self, folder: Path, draw: Callable[[int], bytes], cost: Cost = STRONG) -> None:
        self.folder = folder
        self.record = VoterRecord()
        self._secrets = Keeping(folder, draw, cost)
        self._journal = Journal(folder / JOURNAL)
        self._apply_new_journal_entries()

    @contextmanager
    def alone(self) -> Iterator[None]:
        """Hold an exclusive lock on the journal, or raise ``LockedError`` if another process holds it."""
        with self._journal.alone():
            self._apply_new_journal_entries()
            yield

    def make(
        self, group: Group, uuid: str, member: str, passphrase: str, chance: RandomSource
    ) -> Mapping[str, str]:
        """
        Return the public credential, with its proof, that a voter registers for an election.

        The first call generates the credential and stores its secret part encrypted with *passphrase*. Raise
        :class:`OtherElectionError` if the folder belongs to another election.
        """
        if self.record.registration is not None:
            if (self.record.uuid, self.record.member) != (uuid, member):
                raise OtherElectionError(self.record.uuid, uuid)
            return self.record.registration
        text = draw_credential(chance)
        credential = open_credential(group, uuid, text)
        proof = prove_registration(group, uuid, member, credential, chance).document()
        self._secrets.keep(CREDENTIAL, uuid, {"credential": text}, passphrase)
        registration = {"credential": str(credential.public), **proof}
        self._append_to_journal(
            {"op": "made", "uuid": uuid, "member": member, "registration": registration}
        )
        return registration

    def of_roll(self, public: int | None) -> None:
        """Raise an error unless the given public credential from the voter roll is the one stored in this folder."""
        if self.record.registration is None:
            raise NoCredentialError(self.folder)
        if str(public) != self.record.registration["credential"]:
            raise OtherCredentialError

    def credential_text(self, passphrase: str) -> str:
        """Return the secret credential in printable form; may raise ``WrongPassphraseError``."""
        text: str = self._load_secret(CREDENTIAL, passphrase)["credential"]
        return text

    def credential(self, group: Group, passphrase: str) -> Credential:
        """Decrypt and return the voter's credential; may raise ``WrongPassphraseError``."""
        return open_credential(group, self.record.uuid, self.credential_text(passphrase))

    def prepare(
        self, election: Election, choices: Sequence[Choice], passphrase: str, chance: RandomSource
    ) -> str:
        """
        Encrypt the voter's choices as a vote that is ready to cast, and return its hash (tracker).

        The vote replaces any that was prepared earlier. Raise ``BallotFaultError``, without revealing the
        choices, if a question does not allow them.
        """
        if self.record.registration is None:
            raise NoCredentialError(self.folder)
        if election.uuid != self.record.uuid:
            raise OtherElectionError(self.record.uuid, election.uuid)
        if self.record.fingerprint not in (None, election.fingerprint):
            raise OtherElectionError(self.record.fingerprint or "", election.fingerprint)
        credential = self.credential(election.group, passphrase)
        prepared = prepare_ballot(election, credential, choices, chance)
        self._secrets.forget(PREPARED)
        tracker = prepared.ballot.tracker
        vote_secrets = {
            "tracker": tracker,
            "choices": [list(choice) for choice in choices],
            "seed": prepared.seed.hex(),
        }
        self._append_to_journal(
            {
                "op": "prepared",
                "fingerprint": election.fingerprint,
                "tracker": tracker,
                "ballot": prepared.ballot.text,
            }
        )
        self._secrets.keep(PREPARED, self.record.uuid, vote_secrets, passphrase)
        return tracker

    def cast(self, tracker: str) -> str:
        """
        Mark the prepared vote as cast, delete its random seed and return its encrypted text.

        The argument *tracker* is the vote's hash. Repeated calls return the same text. Raise
        :class:`BallotOpenedError` or :class:`NothingPreparedError` if the vote cannot be cast.
        """
        self.record.may_cast(tracker)
        if self.record.fate != "cast":
            self._append_to_journal({"op": "cast"}, lambda record: record.may_cast(tracker))
        self._secrets.forget(PREPARED)
        return self.record.ballot

    def open(self, tracker: str, passphrase: str) -> Shown:
        """
        Reveal the choices and random seed of the prepared vote for an audit; the vote can then never be cast.

        The argument *tracker* is the vote's hash. Repeated calls return the same result until another vote is
        prepared. Raise :class:`BallotCastError` or ``WrongPassphraseError`` if the vote cannot be revealed.
        """
        self.record.may_open(tracker)
        vote_secrets = self._load_secret(PREPARED, passphrase)
        if vote_secrets["tracker"] != tracker:
            raise FileMissingError(self.folder / PREPARED)
        if self.record.fate != "opened":
            self._append_to_journal({"op": "opened"}, lambda record: record.may_open(tracker))
        choices = tuple(tuple(choice) for choice in vote_secrets["choices"])
        return Shown(self.record.ballot, choices, bytes.fromhex(vote_secrets["seed"]))

    def _load_secret(self, name: str, passphrase: str) -> dict[str, Any]:
        if self.record.registration is None:
            raise NoCredentialError(self.folder)
        return self._secrets.kept(name, self.record.uuid, passphrase)

    def _append_to_journal(
        self, entry: dict[str, Any], check_allowed: Callable[[VoterRecord], None] = lambda _: None
    ) -> None:
        with self._journal.locked():
            self._apply_new_journal_entries()
            check_allowed(self.record)
            self._journal.append([entry])
            self.record = self.record.after(entry)

    def _apply_new_journal_entries(self) -> None:
        for entry in self._journal.read():
            self.record = self.record.after(entry)
