"""Helpers for office files: XML-safe text, and ZIP archives that do not depend on the clock or the zlib build."""

import io
import unicodedata
import zipfile
from collections.abc import Iterable
from typing import Final

MAX_DOSSIER_BYTES: Final = 200_000_000
"""The maximum total size of a dossier's files, which exceeds what document management systems accept."""
MEDIA: Final = {
    "docx": "application/vnd.openxmlformats-officedocument.wordprocessingml.document",
    "xlsx": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
}
"""The media type of each file extension."""
_ZIP_EPOCH: Final = (1980, 1, 1, 0, 0, 0)
"""The timestamp of every archive member, which is the earliest that ZIP supports."""


def xml_safe(text: str) -> str:
    """
    Return *text* with its line breaks as line feeds, and with characters that XML forbids replaced by U+FFFD.

    These are control characters, lone surrogates, U+FFFE and U+FFFF.
    """
    return "".join(
        "\n"
        if char in "\n\r"
        else " "
        if char == "\t"
        else "\ufffd"
        if unicodedata.category(char) in ("Cc", "Cs") or char in "\ufffe\uffff"
        else char
        for char in text.replace("\r\n", "\n")
    )


def reproducible_zip(members: Iterable[tuple[str, bytes]]) -> bytes:
    """
    Return a reproducible ZIP archive of *members*, given as name and content.

    Members are stored uncompressed, because deflate output differs between zlib builds.
    """
    buffer = io.BytesIO()
    with zipfile.ZipFile(buffer, "w") as out:
        for name, content in members:
            member = zipfile.ZipInfo(name, _ZIP_EPOCH)
            member.create_system = 3
            out.writestr(member, content)
    return buffer.getvalue()


def strip_timestamps(content: bytes) -> bytes:
    """Repack an office file with fixed timestamps, so that its bytes are reproducible."""
    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        return reproducible_zip((name, archive.read(name)) for name in archive.namelist())
