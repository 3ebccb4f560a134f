"""Playback of a scenario through the judges alone, in this process, to find the judge version that it needs."""

import json
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.sandbox import JUDGES, plan_sandbox_log
from thidua.client.door_client import Reply
from thidua.clock import to_ms
from thidua.contracts.contract import service_of
from thidua.deciding.batch import BatchDecider, DecidedBatch, InboxItem, Signer, read_item
from thidua.deciding.genesis import Founding, first_entries
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.log_index import ServiceState
from thidua.errors import RejectError, ThiduaError
from thidua.language import both
from thidua.log.entry import read_entry
from thidua.signing import parse_jws
from thidua.signing.chain_head import ChainHead
lazy from services.tools.demo.format import Scenario
lazy from thidua.deciding import Judge


class NotJudgedError(RejectError):
    """An event would be refused before it reaches the log, which only the real door can report."""


def with_judge_version(scenario: Scenario, notify: Callable[[str], None]) -> Scenario:
    """
    Return *scenario* with a judge version: its own, or else the newest under which it plays furthest.

    *notify* receives a notice if that is not the newest version.
    """
    if scenario.setup.judge_version is not None:
        return scenario
    best, most = NEWEST, -1
    for version in range(NEWEST, 0, -1):
        if (count := _count_playable_lines(_under(scenario, version))) > most:
            best, most = version, count
        if count == len(scenario.lines):
            break
    if best != NEWEST:
        notify(
            both(
                f'Kịch bản cần quy tắc xét cũ nên chạy theo phiên bản {best}; hãy ghi "judge_version": {best} vào setup.',
                f'The scenario needs older rules and plays under judge version {best}; state "judge_version": {best} in its setup.',
            )
        )
    return _under(scenario, best)


def _under(scenario: Scenario, version: int) -> Scenario:
    return replace(scenario, setup=scenario.setup.model_copy(update={"judge_version": version}))


def _count_playable_lines(scenario: Scenario) -> int:
    with TemporaryDirectory() as folder:
        founding = plan_sandbox_log(scenario, Path(folder))
    door: Any = PureDoor(founding)
    player = ScenarioPlayer(scenario, door, founding.root, founding.root_kid)
    # The real playback stops at the same line, and explains why.
    with suppress(ThiduaError):
        player.play()
    return player.played.recorded + player.played.refused


class PureDoor:
    """An in-process substitute for the door that calls the judges directly."""

    def __init__(self, founding: Founding, judges: tuple[Judge[Any], ...] = JUDGES) -> None:
        self.raw: list[bytes] = []
        self._deciders = {
            judge.service: BatchDecider(
                ServiceState(judge),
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
        return self._deciders[service].state.chain(kid).head

    def send(self, jws: str, *, arrival: datetime) -> Reply:
        """Process every deadline that is due, then judge one event."""
        batch = self.decide(jws, arrival)
        if batch.answers:
            raise NotJudgedError(str(batch.answers))
        event_hash = parse_jws(jws).hash
        receipt = next(entry.new for entry in batch.entries if entry.hash == event_hash).receipt
        assert receipt is not None  # noqa: S101 - a publisher's entry always has one
        document = {"outcome": receipt.outcome, "position": 1, "code": receipt.code}
        return Reply(202, {key: value for key, value in document.items() if value is not None})

    def decide(self, jws: str, arrival: datetime, *, dry: bool = False) -> DecidedBatch[Any]:
        """Return what the event's service makes of it, and append those entries with all that follows from them."""
        rx_ms = to_ms(arrival)
        self._settle(rx_ms)
        kind = json.loads(parse_jws(jws).payload)["type"]
        decider = self._deciders.get(service_of(kind) or "")
        if decider is None:
            raise NotJudgedError(kind)
        batch = decider.decide([read_item(InboxItem("1-0", rx_ms, jws.encode(), dry=dry))])
        if batch.entries:
            self._append([entry.new.raw for entry in batch.entries])
            self._wake_all(rx_ms)
        return batch

    def _settle(self, until: int) -> None:
        """Fire every deadline up to *until*, each at its own time."""
        while True:
            alarms = [
                (to_ms(at), subject, service)
                for service, decider in self._deciders.items()
                for subject in self._subjects()
                if (at := decider.judge.next_deadline(decider.state.fold.view(), subject))
            ]
            due = min((alarm for alarm in alarms if alarm[0] <= until), default=None)
            if due is None or not self._wake(due[2], due[1], due[0]):
                return
            self._wake_all(due[0])

    def _wake_all(self, rx_ms: int) -> None:
        while any(
            self._wake(service, subject, rx_ms)
            for service in self._deciders
            for subject in self._subjects()
        ):
            pass

    def _wake(self, service: str, subject: str, rx_ms: int) -> bool:
        item = read_item(InboxItem("1-0", rx_ms, wake=subject))
        entries = [entry.new.raw for entry in self._deciders[service].decide([item]).entries]
        self._append(entries)
        return bool(entries)

    def _subjects(self) -> list[str]:
        return sorted(self._deciders["units"].state.fold.subjects())

    def _append(self, raw: Sequence[bytes]) -> None:
        for data in raw:
            self.raw.append(data)
            entry = read_entry(len(self.raw), data)
            for decider in self._deciders.values():
                decider.state.take(entry)
