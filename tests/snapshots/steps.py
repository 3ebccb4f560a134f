"""The reader of ``years.yaml``."""

from datetime import datetime, timedelta
from pathlib import Path
from typing import ClassVar

import yaml

from thidua.clock import LOCAL


class _Loader(yaml.CSafeLoader):
    """A loader that leaves ``yes``, ``on``, ``1.1`` and dates as text, for the events' schemas to read."""

    yaml_implicit_resolvers: ClassVar = {"<": yaml.CSafeLoader.yaml_implicit_resolvers["<"]}


_KEYWORDS = ("print", "read", "count", "addition")


def read_steps():
    """Return the steps of the years, which come before the first addition."""
    return _read_parts()[None]


def read_additions():
    """Return the steps of each addition by its name, which is that of the event type that it shows."""
    return {name: steps for name, steps in _read_parts().items() if name}


def _read_parts():
    steps = []
    parts = {None: steps}
    for step in _all_steps():
        _, _, heading, value, _ = step
        if heading == "addition":
            steps = parts[value] = []
        else:
            steps.append(step)
    return parts


def _all_steps():
    """Yield each step's time, cycle, heading, value and other attributes."""
    text = Path(__file__).with_name("years.yaml").read_text(encoding="utf-8")
    cycle = None
    for start, steps in _Loader(text).get_single_data().items():
        time = datetime.fromisoformat(start).replace(tzinfo=LOCAL)
        for step in steps:
            if "year" in step:
                cycle = f"SYT/{step.get('cluster', 'K1')}/{step['year']}"
                continue
            [heading] = (name for name in step if " " in name or name in _KEYWORDS)
            value = step.pop(heading)
            yield time, cycle, heading, value, step
            if " " in heading:
                time += timedelta(minutes=1)
