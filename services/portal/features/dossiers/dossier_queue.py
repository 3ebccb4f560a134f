"""The queue of award applications (dossiers) that an authority has yet to review, and the events that record its verdicts."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any, Final, NamedTuple

from services.portal.core.desk.form_validation import build_event
from services.portal.core.desk.tasks import Task
from services.portal.core.forms.field_specs import field_specs
from services.portal.core.forms.form_parsing import FieldError, FormInput
from services.portal.core.forms.record_source import SOURCE_REFERENCE, STATED
from services.portal.core.signing.suggested_values import confirm_suggestions
from services.reporting.read_models.dossier_queries import dossiers_awaiting_authority
from services.reporting.read_models.rulebook.requirements import missing_required_documents
from services.reporting.read_models.year.cycles import cycles
from thidua.clock import local_day, parse_instant
from thidua.contracts import ballots as b
from thidua.contracts.subject import parse_subject
from thidua.deciding.offers import TEXT, Offer
from thidua.refusals import Code
from thidua.text import display_date
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.signing.batch_plan import EventBatchPlan
lazy from services.portal.core.signing.findings import Question
lazy from thidua.contracts import EventData

RECEIVED_ON: Final = "received_on"
_SHARED_FIELDS: Final = (RECEIVED_ON, STATED.name, SOURCE_REFERENCE.name)
"""The fields that the form has once, for all its dossiers."""
_NO_REFERENCE: Final = (
    "Cần ghi số và ngày của văn bản thẩm định (từ 3 đến 300 ký tự).",
    "Give the number and date of the appraisal's paper (3 to 300 characters).",
)


class WaitingDossier(NamedTuple):
    """An award application (dossier) that awaits the authority's verdict; ``lacks`` names the required documents it is missing."""

    cycle: str
    unit: str
    state: str
    titles: Sequence[str]
    documents: Sequence[dict[str, Any]]
    lacks: tuple[str, ...]
    submitted: str
    last_position: int

    def form_field_name(self, name: str) -> str:
        """Return the HTML name of one of the form fields for this award dossier."""
        return f"{self.cycle}/{self.unit}/{name}"


def waiting_dossiers(request: DeskRequest) -> list[WaitingDossier]:
    """Return the award applications (dossiers) that the user's authority has yet to review in open years, oldest first."""
    read, registry = request.read, request.ledger.registry(request.code)
    years = read.values(cycles, "cycle", "closed", authority=request.code)
    open_cycles = {cycle for cycle, closed in years if not closed}
    waiting = []
    for cycle, dossier in dossiers_awaiting_authority(read, open_cycles, local_day(request.now)):
        documents = [*dossier.documents, *dossier.added]
        checklist = registry.papers.get(parse_subject(cycle).year)
        titles, kinds = dossier.titles, {document["kind"] for document in documents}
        missing = missing_required_documents(checklist.papers if checklist else (), titles, kinds)
        lacks = tuple(paper.name_vi for paper in missing)
        waiting.append(
            WaitingDossier(
                cycle,
                dossier.unit,
                dossier.state,
                titles,
                documents,
                lacks,
                dossier.submitted or "",
                dossier.last_at,
            )
        )
    return sorted(waiting, key=lambda dossier: dossier.last_position)


def initial_verdicts(request: DeskRequest, waiting: Sequence[WaitingDossier]) -> FormInput:
    """Return the initial input of the form for reviewing award dossiers: dates and missing documents, but no verdicts."""
    typed: dict[str, tuple[str, ...]] = {RECEIVED_ON: (display_date(local_day(request.now)),)}
    for dossier in waiting:
        sent_on = local_day(parse_instant(dossier.submitted))
        typed[dossier.form_field_name("postmark")] = (display_date(sent_on),)
        typed[dossier.form_field_name("missing")] = ("\n".join(dossier.lacks),)
    return typed


def confirm_receipt_day(
    request: DeskRequest, plan: EventBatchPlan, typed: FormInput
) -> Iterator[Question]:
    """Ask whether the dossiers that the *plan* acknowledges did arrive today, as the form suggests."""
    if any(one.envelope["type"] == b.DossierReceived.TYPE for one in plan.events):
        suggested = [initial_verdicts(request, ())]
        specs = field_specs(b.DossierReceived)
        yield from confirm_suggestions(request.formatter, specs, suggested, typed)


def preselect_verdict_for_complete_dossiers(
    waiting: Sequence[WaitingDossier], typed: FormInput
) -> FormInput:
    """Return the review form's input with the verdict "qualified" selected for each complete dossier that has no verdict yet."""
    # A returned dossier waits for the authority only once the unit has missed its last day.
    complete = (dossier for dossier in waiting if not dossier.lacks and dossier.state != "returned")
    fields = (dossier.form_field_name("result") for dossier in complete)
    return {**typed, **{name: ("qualified",) for name in fields if typed.get(name) == ("",)}}


def add_verdicts(
    plan: EventBatchPlan, request: DeskRequest, waiting: Sequence[WaitingDossier], typed: FormInput
) -> list[FieldError]:
    """Add to the batch *plan* the events that acknowledge the dossiers and then those for the verdicts; return any errors."""
    steps = [
        (task, dossier) for dossier in waiting for task in _dossier_tasks(request, dossier, typed)
    ]
    errors: dict[tuple[str, str], list[FieldError]] = {}
    for task, dossier in sorted(
        steps, key=lambda step: (step[0].event_name != b.DossierReceived.word(), step[0].event_name)
    ):
        key = (dossier.cycle, dossier.unit)
        if not errors.get(key):
            errors[key] = _add_event(plan, request, task, dossier, typed)
    return list(dict.fromkeys(error for found in errors.values() for error in found))


def dossier_task(request: DeskRequest, cycle: str, data: EventData) -> Task:
    """Return a task for an event about a unit's award dossier. The user fills in every field except the unit."""
    asked = frozenset(type(data).model_fields) - {"unit"}
    return Task(data.word(), request.source, Offer(data, cycle, asked), None)


def _dossier_tasks(
    request: DeskRequest, dossier: WaitingDossier, typed: FormInput
) -> Iterator[Task]:
    result, unit = "".join(typed.get(dossier.form_field_name("result"), ())), dossier.unit
    today = local_day(request.now)
    if result and dossier.state == "submitted":
        receipt = b.DossierReceived(unit=unit, postmark=today, received_on=today)
        yield dossier_task(request, dossier.cycle, receipt)
    if result == "returned":
        returned = b.DossierReturned(unit=unit, missing=(TEXT,), reason=TEXT)
        yield dossier_task(request, dossier.cycle, returned)
    elif result not in {"", "received"}:
        appraised = b.DossierAppraised(unit=unit, result="qualified")
        task = dossier_task(request, dossier.cycle, appraised)
        yield replace(task, represented=request.code) if _is_from_paper(request, typed) else task


def _is_from_paper(request: DeskRequest, typed: FormInput) -> bool:
    """Return whether the appraisals have a date of their own, which the log takes only with a source document."""
    day, reference = ("".join(typed.get(x.name, ())).strip() for x in (STATED, SOURCE_REFERENCE))
    return bool(reference) or day not in {"", display_date(local_day(request.now))}


def _add_event(
    plan: EventBatchPlan,
    request: DeskRequest,
    task: Task,
    dossier: WaitingDossier,
    typed: FormInput,
) -> list[FieldError]:
    def form_field(name: str) -> str:
        return name if name in _SHARED_FIELDS else dossier.form_field_name(name.partition("/")[0])

    names = (*task.offer.asked, STATED.name, SOURCE_REFERENCE.name)
    built = build_event(task, {name: typed.get(form_field(name), ()) for name in names})
    if built.event is None:
        # The usual message offers a file instead, for which this form has no field.
        return [
            FieldError(error.field, *_NO_REFERENCE)
            if error.field == SOURCE_REFERENCE.name
            else error._replace(field=form_field(error.field))
            for error in built.faults
        ]
    # A dossier can be returned twice for the same reason.
    refused = plan.add(
        dossier.cycle,
        built.event.parse_data(),
        attributes=built.event.attributes(),
        occasion=str(dossier.last_position),
    )
    if refused is None:
        return []
    problem = request.formatter.explain_refusal(
        {"code": refused.code, "facts": refused.facts}, dossier.cycle
    )
    message = f"{problem['title']}. {problem['detail']}"
    is_misdated = built.event.stated and refused.code is Code.DATE_INVALID
    field = STATED.name if is_misdated else dossier.form_field_name("result")
    return [FieldError(field, message, message, refused.code)]
