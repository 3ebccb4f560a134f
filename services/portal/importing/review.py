"""
The review of an upload: it is read with a guess filled in for each doubt, so that the page shows what confirming would give.

Structure comes first. While a table, column or row is in doubt, the doubts about values are held back.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Final

from services.portal.importing.answers import TABLE_KEYS
lazy from services.portal.importing.account import Account, Control

_MAX_READINGS: Final = 6


@dataclass(frozen=True)
class Review[T]:
    """The last reading of an upload. Its account has both the user's ``answers`` and the guesses."""

    account: Account
    result: T
    answers: Mapping[str, str]
    doubts: Mapping[str, Control]
    """The controls to highlight, by key."""

    @property
    def confirmed(self) -> Mapping[str, str]:
        """The answers once the user has accepted the guesses."""
        return self.account.answers

    @property
    def is_complete(self) -> bool:
        """Whether accepting the guesses leaves nothing in doubt."""
        return not self.account.doubts

    @property
    def is_about_structure(self) -> bool:
        return any(doubt.is_structural for doubt in self.doubts.values())


def review_upload[T](
    answers: Mapping[str, str], read: Callable[[Mapping[str, str]], tuple[Account, T]]
) -> Review[T]:
    """Call *read* with the user's answers, and again with each round of guesses, which may raise further doubts."""
    guessed: dict[str, Control] = {}
    account, result = read(answers)
    only_structure = any(doubt.is_structural for doubt in account.doubts)

    def due() -> list[Control]:
        return [doubt for doubt in account.doubts if doubt.is_structural or not only_structure]

    for _ in range(_MAX_READINGS - 1):
        fresh = [doubt for doubt in due() if doubt.guess and doubt.key not in guessed]
        # A table that is left out has no doubtful columns or rows.
        fresh = [doubt for doubt in fresh if doubt.key.startswith(TABLE_KEYS)] or fresh
        if not fresh:
            break
        guessed |= {doubt.key: doubt for doubt in fresh}
        account, result = read({**answers, **{key: doubt.guess for key, doubt in guessed.items()}})
    undecided = {doubt.key: doubt._replace(guess="") for doubt in due()}
    return Review(account, result, answers, guessed | undecided)
