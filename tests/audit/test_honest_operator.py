"""
An honest operator is never accused, whatever mix of outages, restores, resent events and ended keys it has had.

A sample of random histories runs by default, and many more with ``THIDUA_CROSSINGS=all``.
"""

import os
from contextlib import suppress
from datetime import timedelta
from random import Random

import pytest

from services.tools.demo.rehearsal import NotJudgedError
from tests.audit.administration import BUILDERS, REASON, Office
from tests.audit.both_verifiers import NO_DIFFERENCE, as_saved_by_a_browser, both_verifiers
from tests.audit.dishonest import HonestYear, Operator, Sent, payload
from tests.support.seeds import seeds
from thidua.clock import from_ms
from thidua.contracts import SERVICES
from thidua.contracts.units import LogRestored

HISTORIES = 100 if os.environ.get("THIDUA_CROSSINGS") == "all" else 10
STRETCHES = (
    (("participation-registered", "LCA"), ("participation-registered", "DBN")),
    (("vote-cast", "CBG"), ("vote-cast", "SLA")),
    (("report-submitted", "LCA"), ("report-submitted", "SLA")),
)
"""The first and last events of the weeks before a deadline, of a ballot, and of the yearly reports."""
pytestmark = [pytest.mark.foreign, pytest.mark.search]


@pytest.fixture(scope="module")
def year(tmp_path_factory):
    return HonestYear(tmp_path_factory.mktemp("year"))


@pytest.fixture(scope="module")
def verify(tmp_path_factory):
    with both_verifiers(tmp_path_factory.mktemp("archive"), as_saved_by_a_browser) as verify:
        yield verify


class History:
    """A stretch of the year with incidents between its events. Each publisher keeps its own chain and outbox."""

    def __init__(self, year, random):
        first, last = (year.last(*event).size for event in random.choice(STRETCHES))
        self.events = [sent for sent in year.sent if first <= sent.size <= last]
        self.operator, self.random, self.now = Operator(year, first), random, self.events[0].arrival
        self.publishers, self.outbox, self.inbox, self.incidents = {}, [], [], []
        self.backups = [first]

    def play(self):
        incidents = (self.outage, self.outage, self.recover, self.restore, self.end_key)
        end = self.events[-1].arrival + self.random.choice((0.001, 0.004, 0.5, 30)) * timedelta(
            days=1
        )
        times = [*(sent.arrival for sent in self.events[1:]), end]
        for sent, following in zip(self.events, times, strict=True):
            self.now = sent.arrival
            self.publish(sent)
            if following is end or self.random.random() < 4 / len(self.events):
                self.now += timedelta(
                    seconds=self.random.randint(0, int((following - self.now).total_seconds()))
                )
                self.random.choice(incidents)(sent)
        self.now = end
        if self.random.random() < 0.8:
            self.recover()
        if "units" not in self.operator.stopped:
            self.operator.carry_on(end)
        return self

    def office(self, sender="DBN"):
        """Return the authority's office, whose events need the units service."""
        self.recover(services=("units",))
        return Office(self.operator, self.random, self.now, sender, "units", is_last=True)

    def publish(self, sent):
        event = payload(sent.jws)
        code = event["source"].rpartition("/")[2]
        if code not in self.publishers:
            self.publishers[code] = self.operator.publisher(code)
        publisher = self.publishers[code]
        if self.random.random() < 0.7:
            publisher.seen = self.operator.publish_checkpoint()
        jws = publisher.sign(event["type"], event["subject"], event["data"], time=self.now)
        publisher.entered(event["type"], jws)
        self.outbox.append(jws)
        self.deliver(jws)

    def deliver(self, jws):
        self.operator.acknowledge(jws, self.now)
        self.inbox.append((jws, self.now))
        self.decide()

    def decide(self):
        waiting, self.inbox = self.inbox, []
        for jws, arrival in waiting:
            if payload(jws)["type"].split(".")[1] in self.operator.stopped:
                self.inbox.append((jws, arrival))
            elif not self.operator.entry(jws):
                # The event is turned away if its key has ended meanwhile.
                with suppress(NotJudgedError):
                    self.operator.record(jws, arrival)
                self.backups.append(len(self.operator.raw))

    def outage(self, sent):
        service = self.random.choice((payload(sent.jws)["type"].split(".")[1], *SERVICES))
        self.incidents.append(f"outage of {service}")
        self.operator.stopped.add(service)

    def recover(self, _sent=None, services=SERVICES):
        """Start the services one by one. Each decides its backlog before its timers fire."""
        for service in services:
            self.operator.stopped.discard(service)
            self.decide()

    def lose(self):
        """Return to one of the latest backups, which lacks the waiting events."""
        size = self.random.choice(self.backups[-4:])
        self.operator.roll_back(self.operator.raw[:size])
        self.inbox = []
        self.operator.stopped.clear()
        return size

    def restore(self, _sent):
        """Restore a backup and declare it: at once, dated as with pending events, or after the events were resent."""
        size, manner = self.lose(), self.random.choice(("at once", "pending", "announced later"))
        self.incidents.append(f"restore to {size}, {manner}")
        if manner == "announced later":
            self.resend()
        office = self.office()
        if manner == "pending":
            office.time = from_ms(self.operator.earliest_arrival("units"))
        office.publish(LogRestored, {"position": size, **REASON}, time=self.now)
        self.backups = [len(self.operator.raw)]
        self.random.choice((self.resend, self.resend, self.enter_again))()

    def enter_again(self):
        """Have the offices sign the lost content anew, as they must on another computer."""
        self.incidents.append("entered again")
        self.publishers.clear()
        for jws in self.missing(self.outbox):
            self.outbox.remove(jws)
            self.publish(Sent(jws, self.now, 0))

    def missing(self, events):
        return [jws for jws in events if not self.operator.entry(jws)]

    def resend(self):
        for jws in self.missing(self.outbox):
            if self.random.random() < 0.9:
                self.deliver(jws)

    def end_key(self, sent):
        """End the key of the latest sender, of the door or of an invitation, and take a backup."""
        sender = payload(sent.jws)["source"].rpartition("/")[2]
        if sender == self.operator.year.founding.authority:
            sender = "LCA"
        how = self.random.choice(("revoked", "leaked", "rotated", "door", "invitation"))
        self.incidents.append(f"key of {sender}: {how}")
        office = self.office(sender)
        if how == "door":
            office.revoke("door")
        elif how == "invitation":
            office.invite()
        else:
            if how == "rotated":
                office.rotate(sender)
            else:
                office.revoke(sender, is_leaked=how == "leaked")
            self.publishers.pop(sender, None)
        self.backups = [len(self.operator.raw)]


def assert_no_accusation(history, verified):
    for evidence, reports in verified.items():
        what = f"{evidence}: {reports} after {history.incidents}"
        assert 4 not in {report.exit_code for report in reports}, what
        assert not reports.disagreements(), what


@pytest.mark.parametrize("seed", seeds(HISTORIES))
def test_an_honest_history_never_fails(year, verify, seed, record_property):
    history = History(year, Random(seed)).play()

    verified = verify(history.operator)

    for reports in verified.values():
        for report in reports:
            record_property("exit codes", report.exit_code)
    assert_no_accusation(history, verified)


@pytest.mark.parametrize("repair", [History.resend, History.enter_again])
@pytest.mark.parametrize("seed", seeds(HISTORIES // 10))
def test_a_loss_that_is_repaired_at_once_shows_no_difference(year, verify, seed, repair):
    history = History(year, Random(seed))
    history.publish(history.events[0])
    history.backups.pop()
    history.now += timedelta(seconds=5)
    size = history.lose()
    history.office().publish(LogRestored, {"position": size, **REASON})
    while history.missing(history.outbox):
        repair(history)

    reports = verify(history.operator)["with receipts"]

    assert [report.exit_code for report in reports] == [9, 9], reports
    assert reports.python.document["loss"][0]["kind"] == NO_DIFFERENCE


@pytest.mark.parametrize("event", ["unknown_type", "unknown_judge_version"])
@pytest.mark.parametrize("seed", seeds(HISTORIES // 10))
def test_an_honest_history_that_a_later_release_continues_is_not_checked(year, verify, seed, event):
    history = History(year, Random(seed)).play()
    history.recover()
    BUILDERS[event].build(history.office())

    verified = verify(history.operator)

    assert_no_accusation(history, verified)
    assert verified["alone"].python.exit_code == 9


@pytest.mark.parametrize("seed", seeds(HISTORIES // 10))
def test_an_undeclared_loss_fails_with_the_receipts(year, verify, seed):
    history = History(year, Random(seed))
    for sent in history.events:
        history.now = sent.arrival
        history.publish(sent)
    history.backups.pop()
    history.lose()
    for _ in range(8):
        history.operator.carry_on(history.now + timedelta(hours=1))

    reports = verify(history.operator)["with receipts"]

    assert [report.exit_code for report in reports] == [4, 4], reports
