"""The door's settings for evidence files."""

from pathlib import Path
from typing import Annotated, Final

from pydantic import Field, SecretStr, field_validator
lazy from cryptography.x509 import load_pem_x509_certificates  # rarely needed

from services.door.evidence.bucket import BucketStore
from services.door.evidence.migration import MigratingStore
from services.door.evidence.mirror import MirroredStore
from services.door.evidence.store import SPOOL_FOLDER, EvidenceStore, FolderStore
from thidua.errors import MalformedError, SettingsError
from thidua.file_types import DEFAULT_MAX_BYTES, DEFAULT_TYPES, EXTENSIONS
from thidua.language import message_of
from thidua.signing import SigningKey
from thidua_server.service.bucket import BucketAddress
from thidua_server.service.commit_point import CommitPoint
from thidua_server.service.object_store import StoreAddress
from thidua_server.service.settings import Settings
lazy from services.door.evidence.revocation import parse_revocation_lists

COMMIT_POINT_FOLDER: Final = "evidence"


class EvidenceStoreSettings(Settings):
    """The settings that determine where evidence files are stored."""

    evidence_folder: Path | None = None
    """Folder for uploads and, if no bucket is set, for stored files; replicas on one machine share it."""
    evidence_bucket: Annotated[str, Field(pattern=r"^(s3://[a-z0-9.-]{3,63}(/[\w./-]*)?)?$")] = ""
    """S3 location in which to store files instead of the folder: ``s3://bucket/prefix``."""
    evidence_endpoint: str = ""
    """URL of an S3-compatible server; if empty, the provider's default endpoint is used."""
    evidence_access_key: str = ""
    evidence_secret_key: SecretStr = SecretStr("")

    @property
    def commit_point_evidence_address(self) -> StoreAddress | None:
        """The commit point's folder for evidence files, unless they have a bucket of their own."""
        address = None if self.evidence_bucket else self.commit_point_address
        return None if address is None else address.subfolder(COMMIT_POINT_FOLDER)

    @property
    def evidence_address(self) -> StoreAddress | None:
        """The bucket folder that stores the evidence files, or ``None`` if the local folder does."""
        if not self.evidence_bucket:
            return self.commit_point_evidence_address
        bucket, _, folder = self.evidence_bucket.removeprefix("s3://").partition("/")
        return BucketAddress(
            bucket,
            folder.rstrip("/"),
            endpoint=self.evidence_endpoint or None,
            access_key=self.evidence_access_key or None,
            secret_key=self.evidence_secret_key.get_secret_value() or None,
        )

    def open_store(self, folder: Path) -> EvidenceStore:
        """Return the evidence files' store: their own bucket, *folder* together with the commit point, or *folder* alone."""
        address = self.evidence_address
        if address is None:
            return FolderStore(folder)
        bucket = BucketStore(address, scratch=folder / SPOOL_FOLDER)
        commit_point = None if self.evidence_bucket else CommitPoint.from_settings(self)
        if commit_point is None:
            return MigratingStore(FolderStore(folder), bucket)
        return MirroredStore(FolderStore(folder), bucket, commit_point)


class EvidenceSettings(EvidenceStoreSettings):
    """The settings for evidence files. Without a folder, the door accepts no files and needs no key."""

    evidence_max_bytes: Annotated[int, Field(ge=1, le=2**40)] = DEFAULT_MAX_BYTES
    """Maximum size of one file in bytes."""
    evidence_quota: Annotated[int, Field(ge=1)] = 5 * 1024**3
    """Maximum total size in bytes of one unit's files, across all years."""
    evidence_types: str = ",".join(DEFAULT_TYPES)
    """Accepted file types; doc covers .doc, .xls and .ppt, and mp4 is also supported."""
    evidence_scan: str = ""
    """Command that scans a file for malware, or ``tcp://host:3310`` for clamd; if empty, files are not scanned."""
    signature_roots: Path | None = None
    """PEM file with the root certificates that are trusted for digital signatures."""
    evidence_days: Annotated[int, Field(ge=1, le=90)] = 7
    """Number of days for which an unfinished upload is kept."""
    signing_key: SecretStr | None = None
    """The door's Ed25519 private key (PEM), required for signing receipts and the evidence store's events."""

    @field_validator("evidence_types")
    @classmethod
    def _check_types(cls, value: str) -> str:
        if not set(value.split(",")) <= EXTENSIONS.keys():
            msg = f"some of: {','.join(EXTENSIONS)}"
            raise ValueError(msg)
        return value

    @property
    def trusted_roots_file(self) -> Path | None:
        """The file of trusted root certificates, if it contains any. Raises :class:`SettingsError` if it is unreadable."""
        try:
            text = b"" if self.signature_roots is None else self.signature_roots.read_bytes()
            if b"BEGIN CERTIFICATE" not in text:
                return None

            load_pem_x509_certificates(text)
            parse_revocation_lists(text)
        except (OSError, ValueError) as error:
            raise SettingsError("THIDUA_SIGNATURE_ROOTS", str(error)) from None
        return self.signature_roots

    @property
    def accepted_file_types(self) -> tuple[str, ...]:
        """The accepted file types."""
        return tuple(self.evidence_types.split(","))

    @property
    def parsed_signing_key(self) -> SigningKey | None:
        """The door's signing key, if one is configured. Raises :class:`SettingsError` if it is malformed."""
        if self.signing_key is None:
            return None
        try:
            return SigningKey.from_pem(self.signing_key.get_secret_value().encode())
        except MalformedError as error:
            raise SettingsError("THIDUA_SIGNING_KEY", message_of(error)) from None

    @property
    def required_signing_key(self) -> SigningKey:
        """The key that signs the evidence store's events. Raises :class:`SettingsError` if none is configured."""
        if self.parsed_signing_key is None:
            raise SettingsError(
                "THIDUA_SIGNING_KEY", "the evidence store needs a key to sign its events"
            )
        return self.parsed_signing_key
