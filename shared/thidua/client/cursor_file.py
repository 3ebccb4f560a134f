"""The file in which a consumer keeps its cursor between runs."""

import os
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from thidua.atomic_files import write_whole
from thidua.errors import RejectError
from thidua.language import both, concat
from thidua.operating_system import locked
from thidua.os_errors import os_reason
from thidua.ownership import create_for_folder_owner
from thidua.text_files import as_utf8


class CursorFileError(RejectError):
    """The cursor file is empty, or cannot be read."""

    remedy = both(
        "Tệp này cần chứa con trỏ của sự kiện cuối cùng đã xử lý, hoặc 0 để đọc từ đầu. Nếu chưa có tệp, chương trình sẽ tự tạo.",
        "The file must hold the cursor of the last handled event, or 0 to read from the start. A missing one is created.",
    )

    def __init__(self, path: Path, fault: str) -> None:
        super().__init__(concat(f"{path}: ", fault))


class CursorFile:
    """
    A file that holds a cursor. If *path* is a link, its target is used, so that the link stays.

    A second line, ``printed``, is the later cursor up to which the consumer may have had events.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self._target = Path(os.path.realpath(path))
        self.printed: str | None = None

    def read(self, default: str) -> str:
        """Return the cursor, or *default* if the file is missing. Raise :class:`CursorFileError`."""
        try:
            content = self._target.read_bytes()
        except FileNotFoundError:
            return default
        except OSError as error:
            raise CursorFileError(self.path, os_reason(error)) from None
        cursor, _, printed = as_utf8(content).decode(errors="replace").strip().partition("\n")
        self.printed = printed.strip() or None
        # Starting from the default could repeat or skip every event since the last run.
        if not cursor:
            empty = both(
                "tệp con trỏ đang trống; hãy ghi con trỏ vào, hoặc xóa tệp",
                "the cursor file is empty; write a cursor into it, or delete it",
            )
            raise CursorFileError(self.path, empty)
        return cursor.strip()

    def write(self, cursor: str, printed: str | None = None) -> None:
        text = cursor if printed is None else f"{cursor}\n{printed}"
        write_whole(self._target, text.encode())
        self.printed = printed

    @contextmanager
    def claimed(self, warn: Callable[[str], object]) -> Iterator[None]:
        """Mark the file as in use, and *warn* if another process has. That one may be about to stop, so both go on."""
        lock = self._target.with_name(f"{self._target.name}.lock")
        with ExitStack() as stack:
            try:
                create_for_folder_owner(lock)
                stack.enter_context(locked(lock, wait=False))
            except BlockingIOError:
                shared = both(
                    "một tiến trình khác đang dùng tệp con trỏ này, nên sự kiện có thể bị xử lý hai lần hoặc bị bỏ sót; mỗi tiến trình cần một tệp riêng",
                    "another process uses this cursor file, so events can be handled twice or missed; give each process its own",
                )
                warn(concat(f"{self.path}: ", shared))
            except OSError:
                pass  # Some network folders have no locks, and the cursor works without.
            yield
