"""Types of ballot question: agree, disagree or abstain per nominee; choose at most k; elect a chair and deputy."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Final, TypeAlias

from thidua.refusals.fact_phrases import Shape
from thidua.voting.canonical import integer, items, kind_of, members, string
from thidua.voting.faults import BallotFaultError

Choice: TypeAlias = tuple[int, ...]
"""A voter's selection: a 0 or 1 per answer, preceded by a blank flag if the question may be left blank."""

MOST_ANSWERS: Final = 200
MOST_QUESTIONS: Final = 200
AGREE: Final = "Đồng ý"
DISAGREE: Final = "Không đồng ý"
CHAIR: Final = "Bầu Cụm trưởng"
DEPUTY: Final = "Bầu Cụm phó"


@dataclass(frozen=True, slots=True)
class Question:
    """
    A ballot question with its possible answers and the limits on how many a voter may select.

    The field ``least`` is the minimum and ``most`` the maximum. If ``blank`` is true, the voter may instead
    vote blank. That option is encoded as an extra choice before the answers.
    """

    text: str
    answers: tuple[str, ...]
    least: int
    most: int
    blank: bool = False

    @property
    def width(self) -> int:
        """The number of values in a voter's selection and in the result: one per answer, plus one if blank is allowed."""
        return len(self.answers) + self.blank

    def document(self) -> dict[str, object]:
        """Return the question's JSON object as it appears in the election."""
        blank = {"blank": True} if self.blank else {}
        limits = {"min": self.least, "max": self.most}
        return {"answers": list(self.answers), **blank, **limits, "question": self.text}

    def allows(self, choice: Choice) -> bool:
        """Return whether *choice* is a valid selection for this question."""
        if len(choice) != self.width or not set(choice) <= {0, 1}:
            return False
        if self.blank and choice[0]:
            return sum(choice) == 1
        return self.least <= sum(choice) <= self.most


def on_each(nominees: Sequence[str]) -> tuple[Question, ...]:
    """Build one question per nominee, answered with agree, disagree or blank, so that the minutes can report all three counts."""
    return tuple(Question(name, (AGREE, DISAGREE), 1, 1, blank=True) for name in nominees)


def approve(text: str, nominees: Sequence[str]) -> Question:
    """Build an approval question, on which a voter may select any number of *nominees*."""
    return Question(text, tuple(nominees), 0, len(nominees))


def at_most(text: str, nominees: Sequence[str], most: int) -> Question:
    """Build a question on which a voter selects at least one nominee or votes blank; the argument *most* is the maximum."""
    return Question(text, tuple(nominees), 1, most, blank=True)


def chair_and_deputy(nominees: Sequence[str]) -> tuple[Question, Question]:
    """Build two questions with the same *nominees*, to select at most one chair and one deputy."""
    return at_most(CHAIR, nominees, 1), at_most(DEPUTY, nominees, 1)


def read_questions(value: Any, path: str) -> tuple[Question, ...]:
    """Parse *value* as a list of questions; raise BallotFaultError if one is malformed or has impossible limits."""
    raw_questions = items(value, path)
    if not 0 < len(raw_questions) <= MOST_QUESTIONS:
        raise BallotFaultError(path, Shape.QUESTIONS_UP_TO(MOST_QUESTIONS), f"{len(raw_questions)}")
    return tuple(
        _read_question(item, f"{path}/{index}") for index, item in enumerate(raw_questions)
    )


def _read_question(value: object, path: str) -> Question:
    fields = members(value, path, "answers", "min", "max", "question", optional=("blank",))
    answers = tuple(
        string(item, f"{path}/answers/{index}")
        for index, item in enumerate(items(fields["answers"], f"{path}/answers"))
    )
    if not 0 < len(answers) <= MOST_ANSWERS:
        raise BallotFaultError(f"{path}/answers", Shape.ONE_UP_TO(MOST_ANSWERS), f"{len(answers)}")
    if len(set(answers)) != len(answers):
        raise BallotFaultError(f"{path}/answers", Shape.DIFFERENT_ANSWERS, Shape.ONE_OF_THEM_TWICE)
    blank = fields.get("blank", False)
    if not isinstance(blank, bool):
        raise BallotFaultError(f"{path}/blank", Shape.TRUE_OR_FALSE, kind_of(blank))
    most = integer(fields["max"], f"{path}/max", 1, len(answers))
    least = integer(fields["min"], f"{path}/min", 0, most)
    return Question(string(fields["question"], f"{path}/question"), answers, least, most, blank)
