"""The cell comments of an .xls sheet, which [MS-XLS] 2.4 spreads over its Obj, TxO, Continue and Note records."""

import struct
from typing import Final

_NOTE, _CONTINUE, _OBJECT, _TEXT_OBJECT = 0x1C, 0x3C, 0x5D, 0x1B6
COMMENT_RECORDS: Final = frozenset({_NOTE, _CONTINUE, _OBJECT, _TEXT_OBJECT})


class CommentScanner:
    """A collector of one sheet's comments by their row and column, counted from 1."""

    def __init__(self) -> None:
        self.comments: dict[tuple[int, int], str] = {}
        self._texts: dict[bytes, str] = {}
        self._object = b""
        self._characters_left = 0

    def scan(self, kind: int, data: bytes) -> None:
        """Read the next of the sheet's ``COMMENT_RECORDS``."""
        if kind == _OBJECT:
            self._object, self._characters_left = data[6:8], 0
        elif kind == _TEXT_OBJECT:
            self._characters_left = int.from_bytes(data[10:12], "little")
            self._texts[self._object] = ""
        elif kind == _CONTINUE and self._characters_left > 0 and data:
            is_wide = data[0] & 1
            self._characters_left -= (len(data) - 1) >> is_wide
            self._texts[self._object] += data[1:].decode(
                "utf-16-le" if is_wide else "latin-1", "replace"
            )
        elif kind == _NOTE and (text := self._texts.pop(data[6:8], "")):
            row, column = struct.unpack_from("<HH", data)
            self.comments[row + 1, column + 1] = text
