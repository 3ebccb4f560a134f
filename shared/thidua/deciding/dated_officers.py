"""
Two views of a year's officers that depend on the judge version or on a day.

The stored state knows neither. Because the views are derived from its steps, they follow every correction and
withdrawal.
"""

from collections import Counter
from collections.abc import Container
from datetime import date

from thidua.deciding.frozen import replace
from thidua.deciding.rule_versions import DEPUTY_PROMOTED_SINCE
lazy from thidua.deciding.registry import Frame, Officer


def with_promotions(frame: Frame, version: int) -> Frame:
    """
    Return *frame* with the term ended of each deputy that was recognised or appointed as chair.

    That end comes just before the chair's step, and has the same event and day.
    """
    if version < DEPUTY_PROMOTED_SINCE:
        return frame
    steps: list[tuple[str, Officer]] = []
    deputies: dict[str, bool] = {}
    for office, step in frame.appointments:
        if office == "deputy":
            deputies[step.unit] = step.is_in_office
        elif deputies.get(step.unit) and step.status in {"carried-over", "recognised"}:
            deputies[step.unit] = False
            steps.append(("deputy", replace(step, status="ended", ended_on=step.day)))
        steps.append((office, step))
    return frame if len(steps) == len(frame.appointments) else frame.with_only(steps)


def has_later_steps(frame: Frame, day: date) -> bool:
    return any(step.day and day < step.day for _, step in frame.appointments)


def steps_until(
    frame: Frame,
    day: date,
    version: int,
    deputies: int,
    members: Container[str],
    *,
    keeps_first: bool,
) -> Frame:
    """
    Return *frame* with the steps that had been taken by *day*, in a cluster with that number of *deputies*.

    A successor that is dated before its predecessor's end waits for that end. With *keeps_first*, the year's
    first officers count from its beginning, whenever they were named and recognised.
    """
    seats = {"chair": 1, "deputy": deputies}
    kept = frame.with_only(())
    namings: Counter[str] = Counter()
    is_undated: dict[tuple[str, str], bool] = {}
    is_named: dict[tuple[str, str], bool] = {}
    has_changed = False
    has_skipped = False
    for office, step in frame.appointments:
        term = (office, step.unit)
        if step.is_naming:
            namings[office] += 1
            is_undated[term] = keeps_first and not has_changed and namings[office] <= seats[office]
            taken = _count_holders(with_promotions(kept, version), office, members)
            is_named[term] = not has_skipped or taken < seats[office]
        is_due = step.day is None or step.day <= day
        is_due = is_due or (is_undated.get(term, False) and step.ended_on is None)
        if is_due and is_named.get(term, True):
            kept = kept.with_officer(office, step)
        else:
            has_skipped = True
            is_named[term] = False
        has_changed = has_changed or step.ended_on is not None
    return with_promotions(kept, version)


def _count_holders(frame: Frame, office: str, members: Container[str]) -> int:
    named = (frame.chair,) if office == "chair" else (*frame.further, frame.deputy)
    return sum(one is not None and one.is_in_office and one.unit in members for one in named)
