"""The entries that are named as the cause of an outdated ranking are those at which it changed."""

import pytest

from services.tools.auditing.chain import Explanation
from services.tools.auditing.facts import collect_cycle_events
from services.tools.auditing.versions import explain_versions
from services.units.domain import JUDGE
from services.units.domain.recheck import ranking_lines, ranking_now
from tests.audit.honest_logs import WRITTEN, offered, staged, written
from thidua.audit.verified_archive import hold
from thidua.contracts import units as u
from thidua.deciding.log_index import ServiceState, datetime_from_ms, recorded_event
from thidua.log import read_entry

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]


def ranking_at(entries, cycle, position):
    """Return what the units service itself would rank after the whole log up to *position*."""
    state = ServiceState(JUDGE)
    for entry in entries[:position]:
        state.take(entry)
    ranking = ranking_now(state.fold.view(), cycle, datetime_from_ms(state.clock_ms))
    return state.fold.cycle(cycle).scoring_closed, ranking_lines(ranking)


def end_of_batch(entries, position):
    """Return the position of the last event that the units service derived from the entry at *position*."""
    while position < len(entries) and entries[position].is_recorded:
        if recorded_event(entries[position]).source != "/services/units":
            break
        position += 1
    return position


def outdatings(entries):
    """Yield each year with the position at which its ranking was marked as outdated, or scoring was reopened."""
    for entry in filter(lambda one: one.is_recorded, entries):
        event = recorded_event(entry)
        data = event.data
        is_reopening = isinstance(data, u.CycleEventWithdrawn) and data.event == "scoring-closed"
        if is_reopening or (isinstance(data, u.RankingRechecked) and data.units):
            yield event.subject, entry.position


def test_the_first_named_entry_changed_each_outdated_ranking(tmp_path_factory):
    logs = [
        *((staged, seed) for seed in range(3)),
        (offered, 0),
        *((written, one) for one in WRITTEN),
    ]
    checked = 0
    for make, which in logs:
        archive = hold(*make(which, tmp_path_factory.mktemp("log")))
        entries = [read_entry(*one) for one in archive.entries()]
        for cycle, position in outdatings(entries):
            facts = collect_cycle_events(archive.entries(0, position), cycle)
            published = facts.all_of_type(u.RankingConsolidatedV3)[-1]
            chain = Explanation(cycle)
            chain.add_event(published, "", "")
            explain_versions(facts, chain, None, None)
            since = f"after ranking version {published.data.version}"
            first = min(note.position for note in chain.notes if note.words.en == since)

            before = ranking_at(entries, cycle, first - 1)
            assert before != ranking_at(entries, cycle, end_of_batch(entries, first)), (
                which,
                first,
            )
            checked += 1
    assert checked >= 3
