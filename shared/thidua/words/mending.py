"""Notes shown on each form that explain whether a signed event can be corrected, and until when."""

from typing import Final

from thidua.contracts.declared import ABOUT, BY_WORD

MENDING: Final[dict[str, tuple[str, str]]] = {
    name: (note.vi, note.en) for name, kind in BY_WORD.items() if (note := ABOUT[kind.TYPE].mending)
}
"""The Vietnamese and English note on how a signed event can be corrected, keyed by event name."""
_DEFAULT_NOTE: Final = (
    "Muốn đính chính phải ghi thêm một văn bản mới.",
    "To correct it, submit a new entry.",
)


def mending(event: str, *, english: bool) -> str:
    """Return the note on how *event*, such as ``pledge-signed``, can be corrected after it is signed."""
    return MENDING.get(event, _DEFAULT_NOTE)[english]
