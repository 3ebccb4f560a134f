"""The settings that say where a running system keeps what a backup copies."""

from pathlib import Path

from pydantic import SecretStr
lazy from sqlalchemy import Engine

from services.common.access.mode import Mode, read_mode
from services.common.database_url import parse_database_url
from services.door.evidence.settings import EvidenceStoreSettings
from services.reporting.engine.database import open_engine
from thidua.file_presence import exists


class BackupSettings(EvidenceStoreSettings):
    """The locations of a running system's data."""

    archive_dir: Path = Path("thidua-archive")
    notifications_dir: Path | None = None
    vault_url: SecretStr | None = None
    home: Path | None = None
    backup_dir: Path | None = None
    access: Mode | None = None

    @classmethod
    def with_overrides(cls, **overrides: object) -> BackupSettings:
        """Build the settings from *overrides*, falling back to the environment for empty values."""
        return cls.model_validate({name: value for name, value in overrides.items() if value})

    @property
    def access_mode(self) -> Mode | None:
        """Who may read the log, if the home folder or a setting says so."""
        stored = None if self.home is None else read_mode(self.home)
        return "members" if stored == "members" else self.access or stored

    @property
    def local_evidence_folder(self) -> Path | None:
        """The folder of evidence files, or ``None`` if they have a bucket of their own."""
        return None if self.evidence_bucket else self.evidence_folder

    def open_database(self) -> Engine | None:
        """Open the read-model database, or return ``None`` if it is an SQLite file that does not exist."""
        url = parse_database_url(self.database_url.get_secret_value())
        is_sqlite = url.get_backend_name() == "sqlite"
        if is_sqlite and not exists(Path(url.database or "")):
            return None
        return open_engine(self.database_url.get_secret_value())
