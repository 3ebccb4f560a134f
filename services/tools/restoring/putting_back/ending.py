"""The entries with which a recovery ends: those that go back, the record of the restore, and the repeated removals."""

from dataclasses import dataclass, field
from pathlib import Path
lazy from collections.abc import Callable, Collection, Mapping, Sequence

from services.tools.restoring.putting_back.answers import Answers
from services.tools.restoring.putting_back.arrivals import read_lost_history
from services.tools.restoring.putting_back.history import put_back
from services.tools.restoring.putting_back.offline_judges import load_signers
from services.tools.restoring.putting_back.removals import repeat_removals
from thidua.client.receipt_files import KeptReceipts
lazy from services.backups.redis_state import PendingEvent
lazy from services.backups.verified_log import LogToRestore
lazy from services.tools.restoring.putting_back.arrivals import LostHistory
lazy from services.tools.restoring.putting_back.history import PutBack
lazy from services.tools.restoring.putting_back.removals import Removals
lazy from thidua.signing import SigningKey


@dataclass(frozen=True, slots=True)
class Collected:
    """The offices' ``files``, the offices that have ``answered`` without one, and the first position to give up."""

    files: KeptReceipts = field(default_factory=KeptReceipts)
    answered: Collection[str] = ()
    stop_at: int | None = None


@dataclass(frozen=True, slots=True)
class Ending:
    """The entries that were added to ``log`` in memory. ``pending`` are the events that the services must still decide."""

    log: LogToRestore
    collected: Collected
    history: LostHistory
    answers: Answers
    result: PutBack
    removals: Removals
    pending: Mapping[str, Sequence[PendingEvent]]
    is_recorded: bool


def plan_ending(
    log: LogToRestore,
    collected: Collected,
    pending: Mapping[str, Sequence[PendingEvent]],
    keys: Path,
    find_root: Callable[[], SigningKey | None],
    reason: str,
    now_ms: int,
) -> Ending:
    """Add the last entries to the restored *log*. The folder *keys* has the services' keys."""
    signers = load_signers(log, keys)
    answers = Answers(log, collected.files, collected.answered)
    history = read_lost_history(log, collected.files, pending, collected.stop_at)
    result = put_back(log, history, answers, signers, find_root, now_ms)
    answers.check_codes()
    # An entry that went back may have replaced the root key.
    root = find_root()
    undecided = pending if signers is None else {}
    has_pending = bool(undecided.get("units"))
    log.add_restore_event(reason, root, now_ms, has_pending=has_pending, kept=result.kept)
    removals = repeat_removals(log, result, signers, root, now_ms)
    return Ending(log, collected, history, answers, result, removals, undecided, root is not None)
