"""Lookup of the evidence files that a workbook names, to determine their size and hash."""

import hashlib
import re
import unicodedata
from collections.abc import Callable
from pathlib import Path
from typing import Final, NamedTuple, TypeAlias

_DIRECTORY_PREFIX: Final = re.compile(r".*[/\\]", re.DOTALL)
_NAME_SEPARATORS: Final = re.compile(r"[;\n]+")


class FoundFile(NamedTuple):
    """
    The SHA-256 hash and size of an evidence file.

    An empty hash means that the user will select the file later, so it is left out of the event.
    """

    sha256: str
    bytes: int


NAMED: Final = "named_files"
"""The key in a row's values that lists the named evidence files that the user will select later."""

Files: TypeAlias = Callable[[str], FoundFile | None]
"""A function that looks up an evidence file by the name written in the workbook."""


def nowhere(_name: str) -> None:
    """Report that the evidence file was not found. This is the file lookup to use when there is no folder to search."""


def beside(workbook: Path, found: dict[str, Path] | None = None) -> Files:
    """
    Return a function that finds evidence files in a workbook's folder by name, ignoring case and Unicode normalisation.

    It adds the path of each file to *found*, under its hash.
    """

    def find_file(name: str) -> FoundFile | None:
        wanted = _normalise_name(file_name(name))
        for path in workbook.absolute().parent.iterdir():
            if _normalise_name(path.name) == wanted and path.is_file():
                with path.open("rb") as file:
                    sha256 = hashlib.file_digest(file, "sha256").hexdigest()
                if found is not None:
                    found[sha256] = path
                return FoundFile(sha256, path.stat().st_size)
        return None

    return find_file


def file_name(text: str) -> str:
    """Return a file name without its POSIX or Windows directory prefix."""
    return _DIRECTORY_PREFIX.sub("", text.strip())


def names_in(text: str) -> list[str]:
    """Split a cell's text into file names at semicolons and line breaks."""
    return [name for part in _NAME_SEPARATORS.split(text) if (name := part.strip())]


def _normalise_name(name: str) -> str:
    return unicodedata.normalize("NFC", name).casefold()
