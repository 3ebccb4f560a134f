"""A conference with one flag to propose, and the steps up to its award."""

from datetime import date

from tests.ballots import conference_2020 as conf
from tests.ballots import year_2020 as year
from tests.ballots.conference_2020 import CONFERENCE, book, question
from tests.ballots.remedies.stories import LATER, answer, publish
from tests.ballots.year_2020 import CHAIR, accept
from thidua.contracts import ballots as b

MINUTES = b.MinutesIssued(conference=CONFERENCE, document="0" * 64)


def one_flag():
    return conf.ready(rulebook=book(question("co-bo", form="agree", places=1)))


def award_flag(story):
    """Take LCA's proposal through the minutes and the cluster's report to the award."""
    report = b.ClusterReportSubmitted(ranking=1, document="0" * 64)
    for data in (b.RankingApproved(conference=CONFERENCE, ranking=1), MINUTES, report):
        assert answer(publish(story, data, CHAIR)) == "recorded"
    accept(story, "2020-12-02 08:00", year.submitted("LCA"), "/units/LCA")
    accept(story, "2020-12-04 08:00", year.received("LCA", date(2020, 12, 2), date(2020, 12, 4)))
    qualified = b.DossierAppraised(unit="LCA", result="qualified")
    for data in (qualified, year.council("co-bo", {"LCA": 18}), year.award("LCA", "co-bo")):
        accept(story, LATER, data)
