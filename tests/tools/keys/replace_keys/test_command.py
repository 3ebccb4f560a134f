"""``thidua replace-keys`` on the data folder of a real ``thidua serve``."""

import json
import shutil
import subprocess
import sys
from types import SimpleNamespace

import pytest

from services.common.installation.door_key_files import public_key_in
from services.tools.backing_up.encrypted_keys import open_keys_copy
from tests.support.killed import KILLED_AT
from tests.support.waiting import PATIENCE
from tests.tools.running.keys import register_key
from tests.tools.running.recovery import record, record_new_unit, root_publisher
from tests.tools.running.running import AUTHORITY, IDENTITY, THIDUA, Served, succeeded, thidua
from thidua.client.invitation_link import InvitationLink

pytestmark = pytest.mark.system

OLD = "ruộng bậc thang mùa nước đổ ải"
NEW = "đồi chè trung du sau cơn mưa rào"
KEYS = "secrets/founding/keys"


@pytest.fixture(scope="module")
def original(tmp_path_factory):
    """Provide a members-only log whose root key has issued a key, a token and an invitation, and is only in a copy."""
    folder = tmp_path_factory.mktemp("original")
    link = InvitationLink()
    with Served(folder) as served:
        served.start(*IDENTITY, "--access", "members")
        root = root_publisher(served)
        for unit in ("LCA", "CBG"):
            record_new_unit(served.url, root, unit)
        register_key(served, root, "/units/LCA", "LCA/1")
        clerk = register_key(served, root, root.source, f"{AUTHORITY}/van-thu")
        at_desk = InvitationLink().to_invitation_event(root.origin, AUTHORITY)
        record(served.url, clerk, "invitation-issued.v1", at_desk.model_dump(mode="json"))
        token = {"digest": "A" * 43, "name": "Thanh tra Bộ", "purpose": "auditor"}
        record(served.url, root, "read-token-issued.v1", token)
        invitation = link.to_invitation_for(root.origin, "/units/CBG").model_dump(mode="json")
        served.wait_until_verifiable(record(served.url, root, "invitation-issued.v1", invitation))
        copy = (
            "admin",
            "--data",
            served.data,
            "backups",
            "copy-keys",
            "--same-disk",
            folder / "old",
        )
        succeeded(thidua(*copy, typed=f"{OLD}\n" * 2))
        running = served.admin("replace-keys", folder / "new", "--place", "Két sắt", "--yes")
        assert (running.returncode, "Stop thidua serve" in running.stderr) == (1, True)
    (served.data / KEYS / "root.pem").unlink()
    return SimpleNamespace(
        data=served.data, copy=folder / "old", link=link, root=root, at_desk=at_desk
    )


@pytest.fixture
def site(original, tmp_path):
    with Served(tmp_path) as served:
        shutil.copytree(original.data, served.data)
        served.command = (
            "replace-keys",
            "--same-disk",
            tmp_path / "new",
            "--place",
            "Két sắt",
            "--data",
            served.data,
        )
        yield served


def replace(site, *options, typed=()):
    return thidua(
        *site.command, *options, typed="".join(f"{line}\n" for line in typed), THIDUA_LANGUAGE="en"
    )


def secrets(site):
    return {
        path: path.read_bytes() for path in (site.data / "secrets").rglob("*") if path.is_file()
    }


def check_replaced(site, original):
    """Check the copy, the running log and its audit, and return the log's fingerprint."""
    assert not any((site.data / KEYS).glob("root*"))
    with open_keys_copy(site.folder / "new", NEW) as plain:
        former = public_key_in(plain / "founding" / "keys" / "root-1.pem")
        assert former == original.root.key.verifying_key.spki
    site.start()
    invite = ("admin", "--data", site.data, "log", "invite", "--root-key")
    refused = thidua(*invite, original.copy, typed=f"{OLD}\n")
    assert (refused.returncode, "use the newer copy" in refused.stderr) == (1, True)
    succeeded(thidua(*invite, site.folder / "new", typed=f"{NEW}\n"))
    state = json.loads(succeeded(site.admin("log", "replace-keys", "--json")))
    assert (state["retire"], state["invitations"], state["register"]) == ([], [], [])
    archive = site.data / "archive" / "archive"
    assert len((archive / "log-keys").read_text().split()) == 2
    succeeded(thidua("verify", archive, "--fingerprint", state["key_fingerprint"], "--jobs", "1"))
    return state["key_fingerprint"]


def test_a_refused_run_changes_nothing(site, original):
    before = secrets(site)
    from_copy = ("--root-key", original.copy)

    assert "--root-key" in replace(site, "--yes").stderr
    assert "Nothing was changed" in replace(site, *from_copy, typed=(OLD, "n")).stdout
    assert "must differ" in replace(site, *from_copy, typed=(OLD, "y", OLD, OLD)).stderr

    assert secrets(site) == before


def test_one_run_shuts_out_the_old_keys_and_a_second_says_when_and_succeeds(site, original):
    printed = succeeded(replace(site, "--root-key", original.copy, typed=(OLD, "y", NEW, NEW)))

    for fact in (
        "LCA/1",
        "Thanh tra Bộ",
        f"{AUTHORITY}/root-2",
        "witness",
        "minutes",
        "TLS",
        "leaver",
    ):
        assert fact in printed
    assert "backups run" not in printed
    assert check_replaced(site, original) in printed
    joined = subprocess.run(
        [THIDUA, "key", "join"],
        input=f"{original.link.url(site.url)}\n".encode(),
        cwd=site.folder,
        start_new_session=True,
        timeout=PATIENCE,
        check=False,
    )
    assert joined.returncode != 0
    before = secrets(site)
    again = succeeded(replace(site, "--yes"))
    assert again.startswith("The keys were replaced on ")
    assert ("WHAT ONLY PEOPLE CAN DO" in again, secrets(site)) == (True, before)


def test_the_closing_list_has_the_invitations_that_stay_open(site, original):
    printed = succeeded(replace(site, "--root-key", original.copy, typed=(OLD, "y", NEW, NEW)))

    assert f"{original.at_desk.kid} ({AUTHORITY}/van-thu → /authorities/{AUTHORITY})" in printed
    assert "/units/CBG" not in printed


@pytest.mark.parametrize(
    "step",
    [
        "services.tools.keys.replace_keys.command:fetch_root_keys",
        "services.tools.keys.key_replacement:countersign_archive",
        "services.tools.keys.replace_keys.signing_keys:KeyRevoked",
        "services.tools.keys.replace_keys.steps:record_copy",
    ],
)
def test_a_run_that_is_killed_finishes_when_it_is_run_again(site, original, step):
    options = ("--root-key", original.copy, "--yes")
    killed = subprocess.run(
        [sys.executable, "-c", KILLED_AT, step, *site.command, *options],
        input=f"{OLD}\n{NEW}\n{NEW}\n".encode(),
        start_new_session=True,
        timeout=PATIENCE,
        check=False,
    )
    assert killed.returncode == -9

    typed = (OLD, NEW, NEW) if step.endswith("fetch_root_keys") else (NEW, NEW)
    assert "unfinished replacement" in succeeded(replace(site, *options, typed=typed))

    check_replaced(site, original)
