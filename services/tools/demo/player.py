"""The player that submits a scenario's events over HTTP, one at a time, waiting for each response."""

import time
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Any, Final

from services.common.installation.home_folder import load_or_create_key
from thidua.client.door_client import DoorClient, DoorUnreachableError, Publisher, Reply
from thidua.client.validation import form_faults
from thidua.clock import to_ms
from thidua.contracts import SERVICES, wire_names
from thidua.contracts.units import UnitRegisteredV2
from thidua.errors import StopError
from thidua.language import both, concat
from thidua.refusals import Code
from thidua.signing import Algorithm, SigningKey, possession_proof
from thidua.signing import SigningKey as PrivateKey
from thidua.signing.chain_head import ChainHead
lazy from services.tools.demo.format import Line, Scenario

UNIT_REGISTERED: Final = wire_names(UnitRegisteredV2)
KEY_REGISTERED: Final = "thidua.units.key-registered.v1"
PATIENCE_SECONDS: Final = 180.0
EVERYBODY: Final = (*SERVICES, "projector", "archive")


class UnexpectedResponseError(StopError):
    """A scenario line received a different response from the one it expects."""

    remedy = both(
        "Sửa dòng đó của kịch bản, hoặc `expect` của nó.",
        "Fix that line of the scenario, or its `expect`.",
    )

    def __init__(self, number: int, line: Line, reply: Reply) -> None:
        document = reply.document
        code = document.get("code", document.get("outcome"))
        detail = document.get("detail_vi") or document.get("detail") or document
        if code == Code.SCHEMA_INVALID:
            # The log keeps no details of a malformed event, so the door's answer names no field.
            event = {"type": line.type, "subject": line.subject, "data": line.data}
            detail = "; ".join(map(str, form_faults(event))) or detail
        wanted = line.expect or "recorded"
        super().__init__(
            concat(
                both(f"dòng {number}", f"line {number}"),
                f" ({line.publisher} {line.type}): {wanted} expected, {code}: {detail}",
            )
        )


class CatchUpTimeoutError(StopError):
    """The services did not catch up in time; the message gives the door's last status or the connection error."""

    remedy = both(
        "Máy đang chậm, hoặc một tiến trình đã dừng: xem nhật ký của nó.",
        "The machine is slow, or a process has stopped: see its log.",
    )

    def __init__(self, last: dict[str, Any] | DoorUnreachableError, seconds: float) -> None:
        super().__init__(
            concat(
                both(
                    f"các dịch vụ chưa xét xong sau {seconds:.0f} giây",
                    f"the services did not settle within {seconds:.0f} s",
                ),
                f": {last}",
            )
        )


@dataclass(slots=True)
class PlayedLineCounts:
    """The counts of a scenario's lines that were recorded and refused."""

    recorded: int = 0
    refused: int = 0


@dataclass(slots=True)
class ScenarioPlayer:
    """
    A client that plays a scenario by signing and submitting each event on behalf of its publisher.

    The player generates a key for each unit, and registers the key as soon as the unit itself is registered.
    After each event it waits until every service has caught up and has handled any deadline that has passed,
    so that the simulated clock never skips one. *patience* is the timeout in seconds for an unreachable
    door or for services that do not catch up.
    """

    scenario: Scenario
    door: DoorClient
    root: PrivateKey
    root_kid: str
    on_progress: Callable[[int, int, str], None] = lambda _done, _all, _what: None
    patience: float = PATIENCE_SECONDS
    words: Callable[[Line], dict[str, Any]] = lambda line: line.data
    """A hook that returns a line's event data just before sending, so that a client can add computed fields."""
    keys: Path | None = None
    """The folder in which to save the units' keys for manual use; without one they stay in memory."""
    played: PlayedLineCounts = field(default_factory=PlayedLineCounts)
    _publishers: dict[str, Publisher] = field(default_factory=dict)

    def play(self) -> PlayedLineCounts:
        """Play every line; raise :class:`UnexpectedResponseError` at the first unexpected response."""
        setup = self.scenario.setup
        authority = setup.authority.code
        self._publishers[authority] = self._create_publisher(
            authority, f"/authorities/{authority}", self.root_kid, self.root
        )
        total = len(self.scenario.lines)
        for done, (number, line) in enumerate(
            zip(self.scenario.numbers, self.scenario.lines, strict=True), 1
        ):
            reply = self._publish_line(line)
            outcome = reply.document.get("code") if reply.outcome != "recorded" else None
            if outcome != line.expect:
                raise UnexpectedResponseError(number, line, reply)
            if outcome is None:
                self.played.recorded += 1
            else:
                self.played.refused += 1
            if line.type in UNIT_REGISTERED and outcome is None and line.correction is None:
                self._register_key(line)
            self.on_progress(done, total, line.type)
        self.wait_until_caught_up()
        return self.played

    def wait_until_caught_up(self, followers: Collection[str] = EVERYBODY) -> None:
        """Wait until the given processes have read the whole log and no event is awaiting a decision."""
        deadline = time.monotonic() + self.patience
        pause = 0.004
        while True:
            last: dict[str, Any] | DoorUnreachableError
            try:
                last = self.door.status()
            except DoorUnreachableError as error:
                last, pause = error, 0.2
            else:
                followed, position = last.get("followed", {}), last.get("position")
                behind = any(followed.get(name) != position for name in followers)
                if not behind and not any(last.get("inboxes", {None: 1}).values()):
                    return
                # Back off, because polling takes CPU from the services.
                pause = min(2 * pause, 0.05)
            if time.monotonic() > deadline:
                raise CatchUpTimeoutError(last, self.patience)
            time.sleep(pause)

    def _publish_line(self, line: Line) -> Reply:
        publisher = self._publishers.get(line.publisher)
        if publisher is None:
            code = line.publisher
            publisher = self._create_publisher(
                code, f"/units/{code}", f"{code}/1", self._signing_key_for(code)
            )
            self._publishers[code] = publisher
        jws = publisher.sign(
            line.type,
            line.subject,
            self.words(line),
            time=line.sent or line.time,
            correction=line.correction,
            onbehalfof=line.onbehalfof,
            document=line.document,
            stated=line.stated,
        )
        reply = self.send_until_accepted(jws, line.arrival_time)
        if reply.in_log:
            publisher.entered(line.type, jws)
        return reply

    def send_until_accepted(self, jws: str, arrival: datetime) -> Reply:
        """
        Send an event once the services have read the whole log, and resend it until it is accepted or refused.

        Resending an event has no further effect.
        """
        deadline = time.monotonic() + self.patience
        while True:
            try:
                # Do not wait for the projector or the archive: no verdict depends on them.
                self.wait_until_caught_up(SERVICES)
                reply = self.door.send(jws, arrival=arrival)
            except DoorUnreachableError:
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.2)
                continue
            retry = reply.outcome == "pending" or (
                reply.document.get("retryable") and not reply.in_log
            )
            if retry and time.monotonic() < deadline:
                time.sleep(0.05)
                continue
            return reply

    def _register_key(self, line: Line) -> None:
        """Register a signing key for a newly registered unit, if the scenario contains events from that unit."""
        code = str(line.data["unit"])
        alg = self.scenario.setup.publishers.get(code)
        if alg is None:
            return
        key = self._signing_key_for(code)
        kid = f"{code}/1"
        self._publishers[code] = self._create_publisher(code, f"/units/{code}", kid, key)
        data = {
            "kid": kid,
            "owner": f"/units/{code}",
            "alg": alg,
            "spki": key.verifying_key.spki,
            "proof": possession_proof(key, self.scenario.setup.origin, kid),
        }
        registration = line.model_copy(
            update={
                "type": KEY_REGISTERED,
                "data": data,
                "expect": None,
                "document": None,
                "stated": None,
            }
        )
        reply = self._publish_line(registration)
        if reply.outcome != "recorded":
            raise UnexpectedResponseError(0, registration, reply)

    def _signing_key_for(self, code: str) -> PrivateKey:
        algorithm = Algorithm(self.scenario.setup.publishers[code])
        if self.keys is None:
            return SigningKey.generate(algorithm)
        path = self.keys / f"{code}.pem"
        load_or_create_key(path, algorithm)
        # An RSA key file does not specify which of the two RSA algorithms to use.
        return SigningKey.from_pem(path.read_bytes(), algorithm)

    def _create_publisher(self, code: str, source: str, kid: str, key: PrivateKey) -> Publisher:
        publisher = Publisher(self.scenario.setup.origin, source, kid, key)
        if code == self.scenario.setup.authority.code:
            for service in SERVICES:
                head = self.door.head(kid, service)
                publisher.heads[service] = head if head.seq else ChainHead()
        return publisher


def first_arrival_ms(scenario: Scenario) -> int:
    """Return the arrival time of the scenario's first line in milliseconds."""
    return to_ms(scenario.lines[0].arrival_time) if scenario.lines else 0
