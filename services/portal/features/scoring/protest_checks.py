"""The check for a protest that gains nothing."""

from collections.abc import Iterator
from decimal import Decimal

from services.portal.core.signing.findings import Question
from services.units import queries as units
from thidua.contracts.scoring import AdjustmentProtested
from thidua.contracts.units import ScoreProtestedV3
lazy from services.portal.core.ledger.ledger import Ledger
lazy from services.portal.core.signing.review_checks import Rehearsed
lazy from thidua.contracts import Event

type _Protest = ScoreProtestedV3 | AdjustmentProtested


def check_protests(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask about each protest that would leave its unit no better off."""
    formatter = rehearsed.request.formatter
    protests: Iterator[tuple[Event, _Protest]] = rehearsed.new(
        ScoreProtestedV3, AdjustmentProtested
    )
    for event, data in protests:
        given = _contested_points(rehearsed.request.ledger, event.subject, data)
        if given is None:
            continue
        points, is_deduction = given
        claimed = data.claimed
        if is_deduction and claimed >= points:
            text = formatter.t(
                "Điểm trừ đề nghị không thấp hơn hiện nay", "No less than the deduction now"
            )
        elif not is_deduction and claimed <= points:
            text = formatter.t(
                "Điểm đề nghị không cao hơn điểm hiện nay", "No more than the points now"
            )
        else:
            continue
        yield Question(f"{text} ({formatter.points(str(points))}).")


def _contested_points(ledger: Ledger, cycle: str, data: _Protest) -> tuple[Decimal, bool] | None:
    """Return the points that a protest is against, and whether they are deducted."""
    if isinstance(data, ScoreProtestedV3):
        score = units.counted_scores(ledger.units, cycle, data.unit).get(data.criterion)
        return None if score is None or score.points is None else (score.points, False)
    adjustments = units.unit_points(ledger.units, cycle, data.unit).adjustments
    adjustment = adjustments.get(data.adjustment)
    return (adjustment.points, adjustment.kind == "minus") if adjustment else None
