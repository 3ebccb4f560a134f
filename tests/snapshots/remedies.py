"""What an event changes in the read models, and what withdrawing or correcting it would."""

from collections import defaultdict

from services.reporting.engine.projected_entry import planned_entry, to_projected_entry
from services.reporting.engine.projection import ProjectionPlan
from services.reporting.read_models.catalogue import ALL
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


class RowChanges:
    """The changes of the read models' rows, each reported once, as a log grows."""

    def __init__(self, log):
        self._log = log
        self._plan = ProjectionPlan(ALL)
        self._rows = _Rows()
        self._seen = 0

    def remedy_lines(self):
        """Yield the rows that each possible remedy of the new entries changes by itself, without derived events."""
        for position, entry in self._new_entries():
            self._plan.project(entry, self._rows)
            yield from self._remedies_at(position, entry)

    def entry_lines(self):
        """Yield the rows that each new entry changes, and then those that its remedies would."""
        for position, entry in self._new_entries():
            before = self._rows.copy()
            self._plan.project(entry, self._rows)
            yield f"=== {position} {entry.type}"
            yield from _changes(before, self._rows)
            yield from self._remedies_at(position, entry)

    def catch_up(self):
        """Apply the new entries without reporting them."""
        for _, entry in self._new_entries():
            self._plan.project(entry, self._rows)

    def _new_entries(self):
        self._log.catch_up()
        for position, raw in self._log.entries[self._seen :]:
            self._seen = position
            yield position, to_projected_entry(read_entry(position, raw))

    def _remedies_at(self, position, entry):
        for title, event in self._log.remedies[position]:
            after = self._rows.copy()
            self._plan.project(planned_entry(event, position + 1, entry.by), after)
            yield f"=== {title}"
            yield from _changes(self._rows, after)


def _changes(before, after):
    for name in sorted(after.tables.keys() - _CHANGED_BY_EVERY_EVENT):
        yield from _differences(name, before.tables[name], after.tables[name])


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
