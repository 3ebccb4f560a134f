"""The language that the user of a command has chosen, and printing in it."""

import os
import re
import sys
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Final
lazy import termios  # Windows lacks it

import typer

from thidua.errors import RejectError
from thidua.language import Language, both, concat, in_language, message_of

LANGUAGE_VARIABLE: Final = "THIDUA_LANGUAGE"
LANGUAGE_FLAG: Final = "--language"
LANGUAGE_HELP: Final = both(
    "In bằng một ngôn ngữ. Mặc định: THIDUA_LANGUAGE.",
    "Print in one language. Default: THIDUA_LANGUAGE.",
)


def chosen_language() -> Language | None:
    """Return the language of ``--language`` or ``THIDUA_LANGUAGE``, or ``None`` if the output has both."""
    return _parse(os.environ.get(LANGUAGE_VARIABLE, ""))


def preferred_language() -> Language:
    """Return the chosen language, else Vietnamese if that is the locale of messages, else English."""
    names = (os.environ.get(name) for name in ("LC_ALL", "LC_MESSAGES", "LANG"))
    return chosen_language() or _parse(next(filter(None, names), "")) or Language.EN


def localised(message: object) -> str:
    """Return a message or an error as it is to be printed."""
    return in_language(message_of(message), chosen_language())


def echo(message: object, *, err: bool = False) -> None:
    """Print a message or an error in the chosen language, or else in both."""
    typer.echo(localised(message), err=err)


class UnreadableTypingError(RejectError):
    """What was typed at a prompt is not text in the terminal's encoding."""

    remedy = both(
        "Chưa ghi gì. Hãy đặt bộ gõ và cửa sổ lệnh về Unicode (UTF-8), hoặc dán thay vì gõ.",
        "Nothing was written. Set the keyboard and the terminal to Unicode (UTF-8), or paste the text.",
    )

    def __init__(self) -> None:
        super().__init__(both("không đọc được chữ vừa gõ", "the typed text cannot be read"))


def ask_secret(question: str, *, repeat: str = "") -> str:
    """Prompt for a text without showing it. If the question *repeat* is given, ask until both answers agree."""
    _erase_whole_characters()
    try:
        if _has_terminal():
            answer: str = typer.prompt(
                localised(question),
                hide_input=True,
                confirmation_prompt=localised(repeat) or False,
                err=True,
            )
        else:
            answer = _read_answer(question)
            while repeat and _read_answer(repeat) != answer:
                echo(both("Hai lần nhập khác nhau.", "The two answers differ."), err=True)
                answer = _read_answer(question)
        answer.encode()
    except UnicodeError:
        raise UnreadableTypingError from None
    except EOFError as error:
        raise typer.Abort from error
    return answer


def _has_terminal() -> bool:
    """Return whether ``getpass`` finds a terminal. Without one it prints a Python warning."""
    if os.name != "posix" or sys.stdin.isatty():
        return True
    try:
        os.close(os.open("/dev/tty", os.O_RDWR | os.O_NOCTTY))
    except OSError:
        return False
    return True


def _read_answer(question: str) -> str:
    """Return the next line of the input that is not empty, or raise ``EOFError``."""
    echo(concat(question, ":"), err=True)
    while line := sys.stdin.readline():
        if answer := line.rstrip("\r\n"):
            return answer
    raise EOFError


def _erase_whole_characters() -> None:
    """Set the terminal's IUTF8 flag. Telex erases "ô" to write "ộ", and a container's terminal would erase half of it."""
    if sys.platform == "linux" and sys.stdin.isatty():
        settings = termios.tcgetattr(sys.stdin)
        settings[0] |= termios.IUTF8
        termios.tcsetattr(sys.stdin, termios.TCSANOW, settings)


@contextmanager
def language_from_flag(arguments: Sequence[str]) -> Iterator[list[str]]:
    """
    Choose the language of ``--language``, and yield the other *arguments*; exit with 2 if it is unknown.

    The flag is read before the parser runs, so that it works in any place and applies to the parser's own
    help and errors. It sets the variable, which reaches the command that ``thidua admin`` starts.
    """
    others: list[str] = []
    before = name = os.environ.get(LANGUAGE_VARIABLE, "")
    source = LANGUAGE_VARIABLE
    words = iter(arguments)
    for word in words:
        flag, equals, value = word.partition("=")
        if word == "--":
            others += [word, *words]
        elif flag == LANGUAGE_FLAG:
            source = LANGUAGE_FLAG
            name = value if equals else next(words, "")
        else:
            others.append(word)
    if (name or source == LANGUAGE_FLAG) and _parse(name) is None:
        echo(concat(f"{source}={name}: ", both("cần vi hoặc en", "expected vi or en")), err=True)
        raise SystemExit(2)
    _set_variable(name)
    try:
        yield others
    finally:
        _set_variable(before)


def _set_variable(name: str) -> None:
    if name:
        os.environ[LANGUAGE_VARIABLE] = name
    else:
        os.environ.pop(LANGUAGE_VARIABLE, None)


def _parse(name: str) -> Language | None:
    """Return the language of a code or a locale, such as ``vi`` or ``en_US.UTF-8``."""
    code = re.split(r"[-_.]", name.strip().lower())[0]
    return next((language for language in Language if language == code), None)
