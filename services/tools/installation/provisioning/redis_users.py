"""The Redis users of the processes, publishers and subscribers, and the access list that holds their permissions."""

import re
from typing import Final

from services.archive.subscribers import SUBSCRIBER
from services.common.installation.private_files import password_digest
from thidua.contracts import SERVICES
from thidua.log import Names

CONNECT: Final = "+ping +hello +auth +info +time +client|setinfo +client|setname +client|id"
READ_COMMANDS: Final = (
    "+get +getrange +hget +hmget +hgetall +exists +hexists +xread +xrange +xrevrange +xinfo|stream"
)

Grants = tuple[tuple[str, tuple[str, ...]], ...]
"""Pairs of Redis commands and the keys they may access; all keys of one script must be in a single pair."""


def redis_write_permissions(role: str) -> Grants:
    """Return a role's write permissions in Redis; every role may read all of the log's keys."""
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
                ("+wait", ()),
            )
        case "projector":
            return (("+hset", (n.followed,)),)
        case "archive":
            return (
                ("+hset", (n.followed,)),
                ("+set", (n.open,)),
                ("+xtrim", (n.log,)),
                ("+xadd +xtrim +xdel", (n.events("*"),)),
                ("+acl|users +multi +exec", ()),
            )
        case "notifications":
            return subscriber_grants(role)
        case "caretaker":
            return (("+set", (n.backup,)), ("+scan +multi +exec", ()))
        case "vault":
            return (("+hdel", (n.said,)),)
        case _:
            own = n.inbox(role)
            named = (n.log, n.open, n.heads, n.chains, n.offsets, own, n.answers, n.said, n.clock)
            written = (n.heads, n.chains, n.ids("*"), n.offsets, n.said, n.clock, n.meta)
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
"""The prefix of a publisher's Redis user name, which is followed by the publisher's code."""
PUBLISHING: Final = "+ping +hello +auth +xadd +xread +xrange +xrevrange"
_PUBLISHER_LINE: Final = re.compile(
    rf"^user {PUBLISHER}(\S+) on .*?#([0-9a-f]{{64}})", re.MULTILINE
)


def publisher_acl_rule(publisher: str, digest: str) -> str:
    """
    Return the Redis ACL rule for a publisher, which may only append to its own stream and read its own receipts.

    The argument *digest* is the SHA-256 of the publisher's password. The rule uses separate key patterns for
    reading (``%R~``) and writing (``%W~``), so the publisher can neither read its stream nor append to its
    receipts.
    """
    keys = f"%W~{Names().incoming(publisher)} %R~{Names().receipts(publisher)}"
    return f"on #{digest} resetchannels -@all {PUBLISHING} {keys}"


SUBSCRIBING: Final = "+ping +hello +auth +client|setinfo +client|setname"
_SUBSCRIBER_LINE: Final = re.compile(
    rf"^user {SUBSCRIBER}(\S+) on .*?#([0-9a-f]{{64}})", re.MULTILINE
)


def subscriber_grants(subscriber: str) -> Grants:
    """Return the Redis ACL permissions that let a subscriber read one stream with consumer groups, but not change its entries."""
    commands = "+xreadgroup +xack +xautoclaim +xclaim +xpending +xgroup|create +xinfo|groups"
    return ((commands, (Names().events(subscriber),)),)


def subscriber_acl_rule(subscriber: str, digest: str) -> str:
    """Return the Redis ACL rule for a subscriber. *digest* is the SHA-256 of its password."""
    [(commands, [key])] = subscriber_grants(subscriber)
    return f"on #{digest} resetchannels -@all {SUBSCRIBING} {commands} +xread +xrange ~{key}"


def parse_acl_subscribers(access: str) -> dict[str, str]:
    """Return the subscribers listed in an ACL file, with the SHA-256 of each password."""
    return dict(_SUBSCRIBER_LINE.findall(access))


ROLES: Final = (
    "init",
    "door",
    *SERVICES,
    "projector",
    "archive",
    "notifications",
    "caretaker",
    "vault",
)


def parse_acl_publishers(access: str) -> dict[str, str]:
    """Return the publishers listed in an ACL file, with the SHA-256 of each password."""
    return dict(_PUBLISHER_LINE.findall(access))


def render_redis_acl(
    passwords: dict[str, str],
    operator: str,
    publishers: dict[str, str],
    subscribers: dict[str, str] | None = None,
) -> str:
    """
    Return the Redis ACL file: a user for each role, publisher and subscriber, for health checks and for the operator.

    *publishers* and *subscribers* map each name to its password digest, since only its owner has the password.
    """
    lines = [
        # If the default user is only switched off, Redis 8.0 drops every script when it loads its data file.
        "user default off resetpass ~* &* +@all",
        "user health on nopass resetkeys resetchannels -@all +ping",
        f"user operator on #{password_digest(operator)} ~* &* +@all",
    ]
    for role, password in passwords.items():
        changes = " ".join(
            f"({commands} {' '.join(f'~{key}' for key in keys)})"
            for commands, keys in redis_write_permissions(role)
        )
        readable_keys = f"%R~{Names().prefix}*"
        head = f"user {role} on #{password_digest(password)} resetchannels -@all"
        lines.append(f"{head} {CONNECT} {READ_COMMANDS} {readable_keys} {changes}")
    for publisher, digest in sorted(publishers.items()):
        lines.append(f"user {PUBLISHER}{publisher} {publisher_acl_rule(publisher, digest)}")
    for subscriber, digest in sorted((subscribers or {}).items()):
        lines.append(f"user {SUBSCRIBER}{subscriber} {subscriber_acl_rule(subscriber, digest)}")
    return "\n".join(lines) + "\n"
