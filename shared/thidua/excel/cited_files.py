"""The upload of the files that an imported event cites, before that event is queued."""

from collections.abc import Callable, Collection, Iterator
from contextlib import closing, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

from thidua.client.client import Client
from thidua.client.evidence import sha256_of
from thidua.client.file_limits import FileLimits
from thidua.client.holds import problem_reason
from thidua.client.uploads import EvidenceClient
from thidua.errors import RejectError, RetryError
from thidua.language import both, concat, join
lazy from thidua.client.identity import Identity
lazy from thidua.contracts import EventData

_UPLOAD_SECONDS: Final = 30


class CitedFileMissingError(RejectError):
    """An event cites a file that neither the site nor the folder has."""

    remedy = both(
        "Hãy chép tệp vào thư mục đó, hoặc tải lên bằng thidua evidence put, rồi chạy lại.",
        "Copy the file into that folder, or upload it with thidua evidence put, and run this again.",
    )

    def __init__(self, sha256: str, folder: Path) -> None:
        fault = both(
            f"tệp minh chứng này không có trên máy chủ và trong {folder}",
            f"this evidence file is neither on the site nor in {folder}",
        )
        super().__init__(concat(f"{sha256}: ", fault))


class CitedFilesRefusedError(RejectError):
    """The site would refuse files that a workbook names."""

    remedy = both(
        "Chưa có gì được nộp. Hãy thay các tệp đó rồi chạy lại.",
        "Nothing was sent. Replace those files, and run this again.",
    )


def check_named_files(settings: Identity, paths: Collection[Path]) -> None:
    """Raise :class:`CitedFilesRefusedError` for the files that the site would refuse. Offline, the default limits apply."""
    limits = FileLimits()
    if paths and "url" in settings.values:
        with suppress(RetryError), closing(settings.door()) as door:
            limits = FileLimits.of_site(door)
    faults = []
    for path in paths:
        with path.open("rb") as content:
            if refusal := limits.refusal(path.name, path.stat().st_size, content):
                faults.append(concat(f"{path.name}: ", problem_reason(refusal)))
    if faults:
        raise CitedFilesRefusedError(join("\n", faults))


@dataclass(frozen=True, slots=True)
class CitedFiles:
    """The files in *folder*. ``named`` has those that a workbook names, by hash; others are found by their content."""

    settings: Identity
    folder: Path
    named: dict[str, Path]
    on_upload: Callable[[Path], object]

    def store(self, subject: str, data: EventData, recorded: EventData | None) -> None:
        """
        Upload the files that *data* cites. Raise :class:`CitedFileMissingError`, or the errors of ``Client.upload``.

        A file that its *recorded* version cites too is uploaded only if the site lacks it, and may be missing.
        """
        kept = set(_hashes_in(recorded.model_dump())) if recorded else set()
        for sha256 in dict.fromkeys(_hashes_in(data.model_dump())):
            path = None if sha256 in kept else self.named.get(sha256)
            if path is None:
                if EvidenceClient.has_at(self.settings.url, sha256, self.settings.proof()):
                    continue
                path = self.named.get(sha256) or self._find(sha256)
            if path is not None:
                self.on_upload(path)
                if (
                    Client(self.settings, timeout=_UPLOAD_SECONDS).upload(path, subject).sha256
                    == sha256
                ):
                    continue
            if sha256 not in kept:
                raise CitedFileMissingError(sha256, self.folder)

    def _find(self, sha256: str) -> Path | None:
        for path in filter(lambda path: path.is_file(), self.folder.glob("*")):
            # A folder may hold other people's files, or ones that a program has locked.
            with suppress(OSError):
                if sha256_of(path) == sha256:
                    return path
        return None


def _hashes_in(values: dict[str, Any]) -> Iterator[str]:
    for part in (values, *values.get("marks", ())):
        for cited in part.get("evidence", ()):
            yield cited if isinstance(cited, str) else cited["sha256"]
