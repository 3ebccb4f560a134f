"""Log access for voters and trustees, which verifies an archive against a trust policy and authenticates each entry."""

from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, Final

lazy import httpx

from thidua.audit.authentic import Authenticity
from thidua.audit.fetching import fetch
from thidua.audit.rejudging import Rejudging
from thidua.audit.verified_archive import HeldFolder, hold
from thidua.audit.verifying import policy_in
from thidua.custody.key_issuers import KeyIssuers
from thidua.log.entry import read_entry
from thidua.signing.base64url import encode_base64url
from thidua.tlog.faults import ArchiveFaultError
lazy from thidua.contracts import Event
lazy from thidua.deciding import Judge

COPY: Final = "log"


def held_log(
    archive: str,
    policy: Path,
    copies: Path,
    *,
    auth: httpx.Auth | None = None,
    transport: httpx.BaseTransport | None = None,
) -> HeldFolder:
    """
    Open the archive at a path or URL and verify it against the *policy* file.

    A downloaded archive is cached in *copies*. Raise ``ArchiveFaultError`` if a proof fails or the policy
    lacks the root key, without which events cannot be authenticated. Raise ``ArchiveUnreadableError`` or
    ``ArchiveAwayError`` if the archive cannot be read.
    """
    folder = copies / COPY if "://" in archive else Path(archive)
    trust_policy = policy_in(policy, folder)
    if trust_policy.root_spki is None:
        raise ArchiveFaultError(str(policy), "the root key (#root …)", "none")
    if "://" in archive:
        return fetch(archive, folder, trust_policy, transport, auth=auth)
    return hold(folder, trust_policy)


def events_in(held: HeldFolder, judges: Sequence[Judge[Any]] = ()) -> Iterator[Event]:
    """
    Yield the accepted events of a verified log in order; if decision rules (*judges*) are given, recheck every decision.

    Raise ``NotAuthenticError`` at the first entry that its stated publisher did not sign or that gives out
    a key without the right to, and ``NotFollowingError`` at the first that does not follow from the preceding
    entries.
    """
    origin, root = held.policy.log.name, held.policy.root_spki
    rejudging = (
        Rejudging(judges, origin=origin, root_spki=root, one_reading=True) if judges else None
    )
    verifier = rejudging or Authenticity(origin, root, one_reading=True)
    issuers = KeyIssuers()
    for position, raw in held.entries():
        entry = read_entry(position, raw)
        opened = verifier.take(entry)
        if opened is not None and entry.is_recorded:
            issuers.check(position, opened.event)
            yield opened.event
    if rejudging is not None:
        rejudging.finish()


def root_at(held: HeldFolder, size: int) -> str:
    """Return the log's root hash at *size* entries, in the base64url form that journals store."""
    return encode_base64url(held.files.root(size))
