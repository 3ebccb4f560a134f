"""The lock file: the exact conda packages of each server, by platform."""

from pathlib import Path
from typing import Annotated, Final

from pydantic import BaseModel, ConfigDict, Field

LOCK_FILE: Final = Path(__file__).with_name("lock.json")


class Package(BaseModel):
    """One package file of a conda channel."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    path: Annotated[str, Field(pattern=r"^[\w-]+/[\w.-]+-[\w.]+-\w+\.(conda|tar\.bz2)$")]
    """Relative to the channel: ``SUBDIR/NAME-VERSION-BUILD.conda``."""
    sha256: Annotated[str, Field(pattern=r"^[0-9a-f]{64}$")]


class Server(BaseModel):
    """A server release and its packages, dependencies included."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    program: str
    """The name of the executable."""
    package: str | None = None
    """The name of the package that contains the executable, if the two differ."""
    version_argument: str = "--version"
    """The argument that makes the executable print its version and exit."""
    version: str
    platforms: dict[str, list[Package]]


class Lock(BaseModel):
    """The servers that can be installed, by the name of their folder."""

    model_config = ConfigDict(frozen=True, extra="forbid")

    channel: str
    servers: dict[str, Server]

    @classmethod
    def read(cls) -> Lock:
        return cls.model_validate_json(LOCK_FILE.read_bytes())
