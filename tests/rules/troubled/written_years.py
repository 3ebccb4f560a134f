"""Sites on the troubled years that are written out as scenarios beside this module."""

from contextlib import closing
from pathlib import Path
from types import SimpleNamespace

from services.archive.event_source import EventSource
from services.archive.store import SealedLog
from services.tools.demo.format import read_scenario
from tests.notifications.service import Service
from tests.portal.support.open_desk import OpenDesk
from tests.snapshots.texts import page_text


def read_year(name):
    return read_scenario(Path(__file__).with_name(f"{name}.jsonl"))


def site_on(name, tmp_path_factory):
    """Play all but the last line of a scenario, so that its year is still open."""
    scenario = read_year(name)
    return OpenDesk(
        tmp_path_factory.mktemp(name), lambda line: line is scenario.lines[-1], scenario
    )


def from_time(time):
    return lambda line: line.time.isoformat() >= time


def mails_between(name, folder, start, end, *recipients):
    """Return the mails about the events between two times of a scenario, by recipient."""
    site = OpenDesk(folder, from_time(start), read_year(name))
    sealed = SealedLog(folder / "archive")
    log = SimpleNamespace(source=EventSource(sealed, site.engine), archive=sealed)
    with closing(Service(log, folder / "mail")) as service:
        service.subscribe(*recipients)
        site.play_on(from_time(end))
        return service.mails()


async def text(site, address):
    answer = await site.visitor().get(address)
    return " ".join(page_text(answer.raise_for_status().text).split())
