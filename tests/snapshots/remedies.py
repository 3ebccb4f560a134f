"""What withdrawing or correcting an event would change in the read models."""

from collections import defaultdict

from services.reporting.projected_entry import planned_entry, to_projected_entry
from services.reporting.projection import ProjectionPlan
from services.reporting.projections import ALL
from thidua.log.entry import read_entry

_CHANGED_BY_EVERY_EVENT = {"chains", "item_events", "search_entries", "timeline"}


class _Rows:
    """Rows in memory. Unlike the projector's, they can be copied, so a trial leaves no trace."""

    def __init__(self):
        self.tables = defaultdict(dict)

    def copy(self):
        rows = _Rows()
        rows.tables.update((name, dict(table)) for name, table in self.tables.items())
        return rows

    def get(self, table, *key):
        return self.tables[table.name].get(key)

    def put(self, table, **values):
        row = dict.fromkeys(table.columns.keys()) | values
        self.tables[table.name][tuple(row[column.name] for column in table.primary_key)] = row

    def upsert(self, table, *key, **values):
        new = dict(zip(table.primary_key.columns.keys(), key, strict=True))
        self.put(table, **(self.get(table, *key) or new) | values)

    def delete(self, table, *key):
        self.tables[table.name].pop(key, None)

    def where(self, table, **equals):
        rows = sorted(self.tables[table.name].items(), key=lambda item: list(map(str, item[0])))
        return [row for _, row in rows if all(row[name] == equals[name] for name in equals)]


def remedy_lines(log):
    """Yield the rows that each of the log's possible remedies changes by itself, without derived events."""
    plan = ProjectionPlan(ALL)
    rows = _Rows()
    for position, raw in log.entries:
        entry = to_projected_entry(read_entry(position, raw))
        plan.project(entry, rows)
        for title, event in log.remedies[position]:
            after = rows.copy()
            plan.project(planned_entry(event, position + 1, entry.by), after)
            yield f"=== {title}"
            for name in sorted(after.tables.keys() - _CHANGED_BY_EVERY_EVENT):
                yield from _differences(name, rows.tables[name], after.tables[name])


def _differences(name, before, after):
    if before == after:
        return
    for key in before | after:
        row = " ".join(map(str, (name, *key)))
        if key not in after:
            yield f"- {row}"
        elif key not in before:
            yield f"+ {name} {' | '.join(map(str, after[key].values()))}"
        elif before[key] != after[key]:
            changed = (f"{x}={new}" for x, new in after[key].items() if new != before[key][x])
            yield f"~ {row}: {', '.join(changed)}"
