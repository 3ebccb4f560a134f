"""The check of Redis's append-only files: a manifest, a base file, and the commands since that was written."""

from __future__ import annotations

import os
import re
import shutil
from functools import partial
from typing import TYPE_CHECKING, Final, Literal

from services.tools.operations.damage import Damage
from services.tools.repair.stores import last_bytes, read_or_empty
from thidua._language import both

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

    from services.tools.repair.stores import Stores

REDIS_LOSS: Final = both(
    "những gì chỉ có trong Redis: bản nháp, sự kiện chờ xét và, nếu không có điểm chốt, các mục chưa niêm phong (thường là giây cuối)",
    "what only Redis held: drafts, undecided events and, without a commit point, unsealed entries (usually the last second)",
)
_MANIFEST_LINE: Final = re.compile(r"^file (\S+) seq \d+ type ([bhi])[ \w]*\n", re.MULTILINE)
_CHUNK: Final = 2**16


def check_redis_files(stores: Stores) -> Iterator[Damage]:
    """Yield the damage that would stop Redis, or make it overwrite its commands."""
    folder = stores.root / "redis" / "appendonlydir"
    manifest = folder / "appendonly.aof.manifest"
    start_empty = partial(_start_empty, stores, folder)
    files = _listed_files(manifest)
    if not files:
        bases = list(folder.glob("appendonly.aof.*.base.*"))
        increments = list(folder.glob("appendonly.aof.*.incr.aof"))
        if not increments and not manifest.exists():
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
    if not last.exists() or _scan(last, length := _length_without_zeros(last)) == "invalid":
        yield Damage(last, start_empty, REDIS_LOSS)
    # Under Compose Redis may be running, so deploy/redis/start cuts the zeros off.
    elif length < last.stat().st_size and not stores.installation.is_compose:
        yield Damage(last, partial(_cut, stores, last, length))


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
    if not path.exists():
        return False
    with path.open("rb") as file:
        is_snapshot = file.read(6).startswith((b"REDIS", b"VALKEY"))
    if path.suffix == ".rdb":
        # A snapshot ends with this byte and a checksum of eight bytes.
        return is_snapshot and last_bytes(path, 9).startswith(b"\xff")
    # A file that Redis 6 wrote may hold a snapshot followed by commands.
    return is_snapshot or _scan(path, path.stat().st_size) == "whole"


def _scan(path: Path, length: int) -> Literal["whole", "cut", "invalid"]:
    """Read the first *length* bytes as commands. Redis itself drops a last one that is cut, which it never acknowledged."""
    offset = arguments = 0
    with path.open("rb") as file:
        while offset < length:
            line = file.readline(min(_CHUNK, length - offset))
            offset += len(line)
            if not line.startswith(b"$" if arguments else (b"*", b"#")):
                return "invalid"
            if offset == length and not line.endswith(b"\n"):
                return "cut"
            if line.startswith(b"#"):
                continue
            if not line[1:-2].isdigit():
                return "invalid"
            if arguments:
                offset = file.seek(min(offset + int(line[1:]) + len(b"\r\n"), length + 1))
                arguments -= 1
            else:
                arguments = int(line[1:])
    return "cut" if arguments or offset > length else "whole"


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
