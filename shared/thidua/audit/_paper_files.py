"""The reading of an auditor's papers: Word and Excel files of the product, and the text of their QR codes."""

from __future__ import annotations

import base64
import hashlib
import io
import re
from dataclasses import dataclass, replace
from pathlib import Path
from typing import TYPE_CHECKING, Final, NamedTuple
from xml.parsers import expat

from thidua._language import both, concat
from thidua._os_errors import os_reason
from thidua.audit._caveats import printable
from thidua.excel.container import MAX_FILE, bounded, unpacked
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.excel.scanning import parse_xml
from thidua.text_files import as_utf8

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

_OFFICE_SUFFIXES: Final = (".docx", ".xlsx")
_MAX_PIXELS: Final = 16_000_000
"""The number of pixels that are decoded from all the pictures of one file."""
_CODE: Final = re.compile(r"(\S{1,128}) ([1-9][0-9]{0,14}) ([A-Za-z0-9+/]{43}=)")
_WORDS_PER_CODE: Final = 3
_PRINTED_CHECKPOINT: Final = re.compile(
    r"(?:Điểm niêm của|Mã xác nhận của sổ) (\S{1,128}): ([1-9][0-9]{0,14}) ·((?: [0-9a-f]{4}){5})"
)
"""Releases 0.1.0 and 0.2.0 printed the beginning of the root instead of a QR code."""
_FOOTER: Final = "lập từ sổ thi đua"
_CERTIFICATE: Final = b'w:bottom="850" w:left="850" w:header="0" w:footer="0"'
"""A certificate is printed on a blank, so it has no footer and is known only by its margins."""
_TEXT_PART: Final = re.compile(r"word/(document|footer\d*)\.xml|xl/worksheets/[^/]+\.xml")
_NO_CHECKPOINT: Final = both("không thấy mã QR của sổ", "no QR code of a log was found")
_NO_CODE: Final = both(
    "không phải tệp Word, Excel hay nội dung mã QR (tên sổ, số mục, mã băm)",
    "it is no Word or Excel file, nor the text of a QR code (the log's name, size and root)",
)


class PaperCheckpoint(NamedTuple):
    """The unsigned checkpoint on a paper. ``root`` is the whole hash, or as much of it as was printed."""

    origin: str
    size: int
    root: bytes


class Content(NamedTuple):
    """
    What an office file shows.

    ``digest`` covers everything but the file's properties, because a style or a picture can hide a figure too.
    """

    ending: str
    title: str
    lines: tuple[str, ...]
    digest: bytes
    is_of_product: bool


@dataclass(frozen=True, slots=True)
class Paper:
    """A paper that an auditor holds. Without a ``checkpoint``, ``fault`` gives the reason."""

    name: str
    checkpoint: PaperCheckpoint | None = None
    content: Content | None = None
    fault: str = ""
    attachment: Path | None = None
    """The path, if it was given as a file that the log should cite. It then counts as a paper only if no event does."""


def read_papers(given: Iterable[str | Path]) -> list[Paper]:
    """Read files, the papers in folders, and texts of QR codes. What is unreadable becomes a paper with a fault."""
    papers: list[Paper] = []
    for item in given:
        if checkpoints := parse_codes(str(item)):
            papers += [Paper(f"QR {one.size}", one) for one in checkpoints]
            continue
        if not item:
            # As a path, it would be the working folder.
            papers.append(Paper("QR", fault=_NO_CODE))
            continue
        path = Path(item)
        try:
            if not path.is_dir():
                papers += _read_file(path, path.name)
                continue
            files = [file for file in sorted(path.rglob("*")) if is_paper_file(file)]
        except OSError as error:
            papers.append(Paper(printable(str(item)), fault=os_reason(error)))
            continue
        for file in files:
            papers += _read_file(file, file.relative_to(path).as_posix())
        if not files:
            fault = both("thư mục không có văn bản nào", "the folder has no paper")
            papers.append(Paper(printable(str(item)), fault=fault))
    return papers


def is_paper_file(path: Path) -> bool:
    """Return whether a file among others is meant as a paper, even if its checkpoint is damaged."""
    # Word keeps a lock file with this prefix beside an open document.
    if not path.is_file() or path.name.startswith("~$"):
        return False
    if path.suffix.lower() in _OFFICE_SUFFIXES:
        return True
    try:
        return bool(re.match(rb"\s*[!-~]+[./][!-~]+\s+[0-9]+\s", as_utf8(_read_start(path))[:256]))
    except OSError:
        return False


def find_papers_among_attachments(paths: Iterable[Path]) -> list[Paper]:
    """Return the files that look like papers of the product."""
    papers = []
    for path in filter(Path.is_file, paths):
        paper = _read_file(path, path.name)[0]
        if paper.content is not None and (paper.checkpoint or paper.content.is_of_product):
            papers.append(replace(paper, attachment=path))
    return papers


def parse_codes(text: str) -> list[PaperCheckpoint]:
    """Parse the texts of one or more QR codes; return none if any is malformed. Scanners differ in their line breaks."""
    words = text.split()
    checkpoints = []
    for first in range(0, len(words), _WORDS_PER_CODE):
        found = _CODE.fullmatch(" ".join(words[first : first + _WORDS_PER_CODE]))
        if found is None:
            return []
        checkpoints.append(PaperCheckpoint(found[1], int(found[2]), base64.b64decode(found[3])))
    return checkpoints


def _read_start(path: Path) -> bytes:
    with path.open("rb") as file:
        return file.read(MAX_FILE + 1)


def _read_file(path: Path, name: str) -> list[Paper]:
    name = printable(name, 200)
    try:
        raw = bounded(_read_start(path))
        if raw.startswith(b"PK"):
            return [_read_office_file(name, unpacked(raw))]
    except FileNotFoundError as error:
        return [Paper(printable(str(path), 200), fault=concat(os_reason(error), "; ", _NO_CODE))]
    except OSError as error:
        return [Paper(name, fault=os_reason(error))]
    except WorkbookError as error:
        if error.fault.code is SheetCode.FILE_TOO_LARGE:
            return [Paper(name, fault=both("tệp quá lớn", "the file is too large"))]
        fault = both("tệp bị hỏng hoặc không an toàn", "the file is damaged or unsafe")
        return [Paper(name, fault=fault)]
    checkpoints = parse_codes(as_utf8(raw).decode(errors="replace"))
    return [Paper(name, one) for one in checkpoints] or [Paper(name, fault=_NO_CODE)]


def _read_office_file(name: str, parts: Mapping[str, bytes]) -> Paper:
    content = read_content(parts)
    try:
        checkpoints = _scan_pictures(part for path, part in parts.items() if "/media/" in path)
    except ImportError:
        fault = both("cần cài thidua[papers]", "this needs thidua[papers]")
        return Paper(name, content=content, fault=fault)
    if not checkpoints:
        for origin, size, root in _PRINTED_CHECKPOINT.findall("\n".join(content.lines)):
            checkpoints.add(PaperCheckpoint(origin, int(size), bytes.fromhex(root)))
    if not checkpoints:
        return Paper(name, content=content, fault=_NO_CHECKPOINT)
    if len(checkpoints) > 1:
        fault = both("có nhiều mã xác nhận khác nhau", "it has several different checkpoints")
        return Paper(name, content=content, fault=fault)
    return Paper(name, checkpoints.pop(), content)


def _scan_pictures(pictures: Iterable[bytes]) -> set[PaperCheckpoint]:
    import zxingcpp  # noqa: PLC0415 - an optional dependency
    from PIL import Image  # noqa: PLC0415 - an optional dependency

    too_large = (Image.DecompressionBombError, Image.DecompressionBombWarning)
    checkpoints: set[PaperCheckpoint] = set()
    pixels_left = _MAX_PIXELS
    for picture in sorted(pictures, key=len):
        try:
            with Image.open(io.BytesIO(picture), formats=("PNG", "JPEG")) as image:
                if image.width * image.height > pixels_left:
                    continue
                pixels_left -= image.width * image.height
                codes = zxingcpp.read_barcodes(image.convert("L"))
        except (OSError, ValueError, SyntaxError, *too_large):
            # An office may have added any picture, such as its seal.
            continue
        for code in codes:
            checkpoints.update(parse_codes(code.text))
    return checkpoints


def read_content(parts: Mapping[str, bytes]) -> Content:
    """Return what the unpacked *parts* of a Word or Excel file show; raise ``WorkbookError`` for unsafe XML."""
    strings = _read_lines(parts.get("xl/sharedStrings.xml"), {})
    shared = {str(number): text for number, text in enumerate(strings)}
    digest = hashlib.sha256()
    lines: list[str] = []
    for path, part in sorted(parts.items()):
        if not path.startswith("docProps/"):
            digest.update(path.encode() + b"\0" + hashlib.sha256(part).digest())
        if _TEXT_PART.fullmatch(path):
            lines += filter(None, _read_lines(part, shared))
    title = "".join(_read_lines(parts.get("docProps/core.xml"), {}))
    ending = "xlsx" if "xl/workbook.xml" in parts else "docx"
    has_footer = any(_FOOTER in line.lower() for line in lines)
    is_certificate = _CERTIFICATE in parts.get("word/document.xml", b"")
    is_dossier = "danh-muc.docx" in parts
    is_of_product = has_footer or is_certificate or is_dossier
    return Content(ending, title, tuple(lines), digest.digest(), is_of_product)


def _read_lines(part: bytes | None, shared: Mapping[str, str]) -> list[str]:
    if part is None:
        return []
    reader = _LineReader(shared)
    parser = expat.ParserCreate()
    parser.buffer_text = True
    parser.StartElementHandler = reader.start
    parser.EndElementHandler = reader.end
    parser.CharacterDataHandler = reader.text
    parse_xml(part, parser)
    return reader.lines


class _LineReader:
    """The expat handlers that collect a line for each paragraph, table row, shared string and title."""

    def __init__(self, shared: Mapping[str, str]) -> None:
        self.lines: list[str] = []
        self._shared = shared
        self._pieces: list[str] = []
        self._element = ""
        self._in_row = False
        self._is_shared = False
        # Cells can repeat one long shared string, so the text may be far longer than the file.
        self._shared_left = MAX_FILE // 10

    def start(self, tag: str, attributes: dict[str, str]) -> None:
        self._element = tag.rpartition(":")[2]
        if self._element == "tr":
            self._in_row = True
        elif self._element == "c":
            self._is_shared = attributes.get("t") == "s"

    def text(self, data: str) -> None:
        if self._element == "v" and self._is_shared:
            string = self._shared.get(data, "")[: self._shared_left]
            self._shared_left -= len(string)
            self._pieces.append(string)
        elif self._element in {"t", "v", "title"}:
            self._pieces.append(data)

    def end(self, tag: str) -> None:
        name = tag.rpartition(":")[2]
        self._element = ""
        if name in {"c", "br"} or (name == "p" and self._in_row):
            self._pieces.append(" ")
        elif name in {"p", "tr", "row", "si", "title"}:
            self.lines.append(" ".join("".join(self._pieces).split()))
            self._pieces.clear()
            self._in_row = False
