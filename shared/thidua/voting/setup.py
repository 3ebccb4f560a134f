"""Construction of a secret ballot's election from logged data: its questions, decision rule and extension fields."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from thidua.voting.ballots import MOST_BYTES, largest_ballot
from thidua.voting.election import Election, draft_election
from thidua.voting.questions import Question, approve, at_most, on_each
from thidua.voting.rule import Rule, Tie
lazy from thidua.contracts import rulebook as r
lazy from thidua.contracts import secret_ballots as s
lazy from thidua.contracts.base import Share
lazy from thidua.voting.tally import Result

NOTE: Final = (
    "Phiếu kín: chỉ tổng số được mở, khi đủ người giữ khóa của mọi nhóm cùng tham gia; những người đó cùng nhau "
    "cũng có thể mở từng phiếu. Danh sách đơn vị đã bỏ phiếu là công khai. Nếu mọi phiếu giống nhau thì kết quả "
    "tự nó cho biết từng phiếu; cử tri càng ít, điều đó càng dễ xảy ra. Phiếu không hứa giữ kín mãi mãi trước "
    "máy tính lượng tử. / Only sums are opened, and only when enough trustees of every group take part; the same "
    "trustees together could open single votes. Who voted is public. If all votes are alike, the result tells "
    "each of them; the fewer voters, the likelier. The secrecy is not promised to outlast quantum computers."
)
"""The notice to voters about the limits of secrecy; it is part of the election's text, to which every vote is bound."""
_TIE_RULES: Final[dict[str, Tie]] = {"ranking": "rank", "empty": "revote"}
_PLACEHOLDER_NAME: Final = "X" * 16


@dataclass(frozen=True, slots=True)
class Frozen:
    """
    The data from the log that is copied into an election's parameters and cannot change afterwards.

    It is added to the ballot's draft once the election's keys have been generated. ``names`` maps each
    nominee's code to its name.
    """

    subject: str
    drafted_by: str
    question: r.Question
    quorum: Share
    rulebook: int
    roll: Sequence[str]
    places: int
    round: int
    names: Mapping[str, str]


def questions_of(
    form: str, question: r.Question, nominees: Sequence[str], places: int
) -> tuple[Question, ...]:
    """Build the ballot's questions from the nominees' labels: one question per nominee, or a single list."""
    if form == "each":
        return on_each(nominees)
    if question.form == "choose":
        return (at_most(question.about, nominees, min(places, len(nominees))),)
    return (approve(question.about, nominees),)


def fitting(form: str, question: r.Question, nominees: int, places: int) -> int:
    """Return how many of the nominees fit on one ballot without an encrypted vote exceeding the size limit."""
    for number in range(nominees, 0, -1):
        questions = questions_of(
            form, question, [f"{_PLACEHOLDER_NAME}{index}" for index in range(number)], places
        )
        if largest_ballot(questions) <= MOST_BYTES:
            return number
    return 0


def election_of(draft: s.ElectionDrafted, frozen: Frozen, key: int) -> Election:
    """
    Build an election from a ballot's draft, the data copied from the log and the public encryption key.

    Raise BallotFaultError if they do not yield valid questions.
    """
    question = frozen.question
    labels = [label(code, frozen.names[code]) for code in draft.nominees]
    rule = Rule(
        question.base,
        question.threshold,
        frozen.quorum,
        _TIE_RULES[question.tie],
        question.rounds,
        frozen.places,
    )
    extension_fields: dict[str, object] = {
        "x_ballot": f"{frozen.subject}/{draft.ballot}",
        "x_about": draft.about,
        "x_nominees": list(draft.nominees),
        "x_roll": sorted(frozen.roll),
        "x_round": frozen.round,
        "x_rulebook": frozen.rulebook,
        "x_revote": question.repeat,
        "x_min_ballots": draft.min_ballots,
        "x_log": frozen.drafted_by,
    }
    return draft_election(
        uuid=draft.uuid,
        name=f"{frozen.subject}/{draft.ballot}",
        description=NOTE,
        key=key,
        questions=questions_of(draft.form, question, labels, frozen.places),
        rule=rule,
        more=extension_fields,
    )


def label(code: str, name: str) -> str:
    """Return a nominee's label on the ballot, which includes its code to distinguish units with the same name."""
    return f"{name} ({code})"


def choices_of(
    form: str, question: r.Question, nominees: Sequence[str], marks: Mapping[str, str]
) -> tuple[tuple[int, ...], ...]:
    """
    Convert a voter's *marks* (``yes``, ``no`` or ``none`` per nominee) to the numbers to encrypt.

    `make_ballot` checks whether the question allows them.
    """
    answers = [marks.get(nominee, "none") for nominee in nominees]
    if form == "each":
        return tuple(
            (int(answer == "none"), int(answer == "yes"), int(answer == "no")) for answer in answers
        )
    chosen = tuple(int(answer == "yes") for answer in answers)
    if question.form == "choose":
        return ((int(not any(chosen)), *chosen),)
    return (chosen,)


def answers_of(
    form: str, nominees: Sequence[str], result: Result, counted: int
) -> dict[str, tuple[int, int, int]]:
    """
    Return each nominee's totals of yes, no and blank votes from a decrypted result.

    The argument *counted* is the number of votes that were counted.
    """
    if form == "each":
        return {
            nominee: (yes, no, none)
            for nominee, (none, yes, no) in zip(nominees, result, strict=True)
        }
    chosen: Iterable[int] = result[0][-len(nominees) :]
    return {nominee: (yes, 0, counted - yes) for nominee, yes in zip(nominees, chosen, strict=True)}
