"""The peak memory of each process of a real installation that scores a cluster, corrects a score and shows it."""

import json
import re
from datetime import date
from pathlib import Path

import httpx

from services.portal.core.workspace.draft import Change, format_draft
from tests.bench import scored_cluster
from tests.portal.features.workspace.office import ANSWERS, CYCLE, SET_UP, cluster_events
from tests.support.paths import ROOT
from tests.support.waiting import wait_until
from tests.tools.running.running import AUTHORITY, IDENTITY, ORIGIN, Served
from thidua.client.door_client import DoorClient, Publisher
from thidua.contracts import service_of
from thidua.signing import SigningKey

CONTAINER_MIB = 512


def status_mib(pid, name):
    """Return a figure of a process's memory, such as its peak, ``VmHWM``."""
    return int(re.search(rf"{name}:\s+(\d+)", Path(f"/proc/{pid}/status").read_text())[1]) / 1024


def _allocator_settings():
    return dict(re.findall(r"(MALLOC_\w+)=(\d+)", (ROOT / "deploy/Dockerfile").read_text()))


def _root(served):
    home = served.data / "secrets" / "founding"
    kid = json.loads((home / "founded.json").read_bytes())["root_kid"]
    key = SigningKey.from_pem((home / "keys" / "root.pem").read_bytes())
    return Publisher(ORIGIN, f"/authorities/{AUTHORITY}", kid, key)


def _send(door, root, events):
    for event in events:
        service = service_of(event["type"])
        root.heads[service] = door.head(root.kid, service)
        signed = root.sign(
            *(event[name] for name in ("type", "subject", "data")),
            stated=event.get("stated") and date.fromisoformat(event["stated"]),
            **{name: event.get(name) for name in ("onbehalfof", "document", "correction")},
        )
        reply = door.send(signed)
        assert reply.outcome == "recorded", reply.document


def measure_installation(report, folder, units, criteria):
    """Add each process's peak memory to *report*, with the limit that Compose gives its container."""
    folder.mkdir(parents=True)
    year = f"/ban-lam-viec/{AUTHORITY}/nam/{CYCLE}"
    with Served(folder) as served, httpx.Client(base_url=served.url, timeout=600) as http:
        served.start(*IDENTITY, "--access", "public", **_allocator_settings())
        door, root = DoorClient(served.url), _root(served)

        def is_projected():
            status = door.status()
            followed = {status["followed"].get(name) for name in ("projector", "archive")}
            return followed == {status["position"]}

        def record(events):
            _send(door, root, events)
            wait_until(is_projected, "the read models")

        record(cluster_events(scored_cluster.unit_codes(units)))
        for draft in (
            SET_UP | {"quy-che/bang-diem": scored_cluster.table_of(criteria)},
            scored_cluster.all_scores(units, criteria),
            {"cum-cham/AA/1.1": "7"},
        ):
            changes = {key: Change(text) for key, text in (ANSWERS | draft).items()}
            form = {"nhap": format_draft(changes)}
            http.post(year, data=form).raise_for_status()
            record(http.post(f"{year}/ky", data=form).json()["events"])
        last = door.status()["position"]
        door.close()
        # The site keeps the read models of four earlier positions.
        earlier = (f"/nam/{CYCLE}/xep-hang?as_of={last - back}" for back in range(5))
        for path in (*earlier, f"{year}/diem?don-vi=tat-ca&trang=tat-ca"):
            http.get(path).raise_for_status()
        for path in sorted((served.data / "run").glob("*.pid")):
            peak = status_mib(int(path.read_text()), "VmHWM")
            report.add(f"peak memory of {path.stem}", "MiB", [peak], at_most=CONTAINER_MIB)
