"""What an office's signed decisions of one year gave to the persons and divisions of its workbook."""

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cached_property
from typing import Final

from services.portal.importing.cells import Problem
from thidua.contracts import units as u
from thidua.honours.decisions import SignedSheet, match_records
from thidua.honours.evaluation import evaluate
from thidua.honours.frozen import DecidedRecord, FrozenSheet
from thidua.words.codes import Word
lazy from services.portal.importing.account import Account
lazy from thidua.deciding.registry import Registry
lazy from thidua.honours.records import Record
lazy from thidua.words.years import YearKind

_GONE: Final = "khong-con"
_MAX_NAMED: Final = 10


def certified_titles(rules: u.HonourRulesSetV2) -> list[u.Honour]:
    """Return the titles that have a certificate, in the order in which certificates are numbered."""
    own = (title for title in rules.titles if title.certificate and not title.upward)
    return sorted(own, key=lambda title: title.recipient != "division")


def _described(record: Record) -> str:
    return ", ".join(filter(None, (record.name, record.code, record.birth, record.division)))


class YearDecisions:
    """
    The decisions that the log has for an office and year, and those of their frozen sheets that a workbook has.

    A decision is known by its running number in the year, its *part*, which starts at 1.
    """

    def __init__(
        self,
        registry: Registry,
        office: str,
        year: int,
        sheets: Sequence[FrozenSheet],
        records: Mapping[str, Record],
    ) -> None:
        self._year, self._records = year, records
        self._past = [p for p in registry.past_honours if (p[0].unit, p[0].year) == (office, year)]
        self.in_force = {
            each.part or 1: each
            for each in registry.honours_in_force()
            if (each.unit, each.year) == (office, year)
        }
        intact = {sheet.root: sheet for sheet in sheets if not sheet.is_damaged}
        self._sheets = {
            each.root: SignedSheet(each, rules, intact[each.root])
            for each, rules in self._past
            if each.root in intact
        }
        self.signed = {
            part: self._sheets[each.root]
            for part, each in self.in_force.items()
            if each.root in self._sheets
        }
        self.missing = [each for part, each in self.in_force.items() if part not in self.signed]
        self._keys = {
            root: match_records(each.records, records) for root, each in self._sheets.items()
        }

    @property
    def next_part(self) -> int:
        return next(part for part in range(1, len(self.in_force) + 2) if part not in self.in_force)

    @property
    def withdrawn(self) -> list[u.HonoursDecidedV2]:
        """The last version of each decision that was withdrawn and not signed again."""
        last = {each.part or 1: each for each, _ in self._past}
        return [each for part, each in last.items() if part not in self.in_force]

    def versions(self, part: int) -> list[u.HonoursDecidedV2]:
        """Return every recorded version of a decision, oldest first."""
        return [each for each, _ in self._past if (each.part or 1) == part]

    def ask_about_unmatched(self, account: Account) -> None:
        """Ask whether a recipient who is not in the list is there under another name, and could be awarded again."""
        for signed in self.signed.values():
            keys, number = self._keys[signed.sheet.root], signed.decision.decision
            used = set(keys.values())
            for row, facts in signed.rows.items():
                if not facts.granted or row in keys:
                    continue
                options = {
                    key: Word(_described(record), _described(record))
                    for key, record in self._records.items()
                    if key not in used and record.recipient == facts.record.recipient
                }
                name = _described(facts.record)
                problem = Problem(
                    f"Quyết định {number} có “{name}”, nhưng danh sách không còn dòng như vậy. Nay là dòng nào?",
                    f"Decision {number} has “{name}”, but the list has no such row any more. Which row is it now?",
                )
                gone = {_GONE: Word("Không còn trong danh sách", "No longer in the list")}
                if options and (key := account.ask(problem, options | gone, guess="")) in options:
                    keys[row] = key
                    used.add(key)

    def matched_rows(self, signed: SignedSheet) -> dict[str, DecidedRecord]:
        """Return the rows of a decision's sheet that the list still has, by the key of their record."""
        return {key: signed.rows[row] for row, key in self._keys[signed.sheet.root].items()}

    def awards(self, signed: SignedSheet) -> dict[str, DecidedRecord]:
        """Return the rows in which a decision gave or proposed something, by the key of the record in the list."""
        matched = self.matched_rows(signed)
        found = {key: facts for key, facts in matched.items() if facts.granted}
        if signed.unseen:
            # A row was erased. If its person is still in the list, only the list tells what they got.
            for key in self._records.keys() - matched.keys():
                record = self._records[key]
                if held := [s for s in record.titles.get(self._year, ()) if s in signed.unseen]:
                    found[key] = DecidedRecord(record, tuple(held))
        return found

    def others(self, part: int) -> list[SignedSheet]:
        return [each for other, each in self.signed.items() if other != part]

    def decided(self, part: int, rules: u.HonourRulesSetV2) -> dict[str, list[str]]:
        """Return what the decisions other than *part* gave to each record, abbreviated as in *rules*."""
        held = defaultdict[str, list[str]](list)
        for other in self.others(part):
            shorts = _abbreviations(other.rules, rules)
            for key, facts in self.awards(other).items():
                held[key] += [shorts[short] for short in facts.granted if short in shorts]
        return held

    def taken(self, part: int, rules: u.HonourRulesSetV2) -> tuple[u.HonourPlaces, ...]:
        """Return the places in the quotas that the decisions other than *part* took."""
        places = Counter[str]()
        for other in self.others(part):
            shorts = _abbreviations(other.rules, rules)
            places.update({shorts[short]: count for short, count in other.places.items()})
        return tuple(u.HonourPlaces(short=short, places=count) for short, count in places.items())

    def deductions(self, part: int, worths: Mapping[str, int]) -> dict[str, int]:
        """
        Return how much of each record's reward the decisions other than *part* already pay.

        *worths* has the reward of each one's highest title in *part*. Together, the decisions pay the highest of all.
        """
        highest, paid = dict(worths), Counter[str]()
        for other in self.others(part):
            for key, facts in self.awards(other).items():
                worth, payment = other.title_money(facts)
                highest[key] = max(highest.get(key, 0), worth)
                paid[key] += payment
        return {
            key: worth - min(worth, max(highest[key] - paid[key], 0))
            for key, worth in worths.items()
        }

    @cached_property
    def outdated(self) -> list[u.HonoursDecidedV2]:
        """The decisions that rest on a title or a payment which another decision no longer has."""
        return [
            each.decision
            for part, each in self.signed.items()
            if not self.missing and self._is_outdated(part, each)
        ]

    def _is_outdated(self, part: int, signed: SignedSheet) -> bool:
        decision, awards = signed.decision, self.awards(signed)
        worths = {key: signed.title_money(facts)[0] for key, facts in awards.items()}
        if self.deductions(part, worths) != {key: f.deducted for key, f in awards.items()}:
            return True
        keys, held = self._keys[decision.root], self.decided(part, signed.rules)
        records = {
            row: replace(record, decided=held[keys[row]]) if row in keys else record
            for row, record in signed.records.items()
        }
        if all({*f.record.decided} <= {*records[row].decided} for row, f in signed.rows.items()):
            return False
        rows = evaluate(
            signed.rules, records.values(), self._year, decision.council_size, decision.left_out, decision.taken
        ).rows  # fmt: skip
        pairs = zip(signed.rows.values(), rows, strict=True)
        return any({*facts.granted} - {*row.granted} for facts, row in pairs)

    @cached_property
    def serials(self) -> dict[str, dict[tuple[int, str], int]]:
        """The number of each certificate, by its sheet's root and then by its row and title."""
        counted: dict[tuple[object, ...], int] = {}
        return {
            root: {
                (row, short): serial
                for row, facts in signed.rows.items()
                for short, serial in facts.serials.items()
            }
            or {
                place: counted.setdefault(identity, len(counted) + 1)
                for place, identity in _unnumbered_certificates(signed)
            }
            for root, signed in self._sheets.items()
        }

    def issued(self, rules: u.HonourRulesSetV2) -> dict[tuple[str, str], int]:
        """Return the number that each record's certificate for a title has had, also in a decision that was since corrected or withdrawn."""
        return {
            (key, shorts[short]): serial
            for signed in (*self._sheets.values(), *self.signed.values())
            for root, shorts in [(signed.sheet.root, _abbreviations(signed.rules, rules))]
            for (row, short), serial in self.serials[root].items()
            if (key := self._keys[root].get(row))
        }

    @cached_property
    def last_serial(self) -> int:
        """A number that no certificate of the year exceeds, even one whose sheet the workbook lacks."""
        seen = (serial for serials in self.serials.values() for serial in serials.values())
        last = max((*seen, *(each.last_serial for each, _ in self._past)), default=0)
        # The first version of the event has no last number, so each certificate of a lost sheet may have been new.
        lost = {
            each.root: sum(
                count.granted
                for count in each.counts
                for title in certified_titles(rules)
                if (count.name_vi, count.recipient) == (title.name_vi, title.recipient)
            )
            for each, rules in self._past
            if not each.last_serial and each.root not in self._sheets
        }
        return last + sum(lost.values())

    def update_history(self, account: Account, rules: u.HonourRulesSetV2, kind: YearKind) -> None:
        """Make the list agree with this earlier year's decisions, which may have changed since it was saved."""
        year, changed = self._year, {}
        held, own = self.decided(0, rules), {t.short for t in rules.titles if not t.upward}
        for key, shorts in held.items():
            record = self._records[key]
            if added := [s for s in shorts if s in own and s not in record.titles.get(year, ())]:
                record.titles[year] = [*record.titles.get(year, ()), *added]
                changed[key] = record.name
        if not self.missing:
            for signed in self._sheets.values():
                names = _abbreviations(signed.rules, rules)
                for key, facts in self.awards(signed).items():
                    record = self._records[key]
                    for short in {names.get(short, short) for short in facts.granted} - {
                        *held[key]
                    }:
                        listed = (record.titles if short in own else record.proposed).get(year, [])
                        if short in listed:
                            listed.remove(short)
                            changed[key] = record.name
        if changed:
            who = ", ".join(list(changed.values())[:_MAX_NAMED]) + "…" * (len(changed) > _MAX_NAMED)
            account.note(
                f"Danh hiệu năm {kind.name(year)} được sửa theo các quyết định đang có hiệu lực: {who}.",
                f"The titles of {kind.span(year)} were changed to agree with the decisions in force: {who}.",
            )
        if self._sheets and (numbers := ", ".join(each.decision for each in self.missing)):
            account.note(
                f"Sổ này không có trang đã chốt của quyết định {numbers}. Hãy kiểm tra danh hiệu năm {kind.name(year)} đã đủ chưa.",
                f"This workbook lacks the frozen sheet of decision {numbers}. Check that the titles of {kind.span(year)} are complete.",
            )


def _abbreviations(old: u.HonourRulesSetV2, new: u.HonourRulesSetV2) -> dict[str, str]:
    """Return the present abbreviation of each title of earlier rules."""
    by_name = {(title.name_vi, title.recipient): title.short for title in new.titles}
    return {t.short: by_name.get((t.name_vi, t.recipient), t.short) for t in old.titles}


def _unnumbered_certificates(
    signed: SignedSheet,
) -> Iterator[tuple[tuple[int, str], tuple[object, ...]]]:
    """Yield the row, title and identity of each certificate of a sheet of release 0.4.0, in the order in which it numbered them."""
    seen = Counter[tuple[str, str]]()
    for title in certified_titles(signed.rules):
        unseen = signed.unseen[title.short]
        for row in range(1, len(signed.sheet.rows) + 1):
            if facts := signed.rows.get(row):
                record = facts.record
                who = (
                    title.short,
                    record.code or f"{record.name}, {record.birth}, {record.division}",
                )
                seen[who] += 1
                if title.short in facts.granted:
                    yield (row, title.short), (*who, seen[who])
            elif unseen:
                # An erased recipient keeps their number, so that the later ones do not move up.
                unseen -= 1
                yield (row, title.short), (title.short, signed.sheet.root, row)
