"""A correction that states another date leaves the old date in no read model of results."""

from datetime import date

from services.reporting.read_models.catalogue import ALL
from tests.rules.mistakes.read_models import projected_entry
from tests.rules.mistakes.years import EXTENDED, year_named
from tests.rules.reference.installation import PLAN, MemoryRows
from thidua.contracts import Role
from thidua.contracts.remedies import REMEDIES, Remedy

WRONG, RIGHT = date(1999, 3, 5), date(1998, 6, 5)
OF_THE_LOG = {"timeline", "corrections", "records", "search"}
"""The read models that show each entry as it was made."""


def test_no_result_keeps_a_stated_date_that_was_corrected():
    kept, corrected = set(), set()
    for name in EXTENDED:
        entries = []
        for event in year_named(name).clean[-1].events:
            entry, remedy = projected_entry(len(entries) + 1, event), REMEDIES.get(type(event.data))
            is_correctable = isinstance(remedy, Remedy) and remedy.correctable
            if is_correctable and "/" in event.subject and Role.SERVICE not in event.data.ROLES:
                corrected.add(event.data.word())
                record = entry._replace(onbehalfof=entry.unit, document="Số 1", stated=WRONG)
                entries.append(record)
                again = {"position": entry.position + 1, "hash": event.hash[::-1]}
                entry = record._replace(correction="Nhập nhầm", stated=RIGHT, **again)
            entries.append(entry)
        rows = MemoryRows()
        PLAN.project_batch(entries, rows)
        kept |= {
            (table.name, column)
            for projection in ALL
            if projection.name not in OF_THE_LOG
            for table in projection.tables
            for row in rows.written(table)
            for column, value in row.items()
            if "1999-03-0" in str(value)
        }
    assert {"pledge-sent", "cluster-report-submitted", "dossier-submitted"} <= corrected
    assert kept == set()
