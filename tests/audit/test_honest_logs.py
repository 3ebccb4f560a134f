"""
Every command that reads a log works on every honest one, and its export adds up to the site's totals.

``tests/publishers/test_opening_a_year.py`` does the same with a year that the real client sent.
"""

from pathlib import Path
from typing import override

import pytest

from services.archive.fingerprint_publishing import publish_fingerprints
from services.reporting.projector.temporary_rebuilds import fingerprints_at_position
from tests.audit.every_command import audit_with_every_command, reading_commands
from tests.audit.sealed import sealed
from tests.audit.served_archive import site
from tests.released.opened import RELEASED, releases_with, unpacked
from tests.rules.troubled import written_years
from tests.rules.troubled.offered.walk import OfferedYear
from tests.rules.troubled.playing import play_stages
from tests.rules.troubled.year import Year
from tests.support.played import played
from thidua.audit.verifying import policy_in
from thidua.tlog.policy import write_policy

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]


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
LOGS = [
    *((released, release) for release in RELEASED),
    (secret, releases_with("secret-year")[-1]),
    *((written, name) for name in WRITTEN),
    *((offered, seed) for seed in range(4)),
    *((staged, seed) for seed in range(3)),
]


@pytest.mark.parametrize(("make", "which"), LOGS)
def test_every_command_works_on_an_honest_log(make, which, tmp_path):
    (tmp_path / "log").mkdir()
    archive, policy = make(which, tmp_path / "log")
    (tmp_path / "policy.txt").write_text(write_policy(policy), encoding="utf-8")

    with site(archive) as url:
        faults = audit_with_every_command(url, tmp_path / "policy.txt", tmp_path / "audit")

    assert not faults, "\n".join(faults)


def test_the_command_table_gives_the_auditors_commands():
    assert reading_commands() >= {"verify", "report", "explain", "export", "archive copy"}
