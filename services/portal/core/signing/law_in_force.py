"""The events that a form's signature records before the form's own, so that it follows the law and the rules in force."""

from services.portal.core.desk.form_validation import build_event
from services.portal.core.field_names import event_field
from services.portal.core.forms.form_parsing import FieldError, FormInput
from services.portal.core.ledger.base_salary import unrecorded_salary
from services.portal.core.signing.activation_question import ActivationQuestion, activation_question
from thidua.contracts.units import CycleOpened
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.signing.batch_plan import EventBatchPlan
lazy from thidua.contracts import EventData
lazy from thidua.deciding import Refused


def question_of_form(request: DeskRequest, task: Task) -> ActivationQuestion | None:
    """Return the question that a task's form asks besides the fields of its event."""
    is_opening = isinstance(task.offer.data, CycleOpened) and task.original is None
    return activation_question(request) if is_opening else None


def add_preceding_events(
    request: DeskRequest, plan: EventBatchPlan, task: Task, typed: FormInput
) -> FieldError | Refused | None:
    """Add the judge version that a year's opening activates, or a reward's statutory salary. Return what prevents that."""
    events: list[EventData] = []
    if question := question_of_form(request, task):
        answer = question.read_form(typed)
        if isinstance(answer, FieldError):
            return answer
        events += answer
    events += _statutory_salary(request, task, typed)
    for data in events:
        # The log lacks it, so an identical event there belongs to an earlier occasion.
        if refused := plan.add(request.code, data, occasion=str(request.ledger.position)):
            return refused
    return None


def _statutory_salary(request: DeskRequest, task: Task, typed: FormInput) -> list[EventData]:
    has_reward = event_field(task.offer.data, "reward") is not None
    if not has_reward or not request.source.startswith("/authorities/"):
        return []
    event = build_event(task, typed).event
    if event is None:
        return []
    day = event_field(event.parse_data(), "decided_on")
    if task.original and day == event_field(task.original.data, "decided_on"):
        # Correcting a decision's number must not change its reward.
        return []
    missing = unrecorded_salary(request.ledger.registry(request.code).salaries, day)
    return [missing.event] if missing else []
