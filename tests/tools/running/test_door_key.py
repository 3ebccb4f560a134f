"""``thidua log replace-door-key`` under ``thidua serve``, and the backups made before and after it."""

import json
import shlex
import shutil
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

import pytest

from tests.tools.running.running import (
    AUTHORITY,
    IDENTITY,
    ORIGIN,
    Served,
    entry,
    succeeded,
    thidua,
)
from thidua.client.door_client import DoorClient
from thidua.client.receipts import check_receipt, hash_in, parse_receipt
from thidua.deciding.log_index import recorded_event
from thidua.log import read_entry
from thidua.signing import Algorithm, VerifyingKey

pytestmark = pytest.mark.system

NEW = "services/door-2"


@dataclass(frozen=True)
class Replaced:
    """A system whose door has the key ``NEW``, with backups and copies of the keys from before and after."""

    served: Served
    spki: str
    old_backup: Path
    old_keys: Path
    backup: Path
    keys: Path


def home(served):
    return served.data / "secrets" / "founding"


def replace(served, *arguments):
    return json.loads(succeeded(served.admin("log", "replace-door-key", *arguments, "--json")))


def as_authority(served, *arguments):
    return succeeded(
        thidua(
            *arguments,
            THIDUA_KID=f"{AUTHORITY}/root",
            THIDUA_SOURCE=f"/authorities/{AUTHORITY}",
            THIDUA_KEY_FILE=str(home(served) / "keys" / "root.pem"),
            THIDUA_ORIGIN=ORIGIN,
            THIDUA_URL=served.url,
            THIDUA_OUTBOX=str(served.folder / "outbox"),
        )
    )


def send(served, event):
    path = served.folder / "event.json"
    path.write_text(event, encoding="utf-8")
    return json.loads(as_authority(served, "event", "send", path, "--json"))["events"][0]


def signer_of_new_receipt(served, unit, spki):
    """Record an event, check its receipt with the public key *spki*, and return the name of the key that signed it."""
    position = served.register_unit(unit)
    with closing(DoorClient(served.url)) as door:
        token = door.signed_receipt(hash_in(read_entry(position, entry(served.url, position))))
    assert check_receipt(token, VerifyingKey.from_spki(spki, Algorithm.EDDSA)).position == position
    return parse_receipt(token).jws.kid


def restore(served, backup, keys):
    shutil.copytree(keys, served.data / "secrets")
    return succeeded(
        served.admin("restore", backup, "--without-receipts", "--reason", "Diễn tập khôi phục")
    )


def check(replaced, backup, keys):
    return thidua("backup", backup, "--check", "--keys", keys, "--home", replaced.served.folder)


@pytest.fixture(scope="module")
def replaced(tmp_path_factory):
    """Follow the command's instructions as an authority would, running it again after every step."""
    folder = tmp_path_factory.mktemp("door-key")
    with Served(folder) as served:
        served.start(*IDENTITY, "--access", "public")
        succeeded(
            served.admin(
                "backup",
                folder / "old",
                "--plain-keys",
                "--same-disk",
                "--keys",
                folder / "old-keys",
            )
        )
        leaked = (home(served) / "keys" / "door.pem").read_bytes()

        output = succeeded(
            served.admin("log", "replace-door-key", NEW, "--suspect-from", "2020-03-01")
        )
        register, revocation, _ = (line for line in output.splitlines() if line.startswith("  "))
        waiting = replace(served, NEW)
        assert waiting["register"]["line"] in register
        assert (home(served) / "keys" / "door.pem").read_bytes() == leaked

        as_authority(served, *shlex.split(register)[1:], "--compared")
        installed = replace(served, NEW)
        assert (installed["installed"], installed["spki"]) == (True, waiting["spki"])
        assert [event["data"]["kid"] for event in installed["revoke"]] == ["services/door"]

        position = send(served, revocation)["answer"]["position"]
        revoked = recorded_event(read_entry(position, entry(served.url, position))).data
        assert (revoked.kid, str(revoked.suspect_from)) == ("services/door", "2020-03-01")
        assert replace(served, NEW, "--yes") == installed | {"revoke": []}

        served.kill_all()
        served.start()
        assert signer_of_new_receipt(served, "LCA", waiting["spki"]) == NEW
        succeeded(
            served.admin(
                "backup",
                folder / "new",
                "--plain-keys",
                "--same-disk",
                "--keys",
                folder / "new-keys",
            )
        )
        served.kill_all()
        copies = (folder / name for name in ("old", "old-keys", "new", "new-keys"))
        yield Replaced(served, waiting["spki"], *copies)


def test_a_backup_after_the_replacement_is_checked_restored_verified_and_continued(
    replaced, tmp_path
):
    assert "!" not in succeeded(check(replaced, replaced.backup, replaced.keys))
    with Served(tmp_path) as served:
        assert "!" not in restore(served, replaced.backup, replaced.keys)
        served.start()
        assert signer_of_new_receipt(served, "HGI", replaced.spki) == NEW
        position = served.register_unit("CBG")
        archive = served.wait_until_verifiable(position).public
        succeeded(thidua("verify", archive, "--policy", home(served) / "policy.txt", "--jobs", "1"))


@pytest.mark.long
def test_a_backup_from_before_the_replacement_restores_with_the_new_keys_and_one_run_repairs_it(
    replaced, tmp_path
):
    assert "replace-door-key" in succeeded(check(replaced, replaced.old_backup, replaced.keys))
    with Served(tmp_path) as served:
        assert "replace-door-key" in restore(served, replaced.old_backup, replaced.keys)
        served.start()
        key = served.folder / "further.pem"
        options = ("--kid", "door/khac", "--owner", "/services/door", "--origin", ORIGIN)
        further = json.loads(succeeded(thidua("keygen", key, *options)))
        assert further["alg"] == "EdDSA"
        as_authority(
            served, "key", "register", further["line"], "--authority", AUTHORITY, "--compared"
        )
        revoke = replace(served, "services/door-3")["revoke"]
        assert {event["data"]["kid"] for event in revoke} == {"services/door", "door/khac"}

        done = replace(served, NEW, "--yes")
        assert (done["installed"], done["revoke"]) == (True, [])
        assert not list((home(served) / "keys").glob("door-next*"))
        served.kill_all()
        served.start()
        assert signer_of_new_receipt(served, "HGI", done["spki"]) == NEW


def test_a_copy_with_the_revoked_key_passes_with_a_warning(replaced):
    assert "is not active" in succeeded(check(replaced, replaced.backup, replaced.old_keys))


@pytest.mark.parametrize("kid", ["services/door", "services/units"])
def test_a_used_name_is_refused_and_a_free_one_suggested(replaced, kid):
    keys = home(replaced.served) / "keys"
    before = {path: path.read_bytes() for path in keys.iterdir()}
    refused = replaced.served.admin("log", "replace-door-key", kid)
    assert (refused.returncode, "services/door-3" in refused.stderr) == (1, True), refused.stderr
    assert {path: path.read_bytes() for path in keys.iterdir()} == before


@pytest.mark.long
def test_a_backup_restores_after_the_root_key_is_revoked(replaced, tmp_path):
    (tmp_path / "second").mkdir()
    with Served(tmp_path) as served, Served(tmp_path / "second") as second:
        restore(served, replaced.backup, replaced.keys)
        served.start()
        owner = ("--kid", f"{AUTHORITY}/2", "--owner", f"/authorities/{AUTHORITY}")
        made = succeeded(thidua("keygen", tmp_path / "2.pem", *owner, "--origin", ORIGIN))
        succeeded(served.admin("log", "authority-keys", json.loads(made)["line"], "--compared"))
        data = {"kid": f"{AUTHORITY}/root", "reason": "Lộ khóa gốc"}
        send(served, json.dumps({"type": "key-revoked", "subject": AUTHORITY, "data": data}))
        succeeded(served.admin("backup", tmp_path / "backup"))
        checked = succeeded(served.admin("backup", tmp_path / "backup", "--check"))
        assert "not the active root key" in checked
        assert "the authority must publish" in restore(second, tmp_path / "backup", replaced.keys)
