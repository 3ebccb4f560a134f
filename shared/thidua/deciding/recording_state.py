"""The state needed to enter events on units' behalf: who has permission in a cycle, and who submitted each piece of data."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cache
from typing import Final, NamedTuple

from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import recording as r
from thidua.contracts import units as u
from thidua.contracts.remedies import REMEDIES, Remedy, withdrawn_event_data
from thidua.contracts.withdrawal import Withdrawal
from thidua.deciding.frozen import omit, replace
from thidua.deciding.steps import Steps, step_key
lazy from thidua.contracts import Event, EventData

ItemKey = tuple[object, ...]
"""An event class followed by the values of its key fields."""

SUBMITTED_ONCE: Final[frozenset[type[EventData]]] = frozenset(
    {
        u.ParticipationRegistered,
        u.PeriodReportedV2,
        u.CrossCheckRecordedV3,
        p.PledgeSigned,
        p.PledgeDeclined,
        b.DossierSubmitted,
    }
)
"""The submissions whose repetition is refused as a duplicate. A unit's own one counts as a correction of the record."""
REPLACES_RECORD: Final = "Đơn vị tự nộp thay cho bản nhập thay"
"""The reason of such an implied correction."""


class SubmissionAuthor(NamedTuple):
    """
    The author of one piece of submitted data, such as a unit's report.

    It holds the unit that the data belongs to, the code of whoever entered it on that unit's behalf (``None``
    if the unit signed it), and the hash of the latest event about it.
    """

    unit: str
    recorder: str | None
    event: str


class UpheldDispute(NamedTuple):
    """The hash of the answer that upheld a dispute, and its reason."""

    answer: str
    reason: str


@dataclass(frozen=True)
class RecordingPermissions:
    """
    Who may enter events on behalf of which units in a cycle, and who submitted each piece of data.

    ``grants`` holds (recorder, unit) pairs. ``authors`` also covers data that units submitted themselves,
    because a permission can be granted afterwards. ``files`` holds the (owner, hash) of each stored file, and
    ``upheld`` the disputes, by the hash of their record, for which the service has derived no withdrawal.
    """

    grants: frozenset[tuple[str, str]] = frozenset()
    authors: Mapping[ItemKey, SubmissionAuthor] = field(default_factory=dict, compare=False)
    steps: Steps = field(default_factory=dict, compare=False)
    files: frozenset[tuple[str, str]] = field(default=frozenset(), compare=False)
    upheld: Mapping[str, UpheldDispute] = field(default_factory=dict, compare=False)

    def units_granted_to(self, recorder: str) -> tuple[str, ...]:
        """Return the sorted codes of the units on whose behalf *recorder* may enter events."""
        return tuple(sorted(unit for holder, unit in self.grants if holder == recorder))

    @property
    def recorders(self) -> tuple[str, ...]:
        """The sorted codes of those who may enter events on another unit's behalf."""
        return tuple(sorted({recorder for recorder, _ in self.grants}))

    def replaces_record(self, event: Event) -> bool:
        """
        Return whether a unit's own *event* repeats a submission that someone already entered on its behalf.

        This applies only to event types that a unit may submit just once.
        """
        kind = type(event.data)
        if kind not in SUBMITTED_ONCE or event.onbehalfof or event.correction is not None:
            return False
        author = self.authors.get(submission_identity_key(kind, event.data))
        return author is not None and author.recorder is not None and author.unit == event.unit


def signer_code(source: str) -> str:
    """Return the code of the unit or authority that an event's *source* names."""
    return source.rpartition("/")[2]


def submission_identity_key(kind: type[EventData], data: EventData) -> ItemKey:
    """Return the key that identifies what an event is about: the event type *kind* and the identifying fields of *data*."""
    remedy = REMEDIES.get(kind)
    names = remedy.key if isinstance(remedy, Remedy) else ()
    return kind, *(getattr(data, name, None) for name in names)


def affected_submission_keys(data: EventData) -> tuple[ItemKey, ...]:
    """Return the keys of the submitted data that an event creates, supersedes or withdraws, starting with the event's own key."""
    if isinstance(data, Withdrawal):
        item = withdrawn_event_data(data)
        return () if item is None else (submission_identity_key(type(item), item),)
    return tuple(submission_identity_key(kind, data) for kind in _affected_event_types(type(data)))


@cache
def _affected_event_types(kind: type[EventData]) -> tuple[type[EventData], ...]:
    remedy = REMEDIES.get(kind)
    if not isinstance(remedy, Remedy) or kind in {b.VoteCast, b.VoteCorrected, b.VoteRecorded}:
        return ()
    superseded = (
        other
        for other, its in REMEDIES.items()
        if isinstance(its, Remedy)
        and other not in {kind, b.VoteCast, b.VoteCorrected}
        and kind in its.superseded_by
        and its.key == remedy.key
    )
    return kind, *superseded


def apply_permission_change(
    recording: RecordingPermissions, data: r.RecordingGranted | r.RecordingEnded
) -> RecordingPermissions:
    """Return the permissions to enter events on units' behalf, updated with an event that grants or ends such a permission."""
    pairs = {(data.recorder, unit) for unit in data.units}
    is_granted = isinstance(data, r.RecordingGranted)
    return replace(
        recording, grants=recording.grants | pairs if is_granted else recording.grants - pairs
    )


def record_submission_authors(
    recording: RecordingPermissions, event: Event
) -> RecordingPermissions:
    """Return the state *recording* updated with who submitted each piece of data that the accepted *event* affects."""
    data, unit, authors = event.data, event.unit, recording.authors
    keys = affected_submission_keys(data)
    if not keys:
        return recording
    if isinstance(data, Withdrawal):
        # A unit's own item keeps its author. Otherwise an officer could withdraw it and record another.
        author = authors.get(keys[0])
        if author is None or author.recorder is None:
            return recording
        if event.onbehalfof is not None or author.unit != unit:
            return replace(recording, authors=omit(authors, keys[0]))
    if unit is None or is_redating(recording, event):
        return recording
    if isinstance(data, p.PledgeDraftedV3):
        # A new text is signed again.
        answers = (p.PledgeSigned, p.PledgeDeclined)
        authors = {key: author for key, author in authors.items() if key[0] not in answers}
    recorder = None if event.onbehalfof is None else signer_code(event.source)
    changes = dict.fromkeys(keys, SubmissionAuthor(unit, recorder, event.hash))
    return replace(recording, authors={**authors, **changes})


def is_redating(recording: RecordingPermissions, event: Event) -> bool:
    """Return whether *event* corrects only the recorded date of content that the unit has since signed itself."""
    if event.onbehalfof is None or event.correction is None:
        return False
    step = recording.steps.get(step_key(event.data))
    return step is not None and step.signed is not None and dict(step.signed) == dict(event.data)


def note_files_and_answers(recording: RecordingPermissions, event: Event) -> RecordingPermissions:
    """Return *recording* after a stored or deleted file, the answer to a dispute, or a withdrawal derived from that answer."""
    match data := event.data:
        case u.EvidenceStoredV2():
            return replace(recording, files=recording.files | {(data.unit, data.evidence.sha256)})
        case u.EvidenceDeleted():
            return replace(recording, files=recording.files - {(data.unit, data.sha256)})
        case r.DisputeAnswered(outcome="upheld"):
            dispute = UpheldDispute(event.hash, data.reason)
            return replace(recording, upheld={**recording.upheld, data.record: dispute})
        case r.DisputeAnswered():
            return replace(recording, upheld=omit(recording.upheld, data.record))
        case _:
            settled = [key for key, one in recording.upheld.items() if one.answer == event.cause]
            return (
                replace(recording, upheld=omit(recording.upheld, settled[0]))
                if settled
                else recording
            )
