"""The check for a change of members that reaches back into a ranked year."""

from collections.abc import Iterator

from services.portal.core.signing.findings import Question
from services.units import queries as units
from thidua.clock import local_day
from thidua.contracts.base import FIRST_YEAR
from thidua.contracts.units import MembershipEnded, MembershipStarted
lazy from services.portal.core.signing.review_checks import Rehearsed
lazy from thidua.contracts import Event

type _Change = MembershipStarted | MembershipEnded


def check_ranked_years(rehearsed: Rehearsed) -> Iterator[Question]:
    """Ask about each ranking that the change makes outdated, as a mistyped year does."""
    request = rehearsed.request
    for cycle in dict.fromkeys(_cycles_reached(rehearsed)):
        was_outdated, is_outdated = (
            units.is_ranking_outdated(ledger.units, cycle, request.now)
            for ledger in (request.ledger, rehearsed.after)
        )
        if is_outdated and not was_outdated:
            words = request.formatter.for_cycle(cycle)
            text = words.t(
                "thay đổi thành viên này làm bảng xếp hạng đã công bố không còn đúng. Hãy kiểm tra lại ngày.",
                "this change of members makes the published ranking outdated. Check its date.",
            )
            yield Question(f"{words.cycle_name(cycle)}: {text}")


def _cycles_reached(rehearsed: Rehearsed) -> Iterator[str]:
    this_year = local_day(rehearsed.request.now).year
    changes: Iterator[tuple[Event, _Change]] = rehearsed.all_of(MembershipStarted, MembershipEnded)
    for event, data in changes:
        day = data.valid_from if isinstance(data, MembershipStarted) else data.last_day
        # A school year goes on into the next calendar year.
        for year in range(max(day.year - 1, FIRST_YEAR), this_year + 1):
            yield f"{event.subject}/{data.cluster}/{year}"
