"""A small judge that counts signatures, and the decision loop around it."""

import json
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from typing import Any, override

from tests.support.memory_log import MemoryLog
from thidua.client.door_client import Publisher
from thidua.clock import to_ms
from thidua.contracts import Event, EventData
from thidua.contracts.pledges import PledgeConcluded, PledgeSigned
from thidua.contracts.units import (
    CycleClosed,
    KeyRegistered,
)
from thidua.deciding import DerivedEvent, Judge, Judgement, Recorded, Refused, View
from thidua.deciding.batch import InboxItem, Signer
from thidua.deciding.genesis import Founding, first_entries
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.log_index import id_key
from thidua.log import AppendAnswer, AppendRequest, FirstEntries, read_entry, write_recorded
from thidua.refusals import Code
from thidua.signing import Algorithm, SigningKey, parse_jws, possession_proof, sign
from thidua.signing.chain_head import ChainHead
from thidua_server.service.loop import DecisionLoop

ORIGIN = "so.example.vn/p0"
BEFORE = "BVHTTDL/BGPB/2019"
YEAR = "BVHTTDL/BGPB/2020"
SIGNED = PledgeSigned.TYPE
PLAIN = "Phiếu công khai"
UNITS = ("LCA", "LCH", "LSN")
KEYS = {unit: SigningKey.generate(Algorithm.EDDSA) for unit in (*UNITS, "SLA")}
NOON = to_ms(datetime(2020, 3, 20, 5, tzinfo=UTC))
DEADLINE = datetime(2020, 3, 29, 17, tzinfo=UTC)
FOUNDING = Founding(
    origin=ORIGIN,
    authority="BVHTTDL",
    name_vi="Bộ",
    name_en=None,
    root=SigningKey.generate(Algorithm.EDDSA),
    services={name: SigningKey.generate(Algorithm.EDDSA) for name in ("units", "pledges")},
    rx_ms=NOON,
)


@dataclass(frozen=True)
class Tally:
    """Who signed in a year, and whether that is concluded, or the whole year closed."""

    signed: tuple[str, ...] = ()
    last: str = ""
    concluded: bool = False
    closed: bool = False


def judge(event: Event, view: View[Tally], rx: datetime) -> Judgement:
    tally = view.cycle(event.subject)
    if not view.cycle(BEFORE).closed and event.unit == "LSN":
        return Refused(Code.STATE_FORBIDS, {"state": "open", "needed": "closed"})
    if isinstance(event.data, PledgeSigned) and event.data.signer_role == PLAIN:
        return Refused(Code.VOTE_IN_PLAIN, {"path": "/data/signer_role"})
    if event.unit in tally.signed:
        return Refused(Code.SIGNED_ALREADY, {"unit": event.unit})
    signed = (*tally.signed, event.unit)
    return Recorded((concluded(signed),) if len(signed) == len(UNITS) else ())


def evolve(tally: Tally, event: Event) -> Tally:
    if isinstance(event.data, CycleClosed):
        return replace(tally, closed=True)
    if isinstance(event.data, PledgeConcluded):
        return replace(tally, concluded=True)
    return replace(tally, signed=(*tally.signed, event.data.unit), last=event.hash)


def due(view: View[Tally], subject: str, rx: datetime) -> tuple[DerivedEvent, ...]:
    tally = view.cycle(subject)
    late = rx >= DEADLINE and tally.signed and not tally.concluded
    return (concluded(tally.signed, tally.last),) if late else ()


def next_deadline(view: View[Tally], subject: str) -> datetime | None:
    return None if view.cycle(subject).concluded else DEADLINE


def concluded(signed: tuple[str, ...], cause: str = "") -> DerivedEvent:
    return DerivedEvent(PledgeConcluded(version=1, signed=signed), YEAR, cause)


SIGNATURES = Judge(
    "pledges",
    NEWEST,
    lambda _: Tally(),
    judge,
    evolve,
    due,
    next_deadline,
    frozenset({PledgeSigned, PledgeConcluded}),
)


@dataclass
class Interrupted(MemoryLog):
    """A log in which something else happens right before the next append."""

    before: list[Callable[[], None]] = field(default_factory=list)

    @override
    async def append(self, request: AppendRequest) -> AppendAnswer:
        while self.before:
            self.before.pop()()
        return await super().append(request)


@dataclass
class Desk:
    """A founded log with the publishers' keys, and the service that judges signatures."""

    log: Interrupted
    speakers: dict[str, Publisher]
    judging: DecisionLoop[Tally]
    root: ChainHead
    inbox: list[InboxItem] = field(default_factory=list)

    def signs(self, unit: str, *, rx_ms: int = NOON, move: bool = True, **said: Any) -> str:
        """The next event of a unit's chain, put into the inbox."""
        data = {"unit": unit, "version": 1, "signer_role": "Giám đốc"} | said.pop("data", {})
        speaker = self.speakers[unit]
        jws = speaker.sign(SIGNED, YEAR, data, time=datetime(2020, 3, 20, tzinfo=UTC), **said)
        if move:
            speaker.entered(SIGNED, jws)
        self.arrives(jws, rx_ms=rx_ms)
        return jws

    def arrives(self, jws: str, *, rx_ms: int = NOON) -> None:
        self.inbox.append(InboxItem(f"{len(self.inbox) + 1}-0", rx_ms, jws.encode()))

    def wakes(self, rx_ms: int) -> None:
        self.inbox.append(InboxItem(f"{len(self.inbox) + 1}-0", rx_ms, wake=YEAR))

    def root_says(self, data: EventData, subject: str = "BVHTTDL") -> None:
        """The authority's next entry, as units would append it."""
        payload = {
            "specversion": "1.0",
            "id": f"root-{self.root.seq}",
            "source": "/authorities/BVHTTDL",
            "type": data.TYPE,
            "subject": subject,
            "time": "2020-03-20T12:00:00+07:00",
            "datacontenttype": "application/json",
            "aud": ORIGIN,
            "seq": self.root.seq + 1,
            "prev": self.root.hash,
            "data": data.model_dump(mode="json", exclude_none=True),
        }
        jws = sign(json.dumps(payload).encode(), FOUNDING.root, FOUNDING.root_kid)
        self.log.entries.append(write_recorded(NOON, "units/1", jws.encode()))
        self.log._heads[subject] = len(self.log.entries)
        self.root = ChainHead(self.root.seq + 1, parse_jws(jws).hash)

    @property
    def said(self) -> list[tuple[str, str | None]]:
        """What stands in the log after its founding: the type or refusal code, and the unit."""
        told = []
        for raw in self.log.entries[self.founded :]:
            entry = read_entry(1, raw)
            if entry.refused is not None:
                told.append((entry.refused["code"], None))
            else:
                payload = json.loads(parse_jws(entry.jws or b"").payload)
                told.append((payload["type"].split(".")[2], payload["data"].get("unit")))
        return told

    @property
    def answered(self) -> list[tuple[str, dict[str, Any]]]:
        told = [json.loads(answer.answer) for answer in self.log.answers]
        return [(answer["code"], answer["facts"]) for answer in told]

    founded: int = 0


async def a_desk(*, closed: bool = True, judges: int = NEWEST) -> Desk:
    """A desk in whose log the year before is closed, without which LSN may not sign."""
    entries, head = first_entries(replace(FOUNDING, judges=judges))
    log = Interrupted()
    first = [(one.raw, id_key(one.source, one.event_id), one.subject) for one in entries]
    chain = f"units/{FOUNDING.root_kid}"
    assert await log.found(FirstEntries(ORIGIN, False, first, chain, head.text()))
    speakers = {unit: Publisher(ORIGIN, f"/units/{unit}", f"{unit}/1", KEYS[unit]) for unit in KEYS}
    desk = Desk(log, speakers, a_judging(log), head)
    for unit in UNITS:
        key = KEYS[unit]
        desk.root_says(
            KeyRegistered(
                kid=f"{unit}/1",
                owner=f"/units/{unit}",
                alg="EdDSA",
                spki=key.verifying_key.spki,
                proof=possession_proof(key, ORIGIN, f"{unit}/1"),
            )
        )
    if closed:
        desk.root_says(CycleClosed(), BEFORE)
    desk.founded = len(log.entries)
    await desk.judging.start()
    return desk


def a_judging(log: MemoryLog, judged: Judge[Tally] = SIGNATURES) -> DecisionLoop[Tally]:
    signer = Signer("pledges", ORIGIN, FOUNDING.services["pledges"])
    return DecisionLoop(judged, log, signer, sandbox=False)


def made_of(acts: Sequence[tuple[str, str]], desk: Desk) -> None:
    """Fill an inbox: good events, a repeated one, a gap, a form fault."""
    for unit, act in acts:
        match act:
            case "signs":
                desk.signs(unit)
            case "again" if desk.inbox:
                desk.arrives((desk.inbox[-1].jws or b"").decode())
            case "gap":
                skipped = desk.speakers[unit].heads.get("pledges", ChainHead())
                desk.speakers[unit].heads["pledges"] = ChainHead(skipped.seq + 3, skipped.hash)
                desk.signs(unit, move=False)
                desk.speakers[unit].heads["pledges"] = skipped
            case "form":
                desk.signs(unit, data={"version": "một"})
            case _:
                pass
