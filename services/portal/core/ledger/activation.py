"""The judge versions that this release supports and the log has not activated."""

from thidua.contracts import SERVICES
from thidua.contracts.units import JudgeActivatedV2
from thidua.deciding.judge_versions import NEWEST
lazy from services.portal.core.ledger.ledger import Ledger


def pending_activations(ledger: Ledger) -> list[JudgeActivatedV2]:
    """Return the events that bring every service to the newest version, in the order of signing."""
    active = ledger.registry(ledger.root_authority).judges
    return [
        JudgeActivatedV2(service=service, version=version, at_once=True)
        for service in SERVICES
        for version in range(active.get(service, 1) + 1, NEWEST + 1)
    ]
