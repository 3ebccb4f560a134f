"""
Every command that reads a log works on every honest one, and its export adds up to the site's totals.

``tests/publishers/test_opening_a_year.py`` does the same with a year that the real client sent.
"""

import pytest

from tests.audit.every_command import audit_with_every_command, reading_commands
from tests.audit.honest_logs import WRITTEN, offered, released, secret, staged, written
from tests.audit.served_archive import site
from tests.released.opened import RELEASED, releases_with
from thidua.tlog.policy import write_policy

pytestmark = [pytest.mark.slow, pytest.mark.timeout(600)]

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
