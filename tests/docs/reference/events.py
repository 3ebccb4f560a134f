"""The reference of the event types: an index, and a page for each deciding service."""

import json
from collections.abc import Iterable, Iterator

from services.common.event_examples import example_events
from services.portal.features.help.event_catalogue import (
    EVENT_TYPES,
    MAIN_EVENTS,
    ROLE_NAMES,
    EventType,
    Field,
)
from tests.docs.reference.markdown import codes, page, prose, table
from thidua.contracts import SERVICES
from thidua.contracts.base import Role
from thidua.contracts.remedies import NoRemedy


def index_page() -> str:
    return page(
        "Event types",
        "Each link leads to a type's publisher, fields, example and remedies. The [four main events]"
        "(../../start/four-events.md) have a worked example. A running site serves each type's JSON Schema, "
        "with all limits, at `/v1/event-types/TYPE`.",
        "## The four main events",
        _summary(MAIN_EVENTS),
        *(f"## Decided by {service}\n\n{_summary(_decided_by(service))}" for service in SERVICES),
    )


def service_page(service: str) -> str:
    return page(
        f"Events that {service} decides",
        "See the [index](README.md) for all types. In a field's path, `[]` stands for any item of a list, "
        "and `*` for any key of a map. An example shows an event's `data`.",
        *(part for kind in _decided_by(service) for part in _section(kind)),
    )


def _decided_by(service: str) -> list[EventType]:
    return [kind for _, kind in sorted(EVENT_TYPES.items()) if kind.service == service]


def _summary(kinds: Iterable[EventType]) -> str:
    rows = ((_link(kind), kind.name("vi"), _publishers(kind)) for kind in kinds)
    return table(("Event", "Vietnamese", "Published by"), rows)


def _link(kind: EventType) -> str:
    return f"[`{kind.data.word()}`]({kind.service}.md#{kind.data.word()})"


def _publishers(kind: EventType) -> str:
    if kind.is_derived:
        return "the deciding service itself"
    return ", ".join(ROLE_NAMES[role].en for role in kind.data.ROLES)


def _people(roles: Iterable[Role]) -> str:
    return ", ".join(ROLE_NAMES[role].en for role in roles if role is not Role.SERVICE)


def _section(kind: EventType) -> Iterator[str]:
    data = kind.data
    yield f"## {data.word()}"
    paragraphs = prose(data.__doc__ or "").split("\n\n")
    yield from (one for one in paragraphs if not one.startswith("Published by"))
    yield "\n".join(f"- {fact}" for fact in (*_facts(kind), *_remedies(kind)))
    yield table(("Field", "Type", "Required", "Meaning"), map(_field_row, kind.fields()))
    example = json.dumps(example_events()[data.TYPE]["data"], ensure_ascii=False)
    yield f"```json\n{example}\n```"


def _facts(kind: EventType) -> Iterator[str]:
    data = kind.data
    earlier = f" Earlier versions: {codes(kind.earlier_versions)}." if kind.earlier_versions else ""
    yield f"Type: `{data.TYPE}`, from judge version {data.SINCE}.{earlier}"
    yield f"Published by: {_publishers(kind)}."
    yield f"Subject: `{'AUTHORITY/CLUSTER/YEAR' if data.SCOPE == 'cycle' else 'AUTHORITY'}`."


def _remedies(kind: EventType) -> Iterator[str]:
    remedy = kind.remedy
    if remedy is None:
        yield "Remedy: correct the events from which it is derived."
        return
    if isinstance(remedy, NoRemedy):
        yield f"Remedy: none. {remedy.reason.en}"
        return
    ways = [f"superseded with {_link(EVENT_TYPES[one.word()])}" for one in remedy.superseded_by]
    if withdrawers := _people(remedy.withdrawn_by):
        ways.insert(0, f"withdrawn by {withdrawers}")
    if remedy.correctable:
        ways.insert(0, "corrected by its publisher")
    yield f"Remedy: {'; '.join(ways) or 'withdrawn by a service'}. {remedy.until.en} {remedy.effect.en}"
    if remedy.key:
        yield f"Key fields: {codes(remedy.key)}."


def _field_row(field: Field) -> tuple[str, ...]:
    words = field.words
    meaning = ". ".join(filter(None, (words.en, words.help_en))) if words else ""
    values = f": {codes(field.values)}" if field.values else ""
    return f"`{field.path}`", f"`{field.type}`{values}", "yes" if field.is_required else "", meaning
