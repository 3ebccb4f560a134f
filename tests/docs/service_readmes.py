"""The generator of the lists of events in the READMEs of the four services; ``make golden`` runs it."""

import inspect
import re
import textwrap
from collections import defaultdict
from importlib import import_module
from pathlib import Path

from services.reporting.read_models.catalogue import ALL
from thidua.contracts import CONTRACTS, SERVICES
from thidua.contracts.base import DerivedEventData
from thidua.contracts.declared import BY_WORD
from thidua.contracts.withdrawal import Withdrawal

FOLDER = Path(__file__).parents[2] / "services"


def _topic(kind):
    module = Path(inspect.getsourcefile(kind.describe_type)).stem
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
    return _with_section(service, section)


def reporting_readme_text():
    """Return reporting's README with the table of the projections that handle each event type."""
    files = _projection_files()
    rows = "\n".join(
        f"| `{word}` | {_names(one for one in ALL if _handles(one, kind))} |"
        for word, kind in sorted(BY_WORD.items())
    )
    links = "\n".join(f"[{name}]: {files[name]}" for name in sorted(one.name for one in ALL))
    section = f"""## Consumes

<!-- make golden writes this section. -->

Every entry of the log, in order. These projections see each entry: {_names(one for one in ALL if one.handlers_for_all)}.
These also see each refusal: {_names(one for one in ALL if one.handlers_for_refused)}. The others handle an event of these types, or its withdrawal:

| Event | Projections |
| --- | --- |
{rows}

{links}

"""
    return _with_section("reporting", section)


def _handles(projection, kind):
    return kind in {*projection.handlers, *projection.withdrawal_handlers, *projection.adjusters}


def _names(projections):
    return ", ".join(f"[{one.name}]" for one in projections) or "–"


def _projection_files():
    """Return the file that defines each projection, relative to reporting's README."""
    folder = FOLDER / "reporting"
    return {
        name: path.relative_to(folder).as_posix()
        for path in folder.rglob("*.py")
        for name in re.findall(r'= Projection\(\s*"([^"]+)"', path.read_text(encoding="utf-8"))
    }


def _with_section(service, section):
    text = (FOLDER / service / "README.md").read_text(encoding="utf-8")
    return text[: text.index("## Consumes")] + section + text[text.index("## Emits") :]


if __name__ == "__main__":
    for name in SERVICES:
        (FOLDER / name / "README.md").write_text(readme_text(name), encoding="utf-8")
    (FOLDER / "reporting" / "README.md").write_text(reporting_readme_text(), encoding="utf-8")
