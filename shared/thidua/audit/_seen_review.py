"""Check V11: the log contains each checkpoint that an event names as ``seen``."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final, NamedTuple

from thidua.audit._caveats import Caveat, Severity
from thidua.signing.base64url import encode_base64url

if TYPE_CHECKING:
    from collections.abc import Sequence

    from thidua.audit._power_review import Restore
    from thidua.audit.authentic import Authenticity
    from thidua.contracts import Event
    from thidua.tlog.tiles import TileFolder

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

    def __init__(self, authentic: Authenticity, tiles: TileFolder) -> None:
        self.passed = 0
        self._authentic = authentic
        self._tiles = tiles
        self._last_consistent: tuple[int, str] | None = None
        self._count = 0
        # A restore that explains a key's shortest checkpoint explains its longer ones too.
        self._shortest: dict[str, _Claim] = {}
        self._confirmed_sizes: dict[str, int] = {}
        # Keyed by the office and the size of the last checkpoint of this log that its key had named before.
        self._shared_at_most: dict[tuple[str, int], int] = {}

    def observe(self, event: Event) -> None:
        """Check the checkpoint that *event* names, if any, and discard it so that checkpoints do not accumulate."""
        for seen, position in self._authentic.seen.items():
            size, root = seen
            if seen == self._last_consistent or (
                size < position and encode_base64url(self._tiles.root(size)) == root
            ):
                self._last_consistent = seen
                self._confirmed_sizes[event.kid] = size
                self.passed += 1
            else:
                self._count += 1
                claim = _Claim(size, position, event.kid, event.source)
                self._shortest[event.kid] = min(self._shortest.get(event.kid, claim), claim)
                self._limit_shared_history(claim)
        self._authentic.seen.clear()

    def finish(
        self, restores: Sequence[Restore], *, has_conflicting_receipt: bool
    ) -> Caveat | None:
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
        offices = {c.office for c in claims if not any(r.kept < c.size for r in restores)}
        severity = Severity.WARNING
        if not offices:
            position = [r.position for r in restores if r.kept < first.size][-1]
            vi += f"; lần khôi phục ở mục {position} có thể là nguyên nhân"
            en += f"; the restore at entry {position} can explain this"
        elif len(offices) > 1 or has_conflicting_receipt:
            severity = Severity.FAILURE
        else:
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
            unexplained=self._find_unexplained(restores),
        )

    def _limit_shared_history(self, claim: _Claim) -> None:
        key = (claim.office.rpartition("/")[2], self._confirmed_sizes.get(claim.kid, 0))
        # Neither the checkpoint's last entry nor the event that names it is in the shared part.
        limit = min(claim.size, claim.position) - 1
        self._shared_at_most[key] = min(self._shared_at_most.get(key, limit), limit)

    def _find_unexplained(self, restores: Sequence[Restore]) -> dict[str, int]:
        """
        Return the offices that still indicate an unrecorded loss, as in ``_OtherHistory.unexplained``.

        This is stricter than the verdict, so that one restore does not hide every later loss: a key that had
        seen a restore's entry cannot have got its next checkpoint from the history that this restore lost.
        """
        unexplained: dict[str, int] = {}
        for (office, confirmed), limit in self._shared_at_most.items():
            if not any(r.kept <= limit and confirmed < r.position for r in restores):
                unexplained[office] = min(unexplained.get(office, limit), limit)
        return unexplained
