"""The checks of Redis's files at start, under ``thidua serve`` and in a container."""

import subprocess

from services.tools.installation.redis_files import check_redis_files
from services.tools.installation.repairing import repair_or_stop
from services.tools.installation.stores import Stores
from tests.deploy.stack import DEPLOY

SCRIPT = (DEPLOY / "redis" / "start", "echo", "started")


def start_served(data):
    repair_or_stop(Stores.from_environment({"THIDUA_DATA": str(data)}), [check_redis_files], print)


def start_container(data):
    assert subprocess.check_output(SCRIPT, cwd=data / "redis").endswith(b"started\n")
