"""
Mistakes that ``make check`` must find in the portal. This file is type-checked and never run.

If one of these types becomes ``Any``, mypy reports the line's comment as unused.
"""

from services.ballots import queries as ballots
from services.pledges import queries as pledges
from services.portal.core.ledger.ledger import Ledger
from services.portal.core.workspace.editor import YearEditor
from services.units import queries as units
from thidua.contracts.subject import parse_subject
from thidua.contracts.units import ReportSubmittedV3


def misspell_a_field(year: YearEditor) -> None:
    if report := year.recorded.find(ReportSubmittedV3, unit="LCA", kind="yearly"):
        print(report.data.evidense)  # type: ignore[attr-defined]
    if data := year.validate([], ReportSubmittedV3, {}):
        print(data.evidense)  # type: ignore[attr-defined]
    print(year.recorded.all(ReportSubmittedV3)[0].data.evidense)  # type: ignore[attr-defined]
    print(year.recorded.history(ReportSubmittedV3)[0].evidense)  # type: ignore[attr-defined]
    print(parse_subject(year.cycle).yaer)  # type: ignore[attr-defined]


def pass_the_state_of_another_service(ledger: Ledger, cycle: str) -> None:
    pledges.has_pledge(ledger.ballots, cycle)  # type: ignore[arg-type]
    ballots.has_results(ledger.units, cycle)  # type: ignore[arg-type]
    units.is_scoring_closed(ledger.pledges, cycle)  # type: ignore[arg-type]


def read_a_state_without_a_query(ledger: Ledger, cycle: str) -> None:
    print(ledger.units.cycle(cycle))  # type: ignore[attr-defined]
    print(ledger.folds["units"].cycle(cycle).classes)  # type: ignore[attr-defined]
    print(ledger.folds["units"].view().cycle(cycle).classes)  # type: ignore[attr-defined]
