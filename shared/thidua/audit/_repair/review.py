"""The decision on a repair: whether the receipts suffice to replay what the restores lost, and what that replay shows."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, NamedTuple

from thidua._language import Language, both, in_language, join
from thidua.audit._caveats import Caveat, Severity, affected_results
from thidua.audit._repair import wording
from thidua.audit._repair.citations import CITING_WORDS, cited_position
from thidua.audit._repair.differences import (
    OtherResult,
    OtherState,
    UnexplainedDecision,
    find_other_decision,
)
from thidua.audit._repair.log_tail import LogTail, content_of, open_event
from thidua.audit._repair.lost_events import (
    FirstArrival,
    drop_repetitions,
    split_into_branches,
)
from thidua.audit._repair.reentries import Reentries
from thidua.audit._repair.replay import Replay, Replayed
from thidua.audit._summaries import office_name, office_names
from thidua.clock import from_ms
from thidua.contracts import service_of
from thidua.contracts.units import ClockCorrected, LogRestored
from thidua.errors import RejectError

if TYPE_CHECKING:
    from collections.abc import Callable, Container, Iterator, Mapping, Sequence

    from thidua.audit._causes import Cause, Causes
    from thidua.audit._repair.differences import Difference
    from thidua.audit._repair.log_tail import Logged
    from thidua.audit.authentic import Authenticity
    from thidua.deciding.state import Folded
    from thidua.signing import ParsedJws
    from thidua.tlog.tiles import TileFolder


class ShownLoss(NamedTuple):
    """A receipt that the log contradicts, and the *restore* that could explain it. An arrival receipt has no position."""

    hash: str
    rx_ms: int
    restore: Cause
    position: int | None = None
    refusal: str | None = None


class Repair(NamedTuple):
    """The finding on a repair, and the entry that stands for each lost event that is known to have come back."""

    caveat: Caveat
    returned: Mapping[str, Logged]

    @property
    def passes(self) -> bool:
        return self.caveat.severity is Severity.WARNING


@dataclass(frozen=True, slots=True)
class AuditedLog:
    """A log that has been verified up to its end, where its services have the states ``folds``."""

    authentic: Authenticity
    tiles: TileFolder
    folds: Mapping[str, Folded[Any]]
    causes: Causes
    is_added_key: Callable[[str], bool]


class RepairReview:
    """
    The review of the *losses* that receipts show. *copies* has the events that publishers kept, by hash.

    *confirmed* has the hashes of the entries with a receipt that agrees with the log.
    """

    def __init__(
        self,
        log: AuditedLog,
        losses: Sequence[ShownLoss],
        copies: Mapping[str, ParsedJws],
        confirmed: Container[str],
    ) -> None:
        self._log = log
        self._losses = losses
        self._copies = copies
        self._confirmed = confirmed
        self._restores = sorted({loss.restore for loss in losses}, key=lambda one: one.position)
        kept = min(restore.kept for restore in self._restores)
        self._tail = LogTail(log.tiles, kept, log.authentic.position, copies)
        self._names = office_names(log.authentic)
        recorded = {one.hash for one in self._tail.by_hash.values() if one.refusal is None}
        self._lost = drop_repetitions(self._list_lost_events(), recorded)
        self._lost_hashes = {arrival.hash for arrival in self._lost}

    def decide(self, *, is_of_one_office: bool) -> Repair:
        """Return the finding on the repair."""
        if obstacle := self._find_obstacle():
            return self._not_replayed(obstacle)
        try:
            if is_of_one_office:
                return self._decide_for_one_office()
            return self._decide_for_all_offices()
        # The log has passed its own replay, so a fault here must not count against it.
        except (
            RejectError,
            LookupError,
            ValueError,
            TypeError,
            AttributeError,
            ArithmeticError,
        ) as error:
            name = type(error).__name__
            return self._not_replayed(both(f"bộ xét gặp lỗi {name}", f"a judge raised {name}"))

    def _decide_for_all_offices(self) -> Repair:
        if unplaced := self._find_entries_without_receipts():
            return self._request_receipts(unplaced)
        outcome = self._replay([])
        guessed = self._find_entries_signed_during_loss()
        # An office that gives only its newer receipt would otherwise hide that its event had been lost.
        if (
            outcome.unfilled
            and guessed
            and (outcome.difference or self._replay(guessed).difference)
        ):
            return self._request_receipts(guessed)
        return self._report(outcome)

    def _decide_for_one_office(self) -> Repair:
        """Return the finding for an office that has only its own receipts. The others' events count from their signing."""
        outcome = self._replay([])
        if outcome.unfilled:
            outcome = self._replay(self._find_entries_signed_during_loss())
        is_complete = not outcome.unfilled and not self._find_entries_without_receipts()
        if is_complete:
            return self._report(outcome)
        is_explained = not (outcome.unfilled or isinstance(outcome.difference, UnexplainedDecision))
        if is_explained and outcome.difference is not None:
            return self._report(outcome)
        return self._check_own_events()

    def _list_lost_events(self) -> Iterator[FirstArrival]:
        for loss in self._losses:
            jws = self._find_signed_event(loss.hash)
            if jws is not None:
                event = open_event(jws, loss.rx_ms)
                yield FirstArrival(
                    loss.hash,
                    loss.rx_ms,
                    loss.restore,
                    event,
                    jws.payload,
                    loss.position,
                    loss.refusal,
                )

    def _find_signed_event(self, name: str) -> ParsedJws | None:
        if name in self._copies or name not in self._tail.by_hash:
            return self._copies.get(name)
        return self._tail.signed_event(self._tail.entry_at(self._tail.by_hash[name].position))

    def _find_obstacle(self) -> str | None:
        """Return why the lost events cannot be replayed, if they cannot."""
        if self._log.authentic.origin.startswith("sandbox/"):
            return wording.SANDBOX
        for loss in self._losses:
            if self._find_signed_event(loss.hash) is None:
                return both(
                    f"biên nhận của sự kiện {loss.hash} không kèm theo sự kiện đã ký",
                    f"the receipt for the event {loss.hash} came without the signed event",
                )
        end = self._repair_end()
        for logged in self._tail.by_hash.values():
            is_correction = logged.word == ClockCorrected.word() and logged.refusal is None
            if is_correction and logged.position <= end:
                return wording.CLOCK_CORRECTED
        if any(one.event and isinstance(one.event.data, ClockCorrected) for one in self._lost):
            return wording.CLOCK_CORRECTED
        return None

    def _repair_end(self) -> int:
        """Return the position of the last restore, or of the last resent event if that is later."""
        resent = (self._tail.by_hash.get(name) for name in self._lost_hashes)
        return max([self._restores[-1].position, *(one.position for one in resent if one)])

    def _other_entries(self) -> Iterator[Logged]:
        """Yield the offices' entries after the backup that no receipt shows to have been lost."""
        shown = {loss.hash for loss in self._losses}
        for logged in self._tail.by_hash.values():
            is_announcement = logged.word == LogRestored.word()
            if not (
                logged.hash in shown or is_announcement or logged.source.startswith("/services/")
            ):
                yield logged

    def _has_receipt(self, logged: Logged) -> bool:
        # A receipt without its event may have been fetched from the server, which signs one for any entry.
        return logged.hash in self._confirmed and logged.hash in self._copies

    def _find_entries_without_receipts(self) -> list[Logged]:
        end = self._repair_end()
        unplaced = []
        for logged in self._other_entries():
            if self._has_receipt(logged):
                continue
            if logged.signed_ms is None:
                # Only its publisher has a malformed event, which a lost activation may have made so.
                is_needed = logged.position <= end
            else:
                is_needed = any(
                    restore.kept < logged.position and logged.signed_ms < restore.restored_ms
                    for restore in self._restores
                )
            if is_needed or self._cites_lost_position(logged):
                unplaced.append(logged)
        return unplaced

    def _cites_lost_position(self, logged: Logged) -> bool:
        """Return whether an entry names a position that a restore has filled anew. If it was entered again, it means another event."""
        if logged.word not in CITING_WORDS:
            return False
        event = self._tail.event_at(logged.position)
        if event is None or (cited := cited_position(event)) is None:
            return False
        return any(loss.restore.kept < cited <= (loss.position or 0) for loss in self._losses)

    def _find_entries_signed_during_loss(self) -> list[Logged]:
        """Return the entries that arrived after the restore, but were signed while the first log still recorded events."""
        return [
            logged
            for logged in self._other_entries()
            if logged.signed_ms is not None
            and self._restore_that_lost(logged, logged.signed_ms)
            and not self._restore_that_lost(logged, logged.rx_ms)
        ]

    def _restore_that_lost(self, logged: Logged, time_ms: int) -> Cause | None:
        """Return the restore that follows the backup before an entry, if it lost an event that arrived at *time_ms* or later."""
        later = (one.restore for one in self._lost if one.rx_ms >= time_ms)
        return next((restore for restore in later if restore.kept < logged.position), None)

    def _replay(self, guessed: Sequence[Logged]) -> Replayed:
        """Replay the history. The *guessed* entries are taken to have first arrived when they were signed."""
        backup_ms = self._tail.entry_at(self._tail.kept).rx_ms
        times = {logged: max(logged.signed_ms or 0, backup_ms) for logged in guessed}
        # An event that awaited its decision in the backup has kept its arrival, but not its place.
        times |= {
            one: one.rx_ms
            for one in self._other_entries()
            if self._has_receipt(one) and one not in times
        }
        arrivals = list(self._lost)
        for logged, rx_ms in times.items():
            restore = self._restore_that_lost(logged, rx_ms)
            if restore is not None and (jws := self._find_signed_event(logged.hash)):
                event = open_event(jws, rx_ms)
                arrivals.append(FirstArrival(logged.hash, rx_ms, restore, event, jws.payload))
        replay = Replay(
            split_into_branches(arrivals),
            self._tail,
            self._log.folds,
            self._new_reentries(arrivals),
        )
        return replay.run()

    def _new_reentries(self, arrivals: Sequence[FirstArrival]) -> Reentries:
        own_hashes = (arrival.hash for arrival in arrivals if arrival.event is not None)
        return Reentries(self._tail, self._log.causes, self._log.is_added_key, own_hashes)

    def _check_own_events(self) -> Repair:
        """Check without a replay that each lost event is back, with the decision on its receipt."""
        reentries = self._new_reentries(self._lost)
        returned = {}
        for arrival in self._lost:
            if arrival.event is None:
                continue
            logged = self._tail.by_hash.get(arrival.hash)
            if arrival.refusal is None and (logged is None or logged.refusal is not None):
                content = content_of(arrival.payload)
                if reentry := reentries.find(content, arrival.event.rx, logged):
                    reentries.take(reentry)
                    logged = reentry
            if difference := find_other_decision(arrival.event, arrival.refusal, logged):
                return self._report(Replayed(difference))
            if logged is not None:
                returned[arrival.hash] = logged
        return Repair(self._caveat("repair-not-examined", wording.ONE_OFFICE), returned)

    def _report(self, outcome: Replayed) -> Repair:
        difference = outcome.difference
        if difference is None:
            text = wording.describe_success(len(self._lost_hashes), self._list_moves(outcome))
        else:
            text = wording.describe_difference(self._names, difference)
        if outcome.unfilled:
            text = join(" ", [text, wording.describe_unfilled(outcome.unfilled)])
        if difference is None:
            text = join(" ", [text, wording.KEEP_RECEIPTS])
            return Repair(self._caveat("repair-replayed", text), outcome.returned)
        kind = "repair-differs"
        if isinstance(difference, UnexplainedDecision):
            kind = "repair-not-replayed"
        caveat = self._caveat(kind, text, Severity.INCONCLUSIVE, _affected_by(difference))
        return Repair(caveat, outcome.returned)

    def _list_moves(self, outcome: Replayed) -> list[str]:
        moves = []
        for arrival in self._lost:
            logged = outcome.returned.get(arrival.hash)
            if arrival.event is None or logged is None or logged.refusal is not None:
                continue
            if arrival.event._replace(rx=from_ms(logged.rx_ms)).day != arrival.event.day:
                moves.append(wording.describe_move(self._names, arrival.event, logged))
        return moves

    def _not_replayed(self, reason: str) -> Repair:
        text = wording.describe_obstacle(reason)
        return Repair(self._caveat("repair-not-replayed", text, Severity.INCONCLUSIVE), {})

    def _request_receipts(self, entries: Sequence[Logged]) -> Repair:
        # A malformed event names only its key, whose id begins with its office's code.
        sources = (logged.source or logged.kid.partition("/")[0] for logged in entries)
        offices = dict.fromkeys(office_name(self._names, source) for source in sources)
        text = wording.describe_request(offices, [logged.position for logged in entries])
        return Repair(self._caveat("receipts-needed", text, Severity.INCONCLUSIVE), {})

    def _caveat(
        self,
        kind: str,
        text: str,
        severity: Severity = Severity.WARNING,
        affects: tuple[str, ...] = (),
    ) -> Caveat:
        return repair_caveat(kind, self._restores[0].position, text, severity, affects)


def repair_caveat(
    kind: str,
    position: int,
    text: str,
    severity: Severity = Severity.WARNING,
    affects: tuple[str, ...] = (),
) -> Caveat:
    """Return a finding on the restore at *position*."""
    vi = in_language(text, Language.VI)
    en = in_language(text, Language.EN)
    return Caveat(kind, "V18", position, vi, en, affects, severity, summary=text)


def _affected_by(difference: Difference) -> tuple[str, ...]:
    if isinstance(difference, OtherState):
        return affected_results(difference.service, difference.subject)
    event = difference[0]
    if isinstance(difference, OtherResult):
        event = difference.would or difference.has
    if event is None:
        return ()
    ballot = getattr(event.data, "ballot", None)
    return affected_results(service_of(event.data.TYPE) or "", event.subject, ballot)
