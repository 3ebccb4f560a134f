"""The decision which lost events go back into the log. What is missing must decide nothing."""

from dataclasses import dataclass, field
from enum import Enum, auto
from math import inf
from typing import NamedTuple
lazy from collections.abc import Callable, Mapping

from services.tools.restoring.putting_back.arrivals import is_signed_by_its_key, is_trusted
from services.tools.restoring.putting_back.offline_judges import OfflineJudges
from thidua.audit.repair.citations import cited_position
from thidua.contracts import SERVICES
from thidua.contracts.units import JudgeActivatedV2
from thidua.log import read_entry
lazy from services.backups.verified_log import LogToRestore
lazy from services.tools.restoring.putting_back.answers import Answers
lazy from services.tools.restoring.putting_back.arrivals import Arrival, LostHistory
lazy from thidua.contracts import Event
lazy from thidua.deciding.batch import Signer
lazy from thidua.signing import SigningKey


class Obstacle(Enum):
    """The reason for which an event stays out."""

    SERVER_KEYS = auto()
    STOP = auto()
    KEY = auto()
    CHAIN = auto()
    ORDER = auto()
    RULES = auto()
    CITATION = auto()
    UNANSWERED = auto()
    INCOMPLETE = auto()
    OUTCOME = auto()


class LeftOut(NamedTuple):
    arrival: Arrival
    obstacle: Obstacle


@dataclass(slots=True)
class PutBack:
    """
    What was added after the *kept* entries: ``count`` events of offices, and all ``recorded`` events.

    ``positions`` maps each event's first position to its new one. ``activated`` is the judge version that the
    root key has activated again, if any.
    """

    kept: int
    count: int = 0
    recorded: list[Event] = field(default_factory=list)
    left_out: list[LeftOut] = field(default_factory=list)
    positions: dict[int, int] = field(default_factory=dict)
    activated: int | None = None

    @property
    def gaps(self) -> int:
        """How many lost positions before the last event that went back have no entry now."""
        return max((first - now for first, now in self.positions.items()), default=0)

    def locate(self, first_position: int) -> int | None:
        """Return where the log now has the entry that was at *first_position*, if it has it."""
        if first_position <= self.kept:
            return first_position
        return self.positions.get(first_position)


def put_back(
    log: LogToRestore,
    history: LostHistory,
    answers: Answers,
    signers: Mapping[str, Signer] | None,
    find_root: Callable[[], SigningKey | None],
    now_ms: int,
) -> PutBack:
    """Add to *log* the events of *history* that can go back, and the derived events that are due by *now_ms*."""
    result = PutBack(log.kept.position)
    if signers is None:
        proven = (one for one in history.arrivals if one.receipt is not None)
        result.left_out += (LeftOut(one, Obstacle.SERVER_KEYS) for one in proven)
    else:
        replay = _Replay(log, answers, OfflineJudges(log, signers), find_root, result)
        replay.run(history.arrivals, now_ms)
    result.left_out += (LeftOut(one, Obstacle.STOP) for one in history.beyond)
    return result


@dataclass(slots=True)
class _Replay:
    log: LogToRestore
    answers: Answers
    judges: OfflineJudges
    find_root: Callable[[], SigningKey | None]
    result: PutBack
    shift: int = 0
    """By how many positions the latest event that went back has moved forward."""

    def run(self, arrivals: list[Arrival], now_ms: int) -> None:
        for arrival, limits in zip(arrivals, _find_limits(arrivals), strict=True):
            version = arrival.find_judge_version()
            if version is not None and version > self.log.rejudging.version(arrival.service):
                self._activate(version, limits["units"])
            if arrival.position is not None:
                last_free = arrival.position - self.shift - 1
                # No receipt states a wake-up, but the gap before an event shows that there may have been one.
                if last_free > self.log.kept.position:
                    self.judges.wake(limits, last_free)
            obstacle = self._find_obstacle(arrival, version) or self._decide(arrival)
            if obstacle is not None:
                self.result.left_out.append(LeftOut(arrival, obstacle))
        self.judges.wake(dict.fromkeys(SERVICES, now_ms), inf)
        self.result.recorded = self.judges.recorded

    def _activate(self, version: int, at_ms: int) -> None:
        """Repeat the activation of a judge version, which has no receipt if a command on the server made it."""
        root = self.find_root()
        if root is None:
            return
        for service in SERVICES:
            for number in range(self.log.rejudging.version(service) + 1, version + 1):
                data = JudgeActivatedV2(service=service, version=number, at_once=True)
                purpose = f"activated\0{service}/{number}"
                if self.judges.record_as_root(root, self.log.authority, data, purpose, at_ms):
                    self.result.activated = number

    def _find_obstacle(self, arrival: Arrival, version: int | None) -> Obstacle | None:
        authentic = self.log.rejudging.authentic
        envelope = arrival.envelope
        if arrival.receipt is not None and not is_trusted(arrival.receipt, authentic):
            return Obstacle.KEY
        is_authentic = is_signed_by_its_key(arrival.jws, authentic, envelope.source)
        if not is_authentic or envelope.aud != self.log.origin or not arrival.service:
            return Obstacle.KEY
        if authentic.head(arrival.service, arrival.jws.kid) != (envelope.seq - 1, envelope.prev):
            return Obstacle.CHAIN
        if arrival.rx_ms < authentic.arrivals.least(arrival.service):
            return Obstacle.ORDER
        if version not in {None, self.log.rejudging.version(arrival.service)}:
            return Obstacle.RULES
        event = arrival.read.event
        if event is None or not arrival.was_recorded:
            return None
        cited = cited_position(event)
        if cited is not None and self.result.locate(cited) != cited:
            return Obstacle.CITATION
        return self._find_gap(event.subject) if event.data.SETTLES else None

    def _find_gap(self, subject: str) -> Obstacle | None:
        """Return why the year *subject* may lack an event that a closing or an approval rested on."""
        if self.answers.find_silent(subject):
            return Obstacle.UNANSWERED
        missing = (one for one, _ in self.result.left_out if one.was_recorded)
        if any(one.envelope.subject == subject for one in missing):
            return Obstacle.INCOMPLETE
        return None

    def _decide(self, arrival: Arrival) -> Obstacle | None:
        """Append the event, unless its judge decides otherwise than its receipt states."""
        batch = self.judges.decide(arrival.service, arrival.read, arrival.envelope)
        hashes = [entry.hash for entry in batch.entries]
        if arrival.jws.hash not in hashes:
            return Obstacle.KEY
        index = hashes.index(arrival.jws.hash)
        position = self.log.kept.position + index + 1
        if arrival.receipt is not None:
            claims = arrival.receipt.receipt
            refusal = read_entry(position, batch.entries[index].new.raw).refused
            if claims.code != (refusal and refusal["code"]):
                return Obstacle.OUTCOME
            self.result.positions[claims.position] = position
            self.shift = claims.position - position
        self.judges.append(batch)
        self.result.count += 1
        return None


def _find_limits(arrivals: list[Arrival]) -> list[dict[str, int]]:
    """
    Return, for each arrival, the latest time at which each service can have woken before it.

    A service that was behind has a later entry with an earlier time, which a wake-up must not overtake.
    """
    limits = []
    next_ms: dict[str, int] = {}
    for arrival in reversed(arrivals):
        next_ms[arrival.service] = arrival.rx_ms
        limits.append(
            {one: min(arrival.rx_ms, next_ms.get(one, arrival.rx_ms)) for one in SERVICES}
        )
    return limits[::-1]
