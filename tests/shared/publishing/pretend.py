"""An in-memory fake of the door that enforces chain rules and can inject a fault on any call."""

import json
import sqlite3
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, override

from thidua.client.door_client import (
    DoorBusyError,
    DoorClient,
    DoorUnreachableError,
    Publisher,
    Reply,
)
from thidua.client.outbox import Outbox
from thidua.client.outbox_store import OutboxStore
from thidua.client.publisher_client import PublisherClient
from thidua.contracts import service_of
from thidua.refusals import Code, problem
from thidua.signing import Algorithm, SigningKey, parse_jws
from thidua.signing.chain_head import ChainHead
from thidua.signing.trial import TRIAL_TYP

ORIGIN = "so.example.vn/p0"
KEY = SigningKey.generate(Algorithm.EDDSA)
SUBJECT = "BNV/KHOI/2026"
TYPES = {
    "units": "thidua.units.report-submitted.v1",
    "pledges": "thidua.pledges.pledge-signed.v1",
    "ballots": "thidua.ballots.vote-cast.v1",
}
NOW = datetime(2026, 3, 1, tzinfo=UTC)


class Crash(BaseException):
    """A simulated kill of the publisher's process."""


def pending(token: str) -> Reply:
    return Reply(202, {"hash": parse_jws(token).hash, "status": "pending"})


class PretendDoor(DoorClient):
    """
    An in-memory log with one chain for each key and service.

    ``fault`` is called before each request and returns ``None``, ``"away"`` (the request is lost), ``"lost"``
    (the reply is lost), ``"twice"`` (the request arrives twice), ``"busy"`` or ``"later"`` (stored, and
    judged on the next call). ``never`` holds the ids of events that are rejected permanently, and ``wrong``
    those that are logged as refused.
    """

    def __init__(self, fault: Callable[[], str | None] = lambda: None) -> None:
        super().__init__("http://door.test")
        self.fault = fault
        self.never: set[str] = set()
        self.wrong: set[str] = set()
        self.refusal = Code.DEADLINE_PASSED
        self.down: set[str] = set()
        self.log: list[tuple[str, str, str]] = []  # hash, kid, outcome
        self.chains: dict[tuple[str, str], list[str]] = {}
        self.inbox: list[str] = []
        self.said: dict[str, dict[str, Any]] = {}
        self.files: set[str] = set()
        self.tasks: list[dict[str, Any]] = []
        self.calls = 0
        self.latest_checkpoint = None

    @override
    def send_all(self, tokens: Any, *, wait: int = 10) -> list[Reply]:
        fault = self._inject_fault()
        if fault == "later":
            self.inbox += tokens
            return [pending(token) for token in tokens]
        replies = [self._judged(token) for token in tokens]
        if fault == "twice":
            replies = [self._judged(token) for token in tokens]
        if fault == "lost":
            raise DoorUnreachableError(self.url, "reset")
        return replies

    @override
    def rehearse(self, jws):
        self._inject_fault()
        if json.loads(parse_jws(jws, TRIAL_TYP).payload)["id"] in self.wrong:
            return Reply(422, {**problem(self.refusal), "outcome": "refused"})
        return Reply(200, {"outcome": "recorded", "hash": parse_jws(jws, TRIAL_TYP).hash})

    @override
    def head(self, kid: str, service: str) -> ChainHead:
        fault = self._inject_fault()
        if fault == "lost":
            raise DoorUnreachableError(self.url, "reset")
        chain = self.chains.get((kid, service), [])
        return ChainHead(len(chain), chain[-1]) if chain else ChainHead()

    @override
    def receipt(self, event_hash: str) -> Reply:
        fault = self._inject_fault()
        if fault == "lost":
            raise DoorUnreachableError(self.url, "reset")
        return self._receipt(event_hash) or Reply(
            404, problem(Code.RECEIPT_UNKNOWN, {"given": event_hash})
        )

    @override
    def checkpoint(self) -> Any:
        return self.latest_checkpoint

    def recorded(self, service: str) -> list[str]:
        """Return the ids of a service's logged events, in log order."""
        payloads = [self.said[event_hash] for event_hash, _, _ in self.log]
        return [payload["id"] for payload in payloads if service_of(payload["type"]) == service]

    def forget(self, most: int) -> None:
        """Discard all but the first *most* entries, simulating data loss."""
        for event_hash, kid, _ in self.log[most:]:
            self.chains[kid, service_of(self.said[event_hash]["type"]) or ""].remove(event_hash)
        del self.log[most:]

    def judge_inbox(self) -> None:
        waiting, self.inbox = self.inbox, []
        for token in waiting:
            self._judged(token)

    def _inject_fault(self) -> str | None:
        self.calls += 1
        fault = self.fault()
        if fault == "away":
            raise DoorUnreachableError(self.url, "refused")
        if fault == "busy":
            raise DoorBusyError(self.url, "BUSY", 2.0)
        if fault != "later":
            self.judge_inbox()
        return fault

    def _judged(self, token: str) -> Reply:
        parsed = parse_jws(token)
        payload = payload_of(token)
        self.said[parsed.hash] = payload
        service = service_of(payload["type"]) or ""
        if service in self.down:
            self.inbox.append(token)
            return pending(token)
        known = self._receipt(parsed.hash)
        if known is not None:
            return known
        if payload["id"] in self.never:
            return Reply(400, {**problem(Code.ENVELOPE_INVALID), "outcome": "answered"})
        chain = self.chains.setdefault((parsed.kid, service), [])
        if payload["seq"] <= len(chain):
            return Reply(409, {**problem(Code.CHAIN_FORK), "outcome": "answered"})
        if (payload["seq"], payload["prev"]) != (
            len(chain) + 1,
            chain[-1] if chain else ChainHead().hash,
        ):
            return Reply(409, {**problem(Code.CHAIN_EXPECTED), "outcome": "answered"})
        chain.append(parsed.hash)
        outcome = "refused" if payload["id"] in self.wrong else "recorded"
        self.log.append((parsed.hash, parsed.kid, outcome))
        receipt = self._receipt(parsed.hash)
        assert receipt is not None
        return receipt

    def _receipt(self, event_hash: str) -> Reply | None:
        for position, (logged_hash, _, outcome) in enumerate(self.log, 1):
            if logged_hash == event_hash:
                code = problem(self.refusal) if outcome == "refused" else {}
                document = {"position": position, "outcome": outcome, "hash": logged_hash, **code}
                return Reply(200 if outcome == "recorded" else 422, document)
        return None


class Time:
    """A fake clock that advances only when ``sleep`` is called."""

    def __init__(self) -> None:
        self.at = 0.0
        self.slept: list[float] = []

    def clock(self) -> float:
        return self.at

    def sleep(self, seconds: float) -> None:
        self.slept.append(seconds)
        self.at += seconds


def client(
    folder: Path, door: PretendDoor, *, kid: str = "SOA/1", batch: int = 3
) -> PublisherClient:
    """Return a new client for the outbox in *folder*, as a restarted process would create."""
    time = Time()
    return PublisherClient(
        Outbox(folder),
        Publisher(ORIGIN, "/units/SOA", kid, KEY),
        door,
        batch=batch,
        now=lambda: NOW,
        clock=time.clock,
        sleep=time.sleep,
        chance=lambda: 0.0,
    )


def queue(sender: PublisherClient, service: str, event_id: str) -> int:
    """Queue an event that differs from others only by its id, and return its number."""
    return sender.queue(TYPES[service], SUBJECT, {"unit": "SOA"}, event_id=event_id, check=False).n


def payload_of(token: str) -> dict[str, Any]:
    payload: dict[str, Any] = json.loads(parse_jws(token).payload)
    return payload


class KilledStore(OutboxStore):
    """An outbox store that simulates a crash just before or after a commit; ``kill_in = -1`` disables it."""

    kill_in = -1
    is_whole = True

    @contextmanager
    @override
    def changing(self) -> Iterator[sqlite3.Connection]:
        with super().changing() as tables:
            yield tables
            if self.kill_in == 0 and not self.is_whole:
                raise Crash
        if self.kill_in == 0:
            raise Crash
        self.kill_in -= 1
