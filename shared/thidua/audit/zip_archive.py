"""Extraction of an archive from an untrusted ZIP file, which may have been unpacked and packed again."""

import re
import shutil
import zlib
from pathlib import Path
from typing import Final
from zipfile import BadZipFile, ZipFile

from thidua.language import both, concat, english
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.kept_notes import PACK, PACKED
from thidua.tlog.key_fingerprint import LOG_KEY
from thidua.tlog.log_keys import LOG_KEYS
from thidua.tlog.notes import MOST_NOTE_BYTES
from thidua.tlog.prints import FOLDER as PRINTS
from thidua.tlog.tiles import CHECKPOINT, ENTRIES, KEPT, TILES

_ARCHIVE_PATH: Final = re.compile(
    rf"{CHECKPOINT}|{LOG_KEY}|{LOG_KEYS}|({KEPT}|{PRINTS})/[0-9]{{12}}({re.escape(PACK)})?"
    rf"|{TILES}/({ENTRIES}|[0-7])/(x[0-9]{{3}}/){{0,5}}[0-9]{{3}}(\.p/[0-9]{{1,3}})?"
)
_MAX_FILE_BYTES: Final = PACKED * MOST_NOTE_BYTES


def extract_archive(source: Path, folder: Path) -> None:
    """Extract the archive's own files into the empty *folder*, ignoring enclosing folders and all other files."""
    try:
        with ZipFile(source) as packed:
            # Windows PowerShell separates the parts of a name with backslashes.
            members = [(member.filename.replace("\\", "/"), member) for member in packed.infolist()]
            prefix = _find_prefix(source, [name for name, _ in members])
            wanted = [
                (name.removeprefix(prefix), member)
                for name, member in members
                if name.startswith(prefix) and _ARCHIVE_PATH.fullmatch(name.removeprefix(prefix))
            ]
            if sum(member.file_size for _, member in wanted) > shutil.disk_usage(folder).free:
                fault = (
                    both("không đủ chỗ để giải nén vào", "no room to extract it into")
                    + f" {folder}"
                )
                raise ArchiveUnreadableError(str(source), fault)
            for path, member in wanted:
                target = folder / path
                if member.file_size > _MAX_FILE_BYTES or target.exists():
                    raise ArchiveFaultError(
                        path,
                        english(
                            "one file of a valid size", vi_alone="một tệp có kích thước hợp lệ"
                        ),
                        english("a larger one, or two", vi_alone="tệp lớn hơn hoặc hai tệp"),
                    )
                target.parent.mkdir(parents=True, exist_ok=True)
                with packed.open(member) as content, target.open("wb") as file:
                    shutil.copyfileobj(content, file)
    # RuntimeError covers encryption and unknown compression methods.
    except (BadZipFile, zlib.error, EOFError, RuntimeError, ValueError, OSError) as error:
        fault = concat(
            both("không phải thư mục hay tệp ZIP đọc được", "is no folder or readable ZIP file"),
            ": ",
            error,
        )
        raise ArchiveUnreadableError(str(source), fault) from None


def _find_prefix(source: Path, names: list[str]) -> str:
    prefixes = {
        name.removesuffix(CHECKPOINT) for name in names if name.rpartition("/")[2] == CHECKPOINT
    }
    if len(prefixes) != 1:
        fault = (
            both(
                "cần đúng một kho lưu",
                "must contain exactly one archive, has",
                vi_alone="cần đúng một kho lưu, tệp này có",
            )
            + f" {len(prefixes)}"
        )
        raise ArchiveUnreadableError(str(source), fault)
    return prefixes.pop()
