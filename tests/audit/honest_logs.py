"""The archives of honest logs: released, written and generated ones."""

from pathlib import Path
from typing import override

from services.archive.fingerprint_publishing import publish_fingerprints
from services.reporting.projector.temporary_rebuilds import fingerprints_at_position
from tests.audit.sealed import sealed
from tests.released.opened import unpacked
from tests.rules.troubled import written_years
from tests.rules.troubled.offered.walk import OfferedYear
from tests.rules.troubled.playing import play_stages
from tests.rules.troubled.year import Year
from tests.snapshots.log import Log
from tests.snapshots.steps import read_steps
from tests.support.played import played
from thidua.audit.verifying import policy_in


class UncheckedYear(Year):
    @override
    def check(self, *checks):
        """Leave the other readers to their own tests."""


def staged(seed, folder):
    year = UncheckedYear(seed, folder)
    with year.outlets:
        play_stages(year, seed)
        return published(year.log)


def offered(seed, folder):
    year = OfferedYear(seed, folder)
    with year.outlets:
        list(year.mornings())
        return published(year.log)


def published(log):
    log.catch_up()
    size = len(log.entries)
    prints = fingerprints_at_position(lambda after, most: log.entries[after : after + most], size)
    publish_fingerprints(log._archive, size, prints)
    return log._archive.public, log.policy


def written(name, folder):
    return sealed(*played(written_years.read_year(name), folder), folder, folder)[:2]


def released(release, folder, name="seed-year"):
    unpacked(name, folder, release)
    return folder / "archive", policy_in(folder / "policy.txt", folder / "archive")


def secret(release, folder):
    return released(release, folder, "secret-year")


WRITTEN = sorted(path.stem for path in Path(written_years.__file__).parent.glob("*.jsonl"))


def log_until(folder, is_last=lambda heading, value: False):
    steps = list(read_steps())
    log = Log(folder, start=steps[0][0])
    for time, cycle, heading, value, attributes in steps:
        if is_last(heading, value):
            break
        if heading not in {"print", "read", "count"}:
            log.publish(time, cycle, heading, value, **attributes)
    return log
