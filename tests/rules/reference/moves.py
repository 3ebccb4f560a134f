"""What can happen in a generated year. A move that does not fit the moment does nothing."""

from collections.abc import Callable
from dataclasses import replace
from datetime import timedelta
from functools import partial
from typing import Final

from tests.rules.reference.installation import AUTHORITY, Signer, Step, withdrawal
from tests.rules.reference.items import (
    CHAIR,
    DEPUTY,
    MEASURED,
    NEWCOMERS,
    SHARES,
    SUCCESSORS,
    TIMED,
    TYPED,
    Item,
    TypedOver,
    event_for,
)
from tests.rules.reference.office import FIRST_YEAR, OFFICE
lazy from tests.rules.reference.cluster import Cluster


def _work(c: Cluster, year: int) -> None:
    """Enter most of what is missing, in any order that the procedure allows."""
    for _ in range(c.rng.randint(4, 12)):
        if missing := [item for item in c.outstanding() if item not in c.entered]:
            c.put_right(c.rng.choice(missing))


def _repair(c: Cluster, year: int) -> None:
    if wrong := [item for item in c.outstanding() if item in c.entered]:
        c.put_right(c.rng.choice(wrong))


def _close(c: Cluster, year: int) -> None:
    c.close(year)


def _close_on_paper(c: Cluster, year: int) -> None:
    c.close(year, on_paper=True)


def _meet(c: Cluster, year: int) -> None:
    c.meet(year)


def _reopen(c: Cluster, year: int) -> None:
    c.reopen(year)


def _wait(c: Cluster, year: int) -> None:
    c.wait(c.rng.choice((5, 20, 45)))


def _item(c: Cluster, kind: str, year: int) -> Item:
    if kind in {"rulebook", "deadline"}:
        return Item(kind, year)
    if kind in {"joined", "left"}:
        return Item(kind, 0, c.rng.choice(NEWCOMERS if kind == "joined" else [*SUCCESSORS]))
    # The chair's own bonus needs approval, and decisions should meet on one criterion.
    unit = c.rng.choice([*c.members(year), *[CHAIR if kind == "bonus" else "C1"] * 3])
    return Item(
        kind,
        year,
        unit,
        c.rng.choice((TYPED, TYPED, MEASURED))
        if kind in {"protest", "corrected", "review"}
        else "",
    )


def _is_change(c: Cluster, item: Item, value: object) -> bool:
    return value != c.entered.get(item) and c.is_enterable(item, value)


def _happen(kind: str, c: Cluster, year: int) -> None:
    """Something new becomes true, and is entered."""
    item = _item(c, kind, year)
    value = c.draw(item)
    if not _is_change(c, item, value) or (kind in {"joined", "suspension"} and item in c.truth):
        return
    c.truth[item] = value
    c.enter(item, value)
    if kind == "bonus" and item.unit == CHAIR:
        c.decide(item._replace(kind="approval"))
    if kind == "joined":
        for one in c.years:
            if value.year <= one:
                c.expect(item.unit, one)


def _mistake(kind: str, c: Cluster, year: int) -> None:
    """Somebody enters a wrong value, enters what never happened, or withdraws what is right."""
    item = _item(c, kind, year)
    value = None if kind not in {"rulebook", "deadline"} and c.rng.random() < 0.15 else c.draw(item)
    if kind == "report" and (value is None or item not in c.truth):
        return
    if _is_change(c, item, value):
        c.enter(item, value)


def _misstate(kind: str, c: Cluster, year: int) -> None:
    """The rules of voting, the titles or the base salary are wrong. Judge version 4 would not mark what they change."""
    item = Item(kind, 0 if kind == "salary" else year)
    value = c.draw(item)
    if kind == "rulebook":
        shares = {name: c.rng.choice(SHARES) for name in ("threshold", "quorum")}
        value = c.entered.get(item) and c.entered[item]._replace(**shares)
    if c.product.version >= 5 and value and value != c.entered[item]:
        c.enter(item, value)


def _correct_attendance(c: Cluster, year: int) -> None:
    """The last conference's attendance is corrected, which is refused if its members have changed since."""
    if c.product.version < 5 or (step := c.attendance.get(year)) is None:
        return
    listed = step.data["present"]
    absent = c.rng.sample(listed, c.rng.randrange(min(3, len(listed))))
    present = tuple(code for code in listed if code not in absent)
    data = step.data | {"present": present, "absent": absent}
    if isinstance(c.attempt(step._replace(data=data, is_correction=True)), str):
        for item, vote in c.entered.items():
            if (item.kind, item.year) == ("vote", year):
                c.entered[item] = replace(vote, present=present)


def _amend_report(c: Cluster, year: int) -> None:
    """A unit corrects the text of its report, which keeps its date."""
    if item := _some_report(c):
        data = {"unit": item.unit, "kind": "yearly", "summary": "Báo cáo"}
        c.insist(
            Step(Signer(item.unit), "report-submitted", item.year, data, is_correction=True),
            partial(c.reopen, item.year),
        )
        c.signed.add(item)
        c.amended.add(item)


def _resend_report(c: Cluster, year: int) -> None:
    """A unit sends its report again, sees that this makes it later, and withdraws it, so the earlier one counts again."""
    if item := _some_report(c):
        earlier, signer, data = (
            c.entered[item],
            Signer(item.unit),
            {"unit": item.unit, "kind": "yearly"},
        )
        undoing = c.undoing(item)
        c.insist(Step(signer, "report-submitted", item.year, data), *undoing)
        c.entered[item] = c.today
        c.insist(Step(signer, "report-withdrawn", item.year, data), *undoing)
        c.entered[item] = earlier
        c.signed.add(item)


def _some_report(c: Cluster) -> Item | None:
    """Choose a report of a present member, a misdated one if there is any."""
    reports = [
        item for item in c.entered if item.kind == "report" and c.can_act(item.unit, item.year)
    ]
    misdated = [item for item in reports if c.entered[item] != c.truth.get(item)]
    return c.rng.choice(misdated or reports or [None])


def _dispute(c: Cluster, year: int) -> None:
    """A unit disputes a record in its name: a wrong one if there is any, or else one that it dislikes."""
    open_to = [
        (item, record)
        for item, record in c.records.items()
        if c.can_act(record.signer.behalf, item.year) and record not in c.disputed
    ]
    wrong = [
        (item, record) for item, record in open_to if c.entered.get(item, True) != c.truth.get(item)
    ]
    if open_to:
        item, record = c.rng.choice(wrong or open_to)
        unit = record.signer.behalf
        c.insist(
            Step(Signer(unit), "record-disputed", item.year, {"unit": unit, "record": record.hash})
        )
        c.disputes[record] = item, bool(wrong)
        c.disputed.add(record)


def _answer(c: Cluster, year: int) -> None:
    if c.disputes:
        c.answer(c.rng.choice([*c.disputes]))


def _misplace_movement(c: Cluster, year: int) -> None:
    """The authority approves the movement for the wrong year, and withdraws it."""
    data = {"year": FIRST_YEAR + 2, "contents": ["Nội dung"], "decided_on": c.today}
    if isinstance(c.attempt(Step(OFFICE, "movement-approved", year, data)), str):
        c.insist(withdrawal(OFFICE, "movement-approved", year, {"year": data["year"]}))


def _redraft_pledge(c: Cluster, year: int) -> None:
    """The chair mends a pledge of several years, after the next year was opened too early."""
    if len(c.years) > 1 or Item("pledge", year) in c.signed:
        return
    c.signed.add(Item("pledge", year))
    c.reopen(year)
    target = {"target": "thu", "name_vi": "Thu", "measure": "%", "value": 100, "sense": "at-least"}
    draft = {"until": year + 2, "text": "Nội dung", "targets": [target]}
    c.insist(Step(Signer(CHAIR), "pledge-drafted", year, {"version": 1, **draft}))
    for unit in c.members(year):
        c.insist(Step(Signer(unit), "pledge-signed", year, {"unit": unit, "version": 1}))
    c.insist(Step(OFFICE, "cycle-opened", year + 1, {}))
    c.insist(withdrawal(OFFICE, "cycle-opened", year + 1, {}))
    c.insist(Step(Signer(CHAIR), "pledge-drafted", year, {"version": 2, **draft}))


def _close_year(c: Cluster, year: int) -> None:
    if c.product.is_scoring_closed(year) and not c.product.is_year_closed(year):
        c.insist(Step(c.signer(AUTHORITY, year), "cycle-closed", year, {}))


def _second_year(c: Cluster, year: int) -> None:
    if len(c.years) == 1:
        c.open_year(FIRST_YEAR + 1)


def _upgrade(c: Cluster, year: int) -> None:
    c.upgrade()


def _approve_own_bonus(c: Cluster, year: int) -> None:
    """The chair gives itself a bonus, and records the deputy's approval, which was never given."""
    bonus, approval = Item("bonus", year, CHAIR), Item("approval", year, CHAIR)
    if (
        bonus not in c.truth
        and bonus not in c.entered
        and approval not in c.signed
        and c.is_enterable(bonus, 10)
    ):
        c.enter(bonus, 10)
        signer, event = (
            c.on_behalf(CHAIR, DEPUTY, year, c.today),
            event_for(approval, True, c.entered, c.product.version),
        )
        if isinstance(
            verdict := c.attempt(Step(signer, event.name, year, event.key | event.fields)), str
        ):
            c.note(approval, True, signer, verdict)


def _type_over(c: Cluster, year: int) -> None:
    """An officer or the authority types points on a computed criterion, which must change nothing."""
    kind = c.rng.choice(("corrected", "corrected", "review"))
    item = _item(c, kind, year)._replace(name=c.rng.choice((MEASURED, TIMED)))
    points = TypedOver(c.rng.choice((0, 5, 10)))
    if item not in c.entered and c.is_enterable(item, points):
        c.reopen(year)
        event = event_for(item, points, c.entered, c.product.version)
        if isinstance(
            verdict := c.attempt(
                Step(Signer(event.owner), event.name, year, event.key | event.fields)
            ),
            str,
        ):
            c.note(item, points, Signer(event.owner), verdict)


def _backdate_closing(c: Cluster, year: int) -> None:
    """A recorder dates the closing before the steps that it depends on, which must not change who is ranked."""
    c.get_ready_to_close(year)
    signer = c.on_behalf(DEPUTY, CHAIR, year, c.today - timedelta(c.rng.choice((3, 20, 150))))
    if isinstance(verdict := c.attempt(Step(signer, "scoring-closed", year, {})), str):
        c.note_record(Item("closing", year), signer, verdict)
        c.note_closing(year)


def _overwrite(c: Cluster, year: int) -> None:
    """A recorder or the authority enters other content over what a unit signed itself, which must change nothing."""
    own = [
        item
        for item in c.entered
        if item in c.signed
        and item not in c.records
        and item.kind in {"sheet", "check", "report", "bonus", "minus"}
        and c.can_act(item.unit, item.year)
    ]
    if own:
        item = c.rng.choice(own)
        value = c.draw(item)
        event = event_for(item, value, c.entered, c.product.version)
        recorder = c.rng.choice((AUTHORITY, DEPUTY if event.owner == CHAIR else CHAIR))
        signer = c.on_behalf(
            recorder, event.owner, item.year, value if item.kind == "report" else c.today
        )
        c.attempt(
            Step(signer, event.name, item.year, event.key | event.fields, c.rng.random() < 0.5)
        )


ROUTINE: Final = {
    "work": _work,
    "close": _close,
    "meet": _meet,
    "repair": _repair,
    "answer": _answer,
    "upgrade": _upgrade,
    "second year": _second_year,
}
_NEWS: Final = (
    "deadline",
    "joined",
    "left",
    "bonus",
    "minus",
    "protest",
    "corrected",
    "review",
    "deduction",
    "suspension",
)
_MISTAKES: Final = (
    "rulebook",
    "deadline",
    "joined",
    "left",
    "registration",
    "report",
    "sheet",
    "check",
    "agreed",
    "bonus",
    "minus",
    "protest",
    "corrected",
    "review",
    "deduction",
)
_MISSTATED: Final = {"wrong voting": "rulebook", "wrong titles": "titles", "wrong salary": "salary"}
AFTER_THE_VOTE: Final = (*_MISSTATED, "wrong attendance", "new left", "new deduction", "close year")
"""The disturbances that are most likely to change a vote or an award."""
DISTURBANCES: Final[dict[str, Callable[[Cluster, int], None]]] = {
    **{f"new {kind}": partial(_happen, kind) for kind in _NEWS},
    **{f"wrong {kind}": partial(_mistake, kind) for kind in _MISTAKES},
    **{name: partial(_misstate, kind) for name, kind in _MISSTATED.items()},
    "wrong attendance": _correct_attendance,
    "wait": _wait,
    "reopen": _reopen,
    "close on paper": _close_on_paper,
    "close year": _close_year,
    "misplace movement": _misplace_movement,
    "redraft pledge": _redraft_pledge,
    "amend report": _amend_report,
    "resend report": _resend_report,
    "dispute": _dispute,
    "approve own bonus": _approve_own_bonus,
    "type over": _type_over,
    "backdate closing": _backdate_closing,
    "overwrite": _overwrite,
}
MOVES: Final = ROUTINE | DISTURBANCES
