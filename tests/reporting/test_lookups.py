"""The cost of finding rows while a batch is projected."""

import pytest
from sqlalchemy import Column, MetaData, String, Table, create_engine

from services.reporting.engine.database import table_in_generation
from services.reporting.engine.rows import BufferedRows

marks = Table(
    "marks",
    MetaData(),
    *(Column(name, String, primary_key=True) for name in ("cycle", "unit", "criterion")),
)


class CountedText(str):
    __slots__ = ("comparisons",)
    __hash__ = str.__hash__

    def __eq__(self, other):
        self.comparisons += 1
        return super().__eq__(other)


@pytest.fixture
def rows():
    engine = create_engine("sqlite://")
    with engine.begin() as connection:
        table_in_generation(1, marks).create(connection)
        rows = BufferedRows(1, [marks])
        rows.use_connection(connection)
        yield rows
    engine.dispose()


def test_a_lookup_of_one_units_rows_does_not_examine_the_whole_year(rows):
    for unit in range(64):
        for criterion in range(3):
            rows.put(marks, cycle="2027", unit=f"U{unit}", criterion=str(criterion))
    cycle = CountedText("2027")
    cycle.comparisons = 0

    found = rows.where(marks, cycle=cycle, unit="U5")

    assert [(row["unit"], row["criterion"]) for row in found] == [("U5", c) for c in "012"]
    assert 0 < cycle.comparisons < 10
