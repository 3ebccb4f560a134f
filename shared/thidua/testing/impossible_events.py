"""The events that every log refuses, whatever its state."""

from collections.abc import Mapping
from typing import Any, Final

from thidua.contracts import Role, event_of
from thidua.contracts.ballots import DossierCompleted, DossierSubmitted
from thidua.refusals import Code, problem
from thidua.refusals.fact_steps import Phrase

_MAY_NAME_ANOTHER_UNIT: Final = (DossierSubmitted, DossierCompleted)
"""A successor sends the dossier of the unit that was merged into it."""


def refusal_of_every_log(payload: Mapping[str, Any]) -> dict[str, Any] | None:
    """Return the problem for a derived event, or for a member's event in another unit's name."""
    kind = event_of(payload["type"])
    if kind is None:
        return None
    if kind.ROLES == (Role.SERVICE,):
        return problem(Code.ROLE_REQUIRED, {"required": [Role.SERVICE.value], "held": []})
    acting = payload.get("onbehalfof") or payload["source"].rpartition("/")[2]
    named = payload["data"].get("unit", acting)
    if kind.ROLES == (Role.MEMBER,) and named != acting and kind not in _MAY_NAME_ANOTHER_UNIT:
        facts = {"required": [Phrase.MEMBER_NAMED(named)], "held": [Phrase.MEMBER_NAMED(acting)]}
        return problem(Code.ROLE_REQUIRED, facts)
    return None
