"""The statement of a typing error, under which a ranking with the same outcome keeps its version."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Final

from services.units.domain.event_context import CycleContext, check_publisher, publisher_roles
from services.units.domain.topic import SharedState, Topic
from thidua.contracts import Event, Role
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding import Judgement, Recorded
from thidua.deciding.frozen import omit, replace
from thidua.deciding.typing_errors import STATEMENT_LASTS
lazy from services.units.domain.state import Cycle


@dataclass(frozen=True, kw_only=True)
class State(SharedState):
    """When each publisher stated a typing error that it has yet to confirm."""

    typing_errors: Mapping[str, datetime] = field(default_factory=dict)


def is_retyped_ranking(
    context: CycleContext, published: u.RankingConsolidatedV3, ranking: u.RankingConsolidatedV3
) -> bool:
    """Return whether the signer is correcting a typing error, and only the figures of *ranking* differ."""
    event = context.event
    stated = context.cycle.typing_errors.get(event.signer or event.source)
    if stated is None or event.rx > stated + STATEMENT_LASTS:
        return False
    return _outcome(published, context.cycle) == _outcome(ranking, context.cycle)


def _outcome(ranking: u.RankingConsolidatedV3, cycle: Cycle) -> object:
    least = cycle.frame.rulebooks[ranking.rulebook].requirements.minimum_total or 0
    rows = {
        row.unit: (
            row.rank,
            row.tie,
            cycle.classes and cycle.classes.reached(row.total),
            row.total >= least,
        )
        for row in ranking.rows
    }
    return ranking.rulebook, set(ranking.left_out), rows


def decide_typing_error_stated(data: u.TypingErrorStated, context: CycleContext) -> Judgement:
    # The statement comes before the authority reopens a closed year.
    if context.cycle.frame.closed and Role.AUTHORITY in publisher_roles(context):
        return Recorded()
    return check_publisher(context, data) or Recorded()


def _evolve(cycle: Cycle, event: Event) -> Cycle:
    if isinstance(event.data, b.TypingErrorConfirmed):
        return replace(cycle, typing_errors=omit(cycle.typing_errors, event.source))
    return replace(cycle, typing_errors={**cycle.typing_errors, event.source: event.rx})


TOPIC: Final[Topic[u.TypingErrorStated]] = Topic[u.TypingErrorStated](
    rules={u.TypingErrorStated: decide_typing_error_stated},
    evolve=_evolve,
    follows=(b.TypingErrorConfirmed,),
)
