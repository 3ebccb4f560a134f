"""Check V11: the log contains each checkpoint that an event names as ``seen``."""

from dataclasses import dataclass, field
from typing import Final, NamedTuple

from thidua.audit.causes import Causes, Loss
from thidua.audit.caveats import Caveat, Severity
from thidua.audit.summaries import office_name, office_names
from thidua.clock import to_ms
from thidua.language import both
from thidua.signing.base64url import encode_base64url
lazy from thidua.audit.authentic import Authenticity
lazy from thidua.contracts import Event
lazy from thidua.tlog.tiles import TileFolder

_MAX_NAMED: Final = 10


class _Claim(NamedTuple):
    """The event at ``position`` names a checkpoint of ``size`` entries that is not part of the log."""

    size: int
    position: int
    kid: str
    office: str


@dataclass(frozen=True, slots=True)
class _OtherHistory(Caveat):
    """
    The finding about checkpoints that the log lacks.

    ``unexplained`` maps the code of each office whose checkpoints no recorded restore accounts for to the last
    position up to which its history can agree with this log.
    """

    unexplained: dict[str, int] = field(default_factory=dict, hash=False)


class SeenReview:
    """
    The review of the checkpoints that publishers saw.

    Nothing but the publisher's own signature supports such a claim, and it stays in the log for good. One
    office alone therefore cannot make the check fail.
    """

    def __init__(self, authentic: Authenticity, tiles: TileFolder, causes: Causes) -> None:
        self.passed = 0
        self._authentic = authentic
        self._tiles = tiles
        self._causes = causes
        self._last_consistent: tuple[int, str] | None = None
        self._count = 0
        self._shortest: dict[str, _Claim] = {}
        # A restore that explains the earliest divergence explains the later ones too, so only that is kept,
        # by the office's code and the last restore that its key had seen.
        self._diverges_at: dict[tuple[str, int], int] = {}

    def is_of_this_log(self, size: int, root: str) -> bool:
        """Return whether a checkpoint is a prefix of this log."""
        return size <= self._tiles.size and encode_base64url(self._tiles.root(size)) == root

    def observe(self, event: Event) -> None:
        """Check the checkpoint that *event* names, if any, and discard it so that checkpoints do not accumulate."""
        for seen, position in self._authentic.seen.items():
            size, root = seen
            if seen == self._last_consistent or (
                size < position and self.is_of_this_log(size, root)
            ):
                self._last_consistent = seen
                self._causes.note_checkpoint(event, size)
                self.passed += 1
            else:
                self._count += 1
                claim = _Claim(size, position, event.kid, event.source)
                self._shortest[event.kid] = min(self._shortest.get(event.kid, claim), claim)
                # A lost event can be resent after newer ones, so the key's own clock tells which came first.
                restore = self._causes.last_restore_seen(event.kid, signed_by=to_ms(event.time))
                key = event.source.rpartition("/")[2], restore
                self._diverges_at[key] = min(self._diverges_at.get(key, size), size, position)
        self._authentic.seen.clear()

    def finish(self, *, has_conflicting_receipt: bool) -> Caveat | None:
        """
        Return the finding about the checkpoints that the log lacks, if there are any.

        Checkpoints that a recorded restore may have lost are only a warning. The others fail the check if
        several offices name them, or if a signed receipt contradicts the log too.
        """
        if not (claims := sorted(self._shortest.values())):
            return None
        first, *others = claims
        who = first.office.rpartition("/")[2]
        vi = f"mã xác nhận {first.size} mà {who} (khóa {first.kid}) đã thấy không thuộc sổ này"
        en = f"{who} (key {first.kid}) saw a checkpoint of {first.size} entries that is not part of this log"
        if others:
            names = ", ".join(sorted(claim.kid for claim in others)[:_MAX_NAMED])
            names += ", …" if len(others) > _MAX_NAMED else ""
            vi += f"; khóa khác cũng ghi mã không thuộc sổ ({len(others)}): {names}"
            en += f"; other keys that name such a checkpoint ({len(others)}): {names}"
        unexplained: dict[str, int] = {}
        cause = None
        for (office, seen), position in self._diverges_at.items():
            if (cause := self._causes.find(Loss(position, seen))) is None:
                unexplained[office] = min(unexplained.get(office, position), position - 1)
        severity = Severity.WARNING
        if cause is not None and not unexplained:
            vi += f"; {cause.vi} có thể là nguyên nhân"
            en += f"; {cause.en} can explain this"
        elif len(unexplained) > 1 or has_conflicting_receipt:
            severity = Severity.FAILURE
        else:
            [who] = unexplained
            vi += f"; đề nghị {who} kiểm tra phần mềm gửi và cung cấp biên nhận"
            en += f"; ask {who} to check its client and to provide its receipts"
        return _OtherHistory(
            "other-history",
            "V11",
            first.position,
            vi,
            en,
            severity=severity,
            kid=first.kid,
            count=self._count,
            summary=self._summarise(unexplained),
            unexplained=unexplained,
        )

    def _summarise(self, offices: dict[str, int]) -> str:
        names = office_names(self._authentic)
        who = ", ".join(office_name(names, code) for code in sorted(offices)[:_MAX_NAMED])
        return both(
            f"{who} đã thấy một bản sổ có những mục mà sổ này không còn.",
            f"{who} saw a version of the log with entries that this one no longer has.",
        )
