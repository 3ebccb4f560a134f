"""An operator's environment for tests: a running system, its home folder, and the backup and restore commands."""

import json
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

import httpx
import typer
from typer.testing import CliRunner
lazy from click.testing import Result

from services.common.installation.home_folder import CHECKPOINT_KEY, RECORD
from services.tools.backing_up.backup_command import backup
from services.tools.demo.player import ScenarioPlayer
from services.tools.demo.sandbox import Sandbox
from services.tools.installation.runtime.processes import System
from services.tools.restoring.restore_command import restore
from tests.support.servers import own_redis
from tests.support.waiting import wait_until
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.notes import COSIGNATURE, NoteSigner
from thidua.tlog.policy import Policy
from thidua.tlog.witness import Witness
lazy from thidua.client.door_client import DoorClient

RUN = CliRunner()
BACKUP = typer.Typer()
BACKUP.command()(backup)
RESTORE = typer.Typer()
RESTORE.command()(restore)
REASON = "Diễn tập khôi phục"
CYCLE = "BNV/KHOI-3/2023"


@dataclass(frozen=True)
class Installation:
    """A running system and its operator's home folder."""

    box: Sandbox
    home: Path

    @property
    def signer(self) -> NoteSigner:
        """The signer of the log's checkpoints."""
        key = SigningKey.from_pem(
            (self.home / "keys" / CHECKPOINT_KEY).read_bytes(), Algorithm.EDDSA
        )
        return NoteSigner(self.box.founding.origin, key)

    @property
    def policy(self) -> Policy:
        """The log's trust policy."""
        root = self.box.founding.root.verifying_key.spki
        return Policy(self.signer.public, root_spki=root)

    def words(self, folder: Path, *options: str) -> list[str]:
        """Return the arguments of ``thidua backup`` for this system."""
        there = self.box.system.folder
        locations = {
            "archive": there / "archive",
            "evidence": there / "evidence",
            "database-url": f"sqlite:///{there / 'reporting.sqlite3'}",
            "redis-url": self.box.system.redis_url,
            "home": self.home,
        }
        arguments = [
            word for name, value in locations.items() for word in (f"--{name}", str(value))
        ]
        return [str(folder), *arguments, *options]

    def backup(self, folder: Path, *options: str) -> Result:
        """Run ``thidua backup``."""
        return RUN.invoke(BACKUP, self.words(folder, *options))

    def check(self, folder: Path, *options: str) -> Result:
        """Run ``thidua backup --check``."""
        return RUN.invoke(BACKUP, [str(folder), "--check", "--home", str(self.home), *options])


def create_installation(box: Sandbox, home: Path) -> Installation:
    """Create a home folder for a sandbox, with the keys and genesis record that ``thidua init`` would write."""
    shutil.copytree(box.system.folder / "keys", home / "keys")
    house = Installation(box, home)
    record = {
        "archive_vkey": house.signer.public.vkey,
        "root_spki": box.founding.root.verifying_key.spki,
    }
    (home / RECORD).write_text(json.dumps(record), encoding="utf-8")
    return house


def restored(folder: Path, place: Path, redis_url: str, *options: str) -> Result:
    """Run ``thidua restore`` into the empty system at *place*."""
    locations = {
        "archive": place / "archive",
        "evidence": place / "evidence",
        "database-url": f"sqlite:///{place / 'reporting.sqlite3'}",
        "redis-url": redis_url,
        "home": place,
        "reason": REASON,
    }
    arguments = [word for name, value in locations.items() for word in (f"--{name}", str(value))]
    return RUN.invoke(RESTORE, [str(folder), "--without-receipts", *arguments, *options])


@contextmanager
def another(house: Installation, place: Path) -> Iterator[Sandbox]:
    """Provide a second system for the same log, with an empty store and no processes started."""
    with own_redis() as valkey:
        environment = {
            "THIDUA_ACCESS": "public",
            "THIDUA_ORIGIN": house.box.founding.origin,
            "THIDUA_REDIS_URL": valkey.url,
            "THIDUA_ROOT_SPKI": house.box.founding.root.verifying_key.spki,
            "THIDUA_DATABASE_URL": f"sqlite:///{place / 'reporting.sqlite3'}",
            "THIDUA_EVIDENCE_FOLDER": str(place / "evidence"),
        }
        box = Sandbox(house.box.scenario, System(place, environment, valkey), house.box.founding)
        try:
            yield box
        finally:
            box.system.stop_services()


def prints(box: Sandbox) -> dict[str, str]:
    """Return the read-model fingerprints that a system serves."""
    served = httpx.get(f"{box.system.url('reporting')}/v1/fingerprints", timeout=60)
    found: dict[str, str] = served.raise_for_status().json()["fingerprints"]
    return found


def at_rest(door: DoorClient) -> int:
    """Wait until every process has read the whole log, and return the last position."""
    wait_until(lambda: door.status().get("quiet"), lambda: f"rest: {door.status()}")
    position: int = door.status()["position"]
    return position


@dataclass(frozen=True)
class Played:
    """A system whose year was played during backups: those backups in order, and a final one with its keys."""

    house: Installation
    during: list[Path]
    last: Path
    keys: Path
    player: ScenarioPlayer


def witness_of(name: str, house: Installation, folder: Path) -> Witness:
    key = SigningKey.generate(Algorithm.EDDSA)
    folder.mkdir()
    signer = NoteSigner(f"{name.lower()}.example.vn/cosigner", key, COSIGNATURE)
    return Witness(signer, {house.signer.name: house.signer.public}, folder)
