"""A leaked key with the credentials that came from it, and the events that revoke them."""

from collections.abc import Container
from dataclasses import dataclass
from datetime import date
from typing import Final, Literal

from thidua.contracts import EventData
from thidua.contracts import units as u

_REASON: Final = "Người khác có thể đã dùng khóa"


@dataclass(frozen=True, slots=True)
class Credential:
    """
    A key, an invitation or a read token in the registry of ``authority``.

    ``id`` is a key's or an invitation's name, or a token's digest. ``holder`` is an owner such as ``/units/LCA``,
    or a token's name. The entry at ``position``, which arrived at ``created``, was signed with ``signed_with``.
    """

    kind: Literal["key", "invitation", "read-token"]
    id: str
    holder: str
    authority: str
    signed_with: str
    position: int
    created: str
    is_revocable: bool


@dataclass(frozen=True, slots=True)
class KeyLeak:
    """
    The key ``kid``, and the credentials that came from it since a day, directly or through each other.

    ``report`` says whether the log has this leak already, or can record it only under a newer judge version.
    """

    kid: str
    authority: str
    since: date
    report: Literal["possible", "recorded", "needs-judge-version"]
    credentials: tuple[Credential, ...]

    def revocations(self, chosen: Container[str]) -> list[tuple[str, EventData]]:
        """Return the subject and data of the events that report the leak and revoke the *chosen* credentials."""
        events: list[tuple[str, EventData]] = []
        keys = [(self.authority, self.kid)] if self.report == "possible" else []
        for credential in self.credentials:
            if credential.id not in chosen or not credential.is_revocable:
                continue
            match credential.kind:
                case "key":
                    keys.append((credential.authority, credential.id))
                case "invitation":
                    events.append(
                        (credential.authority, u.InvitationRevoked(invitation=credential.id))
                    )
                case "read-token":
                    events.append((credential.authority, u.ReadTokenRevoked(digest=credential.id)))
        # Keys come last, because revoking one ends its invitations, which can then no longer be revoked.
        for authority, kid in keys:
            events.append(
                (authority, u.KeyRevoked(kid=kid, reason=_REASON, suspect_from=self.since))
            )
        return events
