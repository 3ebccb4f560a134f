"""The generator's own record of a year, from which the expected values come. It imports nothing of the product."""

from dataclasses import dataclass, field
from datetime import date, timedelta

YEAR = 2024
CYCLE = f"SYT/K1/{YEAR}"
NAMES = {
    "BD": "Bạch Đàn",
    "CT": "Cẩm Tú",
    "DQ": "Dã Quỳ",
    "HL": "Hoàng Lan",
    "KN": "Kim Ngân",
    "LV": "Lộc Vừng",
    "MD": "Mẫu Đơn",
    "NQ": "Nguyệt Quế",
    "PV": "Phượng Vĩ",
}
"""The part that a unit's full and short names share, and that occurs in no other text."""
NEW_NAME = "Thạch Thảo"
TITLES = {"co": "Cờ thi đua của Sở", "bang-khen": "Bằng khen của Sở"}
MULTIPLES = {"co": 8, "bang-khen": 3}
FIRST_TARGET = 50


@dataclass
class Record:
    """What has been entered so far. Most tables are by unit, and ``left`` has the first day outside the cluster."""

    first_day: date
    today: date
    joined: dict = field(default_factory=dict)
    left: dict = field(default_factory=dict)
    successors: dict = field(default_factory=dict)
    renamed: dict = field(default_factory=dict)
    chair: str = ""
    deputies: list = field(default_factory=list)
    refused: dict = field(default_factory=dict)
    ended: dict = field(default_factory=dict)
    report_deadlines: dict = field(default_factory=dict)
    salaries: dict = field(default_factory=dict)
    registered: dict = field(default_factory=dict)
    signed: dict = field(default_factory=dict)
    target: int = FIRST_TARGET
    results: dict = field(default_factory=dict)
    carried_over: int = 0
    factors: dict = field(default_factory=dict)
    absent: list = field(default_factory=list)
    reported: dict = field(default_factory=dict)
    without_content: set = field(default_factory=set)
    ranked: list = field(default_factory=list)
    nominees: list = field(default_factory=list)
    places: int = 3
    proposed: dict = field(default_factory=dict)
    rejected: set = field(default_factory=set)
    awarded: dict = field(default_factory=dict)
    acts: dict = field(default_factory=dict)

    @property
    def last_day(self):
        return self.first_day.replace(year=YEAR + 1) - timedelta(days=1)

    @property
    def year_name(self):
        if self.first_day.month == 1:
            return f"năm {YEAR}"
        return f"năm học {YEAR}–{YEAR + 1}"

    def day(self, number):
        return self.first_day + timedelta(days=number)

    def in_cluster(self, day):
        """Return the cluster's members, whatever year the day belongs to."""
        return [
            unit
            for unit, since in sorted(self.joined.items())
            if since <= day < self.left.get(unit, date.max)
        ]

    def members(self, day=None):
        """Return the year's members, which no longer change after its last day."""
        return self.in_cluster(min(day or self.today, self.last_day))

    def participants(self, day=None):
        return sorted({*self.members(day), *self.ranked})

    def officers(self, day=None):
        """Return the officers in the order in which they act as chair: the last deputy named comes first."""
        day = day or self.today
        return [
            unit
            for unit in (self.chair, *reversed(self.deputies))
            if unit in self.members(day) and day < (self.refused | self.ended).get(unit, date.max)
        ]

    def heir(self, unit):
        """Return the unit that acts for *unit* today: itself, unless it has merged."""
        if unit in self.successors and self.left[unit] <= self.today:
            return self.successors[unit]
        return unit

    def name(self, unit, day=None):
        if self.renamed.get(unit, date.max) <= (day or self.today):
            return NEW_NAME
        return NAMES[unit]

    def names(self, units, day=None):
        return sorted(self.name(unit, day) for unit in units)

    def unit_named(self, name):
        if name == NEW_NAME:
            return next(iter(self.renamed))
        return next(unit for unit in NAMES if NAMES[unit] == name)

    def report_deadline(self, day=None):
        return _in_force(self.report_deadlines, day or self.today)

    def owing_report(self):
        complete = self.reported.keys() - self.without_content
        return [unit for unit in self.members() if unit not in complete]

    def changed_units(self):
        """Return the units to which something unusual has happened."""
        newcomers = [unit for unit, day in self.joined.items() if day > self.first_day]
        return sorted({*newcomers, *self.left, *self.renamed, *self.without_content})

    @property
    def share_on_target(self):
        return f"{sum(map(self.has_met_target, self.results))}/{len(self.results)}"

    def has_met_target(self, unit):
        """Only the members of the pledge's first year have a result to carry over."""
        earlier = self.carried_over * (self.joined[unit] <= self.first_day)
        return self.results[unit] + earlier >= self.target

    def attending(self):
        return [unit for unit in self.members() if unit not in self.absent]

    def awardable(self, title):
        return sorted(set(self.proposed[title]) - self.rejected)

    def reward(self, title, day):
        return MULTIPLES[title] * self.factors.get(title, 1) * _in_force(self.salaries, day)


def _in_force(values, day):
    return values[max(since for since in values if since <= day)]
