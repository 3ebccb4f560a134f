"""Test scenarios for the year 2020 at each stage of scoring; the judge must record every step."""

from collections.abc import Iterable, Iterator
from datetime import date
from decimal import Decimal
from functools import cache

from services.units.domain import JUDGE, Cycle
from services.units.queries import standings
from tests.support.story import Story, told_once
from tests.units import year_2020 as year
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded, Refused
from thidua.deciding.judge_versions import NEWEST
from thidua_server.rules.opaque_state import OpaqueState
lazy from thidua.contracts import Event, EventData
lazy from thidua.refusals import Code

ORIGIN = "sandbox/border/p0"


def accept(
    story: Story[Cycle], at: str, source: str, data: EventData, subject: str | None = None
) -> Recorded:
    """Submit *data* and assert that the judge records it."""
    judgement = story.when(at, source, data, subject)
    assert isinstance(judgement, Recorded), judgement
    return judgement


def assert_refused(judgement: Judgement, code: Code, **facts: object) -> None:
    """Assert that *judgement* is a refusal with *code* and at least the given *facts*."""
    assert isinstance(judgement, Refused), judgement
    assert judgement.code is code, judgement
    assert facts.items() <= dict(judgement.facts).items(), judgement


def log_opened(*, sandbox: bool = True) -> u.LogOpened:
    """Build the first event of a log."""
    return u.LogOpened(
        origin=ORIGIN,
        format=1,
        partition="p0",
        sandbox=sandbox,
        root_kid="BVHTTDL/root",
        root_alg="EdDSA",
        root_spki="A" * 60,
    )


def initial_scenario(*, sandbox: bool = True, version: int = NEWEST) -> Story[Cycle]:
    """Return a scenario with a new log that has only the ministry and uses judge *version*."""
    story = Story(JUDGE, authority=year.AUTHORITY, cycle=year.CYCLE)
    story.given("2020-01-02 08:00", year.MINISTRY, log_opened(sandbox=sandbox))
    established = u.AuthorityEstablished(
        authority=year.AUTHORITY, name_vi="Bộ Văn hóa, Thể thao và Du lịch"
    )
    story.given("2020-01-02 08:00", year.MINISTRY, established)
    story.given("2020-01-02 08:00", year.MINISTRY, activated(version))
    return story


def activated(version: int) -> u.JudgeActivatedV2:
    """Build the event that activates judge *version* for the units service immediately."""
    return u.JudgeActivatedV2(service="units", version=version, at_once=True)


def under(version: int, story: Story[Cycle]) -> Story[Cycle]:
    """Return *story*, from here on judged by *version*."""
    story.given(story.events[-1].rx, year.MINISTRY, activated(version))
    return story


def with_versions(story: Story[Cycle]) -> Iterator[tuple[int, Event]]:
    """Yield each event of *story* with the judge version that recorded it."""
    version = 1
    for event in story.events:
        yield version, event
        if isinstance(event.data, u.JudgeActivated) and event.data.service == "units":
            version = event.data.version


def points(story: Story[Cycle], unit: str) -> dict[str, Decimal | None]:
    """Return the points of a unit that has been scored, by criterion."""
    scores = standings(OpaqueState(story.fold), story.cycle, story.events[-1].rx).scores[unit]
    return {code: score.points for code, score in scores.items()}


@told_once
def with_units() -> Story[Cycle]:
    """Return a scenario with the seven departments in their cluster and the 2020 regulation."""
    story = initial_scenario()
    at = "2020-01-03 08:00"
    cluster = u.ClusterFormed(
        cluster=year.CLUSTER,
        name_vi="Cụm thi đua các tỉnh miền núi, biên giới phía Bắc",
        valid_from=date(2009, 2, 13),
        basis="QĐ 486/QĐ-BVHTTDL 13/02/2009",
    )
    accept(story, at, year.MINISTRY, cluster)
    for code, name in year.NAMES.items():
        accept(story, at, year.MINISTRY, year.unit(code, name))
        accept(story, at, year.MINISTRY, joined(code))
    accept(story, at, year.MINISTRY, year.regulation())
    return story


def joined(code: str, since: date = date(2009, 2, 13)) -> u.MembershipStarted:
    """Build the event that makes the unit *code* a member of the cluster."""
    return u.MembershipStarted(
        cluster=year.CLUSTER, unit=code, valid_from=since, basis="QĐ 486/QĐ-BVHTTDL 13/02/2009"
    )


@told_once
def opened() -> Story[Cycle]:
    """Return a scenario with the 2020 cycle open, Lai Châu as chair and Lào Cai as deputy."""
    story = with_units()
    accept(story, "2020-01-10 08:00", year.MINISTRY, u.CycleOpened())
    for office, unit in (("chair", "LCH"), ("deputy", "LCA")):
        carried = b.OfficerCarriedOver.model_validate(
            {
                "office": office,
                "unit": unit,
                "elected_on": date(2019, 11, 21),
                "basis": "Hội nghị tổng kết năm 2019",
            }
        )
        story.given("2020-01-10 08:05", year.MINISTRY, carried)
    return story


@told_once
def ruled(rulebook: u.RulebookAdopted | None = None) -> Story[Cycle]:
    """Return a scenario in which the 2020 rulebook is adopted and no unit has registered."""
    story = opened()
    accept(story, "2020-03-20 09:00", year.CHAIR, rulebook or year.rulebook())
    return story


@told_once
def registered(
    units: Iterable[str] = year.UNITS, rulebook: u.RulebookAdopted | None = None
) -> Story[Cycle]:
    """Return a scenario in which *units* have registered on time."""
    story = ruled(rulebook)
    for code in units:
        data = year.participation(code)
        accept(story, year.REGISTERED[code], f"/units/{code}", data)
    return story


@told_once
def reported(
    units: Iterable[str] = year.UNITS, rulebook: u.RulebookAdopted | None = None
) -> Story[Cycle]:
    """Return a scenario in which *units* have registered, are in the cross-check plan and have submitted reports."""
    story = registered(units, rulebook)
    accept(story, "2020-08-17 10:00", year.CHAIR, planned(units))
    for code in units:
        report = u.ReportSubmitted(unit=code, kind="yearly", summary="Báo cáo tổng kết năm")
        accept(story, year.REPORTED[code], f"/units/{code}", report)
    return story


def planned(units: Iterable[str] = year.UNITS) -> u.CrossCheckPlanned:
    """Build the cross-check plan of 17 August for *units*."""
    chosen = tuple(units)
    teams = tuple(
        team.model_copy(update={"checks": tuple(code for code in team.checks if code in chosen)})
        for team in year.TEAMS
    )
    return u.CrossCheckPlanned(
        teams=tuple(team for team in teams if team.checks),
        starts=date(2020, 11, 6),
        ends=date(2020, 11, 9),
    )


@told_once
def scored(
    units: Iterable[str] = year.UNITS, rulebook: u.RulebookAdopted | None = None
) -> Story[Cycle]:
    """Return a scenario in which *units* have submitted their score sheets."""
    story = reported(units, rulebook)
    for code in units:
        accept(story, "2020-11-02 09:00", f"/units/{code}", year.sheet(code))
    return story


@told_once
def checked(
    units: Iterable[str] = year.UNITS, rulebook: u.RulebookAdopted | None = None
) -> Story[Cycle]:
    """Return a scenario in which *units* are cross-checked and have their bonus and penalty points."""
    story = scored(units, rulebook)
    chosen = tuple(units)
    for code in chosen:
        accept(story, "2020-11-07 09:00", year.lead_of(code), year.check(code))
    for code, name, kind, points in year.ADJUSTMENTS:
        if code in chosen:
            data = year.adjustment(code, name, kind, points)
            accept(story, "2020-11-10 09:00", year.CHAIR, data)
    return story


@told_once
def closed(
    units: Iterable[str] = year.UNITS, rulebook: u.RulebookAdopted | None = None
) -> Story[Cycle]:
    """Return a scenario in which Cao Bằng's protest is rejected, scoring is closed and the ranking exists."""
    story = checked(units, rulebook)
    if "CBG" in tuple(units):
        accept(story, "2020-11-12 09:00", "/units/CBG", protest())
        accept(story, "2020-11-12 16:00", year.CHAIR, answer("rejected"))
    accept(story, "2020-11-13 10:00", year.CHAIR, u.ScoringClosed())
    return story


def reopen_scoring(story: Story[Cycle], at: str = "2020-11-22 09:00") -> Story[Cycle]:
    """Have the authority reopen scoring, and return *story*."""
    reopening = u.CycleEventWithdrawn(event="scoring-closed", reason="Số liệu cần tính lại")
    accept(story, at, year.MINISTRY, reopening)
    return story


def under_version(story: Story[Cycle], version: int) -> Story[Cycle]:
    """Put judge *version* in force for the events that follow, and return *story*."""
    story.given(story.events[-1].rx, year.MINISTRY, activated(version))
    return story


def protest(line: str = "I.4", claimed: str = "11") -> u.ScoreProtested:
    """Build Cao Bằng's protest against its points on one criterion."""
    return u.ScoreProtested.model_validate(
        {
            "unit": "CBG",
            "protest": "khieu-nai-1",
            "criterion": line,
            "claimed": claimed,
            "reason": "Lượng khách đã tính đủ cả năm",
        }
    )


def answer(outcome: str, points: str | None = None) -> u.ProtestResolvedV2:
    """Build the resolution of Cao Bằng's protest."""
    return u.ProtestResolvedV2.model_validate(
        {
            "unit": "CBG",
            "protest": "khieu-nai-1",
            "outcome": outcome,
            "points": points,
            "reason": "Đã đối chiếu với niên giám thống kê",
        }
    )


def ranking(story: Story[Cycle]) -> u.RankingConsolidated:
    """Return the scenario's current ranking, which must exist."""
    current = story.state.ranking
    assert current is not None
    return current


def totals(story: Story[Cycle]) -> dict[str, str]:
    """Return each unit's total score, in ranking order."""
    return {row.unit: str(row.total) for row in ranking(story).rows}


@cache
def whole_year() -> tuple[Event, ...]:
    """Return the events of 2020, from the registry to the ranking."""
    return tuple(closed().events)
