"""The shared set-up of the commands for a trustee, who holds a share of an election's decryption key."""

import secrets
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Annotated

import typer

from thidua.cli import custody
from thidua.cli.custody import Read, Where, read_log
from thidua.custody.trustee import TrusteeDesk
from thidua.custody.verified_log import root_at
from thidua.errors import RejectError
from thidua.language import both, concat
lazy from thidua.client.identity import Identity
lazy from thidua.custody.election_state import ElectionEvents
lazy from thidua.voting.rounds import Place

Office = Annotated[
    str | None,
    typer.Option(
        help=both(
            "Vai trò của người giữ khóa, nếu một bên giữ nhiều phần khóa.",
            "The trustee's office, if one publisher holds several key shares.",
        )
    ),
]


class NotATrusteeError(RejectError):
    """The election draft names no trustee for this publisher, or more than one."""

    remedy = both(
        "Nếu giữ nhiều phần khóa, nêu --office.",
        "If one publisher holds several key shares, pass --office.",
    )

    def __init__(self, source: str, offices: list[str]) -> None:
        matching = ", ".join(offices) or "–"
        super().__init__(
            concat(
                f"{source}: ",
                both(
                    "không phải một người giữ khóa của cuộc này",
                    "does not identify exactly one trustee of this ballot",
                ),
                f": {matching}",
            )
        )


@dataclass(slots=True)
class Seat:
    """The state of a running ``thidua trustee`` command: settings, verified log, the key holder's position and its secrets."""

    settings: Identity
    read: Read
    told: ElectionEvents
    keys: ElectionEvents
    place: Place
    desk: TrusteeDesk

    def look(self) -> None:
        """Check that the log extends the one that this trustee saw last."""
        archive = self.read.held
        self.desk.continues(archive.size, lambda size: root_at(archive, size))

    def note(self) -> None:
        """Record the current log as the last one seen. Call this only after its content has been verified."""
        archive = self.read.held
        self.desk.see(archive.size, root_at(archive, archive.size))

    def event_name(self, what: str) -> str:
        """Return the prefix for the id of an event that this trustee publishes."""
        return f"{what}:{self.told.draft.uuid}:{self.place.owner}"


def _find_trustee_position(keys: ElectionEvents, source: str, office: str | None) -> Place:
    holders = [holder for group in keys.draft.trustees for holder in group.holders]
    matches = [
        (place, holder.office)
        for place, holder in zip(keys.places, holders, strict=True)
        if place.source == source and office in (None, holder.office)
    ]
    if len(matches) != 1:
        raise NotATrusteeError(source, [name for _, name in matches])
    return matches[0][0]


@contextmanager
def seated(where: Where, cycle: str, ballot: str, office: str | None) -> Iterator[Seat]:
    """
    Prepare a command for a trustee (key holder): verify the log, then load and lock the trustee's local folder.

    The trustee is the publisher named in the settings. One publisher can hold key shares for several offices;
    the argument *office* then selects which share to use.
    """
    settings = where.settings()
    source = settings.need("source")
    log = read_log(settings, cycle, judged=True)
    secret_ballot = log.ballots.named(ballot)
    keys = log.ballots.keys_for(secret_ballot)
    place = _find_trustee_position(keys, source, office)
    folder = settings.custody_folder / keys.draft.uuid / f"trustee-{place.owner}"
    desk = TrusteeDesk(folder, secrets.token_bytes, custody.COST)
    with desk.alone():
        seat = Seat(settings, log, secret_ballot, keys, place, desk)
        seat.look()
        seat.read.warn()
        yield seat
