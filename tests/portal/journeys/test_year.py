"""
The seed year with a browser on each desk: each kind of event, the authority's too, is said once through the desk's pages.

The scenario's player says the rest. The outcome is the seed year's own, and the log verifies.
"""

import json
import os
import time
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any, Final

import pytest
lazy from playwright.sync_api import Page

from services.archive.store import SealedLog
from services.portal.core.desk.form_validation import input_field_specs
from services.portal.core.desk.tasks import Task, available_tasks
from services.portal.core.ledger.ledger import LiveLedger
from services.tools.demo.format import Line, read_scenario
from services.tools.demo.player import UNIT_REGISTERED, ScenarioPlayer
from tests.portal.journeys.person import Person
from tests.shared.server.browser.threads import browser_sandbox
from tests.support.paths import SEED
from tests.support.waiting import wait_until
from tests.tools.demo.going_by import NAMES, is_it
from thidua.client.door_client import DoorClient
from thidua.contracts import CONTRACTS, SERVICES, Event, upcast
from thidua.deciding.log_index import recorded_event
from thidua.deciding.offers import hypothetical_event
lazy from services.portal.core.forms.field_specs import FieldSpec
lazy from services.tools.demo.sandbox import Sandbox

pytestmark = pytest.mark.desk

EIGHT: Final = frozenset(
    {
        "participation-registered", "pledge-signed", "report-submitted", "score-sheet-submitted",
        "score-protested", "nomination-submitted", "vote-cast", "dossier-submitted",
    }
)  # fmt: skip
"""What a department without any office in the cluster says in a year."""
CLOCK: Final = "thidua.units.clock-advanced.v1"


class Year:
    """A scenario of which some lines are said at the desk."""

    def __init__(
        self, box: Sandbox, player: ScenarioPlayer, new_page: Callable[[], Page], files: Path
    ) -> None:
        self.box, self.player, self.new_page, self.files = box, player, new_page, files
        self.ledger = LiveLedger(SealedLog(box.system.folder / "archive"))
        self.authority = box.scenario.setup.authority.code
        self.people: dict[str, Person] = {}
        self.called: dict[str, str] = {}
        """What the desk calls a new thing, by the scenario's name for it."""
        self.spoken: dict[str, float] = {}

    def play(self, wanted: frozenset[str] | None) -> None:
        """Play the scenario; of *wanted* kinds, or of every kind, the first line goes through a browser."""
        waiting: list[Line] = []
        for line in self.box.scenario.lines:
            word = line.type.split(".")[2]
            mine = wanted is None or word in wanted
            if line.expect or not mine or word in self.spoken:
                waiting.append(line)
                continue
            self._play_on(waiting)
            waiting = []
            began = time.monotonic()
            self._say(self._renamed(line))
            self.spoken[word] = time.monotonic() - began
            print(f"{word}: {self.spoken[word]:.1f} s", flush=True)
        self._play_on(waiting)

    def _say(self, line: Line) -> None:
        task = self._task(line) or self._task_later(line)
        person = self.people.get(line.publisher)
        if person is None:
            key = self.box.system.folder / "keys" / f"{line.publisher}.pem"
            if line.publisher == self.authority:
                key.write_bytes(self.player.root.to_pem())
            person = Person(self.new_page(), self.box.site, line.publisher, key, self.files)
            self.people[line.publisher] = person
        person.publish_event(line, task, input_field_specs(task))
        if line.type in UNIT_REGISTERED:
            self._play_on([])
            self.player._register_key(line)
        data = self._last(line).data
        name = NAMES.get(type(data))
        if name is not None:
            self.called[line.data[name]] = getattr(data, name)
        told = data.model_dump(mode="json")
        for shape, made in _made(input_field_specs(task)):
            for row, said_ in zip(line.data.get(shape, ()), told[shape], strict=False):
                self.called[row[made]] = said_[made]

    def _source(self, line: Line) -> str:
        kind = "authorities" if line.publisher == self.authority else "units"
        return f"/{kind}/{line.publisher}"

    def _last(self, line: Line) -> Event:
        """What was recorded of *line*."""
        entries = [one for one in self.box.entries() if one.is_recorded]
        events = [recorded_event(one) for one in entries[-20:]]
        return next(one for one in reversed(events) if one.source == self._source(line))

    def _task(self, line: Line) -> Task | None:
        """The task by whose form *line* can be said, when the desk has it now."""
        self.player.wait_until_caught_up()
        wait_until(
            lambda: self.ledger.latest_snapshot().position == self.player.door.status()["position"],
            "the archive holds all of the log",
        )
        ledger = self.ledger.latest_snapshot()
        source, at = self._source(line), ledger.clock
        data = upcast(CONTRACTS[line.type].data.model_validate_json(json.dumps(line.data)))
        event = hypothetical_event(source, line.subject, at, data)
        for task in available_tasks(ledger, source, at):
            offer = task.offer
            if line.type in UNIT_REGISTERED:
                # The form fills these in itself, and the year's outcome depends on neither.
                offer = replace(offer, asked=offer.asked | {"kind", "province"})
            if is_it(offer, event):
                return task
        return None

    def _task_later(self, line: Line) -> Task:
        """The same after the sandbox's clock was moved to the day of *line*."""
        moved, authority = {"to": line.time.isoformat()}, self.authority
        clock = line.model_copy(
            update={"publisher": authority, "type": CLOCK, "subject": authority, "data": moved}
        )
        self._play_on([clock])
        task = self._task(line)
        assert task is not None, f"the desk offers no form for {line}"
        return task

    def _play_on(self, lines: list[Line]) -> None:
        for signer in self.player._publishers.values():
            signer.heads |= {name: self.player.door.head(signer.kid, name) for name in SERVICES}
        told = tuple(map(self._renamed, lines))
        self.player.scenario = replace(
            self.player.scenario, lines=told, numbers=tuple(range(len(told)))
        )
        self.player.play()

    def _renamed(self, line: Line) -> Line:
        return line.model_copy(update={"data": self._known(line.data)})

    def _known(self, value: Any) -> Any:
        if isinstance(value, dict):
            return {name: self._known(one) for name, one in value.items()}
        if isinstance(value, list):
            return [self._known(one) for one in value]
        return self.called.get(value, value) if isinstance(value, str) else value


def _made(shapes: Iterable[FieldSpec]) -> Iterator[tuple[str, str]]:
    """Tables of new things, each with the member that the desk names them by."""
    for shape in shapes:
        yield from ((shape.name, one.name) for one in shape.parts if one.words.made)


def test_the_seed_year_with_a_browser_on_each_desk_ends_as_it_did(
    new_page: Callable[[], Page], tmp_path: Path
) -> None:
    wanted = EIGHT if os.environ.get("THIDUA_DESK") == "short" else None
    scenario = read_scenario(SEED)
    kinds = {line.type.split(".")[2] for line in scenario.lines if not line.expect}

    with browser_sandbox(scenario, tmp_path / "box") as box:
        door = DoorClient(box.system.url("door"))
        year = Year(box, box.create_player(door), new_page, tmp_path)
        year.play(wanted)
        outcome = box.outcome()
        door.close()
        # A page that follows the log would report the site's end as a failed request.
        for person in year.people.values():
            person.page.close()

    assert (outcome["chair"], outcome["deputy"]) == ("LCA", "HGI")
    assert (outcome["signatures"], outcome["reward_total"]) == (7, 47_680_000)
    assert outcome["verified"]
    assert outcome["fingerprints_equal"]
    assert year.spoken.keys() == (wanted or kinds)
