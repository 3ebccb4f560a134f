"""
Migration of saved, unsent form input to a form that has changed since the input was typed.

A task's name is a hash of its fixed fields, so it changes with a new rulebook and when a release adds a field.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Final

from services.portal.core.desk.form_validation import input_field_specs
from services.portal.core.desk.initial_values import initial_input
from services.portal.core.desk.request_context import (
    BACK_TO_FORM_FIELD,
    DRAFT_FIELD,
    SANDBOX_TIME,
    DeskRequest,
)
from services.portal.core.desk.tasks import Task, task_name
from services.portal.core.forms.draft_changes import PREVIOUS_INPUT_FIELD
from services.portal.core.forms.form_parsing import (
    PENDING_FILE_PREFIX,
    FormInput,
    file_names,
    row_keys,
)
from services.portal.core.signing.activation_question import ACTIVATION_FIELD
from services.portal.features.secret_ballots.secret_drafts import ELECTION_DRAFTED
from services.reporting.read_models.rulebook.rules import find_rulebook
from thidua.contracts import EventData
from thidua.contracts.pledges import PledgeDraftedV3
from thidua.contracts.units import RulebookAdoptedV5
from thidua.words.fields import field_words
lazy from services.portal.core.forms.field_specs import FieldSpec
lazy from services.portal.core.rendering.formatting import Formatter

LEFTOVERS_FIELD: Final = "con-lai"
"""The form field that carries the labelled texts that no longer fit, until the user discards them."""
_CONTROL_FIELDS: Final = frozenset(
    {
        BACK_TO_FORM_FIELD,
        PREVIOUS_INPUT_FIELD,
        SANDBOX_TIME,
        DRAFT_FIELD,
        LEFTOVERS_FIELD,
        ACTIVATION_FIELD,
    }
)
_VERSION_FIELDS: Final = ("rulebook", "ranking", "version")
_NUMBERED_DOCUMENTS: Final = frozenset({RulebookAdoptedV5.word(), PledgeDraftedV3.word()})
"""The events whose ``version`` numbers the event itself; the task for the next version is a different one."""
_CRITERION: Final = "criterion"
_ALWAYS_SUBMITTED: Final = frozenset({"line", "text", "lines", "whole", "number", "day", "moment"})
"""The field kinds that a browser submits even when they are blank."""


def former_task_names(task: Task) -> dict[str, int | None]:
    """
    Return the names by which a task was known before its rulebook, pledge or event type got a new version.

    Each name maps to the rulebook version that the form used at that time, or to ``None`` if the event cites
    none.
    """
    if task.original is not None:
        return {}
    fixed = {name: value for name, value in task.offer.data if name not in task.offer.asked}
    variants = [fixed]
    if task.event_name not in _NUMBERED_DOCUMENTS:
        for field in _VERSION_FIELDS:
            variants += [{**fixed, field: version} for version in range(1, fixed.get(field, 0))]
    if task.event_name.endswith("-protested"):
        # Each protest that the unit files uses up the identifier that all its protest forms had.
        stem, _, number = fixed["protest"].rpartition("-")
        variants += [{**fixed, "protest": f"{stem}-{used}"} for used in range(1, int(number))]
    schemas = [kind for kind in type(task.offer.data).__mro__ if issubclass(kind, EventData)]
    suffix = task.name.split(".")[2:]
    names = {}
    for schema in (kind for kind in schemas if "TYPE" in vars(kind)):
        for variant in variants:
            fields = {name: value for name, value in variant.items() if name in schema.model_fields}
            name = ".".join((task_name(task.event_name, task.offer.subject, fields), *suffix))
            names[name] = variant.get("rulebook")
    return {name: version for name, version in names.items() if name != task.name}


def similar_tasks(request: DeskRequest, name: str) -> list[Task]:
    """Return the user's pending tasks that have the same event type as an outdated task with the given name."""
    event = name.partition(".")[0]
    return [task for task in request.candidate_tasks_for_name(name) if task.event_name == event]


def find_renamed_task(request: DeskRequest, name: str) -> Task | None:
    """Return the user's pending task that had this name before its form changed, or ``None`` if there is none."""
    return next(
        (task for task in similar_tasks(request, name) if name in former_task_names(task)), None
    )


def adapt_draft_to_form(
    request: DeskRequest, task: Task, typed: FormInput, typed_for: str
) -> FormInput:
    """
    Convert saved form input from the task named *typed_for* into input for the form of *task*.

    Values that fit no field of the new form are kept as leftover text.
    """
    typed = {name: texts for name, texts in typed.items() if name != DRAFT_FIELD}
    if task.event_name == ELECTION_DRAFTED:
        # Its form has fields of its own, which are not in the event.
        return typed
    names, shapes = request.display_names(task), input_field_specs(task)
    initial = initial_input(request.ledger, task)
    old_version = former_task_names(task).get(typed_for)
    old_rules = (
        find_rulebook(request.read, task.offer.subject, old_version) if old_version else None
    )
    old_lines = old_rules.rules.scoring.lines if old_rules else {}
    old_criteria = {code: f"{code} {line.name_vi}" for code, line in old_lines.items()}
    new_codes = renumbered_criteria(old_criteria, names.criteria)

    fitted: dict[str, tuple[str, ...]] = {}
    new_rows: dict[str, str | None] = {}
    for shape in shapes:
        if any(part.name == _CRITERION and part.words.given for part in shape.parts):
            moves, rows = _map_rows_to_new_criteria(
                shape.name, typed, initial, new_codes, names.criteria
            )
            new_rows |= moves
            fitted |= rows
        elif shape.kind in _ALWAYS_SUBMITTED and shape.name in initial:
            # If the draft lacks this field, the field is newer than the draft.
            fitted[shape.name] = initial[shape.name]

    unfit: dict[str, tuple[str, ...]] = {}
    for name, texts in typed.items():
        path = name.removeprefix(PENDING_FILE_PREFIX).split("/")
        row = "/".join(path[:2])
        if name in _CONTROL_FIELDS:
            fitted[name] = texts
        elif row in new_rows and path[-1] == _CRITERION:
            # The heading only labels the row's leftovers; the new row has its own.
            unfit[name] = texts
        elif (new_row := new_rows.get(row, row)) and _field_accepts_input(
            shapes, path, texts, names.hidden_fields
        ):
            fitted[name.replace(row, new_row, 1)] = texts
        else:
            unfit[name] = texts
    leftovers = (
        *typed.get(LEFTOVERS_FIELD, ()),
        *describe_input(
            task.event_name, unfit, request.formatter, {**names.criteria, **old_criteria}
        ),
    )
    return {**fitted, LEFTOVERS_FIELD: leftovers} if leftovers else fitted


def renumbered_criteria(old: Mapping[str, str], new: Mapping[str, str]) -> dict[str, str | None]:
    """
    Return the new code of each criterion of an earlier scoring table, or ``None`` if it was removed.

    Both tables map codes to "code name". A criterion is recognised by its name, and failing that by its code,
    unless another old criterion has taken that code.
    """

    def criterion_name(code: str, table: Mapping[str, str]) -> str:
        return table[code].removeprefix(code).strip().casefold()

    codes: dict[str, str | None] = {
        code: code
        for code in old
        if code in new and criterion_name(code, old) == criterion_name(code, new)
    }
    for code in (code for code in old if code not in codes):
        free = (other for other in new if other not in codes.values())
        codes[code] = next(
            (item for item in free if criterion_name(item, new) == criterion_name(code, old)), None
        )
    for code in old:
        if codes[code] is None and code in new and code not in codes.values():
            codes[code] = code
    return codes


def describe_input(
    event: str, typed: FormInput, formatter: Formatter, criteria: Mapping[str, str]
) -> Iterator[str]:
    """Yield everything that the user entered in a form for *event* as "label: text"."""
    for name, texts in typed.items():
        path = name.removeprefix(PENDING_FILE_PREFIX).split("/")
        words = field_words(event, tuple(part for part in path if not part.isdecimal()) or ("-",))
        if name in _CONTROL_FIELDS or words.given or words.made:
            continue
        label = formatter.t(words.vi, words.en)
        if path[:-1] == ["marks"]:
            label = formatter.name(path[-1])
        elif words.vi == words.en:
            label = formatter.t("Nội dung khác", "Other text")
        if code := "".join(typed.get("/".join((*path[:2], _CRITERION)), ())):
            label = f"{criteria.get(code, code)}, {label}"
        # Every checkbox submits a hidden "no".
        shown = file_names({name: texts}).values() or [
            formatter.t("có", "yes") if text == "yes" else formatter.format_refusal_detail(text)
            for text in texts
            if text.strip() and text != "no"
        ]
        if shown:
            yield f"{label}: {', '.join(shown)}"


def _map_rows_to_new_criteria(
    table: str,
    typed: FormInput,
    initial: FormInput,
    new_codes: Mapping[str, str | None],
    criteria: Collection[str],
) -> tuple[dict[str, str | None], dict[str, tuple[str, ...]]]:
    """
    Map the rows of a saved form's table of scoring criteria to the rows of the current table.

    Return the new row for each old one (``None`` if it has none), and the current table's initial input.
    """

    def criterion_code_in_row(index: str, source: FormInput) -> str:
        return "".join(source.get(f"{table}/{index}/{_CRITERION}", ()))

    # A score sheet has one row for each criterion that applies to the unit.
    is_fixed = table == "marks"
    rows = {
        criterion_code_in_row(index, initial): f"{table}/{index}"
        for index in row_keys(table, initial)
        if is_fixed
    }
    new_rows: dict[str, str | None] = {}
    for index in row_keys(table, typed):
        old_code = criterion_code_in_row(index, typed)
        code = new_codes.get(old_code, old_code) or ""
        if not is_fixed and code in criteria:
            rows.setdefault(code, f"{table}/{len(rows)}")
        row = rows.get(code)
        new_rows[f"{table}/{index}"] = None if row in new_rows.values() else row
    start: dict[str, tuple[str, ...]] = {
        f"{row}/{_CRITERION}": (code,) for code, row in rows.items()
    }
    added = set(rows.values()) - set(new_rows.values())
    start |= {name: texts for name, texts in initial.items() if name.rpartition("/")[0] in added}
    return new_rows, start


def _field_accepts_input(
    shapes: Sequence[FieldSpec], path: Sequence[str], texts: Sequence[str], hidden: Collection[str]
) -> bool:
    """Return whether the form has a field at *path* that can hold the given input values (*texts*)."""
    shape = next((shape for shape in shapes if shape.name == path[0]), None)
    if shape is None or f"{path[0]}/{path[-1]}" in hidden:
        return False
    rest = path[1:]
    if shape.kind in {"rows", "keyed"}:
        if not rest:
            return False
        shape, rest = shape.item or shape, rest[1:]
    if rest:
        return _field_accepts_input(shape.parts, rest, texts, ())
    if shape.kind in {"rows", "group"}:
        return False
    return not shape.options or all(text in map(str, shape.options) for text in texts if text)
