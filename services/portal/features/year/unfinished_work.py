"""The work that is still open in a year, which the authority sees before closing it."""

from collections.abc import Iterator

from services.portal.core.desk.display_names import task_title
from services.portal.core.desk.tasks import available_tasks, publisher_source_uri
from services.portal.core.rendering.fragments import element, join
from services.portal.core.signing.findings import Question
from services.portal.features.year.step_tasks import STEP_EVENTS, STEP_OF_EVENT, task_for_step
from services.reporting.read_models.year.board import read_progress_board
from services.reporting.read_models.year.milestones import list_milestones
from thidua.contracts.subject import parse_subject
from thidua.contracts.units import CycleClosed
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.signing.review_checks import Rehearsed


def check_unfinished_work(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask before a year with unfinished work is closed. With other events, the recorded work would be out of date."""
    if len(rehearsed.events) != 1 or not any(rehearsed.new(CycleClosed)):
        return
    words = rehearsed.request.formatter
    work = unfinished_work(rehearsed.request, rehearsed.events[0].subject)
    lines = [
        element("li", element("strong", words.name(code)), f": {'; '.join(titles)}.")
        for code, titles in work.items()
    ]
    if lines:
        lead = words.t(
            "Năm thi đua còn việc chưa xong. Kết thúc năm thì các việc dưới đây không làm tiếp được, trừ khi cơ quan chủ trì mở lại năm.",
            "The year has unfinished work. Closing the year stops this work, unless the authority reopens the year.",
        )
        answer = words.t("Vẫn kết thúc năm", "Close the year nevertheless")
        yield Question(join(lead, element("ul", lines)), answer)


def unfinished_work(desk_request: DeskRequest, cycle: str) -> dict[str, list[str]]:
    """Return the titles of the steps that the authority, the cluster and each unit have not finished in a year."""
    subject = parse_subject(cycle)
    progress, word = read_progress_board(desk_request.read, cycle), desk_request.formatter.label
    reached = {item.milestone for item in list_milestones(desk_request.read, cycle)}
    work = {
        subject.authority: [
            word("milestone", name) for name in ("award", "notified") if name not in reached
        ]
    }
    work.setdefault(subject.cluster, []).extend(
        word("step", item.step) for item in progress.next if not item.units
    )
    for code in (subject.authority, *(row.unit for row in progress.rows)):
        available = available_tasks(
            desk_request.ledger,
            publisher_source_uri(desk_request.ledger, code) or "",
            desk_request.now,
            cycle,
            only=lambda offer: offer.is_required or offer.data.word() in STEP_EVENTS,
        )
        of_year = [item for item in available if item.offer.subject == cycle]
        cells = [cell for row in progress.rows if row.unit == code for cell in row.cells]
        # The rules go on offering a step that the progress board no longer asks for.
        needless = [
            task_for_step(of_year, code, cell)
            for cell in cells
            if cell.state == "not-needed" or cell.is_unsent
        ]
        titles = [
            task_title(item, desk_request.display_names(item))
            for item in of_year
            if item.offer.is_required
            and item.event_name != CycleClosed.word()
            and item not in needless
            and STEP_OF_EVENT.get(item.event_name) not in progress.idle
        ]
        titles += (
            word("step", cell.step)
            for cell in cells
            if cell.is_awaited
            and task_for_step(of_year, code, cell) is None
            and (cell.step != "dossier" or cell.due)
        )
        work[code] = list(dict.fromkeys([*titles, *work.get(code, ())]))
    return {code: titles for code, titles in work.items() if titles}
