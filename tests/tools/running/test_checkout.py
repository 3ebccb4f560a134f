"""``thidua serve`` founds no real log where ``git clean`` would delete it."""

import pytest

from tests.tools.running.running import IDENTITY, Served, thidua

pytestmark = pytest.mark.system


@pytest.mark.parametrize("identity", [(), IDENTITY], ids=["form", "options"])
def test_no_real_log_is_founded_in_a_checkout(tmp_path, identity):
    (tmp_path / ".git").mkdir()
    refused = thidua("serve", "--data", tmp_path / "sub" / "data", "--port", "0", *identity)
    assert (refused.returncode, "git clean" in refused.stderr) == (1, True)
    assert not list(tmp_path.rglob("founded.json"))


def test_an_existing_log_starts_in_a_checkout_with_a_warning(tmp_path):
    with Served(tmp_path) as served:
        first = served.start(*IDENTITY)
        assert ("git clean" in first, "has no second place" in first) == (False, True)
        served.admin("backups", "by-hand")
        served.kill_all()
        (tmp_path / ".git").mkdir()
        second = served.start()
        assert ("git clean" in second, "has no second place" in second) == (True, False)


def test_a_sandbox_starts_in_a_checkout_and_asks_nothing(tmp_path):
    (tmp_path / ".git").mkdir()
    with Served(tmp_path) as served:
        printed = served.start(*IDENTITY, "--origin", "sandbox/thu/p0")
        assert ("git clean" in printed, "second place" in printed) == (False, False)
