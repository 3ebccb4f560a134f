"""Form validation: parse the input, check it against the event's schema, and test the event with a dry run."""

import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from datetime import datetime
from typing import Any, Final, NamedTuple

from pydantic import TypeAdapter, ValidationError

from services.portal.core.field_names import with_fields
from services.portal.core.forms.field_specs import FieldSpec, field_specs
from services.portal.core.forms.form_parsing import FieldError, FormInput, ParsedForm, parse_form
from services.portal.core.forms.record_source import (
    SOURCE_FIELDS,
    STATED,
    first_attachment,
    paper_record_attributes,
)
from services.portal.core.ledger.dry_run import DryRunResult, try_event
from thidua.client.validation import FormFault, form_faults
from thidua.contracts import CONTRACTS, EventData
from thidua.contracts.ballots import BallotOpened
from thidua.contracts.base import Code as UnitCode
from thidua.contracts.units import ProtestResolvedV2, ReportSubmittedV3, UnitRegisteredV2
from thidua.refusals import Code
from thidua.signing import MAX_TOKEN_BYTES
from thidua.words.fields import FieldWords
from thidua.words.years import SCHOOL
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.ledger.ledger import Ledger
lazy from thidua.deciding import Refused

_ROW_IDENTIFYING_FACTS: Final = ("criterion", "target", "title", "unit")
"""The refusal facts that identify the table row containing the error."""
_POINTS_FIELD: Final = "points"
_NUMBER_REQUIRED: Final = (
    "Cần một số, nhiều nhất hai chữ số thập phân, ví dụ 12,5.",
    "A number is needed, with at most two decimals, such as 12.5.",
)
_MAX_PAYLOAD_BYTES: Final = MAX_TOKEN_BYTES * 3 // 4 - 2000
"""The bytes of a signed event that remain for user input."""
_TOO_LONG: Final = (
    f"Văn bản dài quá mức sổ nhận ({_MAX_PAYLOAD_BYTES // 1000} kB), và chỗ này dài nhất. Hãy rút ngắn, hoặc đưa vào tệp đính kèm.",
    f"The event exceeds the log's size limit ({_MAX_PAYLOAD_BYTES // 1000} kB), and this is its longest field. Shorten it, or attach it as a file.",
)
_MISSING: Final = ("Cần điền mục này.", "This has to be filled in.")
_UNCHANGED: Final = (
    "Nội dung chưa khác bản gốc; hãy sửa chỗ ghi sai.",
    "Nothing differs from the original; change the wrong value.",
)
_DATE_KEPT: Final = (
    "Đính chính không đổi được ngày nhận. Hãy rút lại nội dung này rồi nhập lại.",
    "A correction keeps the date received. Withdraw the record and enter it again.",
)
_POINTS_OF_ANSWER: Final = (
    "Chấp nhận kiến nghị thì phải ghi số điểm đơn vị được hưởng.",
    "To uphold the protest, enter the points that the unit gets.",
)
CORRECTION: Final = FieldSpec(
    "correction",
    "text",
    FieldWords(
        "Lý do đính chính",
        "Reason for the correction",
        "Nêu rõ chỗ sai. Lý do được công khai.",
        "State what was wrong. The reason is public.",
    ),
)
"""The form field for the envelope attribute of the same name."""


class UnsignedEvent(NamedTuple):
    """An event ready for signing, without the fields that the signer adds; ``data`` is in contract order."""

    type: str
    subject: str
    data: Mapping[str, Any]
    correction: str | None = None
    onbehalfof: str | None = None
    document: str | None = None
    stated: str | None = None

    def attributes(self) -> dict[str, str | None]:
        """Return the optional envelope attributes."""
        return {name: getattr(self, name) for name in self._field_defaults}

    def envelope(self) -> dict[str, Any]:
        """Return the event's attributes as the browser signs them."""
        return {name: value for name, value in self._asdict().items() if value is not None}

    def parse_data(self) -> EventData:
        """Return the event's data as an instance of its pydantic model."""
        return CONTRACTS[self.type].parse(json.dumps({"data": self.data}).encode())


@dataclass(frozen=True, slots=True)
class FormResult:
    """
    The result of validating a submitted form.

    ``event`` is set if schema validation passed, and ``tried`` then holds the judge's dry-run result.
    ``faults`` lists errors by field; a refusal appears only in ``tried``.
    """

    event: UnsignedEvent | None = None
    tried: DryRunResult | None = None
    faults: tuple[FieldError, ...] = field(default=())

    @property
    def refusal(self) -> Refused | None:
        """The refusal that the event would receive if it were submitted, or ``None``."""
        return self.tried.refused if self.tried else None


def input_field_specs(task: Task) -> tuple[FieldSpec, ...]:
    """Return the specifications of the fields that the user must fill in for a task."""
    asked = task.offer.asked
    shapes = tuple(shape for shape in field_specs(type(task.offer.data)) if shape.name in asked)
    data = task.offer.data
    if isinstance(data, BallotOpened) and data.mode == "roll-call" and task.original is None:
        # A paper ballot needs a meeting, and a secret one is opened from its own draft.
        modes = ("paper", "roll-call") if data.conference else ("roll-call",)
        shapes = tuple(replace(one, options=modes) if one.name == "mode" else one for one in shapes)
    shapes = (*SOURCE_FIELDS, *shapes) if task.represented else shapes
    return (*shapes, CORRECTION) if task.is_correction else shapes


def build_event(task: Task, typed: FormInput) -> FormResult:
    """Return the event that the form input for *task* describes, or its errors."""
    if "year_kind" in task.offer.asked and (year := SCHOOL.number("".join(typed.get("year", ())))):
        # The name of a school year states both fields.
        typed = {**typed, "year": (str(year),), "year_kind": ("school",)}
    read = parse_form(input_field_specs(task), typed)
    offered = task.offer.data
    fixed = {
        name: value
        for name, value in offered.model_dump(mode="json", exclude_none=True).items()
        if name not in task.offer.asked and name in offered.model_fields_set
    }
    merged = {**fixed, **read.data}
    if isinstance(offered, UnitRegisteredV2) and "province" not in task.offer.asked:
        # The schema requires a province. As in an import, the unit's own code stands for it.
        with suppress(ValidationError):
            merged["province"] = TypeAdapter(UnitCode).validate_python(merged.get("unit"))
    data = {name: merged[name] for name in type(offered).model_fields if name in merged}
    event = UnsignedEvent(offered.TYPE, task.offer.subject, data, read.data.get(CORRECTION.name))
    faults = [*read.faults, *_blank_row_errors(task, read)]
    if task.is_correction and event.correction is None:
        faults.append(FieldError(CORRECTION.name, *_MISSING))
    is_upheld = isinstance(offered, ProtestResolvedV2) and data.get("outcome") == "upheld"
    if is_upheld and not any(typed.get("points", ())):
        faults.append(FieldError("points", *_POINTS_OF_ANSWER))
    invalid_fields = {fault.field for fault in faults}
    if task.represented:
        attributes = paper_record_attributes(task.onbehalfof, read.data, first_attachment(data))
        if isinstance(attributes, list):
            faults += [error for error in attributes if error.field not in invalid_fields]
        else:
            event = event._replace(**attributes)
    for fault in form_faults(event.envelope()):
        field_error = schema_field_error(fault, read, input_field_specs(task))
        if field_error.field not in invalid_fields:
            faults.append(field_error)
            invalid_fields.add(field_error.field)
    if faults:
        return FormResult(faults=most_specific_errors(faults))
    payload = json.dumps(event.envelope(), ensure_ascii=False).encode()
    if len(payload) > _MAX_PAYLOAD_BYTES:
        longest = max(typed, key=lambda name: sum(map(len, typed[name])))
        return FormResult(faults=(FieldError(longest, *_TOO_LONG),))
    # Serialise through the contract, which writes numbers in the log's canonical format.
    return FormResult(
        event._replace(data=event.parse_data().model_dump(mode="json", exclude_unset=True))
    )


def most_specific_errors(errors: Sequence[FieldError]) -> tuple[FieldError, ...]:
    """Return the form *errors* without a table's own error if that only repeats errors in its rows."""
    return tuple(
        error
        for error in errors
        if not any(other.field.startswith(f"{error.field}/") for other in errors)
    )


def validate_form(ledger: Ledger, task: Task, typed: FormInput, at: datetime) -> FormResult:
    """Parse and validate the form input for *task*, then dry-run the event at the given time."""
    built = build_event(task, typed)
    if (event := built.event) is None:
        return built
    data, parsed = dict(event.data), event.parse_data()
    is_redated = (
        task.is_correction and task.original and event.stated not in {None, task.original.stated}
    )
    if is_redated and not isinstance(parsed, ReportSubmittedV3):
        return FormResult(faults=(FieldError(STATED.name, *_DATE_KEPT),))
    if (
        task.is_correction
        and not is_redated
        and parsed.model_dump() == task.offer.data.model_dump()
    ):
        first = next(shape for shape in input_field_specs(task) if shape not in SOURCE_FIELDS)
        if task.original is None or event.document in {None, task.original.document}:
            return FormResult(faults=(FieldError(first.name, *_UNCHANGED),))
    tried = try_event(ledger, task.source, event.subject, parsed, at, **event.attributes())
    if tried.refused is not None and tried.refused.code is Code.REWARD_MISMATCH:
        # The user does not enter the reward: it depends on the decision date, and the refusal reports the
        # amount.
        data["reward"] = tried.refused.facts["expected"]
        parsed = with_fields(parsed, {"reward": data["reward"]})
        tried = try_event(ledger, task.source, event.subject, parsed, at, **event.attributes())
    return FormResult(event._replace(data=data), tried)


def field_of_refusal(refused: Refused, data: Mapping[str, Any]) -> str | None:
    """Return the form field that caused an event to be refused, or ``None`` if no single field did."""
    facts = refused.facts
    for name, value in data.items():
        if not isinstance(value, list):
            continue
        for index, row in enumerate(value):
            if isinstance(row, dict) and any(
                fact in row and row[fact] == facts.get(fact) for fact in _ROW_IDENTIFYING_FACTS
            ):
                column = "evidence" if refused.code is Code.EVIDENCE_MISSING else _POINTS_FIELD
                return f"{name}/{index}/{column}" if _POINTS_FIELD in row else f"{name}/{index}"
    given = facts.get("given")
    return next((name for name, value in data.items() if value == given), None)


def _blank_row_errors(task: Task, read: ParsedForm) -> Iterator[FieldError]:
    """
    Yield an error for each blank row of a required table, placed on the row's first field.

    A number that was left blank must not be recorded as zero.
    """
    offered = dict(task.offer.data)
    for shape in input_field_specs(task):
        if shape.kind != "keyed" or not shape.required or shape.item is None:
            continue
        entered = read.data.get(shape.name, {})
        if not shape.item.parts:
            if offered[shape.name] and not entered:
                yield FieldError(shape.name, *_MISSING)
            continue
        for key in offered[shape.name]:
            if key not in entered:
                yield FieldError(f"{shape.name}/{key}/{shape.item.parts[0].name}", *_MISSING)


def schema_field_error(
    fault: FormFault, read: ParsedForm, shapes: Sequence[FieldSpec]
) -> FieldError:
    """Convert a schema validation error to a readable error on a form field."""
    name = read.field_for_json_path(fault.path.removeprefix("/data"))
    if fault.given == "-":
        return FieldError(name, *_MISSING)
    if _is_number(shapes, name.split("/")):
        return FieldError(name, *_NUMBER_REQUIRED)
    return FieldError(name, f"{fault.vi[:1].upper()}{fault.vi[1:]}.", f"{fault.en}.")


def _is_number(shapes: Sequence[FieldSpec], path: Sequence[str]) -> bool:
    """Return whether the form field at *path* takes a decimal number. Row numbers and keys in the path are skipped."""
    found = None
    for step in path:
        if shape := next((shape for shape in shapes if shape.name == step), None):
            found = shape.item or shape
            shapes = found.parts
    return found is not None and found.kind == "number"
