"""However a seat is emptied, the desks' tasks fill it, and every outlet names the same officers on every day."""

import os
import random
import re
from datetime import date, timedelta
from itertools import product
from typing import get_args
from urllib.parse import unquote

import pytest
import time_machine

from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.officers.leadership import acting_officers
from tests.portal.features.officers.vacancies import NAMED_ON, UNITS, Script, Tenure, Year, morning
from tests.portal.features.workspace.office import CYCLE
from tests.portal.support.open_desk import AUTHORITY
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.deciding.officers import OfficerDecision
from thidua.deciding.registry import Restructuring

pytestmark = [pytest.mark.slow, pytest.mark.search]

DAY = timedelta(days=1)
DEPARTURES = (u.MembershipEnded, *get_args(Restructuring))
WAYS = (*get_args(OfficerDecision), b.OfficerElectionAnnulled, u.MembershipStarted, *DEPARTURES)
"""A recognition empties the seat of a deputy that becomes chair, and an appointment or a membership does by its withdrawal."""
CASES = [
    case
    for case in product(WAYS, get_args(b.Office), (1, 2))
    if case[:2] != (b.OfficerRecognised, "chair")
]


class Run:
    """One year, with the script that the test keeps beside it."""

    def __init__(self, year, script, seats, leadership, chance):
        self.year = year
        self.script = script
        self.seats = seats
        self.leadership = leadership
        self.chance = chance
        self.members = list(UNITS)
        self.plans = []
        self.known_from = NAMED_ON
        """The first day on which the judges' roles must agree. They count a year's first chair from its beginning."""

    def wait(self):
        return self.year.wait(self.chance.randint(3, 12))

    def holders(self, office):
        return self.script.holding(office, self.year.today)

    def free_units(self):
        taken = {one.unit for one in self.script.tenures}
        return [unit for unit in self.members if unit not in taken]

    async def end_term(self, tenure):
        """End a term, after a false start or with a wrong date."""
        year = self.year
        today = self.wait()
        if self.chance.random() < 0.5:
            year.withdraw(year.end_term(tenure.office, tenure.unit))
            await self.check()
        tenure.until = today - self.chance.randint(0, 2) * DAY
        year.end_term(tenure.office, tenure.unit)
        if tenure.until != today:
            year.end_term(tenure.office, tenure.unit, tenure.until, correction="Sai ngày")

    def depart(self, way, tenure):
        """Record a departure that takes effect today or in a few days, and wait for it."""
        unit = tenure.unit
        heirs = self.free_units()[:2]
        notice = self.chance.choice((0, 2))
        tenure.until = on = self.wait() + notice * DAY
        data = {
            u.MembershipEnded: {"cluster": "K1", "unit": unit, "last_day": on - DAY},
            u.UnitMerged: {"units": (unit,), "into": heirs[0], "on": on},
            u.UnitSplit: {"unit": unit, "into": tuple(heirs), "continues": False, "on": on},
            u.UnitDissolved: {"unit": unit, "on": on},
        }[way]
        self.year.send(way(basis="QĐ 5", **data), subject=AUTHORITY)
        self.members.remove(unit)
        self.year.wait(notice)

    async def empty(self, way, office):
        """Empty a seat of *office*, and return the unit that left it."""
        year = self.year
        tenure = self.chance.choice(self.holders(office))
        if way in DEPARTURES:
            self.depart(way, tenure)
        elif way is b.OfficerTermEnded:
            await self.end_term(tenure)
        elif way is b.OfficerCarriedOver:
            self.known_from = date.max
            self.wait()
            year.withdraw(way(office=office, unit=tenure.unit, elected_on=NAMED_ON, basis="QĐ"))
            self.script.tenures.remove(tenure)
        elif way is u.MembershipStarted:
            self.wait()
            item = {"cluster": "K1", "unit": tenure.unit}
            withdrawal = u.RegistryEventWithdrawn(event=way.word(), item=item, reason="Nhập nhầm")
            year.send(withdrawal, subject=AUTHORITY)
            self.members.remove(tenure.unit)
            self.script.tenures.remove(tenure)
        elif way is b.OfficerRecognised:
            await self.end_term(self.holders("chair")[0])
            await self.fill("chair", "AA", tenure.unit)
        else:
            await self.end_term(tenure)
            tenure, opened = await self.elect(office, tenure.unit, self.free_units()[0])
            if way is b.RecognitionRefused:
                tenure.until = self.wait()
                year.send(
                    way(office=office, unit=tenure.unit, reason="Khai sai", decided_on=tenure.until)
                )
            else:
                await self.recognise(tenure)
                year.withdraw(b.BallotOpened.model_construct(ballot=opened))
                self.script.tenures.remove(tenure)
                return None
        return tenure.unit

    async def elect(self, office, leaver, winner):
        """Follow the acting chair's mail and task, and then the members'."""
        year = self.year
        owner = self.script.acting(year.today)
        assert f"/den-viec/{CYCLE}/ballot-opened" in year.mails().get(owner, "")
        task = await year.task(owner, "ballot-opened")
        form = await year.page(f"/ban-lam-viec/{owner}/den-viec/{CYCLE}/ballot-opened")
        assert form.base_url == task
        assert leaver not in form.xpath("//input[@name='nominees'][@checked]/@value")
        opened = await year.fill_in(owner, task, nominees=[winner], mode="roll-call")
        assert opened["about"] == office
        mails = year.mails()
        for voter in self.members:
            if voter != owner:
                assert "Hạn bỏ phiếu" in mails[voter]
            assert await year.task(voter, "vote-cast")
            year.send(b.VoteCast(ballot=opened["ballot"], marks={winner: "yes"}), voter)
        while (await year.authority.api("ballots"))[-1]["state"] == "open":
            year.wait(1)
        tenure = Tenure(office, winner, year.today)
        self.script.tenures.append(tenure)
        await self.check()
        return tenure, opened["ballot"]

    async def recognise(self, tenure):
        year = self.year
        today = self.wait()
        typed = {"decision": "72/QĐ", "decided_on": f"{today:%d/%m/%Y}"}
        for is_final in (False, True)[self.chance.randint(0, 1) :]:
            data = await year.fill_in(AUTHORITY, await year.task(AUTHORITY, "recognised"), **typed)
            if not is_final:
                year.withdraw(b.OfficerRecognised.model_construct(**data))
                await self.check()
        day = today - self.chance.randint(0, 2) * DAY
        if day != today:
            data |= {"decided_on": day}
            year.send(b.OfficerRecognised(**data), correction="Sai ngày")
        self.script.confirm(tenure, day)

    async def appoint(self, office, unit):
        year = self.year
        assert f"/den-viec/{CYCLE}/officer-carried-over" in year.mails().get(AUTHORITY, "")
        today = self.wait()
        cell = unquote(await year.task(AUTHORITY, "#lanh-dao")).partition("#")[2]
        shown = await year.authority.tab("quy-che", {cell: unit})
        typed = {"vi-sao": "thay-doi"} if f"{cell}/vi-sao" in shown else {}
        if typed or f"{cell}/tu-ngay" in shown:
            typed |= {"tu-ngay": f"{today:%d/%m/%Y}", "quyet-dinh": "71/QĐ"}
        else:
            typed = {"ngay": f"{today:%d/%m/%Y}"}
        draft = {cell: unit} | {f"{cell}/{name}": text for name, text in typed.items()}
        assert await year.authority.sign(draft) == ["officer-carried-over"]
        tenure = Tenure(office, unit, today)
        self.script.tenures.append(tenure)
        self.script.confirm(tenure, today)

    async def fill(self, office, leaver, unit):
        await self.check()
        if self.leadership == "vote":
            tenure, _ = await self.elect(office, leaver, unit)
            await self.recognise(tenure)
        else:
            await self.appoint(office, unit)

    async def check(self):
        """Compare today's outlets with the script. The acting chair first issues a plan, which also dates the site."""
        year = self.year
        today = year.today
        acting = self.script.acting(today)
        name = f"kiem-tra-{len(self.plans)}"
        self.plans.append((name, today))
        others = [unit for unit in self.members if unit != acting]
        plan = p.InspectionPlanned(
            inspection=name,
            inspected=(others[0],),
            lead=acting,
            members=(acting, others[1]),
            starts=today + 60 * DAY,
            place="Trụ sở",
        )
        year.send(plan, acting)
        expected = {one: [x.unit for x in self.holders(one)] for one in get_args(b.Office)}
        officers = await year.authority.api("officers")
        steps = [x for x in (officers["chair"], *officers["deputies"]) if x]
        assert {
            one: [x["unit"] for x in steps if x["office"] == one] for one in expected
        } == expected
        year.assert_same_seats()
        board = await year.text(f"/nam/{CYCLE}")
        leading = re.search(r"Hiện điều hành cụm: Đơn vị (\w+)", board)
        assert (leading or re.search(r"Cụm trưởng: Đơn vị (\w+)", board))[1] == acting
        for office, count in self.seats.items():
            name = {"chair": "Cụm trưởng", "deputy": "Cụm phó"}[office]
            assert (f"Đang khuyết {name}" in board) == (len(expected[office]) < count)
        for unit in self.members:
            tasks = (await year.authority.client.get(f"/v1/units/{unit}/tasks")).json()["data"]
            may_convene = any(one["event"] == "conference-convened" for one in tasks)
            assert may_convene == (unit in self.script.leaders(today))

    async def check_every_day(self):
        year = self.year
        with read_snapshot(year.desk.engine) as read:
            for offset in range((year.today - NAMED_ON).days + 1):
                day = NAMED_ON + offset * DAY
                assert acting_officers(read, CYCLE, day).units == self.script.leaders(day), day
                if day >= self.known_from:
                    assert year.desk.ledger.officers(CYCLE, day).units == self.script.leaders(
                        day
                    ), day
        for name, day in self.plans:
            paper = await year.text(f"/nam/{CYCLE}/van-ban/ke-hoach-kiem-tra-phong-trao/{name}")
            signer = re.search(r"(?i)TM\. CỤM THI ĐUA.*?đơn vị (\w\w)\b", paper)
            assert signer[1] == self.script.acting(day), day


@pytest.mark.parametrize(
    ("way", "office", "deputies"), CASES, ids=lambda one: getattr(one, "__name__", one)
)
async def test_the_desks_tasks_fill_a_seat_however_it_was_emptied(tmp_path, way, office, deputies):
    chance = random.Random(f"{way.word()} {office} {deputies} {os.environ.get('THIDUA_SEED', '')}")
    needs_vote = way in {b.RecognitionRefused, b.OfficerElectionAnnulled}
    leadership = (
        "vote" if needs_vote else chance.choice(("vote", "appointment", "rotation", "vote"))
    )
    acting = chance.choice(("elected", "outgoing"))
    script = Script(waits_for_recognition=acting == "outgoing")
    for seat, unit in zip(("chair", *["deputy"] * deputies), UNITS, strict=False):
        script.tenures.append(Tenure(seat, unit, NAMED_ON, NAMED_ON))
    with time_machine.travel(morning(NAMED_ON)) as clock:
        year = await Year(tmp_path, clock).set_up(deputies, leadership, acting)
        run = Run(year, script, {"chair": 1, "deputy": deputies}, leadership, chance)
        await run.check()

        leaver = await run.empty(way, office)
        candidates = run.free_units()[-1:]
        if office == "chair" and way is not b.OfficerCarriedOver:
            candidates += [one.unit for one in run.holders("deputy")]
        successor = chance.choice(candidates)
        await run.fill(office, leaver, successor)
        if len(run.holders("deputy")) < deputies:
            await run.fill("deputy", successor, run.free_units()[-1])

        await run.check()
        await run.check_every_day()
        for code in (*run.members, AUTHORITY):
            assert await year.task(code, "ballot-opened|officer-|#lanh-dao") is None
        year.mail.close()


@pytest.mark.parametrize("office", get_args(b.Office))
@pytest.mark.parametrize("leadership", ["vote", "appointment"])
async def test_a_closed_year_owes_nothing_for_a_vacant_seat(tmp_path, office, leadership):
    with time_machine.travel(morning(NAMED_ON)) as clock:
        year = await Year(tmp_path, clock).set_up(leadership=leadership)
        unit = {"chair": "AA", "deputy": "BB"}[office]
        ended_on = year.wait(5)
        year.end_term(office, unit)
        assert any(seat.next_step for seat in year.assert_same_seats())
        year.wait(400)
        closing = u.CycleClosed(reason="Hết năm")
        year.send(closing)
        year.mails()

        year.end_term(office, unit, ended_on - DAY, correction="Sai ngày")

        assert not any(seat.next_step for seat in year.assert_same_seats())
        assert not re.search("bầu bổ sung|cử một đơn vị", "".join(year.mails().values()))
        year.send(u.CycleEventWithdrawn(event=closing.word(), item={}, reason="Đóng nhầm"))
        assert any(seat.next_step for seat in year.assert_same_seats())
        year.mail.close()
