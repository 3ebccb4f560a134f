"""The site of the example year, stopped at a step and continued with other events."""

from contextlib import contextmanager

from lxml import html

from services.tools.demo.format import read_scenario
from tests.portal.support.open_desk import OpenDesk
from tests.support.paths import SEED
from tests.support.played import with_lines

CYCLE = "BVHTTDL/BGPB/2020"
PAPERS = f"/nam/{CYCLE}/van-ban"
YEAR = read_scenario(SEED)


def line_of(word, **data):
    return next(
        one for one in YEAR.lines if f".{word}." in one.type and data.items() <= one.data.items()
    )


def event(publisher, name, data, **fields):
    return {"publisher": publisher, "type": f"thidua.{name}", "data": data, **fields}


@contextmanager
def site_before(folder, stop, *events, year=YEAR.lines):
    """Yield the site on which *events* take the place of the line *stop*."""
    lines = [
        *year[: year.index(stop)],
        *(stop.model_copy(update=one) for one in events),
        stop,
    ]
    site = OpenDesk(folder, lambda line: line is stop, with_lines(YEAR, lines))
    try:
        yield site
    finally:
        site.engine.dispose()


async def text(site, path, part="//main"):
    response = await site.visitor().get(path)
    assert response.status_code == 200, path
    return " ".join(" ".join(html.fromstring(response.text).xpath(f"{part}//text()")).split())
