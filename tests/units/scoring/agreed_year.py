"""A year with agreed scores, and events that change them."""

from datetime import date
from decimal import Decimal

from tests.units.scenarios import accept
from tests.units.scoring.years import AT, CHAIR, UNITS, WHY, agreed, ruled
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts.rulebook import BonusItem

ITEM = BonusItem(code="sang-kien", name_vi="Sáng kiến", points=Decimal(2), times=2)
EXTENDED = u.DeadlineExtended(deadline="yearly_report", last_day=date(2020, 11, 2), reason=WHY)


def claim(points, name="sang-kien"):
    return s.BonusClaimed(unit="SLA", adjustment=name, points=Decimal(points), reason=WHY)


def agreed_year(rules=None):
    story = ruled(rules, agreed_scores=True)
    for unit in UNITS:
        accept(story, AT, CHAIR, agreed(unit))
    return story


def protest(name, criterion):
    return u.ScoreProtestedV3(
        unit="SLA", protest=name, criterion=criterion, claimed=Decimal(5), reason=WHY
    )
