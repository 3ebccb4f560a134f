"""Steps of the officers of 2020, in which Lai Châu is chair and Lào Cai its deputy."""

from datetime import date

from tests.ballots.conference_2020 import organised
from tests.ballots.year_2020 import CYCLE, MINISTRY, code_of, initial_story
from thidua.contracts import ballots as b
from thidua.contracts import units as u
from thidua.deciding.judge_versions import NEWEST
from thidua.deciding.officers import officers_on

AT = "2020-11-21 12:00"
TODAY = date(2020, 11, 21)


def ended(office, unit, on=TODAY):
    return b.OfficerTermEnded(
        office=office, unit=unit, ended_on=on, decision="QĐ 70", reason="Đơn vị xin thôi"
    )


def appointed(office, unit):
    return b.OfficerCarriedOver(office=office, unit=unit, elected_on=TODAY, basis="QĐ 71")


def recognised(office, unit):
    return b.OfficerRecognised(office=office, unit=unit, decision="QĐ 72", decided_on=TODAY)


def refused(office, unit):
    return b.RecognitionRefused(office=office, unit=unit, reason="Khai sai", decided_on=TODAY)


def decide(story, data, source=MINISTRY, cycle=CYCLE, **attributes):
    """Return the code with which an event is refused, or ``None``."""
    return code_of(story.when(AT, source, data, cycle, **attributes))


def after(*events, story=None):
    story = story or initial_story()
    for data in events:
        assert decide(story, data) is None, data
    return story


def elect(story, kind, unit):
    story.given(AT, "/services/ballots", kind(unit=unit, for_year=2020, ballot="bau", votes=5))


def acting(story, cycle=CYCLE, day=TODAY, version=NEWEST):
    """Return the acting chair, followed by the deputies."""
    view = story.fold.view()
    frame = view.cycle(cycle).frame
    before = view.cycle(frame.before).frame
    return officers_on(view.registry(cycle), frame, before, day, version).units


def with_last_years_officers():
    story = initial_story()
    for data in (u.CycleOpened(), appointed("chair", "DBN"), appointed("deputy", "CBG")):
        story.given(AT, MINISTRY, data, "BVHTTDL/BGPB/2019")
    return story


def with_two_deputies():
    return after(appointed("deputy", "HGI"), story=organised(initial_story(), deputies=2))
