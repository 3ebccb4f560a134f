"""A program that takes the defaults neither repeats an event nor overwrites a newer one."""

import json
from datetime import date, timedelta
from random import Random
from typing import override

import pytest
import time_machine

import thidua
from tests.support.seeds import seeds
from tests.support.story import local
from tests.units import scenarios
from tests.units.year_2020 import CYCLE
from thidua import events
from thidua.client.outgoing import Outgoing
from thidua.clock import parse_rfc3339
from thidua.deciding import Refused
from thidua.refusals import problem
from thidua.signing import parse_jws
from thidua.testing.fake_site import FakeSite


def report(summary="Báo cáo", kind="yearly"):
    return events.ReportSubmitted(unit="LCA", kind=kind, summary=summary)


def withdrawal(event, **item):
    return events.CycleEventWithdrawn(event=event, item=item, reason="Gửi nhầm")


YES = events.VoteCast(ballot="p1", marks={"LCA": "yes"})
NO = events.VoteCorrected(ballot="p1", marks={"LCA": "no"}, reason="Đổi ý kiến")
PERIOD = events.PeriodReported(unit="LCA", period="quy-1")
TAKE_BACK = events.ReportWithdrawn(unit="LCA", kind="yearly", reason="Gửi nhầm")
UNDO_PERIOD = withdrawal("period-reported", unit="LCA", period="quy-1")
GRANT = events.RecordingGranted(recorder="LCH", units=("LCA",))
GRANT_ENDED = events.RecordingEnded(recorder="LCH", units=("LCA",), reason="Đã nhập xong")


@pytest.fixture
def client():
    return thidua.testing.FakeClient()


@pytest.mark.parametrize(
    ("event", "between", "is_repeat"),
    [
        (report(), None, True),
        (report(), report(kind="half-year"), True),
        (report(), report("Bản khác"), False),
        (report(), TAKE_BACK, False),
        (TAKE_BACK, report(), False),
        (YES, YES.model_copy(update={"ballot": "p2"}), True),
        (YES, NO, False),
        (PERIOD, withdrawal("period-reported", unit="LCA", period="quy-2"), True),
        (PERIOD, UNDO_PERIOD, False),
        (UNDO_PERIOD, None, True),
        (UNDO_PERIOD, PERIOD, False),
        (GRANT, GRANT_ENDED, False),
        (events.ScoringClosed(), events.RankingApproved(ranking=1), True),
        (events.CycleOpened(), GRANT, True),
        (events.ScoringClosed(), PERIOD, False),
    ],
)
def test_a_call_is_a_repeat_if_it_equals_the_last_event_about_its_item(
    client, event, between, is_repeat
):
    first = client.publish(event, CYCLE)
    if between:
        assert client.publish(between, CYCLE)

    second = client.publish(event, CYCLE)

    assert (first.is_repeat, second.is_repeat) == (False, is_repeat)
    assert (second.position == first.position) == is_repeat


@pytest.mark.parametrize(
    "other",
    [
        {"again": True},
        {"event_id": "moi"},
        {"subject": "BVHTTDL/BGPB/2021"},
        {"correction": "Sửa số liệu"},
        {"onbehalfof": "LCA", "document": "Báo cáo số 5", "stated": date(2020, 10, 1)},
    ],
)
def test_another_year_or_attribute_or_a_deliberate_call_is_no_repeat(client, other):
    client.publish(report(), CYCLE)

    assert not client.publish(report(), **{"subject": CYCLE} | other).is_repeat
    assert len(client.recorded) == 2


def test_repeats_during_an_outage_queue_one_event(client):
    with client.outage():
        waiting = [client.publish(report(), CYCLE) for _ in range(3)]

    assert [result.is_repeat for result in waiting] == [False, True, True]
    assert [result.event_id for result in client.flush()] == [waiting[0].event_id]


@pytest.mark.parametrize(("code", "is_sent"), [("STATE_FORBIDS", True), ("NEWER_IN_FORCE", False)])
def test_a_refused_call_is_decided_anew_unless_that_would_replace_a_newer_value(
    client, code, is_sent
):
    client.refuse_next(code)
    assert not client.publish(report(), CYCLE)

    assert bool(client.publish(report(), CYCLE)) == is_sent
    assert client.publish(report(), CYCLE, again=True)


class JudgedSite(FakeSite):
    """A site on which the units service's judge decides the reports of a program and of a clerk."""

    def __init__(self):
        super().__init__()
        self.now = local("2020-10-01 08:00")
        self.start = scenarios.registered()
        self.reports = {}

    def story(self):
        story = self.start.branch()
        for event in self.reports.values():
            story._record_event(event)
        return story

    def decide(self, data, signed, kid, correction=None):
        story = self.story()
        event = story.event(self.now, "/units/LCA", data)
        event = event._replace(time=signed, kid=kid, correction=correction)
        judgement = story.judge.judge(event, story.fold.view(), self.now)
        if isinstance(judgement, Refused):
            return problem(judgement.code, judgement.facts)
        self.reports[self._position + 1] = event
        return None

    @override
    def _append(self, token):
        signed = parse_jws(token)
        if signed.hash not in self._receipts:
            sent = json.loads(signed.payload)
            data, time = report(sent["data"]["summary"]), parse_rfc3339(sent["time"])
            refusal = self.decide(data, time, signed.kid, sent.get("correction"))
            self.refusals.extend([refusal] if refusal else [])
        return super()._append(token)

    def from_clerk(self, summary, signed):
        """Decide the clerk's report, and return its position."""
        self.decide(report(summary), signed, "LCA/clerk")
        self._position += 1
        return self._position

    @override
    def lose_after(self, position):
        super().lose_after(position)
        self.reports = {at: event for at, event in self.reports.items() if at <= position}

    @property
    def in_force(self):
        last = self.reports[max(self.reports)]
        cycle = self.story().state
        return last.data.summary, cycle.reports["LCA", "yearly"].arrived


class Unit:
    """A unit's program and clerk. ``latest`` is the text that either of them meant last."""

    def __init__(self, client, clock):
        self.client, self.clock = client, clock
        self.site = client._site = client._transport = JudgedSite()
        self.programs = self.latest = None
        self.receipts, self.lost = {}, []

    def pass_time(self):
        self.site.now += timedelta(hours=5)
        self.clock.move_to(self.site.now)

    def publish(self, summary):
        self.programs = self.latest = summary
        result = self.client.publish(report(summary), CYCLE)
        self.programs_id = result.event_id
        return result

    def repeat(self):
        assert self.client.publish(report(self.programs), CYCLE).is_repeat

    def submit(self, summary):
        self.latest = summary
        self.lost.append((summary, self.site.now))
        self.resend()

    def resend(self):
        """Send what the clerk's browser holds, in the order of signing."""
        while self.lost:
            self.receipts[self.site.from_clerk(*self.lost[0])] = self.lost[0]
            del self.lost[0]

    def flush(self):
        """Flush, and resend the program's latest report if it is lost. Its earlier ones are given up."""
        lost = [one.event_id for one in self.client.flush() if one.state == "rejected"]
        latest = {self.programs_id}.intersection(lost)
        if lost and not self.site.is_down:
            self.client.flush(resend=latest, give_up=set(lost) - latest)

    def restore(self, position):
        self.site.lose_after(position)
        self.lost[:0] = [self.receipts.pop(at) for at in sorted(self.receipts) if at > position]


@pytest.mark.parametrize("seed", seeds(12))
def test_the_report_that_was_queued_last_is_in_force_whatever_happens_between(client, seed):
    random = Random(seed)
    with time_machine.travel(0, tick=False) as clock:
        unit = Unit(client, clock)
        site = unit.site
        unit.pass_time()
        unit.publish("Bản đầu")
        for number in range(25):
            unit.pass_time()
            site.is_down = random.random() < 0.6
            match random.choice(
                ["publish", "publish", "repeat", "clerk", "resend", "flush", "restore"]
            ):
                case "publish":
                    unit.publish(f"Bản {number}")
                case "repeat":
                    unit.repeat()
                case "clerk":
                    unit.submit(f"Bản {number}")
                case "resend":
                    unit.resend()
                case "flush":
                    unit.flush()
                case "restore":
                    unit.restore(random.randint(0, site._position))
        site.is_down = False
        for deliver in random.sample([unit.flush, unit.resend], 2):
            deliver()
        settled = site.in_force
        assert settled[0] == unit.latest

        unit.pass_time()
        unit.repeat()
        assert site.in_force == settled

        site.from_clerk("Đồng hồ chạy trước", site.now + timedelta(days=30))
        unit.pass_time()
        assert unit.publish("Bản cuối")


@pytest.mark.parametrize("versions", ["ab", "abc", "aba", "abab"])
def test_a_job_that_sends_all_versions_on_each_run_changes_no_date_and_no_newer_report(
    client, versions
):
    def run_job():
        unit.pass_time()
        return [unit.publish(summary) for summary in versions]

    with time_machine.travel(0, tick=False) as clock:
        unit = Unit(client, clock)
        assert all(run_job())
        first = unit.site.in_force
        assert first == (versions[-1], unit.site.now)

        for _ in range(2):
            assert all(run_job())
            assert unit.site.in_force == first

        unit.pass_time()
        unit.submit("Bản của văn thư")
        clerks = unit.site.in_force
        for _ in range(2):
            assert run_job()[-1].code == "NEWER_IN_FORCE"
            assert unit.site.in_force == clerks

        assert client.publish(report("a"), CYCLE, again=True)
        assert unit.site.in_force == ("a", unit.site.now)


@pytest.mark.parametrize(
    ("between", "is_correction"), [([report("b")], True), ([report("b"), TAKE_BACK], False)]
)
def test_a_return_to_an_earlier_report_is_a_correction_unless_it_follows_a_withdrawal(
    client, between, is_correction
):
    for event in (report("a"), *between, report("a")):
        assert not client.publish(event, CYCLE).is_repeat

    assert bool(client.recorded[-1].correction) == is_correction
    assert client.publish(report("a"), CYCLE).is_repeat


@pytest.mark.parametrize(
    ("first", "second", "sent_anew"),
    [
        ("ab", "ab", ""),
        ("ab", "ba", "a"),
        ("ab", "cb", "cb"),
        ("a", "aba", "ba"),
        ("aba", "aba", ""),
    ],
)
def test_a_file_with_several_versions_of_an_item_is_a_repeat_as_a_whole(
    client, first, second, sent_anew
):
    def send(summaries):
        file = [Outgoing.of("report-submitted", CYCLE, report(summary)) for summary in summaries]
        with client._open_sender(10) as sender:
            return sender.queue_all(file)

    send(first)

    assert "".join(item.data["summary"] for item in send(second) if not item.is_repeat) == sent_anew
