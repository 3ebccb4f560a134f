"""The page that lists the events submitted in one year or to the registry, with options to correct or withdraw each."""

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from datetime import date
from typing import Annotated, Final

from fastapi import APIRouter, Query, Response
from fastapi.responses import HTMLResponse

from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.remedy_labels import FINAL_RESULTS
from services.portal.core.desk.request_context import ROOT, DeskPages, DeskRequest
from services.portal.core.rendering import parameters as given
from services.portal.core.rendering.errors import require_found
from services.portal.features.corrections.blocking_entries import find_blocking_entry
from services.portal.features.corrections.remedies import (
    CorrectionOption,
    correction_options,
    superseding_tasks,
    supports_corrections,
)
from services.reporting.read_models.log.corrections import latest_event_per_item
from services.reporting.read_models.log.timeline import (
    TimelineEntry,
    find_timeline_entry,
    timeline_entries,
    timeline_entries_at_positions,
)
from services.reporting.read_models.typing_errors import list_typing_errors
from thidua.contracts.remedies import REMEDIES, NoRemedy, Remedy
from thidua.contracts.subject import parse_subject
from thidua.deciding.duties import subjects_of
from thidua.deciding.rule_versions import TABS_EDITABLE_SINCE
lazy from services.portal.core.desk.tasks import Task
lazy from services.portal.core.history_cache import ReadModelProvider
lazy from services.portal.core.ledger.ledger import LiveLedger
lazy from services.portal.core.rendering.renderer import Renderer
lazy from thidua.contracts.base import Role

_PAGE_SIZE: Final = 20
_Position = Annotated[int | None, Query(ge=1, le=2**53)]


def correction_pages(
    read_models: ReadModelProvider, renderer: Renderer, live: LiveLedger
) -> APIRouter:
    """Return the routes of the page that lists submitted events for correction or withdrawal."""
    routes = APIRouter(default_response_class=HTMLResponse, include_in_schema=False)
    for language, prefix in (("vi", ""), ("en", "/en")):
        routes.add_api_route(
            f"{prefix}{ROOT}/{{code}}/sua-sai",
            _CorrectionsPage(read_models, renderer, live, language).show,
        )
    return routes


@dataclass(frozen=True, slots=True)
class _Submission:
    """
    A recorded log entry with the user's options for correcting or withdrawing it.

    ``needs_activation`` is true if a newer version of the decision rules must be activated first.
    ``roles`` lists the roles that may correct, withdraw or supersede the event.
    """

    entry: TimelineEntry
    remedy: Remedy | None = None
    no_remedy: NoRemedy | None = None
    choices: tuple[CorrectionOption, ...] = ()
    superseding: tuple[tuple[Task, str], ...] = ()
    needs_activation: bool = False
    roles: tuple[Role, ...] = ()


class _CorrectionsPage(DeskPages):
    """The handler, for one language, of the page that lists submitted events."""

    def show(
        self,
        code: given.Code,
        *,
        nam: Annotated[str | None, Query(max_length=40)] = None,
        khac: bool = False,
        truoc: _Position = None,
        muc: _Position = None,
    ) -> Response:
        """
        Render the list of events that the user submitted.

        The query parameters are Vietnamese. *nam* selects the cycle or registry, and *truoc* the log position
        before which the list starts. *khac* lists other publishers' events instead, and *muc* shows a single
        entry.
        """
        with self.read_models.open_snapshot() as read:
            desk_request = self.build_request_context(code, read)
            fold = next(iter(desk_request.ledger.folds.values()))
            subjects = sorted(
                subjects_of(fold, desk_request.source, date.min), key=_newest_year_first_key
            )
            single = require_found(find_timeline_entry(read, position=muc), muc) if muc else None
            latest_own = timeline_entries(read, source=desk_request.source, most=1)
            usual = next(
                (entry.subject for entry in latest_own if entry.subject in subjects), subjects[0]
            )
            subject = (
                single.subject
                if single
                else require_found(
                    (nam or usual) if (nam or usual) in subjects else None, nam or ""
                )
            )
            latest = {row["position"]: row for row in latest_event_per_item(read, subject)}
            if single:
                entries = [single]
            elif khac:
                others = [
                    at
                    for at, row in latest.items()
                    if row["source"] != desk_request.source and (truoc is None or at < truoc)
                ]
                entries = list(
                    timeline_entries_at_positions(read, others[: _PAGE_SIZE + 1]).values()
                )
            else:
                entries = timeline_entries(
                    read,
                    subject=subject,
                    source=desk_request.source,
                    most=_PAGE_SIZE + 1,
                    before=truoc,
                )
            is_authority = desk_request.source.startswith("/authorities/")
            finals = [
                at for at, row in latest.items() if row["item"].partition(" ")[0] in FINAL_RESULTS
            ]
            if not is_authority or single or khac or truoc:
                finals = []
            listed = [entry for entry in entries[:_PAGE_SIZE] if entry.position not in finals]
            submissions = self._list_submissions(desk_request, listed, latest)
            # The full list shows the final results itself, above the entries that they block.
            blocking = (
                find_blocking_entry(desk_request, option.task.offer, option.refused)
                for submission in submissions
                for option in submission.choices
                if single and is_authority and option.is_blocked
            )
            return self.render_page(
                "remedies.html",
                f"{ROOT}/{code}/sua-sai",
                read,
                desk_request.ledger,
                code=code,
                subject=subject,
                subjects=subjects,
                typing_errors=list_typing_errors(read, subject),
                is_single=single is not None,
                of_others=khac,
                is_authority=is_authority,
                tables_reopen=desk_request.source
                == f"/authorities/{parse_subject(subject).authority}"
                and fold.version() >= TABS_EDITABLE_SINCE,
                submissions=submissions,
                blocking=next(filter(None, blocking), None),
                finals=self._list_submissions(
                    desk_request, timeline_entries_at_positions(read, finals).values(), latest
                ),
                earlier=entries[_PAGE_SIZE - 1].position if len(entries) > _PAGE_SIZE else None,
            )

    def _list_submissions(
        self, desk_request: DeskRequest, entries: Iterable[TimelineEntry], latest: Collection[int]
    ) -> list[_Submission]:
        return [
            self._build_submission(desk_request, entry, latest)
            for entry in entries
            if entry.outcome == "recorded"
        ]

    def _build_submission(
        self, desk_request: DeskRequest, entry: TimelineEntry, latest: Collection[int]
    ) -> _Submission:
        event = None if entry.replaced else self.live.recorded_event(entry.position)
        remedy = None if event is None else REMEDIES.get(type(event.data))
        if event is None or not isinstance(remedy, Remedy):
            return _Submission(entry, no_remedy=remedy if isinstance(remedy, NoRemedy) else None)
        is_replaceable = remedy.correctable or bool(remedy.withdrawn_by)
        roles = (
            *(event.data.ROLES if remedy.correctable else ()),
            *remedy.withdrawn_by,
            *(role for kind in remedy.superseded_by for role in kind.ROLES),
        )
        return _Submission(
            entry,
            remedy,
            choices=tuple(correction_options(desk_request, entry.position, event))
            if entry.position in latest
            else (),
            superseding=tuple(
                (task, task_title(task, desk_request.display_names(task)))
                for task in superseding_tasks(desk_request, event)
            ),
            needs_activation=is_replaceable
            and not supports_corrections(desk_request.ledger, type(event.data)),
            roles=tuple(dict.fromkeys(roles)),
        )


def _newest_year_first_key(subject: str) -> tuple[int, str]:
    """Return a sort key that puts the latest year first and the registry last."""
    return (-parse_subject(subject).year if parse_subject(subject).is_cycle else 0), subject
