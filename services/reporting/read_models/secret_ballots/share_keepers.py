"""The offices that took an authority's shares of a ballot's key, by signing with the authority's key."""

from services.reporting.read_models.log.entries import timeline
from services.reporting.read_models.recording.offices import credited_office
from services.reporting.read_models.registry.unit_queries import get_name_lookup
from services.reporting.read_models.secret_ballots.secret_ballots import elections
from thidua.contracts.secret_ballots import TrusteeCommitted
from thidua.contracts.subject import parse_subject
from thidua.deciding.same_name import is_same_name
lazy from services.reporting.engine.snapshot import ReadSnapshot


def key_keeper(read: ReadSnapshot, authority: str, kid: str, position: int) -> str | None:
    """Return the office that held the authority's key *kid* at a log position, or ``None`` for the authority itself."""
    office = credited_office(read, authority, kid, position)
    if office and is_same_name(office, get_name_lookup(read).full_name(authority)):
        return None
    return office


def share_keepers(read: ReadSnapshot, cycle: str, ballot: str) -> dict[int, str | None]:
    """Return the :func:`key_keeper` of each share that was taken for the authority, by the trustee's number."""
    reused = dict(read.values(elections, "ballot", "keys_of", cycle=cycle))
    while reused.get(ballot):
        ballot = reused[ballot]
    authority = parse_subject(cycle).authority
    entries = read.rows(
        timeline,
        subject=cycle,
        type=TrusteeCommitted.TYPE,
        source=f"/authorities/{authority}",
        outcome="recorded",
    )
    return {
        entry["facts"]["owner"]: key_keeper(read, authority, entry["kid"], entry["position"])
        for entry in entries
        if entry["facts"]["ballot"] == ballot
    }
