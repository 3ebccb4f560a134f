"""A log whose server clock ran 400 days ahead for one event and was then corrected."""

from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

from services.tools.demo.rehearsal import PureDoor
from services.tools.installation.new_log import plan_new_log
from tests.audit.copies import Copy
from tests.audit.sealed import sealed
from thidua.client.door_client import Publisher, Reply
from thidua.clock import to_ms

ORIGIN = "log.test/clock"
START = datetime(2026, 12, 1, 2, tzinfo=UTC)
WRONG = START + timedelta(days=400)
SALARY = "thidua.units.base-salary-set.v1"
CORRECTED = "thidua.units.clock-corrected.v1"


class ClockAhead:
    """A log to which the authority publishes events, with the arrival times that the test chooses."""

    def __init__(self, folder: Path, start: datetime = START) -> None:
        self.folder = folder
        self.founding = plan_new_log(
            folder, origin=ORIGIN, authority="BNV", name_vi="Bộ", name_en=None, rx_ms=to_ms(start)
        )
        self.door: Any = PureDoor(self.founding)
        head = self.door.head(self.founding.root_kid, "units")
        self.authority = Publisher(
            ORIGIN, "/authorities/BNV", self.founding.root_kid, self.founding.root, {"units": head}
        )
        self._amount = 0

    def salary(self, arrival: datetime) -> Reply:
        """Publish a routine event (a base salary) that is always recorded."""
        self._amount += 1
        data = {"amount": self._amount, "valid_from": "2026-01-01", "basis": "NĐ 1"}
        return self.publish(SALARY, data, arrival)

    def corrected(self, now: datetime, arrival: datetime) -> Reply:
        """Publish a clock correction stating that the true time is *now*."""
        return self.publish(CORRECTED, {"reason": "Pin máy chủ hỏng"}, arrival, now)

    def publish(
        self, kind: str, data: dict[str, Any], arrival: datetime, time: datetime | None = None
    ) -> Reply:
        """Sign an event, have it judged and return the reply."""
        jws = self.authority.sign(kind, "BNV", data, time=time or arrival)
        reply: Reply = self.door.send(jws, arrival=arrival)
        self.authority.entered(kind, jws)
        return reply

    def entries(self) -> list[tuple[int, bytes]]:
        """Return the log's entries with their positions."""
        return list(enumerate(self.door.raw, 1))

    def sealed(self) -> Copy:
        """Seal the log and return its archive."""
        folder, policy, signer = sealed(
            self.founding, self.entries(), self.folder, self.folder / "sealed"
        )
        return Copy(folder, signer, policy)


def put_right(folder: Path) -> ClockAhead:
    """Return a log with an event that arrived 400 days ahead, a clock correction, and an event at the correct time."""
    log = ClockAhead(folder)
    log.salary(START + timedelta(hours=1))
    log.salary(WRONG)
    log.corrected(START + timedelta(hours=2), WRONG)
    log.salary(START + timedelta(hours=3))
    return log
