"""Settings of the archive service."""

from dataclasses import replace
from pathlib import Path
from typing import Annotated

from pydantic import Field, SecretStr

from services.archive.signer import parse_checkpoint_signer
from services.archive.store import PUBLIC
from services.reporting.settings import ArchiveReaderSettings
from thidua.errors import SettingsError
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.log_keys import read_log_keys
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy, read_policy


class ReportingSettings(ArchiveReaderSettings):
    """The settings of the process that writes the archive: those of a reader, plus the signing key and the witnesses."""

    signing_key: SecretStr
    """The Ed25519 private key (PEM) that signs checkpoints. Set it with ``THIDUA_SIGNING_KEY_FILE``."""

    witnesses: Path | None = None
    """The C2SP policy file with the witnesses and their URLs. If unset or empty, checkpoints are not cosigned."""

    root_spki: str | None = None
    """The public root key of the log, as printed at initialisation. The self-check verifies the archive against it."""

    redis_entries: Annotated[int, Field(ge=0)] = 0
    """
    The number of recent entries to keep in Redis; 0 keeps all.

    Older entries are trimmed once they are sealed, final, backed up and processed by every service.
    """

    event_stream_length: Annotated[int, Field(ge=1)] = 10_000
    """The number of recent events that each subscriber's Redis stream keeps."""

    redis_folder: Path | None = None
    """The Redis data directory, if this machine can see it. It is used only to monitor free disk space."""

    @property
    def monitored_directories(self) -> dict[str, Path]:
        """The directories whose free disk space is monitored, by short name."""
        archive_disk = {"archive": self.archive_dir}
        return (
            archive_disk
            if self.redis_folder is None
            else archive_disk | {"redis": self.redis_folder}
        )

    def load_checkpoint_signer(self) -> NoteSigner:
        """Return the signer of the log's checkpoints."""
        return parse_checkpoint_signer(self.origin, self.signing_key.get_secret_value().encode())

    def load_witness_policy(self) -> Policy | None:
        """
        Return the witness policy, or ``None`` if the file is unset or empty.

        Raise ``SettingsError`` if the policy is unreadable, invalid or for another log.
        """
        if self.witnesses is None:
            return None
        try:
            text = self.witnesses.read_text(encoding="utf-8")
            if not any(line.partition("#")[0].strip() for line in text.splitlines()):
                return None
            parsed = read_policy(text)
        except (OSError, ValueError, ArchiveFaultError) as error:
            raise SettingsError("THIDUA_WITNESSES", str(error)) from None
        log_key = self.load_checkpoint_signer().public
        # The file may have been written before the key was replaced.
        if parsed.log not in (log_key, *read_log_keys(self.archive_dir / PUBLIC)):
            raise SettingsError("THIDUA_WITNESSES", f"expected: log {log_key.vkey}")
        return replace(parsed, log=log_key)

    def self_verification_policy(self, policy: Policy | None) -> Policy:
        """Return the trust policy that the archive verifies itself against: *policy*, or else one with only the log's key."""
        effective = policy or Policy(self.load_checkpoint_signer().public)
        return replace(effective, root_spki=effective.root_spki or self.root_spki)
