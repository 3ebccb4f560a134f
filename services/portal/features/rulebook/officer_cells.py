"""The cells of a year's chair and deputies, and of the member that records for the others."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from services.portal.core.desk.elections import is_election_ahead
from services.portal.core.workspace.cells import Cell
from services.portal.core.workspace.editor import AUTHORITY, SUGGESTION_PREFIX
from services.portal.core.workspace.facts import Fact
from services.portal.features.rulebook.set_up import RECORDER_KEY, seat_key
from thidua.contracts import ballots as b
from thidua.contracts.recording import RecordingEnded, RecordingGranted

if TYPE_CHECKING:
    from collections.abc import Iterator

    from services.portal.core.workspace.editor import YearEditor
    from services.portal.features.rulebook.basis import Basis


class _Seat(NamedTuple):
    """An office, with its holder and the date and legal basis of the appointment."""

    office: str
    unit: Cell
    day: Cell
    basis: Cell


class OfficerCells:
    def __init__(self, year: YearEditor, basis: Basis) -> None:
        self._basis = basis
        # Naming a chair would block an election that is still to come.
        is_ahead = is_election_ahead(year.ledger, year.request.read, year.cycle, "chair")
        needs_chair = basis.is_starting and not is_ahead and not _is_voted_again(year, "chair")
        self._seats = list(_seats(year, basis, suggests_former=needs_chair))
        self.expects_chair = needs_chair or bool(self._seats[0].unit.value)
        self.note = ""
        if is_ahead and not self._seats[0].unit.lock_reason and year.frame.chair is None:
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
        self.cells = [*(seat.unit for seat in self._seats), self._recorder]
        if needs_chair:
            year.require(self.cells[0])

    def facts(self) -> Iterator[Fact]:
        for office, unit, day, basis in self._seats:
            # Last year's conference elected a holder that has no recorded item here.
            if unit.value and (unit.recorded_item or unit.is_changed):
                yield Fact(
                    [unit, day, basis],
                    b.OfficerCarriedOver,
                    AUTHORITY,
                    {
                        "office": office,
                        "unit": unit.value,
                        "elected_on": day.value,
                        "basis": basis.value,
                    },
                    unit.recorded_item,
                    required_cells=()
                    if unit.recorded_item
                    else (self._basis.document, self._basis.day),
                )
        if recorder := self._recorder.value:
            ending = RecordingEnded.model_construct(recorder=recorder, units=self._granted)
            values = {"recorder": recorder, "units": self._covered}
            yield Fact([self._recorder], RecordingGranted, AUTHORITY, values, ending_event=ending)


def _is_voted_again(year: YearEditor, office: str) -> bool:
    """Return whether the authority refused the unit elected to an office, and an acting chair can call a new election."""
    ledger = year.request.ledger
    seats = ledger.seats(year.cycle, year.today)
    is_refused = any(seat.office == office and seat.is_refused for seat in seats)
    is_held = any(seat.office == office and seat.is_held for seat in seats)
    return is_refused and not is_held and ledger.officers(year.cycle, year.today).chair is not None


def _holders(year: YearEditor, cycle: str) -> dict[tuple[str, int], str]:
    """Return a year's officers by office and order of appointment, so that each stays in the cell that named it."""
    seats = [
        seat for seat in year.request.ledger.seats(cycle, year.today) if seat.officer.is_in_office
    ]
    return {
        (office, place): seat.officer.unit
        for office in ("chair", "deputy")
        for place, seat in enumerate(seat for seat in seats if seat.office == office)
    }


def _seats(year: YearEditor, basis: Basis, *, suggests_former: bool) -> Iterator[_Seat]:
    t = year.t
    frame = year.frame
    held = _holders(year, year.cycle)
    former = _holders(year, frame.before)
    counts = {"chair": 1, "deputy": year.registry.organised(frame.cluster, frame.year).deputies}
    seats = [
        (office, held.get((office, place)), former.get((office, place)))
        for office, count in counts.items()
        for place in range(count)
    ]
    names = {unit: year.formatter.name(unit) for unit in year.members}
    for index, (office, unit, earlier) in enumerate(seats):
        old = year.recorded.find(b.OfficerCarriedOver, office=office, unit=unit)
        lock, key = year.lock_reason(AUTHORITY), seat_key(index)
        if unit and old is None:
            lock = lock or t(
                "Do hội nghị năm trước bầu; sửa ở thẻ Hội nghị của năm đó.",
                "Last year's conference elected this unit; change it there.",
            )
        if _is_voted_again(year, office):
            lock = lock or t(
                "Đơn vị được bầu không được công nhận, nên các thành viên bầu lại.",
                "The elected unit was not recognised, so the members vote again.",
            )
        is_ahead = is_election_ahead(year.ledger, year.request.read, year.cycle, office)
        is_free = not (held or is_ahead or lock)
        suggested = None
        if suggests_former and is_free and earlier in names:
            suggested = earlier
        imported = year.draft.get(SUGGESTION_PREFIX + key)
        if imported and basis.is_starting and is_free and imported.typed in names:
            suggested = imported.typed
        label = t("Cụm trưởng", "Chair") if office == "chair" else t("Cụm phó", "Deputy")
        holder = year.cell(
            key,
            "choice",
            label,
            unit,
            lock,
            recorded_item=old,
            options=names | ({unit: year.formatter.name(unit)} if unit else {}),
            suggested=suggested,
            is_required=office == "chair" and not is_ahead,
        )
        named_on = basis.day
        decision = basis.document
        ends = [
            item for item in year.recorded.all(b.OfficerTermEnded) if item.data.office == office
        ]
        if ends and old is None:
            # The year's own date and basis would put a successor in office before the term ended.
            ended = ends[-1].data
            named_on = Cell(label=t("Ngày thôi", "End of the term"), value=ended.ended_on)
            label_of_decision = t("Quyết định cho thôi", "Decision that ended the term")
            decision = Cell(label=label_of_decision, value=ended.decision)
        day = year.copied_cell(
            f"{key}/ngay",
            "day",
            f"{label}: {t('ngày cử', 'named on')}",
            old and old.data.elected_on,
            lock,
            named_on,
            recorded_item=old,
        )
        yield _Seat(office, holder, day, basis.copy(year, key, label, lock, old, decision))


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
    )
