"""The time and the peak memory of a running door, with its parser subprocess, for large signed PDFs."""

from functools import partial
from pathlib import Path
from typing import Final

import httpx
import psutil

from tests.bench.load import ORIGIN
from tests.bench.measures import DEADLINE, bench
from tests.bench.parsers import COMPOSE_LIMIT_MIB, measure_peak
from tests.support.clock import unix_time
from tests.support.large_files import large_pdfs
from thidua.client.evidence import DownloadStatement, say
from thidua.client.uploads import EvidenceClient
lazy from tests.bench.figures import Report

_UNIT: Final = "LCA"


def measure_signed_pdfs(report: Report, folder: Path) -> None:
    """Upload each PDF and fetch its signatures, all of which must be valid."""
    with bench(folder, 0) as on:
        on.system.environment["THIDUA_EVIDENCE_FOLDER"] = str(folder / "evidence")
        unit, path = on.cluster.publishers[_UNIT], folder / "upload.pdf"
        with on.running() as system:
            client = EvidenceClient(system.url("door"), ORIGIN, unit.kid, unit.key)
            door = psutil.Process(system.running["door"].pid)
            for name, content in large_pdfs():
                path.write_bytes(content)
                outcome, seconds, peak = measure_peak(door, partial(_upload, client, path))
                report.add(f"{name}: {outcome}", "s", [seconds])
                report.add("… door and subprocess", "MiB", [peak], at_most=COMPOSE_LIMIT_MIB)


def _upload(client: EvidenceClient, path: Path) -> str:
    sha256 = client.put(path, unit=_UNIT, subject="BVHTTDL/BGPB/2020", wait=DEADLINE)["hash"]
    statement = DownloadStatement(aud=ORIGIN, hash=sha256, exp=unix_time(600))
    response = httpx.get(
        f"{client.url}/v1/evidence/{sha256}/signatures",
        headers={"authorization": say(statement, client.key, client.kid)},
        timeout=DEADLINE,
    )
    results = response.raise_for_status().json()["signatures"]
    if {result["validity"] for result in results} != {"valid"}:
        raise AssertionError(results)
    return f"{sum(result['changes'] != 'unchecked' for result in results)} compared"
