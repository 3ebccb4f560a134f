"""The example service's table equals the site's answers through corrections, outages and a rebuild."""

import asyncio
import json
import os
import sqlite3
import subprocess
import sys
from contextlib import closing, contextmanager
from datetime import timedelta
from pathlib import Path

import httpx
import pytest
import redis

from services.archive.event_source import EventSource
from services.archive.event_streams import StreamPublisher
from services.archive.store import SealedLog
from services.reporting.engine.database import open_engine
from tests.portal.support.open_desk import OpenDesk
from tests.support.empty_read_models import start_projector
from tests.support.servers import own_redis
from tests.support.waiting import wait_until
from thidua.client.type_names import full_type
from thidua.log import Names
from thidua_server.service.stream_reader import new_client

pytestmark = [pytest.mark.system, pytest.mark.redis]

EXAMPLE = Path(__file__).parents[2] / "examples" / "fifth_service.py"
YEAR = "BVHTTDL/BGPB/2020"
NEXT = "BVHTTDL/BGPB/2021"
UNITS = ("CBG", "DBN", "HGI", "LCA", "LCH", "LSN", "SLA")


class Site(OpenDesk):
    """The example year before the last vote for the chair, with a stream and the example service."""

    def __init__(self, folder, server):
        super().__init__(
            folder, lambda line: line.publisher == "SLA" and line.data.get("ballot") == "phieu-3"
        )
        self.folder = folder
        self.server = server
        self.now = self.next_line.time
        self.output = folder / "output"
        self.database = folder / "answers.sqlite3"
        # The stream has its own read models, as on another host, so it can be ahead of the site.
        self.stream_engine = open_engine(f"sqlite:///{folder}/stream.sqlite3")
        self.stream_projector = start_projector(self.stream_engine)
        self.streamed = 0
        with redis.Redis.from_url(server.url) as admin:
            admin.execute_command("ACL SETUSER subscriber-thu on >secret ~* +@all")

    def send(self, office, word, subject, **data):
        signer = self._player._publishers[office]
        kind = full_type(word, data)
        jws = signer.sign(kind, subject, data, time=self.now)
        reply = self.door.send(jws, arrival=self.now)
        assert not reply.document.get("code"), reply.document
        signer.entered(kind, jws)
        self._archive_and_project()
        asyncio.run(self._fill_stream())
        return len(self.door.raw)

    async def _fill_stream(self):
        self.stream_projector.apply(list(enumerate(self.door.raw, 1))[self.streamed :])
        self.streamed = len(self.door.raw)
        source = EventSource(SealedLog(self.folder / "archive"), self.stream_engine)
        async with new_client(self.server.url) as client:
            await StreamPublisher(source, client, Names(), length=20).publish()

    @contextmanager
    def service(self):
        settings = {
            "REDIS_URL": self.server.url.replace("//", "//subscriber-thu:secret@"),
            "THIDUA_URL": self.url(""),
            "DATABASE_URL": f"sqlite:///{self.database}",
        }
        with (
            self.output.open("w") as file,
            subprocess.Popen(
                [sys.executable, EXAMPLE],
                cwd=self.folder,
                env=os.environ | settings,
                stdout=file,
                stderr=file,
            ) as process,
        ):
            try:
                self.wait_for_output("started successfully")
                yield
            finally:
                process.kill()

    def wait_for_output(self, words):
        wait_until(lambda: words in self.output.read_text(), self.output.read_text)

    def select(self, query):
        with closing(sqlite3.connect(self.database, timeout=60)) as database:
            return database.execute(query).fetchall()

    def checked_table(self):
        """Return the service's table once it has handled every event, after comparing it with the site."""
        expected = {}
        with httpx.Client(base_url=self.url("/v1/"), trust_env=False, timeout=60) as http:
            last = http.get("feed?after=latest").json()["cursor"]
            wait_until(
                lambda: self.select("SELECT * FROM progress") == [(last,)], self.output.read_text
            )
            for year in (YEAR, NEXT):
                ballots = http.get(f"cycles/{year}/ballots").json()["data"]
                routes = ["pledge", *(f"units/{unit}/reports" for unit in UNITS)]
                routes += [f"ballots/{one['ballot']}" for one in ballots]
                for route in routes:
                    expected[year, route] = http.get(f"cycles/{year}/{route}").json()["data"]
        rows = self.select("SELECT year, route, data FROM answers")
        table = {(year, route): json.loads(data) for year, route, data in rows}
        assert table == expected
        return table

    def summaries(self):
        return [report["summary"] for report in self.checked_table()[NEXT, "units/LCA/reports"]]


def test_the_table_equals_the_sites_answers(tmp_path, monkeypatch):
    report = {"unit": "LCA", "kind": "yearly"}
    pledge = {"theme": "Giao ước", "text": "Cùng thi đua."}
    with own_redis() as server, Site(tmp_path, server) as site:
        with site.service():
            first = site.send("LCA", "report-submitted", NEXT, **report, summary="Bản đầu")
            site.send("LCA", "report-submitted", NEXT, **report, summary="Bản sau")
            assert site.summaries() == ["Bản sau"]

            unprojected = []
            with monkeypatch.context() as stopped:
                stopped.setattr(site._projector, "apply", unprojected.extend)
                position = site.send("LCA", "report-withdrawn", NEXT, **report, reason="Nộp nhầm")
                site.wait_for_output(f"has not reached position {position}")
            site._projector.apply(unprojected)
            assert site.summaries() == ["Bản đầu"]

            site.send(
                "CBG",
                "vote-corrected",
                YEAR,
                ballot="phieu-3",
                marks={"LCA": "no"},
                reason="Bấm nhầm",
            )
            site.now += timedelta(minutes=10)
            site.send("BVHTTDL", "clock-advanced", "BVHTTDL", to=site.now.isoformat())
            site.send("LCA", "pledge-drafted", NEXT, version=1, **pledge)
            site.send("LCA", "pledge-signed", NEXT, unit="LCA", version=1, signer_role="Giám đốc")
            assert site.checked_table()[YEAR, "ballots/phieu-3"]["ballot"]["votes"] == {"LCA": 5}

        site.send("LCA", "pledge-drafted", NEXT, version=2, **pledge)
        with site.service():
            question = {
                "ballot": "giay",
                "conference": "tong-ket-2020",
                "about": "deputy",
                "for_year": 2021,
            }
            count = {"issued": 7, "returned": 7, "valid": 7, "marks": {"HGI": {"yes": 7, "no": 0}}}
            site.send(
                "LCH", "vote-recorded", YEAR, **question, **count, method="paper", record="Số 5"
            )
            table = site.checked_table()
            assert table[NEXT, "pledge"]["version"] == 2
            assert table[YEAR, "ballots/giay"]["ballot"]["passed"] == ["HGI"]
            site.send("BVHTTDL", "text-withheld", "BVHTTDL", position=first, reason="Có họ tên")
            assert "Bản đầu" not in site.summaries()

        site.database.unlink()
        with site.service():
            site.checked_table()
