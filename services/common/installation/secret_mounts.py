"""
One folder for each container, with only the secrets that it reads.

Compose cannot mount a file that does not exist yet, but it can mount a folder that is filled later. The
files are hard links, so an edit of a secret reaches the containers without copying it again.
"""

from pathlib import Path
from typing import Final

from services.common.access.mode import ACCESS_FILE
from thidua.file_presence import exists

MOUNTS: Final = "mounts"
ORIGIN_FILE: Final = "origin"
_COMMON: Final = (ORIGIN_FILE, "store_authorities.pem")
COMMIT_POINT_FILE: Final = "commit_point_url"
EVIDENCE_KEY_FILES: Final = ("evidence_access_key", "evidence_secret_key")
_GUARDED: Final = (*_COMMON, f"founding/{ACCESS_FILE}", "publisher_tokens")
SECRETS_BY_MOUNT: Final = {
    "redis": ("redis_users.acl", "redis_operator_password"),
    "postgres": ("postgres_password",),
    "postgres-init": ("postgres_roles.sql",),
    "init": (*_COMMON, "redis_url_init", COMMIT_POINT_FILE),
    "door": (
        *_GUARDED,
        "redis_url_door",
        "founding/keys/door.pem",
        "signature_roots.pem",
        COMMIT_POINT_FILE,
        *EVIDENCE_KEY_FILES,
    ),
    **{
        name: (*_COMMON, f"redis_url_{name}", f"founding/keys/{name}.pem", COMMIT_POINT_FILE)
        for name in ("units", "pledges")
    },
    "ballots": (*_GUARDED, "redis_url_ballots", "founding/keys/ballots.pem", COMMIT_POINT_FILE),
    "projector": (*_COMMON, "redis_url_projector", "database_url"),
    "archive": (
        *_COMMON,
        "redis_url_archive",
        "database_url_reader",
        "founding/keys/reporting.pem",
        "root_spki",
        "witnesses",
    ),
    "notifications": (
        *_COMMON,
        "publisher_tokens",
        "redis_url_notifications",
        "database_url_reader",
        "smtp_url",
        "webhooks.toml",
        "notification_roots.pem",
    ),
    "caretaker": (
        *_COMMON,
        "redis_url_caretaker",
        "database_url_reader",
        "backup_bucket_url",
        "key_digests",
        COMMIT_POINT_FILE,
        *EVIDENCE_KEY_FILES,
        "alerts.toml",
        "smtp_url",
        "notification_roots.pem",
    ),
    "web": (*_GUARDED, "database_url_reader"),
}


def link_mounts(folder: Path) -> None:
    """Link the secrets in *folder* into the folder of each container that needs them, and remove any other files there."""
    for mount, secrets in SECRETS_BY_MOUNT.items():
        target = folder / MOUNTS / mount
        target.mkdir(parents=True, exist_ok=True)
        # A machine that awaits a restore may lack keys.
        paths = (folder / secret for secret in secrets)
        sources = {path.name: path for path in paths if exists(path) or path.parent.name != "keys"}
        for link in target.iterdir():
            if link.name not in sources or not link.samefile(sources[link.name]):
                link.unlink()
        for name, source in sources.items():
            if not (target / name).exists():
                (target / name).hardlink_to(source)
