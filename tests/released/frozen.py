"""
What each release has fixed for good: its judge version with that version's types and texts, and its read models.

``make golden`` adds a release to ``frozen.json`` as soon as the version has no ``.dev``, and never changes an entry.
"""

import hashlib
import json
import tomllib
from typing import Any

from tests.released.opened import FROZEN, FROZEN_FILE, RELEASES
from thidua.contracts.registry import CONTRACTS
from thidua.deciding.judge_versions import CHANGES, NEWEST
from thidua.tlog.prints import releases

REPOSITORY = RELEASES.parents[1]


def current_version() -> str:
    """Return the checkout's version, which the installed metadata may lag behind."""
    project = tomllib.loads((REPOSITORY / "pyproject.toml").read_text(encoding="utf-8"))
    return str(project["project"]["version"])


def listed_name(release: str) -> str:
    """Return the name under which a release's read models are listed: an earlier release's, if it changed none."""
    names = [*FROZEN]
    return next(name for name in names[names.index(release) :: -1] if name in releases())


def as_of_today(release: str, judge: int) -> dict[str, Any]:
    """Return what today's code says about a release and its judge version."""
    return {
        "judge": judge,
        "types": sorted(name for name, one in CONTRACTS.items() if judge == one.data.SINCE),
        "CHANGES": _digest(CHANGES[judge]),
        "releases.json": _digest(releases().get(release)),
    }


def _digest(value: object) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()


if __name__ == "__main__":
    version = current_version()
    if ".dev" not in version and version not in FROZEN:
        listed = {**FROZEN, version: as_of_today(version, NEWEST)}
        FROZEN_FILE.write_text(json.dumps(listed, indent=1) + "\n", encoding="utf-8")
