"""No ordinary command loses an installation that has the default data folder, and one command brings it back."""

from contextlib import suppress
from pathlib import Path
from typing import Final

from tests.deploy.checkout import Checkout
from tests.deploy.not_root import PASSPHRASE
from tests.deploy.proof import require
from tests.deploy.registrar import register
from tests.deploy.stack import Stack, StackError
from thidua.signing import SigningKey
lazy from tests.deploy.steps import Steps

IN_OPERATOR: Final = "deploy/admin compose run --rm --no-deps -T --entrypoint sh operator -c"
KEPT_FILES: Final = (
    "sha256sum /secrets/founding/keys/* /backups/one/manifest.json /evidence/.kept /vault/.kept"
)


def prove_lost_checkout(stack: Stack, steps: Steps) -> None:
    """Run the steps on *stack*, which has no containers yet."""
    clone = Checkout.clone(stack, "first")
    clone.run("sed -i /^THIDUA_DATA_FOLDER=/d deploy/.env")
    data = Path("/var/lib/thidua", stack.project)
    try:
        _prove(clone, steps, data)
    finally:
        with suppress(StackError):
            clone.run("deploy/admin delete-data --yes")


def _prove(clone: Checkout, steps: Steps, data: Path) -> None:
    stack = clone.stack
    # Without its settings, a checkout would otherwise build the default images, which may be in use here.
    images = f"export THIDUA_IMAGE={stack.image} PROXY_IMAGE={stack.image}-proxy\n"

    def state() -> tuple[list[bytes], str, str]:
        files = clone.run(f"{IN_OPERATOR} '{KEPT_FILES}'")
        return clone.entries(), files, clone.run("cat deploy/.env")

    with steps.step("the first start names the data folder"):
        clone.run("docker compose up --wait")
        require(str(data) in clone.run("docker compose logs provision"), "no folder was named")
        pem = clone.run(f"{IN_OPERATOR} 'cat /secrets/founding/keys/root.pem'")
        root = SigningKey.from_pem(pem.encode())
        register(stack, root, "DVA")
        clone.run("deploy/admin backup /backups/one")
        clone.run(f"{IN_OPERATOR} 'date | tee /evidence/.kept /vault/.kept'")
        before = state()
    with steps.step("the keys are copied to a folder of the host, and confirmed there"):
        usb = clone.folder.with_name("usb")
        clone.run(f"mkdir {usb} && echo '{PASSPHRASE}' > ../passphrase")
        for command in ("copy-keys", "confirm-copy"):
            admin = "THIDUA_KEYS_PASSPHRASE_FILE=../passphrase deploy/admin"
            printed = clone.run(
                f"{admin} backups {command} {usb}/khoa --same-disk --place 'Két sắt'"
            )
            require("RECORDED" in printed, printed)
    with steps.step("down -v and volume prune -a; an outdated image is refused; make up"):
        label = f"label=com.docker.compose.project={stack.project}"
        clone.run(f"docker compose down && docker volume prune --all --force --filter {label}")
        clone.run("echo '# A later release.' >> deploy/Dockerfile")
        clone.check_refused("docker compose run --rm provision", "The image was built from another")
        clone.run("git checkout deploy/Dockerfile && make up")
        require(state() == before, "volume prune has lost something")
        clone.run("docker compose down -v && docker compose up --wait")
        require(state() == before, "down -v has lost something")
    with steps.step("git clean -xdf; recover"):
        clone.run("rm deploy/.env")
        clone.check_refused(images + "make up", "The settings file is missing")
        clone.run("git clean -xdf")
        for start in ("make up", "docker compose run --rm provision"):
            clone.check_refused(images + start, f"deploy/admin recover {data}")
        clone.run(images + "deploy/admin recover <<< y")
        require(state() == before, "git clean has lost something")
    with steps.step("the checkout is deleted; recover in a new one"):
        clone.run('sudo rm -rf "$PWD"')
        clone.folder = Checkout.clone(stack, "second").folder
        clone.run(f"{images}rm deploy/.env && deploy/admin recover {data} --yes")
        require(state() == before, "something was lost with the checkout")
        register(stack, root, "DVB")
    _prove_deletion(clone, steps, data)


def _prove_deletion(clone: Checkout, steps: Steps, data: Path) -> None:
    stack = clone.stack
    usb = clone.folder.with_name("usb")
    settings = clone.run("cat deploy/.env")
    with steps.step("one confirmed command deletes the data folder"):
        clone.run("deploy/admin backup /backups/two")
        clone.run(f"mkdir ../nas && {IN_OPERATOR} 'tar -c -C /backups two' | tar -x -C ../nas")
        entries = clone.entries()
        clone.check_refused("deploy/admin delete-data <<< y", "Nothing was deleted")
        clone.run(f"deploy/admin delete-data <<< {stack.project}")
        require(not data.exists(), "the folder is left")
    with steps.step("recover takes the settings from the copy of the keys"):
        clone.run("git clean -xdf")
        command = f"deploy/admin recover {usb}/khoa ../nas/two --without-receipts"
        steps_left = clone.run(f"{command} <<< '{PASSPHRASE}\ny\ny'")
        clone.make_public_again(steps_left)
        require(clone.entries()[:-1] == entries, "the restored log differs")
        require(clone.run("cat deploy/.env").strip() == settings.strip(), "other settings")
