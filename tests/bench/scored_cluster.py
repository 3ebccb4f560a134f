"""
Write the log of a cluster's year, before its scores and after one of them was corrected.

Each release runs this file with its own source and tests, so it uses only what the last release has too.

    python -P scored_cluster.py FOLDER UNITS CRITERIA
"""

import asyncio
import json
import shutil
import sys
from pathlib import Path

from services.archive.fingerprint_publishing import (
    current_fingerprints_if_at_position,
    publish_fingerprints,
)
from services.archive.store import SealedLog
from tests.portal.features.workspace.office import CYCLE, SET_UP, day, new_cluster, scoring_table

PER_SECTION = 30


def unit_codes(count):
    return ("AA", "BB", *(f"U{number:02}" for number in range(count - 2)))


def criterion_codes(count):
    return [f"{line // PER_SECTION + 1}.{line % PER_SECTION + 1}" for line in range(count)]


def table_of(count):
    lines = []
    for code in criterion_codes(count):
        section, _, place = code.partition(".")
        lines += [(section, 10 * PER_SECTION)] if place == "1" else []
        lines.append((code, 10))
    return scoring_table(*lines)


def all_scores(units, criteria):
    """Return the draft that enters every agreed score and closes the scoring."""
    points = {
        f"cum-cham/{unit}/{code}": "9" if line < place else "8,5"
        for line, code in enumerate(criterion_codes(criteria))
        for place, unit in enumerate(unit_codes(units))
    }
    return points | {"diem/ngay-chot": day("20/11")}


async def write_logs(folder, units, criteria):
    work = folder / "corrected"
    work.mkdir(parents=True)
    office = new_cluster(work, unit_codes(units))
    desk = office.desk
    await office.sign(SET_UP | {"quy-che/bang-diem": table_of(criteria)})
    shutil.copytree(work, folder / "unscored")
    await office.sign(all_scores(units, criteria))
    await office.sign({"cum-cham/AA/1.1": "7"})
    position = len(desk.door.raw)
    prints = current_fingerprints_if_at_position(desk.engine, position)
    publish_fingerprints(desk._archive, position, prints)
    fingerprint = SealedLog(work / "archive").key_fingerprint()
    about = {"origin": desk.founding.origin, "cycle": CYCLE, "fingerprint": fingerprint}
    (folder / "about.json").write_text(json.dumps(about | {"position": position}))


if __name__ == "__main__":
    asyncio.run(write_logs(Path(sys.argv[1]), *map(int, sys.argv[2:])))
