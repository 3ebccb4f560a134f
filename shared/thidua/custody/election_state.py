"""The state of a cycle's secret ballots, rebuilt from logged events by clients that must not trust the server."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import datetime
from typing import Final, NamedTuple

from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.contracts.units import LogRestored
from thidua.deciding.log_index import service_source
from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.refusals.fact_phrases import Shape
from thidua.voting.faults import BallotFaultError
from thidua.voting.rounds import Place, places
lazy from thidua.contracts import Event

_UNIT_SOURCE_PREFIX: Final = "/units/"


class Vote(NamedTuple):
    """An accepted vote: the voting unit, the encrypted text and its hash (tracker), the sequence number and the event hash."""

    unit: str
    text: str
    tracker: str
    sequence: int
    hash: str


class NoSecretBallotError(RejectError):
    """The log that was read has no secret ballot of that name in the cycle."""

    remedy = both(
        "Kiểm tra tên, hoặc lấy bản kho lưu mới hơn.",
        "Check the name, or get a newer copy of the archive.",
    )

    def __init__(self, subject: str, ballot: str) -> None:
        super().__init__(
            concat(
                f"{subject}: ",
                both(
                    f"không có cuộc bỏ phiếu kín {ballot}",
                    "there is no secret ballot with this name",
                    en_alone=f"there is no secret ballot {ballot}",
                ),
            )
        )


class InterruptedBallotError(RejectError):
    """The lost entries may have held another sum of this ballot, and its decryption."""

    remedy = both(
        "Hai tổng khác nhau của một cuộc bầu làm lộ phiếu. Đề nghị Cụm trưởng hủy cuộc này và tổ chức bỏ phiếu lại.",
        "Decrypting two sums of one election reveals votes. Ask the chair to void this ballot, and to hold another.",
    )

    def __init__(self, ballot: str) -> None:
        super().__init__(
            both(
                f"{ballot}: sổ đã được khôi phục sau khi cuộc này mở, nên không giải mã",
                f"{ballot}: the log was restored after this ballot opened, so it is not decrypted",
            )
        )


@dataclass(slots=True)
class ElectionEvents:
    """The events of one secret ballot as recorded in the log, without cross-checks between them."""

    subject: str
    draft: s.ElectionDrafted
    drafted: str
    """The hash of the draft event, which the election's text also contains."""
    committed: dict[int, s.TrusteeCommitted] = field(default_factory=dict)
    published: dict[int, s.TrusteePublished] = field(default_factory=dict)
    sealed: dict[int, s.TrusteeSharesSealed] = field(default_factory=dict)
    confirmed: dict[int, s.TrusteeKeyConfirmed] = field(default_factory=dict)
    drilled: dict[int, str] = field(default_factory=dict)
    """The election fingerprint that each trustee reported computing, keyed by trustee number."""
    fixed: s.ElectionFixed | None = None
    registered: dict[str, s.CredentialRegistered] = field(default_factory=dict)
    """Each unit's current credential; registrations after the opening are ignored."""
    opened: s.ElectionOpened | None = None
    closes: datetime | None = None
    votes: list[Vote] = field(default_factory=list)
    late: int = 0
    """The number of votes logged after the ballot closed; zero in an honest log."""
    closed: bool = False
    tally: s.TallyEncrypted | None = None
    decryptions: dict[int, str] = field(default_factory=dict)
    result: s.ResultPublished | None = None
    void: str | None = None
    destroyed: dict[int, str] = field(default_factory=dict)
    """Each trustee's statement that it destroyed its key share, keyed by trustee number."""
    was_interrupted: bool = False
    """Whether a restore came after the keys were fixed and before any decryption, so that another sum may have been decrypted."""

    @property
    def places(self) -> tuple[Place, ...]:
        """The place of each trustee (key holder) in the election, ordered by trustee number starting at 1."""
        return places(self.draft.trustees)

    def check_not_interrupted(self) -> None:
        """Raise :class:`InterruptedBallotError` if decrypting could reveal a vote that a restore has lost."""
        if self.was_interrupted:
            raise InterruptedBallotError(self.draft.ballot)

    def take(self, event: Event) -> None:
        """
        Update the secret ballot's state with its next logged event.

        Raise BallotFaultError for an event that an honest service would not have recorded. That is the case
        if the event has the wrong sender, or if it sets up, opens or tallies the ballot a second time.
        """
        data = event.data
        match data:
            case s.TrusteeCommitted():
                self._store_trustee_message(self.committed, event, data.owner, data)
            case s.TrusteePublished():
                self._store_trustee_message(self.published, event, data.owner, data)
            case s.TrusteeSharesSealed():
                self._store_trustee_message(self.sealed, event, data.owner, data)
            case s.TrusteeKeyConfirmed():
                self._store_trustee_message(self.confirmed, event, data.owner, data)
            case s.TrusteeDrillPassed():
                self._store_trustee_message(self.drilled, event, data.owner, data.fingerprint)
            case s.PartiallyDecrypted():
                self._store_trustee_message(self.decryptions, event, data.owner, data.decryption)
            case s.KeyShareDestroyed():
                self._store_trustee_message(self.destroyed, event, data.owner, data.statement)
            case s.CredentialRegistered() if self.opened is None:
                self.registered[_sending_unit(event)] = data
            case s.SecretVoteCast():
                unit = _sending_unit(event)
                self.late += self.closed
                self.votes.append(Vote(unit, data.vote, data.tracker, data.sequence, event.hash))
            case b.BallotOpened() | b.BallotExtended():
                self.closes = data.closes
            case b.BallotVoided():
                self.void = data.reason
            case _:
                self._apply_service_event(event)

    def _apply_service_event(self, event: Event) -> None:
        data = event.data
        match data:
            case s.ElectionFixed():
                self.fixed = self._require_first_event_from_ballots_service(self.fixed, event, data)
            case s.ElectionOpened():
                self.opened = self._require_first_event_from_ballots_service(
                    self.opened, event, data
                )
            case b.BallotClosed():
                self.closed = (
                    self._require_first_event_from_ballots_service(self.closed or None, event, True)
                    is True
                )
            case s.TallyEncrypted():
                self.tally = self._require_first_event_from_ballots_service(self.tally, event, data)
            case s.ResultPublished():
                self.result = self._require_first_event_from_ballots_service(
                    self.result, event, data
                )
            case _:
                pass

    def _store_trustee_message[T](
        self, messages: dict[int, T], event: Event, owner: int, message: T
    ) -> None:
        """
        Store a trustee's message after checking its sender and that it is not a repeat.

        The sender must be the publisher that the ballot's draft names for this trustee.
        """
        path = f"trustee {owner}/{event.data.TYPE}"
        if owner > len(self.places) or self.places[owner - 1].source != event.source:
            raise BallotFaultError(path, Shape.SOURCE_THAT_THE_DRAFT_NAMES, event.source)
        if owner in messages:
            raise BallotFaultError(path, Shape.SAID_ONCE, Shape.SAID_AGAIN)
        messages[owner] = message

    def _require_first_event_from_ballots_service[T](
        self, previous: T | None, event: Event, value: T
    ) -> T:
        """Return *value* after checking that its event came from the ballots service and is the first of its kind."""
        path = f"{self.draft.ballot}/{event.data.TYPE}"
        if event.source != service_source("ballots"):
            raise BallotFaultError(path, service_source("ballots"), event.source)
        if previous is not None:
            raise BallotFaultError(path, Shape.SAID_ONCE, Shape.SAID_AGAIN)
        return value


class SecretBallots:
    """The secret ballots of one cycle (a cluster's year), keyed by name."""

    def __init__(self, subject: str) -> None:
        self.subject = subject
        self._ballots: dict[str, ElectionEvents] = {}

    def take(self, event: Event) -> None:
        """Apply a recorded event, ignoring other subjects; raise BallotFaultError as :meth:`ElectionEvents.take` does."""
        if isinstance(event.data, LogRestored):
            for ballot in self._ballots.values():
                ballot.was_interrupted |= ballot.fixed is not None and not ballot.decryptions
        if event.subject != self.subject:
            return
        data = event.data
        name = getattr(data, "ballot", None)
        if isinstance(data, s.ElectionDrafted):
            if name in self._ballots:
                raise BallotFaultError(
                    f"{data.ballot}/{data.TYPE}", Shape.SAID_ONCE, Shape.SAID_AGAIN
                )
            _require_unit(event)
            self._ballots[data.ballot] = ElectionEvents(self.subject, data, event.hash)
        elif name in self._ballots:
            self._ballots[name].take(event)

    def named(self, ballot: str) -> ElectionEvents:
        """Return the secret ballot with the given name, or raise :class:`NoSecretBallotError`."""
        try:
            return self._ballots[ballot]
        except KeyError:
            raise NoSecretBallotError(self.subject, ballot) from None

    def keys_for(self, told: ElectionEvents) -> ElectionEvents:
        """
        Return the ballot for which the encryption keys of the given ballot were generated.

        Ballots can reuse keys, so this is either the given ballot itself or an earlier one of the same year.
        """
        seen: list[str] = []
        while told.draft.keys_of is not None:
            if told.draft.ballot in seen:
                raise NoSecretBallotError(self.subject, told.draft.keys_of)
            seen.append(told.draft.ballot)
            told = self.named(told.draft.keys_of)
        return told

    def open_with(self, keys: ElectionEvents) -> list[str]:
        """
        Return the names of the unfinished ballots that use the same encryption keys as the given ballot.

        The argument *keys* is the ballot for which the keys were generated. A ballot is finished once it has
        been counted or voided.
        """
        return [
            name
            for name, told in self._ballots.items()
            if self.keys_for(told) is keys and told.result is None and told.void is None
        ]


def _require_unit(event: Event) -> None:
    if not event.source.startswith(_UNIT_SOURCE_PREFIX):
        raise BallotFaultError(event.data.TYPE, Shape.UNIT_AS_SENDER, event.source)


def _sending_unit(event: Event) -> str:
    _require_unit(event)
    return event.source.removeprefix(_UNIT_SOURCE_PREFIX)


def told_of(subject: str, events: Iterable[Event]) -> SecretBallots:
    """Rebuild the secret ballots of one cycle (a cluster's year) from logged events; *subject* identifies the cycle."""
    ballots = SecretBallots(subject)
    for event in events:
        ballots.take(event)
    return ballots
