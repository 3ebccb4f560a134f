"""The valid read tokens, with the keys that issued them."""

from collections.abc import Collection, Iterator
from datetime import date
from typing import Final, NamedTuple

from services.reporting.read_models.log.timeline import signers_of_recorded_entries
from thidua.contracts import units as u
from thidua.contracts import wire_names
lazy from services.portal.core.ledger.ledger import Ledger, LiveLedger
lazy from services.reporting.engine.snapshot import ReadSnapshot
lazy from thidua.deciding.read_tokens import ReadToken

_TYPES: Final = wire_names(u.ReadTokenIssued, u.KeyRotated)


class IssuedToken(NamedTuple):
    """A token of an *authority*. *kid* is the key that issued it, or the one to which that key has been rotated."""

    authority: str
    digest: str
    token: ReadToken
    kid: str


def valid_tokens(read: ReadSnapshot, live: LiveLedger, today: date) -> list[IssuedToken]:
    """Return the tokens that give access *today*, in the order of their issue."""
    ledger = live.latest_snapshot()
    if not any(ledger.registry(code).read_tokens for code in ledger.authorities()):
        return []
    issued: list[IssuedToken] = []
    for position, _ in entries_of_types(read, live, ledger, _TYPES):
        event = live.recorded_event(position)
        match event and event.data:
            case u.ReadTokenIssued(digest=digest) if event:
                token = ledger.registry(event.subject).read_tokens[digest]
                issued.append(IssuedToken(event.subject, digest, token, event.kid))
            case u.KeyRotated(kid=old, new_kid=new):
                issued = [one._replace(kid=new) if one.kid == old else one for one in issued]
            case _:
                pass
    return [one for one in issued if one.token.is_valid(today)]


def entries_of_types(
    read: ReadSnapshot, live: LiveLedger, ledger: Ledger, types: Collection[str]
) -> Iterator[tuple[int, str]]:
    """Yield the position and signing key of the recorded entries of these *types*, also those that the read models lack so far."""
    projected = signers_of_recorded_entries(read, types)
    yield from (one for one in projected if one[0] <= ledger.position)
    for position in range(read.position + 1, ledger.position + 1):
        if (event := live.recorded_event(position)) and event.type in types:
            yield position, event.kid
