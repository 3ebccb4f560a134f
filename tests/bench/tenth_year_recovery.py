"""What a backup and a recovery of a province cost, in its first year and in its tenth."""

import shutil
from collections.abc import Iterator
from itertools import takewhile
from pathlib import Path

from services.archive.store import SealedLog
from services.tools.installation.new_log import write_genesis_record
from services.tools.installation.served.data_folder import DataFolder
from tests.bench.auditing import Took, timed
from tests.bench.baseline import start_interpreter
from tests.bench.caretakers import run_as_operator
from tests.bench.serving import serving
from tests.bench.starting import THIDUA
from thidua.deciding.log_index import recorded_event
from thidua.log import read_entry


def time_recovery(keys: Path, sealed: Path, folder: Path) -> Iterator[tuple[str, Took]]:
    """Install the *sealed* log with its *keys*, back it up, and recover it in an empty data folder."""
    lost, backup, copy = DataFolder(folder / "lost"), str(folder / "backup"), str(folder / "keys")
    _install(lost, keys, sealed)
    admin = [*THIDUA, "admin", "--data", str(lost.path)]
    with serving(start_interpreter, lost.path):
        options = ("--keys", copy, "--plain-keys", "--same-disk")
        yield "a backup", timed([*admin, "backup", backup, *options], 0)
    recover = [*THIDUA, "recover", copy, backup, "--data", str(folder / "new")]
    yield "thidua recover", timed([*recover, "--yes", "--without-receipts"], 0)


def _install(data: DataFolder, keys: Path, sealed: Path) -> None:
    shutil.copytree(keys, data.keys_dir / "keys")
    shutil.copytree(sealed / "archive", data.archive_dir / "archive")
    entries = (read_entry(*entry) for entry in SealedLog(sealed).tile_folder().entries(0, 100))
    genesis = list(takewhile(lambda entry: entry.by.startswith("genesis/"), entries))
    opened = recorded_event(genesis[0]).data
    write_genesis_record(
        data.keys_dir, opened.origin, len(genesis), opened.root_kid, opened.root_spki
    )
    run_as_operator(
        data.path,
        "log",
        "restore",
        str(data.archive_dir),
        "--without-receipts",
        "--reason",
        "benchmark",
    )
