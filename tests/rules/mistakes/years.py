"""The shipped years as lists of steps, and their playback through the three pure judges."""

import json
from dataclasses import dataclass
from datetime import datetime
from functools import cache, cached_property
from pathlib import Path
from typing import Any, Final, NamedTuple

import services.tools.demo
from services.tools.demo.format import Scenario, read_scenario
from tests.rules.mistakes.extra_lines import EXTRA_FIELDS, EXTRA_LINES
from tests.shared.contracts.schemas import GOLDEN
from tests.support.story import local
from tests.system.together import Together
from thidua.clock import to_ms
from thidua.contracts.ballots import CountDisputed
from thidua.contracts.envelope import read_envelope
from thidua.contracts.registry import CONTRACTS, upcast
from thidua.contracts.remedies import REMEDIES, Remedy
from thidua.deciding import Recorded
from thidua.deciding.genesis import Founding, founding_events
from thidua.deciding.judge_versions import NEWEST
from thidua.signing import Algorithm, SigningKey
lazy from thidua.contracts import EventData

FOLDER: Final = Path(services.tools.demo.__file__).parent
SHIPPED: Final = tuple(sorted(path.stem for path in FOLDER.glob("*.jsonl")))
EXTENDED: Final = tuple(f"{name}+" for name in EXTRA_LINES)
"""The names of the shipped years with extra lines, for the event types that no shipped year contains."""
_EXAMPLES_PLAYED_SINCE: Final = 8
PLAYED_FROM_EXAMPLE: Final = (
    CountDisputed,
    *(
        kind
        for kind, remedy in REMEDIES.items()
        if isinstance(remedy, Remedy) and kind.SINCE >= _EXAMPLES_PLAYED_SINCE
    ),
)
"""The correctable types whose golden example is also their extra line. Older examples fit no shipped year."""


class Step(NamedTuple):
    """One event that a person publishes."""

    at: datetime
    source: str
    subject: str
    data: EventData
    since: int = 1
    """The first judge version that accepts the event as the scenario writes it."""


class Outcome(NamedTuple):
    """The results of a year: its ranking, the officers of this year and the next, and the awards in force."""

    ranking: tuple[tuple[str, int, Any], ...]
    officers: tuple[Any, ...]
    awards: frozenset[tuple[str, str]]


@dataclass(frozen=True)
class Year:
    """A scenario and the steps of it that are recorded."""

    name: str
    scenario: Scenario
    steps: tuple[Step, ...]

    @cached_property
    def cycle(self) -> str:
        return self.scenario.first_cycle

    @cached_property
    def next_cycle(self) -> str:
        cluster, _, year = self.cycle.rpartition("/")
        return f"{cluster}/{int(year) + 1}"

    @property
    def authority(self) -> str:
        return self.scenario.setup.authority.code

    def play(self, version: int = NEWEST) -> list[Together]:
        """Return the log before each step, and after the last one, under a judge version and without steps newer than it."""
        setup, start = self.scenario.setup, self.steps[0].at
        root = SigningKey.generate(Algorithm.EDDSA)
        founding = Founding(
            setup.origin,
            self.authority,
            setup.authority.name_vi,
            None,
            root,
            {},
            to_ms(start),
            judges=version,
        )
        log = Together(self.authority, self.cycle)
        for data in founding_events(founding):
            log.add_unvalidated(start, f"/authorities/{self.authority}", data)
        logs = [log.branch()]
        for step in (step for step in self.steps if step.since <= version):
            log.settle(step.at)
            judgement = log.publish_event(step.at, step.source, step.data, step.subject)
            assert isinstance(judgement, Recorded), (self.name, step, judgement)
            logs.append(log.branch())
        return logs

    @cached_property
    def clean(self) -> list[Together]:
        """The logs of :meth:`play` under the newest judge version. Branch one before continuing it."""
        return self.play()

    def outcome(self, log: Together) -> Outcome:
        """Return the year's results in *log*."""
        ranking = state(log, "units", self.cycle).ranking
        frames = [state(log, "ballots", subject).frame for subject in (self.cycle, self.next_cycle)]
        return Outcome(
            tuple((row.unit, row.rank, row.total) for row in ranking.rows) if ranking else (),
            tuple(officers(frame) for frame in frames),
            frozenset(state(log, "ballots", self.cycle).decisions.awards),
        )


def state(log: Together, service: str, subject: str) -> Any:
    """Return one service's state of a cycle."""
    return log.stories[service].fold.cycle(subject)


def officers(frame: Any) -> frozenset[tuple[str, str, str]]:
    """Return the office, unit and status of each of a cycle's officers."""
    holders = [("chair", frame.chair), *(("deputy", d) for d in (frame.deputy, *frame.further))]
    return frozenset((office, held.unit, held.status) for office, held in holders if held)


@cache
def year_named(name: str) -> Year:
    """Return one of the years in ``SHIPPED`` or ``EXTENDED``."""
    scenario = read_scenario(FOLDER / f"{name.removesuffix('+')}.jsonl")
    authority = scenario.setup.authority.code

    def source(code: str) -> str:
        return f"/authorities/{code}" if code == authority else f"/units/{code}"

    steps = [
        Step(
            line.arrival_time,
            source(line.publisher),
            line.subject,
            _parse(CONTRACTS[line.type].data, line.data),
            CONTRACTS[line.type].data.SINCE,
        )
        for line in scenario.lines
        if line.expect is None
    ]
    for kind, update in EXTRA_FIELDS.get(name, {}).items():
        index = next(n for n, step in enumerate(steps) if isinstance(step.data, kind))
        data = steps[index].data
        fields = _merged(data.model_dump(mode="json"), update)
        steps[index] = steps[index]._replace(data=_parse(type(upcast(data)), fields))
    if name in EXTENDED:
        for at, publisher, kind, fields, *subject in EXTRA_LINES[name[:-1]]:
            default = scenario.first_cycle if kind.SCOPE == "cycle" else authority
            steps.append(
                Step(
                    local(at), source(publisher), next(iter(subject), default), _parse(kind, fields)
                )
            )
        steps += (step for step in _example_steps() if step.subject.startswith(authority))
    return Year(name, scenario, tuple(sorted(steps, key=lambda step: step.at)))


def _example_steps():
    for kind in PLAYED_FROM_EXAMPLE:
        path = GOLDEN / f"{kind.TYPE}.json"
        if path.exists():
            example = read_envelope(path.read_bytes())
            yield Step(example.time, example.source, example.subject, example.data, kind.SINCE)


def _merged(fields: dict[str, Any], update: dict[str, Any]) -> dict[str, Any]:
    return fields | {
        name: _merged(fields[name], value) if isinstance(value, dict) else value
        for name, value in update.items()
    }


def _parse(kind: type[EventData], fields: dict[str, Any]) -> EventData:
    return upcast(kind.model_validate_json(json.dumps(fields)))
