"""
The desk, the board, a unit's page, ``read_tasks``, the calendar, mail and the export agree on what a unit owes.

The answer is computed for every day. The readers are asked, about a unit that a seed draws, on each day on which it changes.
"""

import re
from contextlib import closing
from datetime import date, datetime, time, timedelta
from random import Random
from types import SimpleNamespace

import pytest
import time_machine
from lxml import html

from services.archive.event_source import EventSource
from services.archive.store import SealedLog
from services.notifications.deadlines import write_reminder
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.current_tables import REPORTS, read_current_tables
from services.reporting.read_models.year.board import read_progress_board
from services.reporting.read_models.year.cycles import all_cycles
from tests.notifications.service import Service
from tests.portal.features.workspace.office import SET_UP, day, new_cluster, scores, scoring_table
from tests.portal.following.clerk import words
from tests.portal.support.open_desk import OpenDesk
from tests.rules.troubled.written_years import read_year
from tests.support.clock import LAST_YEAR
from thidua.clock import LOCAL, local_day
from thidua.words.codes import WORDS

pytestmark = pytest.mark.slow
EVENTS = {
    "registration": ("participation-registered", None),
    "pledge": ("pledge-signed", None),
    "half-year-report": ("report-submitted", "half-year"),
    "report": ("report-submitted", "yearly"),
    "self-score": ("score-sheet-submitted", None),
}
LABELS = {step: WORDS["step"][step].vi for step in EVENTS}
REPORT_STEPS = {"half-year": "half-year-report", "yearly": "report"}
OWED = re.compile("Chưa làm|Chưa nộp|Chưa đến lượt|Quá hạn|(chưa|không) có nội dung")


def steps_where(lines, pattern):
    """Return the steps whose line has their label, followed by *pattern*."""
    return {
        step
        for step, label in LABELS.items()
        for line in lines
        if line.startswith(label) and re.search(pattern, line)
    }


class Readers:
    def __init__(self, site, folder):
        self.site, self.client, self.rng = site, site.visitor(), Random(0)
        archive = SealedLog(folder / "archive")
        log = SimpleNamespace(source=EventSource(archive, site.engine), archive=archive)
        self.mail = Service(log, folder / "mail")
        self.known, self.subscribed, self.owed_steps = {}, set(), set()

    def close(self):
        self.mail.close()

    def changed_boards(self, now):
        """Return the boards of the running years whose answer is not that of the last call."""
        with read_snapshot(self.site.engine) as read:
            running = [one.cycle for one in all_cycles(read) if one.opened and not one.closed]
            boards = [read_progress_board(read, cycle, now) for cycle in running]
        answers = {
            board.cycle: [one for one in board.next if one.step in EVENTS] for board in boards
        }
        changed = [x for x in boards if x.rows and answers[x.cycle] != self.known.get(x.cycle)]
        self.known = answers
        return changed

    async def get(self, address):
        return (await self.client.get(address, follow_redirects=True)).raise_for_status()

    async def lines(self, address, path):
        return [words(one) for one in html.fromstring((await self.get(address)).text).xpath(path)]

    async def compare(self, board, now):
        members = self.site.ledger.active_members(board.cycle, local_day(now))
        unit, cycle = (
            self.rng.choice([x.unit for x in board.rows if x.unit in members]),
            board.cycle,
        )
        pending = [one for one in board.next if one.step in EVENTS and unit in one.units]
        owed = {one.step for one in pending}
        due = {one.step for one in pending if one.due}
        self.owed_steps |= owed
        when = f"{unit} in {cycle} on {board.today}"

        public = (await self.get(f"/v1/cycles/{cycle}/board")).json()["data"]["next"]
        assert {x["step"] for x in public if unit in x["units"]} & EVENTS.keys() == owed, when
        page = await self.lines(f"/nam/{cycle}/don-vi/{unit}", "//ul[@class='tasks']/li")
        empty = {
            x.step for x in board.rows[[r.unit for r in board.rows].index(unit)].cells if x.empty
        }
        assert steps_where(page, OWED) - empty == owed - empty, when
        rows = "//table[contains(caption, 'Phần việc')]/tbody/tr"
        desk = await self.lines(f"/ban-lam-viec/{unit}/dieu-hanh/{cycle}", rows)
        assert steps_where(desk, OWED) - empty == owed - empty, when
        required = await self.required_steps(unit, cycle)
        # A judge offers no step that waits for another, such as a pledge that nobody has opened.
        assert due & {*REPORT_STEPS.values()} <= required <= owed, when
        assert await self.calendar(unit, cycle) == {x.step for x in pending if x.until}, when
        assert self.reminded(unit, cycle, now) == due, when
        missed = steps_where(page, "Quá hạn|Không nộp") & {*REPORT_STEPS.values()}
        assert self.exported_as_missed(unit, cycle) == missed, when

    async def required_steps(self, unit, cycle):
        tasks = (await self.get(f"/v1/units/{unit}/tasks")).json()["data"]
        asked = {
            (task["event"], task["ids"].get("kind"))
            for task in tasks
            if task["required"] and task["subject"] == cycle
        }
        return {step for step, event in EVENTS.items() if event in asked}

    async def calendar(self, unit, cycle):
        text = (await self.get(f"/v1/units/{unit}/calendar.ics")).text.replace("\r\n ", "")
        due = [
            one
            for one in text.split("BEGIN:VEVENT")
            if f"/{cycle}" in one and "SUMMARY:Hạn cuối" in one
        ]
        return {
            step
            for step, label in LABELS.items()
            for entry in due
            if re.search(f"SUMMARY:[^(]*{label}", entry, re.IGNORECASE)
        }

    def reminded(self, unit, cycle, now):
        mail = self.mail
        mail.now = now
        if unit not in self.subscribed:
            self.subscribed.add(unit)
            mail.subscribe(unit)
        with mail.mailer.reading() as read:
            write_reminder(
                mail.store, read, cycle=cycle, unit=unit, sender=unit, log_time=now, now=now
            )
        links = (re.findall(rf"/{cycle}/([\w-]+)\n", one.body) for one in mail.deliver())
        return {step for steps in links for step in steps} & EVENTS.keys()

    def exported_as_missed(self, unit, cycle):
        with read_snapshot(self.site.engine) as read:
            rows = dict(read_current_tables(read))[REPORTS]
        return {
            REPORT_STEPS[row["kind"]]
            for row in rows
            if (f"{row['authority']}/{row['cluster']}/{row['year']}", row["unit"]) == (cycle, unit)
            if row["state"] == "missed" and row["kind"] in REPORT_STEPS
        }


def evenings(first, last):
    for number in range((last - first).days):
        yield datetime.combine(first + timedelta(days=number), time(23, 50), LOCAL)


@pytest.mark.parametrize("name", ["schools", "communes", "hospitals"])
async def test_every_reader_has_the_same_answer_in_a_troubled_year(name, tmp_path):
    year = read_year(name)
    opening = next(line for line in year.lines if ".cycle-opened." in line.type)
    site = OpenDesk(tmp_path, lambda line: line is opening, year)
    with closing(Readers(site, tmp_path)) as readers:
        for now in evenings(local_day(opening.time), local_day(year.lines[-1].time)):
            if site.next_line.time < now:
                site.play_on(lambda line, now=now: line.time >= now)
            if boards := readers.changed_boards(now):
                site.comes(now)
            for board in boards:
                await readers.compare(board, now)
        assert "report" in readers.owed_steps


@pytest.mark.parametrize("costs_points", [False, True])
async def test_every_reader_has_the_same_answer_under_the_default_regulation(
    costs_points, tmp_path
):
    rules = {key: text for key, text in SET_UP.items() if not key.startswith("han/")}
    if costs_points:
        ladder = {"report": "half-year", "steps": [{"days": 0, "points": "5"}], "beyond": "0"}
        table = scoring_table(("1", 60), ("2", 35), ("3", 5, {"ladder": ladder}))
        rules |= {"quy-che/bang-diem": table, "han/half_year_report": day("10/7")}
    points = scores(AA=(50, 30), BB=(55, 35), CC=(58, 34), DD=(40, 30))
    drafts = {
        (1, 20): rules,
        (11, 10): {f"bao-cao/yearly/{unit}/ngay": day("9/11") for unit in ("AA", "BB", "CC")},
        (12, 10): points | {"diem/ngay-chot": day("9/12")},
    }
    days = list(evenings(date(LAST_YEAR, 1, 20), date(LAST_YEAR, 12, 31)))
    with time_machine.travel((days[0] - timedelta(hours=1)).timestamp()) as clock:
        office = new_cluster(tmp_path)
        with closing(Readers(office.desk, tmp_path)) as readers:
            for now in days:
                clock.move_to(now.timestamp())
                if draft := drafts.get((now.month, now.day)):
                    await office.sign(draft)
                for board in readers.changed_boards(now):
                    await readers.compare(board, now)
            half_year = {"half-year-report"} if costs_points else set()
            assert readers.owed_steps == {"report", "self-score"} | half_year
            assert readers.exported_as_missed("AA", board.cycle) == half_year
