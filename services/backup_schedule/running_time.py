"""
The time for which the scheduler has run, which unlike the date cannot jump.

It decides when backups expire if the date is in doubt.
"""

from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import Final

from pydantic import AwareDatetime, BaseModel, ConfigDict

from services.backups.retention import BackupName, ExpiryTime

LONGEST_GAP: Final = timedelta(days=2)
"""A larger difference between the date's progress and the running time means a long stop or a wrong clock."""
HOLD: Final = timedelta(days=7)


class RunningTime(BaseModel):
    """
    The scheduler had run for ``total`` when the clock showed ``seen``.

    No backup expires until ``total`` reaches ``held_until``; the last such hold ended at ``released``.
    ``future`` has the running time at which each backup was made that was ever dated in the future.
    """

    model_config = ConfigDict(frozen=True, ser_json_timedelta="float")

    seen: AwareDatetime
    total: timedelta = timedelta()
    held_until: timedelta | None = None
    released: AwareDatetime | None = None
    future: dict[str, timedelta] = {}

    @property
    def remaining_hold(self) -> timedelta | None:
        if self.held_until is None:
            return None
        return self.held_until - self.total

    def advanced(
        self, now: datetime, elapsed: timedelta, names: Iterable[BackupName] = ()
    ) -> RunningTime:
        """Return the state at *now*, after running for a further time. *names* are the existing backups."""
        total = self.total + elapsed
        held_until = self.held_until
        released = self.released
        # A gap during a hold does not renew it, because personal data must expire even if the clock keeps jumping.
        if held_until is None and abs(now - self.seen - elapsed) > LONGEST_GAP:
            held_until = total + HOLD
        elif held_until is not None and total >= held_until:
            held_until = None
            released = now.replace(microsecond=0)
        # The clock that dated a backup also says how old it was when that clock was last read.
        future = {
            str(name): self.total - max(timedelta(), self.seen - name.made)
            for name in names
            if name.is_future(now)
        }
        return RunningTime(
            seen=now,
            total=total,
            held_until=held_until,
            released=released,
            future=future | self.future,
        )

    def expiry_time(self, now: datetime) -> ExpiryTime:
        """Return the time by which to expire backups at *now*. The clock may have jumped since it was last read."""
        current = self.advanced(now, timedelta())
        ages = {
            name: self.total - made
            for text, made in self.future.items()
            if (name := BackupName.parse(text)) is not None
        }
        return ExpiryTime(now, is_held=current.held_until is not None, ages=ages)
