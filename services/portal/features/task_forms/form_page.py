"""A task's form: its initial values, its submission and its errors."""

import asyncio
from datetime import datetime
from typing import Annotated, Final

from fastapi import APIRouter, Path, Query, Request, Response
from fastapi.responses import RedirectResponse

from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.entry_changes import changes_between
from services.portal.core.desk.form_validation import (
    FormResult,
    field_of_refusal,
    input_field_specs,
    validate_form,
)
from services.portal.core.desk.initial_values import (
    initial_input,
    preselected_input,
    with_unticked_rows,
)
from services.portal.core.desk.request_context import (
    BACK_TO_FORM_FIELD,
    DRAFT_FIELD,
    ROOT,
    SANDBOX_TIME,
    DeskPages,
    DeskRequest,
    read_form,
    submission_time,
)
from services.portal.core.desk.resubmission import position_of_replaced_submission, previous_voters
from services.portal.core.desk.task_seasons import early_notice
from services.portal.core.desk.tasks import Task
from services.portal.core.forms.draft_changes import PREVIOUS_INPUT_FIELD
from services.portal.core.forms.form_parsing import (
    FieldError,
    FormInput,
    format_input,
)
from services.portal.core.forms.forms import FormBuilder, iter_field_labels
from services.portal.core.forms.record_source import STATED, source_field_for_refusal
from services.portal.core.rendering import parameters as given
from services.portal.core.signing.activation_question import ACTIVATION_FIELD
from services.portal.core.signing.batch_plan import EventBatchPlan
from services.portal.core.signing.batch_review import render_batch_review
from services.portal.core.signing.batches import add_form_event
from services.portal.core.signing.law_in_force import add_preceding_events, question_of_form
from services.portal.features.corrections.blocking_entries import find_blocking_entry
from services.portal.features.corrections.remedies import (
    find_blocking_refusal,
    find_correction_task,
    find_later_correction,
)
from services.portal.features.excel.workbooks import workbook_rules_for_unit
from services.portal.features.recording.record_responses import find_response_task
from services.portal.features.registry.pickers import registry_search_urls
from services.portal.features.rulebook.initial_rules import initial_rules, rule_templates_for_task
from services.portal.features.scoring.cross_check import (
    build_cross_check_view,
    with_all_criteria,
    without_blank_findings,
)
from services.portal.features.secret_ballots.secret_drafts import (
    ELECTION_DRAFTED,
    draft_context,
    initial_draft_input,
    one_group_faults,
    with_chosen_trustees,
)
from services.portal.features.task_forms.answers import submissions_that_task_responds_to
from services.portal.features.task_forms.draft_migration import (
    LEFTOVERS_FIELD,
    adapt_draft_to_form,
    describe_input,
    find_renamed_task,
    former_task_names,
    similar_tasks,
)
from services.portal.features.task_forms.review_page import confirm_form_suggestions, render_review
from services.portal.features.task_forms.task_context import (
    back_links,
    by_election_context,
    cluster_terminology_context,
    correction_help_context,
)
from thidua.clock import format_instant
from thidua.contracts.ballots import (
    BallotOpened,
    CouncilVoted,
    VoteCast,
    VoteCorrected,
    WrittenOpinionReceived,
)
from thidua.deciding.registry import regulation_in_force
from thidua.refusals import Code
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer
lazy from thidua.deciding import Refused

VOTES: Final = frozenset({VoteCast.word(), VoteCorrected.word(), WrittenOpinionReceived.word()})

TemplateName = Annotated[str | None, Query(max_length=40)]
Preselected = Annotated[str | None, Query(pattern=given.CODE)]
TaskName = Annotated[str, Path(pattern=r"^[a-z-]{3,50}\.[0-9a-f]{8}(\.[A-Z0-9-]{2,16})?$")]


def form_pages(read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """Return the routes of the task forms. Register them last, because their paths match other pages' too."""
    routes = APIRouter()
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _FormPages(read_models, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{{task}}", pages.show_form)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{{task}}", pages.submit, methods=["POST"])
    return routes


class _FormPages(DeskPages):
    """The handlers for one language."""

    def show_form(
        self,
        code: given.Code,
        task: TaskName,
        mau: TemplateName = None,
        *,
        unit: Preselected = None,
        cluster: Preselected = None,
    ) -> Response:
        """
        Render a task's form; *mau* selects the cluster template that supplies the initial values.

        *unit* and *cluster* preselect what the form is about, for a link in the row of a unit or cluster.
        """
        with self.read_models.open_snapshot() as read:
            desk_request = self.build_request_context(code, read)
            selected = self._find_task(desk_request, task)
            if selected is None and (current := find_renamed_task(desk_request, task)):
                return RedirectResponse(
                    f"{desk_request.formatter.root}{ROOT}/{code}/{current.name}"
                )
            if selected is None:
                return self._render_closed_task(desk_request, task, {})
            if selected.original is not None:
                return self._render_remedy_form(desk_request, selected)
            data = selected.offer.data
            if isinstance(data, BallotOpened) and data.mode == "secret":
                # That screen asks about each unit that would lose its vote.
                screen = f"{desk_request.formatter.root}{ROOT}/{code}/hoi-nghi/{selected.scope}"
                return RedirectResponse(f"{screen}?muc={data.about}")
            # A task without fields goes straight to the review page.
            if not input_field_specs(selected):
                return self._validate_and_render(desk_request, selected, {}, desk_request.now)
            template = mau if mau in rule_templates_for_task(selected) else None
            start = initial_rules(desk_request.ledger, selected, desk_request.now, template)
            if start is not None:
                return self._render_form(desk_request, selected, start.typed)
            if selected.event_name == ELECTION_DRAFTED:
                open_tasks = desk_request.tasks(desk_request.now, selected.scope)
                return self._render_form(
                    desk_request,
                    selected,
                    initial_draft_input(
                        desk_request,
                        selected,
                        open_tasks,
                        desk_request.display_names(selected).units,
                    ),
                )
            typed = {
                **initial_input(desk_request.ledger, selected),
                **previous_voters(read, selected),
                **preselected_input(selected, unit, cluster),
            }
            return self._render_form(desk_request, selected, typed)

    def _render_remedy_form(self, desk_request: DeskRequest, task: Task) -> Response:
        """Render the form for correcting or withdrawing an event, with a notice if that would currently be refused."""
        refused = find_blocking_refusal(desk_request, task)
        problem = None if refused is None else _describe_refusal(desk_request, task, refused)
        response = self._render_form(
            desk_request, task, initial_input(desk_request.ledger, task), problem=problem
        )
        response.status_code = 200
        return response

    async def submit(self, request: Request, code: given.Code, task: TaskName) -> Response:
        """Handle a submitted form: show it again with errors, or show the review page."""
        typed = await read_form(request)
        return await asyncio.to_thread(self._handle_submission, code, task, typed)

    def _handle_submission(self, code: str, name: str, typed: FormInput) -> Response:
        with self.read_models.open_snapshot() as read:
            desk_request = self.build_request_context(code, read)
            task = self._find_task(desk_request, name) or find_renamed_task(desk_request, name)
            if task is None:
                return self._render_closed_task(desk_request, name, typed)
            typed_for = typed.get(DRAFT_FIELD, (name,))[0]
            if DRAFT_FIELD in typed or typed_for != task.name:
                leftovers = typed.get(LEFTOVERS_FIELD)
                typed = adapt_draft_to_form(desk_request, task, typed, typed_for)
                # Nobody signs a migrated draft without having seen it in the form.
                if typed_for != task.name or typed.get(LEFTOVERS_FIELD) != leftovers:
                    typed = {**typed, BACK_TO_FORM_FIELD: ("",)}
            typed = without_blank_findings(task, typed)
            # On a ballot with checkboxes, an unticked nominee counts as not chosen.
            is_slip = (
                task.event_name in VOTES
                and desk_request.display_names(task).max_choices(task) is not None
            )
            typed = with_unticked_rows(desk_request.ledger, task, typed, "none" if is_slip else "")
            typed = with_chosen_trustees(desk_request, task, typed)
            at = submission_time(desk_request, typed)
            if isinstance(at, FieldError):
                return self._render_form(desk_request, task, typed, (at,))
            if BACK_TO_FORM_FIELD in typed:
                moved_from = typed_for if typed_for != task.name else ""
                return self._render_form(desk_request, task, typed, moved_from=moved_from)
            return self._validate_and_render(desk_request, task, typed, at)

    def _validate_and_render(
        self, desk_request: DeskRequest, task: Task, typed: FormInput, at: datetime
    ) -> Response:
        plan = EventBatchPlan(desk_request, at)
        obstacle = add_preceding_events(desk_request, plan, task, typed)
        filled = validate_form(plan.ledger, task, typed, at)
        faults = filled.faults or one_group_faults(typed)
        if isinstance(obstacle, FieldError):
            return self._render_form(desk_request, task, typed, (*faults, obstacle))
        if faults:
            return self._render_form(desk_request, task, typed, faults)
        if filled.refusal is not None:
            return self._render_refusal(desk_request, task, typed, filled)
        if plan.events and filled.event and obstacle is None:
            obstacle = add_form_event(plan, filled.event)
        if obstacle is not None:
            problem = _describe_refusal(desk_request, task, obstacle)
            return self._render_form(desk_request, task, typed, problem=problem)
        if plan.events:
            title = task_title(task, desk_request.display_names(task))
            return render_batch_review(
                self,
                desk_request,
                plan,
                title=title,
                back=task.name,
                typed=typed,
                own_findings=confirm_form_suggestions(desk_request, task, typed),
            )
        review = render_review(self, desk_request, task, typed, filled, at)
        return review or self._render_form(desk_request, task, typed)

    def _render_refusal(
        self, desk_request: DeskRequest, task: Task, typed: FormInput, filled: FormResult
    ) -> Response:
        refused, event = filled.refusal, filled.event
        if refused is None or event is None:
            return self._render_form(desk_request, task, typed)
        problem = _describe_refusal(desk_request, task, refused)
        if voter := refused.facts.get("voter"):
            # A show of hands contains many votes, so tell the secretary which one is invalid.
            problem = {
                **problem,
                "detail": f"{desk_request.formatter.name(str(voter))}: {problem['detail']}",
            }
        field_name = source_field_for_refusal(refused, event.stated) or field_of_refusal(
            refused, {**event.data, STATED.name: event.stated} if event.stated else event.data
        )
        if field_name is None or "remedy_url" in problem:
            return self._render_form(desk_request, task, typed, problem=problem)
        detail = problem["detail"]
        return self._render_form(
            desk_request, task, typed, (FieldError(field_name, detail, detail),)
        )

    def _render_form(
        self,
        desk_request: DeskRequest,
        task: Task,
        typed: FormInput,
        faults: tuple[FieldError, ...] = (),
        problem: dict[str, str] | None = None,
        *,
        moved_from: str = "",
    ) -> Response:
        typed = with_all_criteria(desk_request.ledger, task, typed)
        names = desk_request.display_names(task)
        english = desk_request.formatter.english
        errors = {fault.field: fault.en if english else fault.vi for fault in faults}
        start = initial_rules(desk_request.ledger, task, desk_request.now)
        notes = {name: word[english] for name, word in start.notes.items()} if start else {}
        more = typed.get(BACK_TO_FORM_FIELD, ("",))[0]
        writer = FormBuilder(
            english=english,
            names=names.option_lookup_for_task(task),
            word=names.label,
            heading=names.heading,
            typed=typed,
            faults=errors,
            idle=names.hidden_fields,
            notes=notes,
            more=more,
            own=names.use_cluster_terms,
            years=lambda: names.year_options(task),
            criterion_notes=names.criterion_notes,
            search_urls={}
            if names.cycle
            else registry_search_urls(desk_request.formatter.root, task.offer.subject),
        )
        fields = writer.build_fields(input_field_specs(task))
        field_labels = dict(iter_field_labels(fields))
        clock = typed.get(
            SANDBOX_TIME, (format_input("moment", format_instant(desk_request.now)),)
        )[0]
        response = self.render_page(
            "form.html",
            f"{ROOT}/{desk_request.code}/{task.name}",
            desk_request.read,
            desk_request.ledger,
            code=desk_request.code,
            task=task,
            title=task_title(task, names),
            now=desk_request.now,
            fields=fields,
            early=early_notice(desk_request, task),
            activation=question_of_form(desk_request, task),
            activation_answer=typed.get(ACTIVATION_FIELD, ()),
            more=more,
            is_again=BACK_TO_FORM_FIELD in typed,
            faults=errors,
            wrong=[(name, field_labels.get(name, ""), text) for name, text in errors.items()],
            problem=problem,
            **correction_help_context(desk_request, task),
            **by_election_context(desk_request, task),
            clock=(SANDBOX_TIME, clock),
            before=(PREVIOUS_INPUT_FIELD, typed[PREVIOUS_INPUT_FIELD][0])
            if PREVIOUS_INPUT_FIELD in typed
            else None,
            context=names.form_background_context(task),
            answered=submissions_that_task_responds_to(self.live, desk_request, task),
            checked=build_cross_check_view(self.live, desk_request, task, typed),
            former_forms=[f"{desk_request.code}/{name}" for name in former_task_names(task)],
            moved_from=moved_from,
            leftovers=typed.get(LEFTOVERS_FIELD, ()),
            replaces=None
            if task.original
            else position_of_replaced_submission(desk_request.read, task),
            drafting=draft_context(desk_request, task, typed),
            workbook=not task.original
            and workbook_rules_for_unit(
                desk_request.read, task, task.onbehalfof or desk_request.code
            )
            is not None,
            kept=start.unchanged_copied_fields(typed, errors) if start else (),
            kept_year=start.year if start else None,
            templates={code: word[english] for code, word in rule_templates_for_task(task).items()},
            **back_links(desk_request, task),
            **cluster_terminology_context(task),
        )
        response.status_code = 422 if faults or problem else 200
        return response

    def _render_closed_task(
        self, desk_request: DeskRequest, name: str, typed: FormInput
    ) -> Response:
        """
        Render a 404 page for a task that is unknown or no longer available.

        The page offers to copy any submitted text into the form of a similar task.
        """
        event, formatter = name.partition(".")[0], desk_request.formatter
        similar, changes = similar_tasks(desk_request, name), []
        later = find_later_correction(desk_request, self.live, name)
        if later and later.original:
            event, similar = later.event_name, [later]
            positions = int(name.partition(".")[2]), later.original.position
            words = formatter.for_cycle(later.offer.subject)
            changes = changes_between(self.live, desk_request.read, words, *positions)
        described = describe_input(event, typed, formatter, {})
        response = self.render_page(
            "closed_task.html",
            f"{ROOT}/{desk_request.code}/{name}",
            desk_request.read,
            desk_request.ledger,
            code=desk_request.code,
            is_vote=name.partition(".")[0] in VOTES,
            closed_form="" if typed else f"{desk_request.code}/{name}",
            lines=[*described, *typed.get(LEFTOVERS_FIELD, ())],
            typed={DRAFT_FIELD: (name,), **typed},
            similar=[
                (task, task_title(task, desk_request.display_names(task))) for task in similar
            ],
            changes=changes,
        )
        response.status_code = 404
        return response

    def _find_task(self, desk_request: DeskRequest, name: str) -> Task | None:
        remedy_task = find_correction_task(desk_request, self.live, name)
        return remedy_task or find_response_task(desk_request, name) or desk_request.find_task(name)


def _council_size(request: DeskRequest, cycle: str) -> str:
    """Name the size from which the council's quorum follows. It may still be the suggested one."""
    frame = request.ledger.frame(cycle)
    regulation = regulation_in_force(request.ledger.registry(frame.authority), frame)
    if regulation is None or regulation.council is None:
        return ""
    members = regulation.council.members
    return request.formatter.t(
        f"Sổ đang ghi Hội đồng có {members} thành viên. Nếu không đúng, hãy sửa “Số thành viên Hội đồng” ở thẻ Quy chế, mục “Quy định khác của cơ quan chủ trì”.",
        f"The council is recorded with {members} members. If that is wrong, change “Members of the council” under “The authority's other rules” in the rulebook.",
    )


def _describe_refusal(request: DeskRequest, task: Task, refused: Refused) -> dict[str, str]:
    """Return a refusal's explanation, with a link to the entry that must be changed first, if there is one."""
    problem = {"code": refused.code, "facts": refused.facts}
    explanation = request.formatter.explain_refusal(problem, task.offer.subject)
    if refused.code is Code.NO_QUORUM and isinstance(task.offer.data, CouncilVoted):
        size = _council_size(request, task.offer.subject)
        explanation = {**explanation, "detail": f"{explanation['detail']} {size}"}
    if blocking := find_blocking_entry(request, task.offer, refused):
        return {**explanation, "remedy_label": blocking.label, "remedy_url": blocking.url}
    return explanation
