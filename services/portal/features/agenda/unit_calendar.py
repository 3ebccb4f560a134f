"""The deadlines and meetings of one unit, taken from the progress board, its tasks and the read models."""

from collections.abc import Iterator
from datetime import date, datetime
from typing import Final

from services.portal.core.desk.request_context import ROOT, DeskRequest
from services.portal.features.agenda.calendar_file import CalendarEntry
from services.portal.features.home.cycle_view import CycleView, registries_and_cycles_of_unit
from services.portal.papers.dates import to_day
from services.reporting.read_models.conference.conferences import conferences
from services.reporting.read_models.inspections import inspections
from services.reporting.read_models.rulebook.rules import cycle_regulation
from thidua.clock import local_day, parse_instant
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.subject import parse_subject
from thidua.deciding.duties import YEARS

_EVENTS_WITH_OWN_ENTRY: Final = frozenset(
    {
        p.PledgeSent.word(),
        b.ClusterReportSubmitted.word(),
        p.ShortcomingMended.word(),
        u.CrossCheckRecordedV3.word(),
    }
)
"""The tasks whose deadline is already listed as a step of the cluster or as a meeting."""


def calendar_entries(request: DeskRequest) -> Iterator[CalendarEntry]:
    """Yield the calendar entries of the user's unit for recent and coming years, in all of its clusters."""
    earliest = local_day(request.now).year - YEARS
    for subject in registries_and_cycles_of_unit(request):
        if parse_subject(subject).is_cycle and parse_subject(subject).year >= earliest:
            view = CycleView(request, subject)
            if view.cycle_row.opened and view.own_progress_row is not None:
                cycle = _CycleCalendarBuilder(view)
                yield from cycle.steps()
                yield from cycle.cluster_steps()
                yield from cycle.shortcomings()
                yield from cycle.other_deadlines()
                yield from cycle.conferences()
                yield from cycle.visits()


class _CycleCalendarBuilder:
    """A builder of a unit's calendar entries for one year of a cluster."""

    def __init__(self, view: CycleView) -> None:
        self._view, self._code = view, view.request.code
        self._words = view.request.formatter.for_cycle(view.cycle)
        self._path = f"{self._words.root}{ROOT}/{self._code}/dieu-hanh/{view.cycle}"

    def steps(self) -> Iterator[CalendarEntry]:
        """
        Yield a calendar entry for the deadline of each of the unit's steps.

        A completed step is marked as done and has no alarm.
        """
        row, words = self._view.own_progress_row, self._words
        if not row:
            return
        for cell in (*row.cells, *row.periods):
            is_done = not cell.is_awaited and cell.state != "missed"
            # Another unit does the cross-check, and only a proposed unit has a dossier.
            is_others = cell.step == "cross-check" or (
                cell.step == "dossier" and not (is_done or cell.due)
            )
            if cell.until is None or cell.state == "not-needed" or cell.is_unsent or is_others:
                continue
            name = (
                words.terms.period(cell.period) if cell.period else words.label("step", cell.step)
            )
            if cell.empty and not is_done:
                name = words.content_task_name(name)
            if cell.returned:
                name = words.returned_dossier_name()
            key = f"step/{cell.step}/{cell.period or ''}"
            yield self._build_deadline_entry(
                key, name, date.fromisoformat(cell.until), is_done=is_done
            )

    def cluster_steps(self) -> Iterator[CalendarEntry]:
        """Yield a calendar entry for the deadline of each step that the cluster's officers take."""
        view = self._view
        rules = cycle_regulation(view.request.read, view.cycle)
        if rules is None or not view.is_officer:
            return
        pending = {step.step for step in view.progress_board.next if view.is_running}
        for step, deadline in (
            ("pledge-sent", rules.deadlines.pledge_sent),
            ("cluster-report", rules.deadlines.cluster_report),
        ):
            is_done = step in view.milestones
            if deadline and (is_done or step in pending):
                name = self._words.label("step", step)
                yield self._build_deadline_entry(
                    f"step/{step}/", name, deadline.last_day, is_done=is_done
                )

    def shortcomings(self) -> Iterator[CalendarEntry]:
        """Yield a calendar entry for each day by which the unit must fix what an inspection found."""
        view, name = self._view, self._words.label("step", "shortcoming")
        days = {
            found["until"]
            for row in view.request.read.rows(inspections, cycle=view.cycle)
            for found in row["shortcomings"] or ()
            if found["of"] == self._code and found["until"]
        }
        pending = {
            step.until
            for step in view.progress_board.next
            if step.step == "shortcoming" and self._code in step.units
        }
        for day in sorted(days if view.is_running else days - pending):
            yield self._build_deadline_entry(
                f"step/shortcoming/{day}", name, date.fromisoformat(day), is_done=day not in pending
            )

    def other_deadlines(self) -> Iterator[CalendarEntry]:
        """Yield a calendar entry for each other task that has a deadline, as long as it is open."""
        view, row = self._view, self._view.own_progress_row
        if not view.is_running or row is None:
            return
        listed = [view.task_for_own_step(cell) for cell in (*row.cells, *row.periods) if cell.until]
        for task in view.required_tasks:
            if task.until and task not in listed and task.event_name not in _EVENTS_WITH_OWN_ENTRY:
                title = view.task_title(task)
                yield self._build_deadline_entry(
                    f"task/{task.name}", title, task.last_day or task.until
                )

    def conferences(self) -> Iterator[CalendarEntry]:
        """Yield a calendar entry for each conference, and another for its continuation if it was adjourned."""
        t = self._words.t
        for row in self._view.request.read.rows(conferences, cycle=self._view.cycle):
            titles = {
                "starts": t("Hội nghị", "Conference"),
                "resumes": t("Hội nghị họp lại", "Conference resumes"),
            }
            for column, title in titles.items():
                if row[column] and self._is_member_on(row[column]):
                    yield CalendarEntry(
                        f"{self._view.cycle}/conference/{row['conference']}/{column}",
                        self._format_entry_title(title),
                        parse_instant(row[column]),
                        self._path,
                        place=row["place"] or "",
                        details="\n".join(row["agenda"] or ()),
                    )

    def visits(self) -> Iterator[CalendarEntry]:
        """Yield calendar entries for the score checks and inspections that the unit carries out or undergoes."""
        view, words = self._view, self._words
        for team in view.cross_check_teams:
            is_involved = self._code in (*team["members"], *team["checks"])
            if is_involved and self._is_member_on(team["starts"]):
                title = (
                    words.t("Đi chấm điểm chéo", "Cross-check of other units")
                    if self._code in team["members"]
                    else words.t("Đoàn chấm điểm chéo đến đơn vị", "Cross-check of your unit")
                )
                yield CalendarEntry(
                    f"{view.cycle}/team/{team['team']}",
                    self._format_entry_title(title),
                    date.fromisoformat(team["starts"][:10]),
                    self._path,
                    last_day=date.fromisoformat(team["ends"]) if team["ends"] else None,
                    place=team["place"] or "",
                    details=self._describe_visit_participants(team["lead"], team["checks"]),
                )
        for row in view.request.read.rows(inspections, cycle=view.cycle):
            if not row["starts"] or not self._is_member_on(row["starts"]):
                continue
            if self._code in (*row["members"], *row["inspected"], row["lead"]):
                yield CalendarEntry(
                    f"{view.cycle}/inspection/{row['inspection']}",
                    self._format_entry_title(words.t("Kiểm tra phong trào thi đua", "Inspection")),
                    date.fromisoformat(row["starts"]),
                    self._path,
                    place=row["place"] or "",
                    details=self._describe_visit_participants(row["lead"], row["inspected"]),
                )

    def _describe_visit_participants(self, lead: str, visited: list[str]) -> str:
        t, name = self._words.t, self._words.name
        units = ", ".join(map(name, visited))
        return f"{t('Chủ trì', 'Led by')}: {name(lead)}\n{t('Đơn vị', 'Units')}: {units}"

    def _is_member_on(self, moment: str) -> bool:
        view = self._view
        return self._code in view.request.ledger.active_members(view.cycle, to_day(moment))

    def _build_deadline_entry(
        self, key: str, name: str, when: date | datetime, *, is_done: bool = False
    ) -> CalendarEntry:
        prefix = self._words.t("Đã xong", "Done") if is_done else self._words.t("Hạn cuối", "Due")
        return CalendarEntry(
            f"{self._view.cycle}/{key}",
            self._format_entry_title(f"{prefix}: {name}"),
            when,
            self._path,
            has_alarm=not is_done and self._view.is_running,
        )

    def _format_entry_title(self, text: str) -> str:
        return f"{text} ({self._words.cycle_name(self._view.cycle)})"
