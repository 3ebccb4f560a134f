"""
Explanation of how a unit came to receive an award, from the eligibility check and the vote to the final decision.

It also covers the proposal, the dossier and the council's vote, and recomputes the reward.
"""

from fractions import Fraction
from math import ceil
from typing import Any

from services.tools.auditing.balloting import explain_ballot
from services.tools.auditing.chain import Explanation, add_triggering_event
from services.tools.auditing.not_awarded import explain_no_award
from services.tools.auditing.scoring import explain_ranking
from services.tools.auditing.ties import find_tie_decision
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.language import Bilingual
from thidua.words.codes import WORDS
from thidua.words.plurals import format_count
lazy from services.tools.auditing.facts import CycleEvents, RecordedEvent


def explain_award(facts: CycleEvents, chain: Explanation, unit: str, title: str) -> None:
    """
    Add to the explanation the log entries that show why a unit did or did not receive an award.

    The unit may have received the award, been refused it, or never been proposed for it. A proposal that has
    not been decided yet is reported as a proposal.
    """
    proposal = facts.last_of_type(
        b.ProposalRecorded, lambda data: (data.unit, data.title) == (unit, title)
    )
    decision = _latest_decision(facts, unit, title)
    if decision is None and (proposal is None or facts.is_proposal_basis_withdrawn(proposal)):
        explain_no_award(facts, chain, unit, title)
        return
    if proposal is not None:
        _explain_proposal(facts, chain, proposal)
    is_from_file = any(
        decided.data.document
        for decided in facts.all_of_type(
            b.AwardDecidedV2, lambda data: data.unit == unit and data.award == title
        )[-1:]
    )
    _explain_dossier(facts, chain, unit, needed=decision is not None and not is_from_file)
    if decision is None:
        words = Bilingual(
            "mới là đề nghị, cấp có thẩm quyền chưa quyết định", "proposed, not decided"
        )
        chain.conclusion = Bilingual(f"{unit}, {title}: {words.vi}", f"{unit}, {title}: {words.en}")
        return
    council = facts.events_before_position(decision.position).last_of_type(
        b.CouncilVoted, lambda data: data.title == title and unit in data.votes
    )
    if council is not None:
        chain.add_event(council, "Hội đồng biểu quyết", "the council voted")
        _explain_council_vote(facts, chain, council, unit)
    if is_from_file:
        chain.add_event(
            decision,
            "quyết định của cấp trên, ghi theo tệp, không có số phiếu của Hội đồng",
            "the superior's decision, recorded from its file without the council's counts",
        )
    else:
        chain.add_event(decision, "quyết định của cấp có thẩm quyền", "the authority's decision")
    if isinstance(decision.data, b.AwardDecidedV2):
        if council is None and not is_from_file and _needs_council(facts, title):
            chain.add_finding(
                decision, "thiếu: biểu quyết của Hội đồng", "missing: the council's vote"
            )
        _check_reward_amount(facts, chain, decision, title)
    chain.concluded_by = decision.position


def explain_eligibility(facts: CycleEvents, chain: Explanation, unit: str, title: str) -> None:
    """Add to the explanation the latest check of a unit's eligibility for an award, with the event behind each condition."""
    determination = facts.last_of_type(
        b.EligibilityDeterminedV2, lambda data: data.title in (None, title)
    )
    if not chain.add_required_event(
        determination, "xác định điều kiện xét", "the determination of eligibility"
    ):
        return
    add_triggering_event(chain, determination, facts.find_by_hash(determination.event.cause))
    row = next(
        (item for item in determination.data.rows if (item.unit, item.title) == (unit, title)), None
    )
    if row is None:
        chain.add_finding(
            determination, f"không xét {unit} cho {title}", f"{unit} was not assessed for {title}"
        )
        return
    for finding in row.findings:
        rule = WORDS["rule"].get(finding.rule, (finding.rule, finding.rule))
        verdict = ("✓", "met") if finding.holds else ("✗", "not met")
        chain.add_figure(
            determination, f"{verdict[0]} {rule[0]}: {finding.fact}", f"{rule[1]}: {verdict[1]}"
        )
        if finding.event is not None:
            basis = facts.events_before_position(determination.position).find_by_hash(finding.event)
            chain.add_required_event(
                basis,
                f"căn cứ của điều kiện “{rule[0]}”",
                f"basis of the rule “{rule[1]}”",
            )
    all_met = all(item.holds for item in row.findings)
    chain.check_equal(determination, Bilingual("đủ điều kiện", "eligible"), all_met, row.eligible)


def _explain_proposal(
    facts: CycleEvents, chain: Explanation, proposal: RecordedEvent[b.ProposalRecorded]
) -> None:
    data, earlier = proposal.data, facts.events_before_position(proposal.position)
    chain.add_event(proposal, "hội nghị đề nghị", "the cluster proposes")
    add_triggering_event(chain, proposal, facts.find_by_hash(proposal.event.cause))
    explain_eligibility(earlier, chain, data.unit, data.title)
    explain_ranking(earlier, chain, unit=data.unit)
    agreed = earlier.last_of_type(b.TitleAgreed, lambda event: event.ballot == data.ballot)
    if agreed is not None:
        chain.add_event(agreed, "hội nghị thống nhất, không bỏ phiếu", "agreed without a ballot")
        return
    outcome = explain_ballot(earlier, chain, data.ballot)
    if outcome is not None:
        votes = outcome.data.votes.get(data.unit)
        chain.check_equal(proposal, Bilingual("số phiếu", "votes"), votes, data.votes)
        tie = find_tie_decision(earlier, data.ballot)
        if data.unit not in {*outcome.data.passed, *(tie.data.chosen if tie else ())}:
            chain.add_finding(
                proposal, "đề nghị đơn vị không được chọn", "proposed though not passed"
            )


def _latest_decision(facts: CycleEvents, unit: str, title: str) -> RecordedEvent[Any] | None:
    decided: list[RecordedEvent[Any]] = [
        *facts.all_of_type(b.AwardDecidedV2, lambda data: (data.unit, data.award) == (unit, title)),
        *facts.all_of_type(b.AwardRefused, lambda data: (data.unit, data.title) == (unit, title)),
        *facts.all_of_type(b.AwardRevoked, lambda data: (data.unit, data.award) == (unit, title)),
        *facts.all_of_type(
            b.AwardDowngraded, lambda data: (data.unit, data.award) == (unit, title)
        ),
    ]
    return max(decided, key=lambda event: event.position, default=None)


def _explain_dossier(facts: CycleEvents, chain: Explanation, unit: str, *, needed: bool) -> None:
    steps: tuple[tuple[type[Any], str, str], ...] = (
        (b.DossierSubmitted, "gửi hồ sơ", "dossier sent"),
        (b.DossierReceived, "nhận hồ sơ, dấu bưu điện", "dossier received, postmark"),
        (b.DossierReturned, "trả hồ sơ để bổ sung", "dossier returned"),
        (b.DossierCompleted, "bổ sung hồ sơ", "dossier completed"),
        (b.DossierAppraised, "thẩm định hồ sơ", "dossier appraised"),
    )
    for kind, vi, en in steps:
        for event in facts.all_of_type(kind, lambda data: data.unit == unit):
            chain.add_event(event, f"{vi}: {unit}", f"{en}: {unit}")
    if needed and facts.last_of_type(b.DossierSubmitted, lambda data: data.unit == unit) is None:
        chain.add_finding(None, f"thiếu: hồ sơ của {unit}", f"missing: the dossier of {unit}")


def _needs_council(facts: CycleEvents, title: str) -> bool:
    rules = facts.regulation()
    return rules is None or all(item.council for item in rules.data.titles if item.code == title)


def _explain_council_vote(
    facts: CycleEvents, chain: Explanation, council_vote: RecordedEvent[b.CouncilVoted], unit: str
) -> None:
    rules = facts.regulation()
    if not chain.add_required_event(rules, "quy định của năm", "the year's regulation"):
        return
    council, votes = rules.data.council, council_vote.data.votes[unit]
    needed = council.threshold.needed(council.members)
    quorate = council.quorum.reached(council_vote.data.present, council.members)
    chain.add_figure(
        council_vote,
        f"{votes} phiếu, cần {needed} của {council.members}; có mặt {council_vote.data.present}",
        f"{format_count(votes, 'vote')}, needed {needed} of {council.members}; present {council_vote.data.present}",
    )
    if not quorate:
        chain.add_finding(council_vote, "Hội đồng không đủ túc số", "the council had no quorum")


def _check_reward_amount(
    facts: CycleEvents, chain: Explanation, decision: RecordedEvent[Any], title: str
) -> None:
    rules = facts.regulation()
    day = decision.data.decided_on
    salaries = facts.events_before_position(decision.position).events_in_force(u.BaseSalarySet)
    salary = [event for event in salaries if event.data.valid_from <= day]
    if not chain.add_required_event(rules, "quy định của năm", "the year's regulation"):
        return
    newest = max(salary, key=lambda event: event.data.valid_from, default=None)
    if not chain.add_required_event(newest, "mức lương cơ sở", "the base salary"):
        return
    award = next((candidate for candidate in rules.data.titles if candidate.code == title), None)
    if award is None:
        chain.add_finding(rules, f"quy định không có {title}", f"the regulation has no {title}")
        return
    exact = Fraction(award.multiple) * newest.data.amount * award.factor
    step = rules.data.reward_step
    multiple_vi = f"{award.multiple}".replace(".", ",")
    chain.check_equal(
        decision,
        Bilingual(
            f"tiền thưởng: {multiple_vi} × {newest.data.amount} × {award.factor}, tròn lên {step}",
            f"reward: {award.multiple} × {newest.data.amount} × {award.factor}, rounded up to {step}",
        ),
        ceil(exact / step) * step,
        decision.data.reward,
    )
