"""An extension that is cancelled under judge version 11 stays cancelled, for the judge and for every reader."""

from datetime import date

import pytest

from services.reporting.read_models.log.timeline import timeline_entries
from services.reporting.read_models.rulebook.rules import cycle_regulation
from tests.units import year_2020 as year
from tests.units.scenarios import accept
from tests.units.scoring.years import AT, WHY, checked, close, read_models, regulation
from thidua.contracts import units as u
from thidua.contracts.rulebook import Deadline

ORIGINAL, EARLIER = date(2020, 10, 30), date(2020, 10, 20)


def cancelled_and_brought_forward(version):
    story = checked(version)
    for day in (date(2020, 11, 20), ORIGINAL):
        extension = u.DeadlineExtended(deadline="yearly_report", last_day=day, reason=WHY)
        accept(story, AT, year.MINISTRY, extension)
    rules = regulation(agreed_scores=True)
    moved = {"yearly_report": Deadline(date=EARLIER, kind="at-latest")}
    deadlines = rules.deadlines.model_copy(update=moved)
    accept(story, AT, year.MINISTRY, rules.model_copy(update={"deadlines": deadlines}))
    return story


@pytest.mark.parametrize(("version", "last_day"), [(None, EARLIER), (10, ORIGINAL)])
def test_a_cancelled_extension_returns_only_under_an_earlier_version(version, last_day):
    story = cancelled_and_brought_forward(version)

    is_punctual = close(story)["LCH"] == close(checked())["LCH"]

    assert is_punctual == (last_day == ORIGINAL)
    with read_models(story) as read:
        for day in (None, date(2020, 12, 31)):
            deadlines = cycle_regulation(read, story.cycle, day).deadlines
            assert deadlines.yearly_report.last_day == last_day


def test_the_list_of_events_calls_it_a_cancellation():
    with read_models(cancelled_and_brought_forward(None)) as read:
        cancelling, extending = timeline_entries(read, type=u.DeadlineExtended.TYPE)

    assert "cancelled the extension" in cancelling.en
    assert "hủy gia hạn" in cancelling.vi
    assert "extended the deadline" in extending.en
