"""The checks for a vote that chooses nothing, and for a protest that gains nothing."""

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from typing import Any, Final

from services.portal.core.field_names import dumped_event_field
from services.portal.core.signing.findings import Question
from services.units import queries as units
from thidua.contracts import wire_names
from thidua.contracts.ballots import VoteCast, VoteCorrected
from thidua.contracts.scoring import AdjustmentProtested
from thidua.contracts.units import ScoreProtestedV3
lazy from services.portal.core.desk.request_context import DeskRequest
lazy from services.portal.core.ledger.ledger import Ledger

_VOTE_TYPES: Final = frozenset({VoteCast.TYPE, VoteCorrected.TYPE})
_PROTEST_TYPES: Final = frozenset({*wire_names(ScoreProtestedV3), AdjustmentProtested.TYPE})


def check_blank_votes(
    request: DeskRequest, _after: Ledger, envelopes: Sequence[Mapping[str, Any]]
) -> Iterator[Question]:
    t = request.formatter.t
    for one in envelopes:
        if one["type"] in _VOTE_TYPES and set(one["data"]["marks"].values()) <= {"none"}:
            yield Question(
                t("Đây là phiếu trắng.", "This is a blank vote."),
                t("Bỏ phiếu trắng", "Cast a blank vote"),
            )


def check_protests(
    request: DeskRequest, _after: Ledger, envelopes: Sequence[Mapping[str, Any]]
) -> Iterator[Question]:
    """Ask about each protest that would leave its unit no better off."""
    formatter = request.formatter
    for one in envelopes:
        if one["type"] not in _PROTEST_TYPES or one.get("correction"):
            continue
        given = _contested_points(request.ledger, one["subject"], one["data"])
        if given is None:
            continue
        points, is_deduction = given
        claimed = Decimal(one["data"]["claimed"])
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


def _contested_points(
    ledger: Ledger, cycle: str, data: Mapping[str, Any]
) -> tuple[Decimal, bool] | None:
    """Return the points that a protest is against, and whether they are deducted."""
    if criterion := dumped_event_field(data, "criterion"):
        score = units.counted_scores(ledger.units, cycle, data["unit"]).get(criterion)
        return None if score is None or score.points is None else (score.points, False)
    adjustments = units.unit_points(ledger.units, cycle, data["unit"]).adjustments
    adjustment = adjustments.get(data["adjustment"])
    return (adjustment.points, adjustment.kind == "minus") if adjustment else None
