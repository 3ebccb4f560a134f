"""What a person waits for in a usual cluster and in the largest one, beside the last release."""

import json
import os
import subprocess
import sys
import time
from collections import defaultdict
from contextlib import contextmanager
from itertools import cycle, islice
from pathlib import Path
from statistics import median

import httpx
import psutil

import thidua
from services.portal.core.workspace.draft import Change, format_draft
from services.portal.features.importing.import_form import GRIDS_FIELD, encode_grids
from services.portal.importing.grids import parse_grids
from tests.bench import scored_cluster
from tests.bench.auditing import timed
from tests.bench.baseline import LAST_RELEASE, Baseline
from tests.bench.largest_installation import measure_installation, status_mib
from tests.bench.measures import cpu_seconds
from tests.bench.starting import THIDUA
from tests.portal.features.workspace.office import ANSWERS
from tests.portal.support.table_files import xlsx
from tests.support.paths import ROOT
from tests.support.waiting import wait_until
from thidua_server.service.embedded_redis import free_port

FULL_SIZES = {"usual": (7, 30, 3), "large": (64, 300, 1)}
"""The units, the criteria and the turns of each release."""
SHORT_SIZES = {"usual": (3, 30, 1)}
MOST_RATIOS = {
    ("large", "Scores tab"): 0.2,
    ("large", "review of one correction"): 0.2,
    ("large", "ranking with as_of"): 0.25,
    ("large", "thidua paper"): 0.75,
}
MOST_MIB_AFTER_VIEWS = 350
MIXED_VIEWS = 200
# The kernel counts CPU time in steps of 10 ms, so a quick request is repeated for this long.
_LEAST_SECONDS = 0.5
# Without -P, the current folder's services would come before the release's.
_PYTHON = (sys.executable, "-P")


class Site:
    """A web process on one of the logs that ``scored_cluster`` writes."""

    def __init__(self, process, url, about):
        self.process, self.url, self.cycle = psutil.Process(process.pid), url, about["cycle"]
        self.http = httpx.Client(base_url=url, timeout=600, trust_env=False)
        self.desk = f"/ban-lam-viec/{self.cycle.partition('/')[0]}"
        self.year = f"{self.desk}/nam/{self.cycle}"

    def get(self, path):
        return lambda: self.http.get(path).raise_for_status()

    def post(self, path, fields):
        return lambda: self.http.post(path, data=fields).raise_for_status()

    def post_draft(self, suffix, draft):
        changes = {key: Change(text) for key, text in draft.items()}
        return self.post(self.year + suffix, {"nhap": format_draft(changes)})

    def measure(self, request, *, is_repeatable=True):
        """Return the CPU seconds of a request, with this process's, and the web process's peak memory."""
        if is_repeatable:
            request()
        Path(f"/proc/{self.process.pid}/clear_refs").write_text("5")
        before, count, used = cpu_seconds(self.process) + time.process_time(), 0, 0
        while count == 0 or (is_repeatable and used < _LEAST_SECONDS):
            request()
            count += 1
            used = cpu_seconds(self.process) + time.process_time() - before
        return used / count, status_mib(self.process.pid, "VmHWM")


@contextmanager
def serving(folder, about, variables, ready=None):
    port = free_port()
    settings = {
        "THIDUA_DATABASE_URL": f"sqlite:///{folder}/read.sqlite3",
        "THIDUA_ARCHIVE_DIR": f"{folder}/archive",
        "THIDUA_ORIGIN": about["origin"],
        "THIDUA_REDIS_URL": f"unix://{folder}/unused",
        "THIDUA_ACCESS": "public",
    }
    command = [*_PYTHON, "-m", "services", "run", "web", "--port", str(port)]
    quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
    with subprocess.Popen(command, env=os.environ | variables | settings, **quiet) as process:
        site = Site(process, f"http://127.0.0.1:{port}", about)

        def answers():
            try:
                return site.http.get(ready or site.desk).is_success
            except httpx.TransportError:
                return False

        try:
            wait_until(answers, "the web process")
            yield site
        finally:
            site.http.close()
            process.terminate()


def _score_sheet(units, criteria):
    """Return the form with which a browser posts a workbook of all agreed scores."""
    names = [f"Đơn vị {unit}" for unit in scored_cluster.unit_codes(units)]
    rows = [["TT", "Nội dung", "Điểm chuẩn", *names]]
    for line in json.loads(scored_cluster.table_of(criteria))["criteria"]:
        points = "9" if "." in line["code"] else str(9 * scored_cluster.PER_SECTION)
        rows.append([line["code"], line["name_vi"], line["maximum"], *[points] * units])
    return {GRIDS_FIELD: encode_grids(parse_grids(xlsx(rows)))}


def _views(site):
    return {
        "a unit's desk": site.get("/ban-lam-viec/U00"),
        "the authority's desk": site.get(site.desk),
        "Scores tab": site.get(f"{site.year}/diem"),
        "public Scores tab": site.get(f"/nam/{site.cycle}/diem"),
        "ranking": site.get(f"/nam/{site.cycle}/xep-hang"),
    }


def _time_pages(folder, about, variables, units, criteria):
    with serving(folder / "unscored", about, variables) as site:
        scores = scored_cluster.all_scores(units, criteria)
        sheet = _score_sheet(units, criteria)
        requests = {
            "import of all scores": site.post(f"{site.desk}/nhap/diem/{site.cycle}", sheet),
            "review of all scores": site.post_draft("", scores),
            "signing all scores": site.post_draft("/ky", ANSWERS | scores),
        }
        yield from ((name, site.measure(request)) for name, request in requests.items())
    with serving(folder / "corrected", about, variables) as site:
        correction = {"cum-cham/BB/1.2": "6"}
        client = thidua.connect(folder, url=site.url, timeout=600)
        requests = _views(site) | {
            "Scores tab with one correction": site.post_draft("/diem", correction),
            "review of one correction": site.post_draft("", correction),
            "signing one correction": site.post_draft("/ky", ANSWERS | correction),
            "read_ranking": lambda: client.read_ranking(site.cycle),
            "read_tasks": lambda: client.read_tasks(unit="AA"),
        }
        yield from ((name, site.measure(request)) for name, request in requests.items())
        # The site keeps the read models that it has rebuilt, so only the first request counts.
        earlier = site.get(f"/nam/{site.cycle}/xep-hang?as_of={about['position']}")
        yield "ranking with as_of", site.measure(earlier, is_repeatable=False)


def _time_commands(folder, about, variables, output):
    archive, year = str(folder / "corrected/archive/archive"), about["cycle"]
    commands = {
        "explain": [archive, "ranking", year, "AA"],
        "report": [archive, "--into", str(output / "report")],
        "export": [archive, "--to", str(output / "export")],
        "paper": [archive, year, "--into", str(output / "paper")],
    }
    for name, arguments in commands.items():
        command = [*_PYTHON, *THIDUA[1:], name, *arguments, "--fingerprint", about["fingerprint"]]
        took = timed(command, 0, **variables)
        yield f"thidua {name}", (took.cpu, took.resident / 1.024)


def _memory_after_views(folder, about, variables):
    with serving(folder / "corrected", about, variables) as site:
        views = [*_views(site).values(), site.get(f"/v1/cycles/{site.cycle}/ranking")]
        for view in islice(cycle(views), MIXED_VIEWS):
            view()
        return status_mib(site.process.pid, "VmRSS")


def _write_logs(folder, variables, units, criteria):
    if not (folder / "about.json").exists():
        command = [*_PYTHON, scored_cluster.__file__, str(folder), str(units), str(criteria)]
        subprocess.run(command, env=os.environ | variables, stdout=subprocess.DEVNULL, check=True)
    return json.loads((folder / "about.json").read_text())


def measure_cluster_sizes(report, folder, kept, sizes):
    """Add each operation's CPU time and peak memory to *report*, with their ratios to the last release."""
    sources = {LAST_RELEASE: Baseline(folder / "baseline", LAST_RELEASE).folder, "now": ROOT}
    releases = {
        name: {"PYTHONPATH": os.pathsep.join(map(str, (source, source / "shared")))}
        for name, source in sources.items()
    }
    for size, (units, criteria, turns) in sizes.items():
        samples = defaultdict(lambda: defaultdict(list))
        for turn in range(turns):
            for release, variables in releases.items():
                logs, output = (
                    kept / f"{release}-{units}x{criteria}",
                    folder / f"{size}-{release}-{turn}",
                )
                about = _write_logs(logs, variables, units, criteria)
                pages = _time_pages(logs, about, variables, units, criteria)
                for name, cost in (*pages, *_time_commands(logs, about, variables, output)):
                    samples[name][release].append(cost)
        for name, costs in samples.items():
            (seconds_then, mib_then), (seconds, mib) = (
                zip(*one, strict=True) for one in costs.values()
            )
            report.add(f"{size}: {name}", "s CPU", seconds)
            ratio = median(seconds) / median(seconds_then)
            report.add(f"… to {LAST_RELEASE}", "×", [ratio], at_most=MOST_RATIOS.get((size, name)))
            report.add("… peak memory", "MiB", mib)
            report.add(f"… of {LAST_RELEASE}", "MiB", mib_then)
    resident = _memory_after_views(logs, about, releases["now"])
    name = f"{size}: web after {MIXED_VIEWS} views"
    report.add(name, "MiB", [resident], at_most=MOST_MIB_AFTER_VIEWS)
    measure_installation(report, folder / "installation", units, criteria)
