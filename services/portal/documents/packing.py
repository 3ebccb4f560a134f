"""What all files of papers rest on: text that XML can hold, and archives whose bytes no clock and no build of zlib has a say in."""

from __future__ import annotations

import io
import unicodedata
import zipfile
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from collections.abc import Iterable

_OF_ZIP: Final = (1980, 1, 1, 0, 0, 0)
"""The day on every member: the first one that the format can say."""


def clean(text: str) -> str:
    """*text* on one line, with U+FFFD for what no XML file can hold: control characters, half surrogates, U+FFFE, U+FFFF."""
    return "".join(
        " "
        if char in "\t\n\r"
        else "\ufffd"
        if unicodedata.category(char) in ("Cc", "Cs") or char in "\ufffe\uffff"
        else char
        for char in text
    )


def packed(members: Iterable[tuple[str, bytes]]) -> bytes:
    """
    An archive of *members*, each a name and its content; equal members give equal bytes.

    They are stored, not deflated: what deflate gives differs between builds of zlib, and two machines should agree.
    """
    made = io.BytesIO()
    with zipfile.ZipFile(made, "w") as out:
        for name, content in members:
            member = zipfile.ZipInfo(name, _OF_ZIP)
            member.create_system = 3
            out.writestr(member, content)
    return made.getvalue()


def timeless(made: bytes) -> bytes:
    """The members of an office program's file without the time at which they were packed."""
    with zipfile.ZipFile(io.BytesIO(made)) as given:
        return packed((name, given.read(name)) for name in given.namelist())
