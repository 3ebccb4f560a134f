"""The manual's steps from nothing to a unit's first event in a production log, including discarding a misnamed log."""

import json
import sys
from pathlib import Path
from typing import Any, Final

from tests.deploy.proof import require
from tests.deploy.stack import OURS, Stack, StackError, run
lazy from tests.deploy.steps import Steps

THIDUA: Final = str(Path(sys.executable).with_name("thidua"))
REAL: Final = "thidua.test/p0"
WRONG: Final = "thidua.tset/p0"
UNIT: Final = "LCA"


def prove_first_event(stack: Stack, steps: Steps) -> None:
    """Run the steps on *stack*, which has no containers yet."""
    with steps.step("an example's name founds no real log") as notes:
        notes.append(_check_start_refused(stack, "so.example.vn/thi-dua/p0"))
    with steps.step("founded under a wrong name"):
        _set_origin(stack, WRONG)
        stack.up()
    with steps.step("the right name alone is refused, and all goes on") as notes:
        notes.append(_check_start_refused(stack, REAL, named=WRONG))
        require(len(_running(stack)) == len(_all(stack)), _running(stack))
    with steps.step("given up and founded under the right one"):
        _set_origin(stack, WRONG)
        stack.compose("stop", *OURS)
        output = stack.operator("discard", "--yes", "--json")
        require(json.loads(output)["origin"] == WRONG, output)
        _set_origin(stack, REAL)
        stack.up()
    with steps.step("keys of the authority's people, a unit, its key, its first event") as notes:
        notes.append(_first_event(stack))


def _set_origin(stack: Stack, origin: str) -> None:
    stack.setup = stack.setup.model_copy(update={"origin": origin})


def _check_start_refused(stack: Stack, origin: str, named: str = "") -> str:
    """Check that ``make up`` fails for the log name *origin*, with a message that mentions it and *named*."""
    _set_origin(stack, origin)
    try:
        stack.up()
    except StackError as error:
        require(origin in str(error) and named in str(error), error)
        return named or origin
    raise StackError(f"{origin} was founded")


def _all(stack: Stack) -> list[str]:
    return stack.compose("ps", "--all", "--services").split()


def _running(stack: Stack) -> list[str]:
    # The one-shot containers have exited, as expected.
    return [*stack.compose("ps", "--services", "--status", "running").split(), "provision", "init"]


def _first_event(stack: Stack) -> str:
    authority = stack.setup.authority.code
    office, unit = f"/authorities/{authority}", f"/units/{UNIT}"
    lines = [_key(stack, f"{authority}/{who}", office) for who in ("a", "b")]
    door = ("--url", "http://door:8000", "--compared")
    stack.operator("log", "authority-keys", *lines, *door)
    unit_data = {"unit": UNIT, "name_vi": "Sở", "short_vi": UNIT, "kind": "other", "province": UNIT}
    dated = {"valid_from": "2015-01-01", "basis": "QĐ 1"}
    _publish(stack, f"{authority}/a", office, "unit-registered", {**unit_data, **dated})
    line = _key(stack, f"{UNIT}/1", unit)
    _run(
        stack, f"{authority}/a", office, "key", "register", line, "--authority", authority, door[-1]
    )
    more = _key(stack, f"{UNIT}/2", unit)
    done = _run(
        stack, f"{UNIT}/1", unit, "key", "register", more, "--authority", authority, door[-1]
    )
    return f"position {done['event']['answer']['position']}"


def _key(stack: Stack, kid: str, owner: str) -> str:
    path = _file(stack, kid)
    output = run(THIDUA, "keygen", str(path), "--kid", kid, "--origin", REAL, "--owner", owner)
    return str(json.loads(output)["line"])


def _file(stack: Stack, kid: str) -> Path:
    return stack.folder / f"{kid.replace('/', '-')}.pem"


def _publish(stack: Stack, kid: str, source: str, name: str, data: dict[str, Any]) -> None:
    event = {
        "type": f"thidua.units.{name}.v1",
        "subject": stack.setup.authority.code,
        "data": data,
    }
    path = stack.folder / f"{name}.json"
    path.write_text(json.dumps(event), encoding="utf-8")
    _run(stack, kid, source, "event", "send", str(path))


def _run(stack: Stack, kid: str, source: str, *arguments: str) -> dict[str, Any]:
    """Run a ``thidua`` command with the key *kid* and return its JSON output; raise if the event is not accepted."""
    identity = {
        "THIDUA_KID": kid,
        "THIDUA_SOURCE": source,
        "THIDUA_KEY_FILE": str(_file(stack, kid)),
        "THIDUA_ORIGIN": REAL,
        "THIDUA_URL": stack.door_url,
        "THIDUA_OUTBOX": str(stack.folder / "outbox" / kid),
    }
    output = run(THIDUA, *arguments, "--json", environment=stack.environment() | identity)
    return dict(json.loads(output))
