"""What the door reads of the log: follows it, notes where events stand, and tells what became of them."""

from __future__ import annotations

import asyncio
import json
from typing import TYPE_CHECKING, Any, Final

from services.door.admission import NotAdmittedError
from services.door.event_index import Placed, Places
from services.door.recent_events import LATEST, Receipts, UnloggedAnswer
from services.door.responses import Answer, judged, pending, problem_of, receipt
from thidua.client.receipts import DOOR, ReceiptClaims, hash_in, sign_receipt
from thidua.clock import format_ms
from thidua.contracts import SERVICES
from thidua.deciding.log_index import own_source
from thidua.log import read_entry
from thidua.refusals import Code
from thidua.service.indexing import entries_under, standing

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from services.door.admission import Admissible
    from thidua.log import Entry
    from thidua.log.entry_index import EntryIndex
    from thidua.log.redis_log import RedisLog
    from thidua.service.stream_reader import RawEntry
    from thidua.signing import SigningKey

PAGE: Final = 1000
FOLLOWERS: Final = (*SERVICES, "projector", "archive")


class LogReader:
    """
    How far one replica of the door has read the log, and its answers out of it.

    *key* signs receipts when the log registers it.
    """

    def __init__(
        self, event_log: RedisLog, *, origin: str, sandbox: bool, key: SigningKey | None = None
    ) -> None:
        self.log = event_log
        self.origin = origin
        self.sandbox = sandbox
        self.receipts = Receipts()
        self.places = Places(event_log.client, event_log.names)
        self.answered_to = "0-0"
        self._key = key
        self._lock = asyncio.Lock()

    async def begin(self, index: EntryIndex) -> None:
        """Know the log by what is noted of it: the registries, how long chains are, and the latest entries."""
        found = await standing(self.log, index)
        if found is None or not found.position:
            # A deciding service may note it, and does at its first start; until then doors read all of it.
            return
        at, clock_ms, heads, chains = found
        async with self._lock:
            latest: list[Entry] = []
            after = max(0, at - LATEST)
            while page := await self.log.read(after, min(PAGE, at - after)) if after < at else []:
                latest += page
                after = page[-1].position
            registries = [subject for subject in heads if "/" not in subject]
            async for entry in entries_under(self.log, index, registries, at):
                self.receipts.register(entry)
            clock_ms = clock_ms if self.sandbox else latest[-1].rx_ms
            self.receipts.begin(latest, clock_ms, chains)
            await self._note(at, [])

    async def catch_up(self) -> None:
        """Take in the log to its end."""
        async with self._lock:
            while page := await self.log.read(self.receipts.position, PAGE):
                await self._take(page)

    async def from_log(self, entries: list[RawEntry]) -> None:
        """Take in what stands in the log since the last time."""
        async with self._lock:
            fresh: list[Entry] = []
            for stream_id, fields in entries:
                position = int(stream_id.partition("-")[0])
                if position == self.receipts.position + 1 + len(fresh):
                    fresh.append(read_entry(position, fields[b"e"]))
            if fresh:
                await self._take(fresh)

    async def _take(self, entries: Sequence[Entry]) -> None:
        """Take in the next entries, then note where they stand."""
        await self._note(entries[0].position - 1, [self.receipts.take(entry) for entry in entries])

    async def _note(self, after: int, placed: Sequence[Placed]) -> None:
        """Note where the entries after a position stand, and whatever before them is not noted."""
        while (noted := await self.places.note(after, placed)) < self.receipts.position:
            missing = await self.log.read(noted, min(PAGE, self.receipts.position - noted))
            if not missing:
                return
            after, placed = noted, [self.receipts.placed(entry) for entry in missing]

    async def from_answers(self, entries: list[RawEntry]) -> None:
        """Take in what the services have answered without an entry."""
        for _, fields in entries:
            answer = json.loads(fields[b"answer"])
            told = UnloggedAnswer(answer["code"], answer["facts"], answer.get("trial"))
            self.receipts.answered(fields[b"hash"].decode(), told)
        self.answered_to = entries[-1][0]

    async def standing_of(self, events: Iterable[Admissible]) -> dict[str, Entry]:
        """By their hashes the entries of those of the *events* that stand in the log; about new ones nobody is asked."""
        may_stand = self.receipts.may_stand
        old = [event.hash for event in events if may_stand(event.service, event.kid, event.seq)]
        return await self.standing(old) if old else {}

    async def standing(self, hashes: Iterable[str]) -> dict[str, Entry]:
        """By their hashes the entries of those events that stand in the log."""
        places = await self.find(hashes)
        entries = await self.log.read_at(sorted(places.values()))
        return {one: entry for entry in entries if (one := hash_in(entry)) in places}

    async def find(self, hashes: Iterable[str]) -> dict[str, int]:
        """The positions of those of the events that stand in the log."""
        found = {one: self.receipts.latest(one) for one in hashes}
        missing = [one for one, at in found.items() if at is None]
        older = await self.places.find(missing) if missing else {}
        return {one: at for one, at in found.items() if at is not None} | older

    async def result(self, event_hash: str) -> Answer | None:
        """What became of an event, ``None`` when nothing is known of it."""
        return self.told(event_hash, (await self.standing([event_hash])).get(event_hash))

    def told(self, event_hash: str, entry: Entry | None) -> Answer | None:
        """What became of an event, by its entry if it has one; ``None`` when nothing is known of it."""
        if entry is not None:
            return judged(event_hash, entry, self.receipts.terms_of(entry))
        answer = self.receipts.answer(event_hash)
        if answer is None:
            return pending(event_hash) if self.receipts.waits(event_hash) else None
        return problem_of(NotAdmittedError(Code(answer.code), answer.facts, event=event_hash))

    async def signed(self, event_hash: str) -> str | None:
        """
        The receipt of an event of the log as compact JWS; ``None`` when it is not in the log.

        Raises :class:`NotAdmittedError` (``RECEIPT_UNSIGNED``) while the log registers no key of this door.
        """
        entry = (await self.standing([event_hash])).get(event_hash)
        if entry is None:
            return None
        if self._key is not None:
            kid = self.receipts.name_of(own_source(DOOR), self._key.verifying_key.spki)
            if kid is not None:
                return sign_receipt(
                    ReceiptClaims.of(self.origin, event_hash, entry), self._key, kid
                )
        raise NotAdmittedError(Code.RECEIPT_UNSIGNED, {"given": event_hash}, event=event_hash)

    async def receipts_of(
        self, publisher: str, after: int, most: int
    ) -> tuple[list[dict[str, Any]], int | None]:
        """A page of a publisher's receipts after a position, and after which the next page begins."""
        places = await self.places.of(publisher, after, most + 1)
        entries = await self.log.read_at(places[:most])
        terms = self.receipts.terms_of
        return [receipt(hash_in(entry), entry, terms(entry)) for entry in entries], (
            places[most - 1] if len(places) > most else None
        )

    async def status(self) -> dict[str, Any]:
        """How far the log and everybody who follows it are."""
        followed = await self.log.followed()
        pending = {service: await self.log.pending(service) for service in SERVICES}
        tail = await self.log.tail()
        gate = await self.log.gate()
        quiet = not any(pending.values()) and all(followed.get(name) == tail for name in FOLLOWERS)
        return {
            "origin": self.origin,
            "sandbox": self.sandbox,
            "position": tail,
            "clock": format_ms(self.receipts.clock_ms) if self.receipts.clock_ms else None,
            "gate": "open" if gate.is_open else "closed",
            "followed": followed,
            "inboxes": pending,
            "quiet": quiet,
        }

    async def heads(self, kid: str, service: str | None) -> dict[str, Any]:
        """Where a key's chain with each service stands."""
        wanted = SERVICES if service is None else (service,)
        heads = {}
        for name in wanted:
            text = await self.log.chain(f"{name}/{kid}")
            seq, _, last = text.partition(" ")
            heads[name] = {"seq": int(seq or 0), "hash": last or None}
        return {"kid": kid, "heads": heads}
