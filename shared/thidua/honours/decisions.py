"""A signed decision together with its frozen sheet, and the recognition of one person in several sheets."""

from collections import Counter
from collections.abc import Callable, Hashable, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Final

from thidua.deciding.same_name import name_identity
from thidua.honours.evaluation import evaluate, is_exempt, title_reward
lazy from thidua.contracts.topics.honours import Honour, HonourRulesSetV2, HonoursDecidedV2
lazy from thidua.honours.frozen import DecidedRecord, FrozenSheet
lazy from thidua.honours.records import Record

_IDENTITIES: Final[tuple[Callable[[Record], Hashable], ...]] = (
    lambda record: record.code.casefold(),
    lambda record: (name_identity(record.name), record.birth, name_identity(record.division)),
    lambda record: record.birth and (name_identity(record.name), record.birth),
    lambda record: (name_identity(record.name), name_identity(record.division)),
    lambda record: name_identity(record.name),
)
"""What identifies a person, surest first."""


def may_be_same(one: Record, other: Record) -> bool:
    """Return whether two records have no staff codes or years of birth that differ."""
    if one.code and other.code:
        return one.code.casefold() == other.code.casefold()
    return not (one.birth and other.birth) or one.birth[-4:] == other.birth[-4:]


def match_records[Key](rows: Mapping[int, Record], records: Mapping[Key, Record]) -> dict[int, Key]:
    """Return the key among *records* of each of the *rows* that only one of them can be."""
    found: dict[int, Key] = {}
    for identity in _IDENTITIES:
        groups: dict[Hashable, tuple[list[int], list[Key]]] = {}
        for number, record in rows.items():
            if number not in found and (value := identity(record)) != "":
                groups.setdefault((record.recipient, value), ([], []))[0].append(number)
        used = set(found.values())
        for key, record in records.items():
            if key not in used and (group := groups.get((record.recipient, identity(record)))):
                group[1].append(key)
        for numbers, keys in groups.values():
            if len(numbers) == len(keys) == 1 and may_be_same(rows[numbers[0]], records[keys[0]]):
                found[numbers[0]] = keys[0]
    return found


@dataclass(frozen=True, repr=False)
class SignedSheet:
    """A decision with the rules that it cites and the sheet that has its root."""

    decision: HonoursDecidedV2
    rules: HonourRulesSetV2
    sheet: FrozenSheet

    @cached_property
    def rows(self) -> dict[int, DecidedRecord]:
        """The facts of each row that is neither erased nor changed, by its number from 1."""
        rows = {}
        for number, row in enumerate(self.sheet.rows, 1):
            if not (row.is_erased or row.is_changed):
                with suppress(ValueError):
                    rows[number] = self._with_choices(row.facts())
        return rows

    def _with_choices(self, facts: DecidedRecord) -> DecidedRecord:
        """Mark each proposal as chosen, because release 0.4.0 proposed everybody who was eligible."""
        record = facts.record
        for title in self.rules.titles:
            entry = record.entry(title.short)
            if title.upward and title.short in facts.granted and not entry.choice:
                record.entries[title.short] = replace(entry, choice="yes")
        return facts

    @property
    def records(self) -> dict[int, Record]:
        return {number: facts.record for number, facts in self.rows.items()}

    @property
    def is_whole(self) -> bool:
        return len(self.rows) == len(self.sheet.rows)

    def count(self, title: Honour) -> int:
        """Return how many recipients the log has for a title."""
        own = (title.name_vi, title.recipient)
        return sum(c.granted for c in self.decision.counts if (c.name_vi, c.recipient) == own)

    @cached_property
    def unseen(self) -> Counter[str]:
        """The number of each title's recipients whose rows were erased."""
        seen = Counter(short for facts in self.rows.values() for short in facts.granted)
        return Counter({title.short: self.count(title) for title in self.rules.titles}) - seen

    @cached_property
    def places(self) -> Counter[str]:
        """The places that it takes in each quota. An exception takes none, and an erased recipient is taken to have one."""
        decision, quotas = self.decision, self.rules.quotas
        rows = evaluate(
            self.rules, self.records.values(), decision.year, decision.council_size, decision.left_out, decision.taken
        ).rows  # fmt: skip
        return Counter({quota.short: self.unseen[quota.short] for quota in quotas}) + Counter(
            quota.short
            for facts, row in zip(self.rows.values(), rows, strict=True)
            for quota in quotas
            if quota.short in facts.granted
            and row.results[quota.short].outcome != "exception"
            and not is_exempt(quota, row)
        )

    def title_money(self, facts: DecidedRecord) -> tuple[int, int]:
        """Return the reward of a row's highest title, and how much of it this decision pays."""
        worth = title_reward(self.rules, facts.granted, self.decision.salary)
        return worth, worth - facts.deducted
