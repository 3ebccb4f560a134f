"""
The rule that decides which administrative event could have caused a difference between the log and what a publisher holds.

Takedowns and activations neither remove nor move an entry, so they are never a cause.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from math import inf
from typing import NamedTuple

from thidua.audit.caveats import CLOCK_TOLERANCE_MS
from thidua.clock import from_ms, to_ms
from thidua.contracts import Event, Scope
from thidua.contracts import units as u
from thidua.deciding.arrivals import AHEAD_MS
lazy from thidua.audit.authentic import Authenticity
lazy from thidua.log.entry import Entry


class Loss(NamedTuple):
    """An event or a checkpoint that a publisher holds, and that the log lacks or has in another place."""

    position: int
    """The first entry of this log that would differ without the loss."""
    seen: int = 0
    """The last entry of this log that the publisher's key is known to have seen beforehand."""
    received_ms: int | None = None
    resent_ms: int | None = None
    """The arrival time in the log, if the event is there."""
    overtaken_ms: int | None = None
    """For a queued event, the time of the later arrival that its service decided at ``position``."""
    needed_keys: tuple[str, ...] = ()
    """For a queued event, the keys without which its service turns it away."""
    receipt_key: str | None = None


class Cause(NamedTuple):
    """A recorded event that could have caused a loss. Only a restore can move an event and leave its effect."""

    vi: str
    en: str
    is_restore: bool = False
    kept: int = 0
    """The number of entries that a restore kept."""
    restored_ms: int = 0
    position: int = 0
    """The position of a restore's entry."""


@dataclass(slots=True)
class _Restore:
    """A ``log-restored`` entry. ``seen_by`` has the signed time and the arrival of each key's first event that had seen it."""

    position: int
    rx_ms: int
    signed_ms: int
    kept: int
    seen_by: dict[str, tuple[int, int]] = field(default_factory=dict)

    def as_cause(self) -> Cause:
        return Cause(
            f"lần khôi phục ở mục {self.position}",
            f"the restore at entry {self.position}",
            is_restore=True,
            kept=self.kept,
            restored_ms=max(self.rx_ms, self.signed_ms),
            position=self.position,
        )

    def could_cause(self, loss: Loss) -> bool:
        if not self.kept < min(loss.position, self.position) or loss.seen >= self.position:
            return False
        if loss.received_ms is None or loss.received_ms <= self.rx_ms:
            return True
        # A restore with pending events keeps the log's old time, so its signed time counts too. That time could be
        # post-dated, so it does not explain an event that was resent before it.
        return loss.received_ms <= self.signed_ms and (
            loss.resent_ms in (None, loss.received_ms) or (loss.resent_ms or 0) >= self.signed_ms
        )


class _ClockCorrection(NamedTuple):
    position: int
    wrong_ms: int
    right_ms: int

    def could_cause(self, loss: Loss) -> bool:
        """Return whether the arrival that seems to have overtaken the event may carry a time of the wrong clock."""
        if loss.received_ms is None or loss.overtaken_ms is None:
            return False
        return (
            loss.received_ms >= self.right_ms - CLOCK_TOLERANCE_MS
            and loss.overtaken_ms >= self.right_ms + AHEAD_MS
            and (
                loss.position <= self.position or abs(loss.overtaken_ms - self.wrong_ms) <= AHEAD_MS
            )
        )


class Causes:
    """The log's restores and clock corrections, and the ends of the keys named in *kids*."""

    def __init__(self, authentic: Authenticity, kids: Iterable[str]) -> None:
        self._authentic = authentic
        self._restores: list[_Restore] = []
        self._corrections: list[_ClockCorrection] = []
        self._watched_keys = set(kids)
        self._key_ends: dict[str, int] = {}

    def observe(self, entry: Entry, event: Event) -> None:
        """Note the next recorded event, after the registry has taken it."""
        if event.data.SCOPE is not Scope.REGISTRY:
            return
        if isinstance(event.data, u.LogRestored):
            self._restores.append(
                _Restore(entry.position, entry.rx_ms, to_ms(event.time), event.data.position)
            )
        elif isinstance(event.data, u.ClockCorrected):
            self._corrections.append(
                _ClockCorrection(entry.position, entry.rx_ms, to_ms(event.time))
            )
        for kid in self._watched_keys:
            key = self._authentic.key(kid)
            if key is not None and key.status != "active":
                self._key_ends.setdefault(kid, entry.position)

    def note_checkpoint(self, event: Event, size: int) -> None:
        """Note that *event* names this log's checkpoint of *size* entries."""
        for restore in self._restores:
            if restore.position <= size:
                restore.seen_by.setdefault(event.kid, (to_ms(event.time), to_ms(event.rx)))

    def last_restore_seen(
        self, kid: str, *, signed_by: float = inf, arrived_before: float = inf
    ) -> int:
        """Return the position of the last restore that the key had seen in an event with such times, or 0."""
        for restore in reversed(self._restores):
            if kid in restore.seen_by:
                signed_ms, rx_ms = restore.seen_by[kid]
                if signed_ms <= signed_by and rx_ms < arrived_before:
                    return restore.position
        return 0

    @property
    def restores(self) -> list[Cause]:
        """The restores that the log has recorded so far."""
        return [restore.as_cause() for restore in self._restores]

    def first_restore(self, loss: Loss) -> Cause | None:
        """Return the earliest restore that could have caused *loss*. A later one found the event lost already."""
        causing = (restore for restore in self._restores if restore.could_cause(loss))
        return next((restore.as_cause() for restore in causing), None)

    def has_restore_before(self, position: int, loss: Loss) -> bool:
        """Return whether a restore before the entry at *position* could have caused *loss*."""
        return any(one.position < position and one.could_cause(loss) for one in self._restores)

    def find(self, loss: Loss) -> Cause | None:
        """Return a recorded event that could have caused *loss*, if there is one. A restore comes first."""
        return next(self._possible_causes(loss), None)

    def _possible_causes(self, loss: Loss) -> Iterator[Cause]:
        for restore in reversed(self._restores):
            if restore.could_cause(loss):
                yield restore.as_cause()
        for kid in loss.needed_keys:
            if self._had_key_ended(kid, loss):
                yield Cause(f"việc khóa {kid} hết hiệu lực", f"the end of the key {kid}")
        for correction in self._corrections:
            if correction.could_cause(loss):
                vi = f"lần chỉnh đồng hồ ở mục {correction.position}"
                yield Cause(vi, f"the clock correction at entry {correction.position}")
        # A revoked key may have been stolen, and a thief can sign a receipt with any date.
        door = self._authentic.key(loss.receipt_key or "")
        if door is not None and door.status == "revoked":
            vi = "việc lạm dụng khóa ký biên nhận (đã bị thu hồi)"
            yield Cause(vi, "a misuse of the door's key, which has been revoked,")

    def _had_key_ended(self, kid: str, loss: Loss) -> bool:
        key = self._authentic.key(kid)
        if key is not None and key.has_expired(from_ms(loss.overtaken_ms or 0)):
            return True
        return self._key_ends.get(kid, inf) < loss.position
