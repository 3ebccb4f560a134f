"""The other versions of a result: what each said, which one was approved, and who changed what between them."""

from collections.abc import Iterable
from itertools import zip_longest
from typing import Any

from services.tools.auditing.chain import Explanation, format_points_text
from services.tools.auditing.ranking_replay import RankingChange, replay_ranking
from services.tools.auditing.ties import ballot_conclusion
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.language import Bilingual
from thidua.words.codes import WORDS
lazy from services.tools.auditing.facts import CycleEvents, RecordedEvent

type _Ranking = RecordedEvent[u.RankingConsolidatedV3]


def explain_versions(
    facts: CycleEvents, chain: Explanation, unit: str | None, title: str | None
) -> None:
    """Add the versions of each ranking, vote, award and pledge that the explanation rests on."""
    linked = [recorded.data for recorded in facts.history if recorded.position in chain.links]
    if any(isinstance(data, u.RankingConsolidatedV3) for data in linked):
        _explain_rankings(facts, chain, unit)
    questions = {(data.about, data.for_year) for data in linked if isinstance(data, b.BallotOpened)}
    for about, for_year in sorted(questions, key=str):
        _explain_rounds(facts, chain, about, for_year)
    if unit is not None and title is not None:
        _explain_decisions(facts, chain, unit, title)
    if any(isinstance(data, p.PledgeOpened) for data in linked):
        _explain_pledges(facts, chain)
    _explain_typing_errors(facts, chain)
    chain.notes.sort(key=lambda note: (note.kind != "tie", note.position))


def _explain_typing_errors(facts: CycleEvents, chain: Explanation) -> None:
    for stated in facts.all_of_type(u.TypingErrorStated):
        data = stated.data
        values = "; ".join(f"{x.label}: {x.before or '–'} → {x.after or '–'}" for x in data.values)
        chain.add_event(stated, "lời khai lỗi đánh máy", "the statement of a typing error")
        chain.add_note("change", stated, f"lỗi đánh máy ({values})", f"a typing error ({values})")


def _explain_rankings(facts: CycleEvents, chain: Explanation, unit: str | None) -> None:
    # Closing again with the same result publishes a version again, and its first entry stands for it.
    published = reversed(facts.all_of_type(u.RankingConsolidatedV3))
    versions = sorted({one.data.version: one for one in published}.values())
    figures = {
        one.data.version: one.data.rows for one in facts.all_of_type(u.RankingConsolidatedV3)
    }
    for ranking, following in zip_longest(versions, versions[1:]):
        number = ranking.data.version
        state = _explain_approval(facts, chain, number)
        if following is not None:
            state = Bilingual(f"{state.vi}; đã có bản mới", f"{state.en}; replaced")
        rows = [row for row in figures[number] if unit in (None, row.unit)]
        vi, en = (format_rows(rows, english=english) for english in (False, True))
        chain.add_event(ranking, f"bảng xếp hạng, bản {number}", f"ranking, version {number}")
        chain.add_note(
            "version",
            ranking,
            f"bảng xếp hạng bản {number}: {vi or f'{unit} không xếp hạng'}; {state.vi}",
            f"ranking version {number}: {en or f'{unit} is not ranked'}; {state.en}",
        )
        for _, change, *_ in list_changes(facts, ranking, following, unit):
            since = f"sau bảng xếp hạng bản {number}", f"after ranking version {number}"
            chain.add_event(change, f"thay đổi {since[0]}", f"a change {since[1]}")
            chain.add_note("change", change, *since)


def format_rows(rows: Iterable[u.Standing], *, english: bool) -> str:
    return ", ".join(
        f"{row.rank}. {row.unit} {format_points_text(row.total, english=english)}" for row in rows
    )


def _explain_approval(facts: CycleEvents, chain: Explanation, version: int) -> Bilingual:
    if approval := facts.last_of_type(b.RankingApproved, lambda data: data.ranking == version):
        chain.add_event(approval, f"thông qua bản {version}", f"approval of version {version}")
        at = approval.position
        return Bilingual(f"đã thông qua (mục {at})", f"approved (entry {at})")
    if accepted := facts.last_of_type(b.ScoresAccepted, lambda data: data.ranking == version):
        chain.add_event(accepted, f"chấp nhận bản {version}", f"acceptance of version {version}")
        return Bilingual(
            f"hội nghị chấp nhận làm căn cứ (mục {accepted.position}), chưa thông qua",
            f"accepted as the basis of the votes (entry {accepted.position}), not approved",
        )
    return Bilingual("chưa thông qua", "not approved")


def list_changes(
    facts: CycleEvents, old: _Ranking, new: _Ranking | None, unit: str | None = None
) -> list[RankingChange]:
    """Return the changes after *old* that led to *new*, or without it, that have made *old* outdated."""
    if not facts.can_be_replayed or (new is None and not _is_outdated(facts, old)):
        return []
    later = facts if new is None else facts.events_before_position(new.position)
    units = None if new is None else _concerned(old, new, unit)
    return [
        change
        for change in replay_ranking(later)
        if change.position > old.position
        and (units is None or not change.units or change.units & units)
    ]


def _is_outdated(facts: CycleEvents, ranking: _Ranking) -> bool:
    recheck = facts.last_of_type(
        u.RankingRechecked, lambda data: data.version == ranking.data.version
    )
    return facts.last_of_type(u.ScoringClosed) is None or bool(recheck and recheck.data.units)


def _concerned(old: _Ranking, new: _Ranking, unit: str | None) -> set[str] | None:
    """Return *unit* and the units that changed places with it, or ``None`` for all units."""

    def sides(ranking: _Ranking) -> set[tuple[str, bool, bool]]:
        ranks = {row.unit: row.rank for row in ranking.data.rows}
        own = ranks.get(unit or "", 0)
        return {(code, rank < own, rank > own) for code, rank in ranks.items()}

    return None if unit is None else {unit, *(code for code, *_ in sides(old) ^ sides(new))}


def _explain_rounds(
    facts: CycleEvents, chain: Explanation, about: str, for_year: int | None
) -> None:
    """List every ballot on a question if there was more than one, and the authority's answer to an election."""
    rounds = {
        data.ballot: one
        for one in facts.history
        if isinstance(data := one.data, b.BallotOpened)
        and (data.about, data.for_year) == (about, for_year)
    }
    if len(rounds) > 1:
        for ballot, opened in rounds.items():
            chain.add_event(opened, "biểu quyết về cùng nội dung", "a ballot on the same question")
            chain.add_note("version", opened, *_state_of_ballot(facts, ballot))
    elected_for = f"{facts.cycle.rpartition('/')[0]}/{for_year}"
    years = facts.of_year(elected_for)
    answers: list[RecordedEvent[Any]] = [
        *years.all_of_type(b.OfficerRecognised, lambda data: data.office == about),
        *years.all_of_type(b.RecognitionRefused, lambda data: data.office == about),
    ]
    for answer in answers:
        why = "ý kiến của cơ quan chủ trì về kết quả bầu", "the authority's answer to the election"
        chain.add_event(answer, *why)
        chain.add_note("change", answer, *why)


def _state_of_ballot(facts: CycleEvents, ballot: str) -> Bilingual:
    outcome = facts.last_of_type(b.OutcomeDecided, lambda data: data.ballot == ballot)
    annulment = facts.find_ballot_annulment(ballot)
    if outcome is None:
        state = Bilingual(f"{ballot}: không có kết quả", f"{ballot}: no outcome")
    else:
        before = facts.events_before_position(annulment.position) if annulment else facts
        state = ballot_conclusion(before, outcome.data)
        if outcome.data.next in {"revote", "second-round"}:
            then = WORDS["next"][outcome.data.next]
            state = Bilingual(f"{state.vi}; {then.vi}", f"{state.en}; {then.en}")
    if annulment is None:
        return state
    at = annulment.position
    return Bilingual(f"{state.vi}; đã bị hủy (mục {at})", f"{state.en}; annulled (entry {at})")


def _explain_decisions(facts: CycleEvents, chain: Explanation, unit: str, title: str) -> None:
    """List the proposals and decisions on a unit's award if either was made more than once, or was undone."""

    def about_award(*kinds: type[Any]) -> list[RecordedEvent[Any]]:
        return [
            one
            for one in facts.history
            if isinstance(data := one.data, kinds)
            and data.unit == unit
            and (getattr(data, "award", None) or data.title) == title
        ]

    for events, why in (
        (about_award(b.ProposalRecorded), ("đề nghị trước đó", "an earlier proposal")),
        (
            about_award(b.AwardDecidedV2, b.AwardRefused, b.AwardRevoked, b.AwardDowngraded),
            ("quyết định trước đó", "an earlier decision"),
        ),
    ):
        earlier = [one for one in events if one.position not in chain.links]
        if not earlier:
            continue
        for one in events:
            if one in earlier:
                chain.add_event(one, *why)
                chain.add_note(
                    "change", one, f"{why[0]}, hết hiệu lực", f"{why[1]}, no longer in force"
                )
            else:
                chain.add_note("change", one, "đang có hiệu lực", "in force")


def _explain_pledges(facts: CycleEvents, chain: Explanation) -> None:
    drafts = facts.all_of_type(p.PledgeDraftedV3)
    concluded = {one.data.version: one for one in facts.all_of_type(p.PledgeConcluded)}
    if len(drafts) > 1:
        for draft in drafts:
            number, state = draft.data.version, Bilingual("chưa ký kết", "not concluded")
            if (conclusion := concluded.get(number)) is not None:
                at = conclusion.position
                state = Bilingual(f"đã ký kết (mục {at})", f"concluded (entry {at})")
                chain.add_event(
                    conclusion, f"ký kết bản {number}", f"conclusion of version {number}"
                )
            chain.add_event(draft, f"giao ước, bản {number}", f"pledge, version {number}")
            chain.add_note(
                "change",
                draft,
                f"giao ước bản {number}, {state.vi}",
                f"pledge version {number}, {state.en}",
            )
    for revised in facts.all_of_type(p.TargetRevisedV2):
        if revised.position in chain.links:
            chain.add_note("change", revised, "sau khi ký kết", "after the conclusion")
