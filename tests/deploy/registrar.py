"""Unit registrations by a stack's authority, used to check that the whole write path works."""

from typing import Final

from tests.deploy.proof import require
from thidua.client.door_client import DoorClient, Publisher
lazy from tests.deploy.stack import Stack
lazy from thidua.signing import SigningKey

REGISTERED: Final = "thidua.units.unit-registered.v1"
UNIT: Final = {"short_vi": "A", "kind": "other", "valid_from": "2015-01-01", "basis": "QĐ 1"}


def registration(stack: Stack, root: SigningKey, unit: str) -> str:
    """Return the authority's next event, a registration of *unit* signed with the root key."""
    authority = stack.setup.authority.code
    kid = f"{authority}/root"
    publisher = Publisher(stack.setup.origin, f"/authorities/{authority}", kid, root)
    door = DoorClient(stack.door_url)
    publisher.heads["units"] = door.head(kid, "units")
    door.close()
    data = {"unit": unit, "name_vi": f"Sở {unit}", "province": unit, **UNIT}
    return publisher.sign(REGISTERED, authority, data)


def register(stack: Stack, root: SigningKey, unit: str) -> None:
    """Register a unit; raise unless the event is recorded immediately."""
    door = DoorClient(stack.door_url)
    reply = door.send(registration(stack, root, unit))
    door.close()
    require(reply.outcome == "recorded", reply.document)
