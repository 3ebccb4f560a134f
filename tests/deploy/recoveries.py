"""The manual's recoveries that bring a file from elsewhere, and the rollback from a backup, run as printed."""

import tarfile
from datetime import date
from typing import Final

from tests.deploy.checkout import Checkout
from tests.deploy.large_uploads import AUTHORITY, founding_time, play_until_first_report
from tests.deploy.lost_machine import Acknowledged
from tests.deploy.manual import find_command
from tests.deploy.not_root import PASSPHRASE
from tests.deploy.proof import require
from tests.deploy.upgrading import upgrade_blocks
from thidua.client.door_client import Publisher
from thidua.client.personal_data import REF_BYTES, SALT_BYTES, DisclosedRow, Disclosure, commit
from thidua.client.receipts import parse_receipt
from thidua.signing.base64url import encode_base64url
lazy from tests.deploy.stack import Stack
lazy from tests.deploy.steps import Steps

STATUS: Final = "deploy/admin status || true"
NAME: Final = "Người thử nghiệm"
REFERENCE: Final = encode_base64url(bytes(REF_BYTES))


def prove_recoveries(stack: Stack, steps: Steps, release: str) -> None:
    """Run the steps on *stack*, which has no containers yet, with a log that *release* founded."""
    stack.founded_at = founding_time()
    clone = Checkout.clone(stack, "recovering", release)
    with steps.step(f"a year, a file and a backup of {release}, and the upgrade"):
        clone.run("make up")
        acknowledged = Acknowledged(play_until_first_report(stack, clone.root_key()))
        acknowledged.upload_file(stack)
        clone.run("deploy/admin backups run")
        old_backup = _newest(clone, "deploy/backups/scheduled")
        old_entries = clone.entries()
        clone.run(upgrade_blocks()[0].replace("RELEASE-COMMIT", "newest"))
    with steps.step("the manual: a damaged evidence file is copied back"):
        _copy_evidence_back(clone, acknowledged)
    with steps.step("the manual: an entry is read from Redis"):
        _read_entry(clone)
    with steps.step("the manual: the keys on an external disk are confirmed"):
        _confirm_keys(clone)
    with steps.step("the manual: a name is stored, and the vault is backed up"):
        _store_name(clone, acknowledged.root)
    with steps.step("the manual: a copy of the data is kept"):
        _keep_copy(clone)
    with steps.step("the manual: the vault is restored from an external disk"):
        _restore_vault(clone)
    with steps.step("the manual: a damaged key of the door is replaced"):
        _replace_door_key(clone, acknowledged)
    with steps.step(f"the manual: back to {release} from its backup"):
        _roll_back(clone, release, old_backup)
        require(clone.entries()[:-1] == old_entries, "the restored log differs")
        clone.register_unit("DVA")


def _run(clone: Checkout, text: str) -> str:
    """Run commands with the home folder and the external disks beside the clone."""
    return clone.run(text.replace("/mnt/", "~/").replace("~/", f"{clone.folder.parent}/"))


def _newest(clone: Checkout, folder: str) -> str:
    return clone.run(f"sudo ls {folder} | grep '^[0-9]'").split()[-1]


def _copy_evidence_back(clone: Checkout, acknowledged: Acknowledged) -> None:
    [sha256] = acknowledged.files
    damage = f"echo damaged | tee /evidence/files/*/{sha256}"
    clone.run(f"deploy/admin compose run --rm --no-deps --entrypoint sh operator -c '{damage}'")
    clone.run("deploy/admin backups run")
    require(sha256 in clone.run(STATUS), "the status does not name the file")
    backup = _newest(clone, "deploy/backups/scheduled")
    clone.run(find_command("cp -r --parents").replace("HASH", sha256).replace("NAME", backup))
    require(sha256 not in clone.run(STATUS), "the status still names the file")
    acknowledged.check(clone.stack)


def _read_entry(clone: Checkout) -> None:
    command = find_command("--askpass").replace("N N", "2 2")
    shown = clone.run(f"sudo cat deploy/secrets/redis_operator_password | {command}")
    require(clone.entries()[1].decode() in shown, shown)


def _confirm_keys(clone: Checkout) -> None:
    typed = f" <<< '{PASSPHRASE}\n{PASSPHRASE}'"
    _run(clone, "mkdir /mnt/usb")
    _run(clone, "deploy/admin backups copy-keys /mnt/usb/khoa-2026-11-25 --same-disk" + typed)
    require("copy-keys" in clone.run(STATUS), "the status asks for no copy")
    _run(clone, find_command("confirm-copy /mnt/usb").strip() + " --same-disk" + typed)
    require("copy-keys" not in clone.run(STATUS), "the status still asks for a copy")


def _store_name(clone: Checkout, root: Publisher) -> None:
    salt = bytes(SALT_BYTES)
    row = DisclosedRow(
        ref=REFERENCE,
        unit="LCA",
        subject=AUTHORITY,
        field="name",
        salt=encode_base64url(salt),
        value=NAME,
        commitment=commit(salt, REFERENCE, NAME),
        basis="Quy chế",
        keep_until=date.max,
    )
    disclosure = Disclosure(
        v=1, aud=root.origin, by=root.source, to="Kho", basis=row.basis, rows=(row,)
    )
    (clone.folder / "person.jws").write_text(disclosure.signed(root.key, root.kid))
    vault = f"{clone.folder}/deploy/admin vault"
    _run(clone, f"{find_command('kho-tam')}{vault} put /in/person.jws && {vault} backup /in/kho")
    clone.run("deploy/admin backups run")


def _keep_copy(clone: Checkout) -> None:
    _run(clone, find_command("su-co-"))
    [copy] = clone.folder.parent.glob("su-co-*")
    require("door" in (copy / "logs.txt").read_text(encoding="utf-8"), "the logs were not saved")
    with tarfile.open(copy / "data.tar.gz") as data:
        names = set(data.getnames())
    require({"archive/archive/checkpoint", "evidence/files", "redis/appendonlydir"} <= names, names)
    with tarfile.open(copy / "postgres.tar.gz") as tables:
        require("data/PG_VERSION" in tables.getnames(), "the tables were not saved")


def _restore_vault(clone: Checkout) -> None:
    backup = _newest(clone, "deploy/vault-backups")
    _run(clone, "sudo mv ../data/vault-backups /mnt/kho")
    clone.run("sudo find ../data/stores/vault -mindepth 1 -delete && make up")
    _run(clone, find_command("/mnt/kho/NAME").replace("NAME", backup))
    shown = clone.run(f"deploy/admin vault show {REFERENCE}")
    require(NAME in shown, shown)


def _replace_door_key(clone: Checkout, acknowledged: Acknowledged) -> None:
    clone.run("make down && echo damaged | sudo tee deploy/secrets/founding/keys/door.pem")
    clone.run(find_command("openssl genpkey -algorithm ed25519 -out deploy/"))
    clone.run("make up")
    clone.run(find_command("replace-door-key services/door-2"))
    acknowledged.register_unit(clone.stack)
    [receipt] = acknowledged.receipts.values()
    require(parse_receipt(receipt).jws.kid == "services/door-2", receipt)


def _roll_back(clone: Checkout, release: str, backup: str) -> None:
    clone.run(find_command("deploy/admin backup /backups/"))
    clone.run("make down")
    clone.run(find_command("delete-volumes redis-data archive"))
    clone.run("deploy/admin move-data --back")
    # The backup knows only the door's first key, which is in the copy of the keys.
    _run(
        clone,
        "sudo cat /mnt/usb/khoa-2026-11-25/keys.tar.gpg"
        f" | gpg --batch --no-autostart --passphrase '{PASSPHRASE}' --decrypt"
        " | sudo tar -x -C deploy/secrets ./founding/keys/door.pem",
    )
    clone.run(f"git switch --detach {release}")
    restore = find_command("deploy/admin restore /backups/2026-11-25 --verify")
    # This backup is in the folder, so the line that fetches one from a bucket is left out.
    restore = "\n".join(line for line in restore.splitlines() if "backups fetch" not in line)
    clone.run(restore.replace("2026-11-25", f"scheduled/{backup}"))
