"""
The mails that a scenario's year would have sent.

The demo plays a year in seconds, so the notification service, which waits for pauses between events and for
each morning, would send almost nothing. This module runs the service's rules over the log again on the
scenario's own clock.
"""

from collections.abc import Iterator
from contextlib import closing
from datetime import datetime, time, timedelta
from itertools import pairwise
from pathlib import Path
from typing import Final

from services.archive.event_source import EventSource
from services.archive.store import SealedLog
from services.notifications.api import register_address
from services.notifications.deadlines import DIGEST_HOUR, write_digests
from services.notifications.intake import Intake
from services.notifications.mailer import Mailer
from services.notifications.news import QUIET_SECONDS, ready_subjects, write_news
from services.notifications.store import Store
from services.reporting.engine.database import open_engine
from services.reporting.projector.live import Projector
from services.tools.installation.runtime.processes import NOTIFICATIONS
from thidua.client.feed import FeedEvent, GapFiller
from thidua.clock import LOCAL, local_day
from thidua.contracts.units import AuthorityEstablished, UnitRegisteredV2
lazy from services.tools.demo.sandbox import Sandbox

DOMAIN: Final = "example.vn"
ENVIRONMENT: Final = {"THIDUA_MAIL_FROM": f"thidua@{DOMAIN}", "THIDUA_MAIL_PREVIEW": "1"}
"""The settings with which the portal offers mail and the service shows it instead of sending it."""


def start_preview(box: Sandbox) -> None:
    """Compose the mails for the year so far, and start the notification service, which previews them and any later ones."""
    system = box.system
    engine = open_engine(system.environment["THIDUA_DATABASE_URL"])
    try:
        source = EventSource(SealedLog(system.folder / "archive"), engine)
        queue_mails_for_logged_events(source, system.folder / NOTIFICATIONS)
    finally:
        engine.dispose()
    system.environment |= {"THIDUA_PUBLIC_URL": box.site, "THIDUA_MAIL_QUIET_SECONDS": "2"}
    system.start(NOTIFICATIONS)


def queue_mails_for_logged_events(source: EventSource, folder: Path) -> None:
    """Give every unit and authority an example address, and queue the log's mails in a new store in *folder*."""
    events: list[FeedEvent[object]] = list(GapFiller(source).catch_up())
    engine, now = open_engine("sqlite://"), events[0].recordedtime
    projector, projected = Projector(engine), 0
    projector.start()
    with closing(Store(folder)) as store:
        mailer = Mailer(store, EventSource(source.archive, engine), timedelta(0), is_sandbox=True)
        intake = Intake(store, source, lambda: now)
        intake.begin(after=0)
        for batch in _split_events_at_quiet_periods(events):
            arrival = batch[-1].recordedtime
            if mornings := list(_daily_digest_times_between(now, arrival)):
                with mailer.reading() as read:
                    for morning in mornings:
                        if errors := write_digests(store, read, morning, morning):
                            raise next(iter(errors.values()))
            now, last = arrival, batch[-1].position
            projector.apply(list(source.archive.tile_folder().entries(projected, last)))
            projected = last
            with mailer.reading() as read:
                for event in batch:
                    if code := _newly_registered_unit_or_authority(event):
                        register_address(mailer, read, code, f"{code.lower()}@{DOMAIN}", code, now)
                    intake.queue_notices(event)
                for subject in ready_subjects(store, now, mailer.quiet):
                    write_news(store, read, subject, now)
    engine.dispose()


def _split_events_at_quiet_periods(
    events: list[FeedEvent[object]],
) -> list[list[FeedEvent[object]]]:
    """Split events wherever the log was quiet for long enough that the service would have written its mails."""
    bursts = [events[:1]]
    for previous, event in pairwise(events):
        if event.recordedtime - previous.recordedtime > timedelta(seconds=QUIET_SECONDS):
            bursts.append([])
        bursts[-1].append(event)
    return bursts


def _newly_registered_unit_or_authority(event: FeedEvent[object]) -> str | None:
    match event.data:
        case UnitRegisteredV2(unit=code) | AuthorityEstablished(authority=code):
            return code
        case _:
            return None


def _daily_digest_times_between(after: datetime, until: datetime) -> Iterator[datetime]:
    morning = datetime.combine(local_day(after), time(DIGEST_HOUR), LOCAL)
    while morning <= until:
        if morning > after:
            yield morning
        morning += timedelta(days=1)
