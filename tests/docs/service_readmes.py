"""The generator of the lists of events in the deciding services' READMEs; ``make golden`` runs it."""

import inspect
import textwrap
from collections import defaultdict
from importlib import import_module
from pathlib import Path

from thidua.contracts import CONTRACTS, SERVICES
from thidua.contracts._declared import BY_WORD
from thidua.contracts.base import DerivedEventData
from thidua.contracts.withdrawal import Withdrawal

FOLDER = Path(__file__).parents[2] / "services"


def _topic(kind):
    module = Path(inspect.getsourcefile(kind._about)).stem
    return "Withdrawals" if issubclass(kind, Withdrawal) else module.replace("_", " ").capitalize()


def _lists(kinds, heading_of):
    groups = defaultdict(set)
    for kind in kinds:
        groups[heading_of(kind)].add(f"`{kind.word()}`")
    lines = (f"- {heading}: {', '.join(sorted(groups[heading]))}" for heading in sorted(groups))
    return "\n".join(
        textwrap.fill(line, 140, subsequent_indent="  ", break_on_hyphens=False) for line in lines
    )


def _service(kind):
    return CONTRACTS[kind.TYPE].service


def readme_text(service):
    """Return a service's README with the section on what it consumes written from the code."""
    own = [
        kind
        for kind in BY_WORD.values()
        if _service(kind) == service and not issubclass(kind, DerivedEventData)
    ]
    parsed = import_module(f"services.{service}.domain").JUDGE.parsed_event_types
    others = [kind for kind in parsed if _service(kind) != service]
    section = f"""## Consumes

<!-- make golden writes this section. -->

### From its inbox

It records or refuses these events.

{_lists(own, _topic)}

### From the log

It follows the [state that all judges share](../README.md#shared-state), and these events of the other services.

{_lists(others, lambda kind: f"From {_service(kind)}")}

"""
    text = (FOLDER / service / "README.md").read_text(encoding="utf-8")
    return text[: text.index("## Consumes")] + section + text[text.index("## Emits") :]


if __name__ == "__main__":
    for name in SERVICES:
        (FOLDER / name / "README.md").write_text(readme_text(name), encoding="utf-8")
