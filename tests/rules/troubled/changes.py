"""The changes of the registry. Each is entered a few days before or after it takes effect, or on that day."""

from datetime import timedelta

from tests.rules.troubled.founding import unit_names
from tests.rules.troubled.record import NAMES, NEW_NAME

ENDINGS = ("ended chair", "ended deputy", "ended term among several deputies")


def draw_changes(year):
    """Return the number of the day on which each change is entered. Day 380 is after the year's end."""
    choice = year.rng.choice
    return {
        _join: choice((60, 140, 140, 268)),
        _leave: choice((60, 140, 268, 268, 298, 380)),
        _merge: choice((60, 140, 268, 298)),
        _rename: choice((60, 140, 268, 298, 380)),
    }


def change_registry(year, changes, number):
    year.go_to(number)
    for change, entered in changes.items():
        if entered == number:
            change(year, year.record.day(number + year.rng.choice((-3, 0, 3))))


def end_term(year, seed):
    """End an officer's term in three years out of four, unless nobody would be left to lead."""
    record = year.record
    year.go_to(50)
    officers = record.officers()
    if seed % 4 == 3 or len(officers) < 2:
        return
    unit = officers[seed % len(officers)]
    office = "deputy"
    if unit == record.chair:
        office = "chair"
    ending = {"office": office, "unit": unit, "decision": "15/QĐ-SYT", "reason": "Xin thôi"}
    year.enter("SYT", "officer-term-ended", ended_on=record.today, **ending)
    record.ended[unit] = record.day(47)
    correction = {"correction": "Sai ngày"}
    year.enter("SYT", "officer-term-ended", correction, ended_on=record.ended[unit], **ending)
    year.reached.add(f"ended {office}")
    if len(set(officers) - {record.chair}) > 1:
        year.reached.add("ended term among several deputies")


def _join(year, day):
    if year.meets("newcomer"):
        [unit] = NAMES.keys() - year.record.joined.keys()
        year.enter(
            "SYT", "membership-started", cluster="K1", unit=unit, valid_from=day, basis="QĐ 11"
        )
        year.record.joined[unit] = day


def _leave(year, day):
    if year.meets("departure"):
        unit = _draw_leaver(year)
        last = day - timedelta(days=1)
        year.enter("SYT", "membership-ended", cluster="K1", unit=unit, last_day=last, basis="QĐ 12")
        year.record.left[unit] = day


def _merge(year, day):
    if year.meets("merger"):
        unit = _draw_leaver(year)
        year.record.left[unit] = day
        into = year.rng.choice(_settled_members(year.record))
        year.enter("SYT", "unit-merged", units=[unit], into=into, on=day, basis="QĐ 13")
        year.record.successors[unit] = into


def _rename(year, day):
    if year.meets("new name"):
        unit = _draw_unit(year, _settled_members(year.record))
        names = unit_names(NEW_NAME)
        year.enter("SYT", "unit-renamed", unit=unit, valid_from=day, basis="QĐ 14", **names)
        year.record.renamed[unit] = day


def _draw_leaver(year):
    record = year.record
    units = _settled_members(record)
    officers = [unit for unit in record.officers() if unit in units]
    needed = list(record.successors.values())
    if len(officers) == 1:
        needed += officers
    return _draw_unit(year, [unit for unit in units if unit not in needed])


def _draw_unit(year, units):
    """Draw one of *units*. An officer is twice as likely, because more papers name it."""
    return year.rng.choice(units + [unit for unit in year.record.officers() if unit in units])


def _settled_members(record):
    return [unit for unit in record.members(record.first_day) if unit not in record.left]
