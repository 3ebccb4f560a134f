"""
The check of who gave out each signing key; the twin of ``checkKeyIssuer`` in the trustee's page.

The library alone cannot judge the rules again. Without this check, a server could give itself keys in the
units' names, fill a box with votes that it knows, and read the remaining vote from the sum.
"""

from thidua.audit.authentic import NotAuthenticError
from thidua.contracts import units as u
from thidua.language import both
lazy from thidua.contracts import Event


class KeyIssuers:
    """A checker of a log's recorded events, in order."""

    def __init__(self) -> None:
        self._kids: set[str] = set()

    def check(self, position: int, event: Event) -> None:
        """Raise ``NotAuthenticError`` unless a key that the event adds is new, and comes from its owner or an authority."""
        if fault := _issuer_fault(event):
            raise NotAuthenticError(position, "key", fault)
        kid = _added_kid(event)
        if kid is None:
            return
        # Whoever could take the id of a unit's key could then rotate that key.
        if kid in self._kids:
            fault = both(f"{kid} không phải khóa mới", f"{kid} is not a new key")
            raise NotAuthenticError(position, "key", fault)
        self._kids.add(kid)


def _issuer_fault(event: Event) -> str | None:
    source = event.source
    match event.data:
        case u.KeyRegisteredV2(owner=owner) | u.InvitationIssued(owner=owner):
            if source == owner or source.startswith("/authorities/"):
                return None
            return both(
                f"{source} không được cấp khóa cho {owner}", f"{source} may not give {owner} a key"
            )
        case u.KeyRotated(kid=kid) if kid != event.kid:
            return both(f"{event.kid} không được thay {kid}", f"{event.kid} may not replace {kid}")
        case _:
            return None


def _added_kid(event: Event) -> str | None:
    match event.data:
        case (
            u.LogOpened(root_kid=kid)
            | u.KeyRegisteredV2(kid=kid)
            | u.KeyRotated(new_kid=kid)
            | u.InvitationIssued(kid=kid)
        ):
            return kid
        case u.InvitationAccepted(kid=kid, pending=pending) if not pending:
            return kid
        case _:
            return None
