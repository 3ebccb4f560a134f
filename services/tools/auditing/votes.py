"""Explanation of the votes, hands and written opinions of an open ballot: which of them count, and what replaced the others."""

from collections.abc import Iterator
from typing import Any, Final, NamedTuple

from services.tools.auditing.chain import Explanation
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.language import Bilingual
lazy from services.tools.auditing.facts import CycleEvents, RecordedEvent

_MARKS: Final = {
    "yes": ("tán thành", "for"),
    "no": ("không tán thành", "against"),
    "none": ("không có ý kiến về", "no opinion on"),
}


class _Vote(NamedTuple):
    """One unit's answer, and the event that holds it."""

    unit: str
    marks: b.Marks
    recorded: RecordedEvent[Any]


def explain_votes(earlier: CycleEvents, chain: Explanation, ballot: str) -> dict[str, b.Marks]:
    """
    Add every unit's answers to the explanation, mark those that do not count, and return the others by unit.

    A unit's later answer replaces its earlier one, except a repeated vote where the rulebook counts the first.
    A record of hands replaces the whole previous record, but never a vote that a unit signed itself.
    """
    opened = earlier.last_of_type(b.BallotOpened, lambda data: data.ballot == ballot)
    if opened is None:
        return {}
    rules = earlier.events_before_position(opened.position).last_of_type(u.RulebookAdoptedV5)
    is_first_final = rules is not None and any(
        question.repeat == "first" and question.about == opened.data.about
        for question in rules.data.voting.questions
    )
    box = earlier.last_of_type(b.BoxOpened, lambda data: data.ballot == ballot)
    takes_opinions = rules is not None and rules.data.voting.written_opinions
    remedies = {original.position: remedy.position for original, remedy in earlier.replacements}
    counted: dict[str, _Vote] = {}
    for recorded in earlier.history:
        data = recorded.data
        if getattr(data, "ballot", None) != ballot or recorded.position < opened.position:
            continue
        is_late = box is not None and recorded.position > box.position
        if isinstance(data, b.WrittenOpinionReceived) and (is_late or not takes_opinions):
            continue
        if isinstance(data, b.HandsRecorded):
            for hand in [vote for vote in counted.values() if _is_hand(vote)]:
                _describe_vote(chain, counted.pop(hand.unit), recorded.position)
        for vote in _add_votes(chain, recorded):
            standing = counted.get(vote.unit)
            if recorded.position in remedies:
                _describe_vote(chain, vote, remedies[recorded.position])
            elif standing is None:
                counted[vote.unit] = vote
            elif _replaces(vote, standing, is_first_final=is_first_final):
                _describe_vote(chain, standing, recorded.position)
                counted[vote.unit] = vote
            else:
                _describe_vote(chain, vote, standing.recorded.position)
    for vote in counted.values():
        _describe_vote(chain, vote)
    return {unit: vote.marks for unit, vote in counted.items()}


def _is_hand(vote: _Vote) -> bool:
    return isinstance(vote.recorded.data, b.HandsRecorded)


def _replaces(vote: _Vote, standing: _Vote, *, is_first_final: bool) -> bool:
    if not isinstance(standing.recorded.data, b.VoteCast | b.VoteCorrected):
        return not _is_hand(vote)
    data = vote.recorded.data
    return isinstance(data, b.VoteCorrected) or (
        isinstance(data, b.VoteCast) and not is_first_final
    )


def _add_votes(chain: Explanation, recorded: RecordedEvent[Any]) -> Iterator[_Vote]:
    """Add an event to the explanation if it holds votes, and yield them."""
    data, unit = recorded.data, recorded.event.unit
    if isinstance(data, b.WrittenOpinionReceived):
        chain.add_event(recorded, f"ý kiến bằng văn bản của {data.member}", "a written opinion")
        yield _Vote(data.member, data.marks, recorded)
    elif isinstance(data, b.VoteCast | b.VoteCorrected) and unit is not None:
        chain.add_event(recorded, f"phiếu của {unit}", f"vote of {unit}")
        yield _Vote(unit, data.marks, recorded)
    elif isinstance(data, b.HandsRecorded):
        chain.add_event(recorded, f"biểu quyết giơ tay do {unit} ghi", f"hands recorded by {unit}")
        for member, marks in data.votes().items():
            yield _Vote(member, marks, recorded)


def _describe_vote(chain: Explanation, vote: _Vote, replaced_by: int | None = None) -> None:
    """Say beside its entry how a unit voted, and which entry took the vote's place."""
    vi, en = (
        ", ".join(f"{_MARKS[mark][language]} {nominee}" for nominee, mark in vote.marks.items())
        or "–"
        for language in (0, 1)
    )
    if replaced_by is not None:
        remark = describe_replacement(replaced_by)
        vi += f" ({remark.vi})"
        en += f" ({remark.en})"
    chain.add_figure(vote.recorded, f"{vote.unit}: {vi}", f"{vote.unit}: {en}")


def describe_replacement(position: int) -> Bilingual:
    """Return the remark for a vote that does not count because of the entry at *position*."""
    return Bilingual(
        f"không tính: đã được thay bằng mục {position}",
        f"does not count: replaced by entry {position}",
    )
