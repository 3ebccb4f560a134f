"""Correcting a finished year, and reading what is then marked as outdated."""

from services.reporting.read_models.voting.outdated import outdated_results
from tests.ballots.remedies.stories import read_models
from tests.units.year_2020 import CYCLE, MINISTRY
from thidua.contracts import units as u
from thidua.contracts.remedies import identifying_fields
from thidua.deciding import Recorded

AT, CHAIR, PROVINCE = "2020-12-01 08:00", "/units/AAA", "/authorities/TINH"
YEAR = f"/nam/{CYCLE}"


def marks(together):
    with read_models(together) as read:
        return {(item.kind, item.unit, item.cause) for item in outdated_results(read, CYCLE)}


def correct(together, source, data, subject=None):
    judgement = together.publish_event(AT, source, data, subject, correction="Nhập nhầm")
    assert isinstance(judgement, Recorded), judgement


def withdraw(together, data):
    kind = u.CycleEventWithdrawn if data.SCOPE == "cycle" else u.RegistryEventWithdrawn
    together.accepts(
        AT, MINISTRY, kind(event=data.word(), item=identifying_fields(data), reason="Nhập nhầm")
    )
