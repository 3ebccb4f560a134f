"""The real door, judges and archive on one Redis, run a step at a time, so that any error of theirs fails the test."""

import json
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any, Final, override

from services.archive.store import Archive
from services.ballots.domain import JUDGE as BALLOTS
from services.door.door import Door
from services.door.redis_streams import PublisherStreams
from services.pledges.domain import JUDGE as PLEDGES
from services.tools.installation.new_log import write_genesis_entries
from services.units.domain import JUDGE as UNITS
from thidua.audit.authentic import Authenticity
from thidua.audit.checks import Verdict
from thidua.audit.review import PublisherEvidence
from thidua.audit.verifying import Task, verify
from thidua.client.receipt_files import read_receipt_files, sign_arrivals
from thidua.client.receipts import DOOR_KID
from thidua.clock import format_ms, parse_rfc3339, to_ms
from thidua.contracts import service_of
from thidua.deciding.batch import Signer
from thidua.log import Admission, Names
from thidua.signing import EMPTY_HASH, Algorithm, SigningKey, parse_jws, sign
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy
from thidua_server.redis_log.entry_index import EntryIndex
from thidua_server.redis_log.redis_log import RedisLog
from thidua_server.service.loop import DecisionLoop, inbox_item
from thidua_server.service.stream_reader import new_broker, new_client
lazy from tests.door.unusual_events import Message
lazy from thidua.deciding.genesis import Founding

NAMES: Final = Names()
JUDGES: Final = (UNITS, BALLOTS, PLEDGES)


class _LogWithClock(RedisLog):
    """A log whose server shows the time ``now_ms``. Redis cannot be given a time, so each service's arrivals are set as a sandbox's are."""

    now_ms = 0

    @override
    async def admit(self, items: Sequence[Admission], *, sandbox: bool, **options: Any) -> Any:
        if not sandbox:
            items = [await self._stamped(item) for item in items]
        return await super().admit(items, sandbox=True, **options)

    async def _stamped(self, item: Admission) -> Admission:
        last = int(await self.client.hget(self.names.clock, item.service) or 0)
        return replace(item, subject=item.service, rx_ms=max(last, self.now_ms))


class SteppedLog:
    """One log. Nothing is decided until :meth:`settle` is called."""

    def __init__(self, founding: Founding, url: str, folder: Path) -> None:
        self.founding, self.keys = founding, dict(founding.services)
        self.redis: Any = new_client(url)
        self.log = _LogWithClock(self.redis, NAMES)
        self.log.now_ms = founding.rx_ms
        self.door = Door(self.log, origin=founding.origin, sandbox=founding.is_sandbox)
        self.streams = PublisherStreams(new_broker(url, "door"), self.redis, NAMES, self.door)
        signer = NoteSigner(founding.origin, SigningKey.generate(Algorithm.EDDSA))
        self.archive = Archive(folder, signer, lambda: Authenticity(founding.origin))
        self.policy = Policy(signer.public, root_spki=founding.root.verifying_key.spki)
        self.services: list[DecisionLoop[Any]] = []
        self.kept: list[str] = []
        """The events that the door has queued and their arrival receipts, as a publisher keeps them."""
        self._signed = 0

    async def restart_services(self) -> None:
        origin, sandbox = self.founding.origin, self.founding.is_sandbox
        self.services = [
            DecisionLoop(
                judge,
                self.log,
                Signer(judge.service, origin, self.keys[judge.service]),
                sandbox=sandbox,
                index=EntryIndex(self.redis, NAMES),
            )
            for judge in JUDGES
        ]
        for service in self.services:
            await service.start()

    async def sign(self, message: Message) -> bytes:
        """Sign *message* as the next event of its key's chain in the log."""
        signer = message.signer
        head = await self.log.chain(f"{service_of(message.type)}/{signer.kid}")
        seq, last = (head or f"0 {EMPTY_HASH}").split()
        self._signed += 1
        payload = {
            "specversion": "1.0",
            "id": f"event-{self._signed}",
            "source": signer.source,
            "type": message.type,
            "subject": message.subject,
            "time": message.time,
            "datacontenttype": "application/json",
            "aud": signer.origin,
            "seq": int(seq) + 1,
            "prev": last,
            **message.extra,
            "data": message.data,
        }
        raw = json.dumps(payload, ensure_ascii=False).encode()
        return sign(raw, signer.key, signer.kid).encode()

    async def submit(self, message: Message) -> dict[str, Any]:
        """Give an event to the door as an HTTP request does, and return the immediate answer."""
        arrival = message.arrival if self.founding.is_sandbox else None
        token = await self.sign(message)
        [(_, answer)] = await self.door.submit([token], wait=0, arrival=arrival)
        if (
            rx_ms := self.door.outcomes.pending_since(event_hash := parse_jws(token).hash)
        ) is not None:
            origin, key = self.founding.origin, self.keys["door"]
            receipts = sign_arrivals(origin, format_ms(rx_ms), [event_hash], key, DOOR_KID)
            self.kept += [token.decode(), *receipts]
        return answer

    async def stream(self, message: Message) -> None:
        """Give an event to the door as an entry of its publisher's Redis stream."""
        code, token = message.signer.source.rpartition("/")[2], await self.sign(message)
        entry_id = await self.redis.xadd(NAMES.incoming(code), {"e": token})
        await self.streams.refresh(start=False)
        await self.streams._ingest_entries(code, [(entry_id.decode(), {b"e": token})])

    async def queue(self, message: Message) -> dict[str, Any]:
        """Put an event into its inbox without the door's checks, as the door of an earlier release did."""
        token, rx_ms = await self.sign(message), to_ms(parse_rfc3339(message.time))
        item = Admission(service_of(message.type) or "", message.subject, "jws", token, rx_ms)
        await self.log.admit([item], sandbox=self.founding.is_sandbox)
        return {"hash": parse_jws(token).hash}

    async def send(self, message: Message, *, is_checked: bool = True) -> str:
        """Submit an event, let the services decide, and return ``recorded`` or the code of the error."""
        answer = await (self.submit(message) if is_checked else self.queue(message))
        await self.settle()
        if code := answer.get("code"):
            return str(code)
        wanted = answer["hash"]
        for _, fields in await self.redis.xrevrange(NAMES.answers, count=1):
            if fields[b"hash"].decode() == wanted:
                return str(json.loads(fields[b"answer"])["code"])
        entry = (await self.door.log_reader.entries_by_hash([wanted]))[wanted]
        return "recorded" if entry.refused is None else str(entry.refused["code"])

    async def settle(self) -> None:
        """Run the services until their inboxes are empty and nothing is due."""
        is_busy = True
        while is_busy:
            is_busy = False
            for service in self.services:
                await service.catch_up()
                await service.wake(self.log.now_ms)
                if waiting := await self.redis.xrange(NAMES.inbox(service.judge.service)):
                    await service.consume([inbox_item(n.decode(), item) for n, item in waiting])
                    is_busy = True
        await self.door.log_reader.catch_up()

    async def failed_checks(self, receipts: Path | None = None) -> list[str]:
        """
        Seal the log, which raises at an entry that the archive rejects, and return the auditor's failed checks.

        With *receipts*, the arrival receipts are saved in that file and given to the auditor.
        """
        entries = await self.log.read(0, 1_000_000)
        self.archive.seal([(entry.position, entry.raw) for entry in entries])
        if receipts is not None:
            receipts.write_text("\n".join(self.kept), encoding="ascii")
        evidence = PublisherEvidence(read_receipt_files([receipts] if receipts else []))
        verified = verify(Task(self.archive.public, self.policy, JUDGES, jobs=1, evidence=evidence))
        assert verified.counts["reached"] == verified.size or verified.fails
        return [
            f"{r.check} {r.position}: {r.en}"
            for r in verified.results
            if r.verdict is Verdict.FAILS
        ]


@asynccontextmanager
async def stepped_log(founding: Founding, url: str, folder: Path) -> AsyncIterator[SteppedLog]:
    """Found a log in the empty Redis at *url*, with its archive in *folder*."""
    await write_genesis_entries(founding, url)
    stepped = SteppedLog(founding, url, folder)
    stepped.archive.start()
    try:
        await stepped.restart_services()
        await stepped.door.log_reader.catch_up()
        yield stepped
    finally:
        stepped.archive.stop()
        await stepped.redis.aclose()
