"""``thidua verify`` on a province's year with two processes, beside the last release."""

import json
import os
import subprocess
import sys
from statistics import median

from services.archive.store import SealedLog
from tests.bench.auditing import PROCESSES, sealed, timed
from tests.bench.baseline import LAST_RELEASE, MOST_GROWTH, Baseline
from tests.bench.province import build_province
from tests.bench.starting import THIDUA
from tests.released.opened import FROZEN
from thidua.log import read_entry
from thidua.signing import parse_jws
from thidua.tlog.prints import PublishedPrints

# Without -P, the current folder's services would come before the release's.
_PYTHON = (sys.executable, "-P")
_FIGURES = """
import json, sys
from pathlib import Path
from services.archive.store import SealedLog
from services.reporting.projector.fingerprint import projection_versions
from services.reporting.projector.temporary_rebuilds import fingerprints_at_position

entries = list(SealedLog(Path(sys.argv[1])).tile_folder().entries())
prints = fingerprints_at_position(lambda after, most: entries[after : after + most], len(entries))
print(json.dumps([prints, dict(projection_versions())]))
"""


def _comparable(output):
    """Parse a verifier's report, without the number of read models, which differs between releases."""
    document = json.loads(output)
    [figures] = (check for check in document["checks"] if check["check"] == "V15")
    del figures["count"]
    return document


def measure_verify(report, folder, kept, clusters, runs):
    # The last release cannot replay the decisions of a later judge version.
    judge_version = FROZEN[LAST_RELEASE]["judge"]
    province = kept / f"{clusters}-judge-{judge_version}"
    engine, source = build_province(province, clusters, judge_version)
    engine.dispose()
    entries = [raw for _, raw in SealedLog(source).tile_folder().entries()]
    opening = json.loads(parse_jws(read_entry(1, entries[0]).jws).payload)
    origin = opening["aud"]
    root = opening["data"]["root_spki"]
    baseline = Baseline(folder / "baseline", LAST_RELEASE)
    versions = {
        LAST_RELEASE: {
            "PYTHONPATH": os.pathsep.join(map(str, (baseline.folder, baseline.folder / "shared")))
        },
        "now": {},
    }
    commands = {}
    reports = {}
    for version, variables in versions.items():
        environment = os.environ | variables
        # A release cannot check the figures of a later release's read models, so each publishes its own.
        figures = subprocess.check_output([*_PYTHON, "-c", _FIGURES, source], env=environment)
        published = PublishedPrints(origin, len(entries), *json.loads(figures))
        archive, _ = sealed(origin, root, folder / version, entries, published)
        command = [*_PYTHON, *THIDUA[1:], "verify", str(archive.folder)]
        command += ["--policy", str(archive.policy), "--jobs", str(PROCESSES), "--json"]
        commands[version] = command
        # This run also compiles the source.
        reports[version] = _comparable(subprocess.check_output(command, env=environment))
    # A later release may add fields to the report.
    for name, value in reports[LAST_RELEASE].items():
        assert reports["now"][name] == value, f"{name}: {reports['now'][name]} was {value}"
    took = {version: [] for version in versions}
    for run in range(runs):
        for version in reversed(versions) if run % 2 else versions:
            took[version].append(timed(commands[version], 0, **versions[version]))
    then, now = took.values()
    report.add(
        f"verify {len(entries):,} entries of a province",
        "entries/s",
        [len(entries) / one.seconds for one in now],
    )
    for field, name, unit in (("seconds", "time", "s"), ("resident", "largest process", "MB")):
        figures, before = ([getattr(one, field) for one in samples] for samples in (now, then))
        report.add(f"… {name}", unit, figures)
        report.add(f"… of {LAST_RELEASE}", unit, before)
        report.add("… ratio", "×", [median(figures) / median(before)], at_most=MOST_GROWTH)
