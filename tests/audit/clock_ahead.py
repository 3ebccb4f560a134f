"""A real log whose server's clock was 400 days ahead for one event and then right again."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import TYPE_CHECKING, Any

from services.tools.operations.init import plan
from tests.audit.copies import Copy
from tests.audit.played import PureDoor, sealed
from thidua.client.door_client import Publisher
from thidua.clock import to_ms

if TYPE_CHECKING:
    from pathlib import Path

    from thidua.client.door_client import Reply

ORIGIN = "log.test/clock"
START = datetime(2026, 12, 1, 2, tzinfo=UTC)
WRONG = START + timedelta(days=400)
SALARY = "thidua.units.base-salary-set.v1"
CORRECTED = "thidua.units.clock-corrected.v1"


class ClockAhead:
    """What the authority says, each at the arrival that the server stamps."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.founding = plan(
            folder, origin=ORIGIN, authority="BNV", name_vi="Bộ", name_en=None, rx_ms=to_ms(START)
        )
        self.door: Any = PureDoor(self.founding)
        head = self.door.head(self.founding.root_kid, "units")
        self.authority = Publisher(
            ORIGIN, "/authorities/BNV", self.founding.root_kid, self.founding.root, {"units": head}
        )
        self._amount = 0

    def salary(self, arrival: datetime) -> Reply:
        """Any event that the authority says; recorded."""
        self._amount += 1
        data = {"amount": self._amount, "valid_from": "2026-01-01", "basis": "NĐ 1"}
        return self.say(SALARY, data, arrival)

    def corrected(self, now: datetime, arrival: datetime) -> Reply:
        """The authority says what time it is."""
        return self.say(CORRECTED, {"reason": "Pin máy chủ hỏng"}, arrival, now)

    def say(
        self, kind: str, data: dict[str, Any], arrival: datetime, time: datetime | None = None
    ) -> Reply:
        """One event, judged."""
        jws = self.authority.sign(kind, "BNV", data, time=time or arrival)
        reply: Reply = self.door.send(jws, arrival=arrival)
        self.authority.entered(kind, jws)
        return reply

    def entries(self) -> list[tuple[int, bytes]]:
        """The log."""
        return list(enumerate(self.door.raw, 1))

    def sealed(self) -> Copy:
        """Its archive."""
        folder, policy, signer = sealed(
            self.founding, self.entries(), self.folder, self.folder / "sealed"
        )
        return Copy(folder, signer, policy)


def put_right(folder: Path) -> ClockAhead:
    """One event came 400 days ahead; the authority has said the right time, and the next event came by it."""
    log = ClockAhead(folder)
    log.salary(START + timedelta(hours=1))
    log.salary(WRONG)
    log.corrected(START + timedelta(hours=2), WRONG)
    log.salary(START + timedelta(hours=3))
    return log
