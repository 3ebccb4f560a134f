"""``make test-deploy``: checks that the Compose stack starts with one command, plays the seed year, and survives crashes."""

import argparse
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Final

from services.tools.demo.format import read_scenario
from tests.deploy.door_key import prove_door_key
from tests.deploy.first_event import prove_first_event
from tests.deploy.first_hour import prove_first_hour
from tests.deploy.fresh_clone import prove_fresh_clone
from tests.deploy.from_serve import prove_from_serve
from tests.deploy.large_uploads import prove_large_uploads
from tests.deploy.lost_checkout import prove_lost_checkout
from tests.deploy.lost_machine import prove_lost_machine
from tests.deploy.moved_data import prove_moved_data
from tests.deploy.named_faults import prove_named_faults
from tests.deploy.not_root import prove_not_root
from tests.deploy.plain_compose import prove_plain_compose
from tests.deploy.profiles import prove_profiles
from tests.deploy.recoveries import prove_recoveries
from tests.deploy.replaced_keys import prove_replaced_keys, prove_somebody_left
from tests.deploy.second_checkout import prove_second_checkout
from tests.deploy.second_place import prove_second_place
from tests.deploy.silent_share import prove_silent_share
from tests.deploy.stack import Stack
from tests.deploy.steps import Steps
from tests.deploy.upgrading import prove_upgrade
from tests.deploy.year import SEED, prove_year
from tests.support.servers import engine_answers

NO_ENGINE: Final = (
    "Không có Docker engine nào trả lời: hãy cài và khởi động Docker.\n"
    "No Docker engine answers: install Docker and start it. Nothing was proven."
)
PARTS: Final[dict[str, Callable[[Stack, Steps], None]]] = {
    "year": prove_year,
    "recoveries": partial(prove_recoveries, release="c138cd2b"),
    "lost-checkout": prove_lost_checkout,
    "moved-data": partial(prove_moved_data, release="c138cd2b"),
    "second-place": prove_second_place,
    "named-faults": prove_named_faults,
    "silent-share": prove_silent_share,
    "first-hour": prove_first_hour,
    "replaced-keys": prove_replaced_keys,
    "somebody-left": prove_somebody_left,
    "profiles": prove_profiles,
    "plain-compose": prove_plain_compose,
    "second-checkout": prove_second_checkout,
    "not-root": prove_not_root,
    "upgrade": partial(prove_upgrade, release="690d2c71"),
    "upgrade-from-0.13": partial(prove_upgrade, release="c138cd2b"),
    "upgrade-from-0.12": partial(prove_upgrade, release="f96114f7"),
    "upgrade-from-0.11": partial(prove_upgrade, release="e3d00996"),
    "upgrade-from-0.10": partial(prove_upgrade, release="2a5b6284"),
    "upgrade-from-0.9": partial(prove_upgrade, release="4137f1e7", is_practice=True),
    "upgrade-from-0.8": partial(prove_upgrade, release="9011f49c"),
    "upgrade-from-0.7": partial(prove_upgrade, release="a22ae6d2"),
    "upgrade-from-0.6": partial(prove_upgrade, release="3192cd96"),
    "upgrade-from-0.5": partial(prove_upgrade, release="4b40f478"),
    "upgrade-from-0.4": partial(prove_upgrade, release="ee648e2b"),
    "upgrade-from-0.3": partial(prove_upgrade, release="4e461f1f"),
    "upgrade-from-0.2": partial(prove_upgrade, release="f8ba2268"),
    "upgrade-from-0.1": partial(prove_upgrade, release="0eb6764"),
    "large-uploads": prove_large_uploads,
    "door-key": prove_door_key,
    "first-event": prove_first_event,
    "fresh-clone": prove_fresh_clone,
    "from-serve": prove_from_serve,
    "lost-machine": prove_lost_machine,
}
"""The parts, longest first, so that parallel jobs end at about the same time."""
ALONE: Final = frozenset({"lost-machine"})
"""The parts that start several stacks, and so run after the others."""


def main() -> int:
    """Run the deployment checks and return 0 only if all pass."""
    parser = argparse.ArgumentParser(prog="make test-deploy", description=__doc__)
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--short", action="store_true", help="the year alone, with three crashes")
    choice.add_argument("--only", choices=PARTS, action="append", help="a part; may be repeated")
    parser.add_argument("--jobs", type=int, default=2, help="parts that run at the same time")
    options = parser.parse_args()
    if not engine_answers():
        print(NO_ENGINE, file=sys.stderr)
        return 1
    # Turn SIGTERM into a normal exit, so that the containers are still removed.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    if options.short:
        return _run_part(partial(prove_year, short=True))
    names = options.only or list(PARTS)
    return _run_part(PARTS[names[0]]) if len(names) == 1 else _run_parts(names, options.jobs)


def _run_part(prove: Callable[[Stack, Steps], None]) -> int:
    steps = Steps()
    with tempfile.TemporaryDirectory(prefix="thidua-deploy-") as folder:
        stack = Stack(Path(folder), read_scenario(SEED).setup, "", tls=False)
        try:
            prove(stack, steps)
        except Exception:
            stack.print_logs()
            raise
        finally:
            with steps.step("everything taken away, volumes too"):
                stack.remove()
    return 0


def _run_parts(names: Sequence[str], jobs: int) -> int:
    """Run each part in a process of its own, which names its stack, and list the results of all."""
    children: list[subprocess.Popen[str]] = []

    def run_child(name: str) -> tuple[int, float]:
        started = time.monotonic()
        command = [sys.executable, "-u", "-m", "tests.deploy", "--only", name]
        with subprocess.Popen(
            command,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            start_new_session=True,
        ) as child:
            children.append(child)
            for line in child.stdout or ():
                print(f"{name:<16} {line}", end="", flush=True)
        return child.returncode, time.monotonic() - started

    pool = ThreadPoolExecutor(jobs)
    try:
        parallel = [name for name in names if name not in ALONE]
        results = dict(zip(parallel, pool.map(run_child, parallel), strict=True))
        results |= {name: run_child(name) for name in names if name in ALONE}
    finally:
        pool.shutdown(wait=False, cancel_futures=True)
        for child in children:
            child.terminate()
    print()
    for name, (code, seconds) in results.items():
        print(f"{name:<16} {seconds:7.1f} s  {'FAILED' if code else 'passed'}")
    return int(any(code for code, _ in results.values()))


if __name__ == "__main__":
    sys.exit(main())
