"""Explanation of why a unit was not proposed for a title: too few votes or places, no nomination, or an unmet condition."""

from services.tools.auditing.balloting import explain_ballot
from services.tools.auditing.chain import Explanation
from services.tools.auditing.names import name_the_titles, name_the_units
from services.tools.auditing.scoring import explain_standings
from thidua.contracts import ballots as b
from thidua.contracts.units import RankingConsolidatedV3
from thidua.language import Bilingual
from thidua.words.codes import WORDS
from thidua.words.plurals import format_count
lazy from services.tools.auditing.facts import CycleEvents, RecordedEvent
lazy from thidua.contracts.rulebook import Title


def explain_no_award(facts: CycleEvents, chain: Explanation, unit: str, title: str) -> None:
    """
    Add to the explanation the log entries that show why a unit was not proposed for an award.

    The reason becomes the explanation's conclusion. If the unit or the award does not exist, the conclusion
    lists those that do.
    """
    titles = _titles_by_code(facts)
    name = facts.unit_name(unit)
    if name is None:
        name_the_units(facts, chain, unit)
        return
    if title not in titles:
        name_the_titles(facts, chain, title)
        return
    reason = (
        _reason_for_losing_ballot(facts, chain, unit, title)
        or _ineligibility_reason(facts, chain, unit, title)
        or _exclusion_reason(facts, chain, unit, titles[title], titles)
        or _agreement_reason(facts, chain, unit, title)
        or _nomination_reason(facts, chain, unit, title)
    )
    award = titles[title]
    short = name.short_vi
    chain.conclusion = Bilingual(
        f"{short} không được đề nghị tặng {award.name_vi}: {reason.vi}",
        f"{name.name_en or short} was not proposed for {award.name_en}: {reason.en}",
    )


def _titles_by_code(facts: CycleEvents) -> dict[str, Title]:
    rules = facts.regulation()
    return {title.code: title for title in rules.data.titles} if rules is not None else {}


def _reason_for_losing_ballot(
    facts: CycleEvents, chain: Explanation, unit: str, title: str
) -> Bilingual | None:
    """Return why a unit did not win the last ballot in which it was nominated, or ``None`` if it was never nominated."""
    opened = facts.last_of_type(
        b.BallotOpened, lambda data: data.about == title and unit in data.nominees
    )
    if opened is None:
        return None
    ballot = opened.data.ballot
    if facts.last_of_type(b.BallotClosed, lambda data: data.ballot == ballot) is None:
        chain.add_event(opened, "mở cuộc biểu quyết", "the ballot was opened")
        if facts.last_of_type(b.BallotVoided, lambda data: data.ballot == ballot) is None:
            return Bilingual("cuộc biểu quyết chưa kết thúc", "the ballot is still open")
    outcome = explain_ballot(facts, chain, ballot)
    if outcome is None:
        return Bilingual("cuộc biểu quyết không có kết quả", "the ballot has no outcome")
    return _vote_shortfall_reason(chain, outcome, unit)


def _vote_shortfall_reason(
    chain: Explanation, outcome: RecordedEvent[b.OutcomeDecided], unit: str
) -> Bilingual:
    data = outcome.data
    votes = data.votes.get(unit, 0)
    if unit in data.passed:
        chain.add_finding(outcome, "thiếu: đề nghị của hội nghị", "missing: the cluster's proposal")
    if unit not in data.reached:
        return Bilingual(
            f"được {votes} phiếu tán thành, cần từ {data.needed} phiếu",
            f"{format_count(votes, 'vote')} in favour, {data.needed} needed",
        )
    if data.next in ("revote", "second-round"):
        return Bilingual("phải biểu quyết lại", "a further round is ordered")
    return Bilingual(
        f"đủ tỷ lệ ({votes} phiếu) nhưng ngoài số lượng đề nghị ({data.places})",
        f"enough votes ({votes}), but beyond the number of places ({data.places})",
    )


def _ineligibility_reason(
    facts: CycleEvents, chain: Explanation, unit: str, title: str
) -> Bilingual | None:
    """Return the award conditions that the unit failed in its latest eligibility check, or ``None`` if it failed none."""
    for determination in reversed(facts.all_of_type(b.EligibilityDeterminedV2)):
        row = next(
            (item for item in determination.data.rows if (item.unit, item.title) == (unit, title)),
            None,
        )
        if row is None:
            continue
        chain.add_event(determination, "xác định điều kiện xét", "the determination of eligibility")
        unmet = [item for item in row.findings if not item.holds]
        for finding in unmet:
            basis = facts.events_before_position(determination.position).find_by_hash(finding.event)
            if basis is not None:
                chain.add_event(basis, "căn cứ của điều kiện", "basis of the condition")
        if row.eligible:
            return None
        rules = [(WORDS["rule"][item.rule], item.fact) for item in unmet]
        return Bilingual(
            "chưa đủ điều kiện: " + "; ".join(f"{rule[0]} ({fact})" for rule, fact in rules),
            "not eligible: " + "; ".join(rule[1] for rule, _ in rules),
        )
    return None


def _exclusion_reason(
    facts: CycleEvents, chain: Explanation, unit: str, title: Title, titles: dict[str, Title]
) -> Bilingual | None:
    """
    Return a message if the unit was already proposed for another award that cannot be combined with this one.

    Otherwise return ``None``.
    """
    ballot = facts.last_of_type(b.BallotOpened, lambda data: data.about == title.code)
    earlier = facts if ballot is None else facts.events_before_position(ballot.position)
    for proposal in earlier.all_of_type(b.ProposalRecorded, lambda data: data.unit == unit):
        other = titles.get(proposal.data.title)
        if (
            other
            and not facts.is_proposal_basis_withdrawn(proposal)
            and (other.code in title.excludes or title.code in other.excludes)
        ):
            chain.add_event(proposal, "được đề nghị hình thức khác", "proposed for another title")
            return Bilingual(
                f"đã được đề nghị tặng {other.name_vi}, không nhận cả hai trong một năm",
                f"it was proposed for {other.name_en}, and one unit does not get both in a year",
            )
    return None


def _agreement_reason(
    facts: CycleEvents, chain: Explanation, unit: str, title: str
) -> Bilingual | None:
    """Return which units the conference agreed on without a ballot, or ``None`` if it did not."""
    agreements = facts.all_of_type(b.TitleAgreed, lambda data: data.title == title)
    for agreed in agreements:
        chain.add_event(agreed, "hội nghị thống nhất, không bỏ phiếu", "agreed without a ballot")
    units = [code for agreed in agreements for code in agreed.data.units]
    if not units or unit in units:
        return None
    earlier = facts.events_before_position(agreements[-1].position)
    if ranking := earlier.last_of_type(RankingConsolidatedV3):
        explain_standings(facts.events_before_position(ranking.position), chain, ranking, {unit})
    chosen = ", ".join(units)
    return Bilingual(f"hội nghị thống nhất đề nghị {chosen}", f"the conference agreed on {chosen}")


def _nomination_reason(facts: CycleEvents, chain: Explanation, unit: str, title: str) -> Bilingual:
    nomination = facts.last_of_type(
        b.NominationSubmitted, lambda data: (data.about, data.nominee) == (title, unit)
    )
    ballot = facts.last_of_type(b.BallotOpened, lambda data: data.about == title)
    if nomination is not None:
        chain.add_event(nomination, "đề cử", "the nomination")
    if ballot is not None:
        chain.add_event(ballot, "danh sách biểu quyết", "the nominees of the ballot")
        return Bilingual(
            "không có trong danh sách biểu quyết", "it was not a nominee of the ballot"
        )
    if nomination is not None:
        return Bilingual("đã được đề cử, chưa biểu quyết", "nominated, and not yet voted on")
    return Bilingual("chưa được đề cử", "it was not nominated")
