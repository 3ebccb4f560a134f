"""Running checks of the stored files, and repairing what they find."""

from collections.abc import Callable, Iterable

from services.caretaker.health.damage import Damage, DamagedDataError
from thidua.language import both, concat
lazy from services.tools.installation.stores import Stores

type Check = Callable[[Stores], Iterable[Damage]]


def repair_or_stop(stores: Stores, checks: Iterable[Check], report: Callable[[str], None]) -> None:
    """Repair what *checks* find if that needs no consent, and raise :class:`DamagedDataError` for the rest."""
    remaining = []
    for check in checks:
        for damage in check(stores):
            if damage.loss is None:
                report(concat(both("Đang sửa", "repairing"), " ", damage))
                damage.repair()
            else:
                remaining.append(damage)
    if remaining:
        raise DamagedDataError(remaining, stores.installation)
