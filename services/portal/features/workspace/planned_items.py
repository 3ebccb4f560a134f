"""The events of a draft in the user's words, for a short page and its receipt."""

from typing import NamedTuple

from services.portal.core.signing.batch_review import event_title
lazy from services.portal.core.workspace.tabs import PlannedYear
lazy from thidua.contracts.base import Evidence


class PlannedItem(NamedTuple):
    """What one event records, and the files that the draft gives it."""

    text: str
    files: list[Evidence]


def planned_items(planned: PlannedYear) -> list[PlannedItem]:
    """Describe each planned event, in order, by its type and by the cell that it begins with."""
    year, planner, _ = planned
    language = "en" if year.formatter.english else "vi"
    own_name = year.formatter.name(year.request.code)
    items = []
    for index, event in enumerate(planner.batch.events):
        envelope = event.envelope
        cells = planner.cells_of_event.get(index, ())
        text = year.formatter.terms.say(event_title(envelope["type"], language))
        if envelope.get("correction"):
            text += f" ({year.t('đính chính', 'correction')})"
        entered = [cell for cell in cells if cell.is_changed and cell.kind in {"number", "choice"}]
        if len(entered) == 1:
            [cell] = entered
            label = cell.label.removeprefix(own_name).lstrip(":, ")
            text += f" – {label}: {cell.display(cell.text) or '–'}"
        files = [cell.value for cell in cells if cell.kind == "file" and cell.value]
        items.append(PlannedItem(text, files))
    return items
