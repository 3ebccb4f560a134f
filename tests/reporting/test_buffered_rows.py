"""A projection finds exactly the rows that it has written, however many of them are cached."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.reporting.engine import rows as buffered
from services.reporting.projector.as_of import scratch_engine
from services.reporting.read_models.log.parked import parked
from tests.support.empty_read_models import start_projector

REASONS = ("a", "b", "c")
POSITIONS = st.integers(1, 5)
STEPS = st.tuples(
    st.sampled_from(["put", "upsert", "delete", "get", "flush", "forget"]),
    POSITIONS,
    st.sampled_from(REASONS),
)


@pytest.fixture(scope="module")
def projector():
    with scratch_engine() as engine:
        yield start_projector(engine)


@pytest.mark.parametrize("most_cached", [0, 2, 100])
@given(steps=st.lists(STEPS, max_size=25))
def test_a_search_finds_the_rows_as_they_are_now(projector, most_cached, steps):
    expected = {}
    # The connection's transaction is never committed.
    with pytest.MonkeyPatch.context() as patch, projector.engine.connect() as connection:
        patch.setattr(buffered, "_MAX_PRELOADED_ROWS", most_cached)
        patch.setattr(buffered, "_MAX_CACHED_ROWS", most_cached)
        rows = buffered.BufferedRows(projector.generation.number, [parked])
        rows.use_connection(connection)
        for action, position, reason in steps:
            match action:
                case "put":
                    rows.put(parked, position=position, reason=reason)
                    expected[position] = reason
                case "upsert":
                    rows.upsert(parked, position, reason=reason)
                    expected[position] = reason
                case "delete":
                    rows.delete(parked, position)
                    expected.pop(position, None)
                case "get":
                    rows.get(parked, position)
                case "flush":
                    rows.flush()
                case "forget":
                    rows.flush()
                    rows.clear_cache()
            found = [row["position"] for row in rows.where(parked, reason=reason)]
            assert found == sorted(at for at, value in expected.items() if value == reason)
