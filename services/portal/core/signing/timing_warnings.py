"""The warnings with which every review begins if its events come before their time."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from services.portal.core.desk.elections import election_warnings
from services.portal.core.desk.task_seasons import CONFERENCE_OPENINGS, early_conference_notice
from services.portal.core.signing.revived_extensions import revived_extension_warnings
from thidua.contracts import wire_names
from thidua.contracts.ballots import OfficerTermEnded
from thidua.contracts.units import RegulationIssuedV4

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from services.portal.core.desk.request_context import DeskRequest
    from services.portal.core.desk.task_seasons import EarlyNotice
    from services.portal.core.ledger.ledger import Ledger

_REGULATION_TYPES: Final = frozenset(wire_names(RegulationIssuedV4))
_OPENING_TYPES: Final = frozenset(kind.TYPE for kind in CONFERENCE_OPENINGS)


def timing_warnings(
    request: DeskRequest, after: Ledger, envelopes: Sequence[Mapping[str, Any]]
) -> list[str]:
    """Warn if *envelopes*, which lead to the state *after*, forestall an election, begin a closing conference early, revive an extension or leave a former officer its grant."""
    new = [one for one in envelopes if not one.get("correction")]
    warnings = list(election_warnings(request, after, new))
    for one in envelopes:
        if one["type"] in _REGULATION_TYPES:
            warnings += revived_extension_warnings(
                request, after, one["subject"], one["data"]["year"]
            )
    for one in new:
        if one["type"] == OfficerTermEnded.TYPE:
            warnings += _grant_warning(request, after, one["subject"], one["data"]["unit"])
        if one["type"] not in _OPENING_TYPES:
            continue
        if notice := early_conference_notice(request, after, one["subject"]):
            warnings.append(_early_conference_warning(request, notice))
    return list(dict.fromkeys(warnings))


def _grant_warning(request: DeskRequest, after: Ledger, cycle: str, unit: str) -> list[str]:
    if not after.frame(cycle).recording.units_granted_to(unit):
        return []
    words = request.formatter.for_cycle(cycle)
    warning = words.t(
        "vẫn được nhập thay các đơn vị khác sau khi thôi chức danh. Ký xong, có thể chấm dứt quyền này ở bàn làm việc.",
        "keeps its right to record for other units after its term. Once you have signed, your desk offers to end that right.",
    )
    return [f"{words.name(unit)} {warning}"]


def _early_conference_warning(request: DeskRequest, notice: EarlyNotice) -> str:
    words = request.formatter.for_cycle(notice.cycle)
    day = words.format_date(notice.first_day.isoformat())
    warning = words.t(
        f"chưa đến kỳ tổng kết (từ ngày {day}). Nếu ký, các đơn vị sẽ được yêu cầu làm ngay các việc cuối năm này.",
        f"the season of its closing conference begins on {day}. If you sign, the units are asked for this year's final steps now.",
    )
    if notice.unfinished:
        warning += words.t(
            " Muốn tổng kết năm trước, hãy mở hội nghị ở năm đó.",
            " To review last year, open the conference in that year.",
        )
    return f"{words.cycle_name(notice.cycle)}: {warning}"
