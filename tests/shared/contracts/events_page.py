"""The generator of docs/events.md from the contracts; run it with ``python -m tests.shared.contracts.events_page``."""

from __future__ import annotations

import inspect
from pathlib import Path
from typing import TYPE_CHECKING, Final

from thidua.contracts import CONTRACTS, SERVICES, event_of
from thidua.contracts.base import OwnEvent
from thidua.words.events import event_name

if TYPE_CHECKING:
    from collections.abc import Iterator

    from thidua.contracts import EventData

PAGE: Final = Path(__file__).parents[3] / "docs" / "events.md"


def events_page() -> str:
    """Return the page's Markdown text."""
    return "\n".join(_lines()) + "\n"


def _lines() -> Iterator[str]:
    yield "# Events"
    yield ""
    yield "This page lists every event type, grouped by the service that decides it. Each name links to a complete example with every field. The schemas, with"
    yield "limits and allowed values, are at `GET /v1/event-types/<type>` and in `services/asyncapi.json`. The [rules](rules.md) explain when an event is accepted."
    yield ""
    yield "An event's subject is either a cycle (`<authority>/<cluster>/<year>`) or the authority's registry (`<authority>`). `make golden` generates this page."
    for service in SERVICES:
        yield from ("", f"## {service}", "")
        yield "| Event | Vietnamese name | Subject | Published by | Meaning |"
        yield "| --- | --- | --- | --- | --- |"
        kinds = dict.fromkeys(event_of(n) for n, one in CONTRACTS.items() if one.service == service)
        yield from (_row(kind) for kind in kinds if kind is not None)


def _row(kind: type[EventData]) -> str:
    name = ".".join(kind.TYPE.split(".")[2:])
    since = "" if kind.SINCE == 1 else f" from judge version {kind.SINCE}"
    roles = "the service itself" if issubclass(kind, OwnEvent) else ", ".join(kind.ROLES)
    summary = " ".join(inspect.cleandoc(kind.__doc__ or "").split("\n\n")[0].split())
    vietnamese_name = event_name(kind.TYPE, "vi")
    example = f"../tests/shared/contracts/golden/{kind.TYPE}.json"
    return f"| [`{name}`]({example}){since} | {vietnamese_name} | {kind.SCOPE} | {roles} | {summary.replace('``', '`')} |"


if __name__ == "__main__":
    PAGE.write_text(events_page(), encoding="utf-8")
