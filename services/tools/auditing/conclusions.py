"""The sentences with which the explanation of a ballot concludes."""

from collections.abc import Iterable

from services.tools.auditing.names import title_names
from services.tools.auditing.ties import find_tie_decision
from thidua.contracts import ballots as b
from thidua.language import Bilingual
from thidua.words.codes import WORDS
from thidua.words.plurals import format_count
lazy from services.tools.auditing.facts import CycleEvents


def conclude_without_outcome(facts: CycleEvents, ballot: str) -> Bilingual | None:
    """Say why a ballot has no outcome, or return ``None`` if the log gives no reason."""
    if facts.find_ballot_annulment(ballot) is not None:
        return Bilingual(
            f"Cuộc bỏ phiếu {ballot} đã bị hủy, không còn kết quả.",
            f"The ballot {ballot} was annulled and has no outcome.",
        )
    if void := facts.last_of_type(b.BallotVoided, lambda data: data.ballot == ballot):
        reason = void.data.reason.rstrip(".")
        return Bilingual(
            f"Cuộc bỏ phiếu {ballot} bị hủy, không có kết quả: {reason}.",
            f"The ballot {ballot} is void and has no outcome: {reason}.",
        )
    if facts.last_of_type(b.OutcomeDecided, lambda data: data.ballot == ballot) is not None:
        return None
    return Bilingual(
        f"Cuộc bỏ phiếu {ballot} chưa có kết quả.", f"The ballot {ballot} has no outcome yet."
    )


def conclude_with_outcome(facts: CycleEvents, outcome: b.OutcomeDecided) -> Bilingual:
    """Say whom a ballot elected or proposed, and what becomes of the places that it left open."""
    decided = find_tie_decision(facts, outcome.ballot)
    winners = (*outcome.passed, *(decided.data.chosen if decided else ()))
    who = _name_units(facts, winners) if winners else Bilingual("Không đơn vị nào", "No unit")
    won = _describe_win(facts, outcome)
    vi = f"{who.vi} {won.vi}"
    en = f"{who.en} {'were' if len(winners) > 1 else 'was'} {won.en}"
    if outcome.round > 1 or outcome.next in {"revote", "second-round"}:
        # Other rounds may have winners of their own.
        vi += f" ở vòng {outcome.round}"
        en += f" in round {outcome.round}"
    if rest := _describe_open_places(facts, outcome, len(winners)):
        return Bilingual(f"{vi}. {rest.vi}.", f"{en}. {rest.en}.")
    return Bilingual(f"{vi}.", f"{en}.")


def _describe_win(facts: CycleEvents, outcome: b.OutcomeDecided) -> Bilingual:
    office = WORDS["office"].get(outcome.about)
    if office is None:
        title = title_names(facts).get(outcome.about, Bilingual(outcome.about, outcome.about))
        return Bilingual(f"được đề nghị tặng “{title.vi}”", f"proposed for “{title.en}”")
    opened = facts.last_of_type(b.BallotOpened, lambda data: data.ballot == outcome.ballot)
    held_in = int(facts.cycle.rpartition("/")[2])
    year = (opened.data.for_year if opened else None) or held_in
    terms = facts.terms(year)
    return Bilingual(
        f"được bầu làm {terms.say(office.vi)} năm {terms.year(year)}",
        f"elected {office.en.lower()} for {terms.span(year)}",
    )


def _describe_open_places(
    facts: CycleEvents, outcome: b.OutcomeDecided, filled: int
) -> Bilingual | None:
    left = outcome.places - filled
    if left <= 0 or outcome.next == "done":
        return None
    places = format_count(left, "place")
    if revote := facts.last_of_type(b.RevoteOrdered, lambda data: data.ballot == outcome.ballot):
        among = _name_units(facts, revote.data.among)
        return Bilingual(
            f"Còn {left} vị trí, đưa sang vòng {revote.data.round} đối với {among.vi}",
            f"Round {revote.data.round} was ordered for {places}, with {among.en}",
        )
    tie = facts.last_of_type(b.TieLeftOpen, lambda data: data.ballot == outcome.ballot)
    if tie is not None and find_tie_decision(facts, outcome.ballot) is None:
        among = _name_units(facts, tie.data.among)
        return Bilingual(
            f"{among.vi} bằng phiếu và đồng hạng, còn {left} vị trí chưa phân định",
            f"{among.en} are equal in votes and rank, which leaves {places} undecided",
        )
    return Bilingual(f"Còn {left} vị trí để khuyết", f"This leaves {places} empty")


def _name_units(facts: CycleEvents, units: Iterable[str]) -> Bilingual:
    *others, last = (name.short_vi if (name := facts.unit_name(unit)) else unit for unit in units)
    if not others:
        return Bilingual(last, last)
    return Bilingual(f"{', '.join(others)} và {last}", f"{', '.join(others)} and {last}")
