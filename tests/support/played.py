"""
Scenarios played through the judges in this process.

Each line is signed and judged once per run: a scenario that begins like an earlier one continues from a copy of its log.
"""

import os
from dataclasses import dataclass, replace
from itertools import takewhile
from typing import override

from services.tools.demo.format import read_scenario
from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.rehearsal import PureDoor
from services.tools.demo.sandbox import plan_sandbox_log


class ResumedDoor(PureDoor):
    """A door that starts from recorded entries instead of a new log's first ones."""

    def __init__(self, founding, recorded):
        self._recorded = recorded
        super().__init__(founding)

    @override
    def _append(self, raws):
        super()._append(raws if self.raw else self._recorded)


@dataclass(frozen=True)
class _Step:
    """What a playback had after one of its lines."""

    line: object
    founding: object
    raw: tuple
    publishers: dict
    key_files: dict


_playbacks = []
"""The set-up and the steps of each scenario so far."""


def play(scenario, folder):
    """Play *scenario* with its keys in ``folder/keys``. Return the log's founding, and a player that can go on."""
    steps = _known_steps(scenario)
    if steps:
        founding = steps[-1].founding
        _write_keys(steps[-1].key_files, folder / "keys")
        door, publishers = ResumedDoor(founding, steps[-1].raw), _copied(steps[-1].publishers)
    else:
        founding = plan_sandbox_log(scenario, folder)
        door, publishers = PureDoor(founding), {}
    rest = with_lines(scenario, scenario.lines[len(steps) :])
    player = ScenarioPlayer(rest, door, founding.root, founding.root_kid, keys=folder / "keys")
    player._publishers = publishers

    def remember(done, *_):
        has_same_keys = steps and steps[-1].publishers.keys() == publishers.keys()
        key_files = steps[-1].key_files if has_same_keys else _read_keys(folder / "keys")
        line = rest.lines[done - 1].model_copy(deep=True)
        steps.append(_Step(line, founding, tuple(door.raw), _copied(publishers), key_files))

    replace(player, on_progress=remember).play()
    if rest.lines:
        _playbacks.append((scenario.setup, steps))
    return founding, player


def played(scenario, folder):
    """Return the founding and the numbered entries of a scenario or its file. Its keys are in ``folder/keys``."""
    if isinstance(scenario, os.PathLike):
        scenario = read_scenario(scenario)
    founding, player = play(scenario, folder)
    return founding, list(enumerate(player.door.raw, 1))


def with_lines(scenario, lines):
    """Return *scenario* with other *lines*."""
    lines = tuple(lines)
    return replace(scenario, lines=lines, numbers=tuple(range(1, len(lines) + 1)))


def _known_steps(scenario):
    """Return the longest beginning of *scenario* that has been played."""

    def shared(steps):
        pairs = zip(steps, scenario.lines, strict=False)
        return [step for step, _ in takewhile(lambda pair: pair[0].line == pair[1], pairs)]

    beginnings = (shared(steps) for setup, steps in _playbacks if setup == scenario.setup)
    return max(beginnings, key=len, default=[])


def _copied(publishers):
    return {code: replace(one, heads=dict(one.heads)) for code, one in publishers.items()}


def _read_keys(folder):
    return {path.name: path.read_bytes() for path in folder.glob("*.pem")}


def _write_keys(key_files, folder):
    folder.mkdir(parents=True, exist_ok=True)
    for name, content in key_files.items():
        (folder / name).touch(0o600)
        (folder / name).write_bytes(content)
