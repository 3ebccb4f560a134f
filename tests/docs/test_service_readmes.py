"""The services' READMEs and the architecture name the events and processes that the code has."""

import re
from pathlib import Path

import pytest

from services.__main__ import PORTS
from services.common.processes import FACTORIES
from services.door.evidence import announcer
from tests.docs.service_readmes import readme_text, reporting_readme_text
from thidua.contracts.base import DerivedEventData
from thidua.contracts.registry import CONTRACTS

ROOT = Path(__file__).parents[2]
EVENT = re.compile(r"`([a-z]+(?:-[a-z]+)+)`")
TYPES = [contract.data for contract in CONTRACTS.values()]
EACH_JUDGE = pytest.mark.parametrize("service", ["units", "ballots", "pledges"])


def readme(folder: str) -> str:
    return (ROOT / "services" / folder / "README.md").read_text(encoding="utf-8")


def section(service: str, heading: str) -> str:
    return readme(service).split(f"# {heading}\n")[1].partition("\n#")[0]


def emitted(service: str) -> set[str]:
    first_cells = re.findall(r"^\|([^|]+)", section(service, "Emits"), re.MULTILINE)
    return set(EVENT.findall(" ".join(first_cells)))


def own_events(service: str, *, derived: bool) -> set[str]:
    return {
        kind.word()
        for kind in TYPES
        if f".{service}." in kind.TYPE and issubclass(kind, DerivedEventData) == derived
    }


@EACH_JUDGE
def test_a_readme_lists_the_events_that_its_service_consumes(service: str) -> None:
    assert readme(service) == readme_text(service), "run make golden"
    listed = set(EVENT.findall(section(service, "From its inbox")))
    assert listed == own_events(service, derived=False)


@EACH_JUDGE
def test_a_readme_has_a_row_for_every_derived_event(service: str) -> None:
    # A service also emits a few types that publishers can send, such as withdrawals.
    only_derived = emitted(service) - own_events(service, derived=False)
    assert only_derived == own_events(service, derived=True)


def test_reportings_readme_names_the_projections_that_handle_each_event() -> None:
    assert readme("reporting") == reporting_readme_text(), "run make golden"
    [row] = re.findall(r"^\| `report-submitted` \|.*", readme("reporting"), re.MULTILINE)
    assert {"sent-reports", "scores", "cycles"} <= set(re.findall(r"\[(.+?)]", row))


def test_the_services_readme_names_every_common_module() -> None:
    modules = {path.name for path in (ROOT / "services" / "common").glob("*.py")} - {"__init__.py"}
    assert set(re.findall(r"^\| `(\w+\.py)`", readme("."), re.MULTILINE)) == modules


def test_the_doors_readme_lists_the_events_that_it_announces() -> None:
    assert emitted("door") == {kind.word() for kind in TYPES if hasattr(announcer, kind.__name__)}


# The process ``reporting`` only combines three of the others.
@pytest.mark.parametrize("process", sorted(FACTORIES.keys() - {"reporting"}))
def test_every_process_is_on_the_map_with_its_port_and_commands(process: str) -> None:
    folder = FACTORIES[process].split(".")[1]
    architecture = (ROOT / "docs" / "develop/architecture.md").read_text(encoding="utf-8")
    commands = section(folder, "Run and test")
    [tests] = re.findall(r"ARGS=(\S+)", commands)

    assert re.search(
        rf"^\|[^|]*`services/{folder}/`[^|]*\|[^|]*`{process}`", architecture, re.MULTILINE
    )
    assert f"`{process}` {PORTS[process]}" in readme(".")
    assert f"python -m services run {process}\n" in commands
    assert any((ROOT / tests).rglob("test_*.py"))
