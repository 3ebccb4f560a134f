"""Small sample files of each type, including some that the door must reject."""

import io
import zipfile
from zipfile import ZipInfo

PDF = b"%PDF-1.4\n1 0 obj\n<<>>\nendobj\ntrailer\n<<>>\n%%EOF\n"
PNG = b"\x89PNG\r\n\x1a\n" + b"\0" * 32
JPG = b"\xff\xd8\xff\xe0" + b"\0" * 32
HEIC = b"\0\0\0\x18ftypheic" + b"\0" * 32
WEBP = b"RIFF\x24\0\0\0WEBPVP8 " + b"\0" * 32
EXE = b"MZ\x90\0" + b"\0" * 64
OLD_OFFICE = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + b"\0" * 64
# The harmless EICAR antivirus test string, split so that scanners do not quarantine this file.
EICAR = b"X5O!P%@AP[4\\PZX54(P^)7CC)7}$" + b"EICAR-STANDARD-ANTIVIRUS-TEST-FILE!$H+H*"


def archive(**parts: bytes) -> bytes:
    """
    Build a ZIP archive from *parts*.

    In a part's name, two underscores mean a slash and one means a dot; ``types`` means
    ``[Content_Types].xml``.
    """
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w") as file:
        for name, content in parts.items():
            path = name.replace("__", "/").replace("_", ".")
            file.writestr(ZipInfo("[Content_Types].xml" if name == "types" else path), content)
    return out.getvalue()


def pdf(size: int, mark: str = "") -> bytes:
    """Return a PDF of *size* bytes. A different *mark* gives a different file."""
    return (PDF + mark.encode()).ljust(size, b"\n")
