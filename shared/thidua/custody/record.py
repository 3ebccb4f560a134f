"""
The history of a trustee's (key holder's) actions, rebuilt from its local journal file.

This history alone determines what the trustee may do next.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Any, NamedTuple

from thidua.errors import RejectError, StopError
from thidua.language import both, concat


class Seen(NamedTuple):
    """The size and root hash of the latest log checkpoint that the trustee has verified."""

    size: int
    root: str


@dataclass(frozen=True, slots=True)
class Part:
    """
    The progress of a key holder (trustee) in one election.

    It records the hash of the election parameters that the trustee confirmed. It also records the one
    encrypted tally that the trustee may decrypt, and the trustee's part of that decryption.
    """

    fingerprint: str | None = None
    tally: str | None = None
    decryption: str | None = None


@dataclass(frozen=True, slots=True)
class Record:
    """
    The state of a trustee's keys according to its journal, with its progress in each election that uses them.

    *uuid* is the election for which the keys were generated. *texts* holds the messages generated for
    publication, by name, so that a retry publishes identical text.
    """

    uuid: str = ""
    texts: Mapping[str, str] = field(default_factory=dict)
    parts: Mapping[str, Part] = field(default_factory=dict)
    destroyed: bool = False
    seen: Seen | None = None

    @property
    def is_made(self) -> bool:
        """Whether the trustee's keys have been generated."""
        return bool(self.uuid)

    def part(self, uuid: str) -> Part:
        """Return the trustee's progress in the election *uuid*."""
        return self.parts.get(uuid, Part())

    def after(self, said: Mapping[str, Any]) -> Record:
        """Return the record updated with one more journal entry."""
        match said["op"]:
            case "made":
                return replace(self, uuid=said["uuid"], texts=dict(said["texts"]))
            case "said":
                return replace(self, texts={**self.texts, **said["texts"]})
            case "seen":
                return replace(self, seen=Seen(said["size"], said["root"]))
            case "confirmed":
                return self._with_updated_election_progress(said, fingerprint=said["fingerprint"])
            case "decrypting":
                return self._with_updated_election_progress(said, tally=said["tally"])
            case "decrypted":
                return self._with_updated_election_progress(said, decryption=said["text"])
            case "destroyed":
                return replace(self, destroyed=True)
            case other:
                raise NewerRecordError(str(other))

    def may_confirm(self, uuid: str, fingerprint: str) -> None:
        """
        Raise an error if the key holder (trustee) may not confirm an election's parameters.

        Confirming is forbidden if the trustee has already confirmed different parameters for this election,
        or if its key share was destroyed.
        """
        part = self._get_progress_or_raise_if_key_destroyed(uuid)
        if part.fingerprint not in (None, fingerprint):
            raise OtherElectionError(part.fingerprint or "", fingerprint)

    def may_decrypt(self, uuid: str, fingerprint: str, tally: str) -> None:
        """
        Raise an error if the trustee may not decrypt *tally*.

        The trustee must have confirmed the election and must not have decrypted a different tally for it.
        Decrypting two tallies that differ by one vote would reveal that vote.
        """
        confirmed = self.confirmed(uuid)
        if confirmed != fingerprint:
            raise OtherElectionError(confirmed, fingerprint)
        part = self.part(uuid)
        if part.tally not in (None, tally):
            raise SecondTallyError(uuid, part.tally or "", tally)

    def confirmed(self, uuid: str) -> str:
        """Return the hash of the election parameters that the key holder confirmed; raise an error if it has confirmed none."""
        part = self._get_progress_or_raise_if_key_destroyed(uuid)
        if part.fingerprint is None:
            raise NotConfirmedError(uuid)
        return part.fingerprint

    def _get_progress_or_raise_if_key_destroyed(self, uuid: str) -> Part:
        if self.destroyed:
            raise ShareDestroyedError(uuid)
        return self.part(uuid)

    def _with_updated_election_progress(self, entry: Mapping[str, Any], **changed: str) -> Record:
        uuid = entry["uuid"]
        part = replace(self.part(uuid), **changed)
        return replace(self, parts={**self.parts, uuid: part})


class NewerRecordError(StopError):
    """The journal has an unknown entry, written by a newer version of the program."""

    remedy = both(
        "Dùng bản thidua mới hơn, chính bản đã ghi nhật ký này.",
        "Use the newer version of thidua that wrote the journal.",
    )

    def __init__(self, op: str) -> None:
        super().__init__(
            concat(both("nhật ký có dòng lạ", "the journal has an unknown line"), f": {op[:40]}")
        )


class ShareDestroyedError(RejectError):
    """The trustee's key share was destroyed and can no longer decrypt anything."""

    remedy = both(
        "Những người giữ khóa còn lại của nhóm mở kết quả.",
        "The other trustees of the group can still decrypt the tally.",
    )

    def __init__(self, uuid: str) -> None:
        super().__init__(
            concat(
                f"{uuid}: ",
                both(
                    "phần khóa đã hủy, không dùng lại được", "the share was destroyed and is gone"
                ),
            )
        )


class NotConfirmedError(RejectError):
    """The trustee did not confirm the election on this machine before voting started."""

    remedy = both(
        "Đối chiếu mã băm với các người giữ khóa khác rồi chạy: thidua trustee confirm",
        "Compare the fingerprint with the other trustees, then confirm it.",
    )

    def __init__(self, uuid: str) -> None:
        super().__init__(
            concat(
                f"{uuid}: ",
                both("chưa xác nhận cuộc bầu này", "this election was never confirmed here"),
            )
        )


class OtherElectionError(StopError):
    """The election in the log differs from the one that was confirmed."""

    remedy = both(
        "KHÔNG giải mã. Gọi điện cho các người giữ khóa khác và so mã băm.",
        "Nothing was decrypted. Compare the fingerprint with the other trustees by telephone.",
    )

    def __init__(self, confirmed: str, given: str) -> None:
        super().__init__(
            concat(
                both(
                    "mã băm cuộc bầu khác với mã băm đã xác nhận",
                    "the fingerprint differs from the confirmed one",
                ),
                f": {confirmed} → {given}",
            )
        )
        self.confirmed = confirmed
        self.given = given


class SecondTallyError(RejectError):
    """A different tally of this election was already decrypted, and a second one would reveal individual votes."""

    remedy = both(
        "Hai tổng khác nhau của một cuộc bầu làm lộ phiếu. Báo ngay cho các người giữ khóa khác.",
        "Decrypting two tallies of one election reveals individual votes. Notify the other trustees immediately.",
    )

    def __init__(self, uuid: str, first: str, second: str) -> None:
        super().__init__(
            concat(
                f"{uuid}: ",
                both(
                    f"đã giải mã tổng phiếu {first[:16]}…, từ chối tổng khác {second[:16]}…",
                    "one tally was decrypted before; a second one is refused",
                ),
            )
        )
        self.first = first
        self.second = second


class OtherHistoryError(StopError):
    """The log is not a continuation of the log that this trustee verified earlier."""

    remedy = both(
        "Bản cũ hơn thì lấy bản mới. Nếu không, giữ cả hai: hai mã xác nhận này cùng nhau là bằng chứng.",
        "If this copy is older, get a newer one. Otherwise keep both: their signed checkpoints prove the conflict.",
    )

    def __init__(self, seen: Seen, size: int) -> None:
        super().__init__(
            both(
                f"sổ {size} mục không nối tiếp sổ {seen.size} mục đã thấy",
                f"a log of {size} entries does not continue the one of {seen.size} seen before",
            )
        )
