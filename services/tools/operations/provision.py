"""
What a deployment must have before its first start: keys, passwords, and who may do what in Redis.

Everything is a file in one folder, readable by the one user who needs it. What is there is kept; only
the access list is written anew, out of the passwords that are kept, so that a new release's rights apply.
"""

from __future__ import annotations

import hashlib
import os
import re
import secrets
from dataclasses import dataclass, field
from pathlib import Path
from typing import TYPE_CHECKING, Final
from urllib.parse import urlsplit

from services.tools.operations.founding_record import FoundingRecord, is_example
from services.tools.operations.init import CHECKPOINT_KEY, RECORD, SPEAKERS, kept_key
from services.tools.operations.store_address import StoreAddress, postgres_address, redis_address
from thidua.contracts import SERVICES
from thidua.errors import RejectError
from thidua.log import Names
from thidua.signing import Algorithm, SigningKey

if TYPE_CHECKING:
    from collections.abc import Callable

APPLICATION: Final = 10001
"""The user our processes run as in their containers."""
STORE: Final = 999
"""The user Redis and PostgreSQL run as in theirs."""
PRIVATE: Final = 0o600
READABLE: Final = 0o644
FOUNDING: Final = "founding"
ACCESS_LIST: Final = "redis_users.acl"
PUBLISHERS: Final = "publishers"
"""Folder of the passwords that ``thidua access grant`` makes for publishers."""
TOKENS: Final = "# <publisher> <token of at least 16 characters>; who is not named needs none\n"

WITNESSES: Final = "# Witnesses of the log (C2SP tlog-policy): log, witness, group and quorum lines; without them nobody cosigns.\n"

AUTHORITIES: Final = (
    "# Certificates (PEM) of the authorities that Redis and PostgreSQL elsewhere are trusted by.\n"
)

SIGNATURE_ROOTS: Final = (
    "# Root certificates (PEM) of the authorities whose digital signatures in files are trusted.\n"
)

CONNECT: Final = "+ping +hello +auth +info +time +client|setinfo +client|setname +client|id"
LOOK: Final = (
    "+get +getrange +hget +hmget +hgetall +exists +hexists +xread +xrange +xrevrange +xinfo|stream"
)

Grants = tuple[tuple[str, tuple[str, ...]], ...]
"""Commands, and the keys they may be used on; scripts need every key they name in one grant."""


def grants(role: str) -> Grants:
    """What a role may change in Redis; everybody may look at everything of the log."""
    n = Names()
    match role:
        case "init":
            return (
                ("+eval +evalsha", (n.log, n.open, n.heads, n.chains, n.offsets, n.meta)),
                ("+xadd", (n.log,)),
                ("+hset", (n.heads, n.chains, n.ids("*"), n.meta)),
                ("+set", (n.open,)),
            )
        case "door":
            return (
                ("+eval +evalsha", (n.open, n.clock, n.offsets)),
                ("+hset +hincrby", (n.clock, n.offsets)),
                ("+xadd", (n.inbox("*"), n.receipts("*"))),
                ("+xtrim +xdel +memory|usage", (n.incoming("*"),)),
                ("+eval +evalsha", (n.placed,)),
                ("+set", (n.placed,)),
                ("+hset", (n.places("*"),)),
                ("+xadd", (n.entries("*"),)),
                ("+eval +evalsha +set +del", (n.draft("*", "*"),)),
            )
        case "projector":
            return (("+hset", (n.followed,)),)
        case "archive":
            return ("+hset", (n.followed,)), ("+set", (n.open,)), ("+xtrim", (n.log,))
        case "vault":
            return (("+hdel", (n.said,)),)
        case _:
            own = n.inbox(role)
            named = (n.log, n.open, n.heads, n.chains, n.offsets, own, n.answers, n.said, n.clock)
            written = (n.heads, n.chains, n.ids("*"), n.offsets, n.said, n.clock)
            return (
                ("+eval +evalsha", named),
                ("+xadd", (n.log, own, n.answers, n.receipts("*"))),
                ("+xtrim", (own,)),
                ("+hset", (*written, n.followed, n.traces, n.indexed, n.closed(f"{role}/*"))),
                ("+append", (n.under("*"), n.links("*"))),
                ("+eval +evalsha", (n.indexed,)),
                ("+hincrby", (n.offsets,)),
            )


PUBLISHER: Final = "publisher-"
"""What the name of a publisher's user in Redis begins with; its code follows."""
PUBLISHING: Final = "+ping +hello +auth +xadd +xread +xrange +xrevrange"
_LISTED: Final = re.compile(rf"^user {PUBLISHER}(\S+) on .*?#([0-9a-f]{{64}})", re.MULTILINE)


def publisher_rule(publisher: str, digest: str) -> str:
    """
    What a publisher may do in Redis: add to its own stream and read its own receipts, nothing else.

    *digest* is the SHA-256 of its password. Key patterns tell reading (``%R~``) from writing (``%W~``): it can
    neither read its own stream nor add to its receipts.
    """
    keys = f"%W~{Names().incoming(publisher)} %R~{Names().receipts(publisher)}"
    return f"on #{digest} resetchannels -@all {PUBLISHING} {keys}"


ROLES: Final = ("init", "door", *SERVICES, "projector", "archive", "vault")


def publishers_in(access: str) -> dict[str, str]:
    """The publishers that stand in an ACL file, with the SHA-256 of their passwords."""
    return dict(_LISTED.findall(access))


def access_list(passwords: dict[str, str], operator: str, publishers: dict[str, str]) -> str:
    """
    Redis' ACL file: a user per role and publisher, one for health checks, and the operator who may do everything.

    *publishers* are kept by the digests of their passwords, which only they have.
    """
    lines = [
        # A default user that is merely off loses every script when Redis 8.0 loads its file.
        "user default off resetpass ~* &* +@all",
        "user health on nopass resetkeys resetchannels -@all +ping",
        f"user operator on #{digest_of(operator)} ~* &* +@all",
    ]
    for role, password in passwords.items():
        changes = " ".join(
            f"({commands} {' '.join(f'~{key}' for key in keys)})" for commands, keys in grants(role)
        )
        looking = f"%R~{Names().prefix}*"
        head = f"user {role} on #{digest_of(password)} resetchannels -@all"
        lines.append(f"{head} {CONNECT} {LOOK} {looking} {changes}")
    for publisher, digest in sorted(publishers.items()):
        lines.append(f"user {PUBLISHER}{publisher} {publisher_rule(publisher, digest)}")
    return "\n".join(lines) + "\n"


class OtherNameError(RejectError):
    """The settings name another log than the one that was founded with these secrets."""

    def __init__(self, recorded: str, given: str) -> None:
        super().__init__(
            f"THIDUA_ORIGIN={given}, nhưng sổ ở đây đã khởi tạo với tên {recorded}; chưa dừng hay đổi gì / "
            f"the log here was founded as {recorded}; nothing was stopped or changed"
        )
        self.recorded = recorded

    def diagnostics(self) -> str:
        """The line that makes it right, and the way to another log."""
        return (
            f"Sửa lại THIDUA_ORIGIN={self.recorded}. Muốn lập sổ khác: docs/vi/trien-khai.md, mục Lập lại sổ. / "
            f"Set THIDUA_ORIGIN={self.recorded} again. For another log: docs/deployment.md, Founding it again."
        )


class ExampleNameError(RejectError):
    """A real log would be founded under a name that is kept for examples."""

    remedy = (
        "Đặt THIDUA_ORIGIN là tên của mình, như thidua.bnv.gov.vn/p0, hoặc sandbox/… để thử. / "
        "Set THIDUA_ORIGIN to a name of your own, or to sandbox/… for a trial."
    )

    def __init__(self, origin: str) -> None:
        super().__init__(
            f"{origin} là tên ví dụ, sổ thật không được mang tên đó; chưa khởi tạo gì / "
            "is an example, which no real log may be called; nothing was founded"
        )


def check_name(folder: Path, origin: str) -> None:
    """
    Hold the name in the settings to the log that was founded with the secrets in *folder*, or is to be.

    Raises :class:`OtherNameError` or :class:`ExampleNameError`.
    """
    home = folder / FOUNDING
    if (home / RECORD).exists():
        recorded = FoundingRecord.read(home).origin
        if recorded and recorded != origin:
            raise OtherNameError(recorded, origin)
    elif is_example(origin) and not origin.startswith("sandbox/"):
        raise ExampleNameError(origin)


@dataclass(frozen=True, slots=True)
class Provision:
    """One folder of secrets. ``owned`` hands each file to its user, which only root can do."""

    folder: Path
    owned: bool = True
    redis: StoreAddress = field(default_factory=redis_address)
    postgres: StoreAddress = field(default_factory=postgres_address)

    def complete(self) -> list[str]:
        """Make what is missing; the names of the files that were made or changed."""
        before = self._contents()
        self._keys()
        passwords = {role: self._password(f"redis_url_{role}", self.redis, role) for role in ROLES}
        operator = self._kept("redis_operator_password", STORE, new_password)
        publishers_folder = self.folder / PUBLISHERS
        publishers_folder.mkdir(mode=0o700, exist_ok=True)
        self._hand_over(publishers_folder, STORE)
        opened = self.redis.of("operator", operator)
        kept = self._kept("redis_url_operator", STORE, lambda: opened)
        if self.redis.is_given or urlsplit(kept).password != operator:
            self._written("redis_url_operator", STORE, opened)
        listed = self.folder / ACCESS_LIST
        publishers = publishers_in(listed.read_text("utf-8")) if listed.exists() else {}
        self._written(ACCESS_LIST, STORE, access_list(passwords, operator, publishers))
        self._kept("publisher_tokens", APPLICATION, lambda: TOKENS)
        self._kept("witnesses", APPLICATION, lambda: WITNESSES)
        self._kept("postgres_password", STORE, new_password)
        self._kept("store_authorities.pem", APPLICATION, lambda: AUTHORITIES, READABLE)
        self._kept("signature_roots.pem", APPLICATION, lambda: SIGNATURE_ROOTS, READABLE)
        passwords = {
            role: self._password(name, self.postgres, role)
            for role, name in (("reporting", "database_url"), ("reader", "database_url_reader"))
        }
        self._written("postgres_roles.sql", STORE, _roles(passwords))
        after = self._contents()
        return sorted(name for name, content in after.items() if before.get(name) != content)

    def _keys(self) -> None:
        home = self.folder / FOUNDING
        keys = home / "keys"
        for folder in (home, keys):
            folder.mkdir(mode=0o700, parents=True, exist_ok=True)
            self._hand_over(folder, APPLICATION)
        # The root key may be taken off the machine once the log is founded.
        if not (home / RECORD).exists():
            kept_key(keys / "root.pem", Algorithm.ES256)
        for service in SPEAKERS:
            kept_key(keys / f"{service}.pem", Algorithm.EDDSA)
        kept_key(keys / CHECKPOINT_KEY, Algorithm.EDDSA)
        for key in keys.glob("*.pem"):
            self._hand_over(key, APPLICATION)
        if (keys / "root.pem").exists():
            root = SigningKey.from_pem((keys / "root.pem").read_bytes())
            self._written("root_spki", APPLICATION, root.verifying_key.spki)
        elif (home / RECORD).exists():
            self._written("root_spki", APPLICATION, FoundingRecord.read(home).root_spki)

    def _password(self, name: str, store: StoreAddress, role: str) -> str:
        """Of one role at a store: kept, also when the store moves elsewhere and the address in the file *name* with it."""
        url = self._kept(name, APPLICATION, lambda: store.of(role, new_password()))
        password = urlsplit(url).password or ""
        if store.is_given:
            self._written(name, APPLICATION, store.of(role, password))
        return password

    def _kept(self, name: str, owner: int, make: Callable[[], str], mode: int = PRIVATE) -> str:
        path = self.folder / name
        # An empty file is what a kill left between making and filling it.
        if not path.exists() or not path.stat().st_size:
            self._write(path, make())
            path.chmod(mode)
        self._hand_over(path, owner)
        return path.read_text(encoding="utf-8")

    def _written(self, name: str, owner: int, content: str) -> None:
        path = self.folder / name
        if not path.exists() or path.read_text(encoding="utf-8") != content:
            self._write(path, content)
        self._hand_over(path, owner)

    def _write(self, path: Path, content: str) -> None:
        write_private(path, content)

    def _hand_over(self, path: Path, owner: int) -> None:
        if self.owned:
            os.chown(path, owner, owner)

    def _contents(self) -> dict[str, bytes]:
        return {
            path.relative_to(self.folder).as_posix(): path.read_bytes()
            for path in self.folder.rglob("*")
            if path.is_file()
        }


def write_private(path: Path, content: str) -> None:
    """Write a file that its owner alone reads; a file that is there stays the same file."""
    # In place: a running container sees the file it was given, not a new one of the same name.
    flags = os.O_WRONLY | os.O_CREAT | os.O_TRUNC
    with os.fdopen(os.open(path, flags, PRIVATE), "w", encoding="utf-8") as file:
        file.write(content)


def new_password() -> str:
    """A password that nobody guesses."""
    return secrets.token_hex(32)


def digest_of(password: str) -> str:
    """What Redis keeps of a password: its SHA-256."""
    return hashlib.sha256(password.encode()).hexdigest()


def _roles(passwords: dict[str, str]) -> str:
    """
    Who owns the read models, and who may only look at them, without the rights of the server's own role.

    It may be run again over a database that is there.
    """
    made = "".join(
        _ROLE.replace("@role@", role).replace("@password@", password)
        for role, password in passwords.items()
    )
    return made + _DATABASE


_ROLE: Final = r"""
SELECT 'CREATE ROLE @role@ LOGIN' WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = '@role@')\gexec
ALTER ROLE @role@ PASSWORD '@password@';
"""
_DATABASE: Final = r"""
SELECT 'CREATE DATABASE thidua OWNER reporting' WHERE NOT EXISTS (SELECT FROM pg_database WHERE datname = 'thidua')\gexec
\connect thidua
GRANT SELECT ON ALL TABLES IN SCHEMA public TO reader;
ALTER DEFAULT PRIVILEGES FOR ROLE reporting IN SCHEMA public GRANT SELECT ON TABLES TO reader;
"""
