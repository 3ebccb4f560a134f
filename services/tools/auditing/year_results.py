"""All the results of a year, as ``thidua explain`` concludes them, each with the signed events behind it."""

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from typing import Final, NamedTuple

from services.reporting.read_models.log.corrections import recorded_item_key
from services.tools.auditing.chain import Explanation
from services.tools.auditing.corrections import explain_corrections
from services.tools.auditing.explaining import set_ballot_conclusion, set_ranking_conclusion
from services.tools.auditing.names import collect_names, title_names, with_names
from services.tools.auditing.versions import explain_versions, format_rows, list_changes
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.language import Bilingual, Language, both, concat
lazy from services.tools.auditing.facts import CycleEvents, RecordedEvent
lazy from thidua.contracts import EventData

Key = tuple[str, ...]
RANKING: Final[Key] = ("ranking",)


class YearResult(NamedTuple):
    """A result in words. ``steps`` are the positions of the offices' events on which it rests."""

    name: str
    text: str
    steps: tuple[int, ...]
    chain: Explanation | None = None
    revised_at: int = 0
    """The last event that revised it, even if the figures then came out as before."""


def list_results(facts: CycleEvents, sentence_at: Callable[[int], str]) -> dict[Key, YearResult]:
    """Return the results that the year has after *facts*."""
    results: dict[Key, YearResult] = {}
    if ranking := facts.last_of_type(u.RankingConsolidatedV3):
        approval = facts.last_of_type(
            b.RankingApproved, lambda data: data.ranking == ranking.data.version
        )
        results[RANKING] = _ranking(facts.on_day((approval or ranking).event.day), ranking)
    outcomes = {
        one.data.ballot: (one.data, one.event.day)
        for one in facts.history
        if isinstance(one.data, b.OutcomeDecided)
    }
    for ballot, (outcome, day) in outcomes.items():
        results["ballot", ballot] = _ballot(facts.on_day(day), outcome)
    results.update(_stated_results(facts, sentence_at))
    return results


def in_words(chain: Explanation, words: Bilingual) -> str:
    """Return a sentence of an explanation as a message, with the names behind its codes."""
    return both(with_names(chain, Language.VI, words), with_names(chain, Language.EN, words))


def _ranking(facts: CycleEvents, published: RecordedEvent[u.RankingConsolidatedV3]) -> YearResult:
    chain = Explanation(f"ranking {facts.cycle}", names=collect_names(facts, []))
    set_ranking_conclusion(facts, chain)
    explain_versions(facts, chain, None, None)
    rows = Bilingual(*(text.partition(": ")[2] for text in chain.conclusion))
    text = in_words(chain, rows)
    if facts.last_of_type(u.ScoringClosed) is None:
        text = concat(text, " ", both("(đã mở lại việc chấm điểm)", "(scoring was reopened)"))
    if moves := [one for one in list_changes(facts, published, None) if one.units]:
        now = Bilingual(
            *(format_rows(moves[-1].ranking.rows, english=flag) for flag in (False, True))
        )
        lead = both("Bảng này đã cũ; số liệu hiện nay cho", "It is outdated; the facts now give")
        text = concat(text, ". ", lead, ": ", in_words(chain, now))
    revisions = [note.position for note in chain.notes if note.kind == "change"]
    # After the first ranking, only what the replay has found is a cause.
    first = facts.all_of_type(u.RankingConsolidatedV3)[0].position
    basis = (position for position in chain.links if position < first)
    steps = _signed_by_offices(facts, [*basis, *revisions])
    return YearResult(both("Xếp hạng", "Ranking"), text, steps, chain, max(revisions, default=0))


def _ballot(facts: CycleEvents, outcome: b.OutcomeDecided) -> YearResult:
    ballot = outcome.ballot
    chain = Explanation(f"ballot {facts.cycle} {ballot}", names=collect_names(facts, [ballot]))
    set_ballot_conclusion(facts, chain, ballot)
    explain_corrections(facts, chain, "ballot", None, None)
    text = both(*chain.conclusion)
    if facts.find_ballot_annulment(ballot) is None:
        votes = ", ".join(f"{unit} {count}/{outcome.base}" for unit, count in outcome.votes.items())
        counted = Bilingual(f"Số phiếu: {votes}.", f"Votes: {votes}.")
        text = concat(text, " ", in_words(chain, counted))
    name = in_words(chain, Bilingual(f"Biểu quyết {ballot}", f"Ballot {ballot}"))
    return YearResult(name, text, _signed_by_offices(facts, chain.links), chain)


def _stated_results(
    facts: CycleEvents, sentence_at: Callable[[int], str]
) -> Iterator[tuple[Key, YearResult]]:
    """Yield the results that an event states, where nothing is computed. The last event in force counts."""
    remedies = {original.position: remedy.position for original, remedy in facts.replacements}
    positions: dict[tuple[Key, str], list[int]] = defaultdict(list)
    for one in facts.history:
        if one.event.subject == facts.cycle and (stated := _stated_by(facts, one.data)):
            positions[stated].append(one.position)
    for (key, name), versions in positions.items():
        in_force = [position for position in versions if position not in remedies]
        text = both("Đã rút lại.", "Withdrawn.")
        if in_force:
            text = sentence_at(in_force[-1])
        revisions = [remedies[position] for position in versions if position in remedies]
        steps = _signed_by_offices(facts, versions + revisions)
        yield key, YearResult(name, text, steps, revised_at=max(revisions, default=0))


def _stated_by(facts: CycleEvents, data: EventData) -> tuple[Key, str] | None:
    match data:
        case p.TargetRevisedV2():
            return ("target", recorded_item_key(data)), both(
                "Điều chỉnh chỉ tiêu", "Revised target"
            )
        case p.PledgeConcluded():
            return ("pledge",), both("Giao ước thi đua", "Pledge")
        case b.RankingApproved():
            return ("approval",), both("Thông qua xếp hạng", "Approval of the ranking")
        case b.TitleAgreed():
            return ("agreement", data.ballot), _title(facts, data.title)
        case b.AwardDecidedV2() | b.AwardRevoked() | b.AwardDowngraded():
            return ("decision", data.unit, data.award), _title(facts, data.award)
        case b.AwardRefused():
            return ("decision", data.unit, data.title), _title(facts, data.title)
        case b.OfficerRecognised() | b.RecognitionRefused():
            name = both("Công nhận kết quả bầu", "Recognition of an election")
            return ("decision", data.unit, data.office), name
        case b.OfficerTermEnded():
            return ("term", data.unit, data.office), both("Thôi giữ chức danh", "End of a term")
        case _:
            return None


def _title(facts: CycleEvents, code: str) -> str:
    return both(*title_names(facts).get(code, Bilingual(code, code)))


def _signed_by_offices(facts: CycleEvents, positions: Iterable[int]) -> tuple[int, ...]:
    wanted = set(positions)
    return tuple(
        one.position
        for one in facts.with_other_years()
        if one.position in wanted and not one.event.source.startswith("/services/")
    )
