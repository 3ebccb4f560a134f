"""The revocations and takedowns that stay out. A site that opened without them would show what was removed."""

from dataclasses import dataclass, field
from typing import Final
lazy from collections.abc import Mapping

from services.tools.restoring.putting_back.history import Obstacle
from services.tools.restoring.putting_back.offline_judges import OfflineJudges
from thidua.contracts import units as u
from thidua.contracts.recording import RecordingEnded
lazy from services.backups.verified_log import LogToRestore
lazy from services.tools.restoring.putting_back.history import PutBack
lazy from thidua.contracts import Event, EventData
lazy from thidua.deciding.batch import Signer
lazy from thidua.signing import SigningKey

REMOVALS: Final = (
    u.KeyRevoked,
    u.ReadTokenRevoked,
    u.InvitationRevoked,
    u.AccessRevoked,
    RecordingEnded,
    u.TextWithheld,
    u.FileTakenDown,
    u.PersonalDataErased,
)


@dataclass(slots=True)
class Removals:
    """The lost removals that the root key has ``repeated``, and those that a person must repeat."""

    repeated: list[Event] = field(default_factory=list)
    undone: list[Event] = field(default_factory=list)


def repeat_removals(
    log: LogToRestore,
    result: PutBack,
    signers: Mapping[str, Signer] | None,
    root: SigningKey | None,
    now_ms: int,
) -> Removals:
    """Sign the removals that stay out with the *root* key, and add to *log* those that the judge accepts."""
    removals = Removals()
    judges = None if signers is None else OfflineJudges(log, signers)
    for arrival, obstacle in result.left_out:
        event = arrival.read.event
        if event is None or not arrival.was_recorded or not isinstance(event.data, REMOVALS):
            continue
        data = _for_this_log(event.data, result)
        # What the operator has cut off may be a thief's.
        if obstacle is Obstacle.STOP or data is None or judges is None or root is None:
            removals.undone.append(event)
        elif judges.record_as_root(root, event.subject, data, f"repeated\0{event.hash}", now_ms):
            removals.repeated.append(event)
        else:
            removals.undone.append(event)
    return removals


def _for_this_log(data: EventData, result: PutBack) -> EventData | None:
    """Return a removal without what it cites of the lost history, or ``None`` if its text is not in the log."""
    match data:
        case u.KeyRevoked():
            return data.model_copy(update={"heads": ()})
        case u.TextWithheld():
            position = result.locate(data.position)
            return None if position is None else data.model_copy(update={"position": position})
        case _:
            return data
