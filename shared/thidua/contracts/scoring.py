"""Events that change a unit's points apart from its self-assessment and the check by other units."""

from thidua.contracts.topics.scoring import AdjustmentProtested as AdjustmentProtested
from thidua.contracts.topics.scoring import AgreedScore as AgreedScore
from thidua.contracts.topics.scoring import BonusApproved as BonusApproved
from thidua.contracts.topics.scoring import BonusClaimed as BonusClaimed
from thidua.contracts.topics.scoring import PointsDeducted as PointsDeducted
from thidua.contracts.topics.scoring import ScoreReviewed as ScoreReviewed
from thidua.contracts.topics.scoring import ScoreReviewedV2 as ScoreReviewedV2
from thidua.contracts.topics.scoring import ScoresAgreed as ScoresAgreed

ScoringEvent = (
    ScoresAgreed
    | BonusClaimed
    | AdjustmentProtested
    | BonusApproved
    | ScoreReviewedV2
    | PointsDeducted
)
