"""Why units are in their classes: the classes of the year, and points or a decision."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.tools.auditing.chain import points
from thidua.contracts import classes as c

if TYPE_CHECKING:
    from collections.abc import Iterable

    from services.tools.auditing.chain import Chain
    from services.tools.auditing.facts import Facts
    from thidua.contracts import units as u


def explain_classes(facts: Facts, chain: Chain, rows: Iterable[u.Standing]) -> dict[str, str]:
    """Add what put each unit of *rows* into its class; the classes by unit, none where the year has none."""
    adopted = facts.last(c.ClassesAdopted)
    if adopted is None:
        return {}
    chain.add(adopted, "các mức xếp loại của năm", "the classes of the year")
    found: dict[str, str] = {}
    decisions = {one.data.unit: one for one in facts.all(c.UnitClassed)}
    for row in rows:
        decided = decisions.get(row.unit)
        reached = adopted.data.reached(row.total)
        if decided is not None:
            chain.add(decided, f"quyết định xếp loại {row.unit}", f"decision on {row.unit}'s class")
            found[row.unit] = decided.data.unit_class
        elif reached is not None:
            chain.figure(
                adopted,
                f"{row.unit}: {points(row.total)} điểm → {reached}",
                f"{row.unit}: {points(row.total, english=True)} points → {reached}",
            )
            found[row.unit] = reached
    return found
