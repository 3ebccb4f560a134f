"""Steps that the tests of remedies share, and the read models of a story."""

from contextlib import contextmanager
from datetime import timedelta
from functools import cache

from services.portal.features.papers.filed_papers import FiledPapers
from services.portal.papers.ballot_archives import BallotArchiveCache
from services.reporting.engine.database import open_engine
from tests.ballots import conference_2020 as conf
from tests.ballots import year_2020 as year
from tests.ballots.year_2020 import CHAIR, MINISTRY, UNITS, accept
from tests.reporting.entries import Entries
from tests.support.empty_read_models import snapshot_of, start_projector
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.contracts.remedies import identifying_fields
from thidua.deciding import Recorded
from thidua.deciding.offers import offers

CYCLE = year.CYCLE
MORNING = "2020-11-21 09:00"
LATER = "2021-02-08 09:00"
REASON = "Nhập nhầm"


def withdrawal(data):
    return b.BallotEventWithdrawn(event=data.word(), item=identifying_fields(data), reason=REASON)


def withdraw(story, data, source=MINISTRY, subject=None):
    """Withdraw *data* at the time of the story's last event and return the judgement."""
    return story.when(story.events[-1].rx, source, withdrawal(data), subject)


def publish(story, data, source=MINISTRY, correction=None):
    """Publish *data* at the time of the story's last event and return the judgement."""
    return story.when(story.events[-1].rx, source, data, correction=correction)


def answer(judgement):
    return "recorded" if isinstance(judgement, Recorded) else judgement.code.value


def vote(story, about, yes, name=None, **changed):
    """Hold a roll call in which each nominee in *yes* gets that number of votes, and return its opening."""
    now, name = story.events[-1].rx, name or about
    closes = now + timedelta(minutes=5)
    opening = conf.call(about, *yes, ballot=name, closes=closes, **changed)
    accept(story, now, opening, CHAIR)
    for index, voter in enumerate(UNITS):
        chosen = [nominee for nominee, votes in yes.items() if index < votes]
        accept(story, now, conf.cast(name, *chosen), f"/units/{voter}")
    story.due(at=closes)
    return opening


def reopen_scoring(story):
    reopening = u.CycleEventWithdrawn(event="scoring-closed", reason=REASON)
    story.given(story.events[-1].rx, MINISTRY, reopening)


def rank_again(story, version=2):
    story.given(story.events[-1].rx, "/services/units", year.ranking(version))
    story.due()


def _entries(story):
    log = Entries(judge=3)
    for event in story.events:
        at = f"{event.rx + timedelta(hours=7):%Y-%m-%d %H:%M}"
        log.publish_event(event.source, event.data, event.subject, at, correction=event.correction)
    return log.raw


@contextmanager
def projected(story, url):
    engine = open_engine(url)
    projector = start_projector(engine)
    projector.apply(_entries(story))
    yield engine
    engine.dispose()


@contextmanager
def read_models(story):
    with snapshot_of(_entries(story)) as read:
        log = cache(lambda: _entries(story))
        archive = BallotArchiveCache(
            lambda: len(log()), lambda after, until: iter(log()[after:until])
        )
        read.papers = FiledPapers(archive)
        yield read


SUSPENDED = u.UnitSuspended(unit="LCA", reason="Đang thanh tra", basis="CV 1")


def offered(story, source, kind):
    available = offers(story.judge, story.fold.view(), CYCLE, source, story.events[-1].rx)
    return [offer.data for offer in available if isinstance(offer.data, kind)]
