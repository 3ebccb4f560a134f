"""
The list of a log's checkpoint keys, oldest first, which exists once the first key has been replaced.

Nobody signs the list. It only offers keys to compare with a fingerprint on paper, and hints that a newer paper exists.
"""

from collections.abc import Iterable, Sequence
from contextlib import suppress
from itertools import takewhile
from pathlib import Path
from typing import Final

from thidua.atomic_files import write_whole
from thidua.file_presence import exists
from thidua.tlog.faults import ArchiveFaultError, ArchiveUnreadableError
from thidua.tlog.notes import MOST_NOTE_BYTES, NoteKey, read_note
from thidua.tlog.policy import Policy, write_policy
from thidua.tlog.tiles import read_inside

LOG_KEYS: Final = "log-keys"


def parse_log_keys(content: bytes) -> tuple[NoteKey, ...]:
    """Return the keys in a list. An invalid line is skipped, because whoever could add it could also omit the list."""
    keys = []
    for line in content.decode(errors="replace").split():
        with suppress(ArchiveFaultError):
            keys.append(NoteKey.parse(line))
    return tuple(keys)


def read_log_keys(folder: Path) -> tuple[NoteKey, ...]:
    """Return the keys that *folder* lists, or none if it has no readable list."""
    try:
        return parse_log_keys(read_inside(folder, LOG_KEYS, MOST_NOTE_BYTES))
    except ArchiveUnreadableError, ArchiveFaultError:
        return ()


def write_log_keys(keys: Iterable[NoteKey]) -> bytes:
    return "".join(f"{key.vkey}\n" for key in keys).encode()


def is_superseded(key: NoteKey, keys: Sequence[NoteKey]) -> bool:
    """Return whether *keys* lists a newer key after *key*."""
    return key in keys[:-1]


def names_key(note: bytes, key: NoteKey) -> bool:
    """Return whether a note has a signature line of *key*, without verifying it."""
    return any((line.name, line.key_id) == (key.name, key.id) for line in read_note(note)[1])


def update_policy_file(path: Path, policy: Policy, log_keys: Sequence[NoteKey]) -> None:
    """Save *policy* if there is no file. Otherwise only replace an earlier one of *log_keys*, because witnesses may have been added."""
    if not exists(path):
        write_whole(path, write_policy(policy).encode())
        return
    content = stored = path.read_bytes()
    for key in takewhile(lambda key: key != policy.log, log_keys):
        content = content.replace(key.vkey.encode(), policy.log.vkey.encode())
    if content != stored:
        write_whole(path, content)
