"""The rule by which a new key of an authority gets the office of the key that it came from."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from thidua.contracts import units as u

if TYPE_CHECKING:
    from collections.abc import Callable

    from thidua.contracts import EventData

KEY_OFFICE_EVENTS: Final = (
    u.KeyOfficeNamed,
    u.InvitationIssued,
    u.InvitationAccepted,
    u.KeyRegisteredV2,
    u.KeyRotated,
)


def key_office_changes(
    data: EventData, source: str, signing_kid: str, unit_of: Callable[[str], str | None]
) -> dict[str, str | None]:
    """Return the keys to which an event gives another office, each with its unit. *unit_of* returns a key's unit so far."""
    match data:
        case u.KeyOfficeNamed():
            return {data.kid: data.unit}
        case u.KeyRotated():
            new_kid = data.new_kid
        case u.InvitationAccepted():
            new_kid = data.kid
        # A key that is being confirmed keeps the office of its invitation, whoever confirms it.
        case u.InvitationIssued() | u.KeyRegisteredV2() if (
            data.owner == source and unit_of(data.kid) is None
        ):
            new_kid = data.kid
        case _:
            return {}
    unit = unit_of(signing_kid)
    return {} if unit is None else {new_kid: unit}
