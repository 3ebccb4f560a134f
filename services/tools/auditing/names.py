"""The names in a question to ``thidua explain``: whether the log has them, and otherwise which ones it has."""

import re
from collections.abc import Iterable
from typing import Any

from services.tools.auditing.chain import Explanation
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding.log_index import recorded_event
from thidua.errors import RejectError
from thidua.language import Bilingual, Language, both
from thidua.log.entry import read_entry
from thidua.words.codes import WORDS
lazy from services.tools.auditing.facts import CycleEvents


def name_the_years(entries: Iterable[tuple[int, bytes]], chain: Explanation, given: str) -> None:
    """Answer a question about an unknown year with the years in the log."""
    years = _subjects(entries, u.CycleOpened)
    chain.set_not_found(
        f"tại thời điểm được hỏi, không có năm thi đua {given}; các năm có trong sổ: {years}",
        f"at the time in question, there is no year {given}; the years in the log: {years}",
    )


def name_the_authorities(
    entries: Iterable[tuple[int, bytes]], chain: Explanation, given: str
) -> None:
    """Answer a question about an unknown authority with those that have registered units."""
    known = _subjects(entries, u.UnitRegisteredV2)
    chain.set_not_found(
        f"không có cơ quan chủ trì {given}; các cơ quan có danh sách đơn vị: {known}",
        f"there is no authority {given}; the authorities with units: {known}",
    )


def name_the_units(facts: CycleEvents, chain: Explanation, given: str) -> None:
    """Answer a question about an unknown unit with the cluster's units, or the registry's if it names no year."""
    if facts.cycle.count("/") > 1:
        cluster = facts.cycle.split("/")[1]
        joined = facts.all_of_type(u.MembershipStarted, lambda data: data.cluster == cluster)
        codes = [one.data.unit for one in joined]
    else:
        codes = [one.data.unit for one in facts.all_of_type(u.UnitRegisteredV2)]
        codes += [one.data.unit for one in facts.all_of_type(u.UnitReferenced)]
    known = _list_units(facts, codes)
    chain.set_not_found(
        f"không có đơn vị {given}; các đơn vị: {known}",
        f"there is no unit {given}; the units: {known}",
    )


def name_the_titles(facts: CycleEvents, chain: Explanation, given: str) -> None:
    """Answer a question about an unknown title with those of the year's regulation."""
    vi, en = _list_described(title_names(facts).items())
    chain.set_not_found(
        f"quy định thi đua của năm không có hình thức {given}; các hình thức: {vi}",
        f"the year's regulation has no title {given}; its titles: {en}",
    )


def check_ranked(facts: CycleEvents, chain: Explanation, unit: str | None) -> bool:
    """Return whether the year has a ranking that includes *unit*. If not, answer with what it has."""
    ranking = facts.last_of_type(u.RankingConsolidatedV3)
    if ranking is None:
        chain.set_not_found("năm này chưa có bảng xếp hạng", "the year has no ranking yet")
        return False
    ranked = [row.unit for row in ranking.data.rows]
    if unit is None or unit in ranked:
        return True
    vi = en = ""
    if reason := ranking.data.left_out_reasons.get(unit):
        why = WORDS["left out"][reason]
        vi, en = f" ({why.vi})", f" ({why.en})"
        chain.add_event(ranking, f"{unit}: không xếp hạng{vi}", f"{unit}: not ranked{en}")
    known = _list_units(facts, ranked)
    chain.set_not_found(
        f"{unit} không có trong bảng xếp hạng{vi}, bảng gồm {known}",
        f"{unit} is not in the ranking{en}, which has {known}",
    )
    return False


class NoBallotNamedError(RejectError):
    """The question names no ballot. The message lists those of the year."""

    def __init__(self, facts: CycleEvents) -> None:
        vi, en = _list_described(_ballots(facts).items())
        super().__init__(
            both(
                f"Hãy ghi thêm một trong các cuộc bỏ phiếu của năm: {vi}",
                f"Add one of the year's ballots: {en}",
            )
        )


def find_ballot(facts: CycleEvents, chain: Explanation, given: str) -> str | None:
    """
    Return the name of the ballot that *given* names, or of the last one on that title or office.

    If there is neither, answer with the year's ballots and return ``None``.
    """
    # A ballot that has lost its opening is damage to the log, so its later entries name it too.
    steps = b.BallotOpened | b.RollFrozen | b.BallotClosed | b.TallyPublished | b.OutcomeDecided
    if any(isinstance(one.data, steps) and one.data.ballot == given for one in facts.history):
        return given
    opened = [one.data for one in facts.history if isinstance(one.data, b.BallotOpened)]
    if on_it := [data.ballot for data in opened if data.about == given]:
        return on_it[-1]
    vi, en = _list_described(_ballots(facts).items())
    agreed = Bilingual("", "")
    if facts.last_of_type(b.TitleAgreed, lambda data: given in (data.ballot, data.title)):
        agreed = Bilingual(" (hội nghị thống nhất, không bỏ phiếu)", " (agreed without one)")
    chain.set_not_found(
        f"không có cuộc bỏ phiếu {given}{agreed.vi}; các cuộc bỏ phiếu của năm: {vi}",
        f"there is no ballot {given}{agreed.en}; the year's ballots: {en}",
    )
    return None


def collect_names(facts: CycleEvents, asked: list[str]) -> dict[str, Bilingual]:
    """Return the names of the units, titles and ballots by code. A code that reads as a word or number must be among those *asked* for."""
    is_year = facts.cycle.count("/") > 1
    names = title_names(facts) | _ballots(facts) if is_year else {}
    for event in facts.history:
        if not isinstance(event.data, u.UnitRegisteredV2 | u.UnitReferenced):
            continue
        if name := facts.unit_name(event.data.unit):
            names[event.data.unit] = Bilingual(name.short_vi, name.short_vi)
    return {
        code: name for code, name in names.items() if code.isupper() or "-" in code or code in asked
    }


def with_names(chain: Explanation, language: Language, words: Bilingual) -> str:
    """Return a sentence with a name after the first mention of each code, unless it already has that name."""
    sentence = language.choose(*words)
    unnamed = {code: language.choose(*name) for code, name in chain.names.items()}

    def add_name(word: re.Match[str]) -> str:
        name = unnamed.pop(word[0], None)
        return word[0] if name is None or name in sentence else f"{word[0]} ({name})"

    # With the slash, a key's name such as LCA/2020-1 is one word.
    return re.sub(r"[\w/-]+", add_name, sentence)


def _ballots(facts: CycleEvents) -> dict[str, Bilingual]:
    offices = {code: Bilingual(name.vi, name.en) for code, name in WORDS["office"].items()}
    subjects = title_names(facts) | offices
    opened = (one.data for one in facts.history if isinstance(one.data, b.BallotOpened))
    return {
        data.ballot: subjects.get(data.about, Bilingual(data.about, data.about)) for data in opened
    }


def _subjects(entries: Iterable[tuple[int, bytes]], kind: type[Any]) -> str:
    read = (read_entry(*entry) for entry in entries)
    events = (recorded_event(entry) for entry in read if entry.is_recorded)
    return ", ".join(sorted({one.subject for one in events if isinstance(one.data, kind)})) or "–"


def title_names(facts: CycleEvents) -> dict[str, Bilingual]:
    """Return the names of the titles in the year's regulation, by code."""
    rules = facts.regulation()
    titles = rules.data.titles if rules is not None else ()
    return {one.code: Bilingual(one.name_vi, one.name_en or one.name_vi) for one in titles}


def _list_units(facts: CycleEvents, codes: Iterable[str]) -> str:
    named = (
        f"{code} ({name.short_vi})" if (name := facts.unit_name(code)) else code
        for code in dict.fromkeys(codes)
    )
    return ", ".join(named) or "–"


def _list_described(items: Iterable[tuple[str, Bilingual]]) -> Bilingual:
    described = dict(items).items()
    return Bilingual(
        ", ".join(f"{code} ({text.vi})" for code, text in described) or "–",
        ", ".join(f"{code} ({text.en})" for code, text in described) or "–",
    )
