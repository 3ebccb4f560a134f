"""Plays a scenario with mistakes mixed in, so that a recorded log also fixes what the judges refuse."""

from collections.abc import Iterator
from typing import Any, override

from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.rehearsal import PureDoor
from thidua.clock import to_ms
from thidua.contracts.contract import service_of
from thidua.deciding.batch import InboxItem, read_item
from thidua.signing import parse_jws
lazy from services.tools.demo.format import Line, Scenario
lazy from thidua.client.door_client import Reply
lazy from thidua.deciding.genesis import Founding

NEARBY = 25
"""How many of the preceding and following lines are tried out of order before each line."""


class TrialDoor(PureDoor):
    def refusal(self, line: Line, jws: str) -> str | None:
        """Return the code with which the log would record a refusal of *jws*, without appending it."""
        rx_ms = to_ms(line.arrival_time)
        self._settle(rx_ms)
        item = read_item(InboxItem("1-0", rx_ms, jws.encode()))
        draft = self._deciders[service_of(line.type) or ""].decide([item])
        event_hash = parse_jws(jws).hash
        receipts = [entry.new.receipt for entry in draft.entries if entry.hash == event_hash]
        return receipts[0].code if receipts and not draft.answers else None


class MistakenPlayer(ScenarioPlayer):
    """Submits one mistake for each pair of event type and refusal code that it can provoke."""

    door: Any
    seen: set[tuple[str, str]]

    @override
    def _publish_line(self, line: Line) -> Reply:
        for mistake in self._mistakes(line):
            publisher = self._publishers.get(mistake.publisher)
            if publisher is None:
                continue
            jws = publisher.sign(mistake.type, mistake.subject, mistake.data, time=mistake.time)
            code = self.door.refusal(mistake, jws)
            if code is not None and (mistake.type, code) not in self.seen:
                self.seen.add((mistake.type, code))
                super()._publish_line(mistake)
        return super()._publish_line(line)

    def _mistakes(self, line: Line) -> Iterator[Line]:
        """Yield nearby lines too early or repeated, and *line* from every other publisher."""
        if line not in self.scenario.lines:
            return
        index = self.scenario.lines.index(line)
        nearby = self.scenario.lines[max(0, index - NEARBY) : index + NEARBY]
        now = {"time": line.arrival_time, "sent": None, "arrives": None}
        for other in {other.type: other for other in nearby}.values():
            yield other.model_copy(update=now)
        for publisher in list(self._publishers)[:4]:
            yield line.model_copy(update={**now, "publisher": publisher})


def played_with_mistakes(
    scenario: Scenario, founding: Founding, seen: set[tuple[str, str]]
) -> list[tuple[int, bytes]]:
    """Return the log of *scenario* with the mistakes that are not yet in *seen*, which is updated."""
    door: Any = TrialDoor(founding)
    player = MistakenPlayer(scenario, door, founding.root, founding.root_kid)
    player.seen = seen
    player.play()
    return list(enumerate(door.raw, 1))
