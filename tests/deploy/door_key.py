"""The manual's changes of keys, passwords and stored data, followed by a backup, a restore and a new event."""

import json
from contextlib import closing
from typing import Final

from tests.deploy.manual import DELETING_DATABASE, run_block, type_in
from tests.deploy.proof import require
from tests.deploy.registrar import registration
from tests.support.waiting import wait_until
from thidua.client.door_client import DoorClient
from thidua.client.receipts import check_receipt, parse_receipt
from thidua.signing import Algorithm, VerifyingKey, parse_jws
lazy from tests.deploy.stack import Stack
lazy from tests.deploy.steps import Steps

NEW: Final = "services/door-2"
COMMAND: Final = ("log", "replace-door-key", NEW)


def prove_door_key(stack: Stack, steps: Steps) -> None:
    """Run the steps on *stack*, which has no containers yet."""
    with steps.step("a log, and a replacement that stops before the authority signs"):
        stack.setup = stack.setup.model_copy(update={"origin": "thidua.test/p0"})
        stack.access = "public"
        stack.up()
        wait_until_sealed(stack)
        begun = json.loads(stack.operator(*COMMAND, "--json"))
        require(not begun["installed"], begun)
        key = VerifyingKey.from_spki(begun["spki"], Algorithm.EDDSA)
    with steps.step("the manual: the key is replaced, and signs the next receipt") as notes:
        run_block(stack, f"deploy/admin {' '.join(COMMAND)}")
        stack.compose("up", "--detach", "--no-deps", "--no-recreate", "--wait", "door")
        done = json.loads(stack.operator(*COMMAND, "--json"))
        require((done["installed"], done["revoke"]) == (True, []), done)
        notes.append(_record_event(stack, "LCA", key))
    with steps.step("the manual: new passwords of Redis and of PostgreSQL's roles") as notes:
        files = "redis_operator_password redis_url_* database_url*"
        names = stack.as_root(f"cd secrets && ls {files}").split()
        _replace_passwords(stack, names)
        notes += [f"{len(names)} files", _record_event(stack, "CBG", key)]
    with steps.step("the manual: a new password of PostgreSQL itself, and rebuilt read models"):
        _replace_passwords(stack, ["postgres_password"])
    with steps.step("the manual: a new link, a recheck and the judge version"):
        for words, expected in (
            ("--public-url", f"{stack.pages_url}/tham-gia#"),
            ("deploy/admin recheck", "files checked"),
            ("deploy/admin log judge-version", "activated"),
        ):
            output = run_block(stack, words)
            require(expected in output, output)
    with steps.step("a backup and its check, with the copy of the keys"):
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
        checked = stack.operator("backup", "/backups/one", "--check", "--keys", "/keys/one")
        require("/keys/one" in checked and "!" not in checked, checked)
    with steps.step("restored onto empty volumes, with the copied keys") as notes:
        before = stack.entries()
        stack.lose_stores()
        stack.as_root("rm -rf secrets/* && cp -a backup-keys/one/. secrets/")
        stack.compose("--profile", "provision", "run", "--rm", "--no-TTY", "provision")
        stack.compose("up", "--detach", "--wait", "redis", "postgres")
        stack.operator(
            "restore", "/backups/one", "--without-receipts", "--reason", "Diễn tập khôi phục"
        )
        stack.up()
        require(stack.entries()[: len(before)] == before, "the restored log differs")
        notes.append(f"{len(before)} entries")
    with steps.step("a new event, and the archive verifies") as notes:
        notes.append(_record_event(stack, "HGI", key))
        wait_until_sealed(stack)
        verify = (
            "verify",
            "/archive/archive",
            "--policy",
            "/secrets/founding/policy.txt",
            "--jobs",
            "1",
        )
        stack.compose("run", "--rm", "--no-TTY", "operator", *verify)


def _replace_passwords(stack: Stack, names: list[str]) -> None:
    """Delete the files *names* in the secrets of the stopped stack, and start it with the passwords that it generates."""
    digests = f"cd secrets && sha256sum {' '.join(names)}"
    before = set(stack.as_root(digests).splitlines())
    stack.compose("down")
    stack.as_root(f"cd secrets && rm {' '.join(names)}")
    if "postgres_password" in names:
        type_in(stack, stack.folder, DELETING_DATABASE)
    stack.up()
    kept = before & set(stack.as_root(digests).splitlines())
    require(not kept, kept)


def wait_until_sealed(stack: Stack) -> None:
    size = str(len(stack.entries()))
    script = "sed -n 2p /archive/archive/checkpoint || true"
    wait_until(
        lambda: stack.compose("exec", "--no-TTY", "archive", "sh", "-c", script).strip() == size,
        f"a checkpoint of {size} entries",
    )


def _record_event(stack: Stack, unit: str, key: VerifyingKey) -> str:
    """Register a unit, and check that *key* signs its receipt."""
    event = registration(stack, stack.root_key(), unit)
    with closing(DoorClient(stack.door_url)) as door:
        reply = door.send(event)
        require(reply.outcome == "recorded", reply.document)
        token = door.signed_receipt(parse_jws(event).hash)
    require(parse_receipt(token).jws.kid == NEW, token)
    return f"position {check_receipt(token, key).position}"
