"""The remark that a record keeper, and not the authority itself, holds the authority's shares of a ballot's key."""

from collections.abc import Collection

from services.reporting.read_models.secret_ballots.share_keepers import key_keeper, share_keepers
from thidua.contracts.subject import parse_subject
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from thidua.contracts.secret_ballots import ElectionDrafted


def keepers_of_new_key(request: DeskRequest, authority: str) -> str:
    """Say who can take the authority's shares, or nothing if only the authority can."""
    read = request.read
    keepers = [
        key_keeper(read, authority, key.kid, read.position + 1)
        for key in request.ledger.registry(authority).keys.values()
        if key.owner == f"/authorities/{authority}" and key.status == "active" and key.use == "sign"
    ]
    return _remark(request, authority, keepers, request.formatter.t(" hoặc ", " or "))


def keepers_of_ballot(request: DeskRequest, cycle: str, draft: ElectionDrafted) -> str:
    """Say who took the authority's shares, or while some are free, who can."""
    authority = parse_subject(cycle).authority
    sources = [holder.source for group in draft.trustees for holder in group.holders]
    taken = share_keepers(request.read, cycle, draft.ballot)
    if len(taken) < sources.count(f"/authorities/{authority}"):
        return keepers_of_new_key(request, authority)
    return _remark(request, authority, taken.values(), request.formatter.t(" và ", " and "))


def _remark(
    request: DeskRequest, authority: str, keepers: Collection[str | None], conjunction: str
) -> str:
    if not any(keepers):
        return ""
    formatter = request.formatter
    names = conjunction.join(dict.fromkeys(one or formatter.name(authority) for one in keepers))
    return formatter.t(f"do {names} giữ", f"held by {names}")
