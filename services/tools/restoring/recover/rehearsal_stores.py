"""The temporary stores of a rehearsal, and the certificates that lead to a copy's own stores."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Final

from services.common.installation.private_files import write_private_file
from services.reporting.engine.database import sqlite_url
from services.tools.installation.served.children import kill_orphans
from services.tools.installation.served.data_folder import DataFolder
from services.tools.installation.served.deployment import deployment
from thidua.cli.answers import note
lazy from services.tools.restoring.recover.keys_copy import KeysCopy

_CERTIFICATES: Final = "store_authorities.pem"


def trust_certificates(keys: KeysCopy) -> None:
    """Put the copy's trusted certificates where, in a container, the URLs of its buckets and stores expect them."""
    write_private_file(Path("/run/secrets", _CERTIFICATES), keys.read_secret(_CERTIFICATES))


def stop_rehearsal(scratch: Path) -> None:
    """End the Redis server that a killed rehearsal has left in *scratch*."""
    kill_orphans(DataFolder(scratch / "data").runtime_dir)


@contextmanager
def temporary_stores(scratch: Path, redis_url: str | None) -> Iterator[Mapping[str, str]]:
    """Yield the variables of empty stores in *scratch*. A Redis server is started unless a *redis_url* is given."""
    folder = DataFolder(scratch / "data")
    variables = {
        "THIDUA_REDIS_URL_FILE": str(folder.redis_url_file),
        "THIDUA_DATABASE_URL": sqlite_url(folder.path / "reporting.sqlite3"),
        "THIDUA_VAULT_URL": sqlite_url(folder.path / "vault.sqlite3"),
        "THIDUA_ARCHIVE_DIR": str(folder.archive_dir),
        "THIDUA_EVIDENCE_FOLDER": str(folder.evidence_dir),
        "THIDUA_NOTIFICATIONS_DIR": str(folder.notifications_dir),
    }
    with folder.lock_exclusively():
        if redis_url is None:
            with deployment(folder, note):
                yield variables
        else:
            write_private_file(folder.redis_url_file, redis_url)
            yield variables
