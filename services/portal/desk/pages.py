"""The desk's pages: who are you, what is to be done, a form, and what will be signed; each in Vietnamese and in English."""

from __future__ import annotations

import asyncio
import json
from typing import TYPE_CHECKING, Annotated, Final

from fastapi import APIRouter, FastAPI, Path, Query, Request, Response
from fastapi.responses import HTMLResponse

from services.portal.desk.ahead import ahead
from services.portal.desk.changes import BEFORE, changes
from services.portal.desk.conference import meeting_of, said_at
from services.portal.desk.conference_page import conference_pages
from services.portal.desk.costs import costs
from services.portal.desk.dossiers import STEPS
from services.portal.desk.dossiers_page import dossier_pages
from services.portal.desk.doubts import doubts
from services.portal.desk.duties import Task, opened_by, tasks
from services.portal.desk.files import desk_files
from services.portal.desk.filling import asked_shapes, field_of_refusal, fill
from services.portal.desk.forms import FormWriter, chosen, labels
from services.portal.desk.keys import key_pages
from services.portal.desk.leading import ranking_in
from services.portal.desk.leading_page import LEADERS, leading_pages
from services.portal.desk.names import title_of
from services.portal.desk.opening import opened, whole
from services.portal.desk.own_files import own_files
from services.portal.desk.persons import persons_in
from services.portal.desk.points import adjusted, contestable, total_of, unanswered
from services.portal.desk.secret_drafts import (
    DRAFTED,
    begun,
    closing,
    drafting,
    with_kept_keys,
)
from services.portal.desk.several_page import several_pages
from services.portal.desk.shapes import shapes_of
from services.portal.desk.standing import hands, standing
from services.portal.desk.starting import started, templates_for
from services.portal.desk.together import groups
from services.portal.desk.typed import (
    FieldFault,
    Typed,
    as_typed,
    file_names,
    written,
)
from services.portal.desk.visit import (
    EDIT,
    POLICY,
    ROOT,
    SANDBOX_TIME,
    DeskPages,
    Visit,
    time_of,
    typed_in,
)
from services.portal.desk.waiting import unregistered, waiting
from services.portal.desk.workbook_page import workbook_pages
from services.portal.desk.workbooks import rules_for
from services.portal.documents.dossier import MOST_BYTES
from services.portal.rendering import parameters as given
from services.reporting.projections.timeline import happenings
from thidua.clock import format_instant, local_day
from thidua.words.mending import mending

if TYPE_CHECKING:
    from datetime import datetime

    from services.portal.desk.filling import Filled
    from services.portal.desk.ledger import LiveLedger
    from services.portal.history_cache import Moments
    from services.portal.rendering.renderer import Renderer

VOTES: Final = frozenset({"vote-cast", "vote-corrected", "written-opinion-received"})
_PROSE: Final = 4
"""So many words nobody wants to write again."""
_SHOWN: Final = 20
_NEXT: Final = 3

TemplateName = Annotated[str | None, Query(max_length=40)]
TaskName = Annotated[str, Path(pattern=r"^[a-z-]{3,50}\.[0-9a-f]{8}$")]


def add_desk(app: FastAPI, moments: Moments, renderer: Renderer, live: LiveLedger) -> None:
    """The desk under ``/ban-lam-viec`` and ``/en/ban-lam-viec``, with its scripts."""
    routes = APIRouter()
    parts = (
        desk_files(ROOT),
        key_pages(ROOT, POLICY, moments, renderer, live),
        conference_pages(moments, renderer, live),
        leading_pages(moments, renderer, live),
        several_pages(moments, renderer, live),
        workbook_pages(moments, renderer, live),
        dossier_pages(moments, renderer, live),
        routes,
    )
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _Pages(moments, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}", pages.everybody)
        routes.add_api_route(f"{prefix}{ROOT}/chu-ky", pages.signature)
        routes.add_api_route(f"{prefix}{ROOT}/giua-nam", pages.midyear)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}", pages.desk)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{{task}}", pages.form)
        routes.add_api_route(f"{prefix}{ROOT}/{{code}}/{{task}}", pages.sent, methods=["POST"])
    for one in parts:
        app.include_router(one, default_response_class=HTMLResponse, include_in_schema=False)


class _Pages(DeskPages):
    """The pages in one language."""

    def everybody(self) -> Response:
        """Who are you: every unit of every cluster, and the authorities."""
        ledger = self.live.newest()
        with self.moments.reading() as read:
            day = ledger.now(self.clock.now()).date()
            clusters = [
                (cluster, registry.members(cluster, day))
                for registry in map(ledger.registry, ledger.authorities())
                for cluster in registry.clusters
            ]
            given_here = {"clusters": clusters, "authorities": ledger.authorities()}
            return self.page("everybody.html", ROOT, read, ledger, **given_here)

    def signature(self) -> Response:
        """How a signature made here relates to the signed paper."""
        with self.moments.reading() as read:
            path = f"{ROOT}/chu-ky"
            return self.page("signature.html", path, read, self.live.newest())

    def midyear(self) -> Response:
        """How a cluster begins here when its year has begun and the pledge is signed on paper."""
        with self.moments.reading() as read:
            path = f"{ROOT}/giua-nam"
            return self.page("midyear.html", path, read, self.live.newest())

    def desk(self, code: given.Code) -> Response:
        """What is to be done by one unit or authority."""
        with self.moments.reading() as read:
            visit = self.visit(code, read)
            open_tasks = visit.tasks(visit.now)
            titles = {one.name: title_of(one, visit.names(one)) for one in open_tasks}
            points = contestable(read, code, open_tasks)
            shown = {one.task.name for one in points}
            years = sorted({one.offer.subject for one in open_tasks if "/" in one.offer.subject})
            return self.page(
                "desk.html",
                f"{ROOT}/{code}",
                read,
                visit.ledger,
                code=code,
                speaker=visit.source,
                now=visit.now,
                tasks=[(one, titles[one.name]) for one in open_tasks if one.name not in shown],
                titles=titles,
                points=points,
                adjusted=adjusted(read, code, points),
                unanswered=unanswered(read, code, years),
                meetings=sorted(
                    {
                        cycle
                        for subject in {one.offer.subject for one in open_tasks}
                        if (cycle := meeting_of(read, subject))
                    }
                ),
                awarding=sorted(
                    {
                        one.offer.subject
                        for one in open_tasks
                        if one.event in STEPS and STEPS[one.event] != "rules"
                    },
                    reverse=True,
                ),
                led=sorted({one.offer.subject for one in open_tasks if one.event in LEADERS}),
                years=[one for one in years if visit.ledger.frame(one).opened],
                together={one.tasks[0].event: one for one in reversed(groups(open_tasks))},
                files=list(own_files(visit, years)),
                most_bytes=MOST_BYTES,
                waiting=list(waiting(read, code, open_tasks)),
                unregistered=unregistered(read, open_tasks),
                ahead=ahead(visit.ledger, code, open_tasks, local_day(visit.now)),
                done=happenings(read, most=_SHOWN, source=visit.source),
            )

    def form(self, code: given.Code, task: TaskName, mau: TemplateName = None) -> Response:
        """The form of one task; *mau* names the kind of cluster with whose names it starts."""
        with self.moments.reading() as read:
            visit = self.visit(code, read)
            one = self._task(visit, task)
            if one is None:
                return self._over(visit, task)
            # Where nothing is to be filled in there is nothing to look at before the review.
            if not asked_shapes(one):
                return self._tried(visit, one, {}, visit.now)
            template = mau if mau in templates_for(one) else None
            start = started(visit.ledger, one, visit.now, template)
            if start is not None:
                return self._form(visit, one, start.typed)
            if one.event == DRAFTED:
                known = visit.tasks(visit.now)
                return self._form(visit, one, begun(read, one, known, visit.names(one).units))
            typed = {**opened(visit.ledger, one), **closing(one, visit.now), **hands(read, one)}
            return self._form(visit, one, typed)

    async def sent(self, request: Request, code: given.Code, task: TaskName) -> Response:
        """What was filled in: with its faults, or ready to be signed."""
        typed = await typed_in(request)
        if typed is None:
            return Response(status_code=413)
        return await asyncio.to_thread(self._sent, code, task, typed)

    def _sent(self, code: str, name: str, typed: Typed) -> Response:
        with self.moments.reading() as read:
            visit = self.visit(code, read)
            one = self._task(visit, name)
            if one is None:
                return self._over(visit, name, typed)
            # On a slip with names to tick, who is not ticked is not chosen.
            is_slip = one.event in VOTES and visit.names(one).most(one) is not None
            typed = whole(visit.ledger, one, typed, "none" if is_slip else "")
            typed = with_kept_keys(read, one, typed)
            at = time_of(visit, typed)
            if isinstance(at, FieldFault):
                return self._form(visit, one, typed, (at,))
            if EDIT in typed:
                return self._form(visit, one, typed)
            return self._tried(visit, one, typed, at)

    def _tried(self, visit: Visit, task: Task, typed: Typed, at: datetime) -> Response:
        filled = fill(visit.ledger, task, typed, at)
        if filled.faults:
            return self._form(visit, task, typed, filled.faults)
        if filled.refused is not None:
            return self._refused(visit, task, typed, filled)
        return self._ready(visit, task, typed, filled, at)

    def _refused(self, visit: Visit, task: Task, typed: Typed, filled: Filled) -> Response:
        refused, event = filled.refused, filled.event
        if refused is None or event is None:
            return self._form(visit, task, typed)
        problem = visit.speech.reason({"code": refused.code, "facts": refused.facts})
        if voter := refused.facts.get("voter"):
            # A show of hands holds many votes: the secretary has to know whose is wrong.
            problem = {**problem, "detail": f"{visit.speech.name(str(voter))}: {problem['detail']}"}
        place = field_of_refusal(refused, event.data)
        if place is None:
            return self._form(visit, task, typed, problem=problem)
        said = problem["detail"]
        return self._form(visit, task, typed, (FieldFault(place, said, said),))

    def _form(
        self,
        visit: Visit,
        task: Task,
        typed: Typed,
        faults: tuple[FieldFault, ...] = (),
        problem: dict[str, str] | None = None,
    ) -> Response:
        names = visit.names(task)
        english = visit.speech.english
        said = {fault.field: fault.en if english else fault.vi for fault in faults}
        start = started(visit.ledger, task, visit.now)
        notes = {name: word[english] for name, word in start.notes.items()} if start else {}
        more = typed.get(EDIT, ("",))[0]
        writer = FormWriter(
            english=english,
            names=names.of,
            word=names.word,
            heading=names.heading,
            typed=typed,
            faults=said,
            idle=names.idle,
            notes=notes,
            more=more,
            own=names.own,
        )
        fields = writer.fields(asked_shapes(task))
        called = dict(labels(fields))
        clock = typed.get(SANDBOX_TIME, (written("moment", format_instant(visit.now)),))[0]
        made = self.page(
            "form.html",
            f"{ROOT}/{visit.code}/{task.name}",
            visit.read,
            visit.ledger,
            code=visit.code,
            task=task,
            title=title_of(task, names),
            now=visit.now,
            fields=fields,
            more=more,
            is_again=EDIT in typed,
            faults=said,
            wrong=[(name, called.get(name, ""), text) for name, text in said.items()],
            problem=problem,
            mending=mending(task.event, english=english),
            clock=(SANDBOX_TIME, clock),
            before=(BEFORE, typed[BEFORE][0]) if BEFORE in typed else None,
            context=names.context(task),
            replaces=standing(visit.read, task),
            drafting=drafting(visit.read, task, typed),
            workbook=rules_for(visit.read, task, visit.code) is not None,
            kept=start.untouched(typed, said) if start else (),
            kept_year=start.year if start else None,
            templates={code: word[english] for code, word in templates_for(task).items()},
            **_place(visit, task),
            **cluster_of(task),
        )
        made.status_code = 422 if faults or problem else 200
        return made

    def _ready(
        self, visit: Visit, task: Task, typed: Typed, filled: Filled, at: datetime
    ) -> Response:
        event, tried = filled.event, filled.tried
        if event is None or tried is None:
            return self._form(visit, task, typed)
        names = visit.names(task)
        shapes = shapes_of(type(task.offer.data))
        writer = FormWriter(
            visit.speech.english,
            names.of,
            names.word,
            names.heading,
            as_typed(shapes, event.data),
            idle=names.idle,
            spare=0,
            own=names.own,
        )
        fields = [one for one in writer.fields(shapes) if one.name in event.data]
        called = {**names.called(event.data, task.event), **dict(chosen(fields))}
        context = names.context(task)
        then = tasks(tried.ledger, visit.source, at)
        after = [one for one in then if one.offer.owed]
        fresh = opened_by(visit.tasks(at), after)
        told = {"type": event.type, "subject": event.subject, "data": event.data}
        if visit.ledger.is_sandbox:
            told["time"] = format_instant(at)
        return self.page(
            "review.html",
            f"{ROOT}/{visit.code}/{task.name}",
            visit.read,
            visit.ledger,
            code=visit.code,
            task=task,
            title=title_of(task, names),
            event=json.dumps(told, ensure_ascii=False),
            time=told.get("time"),
            fields=fields,
            costs=costs(visit.ledger, task, then),
            typed=typed,
            called=json.dumps({**called, **file_names(typed)}, ensure_ascii=False),
            persons=persons_in(fields),
            changes=changes(asked_shapes(task), typed, fields, called),
            next=[(one, title_of(one, visit.names(one))) for one in (fresh or after)[:_NEXT]],
            doubts=list(doubts(event, typed, dict(labels(fields)), context, visit.speech, at)),
            total=total_of(event.data),
            ranking=ranking_in(tried.follows) or context.get("ranking"),
            **_place(visit, task),
            late=task.is_late(at),
            mending=mending(task.event, english=visit.speech.english),
            **cluster_of(task),
        )

    def _over(self, visit: Visit, name: str, typed: Typed | None = None) -> Response:
        """The page of a task that is no longer open, or never was; what somebody wrote for it stands there to be copied."""
        path = f"{ROOT}/{visit.code}/{name}"
        texts = [text for all_ in (typed or {}).values() for text in all_]
        prose = [text for text in texts if len(text.split()) >= _PROSE and text[0] != "{"]
        made = self.page("over.html", path, visit.read, visit.ledger, code=visit.code, prose=prose)
        made.status_code = 404
        return made

    def _task(self, visit: Visit, name: str) -> Task | None:
        known = visit.tasks(visit.now)
        return next((one for one in known if one.name == name), None)


def _place(visit: Visit, task: Task) -> dict[str, str | None]:
    """The year whose conference, or whose dossiers, a task was opened from and leads back to."""
    subject = task.offer.subject
    meeting = meeting_of(visit.read, subject) if said_at(task) else None
    return {
        # How far a secret ballot has come is seen there, called or not.
        "meeting": meeting or (subject if task.event == DRAFTED else None),
        "awards": subject if task.event in STEPS else None,
    }


def cluster_of(task: Task) -> dict[str, str]:
    """Whose terms the page of a task speaks in: those of the cluster that it is about."""
    subject = task.offer.subject
    return {"cluster": subject.split("/")[1]} if "/" in subject else {}
