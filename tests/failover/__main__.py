"""
``python -m tests.failover``: checks that three hosts with a commit point lose no acknowledged event.

The hosts are network namespaces. Under continuous publishing, the primary's host is killed, frozen or cut off,
a lagging replica is promoted, the primary is switched, and the store becomes unreachable. Every receipt and
checkpoint must agree with the final log, writing must resume within 30 s, and a restore from the store alone
must answer every receipt. The exit code is 1 if a check fails.
"""

import argparse
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from dataclasses import asdict
from pathlib import Path

from tests.failover.network import UNSHARE, unavailable_reason
from tests.support.trust_store import load_authorities_on_demand
lazy from tests.failover.installation import Installation  # the outer process needs no service code
lazy from tests.failover.suite import Report, Suite

# A woken Sentinel is out of action for 30 s, so the fault that needs no Sentinel follows the freeze.
FAULTS = ("killed", "partition", "lagging", "switch", "frozen", "store")
ROW = "{:<10} {:>6} {:>12} {:>13} {:>5} {:>8}"


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.failover", description=__doc__)
    parser.add_argument(
        "--short", action="store_true", help="one round, fewer events, and services on two hosts"
    )
    parser.add_argument("--rounds", type=int, help="rounds of each fault (default: 5)")
    parser.add_argument("--only", choices=FAULTS, action="append", help="only this fault")
    parser.add_argument("--json", action="store_true", help="one JSON object instead of a table")
    parser.add_argument("--keep", type=Path, help="leave logs and data in this new folder")
    parser.add_argument(
        "--no-commit-point", action="store_true", help="use replication alone, which should fail"
    )
    parser.add_argument(
        "--probe", action="store_true", help="only check that this machine can run the suite"
    )
    parser.add_argument("--inside", type=Path, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.rounds is not None and options.rounds < 1:
        parser.error("--rounds must be at least 1")
    if options.inside:
        return _run_suite(options)
    if options.keep and options.keep.exists():
        parser.error(f"{options.keep} exists")
    # Debian keeps iptables outside an ordinary user's PATH.
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    reason = unavailable_reason() if shutil.which("unshare") else "unshare is not installed"
    if reason:
        print(f"Cannot create network namespaces: {reason}", file=sys.stderr)
        return 1
    return 0 if options.probe else _run_in_namespaces(options.keep)


def _run_in_namespaces(keep: Path | None) -> int:
    # Exiting normally kills the namespaces' processes and removes the folder.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    environment = {
        name: value
        for name, value in os.environ.items()
        if not name.startswith(("THIDUA_", "AWS_")) and not name.lower().endswith("_proxy")
    }
    # The deployment's access list needs Redis 7.2 or later, which Debian 12 does not have.
    servers = os.environ.get("THIDUA_TEST_REDIS_BIN", f"{sys.prefix}/servers/valkey-9/bin")
    if not Path(servers, "redis-server").exists():
        sys.exit(f"There is no redis-server in {servers}: run make servers.")
    environment["PATH"] = f"{servers}:{environment['PATH']}"
    with tempfile.TemporaryDirectory(prefix="thidua-failover-") as temporary:
        folder = (keep or Path(temporary)).resolve()
        command = [sys.executable, "-m", "tests.failover", *sys.argv[1:], "--inside", folder]
        return subprocess.run([*UNSHARE, *command], env=environment, check=False).returncode


def _run_suite(options: argparse.Namespace) -> int:
    load_authorities_on_demand()
    began = time.monotonic()

    def show(text: str) -> None:
        stream = sys.stderr if options.json else sys.stdout
        print(f"{time.monotonic() - began:4.0f} s  {text}", file=stream, flush=True)

    installation = Installation(
        options.inside,
        service_hosts=2 if options.short else 3,
        has_commit_point=not options.no_commit_point,
    )
    faults = [name for name in FAULTS if name in (options.only or FAULTS)]
    suite = Suite(installation, faults, 1.0 if options.short else 0.5, show)
    try:
        report = suite.run(options.rounds or (1 if options.short else 5))
    finally:
        installation.stop()
    if options.json:
        summary = {"passed": not report.failures, "seconds": round(time.monotonic() - began)}
        print(json.dumps(summary | asdict(report), indent=1))
    else:
        _print_table(report)
    return 1 if report.failures else 0


def _print_table(report: Report) -> None:
    print()
    print(ROW.format("fault", "rounds", "worst pause", "acknowledged", "lost", "doubled"))
    for name, result in report.faults.items():
        pause = f"{max(result.pauses):.1f} s" if result.pauses else "-"
        counts = (result.acknowledged, result.lost, result.doubled)
        print(ROW.format(name, len(result.pauses), pause, *counts))
    print(
        f"\n{report.entries} entries, {report.checkpoints} checkpoints, {report.sizes_with_two_roots} sizes "
        f"with two roots, {report.receipts_after_restore} receipts answered after the restore"
    )
    for failure in report.failures:
        print(f"FAILED: {failure}")
    print("To read each host's log files, add --keep FOLDER." if report.failures else "Passed.")


if __name__ == "__main__":
    sys.exit(main())
