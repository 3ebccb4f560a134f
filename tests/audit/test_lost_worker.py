"""A worker process that dies leaves the log unchecked; it never makes the log fail."""

import os
from concurrent.futures import ProcessPoolExecutor
from multiprocessing import get_context

import pytest
from typer.testing import CliRunner

from thidua.audit import workers
from thidua.audit.secret_ballots import Telling
from thidua.cli.app import app
from thidua.tlog.policy import write_policy
from thidua.voting import checking
from thidua.worker_pools import WorkerLostError


def dying_pool(*_, **__):
    return ProcessPoolExecutor(1, get_context("spawn"), initializer=os._exit, initargs=(1,))


def test_verify_exits_with_9_and_suggests_one_job(sealed_year, tmp_path, monkeypatch):
    monkeypatch.setattr(workers, "ProcessPoolExecutor", dying_pool)
    (policy := tmp_path / "policy.txt").write_text(write_policy(sealed_year.policy))
    words = ["verify", str(sealed_year.folder), "--policy", str(policy), "--jobs", "2"]
    told = CliRunner().invoke(app, words)
    assert (told.exit_code, "--jobs 1" in told.stderr) == (9, True)


def test_it_is_not_counted_as_a_fault_of_a_secret_ballot(monkeypatch):
    monkeypatch.setattr(checking, "ProcessPoolExecutor", dying_pool)
    with pytest.raises(WorkerLostError), Telling().noting():
        checking.check_ballots("", [""], 2)
