"""The same acts at the desk and through the client give the same rankings, dates and refusals."""

from contextlib import closing
from datetime import date, timedelta
from decimal import Decimal
from random import Random

import httpx
import pytest

from services.portal.core.workspace.draft import Change, format_draft
from services.tools.testing.local_sandbox import LocalSandbox
from tests.portal.features.workspace.office import ANSWERS
from tests.support.seeds import seeds
from thidua import events

pytestmark = [pytest.mark.slow, pytest.mark.search]
CHAIR = "AA"
SIGNED_ATTRIBUTES = ("correction", "replaces", "onbehalfof", "document", "stated")


class Program:
    """Offices whose programs publish each value plainly, and correct what may be sent only once."""

    def __init__(self, sandbox):
        self.sandbox = sandbox
        self._scored = set()

    def report(self, unit, summary):
        report = events.ReportSubmitted(unit=unit, kind="yearly", summary=summary)
        return self._publish(unit, report)

    def score(self, unit, points):
        marks = [
            {"criterion": code, "points": Decimal(one)} for code, one in (("I", points), ("II", 20))
        ]
        reason = "Sửa số liệu" if unit in self._scored else None
        if is_recorded := self._publish(
            CHAIR, events.ScoresAgreed(unit=unit, scores=marks), reason
        ):
            self._scored.add(unit)
        return is_recorded

    def close(self):
        return self._publish(CHAIR, events.ScoringClosed())

    def _publish(self, unit, event, correction=None):
        client, year = self.sandbox.client(unit), self.sandbox.year
        rehearsal = client.rehearse([(event, year, {"correction": correction})])
        result = client.publish(event, year, correction=correction)
        assert bool(rehearsal) == bool(result), result
        return bool(result)


class Desk:
    """Offices whose staff type the same values into the year's tables, and sign what the desk plans."""

    def __init__(self, sandbox):
        self.sandbox = sandbox

    def report(self, unit, summary):
        cell = f"bao-cao/yearly/{unit}"
        return self._sign(unit, {f"{cell}/tom-tat": summary} if summary else {f"{cell}/ngay": "x"})

    def score(self, unit, points):
        return self._sign(CHAIR, {f"cum-cham/{unit}/I": str(points), f"cum-cham/{unit}/II": "20"})

    def close(self):
        return self._sign(CHAIR, {"diem/ngay-chot": "x"})

    def _sign(self, unit, draft):
        client = self.sandbox.client(unit)
        changes = format_draft({key: Change(text) for key, text in (ANSWERS | draft).items()})
        with httpx.Client(transport=client._transport, base_url="http://site") as http:
            path = f"/ban-lam-viec/{unit}/nam/{self.sandbox.year}/ky"
            planned = http.post(path, data={"nhap": changes}).json()["events"]
        with client._open_sender(10) as sender:
            for event in planned or ():
                attributes = {name: event.get(name) for name in SIGNED_ATTRIBUTES}
                item = sender.publish(
                    event["type"],
                    event["subject"],
                    event["data"],
                    event_id=event["id"],
                    **attributes,
                )
                assert item.state == "recorded", item.answer
        return bool(planned)


def draw_acts(seed, units):
    """Return each act with its day. Reports straddle the deadline, and some scores exceed their maximum."""
    rng = Random(seed)
    acts = [("report", unit, None) for unit in units if rng.random() < 0.4]
    acts += [("report", rng.choice(units), f"Báo cáo, bản {number}") for number in range(12)]
    totals = rng.sample([*range(60, 76), *range(76, 80)], 8)
    acts += [("score", rng.choice(units), points) for points in totals]
    acts += [("score", units[0], 90)]
    acts += [
        ("score", unit, 50 + place % 2)
        for place, unit in enumerate(units)
        if place or rng.random() < 0.5
    ]
    acts += [("close",), ("score", units[1], 59)]
    day = date(2027, 10, 26)
    for act in acts:
        day += timedelta(days=rng.choice((0, 1, 1, 2)))
        yield day, act


def play(offices, seed):
    sandbox = offices.sandbox
    decisions = []
    for day, (name, *values) in draw_acts(seed, sandbox.units):
        sandbox.advance_to(day)
        decisions.append((name, *values, getattr(offices, name)(*values)))
    reader, year = sandbox.authority, sandbox.year
    reports = {unit: reader.read_reports(year, unit=unit) for unit in sandbox.units}
    return decisions, reports, reader.read_ranking(year)


@pytest.mark.parametrize("seed", seeds(3))
def test_both_logs_give_the_same_rankings_dates_and_refusals(seed, tmp_path):
    with closing(LocalSandbox(tmp_path / "desk")) as sandbox:
        decisions, reports, ranking = play(Desk(sandbox), seed)
    with closing(LocalSandbox(tmp_path / "program")) as sandbox:
        assert play(Program(sandbox), seed) == (decisions, reports, ranking)

    assert ranking.rows
    assert {decision[-1] for decision in decisions} == {True, False}
