"""A form that was sent in: read, held to the contract, tried by the judge, and ready to be signed; or what to mend at which field."""

from __future__ import annotations

import json
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from services.portal.desk.shapes import shapes_of
from services.portal.desk.trial import Tried, try_event
from services.portal.desk.typed import FieldFault, Read, read_typed
from thidua.client.validation import FormFault, form_faults
from thidua.contracts import CONTRACTS
from thidua.refusals import Code
from thidua.signing import MAX_TOKEN_BYTES

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping
    from datetime import datetime

    from services.portal.desk.duties import Task
    from services.portal.desk.ledger import Ledger
    from services.portal.desk.shapes import Shape
    from services.portal.desk.typed import Typed
    from thidua.deciding import Refused

_POINTING: Final = ("criterion", "target", "title", "unit")
"""Facts of a refusal that say in which line of a table the fault is."""
_AT_POINTS: Final = "points"
_NUMBER: Final = (
    "Cần một số, nhiều nhất hai chữ số thập phân, ví dụ 12,5.",
    "A number is needed, with at most two decimals, such as 12.5.",
)
_MOST_BYTES: Final = MAX_TOKEN_BYTES * 3 // 4 - 2000
"""What is left of a signed event for what people write."""
_TOO_LONG: Final = (
    "Văn bản dài quá mức sổ nhận, và chỗ này dài nhất. Hãy rút ngắn, hoặc đưa vào tệp đính kèm.",
    "All of it is longer than the log takes, and this is the longest part. Shorten it, or attach it as a file.",
)
_MISSING: Final = ("Cần điền mục này.", "This has to be filled in.")


class Ready(NamedTuple):
    """An event as it will be signed, but for what the key adds; ``data`` is in the contract's own order."""

    type: str
    subject: str
    data: Mapping[str, Any]


@dataclass(frozen=True, slots=True)
class Filled:
    """
    What came of a form.

    ``event`` is there when its form is right, ``tried`` then says what the judge makes of it. ``faults`` are by
    field; a refusal without a field of its own stands in ``tried`` alone.
    """

    event: Ready | None = None
    tried: Tried | None = None
    faults: tuple[FieldFault, ...] = field(default=())

    @property
    def refused(self) -> Refused | None:
        """Why the judge would refuse it."""
        return self.tried.refused if self.tried else None


def asked_shapes(task: Task) -> tuple[Shape, ...]:
    """What a person has to give for a task."""
    asked = task.offer.asked
    return tuple(one for one in shapes_of(type(task.offer.data)) if one.name in asked)


def fill(ledger: Ledger, task: Task, typed: Typed, at: datetime) -> Filled:
    """Read what was typed for *task*, and try it as it would be judged *at* a moment."""
    read = read_typed(asked_shapes(task), typed)
    offered = task.offer.data
    known = {
        name: value
        for name, value in offered.model_dump(mode="json", exclude_none=True).items()
        if name not in task.offer.asked and name in offered.model_fields_set
    }
    given = {**known, **_left_empty(task), **read.data}
    data = {name: given[name] for name in type(offered).model_fields if name in given}
    event = Ready(offered.TYPE, task.offer.subject, data)
    faults = [*read.faults, *_left_out(task, read)]
    wrong = {fault.field for fault in faults}
    for fault in form_faults(event._asdict()):
        said = _said(fault, read)
        if said.field not in wrong:
            faults.append(said)
            wrong.add(said.field)
    if faults:
        # A table whose lines are wrong is no table to the contract; the lines say what to mend.
        inside = tuple(fault.field for fault in faults)
        own = (one for one in faults if not any(it.startswith(f"{one.field}/") for it in inside))
        return Filled(faults=tuple(own))
    payload = json.dumps({"data": data}, ensure_ascii=False).encode()
    if len(payload) > _MOST_BYTES:
        longest = max(typed, key=lambda name: sum(map(len, typed[name])))
        return Filled(faults=(FieldFault(longest, *_TOO_LONG),))
    parsed = CONTRACTS[event.type].parse(payload)
    # The contract writes figures in one way: the log's own.
    data = parsed.model_dump(mode="json", exclude_unset=True)
    tried = try_event(ledger, task.source, event.subject, parsed, at)
    if tried.refused is not None and tried.refused.code is Code.REWARD_MISMATCH:
        # Nobody writes the sum: it follows from the day of the decision, and the judge has just said it.
        data["reward"] = tried.refused.facts["expected"]
        parsed = parsed.model_copy(update={"reward": data["reward"]})
        tried = try_event(ledger, task.source, event.subject, parsed, at)
    return Filled(event._replace(data=data), tried)


def _left_empty(task: Task) -> dict[str, list[Any]]:
    """Tables that have to be said and may be without a line, as where a cross-check changes nothing."""
    known = type(task.offer.data).model_fields
    tables = (one.name for one in asked_shapes(task) if one.kind == "rows" and one.required)
    return {
        name: []
        for name in tables
        if not any(getattr(bound, "min_length", 0) for bound in known[name].metadata)
    }


def field_of_refusal(refused: Refused, data: Mapping[str, Any]) -> str | None:
    """The field of *data* that a refusal is about; ``None`` where it is about the whole."""
    facts = refused.facts
    for name, value in data.items():
        for place, row in enumerate(value if isinstance(value, list) else ()):
            if isinstance(row, dict) and any(
                known in row and row[known] == facts.get(known) for known in _POINTING
            ):
                member = "evidence" if refused.code is Code.EVIDENCE_MISSING else _AT_POINTS
                return f"{name}/{place}/{member}" if _AT_POINTS in row else f"{name}/{place}"
    given = facts.get("given")
    return next((name for name, value in data.items() if value == given), None)


def _left_out(task: Task, read: Read) -> Iterator[FieldFault]:
    """Lines of a table that were left blank, each at its first field: of a count, where nothing is not nought."""
    offered = dict(task.offer.data)
    for one in asked_shapes(task):
        if one.kind != "keyed" or not one.required or one.item is None or not one.item.parts:
            continue
        said = read.data.get(one.name, {})
        for key in offered[one.name]:
            if key not in said:
                yield FieldFault(f"{one.name}/{key}/{one.item.parts[0].name}", *_MISSING)


def _said(fault: FormFault, read: Read) -> FieldFault:
    """A fault of the contract as the form says it: at its field, without patterns."""
    name = read.field(fault.path.removeprefix("/data"))
    if fault.given == "-":
        return FieldFault(name, *_MISSING)
    if name.rpartition("/")[2] in {_AT_POINTS, "value", "claimed", "women_percent"}:
        return FieldFault(name, *_NUMBER)
    return FieldFault(name, f"{fault.vi[:1].upper()}{fault.vi[1:]}.", f"{fault.en}.")
