"""The reading of an auditor's papers: Word and Excel files of the product, and pictures or texts of their QR codes."""

import base64
import hashlib
import io
import re
import stat
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Final, NamedTuple

lazy import zxingcpp  # an optional dependency
lazy from PIL import Image  # an optional dependency

from thidua.audit.caveats import printable
from thidua.audit.office_package import Line, Package
from thidua.audit.sheet_lines import read_sheet_lines
from thidua.audit.word_lines import read_word_lines
from thidua.client.receipt_files import files_in
from thidua.excel.container import MAX_FILE, bounded, unpacked
from thidua.excel.faults import SheetCode, WorkbookError
from thidua.language import both, concat
from thidua.os_errors import os_reason
from thidua.text_files import as_utf8

_OFFICE_SUFFIXES: Final = (".docx", ".xlsx")
_OTHER_OFFICE_SUFFIXES: Final = (".doc", ".xls", ".odt", ".ods", ".rtf")
_MAX_PIXELS: Final = 16_000_000
"""The number of pixels that are decoded from all the pictures of one file."""
_CODE: Final = re.compile(r"(\S{1,128}) ([1-9][0-9]{0,14}) ([A-Za-z0-9+/]{43}=)")
_WORDS_PER_CODE: Final = 3
_PRINTED_CHECKPOINT: Final = re.compile(
    r"(?:Điểm niêm của|Mã xác nhận của sổ) (\S{1,128}): ([1-9][0-9]{0,14}) ·((?: [0-9a-f]{4}){5})"
)
"""Releases 0.1.0 and 0.2.0 printed the beginning of the root instead of a QR code."""
_FOOTER: Final = "lập từ sổ thi đua"
_CERTIFICATE: Final = {"bottom": "850", "left": "850", "header": "0", "footer": "0"}
"""A certificate is printed on a blank, so it has no footer and is known only by its margins."""
_PICTURE_SUFFIXES: Final = (".png", ".jpg", ".jpeg")
_PICTURE_SIGNATURES: Final = (b"\x89PNG", b"\xff\xd8\xff")
_OTHER_FORMAT: Final = both(
    "không đọc định dạng này; hãy mở rồi lưu lại thành .docx hoặc .xlsx",
    "this format is not read; open the file, and save it as .docx or .xlsx",
)
_ADVICE_BY_SUFFIX: Final = {
    ".pdf": both(
        "không đọc tệp PDF; hãy xin tệp Word, hoặc chụp trang có mã QR thành ảnh PNG, JPEG",
        "a PDF is not read; ask for the Word file, or save the page with the QR code as a PNG or JPEG",
    ),
    **dict.fromkeys(_OTHER_OFFICE_SUFFIXES, _OTHER_FORMAT),
    ".zip": both(
        "không đọc tệp ZIP; hãy giải nén vào thư mục tài liệu",
        "a ZIP file is not read; unpack it into the folder of evidence",
    ),
}
_IS_CERTIFICATE: Final = both(
    "bằng khen, giấy khen không có mã QR; hãy so bằng mắt với quyết định tặng thưởng",
    "a certificate has no QR code; compare it with the award's decision by eye",
)
_NO_CODE_IN_PICTURE: Final = both(
    "không thấy mã QR của sổ; hãy chụp gần mã đó, thành ảnh không quá 16 triệu điểm ảnh",
    "no QR code of a log was found; photograph the code from nearby, with at most 16 megapixels",
)
_NEEDS_EXTRA: Final = both("cần cài thidua[papers]", "this needs thidua[papers]")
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
    lines: tuple[Line, ...]
    digest: bytes
    is_of_product: bool
    is_certificate: bool


@dataclass(frozen=True, slots=True)
class Paper:
    """A paper that an auditor holds. Without a ``checkpoint``, ``fault`` gives the reason."""

    name: str
    checkpoint: PaperCheckpoint | None = None
    content: Content | None = None
    fault: str = ""
    attachment: Path | None = None
    """The path, if it was given as a file that the log should cite. It then counts as a paper only if no event does."""
    is_unopened: bool = False
    """Whether the file could not be opened, so that its format is not the cause."""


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
        if not path.is_dir():
            papers += read_paper_file(path, path.name)
            continue
        files, found = list_evidence(path)
        found += [
            paper
            for file in filter(is_paper_file, files)
            for paper in read_paper_file(file, file.relative_to(path).as_posix())
        ]
        papers += found
        if not found:
            fault = both("thư mục không có văn bản nào", "the folder has no paper")
            papers.append(Paper(printable(str(item)), fault=fault))
    return papers


def list_evidence(folder: Path) -> tuple[list[Path], list[Paper]]:
    """Return the files in *folder* and below it, and a paper with a fault for each folder that cannot be listed."""
    unopened: list[Paper] = []

    def add(path: Path, error: OSError) -> None:
        unopened.append(Paper(printable(str(path), 200), fault=os_reason(error)))

    files = files_in(folder, add)
    # Following such links could lead round in a circle. A link that cannot be examined is named when it is read.
    links = [path for path in files if path.is_dir()]
    fault = both(
        "là liên kết tới thư mục; hãy chép chính thư mục đó vào đây",
        "it is a link to a folder; copy the folder itself here",
    )
    unopened += [Paper(printable(str(path), 200), fault=fault) for path in links]
    return [path for path in files if path not in links], unopened


def _is_copy(path: Path) -> bool:
    """Return whether a file has a format into which offices scan, convert or pack their papers."""
    return path.suffix.lower() in {*_PICTURE_SUFFIXES, *_ADVICE_BY_SUFFIX}


def is_paper_file(path: Path) -> bool:
    """Return whether a file among others is meant as a paper, even if its checkpoint is damaged, or may be one."""
    try:
        if not stat.S_ISREG(path.stat().st_mode):
            return False
        if path.suffix.lower() in _OFFICE_SUFFIXES or _is_copy(path):
            return True
        return bool(re.match(rb"\s*[!-~]+[./][!-~]+\s+[0-9]+\s", as_utf8(_read_start(path))[:256]))
    except OSError:
        return True


def find_papers_among_attachments(paths: Iterable[Path]) -> list[Paper]:
    """Return the files that look like papers of the product."""
    papers = []
    for path in filter(Path.is_file, paths):
        paper = read_paper_file(path, path.name)[0]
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


def read_paper_file(path: Path, name: str) -> list[Paper]:
    """Return the papers that a file holds, or one with the reason why it has none."""
    papers = _read_checkpoints(path, name)
    advice = _ADVICE_BY_SUFFIX.get(path.suffix.lower())
    if advice and papers[0].fault and not papers[0].is_unopened:
        return [replace(papers[0], fault=advice)]
    return papers


def _read_checkpoints(path: Path, name: str) -> list[Paper]:
    name = printable(name, 200)
    try:
        raw = bounded(_read_start(path))
        if raw.startswith(b"PK"):
            return [_read_office_file(name, unpacked(raw))]
    except FileNotFoundError as error:
        fault = concat(os_reason(error), "; ", _NO_CODE)
        return [Paper(printable(str(path), 200), fault=fault, is_unopened=True)]
    except OSError as error:
        return [Paper(name, fault=os_reason(error), is_unopened=True)]
    except WorkbookError as error:
        if error.fault.code is SheetCode.FILE_TOO_LARGE:
            return [
                Paper(
                    name,
                    fault=both(
                        "tệp quá lớn; giới hạn là 5 MB", "the file is too large; the limit is 5 MB"
                    ),
                )
            ]
        fault = both("tệp bị hỏng hoặc không an toàn", "the file is damaged or unsafe")
        return [Paper(name, fault=fault)]
    if raw.startswith(_PICTURE_SIGNATURES):
        return _read_picture(name, raw)
    checkpoints = parse_codes(as_utf8(raw).decode(errors="replace"))
    return [Paper(name, one) for one in checkpoints] or [Paper(name, fault=_NO_CODE)]


def _read_picture(name: str, raw: bytes) -> list[Paper]:
    try:
        checkpoints = sorted(_scan_pictures([raw]))
    except ImportError:
        return [Paper(name, fault=_NEEDS_EXTRA)]
    return [Paper(name, one) for one in checkpoints] or [Paper(name, fault=_NO_CODE_IN_PICTURE)]


def _read_office_file(name: str, parts: Mapping[str, bytes]) -> Paper:
    content = read_content(parts)
    try:
        checkpoints = _scan_pictures(part for path, part in parts.items() if "/media/" in path)
    except ImportError:
        return Paper(name, content=content, fault=_NEEDS_EXTRA)
    if not checkpoints:
        for origin, size, root in _PRINTED_CHECKPOINT.findall(
            "\n".join(line.text for line in content.lines)
        ):
            checkpoints.add(PaperCheckpoint(origin, int(size), bytes.fromhex(root)))
    if not checkpoints and content.is_certificate:
        return Paper(name, content=content, fault=_IS_CERTIFICATE)
    if not checkpoints:
        return Paper(name, content=content, fault=_NO_CHECKPOINT)
    if len(checkpoints) > 1:
        fault = both("có nhiều mã xác nhận khác nhau", "it has several different checkpoints")
        return Paper(name, content=content, fault=fault)
    return Paper(name, checkpoints.pop(), content)


def _scan_pictures(pictures: Iterable[bytes]) -> set[PaperCheckpoint]:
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
    digest = hashlib.sha256()
    for path, part in sorted(parts.items()):
        if not path.startswith("docProps/"):
            digest.update(path.encode() + b"\0" + hashlib.sha256(part).digest())
    package = Package(parts)
    main = package.first_related("", "officeDocument")
    root = package.tree(main)
    ending = "docx"
    read_lines = read_word_lines
    if root.tag == "workbook":
        ending = "xlsx"
        read_lines = read_sheet_lines
    try:
        lines = read_lines(package, main)
    except RecursionError:
        raise WorkbookError(SheetCode.FILE_UNSAFE, "XML", "") from None
    has_footer = any(_FOOTER in line.text.lower() for line in lines)
    has_margins = any(_CERTIFICATE.items() <= one.attrib.items() for one in root.iter("pgMar"))
    is_of_product = has_footer or has_margins or "danh-muc.docx" in parts
    return Content(
        ending, tuple(lines), digest.digest(), is_of_product, has_margins and not has_footer
    )
