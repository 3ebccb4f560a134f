"""What a review can say about events that the judges would accept."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import NamedTuple, TypeAlias


@dataclass(frozen=True, slots=True)
class Information:
    """A consequence of signing that the signer wants, or cannot avoid."""

    text: str


@dataclass(frozen=True, slots=True)
class Question:
    """Something that the signer is unlikely to mean. Signing waits for a tick, which starts empty."""

    text: str
    answer: str = ""
    """What the tick states, if a plain confirmation would not say it."""


@dataclass(frozen=True, slots=True)
class Obstacle:
    """A reason why the desk does not offer the events for signing. Its text says what to correct."""

    text: str


Finding: TypeAlias = Information | Question | Obstacle


class Findings(NamedTuple):
    """The findings of one review by kind, each once."""

    obstacles: tuple[Obstacle, ...]
    questions: tuple[Question, ...]
    information: tuple[Information, ...]

    @classmethod
    def of(cls, findings: Iterable[Finding]) -> Findings:
        found = dict.fromkeys(findings)
        return cls(
            tuple(one for one in found if isinstance(one, Obstacle)),
            tuple(one for one in found if isinstance(one, Question)),
            tuple(one for one in found if isinstance(one, Information)),
        )

    @property
    def texts(self) -> list[str]:
        found: list[Finding] = [*self.obstacles, *self.questions, *self.information]
        return [one.text for one in found]
