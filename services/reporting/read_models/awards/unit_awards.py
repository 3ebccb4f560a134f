"""The awards that units hold, whether the log decided them or the authority imported them."""

from dataclasses import dataclass

from services.reporting.read_models.awards.statistics import awards_in_force
lazy from services.reporting.engine.snapshot import ReadSnapshot


@dataclass(frozen=True, slots=True)
class UnitAward:
    """
    An award in force of a unit, or of one of its divisions or persons (``recipient``).

    ``year`` is the calendar year in which the award's year begins. ``reward`` is in đồng. An ``imported`` award
    has no ``cluster``, ``code`` or ``reward``.
    """

    authority: str
    cluster: str | None
    year: int
    unit: str
    code: str | None
    title: str
    recipient: str
    decision: str | None
    decided_on: str | None
    reward: int | None
    imported: bool


def list_unit_awards(read: ReadSnapshot, **equals: str) -> list[UnitAward]:
    """Return the awards of all units, or of one ``unit``, in the order of their years."""
    found = (
        UnitAward(
            authority=one.authority,
            cluster=None if one.is_imported else row["cycle"].split("/")[1],
            year=one.year,
            unit=one.office,
            code=row.get("award"),
            title=one.title,
            recipient=one.who,
            decision=row["decision"],
            decided_on=row["decided_on"],
            reward=one.reward,
            imported=one.is_imported,
        )
        for one, row in sorted(
            awards_in_force(read, **equals), key=lambda pair: pair[1]["position"]
        )
    )
    return sorted(found, key=lambda one: (one.authority, one.year, one.unit))
