"""Read models after the events of a cycle are corrected or withdrawn."""

from datetime import date
from decimal import Decimal

from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.reports.report_queries import list_reports
from services.reporting.read_models.scoring.ranking import find_ranking
from services.reporting.read_models.scoring.score_queries import read_unit_scores
from tests.reporting.entries import CYCLE, MINISTRY
from tests.reporting.story_models import contents, log_of
from tests.support.empty_read_models import follow
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.remedy_events import (
    AGAINST,
    CLASSES,
    CORRECTED,
    MINUS,
    UPHELD,
    WHY,
    withdrawal,
)
from tests.units.scenarios import answer, protest
from thidua.contracts import classes as c
from thidua.contracts import scoring as s
from thidua.contracts import units as u

SLA, CBG = "/units/SLA", "/units/CBG"


def test_withdrawn_cycle_events_leave_no_trace(new_engine) -> None:
    mistakes = [
        (MINISTRY, u.ExceptionGranted(unit="SLA", rule="pledge", reason=WHY)),
        (MINISTRY, u.UnitSuspended(unit="SLA", reason=WHY, basis="QĐ 1")),
        (SLA, u.PeriodReported(unit="SLA", period="quy-1")),
        (SLA, year.sheet("SLA")),
        (CBG, year.sheet("CBG")),
        (year.lead_of("CBG"), year.check("CBG")),
        (CBG, protest()),
        (year.CHAIR, answer("upheld", "11")),
        (year.CHAIR, MINUS),
        (SLA, AGAINST),
        (year.CHAIR, UPHELD),
        (year.CHAIR, CORRECTED),
        (
            MINISTRY,
            s.PointsDeducted(unit="SLA", deduction="td", points=Decimal(1), reason=WHY, basis="TB"),
        ),
        (year.CHAIR, CLASSES),
        (year.CHAIR, c.UnitClassed(unit="SLA", unit_class="Tốt", reason=WHY)),
        (
            year.CHAIR,
            u.MidYearReviewHeld(
                held_on=date(2020, 7, 1), place="Sa Pa", present=("LCA",), reports=0
            ),
        ),
        (SLA, u.PaperAttached(event="A" * 43, document="ab" * 32)),
        (SLA, u.ReportWithdrawn(unit="SLA", kind="yearly", reason=WHY)),
        (MINISTRY, u.CycleClosed()),
    ]
    withdrawals = [(source, withdrawal(data)) for source, data in reversed(mistakes)]
    story = scenarios.reported()

    undone = contents(new_engine(), log_of(story, *mistakes, *withdrawals))

    assert undone == contents(new_engine(), log_of(story))


def test_the_points_that_a_withdrawn_decision_overrode_are_current_again(new_engine) -> None:
    review = s.ScoreReviewedV2(
        unit="CBG", criterion="I.4", points=Decimal(1), reason=WHY, basis="TB"
    )
    steps = [(CBG, protest()), (year.CHAIR, answer("upheld", "11")), (MINISTRY, review)]
    steps.append((year.lead_of("CBG"), year.check("CBG"), WHY))

    def current(*more):
        log = log_of(scenarios.checked(), *steps, *more)
        engine = new_engine()
        follow(engine, log)
        with read_snapshot(engine) as read:
            line = next(
                line
                for line in read_unit_scores(read, CYCLE, "CBG").criteria
                if line.criterion == "I.4"
            )
        return line.ground, line.points

    assert current() == ("review", "1.0")
    assert current((MINISTRY, withdrawal(review))) == ("protest", "11.0")


def test_a_corrected_report_keeps_its_date_and_a_reopened_ranking_says_why(engine) -> None:
    report = u.ReportSubmitted(unit="SLA", kind="yearly", summary="Số liệu đúng")
    log = log_of(scenarios.closed(), (SLA, report, WHY), (MINISTRY, withdrawal(u.ScoringClosed())))

    follow(engine, log)
    with read_snapshot(engine) as read:
        [corrected], [other] = list_reports(read, CYCLE, "SLA"), list_reports(read, CYCLE, "CBG")
        reopened = find_ranking(read, CYCLE)

    assert (corrected["summary"], corrected["rx"][:10]) == ("Số liệu đúng", other["rx"][:10])
    assert (reopened.newest, reopened.change_reason, reopened.reopened[:10]) == (
        True,
        WHY,
        "2020-11-02",
    )
