"""The people who publish a generated year's steps, and the comparison with the model after each step."""

from collections.abc import Callable
from datetime import date, timedelta
from functools import cache, partial
from itertools import product
from random import Random
from typing import Any, Final, NamedTuple

from tests.rules.reference import model
from tests.rules.reference.checks import FaultError, check_published
from tests.rules.reference.installation import (
    AUTHORITY,
    Installation,
    Signer,
    Step,
    withdrawal,
)
from tests.rules.reference.items import (
    FOUNDERS,
    NEWCOMERS,
    Item,
    facts_of,
)
from tests.system.together import SERVICES
from thidua.clock import start_of_local_day
from thidua.deciding import Refused
from thidua.deciding.judge_versions import NEWEST

FIRST_YEAR: Final = 2024
OFFICE: Final = Signer(AUTHORITY)
_UNDATED: Final = {
    "membership-started",
    "membership-ended",
    "unit-merged",
    "unit-dissolved",
    "registry-event-withdrawn",
    "recording-granted",
    "evidence-stored",
    "judge-activated",
    "regulation-issued",
    "base-salary-set",
    "cycle-opened",
    "officer-carried-over",
}
"""The set-up events, whose arrival does not hold back the stated dates of later steps."""


class Record(NamedTuple):
    """An event that was entered on a unit's behalf."""

    signer: Signer
    hash: str


class Told(NamedTuple):
    """A step with the day of its arrival and the code of its refusal, if any."""

    day: date
    step: Step
    refusal: str


@cache
def _founded(version: int) -> Installation:
    product = Installation(version)
    since = {"valid_from": date(2020, 1, 1)}
    steps = [("cluster-formed", {"cluster": "K1", **since})]
    unit = {"kind": "other", "province": "T1", **since}
    steps += [("unit-registered", {"unit": code, **unit}) for code in (*FOUNDERS, *NEWCOMERS)]
    steps += [("membership-started", {"cluster": "K1", "unit": code, **since}) for code in FOUNDERS]
    for name, data in steps:
        verdict = product.send(Step(OFFICE, name, 0, data), start_of_local_day(date(2024, 1, 3)))
        assert isinstance(verdict, str), verdict
    return product


class Office:
    """
    A log, its calendar, what has been entered in it and what is true.

    ``entered`` holds the values in force by the rules, in the order in which they were first entered, and ``truth``
    the values that should be. ``records`` holds the items last entered on a unit's behalf, and ``signed`` those that
    their owner ever signed. ``today`` lies before ``keyboard_day`` while a past year is entered from paper, and no
    honest stated date precedes ``_latest``.
    """

    def __init__(self, version: int, *, will_upgrade: bool = False) -> None:
        self.product = _founded(version).branch()
        self.will_upgrade = will_upgrade
        self.rng = Random(0)
        self.today = date(FIRST_YEAR, 1, 4)
        self.now = start_of_local_day(self.today)
        self.entered: dict[Item, Any] = {
            Item("joined", 0, code): date(2020, 1, 1) for code in FOUNDERS
        }
        self.truth = dict(self.entered)
        self.recorder = "C1"
        self.years: list[int] = []
        self.records: dict[Item, Record] = {}
        self.signed: set[Item] = set()
        self.ranked: set[int] = set()
        self.story: list[Told] = []
        self._stated: dict[Item, date] = {}
        self._first_signed: dict[Item, date] = {}
        self.granted_year: set[tuple[int, str]] = set()
        self._latest = self.today
        self._closed_wrong: set[int] = set()
        self._compared: dict[int, object] = {}
        self._is_checked = True

    def wait(self, days: int, *, on_paper: bool = False) -> None:
        """Let *days* pass. With *on_paper* they pass only at the keyboard, so the next steps are entered afterwards."""
        self.today += timedelta(0 if on_paper else days)
        self.now = max(
            self.now + timedelta(days if on_paper else 0), start_of_local_day(self.today)
        )

    def attempt(self, step: Step) -> str | Refused:
        """Publish *step*, which the product may refuse. The caller notes its effect before the next check."""
        self.check()
        self.now += timedelta(seconds=1)
        verdict = self.product.send(step, self.now)
        is_refused = isinstance(verdict, Refused)
        self.story.append(Told(self.keyboard_day, step, verdict.code if is_refused else ""))
        if not is_refused:
            self._is_checked = False
            if step.name not in _UNDATED:
                if step.signer.stated is None:
                    self.today = self.keyboard_day
                # A conference that met before a suspension can be recorded after it.
                if step.name != "unit-suspended":
                    self._latest = max(self._latest, step.signer.stated or self.today)
        return verdict

    def insist(self, step: Step, *undoing: Callable[[], object]) -> str:
        """Publish an honest *step*, which must be accepted, at the latest after the documented *undoing*."""
        verdict = self.attempt(step)
        for undo in (*undoing, self.upgrade):
            told = len(self.story)
            if isinstance(verdict, Refused):
                undo()
                verdict = self.attempt(step) if len(self.story) > told else verdict
        if isinstance(verdict, Refused):
            what = step.data.get("event", step.name)
            raise FaultError("refused", what, f"{verdict.code} {dict(verdict.facts)}")
        return verdict

    def check(self) -> None:
        """Compare each year's published results with the model's, unless nothing has changed."""
        if not self._is_checked:
            self._is_checked = True
            for year in sorted(self.ranked):
                self.check_year(year)

    def check_year(self, year: int, *, marks_excuse: bool = True) -> None:
        if not self.will_upgrade and year not in self._closed_wrong:
            published = self.product.published(year, afresh=not marks_excuse)
            compared = published, [*self.entered.items()], marks_excuse
            if compared != self._compared.get(year):
                self._compared[year] = compared
                check_published(
                    published,
                    self.facts(year),
                    marks_excuse=marks_excuse,
                    version=self.product.version,
                )

    def facts(self, year: int) -> model.Facts:
        """Return the entered facts of *year*. A ranking keeps the judge version that made it until scoring is reopened."""
        judge = self.product.version
        if self.product.is_scoring_closed(year):
            judge = self.product.published(year).judge
        return facts_of(self.entered, year, judge)

    def upgrade(self) -> None:
        """Activate the newest version in a year that began under an earlier one, whose results are checked from then on."""
        if self.will_upgrade:
            for version, service in product(range(self.product.version + 1, NEWEST + 1), SERVICES):
                data = {"service": service, "version": version, "at_once": True}
                assert isinstance(self.attempt(Step(OFFICE, "judge-activated", 0, data)), str)
            self.product.version, self.will_upgrade = NEWEST, False
            # The activation does not review closed years, so what an earlier version got wrong shows only once they are reopened.
            for year in filter(self.product.is_year_closed, self.ranked):
                try:
                    self.check_year(year)
                except FaultError:
                    self._closed_wrong.add(year)

    @property
    def keyboard_day(self) -> date:
        return (self.now + timedelta(hours=7)).date()

    def is_member(self, code: str, year: int, first: date, last: date) -> bool:
        """Return whether the registry lists a unit as a member of *year*, and as existing, from *first* to *last*."""
        end, left = date(year, 12, 31), self.entered.get(Item("left", 0, code))
        if left and left.last_day < (min(last, end) if left.event == "membership-ended" else last):
            return False
        return self.entered.get(Item("joined", 0, code), date.max) <= min(first, end)

    def members(self, year: int, day: date | None = None) -> list[str]:
        day = day or self.today
        return [code for code in (*FOUNDERS, *NEWCOMERS) if self.is_member(code, year, day, day)]

    def can_act(self, code: str, year: int) -> bool:
        """Return whether a unit can act on any day that the next step may bear."""
        return code == AUTHORITY or self.is_member(code, year, self._latest, self.keyboard_day)

    def signer(self, owner: str, year: int, *, on_paper: bool | None = None) -> Signer:
        """Choose how a new step of *owner* is entered: by itself, or from paper with an honest date."""
        is_behind = self.today < self.keyboard_day
        if on_paper is None:
            on_paper = self.rng.random() < (0.98 if is_behind else 0.3)
        if not on_paper:
            return Signer(owner)
        stated = self.rng.choice((self._latest, self.today))
        if owner == AUTHORITY:
            return Signer(owner, None, stated)
        recorders = [
            code
            for code in (self.recorder, AUTHORITY)
            if code != owner and self.can_act(code, year)
        ]
        return self.on_behalf(self.rng.choice(recorders), owner, year, stated)

    def on_behalf(self, recorder: str, unit: str, year: int, stated: date) -> Signer:
        if (year, recorder, unit) not in self.granted_year:
            grant = Step(OFFICE, "recording-granted", year, {"recorder": recorder, "units": [unit]})
            self.insist(grant, partial(self.reopen_year, year))
            self.granted_year.add((year, recorder, unit))
        return Signer(recorder, unit, stated)

    def reopen_year(self, year: int) -> None:
        if self.product.is_year_closed(year):
            self.insist(withdrawal(self.signer(AUTHORITY, year), "cycle-closed", year, {}))
            self._closed_wrong.discard(year)

    def reopen(self, year: int) -> None:
        self.reopen_year(year)
        if self.product.is_scoring_closed(year):
            self.insist(withdrawal(self.signer(AUTHORITY, year), "scoring-closed", year, {}))
            self.forget(Item("closing", year))

    def note_record(self, item: Item, signer: Signer, event_hash: str) -> None:
        if signer.behalf:
            self.records[item] = Record(signer, event_hash)
            # The date outlasts the record if the unit later signs a correction.
            self._stated[item] = signer.stated
        else:
            self.signed.add(item)
            self.records.pop(item, None)
            self._first_signed.setdefault(item, signer.stated or self.today)

    def date_of(self, item: Item) -> date:
        """Return the date of an entered *item*, which a correction by its owner does not change."""
        return self._stated.get(item) or self._first_signed[item]

    def forget(self, item: Item) -> None:
        """Note that *item* is no longer in force."""
        self.entered.pop(item, None)
        self.records.pop(item, None)
        self._stated.pop(item, None)
        self._first_signed.pop(item, None)
        if item.kind == "bonus":
            self.forget(item._replace(kind="approval"))
