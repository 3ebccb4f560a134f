"""The values in which an entry differs from the one that it corrects or replaces."""

from collections.abc import Iterable, Iterator

from services.portal.core.forms.draft_changes import FieldChange
from services.portal.core.forms.event_fields import EventField, describe_event
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.formatting import Formatter
lazy from services.reporting.engine.snapshot import ReadSnapshot


def changes_between(
    live: LiveLedger, read: ReadSnapshot, formatter: Formatter, old: int, new: int
) -> list[FieldChange]:
    """Return each value that differs between the entries at two positions, without what is withheld."""
    versions = []
    for position in (old, new):
        event = live.recorded_event(position)
        if event is None:
            return []
        data = event.data.model_dump(mode="json", exclude_none=True)
        fields = describe_event(event.data.TYPE, event.subject, data, read, formatter)
        versions.append(dict(_texts(fields, ())))
    before, now = versions
    return [
        FieldChange(" – ".join(path), before.get(path, ""), now.get(path, ""))
        for path in now | before
        if before.get(path, "") != now.get(path, "")
    ]


def _texts(
    fields: Iterable[EventField], above: tuple[str, ...]
) -> Iterator[tuple[tuple[str, ...], str]]:
    """Yield each text with the labels that lead to it. A row is known by its first cell if that tells it from the others."""
    for field in fields:
        path = (*above, field.label)
        yield path, field.text or ", ".join(f"{x.label} ({x.sha256[:8]})" for x in field.files)
        yield from _texts(field.parts, path)
        names = {row[0].text for row in field.rows if len(row) > 1}
        for number, row in enumerate(field.rows, 1):
            if len(names) == len(field.rows):
                yield from _texts(row[1:], (*path, row[0].text))
            else:
                yield from _texts(row, (*path, str(number)))
