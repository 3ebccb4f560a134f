"""Damaged keys and settings: no start makes a new key or opens a closed log."""

from dataclasses import replace

import pytest

from services.caretaker.health.damage import DamagedDataError, NoIntactCopyError
from services.common.access.mode import read_mode, store_mode
from services.tools.installation.new_log import plan_new_log, write_genesis_record
from services.tools.installation.served.data_folder import DataFolder
from services.tools.installation.served.settings import repair_environment
from services.tools.installation.stores import Stores, read_or_empty
from services.tools.restoring.repair.configuration import check_secrets
from services.tools.restoring.repair.start import check_files
from tests.tools.running.damage import HARMS, harm
from tests.tools.running.running import AUTHORITY, NAME, ORIGIN


def founded(data):
    stores = Stores.from_environment(repair_environment(DataFolder(data)))
    log = plan_new_log(
        stores.home, origin=ORIGIN, authority=AUTHORITY, name_vi=NAME, name_en=None, rx_ms=0
    )
    write_genesis_record(stores.home, ORIGIN, 1, log.root_kid, log.root.verifying_key.spki)
    return stores


@pytest.mark.parametrize("how", HARMS)
def test_a_lost_key_is_named_and_neither_made_again_nor_taken_from_another_log(tmp_path, how):
    stores = founded(tmp_path / "data")
    key = stores.home / "keys" / "units.pem"
    harm(key, how)
    damaged = read_or_empty(key)
    with pytest.raises(DamagedDataError, match=r"units\.pem") as stopped:
        check_files(stores, print)
    command = "recover FOLDER" if how == "missing" else "repair --keys FOLDER"
    assert stopped.value.diagnostics().endswith(command)
    [damage] = check_secrets(replace(stores, keys_copy=founded(tmp_path / "other").home))
    with pytest.raises(NoIntactCopyError):
        damage.repair()
    assert read_or_empty(key) == damaged


@pytest.mark.parametrize(
    ("remains", "mode"),
    [(b"pub", "public"), (b"mem\0\0\0\0", "members"), (b"", "members"), (bytes(6), "members")],
)
def test_a_damaged_access_mode_is_public_only_if_it_is_known_to_have_been(tmp_path, remains, mode):
    stores = founded(tmp_path)
    store_mode(stores.home, mode)
    (stores.home / "access").write_bytes(remains)
    check_files(stores, print)
    assert read_mode(stores.home) == mode
