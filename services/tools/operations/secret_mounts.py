"""
One folder for each container, with only the secrets that it reads.

Compose cannot mount a file that does not exist yet, but it can mount a folder that is filled later. The
files are hard links, so an edit of a secret reaches the containers without copying it again.
"""

from __future__ import annotations

from pathlib import PurePosixPath
from typing import TYPE_CHECKING, Final

from thidua.contracts import SERVICES

if TYPE_CHECKING:
    from pathlib import Path

MOUNTS: Final = "mounts"
ORIGIN_FILE: Final = "origin"
_COMMON: Final = (ORIGIN_FILE, "store_authorities.pem")
SECRETS_BY_MOUNT: Final = {
    "redis": ("redis_users.acl", "redis_operator_password"),
    "postgres": ("postgres_password",),
    "postgres-init": ("postgres_roles.sql",),
    "init": (*_COMMON, "redis_url_init"),
    "door": (
        *_COMMON,
        "redis_url_door",
        "founding/keys/door.pem",
        "publisher_tokens",
        "signature_roots.pem",
    ),
    **{name: (*_COMMON, f"redis_url_{name}", f"founding/keys/{name}.pem") for name in SERVICES},
    "projector": (*_COMMON, "redis_url_projector", "database_url"),
    "archive": (
        *_COMMON,
        "redis_url_archive",
        "database_url_reader",
        "founding/keys/reporting.pem",
        "root_spki",
        "witnesses",
    ),
    "web": (*_COMMON, "database_url_reader"),
}


def link_mounts(folder: Path) -> None:
    """Fill each container's folder from the secrets in *folder*, and remove any other files from it."""
    for mount, secrets in SECRETS_BY_MOUNT.items():
        target = folder / MOUNTS / mount
        target.mkdir(parents=True, exist_ok=True)
        sources = {PurePosixPath(secret).name: folder / secret for secret in secrets}
        for link in target.iterdir():
            if link.name not in sources or not link.samefile(sources[link.name]):
                link.unlink()
        for name, source in sources.items():
            if not (target / name).exists():
                (target / name).hardlink_to(source)
