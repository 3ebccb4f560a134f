"""The documented procedures that enter, correct and withdraw the items of a generated year."""

from collections.abc import Callable, Iterable
from datetime import date
from functools import partial
from typing import Any, Final

from tests.rules.reference import model
from tests.rules.reference.installation import (
    AUTHORITY,
    FILE,
    Signer,
    Step,
    withdrawal,
)
from tests.rules.reference.items import (
    CHAIR,
    DEPUTY,
    MEASURED,
    Event,
    Item,
    Titles,
    TypedOver,
    event_for,
    random_value,
    report_deadline,
)
from tests.rules.reference.office import OFFICE, Office

_DECISIONS: Final = ("protest", "corrected", "review", "deduction")
_DEPENDENTS: Final = {
    "registration": ("sheet",),
    "waiver": ("sheet",),
    "sheet": ("check",),
    "check": _DECISIONS,
    "agreed": _DECISIONS,
    "bonus": ("approval",),
}
_NEEDS: Final = {
    kind: tuple(first for first, later in _DEPENDENTS.items() if kind in later)
    for kinds in _DEPENDENTS.values()
    for kind in kinds
} | dict.fromkeys(("bonus", "minus"), ("registration", "waiver"))
"""The kinds of item of which one must be entered first."""


class Secretariat(Office):
    """An office that knows which steps each item needs. Years opened under version 4 (``_modern``) use its new rules."""

    def __init__(self, version: int, *, will_upgrade: bool = False) -> None:
        super().__init__(version, will_upgrade=will_upgrade)
        self._protests: list[Item] = []
        self._plans: dict[int, tuple[str, ...]] = {}
        self._modern: set[int] = set()

    def open_year(self, year: int) -> None:
        """Open *year* with its officers and rulebook, and move on to its last weeks."""
        self.years.append(year)
        self.wait(max(0, (date(year, 1, 4) - self.today).days))
        self._latest = self.today
        deadline = Item("deadline", year)
        self.entered[deadline] = self.truth[deadline] = report_deadline(year)
        titles = Titles(has_agreed_scores=self.product.version >= 4)
        for item, value in ((Item("salary"), 1_490_000), (Item("titles", year), titles)):
            if item not in self.entered:
                self.truth[item] = value
                self.enter(item, value, OFFICE)
        self.insist(Step(OFFICE, "cycle-opened", year, {}))
        if self.product.version >= 4:
            self._modern.add(year)
        scan = {"sha256": FILE, "bytes": 1, "name": "scan.pdf"}
        self.insist(
            Step(Signer("door"), "evidence-stored", year, {"unit": CHAIR, "evidence": scan})
        )
        for office, unit in (("chair", CHAIR), ("deputy", DEPUTY)):
            data = {"office": office, "unit": unit, "elected_on": date(year - 1, 12, 20)}
            self.insist(Step(OFFICE, "officer-carried-over", year, data))
        self.enter(*self.decide(Item("rulebook", year)))
        self.wait(max(0, (date(year, 11, 10) - self.today).days))
        self._latest = self.today
        for code in self.members(year):
            self.expect(code, year)

    def expect(self, code: str, year: int) -> None:
        """Decide what a member will do in *year*: a few do not register, report or score themselves."""
        chance = 1 if code in {CHAIR, DEPUTY} else 0.93
        scores = ("sheet", "check")
        if year in self._modern:
            scores = self.rng.choice((scores, scores, ("agreed",), (*scores, "agreed")))
        kinds = (self.rng.choice(("registration", "registration", "waiver")), *scores)
        if scores == ("agreed",) and chance < 1 and self.rng.random() < 0.3:
            kinds = scores
        for kind in kinds:
            if kind != "check" and self.rng.random() > chance:
                break
            self.decide(Item(kind, year, code))
        if self.rng.random() < 0.9:
            self.truth[Item("report", year, code)] = None

    def decide(self, item: Item) -> tuple[Item, Any]:
        """Draw a new true value for *item*."""
        self.truth[item] = self.draw(item)
        return item, self.truth[item]

    def draw(self, item: Item) -> Any:
        value = random_value(item, self.rng, self.today)
        first = self.entered.get(Item("rulebook", item.year))
        if item.kind == "rulebook":
            cap = value.cap if item.year in self._modern else 20
            return value._replace(exempt=(first or value).exempt, cap=cap)
        if item.kind == "titles":
            return value._replace(has_agreed_scores=item.year in self._modern)
        if item.kind == "report":
            return max(value, self.entered[Item("joined", 0, item.unit)])
        return value

    def is_enterable(self, item: Item, value: Any) -> bool:
        """Return whether the procedure lets *item* be given *value* now. ``None`` withdraws it."""
        kind, year, unit, _ = item
        if not year or not unit:
            return True
        if not self.can_act(unit, year) and not self._is_open_after_leaving(item, value):
            return False
        if value is None:
            return item in self.entered
        if kind == "agreed" and year not in self._modern:
            return False
        if item.name == MEASURED and not isinstance(value, TypedOver) and self.product.version < 4:
            return False
        if kind == "report":
            is_dated_by_log = item in self.signed and item not in self.records
            return not is_dated_by_log and unit in self.members(year, value)
        if (
            kind in {"protest", "corrected"}
            and item not in self.entered
            and item._replace(kind="review") in self.entered
        ):
            return False
        if kind == "corrected" and item not in self.entered:
            row = model.ranking(self.facts(year)).rows.get(unit)
            return (
                year in self.ranked
                and row is not None
                and row.points[item.name]
                != event_for(item, value, self.entered, self.product.version).fields["points"]
            )
        # A bonus stays when its unit's registration is withdrawn, but its approval must wait for a new one.
        if kind == "approval" and not self.is_enterable(item._replace(kind="bonus"), value):
            return False
        needs = _NEEDS.get(kind, ())
        return not needs or any(Item(first, year, unit) in self.entered for first in needs)

    def _is_open_after_leaving(self, item: Item, value: Any) -> bool:
        """Return whether others can still enter *item* about a unit that was scored and has since left."""
        scored, left = (
            self.entered.get(one)
            for one in (item._replace(kind="scored", name=""), Item("left", 0, item.unit))
        )
        if self.product.version < 4 or not (
            left and min(scored or date.max, date(item.year, 12, 31)) <= left.last_day
        ):
            return False
        registration = item._replace(kind="registration")
        # A backdated departure can leave no day on which the unit was both registered and a member.
        if (
            item.kind == "sheet"
            and registration in self.entered
            and self.date_of(registration) > left.last_day
        ):
            return False
        if item.kind in {"registration", "sheet", "report"}:
            return value is not None and item in self.records
        return item.kind != "protest" and (
            value is not None or all(one.kind != "protest" for one in self._dependents(item))
        )

    def outstanding(self) -> list[Item]:
        """Return the items that are missing or wrong and can be put right now."""
        return [
            item
            for item in {**self.truth, **self.entered}
            if item.kind not in {"vote", "award", "scored"}
            and (item not in self.entered or self.entered[item] != self.truth.get(item))
            and self.is_enterable(
                item,
                self.truth.get(item) if item in self.entered else self.truth[item] or self.today,
            )
        ]

    def put_right(self, item: Item) -> None:
        if item.kind == "report" and item in self.truth and self.truth[item] is None:
            self.send_report(item)
        else:
            self.enter(item, self.truth.get(item))

    def send_report(self, item: Item) -> None:
        """Have a unit send its report today, or a recorder enter one that came on paper."""
        if item in self.entered or self.signer(item.unit, item.year).behalf:
            self.enter(*self.decide(item))
        else:
            self.truth[item] = self.keyboard_day
            self.enter(item, self.truth[item], Signer(item.unit))

    def enter(self, item: Item, value: Any, signer: Signer | None = None) -> None:
        """Enter, correct or withdraw (``None``) *item* by the documented procedure, which must succeed."""
        before = self.entered.get(item)
        if (
            value is None
            or (item.kind == "left" and before and "unit-merged" in {before.event, value.event})
            or (item.kind == "left" and before and before.event != value.event)
        ):
            self._withdraw(item)
            if value is None:
                return
        event = event_for(item, value, self.entered, self.product.version)
        self._prepare(item, value)
        signer = signer or self._signer_for(item, event, value)
        is_correction = item in self.entered and item.kind != "deadline"
        step = Step(signer, event.name, item.year, event.key | event.fields, is_correction)
        self.note(item, value, signer, self.insist(step, *self.undoing(item, signer)))

    def note(self, item: Item, value: Any, signer: Signer, event_hash: str) -> None:
        """Note the effect of an accepted event that gives *item* the *value*."""
        if item.kind == "suspension":
            value = self.truth[item] = signer.stated or self.today
        self.entered[item] = value
        self.note_record(item, signer, event_hash)
        if item.kind == "bonus":
            self.forget(item._replace(kind="approval"))
        if item.kind in {"check", "agreed"}:
            scored, day = item._replace(kind="scored"), signer.stated or self.today
            self.entered.setdefault(scored, day)

    def _signer_for(self, item: Item, event: Event, value: Any) -> Signer:
        if not item.year or item.kind == "titles":
            return OFFICE
        record, owner = self.records.get(item), event.owner
        if item.kind == "report" and not record:
            return self.signer(owner, item.year, on_paper=True)._replace(stated=value)
        if record and not self.can_act(owner, item.year):
            stated = min(record.signer.stated, self.entered[Item("left", 0, owner)].last_day)
            return Signer(AUTHORITY, owner, value if item.kind == "report" else stated)
        if record is None or (item.kind != "report" and self.rng.random() < 0.3):
            is_own = owner != AUTHORITY and (record is not None or item in self.signed)
            return self.signer(owner, item.year, on_paper=False if is_own else None)
        recorder = record.signer.code
        if item in self.signed or not self.can_act(recorder, item.year) or self.rng.random() < 0.1:
            recorder = AUTHORITY
        stated = value if item.kind == "report" else self._corrected_date(item)
        if recorder == AUTHORITY and self.product.version >= 4:
            return Signer(AUTHORITY, owner, stated)
        return self.on_behalf(recorder, owner, item.year, stated)

    def _corrected_date(self, item: Item) -> date:
        """Return the latest date for a corrected record, which must not pass a recorded step that depends on it."""
        later = [self._stated[one] for one in self._dependents(item) if one in self._stated]
        return min([self.today, *(day for day in later if day >= self._stated[item])])

    def _prepare(self, item: Item, value: Any) -> None:
        """Publish the steps that precede an item's own event."""
        year, reopening = item.year, self._reopening(item.year)
        if item.kind == "check":
            self.plan(year)
        if item.kind == "protest" and item not in self._protests:
            data = {
                "unit": item.unit,
                "protest": f"p{item.name}",
                "criterion": item.name,
                "claimed": 10,
            }
            self.insist(Step(Signer(item.unit), "score-protested", year, data), *reopening)
            self._protests.append(item)

    def _withdraw(self, item: Item) -> None:
        event = event_for(item, self.entered[item], self.entered, self.product.version)
        for later in self._dependents(item):
            self._withdraw(later)
        step = withdrawal(
            self.signer(AUTHORITY, item.year) if item.year else OFFICE,
            event.name,
            item.year,
            event.key,
        )
        self.insist(step, *self.undoing(item))
        self.forget(item)
        self.drop_protest(item)

    def drop_protest(self, item: Item) -> None:
        """Withdraw a protest whose answer is no longer in force."""
        if item in self._protests:
            key = {"unit": item.unit, "protest": f"p{item.name}"}
            self.insist(
                withdrawal(Signer(item.unit), "score-protested", item.year, key),
                *self._reopening(item.year),
            )
            self._protests.remove(item)

    def _dependents(self, item: Item, kinds: Iterable[str] | None = None) -> list[Item]:
        kinds = _DEPENDENTS.get(item.kind, ()) if kinds is None else kinds
        return [
            other
            for other in reversed(self.entered)
            if other.kind in kinds and other.year == item.year and item.unit in {other.unit, ""}
        ]

    def _reopening(self, year: int) -> list[Callable[[], object]]:
        return [partial(self.reopen, one) for one in self.years if year in {0, one}]

    def undoing(self, item: Item, signer: Signer | None = None) -> list[Callable[[], object]]:
        """Return what a refusal may ask for: reopening, and before version 4 the withdrawal of later steps."""
        later = {
            "rulebook": ("sheet",),
            "report": ("check",),
            "sheet": ("check",),
            "protest": ("review",),
            "corrected": ("review",),
        }

        def withdraw_later_steps() -> None:
            # A unit cannot raise its own sheet after the cross-check in any version.
            is_needed = self.product.version < 4 or (
                item.kind == "sheet" and signer and not signer.behalf
            )
            for other in self._dependents(item, later.get(item.kind, ()) if is_needed else ()):
                if self.is_enterable(other, None):
                    self._withdraw(other)

        return [*self._reopening(item.year), withdraw_later_steps]

    def plan(self, year: int) -> None:
        """Plan the cross-check, again if the members have changed. The chair checks everybody but itself."""
        item, facts = Item("plan", year), self.facts(year)
        signer = self.signer(CHAIR, year, on_paper=False if item in self.signed else None)
        if signer.behalf and item in self.records:
            recorder = self.records[item].signer.code
            signer = (
                signer._replace(code=recorder) if self.can_act(recorder, year) else Signer(CHAIR)
            )
        day = signer.stated or self.keyboard_day
        present = self.members(year, min(day, date(year, 12, 31)))
        if self.product.version >= 4:
            present += [
                unit.code
                for unit in model.members(facts)
                if unit.scored and not model.left_unscored(unit, year)
            ]
        units = tuple(
            sorted(
                unit.code
                for unit in facts.units
                if (unit.registered or unit.is_agreed) and unit.code in present
            )
        )
        if self._plans.get(year) != units:
            checks = {
                CHAIR: [code for code in units if code != CHAIR],
                DEPUTY: [code for code in units if code == CHAIR],
            }
            teams = [
                {"team": f"to-{by.lower()}", "lead": by, "members": [by], "checks": of}
                for by, of in checks.items()
                if of
            ]
            data = {"teams": teams, "starts": day, "ends": day}
            step = Step(signer, "cross-check-planned", year, data)
            self.note_record(item, signer, self.insist(step, *self._reopening(year)))
            self._plans[year] = units
