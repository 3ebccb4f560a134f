"""The settings of the scheduled backups."""

from datetime import timedelta
from pathlib import Path
from typing import Annotated, Final, Self

from pydantic import ByteSize, Field, SecretStr

from services.backups.retention import Retention
from services.common.installation.reaching import QUICK_SECONDS, real_path
from thidua.errors import SettingsError
from thidua.language import both, concat
from thidua_server.service.bucket import BucketAddress
from thidua_server.service.settings import Settings

BUCKET_URL: Final = "THIDUA_BACKUP_BUCKET_URL"
_Count = Annotated[int, Field(ge=0, le=1000)]


class BackupScheduleSettings(Settings):
    """Where and how often backups are made, and how long they are kept."""

    origin: str = "unknown"
    """Not used: the log's name is read from its genesis record, which may not exist yet."""
    home: Path = Path("thidua-home")
    """The folder of the log's genesis record."""
    configuration: str = ""
    """Settings files to include, separated by colons."""
    key_digests: str = ""
    """The SHA-256 of each of the log's key files, and ``NAME=DIGEST`` for its other secrets, separated by spaces."""
    backup_dir: Path | None = None
    backup_hours: Annotated[float, Field(ge=0, le=24)] = 24
    """The interval between backups; 0 turns them off."""
    backup_extra_minutes: Annotated[float, Field(ge=0, le=24 * 60)] = 1
    """The delay between a change and its extra backup; 0 turns the extra backups off."""
    backup_keep_days: _Count = 7
    backup_keep_weeks: _Count = 4
    backup_keep_months: _Count = 0
    """None by default, because backups hold personal data that should be gone 30 days after its erasure."""
    backup_reserve: ByteSize = ByteSize(2 * 2**30)
    """The disk space that backups leave free. Redis needs up to twice its memory limit to rewrite its file."""
    backup_bucket_url: SecretStr | None = None
    evidence_folder: Path | None = None
    vault_url: SecretStr | None = None
    vault_backup_dir: Path | None = None
    notices_dir: Path | None = None
    """The folder in which the caretaker leaves notices for the authority's desk."""

    @property
    def interval(self) -> timedelta:
        return timedelta(hours=self.backup_hours)

    @property
    def retention(self) -> Retention:
        return Retention(self.backup_keep_days, self.backup_keep_weeks, self.backup_keep_months)

    @property
    def bucket_address(self) -> BucketAddress | None:
        """The address of the bucket for copies, or ``None`` if the setting is empty."""
        url = self.backup_bucket_url.get_secret_value().strip() if self.backup_bucket_url else ""
        return BucketAddress.parse(url, BUCKET_URL) if url else None

    def require_backup_dir(self) -> Path:
        """Return the folder of the scheduled backups; raise ``SettingsError`` if there is none."""
        if self.backup_dir is None:
            raise SettingsError("THIDUA_BACKUP_DIR", both("chưa đặt", "is not set"))
        return self.backup_dir

    def require_bucket_address(self) -> BucketAddress:
        """Return the address of the bucket; raise ``SettingsError`` if there is none."""
        if (address := self.bucket_address) is None:
            raise SettingsError(BUCKET_URL, both("chưa đặt", "is not set"))
        return address

    def checked(self) -> Self:
        """Return the settings; raise ``SettingsError`` if the bucket's URL is invalid or the folders overlap."""
        _ = self.bucket_address
        if self.backup_dir and self.vault_backup_dir:
            log = real_path(self.backup_dir, QUICK_SECONDS)
            vault = real_path(self.vault_backup_dir, QUICK_SECONDS)
            if log.is_relative_to(vault) or vault.is_relative_to(log):
                raise SettingsError(
                    "THIDUA_VAULT_BACKUP_DIR",
                    concat(
                        both("phải tách riêng khỏi", "must be separate from"), " THIDUA_BACKUP_DIR"
                    ),
                )
        return self
