"""The remedies of the pledges service's events."""

from typing import Final

from thidua.contracts import remedies, service_of

REMEDIES: Final = {
    kind: remedy for kind, remedy in remedies.REMEDIES.items() if service_of(kind.TYPE) == "pledges"
}
