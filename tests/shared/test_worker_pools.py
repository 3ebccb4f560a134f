"""A pool of verifying processes is no larger than the machine allows."""

import os
import sys
from concurrent.futures import ProcessPoolExecutor

import pytest

from thidua import worker_pools
from thidua.audit import workers
from thidua.worker_pools import usable_cores


def test_windows_gets_no_more_workers_than_its_pools_accept(monkeypatch):
    sizes = []
    monkeypatch.setattr(workers, "ProcessPoolExecutor", lambda size, **_: sizes.append(size))
    monkeypatch.setattr(os, "cpu_count", lambda: 128)
    monkeypatch.setattr(sys, "platform", "win32")
    workers.workers(usable_cores())
    workers.workers(100)
    assert sizes == [61, 61]
    with pytest.raises(ValueError, match="max_workers"):
        ProcessPoolExecutor(62)


@pytest.mark.parametrize(
    ("own", "files", "cores"),
    [
        ("0::/", {"cpu.max": "150000 100000"}, 2),
        ("0::/", {"cpu.max": "max 100000"}, 64),
        ("0::/a/b", {"a/cpu.max": "300000 100000", "a/b/cpu.max": "max 100000"}, 3),
        ("0::/a", {"a/cpu.max": "10000 100000"}, 1),
        (
            "3:cpu,cpuacct:/docker/1",
            {"cpu/cpu.cfs_quota_us": "400000", "cpu/cpu.cfs_period_us": "100000"},
            4,
        ),
        ("3:cpu:/", {"cpu/cpu.cfs_quota_us": "-1", "cpu/cpu.cfs_period_us": "100000"}, 64),
        ("", {}, 64),
    ],
)
def test_a_cpu_quota_limits_the_workers(monkeypatch, tmp_path, own, files, cores):
    for name, content in {"own": own, **files}.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(content)
    monkeypatch.setattr(worker_pools, "CGROUPS", tmp_path)
    monkeypatch.setattr(worker_pools, "OWN_CGROUPS", tmp_path / "own")
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: range(64), raising=False)
    monkeypatch.setattr(sys, "platform", "linux")
    assert usable_cores() == cores
