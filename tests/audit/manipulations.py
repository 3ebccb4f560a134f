"""Ways to tamper with a sealed archive, each with the check that must detect it and the expected exit code."""

import base64
import gzip
import json
import os
import re
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Final, NamedTuple

from thidua.atomic_files import write_whole
from thidua.deciding.judge_versions import NEWEST
from thidua.signing import Algorithm, SigningKey
from thidua.signing.base64url import decode_base64url, encode_base64url
from thidua.tlog.kept_notes import KeptNotes
from thidua.tlog.notes import NoteSigner, read_checkpoint
from thidua.tlog.tiles import CHECKPOINT, KEPT, bundle_path, tile_path, write_bundle
lazy from tests.audit.copies import Copy

FAILS: Final = 4
NOT_CHECKED: Final = 9
ENDLESS: Final = 10 * 2**30

Bytes = Callable[[bytes], bytes]
Entries = Callable[[list[bytes]], list[bytes]]


class Manipulation(NamedTuple):
    """One way to tamper with an archive, the check that detects it, and the verifier's expected exit code."""

    name: str
    change: Callable[[Copy], None]
    check: str
    code: int = FAILS


def bundle(copy: Copy) -> Path:
    return copy.folder / bundle_path(0, copy.size)


def tile(copy: Copy) -> Path:
    return copy.folder / tile_path(0, 0, copy.size)


def newest(copy: Copy) -> Path:
    return copy.folder / CHECKPOINT


def kept(copy: Copy) -> Path:
    return min((copy.folder / KEPT).iterdir())


Where = Callable[["Copy"], "Path"]
FILES: Final[tuple[tuple[Where, str], ...]] = (
    (bundle, "V01"),
    (tile, "V02"),
    (newest, "V03"),
    (kept, "V05"),
)


def bit(raw: bytes) -> bytes:
    at = len(raw) // 2
    return raw[:at] + bytes([raw[at] ^ 1]) + raw[at + 1 :]


def edit(where: Where, transform: Bytes) -> Callable[[Copy], None]:
    def change(copy: Copy) -> None:
        path = where(copy)
        path.write_bytes(transform(path.read_bytes()))

    return change


def in_bundle(transform: Entries) -> Callable[[Copy], None]:
    """Return a manipulation that changes only the entries in the bundle file."""
    return lambda copy: bundle(copy).write_bytes(write_bundle(transform(copy.entries()))) and None


def by_the_log(transform: Entries) -> Callable[[Copy], None]:
    """Return a manipulation that changes the entries and reseals the archive with the log's own key."""
    return lambda copy: copy.sealed_again(transform(copy.entries()))


def linked(where: Where) -> Callable[[Copy], None]:
    def change(copy: Copy) -> None:
        path = where(copy)
        outside = copy.folder.parent / "outside"
        shutil.move(path, outside)
        path.symlink_to(outside)

    return change


def endless(where: Where) -> Callable[[Copy], None]:
    return lambda copy: os.truncate(where(copy), ENDLESS)


def gone(where: Where) -> Callable[[Copy], None]:
    return lambda copy: where(copy).unlink()


def other_width(copy: Copy) -> None:
    path = bundle(copy)
    path.rename(path.with_name(str(copy.size - 1)))


def swapped(entries: list[bytes]) -> list[bytes]:
    return [*entries[:50], entries[51], entries[50], *entries[52:]]


def dropped(entries: list[bytes]) -> list[bytes]:
    return entries[:19] + entries[20:]


def doubled(entries: list[bytes]) -> list[bytes]:
    return [*entries[:60], entries[59], *entries[60:]]


def tail_cut(entries: list[bytes]) -> list[bytes]:
    return entries[:-9]


def at_100(transform: Bytes) -> Entries:
    return lambda entries: [*entries[:100], transform(entries[100]), *entries[101:]]


def backdated(raw: bytes) -> bytes:
    return raw.replace(b'"rx":"2', b'"rx":"1', 1)


def judged_by(by: bytes) -> Entries:
    """Return a change that attributes the last event recorded by the units service to the judge *by*."""

    def change(entries: list[bytes]) -> list[bytes]:
        at = max(
            n for n, raw in enumerate(entries) if b'"by":"units/' in raw and b'"refused"' not in raw
        )
        return [*entries[:at], re.sub(rb'"by":"[^"]+"', b'"by":"%b"' % by, entries[at], count=1)]

    return change


def of_another_judge(entries: list[bytes]) -> list[bytes]:
    return [raw.replace(b'"by":"pledges/', b'"by":"units/') for raw in entries]


def jws_of(raw: bytes) -> list[str]:
    return str(json.loads(raw)["jws"]).split(".")


def with_jws(raw: bytes, header: str, payload: str, signature: str) -> bytes:
    before = ".".join(jws_of(raw)).encode()
    return raw.replace(before, f"{header}.{payload}.{signature}".encode())


def signed_by_another(raw: bytes) -> bytes:
    header, payload, _ = jws_of(raw)
    alg = Algorithm(json.loads(decode_base64url(header.encode()))["alg"])
    signature = SigningKey.generate(alg).sign(f"{header}.{payload}".encode())
    return with_jws(raw, header, payload, encode_base64url(signature))


def with_payload(transform: Bytes) -> Bytes:
    def change(raw: bytes) -> bytes:
        header, payload, signature = jws_of(raw)
        other = encode_base64url(transform(decode_base64url(payload.encode())))
        return with_jws(raw, header, other, signature)

    return change


def renamed(payload: bytes) -> bytes:
    return payload.replace(b'"id":"', b'"id":"x', 1)


def member_twice(raw: bytes) -> bytes:
    return raw.replace(b"{", b'{"aud":"log.khac.vn/p0",', 1)


def duplicate_refusal_code(entries: list[bytes]) -> list[bytes]:
    """Give a refusal two ``code`` fields; a lenient JSON parser would use the second."""
    at = next(n for n, raw in enumerate(entries) if b'"refused":{"code":' in raw)
    twice = entries[at].replace(b'"refused":{', b'"refused":{"code":"CHAIN_EXPECTED",', 1)
    return [*entries[:at], twice, *entries[at + 1 :]]


def fork(copy: Copy) -> None:
    """Reseal a different history with the log's key, keeping a checkpoint that was published earlier."""
    shown = kept(copy)
    name, note = shown.name, shown.read_bytes()
    copy.sealed_again(doubled(copy.entries())[10:])
    write_whole(copy.folder / KEPT / name, note)


def shortened(copy: Copy) -> None:
    """Reseal a shorter history, keeping the earlier checkpoint of the longer one."""
    before = newest(copy).read_bytes()
    size = copy.size
    copy.sealed_again(tail_cut(copy.entries()))
    write_whole(copy.folder / KEPT / f"{size:012d}", before)


def in_pack(change: Callable[[bytes], bytes]) -> Callable[[Copy], None]:
    """Return a manipulation that packs all checkpoints except the latest and then changes the pack."""

    def manipulate(copy: Copy) -> None:
        copy.pack()
        path = copy.folder / KeptNotes(copy.folder, KEPT).pack_path(0)
        path.write_bytes(change(path.read_bytes()))

    return manipulate


def another_root(pack: bytes) -> bytes:
    """Replace the root hash of one packed checkpoint."""
    return gzip.compress(
        re.sub(
            rb"\n[A-Za-z0-9+/]{43}=\n", b"\n" + b"A" * 43 + b"=\n", gzip.decompress(pack), count=1
        )
    )


def packed_fork(copy: Copy) -> None:
    """Reseal a different history with the log's key, keeping a pack that was published earlier."""
    copy.pack()
    path = KeptNotes(copy.folder, KEPT).pack_path(0)
    pack = (copy.folder / path).read_bytes()
    copy.sealed_again(doubled(copy.entries())[10:])
    write_whole(copy.folder / path, pack)


def second_key(copy: Copy) -> None:
    """Add a signature line with the log's name and key id but signed by another key."""
    checkpoint = read_checkpoint(newest(copy).read_bytes())
    stranger = NoteSigner(copy.signer.name, SigningKey.generate(Algorithm.EDDSA))
    raw = base64.b64decode(stranger.line(checkpoint.text).rsplit(" ", 1)[1])
    blob = base64.b64encode(copy.signer.public.id + raw[4:]).decode()
    note = f"{checkpoint.note}— {copy.signer.name} {blob}\n"
    newest(copy).write_text(note, encoding="utf-8")


DEEP: Final = b'{"a":' * 5_000 + b"1" + b"}" * 5_000
HOSTILE: Final[dict[str, bytes]] = {
    "nothing": b"",
    "null": b"null",
    "a list": b"[]",
    "no JSON": b"\x00\xff\xfe",
    "another encoding": '{"v":1}'.encode("utf-16"),
    "a number without end": b'{"v":' + b"9" * 6_000 + b"}",
    "brackets without end": b"[" * 60_000,
    "deep": DEEP,
    "refused by nobody": b'{"v":1,"rx":"2020-01-01T00:00:00.000Z","by":"units/1","refused":{},"said":{}}',
    "said by nobody": (
        b'{"v":1,"rx":"2020-01-01T00:00:00.000Z","by":"units/1",'
        b'"refused":{"code":"X","facts":{}},"said":{}}'
    ),
}

MANIPULATIONS: Final[tuple[Manipulation, ...]] = (
    Manipulation("a bit of an entry", edit(bundle, bit), "V01"),
    Manipulation("a bit of a hash", edit(tile, bit), "V01"),
    Manipulation("a bit of the checkpoint", edit(newest, bit), "V03"),
    Manipulation("a bit of a kept checkpoint", edit(kept, bit), "V05"),
    Manipulation("entries swapped in the bundle", in_bundle(swapped), "V01"),
    Manipulation("an entry dropped from the bundle", in_bundle(dropped), "V01"),
    Manipulation("an entry inserted into the bundle", in_bundle(doubled), "V01"),
    Manipulation("one more hash in the tile", edit(tile, lambda raw: raw + raw[-32:]), "V02"),
    *(
        Manipulation(f"{where.__name__} is a link", linked(where), check)
        for where, check in FILES
        if where is not tile
    ),
    Manipulation("tile is a link", linked(tile), "V02"),
    Manipulation("all tiles are a link", linked(lambda copy: copy.folder / "tile"), "V02"),
    *(
        Manipulation(f"{where.__name__} of 10 GB, sparse", endless(where), check)
        for where, check in FILES
    ),
    Manipulation("swapped and sealed again", by_the_log(swapped), "V10"),
    Manipulation("dropped and sealed again", by_the_log(dropped), "V08"),
    Manipulation("doubled and sealed again", by_the_log(doubled), "V08"),
    Manipulation("backdated and sealed again", by_the_log(at_100(backdated)), "V10"),
    Manipulation("given to another judge", by_the_log(of_another_judge), "V08"),
    *(
        Manipulation(f"judged by {by.decode()}", by_the_log(judged_by(by)), "V20")
        for by in (b"genesis/1", b"genesis/2", f"units/{NEWEST + 1}".encode())
    ),
    Manipulation("signed with another key", by_the_log(at_100(signed_by_another)), "V06"),
    Manipulation("a payload changed", by_the_log(at_100(with_payload(renamed))), "V06"),
    Manipulation("a member twice", by_the_log(at_100(member_twice)), "V12"),
    Manipulation("a payload's member twice", by_the_log(at_100(with_payload(member_twice))), "V12"),
    Manipulation("a refusal with two codes", by_the_log(duplicate_refusal_code), "V12"),
    Manipulation("a payload without end", by_the_log(at_100(with_payload(lambda _: DEEP))), "V12"),
    *(
        Manipulation(f"an entry that is {name}", by_the_log(at_100(lambda _, raw=raw: raw)), "V12")
        for name, raw in HOSTILE.items()
    ),
    Manipulation("a fork beside a kept checkpoint", fork, "V05"),
    Manipulation("a fork beside packed checkpoints", packed_fork, "V05"),
    Manipulation("another root in a packed checkpoint", in_pack(another_root), "V05"),
    Manipulation("a pack that is none", in_pack(lambda _: b"nothing"), "V05"),
    Manipulation("a pack of something else", in_pack(lambda _: gzip.compress(b"x" * 2048)), "V05"),
    Manipulation("a pack cut", in_pack(lambda raw: raw[:-9]), "V05", 9),
    Manipulation("a tail cut after it was signed", shortened, "V05"),
    Manipulation("two keys under one name", second_key, "V03"),
    Manipulation("the bundle cut in an entry", edit(bundle, lambda raw: raw[:-9]), "V01", 9),
    Manipulation("the bundle without its tail", in_bundle(tail_cut), "V01", 9),
    Manipulation("a stale partial bundle", in_bundle(lambda entries: entries[:-1]), "V01", 9),
    Manipulation("a bundle of another width", other_width, "V01", 9),
    Manipulation("the tile cut", edit(tile, lambda raw: raw[:-9]), "V02", 9),
    Manipulation("the checkpoint cut", edit(newest, lambda raw: raw[:-9]), "V03", 9),
    Manipulation("an empty checkpoint", edit(newest, lambda _: b""), "V03", 9),
    Manipulation("a kept checkpoint cut", edit(kept, lambda raw: raw[:-9]), "V05", 9),
    *(
        Manipulation(f"{where.__name__} is missing", gone(where), check, 9)
        for where, check in FILES[:3]
    ),
)
