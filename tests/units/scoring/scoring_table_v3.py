"""A year whose scoring table has proportional points and reviewed bonuses."""

from decimal import Decimal

from services.tools.auditing.chain import Explanation
from services.tools.auditing.facts import CycleEvents, RecordedEvent
from services.tools.auditing.scoring import explain_ranking
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.remedy_events import WHY
from tests.units.scenarios import accept, ranking
from thidua.contracts import scoring as s
from thidua.contracts import units as u
from thidua.contracts import upcast
from thidua.contracts.rulebook import CriterionV3, ScoringTableV5

AT = "2020-11-07 09:00"
UNITS = ("LCH", "SLA", "CBG")
OWN_BONUS = year.adjustment("LCH", "thuong-1", "bonus", "2")
REVIEW = s.ScoreReviewedV2(
    unit="SLA", criterion="I.5.d", points=Decimal("56.5"), reason=WHY, basis="TB 1"
)
DEDUCTION = s.PointsDeducted(
    unit="SLA", deduction="td-1", points=Decimal(8), reason=WHY, basis="TB 1"
)


def rulebook(*, approval=True, **tourism):
    visitors = {"target": Decimal(1_200_000), "exempt": ("CBG",), "guidance": "Theo niên giám"}
    criteria = (
        CriterionV3(
            code="I.5.d", group="I", name_vi="Văn hóa", maximum=Decimal(70), section="A. Chuyên môn"
        ),
        CriterionV3(
            code="I.5.đ", group="I", name_vi="Lượt khách", maximum=Decimal(30), **visitors | tourism
        ),
    )
    scoring = ScoringTableV5(
        total=Decimal(100), step=Decimal("0.5"), criteria=criteria, own_bonus_approval=approval
    )
    return upcast(year.rulebook(ties=())).model_copy(update={"scoring": scoring})


def sheet(unit, points="18.5", value="745000"):
    marks = [u.MarkV3(criterion="I.5.d", points=Decimal(65))]
    if points is not None:
        marks.append(
            u.MarkV3(criterion="I.5.đ", points=Decimal(points), value=value and Decimal(value))
        )
    return u.ScoreSheetSubmittedV3(unit=unit, rulebook=1, marks=tuple(marks))


def checked(rules=None):
    story = scenarios.reported(UNITS, rules or rulebook())
    for unit in UNITS:
        accept(story, AT, f"/units/{unit}", sheet(unit, None) if unit == "CBG" else sheet(unit))
        check = u.CrossCheckRecordedV3(unit=unit, team=year.check(unit).team, findings=())
        accept(story, AT, year.lead_of(unit), check)
    return story


def closed():
    story = checked()
    accept(story, AT, year.CHAIR, u.ScoringClosed())
    return story


def totals(story):
    return {row.unit: row.total for row in ranking(story).rows}


def explained(story):
    events = [
        RecordedEvent(at, event, event.data, version)
        for at, (version, event) in enumerate(scenarios.with_versions(story), 1)
    ]
    chain = Explanation("ranking")
    explain_ranking(CycleEvents(year.CYCLE, events), chain)
    assert chain.findings == []
    return " | ".join(
        text.en for link in chain.links.values() for text in (*link.why, *link.figures)
    )
