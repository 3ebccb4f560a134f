"""
The manual's examples with their output, which is a block in the language ``output`` right after the code.

A page may wrap and align an output as it likes, and shorten it with ``…``. Only values that differ from run
to run are masked: times, IDs, hashes and fingerprints.
"""

import re
from itertools import pairwise
from pathlib import Path
from typing import Final, NamedTuple

from tests.docs.markdown_pages import blocks

_VARYING: Final = re.compile(
    r"(?<=bao-cao-)\d{4}-\d\d-\d\d"  # The day in a report's name
    r"|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"  # A UUID
    r"|(?<=\d-)[0-9a-f]{16}\b"  # The hash in a cursor
    r"|(?<![\w-])[\w-]{43}(?![\w-])"  # 32 bytes in base64url
)


class Example(NamedTuple):
    language: str
    code: str
    output: str


def examples(page: Path) -> list[Example]:
    """Return the page's blocks of code that have an output, in order."""
    return [
        Example(code.language, code.text, following.text)
        for code, following in pairwise(blocks(page))
        if following.language == "output"
    ]


def is_shown(shown: str, printed: str) -> bool:
    """Return whether *shown* is all of *printed*, apart from white space, masked values and its ellipses."""
    pattern = ".*".join(map(re.escape, _normalised(shown).split("…")))
    return re.fullmatch(pattern, _normalised(printed)) is not None


def _normalised(output: str) -> str:
    return "".join(_VARYING.sub("#", output).split())
