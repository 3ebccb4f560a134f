"""``thidua verify`` on a province's year with two processes, beside the last release."""

import json
import os
import subprocess
import sys
from statistics import median

from services.archive.store import SealedLog
from tests.bench.auditing import PROCESSES, sealed, timed
from tests.bench.baseline import LAST_RELEASE, Baseline
from tests.bench.province import build_province
from tests.bench.starting import THIDUA
from thidua.log import read_entry
from thidua.signing import parse_jws


def measure_verify(report, folder, kept, clusters, runs):
    engine, source = build_province(kept / str(clusters), clusters)
    engine.dispose()
    entries = [raw for _, raw in SealedLog(source).tile_folder().entries()]
    opening = json.loads(parse_jws(read_entry(1, entries[0]).jws).payload)
    baseline = Baseline(folder / "baseline", LAST_RELEASE)
    archive, _ = sealed(opening["aud"], opening["data"]["root_spki"], folder, entries)
    # Without -P, the current folder's services would come before the release's.
    command = [
        sys.executable,
        "-P",
        *THIDUA[1:],
        "verify",
        str(archive.folder),
        "--policy",
        str(archive.policy),
    ]
    command += ["--jobs", str(PROCESSES), "--json"]
    versions = {
        LAST_RELEASE: {
            "PYTHONPATH": os.pathsep.join(map(str, (baseline.folder, baseline.folder / "shared")))
        },
        "now": {},
    }
    # These runs also compile the source.
    reports = {
        subprocess.run(command, env=os.environ | variables, capture_output=True, check=True).stdout
        for variables in versions.values()
    }
    assert len(reports) == 1, "the releases' reports differ"
    took = {version: [] for version in versions}
    for run in range(runs):
        for version in reversed(versions) if run % 2 else versions:
            took[version].append(timed(command, 0, **versions[version]))
    then, now = took.values()
    report.add(
        f"verify {len(entries):,} entries of a province",
        "entries/s",
        [len(entries) / one.seconds for one in now],
    )
    for field, name, unit, most in (
        ("seconds", "time", "s", 0.8),
        ("resident", "largest process", "MB", 1),
    ):
        figures, before = ([getattr(one, field) for one in samples] for samples in (now, then))
        report.add(f"… {name}", unit, figures)
        report.add(f"… of {LAST_RELEASE}", unit, before)
        report.add("… ratio", "×", [median(figures) / median(before)], at_most=most)
