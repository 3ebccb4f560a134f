"""Explanation of the performance grade (class) that each unit received, either from its points or by a decision."""

from collections.abc import Iterable

from services.tools.auditing.chain import Explanation, format_points_text
from thidua.contracts import classes as c
lazy from services.tools.auditing.facts import CycleEvents
lazy from thidua.contracts import units as u


def explain_performance_classes(
    facts: CycleEvents, chain: Explanation, rows: Iterable[u.Standing]
) -> dict[str, str]:
    """
    Add to the explanation the log entries that determine each given unit's performance grade (class).

    Return the grades by unit. The result is empty if no grades are defined for the year.
    """
    adopted = next(iter(facts.events_in_force(c.ClassesAdopted)), None)
    if adopted is None:
        return {}
    chain.add_event(adopted, "các mức xếp loại của năm", "the classes of the year")
    classes: dict[str, str] = {}
    decisions = {event.data.unit: event for event in facts.events_in_force(c.UnitClassed)}
    for row in rows:
        decided = decisions.get(row.unit)
        reached = adopted.data.reached(row.total)
        if decided is not None:
            chain.add_event(
                decided, f"quyết định xếp loại {row.unit}", f"decision on {row.unit}'s class"
            )
            classes[row.unit] = decided.data.unit_class
        elif reached is not None:
            chain.add_figure(
                adopted,
                f"{row.unit}: {format_points_text(row.total)} điểm → {reached}",
                f"{row.unit}: {format_points_text(row.total, english=True)} points → {reached}",
            )
            classes[row.unit] = reached
    return classes
