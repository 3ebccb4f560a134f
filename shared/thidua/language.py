"""Texts in Vietnamese and English, and messages that can be printed in both or in either."""

from collections.abc import Callable, Iterable
from enum import StrEnum
from typing import NamedTuple, Self


class Bilingual(NamedTuple):
    """A text in Vietnamese and English."""

    vi: str
    en: str


class Language(StrEnum):
    """Vietnamese or English."""

    VI = "vi"
    EN = "en"

    def choose(self, vi: str, en: str) -> str:
        """Return the text that is in this language."""
        return vi if self is Language.VI else en


class Message(str):  # noqa: SLOT000 - a str subclass can have no slot for its texts
    """
    A string with both languages that also knows its wording in each.

    Only a command that prints it picks a language. ``+``, :func:`concat`, :func:`join` and :func:`fill` keep
    the wordings. An f-string and ``str()`` give a plain string, which is what a public function returns,
    because serialisers refuse a subclass.
    """

    texts: Bilingual

    def __new__(cls, text: str, vi: str, en: str) -> Self:
        message = super().__new__(cls, text)
        message.texts = Bilingual(in_language(vi, Language.VI), in_language(en, Language.EN))
        return message

    def __reduce__(self) -> tuple[type[Self], tuple[str, str, str]]:
        return type(self), (str(self), *self.texts)

    def __add__(self, other: str) -> str:
        return concat(self, other)

    def __radd__(self, other: str) -> str:
        return concat(other, self)


def both(vi: str, en: str, *, vi_alone: str = "", en_alone: str = "") -> str:
    """
    Return the message "*vi* / *en*".

    Scripts read that form, so a released one stays. If a half relies on the other, as for a file's name,
    give its complete wording as *vi_alone* or *en_alone*.
    """
    return Message(f"{vi} / {en}", vi_alone or vi, en_alone or en)


def english(en: str, *, vi_alone: str) -> str:
    """Return a message that is in English unless Vietnamese is chosen."""
    return Message(en, vi_alone, en)


def message_of(value: object) -> str:
    """Return ``str(value)``, with its wordings if *value* is a message or an error that was given one."""
    text = str(value)
    kept = value.args if isinstance(value, BaseException) else (value,)
    return next((one for one in kept if isinstance(one, Message) and one == text), text)


def in_language(text: str, language: Language | None) -> str:
    """Return a message's wording in *language*. Any other string, such as a user's text, is returned whole."""
    if language is None or not isinstance(text, Message):
        return text
    return language.choose(*text.texts)


def join(separator: str, parts: Iterable[object]) -> str:
    """Join messages, errors and other values into one message."""
    return _compose(lambda *texts: separator.join(texts), *parts)


def concat(*parts: object) -> str:
    """Join the *parts* without a separator."""
    return join("", parts)


def fill(template: str, *values: object) -> str:
    """Put *values* into the ``{0}``, ``{1}`` … of a message."""
    return _compose(str.format, template, *values)


def labelled(label: str, width: int, *values: object) -> str:
    """Return a line whose *values* start in the column *width*, or a space after a longer label, in each language."""
    return concat(_compose(lambda text: f"{text.rstrip()} ".ljust(width), label), *values)


def _compose(build: Callable[..., str], *parts: object) -> str:
    texts = [message_of(part) for part in parts]
    if not any(isinstance(text, Message) for text in texts):
        return build(*texts)
    vi = build(*(in_language(text, Language.VI) for text in texts))
    en = build(*(in_language(text, Language.EN) for text in texts))
    return Message(build(*texts), vi, en)
