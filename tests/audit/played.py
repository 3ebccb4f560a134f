"""In-process playback of a scenario through the pure judges, which builds a signed log in a second or two."""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING, Any, Final

from services.archive.fingerprint_publishing import publish_fingerprints
from services.archive.store import Archive
from services.reporting.temporary_rebuilds import fingerprints_at_position
from services.tools.operations.init import CHECKPOINT_KEY, load_or_create_key
from services.tools.scenarios.format import read_scenario
from services.tools.scenarios.player import ScenarioPlayer
from services.tools.scenarios.sandbox import JUDGES, plan_sandbox_log
from thidua.audit.authentic import Authenticity
from thidua.client.door_client import Reply
from thidua.clock import to_ms
from thidua.contracts.envelope import read_envelope
from thidua.contracts.registry import service_of
from thidua.deciding.batch import Drafting, InboxItem, Signer, read_item
from thidua.deciding.genesis import first_entries
from thidua.deciding.log_index import ChainHead, Knowledge
from thidua.log.entry import read_entry
from thidua.signing import Algorithm, parse_jws
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy

if TYPE_CHECKING:
    from collections.abc import Sequence
    from datetime import datetime
    from pathlib import Path

    from thidua.deciding import Judge
    from thidua.deciding.genesis import Founding


AT_ONCE: Final = 50
"""The number of entries sealed per batch; small enough to produce earlier checkpoints too."""


class PureDoor:
    """An in-process substitute for the door (ingestion gateway) that calls the judges directly."""

    def __init__(self, founding: Founding, judges: tuple[Judge[Any], ...] = JUDGES) -> None:
        self.raw: list[bytes] = []
        self._drafting = {
            judge.service: Drafting(
                Knowledge(judge),
                Signer(judge.service, founding.origin, founding.services[judge.service]),
            )
            for judge in judges
        }
        self._append([entry.raw for entry in first_entries(founding)[0]])

    def status(self) -> dict[str, Any]:
        """Return a status with no backlog."""
        return {"inboxes": {}}

    def head(self, kid: str, service: str) -> ChainHead:
        """Return the head of a key's chain with a service."""
        return self._drafting[service].knowledge.chain(kid).head

    def send(self, jws: str, *, arrival: datetime) -> Reply:
        """Process every deadline that is due, then judge one event."""
        rx_ms = to_ms(arrival)
        self._settle(rx_ms)
        parsed = parse_jws(jws)
        envelope = read_envelope(parsed.payload)
        drafting = self._drafting[service_of(envelope.type) or ""]
        draft = drafting.draft([read_item(InboxItem("1-0", rx_ms, jws.encode()))])
        assert not draft.answers, draft.answers
        receipt = next(entry.new for entry in draft.entries if entry.hash == parsed.hash).receipt
        assert receipt is not None
        self._append([entry.new.raw for entry in draft.entries])
        self._wake_all(rx_ms)
        document = {"outcome": receipt.outcome, "position": 1, "code": receipt.code}
        return Reply(202, {key: value for key, value in document.items() if value is not None})

    def _settle(self, until: int) -> None:
        """Fire every deadline up to *until*, each at its own time."""
        while True:
            alarms = [
                (to_ms(at), subject, service)
                for service, drafting in self._drafting.items()
                for subject in self._subjects()
                if (at := drafting.judge.alarm(drafting.knowledge.fold.view(), subject))
            ]
            due = min((alarm for alarm in alarms if alarm[0] <= until), default=None)
            if due is None or not self._wake(due[2], due[1], due[0]):
                return
            self._wake_all(due[0])

    def _wake_all(self, rx_ms: int) -> None:
        while any(
            self._wake(service, subject, rx_ms)
            for service in self._drafting
            for subject in self._subjects()
        ):
            pass

    def _wake(self, service: str, subject: str, rx_ms: int) -> bool:
        item = read_item(InboxItem("1-0", rx_ms, wake=subject))
        entries = [entry.new.raw for entry in self._drafting[service].draft([item]).entries]
        self._append(entries)
        return bool(entries)

    def _subjects(self) -> list[str]:
        return sorted(self._drafting["units"].knowledge.fold.subjects())

    def _append(self, raw: Sequence[bytes]) -> None:
        for data in raw:
            self.raw.append(data)
            entry = read_entry(len(self.raw), data)
            for drafting in self._drafting.values():
                drafting.knowledge.take(entry)


@cache
def played(scenario: Path, folder: Path) -> tuple[Founding, list[tuple[int, bytes]]]:
    """Play a scenario and return its genesis data and log entries. Keys are created under *folder*."""
    parsed = read_scenario(scenario)
    founding = plan_sandbox_log(parsed, folder)
    door: Any = PureDoor(founding)
    ScenarioPlayer(parsed, door, founding.root, founding.root_kid).play()
    return founding, list(enumerate(door.raw, 1))


def sealed(
    founding: Founding, raw: list[tuple[int, bytes]], keys: Path, folder: Path
) -> tuple[Path, Policy, NoteSigner]:
    """Seal a log into *folder* and publish its fingerprints; return the archive, its policy and the log's signer."""
    signer = NoteSigner(
        founding.origin, load_or_create_key(keys / "keys" / CHECKPOINT_KEY, Algorithm.EDDSA)
    )
    archive = Archive(folder, signer, lambda: Authenticity(founding.origin))
    archive.start()
    for start in range(0, len(raw), AT_ONCE):
        archive.seal(raw[start : start + AT_ONCE])
    prints = fingerprints_at_position(lambda after, most: raw[after : after + most], len(raw))
    publish_fingerprints(archive, len(raw), prints)
    archive.stop()
    policy = Policy(signer.public, root_spki=founding.root.verifying_key.spki)
    return archive.public, policy, signer
