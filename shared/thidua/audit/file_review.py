"""Verification check V17: each file that an auditor supplies must match a hash that an event in the log refers to."""

import hashlib
import re
import stat
from collections.abc import Callable, Collection, Iterable, Mapping
from pathlib import Path
from typing import Final

from thidua.audit.caveats import Caveat, Severity, printable
from thidua.file_presence import is_dir, walk
from thidua.language import both
from thidua.os_errors import os_reason
from thidua.signing import payload_of
from thidua.tlog.faults import GivenFileUnreadableError
lazy from thidua.contracts import Event
lazy from thidua.log.entry import Entry

_HASH_VALUE: Final = re.compile(rb'"([0-9a-f]{64})"')
_HASH_NAME: Final = re.compile(r"[0-9a-f]{64}")


def hash_files(paths: Iterable[Path]) -> dict[Path, str]:
    """Return the SHA-256 of each file, and of every file in each folder."""
    hashes: dict[Path, str] = {}
    for given in paths:
        try:
            files = _list_regular_files(given) if is_dir(given) else [given]
        except OSError as error:
            raise GivenFileUnreadableError(str(error.filename or given), os_reason(error)) from None
        if not files:
            raise GivenFileUnreadableError(str(given), both("thư mục trống", "the folder is empty"))
        for path in files:
            try:
                with path.open("rb") as file:
                    hashes[path] = hashlib.file_digest(file, "sha256").hexdigest()
            except OSError as error:
                raise GivenFileUnreadableError(str(path), os_reason(error)) from None
    return hashes


def _list_regular_files(folder: Path) -> list[Path]:
    # Unlike is_file, stat also raises for a link whose target is gone.
    return [path for path in walk(folder) if stat.S_ISREG(path.stat().st_mode)]


class FileReview:
    """A reviewer that looks for the hashes of the given files in recorded events."""

    def __init__(self, hashes: Mapping[Path, str], report: Callable[[Caveat], None]) -> None:
        self.passed = 0
        self._hashes = hashes
        self._report = report
        self._wanted = {digest.encode() for digest in hashes.values()}
        self._cited: set[bytes] = set()
        self._stored: set[bytes] = set()

    def observe(self, entry: Entry, event: Event) -> None:
        """Note which of the auditor's files an accepted event refers to."""
        cited = self._wanted.intersection(_HASH_VALUE.findall(payload_of(entry.jws or b"")))
        # The operator holds the services' keys and could announce any file with them.
        (self._stored if event.source.startswith("/services/") else self._cited).update(cited)

    def finish(self, papers: Collection[Path | None]) -> set[Path]:
        """
        Report each file that no publisher's event refers to, or whose content differs from the hash in its name.

        No event needs to cite the product's own *papers*, so return those that none does instead of reporting them.
        """
        uncited = set()
        for path, digest in self._hashes.items():
            severity = Severity.FAILURE
            if _HASH_NAME.fullmatch(path.name) and path.name != digest:
                vi = "nội dung khác mã băm trong tên tệp"
                en = "the content differs from the hash in the file's name"
            elif digest.encode() in self._cited:
                self.passed += 1
                continue
            elif digest.encode() in self._stored:
                severity = Severity.WARNING
                vi = "máy chủ ghi là đã lưu, nhưng không bên gửi nào dẫn tệp này"
                en = "the server says that it stored the file, but no publisher cites it"
            elif path in papers:
                uncited.add(path)
                continue
            else:
                vi = f"sổ không dẫn tệp nào có mã băm {digest}"
                en = "no event cites a file with this hash: the file was changed, or is another one"
            name = printable(str(path)[-80:])
            self._report(Caveat("file-not-cited", "V17", None, f"{name}: {vi}", en, (), severity))
        return uncited
