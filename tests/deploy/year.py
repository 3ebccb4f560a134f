"""The seed year over TLS while containers crash, followed by the commands of the operator's manual."""

from contextlib import closing
from typing import Final

from services.tools.demo.format import Scenario, read_scenario
from tests.deploy.manual import BACKUP, FOLLOWING, LOST, TLS, TRIMMING, run_block, run_manual
from tests.deploy.proof import (
    check_guards,
    check_help,
    check_log,
    check_outcome,
    check_pages,
    check_restored,
    check_tls,
    play,
    require,
)
from tests.deploy.registrar import REGISTERED, UNIT
from tests.deploy.stack import DEPLOY, OURS, STORES, Stack, StackError, get
from tests.deploy.steps import Steps
from tests.faults.tape import with_access
from thidua.client.door_client import DoorClient, Publisher
from thidua.clock import format_instant
lazy from thidua.log import Entry
lazy from thidua.signing import SigningKey

SEED: Final = DEPLOY.parent / "services" / "tools" / "demo" / "border-2020.jsonl"
KILLED_SHORT: Final = ("units", "archive", "redis")
KILLED: Final = (*OURS, *STORES, "units", "ballots")
SCREEN: Final = ("exec", "--no-TTY", "archive", "thidua", "status", "--inside")


def prove_year(stack: Stack, steps: Steps, *, short: bool = False) -> None:
    """Run the steps on *stack*, which has no containers yet; *short* omits most crashes and the manual."""
    scenario = with_access(read_scenario(SEED))
    stack.tls, stack.founded_at = True, format_instant(scenario.lines[0].arrival_time)
    with steps.step("deploy/up from nothing: image, secrets, containers") as notes:
        notes.append(stack.up().strip().splitlines()[-1].split()[-1])
    with steps.step("the pages answer") as notes:
        notes.append(check_pages(stack))
    with steps.step("Help is in the image") as notes:
        notes.append(check_help(stack))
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
        # A scheduled backup that met one of the crashes is reported until the next one succeeds.
        stack.compose("exec", "--no-TTY", "caretaker", "thidua", "backups", "run")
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
        count += run_manual(stack, folder, but=(TLS, LOST, BACKUP, TRIMMING, FOLLOWING))
        notes.append(f"{count} commands")
    with steps.step("the manual: an event is found in the processes' logs"):
        _follow_event(stack, root)
    before = stack.entries()
    with steps.step("stopped, and up again: the same log, founded once") as notes:
        stack.compose("down")
        require("Đã tạo" not in stack.up(), "the second start made secrets anew")
        check_outcome(stack, scenario)
        notes.append(check_log(stack, scenario, root))
        require(stack.entries() == before, "the log has changed")
    with steps.step("backed up, every store lost, restored onto empty ones") as notes:
        notes.append(check_restored(stack))
        check_outcome(stack, scenario)
        notes.append(check_log(stack, scenario, root, restored=1))
        before = stack.entries()
    with steps.step("Redis loses its files: nothing is founded over it") as notes:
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


def _follow_event(stack: Stack, root: SigningKey) -> None:
    """Send an event with the manual's ID to the wrong log, so that it leaves a line but no entry."""
    event_id = "bao-cao-2027"
    authority = stack.setup.authority.code
    publisher = Publisher(
        "sandbox/other/p0", f"/authorities/{authority}", f"{authority}/root", root
    )
    data = {"unit": "DVA", "name_vi": "Sở DVA", "province": "DVA", **UNIT}
    with closing(DoorClient(stack.door_url)) as door:
        door.send(publisher.sign(REGISTERED, authority, data, event_id=event_id))
    found = run_block(stack, f"grep {event_id}")
    require("event_not_admitted" in found, found)


def _check_refused_without_volume(stack: Stack) -> str:
    """Check that starting with an emptied Redis fails with a message and does not initialise a new log."""
    stack.as_root("rm -r stores/redis")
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
    first = get(f"{stack.pages_url}/v1/entries/1").raise_for_status().content
    require(first == before[0].raw, "the first entry is not served from the archive")
    return f"{left[0].position - 1} of {len(before) + 1} entries trimmed"
