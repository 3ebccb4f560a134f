"""A short year whose table has a manual, a punctuality, a proportional and a banded criterion."""

from datetime import date, timedelta
from decimal import Decimal

from services.reporting.read_models.scoring.ranking import find_ranking
from services.reporting.read_models.scoring.score_queries import read_unit_scores
from services.units.queries import standings
from tests.reporting.entries import Entries
from tests.support.empty_read_models import snapshot_of
from tests.support.story import told_once
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.scenarios import accept, ranking
from tests.units.scoring.scoring_table_v3 import explained, totals
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts import upcast
from thidua.contracts.rulebook import Band, CriterionV3, ScoringTableV5
from thidua.deciding import Recorded
from thidua_server.rules.opaque_state import OpaqueState

AT, WHY = "2020-11-07 09:00", "Nhập nhầm số liệu"
CHAIR, DEPUTY, UNIT = year.CHAIR, "/units/LCA", "/units/SLA"
UNITS = ("LCH", "SLA")
BANDS = tuple(
    Band(low=Decimal(low), low_belongs=True, high=Decimal(high), high_belongs=high == 100, points=Decimal(points))
    for low, high, points in ((0, 90, 5), (90, 100, 15))
)  # fmt: skip


def line(code, maximum, **more):
    return CriterionV3(
        code=code, group=code[0], name_vi="Tiêu chí", maximum=Decimal(maximum), **more
    )


LINES = (
    line("1", 40),
    line("2", 5, ladder=year.ladder()),
    line("3", 40, target=Decimal(100)),
    line("4", 15, bands=BANDS),
)


def rulebook(criteria=LINES, total=100, **more):
    table = ScoringTableV5(total=Decimal(total), step=Decimal("0.5"), criteria=criteria, **more)
    return upcast(year.rulebook(ties=())).model_copy(update={"scoring": table})


def regulation(**allowed):
    return upcast(year.regulation()).model_copy(update=allowed)


def number(value):
    return None if value is None else Decimal(value)


def sheet(unit, first="30", reached="50"):
    """Return a sheet that claims full points for punctuality and has 95 in the banded criterion."""
    rows = (
        ("1", first, None),
        ("2", 5, None),
        ("3", Decimal(reached) * 2 / 5, reached),
        ("4", 15, 95),
    )
    marks = (u.MarkV3(criterion=c, points=Decimal(p), value=number(v)) for c, p, v in rows)
    return u.ScoreSheetSubmittedV3(unit=unit, rulebook=1, marks=tuple(marks))


def check(unit, *findings):
    """Return a cross-check; a finding is a criterion, its points and optionally its value."""
    found = (
        u.FindingV3(criterion=c, points=Decimal(p), value=number(next(iter(v), None)), reason=WHY)
        for c, p, *v in findings
    )
    return u.CrossCheckRecordedV3(unit=unit, team=f"to-{unit.lower()}", findings=tuple(found))


def plan(**checkers):
    teams = (
        u.Team(team=f"to-{unit.lower()}", lead=by, members=(by,), checks=(unit,))
        for unit, by in checkers.items()
    )
    return u.CrossCheckPlanned(teams=tuple(teams), starts=date(2020, 11, 5), ends=date(2020, 11, 9))


def agreed(unit, first="30", reached="50", band="95", **more):
    scores = (
        s.AgreedScore(criterion="1", points=number(first), **more),
        s.AgreedScore(criterion="3", value=number(reached)),
        s.AgreedScore(criterion="4", value=number(band)),
    )
    return s.ScoresAgreed(unit=unit, scores=scores)


def ruled(rules=None, **allowed):
    """Return a year with a rulebook in which only LCH, the chair, and SLA have registered."""
    story = scenarios.registered(UNITS, rules or rulebook())
    if allowed:
        accept(story, "2020-04-01 08:00", year.MINISTRY, regulation(**allowed))
    return story


@told_once
def checked(version=None):
    """Return a year in which both units have 30 + 20 + 15, and 5 or, as SLA is three days late, 4 for punctuality."""
    story = ruled(agreed_scores=True)
    if version:
        scenarios.under(version, story)
    for unit, day in zip(UNITS, ("2020-10-30", "2020-11-02"), strict=True):
        accept(story, f"{day} 08:00", f"/units/{unit}", u.ReportSubmitted(unit=unit, kind="yearly"))
    for unit in UNITS:
        accept(story, AT, f"/units/{unit}", sheet(unit))
    accept(story, AT, CHAIR, plan(LCH="SLA", SLA="LCH"))
    accept(story, AT, UNIT, check("LCH"))
    accept(story, AT, CHAIR, check("SLA", ("2", 4)))
    return story


def correct(story, source, data, **attributes):
    judgement = story.when(AT, source, data, correction=WHY, **attributes)
    assert isinstance(judgement, Recorded), judgement


def log_of(story):
    """Return the story as log entries, each under the judge version of its time."""
    log = Entries()
    for version, event in scenarios.with_versions(story):
        log.judge, at = version, f"{event.rx + timedelta(hours=7):%Y-%m-%d %H:%M}"
        paper = {
            name: str(value)
            for name in ("onbehalfof", "document", "stated")
            if (value := getattr(event, name))
        }
        log.publish_event(
            event.source, event.data, event.subject, at, correction=event.correction, **paper
        )
    return log


def read_models(story):
    return snapshot_of(log_of(story).raw)


def close(story):
    """Close scoring and return the totals, after checking that every reader agrees with the ranking."""
    if not story.state.scoring_closed:
        preview = standings(OpaqueState(story.fold), story.cycle, story.events[-1].rx).ranking
        accept(story, AT, CHAIR, u.ScoringClosed())
        assert ranking(story).model_dump() == preview.model_dump()
    explained(story)
    with read_models(story) as read:
        for row in find_ranking(read, story.cycle).rows:
            scores = read_unit_scores(read, story.cycle, row.unit)
            points = {one.criterion: Decimal(one.points) for one in scores.criteria}
            assert points == scenarios.points(story, row.unit)
            if not scores.exempt:
                assert (scores.total, scores.self_total or "0.0") == (row.base, row.self_score)
            for reason in row.reasons:
                assert (
                    reason["criterion"] is None
                    or Decimal(reason["points"]) == points[reason["criterion"]]
                )
            for kind in ("bonus", "minus"):
                given = (
                    Decimal(one["points"]) for one in scores.adjustments if one["kind"] == kind
                )
                assert sum(given) == Decimal(getattr(row, kind))
    return totals(story)
