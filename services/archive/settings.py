"""Settings of the archive service."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Annotated

from pydantic import Field, SecretStr

from services.reporting.settings import ReadingSettings
from thidua.errors import SettingsError
from thidua.signing import SigningKey
from thidua.tlog.faults import ArchiveFaultError
from thidua.tlog.notes import NoteSigner
from thidua.tlog.policy import Policy, read_policy


class ReportingSettings(ReadingSettings):
    """The settings of who seals: those, and under which key and before which witnesses."""

    signing_key: SecretStr
    """Ed25519 private key, PEM, that signs checkpoints; give ``THIDUA_SIGNING_KEY_FILE``."""

    witnesses: Path | None = None
    """C2SP policy with the witnesses and their addresses; without it, or without a line in it, nobody cosigns."""

    root_spki: str | None = None
    """Public half of the log's root key as founding printed it; what the service verifies by itself is held to it."""

    redis_entries: Annotated[int, Field(ge=0)] = 0
    """So many of the latest entries stay in Redis once older ones are sealed, final, backed up and followed; 0: all stay."""

    redis_folder: Path | None = None
    """Where Redis keeps its files, if this machine sees it; only the room on that disk is looked at."""

    @property
    def disks(self) -> dict[str, Path]:
        """Folders whose disks are watched, by their short names."""
        own = {"archive": self.archive_dir}
        return own if self.redis_folder is None else own | {"redis": self.redis_folder}

    def signer(self) -> NoteSigner:
        """The log's voice under its checkpoints."""
        key = SigningKey.from_pem(self.signing_key.get_secret_value().encode())
        return NoteSigner(self.origin, key)

    def policy(self) -> Policy | None:
        """The policy in its file, if that says anything; raises ``SettingsError`` when it is none for this log."""
        if self.witnesses is None:
            return None
        try:
            text = self.witnesses.read_text(encoding="utf-8")
            if not any(line.partition("#")[0].strip() for line in text.splitlines()):
                return None
            known = read_policy(text)
        except (OSError, ValueError, ArchiveFaultError) as error:
            raise SettingsError("THIDUA_WITNESSES", str(error)) from None
        own = self.signer().public
        if known.log != own:
            raise SettingsError("THIDUA_WITNESSES", f"expected: log {own.vkey}")
        return known

    def own_policy(self, policy: Policy | None) -> Policy:
        """What the service holds its own archive to: the *policy* if there is one, else its own key."""
        known = policy or Policy(self.signer().public)
        return replace(known, root_spki=known.root_spki or self.root_spki)
