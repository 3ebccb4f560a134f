"""``settings.env``, and the environment that processes and operator commands get from a data folder."""

import os
from collections.abc import Mapping
from pathlib import Path
from typing import Final

from dotenv import dotenv_values

from services.common.installation.founding_record import GenesisRecord
from services.reporting.engine.database import sqlite_url
from services.tools.installation.served.data_folder import DataFolder, FolderError
from thidua.file_presence import exists
from thidua.language import both
from thidua_server.service.object_store import StoreAddress
from thidua_server.service.settings import parse_commit_point

DEFAULTS: Final = {"THIDUA_REDIS_ENTRIES": "100000"}
OPTIONAL_SECRETS: Final = {
    "THIDUA_COMMIT_POINT_URL_FILE": "commit_point_url",
    "THIDUA_EVIDENCE_ACCESS_KEY_FILE": "evidence_access_key",
    "THIDUA_EVIDENCE_SECRET_KEY_FILE": "evidence_secret_key",
    "THIDUA_WITNESSES": "witnesses",
    "THIDUA_PUBLISHER_TOKENS_FILE": "publisher_tokens",
    "THIDUA_SIGNATURE_ROOTS": "signature_roots.pem",
    "THIDUA_SMTP_URL_FILE": "smtp_url",
    "THIDUA_BACKUP_BUCKET_URL_FILE": "backup_bucket_url",
    "THIDUA_WEBHOOKS_FILE": "webhooks.toml",
    "THIDUA_ALERTS_FILE": "alerts.toml",
    "THIDUA_NOTIFICATION_ROOTS_FILE": "notification_roots.pem",
}
"""Settings that name a file, and the file in ``secrets`` that is used if it exists."""


def read_settings(folder: DataFolder) -> dict[str, str]:
    """Return the ``THIDUA_*`` settings that have a value in ``settings.env``."""
    try:
        values = dotenv_values(folder.settings_file, interpolate=False, encoding="utf-8-sig")
    except UnicodeDecodeError:
        raise FolderError(
            folder.settings_file, both("phải lưu dạng UTF-8", "must be saved as UTF-8")
        ) from None
    return {name: value for name, value in values.items() if value and name.startswith("THIDUA_")}


def service_environment(folder: DataFolder) -> dict[str, str]:
    """Return the environment variables to add for a service process that uses the data *folder*."""
    files = {
        name: str(folder.secrets_dir / file)
        for name, file in OPTIONAL_SECRETS.items()
        if exists(folder.secrets_dir / file)
    }
    defaults = {name: value for name, value in DEFAULTS.items() if name not in os.environ}
    fixed = {
        "THIDUA_DATA": str(folder.path),
        "THIDUA_DATABASE_URL": sqlite_url(folder.path / "reporting.sqlite3"),
        "THIDUA_VAULT_URL": sqlite_url(folder.path / "vault.sqlite3"),
        "THIDUA_ARCHIVE_DIR": str(folder.archive_dir),
        "THIDUA_EVIDENCE_FOLDER": str(folder.evidence_dir),
        "THIDUA_NOTIFICATIONS_DIR": str(folder.notifications_dir),
        "THIDUA_ALERTS_DIR": str(folder.path / "alerts"),
        "THIDUA_NOTICES_DIR": str(folder.path / "notices"),
        "THIDUA_REDIS_FOLDER": str(folder.redis_dir),
        "THIDUA_HOME": str(folder.keys_dir),
        "THIDUA_CONFIGURATION": str(folder.settings_file) if exists(folder.settings_file) else "",
        **backup_folders(folder, read_settings(folder)),
    }
    if exists(folder.genesis_record_file):
        record = GenesisRecord.read(folder.keys_dir)
        fixed |= {"THIDUA_ORIGIN": record.origin, "THIDUA_ROOT_SPKI": record.root_spki}
    # NAME_FILE takes precedence over NAME: one left in the shell would lead to another deployment.
    unset = {f"{name}_FILE": "" for name in fixed}
    redis = {"THIDUA_REDIS_URL_FILE": str(folder.redis_url_file)}
    return defaults | files | read_settings(folder) | unset | fixed | redis


def repair_environment(folder: DataFolder) -> dict[str, str]:
    """Return the variables that locate the folder's files. Unlike the others, they need no intact key or record."""
    try:
        settings = read_settings(folder)
    except FolderError:
        settings = {}
    intact = {name: value for name, value in settings.items() if "\0" not in value}
    return {
        "THIDUA_DATA": str(folder.path),
        "THIDUA_REDIS_URL_FILE": str(folder.redis_url_file),
        **backup_folders(folder, intact),
    }


def commit_point_address(folder: DataFolder) -> StoreAddress | None:
    """Return the address of the commit point that the services of the data *folder* would use, if any."""
    setting, environment = "THIDUA_COMMIT_POINT_URL", os.environ | service_environment(folder)
    file = environment.get(f"{setting}_FILE")
    url = Path(file).read_text(encoding="utf-8") if file else environment.get(setting, "")
    path = environment.get("THIDUA_COMMIT_POINT_FOLDER")
    return parse_commit_point(url.strip(), Path(path) if path else None)


def has_notifications(environment: Mapping[str, str]) -> bool:
    """Return whether the environment configures mail or webhooks."""
    names = ("THIDUA_MAIL_FROM", "THIDUA_SMTP_URL", "THIDUA_WEBHOOKS")
    return any(environment.get(name) or environment.get(f"{name}_FILE") for name in names)


def operator_environment(folder: DataFolder, addresses: Mapping[str, str]) -> dict[str, str]:
    """Return the variables that point every operator command at *folder* and its processes."""
    site = (
        folder.public_url_file.read_text(encoding="utf-8")
        if folder.public_url_file.exists()
        else ""
    )
    return service_environment(folder) | {
        # A power cut may have left zeros, which no variable can hold.
        "THIDUA_PUBLIC_URL": "" if "\0" in site else site,
        "THIDUA_SECRETS_DIR": str(folder.secrets_dir),
        "THIDUA_OPERATOR_URL_FILE": str(folder.redis_url_file),
        "THIDUA_URL": addresses["door"],
        "THIDUA_PAGES_URL": addresses["reporting"],
        "THIDUA_PROCESS_URLS": format_process_urls(addresses),
    }


def format_process_urls(addresses: Mapping[str, str]) -> str:
    """Return the value of ``THIDUA_PROCESS_URLS`` for the processes' addresses."""
    return " ".join(f"{name}={url}" for name, url in addresses.items())


def backup_folders(folder: DataFolder, settings: dict[str, str]) -> dict[str, str]:
    """Return the folders of the scheduled backups. A relative path in the settings starts at the data folder."""
    given = os.environ | settings
    defaults = {
        "THIDUA_BACKUP_DIR": folder.backups_dir,
        "THIDUA_VAULT_BACKUP_DIR": folder.vault_backups_dir,
    }
    return {
        name: str(folder.path / Path(given.get(name) or default).expanduser())
        for name, default in defaults.items()
    }
