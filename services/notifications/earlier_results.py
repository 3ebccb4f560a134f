"""The earlier entry whose place a result takes, so that its mail can say that it corrects another."""

from typing import Final

from services.reporting.read_models.log.timeline import TimelineEntry, recorded_facts
from thidua.contracts import EventData, wire_names
from thidua.contracts import ballots as b
from thidua.contracts import units as u
lazy from services.reporting.engine.snapshot import ReadSnapshot

_DERIVED_RESULTS: Final[dict[type[EventData], tuple[str, ...]]] = {
    u.RankingConsolidatedV3: (),
    b.OutcomeDecided: ("ballot",),
    b.ProposalRecorded: ("unit", "title"),
    b.ChairElected: ("unit", "for_year"),
    b.DeputyElected: ("unit", "for_year"),
}
"""The fields that say which result a derived event gives. A service repeats such an event, and never corrects it."""


def find_earlier_result(read: ReadSnapshot, entry: TimelineEntry) -> int | None:
    """Return the position of the entry that *entry* corrects, withdraws or replaces, if there is one."""
    if entry.replaces is not None:
        return entry.replaces.original
    for kind, fields in _DERIVED_RESULTS.items():
        types = set(wire_names(kind))
        if entry.type in types:
            same = (
                position
                for position, facts in recorded_facts(read, entry.subject, types).items()
                if position < entry.position
                and all(facts[name] == entry.facts[name] for name in fields)
            )
            return max(same, default=None)
    return None
