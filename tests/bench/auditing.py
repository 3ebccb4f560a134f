"""Benchmarks of sealing and full verification, compared with third-party verifiers on the same archive."""

import os
import shutil
import subprocess
import sys
import time
from collections.abc import Sequence
from pathlib import Path
from typing import Final, NamedTuple

import pymerkle

from services.reporting.projector.fingerprint import projection_versions
from services.reporting.projector.temporary_rebuilds import fingerprints_at_position
from tests.bench.figures import Report
from tests.bench.load import ORIGIN, Cluster
from thidua.atomic_files import write_whole
from thidua.signing import Algorithm, SigningKey
from thidua.tlog.notes import NoteSigner, unsigned
from thidua.tlog.policy import Policy, write_policy
from thidua.tlog.prints import PublishedPrints
from thidua.tlog.tiles import CHECKPOINT, kept_path
from thidua.tlog.writing import TileWriter

PROCESSES: Final = 2
SEALED_AT_ONCE: Final = 1_000
SECOND: Final = Path(__file__).parents[2] / "shared" / "verifiers" / "verify.mjs"
FSCK: Final = Path(sys.prefix) / "foreign" / "fsck"
"""Built by ``make test-long``."""


def audited(report: Report, of: Cluster, folder: Path, entries: Sequence[bytes], runs: int) -> None:
    """Run the auditing benchmarks and add the results to *report*."""
    count = len(entries)
    archive, seconds = sealed(ORIGIN, of.founding.root.verifying_key.spki, folder, entries)
    subprocess.run([sys.executable, "-c", _COMPILED], env=_environment(), check=True)
    report.add("sealing, 1,000 a checkpoint", "entries/s", [count / seconds], at_least=25_000)
    for signatures in (True, False):
        took = [verified(archive, signatures=signatures) for _ in range(runs)]
        label = f"verify {count:,}, {'with' if signatures else 'without'} signatures"
        report.add(label, "entries/s", [count / run.seconds for run in took])
        report.add(
            "… CPU of its processes, their start included",
            "µs/entry",
            [run.cpu / count * 1e6 for run in took],
        )
        report.add(
            "… memory of the largest of them", "MB", [run.resident for run in took], at_most=300
        )
    others = {
        "second verifier (Node.js), nothing judged": verified_by_node(archive),
        "Tessera's fsck, tree alone": verified_by_fsck(archive),
    }
    for name, other in others.items():
        if other is not None:
            report.add(name, "entries/s", [count / other.seconds])
    by_pymerkle = rooted_by_pymerkle(entries)
    report.add("pymerkle: root in memory", "entries/s", [count / by_pymerkle])


class Sealed(NamedTuple):
    """An archive's folder, its policy file, the file of the log's key, and its number of entries."""

    folder: Path
    policy: Path
    vkey: Path
    size: int


class Took(NamedTuple):
    """A program's elapsed seconds, total CPU seconds, and the peak memory of its largest process in MB."""

    seconds: float
    cpu: float
    resident: float


def sealed(
    origin: str,
    root: str,
    folder: Path,
    entries: Sequence[bytes],
    published: PublishedPrints | None = None,
) -> tuple[Sealed, float]:
    """
    Seal *entries* in batches of a thousand; return the archive and the seconds spent writing, verifying and signing.

    The read models' fingerprints are published in the archive, so that a verification has to rebuild them.
    They are those of this release, unless *published* gives others.
    """
    signer = NoteSigner(origin, SigningKey.generate(Algorithm.EDDSA))
    positioned = list(enumerate(entries, 1))
    archive = folder / "archive"
    began = time.perf_counter()
    writer = TileWriter(archive)
    for first in range(0, len(entries), SEALED_AT_ONCE):
        writer.add(entries[first : first + SEALED_AT_ONCE])
        checkpoint = unsigned(origin, writer.size, writer.write())
        note = checkpoint.signed(signer.line(checkpoint.text)).note.encode()
        write_whole(archive / kept_path(writer.size), note)
        write_whole(archive / CHECKPOINT, note)
    passed = time.perf_counter() - began
    if published is None:
        prints = fingerprints_at_position(
            lambda after, most: positioned[after : after + most], len(entries)
        )
        published = PublishedPrints(origin, len(entries), prints, projection_versions())
    write_whole(archive / published.path, published.signed(signer).encode())
    policy, vkey = folder / "policy", folder / "vkey"
    policy.write_text(write_policy(Policy(signer.public, root_spki=root)), encoding="utf-8")
    vkey.write_text(signer.public.vkey, encoding="ascii")
    return Sealed(archive, policy, vkey, len(entries)), passed


def verified(of: Sealed, *, signatures: bool) -> Took:
    """Time ``thidua verify`` on the archive with two processes, including replay and rebuilding the read models."""
    program = Path(sys.executable).parent / "thidua"
    command = [str(program), "verify", str(of.folder), "--policy", str(of.policy)]
    command += ["--jobs", str(PROCESSES), "--signatures" if signatures else "--no-signatures"]
    # Skipped signatures give the exit code for "not checked".
    return timed(command, 0 if signatures else 9)


def verified_by_node(of: Sealed) -> Took | None:
    """Time the Node.js verifier, which does not replay the judges; return ``None`` if Node.js is not installed."""
    node = shutil.which("node")
    return timed([node, str(SECOND), str(of.folder), str(of.policy)], 0) if node else None


def verified_by_fsck(of: Sealed) -> Took | None:
    """Time Tessera's ``fsck``, which checks only tiles and root; return ``None`` unless ``make test-long`` has built it."""
    if not FSCK.exists():
        return None
    command = [str(FSCK), "-N", "2", "--ui=false", f"--public_key={of.vkey}"]
    return timed([*command, f"--storage_url=file://{of.folder}/"], 0)


def rooted_by_pymerkle(entries: Sequence[bytes]) -> float:
    """Return the seconds that pymerkle takes to compute the same entries' root in memory."""
    began = time.perf_counter()
    tree = pymerkle.InmemoryTree(algorithm="sha256")
    for entry in entries:
        tree.append_entry(entry)
    tree.get_root()
    return time.perf_counter() - began


_COMPILED: Final = "import thidua.cli.app, services.tools.demo.sandbox, services.reporting.projector.temporary_rebuilds"
"""A script that compiles the verifier's modules, as they would be after an auditor's first run."""
_MEASURED: Final = """
import resource, subprocess, sys, time
began = time.perf_counter()
code = subprocess.call(sys.argv[1:], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
passed = time.perf_counter() - began
of = resource.getrusage(resource.RUSAGE_CHILDREN)
print(code, passed, of.ru_utime + of.ru_stime, of.ru_maxrss / 1000)
"""


def _environment() -> dict[str, str]:
    """Return the environment with bytecode caching allowed; compiling would take half of a short run."""
    return {name: of for name, of in os.environ.items() if name != "PYTHONDONTWRITEBYTECODE"}


def timed(command: list[str], code: int, **variables: str) -> Took:
    """Run and measure a command that must exit with *code*."""
    # Start it from a small process: a child's peak memory includes its parent's, and this process has the log
    # in memory.
    measured = [sys.executable, "-c", _MEASURED, *command]
    done = subprocess.run(
        measured, capture_output=True, text=True, check=True, env=_environment() | variables
    )
    fields = done.stdout.split()
    if int(fields[0]) != code:
        raise AssertionError((command, fields[0]))
    return Took(*map(float, fields[1:]))
