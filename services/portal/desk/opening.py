"""What stands in a form when it is opened: what the log has already, the lines of its tables, and nothing that only looks like an answer."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from services.portal.desk.filling import asked_shapes
from services.portal.desk.typed import as_typed
from thidua.contracts.units import CrossCheckPlanned
from thidua.deciding.offers import HASH, TEXT
from thidua.words.fields import PAPERS

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping

    from services.portal.desk.duties import Task
    from services.portal.desk.ledger import Ledger
    from services.portal.desk.shapes import Shape
    from services.portal.desk.typed import Typed

_PAPERS: Final = [{"kind": kind, "name": name.vi} for kind, name in PAPERS.items()]
_OTHER: Final = _PAPERS[-1]
_EVIDENT: Final = frozenset({"day", "moment", "picks"})
"""Days are today, and those who are asked are all who are there: easier to correct than to write."""
_PLANNED: Final = frozenset({"starts"})
"""When something is to begin is for somebody to say: now is never right."""
_NAMED: Final = frozenset({"nominee"})
"""Whom somebody names is for nobody to suggest."""
_COUNTED: Final = frozenset({"slips-issued", "commendation-decided"})
"""Duties of which the offer says how things are, and not how they might be: as many slips as members are there, the award asked for."""


def opened(ledger: Ledger, task: Task) -> Typed:
    """The form of a task as nobody has touched it yet."""
    data = _plain(task.offer.data.model_dump(mode="json", exclude_none=True, exclude={*_NAMED}))
    shapes = asked_shapes(task)
    if any(_asks_for_papers(one) for one in shapes):
        asked = [one for one in data["documents"] if "name" in one]
        return as_typed(shapes, {**data, "documents": [*asked, _OTHER] if asked else _PAPERS})
    if not task.offer.owed or task.event in _COUNTED or _is_changed(ledger, task):
        return as_typed(shapes, data)
    # Nothing of a duty stands yet: what is offered beside its headings is an example.
    computed = _computed(ledger, task.offer.subject)
    typed: dict[str, tuple[str, ...]] = {}
    for one in shapes:
        if one.name not in _PLANNED:
            typed |= _headings(one, data.get(one.name), one.name, computed)
    return typed


def _is_changed(ledger: Ledger, task: Task) -> bool:
    """Whether something is to be changed that stands already: a plan of cross-checks after a merger."""
    planned = isinstance(task.offer.data, CrossCheckPlanned)
    return planned and ledger.cross_checks(task.offer.subject)[0] is not None


def whole(ledger: Ledger, task: Task, typed: Typed, unticked: str) -> Typed:
    """What was sent, with the lines of which a browser sends nothing since nothing in them is ticked."""
    keyed = {one.name for one in asked_shapes(task) if one.kind == "keyed"}
    lines = (name for name in opened(ledger, task) if name.partition("/")[0] in keyed)
    return {**dict.fromkeys(lines, (unticked,)), **typed}


def _headings(
    shape: Shape, value: Any, at: str, computed: Collection[str]
) -> Mapping[str, tuple[str, ...]]:
    """Of a value that is only an example, what a person need not write."""
    if value is None:
        return {}
    if shape.words.known == "tied":
        # Whom the conference chooses is for nobody to suggest.
        return {}
    if shape.words.given or shape.kind in _EVIDENT:
        return as_typed((shape,), {shape.name: value}, at.removesuffix(shape.name))
    typed: dict[str, tuple[str, ...]] = {}
    match shape.kind:
        case "group":
            for one in shape.parts:
                typed |= _headings(one, value.get(one.name), f"{at}/{one.name}", computed)
        case "keyed" if shape.item is not None:
            for key in value:
                parts = shape.item.parts
                names = [f"{at}/{key}/{one.name}" for one in parts] or [f"{at}/{key}"]
                typed |= dict.fromkeys(names, ("",))
        case "rows":
            for place, row in enumerate(value):
                typed |= _line(shape, row, f"{at}/{place}/", computed)
        case _:
            pass
    return typed


def _line(
    shape: Shape, row: Mapping[str, Any], under: str, computed: Collection[str]
) -> Mapping[str, tuple[str, ...]]:
    """A line of a table: its heading, and its points where nobody chooses them; a new one only has a name."""
    given = next((one.name for one in shape.parts if one.words.given), None)
    if given is None:
        known = [one for one in shape.parts if one.kind == "picks" or one.words.made]
        return as_typed(known, row, under)
    if row.get(given) in computed:
        return as_typed(shape.parts, row, under)
    typed: dict[str, tuple[str, ...]] = {}
    for one in shape.parts:
        typed |= _headings(one, row.get(one.name), under + one.name, computed)
    return typed


def _asks_for_papers(shape: Shape) -> bool:
    return any(one.words.known == "document" for one in shape.parts)


def _computed(ledger: Ledger, subject: str) -> frozenset[str]:
    """The criteria whose points follow from the day of a report, and are nobody's to choose."""
    rulebook = ledger.frame(subject).rulebook if "/" in subject else None
    lines = rulebook.scoring.lines if rulebook is not None else {}
    return frozenset(code for code, line in lines.items() if line.ladder is not None)


def _plain(value: Any) -> Any:
    """*value* without what only stands for a text or a file that is still missing."""
    if isinstance(value, dict):
        return {name: _plain(one) for name, one in value.items() if one not in (TEXT, HASH)}
    if isinstance(value, list):
        return [_plain(one) for one in value if one not in (TEXT, HASH)]
    return value
