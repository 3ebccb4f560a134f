"""Two years in which the offices take turns at random, and time moves only when none of them has a task."""

import json
import random
import re
from datetime import UTC, datetime, timedelta

import time_machine
from lxml import html

from services.ballots.queries import YearEndState
from tests.portal.features.workspace.office import new_cluster
from tests.portal.following import answers
from tests.portal.following.clerk import Clerk, words
from tests.portal.following.required import awaited_tasks
from tests.portal.support.open_desk import AUTHORITY
from tests.support.clock import LAST_YEAR
from thidua.clock import local_day, to_ms
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.registry import cycle_date_range, regulation_in_force

YEARS = (LAST_YEAR, LAST_YEAR + 1)
CYCLES = [f"{AUTHORITY}/K1/{year}" for year in YEARS]
_PAUSES = [timedelta(hours=5), timedelta(days=2)]
"""How long everybody waits, each time that nobody has had a task."""
_LONG_PAUSE = timedelta(days=40)
_GIVEN_UP = datetime(YEARS[-1] + 2, 3, 1, tzinfo=UTC)
_MOST_SIGNATURES = 350
_YEAR_END = {"report-submitted", "score-sheet-submitted", "cross-check-planned", "scores-agreed"}


class TwoYears:
    """One run. ``diary`` lists what was signed, for the message of a failure."""

    def __init__(self, folder, cluster, seed):
        self.folder = folder
        self.cluster = cluster
        self.chance = random.Random(seed)
        self.diary = []
        self.clerks = {}
        self.signed = set()
        self.awarded = set()
        self.on_paper = set()
        self.has_resigned = False
        self.expected = {cycle: set(answers.FOUNDERS) - {cluster.silent} for cycle in CYCLES}

    async def play(self):
        cluster = self.cluster
        self.now = datetime(YEARS[0], cluster.start_month, 4, 1, tzinfo=UTC)
        while cluster.begins_on_paper and self.now.date() < cluster.year_end(YEARS[0], 28):
            self.now = self.now.replace(year=self.now.year + 1)
        with time_machine.travel(self.now.timestamp(), tick=False) as self.clock:
            self.authority = new_cluster(
                self.folder, answers.FOUNDERS, self.cluster.judge_version or NEWEST
            )
            self._seat(self.authority)
            for unit in answers.FOUNDERS:
                self._seat(self.authority.unit(unit))
            try:
                if self.cluster.begins_on_paper:
                    await self._enter_first_year()
                await self._follow_desks()
                await self._check_results()
                self._check_rules_were_kept()
            except AssertionError as error:
                error.add_note("\n".join([str(self.cluster), *self.diary[-12:]]))
                raise

    def _seat(self, office):
        if office.code != self.cluster.silent:
            self.clerks[office.code] = Clerk(
                office, self.cluster, YEARS, self.chance, lambda: local_day(self.now)
            )

    async def _enter_first_year(self):
        """Enter a past year in its tables, as Help advises: in January up to its ranking, later up to its proposals."""
        year = YEARS[0]
        closed, met, reported = (
            f"{self.cluster.year_end(year, day):%d/%m/%Y}" for day in (20, 25, 28)
        )
        sign = self.authority.sign
        draft = answers.rules(self.cluster, year) | answers.CRITERIA
        draft |= {"quy-che/ngay": f"10/9/{year}", "quy-che/diem-thong-nhat": "yes"}
        draft |= {"quy-che/can-dang-ky": "", "quy-che/can-giao-uoc": ""}
        cells = await self._cells("quy-che", draft)
        known = {
            name: answers.answer(self.cluster, year, name)
            for name in cells
            if "gia-han" not in name
        }
        draft = {name: text for name, text in known.items() if text} | draft
        for unit in self.expected[CYCLES[0]]:
            draft |= {f"cum-cham/{unit}/{line}": str(answers.POINTS[unit]) for line in (1, 2)}
        await sign(draft | {"diem/ngay-chot": closed})
        if self.cluster.start_month == 1:
            # The authority opens the new year before the chair has called the conference.
            while await self._signs(self.clerks[AUTHORITY]):
                self._wait(timedelta(seconds=2))
            return
        self.on_paper.add(CYCLES[0])
        draft = {"hoi-nghi/ngay": met, "hoi-nghi/dia-diem": "Hội trường"}
        votes = [name for name in await self._cells("hoi-nghi", draft) if name.endswith("/co/CC")]
        draft |= {name: "4" for name in votes if name == votes[0] or "/chair/" in name}
        if self.cluster.chair_resigns:
            cells = await self._cells("hoi-nghi", draft)
            draft |= {x: "4" for x in cells if re.search(f"/deputy/.*co/{answers.DEPUTY}$", x)}
        await sign(draft | {"to-trinh/tep": answers.FILE, "to-trinh/ngay": reported})

    async def _cells(self, tab, draft):
        return html.fromstring(await self.authority.tab(tab, draft)).xpath(
            "//*[@data-recorded]/@name"
        )

    async def _follow_desks(self):
        pauses = iter(_PAUSES)
        while not all(self.authority.desk.ledger.frame(cycle).closed for cycle in CYCLES):
            assert len(self.diary) < _MOST_SIGNATURES, "a task comes back after it was done"
            if await self._somebody_signs():
                pauses = iter(_PAUSES)
                self._wait(timedelta(seconds=2))
                continue
            self._check_nothing_is_hidden()
            if self._maybe_end_chairs_term():
                continue
            assert self.now < _GIVEN_UP, await self._dead_end()
            self._wait(next(pauses, _LONG_PAUSE))

    def _check_nothing_is_hidden(self):
        """Check, while no desk has a task, that nobody waits for a step that a judge requires."""
        ledger = self.authority.desk.ledger
        for year, cycle in zip(YEARS, CYCLES, strict=True):
            excused = self._steps_not_asked(year, cycle)
            for code, task, waiting in awaited_tasks(ledger, cycle, self.clerks, self.now, excused):
                raise AssertionError(f"no desk shows {task.name} of {code}, which {waiting} await")

    def _steps_not_asked(self, year, cycle):
        """Return the kinds of step that the cluster does not use, or whose turn has not come."""
        cluster = self.cluster
        steps = set()
        if not cluster.has_pledge or cycle in self.on_paper:
            steps |= {"pledge-drafted"}
        if local_day(self.now) < cluster.season(year):
            steps |= _YEAR_END
        state = YearEndState(self.authority.desk.ledger.ballots, cycle, self.now)
        if any(meeting.state != "closed" for meeting in state.meetings):
            # The hall takes one item at a time, and `_check_agenda` checks that it leaves none out.
            steps |= {"nomination-submitted"}
        return steps

    def _maybe_end_chairs_term(self):
        """Let the second year's chair resign, once that year has begun and has its rules."""
        ledger = self.authority.desk.ledger
        frame, today = ledger.frame(CYCLES[1]), local_day(self.now)
        first_day, last_day = cycle_date_range(ledger.registry(AUTHORITY), frame)
        if not (self.cluster.chair_resigns and frame.rulebook and first_day < today < last_day):
            return False
        chair, *_ = ledger.seats(CYCLES[1], today)
        if self.has_resigned or frame.closed or chair.holder is None:
            return False
        data = {"office": "chair", "unit": chair.holder, "ended_on": str(today)}
        data |= {"decision": "70/QĐ", "reason": "Xin thôi"}
        self.authority.send([{"type": b.OfficerTermEnded.TYPE, "subject": CYCLES[1], "data": data}])
        self.diary.append(f"{self.now:%F %R} {chair.holder} resigns")
        self.has_resigned = True
        return True

    def _wait(self, pause):
        self.clock.shift(pause)
        self.now += pause
        self.authority.desk.door._settle(to_ms(self.now))
        self.authority.send([])

    async def _somebody_signs(self):
        clerks = list(self.clerks.values())
        self.chance.shuffle(clerks)
        # A desk that was empty a moment ago mostly still is, so it is usually opened last.
        clerks.sort(key=lambda clerk: clerk.was_idle and self.chance.random() < 7 / 8)
        for clerk in clerks:
            if await self._signs(clerk):
                return True
        return False

    async def _signs(self, clerk):
        done = await clerk.do_a_task()
        clerk.was_idle = done is None
        if done is None:
            return False
        link, events = done
        self._check_is_new(clerk.office.code, link, events)
        signed = [event["type"].split(".")[2] for event in events]
        self.diary.append(f"{self.now:%F %R} {clerk.office.code}: {link.text} {signed}")
        self._maybe_admit_newcomer(events[0]["subject"], signed)
        return True

    def _check_is_new(self, code, link, events):
        """Check that a task neither repeats a step, nor prepares a decision that was already made."""
        steps = {
            (code, event["type"], event["subject"], json.dumps(event["data"])) for event in events
        }
        assert steps - self.signed, f"{link} was already done"
        self.signed |= steps
        for event in events:
            data = event["data"]
            if event["type"].split(".")[2] == "award-decided":
                self.awarded.add((event["subject"], data["unit"], data["award"]))
                # A unit's second award needs another notice, which on the same day has the same data.
                self.signed -= {
                    (signer, kind, subject, content)
                    for signer, kind, subject, content in self.signed
                    if "result-notified" in kind and data["unit"] in json.loads(content)["units"]
                }
            if event["type"].split(".")[2] == "council-voted":
                voted = {(event["subject"], unit, data["title"]) for unit in data["votes"]}
                assert voted - self.awarded, f"{link} follows the decision"

    def _maybe_admit_newcomer(self, cycle, signed):
        """Let a unit join once the second year's scoring has begun."""
        is_time = cycle == CYCLES[1] and {"cross-check-planned", "scores-agreed"} & set(signed)
        if not (self.cluster.has_newcomer and is_time) or answers.NEWCOMER in self.clerks:
            return
        ledger = self.authority.desk.ledger
        first_day, last_day = cycle_date_range(ledger.registry(AUTHORITY), ledger.frame(cycle))
        joined = min(max(first_day, local_day(self.now)), last_day)
        unit = answers.NEWCOMER
        since = {"unit": unit, "valid_from": str(joined), "basis": "QĐ 7"}
        name = f"Đơn vị {unit}"
        names = {"name_vi": name, "short_vi": name, "kind": "other", "province": unit}
        self.authority.send([
            {"type": u.UnitRegistered.TYPE, "subject": AUTHORITY, "data": since | names | {"valid_from": "2020-01-01"}},
            {"type": u.MembershipStarted.TYPE, "subject": AUTHORITY, "data": since | {"cluster": "K1"}},
        ])  # fmt: skip
        self._seat(self.authority.unit(unit))
        self.expected[cycle].add(unit)

    async def _dead_end(self):
        lines = ["nobody has a task"]
        for code, clerk in self.clerks.items():
            desk = await clerk.desk()
            lines += [f"{code}: {words(item)}" for item in desk.xpath("//ul[@class='blocked']/li")]
        return "\n".join(lines)

    async def _check_results(self):
        for cycle, members in self.expected.items():
            ranking = await self.authority.api("ranking", cycle)
            assert not ranking["outdated"], (cycle, ranking["outdated"])
            ranked = {row["unit"] for row in ranking["rows"]}
            assert ranked >= members, f"not ranked in {cycle}: {members - ranked}"
            states = {
                award["state"] for award in (await self.authority.api("awards", cycle))["rows"]
            }
            # Divided votes may give nobody a title.
            assert states == {"decided"} or (self.cluster.is_divided and not states), (
                cycle,
                states,
            )
            if cycle not in self.on_paper:
                self._check_agenda(cycle)
        for code, clerk in self.clerks.items():
            left = [link for link in clerk.links(await clerk.desk()) if link.is_task]
            assert not left, (code, left)

    def _check_rules_were_kept(self):
        """Check that the second year has the rules of the first, except those that an office changed."""
        ledger = self.authority.desk.ledger
        changed = {"version": True, "adopted_on": True, "basis": True}
        if self.cluster.begins_on_paper:
            changed["requirements"] = {"registration", "pledge"}
        first, second = (ledger.frame(x).rulebook.model_dump(exclude=changed) for x in CYCLES)
        assert first["voting"]["quorum"]["den"] == 5, "the first year has only the defaults"
        assert second == first, (first, second)

    def _check_agenda(self, cycle):
        """Check that each election of the rules was held, and each title that had a candidate was considered."""
        ledger = self.authority.desk.ledger
        registry = ledger.registry(AUTHORITY)
        frame = ledger.frame(cycle)
        state = YearEndState(ledger.ballots, cycle, self.now)
        considered = {ballot.about for ballot in state.ballots if ballot.outcome is not None}
        considered.update(title for titles in state.proposals.values() for title in titles)
        expected = {
            title.code
            for title in regulation_in_force(registry, frame).titles
            if any(candidate.obstacle is None for candidate in state.candidates(title.code))
        }
        if registry.organised(frame.cluster, frame.year).leadership == "vote":
            expected |= {"chair", "deputy"}
        assert considered >= expected, (
            f"not put to the conference on {cycle}: {expected - considered}"
        )
