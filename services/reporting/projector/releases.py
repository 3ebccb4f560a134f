"""The list of read-model versions in each release. Run ``python -m services.reporting.projector.releases`` to update it."""

import json
from importlib.metadata import version
from pathlib import Path
from typing import Final

from services.reporting.projector.fingerprint import projection_versions
from thidua.tlog import prints
from thidua.tlog.release_ranges import LAST_RELEASES, last_releases

RELEASES_FILE: Final = Path(prints.__file__).with_name(prints.RELEASES)
LAST_RELEASES_FILE: Final = RELEASES_FILE.with_name(LAST_RELEASES)


def release_versions_json(release: str) -> str:
    """
    Return the JSON text that lists the read-model versions of each software release.

    The argument *release* names the release under which the current versions are added. They are not added if
    another release already has the same versions. Only the entry of a development version is ever replaced.
    """
    listed = {
        name: release_versions
        for name, release_versions in prints.releases().items()
        if ".dev" not in name
    }
    current = projection_versions()
    if current not in listed.values():
        listed.setdefault(release, current)
    return json.dumps(listed, indent=1) + "\n"


def last_releases_json(release: str) -> str:
    """Return the JSON text of the ranges of releases, with *release* at the end of one if it changes no read model."""
    ranges = dict(last_releases())
    for name, release_versions in prints.releases().items():
        is_successor = name != release and ".dev" not in f"{name} {release}"
        if is_successor and release_versions == projection_versions():
            ranges[name] = release
    return json.dumps(ranges, indent=1) + "\n"


if __name__ == "__main__":
    this_release = version("thidua-services")
    LAST_RELEASES_FILE.write_text(last_releases_json(this_release), encoding="utf-8")
    RELEASES_FILE.write_text(release_versions_json(this_release), encoding="utf-8")
