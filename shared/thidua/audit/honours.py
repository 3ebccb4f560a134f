"""The part of check V19 that compares an office's workbook with its decisions on the titles of its staff."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Final

from thidua.audit.caveats import Caveat, Severity, printable
from thidua.audit.workers import entries_of
from thidua.contracts import units as u
from thidua.contracts import wire_names
from thidua.contracts.envelope import EnvelopeError, FormError, type_of
from thidua.contracts.remedies import withdrawn_event_data
from thidua.deciding.log_index import recorded_event
from thidua.errors import ThiduaError
from thidua.given_files import LARGE_FILE, read_file
from thidua.honours.decisions import SignedSheet, match_records
from thidua.honours.evaluation import count_awards, evaluate
from thidua.honours.frozen import DecidedRecord, FrozenSheet, read_frozen
from thidua.language import both, concat
from thidua.os_errors import os_reason
from thidua.signing import payload_of
from thidua.tlog.faults import GivenFileUnreadableError
lazy from thidua.audit.findings import Findings
lazy from thidua.excel.book import open_book  # an optional dependency
lazy from thidua.excel.faults import WorkbookError
lazy from thidua.honours.records import Record

_TYPES: Final = wire_names(u.HonourRulesSetV2, u.HonoursDecidedV2, u.RegistryEventWithdrawn)
_LONGEST_FINDING: Final = 500
"""A finding quotes cells of the workbook, which can have any length."""
_Finding = tuple[Severity, str, str]


def read_workbook(path: Path) -> list[FrozenSheet]:
    """Return a workbook's frozen sheets; raise ``ArchiveUnreadableError`` if it has none."""
    try:
        book = open_book(read_file(path, LARGE_FILE))
    except ImportError:
        raise GivenFileUnreadableError(str(path), "pip install 'thidua[excel]'") from None
    except OSError as error:
        raise GivenFileUnreadableError(str(path), os_reason(error)) from None
    except WorkbookError as error:
        problem = both(error.fault.title_vi, error.fault.title_en)
        raise GivenFileUnreadableError(str(path), problem) from None
    sheets = (
        read_frozen(sheet.name, ([str(cell) for cell in row] for row in sheet.cells))
        for sheet in book.sheets
    )
    if frozen := [sheet for sheet in sheets if sheet is not None]:
        return frozen
    raise GivenFileUnreadableError(
        str(path), both("không có trang đã chốt", "it has no frozen sheet")
    )


class _Decisions:
    """Every decision and set of rules that a log has recorded, and the root of each decision in force."""

    def __init__(self, folder: Path, size: int) -> None:
        self.rules: dict[str, u.HonourRulesSetV2] = {}
        self.by_root: dict[str, tuple[int, u.HonoursDecidedV2]] = {}
        self.in_force: dict[tuple[str, int, int | None], str] = {}
        for entry in entries_of(folder, size):
            if not entry.is_recorded or type_of(payload_of(entry.jws or b"")) not in _TYPES:
                continue
            match data := recorded_event(entry).data:
                case u.HonourRulesSetV2():
                    self.rules[data.digest] = data
                case u.HonoursDecidedV2():
                    self.by_root[data.root] = entry.position, data
                    self.in_force[data.unit, data.year, data.part] = data.root
                case u.RegistryEventWithdrawn():
                    if isinstance(item := withdrawn_event_data(data), u.HonoursDecidedV2):
                        self.in_force.pop((item.unit, item.year, item.part), None)
                case _:
                    pass


def check_workbooks(
    sheets: Sequence[FrozenSheet], folder: Path, size: int, findings: Findings
) -> None:
    """Compare each frozen sheet with the decision that has its root, and repeat that decision's evaluation."""
    if not sheets:
        return
    try:
        log = _Decisions(folder, size)
    except (ThiduaError, EnvelopeError, FormError) as error:
        findings.not_checked(
            "V19", concat("không đọc được sổ: ", error), concat("the log cannot be read: ", error)
        )
        return
    findings.holds(
        "V19",
        sum(not row.is_erased for sheet in sheets for row in sheet.rows),
        "chỉ kiểm các trang đã chốt, không kiểm các trang khác của tệp",
        "only the workbook's frozen sheets are checked",
    )
    signed = {
        sheet.root: SignedSheet(decision, log.rules[decision.rules], sheet)
        for sheet in sheets
        if sheet.root in log.by_root and (decision := log.by_root[sheet.root][1]).rules in log.rules
    }
    for sheet in sheets:
        position = log.by_root[sheet.root][0] if sheet.root in log.by_root else None
        found: list[_Finding] = []
        if sheet.root not in signed:
            vi = "không khớp quyết định nào: mã băm đã bị sửa, dòng đã bị bớt, hoặc chưa được ký"
            en = (
                "matches no decision: a hash was changed, a row was removed, or it was never signed"
            )
            found.append((Severity.FAILURE, vi, en))
        else:
            own = replace(signed[sheet.root], sheet=sheet)
            decision = own.decision
            found += audit_sheet(sheet, decision, own.rules)
            current = log.in_force.get((decision.unit, decision.year, decision.part))
            if current is None:
                found.append(
                    (Severity.WARNING, "quyết định đã được rút lại", "its decision was withdrawn")
                )
            elif current != decision.root:
                found.append(
                    (
                        Severity.WARNING,
                        "quyết định đã được đính chính",
                        "its decision was corrected since",
                    )
                )
            else:
                others = {
                    log.by_root[root][1].decision: signed.get(root)
                    for (unit, year, part), root in log.in_force.items()
                    if (unit, year) == (decision.unit, decision.year) and part != decision.part
                }
                found += _compare_with_others(own, others)
        caveat = partial(Caveat, "staff-titles", "V19", position)
        for severity, *texts in found:
            vi, en = (printable(f"{sheet.name}: {text}", _LONGEST_FINDING) for text in texts)
            findings.add_caveat(caveat(vi, en, (), severity))


def audit_sheet(
    sheet: FrozenSheet, decision: u.HonoursDecidedV2, rules: u.HonourRulesSetV2
) -> Iterator[_Finding]:
    """Yield what is wrong with a sheet whose root is that of *decision*, and what its erased rows leave unchecked."""
    signed = SignedSheet(decision, rules, sheet)
    rows, is_whole = signed.rows, signed.is_whole
    for number, row in enumerate(sheet.rows, 1):
        label = f"{number} {row.code}".strip()
        if row.is_erased:
            vi = f"dòng {label} đã xóa; chưa kiểm dòng này và phần của nó trong các số tổng"
            en = f"row {label} was erased; it and its share of the totals are not checked"
            yield Severity.INCONCLUSIVE, vi, en
        elif row.is_changed:
            yield Severity.FAILURE, f"dòng {label} đã bị sửa", f"row {label} was changed"
        elif number not in rows:
            yield Severity.FAILURE, f"dòng {label} sai dạng", f"row {label} is malformed"
    yield from _evaluate_again(rows, decision, rules, is_whole=is_whole)
    counts = count_awards(rules, [facts.granted for facts in rows.values()])
    granted = {(count.name_vi, count.recipient): count.granted for count in decision.counts}
    is_too_many = any(c.granted > granted.get((c.name_vi, c.recipient), 0) for c in counts)
    if is_too_many or (is_whole and set(counts) != set(decision.counts)):
        yield Severity.FAILURE, "số lượng khác với sổ", "the counts differ from the log's"
    if is_whole and sum(facts.deducted for facts in rows.values()) != decision.deducted:
        yield Severity.FAILURE, "số tiền đã trừ khác với sổ", "the deductions differ from the log's"


def _compare_with_others(
    own: SignedSheet, others: Mapping[str, SignedSheet | None]
) -> Iterator[_Finding]:
    """Yield what a decision repeats from the year's other decisions in force, which are given by their numbers."""
    money = {number: [own.title_money(facts)] for number, facts in own.rows.items()}
    taken = Counter[str]()
    for name, other in others.items():
        if other is None:
            vi = f"chưa đối chiếu với quyết định {name}: thiếu trang đã chốt"
            yield (
                Severity.INCONCLUSIVE,
                vi,
                f"not compared with decision {name}: its sheet is missing",
            )
            continue
        if other.is_whole and other.decision.root in own.decision.others:
            taken += other.places
        for number, key in match_records(own.records, other.records).items():
            ours, theirs = own.rows[number], other.rows[key]
            money[number].append(other.title_money(theirs))
            for short in sorted({*ours.granted} & {*theirs.granted}):
                vi = f"dòng {number}: {short} cũng có trong quyết định {name}"
                yield Severity.FAILURE, vi, f"row {number}: {short} is also in decision {name}"
    for number, amounts in money.items():
        worths, payments = zip(*amounts, strict=True)
        if payments[0] and sum(payments) > max(worths):
            vi = f"dòng {number} được chi nhiều hơn mức của danh hiệu cao nhất"
            yield Severity.FAILURE, vi, f"row {number} is paid more than its highest title"
    for short in taken - Counter({each.short: each.places for each in own.decision.taken}):
        vi = f"chỉ tiêu {short} chưa trừ số suất của các quyết định khác"
        yield Severity.FAILURE, vi, f"the quota of {short} ignores the other decisions' places"


def _evaluate_again(
    rows: dict[int, DecidedRecord],
    decision: u.HonoursDecidedV2,
    rules: u.HonourRulesSetV2,
    *,
    is_whole: bool,
) -> Iterator[_Finding]:
    records = [facts.record for facts in rows.values()]
    if not is_whole:
        limited = [quota.short for quota in rules.quotas]
        for short in limited:
            yield (
                Severity.INCONCLUSIVE,
                f"chưa kiểm chỉ tiêu {short}",
                f"the quota of {short} is not checked",
            )
        records = [_with_stated_losses(facts, limited) for facts in rows.values()]
        rules = rules.model_copy(update={"quotas": ()})
    members = Counter(record.division for record in records)
    results = evaluate(
        rules, records, decision.year, decision.council_size, decision.left_out, decision.taken
    ).rows
    for (number, facts), row in zip(rows.items(), results, strict=True):
        name = facts.record.name
        if facts.record.recipient == "division" and members[name] != facts.members:
            yield (
                Severity.INCONCLUSIVE,
                f"chưa kiểm {name}: thiếu thành viên",
                f"{name} is not checked: a member is missing",
            )
        elif list(facts.granted) != row.granted:
            due = ", ".join(row.granted) or "–"
            yield (
                Severity.FAILURE,
                f"dòng {number}: theo quy định được {due}",
                f"row {number}: the rules give {due}",
            )
        elif names := [
            short for short, result in row.results.items() if result.outcome == "exception"
        ]:
            listed = ", ".join(names)
            yield (
                Severity.WARNING,
                f"dòng {number}: {listed} là ngoại lệ có lý do",
                f"row {number}: {listed} is an exception with a reason",
            )


def _with_stated_losses(facts: DecidedRecord, limited: Sequence[str]) -> Record:
    """Take the sheet's word for who got no place in a quota, which cannot be computed without every row."""
    record = facts.record
    lost = {
        short: replace(record.entry(short), choice="no")
        for short in limited
        if short not in facts.granted
    }
    return replace(record, entries=record.entries | lost)
