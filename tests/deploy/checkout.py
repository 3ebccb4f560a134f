"""A clone in which the manual's commands run as printed, for an operator who may use Docker but is not root."""

import grp
import os
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from tests.deploy.manual import ROOT
from tests.deploy.proof import require
from tests.deploy.registrar import register
from tests.deploy.stack import Stack, StackError, get, run
from thidua.signing import SigningKey

COMPOSE: Final = "docker compose -f deploy/compose.yaml"
NOBODY: Final = 65534
FOLDER_SETTINGS: Final = (
    "THIDUA_DATA_FOLDER",
    "THIDUA_SECRETS",
    "THIDUA_BACKUPS",
    "THIDUA_BACKUP_KEYS",
    "THIDUA_VAULT_BACKUPS",
)


@dataclass(slots=True)
class Checkout:
    """A clone with the project name, ports and images of *stack*, and with the data folder ``data`` beside it."""

    stack: Stack
    folder: Path
    is_practice: bool = False

    @classmethod
    def clone(cls, stack: Stack, name: str, commit: str = "HEAD") -> Checkout:
        """Check out *commit*; the branch ``newest`` is the last commit of this repository."""
        folder = stack.folder / "clone" / name
        # Hard links would give this repository's own files to the operator.
        run("git", "clone", "--quiet", "--no-hardlinks", str(ROOT), str(folder))
        git = ("git", "-C", str(folder))
        run(*git, "branch", "newest")
        run(*git, "switch", "--quiet", "--create", "installed", commit)
        stack.write_settings(folder / "deploy")
        lines = stack.settings.read_text(encoding="utf-8").splitlines(keepends=True)
        settings = [line for line in lines if line.partition("=")[0] not in FOLDER_SETTINGS]
        # Clones share a data folder, as they do by default. This one is within the reach of their sudo.
        settings.append(f"THIDUA_DATA_FOLDER={folder.parent / 'data'}\n")
        (folder / "deploy" / ".env").write_text("".join(settings), encoding="utf-8")
        if os.geteuid() == 0:
            run("chown", str(NOBODY), str(stack.folder), str(folder.parent))
            run("chown", "-R", str(NOBODY), str(folder))
        return cls(stack, folder)

    def make_practice_clone(self) -> None:
        """Name the project in the settings and link them, as the manual does for a second installation, instead of in the shell."""
        self.run(f"echo COMPOSE_PROJECT_NAME={self.stack.project} >> deploy/.env")
        self.run("ln -s deploy/.env .env")
        self.is_practice = True

    def run(self, text: str) -> str:
        """Run shell commands as the operator and return their output; raise ``StackError`` if one fails."""
        environment = self.stack.environment()
        del environment["THIDUA_ENV_FILE"]
        if self.is_practice:
            del environment["COMPOSE_PROJECT_NAME"]
        home = self.folder.parent
        user = []
        if os.geteuid() == 0:
            docker = grp.getgrnam("docker").gr_gid
            user = ["setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", f"--groups={docker}"]
            environment["HOME"] = str(home)
        # This sudo is root only among the clones, so the machine needs no rule for the operator.
        sudo = (
            "sudo() { docker run --rm --interactive --pull=never --network=none --user=0 "
            f'--volume={home}:{home} --workdir="$PWD" --entrypoint=env {self.stack.image} "$@"; }}'
        )
        script = f"set -euo pipefail\n{sudo}\ncd {self.folder}\n{text}"
        return run(*user, "bash", "-c", script, environment=environment, seconds=1200)

    def check_refused(self, text: str, reason: str) -> None:
        """Require that shell commands fail, and give the *reason*."""
        try:
            self.run(text)
        except StackError as error:
            require(reason in str(error).partition(" ended with ")[2], error)
        else:
            raise StackError(f"{text} was not refused")

    def make_public_again(self, steps_left: str) -> None:
        """Require that a recovery has left the log to its members, and run the command that it printed to open it."""
        require(not get(f"{self.stack.pages_url}/v1/entries/1").is_success, "the log is public")
        [command] = (line for line in steps_left.splitlines() if "make down && make up" in line)
        self.run(command)

    def root_key(self) -> SigningKey:
        """Return the authority's root key."""
        pem = self.run("sudo cat deploy/secrets/founding/keys/root.pem")
        return SigningKey.from_pem(pem.encode())

    def register_unit(self, unit: str) -> None:
        """Register a unit, to check that the write path works."""
        register(self.stack, self.root_key(), unit)

    def entries(self) -> list[bytes]:
        """Return every log entry as served by the reporting API."""
        position = get(f"{self.stack.door_url}/v1/status").json()["position"]
        return [
            get(f"{self.stack.pages_url}/v1/entries/{number}").raise_for_status().content
            for number in range(1, position + 1)
        ]
