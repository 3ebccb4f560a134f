"""Tasks, the board, digests and the dossiers' deadlines ask for what the judges require, and for nothing impossible."""

from datetime import date
from typing import NamedTuple

from tests.rules.troubled.offered.intended import is_intended
from tests.rules.troubled.record import CYCLE
from tests.rules.troubled.statements import OfferedFact as Fact
from tests.rules.troubled.statements import day_in, find_all, mail_items
from tests.snapshots.log import AUTHORITY
from thidua.words.events import event_name

_DIGEST_DAYS = 14
_BOARD_STEPS = {
    "registration": ["participation-registered"],
    "pledge": ["pledge-signed"],
    "pledge-sent": ["pledge-sent"],
    "period-report": ["period-reported"],
    "report": ["report-submitted"],
    "half-year-report": ["report-submitted"],
    "target-results": ["target-result-reported"],
    "shortcoming": ["shortcoming-mended"],
    "self-score": ["score-sheet-submitted"],
    "cross-check": ["cross-check-recorded"],
    "cluster-report": ["cluster-report-submitted"],
    "dossier": ["dossier-submitted", "dossier-completed"],
}
_DOSSIER_STEPS = {
    "complete": "dossier-completed",
    "appraise": "dossier-appraised",
    "decide": "award-decided",
    "notify": "result-notified",
}
_NEEDS = {
    "pledge-signed": ["pledge-drafted", "pledge-opened"],
    "pledge-opened": ["officer-carried-over", "ballot-opened"],
    "pledge-sent": ["pledge-concluded"],
    "pledge-concluded": ["pledge-signed"],
    "pledge-drafted": ["officer-carried-over"],
    "rulebook-adopted": ["officer-carried-over"],
    "score-sheet-submitted": ["rulebook-adopted", "participation-registered"],
    "participation-registered": ["deadline-extended"],
    "cross-check-planned": ["rulebook-adopted"],
    "cross-check-recorded": [
        "cross-check-planned",
        "score-sheet-submitted",
        "participation-registered",
    ],
    "scoring-closed": ["cross-check-recorded", "scores-agreed", "protest-resolved"],
    "ranking-approved": ["scoring-closed", "scores-accepted", "conference-opened"],
    "cluster-report-submitted": ["ranking-approved"],
    "proposal-recorded": ["ranking-approved", "ballot-opened", "title-agreed"],
    "dossier-submitted": ["proposal-recorded"],
}
"""The events that an event waits for."""
_BARRED_WHEN_LATE = {"registration", "pledge-sent", "cluster-report"}


class Debt(NamedTuple):
    """A step that is owed by or about a unit. The cluster's own steps have none."""

    step: str
    unit: str | None
    day: date | None


def tasks(year, checked):
    """Check the required offers that are not among those *checked* before."""
    for party in sorted({action.party for action in _dated(year)}):
        actions = [action for action in _dated(year) if action.party == party]
        names = {(action.name, action.last_day) for action in actions}
        if names <= checked:
            continue
        checked |= names
        shown = _tasks_of(year, party, actions)
        for action in actions:
            debt = Debt(action.word, action.fields.get("unit"), action.last_day)
            yield _expect(Fact.TASK, year, debt, (action.word, action.last_day) in shown)


def _tasks_of(year, party, actions):
    if party != AUTHORITY:
        listed = year.outlets.api(f"/v1/units/{party}/tasks")
        return {(one["event"], _day(one["last_day"])) for one in listed if one["required"]}
    desk = year.outlets.page(f"/ban-lam-viec/{party}/dieu-hanh/{CYCLE}")
    lines = find_all(r"(?s)^Cần làm$(.*?)^Việc khác", desk).lower().splitlines()
    return {
        (action.word, day_in(line))
        for action in actions
        for line in lines
        if line.startswith(event_name(action.offer.data.TYPE, "vi").lower())
    }


def board(year):
    shown = [
        Debt(step["step"], unit, _day(step["until"]))
        for step in year.outlets.api("$api/board")["next"]
        for unit in step["units"] or [None]
    ]
    for debt in filter(None, map(_debt_of, _dated(year))):
        yield _expect(Fact.BOARD, year, debt, debt in shown)
    for debt in shown:
        is_offered = debt.unit in {one.fields.get("unit") for one in _offers_for(year, debt.step)}
        yield _expect(Fact.OWED, year, debt, is_offered or _waits(year, debt))


def digests(year, mails):
    shown = [
        Debt(link.rpartition("/")[2], recipient, day_in(item))
        for recipient, body in mails
        if "Tính đến ngày" in body
        for item, link in mail_items(body)
    ]
    for action in _dated(year):
        debt = _debt_of(action)
        if debt and abs((debt.day - year.record.today).days) <= _DIGEST_DAYS:
            yield _expect(Fact.DIGEST, year, debt, debt._replace(unit=action.party) in shown)
    for debt in shown:
        is_offered = debt.unit in {action.party for action in _offers_for(year, debt.step)}
        about = debt
        if debt.step in {"pledge-sent", "cluster-report", "cross-check"}:
            about = debt._replace(unit=None)
        yield _expect(Fact.OWED, year, debt, is_offered or _waits(year, about))


def dossier_deadlines(year):
    """Check that each open deadline of a dossier is that of a required offer."""
    if not year.history.all("dossier-received"):
        return
    required = [
        Debt(action.word, unit, action.last_day)
        for action in year.offers.required
        for unit in action.fields.get("units", [action.fields.get("unit")])
    ]
    for dossier in year.outlets.api("$api/dossiers"):
        for limit in dossier["limits"]:
            if not limit["done"]:
                debt = Debt(_DOSSIER_STEPS[limit["step"]], dossier["unit"], _day(limit["until"]))
                yield _expect(Fact.OWED, year, debt, debt in required)


def _dated(year):
    return [action for action in year.offers.required if action.last_day]


def _debt_of(action):
    """Return the step of the board that an action would complete, if there is one."""
    steps = [step for step, words in _BOARD_STEPS.items() if action.word in words]
    if not steps:
        return None
    if action.fields.get("kind") == "half-year":
        steps = ["half-year-report"]
    return Debt(steps[0], action.fields.get("unit"), action.last_day)


def _offers_for(year, step):
    actions = [action for word in _BOARD_STEPS[step] for action in year.offers.of_type(word)]
    return [action for action in actions if _debt_of(action).step == step]


def _waits(year, debt):
    """Return whether a step lacks an earlier one that somebody can take, now or in its turn."""
    if debt.day and debt.day < year.record.today and debt.step in _BARRED_WHEN_LATE:
        return _is_reachable(year, "deadline-extended")
    required = {
        action.word
        for action in year.offers.required
        if debt.unit is None or action.fields.get("unit", debt.unit) == debt.unit
    }
    earlier = _NEEDS.get(_BOARD_STEPS[debt.step][0], ())
    lacking = [word for word in earlier if word in required or not _is_done(year, word, debt.unit)]
    return any(_is_reachable(year, word) for word in lacking)


def _is_done(year, word, unit):
    events = year.history.all(word)
    if word in {"participation-registered", "score-sheet-submitted"}:
        units = {unit} - {None} or set(year.record.members())
        return units <= {event["unit"] for event in events}
    if events and word in {"pledge-opened", "pledge-concluded"}:
        return events[-1]["version"] == year.history.last("pledge-drafted")["version"]
    return bool(events)


def _is_reachable(year, word):
    if year.offers.of_type(word):
        return True
    return any(_is_reachable(year, earlier) for earlier in _NEEDS.get(word, ()))


def _expect(fact, year, debt, holds):
    claim = f"{debt.unit} until {debt.day}"
    return fact, debt.step, (claim, holds or is_intended(fact, year, debt)), (claim, True)


def _day(text):
    return text and date.fromisoformat(text)
