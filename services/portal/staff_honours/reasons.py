"""The words that say why somebody is eligible for a title or not, and what became of it."""

from collections.abc import Mapping
from typing import Final

from thidua.honours.eligibility import Check, Verdict
from thidua.honours.records import UNDATED, Record
from thidua.words.codes import WORDS, Word
from thidua.words.plurals import format_count
lazy from thidua.contracts.units import Honour, HonourConditionV2
lazy from thidua.honours.evaluation import Result
lazy from thidua.words.years import YearKind

_MAX_NAMED: Final = 6
_UNKNOWN: Final = Word("chưa rõ", "unknown")
_NONE: Final = Word("không có", "none")
SIGNS: Final = {Verdict.YES: "✓", Verdict.IF_GRANTED: "…", Verdict.UNKNOWN: "?", Verdict.NO: "✗"}
_HELD: Final = {
    Verdict.YES: Word("có", "yes"),
    Verdict.IF_GRANTED: Word("đang xét", "being decided"),
    Verdict.UNKNOWN: _UNKNOWN,
    Verdict.NO: Word("không", "no"),
}
_OUTCOMES: Final[Mapping[str, tuple[Word, str]]] = {
    "declined": (Word("Không tặng", "Declined"), "neutral"),
    "decided": (Word("Đã có ở quyết định khác", "In another decision"), "neutral"),
    "left-out": (Word("Không xét lần này", "Not in this decision"), ""),
    "unchosen": (Word("Đủ tiêu chuẩn", "Eligible"), "info"),
    "few-votes": (Word("Không đủ phiếu", "Too few votes"), "neutral"),
    "no-place": (Word("Hết chỉ tiêu", "No place left"), "neutral"),
    "exception": (Word("Ngoại lệ", "Exception"), "success"),
    "needs-votes": (Word("Đủ tiêu chuẩn, chờ phiếu", "Eligible; needs votes"), "info"),
    "excess-votes": (Word("Số phiếu nhiều hơn số thành viên", "More votes than members"), "error"),
    "needs-reason": (Word("Cần ghi lý do", "Needs a reason"), "error"),
    "needs-rivals": (Word("Chờ phiếu của người khác", "Awaits others' votes"), "info"),
    "tied": (
        Word(
            "Bằng phiếu: chọn “Vẫn tặng” cho người được lấy",
            "Tied: choose “Include” for who gets the place",
        ),
        "error",
    ),
}


def outcome_words(title: Honour, result: Result) -> tuple[Word, str]:
    """Return the short text of a cell, and its status."""
    if result.outcome == "granted":
        return (Word("Đề nghị", "Proposed") if title.upward else Word("Tặng", "Granted")), "success"
    is_conditional = (result.outcome, result.verdict) == ("unchosen", Verdict.IF_GRANTED)
    if result.outcome == "needs-lower" or is_conditional:
        route = next(route for route in result.routes if route.number == result.route)
        waiting = (
            c.condition.held
            for c in route.checks
            if c.condition and c.verdict is Verdict.IF_GRANTED
        )
        lower = ", ".join(dict.fromkeys(filter(None, waiting)))
        return Word(f"Đạt nếu được {lower}", f"If {lower} is granted"), "info"
    if (
        result.outcome == "ineligible"
        and result.verdict is Verdict.NO
        and needs_only_attestation(result)
    ):
        return Word("Chưa xác nhận", "Not attested"), ""
    by_verdict = {
        Verdict.DEFERRED: (Word("Tạm dừng xét", "Deferred"), "warning"),
        Verdict.UNKNOWN: (Word("Chưa rõ", "Unknown"), "warning"),
    }
    return _OUTCOMES.get(result.outcome) or by_verdict.get(
        result.verdict, (Word("Không đạt", "Not eligible"), "")
    )


def needs_only_attestation(result: Result) -> bool:
    """Return whether a route asks for an attestation and fails on nothing else."""
    return any(
        any(kinds)
        and all(
            is_attested or c.verdict > Verdict.NO
            for is_attested, c in zip(kinds, route.checks, strict=True)
        )
        for route in result.routes
        for kinds in [
            [c.condition is not None and c.condition.kind == "attested" for c in route.checks]
        ]
    )


def describe_condition(condition: HonourConditionV2) -> Word:
    """Return a condition as a phrase."""
    years, number = condition.years, condition.number
    run = Word(f" {years} năm liền", f" for {years} years running") if years > 1 else Word("", "")
    match condition.kind:
        case "class":
            least = WORDS["staff appraisal"][condition.minimum or "failed"]
            above = (
                Word("", "") if condition.minimum == "excellent" else Word(" trở lên", " or better")
            )
            vi, en = (
                f"xếp loại {least.vi.lower()}{above.vi}{run.vi}",
                f"class {least.en.lower()}{above.en}{run.en}",
            )
        case "holds":
            vi, en = f"đạt {condition.held}{run.vi}", f"holds {condition.held}{run.en}"
        case "initiative":
            reach = WORDS["reach"][condition.reach]
            within = (
                Word(f"{years} năm", f"{years} years") if years > 1 else Word("năm", "the year")
            )
            vi = f"có {number} sáng kiến {reach.vi.lower()} trong {within.vi}"
            en = f"{number} initiative(s) of {reach.en.lower()} within {within.en}"
        case "service":
            women = condition.women_years or years
            vi, en = (
                f"công tác {years} năm (nữ: {women})",
                f"{format_count(years, 'year')} of service (women: {women})",
            )
        case "undisciplined" if condition.sanction:
            least = WORDS["sanction"][condition.sanction]
            vi = f"không bị kỷ luật từ mức {least.vi.lower()} trở lên{run.vi}"
            en = f"no sanction of the severity “{least.en.lower()}” or above{run.en}"
        case "undisciplined":
            vi, en = f"không bị kỷ luật{run.vi}", f"not disciplined{run.en}"
        case _:
            vi, en = "thành tích được xác nhận", "an attested achievement"
    if condition.members:
        vi, en = f"{condition.members}% thành viên {vi}", f"{condition.members}% of members: {en}"
    elif condition.members == 0:
        vi, en = f"có thành viên {vi}", f"any member: {en}"
    return Word(vi[0].upper() + vi[1:], en[0].upper() + en[1:])


def describe_check(
    check: Check, record: Record, year: int, kind: YearKind, *, english: bool
) -> str:
    """Return a condition with the facts that decide it."""
    condition = check.condition
    if condition is None:
        texts = []
        for when, verdict in check.found:
            dated = (
                f" {kind.name(when, english=english)}"
                if isinstance(when, int) and when != UNDATED
                else ""
            )
            proposed = Word(
                f"Đã đề nghị năm{dated}, chưa ghi kết quả",
                f"Proposed in{dated}; the answer is not recorded",
            )
            held = Word(
                f"Đã được tặng{dated and ' năm'}{dated}, không tính lại",
                f"Already awarded{dated and ' in'}{dated}; not counted again",
            )
            texts.append((held if verdict is Verdict.YES else proposed)[english])
        return "; ".join(map(str, texts))
    if condition.members is not None:
        met = sum(verdict >= Verdict.IF_GRANTED for _, verdict in check.found)
        others = [
            each.name
            for each, verdict in check.found
            if verdict < Verdict.IF_GRANTED and not isinstance(each, int)
        ]
        facts = f"{met}/{len(check.found)}"
        if condition.members and 0 < len(others) <= _MAX_NAMED:
            facts += f", {'not' if english else 'trừ'} {', '.join(others)}"
        if condition.kind == "undisciplined" and others and check.verdict is Verdict.UNKNOWN:
            facts += "; the severity is unknown" if english else "; chưa rõ hình thức kỷ luật"
    elif condition.kind == "service":
        served = (
            _UNKNOWN[english]
            if record.since is None
            else f"{year - record.since} {'years' if english else 'năm'}"
        )
        sex = {"male": Word("nam", "male"), "female": Word("nữ", "female")}.get(
            record.sex, Word("chưa rõ giới tính", "sex unknown")
        )
        facts = f"{served}, {sex[english]}"
    else:
        facts = "; ".join(
            f"{kind.span(when)}: {_fact_of_year(condition, record, when, verdict)[english]}"
            for when, verdict in check.found
            if isinstance(when, int)
        )
    return f"{describe_condition(condition)[english]}{f' ({facts})' if facts else ''}"


def _fact_of_year(
    condition: HonourConditionV2, record: Record, year: int, verdict: Verdict
) -> Word:
    if verdict is Verdict.UNKNOWN:
        return _UNKNOWN
    match condition.kind:
        case "class":
            word = WORDS["staff appraisal"].get(
                record.classes[year], Word("không xếp loại", "not appraised")
            )
            return Word(word.vi.lower(), word.en.lower())
        case "initiative":
            reaches = [WORDS["reach"][reach] for reach in record.initiatives[year]]
            return (
                Word(*(", ".join(str(word[i]).lower() for word in reaches) for i in (0, 1)))
                if reaches
                else _NONE
            )
        case "undisciplined" if year in record.sanctions:
            word = WORDS["sanction"][record.sanctions[year]]
            return Word(word.vi.lower(), word.en.lower())
        case "undisciplined":
            return _NONE if verdict is Verdict.YES else Word("bị kỷ luật", "disciplined")
        case _:
            return _HELD[verdict]
