"""A ranking of units with equal points."""

from datetime import UTC, datetime, timedelta
from decimal import Decimal

from services.units.domain.reports import Report
from services.units.domain.scoring.crosscheck import Assessment
from services.units.domain.scoring.entrants import Entrants
from services.units.domain.scoring.standings import compute_ranking
from services.units.domain.state import Cycle
from services.units.domain.year import Participation
from tests.units import year_2020 as year
from thidua.contracts import upcast
from thidua.contracts.rulebook import TieRule
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.registry import Frame, Registry
from thidua_server.rules.points import Score

RX = datetime(2020, 10, 20, tzinfo=UTC)


def tied(
    ties: tuple[TieRule, ...] = year.TIES,
    points: dict[str, dict[str, str]] | None = None,
    women: dict[str, str] | None = None,
    reported: dict[str, int] | None = None,
    minus: dict[str, str] | None = None,
    bonus: dict[str, str] | None = None,
    judge: int = NEWEST,
    *,
    learned: tuple[tuple[str, str], ...] = (),
    led=lambda _unit: 0,
) -> list[tuple[str, int, str | None]]:
    """Unit, rank and separating step of units with the given parts; all else is equal."""
    cycle = Cycle(
        frame=Frame(year.CYCLE),
        checks={
            unit: Assessment(
                agreed=tuple(Score(line, "agreed", Decimal(given)) for line, given in parts.items())
            )
            for unit, parts in (points or {}).items()
        },
        participations={
            unit: Participation(Decimal(share), RX) for unit, share in (women or {}).items()
        },
        reports={
            (unit, "yearly"): Report(RX + timedelta(hours=late))
            for unit, late in (reported or {}).items()
        },
        adjustments={
            (unit, kind): year.adjustment(unit, kind, kind, given)
            for kind, of_units in (("minus", minus or {}), ("bonus", bonus or {}))
            for unit, given in of_units.items()
        },
        examples={"a-1": "AAA", "b-1": "BBB"},
        learned=frozenset(learned),
    )
    rulebook = upcast(year.rulebook(ties=ties))
    manual = tuple(line.model_copy(update={"ladder": None}) for line in rulebook.scoring.criteria)
    table = rulebook.scoring.model_copy(update={"criteria": manual})
    rulebook = rulebook.model_copy(update={"scoring": table})
    made = compute_ranking(
        cycle,
        rulebook,
        Entrants(tuple(points or {}), (), {}),
        version=1,
        judge=judge,
        registry=Registry(cycle.frame.authority),
        led=led,
    )
    return [(row.unit, row.rank, row.tie) for row in made.rows]


EQUAL = {"AAA": {"I.1": "9", "II": "9"}, "BBB": {"I.1": "9", "II": "9"}}
