"""The manual's consumer handles each event once, also beside a second instance."""

import sqlite3
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from threading import Barrier
from types import SimpleNamespace

import thidua
from tests.docs.consumer_programs import program_with

REPORT = thidua.events.ReportSubmitted(unit="LCA", kind="yearly")


def test_two_instances_on_one_database_handle_each_event_once(tmp_path):
    program = {}
    exec(program_with("def consume("), program)
    site, both_are_ready = thidua.testing.FakeClient(), Barrier(2, timeout=30)

    def follow_in_step(after):
        for event in site.follow(after=after):
            both_are_ready.wait()
            yield event

    def run(_):
        with closing(sqlite3.connect(tmp_path / "seen.sqlite3")) as database:
            program["consume"](SimpleNamespace(follow=follow_in_step), database)
            return database.execute("SELECT count(*) FROM seen").fetchone()[0]

    for total in (10, 20):
        for _ in range(10):
            site.deliver(REPORT, "BO/K1/2026")
        with ThreadPoolExecutor() as threads:
            assert list(threads.map(run, range(2))) == [total, total]
