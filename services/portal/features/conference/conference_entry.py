"""The form that enters a whole conference in the log at once. It produces the events that are still missing, in agenda order."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from services.portal.core.forms.form_parsing import parse_local_datetime
from services.portal.features.conference.conference_pledge import NextYearPledgeForm
from services.portal.features.conference.conference_votes import VoteRecordForm
from services.reporting.projections.conference.conferences import list_conferences
from thidua.clock import LOCAL, parse_instant
from thidua.contracts import ballots as b
from thidua.excel.cells import CellFaultError
from thidua.text import display_date

if TYPE_CHECKING:
    from datetime import datetime

    from services.portal.core.signing.entry_form import PaperRecordForm
    from thidua.contracts import EventData

_MAX_TEXT: Final = 8000
_ATTENDANCE: Final = ("present", "remote", "absent")


class ConferenceRecordForm:
    """
    The form that enters a cluster's year-end conference in the log.

    ``presiders`` lists the chair and deputy units on whose behalf the user may submit events; the form is
    unavailable if there is none. ``recorded`` is what the log already holds about the conference. Only what
    the log lacks is submitted, so the form can be signed several times: during a live conference, or to
    continue after a failure.
    """

    def __init__(self, form: PaperRecordForm) -> None:
        self.form, year = form, form.year_end_state
        conference = year.conference
        self.name = conference.name if conference else year.unused_name("hoi-nghi")
        self.has_opened = conference is not None and conference.state in {"open", "closed"}
        presiding = conference.presiding if conference and self.has_opened else None
        officers = (presiding,) if presiding else year.officers
        self.presiders = tuple(unit for unit in officers if form.can_act_for(unit))
        known = list_conferences(form.request.read, form.cycle)
        self.recorded = next((item for item in known if item.conference == self.name), None)
        self.votes = VoteRecordForm(form, self.name, self._add_session_event)
        self.pledge = NextYearPledgeForm(form)
        self.attendance: b.AttendanceRecorded | None = None
        self._prefill_form()

    @property
    def presiding_unit(self) -> str:
        """The unit that presides over the conference, in whose name the form's events are submitted."""
        chosen = self.form.raw_input("presiding")
        return chosen if chosen in self.presiders else self.presiders[0]

    def _prefill_form(self) -> None:
        form, recorded = self.form, self.recorded
        if recorded is not None and recorded.starts:
            starts = parse_instant(recorded.starts).astimezone(LOCAL)
            form.prefill("day", display_date(starts.date()))
            form.prefill("time", f"{starts:%H:%M}")
            for name in ("place", "discussion", "conclusions"):
                form.prefill(name, getattr(recorded, name) or "")
            for status in _ATTENDANCE:
                for unit in getattr(recorded, status):
                    form.prefill(f"attendance/{unit}", status)
        for unit in form.year_end_state.members:
            form.prefill(f"attendance/{unit}", "present")
        form.prefill("time", "08:00")
        form.prefill("presiding", *self.presiders[:1])
        form.prefill("closed", "yes")

    def plan_events(self, *, is_submitted: bool) -> None:
        """Prepare the submitted form's events that the log still lacks, and find the votes that the form must ask about."""
        if is_submitted:
            self._plan_convening_event()
            self._record_attendance()
        self.votes.plan_titles()
        # The outgoing chair can draft next year's pledge only until its successor is elected.
        self.pledge.plan_draft()
        self.votes.plan_offices()
        self.pledge.plan_signatures(self.attendance.absent if self.attendance else ())
        if is_submitted:
            self._record_proceedings()

    def _plan_convening_event(self) -> None:
        form, recorded = self.form, self.recorded
        form.day, place = form.parse_past_date("day"), form.parse_text("place", required=True)
        starts = self._read_start_time()
        if form.day is None or starts is None or place is None:
            return
        form.document_field = "scan"
        cited = f"Biên bản hội nghị ngày {display_date(form.day)}"
        form.document = form.parse_field("scan", "file") or cited
        agenda = tuple(recorded.agenda) if recorded else ()
        convened = b.ConferenceConvened(
            conference=self.name, starts=starts, place=place, agenda=agenda
        )
        if form.year_end_state.conference is None:
            form.plan_event("day", convened, self.presiding_unit)
        elif recorded and (parse_instant(recorded.starts or ""), recorded.place) != (starts, place):
            reason = "Ghi lại thời gian, địa điểm theo thực tế hội nghị"
            form.plan_event("day", convened, self.presiding_unit, correction=reason)

    def _read_start_time(self) -> datetime | None:
        form = self.form
        if form.day is None:
            return None
        try:
            return parse_local_datetime(f"{form.raw_input('time')} {display_date(form.day)}")
        except CellFaultError:
            form.add_field_error(
                "time", "Cần giờ bắt đầu, ví dụ 08:00.", "Enter a time such as 08:00."
            )
            return None

    def _record_attendance(self) -> None:
        form, year = self.form, self.form.year_end_state
        present, remote = (
            tuple(unit for unit in year.members if form.raw_input(f"attendance/{unit}") == status)
            for status in _ATTENDANCE[:2]
        )
        absent = tuple(unit for unit in year.members if unit not in {*present, *remote})
        self.attendance = b.AttendanceRecorded(
            conference=self.name, present=present, remote=remote, absent=absent
        )
        if self.presiding_unit in absent:
            message = ("Đơn vị chủ trì phải có mặt.", "The presiding unit must attend.")
            form.add_field_error(f"attendance/{self.presiding_unit}", *message)
        conference, recorded = year.conference, self.recorded
        if (
            conference is None
            or conference.state != "closed"
            or (year.ranking and year.ranking.version != year.approved_ranking_version)
            or (recorded and ({*present}, {*remote}) != ({*recorded.present}, {*recorded.remote}))
        ):
            self._plan_opening()

    def _plan_opening(self) -> None:
        """Prepare the events that must precede any vote: the conference's opening, its attendance and its acceptance of the ranking."""
        form, unit = self.form, self.presiding_unit
        conference = form.year_end_state.conference
        if conference is not None and conference.state == "closed":
            reopening = b.BallotEventWithdrawn(
                event=b.ConferenceClosed.word(),
                item={"conference": self.name},
                reason="Ghi bổ sung nội dung hội nghị",
            )
            form.plan_event("day", reopening, unit)
        elif conference is not None and conference.state != "open":
            absence = (
                None
                if unit == form.year_end_state.chair
                else form.formatter.terms.say("Cụm trưởng vắng mặt")
            )
            form.plan_event(
                "day", b.ConferenceOpened(conference=self.name, chair_absent=absence), unit
            )
        year, attendance = form.year_end_state, self.attendance
        if year.conference is None or attendance is None:
            return
        was_remote = set(self.recorded.remote) if self.recorded else set()
        attending = frozenset((*attendance.present, *attendance.remote))
        if (attending, set(attendance.remote)) != (year.conference.attending, was_remote):
            form.plan_event("attendance", attendance, unit)
        if year.ranking is None or not self.has_quorum:
            return
        version = year.ranking.version
        if year.conference.accepted != version:
            form.plan_event("day", b.ScoresAccepted(conference=self.name, ranking=version), unit)
        if year.approved_ranking_version != version:
            form.plan_event("day", b.RankingApproved(conference=self.name, ranking=version), unit)

    @property
    def quorum(self) -> int:
        """The number of voting members that must attend the conference."""
        rulebook = self.form.plan.ledger.shared_cycle_state(self.form.cycle).rulebook
        return (
            rulebook.voting.quorum.needed(len(self.form.year_end_state.voters)) if rulebook else 0
        )

    @property
    def has_quorum(self) -> bool:
        """Whether the attendance entered in the form reaches the conference's quorum."""
        absent = self.attendance.absent if self.attendance else ()
        return len(self.form.year_end_state.voters.difference(absent)) >= self.quorum

    def _add_session_event(self, field: str, data: EventData) -> bool:
        """Add to the batch an event of the presiding unit that is valid only while the conference is open."""
        conference = self.form.year_end_state.conference
        if conference is not None and conference.state == "closed":
            self._plan_opening()
        return self.form.plan_event(field, data, self.presiding_unit)

    def _record_proceedings(self) -> None:
        form, recorded = self.form, self.recorded
        discussion, conclusions = (
            form.parse_text(name, _MAX_TEXT) for name in ("discussion", "conclusions")
        )
        before = (recorded.discussion, recorded.conclusions) if recorded else (None, None)
        if (discussion, conclusions) != before:
            proceedings = b.ProceedingsRecorded(
                conference=self.name, discussion=discussion, conclusions=conclusions
            )
            form.plan_event("discussion", proceedings, self.presiding_unit)
        conference = form.year_end_state.conference
        if form.is_ticked("closed") and conference is not None and conference.state == "open":
            form.plan_event("closed", b.ConferenceClosed(conference=self.name), self.presiding_unit)
