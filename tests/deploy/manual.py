"""
A runner of the operator manual's commands, in order, on a stack in which the seed year has been played.

Blocks marked ``<!-- not run in the test: REASON -->`` and the spans in ``NOT_RUN`` are skipped. Everything
else that looks like a command is run as written, with the ports, names and folders of the test stack
substituted.
"""

import os
import re
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from tests.deploy.stack import DEPLOY, OURS, Stack, run

ROOT: Final = DEPLOY.parent
MANUAL: Final = [
    ROOT / "docs" / "operate" / f"{page}.md"
    for page in (
        "compose",
        "larger-installations",
        "monitoring",
        "personal-data",
        "backups",
        "upgrade",
        "recover",
        "faults",
        "keys",
    )
]
TLS: Final = "TLS"
BACKUP: Final = "A manual backup"
LOST: Final = "When data is lost"
TRIMMING: Final = "Trimming"
FOLLOWING: Final = "Following an event"
SPAN: Final = re.compile(r"`([^`\n]+)`")
LOOKS: Final = re.compile(
    r"(deploy/admin|docker|make|curl|sudo|git|df|timedatectl|date|touch|rsync|SSL_CERT_FILE=\S+|thidua) "
    r"|(timedatectl|thidua-\S+ .*)$"
)
BLOCK: Final = re.compile(
    r"^(?:<!-- not run in the test: (?P<why>[^\n]*) -->\n)?```(?P<language>\w*)\n(?P<text>.*?)^```",
    re.MULTILINE | re.DOTALL,
)
DELETING_DATABASE: Final = "deploy/admin delete-volumes postgres-17-data"
RESETTING_DATABASE: Final = ("make down", DELETING_DATABASE)
NOT_RUN: Final = {
    "make down": "in the table of commands: what follows needs the stack; it is run with the lost database",
    "docker compose up": "it does not end; tests/deploy/fresh_clone.py runs it",
    DELETING_DATABASE: "it needs a stopped stack; it is run with the lost database",
    "deploy/admin delete-volumes redis-data archive postgres-17-data evidence notifications --yes": "it deletes the log; tests/deploy/not_root.py runs it",
    "thidua serve": "the alternative to Compose, which does not end; tests/deploy/from_serve.py runs it",
    "make -C ~/thidua server": "it is for thidua serve",
    "deploy/admin recover": "it asks a question; tests/deploy/lost_checkout.py runs it",
    "thidua admin": "a command's name",
    "deploy/admin move-data --back": "it needs an older release; upgrading.py runs it",
    "thidua admin recover": "a command's name; tests/tools/restoring/recover runs it",
    "thidua outbox flush": "a publisher's command, which needs its key and outbox",
    "thidua keygen door.pem --kid services/door-2 --owner /services/door --origin ORIGIN": "for a door that runs outside Compose and thidua serve",
    "thidua key register": "a command's name; the authority runs it with its own key",
    "thidua explain": "a command's name; an auditor runs it on a copy of the archive",
    "thidua verify": "a command's name; an auditor runs it on a copy of the archive",
    "deploy/admin log invite --revoke KEY": "it needs a stolen key",
    "deploy/admin log invite --revoke BVHTTDL/root": "the later steps need the root key",
    "docker compose": "a command's name",
    "docker image rm": "a command's name",
    "sudo mount /mnt/nas": "it needs a NAS; tests/shares/machine.py mounts one",
}
"""The code spans of the manual that look like commands but are skipped, with the reasons."""


@dataclass(frozen=True, slots=True)
class Command:
    """A command in the manual and its section; ``why_not`` gives the reason if the test skips it."""

    section: str
    text: str
    why_not: str | None = None


def commands() -> Iterator[Command]:
    """Yield every code block, and every span that looks like a command, from the operator pages in order."""
    manual = "\n".join(page.read_text(encoding="utf-8") for page in MANUAL)
    for section in re.split(r"^## ", manual, flags=re.MULTILINE):
        title = section.partition("\n")[0].strip()
        end = 0
        for block in BLOCK.finditer(section):
            yield from _spans(title, section[end : block.start()])
            yield Command(title, block["text"], block["why"])
            end = block.end()
        yield from _spans(title, section[end:])


def _spans(title: str, text: str) -> Iterator[Command]:
    for span in SPAN.findall(text):
        if LOOKS.match(span):
            why_not = None if title == LOST and span in RESETTING_DATABASE else NOT_RUN.get(span)
            yield Command(title, span, why_not)


def run_manual(
    stack: Stack, scratch: Path, *, only: str | None = None, but: tuple[str, ...] = ()
) -> int:
    """Run the commands of the section *only*, or of all sections except *but*, and return how many were run."""
    done: list[str] = []
    for command in commands():
        wanted = command.section == only if only is not None else command.section not in but
        text = re.sub(r" +# .*", "", command.text).strip()
        # Run a repeated command only once, except in the data-loss section, where it may follow another step.
        again = text in (done[-1:] if command.section == LOST else done)
        if command.why_not is None and wanted and not again:
            type_in(stack, scratch, command.text)
            done.append(text)
    return len(done)


def find_command(words: str) -> str:
    """Return the manual's only command that contains *words*."""
    [text] = [command.text for command in commands() if words in command.text]
    return text


def run_block(stack: Stack, words: str) -> str:
    """Run the manual's only command that contains *words*, even if :func:`run_manual` skips it, and return its output."""
    return type_in(stack, stack.folder, find_command(words))


def type_in(stack: Stack, scratch: Path, text: str) -> str:
    """Run a command of the manual on *stack* and return its output; raise ``StackError`` with the output if it fails."""
    shims = scratch / "bin"
    shims.mkdir(exist_ok=True)
    sudo = shims / "sudo"
    if not sudo.exists():
        sudo.write_text('#!/bin/sh\nexec "$@"\n', encoding="utf-8")
        sudo.chmod(0o755)
    environment = stack.environment()
    environment["PATH"] = f"{shims}:{ROOT / '.venv' / 'bin'}:{os.environ['PATH']}"
    environment["COMPOSE_ENV_FILES"] = str(stack.settings)
    script = f"set -euo pipefail\ncd {ROOT}\n{_adapt_to_stack(stack, scratch, text)}"
    return run("bash", "-c", script, environment=environment, seconds=600)


def _adapt_to_stack(stack: Stack, scratch: Path, text: str) -> str:
    for pattern, here in (
        (r"\bthidua status\b", lambda found: f"{found[0]} {_at(stack)}"),
        (r"\bthidua parked list\b", f"thidua parked list --reporting {stack.pages_url}"),
        (r"http://127\.0\.0\.1:8081", stack.door_url),
        (r"\bdeploy/backups(?=/)", str(scratch / "backups")),
        (r"(?<=/backups/)2026-11-25", "$(date +%F)"),
        (r"\blogs -f\b", "logs"),
    ):
        text = re.sub(pattern, here, text)
    return text


def _at(stack: Stack) -> str:
    """Return the options that name the stack's processes, because the default ports may belong to another installation."""
    urls = {"door": stack.door_url, "web": stack.pages_url}
    for name in set(OURS) - set(urls):
        network, *_ = stack.inspected(name)["NetworkSettings"]["Networks"].values()
        urls[name] = f"http://{network['IPAddress']}:8000"
    return " ".join(f"--at {name}={url}" for name, url in urls.items())
