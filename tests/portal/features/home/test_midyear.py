"""A cluster that begins in July, with a pledge that was signed on paper in March."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime, timedelta
from pathlib import Path
from typing import Final

import httpx
import pytest

from services.reporting.engine.database import open_engine
from services.tools.demo.format import Line, read_scenario
from tests.portal.support.sites import site_on
from tests.reporting.archives import archive_in
from tests.support.empty_read_models import start_projector
from tests.support.paths import SEED
from tests.support.played import played, with_lines

JULY: Final = datetime.fromisoformat("2020-07-15T08:00:00+07:00")
CLUSTER_PAGE: Final = "/ban-lam-viec/BVHTTDL/dieu-hanh/BVHTTDL/BGPB/2020"
REGULATION: Final = "thidua.units.regulation-issued.v1"
REGISTERED: Final = "thidua.units.participation-registered.v1"
SENT: Final = "thidua.pledges.pledge-sent.v1"


def without_limits_that_passed(line: Line) -> Line:
    """The year's regulation as an authority issues it in July."""
    left = {
        name: limit
        for name, limit in line.data["deadlines"].items()
        if limit["date"] > f"{JULY:%Y-%m-%d}"
    }
    return line.model_copy(update={"data": {**line.data, "deadlines": left}})


@dataclass
class Beginning:
    """The seed year's lines up to the sent pledge, all said on one day in July."""

    folder: Path

    def play(self, change: Callable[[list[Line]], list[Line]]) -> httpx.AsyncClient:
        """The pages after the lines as *change* has them; each must be recorded."""
        year = read_scenario(SEED)
        end = next(at for at, line in enumerate(year.lines) if line.type == SENT) + 1
        told = change(list(year.lines[:end]))
        lines = tuple(
            line.model_copy(update={"time": JULY + timedelta(minutes=at)})
            for at, line in enumerate(told)
        )
        _, raw = played(with_lines(year, lines), self.folder)
        archive = archive_in(self.folder / "sealed")
        archive.seal(raw)
        archive.stop()
        engine = open_engine(f"sqlite:///{self.folder}/read.sqlite3")
        projector = start_projector(engine)
        projector.apply(raw)
        transport = httpx.ASGITransport(site_on(engine, self.folder / "sealed"))
        return httpx.AsyncClient(transport=transport, base_url="http://site")


@pytest.fixture
def beginning(tmp_path: Path) -> Beginning:
    return Beginning(tmp_path)


async def test_with_passed_limits_left_empty_everything_up_to_the_sent_pledge_is_recorded(
    beginning: Beginning,
) -> None:
    def in_july(lines: list[Line]) -> list[Line]:
        return [
            without_limits_that_passed(line) if line.type == REGULATION else line for line in lines
        ]

    async with beginning.play(in_july) as visitor:
        desk = (await visitor.get("/ban-lam-viec/SLA")).text
        assert "Đã quá hạn" not in desk
        assert "ký giao ước thi đua" in desk.partition("Đã xong")[2]
        assert "Quá hạn đăng ký" not in (await visitor.get(CLUSTER_PAGE)).text


async def test_who_was_cut_off_by_a_limit_in_march_is_told_so_and_the_authority_how_to_mend_it(
    beginning: Beginning,
) -> None:
    def as_in_march(lines: list[Line]) -> list[Line]:
        return [line for line in lines if line.type not in {REGISTERED, SENT}]

    async with beginning.play(as_in_march) as visitor:
        unit = (await visitor.get("/ban-lam-viec/SLA")).text
        waiting = unit.partition("Đăng ký thi đua</strong> cần có trước:")[2].partition("</ul>")[0]
        assert "Gia hạn" in waiting
        assert "đăng ký" in waiting.lower()
        assert "việc của Bộ" in waiting
        assert "hạn cuối 24/03/2020" in unit
        authority = (await visitor.get(CLUSTER_PAGE)).text
        told = authority.partition("Quá hạn đăng ký, chưa đăng ký: 2020")[2].partition("</section>")
        assert "Sở VHTTDL Sơn La" in told[0]
        assert told[0].count('href="/ban-lam-viec/BVHTTDL/') == 2


async def test_a_later_limit_in_a_regulation_issued_again_lets_units_register(
    beginning: Beginning,
) -> None:
    def mended(lines: list[Line]) -> list[Line]:
        first = next(line for line in lines if line.type == REGULATION)
        begun = [line for line in lines if line.type not in {REGISTERED, SENT}]
        late = [line for line in lines if line.type in {REGISTERED, SENT}]
        return [*begun, without_limits_that_passed(first), *late]

    async with beginning.play(mended) as visitor:
        assert "Đã quá hạn" not in (await visitor.get("/ban-lam-viec/SLA")).text
