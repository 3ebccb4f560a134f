"""The example year, once as it is and once with a secret ballot."""

from copy import copy
from dataclasses import asdict
from functools import cached_property

from services.reporting.engine.snapshot import read_snapshot
from services.reporting.projector.as_of import scratch_engine
from services.reporting.projector.live import Projector
from services.reporting.read_models.secret_ballots.secret_queries import find_secret_election
from services.tools.demo.secret_ballots import (
    SimulatedVotingClients,
    voting_questions_by_topic,
    with_secret_ballots,
)
from tests.audit.dishonest import HonestYear, Operator, Sent, at
from tests.support.played import with_lines
from thidua.contracts.units import ClockAdvanced

END = at("02-06 00:00").replace(year=2021)
SECRET_BALLOT = "phieu-3"
"""The chair's election. Further secret ballots would only cost time."""
DRAFTED = at("11-21 09:25")


class Years:
    """Each year is played when it is first needed, with its keys under *folder*."""

    def __init__(self, folder):
        self._folder = folder

    @cached_property
    def ordinary(self):
        return HonestYear(self._folder, end=END)

    @cached_property
    def secret(self):
        year = copy(self.ordinary)
        year.sent = [sent for sent in year.sent if sent.arrival < DRAFTED]
        operator = Operator(year, self.ordinary.sent[len(year.sent)].size)
        with scratch_engine() as engine:
            clients = _voting_clients(operator, engine)
            for line in _secret_lines(year.scenario):
                time = line.arrival_time
                data = clients.event_data_for_line(line)
                publisher = operator.publisher(line.publisher)
                jws = publisher.sign(line.type, line.subject, data, time=time)
                year.sent.append(Sent(jws, time, len(operator.raw)))
                reply = operator.send(jws, arrival=time)
                assert reply.document.get("code") == line.expect, (line, reply)
        year.raw = operator.raw
        return year


def _voting_clients(operator, engine):
    projector = Projector(engine)
    projector.start()

    def look(cycle, ballot):
        projector.apply(list(enumerate(operator.raw, 1))[projector.position :])
        with read_snapshot(engine) as read:
            election = asdict(find_secret_election(read, cycle, ballot))
        # The clients would wait for a field that is None. A missing one fails at once.
        return {name: value for name, value in election.items() if value is not None}

    return SimulatedVotingClients(look, voting_questions_by_topic(operator.year.scenario))


def _secret_lines(scenario):
    """Return the lines from the draft of the secret ballot on."""
    others = [
        line for line in scenario.lines if line.data.get("ballot") not in {None, SECRET_BALLOT}
    ]
    rest = with_lines(scenario, (line for line in scenario.lines if line not in others))
    lines = [*others, *with_secret_ballots(rest).lines]
    # Only a sandbox has a clock that can be advanced.
    wanted = (
        line for line in lines if line.arrival_time >= DRAFTED and line.type != ClockAdvanced.TYPE
    )
    return sorted(wanted, key=lambda line: line.arrival_time)
