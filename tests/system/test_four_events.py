"""
The four main events, from a publisher to the read models. Start reading the code here.

The door, ``units``, ``ballots``, ``pledges`` and ``reporting`` run as the processes of an installation do, on a Redis
that testcontainers starts if there is a Docker engine. The log is a sandbox, in which an event's time is its
arrival. A scenario supplies the rest of the year: three units, their keys, a rulebook and a conference.
"""

import pytest

from services.reporting.read_models.officers.seats import read_officers
from services.reporting.read_models.pledge.pledge_queries import find_pledge
from services.reporting.read_models.reports.report_queries import submitted_reports
from services.reporting.read_models.voting.ballot_queries import list_ballots
from tests.system.running_year import CYCLE, NEXT_CYCLE, running_year
from thidua.events import PledgeSigned, ReportSubmitted, VoteCast


@pytest.mark.everyday
def test_the_four_events_pass_through_the_services_into_the_read_models(year):
    # Decided by pledges.
    signature = PledgeSigned(unit="SOA", version=1, signer_role="Phó Giám đốc")
    year.publish("SOA", signature, at="2023-03-10 09:00:00")

    # Decided by units.
    report = ReportSubmitted(unit="SOA", kind="yearly", summary="Báo cáo năm 2023")
    year.publish("SOA", report, at="2023-11-10 08:00:00")

    # Decided by ballots. Nobody publishes "chair elected": ballots appends it when the ballot closes.
    for_soc = VoteCast(ballot="b-chair", marks={"SOC": "yes"})
    for_sob = VoteCast(ballot="b-chair", marks={"SOB": "yes"})
    year.publish("SOA", for_sob, at="2023-12-15 09:26:00")
    year.publish("SOB", for_soc, at="2023-12-15 09:26:01")
    year.publish("SOC", for_sob, at="2023-12-15 09:26:02")
    year.play_until("2023-12-15 09:36:00")

    # Projected by reporting.
    with year.read_models() as read:
        [signed] = [one for one in find_pledge(read, CYCLE).signatures if one.unit == "SOA"]
        assert signed.signer_role == "Phó Giám đốc"

        [submitted] = submitted_reports(read, CYCLE, "SOA")
        assert submitted["summary"] == "Báo cáo năm 2023"

        [ballot] = [one for one in list_ballots(read, CYCLE) if one.ballot == "b-chair"]
        assert ballot.votes == {"SOB": 2, "SOC": 1}

        chair = read_officers(read, NEXT_CYCLE).chair
        assert chair.unit == "SOB"


@pytest.fixture
def year(redis_url, tmp_path):
    with running_year(redis_url, tmp_path) as year:
        yield year
