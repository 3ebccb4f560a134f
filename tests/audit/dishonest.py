"""An operator that holds every server key but no unit's key, and runs the real judges and sealer in memory."""

import dataclasses
import json
from base64 import urlsafe_b64decode
from collections.abc import Sequence
from datetime import datetime
from functools import cache
from pathlib import Path
from typing import Any, NamedTuple, override

from services.archive.store import Archive
from services.common.installation.home_folder import CHECKPOINT_KEY, load_or_create_key
from services.tools.demo.format import read_scenario
from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.rehearsal import PureDoor
from services.tools.demo.sandbox import JUDGES, plan_sandbox_log
from tests.support.paths import SEED
from thidua.audit.authentic import Authenticity
from thidua.audit.review import PublisherEvidence
from thidua.audit.verifying import Task, Verified, verify
from thidua.client.door_client import Publisher
from thidua.client.receipt_files import KeptReceipts, sign_arrivals
from thidua.client.receipts import DOOR_KID, ReceiptClaims, hash_in, sign_receipt
from thidua.clock import format_ms, to_ms
from thidua.contracts import SERVICES
from thidua.contracts.envelope import Seen
from thidua.contracts.units import JudgeActivatedV2
from thidua.deciding.judge_versions import NEWEST
from thidua.log.entry import Entry, read_entry, write_recorded, write_refused, write_schema_refusal
from thidua.signing import Algorithm, SigningKey, parse_jws
from thidua.signing.base64url import encode_base64url
from thidua.tlog.merkle import leaf_hash, root_of
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy

ORIGIN = "so.example.vn/p0"
CYCLE = "BVHTTDL/BGPB/2020"
FUTURE_TYPE = "thidua.units.anything-happened.v1"
"""An event type that no release knows."""
load_key = cache(SigningKey.from_pem)
"""Cached, because loading an RSA key is slow."""


def at(text: str) -> datetime:
    """Parse a time of 2020 in Vietnam, such as ``03-24 23:50``."""
    return datetime.fromisoformat(f"2020-{text}+07:00")


def payload(jws: str) -> dict[str, Any]:
    return json.loads(urlsafe_b64decode(jws.split(".")[1] + "=="))


class Sent(NamedTuple):
    """An event of the honest year, and the number of entries that the log had before it."""

    jws: str
    arrival: datetime
    size: int


class HonestYear(PureDoor):
    """
    The seed year up to *end*, by default the chair's election, on a log that is not a sandbox. Its keys are under *folder*.

    ``successors`` holds the id and the key that replaced the first key of a unit or of the door.
    """

    def __init__(
        self, folder: Path, judge_version: int | None = None, end: datetime | None = None
    ) -> None:
        seed = read_scenario(SEED)
        end = end or at("11-21 09:45")
        lines = tuple(line for line in seed.lines if line.arrival_time < end)
        setup = seed.setup.model_copy(update={"origin": ORIGIN, "judge_version": judge_version})
        self.scenario = dataclasses.replace(
            seed, setup=setup, lines=lines, numbers=seed.numbers[: len(lines)]
        )
        self.folder, self.sent = folder, []
        self.successors, self.stopped = {}, set()
        self.founding = founding = plan_sandbox_log(self.scenario, folder)
        super().__init__(founding)
        ScenarioPlayer(
            self.scenario, self, founding.root, founding.root_kid, keys=folder / "keys"
        ).play()

    @override
    def send(self, jws: str, *, arrival: datetime) -> Any:
        self.sent.append(Sent(jws, arrival, len(self.raw)))
        return super().send(jws, arrival=arrival)

    def last(self, name: str, unit: str) -> Sent:
        """Return the unit's last event of the type *name*."""
        return next(
            sent
            for sent in reversed(self.sent)
            if f".{name}." in payload(sent.jws)["type"]
            and payload(sent.jws)["source"] == f"/units/{unit}"
        )


class Operator(PureDoor):
    """
    A server that continues the honest year's first *size* entries.

    ``kept`` is what the publishers hold, and ``witnessed`` the longest log that a witness has cosigned.
    """

    def __init__(self, year: HonestYear, size: int) -> None:
        self.year, self.size, self.kept, self.witnessed = year, size, [], []
        self.successors, self.stopped = dict(year.successors), set(year.stopped)
        self.signer = NoteSigner(
            ORIGIN, load_or_create_key(year.folder / "keys" / CHECKPOINT_KEY, Algorithm.EDDSA)
        )
        self.policy = Policy(self.signer.public, root_spki=year.founding.root.verifying_key.spki)
        self.roll_back(year.raw[:size])
        self.publish_checkpoint()

    def roll_back(self, entries: list[bytes]) -> None:
        """Restart all services from *entries*."""
        self._future_judges = {}
        PureDoor.__init__(self, self.year.founding)
        # The first entries were just signed anew, and an ECDSA signature differs each time.
        self.raw[:] = entries[: len(self.raw)]
        self._append(entries[len(self.raw) :])

    def publish_checkpoint(self) -> Seen:
        """Show the log to the witness and the publishers."""
        self.witnessed = list(self.raw)
        root = root_of([leaf_hash(raw) for raw in self.raw])
        return Seen(size=len(self.raw), root=encode_base64url(root))

    def acknowledge(self, jws: str, arrival: datetime) -> None:
        """Give the publisher a signed 202."""
        kid, key = self.door_key()
        rx = format_ms(to_ms(arrival))
        self.kept += [jws, *sign_arrivals(ORIGIN, rx, [parse_jws(jws).hash], key, kid)]

    def door_key(self) -> tuple[str, SigningKey]:
        return self.successors.get("door", (DOOR_KID, self.year.founding.services["door"]))

    def record(self, jws: str, arrival: datetime) -> None:
        """Judge an event, and give the publisher a signed receipt."""
        self.send(jws, arrival=arrival)
        self._issue_receipt(jws)

    def refuse_as_malformed(self, jws: str, arrival: datetime) -> None:
        signed, event = parse_jws(jws), payload(jws)
        fields = {name: event[name] for name in ("seq", "prev", "id", "type", "subject")}
        summary = {"hash": signed.hash, "kid": signed.kid, **fields}
        by = self.judge_in_force(event["type"].split(".")[1])
        self._append(
            [write_schema_refusal(to_ms(arrival), by, "TEXT_NOT_NFC", {"path": "/data"}, summary)]
        )
        self._issue_receipt(jws)

    def judge_in_force(self, service: str) -> str:
        return f"{service}/{self._deciders[service].state.fold.version()}"

    def record_as_future_release(self, jws: str, arrival: datetime) -> None:
        """Record an event of the units service that only a later release would accept."""
        self._append([write_recorded(to_ms(arrival), self.judge_in_force("units"), jws.encode())])

    def earliest_arrival(self, service: str) -> int:
        return self._deciders[service].state.arrivals.least(service)

    def entries(self) -> list[Entry]:
        return [read_entry(position, raw) for position, raw in enumerate(self.raw, 1)]

    def entry(self, jws: str) -> Entry | None:
        wanted = parse_jws(jws).hash
        return next((entry for entry in reversed(self.entries()) if hash_in(entry) == wanted), None)

    def publisher(self, code: str, seen: Seen | None = None) -> Publisher:
        """Return a unit's own system, or the root key for the authority, ready to continue this log."""
        founding = self.year.founding
        if code == founding.authority:
            source, kid, key = f"/authorities/{code}", founding.root_kid, founding.root
        elif code in self.successors:
            source, (kid, key) = f"/units/{code}", self.successors[code]
        else:
            algorithm = Algorithm(self.year.scenario.setup.publishers[code])
            pem = (self.year.folder / "keys" / f"{code}.pem").read_bytes()
            source, kid, key = f"/units/{code}", f"{code}/1", load_key(pem, algorithm)
        heads = {service: self.head(kid, service) for service in SERVICES}
        return Publisher(ORIGIN, source, kid, key, heads, seen)

    def sign_again(self, sent: Sent, time: datetime, seen: Seen | None = None) -> str:
        """Have the unit sign the same content at another time."""
        event = payload(sent.jws)
        unit = self.publisher(event["source"].rpartition("/")[2], seen)
        return unit.sign(event["type"], event["subject"], event["data"], time=time)

    def administer(self, name: str, data: dict[str, Any], time: datetime) -> None:
        """Publish a registry event with the root key."""
        root = self.publisher("BVHTTDL")
        reply = self.send(
            root.sign(f"thidua.units.{name}", "BVHTTDL", data, time=time), arrival=time
        )
        assert reply.outcome == "recorded", reply

    def carry_on(self, time: datetime) -> None:
        """Let the log go on with an unrelated event of the units service."""
        salary = {"amount": len(self.raw), "valid_from": "2030-01-01", "basis": "NĐ 1"}
        self.administer("base-salary-set.v1", salary, time)

    def seal(self, folder: Path, entries: list[bytes] | None = None) -> Path:
        archive = Archive(folder, self.signer, lambda: Authenticity(ORIGIN))
        archive.start()
        archive.seal(list(enumerate(entries or self.raw, 1)))
        archive.stop()
        return archive.public

    def audit(self, archive: Path, kept: list[str] | None = None) -> Verified:
        """Verify the archive with the judges, but without the read models."""
        receipts = KeptReceipts()
        for line in kept or ():
            receipts.add(line.encode())
        return verify(Task(archive, self.policy, JUDGES, evidence=PublisherEvidence(receipts)))

    def _issue_receipt(self, jws: str) -> None:
        claims = ReceiptClaims.of(ORIGIN, parse_jws(jws).hash, self.entry(jws))
        kid, key = self.door_key()
        self.kept += [jws, sign_receipt(claims, key, kid)]

    @override
    def _append(self, raw: Sequence[bytes]) -> None:
        """Append entries. The judges take those of a later release as refused, which only continues the chain."""
        for data in raw:
            entry = read_entry(len(self.raw) + 1, data)
            by = self._future_judges.get(entry.by.partition("/")[0], entry.by)
            readable = data
            if entry.is_recorded:
                event = payload(entry.jws.decode())
                is_future_judge = (
                    event["type"] == JudgeActivatedV2.TYPE and event["data"]["version"] > NEWEST
                )
                if is_future_judge:
                    self._future_judges[event["data"]["service"]] = "{service}/{version}".format(
                        **event["data"]
                    )
                if is_future_judge or event["type"] == FUTURE_TYPE:
                    readable = write_refused(entry.rx_ms, entry.by, "TYPE_UNKNOWN", {}, entry.jws)
            super()._append([readable])
            self.raw[-1] = data.replace(f'"by":"{entry.by}"'.encode(), f'"by":"{by}"'.encode(), 1)

    @override
    def _wake(self, service: str, subject: str, rx_ms: int) -> bool:
        rx_ms = max(rx_ms, self.earliest_arrival(service))
        return service not in self.stopped and super()._wake(service, subject, rx_ms)
