"""The list of what a loss touched, for an inspector to weigh."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import date
from itertools import count
from typing import Final

from thidua.audit.caveats import Concern
from thidua.audit.repair.differences import find_other_decision
from thidua.audit.repair.log_tail import Logged, LogTail, content_of
from thidua.audit.repair.wording import (
    OVERTAKEN,
    format_value,
    list_some,
    name_decision,
    name_type,
)
from thidua.audit.summaries import office_name
from thidua.clock import from_ms, local_day, to_ms
from thidua.contracts.ballots import BallotExtended
from thidua.contracts.units import CycleOpened, DeadlineExtended
from thidua.language import Language, both, fill, in_language
from thidua.refusals import Code
lazy from thidua.audit.repair.lost_events import FirstArrival
lazy from thidua.audit.repair.replay import Gap
lazy from thidua.contracts import Event

_SENTENCES: Final = {
    "not-back": both(
        "Chưa có lại trong sổ: {0}, máy chủ đã nhận ngày {1}.", "Not back: {0}, received on {1}."
    ),
    "other-decision": both(
        "Kết quả xét đã khác: {0}, lần đầu {1}, nay {2}.",
        "Decided otherwise: {0}, first {1}, now {2}.",
    ),
    "overtaken": both(
        "Bị từ chối khi gửi lại: {0}, lần đầu được ghi ngày {1}. {2}",
        "Refused when resent: {0}, first recorded on {1}. {2}",
    ),
    "unexplained": both(
        "Không rõ nội dung: {0} mục bị mất (số thứ tự cũ {1}) không có biên nhận. Việc tải tệp lên vốn không có biên nhận.",
        "Unexplained: no receipt for {0} of the lost positions {1}. An upload has none.",
    ),
    "deadline": both(
        "Vào sổ sau hạn: {0}, gửi ngày {1}, sổ ghi ngày {2}. Hạn trước sự cố là hết ngày {3}: lần gửi đầu {4}, nhưng sổ có thể đang tính trễ theo ngày mới.",
        "Past a deadline: {0}, sent on {1}, dated {2}. The last day before the restore was {3}: it was first {4}, but the log may count the later day.",
    ),
    "extension": both(
        "Gia hạn sau sự cố: {0}, {1} đến {2}. Cần xác minh có đơn vị nào vốn trễ hạn được hưởng hay không.",
        "Extended afterwards: {0}, {1} until {2}. Ask whether a unit that really was late benefited.",
    ),
    "entered-again": both("Nhập lại: {0}, ngày {1}.", "Entered again: {0}, on {1}."),
    "later-day": both(
        "Ngày nhận đã đổi: {0}, gửi ngày {1}, sổ ghi ngày {2}.",
        "On a later day: {0}, sent on {1}, dated {2}.",
    ),
    "no-receipts": both(
        "Không cung cấp biên nhận nào của thời gian trước khi khôi phục sổ.",
        "Gave no receipts of the time before the restore.",
    ),
}
"""The sentence for each kind of concern, the most serious first."""
_KINDS: Final = list(_SENTENCES)
_WATCHED: Final = {kind.word() for kind in (DeadlineExtended, BallotExtended, CycleOpened)}
_FIRST_PAGE_LETTERS: Final = 1400
_LETTERS_AROUND_A_ROW: Final = 50


class Concerns:
    """A collector that gives an office's events with the same facts one sentence. The last restore was at *restored_ms*."""

    def __init__(self, names: Mapping[str, str], tail: LogTail, restored_ms: int) -> None:
        self._names = names
        self._tail = tail
        self._groups: defaultdict[tuple[str, ...], list[tuple[str, int]]] = defaultdict(list)
        self._restored_ms = restored_ms
        self._new_years: set[str] = set()

    def add_other_entries(
        self,
        entries: Iterable[Logged],
        lost: Sequence[FirstArrival],
        returned: Mapping[str, Logged],
    ) -> None:
        """Note the repetitions and extensions among the *entries* that were not lost. Call this first."""
        contents = {content_of(one.payload) for one in lost if one.event}
        first_arrivals = {(content_of(one.payload), one.rx_ms) for one in lost if one.event}
        standing = set(returned.values())
        for logged in entries:
            is_repetition = logged in standing or logged.content in contents
            is_wanted = (is_repetition or logged.word in _WATCHED) and logged.refusal is None
            event = self._tail.event_at(logged.position) if is_wanted else None
            if event is None or event.subject in self._new_years:
                continue
            if (logged.content, to_ms(event.rx)) in first_arrivals:
                continue  # It was put back with its first time.
            if is_repetition:
                self._add("entered-again", event, logged, event.day)
            elif isinstance(data := event.data, DeadlineExtended):
                deadline = format_value({}, data.deadline, "deadline")
                self._add("extension", event, logged, deadline, data.last_day)
            elif isinstance(data, BallotExtended):
                self._add("extension", event, logged, data.ballot, data.closes)
            elif to_ms(event.time) > self._restored_ms:
                self._new_years.add(event.subject)

    def add_lost(self, arrival: FirstArrival, logged: Logged | None, last_day: date | None) -> None:
        """Note what became of a lost event, for which *logged* stands."""
        if (event := arrival.event) is None:
            return
        if find_other_decision(event, arrival.refusal, logged):
            if logged is None:
                self._add("not-back", event, None, local_day(event.rx))
            elif logged.refusal == Code.NEWER_IN_FORCE and arrival.refusal is None:
                self._add("overtaken", event, logged, local_day(event.rx), OVERTAKEN)
            else:
                decisions = map(name_decision, (arrival.refusal, logged.refusal))
                self._add("other-decision", event, logged, *decisions)
        if logged is not None:
            self.add_delay(event, logged, last_day)

    def add_delay(self, event: Event, logged: Logged, last_day: date | None) -> None:
        """Note an event whose entry counts from a later day."""
        moved = event._replace(rx=from_ms(logged.rx_ms))
        if moved.day <= event.day or event.subject in self._new_years:
            return
        if last_day is None or moved.day <= last_day:
            self._add("later-day", event, logged, event.day, moved.day)
            return
        state = both("đúng hạn", "on time")
        if (late := (event.day - last_day).days) > 0:
            state = both(f"đã trễ {late} ngày", f"late already, by days: {late}")
        self._add("deadline", event, logged, event.day, moved.day, last_day, state)

    def finish(self, gaps: Sequence[Gap], silent: Sequence[Concern]) -> tuple[Concern, ...]:
        """Return the concerns by office, the most serious first, with the *gaps* and the *silent* offices."""
        concerns = list(silent)
        if gaps:
            places = [f"{one.first}–{one.last}".removesuffix(f"–{one.first}") for one in gaps]
            total = sum(gap.unexplained for gap in gaps)
            text = fill(_SENTENCES["unexplained"], total, list_some(places))
            concerns.append(Concern("unexplained", both("Chưa rõ cơ quan", "Unknown"), text))
        for (kind, office, *facts), events in self._groups.items():
            text = fill(_SENTENCES[kind], _list_events(events), *facts)
            concerns.append(Concern(kind, office, text, tuple(at for _, at in events if at)))
        concerns.sort(key=lambda one: _KINDS.index(one.kind))
        offices = {office: rank for rank, office in enumerate(by_office(concerns))}
        return tuple(sorted(concerns, key=lambda one: offices[one.office]))

    def _add(self, kind: str, event: Event, logged: Logged | None, *facts: str | date) -> None:
        texts = (fact if isinstance(fact, str) else format_value({}, fact) for fact in facts)
        office = office_name(self._names, event.onbehalfof or event.source)
        name = name_type(event)
        unit = office_name(self._names, getattr(event.data, "unit", None) or office)
        if kind != "extension" and (ballot := getattr(event.data, "ballot", None)):
            name += both(f" trong cuộc biểu quyết {ballot}", f" in the ballot {ballot}")
        if kind in {"not-back", "other-decision", "overtaken", "deadline"} and unit != office:
            name += both(f" về {unit}", f" on {unit}")
        self._groups[kind, office, *texts].append((name, logged.position if logged else 0))


def name_silent_office(names: Mapping[str, str], source: str) -> Concern:
    return Concern("no-receipts", office_name(names, source), _SENTENCES["no-receipts"])


def by_office(concerns: Iterable[Concern]) -> dict[str, list[str]]:
    """Return each office's sentences, in the order of the *concerns*."""
    texts = defaultdict(list)
    for concern in concerns:
        texts[concern.office].append(concern.text)
    return texts


def most_serious(concerns: Sequence[Concern]) -> list[Concern]:
    """Return the concerns that fit a first page. The kinds take turns, so that a long list of one hides no other."""
    # Within a kind, every office's first concern precedes any office's second.
    repeats = _number(concerns, lambda one: (one.kind, one.office))
    queue = sorted(repeats, key=lambda one: (_KINDS.index(one.kind), repeats[one]))
    turns = _number(queue, lambda one: one.kind)
    room = _FIRST_PAGE_LETTERS
    chosen = set()
    for concern in sorted(turns, key=turns.__getitem__):
        room -= len(in_language(concern.text, Language.VI)) + _LETTERS_AROUND_A_ROW
        if room >= 0 or not turns[concern]:
            chosen.add(concern)
    return [one for one in concerns if one in chosen]


def _number(concerns: Iterable[Concern], key: Callable[[Concern], object]) -> dict[Concern, int]:
    counters: defaultdict[object, count[int]] = defaultdict(count)
    return {one: next(counters[key(one)]) for one in concerns}


def _list_events(events: Sequence[tuple[str, int]]) -> str:
    """Name each type once, with its entries or, for events that have none, their number."""
    positions = defaultdict(list)
    for name, position in events:
        positions[name].append(position)
    entries = both("{0} (mục {1})", "{0} (entry {1})")
    number = both("{0} ({1} sự kiện)", "{0} ({1} in all)")
    return list_some(
        [
            fill(entries, name, list_some(places)) if places[0] else fill(number, name, len(places))
            for name, places in positions.items()
        ]
    )
