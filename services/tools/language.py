"""The one language in which ``thidua explain`` and ``thidua demo`` print."""

from __future__ import annotations

import os
from enum import StrEnum
from typing import Annotated

import typer


class Language(StrEnum):
    """Vietnamese or English."""

    VI = "vi"
    EN = "en"

    @classmethod
    def of_locale(cls) -> Language:
        """Return Vietnamese if the locale of messages is Vietnamese, and English otherwise."""
        names = (os.environ.get(name) for name in ("LC_ALL", "LC_MESSAGES", "LANG"))  # noqa: TID251 - the default of a command's option
        locale = next(filter(None, names), "")
        return cls.VI if locale.partition(".")[0].partition("_")[0] == "vi" else cls.EN

    def choose(self, vi: str, en: str) -> str:
        """Return the text that is in this language."""
        return vi if self is Language.VI else en

    def half_of(self, message: str) -> str:
        """Return this language's half of a line of the form "Vietnamese / English: values". Keep any other message whole."""
        if message.count(" / ") != 1 or "\n" in message:
            return message
        vi, en = message.split(" / ")
        _, colon, values = en.partition(": ")
        return self.choose(vi if ": " in vi else f"{vi}{colon}{values}", en)


LanguageOption = Annotated[
    Language | None,
    typer.Option(help="Ngôn ngữ / language of the output. The default follows the locale."),
]
