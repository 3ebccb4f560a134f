"""
Backups and a second place on real SMB and NFS mounts. Run it as root, with an environment that every user may read.

The shares are emptied, so give it servers that hold nothing else.
"""

import argparse
import shlex
import sys
import tempfile
from itertools import product
from pathlib import Path

from tests.deploy.steps import Steps
from tests.shares.machine import LAYOUTS, Machine, Share
from tests.shares.scenario import prove_share
from tests.shares.second_place import prove_second_place

PROTOCOLS = {"smb": "cifs", "nfs": "nfs4"}
SCENARIOS = {"backups": prove_share, "second-place": prove_second_place}


def main():
    parser = argparse.ArgumentParser(prog="python -m tests.shares", description=__doc__)
    for protocol in PROTOCOLS:
        parser.add_argument(
            f"--{protocol}",
            type=shlex.split,
            metavar="COMMAND",
            help="mounts that share, given a folder and any options",
        )
    parser.add_argument("--silence", type=shlex.split, required=True, help="silences the servers")
    parser.add_argument("--resume", type=shlex.split, required=True, help="lets them answer again")
    parser.add_argument("--layout", choices=LAYOUTS, action="append", help="by default, both")
    parser.add_argument("--only", choices=SCENARIOS, action="append", help="by default, both")
    options = parser.parse_args()
    chosen = [protocol for protocol in PROTOCOLS if getattr(options, protocol)]
    if not chosen:
        parser.error("name at least one share")
    steps = Steps()
    for protocol in chosen:
        share = Share(
            PROTOCOLS[protocol], getattr(options, protocol), options.silence, options.resume
        )
        for layout, scenario in product(options.layout or LAYOUTS, options.only or SCENARIOS):
            if (layout, scenario) == ("compose", "second-place"):
                # It needs the real containers.
                continue
            print(f"== {protocol}, {layout}, {scenario}", flush=True)
            with (
                tempfile.TemporaryDirectory(prefix="thidua-shares-") as name,
                Machine.running(Path(name), share, layout) as machine,
            ):
                SCENARIOS[scenario](machine, steps)
    return 0


if __name__ == "__main__":
    sys.exit(main())
