"""The pages of what is done together: one form for all, and one review of everything that will be signed."""

from __future__ import annotations

import asyncio
import json
from typing import TYPE_CHECKING, Annotated, Final

from fastapi import APIRouter, Path, Request, Response
from fastapi.responses import HTMLResponse

from services.portal.desk.filling import asked_shapes
from services.portal.desk.forms import FormWriter, chosen, labels
from services.portal.desk.names import Names, title_of
from services.portal.desk.opening import opened
from services.portal.desk.persons import Person, persons_in
from services.portal.desk.shapes import shapes_of
from services.portal.desk.together import acceptable, fill_together, groups
from services.portal.desk.typed import FieldFault, as_typed, written
from services.portal.desk.visit import EDIT, ROOT, SANDBOX_TIME, DeskPages, time_of, typed_in
from services.portal.rendering import parameters as given
from services.portal.rendering.faults import found
from thidua.clock import format_instant
from thidua.contracts import CONTRACTS
from thidua.words.events import event_name

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping, Sequence
    from datetime import datetime

    from services.portal.desk.filling import Ready
    from services.portal.desk.forms import Field
    from services.portal.desk.ledger import LiveLedger
    from services.portal.desk.together import Group
    from services.portal.desk.typed import Typed
    from services.portal.desk.visit import Visit
    from services.portal.history_cache import Moments
    from services.portal.rendering.renderer import Renderer

PATH: Final = "/{code}/cung-luc/{group}"
PICKED: Final = "viec"
GroupName = Annotated[str, Path(pattern=r"^[a-z-]{3,50}\.[0-9]{4}$")]


def several_pages(moments: Moments, renderer: Renderer, live: LiveLedger) -> APIRouter:
    """What can be done together, under the desk of each code."""
    routes = APIRouter(default_response_class=HTMLResponse, include_in_schema=False)
    for language, prefix in (("vi", ""), ("en", "/en")):
        pages = _Pages(moments, renderer, live, language)
        routes.add_api_route(f"{prefix}{ROOT}{PATH}", pages.form)
        routes.add_api_route(f"{prefix}{ROOT}{PATH}", pages.sent, methods=["POST"])
    return routes


class _Pages(DeskPages):
    """The pages in one language."""

    def form(self, code: given.Code, group: GroupName) -> Response:
        """What all have in common, and which of them are meant."""
        with self.moments.reading() as read:
            visit = self.visit(code, read)
            one = _group(visit, group)
            picked = acceptable(visit.ledger, one, visit.now)
            return self._form(visit, one, opened(visit.ledger, one.tasks[0]), picked)

    async def sent(self, request: Request, code: given.Code, group: GroupName) -> Response:
        """What was filled in: with its faults, or everything that will be signed."""
        typed = await typed_in(request)
        if typed is None:
            return Response(status_code=413)
        return await asyncio.to_thread(self._sent, code, group, typed)

    def _sent(self, code: str, name: str, typed: Typed) -> Response:
        with self.moments.reading() as read:
            visit = self.visit(code, read)
            group, picked = _group(visit, name), typed.get(PICKED, ())
            at = time_of(visit, typed)
            if isinstance(at, FieldFault):
                return self._form(visit, group, typed, picked, (at,))
            if EDIT in typed:
                return self._form(visit, group, typed, picked)
            if not picked:
                nothing = FieldFault(PICKED, "Hãy chọn ít nhất một việc.", "Choose at least one.")
                return self._form(visit, group, typed, picked, (nothing,))
            made = fill_together(visit.ledger, group, picked, typed, at)
            if made.faults:
                return self._form(visit, group, typed, picked, made.faults)
            if made.of is not None and made.refused is not None:
                refused = {"code": made.refused.code, "facts": made.refused.facts}
                said = visit.speech.reason(refused)["detail"]
                called = title_of(made.of, visit.names(made.of))
                fault = FieldFault(PICKED, f"{called}: {said}", f"{called}: {said}")
                return self._form(visit, group, typed, picked, (fault,))
            return self.review(visit, f"cung-luc/{name}", made.events, typed, at)

    def _form(
        self,
        visit: Visit,
        group: Group,
        typed: Typed,
        picked: Collection[str],
        faults: tuple[FieldFault, ...] = (),
    ) -> Response:
        english = visit.speech.english
        said = {fault.field: fault.en if english else fault.vi for fault in faults}
        names = visit.names(group.tasks[0])
        writer = FormWriter(
            english, names.of, names.word, names.heading, typed, said, names.idle, own=names.own
        )
        fields = writer.fields(asked_shapes(group.tasks[0]))
        called = dict(labels(fields))
        made = self.page(
            "together.html",
            f"{ROOT}/{visit.code}/cung-luc/{group.name}",
            visit.read,
            visit.ledger,
            code=visit.code,
            title=_called(group.tasks[0].offer.data.TYPE, self.language),
            group=group,
            tasks=[
                (one, title_of(one, visit.names(one)).partition(": ")[2], one.name in picked)
                for one in group.tasks
            ],
            now=visit.now,
            fields=fields,
            faults=said,
            wrong=[(name, called.get(name, ""), text) for name, text in said.items()],
            clock=(
                SANDBOX_TIME,
                typed.get(SANDBOX_TIME, (written("moment", format_instant(visit.now)),))[0],
            ),
        )
        made.status_code = 422 if faults else 200
        return made

    def review(
        self, visit: Visit, path: str, events: Sequence[Ready], typed: Typed, at: datetime
    ) -> Response:
        """Everything that will be signed, read from what is signed."""
        time = {"time": format_instant(at)} if visit.ledger.is_sandbox else {}
        told = [{"type": one.type, "subject": one.subject, "data": one.data} for one in events]
        types = dict.fromkeys(one.type for one in events)
        names: dict[str, str] = {}
        persons: dict[Person, None] = {}
        for event in events:
            known, fields = _shown(visit, event)
            names |= known.called(event.data) | dict(chosen(fields))
            persons |= dict.fromkeys(persons_in(fields))
        return self.page(
            "several.html",
            f"{ROOT}/{visit.code}/{path}",
            visit.read,
            visit.ledger,
            code=visit.code,
            speaker=visit.source,
            back=path,
            typed=typed,
            many=len(told),
            events=json.dumps([{**one, **time} for one in told], ensure_ascii=False),
            called=json.dumps({one: _called(one, self.language) for one in types}),
            labels=json.dumps({one: _labels(one, english=visit.speech.english) for one in types}),
            names=json.dumps(names, ensure_ascii=False),
            persons=tuple(persons),
        )


def _group(visit: Visit, name: str) -> Group:
    known = groups(visit.tasks(visit.now))
    group: Group = found(next((one for one in known if one.name == name), None), name)
    return group


def _called(wire_type: str, language: str) -> str:
    name = event_name(wire_type, language)
    return f"{name[:1].upper()}{name[1:]}"


def _labels(wire_type: str, *, english: bool) -> Mapping[str, str]:
    shapes = shapes_of(CONTRACTS[wire_type].data)
    return {one.name: one.words.en if english else one.words.vi for one in shapes}


def _shown(visit: Visit, event: Ready) -> tuple[Names, tuple[Field, ...]]:
    """An event's fields as they would be typed, and the names of its year."""
    names = Names(visit.ledger, visit.read, visit.speech, event.subject, visit.now)
    shapes = shapes_of(CONTRACTS[event.type].data)
    typed = as_typed(shapes, event.data)
    writer = FormWriter(
        visit.speech.english, names.of, names.word, names.heading, typed, spare=0, own=names.own
    )
    return names, writer.fields(shapes)
