"""The snapshot with which a handler asks a query."""

import pytest

from services.reporting.engine.batch_snapshot import BatchSnapshot
from services.reporting.engine.rows import BufferedRows
from services.reporting.read_models.officers.leadership import judge_versions


def test_it_has_the_position_of_the_entry_and_no_papers():
    read = BatchSnapshot(BufferedRows(1, [judge_versions]), 7)

    assert (read.position, read.is_earlier, read.papers) == (7, False, None)


def test_a_query_that_needs_sql_is_told_why_it_fails():
    read = BatchSnapshot(BufferedRows(1, [judge_versions]), 7)

    with pytest.raises(TypeError, match="cannot run SQL"):
        read.count(judge_versions)
