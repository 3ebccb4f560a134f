"""The manual's blocks for TLS, a new certificate and a new machine, on folders that Docker and sudo have given to root."""

import os
import ssl
from typing import Final

from tests.deploy.checkout import COMPOSE, Checkout
from tests.deploy.manual import TLS, commands, find_command
from tests.deploy.proof import require
from tests.support.waiting import wait_until
from thidua_server.service.embedded_redis import LOOPBACK
lazy from tests.deploy.stack import Stack
lazy from tests.deploy.steps import Steps

PASSPHRASE: Final = "seven words that nobody would ever guess"
ROOT_KEY: Final = "deploy/secrets/founding/keys/root.pem"
NEW_CERTIFICATE: Final = (
    "openssl req -x509 -newkey rsa:2048 -noenc -days 90 -subj /CN=localhost "
    "-addext subjectAltName=DNS:localhost -keyout private.pem -out chain.pem"
)


def prove_not_root(stack: Stack, steps: Steps) -> None:
    """Run the steps on *stack*, which has no containers yet."""
    stack.setup = stack.setup.model_copy(update={"origin": "thidua.test/p0"})
    old = Checkout.clone(stack, "old")
    with steps.step("docker compose up leaves the folder of secrets to root"):
        old.run("docker compose up --detach")
        require((old.folder / "deploy" / "secrets").stat().st_uid == 0, "root does not own it")
    with steps.step("the manual: TLS"):
        old.run("echo COMPOSE_PROFILES=tls >> deploy/.env")
        old.run(next(command.text for command in commands() if command.section == TLS))
        stack.tls = True
        self_signed = old.run("sudo cat deploy/secrets/tls/certificate.pem")
        require(_served_certificate(stack) == self_signed, "another certificate is served")
    with steps.step("the manual: a new certificate is served"):
        _change_certificate(old)
        old.register_unit("DVA")
    with steps.step("the manual: a backup and a copy of the keys"):
        entries = old.entries()
        usb = old.folder.with_name("usb")
        copy = find_command("backups copy-keys").strip().replace("$(date +%F)", "2026-11-25")
        old.run(
            f"mkdir {usb} && {copy.replace('/mnt/usb', str(usb))} --same-disk <<< '{PASSPHRASE}\n{PASSPHRASE}'"
        )
        old.run(find_command("deploy/admin backup /backups/"))
    with steps.step("the manual: restored on a new machine") as notes:
        old.run("make down")
        old.run(find_command("delete-volumes redis-data archive"))
        require(not old.run("sudo ls -A ../data/stores/archive"), "the archive is left")
        old.run(f"{COMPOSE} down --volumes && sudo mv ../data ../old-data")
        new = Checkout.clone(stack, "new")
        new.run("cp ../old/deploy/.env ../usb/thidua.env")
        new.run("rm deploy/.env")
        command = find_command("khoa-2026-11-25 /mnt/nas").strip()
        command = command.replace("/mnt/usb", "../usb").replace("/mnt/nas", "../old-data/backups")
        rehearsed = new.run(f"{command} --rehearse <<< '{PASSPHRASE}'")
        require("RESTORED AS A TEST" in rehearsed, rehearsed)
        left = new.run("docker volume ls && docker ps --all && ls -A deploy")
        require(stack.project not in left and ".env\n" not in left, left)
        waiting = new.run(f"{command} <<< '{PASSPHRASE}\ny'")
        _check_notice(new, waiting)
        ending = f"{command.rpartition(' ')[0]} --without-receipts"
        steps_left = new.run(f"{ending} <<< '{PASSPHRASE}\ny'")
        new.make_public_again(steps_left)
        require(new.entries()[:-1] == entries, "the restored log differs")
        require("root.pem" not in new.run("sudo find deploy/secrets/"), "the root key is left")
        new.run(f"sudo cp -a ../old-data/secrets/founding/keys/root.pem {ROOT_KEY}")
        new.register_unit("DVB")
        notes.append(f"{len(entries)} entries, byte for byte")
    with steps.step("the manual: a new root key signs a new link"):
        new.run(find_command("deploy/admin key rotate"))
        link = new.run(find_command("--public-url"))
        require(link.startswith(f"{stack.pages_url}/"), link)


def _check_notice(checkout: Checkout, printed: str) -> None:
    require("--receipts FOLDER" in printed, printed)
    running = checkout.run("deploy/admin compose ps --services --status running").split()
    require(not {"door", "units", "ballots", "pledges"} & {*running}, f"these run: {running}")
    page = f"https://{LOOPBACK}:{checkout.stack.ports['PAGES_TLS_PORT']}/ban-lam-viec"
    wait_until(lambda: "save-receipts" in checkout.run(f"curl -sk {page} || true"), "the notice")


def _change_certificate(checkout: Checkout) -> None:
    checkout.run(NEW_CERTIFICATE)
    checkout.run(find_command("chain.pem"))
    chain = checkout.folder / "chain.pem"
    wanted = chain.read_text(encoding="ascii")
    wait_until(lambda: _served_certificate(checkout.stack) == wanted, "the new certificate")
    shown = checkout.run(find_command("-enddate"))
    require(shown == checkout.run("openssl x509 -in chain.pem -noout -enddate"), shown)
    os.environ["SSL_CERT_FILE"] = str(chain)


def _served_certificate(stack: Stack) -> str:
    return ssl.get_server_certificate((LOOPBACK, stack.ports["PAGES_TLS_PORT"]))
