"""Key files and personal-data vaults that a release wrote still open."""

import json
from contextlib import closing
from pathlib import Path

import pytest

from services.vault.backup import read_vault_backup
from services.vault.store import Vault
from tests.audit.persons import REFS, row
from tests.released.opened import releases_with, unpacked
from thidua.signing import Algorithm, SigningKey


@pytest.mark.parametrize("release", releases_with("keys"))
def test_key_files_open_as_the_same_keys(release: str, tmp_path: Path) -> None:
    folder = unpacked("keys", tmp_path, release)
    listed = json.loads((folder / "keys.json").read_text(encoding="utf-8"))

    assert listed.keys() == {path.name for path in folder.glob("*.pem")}
    for name, public in listed.items():
        pem = (folder / name).read_bytes()
        key = SigningKey.from_pem(
            pem, Algorithm(public["alg"]), passphrase=public.get("passphrase")
        )
        assert key.verifying_key.spki == public["spki"], name


@pytest.mark.parametrize("release", releases_with("vault"))
def test_a_vault_and_its_backup_keep_their_rows_and_erasures(release: str, tmp_path: Path) -> None:
    folder = unpacked("vault", tmp_path, release)

    with closing(Vault(f"sqlite:///{folder / 'vault.sqlite3'}")) as vault:
        kept, erased = vault.stored_rows(), vault.erasure_records()
    backup = read_vault_backup(folder / "backup")

    assert kept == backup.rows == [row("HGI")]
    assert erased == backup.erased
    assert [(erasure.ref, erasure.ground) for erasure in erased] == [(REFS["LCA"], "request")]
