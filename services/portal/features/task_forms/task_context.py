"""The template variables that a task's form and its review share."""

from typing import Any

from services.portal.core.desk.request_context import (
    DeskRequest,
)
from services.portal.core.desk.tasks import Task
from services.portal.features.conference.conference import (
    cycle_with_open_conference,
    is_conference_task,
)
from services.portal.features.corrections.remedies import supports_corrections
from services.portal.features.dossiers.dossiers import SECTION_BY_EVENT
from services.portal.features.secret_ballots.secret_drafts import (
    ELECTION_DRAFTED,
)
from services.reporting.read_models.log.timeline import find_timeline_entry
from thidua.contracts import upcast
from thidua.contracts.ballots import BallotOpened, ConferenceConvened
from thidua.contracts.remedies import REMEDIES, Remedy
from thidua.contracts.subject import parse_subject
from thidua.contracts.units import ScoringClosed
from thidua.words.mending import mending
from thidua_server.rules.meetings import is_by_election


def correction_help_context(desk_request: DeskRequest, task: Task) -> dict[str, Any]:
    """Return the template variables that explain how the task's event can later be corrected or withdrawn."""
    data = task.original.data if task.original else upcast(task.offer.data)
    remedy = REMEDIES.get(type(data))
    note = mending(task.event_name, english=desk_request.formatter.english)
    if task.original is not None:
        note = ""
    elif remedy is not None and supports_corrections(desk_request.ledger, type(data)):
        t = desk_request.formatter.t
        note = (
            f"{t('Thời hạn sửa', 'Mistakes can be put right')}: {t(*remedy.until)}"
            if isinstance(remedy, Remedy)
            else t(*remedy.reason)
        )
        if task.event_name == ScoringClosed.word():
            note = t(
                "Chốt xong, chỉ cơ quan chủ trì mở lại được việc chấm điểm, khi năm thi đua chưa kết thúc.",
                "Only the authority can reopen scoring, and only while the year is open.",
            )
    return {
        "mending": note,
        "remedy": remedy,
        "has_remedies": remedy is not None
        and supports_corrections(desk_request.ledger, type(data)),
        "original": task.original
        and find_timeline_entry(desk_request.read, position=task.original.position),
    }


def back_links(desk_request: DeskRequest, task: Task) -> dict[str, str | bool | None]:
    """
    Return the template variables for the links that lead back from a task's form.

    They name the cycle of the conference page and of the dossier page, where those apply, and say whether to
    link to the page for entering events on other units' behalf.
    """
    subject = task.offer.subject
    meeting = (
        cycle_with_open_conference(desk_request.read, subject) if is_conference_task(task) else None
    )
    return {
        # The conference page shows a secret ballot's progress even if no conference is convened.
        "meeting": meeting or (subject if task.event_name == ELECTION_DRAFTED else None),
        "awards": subject if task.event_name in SECTION_BY_EVENT else None,
        "records_for_others": parse_subject(subject).is_cycle
        and bool(desk_request.ledger.frame(subject).recording.units_granted_to(desk_request.code)),
    }


def by_election_context(desk_request: DeskRequest, task: Task) -> dict[str, Task | None]:
    """Return the task that convenes a meeting, if *task* holds a by-election without one."""
    data = task.offer.data
    cycle = task.offer.subject
    if task.original or not isinstance(data, BallotOpened) or data.conference:
        return {"convening": None}
    if not is_by_election(data.about, data.for_year, parse_subject(cycle).year):
        return {"convening": None}
    tasks = desk_request.tasks(desk_request.now, cycle)
    convening = (one for one in tasks if isinstance(one.offer.data, ConferenceConvened))
    return {"convening": next(convening, None)}


def cluster_terminology_context(task: Task) -> dict[str, str]:
    """Return the template variables that make a page use the terminology of the task's cluster."""
    subject = task.offer.subject
    return (
        {"cluster": parse_subject(subject).cluster_path} if parse_subject(subject).is_cycle else {}
    )
