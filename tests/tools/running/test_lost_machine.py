"""What an accident costs under ``thidua serve``, whose caretaker backs up after every change."""

import hashlib
import json
import os
import shutil
import signal
import subprocess
import sys
from contextlib import closing, contextmanager, suppress

import psutil
import pytest

from services.backup_schedule.backup_folder import BackupFolder
from services.backups.bucket_copy import BackupBucket
from services.tools.installation.served.data_folder import DataFolder
from services.tools.installation.served.settings import service_environment
from tests.bench.baseline import Baseline
from tests.bench.starting import THIDUA
from tests.door.evidence.files import pdf
from tests.support.waiting import PATIENCE, wait_until
from tests.tools.backing_up.houses import CYCLE
from tests.tools.running.recovery import record, record_new_unit, root_publisher
from tests.tools.running.reporting_year import THIS_RELEASE, prepare_year, unit_of
from tests.tools.running.running import Served, entry, kill, succeeded, thidua
from thidua.client.uploads import EvidenceClient
from thidua_server.service.bucket import BucketAddress
from thidua_server.service.embedded_redis import free_port

pytestmark = pytest.mark.system

QUICK_CARETAKER = """
from services.__main__ import app
from services.caretaker import app as caretaker

caretaker.BACKUP_DELAY_SECONDS = 0
caretaker.BACKUP_POLL_SECONDS = 0.1
app()
"""
"""The real caretaker, without its two minutes' wait for the services."""
PAUSING_TASK = """
import os, signal, sys
from services.backups import create
from services.backup_schedule import backup_tasks

copy = create.copy_archive_files

def copy_and_pause(*arguments):
    copy(*arguments)
    if sys.argv[1] == "extra-backup":
        os.kill(os.getpid(), signal.SIGSTOP)

create.copy_archive_files = copy_and_pause
sys.exit(backup_tasks.main())
"""
"""The real task, which stops in the middle of an extra backup. That moment is too short to catch from outside."""
PAUSING_CARETAKER = f"""
from services.backup_schedule import task_process

task_process.TASK_COMMAND = {(sys.executable, "-c", PAUSING_TASK)!r}
{QUICK_CARETAKER}
"""


@contextmanager
def running_caretaker(served, program=QUICK_CARETAKER):
    """Run a caretaker that backs up at once, and yield its process and its address."""
    port = free_port()
    environment = os.environ | service_environment(DataFolder(served.data))
    environment |= {"THIDUA_BACKUP_HOURS": "24", "THIDUA_BACKUP_EXTRA_MINUTES": "0.01"}
    command = [sys.executable, "-c", program, "run", "caretaker", "--port", str(port)]
    with subprocess.Popen(command, env=environment, start_new_session=True) as process:
        try:
            yield psutil.Process(process.pid), f"http://127.0.0.1:{port}"
        finally:
            os.killpg(process.pid, signal.SIGKILL)


def files_of(served):
    unit = unit_of(served)
    return EvidenceClient(served.url, unit.origin, unit.kid, unit.key)


def submit_report_with_file(served, content):
    """Upload a file as the unit SOA, cite it in a report, and return the report's position."""
    unit = unit_of(served)
    path = served.folder / "bao-cao.pdf"
    path.write_bytes(content)
    files_of(served).put(path, unit="SOA", subject=CYCLE)
    cited = {"sha256": hashlib.sha256(content).hexdigest(), "bytes": len(content)}
    data = {"unit": "SOA", "kind": "half-year", "evidence": [cited | {"name": path.name}]}
    return record(served.url, unit, "report-submitted.v1", data, CYCLE)


def newest_position(place):
    names = place.names()
    return names and place.read_manifest(names[-1]).log.position


def uncopied_entries(served, caretaker_url):
    status = served.admin("status", "--json", "--at", f"caretaker={caretaker_url}")
    return json.loads(status.stdout)["uncopied"]["entries"]


def run(release, *arguments, **environment):
    command = [*THIDUA, *map(str, arguments)]
    process = release.spawn("admin", command, stdout=subprocess.PIPE, env=os.environ | environment)
    output, _ = process.communicate(timeout=PATIENCE)
    assert process.returncode == 0, output.decode()


@pytest.mark.parametrize("version", ["now", pytest.param("0.11.0", marks=pytest.mark.long)])
def test_a_report_and_its_file_are_restored_from_the_bucket_and_the_keys_alone(
    tmp_path, bucket_url, version
):
    release = THIS_RELEASE
    if version != "now":
        release = Baseline(tmp_path / "release", version)
    content = pdf(100_000)
    keys = tmp_path / "keys"
    bucket = BackupBucket(BucketAddress.parse(bucket_url, "URL"))
    with Served(tmp_path) as served, closing(bucket):
        prepare_year(release, served)
        (served.data / "secrets" / "backup_bucket_url").write_text(bucket_url)
        served.start("--access", "public")
        succeeded(served.admin("backups", "copy-keys", "--plain-keys", "--same-disk", keys))
        with running_caretaker(served):
            wait_until(bucket.names, "the first backup")
        position = submit_report_with_file(served, content)
        report = entry(served.url, position)
        with running_caretaker(served) as (_, url):
            wait_until(lambda: newest_position(bucket) == position, "the extra backup")
            wait_until(lambda: uncopied_entries(served, url) == 0, "the status")
        assert bucket.extra_names() == bucket.names()[-1:]
    shutil.rmtree(served.data)

    backup = tmp_path / "fetched"
    url_file = str(keys / "backup_bucket_url")
    run(release, "backups", "fetch", "latest", backup, THIDUA_BACKUP_BUCKET_URL_FILE=url_file)
    with Served(tmp_path, "new") as restored:
        shutil.copytree(keys, restored.data / "secrets")
        run(release, "admin", "--data", restored.data, "restore", backup, "--reason", "Cháy máy")
        restored.start()
        assert entry(restored.url, position) == report
        download = tmp_path / "download.pdf"
        files_of(restored).fetch(hashlib.sha256(content).hexdigest(), download)
        assert download.read_bytes() == content


def paused_task(caretaker):
    for task in caretaker.children():
        with suppress(psutil.NoSuchProcess):
            if task.status() == psutil.STATUS_STOPPED:
                return task
    return None


@pytest.mark.parametrize("task_survives", [False, True])
def test_a_caretaker_that_is_killed_during_an_extra_backup_leaves_only_whole_ones(
    tmp_path, task_survives
):
    with Served(tmp_path) as served:
        prepare_year(THIS_RELEASE, served)
        served.start("--access", "public")
        backups = BackupFolder(served.data / "backups")
        with running_caretaker(served, PAUSING_CARETAKER) as (caretaker, url):
            wait_until((backups.path / "last-backup.json").exists, "the first backup")
            [nightly] = backups.names()
            submit_report_with_file(served, pdf(100_000))
            task = wait_until(lambda: paused_task(caretaker), "an unfinished backup")
            assert any(backups.path.glob(".work/*/archive"))
            # Recording does not wait for the backup.
            position = record_new_unit(served.url, root_publisher(served))
            assert uncopied_entries(served, url) == position
            kill([caretaker])
            if not task_survives:
                kill([task])
            with running_caretaker(served):
                if task_survives:
                    task.resume()
                wait_until(lambda: newest_position(backups) == position, "the next extra backup")
        assert backups.names() == [nightly, *backups.extra_names()]
        for name in backups.names():
            checked = thidua(
                *("backup", backups.path / str(name), "--check"),
                THIDUA_HOME=str(served.data / "secrets" / "founding"),
            )
            succeeded(checked)
