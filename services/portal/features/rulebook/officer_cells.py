"""The cells of a year's chair and deputies, and of the member that records for the others."""

from collections.abc import Iterator
from typing import Final

from services.portal.core.desk.elections import is_election_ahead
from services.portal.core.workspace.cells import Cell
from services.portal.core.workspace.editor import AUTHORITY, SUGGESTION_PREFIX, YearEditor
from services.portal.core.workspace.facts import Fact, Fault
from services.portal.features.rulebook.seat_cells import SeatCells, is_voted_again, named_unit
from services.portal.features.rulebook.set_up import RECORDER_KEY, seat_key
from thidua.contracts.recording import RecordingEnded, RecordingGranted
from thidua.words.codes import Word
from thidua_server.rules.seats import Seat
lazy from services.portal.features.rulebook.basis import Basis

_END_GRANT_KEY: Final = "lanh-dao/thoi-nhap-thay"
_SAME_UNIT: Final = Word(
    "Đơn vị này đang là Cụm phó. Hãy sửa cả ô Cụm phó, hoặc chọn đơn vị khác.",
    "This unit is a deputy. Change the deputy's cell too, or choose another unit.",
)


class OfficerCells:
    def __init__(self, year: YearEditor, basis: Basis) -> None:
        seats = _read_seats(year, year.cycle)
        # Naming a chair would block an election that is still to come.
        is_ahead = is_election_ahead(year.ledger, year.request.read, year.cycle, "chair")
        needs_chair = basis.is_starting and not is_ahead and not is_voted_again(seats[0])
        self._seats = _seat_cells(year, basis, seats, suggests_former=needs_chair)
        chair = self._seats[0].holder
        self.expects_chair = needs_chair or bool(chair.value)
        self.note = ""
        if is_ahead and not chair.lock_reason and year.frame.chair is None:
            self.note = year.t(
                "Hội nghị tổng kết năm trước sẽ bầu Cụm trưởng, Cụm phó, nên hãy để trống các ô này. Chỉ điền nếu đã bầu mà không nhập hội nghị vào sổ.",
                "Last year's conference will elect the chair and deputies, so leave their seats empty. Fill them only if that conference was held and is not entered here.",
            )
        self._recorder = _recorder_cell(year, basis)
        self._granted = year.frame.recording.units_granted_to(self._recorder.recorded_text)
        # A grant for all members covers a new one too.
        covers_all = self._recorder.is_changed or {*self._granted} >= {*year.unedited.members}
        kept = () if self._recorder.is_changed else self._granted
        self._covered = tuple(sorted({*kept, *(year.members if covers_all else ())}))
        self.cells = [*(cell for seat in self._seats for cell in seat.cells), self._recorder]
        self._ends_grant = self._ask_to_end_grant(year)
        if needs_chair:
            year.require(chair)

    def _ask_to_end_grant(self, year: YearEditor) -> bool:
        """Offer to end the right to record of a unit whose term the draft ends."""
        leavers = {seat.unit for seat in self._seats if seat.ends_term}
        leavers -= {seat.successor for seat in self._seats}
        if self._recorder.is_changed or not self._granted or self._recorder.value not in leavers:
            return False
        ending = year.t("Chấm dứt quyền nhập thay của", "End the right to record of")
        label = f"{ending} {year.formatter.name(self._recorder.value)}"
        cell = year.cell(_END_GRANT_KEY, "yes", label, None, "", suggested=True, needs_event=False)
        self.cells.append(cell)
        return bool(cell.value)

    def facts(self) -> Iterator[Fact | Fault]:
        chair, *deputies = self._seats
        is_entered = chair.holder.is_changed and chair.holder.value and not chair.successor
        if is_entered and any(
            one.unit == one.holder.value == chair.holder.value for one in deputies
        ):
            # The judge would take it for a promotion on the day of the year's first naming.
            yield Fault(chair.holder, _SAME_UNIT)
        for seat in self._seats:
            yield from seat.endings()
        for seat in self._seats:
            yield from seat.namings()
        if (recorder := self._recorder.value) and not self._ends_grant:
            ending = RecordingEnded.model_construct(recorder=recorder, units=self._granted)
            values = {"recorder": recorder, "units": self._covered}
            yield Fact([self._recorder], RecordingGranted, AUTHORITY, values, ending_event=ending)


def _read_seats(year: YearEditor, cycle: str) -> list[Seat]:
    """Return a year's recorded seats, and an unfilled one for each deputy that the draft adds."""
    frame = year.frame
    count = 1 + year.registry.organised(frame.cluster, frame.year).deputies
    seats = year.request.ledger.seats(cycle, year.today)
    unfilled = Seat("deputy", "unfilled", (), seats[0].acting)
    return [*seats, *[unfilled] * count][:count]


def _seat_cells(
    year: YearEditor, basis: Basis, seats: list[Seat], *, suggests_former: bool
) -> list[SeatCells]:
    former = _read_seats(year, year.frame.before)
    is_blank = not any(map(named_unit, seats))
    built: list[SeatCells] = []
    for index, (seat, earlier) in enumerate(zip(seats, former, strict=True)):
        is_ahead = is_election_ahead(year.ledger, year.request.read, year.cycle, seat.office)
        suggested = None
        if suggests_former:
            suggested = named_unit(earlier)
        imported = year.draft.get(SUGGESTION_PREFIX + seat_key(index))
        if imported and basis.is_starting and imported.typed in year.members:
            suggested = imported.typed
        if is_ahead or not is_blank or suggested not in year.members:
            suggested = None
        cells = SeatCells(
            year,
            basis,
            index,
            seat,
            suggested=suggested,
            is_required=seat.office == "chair" and not is_ahead,
            chair=built[0] if built else None,
        )
        built.append(cells)
    return built


def _recorder_cell(year: YearEditor, basis: Basis) -> Cell:
    frames = (year.frame, year.ledger.frame(year.frame.before))
    now, before = (
        next((code for code in frame.recording.recorders if code != frame.authority), None)
        for frame in frames
    )
    names = {unit: year.formatter.name(unit) for unit in year.members}
    label = year.t(
        "Đơn vị được nhập thay các đơn vị khác, nếu có", "Unit that records for the others, if any"
    )
    return year.cell(
        RECORDER_KEY,
        "choice",
        label,
        now,
        year.lock_reason(AUTHORITY),
        options=names,
        suggested=before if basis.is_starting and now is None and before in names else None,
        needs_tick=False,
    )
