"""The cells of the year's conference itself: its date and place, who presided and attended, and whether it has closed."""

from collections.abc import Iterator, Sequence
from datetime import datetime, time, timedelta
from typing import Any, Final

from services.ballots import queries as ballots
from services.portal.core.desk.task_seasons import early_conference_notice
from services.portal.core.workspace.cells import Cell, is_row_filled
from services.portal.core.workspace.editor import AUTHORITY, OFFICER, YearEditor
from services.portal.core.workspace.facts import Fact, Fault
from thidua.clock import LOCAL, start_of_local_day
from thidua.contracts import EventData
from thidua.contracts import ballots as b
from thidua.words.codes import Word
lazy from services.portal.core.workspace.recorded import RecordedItem
lazy from thidua.contracts.rulebook import Question

_USUAL_START: Final = time(8)
_SHORTEST_MEETING: Final = timedelta(hours=1)
"""A chair who convenes a few minutes late has yet to hold the conference."""
_NO_REASON: Final = "không nêu lý do"
"""The judge requires a reason if a deputy presides, and the minutes print it."""
_TEXTS: Final = {
    "discussion": Word("Ý kiến thảo luận", "Discussion"),
    "conclusions": Word("Kết luận", "Conclusions"),
}


class Session:
    """The conference as a draft changes it. Until it has a date, only ``day``, ``time`` and ``place`` exist."""

    def __init__(self, year: YearEditor) -> None:
        t, self._today = year.t, year.today
        self.day = Cell()
        state = self.state(year)
        self._known = known = state.conference
        self.name = known.name if known else state.unused_name("hoi-nghi")
        recorded = ballots.YearEndState(year.request.ledger.ballots, year.cycle, year.request.now)
        meeting = recorded.conference or ballots.Conference(self.name)
        self.is_by_election = not state.reviews_year(meeting) and not recorded.reviews_year(meeting)
        """Whether the tab holds a meeting that fills this year's vacant seats, because nothing else can be decided yet."""
        self._convened = old = self.find(year, b.ConferenceConvened)
        self.opened = self.find(year, b.ConferenceOpened)
        starts, lock = old and old.data.starts.astimezone(LOCAL), year.lock_reason(OFFICER, old)
        self.day = year.cell(
            "hoi-nghi/ngay",
            "day",
            t("Ngày họp", "Date"),
            starts and starts.date(),
            lock,
            recorded_item=old,
            is_required=self.opened is not None,
        )
        self.time = year.cell(
            "hoi-nghi/gio",
            "time",
            t("Giờ bắt đầu", "Starting time"),
            starts and starts.time(),
            lock,
            recorded_item=old,
            default=f"{_USUAL_START:%H:%M}",
        )
        place = old and old.data.place
        self.place = year.cell(
            "hoi-nghi/dia-diem", "line", t("Địa điểm", "Place"), place, lock, recorded_item=old
        )
        self._held_on = self.day.value if self.day.value and self.day.value <= year.today else None
        early = early_conference_notice(year.request, year.ledger, year.cycle)
        self.is_early = old is None and early is not None
        """Whether nobody has convened the conference, and its season has not begun."""
        self.is_new = old is None and not self.is_early and self._is_over(year.request.now)
        """Whether the draft enters a conference that has taken place and is not in the log yet."""
        if self.day.value is not None:
            self._add_meeting_cells(year)

    def _is_over(self, now: datetime) -> bool:
        """Return whether the entered date and time are past. The default time is no evidence of that."""
        if self._held_on is None:
            return False
        if self._held_on < self._today:
            return True
        if self.time.value is None:
            return False
        return datetime.combine(self._held_on, self.time.value, LOCAL) + _SHORTEST_MEETING <= now

    def _add_meeting_cells(self, year: YearEditor) -> None:
        t, state = year.t, self.state(year)
        # A unit that has left since still presided on that day.
        self._known = known = state.conference
        self._chair, self._officers = state.chair, state.officers
        self._former_officers = state.former_officers
        self.presiding = self._presiding_cell(year)
        self.by: str = self.presiding.value or OFFICER
        self.lock_reason = year.lock_reason(self.by)
        self.reason = self._reason_cell(year)
        self._opened_on = year.date_cell(
            "hoi-nghi/ngay-khai-mac",
            t("Ngày khai mạc, biểu quyết", "Date of the opening and the votes"),
            self.by,
            self.opened,
            Cell(label=self.day.label, value=self.day.value if self.opened else self._held_on),
        )
        closing = self.find(year, b.ConferenceClosed) if known and known.state == "closed" else None
        self.closed = year.cell(
            "hoi-nghi/be-mac",
            "yes",
            t("Hội nghị đã bế mạc", "The conference has closed"),
            closing is not None,
            year.lock_reason(self.by, closing),
            recorded_item=closing,
            suggested=self.is_new or None,
        )
        self._attended = self.find(year, b.AttendanceRecorded)
        self.attendance = self._attendance_cells(year, state.members)
        # The judge reads the signer's own list against the members on the day of signing.
        is_own = not self._attended and year.actor_code(self.by) == year.request.code
        today = ballots.YearEndState(year.ledger.ballots, year.cycle, year.request.now)
        self._joined_since = [
            year.formatter.name(unit)
            for unit in today.members
            if is_own and unit not in state.members
        ]
        old = self._proceedings = self.find(year, b.ProceedingsRecorded)
        self.texts = {
            name: year.cell(
                f"hoi-nghi/{name}",
                "text",
                t(*label[:2]),
                old and getattr(old.data, name),
                year.lock_reason(self.by, old),
                recorded_item=old,
            )
            for name, label in _TEXTS.items()
        }

    def _presiding_cell(self, year: YearEditor) -> Cell:
        t, old, recorded = year.t, self.opened, self._known and self._known.presiding
        lock = year.lock_reason(AUTHORITY) if old else year.lock_reason(OFFICER)
        if old and year.is_editable and (old.signer or old.event.unit != recorded):
            lock = t(
                "Đơn vị đã tự ký việc chủ trì. Muốn đổi, Cụm trưởng hoặc Cụm phó nhận chủ trì ở màn hình hội nghị.",
                "This unit signed as presiding. To change that, the chair or a deputy takes over on the conference screen.",
            )
        usual = self._chair if old else year.actor_code(OFFICER, self.day.value)
        units = (*self._officers, *([recorded] if recorded else []))
        return year.copied_cell(
            "hoi-nghi/chu-tri",
            "choice",
            t("Chủ trì", "Presiding"),
            recorded,
            lock,
            Cell(label=t("Cụm trưởng", "Chair"), value=usual),
            recorded_item=old,
            options={unit: year.formatter.name(unit) for unit in units},
        )

    def _reason_cell(self, year: YearEditor) -> Cell:
        """Return why the chair did not preside. The cell exists only if it is needed or the draft fills it."""
        key, old = "hoi-nghi/ly-do-chu-tri", self.opened
        recorded = old and old.data.chair_absent
        # A term can be ended with effect from a day on which the chair still presided.
        opened_as_chair = old is not None and not recorded and self.by in self._former_officers
        if (self.by in {self._chair, OFFICER} or opened_as_chair) and key not in year.draft:
            return Cell()
        return year.cell(
            key,
            "line",
            year.t("Lý do Cụm trưởng không chủ trì", "Why the chair did not preside"),
            None if recorded == _NO_REASON else recorded,
            self.presiding.lock_reason,
            recorded_item=old,
            default=_NO_REASON,
            is_prose=True,
        )

    def _attendance_cells(self, year: YearEditor, members: Sequence[str]) -> dict[str, Cell]:
        """Return who attended. A new conference suggests that everybody did."""
        t, old = year.t, self._attended
        options = {
            "present": t("Có mặt", "Present"),
            "remote": t("Trực tuyến", "Remote"),
            "absent": t("Vắng", "Absent"),
        }
        recorded = {unit: x for x in options for unit in getattr(old.data, x)} if old else {}
        cells, lock = {}, year.lock_reason(self.by, old)
        for unit in year.formatter.sort_as_listed({*members, *recorded}):
            key, label = (
                f"du-hop/{unit}",
                f"{year.formatter.name(unit)}: {t('dự họp', 'attendance')}",
            )
            if unit in members:
                suggested = "present" if self.is_new else None
                cells[unit] = year.cell(
                    key,
                    "choice",
                    label,
                    recorded.get(unit),
                    lock,
                    recorded_item=old,
                    suggested=suggested,
                    default="" if lock or (old and unit not in recorded) else options["absent"],
                    assumption=t(
                        "Tôi đã đối chiếu với danh sách điểm danh",
                        "I have compared this with the attendance list",
                    ),
                    options=options,
                )
            else:
                cells[unit] = year.copied_cell(
                    key,
                    "choice",
                    label,
                    recorded[unit],
                    lock,
                    Cell(),
                    recorded_item=old,
                    options=options,
                )
        return cells

    def state(self, year: YearEditor) -> ballots.YearEndState:
        """Return the conference and its results, with the events planned so far, as on the day of the conference."""
        day = self.day.value
        at = start_of_local_day(day) if day and day <= self._today else year.request.now
        return ballots.YearEndState(year.ledger.ballots, year.cycle, at)

    def agenda_item(self, year: YearEditor, question: Question) -> ballots.AgendaItem:
        """Return the voting on a title, or on an office of the year for which this meeting elects."""
        return self.state(year).agenda_item(question, is_by_election=self.is_by_election)

    def election_year(self, year: YearEditor) -> int:
        return year.frame.year if self.is_by_election else year.frame.year + 1

    def find[E: EventData](self, year: YearEditor, kind: type[E]) -> RecordedItem[E] | None:
        return year.recorded.find(kind, conference=self.name)

    def act(
        self,
        at: Sequence[Cell],
        kind: type[EventData],
        old: RecordedItem[EventData] | None = None,
        /,
        **values: Any,
    ) -> Fact:
        """Return an act of the presiding unit. It bears the date of the opening, and moves with that."""
        values = {"conference": self.name, **values}
        return Fact(at, kind, self.by, values, old, self._opened_on.value, has_own_date=False)

    def convening(self) -> Iterator[Fact]:
        day, cells = self.day.value, [self.day, self.time, self.place]
        if is_row_filled(*cells):
            starts = day and datetime.combine(day, self.time.value or _USUAL_START, LOCAL)
            values = {"conference": self.name, "starts": starts, "place": self.place.value}
            old = self._convened
            # A conference that was entered afterwards is convened on its own day.
            is_same_day = old is None or old.day == old.data.starts.astimezone(LOCAL).date()
            stated = self._held_on if is_same_day else None
            needs = [self.day, self.place]
            yield Fact(
                cells,
                b.ConferenceConvened,
                OFFICER,
                values,
                self._convened,
                stated,
                required_cells=needs,
            )

    def attending(self, year: YearEditor) -> int:
        """Return how many of the units that may vote attend, as the cells say."""
        units = {x for x, cell in self.attendance.items() if cell.value in {"present", "remote"}}
        return len(self.state(year).voters & units)

    def meeting(self, approved: Cell | None) -> Iterator[Fact | Fault]:
        """Yield the opening and the attendance. Any value of the meeting opens it, or resumes it after an adjournment."""
        cells = [*self.attendance.values(), *self.texts.values(), self.closed]
        is_typed = any(cell.is_changed and cell.value for cell in (*cells, approved or Cell()))
        if self._known and self._known.state == "adjourned":
            if is_typed:
                yield self._opening(None, cells)
        elif self.opened or is_typed:
            yield self._opening(self.opened, cells)
        if self.by not in (*self._officers, OFFICER) and not self.presiding.lock_reason:
            message = Word(
                "Đơn vị chủ trì phải là Cụm trưởng hoặc Cụm phó; hãy chọn lại.",
                "The chair or a deputy has to preside; choose again.",
            )
            yield Fault(self.presiding, message)
        if self.by == self._chair and self.reason.is_changed and self.reason.value:
            message = Word(
                "Cụm trưởng chủ trì thì không cần lý do; hãy xóa ô này.",
                "No reason is needed if the chair presides; empty this cell.",
            )
            yield Fault(self.reason, message)
        listed = {x: cell for x, cell in self.attendance.items() if cell.value or not cell.is_copy}
        if self._attended or any(cell.value for cell in listed.values()):
            if names := ", ".join(self._joined_since):
                message = Word(
                    f"{names} tham gia sau ngày họp, mà nội dung đơn vị tự ký thì mang ngày hôm nay. Hãy nhờ cơ quan chủ trì nhập hội nghị này.",
                    f"{names} joined after this date, and what you sign yourself bears today's. Ask the authority to enter this conference.",
                )
                yield Fault(self.day, message)
            lists = {
                status: [x for x, cell in listed.items() if (cell.value or "absent") == status]
                for status in ("present", "remote", "absent")
            }
            # Nobody has said whether a member that was added since attended.
            added = [cell for cell in listed.values() if self._attended and not cell.recorded_text]
            at = [*self.attendance.values()]
            yield self.act(at, b.AttendanceRecorded, self._attended, **lists)._replace(
                required_cells=added
            )

    def _opening(self, old: RecordedItem[EventData] | None, cells: Sequence[Cell]) -> Fact:
        absence = self.reason.value or _NO_REASON
        return Fact(
            [
                self.presiding,
                *([self.reason] if self.reason.key else []),
                *([self._opened_on] if old or self._opened_on.text else []),
                *([] if old else cells),
            ],
            b.ConferenceOpened,
            self.by,
            {"conference": self.name, "chair_absent": None if self.by == self._chair else absence},
            old,
            self._opened_on.value,
            correct_if_changed=self.by,
        )

    def proceedings(self) -> Iterator[Fact]:
        values = {name: cell.value for name, cell in self.texts.items()}
        if self._proceedings or any(values.values()):
            yield self.act(
                [*self.texts.values()], b.ProceedingsRecorded, self._proceedings, **values
            )

    def closing(self) -> Iterator[Fact]:
        if self.closed.value:
            yield self.act([self.closed], b.ConferenceClosed, self.closed.recorded_item)
