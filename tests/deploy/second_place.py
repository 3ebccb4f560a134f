"""Three commands give a Compose installation its second place, and one brings it back on an empty machine."""

from contextlib import suppress
from pathlib import Path
from tempfile import mkdtemp

from tests.deploy.checkout import Checkout
from tests.deploy.large_uploads import founding_time, play_until_first_report
from tests.deploy.lost_machine import Acknowledged
from tests.deploy.not_root import PASSPHRASE
from tests.deploy.proof import require
from tests.deploy.stack import StackError, run


def prove_second_place(stack, steps):
    stack.founded_at = founding_time()
    clone = Checkout.clone(stack, "first")
    # Another file system than that of the data folder.
    disk = Path(mkdtemp(dir="/dev/shm"))
    disk.chmod(0o777)
    try:
        _prove(clone, steps, disk)
    finally:
        with suppress(StackError):
            clone.run("deploy/admin delete-data --yes")
        with suppress(StackError):
            as_root = ("--rm", "--pull=never", "--user=0", f"--volume={disk}:/disk")
            run(
                "docker",
                "run",
                *as_root,
                "--entrypoint=find",
                stack.image,
                "/disk",
                "-mindepth",
                "1",
                "-delete",
            )
            disk.rmdir()


def _prove(clone, steps, disk):
    stack = clone.stack
    admin = "THIDUA_KEYS_PASSPHRASE_FILE=../passphrase deploy/admin"
    with steps.step("make up, copy-keys, second-place"):
        clone.run(f"mkdir {disk}/nas {disk}/usb && echo '{PASSPHRASE}' > ../passphrase")
        clone.run("make up")
        acknowledged = Acknowledged(play_until_first_report(stack, clone.root_key()))
        acknowledged.upload_file(stack)
        clone.run(f"{admin} backups copy-keys {disk}/usb/khoa --place 'Két sắt'")
        clone.run("echo THIDUA_SITE_CONTACT=0243 >> deploy/.env")
        clone.run(f"deploy/admin second-place {disk}/nas")
    with steps.step("the machine is destroyed at its last receipt"):
        acknowledged.upload_file(stack)
        acknowledged.register_unit(stack)
        clone.run("deploy/admin compose kill && deploy/admin delete-data --yes && git clean -xdf")
    with steps.step("recover, with the NAS at another path") as notes:
        clone.run(f"mv {disk}/nas {disk}/moved")
        printed = clone.run(f"{admin} recover {disk}/usb/khoa {disk} --heartbeat-matches <<< y")
        require("No entry was lost" in printed, printed)
        clone.make_public_again(printed)
        notes.append(acknowledged.check(stack))
    with steps.step("the latest settings are back, and the NAS stays in use"):
        settings = clone.run("cat deploy/.env").splitlines()
        require("THIDUA_SITE_CONTACT=0243" in settings, settings)
        require(f"THIDUA_BACKUPS={disk}/moved" in settings, settings)
        acknowledged.register_unit(stack)
        clone.run("deploy/admin backups run && deploy/admin commit-point check")
