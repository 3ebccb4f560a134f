"""
The Redis and Sentinel settings of an installation on three or more hosts.

Replication only shortens an outage. The commit point is what prevents a failover from losing entries.
"""

import hmac
from dataclasses import dataclass
from hashlib import sha256
from ipaddress import IPv4Address
from typing import Final, Self

from thidua.errors import SettingsError
from thidua.language import both, concat

PRIMARY_NAME: Final = "thidua"
"""The name under which the Sentinels know the primary."""
REDIS_PORT: Final = 6379
SENTINEL_PORT: Final = 26379
MIN_HOSTS: Final = 3
DOWN_AFTER_MS: Final = 5000
FAILOVER_TIMEOUT_MS: Final = 6000
"""Sentinel waits twice this long before it repeats an election that had no winner."""
MAX_LAG_SECONDS: Final = 5
"""A primary that has heard from no replica for this long refuses writes."""

REPLICA_USER: Final = "replica"
SENTINEL_USER: Final = "sentinel"
DISCOVERY_USER: Final = "discovery"
"""The user with which the services ask a Sentinel for the primary's address."""
USERS: Final = (REPLICA_USER, SENTINEL_USER, DISCOVERY_USER)

_REDIS_PERMISSIONS: Final = {
    REPLICA_USER: "resetchannels -@all +psync +replconf +ping",
    SENTINEL_USER: (
        "resetchannels &__sentinel__:hello -@all +multi +exec +slaveof +replicaof +ping +subscribe +publish "
        "+role +info +config|rewrite +client|setname +client|kill +script|kill"
    ),
}
_SENTINEL_PERMISSIONS: Final = {
    SENTINEL_USER: "allchannels +@all",
    DISCOVERY_USER: (
        "resetchannels -@all +auth +hello +ping +client|setinfo +client|setname +sentinel|masters "
        "+sentinel|master +sentinel|get-master-addr-by-name +sentinel|replicas +sentinel|sentinels"
    ),
}


@dataclass(frozen=True, slots=True)
class Hosts:
    """The private addresses of all hosts, and this host's. The first host's Redis is the initial primary."""

    addresses: tuple[str, ...]
    own: str

    @classmethod
    def parse(cls, addresses: str, own: str) -> Self | None:
        """Parse ``THIDUA_HOSTS`` and ``THIDUA_HOST_ADDRESS``; return ``None`` for a single machine."""
        if not addresses and not own:
            return None
        listed = tuple(addresses.split(","))
        if len(set(listed)) < max(MIN_HOSTS, len(listed)) or not all(map(_is_host, listed)):
            raise SettingsError(
                "THIDUA_HOSTS",
                both(
                    "cần ít nhất ba địa chỉ IPv4 khác nhau trong mạng riêng",
                    "expected at least three different IPv4 addresses of a private network, such as 10.0.0.1,10.0.0.2,10.0.0.3",
                ),
            )
        if own not in listed:
            raise SettingsError(
                "THIDUA_HOST_ADDRESS",
                concat(
                    both(
                        "cần địa chỉ của máy này, là một trong",
                        "expected this host's address, one of",
                    ),
                    f" {addresses}",
                ),
            )
        return cls(listed, own)

    @property
    def quorum(self) -> int:
        """The number of Sentinels that form a majority."""
        return len(self.addresses) // 2 + 1

    def redis_address(self, discovery_password: str) -> str:
        """Return the Sentinel URL of the primary, without a Redis user."""
        sentinels = ",".join(f"{address}:{SENTINEL_PORT}" for address in self.addresses)
        login = f"sentinel_username={DISCOVERY_USER}&sentinel_password={discovery_password}"
        return f"redis+sentinel://{sentinels}/{PRIMARY_NAME}/0?{login}"


def derive_passwords(operator_password: str) -> dict[str, str]:
    """Return the password of each of ``USERS``. Every host derives the same ones from its copy of the secrets."""
    key = operator_password.encode()
    return {user: hmac.new(key, user.encode(), sha256).hexdigest() for user in USERS}


def render_server_files(hosts: Hosts, passwords: dict[str, str]) -> dict[str, str]:
    """Return, by name, the files that the scripts in ``deploy/hosts`` read."""
    return {
        "redis.conf": render_replication_settings(hosts, passwords),
        "sentinel.conf": render_sentinel_settings(hosts, passwords),
        "sentinel_users.acl": render_sentinel_users(passwords),
        "sentinel_password": passwords[SENTINEL_USER],
    }


def render_replication_settings(hosts: Hosts, passwords: dict[str, str]) -> str:
    """Return the Redis settings that apply in both roles. The role itself is chosen at each start."""
    return _lines(
        f"masteruser {REPLICA_USER}",
        f"masterauth {passwords[REPLICA_USER]}",
        f"replica-announce-ip {hosts.own}",
        "min-replicas-to-write 1",
        f"min-replicas-max-lag {MAX_LAG_SECONDS}",
        # Writes wait for a replica, so do not delay its first synchronisation.
        "repl-diskless-sync-delay 0",
        "repl-backlog-size 16mb",
    )


def render_sentinel_settings(hosts: Hosts, passwords: dict[str, str]) -> str:
    """Return the settings of a Sentinel that has not seen a failover yet, without its port, folder and users."""
    first, *replicas = hosts.addresses
    return _lines(
        f"sentinel monitor {PRIMARY_NAME} {first} {REDIS_PORT} {hosts.quorum}",
        f"sentinel down-after-milliseconds {PRIMARY_NAME} {DOWN_AFTER_MS}",
        f"sentinel failover-timeout {PRIMARY_NAME} {FAILOVER_TIMEOUT_MS}",
        f"sentinel parallel-syncs {PRIMARY_NAME} {len(replicas)}",
        f"sentinel auth-user {PRIMARY_NAME} {SENTINEL_USER}",
        f"sentinel auth-pass {PRIMARY_NAME} {passwords[SENTINEL_USER]}",
        f"sentinel sentinel-user {SENTINEL_USER}",
        f"sentinel sentinel-pass {passwords[SENTINEL_USER]}",
        f"sentinel announce-ip {hosts.own}",
        # With fixed ids and a complete list, a reinstalled host does not count as an additional voter, and
        # a Sentinel that starts while the primary is down still knows the other servers.
        f"sentinel myid {_sentinel_id(hosts.own)}",
        *(
            f"sentinel known-sentinel {PRIMARY_NAME} {address} {SENTINEL_PORT} {_sentinel_id(address)}"
            for address in hosts.addresses
            if address != hosts.own
        ),
        *(f"sentinel known-replica {PRIMARY_NAME} {address} {REDIS_PORT}" for address in replicas),
    )


def render_replication_users(passwords: dict[str, str]) -> str:
    """Return the lines that replicas and Sentinels need in each Redis server's ACL file."""
    return _users(_REDIS_PERMISSIONS, passwords)


def render_sentinel_users(passwords: dict[str, str]) -> str:
    """Return a Sentinel's own ACL file."""
    fixed = _lines("user default off", "user health on nopass resetchannels -@all +ping")
    return fixed + _users(_SENTINEL_PERMISSIONS, passwords)


def _users(permissions: dict[str, str], passwords: dict[str, str]) -> str:
    return _lines(
        *(
            f"user {user} on #{sha256(passwords[user].encode()).hexdigest()} {rule}"
            for user, rule in permissions.items()
        )
    )


def _sentinel_id(address: str) -> str:
    return sha256(address.encode()).hexdigest()[:40]


def _is_host(text: str) -> bool:
    try:
        address = IPv4Address(text)
    except ValueError:
        return False
    # Docker publishes ports past the host's firewall, so a public address would expose Redis.
    return not (address.is_global or address.is_loopback or address.is_unspecified)


def _lines(*lines: str) -> str:
    return "".join(f"{line}\n" for line in lines)
