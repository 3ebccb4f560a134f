"""Why one of several units with equal votes was chosen, or why none of them is."""

from __future__ import annotations

from typing import TYPE_CHECKING

from services.tools.auditing.chain import Chain, Words
from thidua.contracts import ballots as b
from thidua.contracts import units as u

if TYPE_CHECKING:
    from services.tools.auditing.facts import Facts, RecordedEvent


def explain_tie(facts: Facts, chain: Chain, outcome: RecordedEvent[b.OutcomeDecided]) -> None:
    """Add what separated units of equal votes: the ranking, the conference, or chair and deputy."""
    data = outcome.data
    if data.tie_by == "ranking":
        _by_ranking(facts.before(outcome.position), chain, outcome)
    left = facts.last(b.TieLeftOpen, lambda one: one.ballot == data.ballot)
    if left is None:
        return
    ranks = _ranks(facts.before(left.position))
    chain.add(left, "bằng phiếu và đồng hạng, chưa phân định", "equal in votes and rank, undecided")
    votes = {data.votes[unit] for unit in left.data.among}
    same = {ranks.get(unit) for unit in left.data.among}
    chain.equal(
        left,
        Words("số mức phiếu, số hạng", "different votes, ranks"),
        (len(votes), len(same)),
        (1, 1),
    )
    if (decided := decision(facts, data.ballot)) is not None:
        by = Words("các đơn vị điều hành quyết định", "chair and deputy decided")
        if decided.data.conference is not None:
            by = Words("hội nghị quyết định", "the conference decided")
        chain.add(decided, by.vi, by.en)


def decision(facts: Facts, ballot: str) -> RecordedEvent[b.TieDecided] | None:
    """How the tie of a ballot was decided, if it was."""
    return facts.last(b.TieDecided, lambda one: one.ballot == ballot)


def concluded(facts: Facts, outcome: b.OutcomeDecided) -> Words:
    """Whom a ballot chose in the end, and between whom it is open."""
    left = facts.last(b.TieLeftOpen, lambda one: one.ballot == outcome.ballot)
    decided = decision(facts, outcome.ballot)
    passed = ", ".join((*outcome.passed, *(decided.data.chosen if decided else ()))) or "–"
    words = Words(f"{outcome.ballot}: được chọn {passed}", f"{outcome.ballot}: passed {passed}")
    if left is None or decided is not None:
        return words
    among, places = ", ".join(left.data.among), left.data.places
    return Words(
        f"{words.vi}; {among} bằng phiếu và đồng hạng, còn {places} vị trí chưa phân định",
        f"{words.en}; {among} are equal in votes and rank, {places} places are open",
    )


def _by_ranking(earlier: Facts, chain: Chain, outcome: RecordedEvent[b.OutcomeDecided]) -> None:
    data, ranks = outcome.data, _ranks(earlier)
    ranked = ", ".join(f"{unit} {ranks.get(unit, '–')}" for unit in data.reached)
    chain.figure(outcome, f"bằng phiếu, xét theo hạng: {ranked}", f"a tie, by rank: {ranked}")
    left = [unit for unit in data.reached if unit not in data.passed]
    last = data.passed[-1] if data.passed else None
    if data.next == "done" and any(
        (data.votes[unit], ranks.get(unit)) == (data.votes.get(last or ""), ranks.get(last or ""))
        for unit in left
    ):
        chain.figure(
            outcome,
            "hạng cũng bằng nhau: phiên bản 1 của bộ quy tắc xét đã chọn theo mã đơn vị",
            "the ranks are equal too: version 1 of the judge chose by the units' codes",
        )


def _ranks(earlier: Facts) -> dict[str, int]:
    ranking = earlier.last(u.RankingConsolidatedV2)
    return {} if ranking is None else {row.unit: row.rank for row in ranking.data.rows}
