"""The remedies of the units service's other events."""

from typing import Final

from thidua.contracts import remedies, service_of
from thidua.contracts.remedies import registry

REMEDIES: Final = {
    kind: remedy
    for kind, remedy in remedies.REMEDIES.items()
    if service_of(kind.TYPE) == "units" and kind not in registry.REMEDIES
}
