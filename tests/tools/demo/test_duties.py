"""What is owed, until when, and that it is enough: whoever does its duties alone comes through the year."""

from datetime import datetime
from typing import Final

import pytest

from services.tools.demo.shipped import SEED
from tests.support.story import local
from tests.tools.demo.dutiful import Dutiful
from tests.tools.demo.going_by import Year
from thidua.clock import LOCAL
from thidua.contracts import ballots as b
from thidua.contracts import pledges as p
from thidua.contracts import units as u
from thidua.contracts.base import Deadline

pytestmark = pytest.mark.slow

NEXT: Final = {"participation-registered": "2021-03-25"}
"""A duty of the year after, from the day on which that cycle is open."""
OWED: Final = (
    ("2020-03-13 08:00", "SLA", {"participation-registered": "2020-03-25", "report-submitted": "2020-10-31"}),
    ("2020-03-13 08:00", "LCH", {"rulebook-adopted": "2020-03-30", "pledge-drafted": "2020-03-30", "report-submitted": "2020-10-31"}),
    ("2020-11-01 12:00", "SLA", {"report-submitted": "2020-10-31", "score-sheet-submitted": "2020-10-31"}),
    ("2020-11-06 08:00", "HGI", {"cross-check-recorded": "2020-11-09"}),
    ("2020-11-12 09:00", "LCH", {"protest-resolved": None}),
    ("2020-11-21 09:41", "HGI", {"vote-cast": "2020-11-21 09:48", "dossier-submitted": "2020-12-05", **NEXT}),
    ("2020-11-24 08:00", "LCH", {"cluster-report-submitted": "2020-12-05", "dossier-submitted": "2020-12-05", **NEXT}),
    ("2020-12-11 08:00", "LSN", {"dossier-completed": "2020-12-17", **NEXT}),
    ("2020-12-11 08:00", "LCA", {"rulebook-adopted": "2021-03-30", "pledge-sent": "2021-03-30", **NEXT}),
)  # fmt: skip


def test_a_cluster_that_does_only_what_it_owes_comes_from_the_calendar_to_the_awards() -> None:
    cluster = Dutiful(("AAA", "BBB", "CCC", "DDD"))

    cluster.run()

    told = cluster.together.told
    assert {*told(p.PledgeConcluded)[0].signed} == {*cluster.units}
    assert len(told(u.RankingConsolidated)[0].rows) == len(cluster.units)
    assert {one.title for one in told(b.ProposalRecorded)} == {"co-bo", "bang-khen-bo"}
    assert told(b.ChairElected)
    assert told(b.DeputyElected)
    assert len(told(b.AwardDecided)) == len(told(b.ProposalRecorded))
    assert told(b.ResultNotified)
    assert told(b.ConferenceClosed)
    assert told(b.ClusterReportSubmitted)


@pytest.mark.parametrize(("at", "unit", "owed"), OWED)
def test_a_duty_says_until_when_by_the_regulation_the_plan_or_the_ballot(
    at: str, unit: str, owed: dict[str, str | None], tmp_path_factory: pytest.TempPathFactory
) -> None:
    year = Year(SEED, tmp_path_factory.getbasetemp())
    for _, event in year.user_events():
        if event.rx >= local(at):
            break

    found = year.owed(f"/units/{unit}", local(at))

    assert {offer.data.word(): shown(offer.due) for offer in found} == owed


def shown(due: Deadline | datetime | None) -> str | None:
    if isinstance(due, Deadline):
        return str(due.date)
    return None if due is None else f"{due.astimezone(LOCAL):%Y-%m-%d %H:%M}"
