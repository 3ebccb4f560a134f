"""A search for leaked secrets in everything that a system has stored, in every common encoding."""

import asyncio
import gzip
import re
import threading
from base64 import b64decode, b64encode, urlsafe_b64encode
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any, Final

from tests.support.loopback import listening
from thidua_server.service.stream_reader import new_client

TRACES: Final = "traces"
_FOLDERS: Final = {"valkey": "redis", "archive": "archive", TRACES: TRACES, "keys": "keys"}
_SUFFIXES: Final = (".sqlite3", ".sqlite3-wal", ".sqlite3-shm")
_TOKEN: Final = re.compile(rb"[A-Za-z0-9+/_-]{24,}")
_DIGITS: Final = re.compile(rb"[0-9]{20,}")
_HEX: Final = re.compile(rb"[0-9a-fA-F]{50,}")
_SCALAR: Final = re.compile(rb'\\?"(?:challenge|response)\\?": ?\\?"([0-9]+)')
_PLAIN: Final = re.compile(rb'"marks": ?\{"[A-Z0-9-]+": ?"(?:yes|no|none)"')
_ALIGNMENTS: Final = 3
_LONGEST: Final = 700
"""The number of digits of the longest numbers, which are group elements."""


def place_of(path: Path, folder: Path) -> str:
    """Return the storage category, such as ``archive`` or ``logs``, of a file of the system in *folder*."""
    relative = path.relative_to(folder)
    if relative.parts[0] in _FOLDERS:
        return _FOLDERS[relative.parts[0]]
    if path.suffix in _SUFFIXES:
        return "database"
    return "logs" if path.suffix == ".log" else "rest"


@dataclass
class Seen:
    """The potential secrets found in some bytes and in the base64 that they contain."""

    numbers: set[int] = field(default_factory=set)
    scalars: set[int] = field(default_factory=set)
    """The scalars of proofs, which look like secrets but are meant to be public."""
    choices: list[bytes] = field(default_factory=list)
    votes: int = 0
    _texts: set[bytes] = field(default_factory=set)

    def take(self, raw: bytes) -> bool:
        """Scan *raw* and any base64 in it; return whether it had not been scanned before."""
        if raw in self._texts:
            return False
        self._texts.add(raw)
        self.numbers |= {int(one) for one in _DIGITS.findall(raw) if len(one) < _LONGEST}
        self.numbers |= {int(one, 16) for one in _HEX.findall(raw)}
        self.scalars |= {int(one) for one in _SCALAR.findall(raw)}
        self.choices += _PLAIN.findall(raw)
        for token in _TOKEN.findall(raw):
            for part in {token, *token.split(b"/"), *token.split(b"-")}:
                self._decode(part)
        return True

    def __len__(self) -> int:
        return sum(map(len, self._texts))

    def holds(self, secrets: Iterable[int | str]) -> list[int | str]:
        """Return the *secrets* that were seen, whether as plain text, hex, base64, base64url or a number's bytes."""
        whole = b"\0".join(self._texts)
        return [
            one
            for one in secrets
            if one in self.numbers or any(needle in whole for needle in _secret_encodings(one))
        ]

    def _decode(self, token: bytes) -> None:
        try:
            # A token may be in either alphabet.
            standard = token.replace(b"-", b"+").replace(b"_", b"/")
            decoded = b64decode(standard + b"=" * (-len(token) % 4))
        except ValueError:
            return
        self.numbers.add(int.from_bytes(decoded, "big"))
        if decoded.isascii() and self.take(decoded):
            self.votes += b'"thidua.ballots.secret-vote-cast.v1"' in decoded


def _secret_encodings(secret: int | str) -> set[bytes]:
    """Return the byte strings by which a secret can be recognised in any encoding and alignment."""
    if isinstance(secret, str):
        return _encoded(secret.encode())
    raw = secret.to_bytes(32, "big")
    return _encoded(raw) | _encoded(str(secret).encode())


def _encoded(raw: bytes) -> set[bytes]:
    needles = {raw, raw.hex().encode(), raw.hex().upper().encode()}
    for before in range(_ALIGNMENTS):
        padded = bytes(before) + raw
        whole = padded[: len(padded) // 3 * 3]
        for encode in (b64encode, urlsafe_b64encode):
            # The first base64 group depends on the preceding bytes; the rest does not.
            needles.add(encode(whole)[4 if before else 0 :])
    return needles


def seen_in(folder: Path, redis_url: str) -> dict[str, Seen]:
    """Scan the files of the system in *folder* and all its Redis values, grouped by storage category."""
    found = {
        name: Seen() for name in ("redis", "database", "archive", "logs", TRACES, "keys", "rest")
    }
    for value in asyncio.run(_redis_values(redis_url)):
        found["redis"].take(value)
    for path in sorted(folder.rglob("*")):
        if path.is_file():
            found[place_of(path, folder)].take(path.read_bytes())
    return found


async def _redis_values(redis_url: str) -> list[bytes]:
    """Make Redis save a snapshot to disk, and return every stored value."""
    client: Any = new_client(redis_url)
    reading = {
        b"string": client.get,
        b"hash": client.hgetall,
        b"list": lambda key: client.lrange(key, 0, -1),
        b"set": client.smembers,
        b"zset": lambda key: client.zrange(key, 0, -1),
        b"stream": client.xrange,
    }
    try:
        await client.save()
        found = []
        async for key in client.scan_iter():
            kind = await client.type(key)
            kind = kind if isinstance(kind, bytes) else kind.encode()
            found += list(_leaves(await reading[kind](key)))
        return found
    finally:
        await client.aclose()


def _leaves(value: Any) -> Iterator[bytes]:
    if isinstance(value, dict):
        value = [*value.keys(), *value.values()]
    if isinstance(value, (list, tuple, set)):
        for each in value:
            yield from _leaves(each)
    elif isinstance(value, (bytes, str)):
        yield value if isinstance(value, bytes) else value.encode()


@contextmanager
def receiving(folder: Path) -> Iterator[str]:
    """Run an OTLP/HTTP receiver that saves each request in *folder*, and yield its URL."""
    folder.mkdir()
    lock = threading.Lock()

    class Keeping(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["content-length"]))
            if self.headers.get("content-encoding") == "gzip":
                body = gzip.decompress(body)
            with lock:
                (folder / f"{len(list(folder.iterdir()))}").write_bytes(body)
            self.send_response(200)
            self.send_header("content-length", "0")
            self.end_headers()

    with listening(Keeping) as address:
        yield address
