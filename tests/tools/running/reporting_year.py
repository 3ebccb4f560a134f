"""An installation of ``thidua serve`` whose year waits for the units' reports."""

from types import SimpleNamespace

from tests.bench.baseline import start_interpreter
from tests.bench.serving import prepare_data_folder
from tests.support.paths import THREE
from tests.tools.running.recovery import root_publisher
from thidua.client.door_client import Publisher
from thidua.signing import SigningKey

THIS_RELEASE = SimpleNamespace(spawn=start_interpreter)


def prepare_year(release, served, until="pledge-signed"):
    """Give *served* the data folder of a year up to its first event *until*, as *release* has founded and played it."""
    lines = THREE.read_text(encoding="utf-8").splitlines()
    last = next(number for number, line in enumerate(lines) if until in line)
    scenario = served.folder / "year.jsonl"
    scenario.write_text("\n".join(lines[: last + 1]), encoding="utf-8")
    prepare_data_folder(release, served.data, scenario)
    # The test runs a caretaker of its own.
    (served.data / "settings.env").write_text("THIDUA_BACKUP_HOURS=0\nTHIDUA_BACKUP_RESERVE=0\n")


def unit_of(served, code="SOA"):
    pem = (served.data / "secrets" / "founding" / "keys" / f"{code}.pem").read_bytes()
    return Publisher(
        root_publisher(served).origin, f"/units/{code}", f"{code}/1", SigningKey.from_pem(pem)
    )
