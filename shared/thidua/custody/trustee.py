"""
The local workspace of a trustee (a holder of an election's key share): its encrypted secrets and its journal.

A trustee decrypts only one tally per election, and the journal records each action before it is performed.
After a crash, the trustee therefore returns or recomputes the decryption of the same tally, never of a
different one.
"""

import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Final

from thidua.custody.files import FileMissingError
from thidua.custody.record import OtherElectionError, OtherHistoryError, Record, Seen
from thidua.custody.sealing import STRONG, Cost
from thidua.custody.secret_store import Keeping
from thidua.errors import RejectError
from thidua.journal import Journal
from thidua.language import both, concat
from thidua.voting.canonical import hex_hash, written
from thidua.voting.group import Group, RandomSource, group_named
from thidua.voting.key_generation import Party, draw_party
from thidua.voting.tally import EncryptedTally, decrypt_partially
lazy from thidua.voting.election import Election

JOURNAL: Final = "trustee.jsonl"
PARTY: Final = "party.sealed"
SHARE: Final = "share.sealed"


class NoTrusteeError(RejectError):
    """No trustee key has been generated in this folder."""

    remedy = both(
        "Chạy trước: thidua trustee init", "Generate the key first with thidua trustee init."
    )

    def __init__(self, folder: Path) -> None:
        super().__init__(concat(f"{folder}: ", both("chưa có khóa nào", "no key was made here")))


class TrusteeTakenError(RejectError):
    """The folder already holds the keys of another election or trustee position."""

    remedy = both(
        "Mỗi cuộc bầu một khóa mới, một thư mục riêng.",
        "Generate new keys in a separate folder for each election.",
    )

    def __init__(self, folder: Path, uuid: str) -> None:
        super().__init__(
            concat(
                f"{folder}: ",
                both(f"đã dùng cho {uuid}", "already holds the keys of another election or seat"),
            )
        )


class TrusteeDesk:
    """
    A trustee's keys, stored in *folder*.

    The keys serve the election for which they were generated and any later election of the cycle that reuses
    them. Only one process may act at a time (:meth:`alone`). *draw* returns random bytes for encryption, and
    *cost* sets the key derivation parameters.
    """

    def __init__(self, folder: Path, draw: Callable[[int], bytes], cost: Cost = STRONG) -> None:
        self.folder = folder
        self.record = Record()
        self._secrets = Keeping(folder, draw, cost)
        self._journal = Journal(folder / JOURNAL)
        self._apply_new_journal_entries()

    @contextmanager
    def alone(self) -> Iterator[None]:
        """Hold an exclusive lock on the journal, or raise ``LockedError`` if another process holds it."""
        with self._journal.alone():
            self._apply_new_journal_entries()
            yield

    def text(self, name: str) -> str:
        """Return the stored public message *name*, or raise :class:`NoTrusteeError` if no key has been generated."""
        self._require_keys()
        return self.record.texts[name]

    def make(
        self,
        group: Group,
        uuid: str,
        seat: tuple[int, int, int],
        passphrase: str,
        chance: RandomSource,
    ) -> None:
        """
        Generate and store the secrets and public messages of a key holder (trustee).

        The argument *seat* holds the size of the trustee's group, the number of members needed to decrypt,
        and the trustee's index in the group. A repeated call with the same values does nothing, and one with
        different values raises :class:`TrusteeTakenError`. May also raise ``ShortPassphraseError``.
        """
        seat_json = json.dumps(list(seat))
        if self.record.is_made:
            if (self.record.uuid, self.record.texts["seat"]) != (uuid, seat_json):
                raise TrusteeTakenError(self.folder, self.record.uuid)
            return
        party = draw_party(group, *seat, chance)
        self._secrets.keep(PARTY, uuid, _trustee_secrets_to_json(party), passphrase)
        texts = {
            "seat": seat_json,
            "certificate": written(party.certificate(chance).document()),
            "coefexps": written(party.commitment(chance).document()),
        }
        self._append_to_journal({"op": "made", "uuid": uuid, "texts": texts})

    def party(self, passphrase: str) -> Party:
        """Decrypt and return the trustee's key generation secrets; may raise ``WrongPassphraseError``."""
        document = self._load_secret(PARTY, passphrase)
        return Party(
            group_named(document["group"], "party/group"),
            document["size"],
            document["threshold"],
            document["index"],
            document["seed"],
            tuple(int(each) for each in document["coefficients"]),
        )

    def keep_share(self, share: int, passphrase: str) -> None:
        """Encrypt and store the trustee's decryption key, which combines the shares from all group members."""
        self._secrets.keep(SHARE, self._require_keys(), {"share": str(share)}, passphrase)

    def share(self, passphrase: str) -> int:
        """Return the trustee's decryption key; raise ``WrongPassphraseError``, or ``FileMissingError`` if not yet stored."""
        return int(self._load_secret(SHARE, passphrase)["share"])

    def say(self, name: str, make: Callable[[], str]) -> str:
        """
        Return a key holder's public message by name; on first use, create it by calling *make* and store it.

        The message contains randomised proofs, so storing it ensures that only one version is ever published.
        """
        if name not in self.record.texts:
            self._require_keys()
            self._append_to_journal({"op": "said", "texts": {name: make()}})
        return self.record.texts[name]

    def continues(self, size: int, root_then: Callable[[int], str]) -> None:
        """
        Raise ``OtherHistoryError`` unless the current log is a continuation of the log that was seen earlier.

        *size* is the current number of entries. The callback *root_then* returns the current log's root hash
        at an earlier size.
        """
        seen = self.record.seen
        if seen is not None and (size < seen.size or root_then(seen.size) != seen.root):
            raise OtherHistoryError(seen, size)

    def see(self, size: int, root: str) -> None:
        """Record the size and root hash of a verified log, so that only logs extending it are accepted from now on."""
        if self.record.seen != (size, root):
            self._append_to_journal({"op": "seen", **Seen(size, root)._asdict()})

    def confirm(self, election: Election) -> None:
        """
        Record that this key holder compared the hash of the election's parameters with the other key holders.

        Raise ``OtherElectionError`` if a different hash was confirmed earlier.
        """
        self._require_keys()
        uuid, fingerprint = election.uuid, election.fingerprint
        self.record.may_confirm(uuid, fingerprint)
        if self.record.part(uuid).fingerprint is None:
            entry = {"op": "confirmed", "uuid": uuid, "fingerprint": fingerprint}
            self._append_to_journal(entry, lambda record: record.may_confirm(uuid, fingerprint))

    def confirmed(self, election: Election) -> None:
        """Raise an error unless this key holder (trustee) has confirmed exactly these election parameters."""
        fingerprint = self.record.confirmed(election.uuid)
        if fingerprint != election.fingerprint:
            raise OtherElectionError(fingerprint, election.fingerprint)

    def decrypt(
        self, election: Election, tally: EncryptedTally, passphrase: str, chance: RandomSource
    ) -> str:
        """
        Return this key holder's part of the decryption of an encrypted tally.

        The caller must have recomputed the tally from the votes. Repeated calls return the same text. Raise
        ``SecondTallyError`` if a different tally was decrypted before. Raise ``OtherElectionError`` or
        ``NotConfirmedError`` if the key holder has not confirmed this election, and ``WrongPassphraseError``
        for a wrong passphrase.
        """
        self._require_keys()
        uuid, digest = election.uuid, hex_hash(tally.sized_text)

        def check_allowed(record: Record) -> None:
            record.may_decrypt(uuid, election.fingerprint, digest)

        check_allowed(self.record)
        part = self.record.part(uuid)
        if part.decryption is not None:
            return part.decryption
        secret = self.share(passphrase)
        if part.tally is None:
            self._append_to_journal(
                {"op": "decrypting", "uuid": uuid, "tally": digest}, check_allowed
            )
        text = decrypt_partially(election, tally, secret, chance).text
        self._append_to_journal({"op": "decrypted", "uuid": uuid, "text": text}, check_allowed)
        return text

    def destroy(self) -> None:
        """Delete all of the trustee's secrets after recording that in the journal, which remains and blocks further use."""
        self._require_keys()
        if not self.record.destroyed:
            self._append_to_journal({"op": "destroyed"})
        for name in (PARTY, SHARE):
            self._secrets.forget(name)

    def _require_keys(self) -> str:
        if not self.record.is_made:
            raise NoTrusteeError(self.folder)
        return self.record.uuid

    def _load_secret(self, name: str, passphrase: str) -> dict[str, Any]:
        return self._secrets.kept(name, self._require_keys(), passphrase)

    def _append_to_journal(
        self, entry: dict[str, Any], check_allowed: Callable[[Record], None] = lambda _: None
    ) -> None:
        with self._journal.locked():
            self._apply_new_journal_entries()
            check_allowed(self.record)
            self._journal.append([entry])
            self.record = self.record.after(entry)

    def _apply_new_journal_entries(self) -> None:
        for entry in self._journal.read():
            self.record = self.record.after(entry)
        if not self.record.is_made and self._secrets.has(SHARE):
            raise FileMissingError(self.folder / JOURNAL)


def _trustee_secrets_to_json(party: Party) -> dict[str, Any]:
    return {
        "group": party.group.name,
        "size": party.size,
        "threshold": party.threshold,
        "index": party.index,
        "seed": party.seed,
        "coefficients": [str(each) for each in party.coefficients],
    }
