"""What FastStream's ``TestRedisBroker`` lacks to drive a service: the ids and fields of real stream entries, and a log."""

from dataclasses import dataclass
from typing import override

from faststream import BaseMiddleware
from faststream.redis import RedisBroker
from faststream.redis.parser import BinaryMessageFormatV1
from pydantic import SecretStr

from services.ballots.page.routes import BallotsSettings
from services.tools.demo.format import read_scenario
from tests.support.memory_log import MemoryLog
from tests.support.paths import THREE
from tests.support.played import play, with_lines
from thidua.clock import to_ms


class AsStreamEntry(BaseMiddleware):
    """
    Make each published message the entry that a Lua script would have added.

    The header ``id`` becomes its id. The body becomes the field that the header ``field`` names, and ``rx`` is copied.
    """

    @override
    async def on_receive(self):
        [published] = self.msg["data"]
        body, headers = BinaryMessageFormatV1.parse(published[b"__data__"])
        fields = {headers["field"].encode(): body}
        if "rx" in headers:
            fields[b"rx"] = headers["rx"].encode()
        self.msg["data"] = [fields]
        self.msg["message_ids"] = [headers["id"].encode()]


def broker_with_entries():
    """Return a broker on which the headers of :func:`inbox_entry` and :func:`log_entry` take effect."""
    return RedisBroker(middlewares=[AsStreamEntry], logger=None)


def inbox_entry(arrival, field="jws", number=1):
    """Return the headers of an event that the door admitted at the time *arrival*."""
    return {"id": f"{number}-0", "field": field, "rx": str(to_ms(arrival))}


def log_entry(position):
    return {"id": f"{position}-0", "field": "e"}


@dataclass
class YearInMemory:
    """The log of the three units' year just before one of its lines. ``now`` is the time of that line."""

    log: MemoryLog
    now: object
    founding: object
    publishers: dict
    cycle: str = "BNV/KHOI-3/2023"

    def settings(self, service):
        key = self.founding.services[service].to_pem().decode()
        return BallotsSettings(origin=self.founding.origin, signing_key=SecretStr(key))

    def sign(self, unit, data):
        fields = data.model_dump(mode="json", exclude_unset=True)
        return self.publishers[unit].sign(data.TYPE, self.cycle, fields, time=self.now)


def year_before(name, folder):
    """Return the year before its first event with this *name*, such as "vote-cast"."""
    scenario = read_scenario(THREE)
    end = [line.type.split(".")[2] for line in scenario.lines].index(name)
    founding, player = play(with_lines(scenario, scenario.lines[:end]), folder)
    log = MemoryLog(opened_for="memory-1", entries=list(player.door.raw))
    for service, decider in player.door._deciders.items():
        log._heads.update(decider.state.heads)
        for kid, chain in decider.state.chains.items():
            log._chains[f"{service}/{kid}"] = chain.head.text()
    return YearInMemory(log, scenario.lines[end].arrival_time, founding, player._publishers)
