"""
Creation of the keys, passwords and Redis access list that a deployment needs before its first start.

Each secret is a file in one folder, readable only by the user that needs it. Existing secrets are kept. The
access list is regenerated from the existing passwords, so that a new release's permissions take effect.
"""

import os
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from hashlib import sha256
from pathlib import Path
from typing import Final
from urllib.parse import urlsplit

from services.backups.manifest import SETTINGS_COPY
from services.common.access.mode import (
    ACCESS_FILE,
    Mode,
    ModeDecision,
    decide_mode,
    read_mode,
    store_mode,
)
from services.common.installation.founding_record import (
    GenesisRecord,
    generate_log_name,
    has_example_domain,
)
from services.common.installation.home_folder import (
    CHECKPOINT_KEY,
    POLICY_FILE,
    RECORD,
    load_or_create_key,
)
from services.common.installation.key_digests import DIGESTS_FILE, key_digests
from services.common.installation.private_files import (
    PRIVATE,
    new_password,
    write_private_file,
)
from services.common.installation.redaction import redact_secrets
from services.common.installation.retired_secrets import RETIRED_FILE, forget_changed_passwords
from services.common.installation.secret_mounts import (
    COMMIT_POINT_FILE,
    EVIDENCE_KEY_FILES,
    MOUNTS,
    ORIGIN_FILE,
    link_mounts,
)
from services.common.installation.store_address import (
    StoreAddress,
    postgres_address,
    redis_address,
)
from services.tools.installation.new_log import SIGNING_SERVICES
from services.tools.installation.provisioning.postgres_roles import create_roles_sql
from services.tools.installation.provisioning.redis_users import (
    ROLES,
    parse_acl_publishers,
    parse_acl_subscribers,
    render_redis_acl,
)
from services.tools.installation.provisioning.replication import (
    DISCOVERY_USER,
    Hosts,
    derive_passwords,
    render_replication_users,
    render_server_files,
)
from thidua.atomic_files import write_whole
from thidua.errors import RejectError
from thidua.file_presence import exists, glob, is_file
from thidua.language import both, concat
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.log_keys import LOG_KEYS

APPLICATION_UID: Final = 10001
"""The user id of the services in their containers."""
STORE_UID: Final = 999
"""The user id of Redis and PostgreSQL in their containers."""
READABLE: Final = 0o644
FOUNDING: Final = "founding"
ACCESS_LIST: Final = "redis_users.acl"
REPLICATION_MOUNT: Final = f"{MOUNTS}/replication"
PUBLISHERS: Final = "publishers"
"""The subfolder for the publishers' passwords that ``thidua access grant`` creates."""
TOKENS: Final = (
    "# <publisher> <token of at least 16 characters>; publishers not listed here need no token\n"
)

WITNESSES: Final = "# Witnesses of the log (C2SP tlog-policy): log, witness, group and quorum lines; without them nobody cosigns.\n"

AUTHORITIES: Final = (
    "# Certificates (PEM) of the CAs used to verify an external Redis, PostgreSQL or S3 server.\n"
)

SIGNATURE_ROOTS: Final = (
    "# Root certificates (PEM) of the authorities whose digital signatures in files are trusted.\n"
)

WEBHOOKS: Final = (
    "# The receivers of webhooks, one [endpoints.NAME] table each; see docs/integrate/receive.md.\n"
)

ALERTS: Final = (
    "# Who is alerted when the system needs attention; see docs/operate/alerts.md. For example:\n"
    '# mail = ["operator@example.gov.vn"]\n'
    "# Write mail, heartbeat and other general keys above the first [webhooks.NAME] table.\n"
)

NOTIFICATION_ROOTS: Final = (
    "# Certificates (PEM) of private CAs used to verify the mail server and webhook receivers.\n"
)


class LogNameMismatchError(RejectError):
    """The configured log name differs from that of the log initialised with these secrets."""

    def __init__(self, recorded: str, configured: str) -> None:
        super().__init__(
            concat(
                f"THIDUA_ORIGIN={configured}, ",
                both(
                    f"nhưng sổ ở đây đã khởi tạo với tên {recorded}; chưa dừng hay đổi gì",
                    f"the log here was initialised as {recorded}; nothing was stopped or changed",
                    en_alone=f"but the log here was initialised as {recorded}; nothing was stopped or changed",
                ),
            )
        )
        self.recorded = recorded

    def diagnostics(self) -> str:
        """Return the setting that fixes the error and a pointer to the instructions for starting a new log."""
        return both(
            f"Sửa lại THIDUA_ORIGIN={self.recorded}. Muốn lập sổ khác: docs/vi/van-hanh/trien-khai.md, mục Lập lại sổ.",
            f"Set THIDUA_ORIGIN={self.recorded} again. For another log: docs/operate/compose.md, Founding it again.",
        )


class PlaceholderLogNameError(RejectError):
    """A production log would be initialised under a name that is reserved for examples."""

    remedy = both(
        "Đặt THIDUA_ORIGIN là tên của mình, như thidua.bnv.gov.vn/p0, hoặc sandbox/… để thử.",
        "Set THIDUA_ORIGIN to a name of your own, or to sandbox/… for a trial.",
    )

    def __init__(self, origin: str) -> None:
        super().__init__(
            concat(
                f"{origin} ",
                both(
                    "là tên ví dụ, sổ thật không được mang tên đó; chưa khởi tạo gì",
                    "is an example name, which a production log must not use; nothing was initialised",
                ),
            )
        )


def check_log_name(folder: Path, origin: str) -> None:
    """
    Check the configured log name against the genesis record in *folder*, or validate it if the log is new.

    Raises :class:`LogNameMismatchError` or :class:`PlaceholderLogNameError`.
    """
    home = folder / FOUNDING
    if exists(home / RECORD):
        recorded = GenesisRecord.read(home).origin
        if recorded and recorded != origin:
            raise LogNameMismatchError(recorded, origin)
    elif has_example_domain(origin) and not origin.startswith("sandbox/"):
        raise PlaceholderLogNameError(origin)


@dataclass(frozen=True, slots=True)
class SecretsFolder:
    """
    A deployment's folder of secrets.

    If ``owned`` is true, each file's owner is set to the user of the container that reads it. That requires
    root.
    """

    folder: Path
    owned: bool = True
    redis: StoreAddress = field(default_factory=redis_address)
    postgres: StoreAddress = field(default_factory=postgres_address)
    hosts: Hosts | None = None

    def create_missing_secrets(self) -> list[str]:
        """Create any missing secrets and return the names of the files that were created or changed."""
        before = self._read_all_files()
        self._create_keys()
        operator = self._read_or_create("redis_operator_password", STORE_UID, new_password)
        replication = derive_passwords(operator)
        redis = self._redis_address(replication[DISCOVERY_USER])
        passwords = {role: self._role_password(f"redis_url_{role}", redis, role) for role in ROLES}
        publishers_folder = self.folder / PUBLISHERS
        publishers_folder.mkdir(mode=0o700, exist_ok=True)
        self._chown(publishers_folder, STORE_UID)
        operator_url = redis.url_with_credentials("operator", operator)
        stored_url = self._read_or_create("redis_url_operator", STORE_UID, lambda: operator_url)
        if redis.is_given or urlsplit(stored_url).password != operator:
            self._write_if_changed("redis_url_operator", STORE_UID, operator_url)
        acl_file = self.folder / ACCESS_LIST
        stored = acl_file.read_text("utf-8") if exists(acl_file) else ""
        granted = parse_acl_publishers(stored), parse_acl_subscribers(stored)
        acl = render_redis_acl(passwords, operator, *granted)
        if self.hosts:
            acl += render_replication_users(replication)
            self._write_replication_files(render_server_files(self.hosts, replication))
        self._write_if_changed(ACCESS_LIST, STORE_UID, acl)
        for name in (COMMIT_POINT_FILE, *EVIDENCE_KEY_FILES):
            self._read_or_create(name, APPLICATION_UID, lambda: "")
        self._read_or_create("publisher_tokens", APPLICATION_UID, lambda: TOKENS)
        self._read_or_create("witnesses", APPLICATION_UID, lambda: WITNESSES)
        self._read_or_create("backup_bucket_url", APPLICATION_UID, lambda: "")
        self._read_or_create("smtp_url", APPLICATION_UID, lambda: "")
        self._read_or_create("webhooks.toml", APPLICATION_UID, lambda: WEBHOOKS)
        self._read_or_create("alerts.toml", APPLICATION_UID, lambda: ALERTS)
        self._read_or_create(
            "notification_roots.pem", APPLICATION_UID, lambda: NOTIFICATION_ROOTS, READABLE
        )
        superuser = self._read_or_create("postgres_password", STORE_UID, new_password)
        self._read_or_create(
            "store_authorities.pem", APPLICATION_UID, lambda: AUTHORITIES, READABLE
        )
        self._read_or_create(
            "signature_roots.pem", APPLICATION_UID, lambda: SIGNATURE_ROOTS, READABLE
        )
        passwords = {
            role: self._role_password(name, self.postgres, role)
            for role, name in (("reporting", "database_url"), ("reader", "database_url_reader"))
        }
        named = self.folder / ORIGIN_FILE
        installation = named.read_text("utf-8") if exists(named) else ""
        if installation.startswith("sandbox/"):
            # All sandboxes begin with one name, so a digest of a random secret tells them apart.
            installation += f":{sha256(superuser.encode()).hexdigest()[:8]}"
        roles = create_roles_sql(passwords, installation)
        self._write_if_changed("postgres_roles.sql", STORE_UID, roles)
        self._write_if_changed(DIGESTS_FILE, APPLICATION_UID, key_digests(self.folder / FOUNDING))
        forget_changed_passwords(self.folder / FOUNDING, self.folder)
        after = self._read_all_files()
        return sorted(name for name, content in after.items() if before.get(name) != content)

    def settle_access_mode(self, stated: Mode | None) -> ModeDecision:
        """Store and return the access mode, given the one that a setting has *stated*. Call this before creating any secret."""
        home = self.folder / FOUNDING
        if exists(home / RECORD):
            # Releases 0.1.0 and 0.2.0 were always public, and wrote passwords but no file with the log's name.
            predates_modes = exists(self.folder / "redis_operator_password") and not exists(
                self.folder / ORIGIN_FILE
            )
            decision = decide_mode(read_mode(home), stated, "public" if predates_modes else None)
        else:
            decision = ModeDecision(stated or read_mode(home) or "members")
        if read_mode(home) != decision.mode:
            store_mode(home, decision.mode)
        self._chown(home / ACCESS_FILE, APPLICATION_UID)
        return decision

    def populate_container_folders(self, origin: str | None) -> None:
        """Store the log's name, and give each container a folder with the secrets that it needs."""
        self.store_log_name(origin)
        link_mounts(self.folder)

    def share_settings(self, settings: Path | None) -> None:
        """Give the caretaker the file *settings* for its backups, without any line that holds a secret."""
        target = self.folder / MOUNTS / "settings" / SETTINGS_COPY
        target.parent.mkdir(parents=True, exist_ok=True)
        if settings is None or not is_file(settings):
            target.unlink(missing_ok=True)
            return
        lines = settings.read_text(encoding="utf-8-sig", errors="replace").splitlines(keepends=True)
        write_whole(
            target, "".join(line for line in lines if redact_secrets(line) == line).encode()
        )
        target.chmod(READABLE)

    def store_log_name(self, origin: str | None) -> None:
        """Store *origin* if it is given, or else the existing log's name, or else a random one."""
        home, stored = self.folder / FOUNDING, self.folder / ORIGIN_FILE
        if not origin and exists(home / RECORD):
            origin = GenesisRecord.read(home).origin
        if not origin and exists(stored):
            # A set-up in progress keeps its name, but a discarded sandbox must not pass its own on.
            earlier = stored.read_text(encoding="utf-8")
            origin = None if earlier.startswith("sandbox/") else earlier
        self._write_if_changed(ORIGIN_FILE, APPLICATION_UID, origin or generate_log_name())

    def _redis_address(self, discovery_password: str) -> StoreAddress:
        """Return the address of Redis. A host that becomes a single machine again returns to its own container."""
        if self.hosts:
            return StoreAddress(self.hosts.redis_address(discovery_password), is_given=True)
        stored = self.folder / "redis_url_operator"
        if exists(stored) and discovery_password in stored.read_text(encoding="utf-8"):
            return replace(self.redis, is_given=True)
        return self.redis

    def _write_replication_files(self, files: dict[str, str]) -> None:
        # These files differ between hosts, so they exist only in the mounted folder, which is not backed up.
        (self.folder / REPLICATION_MOUNT).mkdir(parents=True, exist_ok=True)
        for name, content in files.items():
            self._write_if_changed(f"{REPLICATION_MOUNT}/{name}", STORE_UID, content)

    def _create_keys(self) -> None:
        home = self.folder / FOUNDING
        keys = home / "keys"
        for folder in (home, keys):
            folder.mkdir(mode=0o700, parents=True, exist_ok=True)
            self._chown(folder, APPLICATION_UID)
        # An existing log would not know these keys, and its root key may have been taken off the machine.
        if not exists(home / RECORD):
            load_or_create_key(keys / "root.pem", Algorithm.ES256)
            for name in (*(f"{service}.pem" for service in SIGNING_SERVICES), CHECKPOINT_KEY):
                load_or_create_key(keys / name, Algorithm.EDDSA)
        # Files that were copied from a backup of the keys belong to root, and the caretaker reads the record.
        public = (home / name for name in (RECORD, POLICY_FILE, LOG_KEYS, RETIRED_FILE))
        for path in (*glob(keys, "*.pem"), *filter(exists, public)):
            self._chown(path, APPLICATION_UID)
        # Verification starts from the first root key, which root.pem no longer holds once it is replaced.
        if exists(home / RECORD):
            self._write_if_changed("root_spki", APPLICATION_UID, GenesisRecord.read(home).root_spki)
        else:
            root = SigningKey.from_pem((keys / "root.pem").read_bytes())
            self._write_if_changed("root_spki", APPLICATION_UID, root.verifying_key.spki)

    def _role_password(self, name: str, store: StoreAddress, role: str) -> str:
        """
        Return the password in the connection URL stored in the file *name*.

        The password is kept even if the server's address has changed.
        """
        url = self._read_or_create(
            name, APPLICATION_UID, lambda: store.url_with_credentials(role, new_password())
        )
        password = urlsplit(url).password or ""
        if store.is_given:
            self._write_if_changed(
                name, APPLICATION_UID, store.url_with_credentials(role, password)
            )
        return password

    def _read_or_create(
        self, name: str, owner: int, make: Callable[[], str], mode: int = PRIVATE
    ) -> str:
        path = self.folder / name
        # An empty file means that an earlier run was killed between creating and writing it.
        if not exists(path) or not path.stat().st_size:
            self._write_secret(path, make())
            # In its container this process may not change the mode of a file that it has given away.
            if path.stat().st_mode & 0o777 != mode:
                path.chmod(mode)
        self._chown(path, owner)
        return path.read_text(encoding="utf-8")

    def _write_if_changed(self, name: str, owner: int, content: str) -> None:
        path = self.folder / name
        if not exists(path) or path.read_text(encoding="utf-8") != content:
            self._write_secret(path, content)
        self._chown(path, owner)

    def _write_secret(self, path: Path, content: str) -> None:
        write_private_file(path, content)

    def _chown(self, path: Path, owner: int) -> None:
        if self.owned:
            os.chown(path, owner, owner)

    def _read_all_files(self) -> dict[str, bytes]:
        return {
            path.relative_to(self.folder).as_posix(): path.read_bytes()
            for path in self.folder.rglob("*")
            if path.is_file() and not path.is_relative_to(self.folder / MOUNTS)
        }


def prepare_application_folder(folder: Path) -> None:
    """Create a folder that only the services' user can open, or give an existing one to that user."""
    folder.mkdir(mode=0o700, exist_ok=True)
    if folder.stat().st_uid != APPLICATION_UID:
        # Docker creates a missing folder for a bind mount as root, and readable by everybody.
        if folder.stat().st_uid == os.geteuid():
            folder.chmod(0o700)
        os.chown(folder, APPLICATION_UID, APPLICATION_UID)
