"""The items that people enter in a generated year: their random values, their events and the facts that they amount to under *judge* version."""

from collections.abc import Mapping
from datetime import date, timedelta
from fractions import Fraction
from typing import Any, Final, NamedTuple
lazy from random import Random

from tests.rules.reference import model
from tests.rules.reference.installation import AUTHORITY

CHAIR, DEPUTY = "A1", "B1"
FOUNDERS: Final = (CHAIR, DEPUTY, "C1", "D1")
NEWCOMERS: Final = ("E1", "F1")
SUCCESSORS: Final = {"C1": CHAIR, "D1": DEPUTY}
"""The units that may leave, and the unit that each would merge into."""
TYPED, SECTION, MEASURED, TIMED = "1", "2", "3", "4"
"""The table: a criterion that people score, a section of two more, one with a target and one for punctuality."""
_ROWS: Final = ("2.1", "2.2")
PLACES: Final = {"co": 1, "bk": 2}
SHARES: Final = (
    model.Share(),
    *(model.Share(Fraction(*share), is_strict=False) for share in ((2, 5), (1, 2), (2, 3), (1, 1))),
)


class Item(NamedTuple):
    """Something that has one value at a time, such as a unit's report. A membership has no year."""

    kind: str
    year: int = 0
    unit: str = ""
    name: str = ""


class Leaving(NamedTuple):
    event: str
    last_day: date


class Rulebook(NamedTuple):
    target: int
    grace: int
    bonus_cap: int | None
    ties: tuple[str, ...]
    exempt: tuple[str, ...]
    cap: int
    threshold: model.Share = model.Share()
    quorum: model.Share = model.Share()


class Titles(NamedTuple):
    """The part of a year's regulation that can be wrong, and whether it allows agreed scores."""

    places: Mapping[str, int] = PLACES
    multiple: model.Number = 1
    has_agreed_scores: bool = False


class TypedOver(NamedTuple):
    """Points that somebody typed on a computed criterion, which are no fact of the year."""

    points: int


class Event(NamedTuple):
    """The event that enters an item: its name, who it belongs to, its key fields and its other fields."""

    name: str
    owner: str
    key: dict[str, Any]
    fields: dict[str, Any]


def report_deadline(year: int) -> date:
    return date(year, 11, 15)


def random_value(item: Item, rng: Random, today: date) -> Any:  # noqa: PLR0911 - one case for each kind
    """Draw a value for *item* from few enough values that ties are common."""
    days = timedelta(rng.choice((0, 1, 3, 7, 12)))
    match item.kind:
        case "joined":
            return today - rng.choice((1, 20)) * days
        case "left":
            event = rng.choice(("membership-ended", "unit-merged", "unit-dissolved"))
            return Leaving(event, today - rng.choice((-1, 1, 1, 15)) * days)
        case "rulebook":
            ties = tuple(rng.sample(("base", "bonus", "minus", "report-date"), rng.randrange(3)))
            exempt = rng.choice(((), (), ("D1",)))
            return Rulebook(
                rng.choice((100, 90)),
                rng.choice((3, 5)),
                rng.choice((None, 6)),
                ties,
                exempt,
                rng.choice((15, 20)),
            )
        case "deadline":
            return report_deadline(item.year) + days
        case "report":
            return today - days
        case "sheet" | "agreed":
            return {code: _amount(code, rng) for code in (TYPED, *_ROWS, MEASURED)}
        case "check":
            return {
                code: _amount(code, rng) for code in rng.sample((TYPED, MEASURED), rng.randrange(3))
            }
        case "protest" | "corrected" | "review":
            return _amount(item.name, rng)
        case "bonus" | "minus" | "deduction":
            return rng.choice((Fraction(5, 2), 5, 10))
        case "suspension":
            return today
        case "salary":
            return rng.choice((1_490_000, 1_495_000, 1_800_000, 2_340_000))
        case "titles":
            places = {title: rng.randint(1, 3) for title in PLACES}
            return Titles(places, rng.choice((1, 1, Fraction(3, 10), Fraction(9, 2))))
    return True


def _amount(criterion: str, rng: Random) -> int:
    choices = {TYPED: (35, 40, 45, 50), MEASURED: (47, 75, 100, 120)}
    return rng.choice(choices.get(criterion, (5, 10)))


def rules_of(values: Mapping[Item, Any], year: int, judge: int) -> model.Rules:
    book = values[Item("rulebook", year)]
    criteria = (
        model.Criterion(TYPED, 50),
        *(model.Criterion(code, 10, exempt=book.exempt) for code in _ROWS),
        model.Criterion(MEASURED, 20, target=book.target),
        model.Criterion(TIMED, 10, ladder=((0, 10), (book.grace, 5))),
    )
    deadline = values.get(Item("deadline", year), report_deadline(year))
    titles = values.get(Item("titles", year), Titles())
    return model.Rules(
        criteria,
        deadline,
        titles.places,
        bonus_cap=book.bonus_cap,
        caps={SECTION: book.cap},
        ties=book.ties,
        minimum_total=70,
        threshold=book.threshold,
        quorum=book.quorum,
        multiple=titles.multiple,
        exempts_newcomers=judge >= 9,
        excuses_leavers=judge >= 11,
    )


def facts_of(values: Mapping[Item, Any], year: int, judge: int) -> model.Facts:
    """Return the facts of *year* that the items' *values* amount to."""
    by_unit: dict[str, dict[Item, Any]] = {}
    for item, value in values.items():
        if item.year in {0, year}:
            by_unit.setdefault(item.unit, {})[item] = value
    units = tuple(
        _unit(code, own) for code, own in by_unit.items() if Item("joined", 0, code) in own
    )
    votes = tuple(value for item, value in by_unit[""].items() if item.kind == "vote")
    return model.Facts(year, rules_of(values, year, judge), units, votes, values[Item("salary")])


def _unit(code: str, own: Mapping[Item, Any]) -> model.Unit:
    one = {item.kind: value for item, value in own.items()}
    is_assessed = {"sheet", "check"} <= one.keys() or "agreed" in one
    scores = {**one.get("sheet", {}), **one.get("check", {}), **one.get("agreed", {})}
    return model.Unit(
        code,
        one["joined"],
        left=one["left"].last_day if "left" in one else None,
        has_ended="left" in one and one["left"].event != "membership-ended",
        registered="registration" in one or "waiver" in one,
        suspended=one.get("suspension"),
        reported=one.get("report"),
        scored=one.get("scored"),
        is_agreed="agreed" in one,
        scores=scores if is_assessed else None,
        decisions=tuple(
            model.Decision(item.name, value, by_authority=item.kind == "review")
            for item, value in own.items()
            if item.kind in {"protest", "corrected", "review"} and not isinstance(value, TypedOver)
        ),
        bonus=one.get("bonus", 0) if code != CHAIR or "approval" in one else 0,
        minus=one.get("minus", 0) + one.get("deduction", 0),
    )


def event_for(item: Item, value: Any, values: Mapping[Item, Any], judge: int) -> Event:  # noqa: C901, PLR0911, PLR0912 - one case for each kind
    """Return the event that gives *item* the *value*, when the other items have *values*."""
    kind, year, unit, name = item
    about, other_officer = {"unit": unit}, DEPUTY if unit == CHAIR else CHAIR
    match kind:
        case "joined":
            return Event(
                "membership-started", AUTHORITY, {"cluster": "K1", **about}, {"valid_from": value}
            )
        case "left":
            return _leaving(unit, value)
        case "rulebook":
            return Event(
                "rulebook-adopted",
                CHAIR,
                {"version": 1},
                _rulebook(rules_of({item: value}, year, judge), year),
            )
        case "titles":
            return Event("regulation-issued", AUTHORITY, {}, _regulation(year, value))
        case "salary":
            return Event(
                "base-salary-set", AUTHORITY, {"valid_from": date(2020, 1, 1)}, {"amount": value}
            )
        case "deadline":
            return Event(
                "deadline-extended", AUTHORITY, {"deadline": "yearly_report"}, {"last_day": value}
            )
        case "registration":
            return Event("participation-registered", unit, about, {"aims": [{"title": "co"}]})
        case "waiver":
            return Event("exception-granted", AUTHORITY, {**about, "rule": "registration"}, {})
        case "suspension":
            return Event("unit-suspended", AUTHORITY, about, {})
        case "report":
            return Event(
                "report-submitted", unit, {**about, "kind": "yearly"}, {"summary": "Báo cáo"}
            )
        case "sheet":
            return Event(
                "score-sheet-submitted",
                unit,
                about,
                {"rulebook": 1, "marks": _marks(item, value, values, judge)},
            )
        case "check":
            findings = [
                {**mark, "reason": "Theo hồ sơ"} for mark in _marks(item, value, values, judge)
            ]
            team = f"to-{other_officer.lower()}"
            return Event(
                "cross-check-recorded", other_officer, about, {"team": team, "findings": findings}
            )
        case "agreed":
            scores = [
                mark for mark in _marks(item, value, values, judge) if mark["criterion"] != TIMED
            ]
            return Event("scores-agreed", CHAIR, about, {"scores": scores})
        case "protest":
            fields = {"outcome": "upheld", **_decided(item, value, values, judge)}
            return Event(
                "protest-resolved", other_officer, {**about, "protest": f"p{name}"}, fields
            )
        case "corrected":
            return Event(
                "score-corrected",
                other_officer,
                {**about, "criterion": name},
                _decided(item, value, values, judge),
            )
        case "review":
            return Event(
                "score-reviewed",
                AUTHORITY,
                {**about, "criterion": name},
                _decided(item, value, values, judge),
            )
        case "bonus" | "minus":
            owner = CHAIR if kind == "bonus" else other_officer
            return Event(
                "points-adjusted",
                owner,
                {**about, "adjustment": kind},
                {"kind": kind, "points": value},
            )
        case "approval":
            points = values.get(item._replace(kind="bonus"))
            return Event(
                "bonus-approved", DEPUTY, {**about, "adjustment": "bonus"}, {"points": points}
            )
    return Event("points-deducted", AUTHORITY, {**about, "deduction": "d"}, {"points": value})


def _decided(item: Item, value: Any, values: Mapping[Item, Any], judge: int) -> dict[str, Any]:
    if item.name == MEASURED and not isinstance(value, TypedOver):
        mark = _marks(item, {MEASURED: value}, values, judge)[0]
        return {"points": mark["points"], "value": value}
    return {"points": value.points if isinstance(value, TypedOver) else value}


def _leaving(unit: str, leaving: Leaving) -> Event:
    event, last_day = leaving
    on = last_day + timedelta(1)
    key, fields = {
        "membership-ended": ({"cluster": "K1", "unit": unit}, {"last_day": last_day}),
        "unit-dissolved": ({"unit": unit}, {"on": on}),
        "unit-merged": ({"into": SUCCESSORS[unit], "on": on}, {"units": [unit]}),
    }[event]
    return Event(event, AUTHORITY, key, fields)


def _marks(
    item: Item, amounts: Mapping[str, Any], values: Mapping[Item, Any], judge: int
) -> list[dict[str, Any]]:
    """Return the marks for *amounts*, with the computed points as somebody would work them out today."""
    rules, marks = rules_of(values, item.year, judge), []
    for criterion in rules.criteria:
        code = criterion.code
        if criterion.ladder:
            joined = values.get(Item("joined", 0, item.unit), date.min)
            reported = model.report_day(
                rules, joined, values.get(Item("report", item.year, item.unit))
            )
            marks.append(
                {"criterion": code, "points": model.punctuality_points(rules, criterion, reported)}
            )
        elif code in amounts and criterion.target:
            points = model.proportional_points(rules, criterion, amounts[code])
            marks.append({"criterion": code, "points": points, "value": amounts[code]})
        elif code in amounts and item.unit not in criterion.exempt:
            marks.append({"criterion": code, "points": amounts[code]})
    return marks


def _rulebook(rules: model.Rules, year: int) -> dict[str, Any]:
    criteria, cap = [], rules.caps[SECTION]
    for one in rules.criteria:
        steps = [{"days": days, "points": points} for days, points in one.ladder]
        ladder = {"report": "yearly", "steps": steps, "beyond": 0} if steps else None
        row = {
            "code": one.code,
            "group": one.code[0],
            "name_vi": "Tiêu chí",
            "maximum": one.maximum,
        }
        criteria.append({**row, "target": one.target, "ladder": ladder, "exempt": one.exempt})
    criteria.insert(1, {"code": SECTION, "group": SECTION, "name_vi": "Mục", "maximum": cap})
    question = {
        "form": "agree",
        "threshold": _share(rules.threshold),
        "base": "members",
        "rounds": 1,
    }
    return {
        "adopted_on": date(year, 1, 2),
        "scoring": {
            "total": 80 + cap,
            "capped": [SECTION] if cap < 20 else None,
            "step": rules.step,
            "bonus_cap": rules.bonus_cap,
            "criteria": criteria,
            "own_bonus_approval": True,
        },
        "ties": [{"by": step} for step in rules.ties],
        "requirements": {"pledge": False, "minimum_total": rules.minimum_total},
        "by_hands": [*PLACES, model.CHAIR],
        "voting": {
            "quorum": _share(rules.quorum),
            "self_vote": True,
            "written_opinions": False,
            "suspended_vote": True,
            "questions": [{"about": title, **question} for title in (*PLACES, model.CHAIR)],
        },
    }


def _share(share: model.Share) -> dict[str, Any]:
    num, den = share.fraction.as_integer_ratio()
    return {"num": num, "den": den, "op": "more-than" if share.is_strict else "at-least"}


def _regulation(year: int, titles: Titles) -> dict[str, Any]:
    title = {
        "name_vi": "Danh hiệu",
        "name_en": "Title",
        "kind": "title",
        "multiple": titles.multiple,
        "council": False,
    }
    deadlines = {"registration": date(year, 3, 15), "yearly_report": report_deadline(year)}
    return {
        "year": year,
        "late": "record",
        "agreed_scores": titles.has_agreed_scores or None,
        "deadlines": {
            name: {"kind": "at-latest", "counts": "received", "date": day}
            for name, day in deadlines.items()
        },
        "titles": [
            {**title, "code": code, "quota": places, "excludes": sorted({*PLACES} - {code})}
            for code, places in titles.places.items()
        ],
        "working_days": dict.fromkeys(
            (
                "return_within",
                "complete_within",
                "appraise_within",
                "decide_within",
                "notify_within",
            ),
            5,
        ),
        "council": {
            "members": 9,
            "quorum": {"num": 2, "den": 3},
            "threshold": {"num": 1, "den": 2},
        },
        "acting": "elected",
        "suspended": "not-considered",
        "reward_step": 10000,
    }
