"""Test logs of any length whose entries are validly signed and chained but were never judged."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Final

from services.tools.installation.new_log import plan_new_log
from thidua.client.door_client import Publisher
from thidua.contracts.units import LogRestored
from thidua.deciding.genesis import Founding, first_entries
from thidua.deciding.judge_versions import NEWEST
from thidua.log import write_recorded
from thidua.signing import SigningKey
from thidua.tlog.notes import NoteSigner

ORIGIN: Final = "sandbox/signed/p0"
BEGINS: Final = 1_577_836_800_000


@dataclass
class SignedLog:
    """An initialised log to which the authority keeps publishing; its keys are under *home*."""

    home: Path
    founding: Founding
    publisher: Publisher
    entries: list[bytes]

    def grow(self, count: int) -> Iterator[tuple[int, bytes]]:
        """Append *count* entries, yielding the position and bytes of each."""
        for number in range(count):
            rx_ms = BEGINS + len(self.entries)
            data = LogRestored(position=number + 1, reason="Diễn tập khôi phục sổ theo kế hoạch")
            payload = data.model_dump(mode="json")
            when = datetime.fromtimestamp(rx_ms / 1000, UTC)
            jws = self.publisher.sign(
                data.TYPE, self.founding.authority, payload, time=when, event_id=f"e-{rx_ms}"
            )
            self.publisher.entered(data.TYPE, jws)
            self.entries.append(write_recorded(rx_ms, f"units/{NEWEST}", jws.encode()))
            yield len(self.entries), self.entries[-1]

    @property
    def key(self) -> Path:
        """The file with the key that signs checkpoints."""
        return self.home / "keys" / "reporting.pem"

    @property
    def signer(self) -> NoteSigner:
        """The signer of the log's checkpoints."""
        return NoteSigner(ORIGIN, SigningKey.from_pem(self.key.read_bytes()))


def signed_log(home: Path, count: int = 0) -> SignedLog:
    """Return a log with its genesis entries and *count* more."""
    founding = plan_new_log(
        home, origin=ORIGIN, authority="BVHTTDL", name_vi="Bộ", name_en=None, rx_ms=BEGINS
    )
    first, head = first_entries(founding)
    publisher = Publisher(
        ORIGIN,
        f"/authorities/{founding.authority}",
        founding.root_kid,
        founding.root,
        {"units": head},
    )
    log = SignedLog(home, founding, publisher, [entry.raw for entry in first])
    list(log.grow(count))
    return log
