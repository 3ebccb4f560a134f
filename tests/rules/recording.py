"""A year in which the chair may record on behalf of units."""

from datetime import date
from decimal import Decimal
from functools import cache

import pytest

from tests.rules.short_year import initial_cluster
from tests.system.together import Together
from tests.units import year_2020 as year
from thidua.contracts import recording as r
from thidua.contracts import units as u
from thidua.contracts.base import Deadline, Evidence
from thidua.contracts.rulebook import Criterion, Deadlines, ScoringTable
from thidua.deciding import Recorded

UNITS = ("AAA", "BBB", "CCC", "DDD")
CHAIR, DEPUTY, MEMBER, OTHER = (f"/units/{unit}" for unit in UNITS)
MINISTRY = year.MINISTRY
NOW = "2021-06-01 09:00"
MARCH = date(2020, 3, 20)
PAPER, SCAN = "Số 12/BC-SVHTTDL ngày 18/3/2020", "ab" * 32
REASON = "Ghi nhầm so với bản giấy"
REPORT = u.ReportSubmitted(unit="CCC", kind="yearly")
REGISTRATION = year.participation("CCC")
_LINE = Criterion(code="A", group="A", name_vi="Chuyên môn", maximum=Decimal(10))
RULEBOOK = year.rulebook(
    scoring=ScoringTable(total=Decimal(10), step=Decimal(1), criteria=(_LINE,)), ties=()
)


def send(log, source, data, *, at=NOW, subject=None, **attributes):
    """Submit an event, and return ``recorded`` or the code of its refusal."""
    judgement = log.publish_event(at, source, data, subject, **attributes)
    return "recorded" if isinstance(judgement, Recorded) else judgement.code


def record(log, unit, data, *, by=CHAIR, **changes):
    attributes = {"onbehalfof": unit, "document": PAPER, "stated": MARCH, **changes}
    return send(log, by, data, **attributes)


def store_scan(log):
    scan = Evidence(sha256=SCAN, bytes=10, name="ban-quet.pdf")
    log.accepts(NOW, "/services/door", u.EvidenceStored(unit="AAA", evidence=scan))


def withdrawal(kind, **item):
    return u.CycleEventWithdrawn(event=kind.word(), item=item, reason=REASON)


@cache
def granted_year() -> Together:
    deadlines = Deadlines(registration=Deadline(date=date(2020, 3, 25), kind="before"))
    log = initial_cluster(UNITS, ("AAA", "BBB"), deadlines)
    log.accepts("2020-01-04 08:00", MINISTRY, r.RecordingGranted(recorder="AAA", units=UNITS[:3]))
    return log


@pytest.fixture
def log() -> Together:
    """A year in which the chair AAA may record for itself, the deputy BBB and the member CCC, but not for DDD."""
    return granted_year().branch()


@pytest.fixture
def scored(log: Together) -> Together:
    """The same year, in which CCC alone is registered and has been cross-checked, all through records."""
    team = u.Team(team="to-1", lead="BBB", members=("BBB",), checks=("CCC",))
    marks = (u.Mark(criterion="A", points=Decimal(9)),)
    for unit, data in (
        ("AAA", RULEBOOK),
        ("CCC", REGISTRATION),
        ("CCC", u.ScoreSheetSubmitted(unit="CCC", rulebook=1, marks=marks)),
        ("AAA", u.CrossCheckPlanned(teams=(team,), starts=MARCH, ends=MARCH)),
        ("BBB", u.CrossCheckRecorded(unit="CCC", team="to-1", findings=())),
    ):
        assert record(log, unit, data) == "recorded"
    return log
