"""``make papers``: writes the Word and Excel documents of the seed year and of a secret-ballot year for manual review."""

import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from services.portal.features.papers.files import render_files
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.portal.papers.provenance import Provenance
from services.reporting.engine.database import open_engine
from services.reporting.engine.snapshot import read_snapshot
from services.reporting.read_models.year.cycles import all_cycles
from services.tools.demo.shipped import SEED
from tests.reporting.secret_ballot import counted, entries
from tests.support.empty_read_models import start_projector
from tests.support.played import played


def write(log: list[tuple[int, bytes]], into: Path) -> int:
    """Write every document that *log* has the data for, and return their number."""
    into.mkdir(parents=True, exist_ok=True)
    number = 0
    with TemporaryDirectory() as folder:
        engine = open_engine(f"sqlite:///{folder}/read.sqlite3")
        projector = start_projector(engine)
        projector.apply(log)
        sealed = BallotArchiveCache(lambda: len(log), lambda after, until: iter(log[after:until]))
        with read_snapshot(engine) as read:
            provenance = Provenance(read.position, None, sandbox=True)
            for cycle in all_cycles(read):
                for file in render_files(read, sealed, cycle.cycle, provenance):
                    (into / file.name).write_bytes(file.content)
                    number += 1
        engine.dispose()
    return number


def main() -> None:
    """Write both sets of documents to the folder given on the command line, or to ``papers``."""
    into = Path(*(sys.argv[1:2] or ("papers",)))
    with TemporaryDirectory() as keys:
        seed = played(SEED, Path(keys))[1]
    for name, log in (("giay", seed), ("phieu-kin", entries(counted()).raw)):
        print(f"{into / name}: {write(log, into / name)} tệp / files")


if __name__ == "__main__":
    main()
