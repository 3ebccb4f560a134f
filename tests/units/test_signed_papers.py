"""Signed papers come back: to the event they were made from, by whoever published it, each file once."""

from services.units.domain.evidence import MAX_DOCUMENT_OFFERS
from tests.support.story import local
from tests.units import scenarios
from tests.units import year_2020 as year
from tests.units.scenarios import accept, assert_refused
from thidua.contracts import units as u
from thidua.deciding.offers import offers
from thidua.refusals import Code

AT = "2021-03-01 08:00"
SCAN, BETTER_SCAN = "ab" * 32, "cd" * 32


def test_a_signed_paper_is_attached_by_whoever_published_its_event_and_each_file_once() -> None:
    story = scenarios.closed()
    [registered] = [
        event.hash
        for event in story.events
        if isinstance(event.data, u.ParticipationRegistered) and event.unit == "HGI"
    ]
    paper = u.PaperAttached(event=registered, document=SCAN)

    other = story.when(AT, "/units/CBG", paper)
    assert_refused(other, Code.ROLE_REQUIRED, required=["member HGI"])
    accept(story, AT, "/units/HGI", paper)
    assert_refused(story.when(AT, "/units/HGI", paper), Code.ALREADY_DONE)
    accept(story, AT, "/units/HGI", u.PaperAttached(event=registered, document=BETTER_SCAN))


def test_the_signed_ranking_is_the_chairs_or_the_deputys_to_attach() -> None:
    story = scenarios.closed()
    ranking = next(e.hash for e in story.events if isinstance(e.data, u.RankingConsolidated))
    paper = u.PaperAttached(event=ranking, document=SCAN)

    member = story.when(AT, "/units/HGI", paper)
    assert_refused(member, Code.ROLE_REQUIRED)
    accept(story, AT, year.CHAIR, paper)


def test_a_paper_belongs_to_an_event_that_stands_in_the_year() -> None:
    paper = u.PaperAttached(event="A" * 43, document=SCAN)
    judgement = scenarios.closed().when(AT, "/units/HGI", paper)
    assert_refused(judgement, Code.REFERENCE_UNKNOWN, what="event signed on paper", given="A" * 43)


def test_of_a_report_sent_again_and_again_the_latest_are_offered_and_all_are_taken() -> None:
    story, at = scenarios.registered(), "2020-10-26 08:00"
    for _ in range(MAX_DOCUMENT_OFFERS + 1):
        accept(story, at, "/units/HGI", u.ReportSubmitted(unit="HGI", kind="yearly"))
    first, *latest = (event.hash for event in story.events[-MAX_DOCUMENT_OFFERS - 1 :])

    found = offers(story.judge, story.fold.view(), story.cycle, "/units/HGI", local(at))

    assert [one.data.event for one in found if isinstance(one.data, u.PaperAttached)] == latest
    accept(story, at, "/units/HGI", u.PaperAttached(event=first, document=SCAN))
