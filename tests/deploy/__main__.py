"""``make test-deploy``: checks that the Compose stack starts with one command, plays the seed year, and survives crashes."""

from __future__ import annotations

import argparse
import os
import signal
import sys
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING, Final

import httpx

from services.tools.scenarios.format import read_scenario
from tests.deploy.first_event import prove_first_event
from tests.deploy.fresh_clone import prove_fresh_clone
from tests.deploy.from_serve import prove_from_serve
from tests.deploy.large_uploads import prove_large_uploads
from tests.deploy.manual import BACKUP, LOST, TLS, TRIMMING, run_manual
from tests.deploy.named_faults import prove_named_faults
from tests.deploy.proof import (
    check_guards,
    check_log,
    check_outcome,
    check_pages,
    check_restored,
    check_tls,
    play,
    require,
)
from tests.deploy.stack import DEPLOY, OURS, STORES, Stack, StackError, run
from tests.deploy.steps import Steps
from tests.deploy.upgrading import prove_upgrade
from tests.faults.tape import with_access
from thidua.clock import format_instant
from thidua.errors import ThiduaError
from thidua.testing.servers import engine_answers

if TYPE_CHECKING:
    from services.tools.scenarios.format import Scenario
    from thidua.log import Entry
    from thidua.signing import SigningKey

SEED: Final = DEPLOY.parent / "services" / "tools" / "scenarios" / "border-2020.jsonl"
KILLED_SHORT: Final = ("units", "archive", "redis")
KILLED: Final = (*OURS, *STORES, "units", "ballots")
NO_ENGINE: Final = (
    "Không có Docker engine nào trả lời: hãy cài và khởi động Docker.\n"
    "No Docker engine answers: install Docker and start it. Nothing was proven."
)
PROOFS: Final = {
    "first-event": prove_first_event,
    "fresh-clone": prove_fresh_clone,
    "from-serve": prove_from_serve,
    "upgrade": prove_upgrade,
    "named-faults": prove_named_faults,
    "large-uploads": prove_large_uploads,
}
PARTS: Final = ("year", *PROOFS)
SCREEN: Final = ("exec", "--no-TTY", "archive", "thidua", "status", "--inside")


def main() -> int:
    """Run the deployment checks and return 0 only if all pass."""
    parser = argparse.ArgumentParser(prog="make test-deploy", description=__doc__)
    parser.add_argument(
        "--short", action="store_true", help="three crashes, no second start, no lost volume"
    )
    parser.add_argument("--only", choices=PARTS, help="one part of it")
    options = parser.parse_args()
    parts = (options.only,) if options.only else PARTS[:1] if options.short else PARTS
    if not engine_answers():
        print(NO_ENGINE, file=sys.stderr)
        return 1
    # Turn SIGTERM into a normal exit, so that the containers are still removed.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    steps = Steps()
    scenario = with_access(read_scenario(SEED))
    environment = dict(os.environ)
    for part in parts:
        with tempfile.TemporaryDirectory(prefix="thidua-deploy-") as name:
            is_year = part == "year"
            first = format_instant(scenario.lines[0].arrival_time) if is_year else ""
            stack = Stack(Path(name), scenario.setup, first, tls=is_year)
            try:
                if part == "year":
                    _prove(stack, scenario, steps, short=options.short)
                else:
                    PROOFS[part](stack, steps)
            except (StackError, ThiduaError) as error:
                print(f"\n{error}", file=sys.stderr)
                _print_logs(stack)
                print(f"\n{steps.table()}")
                return 1
            finally:
                with steps.step("everything taken away, volumes too"):
                    stack.remove()
                # A stack sets SSL_CERT_FILE to a file in its temporary folder, which is about to be deleted.
                os.environ.clear()
                os.environ.update(environment)
    print(f"\n{steps.table()}")
    return 0


def _prove(stack: Stack, scenario: Scenario, steps: Steps, *, short: bool) -> None:
    with steps.step("deploy/up from nothing: image, secrets, containers") as notes:
        notes.append(stack.up().strip().splitlines()[-1].split()[-1])
    with steps.step("the pages answer") as notes:
        notes.append(check_pages(stack))
    with steps.step("containers are guarded") as notes:
        notes.append(check_guards(stack))
    with steps.step("outside there is the TLS proxy alone") as notes:
        notes.append(check_tls(stack))
    root = stack.root_key()
    with steps.step("the seed year over TLS, containers killed meanwhile") as notes:
        notes.append(play(stack, scenario, root, steps, KILLED_SHORT if short else KILLED))
    with steps.step("its outcome from PostgreSQL") as notes:
        outcome = check_outcome(stack, scenario)
        notes.append(f"chair {outcome['chair']}, deputy {outcome['deputy']}")
        notes.append(f"{outcome['signatures']} signatures, {outcome['reward_total']} đồng")
    with steps.step("the log: nothing lost, nothing doubled") as notes:
        notes.append(check_log(stack, scenario, root))
    with steps.step("the operator's screen, from inside: nobody is needed") as notes:
        notes.append(stack.compose(*SCREEN).splitlines()[0])
    if not short:
        _prove_the_manual(stack, scenario, steps, root)


def _prove_the_manual(stack: Stack, scenario: Scenario, steps: Steps, root: SigningKey) -> None:
    folder = stack.folder
    with steps.step("the manual: TLS") as notes:
        notes.append(f"{run_manual(stack, folder, only=TLS)} commands")
    stack.tls = False
    with steps.step("TLS turned off: the ports on loopback are back") as notes:
        stack.compose("stop", "proxy")
        stack.up()
        notes.append(check_guards(stack))
    with steps.step("the manual: backup, and every day") as notes:
        # Back up first, because the daily check looks for the latest backup.
        count = run_manual(stack, folder, only=BACKUP)
        count += run_manual(stack, folder, but=(TLS, LOST, BACKUP, TRIMMING))
        notes.append(f"{count} commands")
    before = stack.entries()
    with steps.step("stopped, and up again: the same log, founded once") as notes:
        stack.compose("down")
        require("Đã tạo" not in stack.up(), "the second start made secrets anew")
        check_outcome(stack, scenario)
        notes.append(check_log(stack, scenario, root))
        require(stack.entries() == before, "the log has changed")
    with steps.step("backed up, every volume lost, restored onto empty ones") as notes:
        notes.append(check_restored(stack))
        check_outcome(stack, scenario)
        notes.append(check_log(stack, scenario, root, restored=1))
        before = stack.entries()
    with steps.step("Redis loses its volume: nothing is founded over it") as notes:
        stack.compose("down")
        notes.append(_check_refused_without_volume(stack))
    with steps.step("the manual: when data is lost; restored, rebuilt, trimmed") as notes:
        count = sum(run_manual(stack, folder, only=part) for part in (LOST, TRIMMING))
        notes.append(f"{count} commands")
    with steps.step("after all that") as notes:
        stack.compose("restart", *OURS)
        stack.up()
        check_outcome(stack, scenario)
        notes.append(_check_trimmed(stack, before))


def _check_refused_without_volume(stack: Stack) -> str:
    """Check that starting with an emptied Redis fails with a message and does not initialise a new log."""
    run("docker", "volume", "rm", f"{stack.project}_redis-data")
    try:
        stack.up()
    except StackError as error:
        require("khôi phục" in str(error), error)
    else:
        raise StackError("an emptied log was founded anew")
    return "refused, to be restored"


def _check_trimmed(stack: Stack, before: list[Entry]) -> str:
    """Check that the log was trimmed, that its remaining entries are unchanged, and that the first is still served."""
    left = stack.entries()
    require(left[0].position > 1, "nothing was trimmed")
    require(left[-1].position == len(before) + 1, "the restored log does not end with log-restored")
    kept = [entry for entry in left if entry.position <= len(before)]
    require(kept == before[left[0].position - 1 :], "what is left is not what was")
    first = httpx.get(f"{stack.pages_url}/v1/entries/1").raise_for_status().content
    require(first == before[0].raw, "the first entry is not served from the archive")
    return f"{left[0].position - 1} of {len(before) + 1} entries trimmed"


def _print_logs(stack: Stack) -> None:
    try:
        print(stack.compose("ps", "--all"), file=sys.stderr)
        print(stack.compose("logs", "--no-color", "--tail", "40"), file=sys.stderr)
    except StackError as error:
        print(error, file=sys.stderr)


if __name__ == "__main__":
    sys.exit(main())
