"""
The initial values of a task's form.

Each task comes with sample data for its event. The form is prefilled with the real values and table rows in
that sample, but not with its placeholders.
"""

from collections.abc import Collection, Mapping
from typing import Any, Final

from services.ballots import queries as ballots
from services.portal.core.desk.form_validation import input_field_specs
from services.portal.core.forms.form_parsing import FormInput, to_form_input
from services.portal.core.forms.record_source import (
    SOURCE_FIELDS,
    first_attachment,
    source_field_values,
)
from services.units import queries as units
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.classes import ClassesAdopted
from thidua.contracts.commendations import CommendationDecided
from thidua.contracts.pledges import PledgeDraftedV3
from thidua.contracts.scoring import AdjustmentProtested
from thidua.contracts.subject import parse_subject
from thidua.contracts.topics.inspections import InspectionRecorded
from thidua.deciding.offers import HASH, TEXT
from thidua.words.fields import PAPERS
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.forms.field_specs import FieldSpec
lazy from services.portal.core.ledger.ledger import Ledger

_PAPERS: Final = [{"kind": kind, "name": name.vi} for kind, name in PAPERS.items()]
_OTHER_DOCUMENT: Final = _PAPERS[-1]
_PREFILLED_KINDS: Final = frozenset({"day", "moment", "picks"})
"""The field kinds that keep their suggestions (today, all members), which the review has confirmed."""
_BLANK_FIELDS: Final = frozenset({"starts", "last_day"})
"""The times and dates for which the present is not the usual answer."""
_NOMINEE_FIELDS: Final = frozenset({"nominee"})
"""The nominee fields, which stay blank so that the form does not suggest a nominee."""
_SUGGESTING_EVENTS: Final = (
    b.SlipsIssued,
    b.QuotaSet,
    CommendationDecided,
    u.AuthorityEstablished,
    u.ClusterFormed,
    u.UnitRegisteredV2,
)
"""The events whose offers suggest real values, such as one slip for each attendee, the award requested or a free code."""
_RESTATING_EVENTS: Final = (
    b.VoteCast,
    b.VoteCorrected,
    u.ScoreProtestedV3,
    AdjustmentProtested,
    PledgeDraftedV3,
    InspectionRecorded,
    ClassesAdopted,
    u.RecordingOfficeNamed,
)
"""The events whose optional offers repeat what is recorded, such as the unit's vote or its own claim."""


def initial_input(ledger: Ledger, task: Task) -> FormInput:
    """
    Return the initial input of a task's form.

    A form that corrects or withdraws an event entered from paper is prefilled with that event's source
    document and date.
    """
    original = task.original if task.represented else None
    source = {}
    if original:
        # A source that is the event's own first file follows that file when it is replaced.
        own_file = first_attachment(original.data.model_dump(mode="json"))
        is_own_file = task.is_correction and original.document == own_file
        source = source_field_values(None if is_own_file else original.document, original.stated)
    return {**_initial_event_input(ledger, task), **to_form_input(SOURCE_FIELDS, source)}


def _initial_event_input(ledger: Ledger, task: Task) -> FormInput:
    if task.is_correction:
        return to_form_input(
            input_field_specs(task), task.offer.data.model_dump(mode="json", exclude_none=True)
        )
    data = _without_placeholders(
        task.offer.data.model_dump(mode="json", exclude_none=True, exclude={*_NOMINEE_FIELDS})
    )
    if isinstance(task.offer.data, u.MembershipStarted):
        # A default of today would exempt a unit that is entered late from the deadlines that it missed.
        del data["valid_from"]
    if isinstance(task.offer.data, b.QuotaSet):
        data["quota"] = ballots.quota(
            ledger.ballots, task.offer.subject, task.offer.data.title, ledger.clock
        )
    if {"year", "year_kind"} <= task.offer.asked:
        # Such a form lists each single number as a calendar year.
        data.setdefault("year_kind", "calendar")
    shapes = input_field_specs(task)
    if any(_lists_dossier_documents(item) for item in shapes):
        asked = [item for item in data["documents"] if "name" in item]
        return to_form_input(
            shapes, {**data, "documents": [*asked, _OTHER_DOCUMENT] if asked else _PAPERS}
        )
    if restates_record(ledger, task) or isinstance(task.offer.data, _SUGGESTING_EVENTS):
        return to_form_input(shapes, data)
    # Every other value of the sample is arbitrary, except the row headings and what the rules give.
    given = _fields_given_by_rules(ledger, task)
    computed = _criteria_scored_by_report_date(ledger, task.offer.subject)
    typed = dict(to_form_input([item for item in shapes if item.name in given], data))
    for item in shapes:
        value = data.get(item.name)
        # An optional offer names one unit only to be valid.
        is_example = item.kind == "picks" and not task.offer.is_required and len(value or ()) == 1
        if item.name not in _BLANK_FIELDS and not is_example:
            typed |= _prefilled_form_values(item, value, item.name, computed)
    return typed


def restates_record(ledger: Ledger, task: Task) -> bool:
    """Return whether a task's form starts from values that somebody has entered and signed before."""
    data = task.offer.data
    if task.original is not None:
        return True
    if isinstance(data, u.CrossCheckPlanned):
        return ledger.cross_check_plan_and_teams(task.offer.subject)[0] is not None
    if isinstance(data, b.HandsRecorded):
        return data.reason is not None
    if isinstance(data, u.ScoreSheetSubmittedV3):
        return bool(units.unit_points(ledger.units, task.offer.subject, data.unit).self_score)
    return isinstance(data, _RESTATING_EVENTS) and not task.offer.is_required


def _fields_given_by_rules(ledger: Ledger, task: Task) -> set[str]:
    data = task.offer.data
    if isinstance(data, u.PointsAdjusted):
        is_listed = _has_listed_points(ledger, task.offer.subject, data.adjustment)
        return {"points"} if is_listed else set()
    if isinstance(data, b.DossierReturned):
        return {"missing"}
    if isinstance(data, b.BallotOpened) and not data.conference:
        # Without a meeting, a roll call is the only way of voting that this form opens.
        return {"mode"}
    return {"year_kind"}


def preselected_input(task: Task, unit: str | None, cluster: str | None) -> FormInput:
    """
    Return the input that selects the unit and the cluster that the user chose before opening the form.

    If the user chose nothing, a membership form starts blank, because the task's sample data names an
    arbitrary unit and cluster. In a vote, the unit is the nominee whose mark the voter wants to change, so that
    mark starts blank.
    """
    if isinstance(task.offer.data, b.VoteCast | b.VoteCorrected) and unit in task.offer.data.marks:
        return {f"marks/{unit}": ("none",)}
    is_membership = isinstance(task.offer.data, u.MembershipStarted | u.MembershipEnded)
    chosen = {"unit": unit, "units": unit, "cluster": cluster}
    return {
        name: (code or "",)
        for name, code in chosen.items()
        if name in task.offer.asked and (code or is_membership)
    }


def _has_listed_points(ledger: Ledger, subject: str, adjustment: str) -> bool:
    """Return whether the scoring table says how many points a bonus or deduction is worth."""
    rulebook = ledger.frame(subject).rulebook
    if rulebook is None or adjustment not in rulebook.scoring.adjustments:
        return False
    return bool(rulebook.scoring.adjustments[adjustment].points)


def with_unticked_rows(ledger: Ledger, task: Task, typed: FormInput, unticked: str) -> FormInput:
    """Return the submitted input plus the rows that the browser omitted because none of their boxes was ticked."""
    keyed = {shape.name for shape in input_field_specs(task) if shape.kind == "keyed"}
    lines = (name for name in initial_input(ledger, task) if name.partition("/")[0] in keyed)
    return {**dict.fromkeys(lines, (unticked,)), **typed}


def _prefilled_form_values(
    shape: FieldSpec, value: Any, at: str, computed: Collection[str]
) -> Mapping[str, tuple[str, ...]]:
    """Return the form input to prefill from a task's sample data, such as row headings and dates."""
    if value is None:
        return {}
    if shape.words.known == "tied":
        # The form must not suggest how the conference breaks a tie.
        return {}
    if shape.words.given or shape.kind in _PREFILLED_KINDS:
        return to_form_input((shape,), {shape.name: value}, at.removesuffix(shape.name))
    typed: dict[str, tuple[str, ...]] = {}
    match shape.kind:
        case "group":
            for part in shape.parts:
                typed |= _prefilled_form_values(
                    part, value.get(part.name), f"{at}/{part.name}", computed
                )
        case "keyed" if shape.item is not None:
            for key in value:
                parts = shape.item.parts
                names = [f"{at}/{key}/{part.name}" for part in parts] or [f"{at}/{key}"]
                typed |= dict.fromkeys(names, ("",))
        case "rows":
            for place, row in enumerate(value):
                typed |= _prefilled_row(shape, row, f"{at}/{place}/", computed)
        case _:
            pass
    return typed


def _prefilled_row(
    shape: FieldSpec, row: Mapping[str, Any], prefix: str, computed: Collection[str]
) -> Mapping[str, tuple[str, ...]]:
    """
    Return the initial form values of a table row.

    A row for an existing item, such as a scoring criterion, gets its heading and any computed points. A row
    for a new item gets only a generated identifier.
    """
    key_column = next((part.name for part in shape.parts if part.words.given), None)
    if key_column is None:
        known = [part for part in shape.parts if part.kind == "picks" or part.words.made]
        return to_form_input(known, row, prefix)
    if row.get(key_column) in computed:
        return to_form_input(shape.parts, row, prefix)
    typed: dict[str, tuple[str, ...]] = {}
    for part in shape.parts:
        typed |= _prefilled_form_values(part, row.get(part.name), prefix + part.name, computed)
    return typed


def _lists_dossier_documents(shape: FieldSpec) -> bool:
    return any(part.words.known == "document" for part in shape.parts)


def _criteria_scored_by_report_date(ledger: Ledger, subject: str) -> frozenset[str]:
    """Return the criteria whose points are computed from a report's submission date."""
    rulebook = ledger.frame(subject).rulebook if parse_subject(subject).is_cycle else None
    lines = rulebook.scoring.lines if rulebook is not None else {}
    return frozenset(code for code, line in lines.items() if line.ladder is not None)


def _without_placeholders(value: Any) -> Any:
    """Return example event data without the placeholders that represent missing texts and files."""
    if isinstance(value, dict):
        return {
            name: _without_placeholders(part)
            for name, part in value.items()
            if part not in (TEXT, HASH)
        }
    if isinstance(value, list):
        return [_without_placeholders(part) for part in value if part not in (TEXT, HASH)]
    return value
