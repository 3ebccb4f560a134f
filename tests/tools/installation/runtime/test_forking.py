"""Forked services are separate processes, and share nothing but their imports."""

import os
import re
import signal
import subprocess
import sys
import threading
from pathlib import Path
from secrets import token_hex

import psutil
import pytest

from services.tools.installation.runtime.forking import FORK_SERVER, UNKNOWN_EXIT, ForkServer
from services.tools.installation.runtime.processes import ProcessEndedError, System
from tests.support.waiting import PATIENCE, wait_until
from tests.tools.running.running import THIDUA, in_memory, is_alive
from thidua_server.service.embedded_redis import RedisServer

WAIT = "import signal; signal.pause()"


@pytest.fixture
def fork(tmp_path):
    """Provide a function that forks a process which runs a statement once."""
    started = []

    def start(statement, server=FORK_SERVER, **environment):
        command = [sys.executable, "-m", "timeit", "-n1", "-r1", statement]
        with (tmp_path / "log").open("ab") as log:
            started.append(server.fork("test", command, env=environment, stdout=log, cwd=tmp_path))
        return started[-1]

    yield start
    for process in started:
        process.kill()


def test_a_fork_has_its_own_environment_folder_log_and_exit_code(fork, tmp_path):
    process = fork(
        "import os; print(dict(os.environ), os.getcwd(), flush=True); os._exit(7)", A="ư"
    )
    assert process.wait(PATIENCE) == 7
    assert (tmp_path / "log").read_text() == f"{ {'A': 'ư'} } {tmp_path}\n"


def test_a_signal_that_is_sent_at_once_is_not_lost(fork):
    process = fork(WAIT)
    process.terminate()
    assert process.wait(PATIENCE) == -signal.SIGTERM


@pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")
def test_the_memory_of_a_fork_holds_no_secret_of_an_earlier_one(fork, tmp_path):
    secrets = token_hex(), token_hex()
    wait = f"print('waiting', flush=True); {WAIT}"
    processes = [fork(wait, THIDUA_SIGNING_KEY=secret) for secret in secrets]
    wait_until(lambda: (tmp_path / "log").read_text().count("waiting") == 2, "both processes")
    known = [
        [in_memory(process.pid, secret.encode()) for secret in secrets] for process in processes
    ]
    assert known == [[True, False], [False, True]]


@pytest.mark.system
def test_services_outlive_a_killed_server_but_not_its_owner(fork):
    server = ForkServer()
    earlier = fork(WAIT, server)
    with pytest.raises(subprocess.TimeoutExpired):
        earlier.wait(0)
    killed = psutil.Process(earlier.pid).parent()
    killed.kill()
    wait_until(lambda: not is_alive(killed), "the server's end")

    later = psutil.Process(fork(WAIT, server).pid)
    assert earlier.poll() is None
    earlier.kill()
    assert earlier.wait(PATIENCE) == UNKNOWN_EXIT
    server.stop()
    wait_until(lambda: not is_alive(later), "the service's end")


def test_waiting_for_a_system_ends_when_one_of_its_processes_does(fork, tmp_path):
    system = System(tmp_path, {}, RedisServer(tmp_path), running={"ballots": fork(WAIT)})
    assert system.watch(lambda: 7) == 7
    never = threading.Event()
    system.running["ballots"].kill()
    with pytest.raises(ProcessEndedError, match=r"^ballots .* SIGKILL; .*ballots\.log$"):
        system.watch(never.wait)
    never.set()


@pytest.mark.system
def test_the_demo_names_a_crashed_process_and_keeps_its_traceback(tmp_path):
    with subprocess.Popen(
        [THIDUA, "demo", "--once"],
        env=os.environ | {"TMPDIR": str(tmp_path)},
        stderr=subprocess.PIPE,
        text=True,
    ) as demo:
        next(line for line in demo.stderr if "units recorded" in line)
        children = psutil.Process(demo.pid).children(recursive=True)
        [ballots] = [child for child in children if child.name() == "thidua-ballots"]
        ballots.rlimit(psutil.RLIMIT_CORE, (0, 0))
        ballots.send_signal(signal.SIGSEGV)
        output = demo.stderr.read()
    assert demo.returncode == 1
    log = re.search(r"ballots was ended by signal SIGSEGV; (.+)", output)[1]
    assert "Segmentation fault" in Path(log).read_text()
    assert not any(map(is_alive, children))
