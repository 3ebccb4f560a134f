"""The check of Redis's append-only files: a manifest, a base file, and the commands since that was written."""

import os
import re
import shutil
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import BinaryIO, Final

from services.caretaker.health.damage import Damage
from services.tools.installation.stores import Stores, last_bytes, read_or_empty
from thidua.file_presence import exists, glob
from thidua.language import both

REDIS_LOSS: Final = both(
    "những gì chỉ có trong Redis: bản nháp, sự kiện chờ xét và, nếu không có điểm chốt, các mục chưa niêm phong (thường là giây cuối)",
    "what only Redis held: drafts, undecided events and, without a commit point, unsealed entries (usually the last second)",
)
_MANIFEST_LINE: Final = re.compile(r"^file (\S+) seq \d+ type ([bhi])[ \w]*\n", re.MULTILINE)
_CHUNK: Final = 2**16


def check_redis_files(stores: Stores) -> Iterator[Damage]:
    """Yield the damage that would stop Redis, or make it overwrite its commands."""
    # Redis 6.2 has only this file. A later version moves it into the folder.
    single = stores.root / "redis" / "appendonly.aof"
    if exists(single):
        yield from _check_commands(stores, single, partial(stores.set_aside, single))
    folder = stores.root / "redis" / "appendonlydir"
    manifest = folder / "appendonly.aof.manifest"
    start_empty = partial(_start_empty, stores, folder)
    files = _listed_files(manifest)
    if not files:
        bases = glob(folder, "appendonly.aof.*.base.*")
        increments = glob(folder, "appendonly.aof.*.incr.aof")
        if not increments and not exists(manifest):
            return
        # An interrupted rewrite leaves more files, and only the manifest knew which of them count.
        if len(bases) != 1 or len(increments) != 1:
            yield Damage(manifest, start_empty, REDIS_LOSS)
            return
        files = [*bases, *increments]
        yield Damage(manifest, partial(stores.replace, manifest, _format_manifest(files)))
    *earlier, last = files
    for path in earlier:
        if not _is_whole(path):
            yield Damage(path, start_empty, REDIS_LOSS)
            return
    yield from _check_commands(stores, last, start_empty)


def _check_commands(
    stores: Stores, path: Path, start_empty: Callable[[], None]
) -> Iterator[Damage]:
    length = _length_of_whole_writes(path) if exists(path) else None
    if length is None:
        yield Damage(path, start_empty, REDIS_LOSS)
    # Under Compose Redis may be running, so deploy/redis/start cuts the file, by the same rule.
    elif length < path.stat().st_size and not stores.installation.is_compose:
        yield Damage(path, partial(_cut, stores, path, length))


def _listed_files(manifest: Path) -> list[Path]:
    """Return the files that Redis would load, in order, or none if the manifest is incomplete."""
    text = read_or_empty(manifest).decode(errors="replace")
    lines = _MANIFEST_LINE.findall(text)
    if not lines or lines[-1][1] != "i" or _MANIFEST_LINE.sub("", text):
        return []
    return [manifest.with_name(name) for name, kind in lines if kind != "h"]


def _format_manifest(files: list[Path]) -> bytes:
    lines = []
    for path in files:
        _, _, number, kind, _ = path.name.split(".")
        lines.append(f"file {path.name} seq {number} type {kind[0]}\n")
    return "".join(lines).encode()


def _is_whole(path: Path) -> bool:
    if not exists(path):
        return False
    with path.open("rb") as file:
        is_snapshot = file.read(6).startswith((b"REDIS", b"VALKEY"))
    if path.suffix == ".rdb":
        # A snapshot ends with this byte and a checksum of eight bytes.
        return is_snapshot and last_bytes(path, 9).startswith(b"\xff")
    # A file that Redis 6 wrote may hold a snapshot followed by commands.
    return is_snapshot or _length_of_whole_writes(path) == path.stat().st_size


def _length_of_whole_writes(path: Path) -> int | None:
    """
    Return where the last complete command or transaction ends, or ``None`` if cutting there could lose more than one write.

    Redis never acknowledged a write that is unfinished. But its loader may drop only the last command and leave
    the ``MULTI``, and the start after that would run the torn half together with the next transaction.
    """
    whole = 0
    is_in_transaction = False
    with path.open("rb") as file:
        for name in _command_names(file, _length_without_zeros(path)):
            if name is None or (name == b"MULTI" and is_in_transaction):
                return None
            is_in_transaction = name == b"MULTI" or (is_in_transaction and name != b"EXEC")
            if not is_in_transaction:
                whole = file.tell()
        file.seek(whole)
        return None if _may_hold_several_writes(file) else whole


def _command_names(file: BinaryIO, length: int) -> Iterator[bytes | None]:
    """Yield the name of each complete command in the first *length* bytes, and ``None`` for anything that is no command."""
    name, arguments = b"", 0
    while line := file.readline(min(_CHUNK, length - file.tell())):
        if not line.startswith(b"$" if arguments else (b"*", b"#")):
            yield None
        elif line.startswith(b"#") or (file.tell() == length and not line.endswith(b"\n")):
            continue
        elif not line[1:-2].isdigit():
            yield None
        elif not arguments:
            name, arguments = b"", int(line[1:])
        else:
            end = file.tell() + int(line[1:]) + len(b"\r\n")
            if end > length:
                return
            name = name or file.readline(_CHUNK).rstrip().upper()
            file.seek(end)
            arguments -= 1
            if not arguments:
                yield name


def _may_hold_several_writes(rest: BinaryIO) -> bool:
    """
    Return whether the unfinished end of a file has signs of a later write.

    It is read as lines, because a damaged length makes all that follows look like one argument. Redis begins
    with ``SELECT`` after each start, so the commands after that may have been acknowledged one by one.
    """
    seen = set()
    for line in map(bytes.upper, rest):
        if line == b"EXEC\r\n" or (line.startswith(b"*") and b"SELECT\r\n" in seen):
            return True
        if line in (b"MULTI\r\n", b"SELECT\r\n"):
            if line in seen:
                return True
            seen.add(line)
    return False


def _length_without_zeros(path: Path) -> int:
    with path.open("rb") as file:
        for start in reversed(range(0, path.stat().st_size, _CHUNK)):
            file.seek(start)
            if content := file.read(_CHUNK).rstrip(b"\0"):
                return start + len(content)
    return 0


def _cut(stores: Stores, path: Path, length: int) -> None:
    stores.keep(path)
    os.truncate(path, length)


def _start_empty(stores: Stores, folder: Path) -> None:
    stores.keep(*sorted(folder.iterdir()))
    shutil.rmtree(folder)
