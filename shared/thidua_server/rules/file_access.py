"""The door's rules on whose files belong to a year. The desk asks the same before it offers an upload."""

from datetime import date

from thidua.deciding.registry import Frame, Registry, cycle_date_range


def is_member_for_files(registry: Registry, cycle: str, unit: str, today: date) -> bool:
    """Return whether a unit belongs to a cycle's cluster, either today or at the end of the cycle's year."""
    frame = Frame(cycle)
    last_day = cycle_date_range(registry, frame)[1]
    return any(unit in registry.members(frame.cluster, day) for day in (today, last_day))


def citation_reaches(subject: str, cycle: str) -> bool:
    """Return whether an event about *subject* can cite an upload for *cycle*: from any year of its cluster, or from its authority's registry."""
    authority, cluster, _ = cycle.split("/")
    return subject == authority or subject.startswith(f"{authority}/{cluster}/")
