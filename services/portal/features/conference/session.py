"""The year's conference as a draft changes it: its date and place, the attendance, and whether it has closed."""

from __future__ import annotations

from datetime import datetime, time
from typing import TYPE_CHECKING, Final

from services.ballots import queries as ballots
from services.portal.core.workspace.cells import Cell, Heading, Row, Table
from services.portal.core.workspace.editor import OFFICER
from thidua.clock import LOCAL, start_of_local_day
from thidua.contracts import ballots as b

if TYPE_CHECKING:
    from collections.abc import Sequence
    from datetime import date

    from services.portal.core.workspace.planner import Planner
    from services.portal.core.workspace.recorded import Version
    from thidua.contracts import EventData

_USUAL_START: Final = time(8)


class Session:
    """
    The cells of the conference itself, and the planner of the presiding unit's acts.

    A closed conference is reopened for an act that needs it open, and :meth:`close` closes it again.
    """

    def __init__(self, year: Planner) -> None:
        t, self.year = year.t, year
        self.day: Cell = Cell()
        known = self.state.conference
        self.name = known.name if known else self.state.unused_name("hoi-nghi")
        self._convened = old = self.find(b.ConferenceConvened)
        starts, lock = old and old.data.starts.astimezone(LOCAL), year.lock(OFFICER, old)
        self.day = year.cell(
            "hoi-nghi/ngay",
            "day",
            t("Ngày họp", "Date"),
            starts and starts.date(),
            lock,
            version=old,
        )
        self.time = year.cell(
            "hoi-nghi/gio",
            "time",
            t("Giờ bắt đầu", "Starting time"),
            starts and starts.time(),
            lock,
            version=old,
            placeholder=f"{_USUAL_START:%H:%M}",
        )
        self.place = year.cell(
            "hoi-nghi/dia-diem",
            "line",
            t("Địa điểm", "Place"),
            old and old.data.place,
            lock,
            version=old,
        )
        presiding, officers = known and known.presiding, self.state.officers
        fixed = t(
            "Không đổi được sau khi hội nghị khai mạc.",
            "This cannot change once the conference has opened.",
        )
        self.presiding = year.cell(
            "hoi-nghi/chu-tri",
            "choice",
            t("Chủ trì", "Presiding"),
            presiding,
            lock or (fixed if presiding else ""),
            options={
                unit: year.formatter.name(unit)
                for unit in (*officers, *([presiding] if presiding else []))
            },
            suggested=year.actor(OFFICER, self.day.value) if self.is_new else None,
        )
        self.by: str = self.presiding.value or year.actor(OFFICER, self.day.value) or OFFICER
        self.lock = year.lock(self.by)
        self._closing = self.find(b.ConferenceClosed) if known and known.state == "closed" else None
        self.closed = year.cell(
            "hoi-nghi/be-mac",
            "yes",
            t("Hội nghị đã bế mạc", "The conference has closed"),
            self._closing is not None,
            year.lock(self.by, self._closing),
            version=self._closing,
            suggested=self.is_new or None,
        )

    @property
    def is_new(self) -> bool:
        """Whether the draft enters a conference that has taken place and is not in the log yet."""
        return (
            self._convened is None
            and self.day.value is not None
            and self.day.value <= self.year.today
        )

    @property
    def state(self) -> ballots.YearEndState:
        """The conference and its results, with the events planned so far, as on the day of the conference."""
        year, day = self.year, self.stated
        at = start_of_local_day(day) if day else year.request.now
        return ballots.YearEndState(year.plan.ledger.folds["ballots"], year.cycle, at)

    @property
    def stated(self) -> date | None:
        """The date of the acts that are recorded for the presiding unit."""
        day: date | None = self.day.value
        return day if day and day <= self.year.today else None

    def find(self, kind: type[EventData], **item: object) -> Version | None:
        return self.year.recorded.find(kind, conference=self.name, **item)

    def convene(self) -> None:
        """Plan the conference's date, time and place."""
        year, cells = self.year, [self.day, self.time, self.place]
        if any(cell.is_changed for cell in cells) and year.require(self.day, self.place):
            starts = datetime.combine(self.day.value, self.time.value or _USUAL_START, LOCAL)
            day = self.stated if self._convened is None else None
            year.replace(
                cells,
                self._convened,
                b.ConferenceConvened,
                OFFICER,
                day,
                conference=self.name,
                starts=starts,
                place=self.place.value,
            )

    def attendance_table(self) -> Table:
        """Return who attended, and plan it. A new conference suggests that everybody did."""
        t, year, old = self.year.t, self.year, self.find(b.AttendanceRecorded)
        options = {
            "present": t("Có mặt", "Present"),
            "remote": t("Trực tuyến", "Remote"),
            "absent": t("Vắng", "Absent"),
        }
        recorded = (
            {unit: status for status in options for unit in getattr(old.data, status)}
            if old
            else {}
        )
        cells = {
            unit: year.cell(
                f"du-hop/{unit}",
                "choice",
                f"{year.formatter.name(unit)}: {t('dự họp', 'attendance')}",
                recorded.get(unit),
                year.lock(self.by, old),
                version=old,
                options=options,
                suggested="present" if self.is_new else None,
            )
            for unit in year.formatter.sort_by_name({*self.state.members, *recorded})
        }
        if any(cell.is_changed for cell in cells.values()):
            lists = {
                status: [unit for unit, cell in cells.items() if (cell.value or "absent") == status]
                for status in options
            }
            self.publish([*cells.values()], b.AttendanceRecorded, conference=self.name, **lists)
        rows = [Row(year.formatter.name(unit), [cell]) for unit, cell in cells.items()]
        rulebook, voters = year.frame.rulebook, len(self.state.voters)
        needed = rulebook.voting.quorum.needed(voters) if rulebook else 0
        note = t(
            f"Cần ít nhất {needed}/{voters} đơn vị dự họp.",
            f"At least {needed} of {voters} units must attend.",
        )
        return Table(
            t("Điểm danh", "Attendance"),
            rows,
            [[Heading(t("Đơn vị", "Unit")), Heading(t("Dự họp", "Attendance"), fills=True)]],
            note,
        )

    def publish(self, at: Sequence[Cell], kind: type[EventData], /, **values: object) -> bool:
        """Plan an act of the presiding unit, after opening or reopening the conference if necessary."""
        year = self.year
        if not year.require(self.day, self.place) or not self._open(at):
            return False
        return year.replace(at, None, kind, self.by, self.stated, **values)

    def _open(self, at: Sequence[Cell]) -> bool:
        year, conference = self.year, self.state.conference
        if conference is None:
            return False
        if conference.state == "closed":
            year.keep(self.closed, self.closed.value)
            return year.withdraw(at, self._closing)
        if conference.state == "open":
            return True
        absence = (
            None if self.by == self.state.chair else year.formatter.terms.say("Cụm trưởng vắng mặt")
        )
        return year.publish(
            at, b.ConferenceOpened(conference=self.name, chair_absent=absence), self.by, self.stated
        )

    def close(self) -> None:
        """Plan the closing or the reopening that the checkbox asks for."""
        conference = self.state.conference
        if conference is None or self.year.errors:
            return
        is_wanted = self.closed.is_changed or self._closing is not None
        if self.closed.value and is_wanted and conference.state == "open":
            self.year.publish(
                [self.closed],
                b.ConferenceClosed(conference=self.name),
                self.by,
                self.stated,
                self._closing,
            )
        elif not self.closed.value and conference.state == "closed":
            self._open([self.closed])
