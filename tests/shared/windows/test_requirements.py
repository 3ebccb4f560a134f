"""Both packages resolve on Windows, going by their own metadata and that of everything they require."""

import tomllib
from importlib import metadata
from pathlib import Path

from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

ROOT = Path(__file__).parents[3]
WINDOWS = {"sys_platform": "win32", "os_name": "nt", "platform_system": "Windows"}
LINUX = {"sys_platform": "linux", "os_name": "posix", "platform_system": "Linux"}
OURS = {"thidua": ROOT / "shared/pyproject.toml", "thidua-services": ROOT / "pyproject.toml"}
COMPILED_FOR_WINDOWS = {
    "aiohttp",
    "cffi",
    "charset-normalizer",
    "cryptography",
    "frozenlist",
    "gmpy2",
    "hiredis",
    "lxml",
    "markupsafe",
    "multidict",
    "pillow",
    "propcache",
    "protobuf",
    "psycopg-binary",
    "pydantic-core",
    "pysequoia",
    "python-calamine",
    "sqlalchemy",
    "yarl",
    "zxing-cpp",
}
"""Add a compiled package only after ``pip download --platform win_amd64 --only-binary :all: NAME`` has found its wheel."""


def declared(name, extra):
    if name in OURS:
        project = tomllib.loads(OURS[name].read_text("utf-8"))["project"]
        return project["dependencies"] + project.get("optional-dependencies", {}).get(extra, [])
    # What only Windows needs is not installed here.
    return [line for found in metadata.distributions(name=name) for line in found.requires or []]


def required(system):
    waiting = [("thidua-services", ""), ("thidua", "keystore")]
    seen = set()
    while waiting:
        name, extra = waiting.pop()
        if (name, extra) in seen:
            continue
        seen.add((name, extra))
        for wanted in map(Requirement, declared(name, extra)):
            if wanted.marker is None or wanted.marker.evaluate({**system, "extra": extra}):
                waiting += [(canonicalize_name(wanted.name), one) for one in ("", *wanted.extras)]
    return {name for name, _ in seen}


def is_compiled(name):
    return any(
        "-none-any" not in found.read_text("WHEEL") for found in metadata.distributions(name=name)
    )


def test_every_compiled_requirement_on_windows_has_a_wheel_there():
    assert set(filter(is_compiled, required(WINDOWS))) - COMPILED_FOR_WINDOWS == set()


def test_the_server_keeps_its_compiled_event_loop_on_linux():
    assert "uvloop" in filter(is_compiled, required(LINUX))
