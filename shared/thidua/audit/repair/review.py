"""The review of a repair: the replay of what the restores lost, and the finding on it."""

import traceback
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Final

from thidua.audit.caveats import Caveat, Concern, Severity, affected_results
from thidua.audit.repair import wording
from thidua.audit.repair.concerns import Concerns
from thidua.audit.repair.differences import Difference, UnexplainedDecision, find_other_decision
from thidua.audit.repair.log_tail import Logged, LogTail, content_of, open_event
from thidua.audit.repair.lost_events import FirstArrival, drop_repetitions, split_into_branches
from thidua.audit.repair.reentries import Reentries
from thidua.audit.repair.replay import Replay, Replayed
from thidua.audit.summaries import office_names
from thidua.clock import from_ms, local_day
from thidua.contracts import Event, service_of
from thidua.contracts.units import ClockCorrected, LogRestored
from thidua.errors import RejectError
from thidua.language import Language, in_language, join
lazy from thidua.audit.authentic import Authenticity
lazy from thidua.audit.causes import Cause, Causes
lazy from thidua.deciding.state import Folded
lazy from thidua.signing import ParsedJws
lazy from thidua.tlog.tiles import TileFolder

_REPLAY_ERRORS: Final = (
    RejectError,
    LookupError,
    ValueError,
    TypeError,
    AttributeError,
    ArithmeticError,
)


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
        losses: Sequence[FirstArrival],
        copies: Mapping[str, ParsedJws],
        confirmed: Container[str],
    ) -> None:
        self._log = log
        self.losses = losses
        self._copies = copies
        self._confirmed = confirmed
        self._restores = sorted({loss.restore for loss in losses}, key=lambda one: one.position)
        kept = min(restore.kept for restore in self._restores)
        self._tail = LogTail(log.tiles, kept, log.authentic.position, copies)
        self._names = office_names(log.authentic)
        recorded = {one.hash for one in self._tail.by_hash.values() if one.refusal is None}
        self._lost = drop_repetitions(self._read_events(losses), recorded)

    def examine(self, silent: Sequence[Concern]) -> Caveat:
        """Return the auditor's finding, which is never a pass. *silent* names the offices that gave no receipts."""
        obstacle = self._find_obstacle()
        outcome = Replayed() if obstacle else self._replay_with_guesses()
        returned = self._match_returned()
        returned |= {name: one for name, one in outcome.returned.items() if one.refusal is None}
        concerns = Concerns(self._names, self._tail, self._restores[-1].restored_ms)
        # An entry that was put back in its place is the first one, and so no repetition.
        standing = {name: one for name, one in returned.items() if not self._is_in_place(one)}
        concerns.add_other_entries(self._other_entries(), self._lost, standing)
        for lost in self._lost:
            concerns.add_lost(lost, returned.get(lost.hash), outcome.last_days.get(lost.hash))
        for event in self._find_delayed_events():
            logged = returned.get(event.hash, self._tail.by_hash[event.hash])
            concerns.add_delay(event, logged, outcome.last_days.get(event.hash))
        # A resent event is signed anew, so its entry has another hash.
        back = {name for name, one in returned.items() if one.refusal is None}
        are_back = all(lost.hash in back for lost in self._lost)
        found = concerns.finish(outcome.gaps, silent)
        return self._report(outcome, obstacle, found, are_back=are_back)

    def check_one_office(self) -> tuple[Caveat, dict[str, Logged]]:
        """Return the finding on one office's receipts, a warning if its events are back, and each one's entry."""
        if obstacle := self._find_obstacle():
            return self._report(Replayed(), obstacle), {}
        outcome = self._replay_with_guesses()
        is_unsure = outcome.follows_gap or isinstance(outcome.difference, UnexplainedDecision)
        if is_unsure and not outcome.failure:
            outcome = Replayed(returned=self._match_returned())
            differences = (
                find_other_decision(one.event, one.refusal, outcome.returned.get(one.hash))
                for one in self._lost
                if one.event
            )
            outcome.difference = next(filter(None, differences), None)
        caveat = loss_caveat("repair-not-examined", self._restores[0], wording.ONE_OFFICE)
        if outcome.difference or outcome.failure:
            caveat = self._report(outcome)
        return caveat, outcome.returned

    def _read_events(self, arrivals: Iterable[FirstArrival]) -> Iterator[FirstArrival]:
        for loss in arrivals:
            if jws := self._find_signed_event(loss.hash):
                event = open_event(jws, loss.rx_ms, is_logged=self._tail.stores_event(loss.hash))
                yield loss._replace(event=event, payload=jws.payload)

    def _find_signed_event(self, name: str) -> ParsedJws | None:
        if name in self._copies or name not in self._tail.by_hash:
            return self._copies.get(name)
        return self._tail.signed_event(self._tail.entry_at(self._tail.by_hash[name].position))

    def _find_obstacle(self) -> str | None:
        """Return why the lost events cannot be replayed, if they cannot."""
        if not self._log.folds:
            return wording.NEEDS_JUDGES
        if self._log.authentic.origin.startswith("sandbox/"):
            return wording.SANDBOX
        if not all(self._find_signed_event(loss.hash) for loss in self.losses):
            return wording.BARE_RECEIPT
        resent = filter(None, (self._tail.by_hash.get(one.hash) for one in self._lost))
        end = max([self._restores[-1].position, *(one.position for one in resent)])
        words = [
            one.word
            for one in self._tail.by_hash.values()
            if one.position <= end and not one.refusal
        ]
        words += [one.event.data.word() for one in self._lost if one.event]
        if ClockCorrected.word() in words:
            return wording.CLOCK_CORRECTED
        return None

    def _other_entries(self) -> Iterator[Logged]:
        """Yield the offices' entries after the backup that no receipt shows to have been lost."""
        shown = {loss.hash for loss in self.losses}
        for logged in self._tail.by_hash.values():
            is_of_office = logged.word != LogRestored.word() and "/services/" not in logged.source
            if is_of_office and logged.hash not in shown:
                yield logged

    def _find_delayed_events(self) -> Iterator[Event]:
        """Yield the other events that were refused, or entered after the day of their signing, dated with that signing."""
        for logged in self._other_entries():
            first_ms = min(logged.signed_ms or logged.rx_ms, logged.rx_ms)
            is_delayed = local_day(from_ms(first_ms)) < local_day(from_ms(logged.rx_ms))
            if (is_delayed or logged.refusal) and (event := self._tail.event_at(logged.position)):
                yield event._replace(rx=from_ms(first_ms))

    def _restore_that_lost(self, logged: Logged, time_ms: int) -> Cause | None:
        """Return the restore that follows the backup before an entry, if it lost an event that arrived at *time_ms* or later."""
        later = (one.restore for one in self._lost if one.rx_ms >= time_ms)
        return next((restore for restore in later if restore.kept < logged.position), None)

    def _has_own_receipt(self, logged: Logged) -> bool:
        # A receipt without its event may have been fetched from the server, which signs one for any entry.
        return logged.hash in self._confirmed and logged.hash in self._copies

    def _is_in_place(self, logged: Logged) -> bool:
        """Return whether an entry arrived before a loss, and still agrees with its office's receipt."""
        return self._has_own_receipt(logged) and bool(self._restore_that_lost(logged, logged.rx_ms))

    def _replay_with_guesses(self) -> Replayed:
        """Replay the history. If the receipts leave gaps, the events that were signed during the loss may fill them."""
        outcome = self._replay([])
        # A resent event is signed anew with its first time, but its receipt already gives its first arrival.
        resent = set(self._match_returned().values())
        guessed = [
            one
            for one in self._other_entries()
            if one not in resent
            and self._restore_that_lost(one, one.signed_ms or one.rx_ms)
            and not self._restore_that_lost(one, one.rx_ms)
        ]
        if outcome.follows_gap and guessed:
            return replace(self._replay(guessed), gaps=outcome.gaps)
        return outcome

    def _replay(self, guessed: Sequence[Logged]) -> Replayed:
        """Replay the history. The *guessed* entries are taken to have first arrived when they were signed."""
        backup_ms = self._tail.entry_at(self._tail.kept).rx_ms
        times = {logged: max(logged.signed_ms or 0, backup_ms) for logged in guessed}
        # An event that awaited its decision in the backup has kept its arrival, but not its place.
        times |= {
            one: one.rx_ms
            for one in self._other_entries()
            if self._has_own_receipt(one) and one not in times
        }
        arrivals = list(self._lost)
        for logged, rx_ms in times.items():
            if restore := self._restore_that_lost(logged, rx_ms):
                arrivals += self._read_events([FirstArrival(logged.hash, rx_ms, restore)])
        branches = split_into_branches(arrivals)
        reentries = self._new_reentries(arrivals)
        outcome = Replayed()
        try:
            replay = Replay(branches, self._tail, self._log.folds, reentries, outcome)
            replay.run(list(self._find_delayed_events()))
        # The log has passed its own replay, so a fault here must not count against it.
        except _REPLAY_ERRORS as error:
            frame = traceback.extract_tb(error.__traceback__)[-1]
            place = f"{'/'.join(Path(frame.filename).parts[-3:])}:{frame.lineno} in {frame.name}"
            name = type(error).__name__
            outcome.failure = {"error": name, "place": place, "position": outcome.position}
        return outcome

    def _new_reentries(self, arrivals: Sequence[FirstArrival]) -> Reentries:
        own_hashes = (arrival.hash for arrival in arrivals if arrival.event is not None)
        return Reentries(self._tail, self._log.causes, self._log.is_added_key, own_hashes)

    def _match_returned(self) -> dict[str, Logged]:
        """Find, without a replay, the entry that stands for each lost event."""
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
            if logged is not None:
                returned[arrival.hash] = logged
        return returned

    def _report(
        self,
        outcome: Replayed,
        obstacle: str | None = None,
        concerns: tuple[Concern, ...] = (),
        *,
        are_back: bool = False,
    ) -> Caveat:
        difference = outcome.difference
        kind, text = wording.describe_replay(self._names, outcome, obstacle)
        lead = wording.describe_loss(self._restores, len(self._lost), are_back=are_back)
        caveat = loss_caveat(kind, self._restores[0], join(" ", [lead, text]), concerns)
        fields = [
            {"path": "/".join(path), "would": str(would), "has": str(has)}
            for path, would, has in getattr(difference, "fields", ())
        ]
        detail = {"lost": len(self._lost), "fields": fields, "failure": outcome.failure}
        differences = (difference, *outcome.later_results) if difference else ()
        affects = tuple(dict.fromkeys(name for one in differences for name in _affected_by(one)))
        return replace(caveat, severity=Severity.INCONCLUSIVE, affects=affects, detail=detail)


def loss_caveat(kind: str, restore: Cause, text: str, concerns: tuple[Concern, ...] = ()) -> Caveat:
    """Return a warning about what a restore lost."""
    vi = in_language(text, Language.VI)
    en = in_language(text, Language.EN)
    caveat = Caveat(kind, "V18", restore.position, vi, en, summary=text)
    return replace(caveat, is_of_loss=True, concerns=concerns)


def _affected_by(difference: Difference) -> tuple[str, ...]:
    event = difference[0] or difference[1]
    assert isinstance(event, Event)  # noqa: S101 - one of the histories has it
    ballot = getattr(event.data, "ballot", None)
    return affected_results(service_of(event.data.TYPE) or "", event.subject, ballot)
