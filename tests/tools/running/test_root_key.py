"""A members-only installation after its root key is replaced as ``docs/operate/keys.md`` says, with an encrypted copy of the keys."""

import json
import shutil
import subprocess

import httpx
import pytest

from tests.support.waiting import PATIENCE, wait_until
from tests.tools.running.running import (
    AUTHORITY,
    IDENTITY,
    ORIGIN,
    THIDUA,
    Served,
    succeeded,
    thidua,
)
from thidua.client.identity import read_key

pytestmark = pytest.mark.system

NEW = f"{AUTHORITY}/root-2"
SOURCE = f"/authorities/{AUTHORITY}"
REASON = ("--reason", "Diễn tập khôi phục")


def keys(served):
    return served.data / "secrets" / "founding" / "keys"


def with_passphrase(served, *arguments):
    # Without a terminal of its own, the command reads the passphrase from its input.
    result = subprocess.run(
        [THIDUA, "admin", "--data", served.data, *arguments],
        input="ruộng bậc thang mùa nước đổ ải\n" * 2,
        start_new_session=True,
        capture_output=True,
        text=True,
        check=False,
        timeout=PATIENCE,
    )
    return succeeded(result)


def rotate(served):
    new = keys(served) / "root.pem"
    names = ("--authority", AUTHORITY, "--source", SOURCE, "--kid", f"{AUTHORITY}/root")
    files = ("--key-file", keys(served) / "root-1.pem", "--outbox", served.folder / "outbox")
    succeeded(served.admin("key", "rotate", new, "--new-kid", NEW, *names, *files))
    lookup = f"{served.url}/dang-nhap/khoa/{read_key(new).verifying_key.spki}"
    wait_until(lambda: NEW in httpx.get(lookup, timeout=PATIENCE).text, "the new key")


@pytest.fixture(scope="module")
def rotated(tmp_path_factory):
    folder = tmp_path_factory.mktemp("root-key")
    with Served(folder) as served:
        served.start(*IDENTITY, "--access", "members")
        succeeded(served.admin("backup", folder / "before"))
        (keys(served) / "root.pem").rename(keys(served) / "root-1.pem")
        rotate(served)
        succeeded(served.admin("backup", folder / "after"))
        with_passphrase(served, "backups", "copy-keys", folder / "usb", "--encrypt", "--same-disk")
        yield served


def test_the_status_reports_the_change(rotated):
    warnings = "\n".join(json.loads(rotated.admin("status", "--json").stdout)["warnings"])
    assert f"has the new key {NEW}" in warnings
    assert warnings.count("has the new key") == 1
    assert f"the key {AUTHORITY}/root of {AUTHORITY} was replaced" in warnings


def test_the_new_key_signs_an_invitation_and_a_restore(rotated, tmp_path):
    assert "/tham-gia#" in succeeded(rotated.admin("log", "invite"))
    copies = (rotated.folder / "after", "--keys", rotated.folder / "usb")
    restored = json.loads(
        with_passphrase(
            Served(tmp_path), "restore", "--without-receipts", *copies, *REASON, "--json"
        )
    )
    assert (restored["announced"], restored["key_warnings"]) == (True, [])


@pytest.mark.long
def test_an_earlier_backup_is_restored_with_the_former_key_which_is_then_replaced_again(
    rotated, tmp_path
):
    copies = (rotated.folder / "before", "--keys", rotated.folder / "usb")
    assert "replace it again" in with_passphrase(rotated, "backup", *copies, "--check")
    with Served(tmp_path) as served:
        assert "replace it again" in with_passphrase(
            served, "restore", "--without-receipts", *copies, *REASON
        )
        served.start()
        assert "is not an active signing key" in served.admin("log", "invite").stderr
        rotate(served)
        succeeded(served.admin("log", "invite"))


@pytest.mark.long
def test_the_other_commands_work_after_a_repair_and_the_loss_of_redis(rotated, tmp_path):
    rotated.kill_all()
    (keys(rotated) / "units.pem").write_bytes(b"")
    with_passphrase(rotated, "repair", "--keys", rotated.folder / "usb")
    shutil.rmtree(rotated.data / "redis")
    restored = succeeded(
        rotated.admin("log", "restore", rotated.data / "archive", "--without-receipts", *REASON)
    )
    assert json.loads(restored)["announced"]
    rotated.start()
    owner = ("--kid", f"{AUTHORITY}/2", "--owner", SOURCE, "--origin", ORIGIN)
    line = json.loads(succeeded(thidua("keygen", tmp_path / "2.pem", *owner)))["line"]
    succeeded(rotated.admin("log", "authority-keys", line, "--compared"))
    succeeded(rotated.admin("log", "judge-version", "--yes"))
    succeeded(rotated.admin("log", "replace-door-key", "services/door-2", "--yes"))
