"""A start after damage repairs it or names it. ``python -m tests.tools.running.damage`` tries every kind of file."""

import json
import shlex
import shutil

import pytest

from tests.tools.running.damage import Original, try_kinds
from tests.tools.running.running import succeeded, thidua

pytestmark = pytest.mark.system

COMMANDS = "redis/appendonlydir/appendonly.aof.1.incr.aof"


@pytest.fixture(scope="module")
def original(tmp_path_factory):
    return Original.create(tmp_path_factory.mktemp("original"))


def test_a_start_repairs_warns_or_names_a_command_that_works(original, tmp_path):
    expected = {
        "archive/archive/tile/entries/*.p/*": "stops",
        "secrets/founding/keys/units.pem": "stops",
        "vault.sqlite3": "stops",
        "secrets/founding/access": "repairs",
        "archive/sealed-state.sqlite3": "repairs",
        "evidence/files/*": "warns",
    }
    assert try_kinds(original, tmp_path, expected, "cut short") == expected


def test_zeros_after_the_last_command_only_warn_until_the_kept_file_is_deleted(original, tmp_path):
    def warnings():
        status = json.loads(served.admin("status", "--json").stdout)
        return [warning for warning in status["warnings"] if "incr.aof" in warning]

    with original.copy(tmp_path) as served:
        with (served.data / COMMANDS).open("ab") as file:
            file.write(bytes(512))
        refusal, *_ = original.recover(served)
        assert not refusal
        [warning] = warnings()
        succeeded(thidua(*shlex.split(warning.splitlines()[-1])[1:]))
        assert not warnings()


def test_a_torn_transaction_that_an_earlier_release_left_is_repaired_on_command(original, tmp_path):
    with original.copy(tmp_path) as served:
        content = (served.data / COMMANDS).read_bytes()
        before, _, after = content.partition(b"*1\r\n$4\r\nEXEC\r\n")
        (served.data / COMMANDS).write_bytes(before + after)
        refusal, warnings, _ = original.recover(served)
        assert f"{served.data / COMMANDS}: " in refusal
        assert "what only Redis held" in refusal
        assert "appendonly.aof" in warnings


@pytest.mark.long
def test_zeros_in_place_of_sealed_entries_stop_the_start(original, tmp_path):
    assert try_kinds(original, tmp_path, [COMMANDS], "ending in zeros") == {COMMANDS: "stops"}


@pytest.mark.long
@pytest.mark.parametrize("folders", [["archive"], ["archive", "backups"]], ids=" ".join)
def test_a_lost_archive_is_made_again_only_on_command(original, tmp_path, folders):
    with original.copy(tmp_path) as served:
        for folder in folders:
            shutil.rmtree(served.data / folder)
        refusal, *_ = original.recover(served)
        assert f"{served.data}/archive/archive: " in refusal
