"""The manual's replacement of every secret, and its way on after the loss of all keys, on a stack with a commit point."""

import json
import re
import shlex
from contextlib import closing
from tempfile import TemporaryDirectory
from typing import Final

from tests.deploy.door_key import wait_until_sealed
from tests.deploy.lost_machine import host_address
from tests.deploy.manual import find_command, run_block, type_in
from tests.deploy.not_root import PASSPHRASE
from tests.deploy.proof import require
from tests.deploy.registrar import register
from tests.deploy.stack import Stack, StackError
from tests.support.s3_server import S3Server
from tests.support.waiting import wait_until
from thidua.client.door_client import DoorClient, Publisher
from thidua.client.key_request import KeyRequest
lazy from tests.deploy.steps import Steps
lazy from thidua.signing import SigningKey

NEW_PASSPHRASE: Final = "other words that the leaver never saw"
STEP_BY_STEP: Final = """
make down
deploy/admin log replace-keys --yes
sudo sh -c 'cd deploy/secrets && rm redis_url_* *_password database_url*'
deploy/admin delete-volumes postgres-17-data
make up
"""
"""The commands of release 0.13.0, which keep working."""


def prove_replaced_keys(stack: Stack, steps: Steps) -> None:
    """Run the steps on *stack*, which has no containers yet."""
    with host_address(f"{stack.project}-lan") as address:
        s3 = S3Server(stack.folder / "s3", address)
        try:
            s3.start()
            _prove(stack, steps, f"echo '{s3.url()}' >secrets/commit_point_url")
        finally:
            s3.stop()


def prove_somebody_left(stack: Stack, steps: Steps) -> None:
    """Run the manual's one command on *stack*, which has no containers yet, and then lose its log and its keys in turn."""
    stack.setup = stack.setup.model_copy(update={"origin": "thidua.test/p0"})
    stack.access = "public"
    # The stack's own folder is its data folder, which must not hold a copy of the keys.
    with TemporaryDirectory(prefix="thidua-usb-", ignore_cleanup_errors=True) as usb:
        _prove_one_command(stack, steps, usb)


def _prove_one_command(stack: Stack, steps: Steps, usb: str) -> None:
    def on_usb(command: str, *typed: str) -> str:
        command = command.strip().replace("/mnt/usb", usb).replace("$(date +%F)", "new")
        return _type(stack, f"printf '%s\\n' {shlex.join(typed)} | {command}")

    with steps.step("a log whose root key is only in an encrypted copy"):
        stack.up()
        register(stack, stack.root_key(), "LCA")
        on_usb(
            "deploy/admin backups copy-keys /mnt/usb/khoa-2026-11-25 --same-disk",
            PASSPHRASE,
            PASSPHRASE,
        )
        stack.as_root("rm secrets/founding/keys/root.pem")
        on_usb(find_command("log invite --root-key"), PASSPHRASE)
    with steps.step("the manual: somebody left"):
        typed = (PASSPHRASE, "y", NEW_PASSPHRASE, NEW_PASSPHRASE)
        printed = on_usb(find_command("deploy/admin replace-keys").strip() + " --same-disk", *typed)
        require("THE KEYS ARE REPLACED" in printed and "backups run" not in printed, printed)
        state = _state(stack)
        require(not any(state[name] for name in ("retire", "passwords", "invitations")), state)
        require(not _warns_of_newer_key(stack, state["key_fingerprint"]), state)
        require("root" not in stack.as_root("ls secrets/founding/keys"), "a root key is left")
        on_usb("deploy/admin log invite --root-key /mnt/usb/khoa-new", NEW_PASSPHRASE)
    with steps.step("the keys are lost, and the log is kept"):
        wait_until_sealed(stack)
        _admin(stack, "backups run")
        before = stack.entries()
        stack.as_root("rm -rf secrets/*")
        on_usb("deploy/admin recover /mnt/usb/khoa-new", NEW_PASSPHRASE, "y")
        require(stack.entries() == before, "the log has changed")
    with steps.step("the log is lost beside its keys"):
        stack.lose_stores()
        require(
            "deploy/admin recover" in _type(stack, "make up 2>&1 || true"), "recover is not named"
        )
        on_usb("deploy/admin recover", "y")
        require(stack.entries() == before, "the restored log differs")


def _prove(stack: Stack, steps: Steps, name_commit_point: str) -> None:
    with steps.step("a log with a commit point, a backup and a copy of the keys"):
        stack.setup = stack.setup.model_copy(update={"origin": "thidua.test/p0"})
        stack.access = "public"
        stack.overrides["STORES_INTERNAL"] = "false"
        stack.up()
        stack.as_root(name_commit_point)
        stack.compose("down")
        stack.up()
        root, first = stack.root_key(), _state(stack)["key_fingerprint"]
        register(stack, root, "LCA")
        stack.operator(
            "backup",
            "/backups/one",
            "--secrets",
            "/secrets",
            "--plain-keys",
            "--same-disk",
            "--keys",
            "/keys/one",
        )
        require("is running" in _refusal(stack, "log replace-keys --yes"), "it did not refuse")
    with steps.step("a new key and new passwords, step by step") as notes:
        _type(stack, STEP_BY_STEP)
        register(stack, root, "CBG")
        state = _state(stack)
        second = state["key_fingerprint"]
        require(state["passwords"] == [], state)
        require(_warns_of_newer_key(stack, first), first)
        require(not _warns_of_newer_key(stack, second), second)
        _wait_for_warning(stack, "still to be replaced: 2 other keys;")
        notes.append(second)
    with steps.step("the manual: a new key of the door, and a scheduled backup"):
        run_block(stack, "deploy/admin log replace-door-key services/door-2")
        _wait_for_warning(stack, "still to be replaced: 1 other key;")
        _admin(stack, "backups run")
        stack.operator("backup", "/backups/two")
        register(stack, root, "HGI")
        before = stack.entries()
    with steps.step("the commit point refuses the outdated copy of the keys"):
        stack.lose_stores()
        stack.as_root("rm -rf secrets/* && cp -a backup-keys/one/. secrets/")
        for command in ("commit-point restore", "restore /backups/one --reason 'Mất máy chủ'"):
            require("were replaced after" in _refusal(stack, command), command)
    with steps.step("the manual: all keys are lost, and no entry is") as notes:
        stack.lose_stores()
        stack.as_root("rm -rf secrets/*")
        commands = find_command("--fingerprint 5F0C").replace("5F0C-91AB-…", second)
        commands = commands.replace("/backups/2026-11-25", "/backups/two")
        asked = _refusal(stack, commands.splitlines()[0].removeprefix("deploy/admin "))
        require("THIDUA_COMMIT_POINT_URL" in asked, asked)
        stack.as_root(name_commit_point)
        _type(stack, commands.replace(" --reason", " --access public --reason"))
        require(stack.entries() == before, "the restored log differs")
        _wait_for_warning(stack, "its new key is not registered")
        state = _state(stack)
        for request in state["register"]:
            _register_key(stack, root, request["line"])
        register(stack, root, "DBN")
        require(not _warns_of_newer_key(stack, state["key_fingerprint"]), state)
        notes.append(f"{len(before)} entries, {len(state['register'])} new keys")


def _type(stack: Stack, commands: str) -> str:
    own = re.sub(r"\bdeploy/secrets\b", str(stack.folder / "secrets"), commands)
    return type_in(stack, stack.folder, own)


def _admin(stack: Stack, arguments: str) -> str:
    return _type(stack, f"deploy/admin {arguments}")


def _refusal(stack: Stack, arguments: str) -> str:
    try:
        output = _admin(stack, arguments)
    except StackError as error:
        return str(error)
    raise StackError(f"{arguments} succeeded: {output}")


def _state(stack: Stack) -> dict:
    wait_until_sealed(stack)
    return json.loads(_admin(stack, "log replace-keys --json"))


def _wait_for_warning(stack: Stack, text: str) -> None:
    wait_until(
        lambda: text in _admin(stack, "status || true"), lambda: _admin(stack, "status || true")
    )


def _warns_of_newer_key(stack: Stack, fingerprint: str) -> bool:
    """Verify the archive, which must pass or give no conclusion."""
    wait_until_sealed(stack)
    report = _admin(
        stack, f"verify /archive/archive --fingerprint {fingerprint} --jobs 1 --json || [ $? = 9 ]"
    )
    return "newer-fingerprint" in report


def _register_key(stack: Stack, key: SigningKey, line: str) -> None:
    code, origin = stack.setup.authority.code, stack.setup.origin
    authority = Publisher(origin, f"/authorities/{code}", f"{code}/root", key)
    data = KeyRequest.read(line, origin).data_by(authority.source)
    with closing(DoorClient(stack.door_url)) as door:
        authority.heads["units"] = door.head(authority.kid, "units")
        reply = door.send(authority.sign(data.TYPE, code, data.model_dump(mode="json")))
    require(reply.outcome == "recorded", reply.document)
