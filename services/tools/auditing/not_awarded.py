"""Why a unit was not proposed for a title: its votes, the places, no nomination, or a condition it does not meet."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.tools.auditing.balloting import explain_ballot
from services.tools.auditing.chain import Chain, Words
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.words.codes import WORDS

if TYPE_CHECKING:
    from services.tools.auditing.facts import Facts, RecordedEvent
    from thidua.contracts.rulebook import Title


def explain_no_award(facts: Facts, chain: Chain, unit: str, title: str) -> None:
    """
    Add the entries that decided it, and conclude with the reason.

    A finding says that there is no such unit, or no such title in the year's regulation.
    """
    titles = _titles(facts)
    registered = facts.last(u.UnitRegisteredV2, lambda data: data.unit == unit)
    if registered is None:
        chain.finding(None, f"không có đơn vị {unit}", f"there is no unit {unit}")
        return
    if title not in titles:
        chain.finding(
            None,
            f"quy định thi đua của năm không có hình thức {title}",
            f"the year's regulation has no title {title}",
        )
        return
    reason = (
        _voted_on(facts, chain, unit, title)
        or _ineligible(facts, chain, unit, title)
        or _excluded(facts, chain, unit, titles[title], titles)
        or _not_nominated(facts, chain, unit, title)
    )
    called = titles[title]
    short = registered.data.short_vi
    chain.conclusion = Words(
        f"{short} không được đề nghị tặng {called.name_vi}: {reason.vi}",
        f"{registered.data.name_en or short} was not proposed for {called.name_en}: {reason.en}",
    )


def _titles(facts: Facts) -> dict[str, Title]:
    year = int(facts.cycle.rpartition("/")[2])
    rules = facts.last(u.RegulationIssuedV2, lambda data: data.year == year)
    return {one.code: one for one in rules.data.titles} if rules is not None else {}


def _voted_on(facts: Facts, chain: Chain, unit: str, title: str) -> Words | None:
    """What the last ballot with the unit among its nominees came to."""
    opened = facts.last(b.BallotOpened, lambda data: data.about == title and unit in data.nominees)
    if opened is None:
        return None
    ballot = opened.data.ballot
    if facts.last(b.BallotClosed, lambda data: data.ballot == ballot) is None:
        chain.add(opened, "mở cuộc biểu quyết", "the ballot was opened")
        if facts.last(b.BallotVoided, lambda data: data.ballot == ballot) is None:
            return Words("cuộc biểu quyết chưa kết thúc", "the ballot is still open")
    outcome = explain_ballot(facts, chain, ballot)
    if outcome is None:
        return Words("cuộc biểu quyết không có kết quả", "the ballot came to no outcome")
    return _fell_short(chain, outcome, unit)


def _fell_short(chain: Chain, outcome: RecordedEvent[b.OutcomeDecided], unit: str) -> Words:
    data = outcome.data
    votes = data.votes.get(unit, 0)
    if unit in data.passed:
        chain.finding(outcome, "thiếu: đề nghị của hội nghị", "missing: the cluster's proposal")
    if unit not in data.reached:
        return Words(
            f"được {votes} phiếu tán thành, cần từ {data.needed} phiếu",
            f"{votes} votes in favour, {data.needed} needed",
        )
    if data.next in ("revote", "second-round"):
        return Words("phải biểu quyết lại", "a further round is ordered")
    return Words(
        f"đủ tỷ lệ ({votes} phiếu) nhưng ngoài số lượng đề nghị ({data.places})",
        f"enough votes ({votes}), but beyond the number of places ({data.places})",
    )


def _ineligible(facts: Facts, chain: Chain, unit: str, title: str) -> Words | None:
    """The conditions that the newest determination found unmet."""
    for told in reversed(facts.all(b.EligibilityDeterminedV2)):
        row = next((one for one in told.data.rows if (one.unit, one.title) == (unit, title)), None)
        if row is None:
            continue
        chain.add(told, "xác định điều kiện xét", "the determination of eligibility")
        unmet = [one for one in row.findings if not one.holds]
        for finding in unmet:
            ground = facts.before(told.position).by_hash(finding.event)
            if ground is not None:
                chain.add(ground, "căn cứ của điều kiện", "ground of the condition")
        if row.eligible:
            return None
        rules = [(WORDS["rule"][one.rule], one.fact) for one in unmet]
        return Words(
            "chưa đủ điều kiện: " + "; ".join(f"{rule[0]} ({fact})" for rule, fact in rules),
            "not eligible: " + "; ".join(rule[1] for rule, _ in rules),
        )
    return None


def _excluded(
    facts: Facts, chain: Chain, unit: str, title: Title, titles: dict[str, Title]
) -> Words | None:
    """The title it was proposed for before, where one unit may not have both."""
    ballot = facts.last(b.BallotOpened, lambda data: data.about == title.code)
    earlier = facts if ballot is None else facts.before(ballot.position)
    for told in earlier.all(b.ProposalRecorded, lambda data: data.unit == unit):
        other = titles.get(told.data.title)
        if other and (other.code in title.excludes or title.code in other.excludes):
            chain.add(told, "được đề nghị hình thức khác", "proposed for another title")
            return Words(
                f"đã được đề nghị tặng {other.name_vi}, không nhận cả hai trong một năm",
                f"it was proposed for {other.name_en}, and one unit does not get both in a year",
            )
    return None


def _not_nominated(facts: Facts, chain: Chain, unit: str, title: str) -> Words:
    named = facts.last(
        b.NominationSubmitted, lambda data: (data.about, data.nominee) == (title, unit)
    )
    ballot = facts.last(b.BallotOpened, lambda data: data.about == title)
    if named is not None:
        chain.add(named, "đề cử", "the nomination")
    if ballot is not None:
        chain.add(ballot, "danh sách biểu quyết", "the nominees of the ballot")
        return Words("không có trong danh sách biểu quyết", "it was not a nominee of the ballot")
    if named is not None:
        return Words("đã được đề cử, chưa biểu quyết", "nominated, and not yet voted on")
    return Words("chưa được đề cử", "it was not nominated")
