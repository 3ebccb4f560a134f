"""A unit's tasks as JSON, and its deadlines and meetings as a calendar. Both match the unit's home screen."""

import re
from collections.abc import Iterator
from datetime import date, datetime
from typing import Annotated, Final, Literal

from fastapi import APIRouter, Query, Request, Response
from pydantic import BaseModel, Field

from services.portal.core.api_responses import Answer
from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.request_context import ROOT, DeskPages, DeskRequest
from services.portal.core.desk.tasks import Task, sort_by_urgency
from services.portal.core.ledger.activation import pending_activations
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import NotFoundError
from services.portal.core.signing.activation_question import ACTIVATION_FIELD
from services.portal.features.agenda.calendar_file import MEDIA_TYPE, write_calendar
from services.portal.features.agenda.unit_calendar import calendar_entries
from services.portal.features.evidence.missing_files import MissingFile, missing_files
from services.portal.features.home.cycle_view import (
    current_cycle_views,
    registries_and_cycles_of_unit,
)
from thidua.contracts.subject import parse_subject
from thidua.contracts.units import EvidenceStoredV2, JudgeActivatedV2
lazy from services.portal.core.routing import Site
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.deciding.offers import Offer

Language = Annotated[Literal["vi", "en"], Query(alias="lang")]
_CODE: Final = re.compile(r"\S+")


class TaskFile(BaseModel):
    """A file that a resent event cites, and that the log does not list as stored after a restore."""

    sha256: str
    name: str = Field(description="Its name in the event, or else what it is evidence of")
    position: int = Field(description="The log position of the event that cites it")
    refusal: str | None = Field(description="The refusal code that an upload would get now, if any")


class UnitTask(BaseModel):
    """An event that a unit must or may submit now, or a file that it may upload again."""

    id: str = Field(description="Stays the same until the task is done")
    event: str = Field(description="The short name of the event type, such as `report-submitted`")
    subject: str
    ids: dict[str, str | int] = Field(
        default_factory=dict,
        description="The fields of the event's `data` that say what the task is about, such as `ballot`",
    )
    title: str
    required: bool
    due: bool = Field(description="Whether it is required and should be done now")
    overdue: bool
    last_day: date | None = Field(description="The last day, unless the deadline is a time of day")
    until: datetime | None = Field(description="The moment at which the deadline expires")
    url: str = Field(description="The path of its form")
    file: TaskFile | None = Field(
        default=None,
        description="The file to upload for `subject`, if `event` is `evidence-stored`",
    )


def agenda_api(site: Site) -> APIRouter:
    """Return the routes for a unit's tasks and calendar."""
    routes = APIRouter()

    def build_request(code: str, language: str, read: ReadSnapshot) -> DeskRequest:
        pages = DeskPages(site.read_models, site.renderer, site.live, language)
        return pages.build_request_context(code, read)

    @routes.get("/units/{code}/tasks", summary="Việc của một đơn vị / a unit's tasks")
    def tasks(code: given.Code, language: Language = "vi") -> Answer[list[UnitTask]]:
        """List what a unit or an authority must or may submit now, in all of its clusters, the most urgent first."""
        with site.read_models.open_snapshot() as read:
            request = build_request(code, language, read)
            available = [task for view in current_cycle_views(request) for task in view.tasks]
            for subject in registries_and_cycles_of_unit(request):
                if not parse_subject(subject).is_cycle:
                    available += request.tasks(request.now, subject)
            data = [*_describe_activation(request)]
            data += [_describe_task(request, task) for task in sort_by_urgency(available)]
            data += [_describe_upload(file) for file in missing_files(request, site.live)]
            ledger = request.ledger
            return Answer(position=ledger.position, sandbox=ledger.is_sandbox, data=data)

    @routes.get(
        "/units/{code}/calendar.ics",
        summary="Lịch của một đơn vị / a unit's calendar",
        response_class=Response,
        responses={200: {"content": {"text/calendar": {}}}},
    )
    def calendar(code: given.Code, http: Request, language: Language = "vi") -> Response:
        """Return a unit's deadlines and meetings. A members-only installation accepts a calendar token as `token`."""
        is_tls = "https" in (http.url.scheme, http.headers.get("x-forwarded-proto"))
        origin = f"{'https' if is_tls else 'http'}://{http.url.netloc}"
        with site.read_models.open_snapshot() as read:
            request = build_request(code, language, read)
            if not request.source.startswith("/units/"):
                raise NotFoundError(code)
            words, ledger = request.formatter, request.ledger
            content = write_calendar(
                f"{words.t('Thi đua', 'Emulation')}: {words.name(code)}",
                calendar_entries(request),
                owner=f"{ledger.log_name}/{code}",
                site=origin,
                changed=ledger.clock,
            )
        headers = {
            "cache-control": "no-cache",
            "content-disposition": f'attachment; filename="thi-dua-{code}.ics"',
        }
        return Response(content, media_type=MEDIA_TYPE, headers=headers)

    return routes


def _describe_task(request: DeskRequest, task: Task) -> UnitTask:
    is_required = task.offer.is_required
    return UnitTask(
        id=task.name,
        event=task.event_name,
        subject=task.offer.subject,
        ids=_fixed_ids(task.offer),
        title=task_title(task, request.display_names(task)),
        required=is_required,
        due=is_required and task.is_due,
        overdue=is_required and task.is_late(request.now),
        last_day=task.last_day,
        until=task.until,
        url=f"{request.formatter.root}{ROOT}/{request.code}/{task.name}",
    )


def _describe_activation(request: DeskRequest) -> Iterator[UnitTask]:
    """Yield the founding authority's task of activating the next judge version, which has a page of its own."""
    ledger = request.ledger
    pending = pending_activations(ledger)
    if not pending or request.source != f"/authorities/{ledger.root_authority}":
        return
    yield UnitTask(
        id=ACTIVATION_FIELD,
        event=JudgeActivatedV2.word(),
        subject=ledger.root_authority,
        ids={"service": pending[0].service, "version": pending[0].version},
        title=request.formatter.t("Áp dụng quy tắc mới", "Activate the new rules"),
        required=True,
        due=True,
        overdue=False,
        last_day=None,
        until=None,
        url=f"{request.formatter.root}{ROOT}/{request.code}/{ACTIVATION_FIELD}",
    )


def _fixed_ids(offer: Offer) -> dict[str, str | int]:
    """Return the codes and numbers that the user does not choose. Free text is left out, because it may be withheld."""
    fixed = offer.data.model_dump(mode="json", exclude=set(offer.asked), warnings=False)
    return {
        name: value
        for name, value in fixed.items()
        if type(value) is int or (isinstance(value, str) and _CODE.fullmatch(value))
    }


def _describe_upload(file: MissingFile) -> UnitTask:
    return UnitTask(
        id=file.task_name,
        event=EvidenceStoredV2.word(),
        subject=file.place.cycle,
        title=f"{file.title}. {file.advice}",
        required=False,
        due=False,
        overdue=False,
        last_day=None,
        until=None,
        url=file.url,
        file=TaskFile(
            sha256=file.sha256,
            name=file.name,
            position=file.citing.entry.position,
            refusal=file.place.refusal_code,
        ),
    )
