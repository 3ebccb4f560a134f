"""The reader of ``years.yaml``."""

from datetime import datetime, timedelta
from pathlib import Path
from typing import ClassVar

import yaml

from thidua.clock import LOCAL


class _Loader(yaml.CSafeLoader):
    """A loader that leaves ``yes``, ``on``, ``1.1`` and dates as text, for the events' schemas to read."""

    yaml_implicit_resolvers: ClassVar = {"<": yaml.CSafeLoader.yaml_implicit_resolvers["<"]}


def read_steps():
    """Yield each step's time, cycle, heading, value and other attributes."""
    text = Path(__file__).with_name("years.yaml").read_text(encoding="utf-8")
    cycle = None
    for start, steps in _Loader(text).get_single_data().items():
        time = datetime.fromisoformat(start).replace(tzinfo=LOCAL)
        for step in steps:
            if "year" in step:
                cycle = f"SYT/{step.get('cluster', 'K1')}/{step['year']}"
                continue
            [heading] = (name for name in step if " " in name or name in ("print", "read", "count"))
            value = step.pop(heading)
            yield time, cycle, heading, value, step
            if " " in heading:
                time += timedelta(minutes=1)
