"""JavaScript modules shared by all pages for key handling, signing and sending; identical for every visitor."""

import re
from functools import cache
from pathlib import Path
from typing import Final

FOLDER: Final = Path(__file__).parent
FILES: Final = tuple(sorted(path.name for path in FOLDER.glob("*.js")))
"""The scripts' file names. The scripts import each other by relative URL, so they must be served from one directory."""
MEDIA_TYPE: Final = "text/javascript; charset=utf-8"
_DOC_COMMENT: Final = re.compile(rb"^/\*\*(?:(?!\*/|@license).)*\*/\n", re.MULTILINE | re.DOTALL)


def script(name: str) -> bytes:
    """Return the content of a script listed in :data:`FILES`, or raise ``KeyError`` for any other name."""
    if name not in FILES:
        raise KeyError(name)
    return read_script(FOLDER / name)


@cache
def read_script(path: Path) -> bytes:
    """Return a script without the comments on its top-level names, so that a phone loads less."""
    return _DOC_COMMENT.sub(b"", path.read_bytes())
