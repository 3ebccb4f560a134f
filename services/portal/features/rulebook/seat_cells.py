"""The cells of one seat: its holder and, once that is typed over, whether it was a mistake or a change."""

from collections.abc import Iterator
from datetime import date
from typing import Final, assert_never

from services.portal.core.workspace.editor import AUTHORITY, YearEditor
from services.portal.core.workspace.facts import Fact
from services.portal.features.rulebook.set_up import seat_key
from thidua.contracts import ballots as b
from thidua.deciding.rule_versions import DEPUTY_PROMOTED_SINCE
lazy from services.portal.core.workspace.cells import Cell
lazy from services.portal.features.rulebook.basis import Basis
lazy from thidua_server.rules.seats import Seat

MISTAKE: Final = "ghi-nham"
CHANGE: Final = "thay-doi"


def named_unit(seat: Seat) -> str | None:
    """Return the unit in a seat's cell. One that has left the cluster stays there, so that its entry can be corrected."""
    match seat.state:
        case "elected" | "held" | "departed":
            return seat.term.unit if seat.term else None
        case "unfilled" | "refused" | "ended" | "promoted" | "undone":
            return None
        case _:
            assert_never(seat.state)


def is_voted_again(seat: Seat) -> bool:
    """Return whether the authority refused the elected unit, and an acting chair can call a new election."""
    return seat.term is not None and seat.term.ended_as == "refused" and seat.acting is not None


class SeatCells:
    """
    The cells of the seat with the number *index*.

    *chair* is the chair's seat, whose draft may promote this one's holder.
    """

    def __init__(
        self,
        year: YearEditor,
        basis: Basis,
        index: int,
        seat: Seat,
        *,
        suggested: str | None,
        is_required: bool,
        chair: SeatCells | None,
    ) -> None:
        t = year.t
        self.seat = seat
        self._year = year
        self._basis = basis
        self._key = seat_key(index)
        self._label = t("Cụm trưởng", "Chair") if seat.office == "chair" else t("Cụm phó", "Deputy")
        self.unit = named_unit(seat)
        self._old = None
        if self.unit and seat.term and seat.term.how != "election":
            self._old = year.recorded.find(b.OfficerCarriedOver, office=seat.office, unit=self.unit)
        lock = self._lock_reason()
        units = [*year.members, *filter(None, [self.unit])]
        self.holder = year.cell(
            self._key,
            "choice",
            self._label,
            self.unit,
            lock,
            recorded_item=self._old,
            options={unit: year.formatter.name(unit) for unit in units},
            suggested=None if lock else suggested,
            is_required=is_required,
        )
        self._named_on = year.copied_cell(
            f"{self._key}/ngay",
            "day",
            f"{self._label}: {t('ngày cử', 'named on')}",
            self._old and self._old.data.elected_on,
            lock,
            basis.day,
            recorded_item=self._old,
        )
        self._document = basis.copy(year, self._key, self._label, lock, self._old)
        self.cells = [self.holder]
        self.change: list[Cell] = []
        """The day and the decision of a change, and the reason if it ends a term."""
        self._keeps_entry = False
        self.ends_term = False
        if self.holder.is_changed:
            self._ask_about_change(chair)

    def _lock_reason(self) -> str:
        t = self._year.t
        if lock := self._year.lock_reason(AUTHORITY):
            return lock
        if self.unit and self._old is None and not self.seat.is_vacated:
            return t(
                "Đơn vị này do các thành viên bầu. Ghi nhầm thì sửa kết quả bầu; có thay đổi thì cho thôi chức danh ở thẻ Tiến độ.",
                "The members elected this unit. For a mistake, correct the election; for a change, end its term on the Progress tab.",
            )
        if is_voted_again(self.seat):
            return t(
                "Đơn vị được bầu không được công nhận, nên các thành viên bầu lại.",
                "The elected unit was not recognised, so the members vote again.",
            )
        return ""

    @property
    def successor(self) -> str | None:
        """The unit that the draft appoints after an earlier holder."""
        return self.holder.value if self.change else None

    def _ask_about_change(self, chair: SeatCells | None) -> None:
        year = self._year
        if (
            chair
            and self.unit
            and chair.successor == self.unit
            and year.judge_version >= DEPUTY_PROMOTED_SINCE
        ):
            if self.holder.value:
                self._add_change_cells(*(cell.value for cell in chair.change[:2]))
            self._keeps_entry = not self.holder.value
        elif self.unit:
            answer = self._ask_mistake_or_change()
            self._keeps_entry = answer is None
            if answer == CHANGE:
                self.ends_term = not self.seat.is_vacated
                self._add_change_cells(None, None)
        elif self.seat.term:
            first, last = year.date_range
            day = year.today if first <= year.today <= last else self.seat.term.left_on
            ended = year.recorded.find(
                b.OfficerTermEnded, office=self.seat.office, unit=self.seat.term.unit
            )
            self._add_change_cells(day, ended.data.decision if ended else None)

    def _ask_mistake_or_change(self) -> str | None:
        if self._old is None:
            # The unit was elected and has left the cluster. An election is put right where it was recorded.
            return CHANGE
        year = self._year
        t = year.t
        name = year.formatter.name(self.unit or "")
        options = {
            MISTAKE: t("Ghi nhầm: chưa từng giữ chức danh", "A mistake: it never held the seat"),
            CHANGE: t("Có thay đổi từ một ngày", "The seat changed on a day"),
        }
        label = f"{self._label}: {t('vì sao không còn là', 'why it is no longer')} {name}"
        cell = year.cell(
            f"{self._key}/vi-sao", "choice", label, None, "", options=options, needs_event=False
        )
        self.cells.append(cell)
        year.require(cell)
        answer: str | None = cell.value
        return answer

    def _add_change_cells(self, day: date | None, decision: str | None) -> None:
        year = self._year
        t = year.t
        on = f"{self._label}: {t('thay đổi từ ngày', 'changed on')}"
        by = f"{self._label}: {t('theo quyết định', 'by the decision')}"
        self.change = [
            year.cell(f"{self._key}/tu-ngay", "day", on, None, "", suggested=day),
            year.cell(f"{self._key}/quyet-dinh", "line", by, None, "", suggested=decision),
        ]
        if self.ends_term:
            why = f"{self._label}: {t('lý do cho thôi', 'why the term ends')}"
            self.change.append(year.cell(f"{self._key}/ly-do", "line", why, None, ""))
        self.cells += self.change
        year.require(*self.change)

    def endings(self) -> Iterator[Fact]:
        if self.ends_term:
            day, decision, reason = self.change
            values = {
                "office": self.seat.office,
                "unit": self.unit,
                "ended_on": day.value,
                "decision": decision.value,
                "reason": reason.value,
            }
            cells = [self.holder, *self.change]
            yield Fact(
                cells,
                b.OfficerTermEnded,
                AUTHORITY,
                values,
                required_cells=self.change,
                is_prerequisite=True,
            )

    def namings(self) -> Iterator[Fact]:
        """Yield the entry of the holder. Unless it was a mistake, an earlier holder's entry stays as it is."""
        own = [self._named_on, self._document]
        if self.change or self._keeps_entry:
            if self._old:
                yield self._naming(self.unit, own)._replace(recorded_item=self._old)
            if self.successor:
                change = self.change[:2]
                fact = self._naming(self.successor, change)
                yield fact._replace(cells=[self.holder, *change], required_cells=change)
        elif self.holder.value and (self._old or self.holder.is_changed):
            required = () if self._old else (self._basis.document, self._basis.day)
            yield self._naming(self.holder.value, own)._replace(
                cells=[self.holder, *own], recorded_item=self._old, required_cells=required
            )

    def _naming(self, unit: str | None, cells: list[Cell]) -> Fact:
        day, document = cells
        values = {
            "office": self.seat.office,
            "unit": unit,
            "elected_on": day.value,
            "basis": document.value,
        }
        return Fact(cells, b.OfficerCarriedOver, AUTHORITY, values)
