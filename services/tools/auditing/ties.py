"""Explanation of how a tie between units with equal votes was broken, or why it is still open."""

from services.tools.auditing.chain import Explanation
from services.tools.auditing.scoring import explain_standings
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.language import Bilingual
from thidua.words.codes import WORDS
from thidua.words.plurals import format_count
lazy from services.tools.auditing.facts import CycleEvents, RecordedEvent


def explain_tie(
    facts: CycleEvents, chain: Explanation, outcome: RecordedEvent[b.OutcomeDecided]
) -> None:
    """
    Add to the explanation the log entries that broke a tie in votes.

    A tie is broken by the units' ranking, by the cluster's conference, or by the cluster's chair and deputy.
    """
    data = outcome.data
    _note_tie(facts, chain, outcome)
    if data.tie_by == "ranking":
        _explain_tie_break_by_rank(facts.events_before_position(outcome.position), chain, outcome)
    open_tie = facts.last_of_type(b.TieLeftOpen, lambda event: event.ballot == data.ballot)
    if open_tie is None:
        return
    ranks = _ranks_by_unit(facts.events_before_position(open_tie.position))
    chain.add_event(
        open_tie, "bằng phiếu và đồng hạng, chưa phân định", "equal in votes and rank, undecided"
    )
    votes = {data.votes[unit] for unit in open_tie.data.among}
    tied_ranks = {ranks.get(unit) for unit in open_tie.data.among}
    chain.check_equal(
        open_tie,
        Bilingual("số mức phiếu, số hạng", "different votes, ranks"),
        (len(votes), len(tied_ranks)),
        (1, 1),
    )
    if (decided := find_tie_decision(facts, data.ballot)) is not None:
        by = Bilingual("các đơn vị điều hành quyết định", "chair and deputy decided")
        if decided.data.conference is not None:
            by = Bilingual("hội nghị quyết định", "the conference decided")
        chain.add_event(decided, by.vi, by.en)


def find_tie_decision(facts: CycleEvents, ballot: str) -> RecordedEvent[b.TieDecided] | None:
    """Return the event that decided a ballot's tie, or ``None`` if there is none."""
    return facts.last_of_type(b.TieDecided, lambda event: event.ballot == ballot)


def ballot_conclusion(facts: CycleEvents, outcome: b.OutcomeDecided) -> Bilingual:
    """Return a sentence that names a ballot's winners and any units that are still tied."""
    open_tie = facts.last_of_type(b.TieLeftOpen, lambda event: event.ballot == outcome.ballot)
    decided = find_tie_decision(facts, outcome.ballot)
    passed = ", ".join((*outcome.passed, *(decided.data.chosen if decided else ()))) or "–"
    words = Bilingual(f"{outcome.ballot}: được chọn {passed}", f"{outcome.ballot}: passed {passed}")
    if open_tie is None or decided is not None:
        return words
    among, places = ", ".join(open_tie.data.among), open_tie.data.places
    return Bilingual(
        f"{words.vi}; {among} bằng phiếu và đồng hạng, còn {places} vị trí chưa phân định",
        f"{words.en}; {among} are equal in votes and rank, with {format_count(places, 'place')} open",
    )


def tied_for_the_last_place(outcome: b.OutcomeDecided) -> list[str]:
    """Return the nominees with equal votes for whom there were not enough places."""
    votes = sorted((outcome.votes.get(unit, 0) for unit in outcome.reached), reverse=True)
    places = outcome.places
    if not 0 < places < len(votes) or votes[places - 1] != votes[places]:
        return []
    return [unit for unit in outcome.reached if outcome.votes.get(unit, 0) == votes[places]]


def _note_tie(
    facts: CycleEvents, chain: Explanation, outcome: RecordedEvent[b.OutcomeDecided]
) -> None:
    """Name the nominees that tied, their votes, and each step that was taken to separate them."""
    data = outcome.data
    if not (tied := tied_for_the_last_place(data)):
        return
    among, votes = ", ".join(tied), data.votes.get(tied[0], 0)
    steps = [
        (
            f"{data.ballot}: {among} cùng {votes} phiếu",
            f"{data.ballot}: {among} each have {format_count(votes, 'vote')}",
        )
    ]
    is_open = facts.last_of_type(b.TieLeftOpen, lambda event: event.ballot == data.ballot)
    earlier = facts.events_before_position(outcome.position)
    ranking = earlier.last_of_type(u.RankingConsolidatedV3)
    if ranking is not None and (data.tie_by == "ranking" or is_open):
        explain_standings(earlier.events_before_position(ranking.position), chain, ranking, tied)
        ranks, version = _ranks_by_unit(earlier), ranking.data.version
        ranked = ", ".join(f"{unit} {ranks.get(unit, '–')}" for unit in tied)
        steps.append(
            (
                f"hạng theo bảng xếp hạng bản {version}: {ranked}",
                f"their ranks in ranking version {version}: {ranked}",
            )
        )
    if (decided := find_tie_decision(facts, data.ballot)) is not None:
        chosen, at = ", ".join(decided.data.chosen), decided.position
        steps.append(
            (f"quyết định ở mục {at} chọn {chosen}", f"the decision at entry {at} chose {chosen}")
        )
    elif is_open:
        steps.append(("chưa phân định", "undecided"))
    elif data.next != "done":
        steps.append((WORDS["next"][data.next].vi, WORDS["next"][data.next].en))
    chain.add_note(
        "tie", outcome, "; ".join(vi for vi, _ in steps), "; ".join(en for _, en in steps)
    )


def _explain_tie_break_by_rank(
    earlier: CycleEvents, chain: Explanation, outcome: RecordedEvent[b.OutcomeDecided]
) -> None:
    data, ranks = outcome.data, _ranks_by_unit(earlier)
    ranked = ", ".join(f"{unit} {ranks.get(unit, '–')}" for unit in data.reached)
    chain.add_figure(outcome, f"bằng phiếu, xét theo hạng: {ranked}", f"a tie, by rank: {ranked}")
    left = [unit for unit in data.reached if unit not in data.passed]
    last = data.passed[-1] if data.passed else None
    if data.next == "done" and any(
        (data.votes[unit], ranks.get(unit)) == (data.votes.get(last or ""), ranks.get(last or ""))
        for unit in left
    ):
        chain.add_figure(
            outcome,
            "hạng cũng bằng nhau: phiên bản 1 của bộ quy tắc xét đã chọn theo mã đơn vị",
            "the ranks are equal too: version 1 of the judge chose by the units' codes",
        )


def _ranks_by_unit(earlier: CycleEvents) -> dict[str, int]:
    ranking = earlier.last_of_type(u.RankingConsolidatedV3)
    return {} if ranking is None else {row.unit: row.rank for row in ranking.data.rows}
