"""A log of the year 2020 that contains a counted secret ballot."""

from datetime import timedelta
from functools import cache

from tests.ballots.secret_ballots.phieu_kin import NAME, Held, draft, drafted, is_open
from tests.ballots.year_2020 import CHAIR, UNITS
from tests.reporting.entries import Entries
from thidua.contracts import ballots as b


@cache
def counted() -> Held:
    """
    Return a counted secret ballot in which all seven units voted, one of them twice.

    A second ballot reuses its keys, and a third was voided as a draft.
    """
    held = is_open().all_vote(dict.fromkeys(UNITS, ("LCA", "LSN")))
    held.all_vote({"CBG": ("LCA",)}).closed().counted()
    second = draft("chair", "LCA", ballot="phieu-2", uuid="EwLZiBDiuUsXo5", keys_of=NAME)
    drafted(second, story=held.story)
    unmade = draft("deputy", "HGI", ballot="phieu-3", uuid="FwLZiBDiuUsXo5")
    drafted(unmade, story=held.story)
    void = b.BallotVoided(ballot="phieu-3", reason="Chia lại người giữ khóa")
    held.story.when("2020-11-21 10:00", CHAIR, void)
    return held


def entries(held: Held) -> Entries:
    """Return the events of a ballot scenario as log entries."""
    log = Entries()
    for event in held.story.events:
        local = (event.rx + timedelta(hours=7)).strftime("%Y-%m-%d %H:%M")
        log.publish_event(event.source, event.data, event.subject, local)
    return log
