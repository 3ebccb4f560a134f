"""Export of a log's secret ballots as Belenios ``.bel`` archives; the same log always gives the same bytes."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any, Final

from thidua.contracts import ballots as b
from thidua.contracts import secret_ballots as s
from thidua.voting.archive import ArchiveWriter, roll_text
from thidua.voting.group import BELENIOS_2048
from thidua.voting.rounds import places, trustees_of
from thidua.voting.tally import decryption_in, tally_in
lazy from thidua.contracts import Event

GROUP: Final = BELENIOS_2048


@dataclass(slots=True)
class Exported:
    """
    The export state of one secret ballot, built from the log's events so far.

    ``texts`` holds the election, trustees and credentials texts once voting has opened. ``opened``, ``tally``
    and ``result`` hold the events that the service published.
    """

    subject: str
    draft: s.ElectionDrafted
    drafted_by: str
    fixed: s.ElectionFixed | None = None
    opened: s.ElectionOpened | None = None
    texts: tuple[str, str, str] | None = None
    roll: tuple[str, ...] = ()
    credentials: dict[str, str] = field(default_factory=dict)
    tally: s.TallyEncrypted | None = None
    result: s.ResultPublished | None = None
    published: b.TallyPublished | None = None
    void: str | None = None
    writer: ArchiveWriter | None = None
    known_rounds: dict[type[s.TrusteeEvent], dict[int, Any]] = field(default_factory=dict)

    @property
    def ballot(self) -> str:
        """The name of the ballot."""
        return self.draft.ballot

    @property
    def bel(self) -> bytes:
        """The Belenios archive of the events so far; empty until voting opens."""
        return b"" if self.writer is None else bytes(self.writer)


class Archives:
    """A collector that builds the archive of every secret ballot from a log's recorded events, supplied in order."""

    def __init__(self) -> None:
        self._ballots: dict[tuple[str, str], Exported] = {}

    def __iter__(self) -> Iterator[Exported]:
        """Iterate over the secret ballots in the order in which they were drafted."""
        return iter(self._ballots.values())

    def get(self, subject: str, ballot: str) -> Exported | None:
        """Return a secret ballot by its name and its cycle (a cluster's year), or ``None`` if there is no such ballot."""
        return self._ballots.get((subject, ballot))

    def take(self, event: Event) -> None:
        """Apply the log's next recorded event."""
        data = event.data
        if isinstance(data, s.ElectionDrafted):
            drafted = Exported(event.subject, data, event.hash)
            if data.keys_of is not None and (earlier := self.get(event.subject, data.keys_of)):
                drafted.known_rounds = earlier.known_rounds
            self._ballots[event.subject, data.ballot] = drafted
            return
        name = getattr(data, "ballot", None)
        exported = self.get(event.subject, name) if isinstance(name, str) else None
        if exported is not None:
            _apply_event(exported, event)


def _apply_event(exported: Exported, event: Event) -> None:
    match event.data:
        case s.TrusteePublished() | s.TrusteeSharesSealed() | s.TrusteeKeyConfirmed() as data:
            exported.known_rounds.setdefault(type(data), {})[data.owner] = data
        case s.ElectionFixed() as data:
            exported.fixed = data
        case s.CredentialRegistered(credential=credential):
            exported.credentials[event.unit or ""] = credential
        case b.RollFrozen(roll=roll):
            exported.roll = roll
        case s.ElectionOpened() as data:
            _start_archive(exported, data)
        case s.SecretVoteCast(vote=text) if exported.writer is not None:
            exported.writer.ballot(text)
        case s.TallyEncrypted() as data if exported.writer is not None:
            exported.tally = data
            exported.writer.end_ballots()
            exported.writer.encrypted_tally(tally_in(data.tally, data.counted))
        case s.PartiallyDecrypted(owner=owner, decryption=text) if exported.writer is not None:
            exported.writer.partial_decryption(owner, decryption_in(text))
        case s.ResultPublished() as data if exported.writer is not None:
            exported.result = data
            exported.writer.result(data.result)
        case b.TallyPublished() as data:
            exported.published = data
        case b.BallotVoided(reason=reason):
            exported.void = reason
        case _:
            pass


def _start_archive(exported: Exported, data: s.ElectionOpened) -> None:
    exported.opened = data
    if exported.fixed is None:
        return
    rounds = exported.known_rounds
    trustees = trustees_of(
        GROUP,
        places(exported.draft.trustees),
        rounds[s.TrusteePublished],
        rounds[s.TrusteeSharesSealed],
        rounds[s.TrusteeKeyConfirmed],
    )
    credentials = [
        int(credential)
        for unit, credential in exported.credentials.items()
        if unit in exported.roll
    ]
    exported.texts = exported.fixed.election, trustees.text, roll_text(credentials)
    exported.writer = ArchiveWriter(data.timestamp)
    exported.writer.setup(*exported.texts)
