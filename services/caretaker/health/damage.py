"""Damaged files: how a start describes them, and the warnings that they leave in the status."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from services.common.installation.suggestions import FOLDER, Installation, with_commands
from thidua.errors import StopError
from thidua.file_presence import may_exist
from thidua.language import both, concat, join

DAMAGED: Final = "damaged"
"""The folder that keeps the files that a repair has replaced."""
WARNINGS_FILE: Final = "warnings.txt"
"""The file in that folder with the warnings of the latest start, one on each line."""
NOTHING: Final = both("không mất gì", "nothing")


@dataclass(frozen=True, slots=True)
class Damage:
    """
    A missing or damaged file, and the function that repairs it.

    ``loss`` tells the operator what the repair would lose. If it is ``None``, a start repairs the file without
    asking. ``needs_keys`` means that the repair reads the operator's copy of the keys. ``is_lost`` marks the log,
    its keys or its settings as gone altogether, which is for ``recover``.
    """

    path: Path
    repair: Callable[[], object]
    loss: str | None = None
    fault: str = ""
    needs_keys: bool = False
    is_lost: bool = False

    def __str__(self) -> str:
        state = (
            both("bị hỏng", "is damaged")
            if may_exist(self.path)
            else both("không còn", "is missing")
        )
        return concat(f"{self.path}: ", self.fault or state)


class DamagedDataError(StopError):
    """The system cannot start until the operator has repaired some files."""

    def __init__(self, found: Sequence[Damage], installation: Installation) -> None:
        lines = (
            concat(item, "\n  ", both("Khi sửa sẽ mất", "the repair loses"), ": ", item.loss)
            for item in found
        )
        super().__init__(join("\n", lines))
        advice = both(
            "Tìm nguyên nhân, chạy lệnh sau rồi khởi động lại.",
            "Find the cause, run this command, and start again.",
        )
        needs_keys = any(item.needs_keys for item in found)
        if needs_keys:
            advice += concat(f"\n{FOLDER}: ", both("bản sao khóa", "your copy of the keys"))
            command = installation.replace_keys_command()
            without_copy = both(
                "Nếu khóa của dịch vụ không còn bản sao nào, hãy thay khóa:",
                "If no copy has a service's key, replace the keys:",
            )
            advice = concat(with_commands(without_copy, command), "\n", advice)
        if all(item.is_lost for item in found):
            command = installation.recover_command(*([FOLDER] if needs_keys else []))
        elif needs_keys and installation.is_compose:
            advice += " (deploy/backup-keys)"
            command = installation.repair_command("--keys", f"/keys/{FOLDER}")
        else:
            command = installation.repair_command(*(["--keys", FOLDER] if needs_keys else []))
        self.remedy = with_commands(advice, command)


class NoIntactCopyError(StopError):
    """A repair has found nothing to replace a damaged file with."""

    remedy = (
        both(
            "Hãy nêu bản sao khóa bằng --keys, hoặc bản sao lưu bằng --backup. Nếu không có:",
            "Name a copy of the keys with --keys, or a backup with --backup. If there is none:",
        )
        + " docs/operate/recover.md, Damaged files"
    )

    def __init__(self, path: Path) -> None:
        super().__init__(
            f"{path}: "
            + both("không thấy bản còn nguyên của sổ này", "no intact copy from this log was found")
        )


def damage_folders(installation: Installation) -> list[Path]:
    """Return the folders that keep damaged files. Redis's container can write only to its own volume."""
    if installation.data:
        return [Path(installation.data, DAMAGED)]
    return [Path("/", DAMAGED), Path("/redis", DAMAGED)] if installation.is_compose else []


def damage_warnings(installation: Installation) -> Iterator[str]:
    """Yield the warnings of the latest start, and one for the damaged files that are kept."""
    kept = []
    for folder in damage_folders(installation):
        with suppress(OSError):
            kept += [str(path) for path in sorted(folder.iterdir()) if path.name != WARNINGS_FILE]
            yield from (folder / WARNINGS_FILE).read_text("utf-8", "replace").splitlines()
    if kept:
        yield with_commands(
            both(
                "đã thay tệp hỏng; hãy kiểm tra ổ đĩa rồi xóa bản giữ lại",
                "damaged files were replaced; check the disk, then delete the kept copies",
            )
            + f": {', '.join(kept)}",
            installation.repair_command("--clear"),
        )
