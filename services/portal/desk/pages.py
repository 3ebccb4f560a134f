"""The desk's main pages in both languages: unit selection, task list, task form and review before signing."""

from __future__ import annotations

import asyncio
import json
from dataclasses import replace
from typing import TYPE_CHECKING, Annotated, Any, Final

from fastapi import APIRouter, FastAPI, Path, Query, Request, Response
from fastapi.responses import HTMLResponse

from services.portal.desk.batch_page import batch_pages
from services.portal.desk.batches import find_batches
from services.portal.desk.blocked_steps import blocked_steps, unregistered_members
from services.portal.desk.chair_dashboard import last_ranking
from services.portal.desk.chair_dashboard_page import CHAIR_EVENTS, chair_dashboard_pages
from services.portal.desk.conference import cycle_in_conference, is_conference_task
from services.portal.desk.conference_page import conference_pages
from services.portal.desk.display_names import task_title
from services.portal.desk.dossiers import SECTION_BY_EVENT
from services.portal.desk.dossiers_page import dossier_pages
from services.portal.desk.draft_changes import PREVIOUS_INPUT_FIELD, changed_fields
from services.portal.desk.field_specs import FieldSpec, field_specs
from services.portal.desk.form_parsing import (
    FieldError,
    FormInput,
    file_names,
    format_input,
    to_form_input,
)
from services.portal.desk.form_validation import (
    CORRECTION,
    field_of_refusal,
    input_shapes,
    validate_form,
)
from services.portal.desk.forms import FormBuilder, labels, selected_options
from services.portal.desk.initial_rules import initial_rules, templates_for
from services.portal.desk.initial_values import initial_input, with_unticked_rows
from services.portal.desk.keys import key_pages
from services.portal.desk.late_penalties import late_penalties
from services.portal.desk.next_year_setup import next_year_checklist
from services.portal.desk.personal_data import find_personal_data
from services.portal.desk.protests import (
    contestable_scores,
    point_adjustments,
    score_sheet_total,
    unanswered_protests,
)
from services.portal.desk.remedies import find_remedy_task, has_remedies, obstacle
from services.portal.desk.remedies_page import remedy_pages
from services.portal.desk.request_context import (
    EDIT_FIELD,
    POLICY,
    ROOT,
    SANDBOX_TIME,
    DeskPages,
    DeskRequest,
    read_form,
    submission_time,
)
from services.portal.desk.resubmission import previous_voters, replaced_position
from services.portal.desk.scripts import script_routes
from services.portal.desk.secret_drafts import (
    ELECTION_DRAFTED,
    default_closing_time,
    draft_context,
    initial_draft_input,
    with_reused_keys,
)
from services.portal.desk.signing_warnings import signing_warnings
from services.portal.desk.tasks import Original, Task, newly_available, tasks
from services.portal.desk.unfinished_work import unfinished_work
from services.portal.desk.unit_files import unit_files
from services.portal.desk.workbook_page import workbook_pages
from services.portal.desk.workbooks import rules_for
from services.portal.documents.dossier import MAX_DOSSIER_BYTES
from services.portal.rendering import parameters as given
from services.reporting.projections.ranking import ranking
from services.reporting.projections.timeline import find_timeline_entry, timeline_entries
from thidua.clock import format_instant, local_day
from thidua.contracts import upcast
from thidua.contracts.remedies import REMEDIES, Remedy, item_of
from thidua.words.events import event_name
from thidua.words.fields import FieldWords
from thidua.words.mending import mending

if TYPE_CHECKING:
    from datetime import datetime

    from services.portal.desk.form_validation import FormResult
    from services.portal.desk.ledger import LiveLedger
    from services.portal.history_cache import ReadModelProvider
    from services.portal.rendering.renderer import Renderer

VOTES: Final = frozenset({"vote-cast", "vote-corrected", "written-opinion-received"})
_MIN_PROSE_WORDS: Final = 4
"""The minimum number of words for input to be shown back to the user when its task has closed."""
_RECENT_EVENTS_SHOWN: Final = 20
_NEXT_TASKS_SHOWN: Final = 3

TemplateName = Annotated[str | None, Query(max_length=40)]
TaskName = Annotated[str, Path(pattern=r"^[a-z-]{3,50}\.[0-9a-f]{8}$")]


def add_desk(
    app: FastAPI, moments: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> None:
    """Add the desk's pages and scripts under ``/ban-lam-viec`` and ``/en/ban-lam-viec``."""
    routes = APIRouter()
    parts = (
        script_routes(ROOT),
        key_pages(ROOT, POLICY, moments, renderer, live),
        conference_pages(moments, renderer, live),
        chair_dashboard_pages(moments, renderer, live),
        batch_pages(moments, renderer, live),
        workbook_pages(moments, renderer, live),
        dossier_pages(moments, renderer, live),
        remedy_pages(moments, renderer, live),
        routes,
    )
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _Pages(moments, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}", pages.select_unit)
        routes.add_api_route(f"{prefix}{ROOT}/chu-ky", pages.signature)
        routes.add_api_route(f"{prefix}{ROOT}/giua-nam", pages.midyear)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}", pages.desk)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{{task}}", pages.form)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{{task}}", pages.submit, methods=["POST"])
    for router in parts:
        app.include_router(router, default_response_class=HTMLResponse, include_in_schema=False)


class _Pages(DeskPages):
    """The handlers of the desk's main pages for one language."""

    def select_unit(self) -> Response:
        """Render the page on which users select their unit or authority."""
        ledger = self.live.newest()
        with self.moments.reading() as read:
            day = ledger.now(self.clock.now()).date()
            clusters = [
                (cluster, registry.members(cluster, day))
                for registry in map(ledger.registry, ledger.authorities())
                for cluster in registry.clusters
            ]
            context = {"clusters": clusters, "authorities": ledger.authorities()}
            return self.page("everybody.html", ROOT, read, ledger, **context)

    def signature(self) -> Response:
        """Render the page that explains how an electronic signature relates to the signed paper document."""
        with self.moments.reading() as read:
            path = f"{ROOT}/chu-ky"
            return self.page("signature.html", path, read, self.live.newest())

    def midyear(self) -> Response:
        """Render the guide for a cluster that starts mid-year, with its pledge already signed on paper."""
        with self.moments.reading() as read:
            path = f"{ROOT}/giua-nam"
            return self.page("midyear.html", path, read, self.live.newest())

    def desk(self, code: given.Code) -> Response:
        """Render the task list of a unit or authority."""
        with self.moments.reading() as read:
            visit = self.visit(code, read)
            open_tasks = visit.tasks(visit.now)
            titles = {item.name: task_title(item, visit.names(item)) for item in open_tasks}
            points = contestable_scores(read, code, open_tasks)
            shown = {item.task.name for item in points}
            years = sorted({item.offer.subject for item in open_tasks if "/" in item.offer.subject})
            return self.page(
                "desk.html",
                f"{ROOT}/{code}",
                read,
                visit.ledger,
                code=code,
                speaker=visit.source,
                now=visit.now,
                tasks=[(item, titles[item.name]) for item in open_tasks if item.name not in shown],
                titles=titles,
                reopened=[
                    latest for year in years if (latest := ranking(read, year)) and latest.reopened
                ],
                points=points,
                adjusted=point_adjustments(read, code, points),
                unanswered=unanswered_protests(read, code, years),
                meetings=sorted(
                    {
                        cycle
                        for subject in {item.offer.subject for item in open_tasks}
                        if (cycle := cycle_in_conference(read, subject))
                    }
                ),
                awarding=sorted(
                    {
                        item.offer.subject
                        for item in open_tasks
                        if item.event in SECTION_BY_EVENT
                        and SECTION_BY_EVENT[item.event] != "rules"
                    },
                    reverse=True,
                ),
                led=sorted(
                    {item.offer.subject for item in open_tasks if item.event in CHAIR_EVENTS}
                ),
                years=[item for item in years if visit.ledger.frame(item).opened],
                together={item.tasks[0].event: item for item in reversed(find_batches(open_tasks))},
                files=list(unit_files(visit, years)),
                most_bytes=MAX_DOSSIER_BYTES,
                waiting=list(blocked_steps(read, code, open_tasks)),
                unregistered=unregistered_members(read, open_tasks),
                ahead=next_year_checklist(visit.ledger, code, open_tasks, local_day(visit.now)),
                done=timeline_entries(read, most=_RECENT_EVENTS_SHOWN, source=visit.source),
            )

    def form(self, code: given.Code, task: TaskName, mau: TemplateName = None) -> Response:
        """Render a task's form; *mau* selects the cluster template that supplies the initial values."""
        with self.moments.reading() as read:
            visit = self.visit(code, read)
            selected = self._find_task(visit, task)
            if selected is None:
                return self._render_closed_task(visit, task)
            if selected.original is not None:
                return self._render_remedy_form(visit, selected)
            # A task without fields goes straight to the review page.
            if not input_shapes(selected):
                return self._validate_and_render(visit, selected, {}, visit.now)
            template = mau if mau in templates_for(selected) else None
            start = initial_rules(visit.ledger, selected, visit.now, template)
            if start is not None:
                return self._render_form(visit, selected, start.typed)
            if selected.event == ELECTION_DRAFTED:
                open_tasks = visit.tasks(visit.now)
                return self._render_form(
                    visit,
                    selected,
                    initial_draft_input(read, selected, open_tasks, visit.names(selected).units),
                )
            typed = {
                **initial_input(visit.ledger, selected),
                **default_closing_time(selected, visit.now),
                **previous_voters(read, selected),
            }
            return self._render_form(visit, selected, typed)

    def _render_remedy_form(self, visit: DeskRequest, task: Task) -> Response:
        """Render the form for correcting or withdrawing an event, with a notice if that would currently be refused."""
        refused = obstacle(visit, task)
        problem = (
            None
            if refused is None
            else visit.formatter.reason(
                {"code": refused.code, "facts": refused.facts}, task.offer.subject
            )
        )
        response = self._render_form(
            visit, task, initial_input(visit.ledger, task), problem=problem
        )
        response.status_code = 200
        return response

    async def submit(self, request: Request, code: given.Code, task: TaskName) -> Response:
        """Handle a submitted form: show it again with errors, or show the review page."""
        typed = await read_form(request)
        if typed is None:
            return Response(status_code=413)
        return await asyncio.to_thread(self._handle_submission, code, task, typed)

    def _handle_submission(self, code: str, name: str, typed: FormInput) -> Response:
        with self.moments.reading() as read:
            visit = self.visit(code, read)
            task = self._find_task(visit, name)
            if task is None:
                return self._render_closed_task(visit, name, typed)
            # On a ballot with checkboxes, an unticked nominee counts as not chosen.
            is_slip = task.event in VOTES and visit.names(task).most(task) is not None
            typed = with_unticked_rows(visit.ledger, task, typed, "none" if is_slip else "")
            typed = with_reused_keys(read, task, typed)
            at = submission_time(visit, typed)
            if isinstance(at, FieldError):
                return self._render_form(visit, task, typed, (at,))
            if EDIT_FIELD in typed:
                return self._render_form(visit, task, typed)
            return self._validate_and_render(visit, task, typed, at)

    def _validate_and_render(
        self, visit: DeskRequest, task: Task, typed: FormInput, at: datetime
    ) -> Response:
        filled = validate_form(visit.ledger, task, typed, at)
        if filled.faults:
            return self._render_form(visit, task, typed, filled.faults)
        if filled.refused is not None:
            return self._render_refusal(visit, task, typed, filled)
        return self._render_review(visit, task, typed, filled, at)

    def _render_refusal(
        self, visit: DeskRequest, task: Task, typed: FormInput, filled: FormResult
    ) -> Response:
        refused, event = filled.refused, filled.event
        if refused is None or event is None:
            return self._render_form(visit, task, typed)
        problem = visit.formatter.reason({"code": refused.code, "facts": refused.facts})
        if voter := refused.facts.get("voter"):
            # A show of hands contains many votes, so tell the secretary which one is invalid.
            problem = {
                **problem,
                "detail": f"{visit.formatter.name(str(voter))}: {problem['detail']}",
            }
        field_name = field_of_refusal(refused, event.data)
        if field_name is None:
            return self._render_form(visit, task, typed, problem=problem)
        detail = problem["detail"]
        return self._render_form(visit, task, typed, (FieldError(field_name, detail, detail),))

    def _render_form(
        self,
        visit: DeskRequest,
        task: Task,
        typed: FormInput,
        faults: tuple[FieldError, ...] = (),
        problem: dict[str, str] | None = None,
    ) -> Response:
        names = visit.names(task)
        english = visit.formatter.english
        errors = {fault.field: fault.en if english else fault.vi for fault in faults}
        start = initial_rules(visit.ledger, task, visit.now)
        notes = {name: word[english] for name, word in start.notes.items()} if start else {}
        more = typed.get(EDIT_FIELD, ("",))[0]
        writer = FormBuilder(
            english=english,
            names=names.choices_in(task),
            word=names.word,
            heading=names.heading,
            typed=typed,
            faults=errors,
            idle=names.idle,
            notes=notes,
            more=more,
            own=names.own,
        )
        fields = writer.fields(input_shapes(task))
        field_labels = dict(labels(fields))
        clock = typed.get(SANDBOX_TIME, (format_input("moment", format_instant(visit.now)),))[0]
        response = self.page(
            "form.html",
            f"{ROOT}/{visit.code}/{task.name}",
            visit.read,
            visit.ledger,
            code=visit.code,
            task=task,
            title=task_title(task, names),
            now=visit.now,
            fields=fields,
            more=more,
            is_again=EDIT_FIELD in typed,
            faults=errors,
            wrong=[(name, field_labels.get(name, ""), text) for name, text in errors.items()],
            problem=problem,
            **_remedy_context(visit, task),
            clock=(SANDBOX_TIME, clock),
            before=(PREVIOUS_INPUT_FIELD, typed[PREVIOUS_INPUT_FIELD][0])
            if PREVIOUS_INPUT_FIELD in typed
            else None,
            context=names.context(task),
            replaces=None if task.original else replaced_position(visit.read, task),
            drafting=draft_context(visit.read, task, typed),
            workbook=not task.original and rules_for(visit.read, task, visit.code) is not None,
            kept=start.untouched(typed, errors) if start else (),
            kept_year=start.year if start else None,
            templates={code: word[english] for code, word in templates_for(task).items()},
            **_back_links(visit, task),
            **cluster_of(task),
        )
        response.status_code = 422 if faults or problem else 200
        return response

    def _render_review(
        self, visit: DeskRequest, task: Task, typed: FormInput, filled: FormResult, at: datetime
    ) -> Response:
        event, tried = filled.event, filled.tried
        if event is None or tried is None:
            return self._render_form(visit, task, typed)
        names = visit.names(task)
        shapes = _review_shapes(task)
        signed = {**event.data, **({CORRECTION.name: event.correction} if event.correction else {})}
        writer = FormBuilder(
            visit.formatter.english,
            names.of,
            names.word,
            names.heading,
            to_form_input(shapes, signed),
            idle=names.idle,
            spare=0,
            own=names.own,
        )
        fields = [item for item in writer.fields(shapes) if item.name in signed]
        display_names = {**names.called(event.data, task.event), **dict(selected_options(fields))}
        if task.original is not None:
            display_names |= _original_names(visit, task, task.original)
        if task.event == "unit-registered":
            # A registration introduces these codes, so they are not replaced with names.
            for field in ("unit", "province"):
                display_names.pop(event.data.get(field, ""), None)
        context = names.context(task)
        later_tasks = tasks(tried.ledger, visit.source, at)
        required = [item for item in later_tasks if item.offer.owed]
        new_tasks = newly_available(visit.tasks(at), required)
        envelope = event.envelope()
        if visit.ledger.is_sandbox:
            envelope["time"] = format_instant(at)
        return self.page(
            "review.html",
            f"{ROOT}/{visit.code}/{task.name}",
            visit.read,
            visit.ledger,
            code=visit.code,
            task=task,
            title=task_title(task, names),
            event=json.dumps(envelope, ensure_ascii=False),
            time=envelope.get("time"),
            fields=fields,
            costs=late_penalties(visit.ledger, task, later_tasks),
            typed=typed,
            called=json.dumps({**display_names, **file_names(typed)}, ensure_ascii=False),
            persons=find_personal_data(fields),
            changes=changed_fields(
                [shape for shape in input_shapes(task) if shape is not CORRECTION],
                typed,
                fields,
                display_names,
                initial_input(visit.ledger, task) if task.is_correction else None,
            ),
            next=[
                (item, task_title(item, visit.names(item)))
                for item in (new_tasks or required)[:_NEXT_TASKS_SHOWN]
            ],
            doubts=list(
                signing_warnings(event, typed, dict(labels(fields)), context, visit.formatter, at)
            ),
            total=score_sheet_total(event.data),
            ranking=last_ranking(tried.follows) or context.get("ranking"),
            **_back_links(visit, task),
            late=task.is_late(at),
            **_remedy_context(visit, task),
            **cluster_of(task),
        )

    def _render_closed_task(
        self, visit: DeskRequest, name: str, typed: FormInput | None = None
    ) -> Response:
        """Render a 404 page for a closed or unknown task, showing any submitted text so that it can be copied."""
        path = f"{ROOT}/{visit.code}/{name}"
        texts = [text for all_ in (typed or {}).values() for text in all_]
        prose = [text for text in texts if len(text.split()) >= _MIN_PROSE_WORDS and text[0] != "{"]
        response = self.page(
            "over.html", path, visit.read, visit.ledger, code=visit.code, prose=prose
        )
        response.status_code = 404
        return response

    def _find_task(self, visit: DeskRequest, name: str) -> Task | None:
        remedy_task = find_remedy_task(visit, self.live, name)
        return remedy_task or next(
            (task for task in visit.tasks(visit.now) if task.name == name), None
        )


def _remedy_context(visit: DeskRequest, task: Task) -> dict[str, Any]:
    """
    Return the template variables that explain how the task's event can later be corrected or withdrawn.

    They also list any unfinished work that the event would end.
    """
    data = task.original.data if task.original else upcast(task.offer.data)
    remedy = REMEDIES.get(type(data))
    note = mending(task.event, english=visit.formatter.english)
    if task.original is not None:
        note = ""
    elif remedy is not None and has_remedies(visit.ledger, type(data)):
        t = visit.formatter.t
        note = (
            f"{t('Thời hạn sửa', 'Mistakes can be put right')}: {t(*remedy.until)}"
            if isinstance(remedy, Remedy)
            else t(*remedy.reason)
        )
        if task.event == "scoring-closed":
            note = t(
                "Chốt xong, chỉ cơ quan chủ trì mở lại được việc chấm điểm, khi năm thi đua chưa kết thúc.",
                "Only the authority can reopen scoring, and only while the year is open.",
            )
    return {
        "mending": note,
        "remedy": remedy,
        "has_remedies": remedy is not None and has_remedies(visit.ledger, type(data)),
        "original": task.original
        and find_timeline_entry(visit.read, position=task.original.position),
        "unfinished": unfinished_work(visit, task),
    }


def _review_shapes(task: Task) -> tuple[FieldSpec, ...]:
    """Return the fields of the review page; a withdrawal shows its item with the labels of the original's form."""
    shapes = field_specs(type(task.offer.data))
    if task.original is None:
        return shapes
    if task.is_correction:
        return (*shapes, CORRECTION)
    key = item_of(task.original.data)
    # A withdrawal gives every key value as text, whatever its type in the original.
    parts = tuple(
        shape if shape.kind == "choice" else replace(shape, kind="line")
        for shape in field_specs(type(task.original.data))
        if shape.name in key
    )
    item = (
        (FieldSpec("item", "group", FieldWords("Nội dung rút lại", "Item"), parts=parts),)
        if parts
        else ()
    )
    return (
        FieldSpec("event", "line", FieldWords("Việc được rút lại", "Withdrawn event")),
        *item,
        *input_shapes(task),
    )


def _original_names(visit: DeskRequest, task: Task, original: Original) -> dict[str, str]:
    """Return display names for the event type and codes that a correction or withdrawal copies from the *original* event."""
    data, formatter = original.data, visit.formatter
    values = data.model_dump(mode="json", exclude_none=True)
    same = f"{formatter.t('như ở mục', 'as in entry')} {original.position}"
    internal = {
        values[shape.name]: same
        for shape in field_specs(type(data))
        if shape.is_internal and shape.name in values
    }
    action = formatter.t(event_name(data.TYPE, "vi"), event_name(data.TYPE, "en"))
    return {**internal, **visit.names(task).called(values), data.word(): action}


def _back_links(visit: DeskRequest, task: Task) -> dict[str, str | None]:
    """Return the cycle whose conference page or dossier page the task's form links back to."""
    subject = task.offer.subject
    meeting = cycle_in_conference(visit.read, subject) if is_conference_task(task) else None
    return {
        # The conference page shows a secret ballot's progress even if no conference is convened.
        "meeting": meeting or (subject if task.event == ELECTION_DRAFTED else None),
        "awards": subject if task.event in SECTION_BY_EVENT else None,
    }


def cluster_of(task: Task) -> dict[str, str]:
    """Return the template variables that make a page use the terminology of the task's cluster."""
    subject = task.offer.subject
    return {"cluster": subject.split("/")[1]} if "/" in subject else {}
