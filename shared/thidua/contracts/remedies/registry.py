"""The remedies of the units service's registry events, and of an extended deadline."""

from typing import Final

from thidua.contracts import Scope, remedies, service_of
from thidua.contracts.units import DeadlineExtended

REMEDIES: Final = {
    kind: remedy
    for kind, remedy in remedies.REMEDIES.items()
    if service_of(kind.TYPE) == "units"
    and (kind.SCOPE is Scope.REGISTRY or kind is DeadlineExtended)
}
