"""From the root key to a clerk's: every key of a year's people enters a founded log by its line, and each says what it may."""

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final

import pytest

from services.tools.installation.runtime.processes import System
from thidua_server.service.embedded_redis import RedisServer

pytestmark = pytest.mark.system

ORIGIN: Final = "so.example.vn/p0"
THIDUA: Final = str(Path(sys.executable).with_name("thidua"))
UNIT: Final = {
    "unit": "LCA",
    "name_vi": "Sở VHTTDL Lào Cai",
    "short_vi": "Lào Cai",
    "kind": "culture-sports-tourism",
    "province": "LCA",
    "valid_from": "2015-01-01",
    "basis": "QĐ 1",
}


@dataclass(frozen=True)
class People:
    """Whoever works with the log's commands in one folder."""

    folder: Path
    url: str

    def run(self, *words: str, code: int = 0, **settings: str) -> Any:
        """What a command prints as JSON; *settings* are whose key it uses."""
        told = {f"THIDUA_{name.upper()}": value for name, value in settings.items()}
        places = {"XDG_STATE_HOME": str(self.folder / "state"), "HOME": str(self.folder)}
        environment = {
            "THIDUA_ACCESS": "public",
            **os.environ,
            **places,
            "THIDUA_ORIGIN": ORIGIN,
            "THIDUA_URL": self.url,
        }
        done = subprocess.run(
            [THIDUA, *words], cwd=self.folder, env={**environment, **told},
            capture_output=True, text=True, check=False,
        )  # fmt: skip
        assert done.returncode == code, f"{words}\n{done.stdout}\n{done.stderr}"
        return json.loads(done.stdout) if done.stdout.startswith("{") else done.stderr

    def makes(self, kid: str, owner: str) -> str:
        """The line of a new key, whose file is named after it."""
        name = kid.replace("/", "-")
        made = self.run("keygen", f"{name}.pem", "--kid", kid, "--origin", ORIGIN, "--owner", owner)
        return str(made["line"])

    def speaks(self, kid: str, *words: str, code: int = 0) -> Any:
        """A command run with somebody's key."""
        owner = f"/{'authorities' if kid.startswith('BV') else 'units'}/{kid.partition('/')[0]}"
        key = str(self.folder / f"{kid.replace('/', '-')}.pem")
        return self.run(*words, "--json", code=code, kid=kid, source=owner, key_file=key)

    def publish_event(self, kid: str, name: str, data: dict[str, Any], code: int = 0) -> Any:
        """An event of the registry, signed with somebody's key."""
        event = {"type": f"thidua.units.{name}.v1", "subject": "BVHTTDL", "data": data}
        path = self.folder / f"{name}.json"
        path.write_text(json.dumps(event), encoding="utf-8")
        return self.speaks(kid, "event", "send", str(path), code=code)


@pytest.fixture
def people(tmp_path: Path) -> Iterator[People]:
    """A log that the operator has just founded, with its door open."""
    valkey = RedisServer(tmp_path / "redis")
    valkey.start()
    environment = {"THIDUA_ORIGIN": ORIGIN, "THIDUA_REDIS_URL": valkey.url}
    with System(tmp_path, environment, valkey) as system:
        home = ("--home", ".", "--redis-url", valkey.url)
        founding = ("--origin", ORIGIN, "--authority", "BVHTTDL", "--name", "Bộ VHTTDL")
        People(tmp_path, "").run("init", *founding, *home)
        system.start("door", "units")
        yield People(tmp_path, system.url("door"))


def test_every_key_of_a_year_comes_from_one_that_was_there_before(people: People) -> None:
    first, second = (people.makes(f"BVHTTDL/{who}", "/authorities/BVHTTDL") for who in ("a", "b"))
    done = people.run("log", "authority-keys", first, second, "--compared", "--home", ".")
    assert [one["kid"] for one in done["registered"]] == ["BVHTTDL/a", "BVHTTDL/b"]
    again = people.run("log", "authority-keys", first, second, "--compared", "--home", ".")
    assert [one["position"] for one in again["registered"]] == [None, None]

    people.publish_event("BVHTTDL/a", "unit-registered", UNIT)
    register = ("key", "register", "--authority", "BVHTTDL", "--compared")
    head, clerk = (people.makes(f"LCA/{who}", "/units/LCA") for who in ("giam-doc", "van-thu"))
    wrong = people.run("log", "authority-keys", head, "--compared", "--home", ".", code=1)
    assert "/units/LCA" in wrong
    people.speaks("BVHTTDL/b", *register, head)
    people.speaks("LCA/giam-doc", *register, clerk)

    lost = {"kid": "LCA/giam-doc", "reason": "Mất máy"}
    people.publish_event("LCA/van-thu", "key-revoked", lost)
    people.publish_event("LCA/giam-doc", "key-revoked", {**lost, "kid": "LCA/van-thu"}, code=3)
