"""Conversion between a voter's marks for nominees and the numbers that are encrypted."""

from collections.abc import Mapping, Sequence
from typing import Final, Literal, TypeAlias

from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.voting.canonical import parse, string
lazy from thidua.contracts import secret_ballots as s
lazy from thidua.voting.election import Election
lazy from thidua.voting.questions import Choice

Mark: TypeAlias = Literal["yes", "no", "none"]
WORDS: Final[dict[Mark, str]] = {
    "yes": both("đồng ý", "yes"),
    "no": both("không đồng ý", "no"),
    "none": both("không có ý kiến", "none"),
}
_ANSWERS_PER_NOMINEE: Final = 2
"""The number of answers per nominee (agree and disagree) in the ballot form ``each``."""


class MarksError(RejectError):
    """The voter's marks do not form a valid vote; the message does not reveal them."""

    remedy = both("Chưa lập phiếu nào; hãy chọn lại.", "No ballot was made; choose again.")

    def __init__(self, expected: str) -> None:
        super().__init__(
            concat(
                both("lựa chọn không hợp lệ: cần", "the choice is not valid: expected"),
                " ",
                expected,
            )
        )


def choices_of(
    draft: s.ElectionDrafted, election: Election, marks: Mapping[str, str]
) -> tuple[Choice, ...]:
    """
    Convert a voter's marks (``yes``, ``no`` or ``none`` per nominee code) to the numbers to encrypt.

    An omitted nominee counts as ``none``. Raise :class:`MarksError` for an unknown nominee, an unknown mark
    or too many marked names. The mark ``no`` is also an error in a ballot where voters pick names from a
    list.
    """
    if set(marks) - set(draft.nominees):
        raise MarksError(" | ".join(draft.nominees))
    answers = [marks.get(nominee, "none") for nominee in draft.nominees]
    allowed_marks = ("yes", "no", "none") if draft.form == "each" else ("yes", "none")
    if not set(answers) <= set(allowed_marks):
        raise MarksError(" | ".join(allowed_marks))
    if draft.form == "each":
        return tuple(
            (int(answer == "none"), int(answer == "yes"), int(answer == "no")) for answer in answers
        )
    [question] = election.questions
    marked = tuple(int(answer == "yes") for answer in answers)
    choice = (int(not any(marked)), *marked) if question.blank else marked
    if not question.allows(choice):
        raise MarksError(f"{question.least} … {question.most}")
    return (choice,)


def secrecy_of(election: Election) -> str:
    """Return the notice about vote secrecy that is embedded in the election's text."""
    return string(parse(election.text, "election")["description"], "election/description")


def marks_in(draft: s.ElectionDrafted, choices: Sequence[Choice]) -> dict[str, Mark]:
    """Convert a ballot's numbers back to marks keyed by nominee code, or raise :class:`MarksError` if they do not fit."""
    answers: list[Mark]
    if draft.form == "each":
        if len(choices) != len(draft.nominees) or any(
            len(answer) != _ANSWERS_PER_NOMINEE + 1 for answer in choices
        ):
            raise MarksError(f"{len(draft.nominees)} x {_ANSWERS_PER_NOMINEE + 1}")
        answers = ["yes" if yes else "no" if no else "none" for _, yes, no in choices]
    else:
        if len(choices) != 1 or len(choices[0]) < len(draft.nominees):
            raise MarksError(f"1 x {len(draft.nominees)}")
        answers = ["yes" if answer else "none" for answer in choices[0][-len(draft.nominees) :]]
    return dict(zip(draft.nominees, answers, strict=True))
