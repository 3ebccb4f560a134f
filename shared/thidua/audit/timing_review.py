"""
An audit of the arrival times that the operator wrote into the log, and of events refused without storing their content.

The operator chooses each arrival time. Two things can contradict it: the time that the publisher signed, and
the times of the preceding entries. Either contradiction alone can have an innocent cause, such as a wrong
clock or an outage; both together rarely do.
"""

from collections.abc import Callable, Iterator, Mapping
from datetime import datetime
from typing import Any, Final, NamedTuple

from thidua.audit.caveats import (
    CLOCK_TOLERANCE_MS,
    MAX_RESULTS,
    Caveat,
    Severity,
    affected_results,
    format_time,
    printable,
    short_type,
)
from thidua.audit.summaries import describe_event, office_names
from thidua.clock import from_ms, local_day, to_ms
from thidua.contracts import CONTRACTS, Event, EventData, Scope, service_of
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.envelope import subject_fits
from thidua.deciding import Recorded
from thidua.deciding.arrivals import AHEAD_MS
from thidua.deciding.log_index import judged_by
from thidua.deciding.registry import regulation_in_force
from thidua.deciding.service_keys import registers_service_key
from thidua.deciding.state import CycleAtRestError, Folded, registry_of
from thidua.language import both, concat, fill
from thidua.refusals import Code
lazy from thidua.audit.authentic import Authenticity
lazy from thidua.contracts.base import Deadline
lazy from thidua.log.entry import Entry

DAY_MS: Final = 86_400_000
_MAX_DIFFERENCE_MS: Final = 3650 * DAY_MS
"""A signed time is limited to this distance from the arrival, so that date arithmetic cannot overflow."""
_DEADLINES: Final[dict[str, type[EventData]]] = {
    "registration": u.ParticipationRegistered,
    "half_year_report": u.ReportSubmittedV3,
    "yearly_report": u.ReportSubmittedV3,
    "pledge_sent": p.PledgeSent,
    "cluster_report": b.ClusterReportSubmitted,
    "dossier": b.DossierSubmitted,
}
"""The event that must meet each deadline of a regulation."""
BALLOT_ENDS: Final = frozenset(
    contract.data
    for contract in CONTRACTS.values()
    if issubclass(contract.data, (b.TallyPublished, b.OutcomeDecided, b.BallotVoided))
)


class _DueEvent(NamedTuple):
    """A derived event that a service has not recorded yet."""

    service: str
    subject: str
    name: str
    ballot: str | None


def _goes_ahead_of_pending_events(event: Event) -> bool:
    """Return whether the event is dated before those that waited for it. Neither kind meets a deadline."""
    return isinstance(event.data, u.LogRestored) or registers_service_key(event.data, "units")


class TimingReview:
    """
    An auditor of arrival times, which sees each entry of a log replay before the entry changes the services' state.

    *end_ms* is the approximate time at which the log ends. *is_confirmed* returns whether the publisher has
    countersigned an event's arrival time.
    """

    def __init__(
        self,
        authentic: Authenticity,
        folds: Mapping[str, Folded[Any]],
        report: Callable[[Caveat], None],
        end_ms: int,
        is_confirmed: Callable[[Event], bool],
    ) -> None:
        self._authentic = authentic
        self._folds = folds
        self._report = report
        self._is_confirmed = is_confirmed
        self._sandbox = authentic.origin.startswith("sandbox/")
        self._latest_ms = 0
        # A clock correction sets the log's time back, but takes back nothing that an earlier time showed.
        self._peak_ms = 0
        self._overdue_by_wrong_clock: dict[_DueEvent, int] = {}
        self._wrong_clock_ms: int | None = None
        self._last_day_starts_ms = end_ms - DAY_MS
        self._due_before_last_day: set[tuple[str, str]] | None = None
        self._last_arrivals: dict[str, int] = {}
        self._open_ballots: dict[tuple[str, str], tuple[str, ...]] = {}

    def observe(self, entry: Entry, event: Event | None) -> None:
        """Audit the next log entry; *event* is ``None`` if the event failed schema validation."""
        rx_ms = entry.rx_ms
        if self._due_before_last_day is None and rx_ms > self._last_day_starts_ms:
            due = self._find_due_events(self._last_day_starts_ms)
            self._due_before_last_day = {(one.service, one.subject) for one in due}
        if event is None:
            self._review_schema_refusal(entry)
        elif event.source.startswith("/services/"):
            if self._due_before_last_day and event.source.endswith(judged_by(entry)):
                self._due_before_last_day.discard((judged_by(entry), event.subject))
        elif (
            abs(event.time.timestamp() * 1000 - rx_ms) > CLOCK_TOLERANCE_MS
            # A sandbox lets the publisher choose the arrival time.
            and not self._sandbox
            and not (entry.is_recorded and _goes_ahead_of_pending_events(event))
        ):
            self._review_arrival_time(entry, event)
        self._peak_ms = max(self._peak_ms, rx_ms)
        # After a correction, a service that could not go back keeps the wrong time. The units service always can.
        if self._wrong_clock_ms is None or abs(rx_ms - self._wrong_clock_ms) > AHEAD_MS:
            self._latest_ms = max(self._latest_ms, rx_ms)
        elif judged_by(entry) == "units":
            self._note_overdue_by_wrong_clock(rx_ms)
        if event is not None and entry.refused is None:
            self._track_ballots_and_deadlines(entry, event)

    def finish(self) -> None:
        """Report any event that a service should have generated by the end of the log, such as a ballot's closing, but did not."""
        overdue = {
            due: at_ms
            for due, at_ms in self._overdue_by_wrong_clock.items()
            if due in self._find_due_events(at_ms - DAY_MS)
        }
        for due in self._find_due_events(self._latest_ms):
            # A sandbox's clock jumps by days between two entries.
            if not self._sandbox and self._is_overdue_by_a_day(due.service, due.subject):
                overdue[due] = self._latest_ms
            elif due not in overdue:
                self._report_due_event(due, self._latest_ms, Severity.WARNING)
        for due, at_ms in overdue.items():
            self._report_due_event(due, at_ms, Severity.INCONCLUSIVE)

    def _report_due_event(self, due: _DueEvent, at_ms: int, severity: Severity) -> None:
        vi = f"sổ dừng ở {format_time(at_ms)} mà dịch vụ {due.service} chưa ghi {due.name} đã đến hạn"
        en = f"{due.service} has not recorded {due.name}, which is due when the log ends"
        if severity is Severity.INCONCLUSIVE:
            vi, en = f"{vi} từ hơn một ngày", f"{en}; it is overdue by more than a day"
        what = both(f"bước {due.name}", f"the step “{due.name.replace('-', ' ')}”")
        if due.ballot is not None:
            what = both(
                f"kết quả biểu quyết {due.ballot}", f"the result of the ballot {due.ballot}"
            )
        sentence = both(
            "Máy chủ chưa ghi {0} của {1}, dù đã quá hạn hơn một ngày.",
            "The server has not recorded {0} of {1}, although it was due more than a day ago.",
        )
        affects = affected_results(due.service, due.subject, due.ballot)
        summary = fill(sentence, what, due.subject)
        self._report(Caveat("overdue", "V14", None, vi, en, affects, severity, summary=summary))

    def _note_overdue_by_wrong_clock(self, wrong_ms: int) -> None:
        for due in self._find_due_events(wrong_ms - DAY_MS):
            self._overdue_by_wrong_clock[due] = wrong_ms

    def _track_ballots_and_deadlines(self, entry: Entry, event: Event) -> None:
        data, kind = event.data, type(event.data)
        self._last_arrivals[event.subject] = entry.rx_ms
        if kind in BALLOT_ENDS:
            self._open_ballots.pop((event.subject, getattr(data, "ballot", "")), None)
        elif type(data) is b.RollFrozen:
            self._open_ballots[event.subject, data.ballot] = data.roll
        elif kind is u.ClockCorrected and not self._sandbox:
            self._note_overdue_by_wrong_clock(self._latest_ms)
            self._latest_ms, self._wrong_clock_ms = to_ms(event.time), entry.rx_ms

    def _find_due_events(self, at_ms: int) -> Iterator[_DueEvent]:
        for service, fold in self._folds.items():
            for subject in fold.active():
                if due := fold.judge.due(fold.view(), subject, from_ms(at_ms)):
                    ballot = getattr(due[0].data, "ballot", None)
                    yield _DueEvent(service, subject, short_type(due[0].data.TYPE), ballot)

    def _is_overdue_by_a_day(self, service: str, subject: str) -> bool:
        fold = self._folds[service]
        alarm = fold.judge.next_deadline(fold.view(), subject)
        if alarm is not None and to_ms(alarm) < self._latest_ms - DAY_MS:
            return True
        # Without a timer, a service looks for due events only when something is recorded.
        looked_ms = max(
            self._last_arrivals.get(name, 0) for name in (subject, registry_of(subject))
        )
        return (service, subject) in (self._due_before_last_day or ()) and bool(
            fold.judge.due(fold.view(), subject, from_ms(looked_ms))
        )

    def _review_arrival_time(self, entry: Entry, event: Event) -> None:
        rx_ms = entry.rx_ms
        difference = max(-_MAX_DIFFERENCE_MS, min(to_ms(event.time) - rx_ms, _MAX_DIFFERENCE_MS))
        is_conflict = difference > 0 and rx_ms < self._peak_ms - CLOCK_TOLERANCE_MS
        decides = self._does_arrival_time_change_outcome(
            entry, event, event._replace(rx=from_ms(rx_ms + difference))
        )
        if not (is_conflict or decides) or self._is_confirmed(event):
            return
        name, signed = short_type(event.type), format_time(rx_ms + difference)
        vi = f"{name} của {event.kid} ký lúc {signed}, sổ ghi nhận được lúc {format_time(rx_ms)}"
        en = f"{name} by {event.kid} was signed at {signed} but is dated {format_time(rx_ms)}"
        if is_conflict:
            vi += f", sau một mục của {format_time(self._peak_ms)}"
            en += f", and follows an entry of {format_time(self._peak_ms)}"
        if decides:
            vi += "; chênh lệch này quyết định việc đúng hạn"
            en += "; the difference decides a deadline"
        names = office_names(self._authentic) if is_conflict and decides else {}
        summary = concat(
            describe_event(names, event.unit or event.source, event.type, rx_ms + difference),
            both(
                " được sổ ghi là đã nhận trước khi ký, và nhờ đó mà đúng hạn.",
                " is dated before it was signed, and that decides a deadline.",
            ),
        )
        self._report(
            Caveat(
                "arrival-conflict" if is_conflict else "arrival-differs",
                "V10",
                entry.position,
                vi,
                en,
                affected_results(
                    judged_by(entry), event.subject, getattr(event.data, "ballot", None)
                ),
                Severity.INCONCLUSIVE if is_conflict and decides else Severity.WARNING,
                summary=summary,
            )
        )

    def _does_arrival_time_change_outcome(
        self, entry: Entry, event: Event, as_signed: Event
    ) -> bool:
        """
        Return whether it matters that an event's logged arrival time differs from the time that its publisher signed.

        It matters if, at the signed time, the event would get a different decision or be late by a different
        number of days.
        """
        code = None if entry.refused is None else entry.refused["code"]
        if code == Code.DUPLICATE_ID:
            return False
        fold = self._folds[judged_by(entry)]
        if _changes_days_late(fold, event, as_signed.rx):
            return True
        if as_signed.rx < event.rx and code != Code.DEADLINE_PASSED:
            # A judge cannot tell whether a ballot that has closed was open at an earlier time.
            return code == Code.BALLOT_CLOSED
        judgement = fold.judge.judge(as_signed, fold.view(), as_signed.rx)
        return isinstance(judgement, Recorded) != entry.is_recorded

    def _review_schema_refusal(self, entry: Entry) -> None:
        """
        Report an event logged as failing schema validation, if that refusal could have excluded a vote or made an event late.

        The log does not store such an event's content, so the refusal cannot be rechecked.
        """
        summary, service = entry.said or {}, judged_by(entry)
        subject, kid = printable(summary["subject"]), summary["kid"]
        key = self._authentic.key(kid)
        unit = "" if key is None else key.owner.rpartition("/")[2]
        # The type and the subject are the operator's word too, so the key's owner and the service count.
        affects = tuple(
            f"ballot {cycle} {ballot}"
            for (cycle, ballot), roll in self._open_ballots.items()
            if service == "ballots" and (cycle == subject or unit in roll)
        )[:MAX_RESULTS]
        when_vi, when_en = "trong lúc bỏ phiếu", "during a ballot"
        if not affects:
            day = local_day(from_ms(entry.rx_ms))
            coming = [
                deadline.last_day
                for name, deadline in _deadlines(self._folds[service], subject).items()
                if service_of(_DEADLINES[name].TYPE) == service and not deadline.days_late(day)
            ]
            if not coming:
                return
            affects, last_day = affected_results(service, subject), f"{min(coming):%d/%m/%Y}"
            when_vi, when_en = f"trước hạn {last_day}", f"before the deadline of {last_day}"
        name = short_type(summary["type"])
        vi = f"{name} của {kid} bị ghi là sai dạng {when_vi}; sổ không giữ nội dung nên không xét lại được"
        en = f"{name} by {kid} was refused as malformed {when_en}; only its publisher has the content"
        self._report(Caveat("schema-refusal", "V13", entry.position, vi, en, affects))


def _changes_days_late(fold: Folded[Any], event: Event, rx: datetime) -> bool:
    """Return whether *event* would be late by another number of days if it had arrived at *rx*."""
    name, day = _deadline_name(event.data), event._replace(rx=rx).day
    if name is None or day == event.day:
        return False
    deadline = _deadlines(fold, event.subject).get(name)
    return deadline is not None and deadline.days_late(event.day) != deadline.days_late(day)


def _deadlines(fold: Folded[Any], subject: str) -> dict[str, Deadline]:
    if not subject_fits(subject, Scope.CYCLE):
        return {}
    try:
        frame = fold.cycle(subject).frame
    except CycleAtRestError:
        return {}
    regulation = regulation_in_force(fold.registry(registry_of(subject)), frame)
    deadlines = () if regulation is None else regulation.deadlines
    return {name: deadline for name, deadline in deadlines if deadline is not None}


def _deadline_name(data: EventData) -> str | None:
    if isinstance(data, u.ReportSubmittedV3):
        return "yearly_report" if data.kind == "yearly" else "half_year_report"
    return next((name for name, kind in _DEADLINES.items() if kind in type(data).__mro__), None)
