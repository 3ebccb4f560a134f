"""The embedded Redis server of ``thidua serve`` and the demo."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path

from services.archive.subscribers import SUBSCRIBER
from services.common.installation.private_files import (
    new_password,
    password_digest,
    write_private_file,
)
from services.tools.installation.provisioning.redis_users import subscriber_acl_rule
from thidua_server.service.embedded_redis import LOOPBACK, RedisServer


@dataclass(slots=True, kw_only=True)
class PrivateRedis(RedisServer):
    """
    A Redis server that requires a new password, because every user of the machine can reach its port.

    The server gets the password through the access list *users*, because other users can read command lines.
    """

    users: Path
    password: str = field(default_factory=new_password, repr=False)
    subscribers: Mapping[str, str] = field(default_factory=dict, repr=False)
    """The digest of each subscriber's password, by name."""

    def __post_init__(self) -> None:
        digest = password_digest(self.password)
        lines = [f"user default on #{digest} ~* &* +@all"]
        for name, known in self.subscribers.items():
            # Redis before 7.2 does not start with a rule that names this command, and no client needs it.
            rule = subscriber_acl_rule(name, known).replace(" +client|setinfo", "")
            lines.append(f"user {SUBSCRIBER}{name} {rule}")
        write_private_file(self.users, "\n".join(lines) + "\n")
        self.settings = {"aclfile": str(self.users), **self.settings}

    @property
    def url(self) -> str:
        return self.url_for("default", self.password)

    def url_for(self, user: str, password: str) -> str:
        """Return the URL with which *user* connects."""
        return f"redis://{user}:{password}@{LOOPBACK}:{self.port}/0"
